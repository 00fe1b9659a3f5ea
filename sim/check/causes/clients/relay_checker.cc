#include "sim/check/causes/clients/relay_checker.h"

#include <string>
#include <variant>

namespace bramah::sim {
namespace {

template <class M>
void CheckHandedOn(const ProcessStep& step, const v1::Relay& relay) {
  const M* const received = Unwrap(relay).As<M>();
  if (received == nullptr) return;
  const auto bytes = [](const M& whole) {
    M message;
    message.CopyFrom(whole);
    if constexpr (requires { message.located(); }) message.clear_located();
    if constexpr (requires { message.question(); }) message.clear_question();
    if constexpr (requires { message.parking(); }) message.clear_parking();
    return message.SerializeAsString();
  };
  bool passed = false;
  step.ForEachSent<M>([&](ConnId conn, const M& sent) {
    passed = passed || (conn.value() == relay.channel() && bytes(sent) == bytes(*received));
  });
  step.Judged("cause.feature");
  if (passed) return;
  step.Report("cause.feature", "does not hand on a " + std::string(received->GetTypeName()) + " as the master has sent it");
}

}  // namespace

void RelayChecker::AfterStep(const ProcessStep& step) {
  if (step.Has(CoreEvent::kProxyLostMaster)) return channels_.clear();
  const auto* const relay = step.Received<v1::Relay>();
  if (relay != nullptr && channels_.contains(ConnId(relay->channel()))) {
    CheckHandedOn<v1::Reply>(step, *relay);
    CheckHandedOn<v1::KeepAliveReply>(step, *relay);
    CheckHandedOn<v1::CreateSessionReply>(step, *relay);
    CheckHandedOn<v1::Ping>(step, *relay);
    CheckHandedOn<v1::Farewell>(step, *relay);
  }
  uint64_t owed = relay == nullptr ? 0 : relay->item().number();
  step.ForEachSent<v1::Relay>([&](ConnId, const v1::Relay& sent) {
    if (sent.has_open()) channels_.emplace(sent.channel());
    if (sent.close()) channels_.erase(ConnId(sent.channel()));
    if (sent.acknowledged() == owed) owed = 0;
  });
  if (owed != 0) step.Report("cause.feature", "does not acknowledge an invalidation of its proxy's cache");
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose) channels_.erase(step.effects.close(ref).conn);
  }
  const auto* const down = std::get_if<ConnDown>(&step.input);
  const ConnId ended = down != nullptr ? down->conn : ConnId(relay != nullptr && relay->close() ? relay->channel() : 0);
  if (channels_.contains(ended)) step.Report("cause.feature", "ends a channel of its proxy on one side only");
}

}  // namespace bramah::sim
