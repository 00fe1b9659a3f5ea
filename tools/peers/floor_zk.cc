// The floor for ZooKeeper's clients, as far as the workload `puts` needs it. It keeps no znodes: each create and setData is
// logged, and succeeds. usage: floor_zk PORT DIRECTORY
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/zk/jute.h"
#include "core/zk/protocol.h"
#include "tools/peers/floor_leader.h"
#include "tools/peers/load.h"

namespace peers {
namespace {

using bramah::zk::JuteReader;
using bramah::zk::JuteWriter;
using bramah::zk::OpCode;

constexpr size_t kStatBytes = 68;

std::string Framed(std::string_view body) {
  std::string frame;
  JuteWriter(&frame).Text(body);
  return frame;
}

class ZkFloor final : public FloorLeader {
 public:
  using FloorLeader::FloorLeader;

 private:
  struct Waiting {
    uint64_t end = 0;  // of its request in the log
    std::shared_ptr<Connection> client;
    std::string response;
  };

  void OnClient(const std::shared_ptr<Connection>& client) override {
    const auto take = [this, from = client.get(), greeted = false](std::string_view bytes) mutable {
      if (!greeted && bytes == "srvr") {
        from->Send("Mode: leader\n");
        return bytes.size();
      }
      for (JuteReader in(bytes);;) {
        const size_t used = bytes.size() - in.rest().size();
        const std::string_view frame = in.Text();
        if (!in.ok()) return used;
        std::exchange(greeted, true) ? OnRequest(*from, frame) : Greet(*from);
      }
    };
    client->Start(take, [] {});
  }

  void Greet(Connection& client) {
    std::string body;
    JuteWriter out(&body);
    out.Int(0);       // the protocol's version
    out.Int(30'000);  // the timeout, in ms
    out.Long(++sessions_);
    out.Text(std::string(16, '\0'));  // the password
    out.Bool(false);                  // read-only
    client.Send(Framed(body));
  }

  void OnRequest(Connection& client, std::string_view request) {
    JuteReader in(request);
    std::string body;
    JuteWriter out(&body);
    out.Int(in.Int());  // the xid
    out.Long(0);        // the zxid
    out.Int(0);         // no error
    switch (static_cast<OpCode>(in.Int())) {
      case OpCode::kPing: return client.Send(Framed(body));
      case OpCode::kCreate: out.Text(in.Text()); break;
      case OpCode::kSetData: body.append(kStatBytes, '\0'); break;
      default: Fail("floor_zk takes only create and setData; run the workload puts");
    }
    waiting_.push_back({Append(request), client.shared_from_this(), Framed(body)});
  }

  void OnCommitted(uint64_t length) override {
    for (; !waiting_.empty() && waiting_.front().end <= length; waiting_.pop_front()) {
      waiting_.front().client->Send(waiting_.front().response);
    }
  }

  int64_t sessions_ = 0;
  std::deque<Waiting> waiting_;
};

}  // namespace
}  // namespace peers

int main(int argc, char** argv) { peers::ZkFloor(argc, argv).Run(); }
