// Stories in which sessions wait, and some of their clients die [L13]. Each has at most three faults.
#include <algorithm>
#include <string>

#include "sim/plan/plan.h"
#include "sim/plan/profile_parts.h"
#include "sim/plan/settings.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

std::string NameOfClient(int64_t number) { return "c" + std::to_string(number); }

// The master or all replicas run in slices, and a client dies meanwhile.
void ThrottleMaster(Dice& dice, Time at, Time end, v1::Plan& plan) {
  const Duration election = ElectionMinOf(plan);
  const Duration stall = dice.In(election / 2, FoundersOf(plan) == 1 ? 20 * election : election);
  const char* const struck = dice.Hit(600'000) ? "r*" : "master";
  AddTimedFault(plan, v1::Fault::THROTTLE, struck, at, end - at).set_amount(static_cast<uint64_t>(stall));
  const std::string victim = NameOfClient(dice.In(1, std::min(plan.clients(), 2U)));  // It uses both ports, if any does.
  const Duration down = dice.In(kMillisecond, end - at);
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, victim, at + dice.In(0, kSecond), down);
}

// A proxy stalls while clients die, or while it presents its sessions to a new master from afar.
void StallProxy(Dice& dice, Time at, Time end, v1::Plan& plan) {
  const Duration lease = TimingOf(plan).lease;
  if (dice.Hit(400'000)) {
    const Duration pause = dice.Hit(700'000) ? dice.In(lease / 4, lease * 3 / 4) : end - at;
    if (dice.Hit(600'000)) {  // Short stalls leave it connected to the master.
      AddTimedFault(plan, v1::Fault::THROTTLE, "c1", at, end - at).set_amount(static_cast<uint64_t>(lease / 10));
    } else {
      AddTimedFault(plan, v1::Fault::PAUSE, "c1", at, pause);
    }
    v1::Fault& deaths = AddTimedFault(plan, v1::Fault::CRASH_PROCESS, NameOfClient(plan.clients()), at, end - at);
    for (uint32_t client = 2; client < plan.clients(); client += 2) deaths.add_process(NameOfClient(client));
    // Otherwise a client that starts before its proxy serves would stay with the replicas.
    v1::Fault& cut = AddTimedFault(plan, v1::Fault::CUT, "", 0, at);
    for (uint32_t client = std::min(plan.proxies() + 1, plan.clients()); client <= plan.clients(); ++client)
      cut.add_from(NameOfClient(client));
    cut.add_to("r*");
    return;
  }
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, "master", at, lease / 4).add_process(NameOfClient(plan.clients()));
  v1::Fault& slow = AddTimedFault(plan, v1::Fault::SLOW_LINK, "", at, end - at);
  slow.add_from("c1");
  slow.add_to("r*");
  slow.set_amount(static_cast<uint64_t>(dice.In(lease / 64, lease / 12)));
  v1::Trigger& on = *AddTimedFault(plan, v1::Fault::PAUSE, "", 0, dice.In(lease / 4, lease * 3 / 4)).mutable_on();
  on.set_event("ProxyServing");
  on.set_since_ns(at);
  on.set_ordinal(1);
  on.set_after_ns(dice.In(0, lease / 4));
}

// Up to three ZooKeeper clients reach only one replica, which starts too late to lead. It freezes while their responses fill its
// link, so they are dead to the cell. c1 goes on changing what they watch.
void FreezeFollower(Dice& dice, Time at, Time end, v1::Plan& plan) {
  const auto window = static_cast<uint32_t>(dice.LogIn(128, 1'024));
  if (plan.knobs().zk_window_bytes() == 0) plan.mutable_knobs()->set_zk_window_bytes(window);
  const std::string relay = EndpointOf(static_cast<uint32_t>(dice.In(1, FoundersOf(plan))));
  const auto add = [&plan](v1::Operation::Kind kind, uint32_t client, const char* path, Time when) {
    v1::Operation& operation = *plan.add_operation();
    operation.set_kind(kind);
    operation.set_client(NameOfClient(client));
    operation.set_path(path);
    operation.set_at_ns(when);
  };
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, relay, 0, 4 * ElectionMinOf(plan));
  v1::Fault& cut = AddTimedFault(plan, v1::Fault::CUT, "", 0, end);
  for (uint32_t id = 1; id <= plan.replicas(); ++id) {
    if (EndpointOf(id) != relay) cut.add_to(EndpointOf(id));
  }
  for (uint32_t client = 2; client <= std::min(plan.clients(), 4U); ++client) {
    cut.add_from(NameOfClient(client));
    for (const Time when : {at / 16, at / 2, at * 3 / 4}) add(v1::Operation::ZK_WATCH, client, "/frozen", when);
    add(v1::Operation::ZK_BURST, client, "/burst", at);
  }
  for (Time when = at; when < end; when += ZkTimeoutOf(plan) / 10) add(v1::Operation::ZK_WRITE, 1, "/frozen", when);
  v1::Trigger& on = *AddTimedFault(plan, v1::Fault::PAUSE, relay, 0, end - at).mutable_on();
  on.set_probe("kZkLinkFull");
  on.set_since_ns(at);
  on.set_ordinal(static_cast<uint32_t>(dice.In(1, 12)));
}

}  // namespace

void AddExpiryStory(bool quiet, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kExpiry, 0);
  const Duration bound = dice.LogIn(50 * kMillisecond, kSecond);
  if (dice.Hit(300'000)) plan.mutable_knobs()->set_credit_max_ns(bound);
  const bool freezes = dice.Hit(850'000) && plan.knobs().zk_timeout_ns() > 0 && plan.clients() >= 3 && FoundersOf(plan) >= 3 &&
                       !plan.balancer() && LimitsOf(plan).clients_max + LimitsOf(plan).sessions_max == 0;
  const bool stalls = dice.Hit(350'000) && plan.proxies() > 0;
  if (!dice.Hit(200'000) && !freezes && !stalls) return;
  // A dial over a cut link takes half a second.
  const Time at = 8 * ElectionMinOf(plan) + (freezes ? plan.replicas() * kSecond * 3 / 4 : dice.In(kSecond, 2 * kSecond));
  const Time end = at + 2 * kSecond + std::max(freezes ? 0 : TimingOf(plan).lease, plan.knobs().zk_timeout_ns()) * 3 / 2;
  // A paused process could not notice that its clock is slewed, and a client that is cut off might hear only another cell.
  const auto conflicts = [&](const v1::Fault& fault) {
    return fault.kind() == v1::Fault::STRANGER || (IsOfOperator(fault.kind()) && (quiet || fault.at_ns() < end));
  };
  if (plan.clock_watch() || plan.clients() == 0 || end > plan.duration_ns() || std::ranges::any_of(plan.fault(), conflicts))
    return;
  if (quiet) plan.clear_fault();
  PutOffFaults(end, plan);
  if (dice.Hit(500'000)) plan.mutable_knobs()->set_credit_max_ns(bound);
  (freezes ? FreezeFollower : stalls ? StallProxy : ThrottleMaster)(dice, at, end, plan);
}

}  // namespace bramah::sim
