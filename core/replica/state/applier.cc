#include "core/replica/state/applier.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/command_kinds.h"
#include "core/base/check.h"
#include "core/replica/peers/divergence.h"
#include "core/replica/state/saved_cell.h"

namespace bramah::replica {
namespace {

// What was written since would not be missed in an older copy of the directory, unless this leader remembers it.
constexpr Duration kHeldToldEvery = kSecond;

// Returns the work of an entry beyond that of a small one, in units of `step_work_max`.
size_t ExtraWorkOf(const cell::Applied& result) {
  constexpr size_t kResultsPerUnit = 64;
  return (result.touches.size() + result.notices.size() + result.decisions.size() + result.zookeeper.changes.size()) /
         kResultsPerUnit;
}

}  // namespace

bool Applier::Start(raft::Context& ctx, const std::optional<raft::Snapshot>& snapshot, cell::Cell& cell) {
  BRAMAH_CHECK(!applied_);
  state_told_at_ = ctx.now;
  if (!snapshot.has_value()) return true;
  if (!LoadCell(*snapshot, cell)) {
    const storage::Refusal refusal = NoCellIn(snapshot->meta);
    ctx.out.Halt(refusal.why, refusal.problem.Line());
    return false;
  }
  applied_ = snapshot->meta.index;
  compaction_.Restart(snapshot->state.size());
  return true;
}

void Applier::InstallIncoming(raft::Context& ctx, raft::Raft& raft, cell::Cell& cell) {
  const raft::Snapshot* incoming = raft.Incoming();
  if (incoming == nullptr || raft.installing() || ctx.storage.saving()) return;
  cell::Cell fresh(&config_->limits, config_->bootstrap.incarnation());
  const bool follows = raft.role() == raft::Role::kFollower;
  if (!follows || raft.Holds(incoming->meta.index, incoming->meta.term) || !LoadCell(*incoming, fresh)) {
    ctx.out.probes().Reach(PROBE(kSnapshotRestarted));
    raft.RefuseIncoming();
    return;
  }
  cell = std::move(fresh);
  applied_ = incoming->meta.index;
  compaction_.Restart(incoming->state.size());
  raft.Install(ctx);
}

void Applier::ApplyCommitted(raft::Context& ctx, const raft::Raft& raft, cell::Cell& cell, const Peers& peers,
                             OnCommand on_command) {
  for (size_t work = 0; applied_ < raft.commit() && work < config_->step_work_max; ++work) {
    const bool is_command = ApplyEntry(ctx, raft, cell, applied_.Next(), on_command);
    if (is_command) work += ExtraWorkOf(result_);
    compaction_.OnApplied(ctx, raft, cell, applied_);
    if (applied_.value() % Comparison::kEvery != 0) continue;
    comparison_.Note({applied_, cell.digest()});
    SendState(ctx, raft, peers);
  }
  if (Held(ctx, raft) > held_told_ && ctx.now >= state_told_at_ + kHeldToldEvery) SendState(ctx, raft, peers);
}

bool Applier::ApplyEntry(raft::Context& ctx, const raft::Raft& raft, cell::Cell& cell, LogIndex index, OnCommand on_command) {
  const raft::Entry& entry = raft.log().At(index);
  CoreEvent& event = ctx.out.Event(CoreEvent::kApplied);
  event.index = index;
  event.term = entry.term();
  event.time = entry.cluster_time();
  applied_ = index;
  const std::string_view payload = entry.payload();
  if (entry.kind() != raft::EntryKind::kCommand) return false;
  // Bytes that are no command change nothing, on every replica alike.
  if (!command_.ParseFromArray(payload.data(), static_cast<int>(payload.size()))) command_.Clear();
  cell.Apply(index, entry.cluster_time(), command_, result_, ctx.out.probes());
  event.command = command_.kind();
  event.session = SessionId(command_.kind() == v1::CREATE_SESSION ? result_.outcome.session() : command_.session());
  event.seq = RequestSeq(command_.seq());
  event.handle = HandleId(command_.handle());
  event.code = result_.outcome.code();
  if (Has(event.command, Trait::kAtPath)) event.instance = Position(result_.outcome.instance());
  event.generation = Position(result_.outcome.lock_generation());
  event.effect = result_.effect;
  event.reason = command_.reason();
  if (command_.kind() == v1::BATCH && result_.effect) ReportParts(ctx, event);
  on_command(entry.term(), command_, result_);
  return true;
}

// Each part gets an event, so that observers need not know what a Batch is.
void Applier::ReportParts(raft::Context& ctx, CoreEvent event) const {
  event.kind = CoreEvent::kPartApplied;
  const auto& parts = result_.outcome.guarded() ? command_.parts() : command_.otherwise();
  for (int i = 0; i < parts.size(); ++i) {
    event.command = parts.Get(i).kind();
    event.handle = HandleId(parts.Get(i).handle());
    event.instance = Has(event.command, Trait::kAtPath) ? Position(result_.outcome.parts(i).instance()) : Position();
    ctx.out.Event(event.kind) = event;
  }
}

Time Applier::Settle(raft::Context& ctx, raft::Raft& raft, cell::Cell& cell) {
  compaction_.Continue(ctx, raft, cell, applied_);
  raft.Evict(ctx, std::exchange(settled_, applied_));
  export_.Settle(ctx.now);
  return applied_ < raft.commit() ? ctx.now : compaction_.due();
}

// While a snapshot is installed, what is durable may be a tail that it replaces.
LogIndex Applier::Held(const raft::Context& ctx, const raft::Raft& raft) const {
  return raft.installing() ? held_told_ : std::min(raft.commit(), ctx.storage.durable_index());
}

void Applier::SendState(raft::Context& ctx, const raft::Raft& raft, const Peers& peers) {
  held_told_ = Held(ctx, raft);
  state_told_at_ = ctx.now;
  peers.TellAll(ToldState(raft), ctx.out);
}

v1::StateDigest Applier::ToldState(const raft::Raft& raft) const {
  v1::StateDigest state;
  state.set_index(comparison_.mine().index.value());
  state.set_digest(comparison_.mine().digest);
  state.set_held(held_told_.value());
  state.set_held_fingerprint(FingerprintAt(raft.log(), held_told_));
  return state;
}

bool Applier::HaltIfDiverged(const raft::Raft& raft, Effects& out) const {
  // For a leader that is leaving a cell of two, it is one against one.
  const size_t least = raft.role() == raft::Role::kLeader ? 2 : 1;
  if (!comparison_.Outvoted(raft.configuration(), least)) return false;
  out.Halt(HaltReason::kDivergedState,
           absl::StrCat("this replica's state differs from the majority's after index ", comparison_.mine().index.value(),
                        "; test this machine's memory, and keep the directory for diagnosis"));
  return true;
}

}  // namespace bramah::replica
