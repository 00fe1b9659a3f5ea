#include "sim/check/causes/clients/relay_checker.h"

#include <cstdint>
#include <string>
#include <variant>

namespace bramah::sim {
namespace {

// Returns the encoding of `message` without the fields that a proxy may change.
template <class M>
std::string BytesThatAProxyKeeps(const M& message) {
  M copy;
  copy.CopyFrom(message);
  if constexpr (requires { copy.located(); }) copy.clear_located();
  if constexpr (requires { copy.question(); }) copy.clear_question();
  if constexpr (requires { copy.parking(); }) copy.clear_parking();
  return copy.SerializeAsString();
}

}  // namespace

template <class M>
void RelayChecker::CheckPassedOn(const ProcessStep& step, const v1::Relay& relay) {
  const M* const received = Unwrap(relay).As<M>();
  if (received == nullptr) return;
  bool passed_on = false;
  step.ForEachSent<M>([&](ConnId conn, const M& sent) {
    if (passed_on || conn.value() != relay.channel()) return;
    passed_on = BytesThatAProxyKeeps(sent) == BytesThatAProxyKeeps(*received);
  });
  step.Judged("cause.feature");
  if (passed_on) return;
  step.Report("cause.feature/relay_unchanged",
              "does not hand on a " + std::string(received->GetTypeName()) + " as the master has sent it");
}

void RelayChecker::CheckAcknowledged(const ProcessStep& step, const v1::Relay& relay) {
  const uint64_t invalidation = relay.item().number();
  if (invalidation == 0) return;
  bool acknowledged = false;
  step.ForEachSent<v1::Relay>([&](ConnId, const v1::Relay& sent) {
    if (sent.acknowledged() == invalidation) acknowledged = true;
  });
  if (!acknowledged) step.Report("cause.feature/relay_acknowledged", "does not acknowledge an invalidation of its proxy's cache");
}

void RelayChecker::FollowChannels(const ProcessStep& step) {
  step.ForEachSent<v1::Relay>([this](ConnId, const v1::Relay& sent) {
    if (sent.has_open()) channels_.emplace(sent.channel());
    if (sent.close()) channels_.erase(ConnId(sent.channel()));
  });
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose) channels_.erase(step.effects.close(ref).conn);
  }
}

void RelayChecker::CheckClosed(const ProcessStep& step) const {
  ConnId ended;
  if (const auto* const down = std::get_if<ConnDown>(&step.input)) ended = down->conn;
  const auto* const relay = step.Received<v1::Relay>();
  if (relay != nullptr && relay->close()) ended = ConnId(relay->channel());
  if (channels_.contains(ended)) step.Report("cause.feature/relay_closed", "ends a channel of its proxy on one side only");
}

void RelayChecker::AfterStep(const ProcessStep& step) {
  if (step.Has(CoreEvent::kProxyLostMaster)) {
    channels_.clear();
    return;
  }
  const auto* const relay = step.Received<v1::Relay>();
  if (relay != nullptr && channels_.contains(ConnId(relay->channel()))) {
    CheckPassedOn<v1::Reply>(step, *relay);
    CheckPassedOn<v1::KeepAliveReply>(step, *relay);
    CheckPassedOn<v1::CreateSessionReply>(step, *relay);
    CheckPassedOn<v1::Ping>(step, *relay);
    CheckPassedOn<v1::Farewell>(step, *relay);
  }
  if (relay != nullptr) CheckAcknowledged(step, *relay);
  FollowChannels(step);
  CheckClosed(step);
}

}  // namespace bramah::sim
