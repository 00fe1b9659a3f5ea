// OutageRecorder: records when the longest period without a serving master began and ended. Availability measures only its
// length.
#ifndef BRAMAH_SIM_RECORD_OUTAGE_RECORDER_H_
#define BRAMAH_SIM_RECORD_OUTAGE_RECORDER_H_

#include "sim/record/recording.h"
#include "sim/trace/availability.h"

namespace bramah::sim {

class OutageRecorder : public Availability {
 public:
  // `outage` gets the result, and has to outlive the recorder.
  explicit OutageRecorder(Outage* outage) : outage_(*outage) {}

  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override {
    Availability::Stepped(at, process, node, input, effects);
    CatchUp(at);
  }
  // Brings the result up to the time `at`. Each step does so. Call CatchUp once more with the time at which the run ended.
  void CatchUp(Time at) {
    // If the longest outage has grown since the previous step, it has lasted until now.
    const Duration longest = LongestOutage(at);
    if (longest > outage_.length()) outage_ = {.from = at - longest, .to = at};
  }

 private:
  Outage& outage_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_OUTAGE_RECORDER_H_
