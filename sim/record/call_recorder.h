// Records the applications' calls with their responses.
#ifndef BRAMAH_SIM_RECORD_CALL_RECORDER_H_
#define BRAMAH_SIM_RECORD_CALL_RECORDER_H_

#include <map>
#include <string_view>
#include <utility>

#include "sim/record/recorder.h"

namespace bramah::sim {

class CallRecorder : public Recorder {
 public:
  using Recorder::Recorder;
  // Forgets an earlier run.
  void Attached(const World& world) override {
    Recorder::Attached(world);
    in_flight_.clear();
  }
  void Called(Time at, ProcessId process, const Call& call, std::string_view path) override;
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override;
  void Crashed(Time at, ProcessId process, bool machine) override;
  void Requested(Time at, const ResourceRequest& request, bool accepted) override;

 private:
  std::map<std::pair<ProcessId, CallId>, size_t> in_flight_;  // positions in the recording
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_CALL_RECORDER_H_
