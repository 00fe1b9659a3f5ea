// The watcher of a drawn plan, which replaces dead members.
#include <algorithm>
#include <string>

#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

constexpr uint32_t kWatchedSpares = 4;

bool LeavesMembersAlone(const Settings& settings, const v1::Plan& plan) {
  const auto changes = [](const v1::Operation& operation) { return operation.kind() == v1::Operation::CHANGE_MEMBERS; };
  const bool durability_fits = plan.knobs().durability() == v1::Knobs::ALWAYS || settings.durability_is_fixed;
  return (settings.admin.story == Story::kNone || plan.pods()) && settings.network.stranger_every == 0 &&
         settings.admin.members_change_every == 0 && durability_fits &&
         (plan.pods() || std::none_of(plan.operation().begin(), plan.operation().end(), changes));
}

// Members and spares are away for about the time after which they count as dead.
void AddAbsences(Dice& dice, int64_t most, v1::Plan& plan) {
  const Duration dead_for = plan.knobs().dead_for_ns();
  for (int64_t left = dice.In(2, most); left > 0; --left) {
    const std::string replica = EndpointOf(static_cast<uint32_t>(dice.In(1, plan.replicas())));
    const Time at = dice.In(0, plan.duration_ns());
    const Duration length = dice.In(dead_for / 2, 3 * dead_for);
    if (dice.Hit(500'000)) {
      AddTimedFault(plan, v1::Fault::CRASH_MACHINE, replica, at, length);
    } else {
      AddLinkFault(plan, v1::Fault::CUT, replica, "r*", at, length);
    }
  }
}

// For long enough that it is replaced in spite of other faults.
void AddDeadMember(Dice& dice, v1::Plan& plan) {
  const std::string member = EndpointOf(static_cast<uint32_t>(dice.In(1, plan.founders())));
  const Time at = dice.In(plan.duration_ns() / 8, plan.duration_ns() / 2);
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, member, at, dice.In(4, 16) * plan.knobs().dead_for_ns());
}

// The first spare answers the watcher but not the cell, and a watcher's order is slow to arrive.
void AddHindrances(Dice& dice, v1::Plan& plan) {
  if (dice.Hit(300'000)) AddLinkFault(plan, v1::Fault::CUT, EndpointOf(plan.founders() + 1), "r*", 0, plan.duration_ns());
  const auto delay = static_cast<uint64_t>(std::min(plan.knobs().dead_for_ns() / 8, plan.knobs().lease_ns() / 32));
  if (dice.Hit(300'000)) AddLinkFault(plan, v1::Fault::SLOW_LINK, "c1", "r*", 0, plan.duration_ns()).set_amount(delay);
}

// A member comes back while the news of its death is on its way to the watcher.
void AddLateReturn(Dice& dice, uint32_t listed, v1::Plan& plan) {
  const Duration away = plan.knobs().dead_for_ns() + 2 * ElectionMinOf(plan);
  const Time back = dice.In(8, 16) * ElectionMinOf(plan) + away;
  const Duration delay = ElectionMinOf(plan) / 2;
  if (back >= plan.duration_ns()) return;
  AddLinkFault(plan, v1::Fault::CUT, kFollower, "r*", back - away, away);
  AddLinkFault(plan, v1::Fault::SLOW_LINK, "c1", "r*", back - 2 * delay, 4 * delay).set_amount(static_cast<uint64_t>(delay));
  auto& operations = *plan.mutable_operation();
  const auto looks_sooner = [&](const v1::Operation& other) {
    return other.kind() == v1::Operation::REPLACE && other.at_ns() > back - 4 * delay && other.at_ns() < back;
  };
  operations.erase(std::remove_if(operations.begin(), operations.end(), looks_sooner), operations.end());
  v1::Operation& look = *plan.add_operation();
  look.set_kind(v1::Operation::REPLACE);
  look.set_client("c1");
  look.set_at_ns(back - delay - dice.In(0, delay / 4));
  for (uint32_t id = 1; id <= listed; ++id) look.add_listed(id);
}

}  // namespace

// A member counts as dead only in a long reign, so half of the seeds have no other faults.
void Replacing(Dice& dice, Settings& settings, v1::Plan& plan) {
  if (dice.Hit(500'000)) {
    settings = Quiet(settings);
    Lan(*plan.mutable_network());
  }
  settings.admin.replaces = true;
  settings.network.stranger_every = settings.admin.members_change_every = 0;
}

void AddReplacements(const Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kReplacement, 0);
  if (!(dice.Hit(200'000) || settings.admin.replaces) || FoundersOf(plan) < 3 || settings.admin.members_stay) return;
  // A stranger without a cell might take the place of a spare.
  if (settings.mixed ? settings.network.stranger_every > 0 : !LeavesMembersAlone(settings, plan)) return;
  const uint32_t reserved = settings.admin.story >= Story::kRestore ? settings.admin.spares : 0;  // for restores
  plan.set_founders(FoundersOf(plan));
  if (reserved == 0) plan.set_replicas(std::max(plan.replicas(), plan.founders() + kWatchedSpares));
  const Duration longest = std::min(8 * kSecond, settings.mixed ? plan.duration_ns() / 16 : kTimeMax);
  const Duration dead_for = dice.LogIn(4 * ElectionMinOf(plan), std::max(4 * ElectionMinOf(plan), longest));
  plan.mutable_knobs()->set_dead_for_ns(dead_for);
  AddAbsences(dice, settings.mixed && !settings.admin.replaces ? 3 : 10, plan);
  if (settings.mixed) AddDeadMember(dice, plan);
  AddHindrances(dice, plan);
  const Duration every = std::max<Duration>(dice.LogIn(dead_for / 8, dead_for), plan.duration_ns() / 200);
  const int64_t watchers = dice.In(1, std::min(2U, plan.operators() > 0 ? plan.operators() : plan.clients()));
  for (Time at = every; at < plan.duration_ns(); at += dice.In(every / 2, every * 3 / 2)) {
    v1::Operation& look = *plan.add_operation();
    look.set_kind(v1::Operation::REPLACE);
    look.set_client("c" + std::to_string(dice.In(1, watchers)));
    look.set_at_ns(at);
    const bool fails = dice.Hit(300'000);
    for (uint32_t id = 1; id <= plan.replicas() - reserved && !fails; ++id) {
      if (dice.Hit(800'000)) look.add_listed(id);
    }
  }
  if (dice.Hit(500'000)) AddLateReturn(dice, plan.replicas() - reserved, plan);
}

}  // namespace bramah::sim
