// Liveness: after all faults were lifted everything pending must finish, each kind of work within its own deadline.
#ifndef BRAMAH_SIM_RUN_LIVENESS_OBSTACLES_H_
#define BRAMAH_SIM_RUN_LIVENESS_OBSTACLES_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/api/event.h"
#include "sim/plan/plan.pb.h"
#include "sim/run/nodes.h"
#include "sim/world/world.h"

namespace bramah::sim {

// The sessions that exist in the replicated state, followed through the entries that replicas apply.
class LiveSessions {
 public:
  void Applied(const CoreEvent& event);
  const std::set<SessionId>& sessions() const { return sessions_; }

  // Notes the sessions that their clients trust now. Leases may be too short for all clients to do so at the same time.
  void NoteTrusted(const World& world);
  void ForgetTrusted() { trusted_.clear(); }
  // Returns whether the client trusts its session, or has been noted to do so and is in jeopardy again.
  bool IsInUse(const client::ClientView& client) const;

 private:
  LogIndex upto_;  // every smaller index was seen
  std::set<SessionId> sessions_;
  std::set<SessionId> trusted_;
};

inline constexpr std::string_view kMajority = "liveness.majority";
inline constexpr std::string_view kProgress = "liveness.progress";
inline constexpr std::string_view kStable = "liveness.stable";
inline constexpr std::string_view kDrain = "liveness.drain";

enum class Awaited : uint8_t { kRestart, kMaster, kCatchUp, kWork, kService, kLapse, kZooKeeper, kEvents };

// What is still in the way of a settled world.
struct Obstacle {
  std::string_view checker;  // one of these, event.delivery, or one that a service names
  std::string what;
  Awaited awaited = Awaited::kCatchUp;
};

// Of the replicas that lead, the one with the latest term.
std::optional<ProcessId> LeaderOf(const World& world);
// Of the replicas that serve, the one with the latest term; null: none does.
const replica::ServerView* MasterOf(const World& world);
// Returns whether `member` is a learner whose pod has lost its volume again. The simulated watcher ends with the faults, so only
// the maintenance withdraws it.
bool IsAbandonedLearner(const World& world, const v1::Member& member);

// Nothing if a master serves, every live application got its answers and is done, all live replicas have applied the same, only
// live clients have sessions, and whoever watches a node was told of its latest state [EV-02, EV-05].
std::optional<Obstacle> FindObstacle(const World& world, const LiveSessions& sessions);

// How long an obstacle of this kind may last from now on.
Duration DeadlineOf(Awaited awaited, const World& world);
// "the sessions of departed clients to lapse"
const char* NameOf(Awaited awaited);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_OBSTACLES_H_
