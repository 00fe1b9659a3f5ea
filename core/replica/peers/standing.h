// Standing: this replica's place in its cell. It tracks whether the replica is founding, joining, a member or removed [D-77,
// D-78], what it announces in handshakes, and which features it requires of other members [D-66].
//
// The caller owns the connections, and closes those that no longer qualify.
#ifndef BRAMAH_CORE_REPLICA_PEERS_STANDING_H_
#define BRAMAH_CORE_REPLICA_PEERS_STANDING_H_

#include <cstdint>
#include <utility>

#include "core/cell/cell.h"
#include "core/raft/raft.h"
#include "core/replica/config.h"
#include "core/replica/peers/evidence.h"
#include "core/replica/peers/founding.h"
#include "core/replica/peers/site.h"
#include "core/storage/storage.h"

namespace bramah::replica {

class Standing {
 public:
  // `config` outlives it.
  explicit Standing(const ServerConfig* config) : config_(config), founding_(config) {}

  // As of the latest Follow.
  v1::Standing current() const { return standing_; }
  // The handshake with which this replica dials others.
  const v1::Hello& hello() const { return hello_; }

  // Builds the handshake and starts to listen. `raft` and `cell` were just started from `recovered`; `boot` identifies this boot.
  void Start(raft::Context& ctx, const raft::Raft& raft, const cell::Cell& cell, const storage::Recovered& recovered,
             const Site& site, uint64_t boot);
  // Warns if the members that the replica was started with contradict those of its log.
  void CompareMembers(const raft::Raft& raft, Effects& out) const;
  // Announces the site from now on. Call it whenever that may have changed.
  void SetSite(const raft::Raft& raft, const Site& site, Effects& out);
  // Names `master`, which may be none, to clients from now on [D-131]. Call it once in each step.
  void SetMaster(const raft::Raft& raft, const Site& site, ReplicaId master, Effects& out);
  // Announces the id of the cell from now on. REQUIRES: it is not 0, and none was known.
  void JoinCell(const raft::Raft& raft, uint64_t cell_id, Effects& out);
  // Updates current() and hello() from the log and from the handshakes of others, and reports a change. Call it once in each
  // step.
  void Follow(raft::Context& ctx, const raft::Raft& raft, const Site& site);
  // The replica has reached the cell that has replaced its own. Nothing is stored, because that may be only a drill [D-135].
  void StandAside(const raft::Raft& raft, Effects& out);
  bool stands_aside() const { return hello_.replaced(); }

  // Records the handshake of a replica whose cell has the same name. It matters only while the log is empty.
  void Hear(Time now, const raft::Raft& raft, const v1::Hello& theirs, ReplicaId dialled);
  // Records what a leader has committed, if this replica has not heard that leader lately.
  void HearLeader(Time now, const v1::AppendRequest& request);
  // Fills in the replica's standing, its disk, and what it waits for. `applied`: the last entry that it has applied.
  void Describe(LogIndex applied, v1::StatusReply& reply) const;
  // Returns whether the replica may found a cell if its log is empty.
  bool MayFound(Time now) const { return founding_.standing(now) == v1::STANDING_MEMBER; }
  // Checks another replica's evidence that this one is stale or removed, and if it holds, marks the directory.
  Finding OnEvidence(raft::Context& ctx, const raft::Raft& raft, const v1::Evidence& evidence) const;
  // Likewise with the committed entry that this replica has reported to another in an earlier boot [D-101].
  static Finding OnReminder(raft::Context& ctx, const raft::Raft& raft, const v1::StateDigest& state);

  // Returns whether the members or RequiredFeatures have changed since the last call. `cell` is the state after entry `applied`.
  bool UpdateRequirements(const raft::Raft& raft, const cell::Cell& cell, LogIndex applied);
  // Returns the bits of v1::Feature that every member must know.
  uint64_t RequiredFeatures(const cell::Cell& cell) const;

 private:
  v1::Standing StandingAt(const raft::Context& ctx, const raft::Raft& raft, const Site& site) const;
  // Sets the handshake for connections that are accepted from now on.
  void Announce(const raft::Raft& raft, Effects& out);
  bool IsUnclaimed(const raft::Raft& raft) const { return !raft.log().last() && !founding_.claimed(); }
  void ReadFeaturesInLog(const raft::Raft& raft, const cell::Cell& cell, LogIndex applied);

  const ServerConfig* config_;
  Founding founding_;
  v1::Standing standing_ = v1::STANDING_MEMBER;
  Term boot_term_;
  v1::Hello hello_;
  v1::Located located_;                         // The handshake of accepted connections has this too.
  uint64_t located_in_ = 0;                     // version of the configuration that `located_` reflects
  uint64_t announced_in_ = 0;                   // version of the configuration that `hello_` reflects
  std::pair<uint64_t, uint64_t> requirements_;  // version of the configuration, and features, at the last UpdateRequirements
  uint64_t features_in_log_ = 0;                // of a leader: enabled by its entries up to `features_read_`, applied or not
  LogIndex features_read_;
  Term leader_term_;  // these two: of the latest message of a leader
  Time leader_heard_at_ = 0;
  LogIndex owed_;  // committed when this replica met that leader
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_STANDING_H_
