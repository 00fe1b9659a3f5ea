// Records each replica's role, its leader lease and its log.
#ifndef BRAMAH_SIM_RECORD_REPLICA_RECORDER_H_
#define BRAMAH_SIM_RECORD_REPLICA_RECORDER_H_

#include <map>
#include <optional>

#include "core/replica/view.h"
#include "sim/record/recorder.h"

namespace bramah::sim {

class ReplicaRecorder : public Recorder {
 public:
  using Recorder::Recorder;
  void Crashed(Time at, ProcessId process, bool machine) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;
  void ClockChanged(Time at, ProcessId process, const LocalClock& clock) override;
  void Finish(Time at) override;

 private:
  struct Replica {
    Track role;
    Track lease;
    Track log_end;  // only in a small plan
    Time local_lease_end = 0;
    Time lease_end = 0;
    LogSample log = {};
  };

  Replica& ReplicaAt(ProcessId process);
  static void SetLeaseEnd(Time at, Time end, Replica& replica);
  void SampleLog(Time at, ProcessId process, const replica::ServerView& view);

  std::map<ProcessId, Replica> replicas_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_REPLICA_RECORDER_H_
