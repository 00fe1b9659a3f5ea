// SpareUseChecker checks automatic replacement. A client that runs `members watch` works in rounds: it looks for spares at a list
// of addresses, and asks the master for the state of the members.
//
//   cause.feature/spare_use  If the master's response shows a dead member, and the client could reach a usable spare when the
//                            round began, the client asks for a replacement at once [D-98].
//
// Broken by: r3 has been silent for `dead_for`, the spare r4 waits at a listed address, and the client asks for no change.
//
// A spare is not usable while a member is no voter, if the cell has used its id or a higher one, or if a living member has its
// address. A round is exempt if the client is paused during it, or does not ask for the members in its first instant.
#ifndef BRAMAH_SIM_CHECK_CAUSES_SPARE_USE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_SPARE_USE_CHECKER_H_

#include <map>
#include <string>
#include <vector>

#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new checker, and so does the end of each pause. Times are real.
class SpareUseChecker {
 public:
  // A member is dead if it has been silent for `dead_for`. `reporter` must outlive the checker.
  SpareUseChecker(Duration dead_for, Reporter* reporter) : dead_for_(dead_for), reporter_(reporter) {}

  // `spares` has the id and the endpoint of each listed replica that waits to join, and that the client can reach.
  void RoundBegins(Time at, std::vector<v1::Member> spares);
  void AfterStep(const ProcessStep& step);
  // The client gets the outcome of any call.
  void Answered(Time at, CallId call, const v1::Outcome& outcome);

 private:
  bool IsDead(const v1::MemberState& member) const { return member.silent_ns() >= dead_for_; }
  // Returns whether the spare could join the cell that `outcome`, a response to GET_MEMBERS, describes.
  bool IsUsable(const v1::Member& spare, const v1::Outcome& outcome) const;

  Duration dead_for_;
  Reporter* reporter_;
  Time round_began_ = kNever;       // When the latest round began. kNever once the client has asked for the members.
  std::vector<v1::Member> spares_;  // The spares of the latest round.
  std::map<CallId, std::vector<v1::Member>> rounds_;  // The spares of each open round, by its call of GET_MEMBERS.
  Time due_ = kNever;                                 // When the client has to ask for a replacement. kNever if it owes none.
  std::string overdue_message_;                       // The report to make if the client has not asked by then.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_SPARE_USE_CHECKER_H_
