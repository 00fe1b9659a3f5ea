// Generates short plans whose faults aim at a user's service, beside a cell that is healthy and cheap to simulate. They know only
// the number of the service's processes, the pace of its requests and the names of its marks. Most plans repeat stories:
//
//   - Deposing. The last messages of a lock's holder are lost or late, and then it is away for longer than a lease. Some other
//     processes hear nothing from the cell meanwhile, and still believe in it when it returns.
//   - Overtaking. A holder loses the cell and goes on sending. Its messages arrive after its successor's, also at a process that
//     has restarted in between. This finds a fence that is missing, or kept only in memory.
//   - Blackout. Most or all machines lose their power at once.
//
// The other plans have independent faults. Lengths follow the lease, and lateness follows the pace of the requests.
#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/marks.h"
#include "sim/plan/plan.h"
#include "sim/plan/quorums.h"

namespace bramah::sim {
namespace {

using ProcessNames = std::vector<std::string>;

template <class T>
T OneOf(Dice& dice, const std::vector<T>& all) {
  return all[static_cast<size_t>(dice.In(0, std::ssize(all) - 1))];
}

// When a group of faults begins, and whom it aims at.
struct ServiceAnchor {
  Time at = 0;  // Unless there is a trigger.
  std::optional<v1::Trigger> on = {};
  ProcessNames victim = {};  // Empty: the process that fires the trigger.
};

class ServicePlanner {
 public:
  ServicePlanner(const PlanOptions& options, v1::Plan& plan)
      : options_(options),
        plan_(plan),
        lease_(plan.knobs().lease_ns()),
        pace_(std::clamp(options.service_every, kMillisecond, lease_ / 4)) {}

  void DrawLinks();
  void DrawStories();
  void DrawIndependentFaults();
  void DrawDiskFailures();

 private:
  enum class Blow : uint8_t { kCrash, kPowerLoss, kPause, kFromCell, kIsolate, kFromPeers, kSlowLinks, kHold, kSlowDisk };

  Dice DiceOf(uint64_t part) const { return {plan_.seed(), Stream::kService, part}; }
  // PlanOfCell keeps only those crashes and pauses of clients that have a fixed time.
  bool MayTrigger() const { return options_.service_cells == 1; }
  std::string AnyProcess(Dice& dice) const { return absl::StrCat("c", dice.In(1, options_.service)); }
  // Returns each process with the probability `ppm`, and at least one.
  ProcessNames SomeProcesses(Dice& dice, uint64_t ppm) const;
  // Returns about half of the built-in marks and of `declared`.
  std::vector<std::string> SomeMarks(const std::vector<std::string>& declared) const;
  static ServiceAnchor AtHolder(uint32_t ordinal, Duration after);
  static ServiceAnchor AtMark(Dice& dice, const std::vector<std::string>& marks, Time since);

  // These add a fault that begins `after` the anchor.
  v1::Fault& Add(const ServiceAnchor& anchor, Duration after, v1::Fault::Kind kind, Duration length);
  v1::Fault& Strike(const ServiceAnchor& anchor, Duration after, v1::Fault::Kind kind, Duration length, const ProcessNames& whom);
  v1::Fault& Sever(const ServiceAnchor& anchor, Duration after, v1::Fault::Kind kind, Duration length, const ProcessNames& from,
                   const ProcessNames& to);

  void Depose(Dice& dice, const ServiceAnchor& anchor);
  void Overtake(Dice& dice, const ServiceAnchor& anchor, const ServiceAnchor& successor);
  void BlackOut(Dice& dice, const ServiceAnchor& anchor);
  void AddBlow(Dice& dice, Blow blow, const ServiceAnchor& anchor);

  const PlanOptions& options_;
  v1::Plan& plan_;
  const Duration lease_;
  const Duration pace_;  // About the time between two requests.
};

ProcessNames ServicePlanner::SomeProcesses(Dice& dice, uint64_t ppm) const {
  ProcessNames some;
  for (uint32_t number = 1; number <= options_.service; ++number) {
    if (dice.Hit(ppm)) some.push_back(absl::StrCat("c", number));
  }
  if (some.empty()) some.push_back(AnyProcess(dice));
  return some;
}

std::vector<std::string> ServicePlanner::SomeMarks(const std::vector<std::string>& declared) const {
  std::vector<std::string> marks(std::begin(kBuiltInMarks), std::end(kBuiltInMarks));
  marks.insert(marks.end(), declared.begin(), declared.end());
  std::erase_if(marks, [this](const std::string& mark) { return !MayTrigger() || DiceOf(Hash64(mark)).Hit(500'000); });
  return marks;
}

ServiceAnchor ServicePlanner::AtHolder(uint32_t ordinal, Duration after) {
  v1::Trigger on;
  on.set_event("LockHeld");
  on.set_ordinal(ordinal);
  on.set_after_ns(after);
  return {.on = on};
}

ServiceAnchor ServicePlanner::AtMark(Dice& dice, const std::vector<std::string>& marks, Time since) {
  v1::Trigger on;
  on.set_mark(OneOf(dice, marks));
  on.set_since_ns(since);
  on.set_ordinal(static_cast<uint32_t>(dice.In(1, 4)));
  return {.on = on};
}

v1::Fault& ServicePlanner::Add(const ServiceAnchor& anchor, Duration after, v1::Fault::Kind kind, Duration length) {
  v1::Fault& fault = *plan_.add_fault();
  fault.set_kind(kind);
  fault.set_for_ns(length);
  if (anchor.on.has_value()) {
    *fault.mutable_on() = *anchor.on;
    fault.mutable_on()->set_after_ns(anchor.on->after_ns() + after);
  } else {
    fault.set_at_ns(std::min<Time>(plan_.duration_ns(), anchor.at + after));
  }
  return fault;
}

v1::Fault& ServicePlanner::Strike(const ServiceAnchor& anchor, Duration after, v1::Fault::Kind kind, Duration length,
                                  const ProcessNames& whom) {
  v1::Fault& fault = Add(anchor, after, kind, length);
  fault.mutable_process()->Add(whom.begin(), whom.end());
  return fault;
}

v1::Fault& ServicePlanner::Sever(const ServiceAnchor& anchor, Duration after, v1::Fault::Kind kind, Duration length,
                                 const ProcessNames& from, const ProcessNames& to) {
  v1::Fault& fault = Add(anchor, after, kind, length);
  fault.mutable_from()->Add(from.begin(), from.end());
  fault.mutable_to()->Add(to.begin(), to.end());
  return fault;
}

// Three plans in ten have many late duplicates. A duplicate matters only if it comes after later requests.
void ServicePlanner::DrawLinks() {
  Dice dice = DiceOf(1);
  v1::Network& network = *plan_.mutable_network();
  Lan(network);
  network.set_delay_max_ns(dice.LogIn(200 * kMicrosecond, 20 * kMillisecond));
  network.set_loss_ppm(static_cast<uint32_t>(LogInOrZero(dice, 400'000, 1'000, 100'000)));
  if (dice.Hit(300'000)) {
    network.set_duplicate_ppm(static_cast<uint32_t>(dice.LogIn(50'000, 400'000)));
    network.set_late_ppm(static_cast<uint32_t>(dice.LogIn(30'000, 200'000)));
    network.set_late_max_ns(std::min(2 * lease_, dice.LogIn(2, 20) * pace_));
  } else {
    network.set_duplicate_ppm(static_cast<uint32_t>(DrawFamilyRate(dice, 100, 100'000)));
    network.set_late_ppm(static_cast<uint32_t>(DrawFamilyRate(dice, 100, 50'000)));
    network.set_late_max_ns(dice.LogIn(40 * kMillisecond, 600 * kMillisecond));
  }
}

// -------------------------------------------------------------------------------------------------------------------- stories

// A seed keeps to one kind of anchor, and mostly to one kind of story. A service's own marks would only dilute the anchors.
void ServicePlanner::DrawStories() {
  Dice dice = DiceOf(2);
  const std::vector<std::string> marks = SomeMarks({});
  const auto blackouts_ppm = OneOf<uint64_t>(dice, {0, 0, 0, 300'000, 1'000'000});
  const auto overtaking_ppm = OneOf<uint64_t>(dice, {0, 0, 1'000'000});
  const bool at_holders = dice.Hit(blackouts_ppm == 1'000'000 ? 200'000 : 850'000) && MayTrigger();
  const Duration reign_max = dice.LogIn(2, 16) * pace_;
  if (dice.Hit(500'000) && blackouts_ppm > 0) {
    const Duration delay = dice.LogIn(pace_ / 8, pace_);
    Strike({}, 0, v1::Fault::SLOW_DISK, 0, {"c*"}).set_amount(static_cast<uint64_t>(delay));
  }
  Time at = lease_ / 2;
  for (uint32_t number = 1; at < plan_.duration_ns(); ++number) {
    Dice own = DiceOf(1'000 + number);
    const Duration reign = own.In(0, reign_max);
    at += reign;
    ServiceAnchor anchor{.at = at, .victim = {AnyProcess(own)}};
    ServiceAnchor successor{.at = at + lease_, .victim = {"c*"}};
    if (at_holders) {
      anchor = AtHolder(number, reign);
      successor = AtHolder(number + 1, 0);
    } else if (!marks.empty()) {
      anchor = AtMark(own, marks, at);
    }
    if (own.Hit(blackouts_ppm)) {
      BlackOut(own, anchor);
    } else if (own.Hit(overtaking_ppm)) {
      Overtake(own, anchor, successor);
    } else {
      Depose(own, anchor);
    }
    at += at_holders ? lease_ : lease_ * 7 / 4;
  }
}

void ServicePlanner::Depose(Dice& dice, const ServiceAnchor& anchor) {
  const Duration limps = LogInOrZero(dice, 600'000, 1, 8) * pace_;
  const Duration away = dice.In(lease_ * 3 / 2, lease_ * 5 / 2);
  const int64_t how = dice.In(0, 9);
  if (limps > 0 && dice.Hit(300'000)) {
    const Duration delay = dice.In(lease_, limps + away);
    Sever(anchor, 0, v1::Fault::SLOW_LINK, limps + 1, anchor.victim, SomeProcesses(dice, 800'000))
        .set_amount(static_cast<uint64_t>(delay));
  } else if (limps > 0) {
    Sever(anchor, 0, v1::Fault::CUT, limps + (how < 8 ? 1 : away), anchor.victim, SomeProcesses(dice, 500'000));
  }
  if (how < 3) {
    Strike(anchor, limps, v1::Fault::CRASH_PROCESS, dice.LogIn(10 * kMillisecond, away), anchor.victim);
  } else if (how < 7) {
    Strike(anchor, limps, v1::Fault::PAUSE, away, anchor.victim);
  } else {
    const ProcessNames others = how == 7 ? ProcessNames{"r*", "c*"} : ProcessNames{"r*"};
    Sever(anchor, limps, v1::Fault::CUT, away, anchor.victim, others).set_both_ways(true);
  }
  if (dice.Hit(600'000)) Sever(anchor, limps, v1::Fault::CUT, away, SomeProcesses(dice, 250'000), {"r*"}).set_both_ways(true);
}

// The holder sends for most of a lease after the cut, and the cell replaces it a little later. So a delay of one to two leases
// spreads its messages over the first moments of its successor. If it is paused too, it may take the responses before it notices
// that its lease has ended. Half of these stories have all parts, because some bugs need them all.
void ServicePlanner::Overtake(Dice& dice, const ServiceAnchor& anchor, const ServiceAnchor& successor) {
  const bool is_whole = dice.Hit(500'000);
  const Duration delay = dice.In(lease_, 2 * lease_);
  Sever(anchor, 0, v1::Fault::CUT, 2 * lease_, anchor.victim, {"r*"}).set_both_ways(true);
  Sever(anchor, 0, v1::Fault::SLOW_LINK, lease_, anchor.victim, {"c*"}).set_amount(static_cast<uint64_t>(delay));
  if (is_whole || dice.Hit(600'000)) {
    const Duration sends = dice.In(pace_ / 2, std::min(6 * pace_, lease_ / 2));
    Strike(anchor, sends, v1::Fault::PAUSE, delay + dice.In(0, 4 * pace_), anchor.victim);
  }
  if (!is_whole && !dice.Hit(700'000)) return;
  const ProcessNames receiver = {AnyProcess(dice)};
  const Duration learns = dice.LogIn(5 * kMillisecond, std::max(10 * kMillisecond, 4 * pace_));
  const v1::Fault::Kind restart = dice.Hit(500'000) ? v1::Fault::CRASH_PROCESS : v1::Fault::CRASH_MACHINE;
  Strike(successor, learns, restart, dice.LogIn(kMillisecond, 50 * kMillisecond), receiver);
  // Otherwise the successor's next message would teach the receiver the fence again.
  if (!is_whole && !dice.Hit(600'000)) return;
  Sever(successor, learns, v1::Fault::CUT, is_whole ? delay : dice.In(lease_ / 4, lease_), successor.victim, receiver);
}

void ServicePlanner::BlackOut(Dice& dice, const ServiceAnchor& anchor) {
  const ProcessNames whom = dice.Hit(700'000) ? ProcessNames{"c*"} : SomeProcesses(dice, 700'000);
  Strike(anchor, 0, v1::Fault::CRASH_MACHINE, dice.LogIn(10 * kMillisecond, lease_ / 2), whom);
}

// --------------------------------------------------------------------------------------------------------- independent faults

// Each seed has only some kinds of blow. A moment has up to three blows.
void ServicePlanner::DrawIndependentFaults() {
  Dice dice = DiceOf(3);
  std::vector<Blow> blows;
  while (blows.empty()) {
    for (int kind = 0; kind <= static_cast<int>(Blow::kSlowDisk); ++kind) {
      if (dice.Hit(450'000)) blows.push_back(static_cast<Blow>(kind));
    }
  }
  const std::vector<std::string> marks = SomeMarks(options_.service_marks);
  const bool strikes_holders = dice.Hit(500'000) && MayTrigger();
  const int64_t moments = dice.LogIn(2, 24);
  uint32_t reign = 0;
  for (int64_t moment = 0; moment < moments; ++moment) {
    Dice own = DiceOf(100 + static_cast<uint64_t>(moment));
    const Time at = own.In(std::min<Time>(lease_, plan_.duration_ns()) / 2, plan_.duration_ns() * 9 / 10);
    ServiceAnchor anchor{.at = at, .victim = {AnyProcess(own)}};
    if (own.Hit(400'000) && strikes_holders) {
      ++reign;
      anchor = AtHolder(reign, own.LogIn(10 * kMillisecond, 2 * lease_));
    } else if (own.Hit(700'000) && !marks.empty()) {
      anchor = AtMark(own, marks, at);
      anchor.on.value().set_after_ns(LogInOrZero(own, 300'000, 10 * kMicrosecond, 100 * kMillisecond));
    }
    for (int64_t left = own.LogIn(1, 3); left > 0; --left) AddBlow(own, OneOf(own, blows), anchor);
  }
}

void ServicePlanner::AddBlow(Dice& dice, Blow blow, const ServiceAnchor& anchor) {
  const int64_t whom = dice.In(0, 9);
  ProcessNames victims = anchor.victim;
  if (whom >= 5) victims = whom == 9 ? ProcessNames{"c*"} : SomeProcesses(dice, whom == 5 ? 0 : 400'000);
  const Duration length = dice.Hit(500'000) ? dice.LogIn(10 * kMillisecond, lease_) : dice.In(lease_, 3 * lease_);
  const auto delay = static_cast<uint64_t>(dice.LogIn(10 * kMillisecond, blow == Blow::kSlowDisk ? lease_ : 2 * lease_));
  const ProcessNames peers = SomeProcesses(dice, blow == Blow::kHold ? 700'000 : 400'000);
  const bool is_inbound = dice.Hit(300'000);
  const auto of_processes = [&](v1::Fault::Kind kind) { return &Strike(anchor, 0, kind, length, victims); };
  const auto of_links = [&](v1::Fault::Kind kind, const ProcessNames& others) {
    return &Sever(anchor, 0, kind, length, is_inbound ? others : victims, is_inbound ? victims : others);
  };
  switch (blow) {
    case Blow::kCrash: of_processes(v1::Fault::CRASH_PROCESS); break;
    case Blow::kPowerLoss: of_processes(v1::Fault::CRASH_MACHINE); break;
    case Blow::kPause: of_processes(v1::Fault::PAUSE); break;
    case Blow::kSlowDisk: of_processes(v1::Fault::SLOW_DISK)->set_amount(delay); break;
    case Blow::kFromCell: of_links(v1::Fault::CUT, {"r*"})->set_both_ways(true); break;
    case Blow::kIsolate: of_links(v1::Fault::CUT, {"r*", "c*"})->set_both_ways(true); break;
    case Blow::kFromPeers: of_links(v1::Fault::CUT, peers)->set_both_ways(dice.Hit(500'000)); break;
    case Blow::kHold: of_links(v1::Fault::HOLD, peers); break;
    case Blow::kSlowLinks: of_links(v1::Fault::SLOW_LINK, peers)->set_amount(delay); break;
  }
}

// A torn sector also loses its synced bytes, and a restart after a failed sync reads data that will never be durable. Ordinary
// logs survive neither, so only a profile has these faults.
void ServicePlanner::DrawDiskFailures() {
  Dice dice = DiceOf(4);
  plan_.mutable_disk()->set_service_torn_ppm(static_cast<uint32_t>(LogInOrZero(dice, 700'000, 10'000, 100'000)));
  for (int64_t left = MayTrigger() ? dice.In(0, 4) : 0; left > 0; --left) {
    const ServiceAnchor anchor{.at = dice.In(0, plan_.duration_ns())};
    const auto kind = OneOf<v1::Fault::Kind>(dice, {v1::Fault::FAIL_SYNC, v1::Fault::FAIL_WRITE, v1::Fault::NO_SPACE});
    Strike(anchor, 0, kind, kind == v1::Fault::NO_SPACE ? lease_ : 0, {AnyProcess(dice)});
  }
}

void DrawCellOfService(const PlanOptions& options, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kService, 0);
  plan.set_replicas(options.replicas.value_or(1));
  plan.set_clients(options.service);
  const Duration lease = dice.In(1'200, 2'000) * kMillisecond;
  v1::Knobs& knobs = *plan.mutable_knobs();
  knobs.set_election_min_ns(kElectionMinDefault);
  knobs.set_client_cache(true);
  knobs.set_quorum_reads(options.quorum_reads.value_or(false));
  knobs.set_segment_bytes(64 << 10);
  knobs.set_lease_ns(lease);
  knobs.set_keepalive_margin_ns(lease * 2 / 5);
  knobs.set_grace_ns(dice.LogIn(lease / 2, 4 * lease));
  const bool is_chosen = options.exact_duration || options.duration != PlanOptions().duration;
  plan.set_duration_ns(is_chosen ? options.duration : 10 * lease);
  v1::Disk& disk = *plan.mutable_disk();
  OrdinaryDisk(disk);
  disk.set_sync_max_ns(dice.LogIn(200 * kMicrosecond, 20 * kMillisecond));
  disk.set_lost_ppm(static_cast<uint32_t>(dice.In(300'000, 900'000)));
  disk.clear_torn_ppm();
}

}  // namespace

bool AimsAtService(uint64_t seed, const PlanOptions& options) {
  if (options.service == 0) return false;
  if (!options.profile.empty()) return options.profile == kServiceProfile || options.profile == kServiceDisksProfile;
  const bool is_about_cell =
      options.clocks_lie || options.durability.has_value() || options.held_to_always || SetsQuorums(options);
  return !is_about_cell && !Dice(seed, Stream::kService, 5).Hit(100'000);
}

void DrawServicePlan(const PlanOptions& options, v1::Plan& plan) {
  plan.set_comment("faults of the service");
  DrawCellOfService(options, plan);
  ServicePlanner planner(options, plan);
  planner.DrawLinks();
  const int64_t mix = Dice(plan.seed(), Stream::kService, 6).In(0, 9);
  if (mix < 3) planner.DrawIndependentFaults();
  if (mix >= 2) planner.DrawStories();
  if (options.profile == kServiceDisksProfile) planner.DrawDiskFailures();
}

}  // namespace bramah::sim
