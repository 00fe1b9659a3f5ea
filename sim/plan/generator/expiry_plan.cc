// Generates stories in which KeepAlives wait, because a master, a follower or a proxy stalls. The master then postpones the
// expiry of the sessions that the wait can have delayed, but only up to a bound [L13]. Some clients die or are cut off during the
// wait, so that a run also shows whether their sessions end in time.
//
// Each story has at most three faults, so it fits into a quiet plan.
#include <algorithm>
#include <optional>
#include <string>

#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

enum class ExpiryStory : uint8_t { kThrottledMaster, kStalledProxy, kFrozenFollower };

std::string NameOfClient(int64_t number) { return "c" + std::to_string(number); }

// From `at` to `end`, the master or all replicas run in slices, as under a container's CPU limit. A client dies meanwhile.
void ThrottleMaster(Dice& dice, Time at, Time end, v1::Plan& plan) {
  const Duration election = ElectionMinOf(plan);
  const Duration stall = dice.In(election / 2, FoundersOf(plan) == 1 ? 20 * election : election);
  const char* const throttled = dice.Hit(600'000) ? "r*" : "master";
  AddTimedFault(plan, v1::Fault::THROTTLE, throttled, at, end - at).set_amount(static_cast<uint64_t>(stall));
  // If the plan has ZooKeeper clients, c1 and c2 are among them, so the victim has both kinds of session.
  const std::string victim = NameOfClient(dice.In(1, std::min(plan.clients(), 2U)));
  const Duration down = dice.In(kMillisecond, end - at);
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, victim, at + dice.In(0, kSecond), down);
}

// The proxy at c1 stalls at `at`. The last client and those with even numbers die at the same time.
void StallProxyWhileClientsDie(Dice& dice, Time at, Time end, v1::Plan& plan) {
  const Duration lease = TimingOf(plan).lease;
  const Duration pause = dice.Hit(700'000) ? dice.In(lease / 4, lease * 3 / 4) : end - at;
  if (dice.Hit(600'000)) {
    // Short stalls leave the proxy connected to the master.
    AddTimedFault(plan, v1::Fault::THROTTLE, "c1", at, end - at).set_amount(static_cast<uint64_t>(lease / 10));
  } else {
    AddTimedFault(plan, v1::Fault::PAUSE, "c1", at, pause);
  }
  v1::Fault& deaths = AddTimedFault(plan, v1::Fault::CRASH_PROCESS, NameOfClient(plan.clients()), at, end - at);
  for (uint32_t client = 2; client < plan.clients(); client += 2) deaths.add_process(NameOfClient(client));

  // Until then the clients cannot reach the replicas. A client that starts before its proxy serves would otherwise stay with
  // them.
  v1::Fault& cut = AddTimedFault(plan, v1::Fault::CUT, "", 0, at);
  const uint32_t first_cut_off = std::min(plan.proxies() + 1, plan.clients());
  for (uint32_t client = first_cut_off; client <= plan.clients(); ++client) cut.add_from(NameOfClient(client));
  cut.add_to("r*");
}

// The master and the last client crash at `at`. The proxy at c1 presents its sessions to the next master over a slow link, and
// the first proxy that serves again pauses soon afterwards.
void StallProxyAfterFailover(Dice& dice, Time at, Time end, v1::Plan& plan) {
  const Duration lease = TimingOf(plan).lease;
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, kMaster, at, lease / 4).add_process(NameOfClient(plan.clients()));
  v1::Fault& slow = AddLinkFault(plan, v1::Fault::SLOW_LINK, "c1", "r*", at, end - at);
  slow.set_amount(static_cast<uint64_t>(dice.In(lease / 64, lease / 12)));
  v1::Fault& pause = AddTriggeredFault(plan, v1::Fault::PAUSE, "", dice.In(lease / 4, lease * 3 / 4));
  v1::Trigger& on = *pause.mutable_on();
  on.set_event("ProxyServing");
  on.set_since_ns(at);
  on.set_ordinal(1);
  on.set_after_ns(dice.In(0, lease / 4));
}

void StallProxy(Dice& dice, Time at, Time end, v1::Plan& plan) {
  if (dice.Hit(400'000)) {
    StallProxyWhileClientsDie(dice, at, end, plan);
  } else {
    StallProxyAfterFailover(dice, at, end, plan);
  }
}

// The ZooKeeper clients c2 to c4 can reach only one follower, which relays their requests to the master. That follower pauses
// while the responses to their bursts of reads fill its link, so the clients are dead to the cell. c1 goes on changing the znode
// that they watch.
void FreezeFollower(Dice& dice, Time at, Time end, v1::Plan& plan) {
  const auto window = static_cast<uint32_t>(dice.LogIn(128, 1'024));
  if (plan.knobs().zk_window_bytes() == 0) plan.mutable_knobs()->set_zk_window_bytes(window);
  const std::string follower = EndpointOf(static_cast<uint32_t>(dice.In(1, FoundersOf(plan))));
  const auto add_operation = [&plan](v1::Operation::Kind kind, uint32_t client, const char* path, Time when) {
    v1::Operation& operation = *plan.add_operation();
    operation.set_kind(kind);
    operation.set_client(NameOfClient(client));
    operation.set_path(path);
    operation.set_at_ns(when);
  };
  // The replica starts too late to become the first leader.
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, follower, 0, 4 * ElectionMinOf(plan));
  v1::Fault& cut = AddTimedFault(plan, v1::Fault::CUT, "", 0, end);
  for (uint32_t id = 1; id <= plan.replicas(); ++id) {
    if (EndpointOf(id) != follower) cut.add_to(EndpointOf(id));
  }
  for (uint32_t client = 2; client <= std::min(plan.clients(), 4U); ++client) {
    cut.add_from(NameOfClient(client));
    for (const Time when : {at / 16, at / 2, at * 3 / 4}) add_operation(v1::Operation::ZK_WATCH, client, "/frozen", when);
    add_operation(v1::Operation::ZK_BURST, client, "/burst", at);
  }
  for (Time when = at; when < end; when += ZkTimeoutOf(plan) / 10) add_operation(v1::Operation::ZK_WRITE, 1, "/frozen", when);
  v1::Trigger& on = *AddTriggeredFault(plan, v1::Fault::PAUSE, follower, end - at).mutable_on();
  on.set_probe("kZkLinkFull");
  on.set_since_ns(at);
  on.set_ordinal(static_cast<uint32_t>(dice.In(1, 12)));
}

// FreezeFollower needs ZooKeeper clients that dial the replicas directly, and that no limit turns away.
bool CanFreezeFollower(const v1::Plan& plan) {
  const bool has_zookeeper_clients = plan.knobs().zk_timeout_ns() > 0;
  const TightLimits limits = LimitsOf(plan);
  const bool admits_all = limits.clients_max == 0 && limits.sessions_max == 0;
  return has_zookeeper_clients && plan.clients() >= 3 && FoundersOf(plan) >= 3 && !plan.balancer() && admits_all;
}

// The stories that few plans can have come first. Returns nothing if the plan gets no story.
std::optional<ExpiryStory> DrawExpiryStory(Dice& dice, const v1::Plan& plan) {
  const bool freezes = dice.Hit(850'000);
  const bool stalls = dice.Hit(350'000);
  const bool throttles = dice.Hit(200'000);
  if (freezes && CanFreezeFollower(plan)) return ExpiryStory::kFrozenFollower;
  if (stalls && plan.proxies() > 0) return ExpiryStory::kStalledProxy;
  if (throttles) return ExpiryStory::kThrottledMaster;
  return std::nullopt;
}

// Returns whether a story that ends at `end` fits into the plan.
bool HasRoomForExpiryStory(const v1::Plan& plan, bool quiet, Time end) {
  if (plan.clients() == 0 || end > plan.duration_ns() || HasStranger(plan)) return false;
  // A paused process could not notice that its clock is slewed.
  if (plan.clock_watch()) return false;
  // The story removes the faults before its end, or all faults of a quiet plan. An operator's story needs all its steps.
  const auto would_lose_step = [&](const v1::Fault& fault) {
    return IsOfOperator(fault.kind()) && (quiet || fault.at_ns() < end);
  };
  return std::ranges::none_of(plan.fault(), would_lose_step);
}

}  // namespace

void AddExpiryStory(bool quiet, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kExpiry, 0);
  // A short run can exceed the bound on postponed expiry only if that is far below its default.
  const Duration short_bound = dice.LogIn(50 * kMillisecond, kSecond);
  if (dice.Hit(300'000)) plan.mutable_knobs()->set_credit_max_ns(short_bound);
  const std::optional<ExpiryStory> story = DrawExpiryStory(dice, plan);
  if (!story.has_value()) return;

  // The clients of a frozen follower may first dial every other replica, and a dial over a cut link takes half a second.
  const bool freezes = *story == ExpiryStory::kFrozenFollower;
  const Duration time_to_connect = freezes ? plan.replicas() * kSecond * 3 / 4 : dice.In(kSecond, 2 * kSecond);
  const Duration session_timeout = std::max(freezes ? 0 : TimingOf(plan).lease, plan.knobs().zk_timeout_ns());
  const Time at = 8 * ElectionMinOf(plan) + time_to_connect;
  const Time end = at + 2 * kSecond + session_timeout * 3 / 2;
  if (!HasRoomForExpiryStory(plan, quiet, end)) return;

  if (quiet) plan.clear_fault();
  PutOffFaults(end, plan);
  if (dice.Hit(500'000)) plan.mutable_knobs()->set_credit_max_ns(short_bound);
  switch (*story) {
    case ExpiryStory::kThrottledMaster: return ThrottleMaster(dice, at, end, plan);
    case ExpiryStory::kStalledProxy: return StallProxy(dice, at, end, plan);
    case ExpiryStory::kFrozenFollower: return FreezeFollower(dice, at, end, plan);
  }
}

}  // namespace bramah::sim
