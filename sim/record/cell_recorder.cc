#include "sim/record/cell_recorder.h"

#include <optional>
#include <string>

#include "sim/trace/event_text.h"

namespace bramah::sim {

void CellRecorder::Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects& effects) {
  const CellWatch::Changes changes = cell_.Stepped(*world_, process, node);
  for (const CellWatch::Fact& fact : changes.ended) {
    if (auto track = tracks_.extract(fact); !track.empty()) track.mapped().Set(at, {});
  }
  for (const CellWatch::Fact& fact : changes.begun) Begin(at, fact);
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kSessionLease || !world_->IsReplica(process)) continue;
    const auto track = tracks_.find({CellWatch::Fact::kLives, "", event.session, HandleId(), false});
    if (track == tracks_.end()) continue;
    const std::string text = world_->NameOf(process) + " promised to keep the session";
    track->second.Set(at, {"session", text, world_->ClockOf(process).ToReal(event.time)});
  }
}

void CellRecorder::Begin(Time at, const CellWatch::Fact& fact) {
  using Fact = CellWatch::Fact;
  const auto draw = [&](const LaneKey& lane, const Look& look) {
    tracks_.emplace(fact, Track(&recording_.lanes[lane])).first->second.Set(at, look);
  };
  if (fact.kind == Fact::kDelayed) return draw({fact.path, 0, LaneKey::kDelay}, {"delay", "closed by a lock-delay"});
  const std::optional<ProcessId> client = cell_.OwnerOf(fact.session);
  if (!client.has_value()) return;
  if (fact.kind == Fact::kLives) {
    recording_.sessions[fact.session] = *client;
    return draw({"", *client, LaneKey::kSession}, {"session", "has session " + PositionText(fact.session.value())});
  }
  const Look holds{"holds", fact.shared ? "is a shared holder" : "is the holder"};
  draw({fact.path, *client, LaneKey::kGrant}, fact.kind == Fact::kHolds ? holds : Look{"waits", "waits"});
}

}  // namespace bramah::sim
