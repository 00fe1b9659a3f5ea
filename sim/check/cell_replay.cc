#include "sim/check/cell_replay.h"

#include <string_view>

#include "core/replica/view.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {

void CellReplay::Follow(const ProcessStep& step, Visit before, Visit after) {
  const replica::ServerView& view = *step.server;
  if (view.applied <= applied_ || view.cell == nullptr) return;
  if (cells_.empty()) {
    cells_.emplace_back(limits_, IncarnationOf(view.cell->last()));
  } else if (!applied_) {
    cells_.push_back(*view.cell);
    applied_ = view.applied;
  }
  cell::Cell& cell = cells_.back();
  Probes unused;
  const auto events = step.effects.events();
  for (size_t i = 0; i < events.size(); ++i) {
    const CoreEvent& event = events[i];
    if (event.kind != CoreEvent::kApplied || event.index != applied_.Next() || event.index <= view.log->base()) continue;
    applied_ = event.index;
    const raft::Entry& entry = view.log->At(event.index);
    const std::string_view payload = entry.payload();
    if (entry.kind() != raft::EntryKind::kCommand) continue;
    if (!command_.ParseFromArray(payload.data(), static_cast<int>(payload.size()))) continue;
    size_t parts = 0;
    while (i + parts + 1 < events.size() && events[i + parts + 1].kind == CoreEvent::kPartApplied) ++parts;
    const auto changes = parts == 0 ? events.subspan(i, 1) : events.subspan(i + 1, parts);
    AppliedEntry applied{step.at, ReplicaId(step.number), command_, event, changes, step.effects};
    before(applied, cell);
    cell.Apply(event.index, entry.cluster_time(), command_, result_, unused);
    applied.notices = result_.notices;
    if (!result_.duplicate) applied.outcome = &result_.outcome;
    after(applied, cell);
  }
  applied_ = view.applied;
  if (cell.digest() != view.cell->digest()) cell = *view.cell;  // the cell has forked, which others report
}

const cell::Cell* CellReplay::CellOf(SessionId session) const {
  for (auto cell = cells_.rbegin(); cell != cells_.rend(); ++cell) {
    if (IncarnationOf(cell->last()) == IncarnationOf(session)) return &*cell;
  }
  return nullptr;
}

}  // namespace bramah::sim
