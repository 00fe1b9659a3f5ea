// Recorder: an observer that fills one part of a recording.
#ifndef BRAMAH_SIM_RECORD_RECORDER_H_
#define BRAMAH_SIM_RECORD_RECORDER_H_

#include "sim/record/recording.h"
#include "sim/world/world.h"

namespace bramah::sim {

class Recorder : public Observer {
 public:
  // `recording` is borrowed.
  explicit Recorder(Recording* recording) : recording_(*recording) {}
  void Attached(const World& world) override { world_ = &world; }
  // After the run, which ended at this time. The world is gone.
  virtual void Finish(Time) {}

 protected:
  Recording& recording_;
  const World* world_ = nullptr;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_RECORDER_H_
