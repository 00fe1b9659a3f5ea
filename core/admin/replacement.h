// Replacement without a person [Chubby §2.2]: decides from one look at the members, and at a list of addresses, whether a
// waiting replica should take the place of a dead member [D-98]. It keeps no state, so any number of watchers may run.
#ifndef BRAMAH_CORE_ADMIN_REPLACEMENT_H_
#define BRAMAH_CORE_ADMIN_REPLACEMENT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/wire/wire.pb.h"

namespace bramah::admin {

// An address of the list.
struct Listed {
  std::string endpoint;
  v1::StatusReply status;  // `member` is 0 unless a replica with the cell's name has answered there
};

struct Replacement {
  enum class Verdict : uint8_t {
    kNobodyDead,
    kNoList,    // a member is dead, but the look-up has failed or found nothing
    kNoSpare,   // a member is dead, but no replica that could join waits at a listed address
    kChanging,  // another change of members is under way
    kReplace,
    kWithdraw,  // the learner of an earlier replacement is dead too, and blocks further changes
  };
  Verdict verdict = Verdict::kNobodyDead;
  uint32_t dead = 0;        // the member that the verdict is about; 0 with kNobodyDead and kChanging
  v1::MemberChange change;  // with kReplace and kWithdraw; the master refuses it if the member has answered meanwhile
};

// `cell`: the response to GET_MEMBERS. `list`: empty if the look-up has failed. A member is dead if it has not answered the
// present master for `dead_ns`, which is more than 0.
Replacement PlanReplacement(const v1::Outcome& cell, const std::vector<Listed>& list, int64_t dead_ns);

// Whether a replica waits that could replace any member.
bool HasSpare(const v1::Outcome& cell, const std::vector<Listed>& list);

}  // namespace bramah::admin

#endif  // BRAMAH_CORE_ADMIN_REPLACEMENT_H_
