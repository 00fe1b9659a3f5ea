// Records every step in brief, and the detailed ones with their inputs, effects, causes and messages.
#ifndef BRAMAH_SIM_RECORD_STEP_RECORDER_H_
#define BRAMAH_SIM_RECORD_STEP_RECORDER_H_

#include <array>
#include <map>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/record/recorder.h"

namespace bramah::sim {

class StepRecorder : public Recorder {
 public:
  using Recorder::Recorder;
  void Attached(const World& world) override;
  void Stepping(ProcessId process, const Node& node, const Input& input) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;
  void ServiceStepping(ProcessId process, const ServiceInput& input) override;
  void ServiceStepped(Time at, ProcessId process, const ServiceStep& step) override;
  void EffectsCut(Time at, ProcessId process, size_t carried_out) override;
  void Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind, size_t /*frame_bytes*/) override;
  void ServiceSent(Time at, MessageId id, ProcessId from, ProcessId to, const std::string& message) override;
  void Fared(Time at, MessageId id, MessageFate fate) override;

 private:
  // The steps that a process still waits to hear from.
  struct Causes {
    std::array<uint32_t, kTimerCount> timers;
    std::array<uint32_t, kLaneCount> disks;
    uint32_t latest = kNoStep;  // its own latest step
  };

  uint32_t CauseOfStep(ProcessId process, const Input& input) const;
  uint32_t CauseOfStep(ProcessId process, const ServiceInput& input) const;
  // Makes a step of the unfinished one. `describe` is called if the step is a detailed one.
  void FinishStep(absl::FunctionRef<StepText()> describe);
  void AddMessage(Time at, MessageId id, ProcessId from, ProcessId to, std::string_view kind);

  std::map<std::string, uint32_t> inputs_;  // positions of their names
  std::vector<Causes> causes_;              // by process
  std::vector<uint32_t> senders_;           // steps, by message
  std::map<MessageId, size_t> messages_;    // positions in the recording
  MessageId delivered_ = 0;                 // the latest
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_STEP_RECORDER_H_
