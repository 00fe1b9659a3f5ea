// cause.timeout, for connections: a process leaves one that stays silent. That is a client with an unanswered request, a
// proxy on its link to the master, and a replica whose ZooKeeper client sends no handshake.
// Each start of a process needs a new one. Times are local.
#ifndef BRAMAH_SIM_CHECK_CAUSES_DEADLINES_SILENCE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_DEADLINES_SILENCE_CHECKER_H_

#include <map>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

class SilenceChecker {
 public:
  // `settings` outlives it.
  explicit SilenceChecker(const CauseSettings* settings) : settings_(settings) {}

  // The process has not run for a while, so it may not have asked for a sign of life yet.
  void Resumed() { resumed_ = true; }
  void AfterStep(const ProcessStep& step);

 private:
  struct Silence {
    Time since = 0;
    Duration allowed = 0;
  };

  void FollowClient(const ProcessStep& step);
  void FollowProxy(const ProcessStep& step);
  void Check(const ProcessStep& step, const TimerFired& timer);

  const CauseSettings* settings_;
  std::map<ConnId, Silence> silences_;
  bool resumed_ = false;
  // These describe a client's latest dial.
  ConnId dial_;
  Time dialled_at_ = 0;
  Duration handshake_ = 0;
  Duration sending_ = 0;
  // These describe a proxy.
  ConnId uplink_;
  Time asked_at_ = 0;
  Duration round_trip_ = 0;
  std::map<ConnId, Duration> leases_;  // The latest one that each of its clients was granted.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_DEADLINES_SILENCE_CHECKER_H_
