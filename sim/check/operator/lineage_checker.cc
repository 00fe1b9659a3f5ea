#include "sim/check/operator/lineage_checker.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"

namespace bramah::sim {
namespace {

constexpr char kAcknowledgedWrites[] = "cell.acknowledged_writes";

// Ephemeral and owned nodes go with their sessions.
bool SurvivesRestore(const cell::NodeView& node) { return !node.ephemeral && !node.owner; }

// Not its lock or its children, which change as the sessions end.
auto KeptByRestore(const SavedFile& file) {
  const cell::NodeView& node = file.node;
  return std::tie(node.instance, node.directory, node.content_changed, file.read.contents(),
                  node.acl_read, node.acl_write, node.acl_change, node.lock.permits);
}

// `files`: in the order of paths.
bool HasFile(const std::vector<SavedFile>& files, const SavedFile& file) {
  const auto found =
      std::lower_bound(files.begin(), files.end(), file, [](const auto& a, const auto& b) { return a.node.path < b.node.path; });
  return found != files.end() && found->node.path == file.node.path && KeptByRestore(*found) == KeptByRestore(file);
}

bool InheritsDelay(const cell::NodeView& saved, const cell::CellView& restored) {
  const auto& holders = saved.lock.holders;
  return std::all_of(holders.begin(), holders.end(), [](const auto& holder) { return holder.lock_delay == 0; }) ||
         std::any_of(restored.delays.begin(), restored.delays.end(), [&](const auto& delay) { return delay.path == saved.path; });
}

std::vector<Witness> Acknowledgement(const std::pair<const Time, LogIndex>& of) {
  return {{of.first, Subject::Cell(), absl::StrCat("acknowledges entry ", of.second.value())}};
}

}  // namespace

void LineageChecker::AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects) {
  if (restored_.has_value() && view.ready && view.applied) CheckRestored(at, replica, view);
  if (view.ready) generation_bound_ = std::max(generation_bound_, restored_generation_ + view.applied.value());
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kRecovered) CheckRecovered(at, replica, view);
    if (at < zookeeper_closed_until_ && event.kind == CoreEvent::kApplied && event.command == v1::ZOOKEEPER) {
      reporter_->Report("cell.incarnation/time", at,
                        absl::StrCat("r", replica.value(), " opens a restored cell to ZooKeeper clients ",
                                     TimeText(zookeeper_closed_until_ - at), " early"));
    }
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
        "cell.incarnation/time", at,
        absl::StrCat("r", replica.value(), " opens a restored cell ", TimeText(closed_until_ - at), " early"));
  }
  reporter_->Judged("cell.acknowledged_writes");
  if (cell_id_ == 0) cell_id_ = view.cell->id();
  if (view.cell->id() != cell_id_) {
    reporter_->Report(kAcknowledgedWrites, at, absl::StrCat("r", replica.value(), " serves a second cell of the same name"));
  }
  // A deposed master may begin to serve late, but then it has no leader lease and answers nothing.
  if (acknowledged_.empty() || view.term < acknowledged_in_ || view.applied >= acknowledged_.rbegin()->second) return;
  reporter_->Report(
      kAcknowledgedWrites, at,
      absl::StrCat("r", replica.value(), " serves without the acknowledged entry ", acknowledged_.rbegin()->second.value()), {},
      Acknowledgement(*acknowledged_.rbegin()));
}

void LineageChecker::BackedUp(Time at, Time began, uint64_t cell_id, LogIndex index) {
  const auto later = acknowledged_.lower_bound(began);
  if (later == acknowledged_.begin()) return;
  if (cell_id != cell_id_) return reporter_->NotJudged("cell.acknowledged_writes", "the backup is of another cell");
  reporter_->Judged("cell.acknowledged_writes");
  if (std::prev(later)->second <= index) return;
  reporter_->Report(kAcknowledgedWrites, at,
                    absl::StrCat("a backup ends at entry ", index.value(), ", but entry ", std::prev(later)->second.value(),
                                 " was acknowledged before it began"),
                    {}, Acknowledgement(*std::prev(later)));
}

void LineageChecker::Restored(Time at, uint32_t incarnation, uint64_t cell_id, LogIndex index, std::vector<SavedFile> files) {
  reporter_->Judged("cell.incarnation");
  reporter_->Judged("cell.acknowledged_writes");
  if (incarnation <= incarnation_) {
    reporter_->Report("cell.incarnation", at,
                      absl::StrCat("a cell is restored as incarnation ", incarnation, " after incarnation ", incarnation_));
  }
  const bool loses = !acknowledged_.empty() && (cell_id != cell_id_ || acknowledged_.rbegin()->second > index);
  if (loses) {
    reporter_->Report("cell.acknowledged_writes/restore", at, "the restored backup lacks acknowledged writes", {},
                      Acknowledgement(*acknowledged_.rbegin()));
  }
  incarnation_ = incarnation;
  cell_id_ = 0;
  acknowledged_.clear();
  restored_ = std::move(files);
}

void LineageChecker::CheckRestored(Time at, ReplicaId replica, const replica::ServerView& view) {
  const cell::CellView state = view.cell->View();
  const std::vector<SavedFile> now = SavedFilesOf(*view.cell);
  const std::vector<SavedFile> saved = std::exchange(restored_, std::nullopt).value_or(std::vector<SavedFile>());
  const auto report = [&](const char* checker, const std::string& how) {
    reporter_->Report(checker, at, absl::StrCat("r", replica.value(), " was restored ", how));
  };
  reporter_->Judged("cell.acknowledged_writes", saved.size());
  for (const SavedFile& file : saved) {
    const std::string& path = file.node.path;
    if (!InheritsDelay(file.node, state)) report("lock.delay", "without the lock-delay of " + path);
    if (SurvivesRestore(file.node) && !HasFile(now, file)) report(kAcknowledgedWrites, "without " + path + " as it was saved");
  }
  for (const SavedFile& file : now) {
    if (!HasFile(saved, file)) report(kAcknowledgedWrites, "with " + file.node.path + ", which was not saved");
    const auto [least, most] = std::minmax(file.node.content_generation, file.node.acl_generation);
    if (least <= generation_bound_) report("cell.incarnation", "with a generation of " + file.node.path + " that can repeat");
    restored_generation_ = std::max(restored_generation_, most);
  }
  if (!state.sessions.empty()) report("cell.incarnation", "with a session of the old cell");
  if (view.cell->next_delay_end() > view.configuration->opens_at_ns()) return;
  reporter_->Report("lock.delay", at, absl::StrCat("a lock-delay on r", replica.value(), " ends before the restored cell opens"));
}

}  // namespace bramah::sim
