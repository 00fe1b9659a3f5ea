// What a follower makes of messages that seldom reach it in its present state.
#include "core/base/hash.h"
#include "core/cell/cell.h"
#include "sim/run/trials/trial.h"

namespace bramah::sim {
namespace {

// The caller may be a member, a former one or a future one, and has one flaw at most [D-31, D-66].
void TryHandshake(ReplicaTrial& trial, ConnId conn) {
  enum Flaw : uint8_t { kOtherCell, kOtherIncarnation, kUnknownCell, kOtherDisk, kOldRelease, kNoFlaw };
  const v1::Configuration& cell = *trial.view.configuration;
  const int64_t flaw = trial.dice.In(0, kNoFlaw);
  v1::Hello hello = GreetingOf(trial, static_cast<uint32_t>(trial.dice.In(1, LatestIdOf(cell) + 1)));
  hello.set_cell_id(flaw == kUnknownCell ? 0 : trial.view.cell_id + (flaw == kOtherCell ? 1 : 0));
  hello.set_incarnation(cell.incarnation() + (flaw == kOtherIncarnation ? 1 : 0));
  const uint64_t lacks = flaw == kOldRelease ? trial.dice.Roll() & (trial.view.cell->features() | cell.features()) : 0;
  hello.set_features(~lacks);
  bool fits = hello.member() > LatestIdOf(cell) && flaw > kUnknownCell;
  if (const v1::Member* const member = FindById(cell.members(), hello.member())) {
    hello.set_disk_low(member->disk_low() + (flaw == kOtherDisk ? 1 : 0));
    fits = flaw > kOtherIncarnation && lacks == 0 && (flaw != kOtherDisk || member->disk_low() == 0);
  }
  trial.Step(ConnUp{conn, &hello});
  const bool closed = std::ranges::any_of(trial.out.ops(), [](Effects::Ref ref) { return ref.op == Effects::Op::kClose; });
  trial.Expect("cause.refusal", closed != fits, fits ? "turn away the replica" : "admit the replica", hello);
}

// One leader appends configurations, and the next one replaces them by a snapshot, which first arrives damaged [Raft §7].
void TrySnapshot(ReplicaTrial& trial) {
  const replica::ServerView& view = trial.view;
  const uint64_t digest = view.cell->digest();
  v1::Configuration lost = *view.configuration;
  lost.set_latest_member(LatestIdOf(lost) + 1);
  const raft::Entry entry(view.term.Next(), view.log->last_time(), raft::EntryKind::kConfiguration, lost.SerializeAsString());
  v1::AppendRequest append = AppendBehind(*view.log, view.log->last(), entry.term());
  for (int64_t left = trial.dice.In(0, 3); left > 0; --left) append.add_entries(std::string(entry.bytes().view()));
  v1::SnapshotChunk chunk = SnapshotAt(view, view.log->last() + 2, entry.term().Next());
  chunk.set_term(chunk.term() + 1);
  trial.Ask<v1::AppendReply>(append);
  trial.Ask<v1::SnapshotReply>(chunk);
  trial.Expect("state.digest", !view.HasIncomingSnapshot(), "take a snapshot with a wrong checksum");
  chunk.set_checksum(Hash64(chunk.data()));
  trial.Ask<v1::SnapshotReply>(chunk);
  if (view.HasIncomingSnapshot() && !view.IsInstallingSnapshot())
    return trial.NotJudged("raft.configuration", "the snapshot of a trial waits for one of the replica's own");
  const LogIndex index(chunk.last_index());
  const bool same = view.log->last() == index && view.commit == index && view.applied == index && view.cell->digest() == digest &&
                    view.log->last_term() == Term(chunk.last_term()) && view.log->last_time() == chunk.cluster_time() &&
                    view.configuration->SerializeAsString() == chunk.configuration();
  trial.Expect("raft.configuration", same, "differ from a snapshot that it has installed");
}

}  // namespace

void TryFollower(ReplicaTrial& trial) {
  for (uint64_t i = 0; i < 6 && trial.view.configured_at <= trial.view.commit; ++i)
    TryHandshake(trial, ConnId(kTrialConn + 2 * i));
  if (trial.dice.Hit(300'000)) TrySnapshot(trial);
}

void TryStaleRead(ReplicaTrial& trial) {
  const v1::Hello hello = ClientGreetingOf(trial);
  trial.conn = ConnId(kTrialConn);
  trial.Step(ConnUp{trial.conn, &hello});
  const uint64_t applied = trial.view.applied.value();
  v1::Request request;
  request.set_stale(true);
  request.set_applied_at_least(applied + Below(trial.dice.Roll(), 2));
  request.mutable_command()->set_kind(v1::GET_STAT);
  request.mutable_command()->set_path("/");
  const auto* const reply = trial.Ask<v1::Reply>(request);
  if (reply == nullptr) return trial.NotJudged("read.stale", "the replica has not admitted the client of a trial");
  const bool right =
      request.applied_at_least() > applied ? reply->outcome().code() == v1::UNAVAILABLE : reply->applied_index() == applied;
  trial.Expect("read.stale", right, "claim entries that it has not applied:", *reply);
}

}  // namespace bramah::sim
