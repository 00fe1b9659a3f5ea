// Records the state that the processes of a user's service report: a lane for each process and key.
#ifndef BRAMAH_SIM_RECORD_SERVICE_RECORDER_H_
#define BRAMAH_SIM_RECORD_SERVICE_RECORDER_H_

#include <map>
#include <string>

#include "sim/record/recorder.h"

namespace bramah::sim {

class ServiceRecorder : public Recorder {
 public:
  using Recorder::Recorder;
  // A callback of the client library changes the state within a step of the client.
  void CarriedOut(Time at, ProcessId process) override { ReadState(at, process); }
  void Crashed(Time at, ProcessId process, bool /*machine*/) override { ReadState(at, process); }

 private:
  void ReadState(Time at, ProcessId process);

  std::map<ProcessId, std::map<std::string, Track>> tracks_;  // By process and key.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_SERVICE_RECORDER_H_
