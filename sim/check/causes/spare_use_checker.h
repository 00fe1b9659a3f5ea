// cause.feature, for automatic replacement: a watcher that learns of a dead member, and whose list has a spare that the world
// lets it see, asks for the replacement at once [D-98].
#ifndef BRAMAH_SIM_CHECK_CAUSES_SPARE_USE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_SPARE_USE_CHECKER_H_

#include <map>
#include <string>
#include <vector>

#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new one, and so does the end of each pause.
class SpareUseChecker {
 public:
  SpareUseChecker(Duration dead_for, Reporter* reporter) : dead_for_(dead_for), reporter_(reporter) {}

  // A round begins. `spares` has the id and the endpoint of each listed replica that waits to join.
  void Looks(Time at, std::vector<v1::Member> spares);
  void AfterStep(const ProcessStep& step);
  void Answered(Time at, CallId call, const v1::Outcome& outcome);

 private:
  Duration dead_for_;
  Reporter* reporter_;
  Time looked_at_ = kNever;
  std::vector<v1::Member> spares_;
  std::map<CallId, std::vector<v1::Member>> rounds_;  // The spares of each open round, by its call of GET_MEMBERS.
  Time due_ = kNever;
  std::string owed_;  // The report to make if the replacement is not asked for by `due_`.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_SPARE_USE_CHECKER_H_
