#include "sim/check/operator/rollback_checker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace bramah::sim {

void RollbackChecker::AfterReplicaStep(const ProcessStep& step) {
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind != CoreEvent::kApplied || !step.server->epoch) continue;
    Entries& entries = entries_by_epoch_[step.server->epoch.value()];
    if (event.command == v1::NEW_EPOCH) entries.first = std::max(entries.first, event.index.value());
    entries.last = std::max(entries.last, event.index.value());
  }
}

bool RollbackChecker::DoEpochsOverlap() const {
  const auto overlap = [](const auto& earlier, const auto& later) {
    return later.second.first != 0 && later.second.first <= earlier.second.last;
  };
  return std::ranges::adjacent_find(entries_by_epoch_, overlap) != entries_by_epoch_.end();
}

void RollbackChecker::AfterClientStep(const ProcessStep& step, bool forked) {
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind != CoreEvent::kSessionEnded || event.reason != v1::END_ROLLED_BACK) continue;
    step.Judged("operator.rollback");
    if (!forked && !DoEpochsOverlap())
      step.Report("operator.rollback", "ends its session for a rollback, but the cell has lost no entry");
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
  const auto entries = entries_by_epoch_.find(renewal->epoch());
  const uint64_t first = entries == entries_by_epoch_.end() ? 0 : entries->second.first;
  for (const auto& [epoch, index] : shown.index_by_epoch) {
    if (epoch >= renewal->epoch() || first == 0) return;
    step.Judged("operator.rollback");
    if (index < first) continue;
    step.Report("operator.rollback", absl::StrCat("has seen entry ", index, " in epoch ", epoch, ", and goes on in epoch ",
                                                  renewal->epoch(), ", which begins with entry ", first));
  }
}

}  // namespace bramah::sim
