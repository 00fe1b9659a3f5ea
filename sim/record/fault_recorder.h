// Records the faults that strike each process, with their ends and, for links, their direction; and the drift of its clock.
#ifndef BRAMAH_SIM_RECORD_FAULT_RECORDER_H_
#define BRAMAH_SIM_RECORD_FAULT_RECORDER_H_

#include <string>

#include "sim/record/recorder.h"

namespace bramah::sim {

class FaultRecorder : public Recorder {
 public:
  using Recorder::Recorder;
  void Attached(const World& world) override;
  void Struck(Time at, const Strike& strike) override;
  void Crashed(Time at, ProcessId process, bool machine) override;
  void Lifted(Time at) override;

 private:
  void Add(Time at, const v1::Fault& fault, ProcessId process, const std::string& direction, const std::string& others);
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_FAULT_RECORDER_H_
