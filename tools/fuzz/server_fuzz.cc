// One replica of a cell of one or three, and whatever others may send it.
#include <map>
#include <string>
#include <vector>

#include "core/base/check.h"
#include "core/cell/cell.h"
#include "core/cell/invariants.h"
#include "core/replica/testing/lone_server.h"
#include "tools/fuzz/messages.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

class Others {
 public:
  explicit Others(uint32_t members) : server_(members) { conns_.push_back(server_.Connect()); }

  void Act(Input& in) {
    const uint8_t what = in.Byte();
    if (what % 8 == 0) return server_.Run(in.Byte() * 20 * kMillisecond);
    if (what % 8 == 1) return conns_.push_back(server_.ConnectPeer(ReplicaId(in.Byte())));
    MessageKind kind;
    google::protobuf::Message* message = TakeMessage(in, slots_, &kind);
    if (message == nullptr) return;
    if (what % 8 == 2 && kind == MessageKind::kHello) return conns_.push_back(server_.Connect(slots_.slot_Hello));
    if (kind == MessageKind::kRequest && what % 8 != 3) Complete(slots_.slot_Request);
    const ConnId conn = conns_[what / 8 % conns_.size()];
    WithType(kind, *message, [&](const auto& body) { server_.Send(conn, body); });
    Learn(conn);
  }

  bool over() const { return server_.halt().has_value(); }
  void Check() const {
    const cell::Cell* cell = server_.view().cell;
    if (over() || cell == nullptr) return;
    BRAMAH_CHECK(cell->digest() == cell->DigestSlow());
    BRAMAH_CHECK(!cell::CheckSavedState(cell->View()).has_value());
  }

 private:
  // What only the owner of a session knows: its id, the epoch, and the check digits of its handles.
  void Complete(v1::Request& request) {
    if (request.epoch() == 0) request.set_epoch(server_.view().epoch.value());
    if (request.has_command()) Complete(*request.mutable_command());
  }
  void Complete(v1::Command& command) {
    if (command.session() == 0) command.set_session(session_);
    if (command.check_digits() == 0) command.set_check_digits(digits_[command.handle()]);
    for (auto* parts : {command.mutable_guards(), command.mutable_parts(), command.mutable_otherwise()}) {
      for (v1::Command& part : *parts) {
        part.set_session(command.session());
        part.set_check_digits(digits_[part.handle()]);
      }
    }
  }
  void Learn(ConnId conn) {
    for (const v1::CreateSessionReply& reply : server_.Take<v1::CreateSessionReply>(conn)) {
      if (reply.session() != 0) session_ = reply.session();
    }
    for (const v1::Reply& reply : server_.Take<v1::Reply>(conn)) {
      if (reply.outcome().check_digits() != 0) digits_[reply.outcome().handle()] = reply.outcome().check_digits();
    }
  }

  replica::LoneServer server_;
  MessageSlots slots_;
  std::vector<ConnId> conns_;
  uint64_t session_ = 0;
  std::map<uint64_t, uint64_t> digits_;
};

}  // namespace

void FuzzServer(std::string_view bytes) {
  Input in(bytes);
  Others others(in.Byte() % 2 == 0 ? 1 : 3);
  while (!in.done() && !others.over()) others.Act(in);
  others.Check();
}

}  // namespace bramah::fuzz
