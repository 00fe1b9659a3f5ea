// The floor for clients of its own. usage: floor PORT DIRECTORY
#include "tools/peers/floor.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <utility>
#include <vector>

#include "tools/peers/floor_leader.h"
#include "tools/peers/load.h"

namespace peers {
namespace {

class Floor final : public FloorLeader {
 public:
  using FloorLeader::FloorLeader;

 private:
  void OnClient(const std::shared_ptr<Connection>& client) override {
    clients_.push_back(client);
    client->Start(Each<Message>([this, from = client.get()](const Message& message) { OnMessage(from, message); }),
                  [this, from = client.get()] { clients_.erase(Find(from)); });
  }

  std::vector<std::shared_ptr<Connection>>::iterator Find(const Connection* client) {
    return std::find_if(clients_.begin(), clients_.end(), [&](const auto& other) { return other.get() == client; });
  }

  void OnMessage(Connection* from, const Message& message) {
    if (message.kind == Message::kRead) {
      Message answer = message;
      answer.contents = contents_[message.key];
      return from->Send(BytesOf(answer));
    }
    waiting_.emplace_back(from->shared_from_this(), message);
    Append(BytesOf(message));
  }

  void OnCommitted(uint64_t length) override {
    for (; committed_ + sizeof(Message) <= length; committed_ += sizeof(Message)) {
      const auto& [from, message] = waiting_.front();
      contents_[message.key] = message.contents;
      Answer(*from, message);
      waiting_.pop_front();
    }
  }

  void Answer(Connection& from, const Message& message) {
    if (message.kind == Message::kPut) return from.Send(BytesOf(message));
    auto next = Find(&from);
    if (next == clients_.end() || ++next == clients_.end()) next = clients_.begin();
    if (next != clients_.end()) (*next)->Send(BytesOf(message));
  }

  uint64_t committed_ = 0;                                               // bytes
  std::deque<std::pair<std::shared_ptr<Connection>, Message>> waiting_;  // not committed yet
  std::vector<std::shared_ptr<Connection>> clients_;
  std::array<decltype(Message::contents), kKeys> contents_ = {};
};

}  // namespace
}  // namespace peers

int main(int argc, char** argv) { std::make_unique<peers::Floor>(argc, argv)->Run(); }
