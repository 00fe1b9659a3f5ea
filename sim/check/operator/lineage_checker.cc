#include "sim/check/operator/lineage_checker.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"

namespace bramah::sim {
namespace {

constexpr char kAcknowledgedWrites[] = "cell.acknowledged_writes";

// Ephemeral and owned nodes go with their sessions.
bool SurvivesRestore(const cell::NodeView& node) { return !node.ephemeral && !node.owner; }

bool InheritsDelay(const cell::NodeView& saved, const cell::CellView& restored) {
  const auto& holders = saved.lock.holders;
  return std::all_of(holders.begin(), holders.end(), [](const auto& holder) { return holder.lock_delay == 0; }) ||
         std::any_of(restored.delays.begin(), restored.delays.end(), [&](const auto& delay) { return delay.path == saved.path; });
}

}  // namespace

void LineageChecker::AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects) {
  if (restored_.has_value() && view.ready && view.applied) CheckRestored(at, replica, view);
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kRecovered) CheckRecovered(at, replica, view);
  }
  if (view.phase != replica::Phase::kServing) return;
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kEvent && effects.event(ref).kind == CoreEvent::kMasterServing) CheckMaster(at, replica, view);
    if (ref.op != Effects::Op::kSend || effects.send(ref).kind != MessageKind::kReply) continue;
    const v1::Reply& reply = *Message{MessageKind::kReply, effects.send(ref).body}.As<v1::Reply>();
    const LogIndex index(reply.outcome().seq() != 0 && reply.outcome().code() == v1::OK ? reply.applied_index() : 0);
    if (index <= (acknowledged_.empty() ? LogIndex() : acknowledged_.rbegin()->second)) continue;
    if (acknowledged_.empty()) first_acknowledged_in_ = view.term;
    acknowledged_[at] = index;
    acknowledged_in_ = view.term;
  }
}

void LineageChecker::CheckRecovered(Time at, ReplicaId replica, const replica::ServerView& view) {
  if (acknowledged_.empty() || view.cell_id != 0) return;
  const LogIndex first = acknowledged_.begin()->second;
  if (!view.log->Knows(first) || view.log->TermAt(first) != first_acknowledged_in_) return;
  reporter_->Report("cell.incarnation", at, absl::StrCat("r", replica.value(), " has restarted, and does not know its cell"));
}

void LineageChecker::CheckMaster(Time at, ReplicaId replica, const replica::ServerView& view) {
  if (at < closed_until_) {
    reporter_->Report(
        "cell.incarnation", at,
        absl::StrCat("r", replica.value(), " opens a restored cell ", TimeText(closed_until_ - at), " early"));
  }
  if (cell_id_ == 0) cell_id_ = view.cell->id();
  if (view.cell->id() != cell_id_) {
    reporter_->Report(kAcknowledgedWrites, at, absl::StrCat("r", replica.value(), " serves a second cell of the same name"));
  }
  // A deposed master may begin to serve late, but then it has no leader lease and answers nothing.
  if (acknowledged_.empty() || view.term < acknowledged_in_ || view.applied >= acknowledged_.rbegin()->second) return;
  reporter_->Report(
      kAcknowledgedWrites, at,
      absl::StrCat("r", replica.value(), " serves without the acknowledged entry ", acknowledged_.rbegin()->second.value()));
}

void LineageChecker::BackedUp(Time at, Time began, uint64_t cell_id, LogIndex index) {
  const auto later = acknowledged_.lower_bound(began);
  if (cell_id != cell_id_ || later == acknowledged_.begin() || std::prev(later)->second <= index) return;
  reporter_->Report(kAcknowledgedWrites, at,
                    absl::StrCat("a backup ends at entry ", index.value(), ", but entry ", std::prev(later)->second.value(),
                                 " was acknowledged before it began"));
}

bool LineageChecker::Restored(Time at, uint32_t incarnation, uint64_t cell_id, LogIndex index,
                              std::vector<cell::NodeView> files) {
  if (incarnation <= incarnation_) {
    reporter_->Report("cell.incarnation", at,
                      absl::StrCat("a cell is restored as incarnation ", incarnation, " after incarnation ", incarnation_));
  }
  const bool loses = !acknowledged_.empty() && (cell_id != cell_id_ || acknowledged_.rbegin()->second > index);
  incarnation_ = incarnation;
  cell_id_ = 0;
  acknowledged_.clear();
  restored_ = std::move(files);
  return loses;
}

void LineageChecker::CheckRestored(Time at, ReplicaId replica, const replica::ServerView& view) {
  const cell::CellView state = view.cell->View();
  const std::vector<cell::NodeView>& now = state.nodes;  // in order of paths
  const std::optional<std::vector<cell::NodeView>> saved = std::exchange(restored_, std::nullopt);
  for (const cell::NodeView& before : saved.value_or(std::vector<cell::NodeView>())) {
    if (!InheritsDelay(before, state)) {
      reporter_->Report("lock.delay", at,
                        absl::StrCat("r", replica.value(), " was restored without the lock-delay of ", before.path));
    }
    const auto found =
        std::lower_bound(now.begin(), now.end(), before, [](const auto& a, const auto& b) { return a.path < b.path; });
    const bool same = found != now.end() && found->path == before.path && found->content_changed == before.content_changed &&
                      found->content_length == before.content_length && found->acl_change == before.acl_change;
    if (same || !SurvivesRestore(before)) continue;
    reporter_->Report(kAcknowledgedWrites, at,
                      absl::StrCat("r", replica.value(), " was restored without ", before.path, " as it was saved"));
  }
  if (view.cell->next_delay_end() > view.configuration->opens_at_ns()) return;
  reporter_->Report("lock.delay", at, absl::StrCat("a lock-delay on r", replica.value(), " ends before the restored cell opens"));
}

}  // namespace bramah::sim
