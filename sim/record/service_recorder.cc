#include "sim/record/service_recorder.h"

#include "sim/trace/part_text.h"

namespace bramah::sim {

void ServiceRecorder::ReadState(Time at, ProcessId process) {
  const Service* const service = world_->ServiceOf(process);
  if (service == nullptr) return;
  const std::map<std::string, std::string> state = service->State();
  std::map<std::string, Track>& tracks = tracks_[process];
  for (const auto& [key, value] : state) {
    const LaneKey lane{.path = "", .process = process, .kind = LaneKey::kServiceState, .name = key};
    tracks.try_emplace(key, &recording_.lanes[lane]).first->second.Set(at, {"session", ServiceText(value)});
  }
  for (auto& [key, track] : tracks) {
    if (!state.contains(key)) track.Set(at, {});
  }
}

}  // namespace bramah::sim
