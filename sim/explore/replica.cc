#include "sim/explore/replica.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "core/base/keyed.h"
#include "core/raft/members.h"
#include "core/raft/untimed.h"
#include "sim/base/check_handler.h"
#include "sim/explore/contents.h"

namespace bramah::sim::explore {
namespace {

constexpr Time kFrozenNow = 1;
constexpr storage::Options kStorageOptions = {.segment_bytes = kSegmentBytes};

// The options allow one entry in a message, and make two chunks of a snapshot.
raft::Raft NewRaft(const Bounds& bounds, uint32_t id) {
  raft::Options options;
  options.self = ReplicaId(id);
  options.append_entries_max = 1;
  options.snapshot_chunk_bytes = kEntriesMax / 2;
  options.refinements.pre_vote = bounds.pre_vote;
  return {options, BootstrapOf(id)};
}

// No round is ever confirmed, and every response to a chunk says that the later ones are lost.
std::shared_ptr<const google::protobuf::Message> WithoutRound(const Effects::SendOp& send) {
  std::shared_ptr<google::protobuf::Message> body(send.body->New());
  body->CopyFrom(*send.body);
  if (send.kind == MessageKind::kAppendRequest) static_cast<v1::AppendRequest&>(*body).set_round(0);
  if (send.kind == MessageKind::kSnapshotChunk) static_cast<v1::SnapshotChunk&>(*body).set_round(0);
  if (send.kind == MessageKind::kSnapshotReply) static_cast<v1::SnapshotReply&>(*body).set_round(UINT64_MAX);
  return body;
}

bool WritesSnapshot(const std::vector<FileOp>& batch) {
  return !batch.empty() && batch[0].kind == FileOp::kCreate && batch[0].file.kind == FileKind::kSnapshotTmp;
}

void Note(StepResult& result, std::optional<Finding> finding) {
  if (!result.finding.has_value()) result.finding = std::move(finding);
}

uint32_t MilestonesOf(Effects& effects, const Summary& replica) {
  uint32_t reached = effects.probes().Reached(PROBE(kAppendConflict)) ? 1U << kTruncated : 0;
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kBecameLeader) reached |= 1U << kElected;
    if (event.kind == CoreEvent::kCommitAdvanced) reached |= 1U << kCommitted;
    if (event.kind == CoreEvent::kSnapshotInstalled) reached |= 1U << kInstalled;
    if (event.kind == CoreEvent::kTransferred) reached |= 1U << kTransferred;
  }
  const bool replaced = (replica.voters.former >> kReplicasMax) != 0 && replica.commit >= replica.configured_at;
  return reached | (replaced ? 1U << kReplaced : 0);
}

}  // namespace

uint64_t Envelope::Key(const Renaming& names) const {
  const uint64_t header = syncs << 24 | static_cast<uint32_t>(kind) << 16 | names[from] << 8 | names[to];
  return Scramble(FoldHash(Hash64(body->SerializeAsString()), header));
}

Replica::Replica(const Bounds& bounds, uint32_t id)
    : bounds_(bounds),
      raft_(NewRaft(bounds, id)),
      storage_(&kStorageOptions),
      drive_(id, bounds.disk == DiskMode::kLying) {
  BRAMAH_CHECK(!Step([this](StepResult& result) { Boot(result); }).finding.has_value());
}

std::vector<Action> Replica::Actions() const {
  std::vector<Action> actions;
  const auto offer = [&actions](bool possible, Action::Kind kind, uint32_t number = 0) {
    if (possible) actions.push_back({kind, number});
  };
  const bool membership = bounds_.scenario == Scenario::kMembership;
  offer(summary_.leads() || summary_.term < bounds_.terms, Action::kTimeout);
  offer(summary_.leads() && !membership, Action::kPropose);
  offer(summary_.leads(), Action::kStepDown);
  offer(syncing(), Action::kSync);
  offer(!drive_.batch(Lane::kBulk).empty(), Action::kSave);
  const bool compactable = raft_.commit() > raft_.snapshot_index() && raft_.commit() <= storage_.durable_index();
  offer(bounds_.scenario == Scenario::kSnapshot && compactable && !storage_.saving(), Action::kSnapshot);
  offer(membership && raft_.MayChangeMembers() && raft_.configuration().latest_member() == 0, Action::kReplace);
  for (uint32_t peer = 1; bounds_.scenario == Scenario::kTransfer && summary_.leads() && peer <= kFounders; ++peer)
    offer(raft_.HasAll(ReplicaId(peer)), Action::kTransfer, peer);
  const size_t losses = drive_.PowerLosses().size();
  for (uint32_t loss = 0; loss < losses; ++loss) actions.push_back({Action::kCrash, loss});
  return actions;
}

StepResult Replica::Do(Action action) {
  return Step([&](StepResult& result) {
    if (action.kind == Action::kSync) return Complete(Lane::kLog, result);
    if (action.kind == Action::kSave) return Complete(Lane::kBulk, result);
    if (action.kind != Action::kCrash) return Feed(result, [&](raft::Context& ctx) { Act(ctx, action, result); });
    drive_ = drive_.PowerLosses().at(action.number);
    Boot(result);
  });
}

StepResult Replica::Receive(const Envelope& envelope) {
  return Step([&](StepResult& result) {
    Feed(result, [&](raft::Context& ctx) {
      raft_.OnMessage(ctx, ReplicaId(envelope.from), ConnId(envelope.from), {envelope.kind, envelope.body.get()});
    });
  });
}

void Replica::Act(raft::Context& ctx, Action action, StepResult& result) {
  if (action.kind == Action::kTimeout) {
    if (summary_.leads()) {
      raft_.OnHeartbeatTimer(ctx);
    } else {
      raft_.OnElectionTimer(ctx);
    }
  } else if (action.kind == Action::kPropose) {
    raft_.Propose(ctx, raft::EntryKind::kCommand, "");
  } else if (action.kind == Action::kStepDown) {
    raft::Context unanswered{3'600 * kSecond, ctx.out, storage_, done_};
    raft_.OnHeartbeatTimer(unanswered);
  } else if (action.kind == Action::kSnapshot) {
    const LogIndex index = raft_.commit();
    saving_.meta = {index, raft_.log().TermAt(index), raft_.log().TimeAt(index), raft_.EncodedConfigurationAt(index)};
    saving_.state = StateOf(summary_.log.Prefix(index.value()));
    storage_.SaveSnapshot(kFrozenNow, saving_, ctx.out);
  } else if (action.kind == Action::kReplace) {
    v1::Member newcomer;
    newcomer.set_id(kReplicasMax);
    raft_.ChangeMembers(ctx, raft::WithLearner(raft_.configuration(), newcomer, ReplicaId(1)));
  } else {
    if (summary_.match[action.number] < summary_.log.size())
      Note(result, Finding{"raft.transfer", absl::StrCat("r", id(), " hands over to r", action.number, ", which lags behind")});
    raft_.Transfer(ctx, ReplicaId(action.number));
  }
}

StepResult Replica::Step(absl::FunctionRef<void(StepResult&)> work) {
  const bool instant = bounds_.disk != DiskMode::kUnsynced;
  StepResult result;
  const ScopedCheckHandler handler;
  try {
    work(result);
    while (!result.finding.has_value()) {
      const std::vector<FileOp>& bulk = drive_.batch(Lane::kBulk);
      const bool log_due = instant && syncing();
      if (!log_due && (bulk.empty() || (!instant && WritesSnapshot(bulk)))) break;
      Complete(log_due ? Lane::kLog : Lane::kBulk, result);
    }
  } catch (const CheckFailed& failed) {
    const CheckFailure& check = failed.failure;
    Note(result, Finding{"core.check", absl::StrCat(check.file, ":", check.line, ": ", check.condition, " does not hold")});
  }
  raft::Untimed::Normalize(raft_);
  return result;
}

// In the order of replica::Server.
void Replica::Feed(StepResult& result, Input input) {
  Effects out;
  raft::Context ctx{kFrozenNow, out, storage_, done_};
  input(ctx);
  AdvanceSnapshots(ctx);
  raft_.ForgetLog();
  raft_.Replicate(ctx);
  storage_.Flush(kFrozenNow, out);
  UpdateSummary();
  CarryOut(out, result);
  result.milestones |= MilestonesOf(out, summary_);
  if (Voters::Of(raft_.configuration()) != summary_.voters)
    Note(result, Finding{"raft.configuration", absl::StrCat("r", id(), " does not use the latest members in its log")});
}

void Replica::Boot(StepResult& result) {
  raft_ = NewRaft(bounds_, id());
  storage_ = storage::Storage(&kStorageOptions);
  done_ = {};
  saving_ = {};
  const Identity identity = IdentityOf(id());
  const std::vector<FileInfo> files = drive_.List();
  Effects out;
  storage_.Boot(kFrozenNow, {&identity, /*seed=*/1, files, {}}, out);
  for (CarryOut(out, result); !storage_.ready(); CarryOut(out, result)) {
    if (storage_.halted()) return;
    out.Clear();
    const std::vector<Blob> reads = drive_.Complete(Lane::kBulk);
    storage_.OnDiskDone(kFrozenNow, {Lane::kBulk, ++done_.bulk, reads}, out);
  }
  after_sync_ = summary_.durable = drive_.Durable();
  const storage::Recovered recovered = storage_.TakeRecovered();
  snapshot_ = recovered.snapshot.value_or(raft::Snapshot());
  Feed(result, [&](raft::Context& ctx) {
    raft_.Start(ctx, recovered, /*seed=*/1, /*new_epoch=*/"");
    for (uint32_t peer = 1; peer <= bounds_.replicas(); ++peer) {
      if (peer != id()) raft_.SetPeerConn(ctx, ReplicaId(peer), ConnId(peer));
    }
  });
}

void Replica::Complete(Lane lane, StepResult& result) {
  const std::vector<Blob> reads = drive_.Complete(lane);
  summary_.durable = lane == Lane::kLog ? after_sync_ : drive_.Durable();
  after_sync_ = syncing() ? drive_.DurableAfterSync() : summary_.durable;
  const Ticket ticket = ++(lane == Lane::kLog ? done_.log : done_.bulk);
  Feed(result, [&](raft::Context& ctx) {
    storage_.OnDiskDone(kFrozenNow, {lane, ticket, reads}, ctx.out);
    raft_.OnDurable(ctx);
  });
}

// Stands for replica::Applier, which needs a whole cell.
void Replica::AdvanceSnapshots(raft::Context& ctx) {
  if (storage_.saving()) return;
  if (saving_.meta.index) {
    snapshot_ = std::exchange(saving_, {});
    raft_.Compact(snapshot_);
  }
  const raft::Snapshot* const incoming = raft_.Incoming();
  if (incoming == nullptr || raft_.installing()) return;
  if (raft_.role() != raft::Role::kFollower || raft_.Holds(incoming->meta.index, incoming->meta.term))
    return raft_.RefuseIncoming();
  snapshot_ = *incoming;
  raft_.Install(ctx);
}

void Replica::CarryOut(const Effects& effects, StepResult& result) {
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kHalt)
      Note(result, Finding{"cause.halt", absl::StrCat("r", id(), " halts: ", effects.halt(ref).detail)});
    if (ref.op != Effects::Op::kDisk) continue;
    drive_.Issue(effects.disk(ref).lane, effects.file_ops(effects.disk(ref)));
    if (effects.disk(ref).lane == Lane::kLog) after_sync_ = drive_.DurableAfterSync();
  }
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kSend) Send(effects.send(ref), result);
  }
}

// A message that waits for a batch that is not built yet is checked by what its receiver makes of it.
void Replica::Send(const Effects::SendOp& send, StepResult& result) const {
  BRAMAH_CHECK(send.after.bulk <= done_.bulk);
  const uint32_t syncs = SyncsUntil(send.after);
  const auto to = static_cast<uint32_t>(send.to.value());
  if (syncs <= (syncing() ? 1U : 0U))
    Note(result, CheckMessage(id(), to, {send.kind, send.body}, summary_, syncs == 0 ? summary_.durable : after_sync_));
  result.sent.push_back({id(), to, send.kind, WithoutRound(send), bounds_.disk == DiskMode::kUnsynced ? syncs : 0});
}

void Replica::UpdateSummary() {
  std::vector<raft::Entry> entries;
  for (LogIndex index = snapshot_.meta.index.Next(); index <= raft_.log().last(); index = index.Next())
    entries.push_back(raft_.log().At(index));
  static_cast<Persistent&>(summary_) = Summarize(id(), {raft_.term(), raft_.vote()}, snapshot_, entries);
  summary_.role = static_cast<Role>(raft_.role());
  summary_.commit = static_cast<uint32_t>(raft_.commit().value());
  for (uint32_t peer = 1; peer <= kReplicasMax; ++peer)
    summary_.match[peer] = static_cast<uint8_t>(raft_.MatchOf(ReplicaId(peer)).value());
}

// Storage counts by what it tells Raft, and by what it has made and is making durable.
uint64_t Replica::Key(const Renaming& names) const {
  uint64_t key = raft::Untimed::Key(raft_, names);
  const auto add = [&key](auto... words) { ((key = FoldHash(key, static_cast<uint64_t>(words))), ...); };
  for (const Persistent* state : {static_cast<const Persistent*>(&summary_), &summary_.durable, &after_sync_})
    add(state->term, names[state->vote], state->log.digits, state->snapshot, state->configured_at);
  add(syncing(), drive_.batch(Lane::kBulk).empty(), saving_.meta.index.value(), storage_.saving(),
      storage_.durable_index().value());
  for (uint32_t index = 0; index <= summary_.log.size(); ++index) add(SyncsUntil(storage_.Need(Term(), LogIndex(index))));
  return Scramble(key);
}

}  // namespace bramah::sim::explore
