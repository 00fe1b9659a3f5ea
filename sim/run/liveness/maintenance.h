// Maintenance: the commands that an operator gives a cell which has settled after its faults. All of them have to succeed: what
// was switched off during a fault has to work again [INV-27].
//
// In this order: every member is recorded at its present endpoint; every lost member is replaced at its endpoint, or removed; one
// waiting replica joins; leadership is transferred to a named member; the master is removed.
#ifndef BRAMAH_SIM_RUN_LIVENESS_MAINTENANCE_H_
#define BRAMAH_SIM_RUN_LIVENESS_MAINTENANCE_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/types/span.h"
#include "core/api/event.h"
#include "sim/plan/plan.pb.h"
#include "sim/run/liveness/obstacles.h"
#include "sim/world/world.h"

namespace bramah::sim {

inline constexpr std::string_view kMaintenance = "liveness.maintenance";

class Maintenance {
 public:
  // Both arguments outlive this object.
  Maintenance(const v1::Plan& plan, World& world) : plan_(plan), world_(world) {}

  // The next command; none: there is no more. May restart a replica that is to join. REQUIRES: FindObstacle finds none.
  std::optional<v1::Command> Next();
  // What a replica reported in a step while a command is carried out; returns what is wrong with it.
  std::optional<Obstacle> Happened(Time at, absl::Span<const CoreEvent> events);
  // A fault has stopped the master, so the next one is elected without a transfer.
  void MasterFailed() { awaits_election_ = true; }
  // What is still switched off after the last command. REQUIRES: as Next.
  std::optional<Obstacle> FindSwitchedOff() const;

 private:
  enum class Stage : uint8_t { kRepair, kGrow, kTransfer, kShrink };  // that of the latest command

  std::optional<v1::Command> Repair(const replica::ServerView& master);
  // A running replica that may join; 0: there is none.
  uint32_t FindSpare(const v1::Configuration& members) const;

  const v1::Plan& plan_;
  World& world_;
  Stage stage_ = Stage::kRepair;
  Time transferred_at_ = kNever;  // kNever: no successor is awaited
  Term transferred_in_;
  bool awaits_election_ = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_MAINTENANCE_H_
