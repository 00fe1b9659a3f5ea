// operator.displaced: a replica that starts with a log at another address than its recorded one dials no member and sends no
// request of Raft, until its log records that address [D-82]. This holds for a moved replica and for a copy alike.
//
// The shortest run that breaks it: r2 restarts at "r2m" with a list that says so, and asks r1 for a vote.
//
// A replica whose options name its recorded address, or none, cannot know that it is elsewhere, and is not judged.
#ifndef BRAMAH_SIM_CHECK_OPERATOR_DISPLACEMENT_CHECKER_H_
#define BRAMAH_SIM_CHECK_OPERATOR_DISPLACEMENT_CHECKER_H_

#include <cstdint>
#include <string>
#include <utility>

#include "sim/check/step.h"

namespace bramah::sim {

// Watches one process of a replica, from its start.
class DisplacementChecker {
 public:
  // `given`: the address in the options of the replica `id`, or "". `actual`: where it answers.
  DisplacementChecker(uint32_t id, std::string given, std::string actual)
      : id_(id), given_(std::move(given)), actual_(std::move(actual)), may_be_displaced_(!given_.empty()) {}

  void AfterStep(const LocalStep& step, const replica::ServerView& view);

 private:
  uint32_t id_;
  std::string given_;
  std::string actual_;
  bool may_be_displaced_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_OPERATOR_DISPLACEMENT_CHECKER_H_
