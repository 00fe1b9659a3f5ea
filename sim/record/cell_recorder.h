// Records the cell's own view: which sessions live and until when the master keeps them; holders, waiters and lock-delays.
#ifndef BRAMAH_SIM_RECORD_CELL_RECORDER_H_
#define BRAMAH_SIM_RECORD_CELL_RECORDER_H_

#include <map>

#include "sim/record/recorder.h"
#include "sim/trace/cell_watch.h"

namespace bramah::sim {

class CellRecorder : public Recorder {
 public:
  using Recorder::Recorder;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;

 private:
  void Begin(Time at, const CellWatch::Fact& fact);

  CellWatch cell_;
  std::map<CellWatch::Fact, Track> tracks_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_CELL_RECORDER_H_
