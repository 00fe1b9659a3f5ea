// PropertyJudge: checks a user's Property (bramah/fault_plans.h) on simulated runs. The judge observes a run, records the
// clients' calls and the locks that they believe to hold, and passes that history to the property at the end. A failure is
// reported as a violation of service.promise. The property is not checked if the service has already broken its own promise.
#ifndef BRAMAH_LAB_COMMANDS_PROPERTY_JUDGE_H_
#define BRAMAH_LAB_COMMANDS_PROPERTY_JUDGE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bramah/fault_plans.h"
#include "sim/record/call_recorder.h"
#include "sim/record/client_recorder.h"
#include "sim/run/run.h"
#include "sim/trace/availability.h"

namespace bramah::lab {

class PropertyJudge : public sim::Observer {
 public:
  // `property` must outlive the judge. Cause may be called only if `explains` is true, which costs memory for each step.
  explicit PropertyJudge(const Property& property, bool explains = false) : property_(property), explains_(explains) {}

  // Returns `options` changed so that a run checks the property, with the property's checkers and excuses. If the property has a
  // `check`, the judge replaces the observers of `options`. The judge must outlive the runs.
  sim::RunOptions Join(sim::RunOptions options);

  // Returns the property's failure in the latest run, dated to the step from which the history so far fails with the same
  // message. Its witnesses are what the clients saw in that step. Returns nothing if the property did not fail.
  std::optional<sim::Violation> Cause() const;

  // Forgets the previous run.
  void Attached(const sim::World& world) override;
  void Stepped(Time at, sim::ProcessId, const sim::Node&, const Input&, const Effects&) override;

 private:
  // The figures of RunHistory as they were at the time `at`. Unlike calls and holds, they cannot be derived from the recording.
  struct Moment {
    Time at = 0;
    Duration longest_outage = 0;
    Duration slowest_call = 0;
    uint64_t elections = 0;
  };

  // Appends the present figures to `moments_`, in place of an earlier moment with the same time.
  void AddMoment(Time at);
  // Checks the property at the end of a run. Returns its failure, or "" if it holds.
  std::string Judge();
  // Returns the history as it was at `moment`. Calls and holds that end later have no end in it.
  RunHistory HistoryUntil(const Moment& moment) const;
  // Returns the time from which the history fails with `failure_`. REQUIRES: the property has failed.
  Time TimeOfFailure() const;
  // Returns the number by which a history names a client: 1 for c1. The ids of clients follow those of replicas.
  int NumberOf(sim::ProcessId client) const { return static_cast<int>(client - replicas_) + 1; }

  const Property& property_;
  const bool explains_;
  const sim::World* world_ = nullptr;         // Valid only during a run.
  uint32_t replicas_ = 0;                     // The number of replicas in the latest run.
  sim::Recording recording_;                  // The calls and beliefs of the latest run.
  sim::ClientRecorder clients_{&recording_};  // Records which locks the clients believe to hold.
  sim::CallRecorder calls_{&recording_};      // Records the clients' calls.
  sim::Availability availability_;            // Measures outages, slow calls and elections.
  std::vector<Moment> moments_;               // With `explains_`, one for each time with a step. The last is the end of the run.
  std::string failure_;                       // The property's message for the latest run. Empty if the property held.
};

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_PROPERTY_JUDGE_H_
