// A proxy in front of a cell of one. Its clients send anything, and any message may be slipped into its uplink in either
// direction.
#include "core/base/check.h"
#include "core/proxy/proxy.h"
#include "core/replica/testing/lone_server.h"
#include "tools/fuzz/messages.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

class ProxiedCell {
 public:
  ProxiedCell() {
    config_.cell.endpoints = {"r1:1"};
    config_.window_bytes = 256;
    Step(Boot{});
  }

  void Act(Input& in) {
    const uint8_t what = in.Byte();
    const ConnId client(2 + what / 8 % 4 * 2);
    v1::Hello hello;
    hello.set_version(1);
    hello.set_cell("local");
    hello.set_role(v1::Hello::CLIENT);
    hello.set_connection_number(++connections_);
    if (what % 8 == 0) return Run(in.Byte() * 20 * kMillisecond);
    if (what % 8 == 1) return Step(ConnUp{client, &hello});
    if (what % 8 == 2) return what < 128 ? Step(ConnDown{client}) : Step(ClockRate{what < 192});
    MessageKind kind;
    const google::protobuf::Message* const message = TakeMessage(in, slots_, &kind);
    if (message == nullptr) return;
    if (what % 8 == 3) return Step(Deliver{uplink_, {kind, message}});
    if (what % 8 == 4) return WithType(kind, *message, [this](const auto& body) { server_.Send(link_, body); });
    if (what % 8 != 5) Complete();
    Step(Deliver{client, {kind, message}});
  }

  // The cell of one has no reason to stop.
  void Check() const { BRAMAH_CHECK(!server_.halt().has_value()); }

 private:
  void Complete() {
    slots_.slot_Request.set_epoch(server_.view().epoch.value());
    slots_.slot_Request.mutable_command()->set_session(session_);
    slots_.slot_KeepAlive.set_epoch(server_.view().epoch.value());
    slots_.slot_KeepAlive.set_session(session_);
  }

  void Run(Duration length) {
    server_.Run(length);
    Step(TimerFired{TimerId::kProxy});
  }

  void Step(const bramah::Input& input) {
    Effects out;
    proxy_.Step(server_.now(), input, out);
    bool dialled = false;
    for (const Effects::Ref ref : out.ops()) {
      if (ref.op == Effects::Op::kConnect) {
        dialled = true;
        uplink_ = out.connect(ref).conn;
        link_ = server_.Connect(out.connect(ref).hello);
      }
      if (ref.op != Effects::Op::kSend) continue;
      const Message sent{out.send(ref).kind, out.send(ref).body};
      if (const auto* const relay = sent.As<v1::Relay>()) server_.Send(link_, *relay);
      if (const auto* const created = sent.As<v1::CreateSessionReply>()) session_ = created->session();
    }
    if (dialled) Step(ConnUp{uplink_, &server_.greeting()});
    for (const v1::Relay& relay : server_.Take<v1::Relay>(link_)) Step(Deliver{uplink_, {MessageKind::kRelay, &relay}});
  }

  replica::LoneServer server_;
  proxy::ProxyConfig config_;
  proxy::Proxy proxy_{&config_};
  MessageSlots slots_;
  ConnId uplink_;  // as the proxy knows it
  ConnId link_;    // as the server does
  uint64_t connections_ = 0;
  uint64_t session_ = 0;
};

}  // namespace

void FuzzProxy(std::string_view bytes) {
  Input in(bytes);
  ProxiedCell cell;
  while (!in.done()) cell.Act(in);
  cell.Check();
}

}  // namespace bramah::fuzz
