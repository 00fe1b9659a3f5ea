#include "sim/record/step_recorder.h"

#include <utility>
#include <variant>

#include "sim/trace/event_text.h"

namespace bramah::sim {

void StepRecorder::Attached(const World& world) {
  Recorder::Attached(world);
  Causes none{};
  none.timers.fill(kNoStep);
  none.disks.fill(kNoStep);
  causes_.assign(world.processes_with_strangers(), none);
  for (ProcessId process = 0; process < causes_.size(); ++process) {
    recording_.processes.push_back(world.NameOf(process));
    const std::string_view region = world.links().regions().NameOf(process);
    if (!region.empty()) recording_.regions[process] = region;
  }
}

void StepRecorder::Stepping(ProcessId process, const Node&, const Input& input) {
  recording_.unfinished = UnfinishedStep{world_->now(), process, InputName(input), CauseOfStep(process, input)};
}

void StepRecorder::ServiceStepping(ProcessId process, const ServiceInput& input) {
  recording_.unfinished = UnfinishedStep{world_->now(), process, InputName(input), CauseOfStep(process, input)};
}

void StepRecorder::FinishStep(absl::FunctionRef<StepText()> describe) {
  const UnfinishedStep begun = std::exchange(recording_.unfinished, std::nullopt).value();
  const uint32_t step = static_cast<uint32_t>(recording_.steps.size());
  const auto [name, is_new] = inputs_.try_emplace(begun.input, static_cast<uint32_t>(inputs_.size()));
  if (is_new) recording_.inputs.push_back(name->first);
  recording_.steps.push_back({begun.at, begun.process, name->second});
  causes_[begun.process].latest = step;
  if (!recording_.IsDetailed(step)) return;
  recording_.details.push_back({describe(), begun.cause, {}});
}

void StepRecorder::ServiceStepped(Time, ProcessId, const ServiceStep& step) {
  FinishStep([&step] { return DescribeStep(step); });
}

void StepRecorder::Stepped(Time, ProcessId process, const Node&, const Input& input, const Effects& effects) {
  // The messages of a service are the user's text, so only here do positions get their short form.
  FinishStep([&] {
    StepText text = DescribeStep(input, effects);
    text.input = ReadableText(text.input);
    for (std::string& effect : text.effects) effect = ReadableText(effect);
    return text;
  });
  const uint32_t step = causes_[process].latest;
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kArm) causes_[process].timers[static_cast<size_t>(effects.timer(ref).timer)] = step;
    if (ref.op == Effects::Op::kDisk) causes_[process].disks[static_cast<size_t>(effects.disk(ref).lane)] = step;
  }
}

uint32_t StepRecorder::CauseOfStep(ProcessId process, const Input& input) const {
  if (std::holds_alternative<Deliver>(input)) return senders_[delivered_];
  if (const auto* fired = std::get_if<TimerFired>(&input)) return causes_[process].timers[static_cast<size_t>(fired->timer)];
  if (const auto* done = std::get_if<DiskDone>(&input)) return causes_[process].disks[static_cast<size_t>(done->lane)];
  if (const auto* failed = std::get_if<DiskFailed>(&input)) return causes_[process].disks[static_cast<size_t>(failed->lane)];
  return kNoStep;
}

uint32_t StepRecorder::CauseOfStep(ProcessId process, const ServiceInput& input) const {
  if (input.kind == ServiceInput::kMessage) return senders_[delivered_];
  return input.kind == ServiceInput::kCallback ? causes_[process].latest : kNoStep;
}

void StepRecorder::EffectsCut(Time, ProcessId, size_t carried_out) {
  if (recording_.IsDetailed(recording_.steps.size() - 1)) recording_.details.back().carried_out = carried_out;
}

void StepRecorder::Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind, size_t /*frame_bytes*/) {
  AddMessage(at, id, from, to, KindName(kind));
}

void StepRecorder::ServiceSent(Time at, MessageId id, ProcessId from, ProcessId to, const std::string& message) {
  constexpr size_t kLabelMax = 40;
  AddMessage(at, id, from, to, std::string_view(message).substr(0, kLabelMax));
}

void StepRecorder::AddMessage(Time at, MessageId id, ProcessId from, ProcessId to, std::string_view kind) {
  senders_.push_back(static_cast<uint32_t>(recording_.steps.size() - 1));
  if (!recording_.IsDetailed(senders_.back())) return;
  messages_[id] = recording_.messages.size();
  recording_.messages.push_back({from, to, std::string(kind), at});
}

void StepRecorder::Fared(Time at, MessageId id, MessageFate fate) {
  if (fate == MessageFate::kDelivered) delivered_ = id;
  const auto known = messages_.find(id);
  if (known == messages_.end()) return;
  if (recording_.messages[known->second].ended != kNever) {  // a duplicate
    const RecordedMessage first = recording_.messages[known->second];
    known->second = recording_.messages.size();
    recording_.messages.push_back(first);
  }
  RecordedMessage& message = recording_.messages[known->second];
  message.fate = fate;
  if (fate == MessageFate::kLeft) {
    message.left = at;
  } else {
    message.ended = at;
  }
}

}  // namespace bramah::sim
