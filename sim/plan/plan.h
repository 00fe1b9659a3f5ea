// Plans: from a seed, from a file, to a file, and expanded.
#ifndef BRAMAH_SIM_PLAN_PLAN_H_
#define BRAMAH_SIM_PLAN_PLAN_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

// The bound on the rates of clocks if knobs.rho_ppm is not set.
inline constexpr int64_t kRhoPpmDefault = 1'000;
inline int64_t RhoOf(const v1::Plan& plan) { return plan.knobs().rho_ppm() > 0 ? plan.knobs().rho_ppm() : kRhoPpmDefault; }

// So many replicas make the cell.
inline uint32_t FoundersOf(const v1::Plan& plan) { return plan.founders() > 0 ? plan.founders() : plan.replicas(); }

// The shortest election timeout if knobs.election_min_ns is not set.
inline constexpr Duration kElectionMinDefault = 150 * kMillisecond;
inline Duration ElectionMinOf(const v1::Plan& plan) {
  return plan.knobs().election_min_ns() > 0 ? plan.knobs().election_min_ns() : kElectionMinDefault;
}

inline bool LimitsBandwidth(const v1::Network& network) {
  return network.bytes_per_second() > 0 || network.client_bytes_per_second() > 0 || network.interface_bytes_per_second() > 0;
}
inline uint64_t LimitsDivisorOf(const v1::Plan& plan) {
  return plan.knobs().limits_divisor() == 0 ? 1 : plan.knobs().limits_divisor();
}
// Whether the plan has said that its connections keep order. A limit on bandwidth has that effect too.
inline bool ForbidsReordering(const v1::Network& network) { return network.has_reorder() && !network.reorder(); }

// The latest time and the longest duration in a plan.
inline constexpr Duration kTimeMax = 86'400 * kSecond;

// The most operations that the workloads of a plan may have. All of them are in memory during a run, with their results.
inline constexpr uint64_t kOperationsMax = 5'000'000;

// What a user fixed; everything else is drawn from the seed.
struct PlanOptions {
  std::optional<uint32_t> replicas;  // founders, else 3 or 5; replicas that join later are added
  std::optional<uint32_t> clients;   // else 1..20
  std::optional<bool> quorum_reads;  // else of 3 seeds in 10
  std::optional<v1::Knobs::Durability> durability = {};  // else ALWAYS, or as the profile draws it
  bool held_to_always = false;       // see Plan
  // Not 0: the clients are so many processes of a service, of which the first `service_asked` (0: all) are asked for something;
  // nothing else is done in the cell.
  uint32_t service = 0;
  uint32_t service_asked = 0;
  Duration service_every = kSecond;  // mean time between two questions, whoever is asked
  uint32_t service_cells = 1;        // that the service uses
  std::vector<std::string> service_marks = {};  // that it declares
  Duration duration = 60 * kSecond;  // the swarm shortens some plans of this default duration, and keeps any other
  bool exact_duration = false;       // it keeps the default too
  bool clocks_lie = false;  // whatever the profile: clocks beyond their bound, and what needs it is not checked
  // A named mix of settings: "" (the swarm), "bench", and those that make a class of bug likely: see PROFILES in plan.cc.
  std::string profile;
  // The profiles with programs that the caller can run (RunOptions::programs), of "library", "dns" and "mirror". They take every
  // seventh seed of the swarm, unless the user has fixed the clients, late syncs or lying clocks.
  std::vector<std::string> programs = {};
  // The knobs of these names; 0: a majority. With either, a plan changes no members, and damages no more disks than the quorums
  // survive.
  uint32_t election_quorum = 0;
  uint32_t commit_quorum = 0;
};

// The plan of a seed: a pure function of both arguments. Errors: unknown profile.
absl::StatusOr<v1::Plan> MakePlan(uint64_t seed, const PlanOptions& options);
// One sentence for each thing that plans of options.profile have, but never with these options, such as "clocks that lie leave
// out replacements of dead members". Empty if the options cost nothing.
std::vector<std::string> LeftOutBy(const PlanOptions& options);
// All profiles, the swarm ("") first; and their names with a one-line description each.
std::vector<std::string> ProfileNames();
std::string DescribeProfiles();
// The same lines for the profiles that only a service has.
std::string DescribeServiceProfiles();

// The time before which the operations of a workload begin.
inline Time EndOf(const v1::Plan& plan, const v1::Workload& workload) {
  return workload.until_ns() == 0 ? plan.duration_ns() : std::min(workload.until_ns(), plan.duration_ns());
}
// The mean time between two operations of one client in an open workload.
inline Duration MeanDistanceOf(const v1::Workload& workload) {
  return workload.rate() > 0 ? kSecond / workload.rate() : workload.every_ns();
}

// Replaces workloads by their operations, sorted by time. A closed workload becomes loops. Pure.
v1::Plan Expand(const v1::Plan& plan);

// The plan of cell number `cell`, from 0, of a plan with other cells. Its clients have the same clocks, crashes and pauses in all
// of them, because each is one process; other faults strike each cell at other times. REQUIRES: `plan` is expanded.
v1::Plan PlanOfCell(const v1::Plan& plan, uint32_t cell);

// Whether operations of this kind are commands of an operator.
inline bool IsOrder(v1::Operation::Kind kind) {
  return kind == v1::Operation::CHANGE_MEMBERS || kind == v1::Operation::TRANSFER || kind == v1::Operation::EVICT ||
         kind == v1::Operation::BACKUP || kind == v1::Operation::ZK_EVICT || kind == v1::Operation::REPLACE;
}
// Whether the ZooKeeper client of a process carries out operations of this kind.
inline bool IsOfZooKeeper(v1::Operation::Kind kind) {
  return (kind >= v1::Operation::ZK_READ && kind <= v1::Operation::ZK_CLOSE) || kind == v1::Operation::ZK_BURST;
}
// Whether one call decides whether such an operation has succeeded.
inline bool HasSingleResult(v1::Operation::Kind kind) {
  return !IsOfZooKeeper(kind) && kind != v1::Operation::CLOSE && kind != v1::Operation::ASK && kind != v1::Operation::BACKUP &&
         kind != v1::Operation::REPLACE && kind != v1::Operation::RANDOM;
}
// Whether the operation begins again whenever it has ended.
inline bool IsLoop(const v1::Operation& operation) { return operation.repeat_until_ns() != 0; }
// The most reads of a ZK_BURST.
inline constexpr uint64_t kZkBurstReadsMax = 100;
// The Unix time in milliseconds at a simulated instant.
inline int64_t DateAt(Time at) { return 1'700'000'000'000 + at / kMillisecond; }
// The session timeout that such a client asks for; now and then it asks for half as much again.
inline Duration ZkTimeoutOf(const v1::Plan& plan) { return std::max<Duration>(plan.knobs().zk_timeout_ns(), 4 * kSecond); }
// Returns the longest that replicas grant. With zk_extras it exceeds the minute for which a restored cell stays closed.
inline Duration ZkTimeoutMaxOf(const v1::Plan& plan) { return (plan.knobs().zk_extras() ? 66 : 40) * kSecond; }
// Whether operations of this kind are about what `path` names.
inline bool NamesNode(v1::Operation::Kind kind) {
  return kind != v1::Operation::END_SESSION && kind != v1::Operation::TAKE_OVER && kind != v1::Operation::ASK &&
         kind != v1::Operation::ZK_CLOSE && !IsOrder(kind);
}
// The lease that client `number` chooses for its sessions; 0: none.
inline Duration ChosenLeaseOf(const v1::Plan& plan, uint32_t number) {
  return number % 2 == 1 ? plan.knobs().chosen_lease_ns() : 0;
}
// Whether faults of this kind are an operator's actions on a machine, or an operator's mistakes.
inline bool IsOfOperator(v1::Fault::Kind kind) {
  return (kind >= v1::Fault::UPGRADE && kind <= v1::Fault::WRONG_MEMBERS) || kind == v1::Fault::START_COPY;
}
inline bool FoundsWithAll(const v1::Plan& plan) { return plan.found_with_all() || plan.pods(); }
// Whether the other cell of the plan is a copy of its own.
inline bool HasCopy(const v1::Plan& plan) {
  return std::ranges::count(plan.fault(), v1::Fault::START_COPY, &v1::Fault::kind) > 0;
}
// Whether the `amount` of such a fault is a delay.
constexpr bool IsDelay(v1::Fault::Kind kind) {
  return kind == v1::Fault::SLOW_LINK || kind == v1::Fault::SLOW_DISK || kind == v1::Fault::SLOW_CPU ||
         kind == v1::Fault::THROTTLE;
}
// Whether faults of this kind name links, by `from` and `to`.
inline bool IsOfLinks(v1::Fault::Kind kind) {
  return kind == v1::Fault::CUT || kind == v1::Fault::SLOW_LINK || kind == v1::Fault::HOLD || kind == v1::Fault::STRANGER ||
         kind == v1::Fault::IMPOSTOR || kind == v1::Fault::DROP || kind == v1::Fault::RESOLVER;
}
// The fault that makes the other cell of a plan a restore drill, or null.
inline const v1::Fault* DrillOf(const v1::Plan& plan) {
  const auto found = std::find_if(plan.fault().begin(), plan.fault().end(), [](const v1::Fault& fault) { return fault.drill(); });
  return found == plan.fault().end() ? nullptr : &*found;
}
// As the target of a fault: the replica that leads when it strikes, or nobody.
inline constexpr std::string_view kMaster = "master";
// Likewise the first running replica that follows it.
inline constexpr std::string_view kFollower = "follower";

// The endpoint of a replica before a MOVE and after it, and that of the load balancer.
inline std::string EndpointOf(uint32_t replica, bool moved = false) { return "r" + std::to_string(replica) + (moved ? "m" : ""); }
inline constexpr char kBalancer[] = "lb";
// Behind an endpoint: its port for ZooKeeper clients.
inline constexpr char kZooKeeperPort[] = ":zk";

// Whether a plan can be run; names the field that is wrong.
absl::Status ValidatePlan(const v1::Plan& plan);

// Text format. ParsePlan refuses unknown fields, versions, processes and impossible numbers, naming the line or field.
// `complete`, unless null, may change the plan before it is validated, or refuse it as ValidatePlan does.
absl::StatusOr<v1::Plan> ParsePlan(std::string_view text, absl::Status (*complete)(v1::Plan&) = nullptr);
std::string FormatPlan(const v1::Plan& plan);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_PLAN_H_
