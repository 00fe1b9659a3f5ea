// Transfer: how a leader that is about to be stopped gives its place to another replica [Diss §3.10, R-11, D-70]. For clients that
// takes two rounds of messages instead of the time in which a silent leader is missed.
//
// First nobody may be left who answers from his cache because this master has authority: the master grants no more of that, and goes
// on with everything else meanwhile. Then clients have to wait, what is in the log is committed and answered, and a follower that
// has all of it is asked to lead.
#ifndef BRAMAH_CORE_REPLICA_MASTER_TRANSFER_H_
#define BRAMAH_CORE_REPLICA_MASTER_TRANSFER_H_

#include "core/base/time.h"
#include "core/replica/master/master.h"
#include "core/replica/peers/peers.h"

namespace bramah::replica {

class Transfer {
 public:
  // Does nothing unless this replica leads and enough others know how. `successor`: who is to lead; none: who is ready first.
  void Ask(MasterContext& m, const Peers& peers, ReplicaId successor = ReplicaId());
  // Once in each step, when what is committed has been applied. `knows_master`: another leader has been heard of. A transfer that
  // comes to nothing within the time of two elections ends, and the master goes on.
  void Continue(MasterContext& m, Master& master, const Peers& peers, bool knows_master);

  // Not yet over: the replica should not be stopped.
  bool under_way() const { return stage_ != Stage::kNone; }
  // What clients ask is for the next master.
  bool closed() const { return stage_ == Stage::kClosed; }

 private:
  enum class Stage : uint8_t {
    kNone,
    kCaches,  // clients may answer from their caches
    kClosed,  // the log is on its way to the others
    kGiven,   // another replica is asked to lead
  };
  Stage stage_ = Stage::kNone;
  ReplicaId successor_;  // none: whoever is ready first
  Time asked_at_ = 0;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_TRANSFER_H_
