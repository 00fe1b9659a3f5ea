// Procedure: an operator's command as a pure state machine. It decides which call comes next and when the command is done. The
// `bramah` program and the simulator make the calls in a session, pause between polls, and decide when to give up.
#ifndef BRAMAH_CORE_ADMIN_PROCEDURE_H_
#define BRAMAH_CORE_ADMIN_PROCEDURE_H_

#include <cstdint>

#include "core/wire/wire.pb.h"

namespace bramah::admin {

class Procedure {
 public:
  enum class Next : uint8_t {
    kCall,     // make call() now
    kPoll,     // make call() after a pause
    kDone,     // no failure can undo the command
    kRefused,  // see refusal()
  };

  // Done when a committed configuration shows the whole change. A change that a failover has discarded is requested again.
  static Procedure ChangeMembers(const v1::MemberChange& change);
  // Done when `successor` is master; 0: when any other replica is. A transfer that fails is polled until the caller gives up.
  static Procedure Transfer(uint32_t successor);
  // Done when the order is committed, or the session has ended.
  static Procedure EndSession(uint64_t session);

  // The call to make.
  const v1::Command& call() const { return call_; }
  // Takes the outcome of call().
  Next Take(const v1::Outcome& outcome);

  // The command itself: a CHANGE_MEMBERS, HAND_OVER or EVICT_SESSION.
  const v1::Command& order() const { return order_; }
  // Why the command was refused; OK until then.
  v1::Code refusal() const { return refusal_; }
  // Whether the cell has accepted the order; it then continues without this procedure.
  bool accepted() const { return accepted_; }
  // The master in the latest list of members; 0: none was seen.
  uint32_t master() const { return master_; }
  // Entries that a joining member or a named successor lacked in the latest list.
  uint64_t behind() const { return behind_; }
  // Nanoseconds that were left of the lease of the session to be ended; 0: it was not found.
  int64_t lease_ns() const { return lease_ns_; }

 private:
  Next Refuse(v1::Code code);
  Next Order(Next when);
  Next ListMembers(Next when);
  Next TakeMembers(const v1::Outcome& cell);
  Next FollowChange(const v1::Configuration& members);

  v1::Command order_;
  v1::Command call_;
  v1::Code refusal_ = v1::OK;
  bool accepted_ = false;
  bool found_ = false;  // the session to be ended was listed
  uint32_t first_master_ = 0;
  uint32_t master_ = 0;
  uint32_t polls_unseen_ = 0;  // in a row, in which an accepted change did not show
  uint64_t behind_ = 0;
  int64_t lease_ns_ = 0;
};

}  // namespace bramah::admin

#endif  // BRAMAH_CORE_ADMIN_PROCEDURE_H_
