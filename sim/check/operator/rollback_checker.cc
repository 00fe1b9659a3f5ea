#include "sim/check/operator/rollback_checker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace bramah::sim {

void RollbackChecker::AfterReplicaStep(const ProcessStep& step) {
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind != CoreEvent::kApplied || event.command != v1::NEW_EPOCH || !step.server->epoch) continue;
    uint64_t& first = first_entry_by_epoch_[step.server->epoch.value()];
    first = std::max(first, event.index.value());
  }
}

void RollbackChecker::AfterClientStep(const ProcessStep& step, bool forked) {
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind != CoreEvent::kSessionEnded || event.reason != v1::END_ROLLED_BACK) continue;
    step.Judged("operator.rollback");
    if (!forked) step.Report("operator.rollback", "ends its session for a rollback, but the cell has lost no entry");
  }
  if (step.Has(CoreEvent::kSessionOpened)) shown_.erase(step.number);  // After a rollback, it may have a former session's id.
  const auto* const reply = step.Received<v1::Reply>();
  const auto* const renewal = step.Received<v1::KeepAliveReply>();
  if (reply == nullptr && renewal == nullptr) return;
  Shown& shown = shown_[step.number];
  if (shown.session != step.client->session) shown = {.session = step.client->session, .lease_end = step.client->lease_end};
  const bool is_renewed = std::exchange(shown.lease_end, step.client->lease_end) < step.client->lease_end;
  const auto show = [&shown](const auto& message) {
    uint64_t& index = shown.index_by_epoch[message.epoch()];
    if (message.session() == shown.session.value()) index = std::max(index, message.applied_index());
  };
  const auto answers_call = [](Effects::Ref ref) { return ref.op == Effects::Op::kReply; };
  if (reply != nullptr && std::ranges::any_of(step.effects.ops(), answers_call)) show(*reply);
  if (renewal == nullptr || !is_renewed) return;
  show(*renewal);
  const auto first = first_entry_by_epoch_.find(renewal->epoch());
  for (const auto& [epoch, index] : shown.index_by_epoch) {
    if (epoch >= renewal->epoch() || first == first_entry_by_epoch_.end()) return;
    step.Judged("operator.rollback");
    if (index < first->second) continue;
    step.Report("operator.rollback", absl::StrCat("has seen entry ", index, " in epoch ", epoch, ", and goes on in epoch ",
                                                  renewal->epoch(), ", which begins with entry ", first->second));
  }
}

}  // namespace bramah::sim
