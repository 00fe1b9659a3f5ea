// Peers: the other members as this replica knows them: the connection that it dialled to each, on which requests travel and answers
// come back, and what each has said of itself in this process's life.
#ifndef BRAMAH_CORE_REPLICA_PEERS_PEERS_H_
#define BRAMAH_CORE_REPLICA_PEERS_PEERS_H_

#include <optional>
#include <string>
#include <vector>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/base/small_map.h"
#include "core/raft/log.h"
#include "core/replica/peers/site.h"

namespace bramah::replica {

class Peers {
 public:
  // Dials every member of `configuration` but `self` that is not connected or being dialled and whose pause is over; arms
  // kConnect for the rest. `version` changes whenever `configuration` does: in most steps there is nobody to dial and nobody new.
  // `hello` is what we say. A replica that has not reached itself yet also queries its own endpoint, as a client would, at
  // growing intervals [D-82].
  void Dial(Time now, const v1::Configuration& configuration, uint64_t version, const Site& site, const v1::Hello& hello,
            Duration retry, Effects& out);
  // The site allows other dials than at the last Dial.
  void Redial() { complete_ = false; }
  // Where the latest query of this replica for itself went.
  const std::string& queried() const { return queried_; }

  // The member that `conn` was dialled for; none if it is not one of ours.
  ReplicaId MemberOf(ConnId conn) const;
  // The member answered the dial, and fits.
  void Up(ConnId conn, const v1::Hello& theirs);
  bool IsUp(ConnId conn) const;
  // Sends every member that is connected a copy of `message`, with what that member reported in an earlier boot.
  void TellAll(const v1::StateDigest& message, Effects& out) const;
  // The same for one member, and only if it has reported something in an earlier boot. If it contradicts this replica's log
  // from `conflict` on, it is reminded of a report that agreed with that part of the log, if there was one.
  void Remind(ReplicaId member, const v1::StateDigest& message, Effects& out, LogIndex conflict = {}) const;
  // The connection is gone or was refused: the next Dial tries again, `retry` after the last time at the earliest. Returns whose it
  // was.
  ReplicaId Down(Time now, ConnId conn, Duration retry);

  // The member's latest greeting, on a connection of either side.
  void Greeted(ReplicaId member, const v1::Hello& theirs);
  // The gate for what earlier releases do not know: bits of v1::Feature that every member of `configuration` but `self` has said
  // to know. One that has not been heard of knows nothing. What such a replica would not take, or apply in another way, is not to be
  // sent or proposed; `version` as for Dial.
  uint64_t KnownToAll(const v1::Configuration& configuration, uint64_t version, ReplicaId self);
  uint64_t FeaturesOf(ReplicaId member) const;
  // The member acknowledged entries, and says that it belongs to that cell: whoever was reached by mistake would not.
  void IsOf(ReplicaId member, uint64_t cell_id);
  // `configuration` with the disks that it does not name and that are known by now: of the members that are of our cell, and our own,
  // which `hello` names; none: there is nothing to add. `version` as for Dial.
  std::optional<v1::Configuration> WithDisks(const v1::Configuration& configuration, uint64_t version, const v1::Hello& hello);
  // Members whose connection leads to another cell than `cell_id`, by their own word.
  std::vector<ReplicaId> OfOtherCells(uint64_t cell_id) const;
  // Members to which this replica has a connection, or is opening one.
  std::vector<ReplicaId> Dialled() const;
  // Those that are up and lack one of these bits of v1::Feature; former members too.
  std::vector<ReplicaId> Lacking(uint64_t features) const;
  // What the member said on the connection that was dialled to it; null unless that is up.
  const v1::Hello* HelloOf(ReplicaId member) const;
  ConnId ConnOf(ReplicaId member) const;
  // Which life of its process answered a dial last; 0: none that said so.
  uint64_t BootOf(ReplicaId member) const;
  // In that life of its process the member had all committed entries up to `index` on its disk.
  void Held(ReplicaId member, uint64_t boot, uint64_t disk_low, LogIndex index, uint64_t fingerprint = 0);
  // Call it before Held: keeps the member's previous report if `log` agrees with it, because the next may be of another history.
  void KeepIfAgreed(ReplicaId member, const raft::Log& log);
  // Whether all that is remembered of the member's log is about the disk with this id.
  bool KnowsOnlyDisk(ReplicaId member, uint64_t disk_low) const;
  // Ends every connection that was dialled.
  void CloseAll(Effects& out);
  // What it had in an earlier life than `boot`, as far as it is known; none: nothing is.
  LogIndex HeldBefore(ReplicaId member, uint64_t boot) const;
  // That life of the member has answered a dial with less than it should have. Returns whether it had done so before: an earlier life,
  // whose answer was late, could not do it again.
  bool Doubted(ReplicaId member, uint64_t boot);
  // The member was refused, or refused us. Returns whether that is news: it was not since it last fitted.
  bool Refused(ReplicaId member);
  // The member has answered something.
  void Fits(ReplicaId member);

 private:
  struct Peer {
    ConnId conn;       // none: not dialled
    bool up = false;
    Time dial_at = 0;  // not before
    v1::Hello hello;        // the latest that answered a dial
    uint64_t features = 0;  // of the latest greeting
    uint64_t answers_of = 0;  // which cell it said to belong to when it answered on `conn`; 0: it did not yet
    LogIndex held;            // as of Held
    uint64_t held_in = 0;     // which life of its process
    uint64_t held_on = 0;     // the low half of the id of that disk
    uint64_t held_fingerprint = 0;
    LogIndex held_earlier;    // these two: in the life before `held_in`, on the same disk
    uint64_t earlier_fingerprint = 0;
    LogIndex agreed;  // these two: as of KeepIfAgreed, on the same disk
    uint64_t agreed_fingerprint = 0;
    uint64_t doubted = 0;     // as of Doubted
    bool refused = false;
  };

  static v1::StateDigest WithReminder(const Peer& peer, v1::StateDigest message);
  void Query(Time now, Peer& own, const Site& site, const v1::Hello& hello, Duration retry, Effects& out);

  SmallMap<ReplicaId, Peer> peers_;  // This replica's own entry is for its queries, and is never up.
  std::string queried_;
  Duration query_pause_ = 0;
  uint64_t next_conn_ = 1;  // odd: ours to choose
  bool any_refused_ = false;
  bool complete_ = false;   // nobody of configuration `dialled_` waits to be dialled
  uint64_t dialled_ = 0;
  Time armed_at_ = kNever;  // the next dialling that waits
  uint64_t disks_known_in_ = 0;  // version of the configuration that lacks no disk which is known; 0: to be found out
  uint64_t known_to_all_ = 0;
  uint64_t known_in_ = 0;   // version of the configuration that known_to_all_ is about; 0: to be found out
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_PEERS_H_
