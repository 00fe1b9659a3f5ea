// Draws what the applications of a plan's clients do. All clients work on the same few nodes, so that their calls conflict. The
// first letter of a node's name tells what it is for:
//
//   /f0  a file      /l0  a lock      /s0  a lock with several permits      /e0  an ephemeral file      /n0  a counter
//
// An empty prefix stands for the root directory. The position of a workload in the plan keys the draws of its operations, so a
// new workload belongs after the existing ones.
#include <algorithm>

#include "sim/plan/generator/settings.h"

namespace bramah::sim {
namespace {

// The shares of all operations, in parts per million.
struct OperationShares {
  uint64_t locks = 0;
  uint64_t names = 0;   // Operations that create, list, watch and remove nodes, or close handles and sessions.
  uint64_t files = 0;   // Reads and writes of contents.
  uint64_t writes = 0;  // The part of `files` that writes.
};

OperationShares OperationSharesOf(const WorkloadSettings& work) {
  constexpr uint64_t kAllPpm = 1'000'000;
  OperationShares shares;
  shares.locks = work.locks_ppm;
  shares.names = work.names_ppm * (kAllPpm - shares.locks) / kAllPpm;
  shares.files = kAllPpm - shares.locks - shares.names;
  shares.writes = shares.files * work.writes_ppm / kAllPpm;
  return shares;
}

// Returns false if the plan has no clients, or if its profile has brought its own workloads.
bool NeedsDrawnWorkloads(const Settings& settings, const v1::Plan& plan) {
  return plan.clients() > 0 && settings.work.operations > 0;
}

void AddFileWorkloads(const Settings& settings, const OperationShares& shares, v1::Plan& plan) {
  const uint64_t reads = shares.files - shares.writes;
  AddWorkload(settings, plan, v1::Operation::GET, "f", reads * 8 / 10);
  AddWorkload(settings, plan, v1::Operation::GET, "f", reads / 10).set_with_stat(true);
  AddWorkload(settings, plan, v1::Operation::STAT, "f", reads / 10);
  AddWorkload(settings, plan, v1::Operation::SET, "f", shares.writes * 2 / 3).set_bytes(settings.work.bytes);
  AddWorkload(settings, plan, v1::Operation::COMPARE_AND_SET, "f", shares.writes / 3).set_bytes(settings.work.bytes);
  AddWorkload(settings, plan, v1::Operation::BATCH, "f", shares.writes / 6);
}

void AddLockWorkloads(const Settings& settings, const OperationShares& shares, v1::Plan& plan) {
  const auto add_lock = [&](v1::Operation::Kind kind, const char* prefix, uint64_t ppm) -> v1::Workload& {
    v1::Workload& workload = AddWorkload(settings, plan, kind, prefix, ppm);
    workload.set_hold_ns(settings.work.hold_max);
    workload.set_lock_delay_ns(settings.work.lock_delay_max);
    workload.set_fenced(true);
    return workload;
  };
  add_lock(v1::Operation::LOCK, "l", shares.locks * 4 / 10);
  add_lock(v1::Operation::TRY_LOCK, "l", shares.locks * 2 / 10);
  AddWorkload(settings, plan, v1::Operation::STAT, "l", shares.locks * 2 / 10);
  add_lock(v1::Operation::LOCK, "l", shares.locks * 2 / 10).set_shared(true);
  // Most clients want one permit of such a lock. A few ask for shared mode, in which nobody holds a permit.
  add_lock(v1::Operation::LOCK, "s", shares.locks * 2 / 10);
  add_lock(v1::Operation::LOCK, "s", shares.locks / 50).set_shared(true);
}

// Applies the settings for locks to all workloads of the plan, including those that its profile has added.
void ApplyLockSettings(const WorkloadSettings& work, v1::Plan& plan) {
  for (v1::Workload& workload : *plan.mutable_workload()) {
    if (workload.prefix() == "s") workload.set_permits(work.permits);
    const bool locks = workload.kind() == v1::Operation::LOCK || workload.kind() == v1::Operation::TRY_LOCK;
    workload.set_again(locks && work.locks_again);
    if (workload.kind() == v1::Operation::LOCK) workload.set_patience_ns(work.patience_max);
  }
}

void AddNameWorkloads(const Settings& settings, const OperationShares& shares, v1::Plan& plan) {
  const uint64_t names = shares.names;
  AddWorkload(settings, plan, v1::Operation::EPHEMERAL, "e", names * 3 / 10).set_hold_ns(settings.work.hold_max);
  AddWorkload(settings, plan, v1::Operation::REMOVE, "f", names * 2 / 10);
  AddWorkload(settings, plan, v1::Operation::LIST, "", names / 10);
  AddWorkload(settings, plan, v1::Operation::CLOSE, "f", names * 2 / 10);
  AddWorkload(settings, plan, v1::Operation::REMOVE, "l", names / 10);
  AddWorkload(settings, plan, v1::Operation::END_SESSION, "", names / 10);
  // ACLs change rarely, because an operation that is denied tests little else.
  AddWorkload(settings, plan, v1::Operation::MAKE_DIRECTORY, "acl", names / 50);
  AddWorkload(settings, plan, v1::Operation::GRANT, "acl/a", names / 20);
  AddWorkload(settings, plan, v1::Operation::SET_ACL, "f", names / 20);
  // A few watches are enough, because a watch stays, and each of its events causes a call.
  AddWorkload(settings, plan, v1::Operation::WATCH, "f", names / 10);
  AddWorkload(settings, plan, v1::Operation::WATCH, "", names / 20);
  AddWorkload(settings, plan, v1::Operation::WATCH, "l", names / 20);
}

// Adds stale reads, leaked handles and counters, each to some seeds only.
void AddOptionalWorkloads(const Settings& settings, const OperationShares& shares, v1::Plan& plan) {
  const bool has_stale_reads = !Dice(plan.seed(), Stream::kStale, 0).Hit(500'000);
  if (has_stale_reads) {
    AddWorkload(settings, plan, v1::Operation::GET, "f", shares.files / 20).set_stale(true);
    AddWorkload(settings, plan, v1::Operation::LIST, "", shares.names / 20).set_stale(true);
  }
  if (settings.work.leaks_ppm > 0) AddWorkload(settings, plan, v1::Operation::LEAK, "f", settings.work.leaks_ppm);
  const bool has_counters = !Dice(plan.seed(), Stream::kCounters, 0).Hit(500'000);
  if (has_counters) {
    AddWorkload(settings, plan, v1::Operation::ADD, "n", shares.writes / 6);
    AddWorkload(settings, plan, v1::Operation::GET, "n", shares.files / 20);
    AddWorkload(settings, plan, v1::Operation::REMOVE, "n", shares.names / 20);
  }
}

// Clients try changes that they may not make, and write through the handles with which they watch.
void AddRightsWorkloads(const Settings& settings, v1::Plan& plan) {
  const uint64_t ppm = settings.work.rights_ppm;
  AddWorkload(settings, plan, v1::Operation::BATCH, "f", ppm).set_forbidden(true);
  v1::Workload& acl_changes = AddWorkload(settings, plan, v1::Operation::SET_ACL, "f", ppm);
  acl_changes.set_who_may(true);
  acl_changes.set_hold_ns(settings.work.hold_max);
  AddWorkload(settings, plan, v1::Operation::WATCH, "f", ppm).set_through_watch(true);
  AddWorkload(settings, plan, v1::Operation::SET, "f", 2 * ppm).set_through_watch(true);
}

void AddChangesByPath(const Settings& settings, v1::Plan& plan) {
  AddWorkload(settings, plan, v1::Operation::SET, "f", 40'000).set_at_path(true);
  AddWorkload(settings, plan, v1::Operation::COMPARE_AND_SET, "f", 10'000).set_at_path(true);
  AddWorkload(settings, plan, v1::Operation::ADD, "n", 20'000).set_at_path(true);
  AddWorkload(settings, plan, v1::Operation::REMOVE, "f", 5'000).set_at_path(true);
  AddWorkload(settings, plan, v1::Operation::REMOVE, "l", 5'000).set_at_path(true);
}

void AddReadsByPath(const Settings& settings, v1::Plan& plan) {
  AddWorkload(settings, plan, v1::Operation::GET, "f", 120'000).set_at_path(true);
  AddWorkload(settings, plan, v1::Operation::GET, "e", 10'000).set_at_path(true);
  AddWorkload(settings, plan, v1::Operation::STAT, "l", 20'000).set_at_path(true);
  AddWorkload(settings, plan, v1::Operation::LIST, "", 10'000).set_at_path(true);
  AddWorkload(settings, plan, v1::Operation::LIST_LOCKS, "", 5'000);
}

// Clients observe ephemeral files and locks, and remove files that have not changed since they saw them.
void AddObserverWorkloads(const Settings& settings, v1::Plan& plan) {
  AddWorkload(settings, plan, v1::Operation::WATCH, "e", 40'000).set_observe(true);
  AddWorkload(settings, plan, v1::Operation::WATCH, "l", 5'000).set_observe(true);
  AddWorkload(settings, plan, v1::Operation::REMOVE, "f", 5'000).set_if_seen(true);
  v1::Workload& removal_by_path = AddWorkload(settings, plan, v1::Operation::REMOVE, "f", 5'000);
  removal_by_path.set_if_seen(true);
  removal_by_path.set_at_path(true);
}

// ACL names and ACL files change often, so that cached reads meet such changes.
void AddFrequentAclChanges(const Settings& settings, v1::Plan& plan) {
  AddWorkload(settings, plan, v1::Operation::MAKE_DIRECTORY, "acl", 10'000);
  AddWorkload(settings, plan, v1::Operation::GRANT, "acl/a", 40'000);
  AddWorkload(settings, plan, v1::Operation::SET_ACL, "f", 20'000);
  AddWorkload(settings, plan, v1::Operation::SET_ACL, "l", 8'000);
}

}  // namespace

v1::Workload& AddWorkload(const Settings& settings, v1::Plan& plan, v1::Operation::Kind kind, const char* prefix, uint64_t ppm) {
  v1::Workload& workload = *plan.add_workload();
  workload.set_kind(kind);
  workload.set_clients(plan.clients());
  const uint64_t operations = std::max<uint64_t>(1, settings.work.operations * ppm / 1'000'000);
  const uint64_t interval_per_client = static_cast<uint64_t>(plan.duration_ns()) * plan.clients() / operations;
  workload.set_every_ns(std::clamp<int64_t>(static_cast<int64_t>(interval_per_client), kMillisecond, kTimeMax));
  workload.set_paths(settings.work.paths);
  workload.set_prefix(prefix);
  return workload;
}

// These workloads together make about `settings.work.operations` operations in the plan's duration.
void AddWorkloads(const Settings& settings, v1::Plan& plan) {
  if (!NeedsDrawnWorkloads(settings, plan)) return;
  const OperationShares shares = OperationSharesOf(settings.work);
  AddFileWorkloads(settings, shares, plan);
  AddLockWorkloads(settings, shares, plan);
  ApplyLockSettings(settings.work, plan);
  if (shares.names == 0) return;
  AddNameWorkloads(settings, shares, plan);
  AddOptionalWorkloads(settings, shares, plan);
}

void AddRareWorkloads(const Settings& settings, v1::Plan& plan) {
  if (!NeedsDrawnWorkloads(settings, plan)) return;
  if (settings.work.rights_ppm > 0) AddRightsWorkloads(settings, plan);
  if (Dice(plan.seed(), Stream::kAtPaths, 0).Hit(500'000)) AddChangesByPath(settings, plan);
  if (settings.work.principals == 0) return;
  plan.set_principals(settings.work.principals);
  // For a TAKE_OVER, the drawn number of a path selects the client whose session is taken over.
  AddWorkload(settings, plan, v1::Operation::TAKE_OVER, "", 20'000).set_paths(plan.clients());
}

void AddLibraryWorkloads(const Settings& settings, v1::Plan& plan) {
  if (!NeedsDrawnWorkloads(settings, plan)) return;
  Dice dice(plan.seed(), Stream::kLibrary, 0);
  if (dice.Hit(500'000)) AddReadsByPath(settings, plan);
  if (dice.Hit(400'000)) AddObserverWorkloads(settings, plan);
  // In a cell with named operators, /acl is closed to other clients. The default swarm makes these attempts all the same.
  const bool may_change_acls = plan.operators() == 0 || settings.mixed;
  if (dice.Hit(settings.proxies ? 800'000 : 200'000) && may_change_acls) AddFrequentAclChanges(settings, plan);
}

// Lets one workload in eight fail during a jeopardy instead of waiting for its end. Stale reads use no session, so they are left
// out. Each workload has a draw of its own.
void HurrySome(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kNoWait, 0);
  for (v1::Workload& workload : *plan.mutable_workload()) {
    const bool hurries = dice.Hit(125'000);
    workload.set_no_wait(hurries && !workload.stale());
  }
}

void LockSomeByPath(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kAtPaths, 1);
  const auto draw = [&dice](auto& load) {
    if (load.kind() == v1::Operation::LOCK || load.kind() == v1::Operation::TRY_LOCK) load.set_at_path(dice.Hit(333'000));
  };
  std::ranges::for_each(*plan.mutable_workload(), draw);
  std::ranges::for_each(*plan.mutable_operation(), draw);
}

void AskService(const PlanOptions& options, v1::Plan& plan) {
  plan.clear_operation();
  plan.clear_workload();
  plan.set_other_cells(options.service_cells - 1);
  plan.set_needs_service(true);
  plan.set_service_steps(true);
  plan.set_shuffled_backlogs(true);
  v1::Workload& requests = *plan.add_workload();
  requests.set_kind(v1::Operation::ASK);
  requests.set_clients(options.service_asked == 0 ? plan.clients() : options.service_asked);
  requests.set_every_ns(requests.clients() * options.service_every);
  requests.set_prefix("ask");
}

}  // namespace bramah::sim
