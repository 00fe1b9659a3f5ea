// The default swarm: which profile a seed gets, and how that is adjusted so that all features can be layered on it.
#include <algorithm>
#include <string>

#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/plan.h"
#include "sim/plan/quorums.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

struct SwarmShare {
  std::string_view profile;
  uint64_t percent;  // of the seeds
  int64_t seconds;   // instead of the default duration; the more a simulated second costs, the fewer
};

// All but "lying-clock", which breaks an assumption, and "bench", which is a fixed load.
constexpr SwarmShare kSwarmShares[] = {
    {"", 5, 17},            {kSaturation, 4, 17},
    {"random-calls", 1, 6}, {"lapse", 2, 40},       {"zookeeper-burst", 1, 18},
    {"dense", 7, 40},       {"random-calls", 1, 6}, {"pods", 1, 24},            {"cache", 6, 8},
    {"random-calls", 1, 6}, {"operator", 7, 36},    {"pods", 1, 24},            {"short-reigns", 4, 13},
    {"members", 5, 18},     {"proxies", 8, 45},     {"failover", 3, 12},        {"compact", 3, 12},
    {"lease", 3, 22},       {"zookeeper", 5, 20},   {"authority", 3, 6},        {"slew", 4, 28},
    {"overload", 3, 18},    {"pods", 2, 24},        {"replacement", 3, 18},     {"transfers", 2, 8},
    {"power", 2, 14},       {"unsynced", 2, 13},    {"strangers", 3, 10},       {"stalls", 2, 7},
    {"lapse", 2, 40},       {"bitrot", 1, 12},      {"zookeeper-lease", 1, 10}, {"rounds", 2, 12},
};

// Any 100 consecutive seeds have exactly these shares. The stride spreads shorter ranges evenly.
const SwarmShare& ShareOfSeed(uint64_t seed) {
  uint64_t slot = seed % 100 * 39 % 100;
  for (const SwarmShare& share : kSwarmShares) {
    if (slot < share.percent) return share;
    slot -= share.percent;
  }
  return kSwarmShares[0];
}

// A cell that never has a master tests little, so few seeds keep a latency near the election timeout, or replicas that crash
// faster than they restart.
void TemperFaults(Dice& dice, Settings& settings, v1::Plan& plan) {
  if (dice.Hit(200'000)) return;
  v1::Network& network = *plan.mutable_network();
  network.set_delay_max_ns(std::min(network.delay_max_ns(), ElectionMinOf(plan) / 4));
  network.set_delay_min_ns(std::min(network.delay_min_ns(), network.delay_max_ns() / 2));
  for (const Duration every :
       {settings.processes.crash_process_every, settings.processes.crash_machine_every, settings.processes.power_cut_every / 2}) {
    if (every > 0) settings.processes.down.max = std::min(settings.processes.down.max, every);
  }
  settings.triggers.leaders_struck =
      std::min(settings.triggers.leaders_struck, static_cast<uint32_t>(3 * kSecond / ElectionMinOf(plan)));
}

// A profile resets these, although they do not interfere with its faults.
void KeepApplications(const Settings& drawn, Settings& settings) {
  settings.work.rights_ppm = drawn.work.rights_ppm;
  settings.work.patience_max = drawn.work.patience_max;
  settings.work.permits = drawn.work.permits;
  settings.work.locks_again = settings.work.locks_again || drawn.work.locks_again;
  if (settings.work.principals == 0) settings.work.principals = drawn.work.principals;
}

// A late sync fails only at a replica that the cell can spare. Machine crashes and changes of members would leave none.
void FailLateSyncs(Settings& settings, v1::Plan& plan) {
  plan.mutable_knobs()->set_durability(v1::Knobs::EVERY_SECOND);
  settings.disks.sync_failure_every = 2 * kSecond;
  settings.admin.members_stay = true;
  settings.processes.crash_machine_every = settings.processes.machine_stopped_every = settings.admin.members_change_every = 0;
  settings.triggers.masters_struck = settings.triggers.triggered_crashes = 0;
}

// So that crashes also tear the short write of a vote.
void TearOften(v1::Disk& disk) {
  disk.set_torn_ppm(700'000);
  disk.set_lost_ppm(std::min(disk.lost_ppm(), 250'000U));
}

// Operations keep their rate.
void ShortenTo(Duration duration, Settings& settings, v1::Plan& plan) {
  if (!settings.may_shorten || duration >= plan.duration_ns()) return;
  settings.work.operations = static_cast<uint32_t>(settings.work.operations * duration / plan.duration_ns());
  settings.work.zk_operations = static_cast<uint32_t>(settings.work.zk_operations * duration / plan.duration_ns());
  plan.set_duration_ns(duration);
}

// Frequent heartbeats and many clients make a simulated second dearer, so such a plan gets down to half of its time.
Duration AffordablePart(Duration duration, const v1::Plan& plan) {
  const int64_t heartbeats = (plan.replicas() - 1) * kSecond / TimingOf(plan).heartbeat;
  constexpr int64_t kUsualLoad = 170;
  return duration * kUsualLoad / std::clamp(heartbeats + int64_t{10} * plan.clients(), kUsualLoad, 2 * kUsualLoad);
}

}  // namespace

bool IsSaturated(uint64_t seed, const PlanOptions& options) {
  if (FixesCell(options) || options.replicas || options.service != 0 || SetsQuorums(options)) return false;
  if (!options.profile.empty()) return options.profile == kSaturation;
  const bool is_default = !options.quorum_reads && !options.exact_duration && options.duration == PlanOptions().duration;
  return is_default && ShareOfSeed(seed).profile == kSaturation;
}

void ApplyDrawnProfile(Dice& dice, Settings& settings, v1::Plan& plan) {
  const SwarmShare& share = ShareOfSeed(plan.seed());
  const bool has_profile = FindProfile(share.profile)->apply != nullptr;
  plan.set_comment("default swarm, profile " + std::string(has_profile ? share.profile : "none"));
  const auto several = static_cast<uint32_t>(dice.In(2, 6));
  if (dice.Hit(850'000) && plan.clients() == 1) plan.set_clients(several);
  TemperFaults(dice, settings, plan);
  const Settings drawn = settings;
  if (const auto apply = FindProfile(share.profile)->apply) apply(dice, settings, plan);
  KeepApplications(drawn, settings);
  // Clients get nothing done until the last of these has been struck.
  settings.triggers.leaders_struck = std::min(settings.triggers.leaders_struck, static_cast<uint32_t>(dice.In(12, 60)));
  if (share.profile == "compact") settings.disks.no_space_every = 5 * kSecond;            // only new files need space
  if (settings.proxies && plan.clients() % 4 == 0) plan.set_clients(plan.clients() - 1);  // so that the last one uses a proxy
  if (settings.proxies && dice.Hit(850'000)) ShortLeases(dice, *plan.mutable_knobs());    // so that a proxy's promises lapse
  if (share.profile == "short-reigns" || share.profile == "power" || share.profile == "failover" || share.profile == "transfers")
    settings.triggers.voters_struck = 16;
  if (settings.triggers.voters_struck > 0 || dice.Hit(600'000)) TearOften(*plan.mutable_disk());
  if (share.profile == "unsynced" && dice.Hit(500'000)) FailLateSyncs(settings, plan);
  // The stories of these two profiles take many leases.
  const bool needs_time = share.profile == "lapse" || share.profile == "operator";
  ShortenTo(needs_time ? share.seconds * kSecond : AffordablePart(share.seconds * kSecond, plan), settings, plan);
  if (settings.may_shorten) ThinHeartbeats(plan);
  settings.mixed = true;
  plan.set_late_syncs_fail(true);
}

void ThinHeartbeats(v1::Plan& plan) {
  if (plan.duration_ns() >= 20 * kSecond && TimingOf(plan).heartbeat < 30 * kMillisecond)
    plan.mutable_knobs()->set_heartbeat_ns(ElectionMinOf(plan) / 3);
}

void DivideWork(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kMixed, 2);
  const bool one_is_quiet = dice.Hit(plan.proxies() > 0 ? 700'000 : 150'000) && plan.clients() > 2;
  for (v1::Workload& workload : *plan.mutable_workload()) {
    const bool holds = workload.kind() == v1::Operation::EPHEMERAL || workload.kind() == v1::Operation::TRY_LOCK;
    if (one_is_quiet && !holds) workload.set_clients(std::min(workload.clients(), plan.clients() - 1));
    if (workload.kind() == v1::Operation::END_SESSION) workload.set_clients((workload.clients() + 1) / 2);
  }
}

void AddHardwareFaults(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kMixed, 3);
  plan.mutable_disk()->set_syncs_need_space(dice.Hit(400'000) && plan.knobs().durability() == v1::Knobs::ALWAYS);
  for (int input = 0; input <= v1::Fault::Input_MAX; ++input) {
    if (!dice.Hit(150'000) || (input == v1::Fault::CHANNEL && plan.proxies() == 0)) continue;
    const Time at = dice.In(0, plan.duration_ns() / 2);
    const bool of_leader = input == v1::Fault::TERM || input == v1::Fault::CHANNEL;
    const std::string struck = of_leader ? "r*" : EndpointOf(static_cast<uint32_t>(dice.In(1, FoundersOf(plan))));
    AddTimedFault(plan, v1::Fault::GARBLE, struck, at, 0).set_input(static_cast<v1::Fault::Input>(input));
  }
}

// A leader takes a step for each follower in each heartbeat, so the slowest processors cannot even keep up with that.
void AddScarcity(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kMixed, 4);
  v1::Knobs& knobs = *plan.mutable_knobs();
  if (dice.Hit(200'000)) knobs.set_resident_bytes(static_cast<uint64_t>(dice.LogIn(1, 2'000)));
  if (!dice.Hit(120'000) || plan.clock_watch()) return;
  knobs.set_overload_crowd(static_cast<uint32_t>(dice.In(1, 3)));
  plan.mutable_cpu()->set_accept_queue(static_cast<uint32_t>(dice.LogIn(2, 64)));
  plan.mutable_cpu()->set_accept_batch(static_cast<uint32_t>(dice.LogIn(1, 16)));
  for (int64_t left = dice.In(1, 3); left > 0; --left) {
    const Time at = dice.In(0, plan.duration_ns());
    const Duration length = dice.In(1, 1 + plan.duration_ns() / 3);
    const Duration delay = dice.LogIn(ElectionMinOf(plan) / 100, ElectionMinOf(plan) / 8);
    const char* const struck[] = {"master", "master", "r*", "c*"};
    AddTimedFault(plan, v1::Fault::SLOW_CPU, struck[dice.In(0, 3)], at, length).set_amount(static_cast<uint64_t>(delay));
  }
}

// Living clients always fit; what crashed ones leave behind fills the rest.
void DrawLimits(const Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kMixed, 1);
  v1::Knobs& knobs = *plan.mutable_knobs();
  uint32_t sessions = plan.clients() + (settings.work.zk_busy_holder ? 2 : 0);  // the holder and its rival have no workload
  for (const v1::Workload& workload : plan.workload())
    sessions += workload.kind() == v1::Operation::ZK_WRITE ? workload.clients() : 0;
  const auto spare = static_cast<uint32_t>(dice.LogIn(1, 3));
  const uint32_t connections = std::max(4U, sessions + plan.proxies() + spare);
  if (dice.Hit(240'000)) knobs.set_clients_max(plan.principals() > 0 ? 2 * connections : connections);  // a principal gets a part
  if (dice.Hit(100'000)) knobs.set_sessions_max(sessions + spare - 1);
  if (dice.Hit(200'000) && plan.proxies() > 0) knobs.set_proxy_clients_max(spare);
  if (dice.Hit(80'000)) knobs.set_session_handles_max(4 * spare);
  if (dice.Hit(120'000)) knobs.set_requests_inflight_max(2 * spare);
  if (dice.Hit(700'000)) knobs.set_tree_step_max(spare);
  if (!settings.work.small_quotas || sessions > plan.clients()) return;  // The model of ZooKeeper has no quotas.
  knobs.set_cell_bytes_max(static_cast<uint64_t>(dice.In(900, 1'500)));
  if (dice.Hit(400'000)) knobs.set_children_max(24 + 4 * spare);
}

}  // namespace bramah::sim
