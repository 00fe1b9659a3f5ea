// Load for the floor.
#include <asio.hpp>
#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "tools/peers/floor.h"
#include "tools/peers/floor_connection.h"
#include "tools/peers/load.h"

namespace peers {
namespace {

constexpr std::chrono::seconds kPatience(30);  // also with a floor that has just been started

class Load {
 public:
  explicit Load(const Options& options) : options_(options) {}

  void Puts() { Repeat(Message::kPut); }
  void Reads() { Repeat(Message::kRead); }
  // What is passed on is a lock, or an event: whoever gets it sends the next one.
  void HandOvers() { PassOn(options_.in_flight); }
  void Events() { PassOn(2); }

 private:
  void Connect(size_t connections) {
    const std::string& endpoint = options_.endpoints.front();
    const asio::ip::tcp::endpoint leader(asio::ip::address_v4::loopback(),
                                         std::strtoul(&endpoint[endpoint.rfind(':') + 1], nullptr, 10));
    const Clock::time_point deadline = Clock::now() + kPatience;
    while (servers_.size() < connections) {
      asio::ip::tcp::socket socket(io_);
      std::error_code error;
      socket.connect(leader, error);
      if (!error) {
        servers_.push_back(std::make_shared<Connection>(std::move(socket)));
        continue;
      }
      if (Clock::now() > deadline) Fail("no floor at " + endpoint + ": " + error.message());
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
  }

  void Repeat(Message::Kind kind) {
    Connect(kConnections);
    for (const auto& server : servers_)
      server->Start(Each<Message>([this](const Message& message) { lanes_.End(message.lane); }), OnClosed);
    Measure(options_.in_flight, [this, kind](size_t lane, size_t number) { Send(lane, kind, lane, number); });
  }

  void PassOn(size_t connections) {
    Connect(connections);
    size_t holder = 0;
    for (size_t i = 0; i < connections; ++i) {
      const auto received = [this, i, &holder](const Message&) {
        holder = i;
        lanes_.End(0);
      };
      servers_[i]->Start(Each<Message>(received), OnClosed);
    }
    Measure(1, [this, &holder](size_t, size_t number) { Send(holder, Message::kPass, 0, number); });
  }

  void Send(size_t server, Message::Kind kind, size_t lane, size_t number) {
    Message message;
    message.kind = kind;
    message.lane = static_cast<uint32_t>(lane);
    message.key = static_cast<uint32_t>(number % kKeys);
    servers_[server % servers_.size()]->Send(BytesOf(message));
  }

  void Measure(size_t lanes, const Lanes::Begin& begin) {
    lanes_.Measure(lanes, options_.duration, begin);
    while (!lanes_.done()) io_.run_one();
    lanes_.Print();
  }

  [[noreturn]] static void OnClosed() { Fail("the floor ended"); }

  const Options& options_;
  asio::io_context io_;
  std::vector<std::shared_ptr<Connection>> servers_;
  Lanes lanes_;
};

}  // namespace
}  // namespace peers

int main(int argc, char** argv) { peers::RunLoad<peers::Load>(argc, argv); }
