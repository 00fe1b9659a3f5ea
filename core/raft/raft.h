// Raft: leader election with pre-vote and stickiness, log replication, commitment, snapshot transfer, and proofs of authority
// (rounds and the leader's lease). One instance per replica; single owner, no locking.
//
// It knows nothing of what entries mean, except that configurations are entries. Everything it wants is written into the
// Context of the call: messages and timers into `out`, promises into `storage`. Claims about durable state leave with
// Storage::Need, never with a hand-made ticket.
//
// Files: election.cc, replication.cc, snapshot.cc, catching_up.cc, membership.cc, raft.cc (terms, rounds, dispatch).
#ifndef BRAMAH_CORE_RAFT_RAFT_H_
#define BRAMAH_CORE_RAFT_RAFT_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/base/small_map.h"
#include "core/entry/entry.h"
#include "core/raft/configurations.h"
#include "core/raft/latest_round.h"
#include "core/raft/latest_snapshot.h"
#include "core/raft/log.h"
#include "core/raft/progress.h"
#include "core/raft/refinements.h"
#include "core/raft/snapshot_receiver.h"
#include "core/storage/storage.h"

namespace bramah::raft {

enum class Role : uint8_t { kFollower, kCandidate, kLeader };

struct Options {
  ReplicaId self;
  Duration heartbeat = 50 * kMillisecond;
  uint32_t append_entries_max = 64;
  uint64_t append_bytes_max = 1 << 20;
  uint32_t append_inflight_max = 8;
  uint32_t snapshot_chunk_bytes = 256 << 10;
  uint64_t trickle_bytes = 4 << 20;  // of entries per second, which wait for no member that is behind
  Refinements refinements;
  std::string new_epoch = {};  // set by Start
};

// What one call may use. Valid for the duration of the call.
struct Context {
  Time now;
  Effects& out;
  storage::Storage& storage;
  After done;  // tickets completed so far
  bool may_found = true;  // false: while its log is empty it neither stands nor votes for an empty candidate [D-77]
  bool may_stand = true;  // false: it begins no election, but still votes [D-82]
};

class Raft {
 public:
  // `bootstrap` counts until the log holds a configuration.
  Raft(const Options& options, const v1::Configuration& bootstrap);

  // Once, with what storage recovered. `seed` keys the election timeouts; `new_epoch` is the command that each leadership of this
  // replica begins with [D-06]. From now on the replica takes part, but it grants no vote before the longest promise it may have
  // made has passed (L1: what it last heard was volatile).
  void Start(Context& ctx, const storage::Recovered& recovered, uint64_t seed, std::string new_epoch);

  // ---- peers: the connection on which requests to `peer` travel; none: unreachable
  void SetPeerConn(Context& ctx, ReplicaId peer, ConnId conn);

  // The cell that this replica belongs to has become known: followers tell it their leader.
  void SetCell(uint64_t cell_id) { cell_id_ = cell_id; }

  // ---- inputs
  // A message of kinds VoteRequest .. SnapshotReply that replica `from` of this cell sent over `conn`; anything impossible is
  // counted and dropped. It may come from somebody whose joining is not in this replica's log yet.
  void OnMessage(Context& ctx, ReplicaId from, ConnId conn, const Message& message);
  void OnElectionTimer(Context& ctx);
  void OnHeartbeatTimer(Context& ctx);
  // A disk batch completed: own votes and entries may count now.
  void OnDurable(Context& ctx);
  // While the clock is not trusted this replica neither votes nor leads; afterwards it waits as after a restart, for what it
  // promised meanwhile was measured by a wrong clock. REQUIRES: Start was called.
  void OnClockRate(Context& ctx, bool trusted);
  // This replica was removed, or its directory is stale: it steps down, and never votes or campaigns again [D-78].
  // REQUIRES: Start was called.
  void Exclude(Context& ctx);

  // ---- the leader's services
  // Takes an entry into the log and returns its index; none if this replica is not leader.
  std::optional<LogIndex> Propose(Context& ctx, EntryKind kind, std::string_view payload);
  // Sends what was proposed since the last call. Once at the end of a step.
  void Replicate(Context& ctx);
  // Starts a majority round and returns its number; it is confirmed when ConfirmedRound() reaches it. REQUIRES: leader.
  uint64_t StartRound(Context& ctx);
  // Latest round that a majority has answered in this term.
  uint64_t ConfirmedRound() const { return confirmed_round_; }
  // The leader may act as master strictly before this local instant; 0 if there is no authority.
  //
  // It is s + E_min / R, where s is when the latest round began that a majority has answered: no voter of these elects another
  // leader before [L1, A-09].
  Time AuthorityUntil() const { return authority_until_; }
  // Of a leader: when the latest round began that a majority has confirmed; at first its election. No later leader precedes it.
  Time confirmed_at() const { return confirmed_at_; }
  // The interval of the options; a third of the election timeout if that interval exceeds half of it.
  Duration HeartbeatInterval() const { return options_.heartbeat <= ElectionMin() / 2 ? options_.heartbeat : ElectionMin() / 3; }

  // Whether that member has all of this leader's log on its disk, and can be reached.
  bool HasAll(ReplicaId peer) const;
  // Gives up the authority of this term for good and asks `successor` to lead the next. What others may do because of that
  // authority must have come to an end before. REQUIRES: HasAll(successor).
  void Transfer(Context& ctx, ReplicaId successor);

  // ---- members
  // Whether this replica leads, and no earlier change is in its way. One that has only brought a learner may be taken back.
  bool MayChangeMembers() const;
  // `next` is in force from now on, and whatever has to follow (core/raft/members.h) does so by itself, whoever leads. Returns the
  // index of its entry. REQUIRES: MayChangeMembers(); `next` was made of configuration() by WithLearner or WithLeaving, or
  // says more of the same members.
  LogIndex ChangeMembers(Context& ctx, const v1::Configuration& next);

  // Whether there is a connection to that replica.
  bool Reaches(ReplicaId peer) const;
  // What of this leader's log is known to be on that replica's disk.
  LogIndex MatchOf(ReplicaId peer) const;
  // What this leader knows of each member. It is out of date unless this replica leads.
  const SmallMap<ReplicaId, Progress>& progress() const { return progress_; }
  // Whether this replica leads, and for longer than `length` its next commit has waited and no majority has answered.
  bool AwaitsFollowers(Time now, Duration length) const;
  // How many bytes may be proposed now, so that members that are behind catch up; UINT64_MAX if none is.
  uint64_t RoomLeftByLaggards(Time now) const;
  // When that replica answered this leader last; none: it never did. It is no answer that a replica waits for its disk.
  std::optional<Time> HeardFrom(ReplicaId peer) const;
  Time elected_at() const { return elected_at_; }

  // ---- snapshots
  // The replica has made `snapshot` durable; the log up to it is no longer needed here, and ForgetLog may forget it.
  void Compact(const Snapshot& snapshot);
  // Forgets some of what is no longer needed. Once in each step: there may be much.
  void ForgetLog();
  // Frees the memory of what is durable and old [D-107]. Once in each step; entries after `applied` stay.
  void Evict(Context& ctx, LogIndex applied);
  // The index of the latest one that is durable here; 0: there is none.
  LogIndex snapshot_index() const { return snapshot_.meta().index; }
  // The size of its state.
  uint64_t snapshot_bytes() const { return snapshot_.state_bytes(); }
  // That snapshot; nothing while it is being read from the disk, so ask again.
  std::optional<Snapshot> LoadSnapshot(Context& ctx) { return snapshot_.Load(ctx.now, ctx.storage); }
  // A complete snapshot from the leader that was not held here when its last chunk came; the replica must load it and call
  // Install, or Refuse.
  const Snapshot* Incoming() const { return incoming_.complete(); }
  // The log here has that entry, or it is committed: a snapshot of that prefix brings nothing, and installing it would throw away
  // entries behind it that were acknowledged [Raft §7].
  bool Holds(LogIndex index, Term term) const;
  // The replica has loaded it: the log starts behind it, and storage makes it durable. REQUIRES: its last entry is not held here.
  void Install(Context& ctx);
  // It could not be used; the transfer starts over.
  void RefuseIncoming() { incoming_.Clear(); }
  // Snapshot whose installation has not become durable yet: nothing may be appended meanwhile.
  bool installing() const { return incoming_.installing(); }

  // ---- state
  ReplicaId self() const { return options_.self; }
  const Refinements& refinements() const { return options_.refinements; }
  Role role() const { return role_; }
  Term term() const { return term_; }
  ReplicaId vote() const { return vote_; }
  // As far as is known; after a transfer, who is expected to lead.
  ReplicaId leader() const { return leader_; }
  // When a message of a leader was accepted last.
  Time heard_at() const { return heard_at_; }
  LogIndex commit() const { return commit_; }
  const Log& log() const { return log_; }
  const v1::Configuration& configuration() const { return configurations_.current(); }
  // The one in force at commit().
  const v1::Configuration& committed_configuration() const { return configurations_.At(commit_); }
  // The entry that holds it; none: it is the bootstrap's.
  LogIndex configured_at() const { return configurations_.index(); }
  // The one before configuration(), or the oldest that is known.
  const v1::Configuration& former_configuration() const { return configurations_.At(configured_at().Prev()); }
  // Changes whenever configuration() does.
  uint64_t configuration_version() const { return configurations_.version(); }
  // Lowest index changed since the last call; none if nothing changed.
  LogIndex TakeChangedFrom();
  // Serialized configuration in force at `index`, for a snapshot there. REQUIRES: index >= log().base().
  std::string EncodedConfigurationAt(LogIndex index) const;
  // The cluster time of an entry that is proposed now [L6]. REQUIRES: this replica leads.
  Time ClusterTime(Time now) const;
  // From which local instant on an entry that is proposed carries at least this cluster time [L6]. REQUIRES: this replica leads.
  Time WhenClusterTime(Time cluster_time) const;
  // The index of this leader's NEW_EPOCH. Only the configuration of a new cell precedes it in the leader's term.
  LogIndex term_start() const { return term_start_; }

 private:
  friend class Untimed;  // its key must cover every field that bears on terms, votes or the log

  // ---- raft.cc
  void BecomeFollower(Context& ctx, Term term, ReplicaId leader);
  void PromiseForOthers(Context& ctx);
  void SaveHardState(Context& ctx);
  Duration ElectionMin() const { return configuration().election_min_ns(); }
  void AppendToLog(Entry entry);
  void TruncateLog(LogIndex from);
  void AdvanceCommit(Context& ctx, LogIndex to);
  // A message of the present leader was accepted: keep the promise, postpone the election.
  void HeardFromLeader(Context& ctx, ReplicaId from);
  void BeginRound(Context& ctx);
  // Whether this leader has waited so long for its own disk, or for those of its followers, that another should lead.
  bool IsStalledByDisk(const Context& ctx) const;
  void CountRound(Progress& progress, uint64_t round);

  // ---- election.cc
  void ArmElection(Context& ctx, int factor = 1);
  // The factor for the timeout that follows a vote.
  int Backoff() const;
  // How long this replica lets others go first when the present leader falls silent.
  Duration TurnAfter(ReplicaId leader) const;
  bool HasVote() const;
  bool MayStand(const Context& ctx) const;
  void StartPreVote(Context& ctx);
  // `transferred`: the leader of this term has asked for it.
  void StartElection(Context& ctx, bool transferred);
  void SendVoteRequests(Context& ctx);
  void SendVoteRequest(Context& ctx, ConnId conn);
  // Asks the other voters whether they are there. Returns whether enough of them have answered lately to elect a new leader.
  bool CallRoll(Context& ctx);
  void OnTimeoutNow(Context& ctx, const v1::TimeoutNow& request);
  void OnVoteRequest(Context& ctx, ReplicaId from, ConnId conn, const v1::VoteRequest& request);
  void OnVoteReply(Context& ctx, ReplicaId from, const v1::VoteReply& reply);
  bool IsUpToDate(const v1::VoteRequest& request) const;
  void CountVotes(Context& ctx);
  void BecomeLeader(Context& ctx);

  // ---- replication.cc
  bool IsDue(const Context& ctx, const Progress& progress) const;
  bool IsAheadInVain(const Context& ctx, const Progress& progress) const;
  bool EveryoneIsDue(const Context& ctx) const;
  // What the latest message of this step carries; the next follower often needs just the same.
  struct Carried {
    LogIndex first;  // none: there was no such message
    LogIndex end;
    uint64_t bytes = 0;
  };
  void SendAppend(Context& ctx, ReplicaId peer, bool heartbeat, Carried& latest);
  void SendHeartbeat(Context& ctx, ReplicaId peer);
  Carried FillAppend(LogIndex first, absl::Span<const Entry> read, uint64_t bytes_max, v1::AppendRequest& request) const;
  void OnAppendRequest(Context& ctx, ReplicaId from, ConnId conn, const v1::AppendRequest& request);
  void OnAppendReply(Context& ctx, ReplicaId from, const v1::AppendReply& reply);
  void AnswerRound(Context& ctx, ConnId conn, uint64_t round);
  void RefuseAppend(Context& ctx, ConnId conn, const v1::AppendRequest& request);
  bool StoreEntries(Context& ctx, const v1::AppendRequest& request);
  LogIndex BackOver(LogIndex from, Term term) const;
  void MaybeCommit(Context& ctx);

  // ---- membership.cc
  LogIndex ProposeConfiguration(Context& ctx, const v1::Configuration& next);
  void ContinueChange(Context& ctx);
  bool HasCaughtUp(Time now, Progress& progress) const;

  // ---- catching_up.cc
  bool IsBehind(Time now, ReplicaId peer, const Progress& progress) const;
  // Whether a member that answers needs more than one snapshot.
  bool AnyStartsOver(Time now) const;
  // Charges the members that are behind with what was proposed since the last call.
  void ChargeLaggards(Time now);
  // The member has stored so many more bytes of entries or of a snapshot.
  void CreditMember(Progress& progress, uint64_t bytes) const;

  // ---- snapshot.cc
  // Whether it is too long to keep in memory for a follower.
  bool IsLogLong() const;
  // The last entry that no follower is known to need.
  LogIndex UnneededUpTo() const;
  // As many as the window allows; if that is none and `heartbeat`, one without data.
  void SendSnapshotChunks(Context& ctx, ReplicaId peer, bool heartbeat);
  void OnSnapshotChunk(Context& ctx, ReplicaId from, ConnId conn, const v1::SnapshotChunk& chunk);
  void OnSnapshotReply(Context& ctx, ReplicaId from, const v1::SnapshotReply& reply);
  void FinishInstall(Context& ctx);

  Options options_;
  uint64_t cell_id_ = 0;
  struct Draws {
    uint64_t seed = 0;
    uint64_t count = 0;
  };
  Draws timeouts_;  // of elections

  // Durable before any message tells of it.
  Term term_;
  ReplicaId vote_;
  Duration promise_max_ = 0;

  Role role_ = Role::kFollower;
  ReplicaId leader_;
  Time heard_at_ = 0;
  LatestRound latest_round_;
  Log log_;
  LogIndex commit_;
  LogIndex changed_from_;
  Configurations configurations_;

  // The voter's promise: no vote, pre-vote or candidacy before this instant. Only ever raised.
  Time no_vote_before_ = 0;
  Term promised_in_;  // the latest term to a leader of which that may have been promised
  // The replica votes and campaigns only in kFull. It never leaves kExcluded.
  enum class Participation : uint8_t { kFull, kClockDoubted, kExcluded };
  Participation participation_ = Participation::kFull;
  Time election_at_ = 0;
  struct {
    Term term;          // of the leader that was heard last
    Duration wait = 0;  // TurnAfter it
  } turn_;
  SmallMap<ReplicaId, Time> answered_at_;  // when each voter last answered a roll call

  // Candidate.
  bool pre_voting_ = false;
  bool transferred_ = false;  // the leader of the term before has asked for this election
  std::vector<ReplicaId> votes_;  // granted so far, without our own

  // Leader.
  SmallMap<ReplicaId, Progress> progress_;  // of the other members
  LogIndex term_start_;
  Time elected_at_ = 0;
  Time base_time_ = 0;  // cluster time of the last entry at election
  uint64_t round_ = 0;
  std::deque<std::pair<uint64_t, Time>> round_starts_;  // of rounds not yet below the confirmed one
  uint64_t confirmed_round_ = 0;
  Time confirmed_at_ = 0;  // start of the confirmed round; at first the election
  Time authority_until_ = 0;
  uint64_t proposed_bytes_ = 0;  // since ChargeLaggards

  SmallMap<ReplicaId, ConnId> peer_conns_;

  // Snapshots.
  LatestSnapshot snapshot_;
  SnapshotReceiver incoming_;
};

}  // namespace bramah::raft

#endif  // BRAMAH_CORE_RAFT_RAFT_H_
