// Draws what the applications of a plan's clients do.
#include <algorithm>

#include "sim/plan/settings.h"

namespace bramah::sim {

v1::Workload& AddWorkload(const Settings& settings, v1::Plan& plan, v1::Operation::Kind kind, const char* prefix, uint64_t ppm) {
  constexpr Duration kEveryMax = 86'400 * kSecond;
  v1::Workload& workload = *plan.add_workload();
  workload.set_kind(kind);
  workload.set_clients(plan.clients());
  const uint64_t count = std::max<uint64_t>(1, settings.work.operations * ppm / 1'000'000);
  const uint64_t every = static_cast<uint64_t>(plan.duration_ns()) * plan.clients() / count;
  workload.set_every_ns(std::clamp<int64_t>(static_cast<int64_t>(every), kMillisecond, kEveryMax));
  workload.set_paths(settings.work.paths);
  workload.set_prefix(prefix);
  return workload;
}

// A workload of each kind, so that all operations together come to `settings.work.operations` in the plan's duration.
void AddWorkloads(const Settings& settings, v1::Plan& plan) {
  if (plan.clients() == 0 || settings.work.operations == 0) return;
  const auto add = [&](v1::Operation::Kind kind, const char* prefix, uint64_t ppm) -> v1::Workload& {
    return AddWorkload(settings, plan, kind, prefix, ppm);
  };
  const uint64_t locks = settings.work.locks_ppm;
  const uint64_t names = uint64_t{settings.work.names_ppm} * (1'000'000 - locks) / 1'000'000;
  const uint64_t files = 1'000'000 - locks - names;
  const uint64_t writes = files * settings.work.writes_ppm / 1'000'000;
  add(v1::Operation::GET, "f", (files - writes) * 8 / 10);
  add(v1::Operation::GET, "f", (files - writes) / 10).set_with_stat(true);
  add(v1::Operation::STAT, "f", (files - writes) / 10);
  add(v1::Operation::SET, "f", writes * 2 / 3).set_bytes(settings.work.bytes);
  add(v1::Operation::COMPARE_AND_SET, "f", writes / 3).set_bytes(settings.work.bytes);
  add(v1::Operation::BATCH, "f", writes / 6);
  const auto add_lock = [&](v1::Operation::Kind kind, uint64_t ppm) -> v1::Workload& {
    v1::Workload& workload = add(kind, "l", ppm);
    workload.set_hold_ns(settings.work.hold_max);
    workload.set_lock_delay_ns(settings.work.lock_delay_max);
    workload.set_fenced(true);
    return workload;
  };
  add_lock(v1::Operation::LOCK, locks * 4 / 10);
  add_lock(v1::Operation::TRY_LOCK, locks * 2 / 10);
  add(v1::Operation::STAT, "l", locks * 2 / 10);
  add_lock(v1::Operation::LOCK, locks * 2 / 10).set_shared(true);
  // Locks with several permits are used by who wants one of them, and now and then by who wants none to be out.
  add_lock(v1::Operation::LOCK, locks * 2 / 10).set_prefix("s");
  add_lock(v1::Operation::LOCK, locks / 50).set_prefix("s");
  plan.mutable_workload(plan.workload_size() - 1)->set_shared(true);
  for (v1::Workload& workload : *plan.mutable_workload()) {
    if (workload.prefix() == "s") workload.set_permits(settings.work.permits);
    const bool lock = workload.kind() == v1::Operation::LOCK || workload.kind() == v1::Operation::TRY_LOCK;
    workload.set_again(lock && settings.work.locks_again);
    if (workload.kind() == v1::Operation::LOCK) workload.set_patience_ns(settings.work.patience_max);
  }
  if (names == 0) return;
  add(v1::Operation::EPHEMERAL, "e", names * 3 / 10).set_hold_ns(settings.work.hold_max);
  add(v1::Operation::REMOVE, "f", names * 2 / 10);
  add(v1::Operation::LIST, "", names / 10);
  add(v1::Operation::CLOSE, "f", names * 2 / 10);
  add(v1::Operation::REMOVE, "l", names / 10);
  add(v1::Operation::END_SESSION, "", names / 10);
  // Some ACLs and some names, not many: what is denied is not done.
  add(v1::Operation::MAKE_DIRECTORY, "acl", names / 50);
  add(v1::Operation::GRANT, "acl/a", names / 20);
  add(v1::Operation::SET_ACL, "f", names / 20);
  // A watch stays, so a few are enough; every event of it makes a call.
  add(v1::Operation::WATCH, "f", names / 10);
  add(v1::Operation::WATCH, "", names / 20);
  add(v1::Operation::WATCH, "l", names / 20);
  // Last, so that the other operations of a seed do not depend on it.
  if (!Chance(Draw(plan.seed(), Stream::kStale, 0, 0), 500'000)) {
    add(v1::Operation::GET, "f", files / 20).set_stale(true);
    add(v1::Operation::LIST, "", names / 20).set_stale(true);
  }
  if (settings.work.leaks_ppm > 0) add(v1::Operation::LEAK, "f", settings.work.leaks_ppm);
  if (Chance(Draw(plan.seed(), Stream::kCounters, 0, 0), 500'000)) return;
  add(v1::Operation::ADD, "n", writes / 6);
  add(v1::Operation::GET, "n", files / 20);
  add(v1::Operation::REMOVE, "n", names / 20);
}

// Behind the others, which they leave as they are.
void AddRareWorkloads(const Settings& settings, v1::Plan& plan) {
  if (plan.clients() == 0 || settings.work.operations == 0) return;
  const uint64_t ppm = settings.work.rights_ppm;
  if (ppm > 0) {
    AddWorkload(settings, plan, v1::Operation::BATCH, "f", ppm).set_forbidden(true);
    v1::Workload& names = AddWorkload(settings, plan, v1::Operation::SET_ACL, "f", ppm);
    names.set_who_may(true);
    names.set_hold_ns(settings.work.hold_max);
    AddWorkload(settings, plan, v1::Operation::WATCH, "f", ppm).set_through_watch(true);
    AddWorkload(settings, plan, v1::Operation::SET, "f", 2 * ppm).set_through_watch(true);
  }
  if (Chance(Draw(plan.seed(), Stream::kAtPaths, 0, 0), 500'000)) {
    AddWorkload(settings, plan, v1::Operation::SET, "f", 40'000).set_at_path(true);
    AddWorkload(settings, plan, v1::Operation::COMPARE_AND_SET, "f", 10'000).set_at_path(true);
    AddWorkload(settings, plan, v1::Operation::ADD, "n", 20'000).set_at_path(true);
    AddWorkload(settings, plan, v1::Operation::REMOVE, "f", 5'000).set_at_path(true);
    AddWorkload(settings, plan, v1::Operation::REMOVE, "l", 5'000).set_at_path(true);
  }
  if (settings.work.principals == 0) return;
  plan.set_principals(settings.work.principals);
  AddWorkload(settings, plan, v1::Operation::TAKE_OVER, "", 20'000).set_paths(plan.clients());
}

// Reads by path meet changes of contents, of ACL names and of ACL files; observers meet ephemeral files and locks.
void AddLibraryWorkloads(const Settings& settings, v1::Plan& plan) {
  if (plan.clients() == 0 || settings.work.operations == 0) return;
  Dice dice(plan.seed(), Stream::kLibrary, 0);
  const auto add = [&](v1::Operation::Kind kind, const char* prefix, uint64_t ppm) -> v1::Workload& {
    return AddWorkload(settings, plan, kind, prefix, ppm);
  };
  if (dice.Hit(500'000)) {
    add(v1::Operation::GET, "f", 120'000).set_at_path(true);
    add(v1::Operation::GET, "e", 10'000).set_at_path(true);
    add(v1::Operation::STAT, "l", 20'000).set_at_path(true);
    add(v1::Operation::LIST, "", 10'000).set_at_path(true);
    add(v1::Operation::LIST_LOCKS, "", 5'000);
  }
  if (dice.Hit(400'000)) {
    add(v1::Operation::WATCH, "e", 40'000).set_observe(true);
    add(v1::Operation::WATCH, "l", 5'000).set_observe(true);
    add(v1::Operation::REMOVE, "f", 5'000).set_if_seen(true);
    v1::Workload& removal = add(v1::Operation::REMOVE, "f", 5'000);
    removal.set_if_seen(true);
    removal.set_at_path(true);
  }
  const bool acls = dice.Hit(settings.proxies ? 800'000 : 200'000);
  if (!acls || (plan.operators() > 0 && !settings.mixed)) return;  // their cell has an /acl that is closed
  add(v1::Operation::MAKE_DIRECTORY, "acl", 10'000);
  add(v1::Operation::GRANT, "acl/a", 40'000);
  add(v1::Operation::SET_ACL, "f", 20'000);
  add(v1::Operation::SET_ACL, "l", 3'000);
}

// Some kinds of operations would rather fail than wait out a jeopardy; their draw moves no other.
void HurrySome(v1::Plan& plan) {
  for (int i = 0; i < plan.workload_size(); ++i) {
    v1::Workload& workload = *plan.mutable_workload(i);
    const bool hurry = Chance(Draw(plan.seed(), Stream::kNoWait, 0, static_cast<uint64_t>(i)), 125'000);
    workload.set_no_wait(hurry && !workload.stale());
  }
}

void AskService(const PlanOptions& options, v1::Plan& plan) {
  plan.clear_operation();
  plan.clear_workload();
  plan.set_other_cells(options.service_cells - 1);
  v1::Workload& asked = *plan.add_workload();
  asked.set_kind(v1::Operation::ASK);
  asked.set_clients(options.service_asked == 0 ? plan.clients() : options.service_asked);
  asked.set_every_ns(asked.clients() * options.service_every);
  asked.set_prefix("ask");
}

}  // namespace bramah::sim
