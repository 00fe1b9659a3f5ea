// Turns the plan of a seed into a quiet plan. In a plan with dozens of faults, the next one often heals what a bug has broken: a
// failover resends a lost event, and a restart ends a stall. A quiet plan has at most three faults, and then leaves the cell
// alone with their consequences. So few faults would seldom hit anything at random times, so most of them wait for a moment of
// the protocol, such as a vote or the grant of a lock.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/plan.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

// Entities of Stream::kQuiet.
enum QuietDraw : uint8_t { kQuietCellDraw, kQuietWorkDraw, kQuietFaultsDraw };

// A moment of the protocol that can trigger a fault.
struct Moment {
  const char* name;        // The name of an event or of a probe.
  bool is_probe = false;   // False for an event.
  bool of_client = false;  // True if it occurs in a client or a proxy, and false if in a replica.
};

// The moments that occur without any fault. A moment that is listed twice is drawn twice as often.
constexpr auto kUsualMoments = std::to_array<Moment>({
    {.name = "EntryAppended"},
    {.name = "CommitAdvanced"},
    {.name = "SessionLease"},
    {.name = "kLockQueued", .is_probe = true},
    {.name = "kLockGrantedLater", .is_probe = true},
    {.name = "LockHeld", .of_client = true},
    {.name = "LockHeld", .of_client = true},
    {.name = "SessionActive", .of_client = true},
});

// The moments that follow an earlier fault.
constexpr auto kAftermathMoments = std::to_array<Moment>({
    {.name = "VoteGranted"},
    {.name = "BecameLeader"},
    {.name = "MasterRecovering"},
    {.name = "MasterServing"},
    {.name = "Recovered"},
    {.name = "SessionClosing"},
    {.name = "MasterFailedOver", .of_client = true},
    {.name = "SessionJeopardy", .of_client = true},
});

// The processes at the other end of the links that a fault strikes.
enum class FarEnd : uint8_t { kClients, kReplicas, kBoth };

// Returns one of the items, each with the same probability. REQUIRES: there is at least one.
template <class Items>
auto OneOf(Dice& dice, const Items& items) {
  return items.at(static_cast<size_t>(dice.In(0, static_cast<int64_t>(items.size()) - 1)));
}

// Draws a moment that is likely to occur in this plan.
Moment DrawMoment(Dice& dice, const v1::Plan& plan) {
  if (plan.fault_size() > 0 && dice.Hit(500'000)) return OneOf(dice, kAftermathMoments);
  std::vector<Moment> moments(kUsualMoments.begin(), kUsualMoments.end());
  if (plan.knobs().client_cache()) {
    moments.push_back({.name = "WriteHeld"});
    moments.push_back({.name = "CacheHit", .of_client = true});
  }
  if (plan.knobs().snapshot_after_entries() < 200) moments.push_back({.name = "SnapshotTaken"});
  if (plan.proxies() > 0) moments.push_back({.name = "kKeepAliveAbsorbed", .is_probe = true, .of_client = true});
  return OneOf(dice, moments);
}

// Returns a trigger for the first such moment from `since` on.
v1::Trigger TriggerAtMoment(const Moment& moment, Time since) {
  v1::Trigger trigger;
  if (moment.is_probe) {
    trigger.set_probe(moment.name);
  } else {
    trigger.set_event(moment.name);
  }
  trigger.set_since_ns(since);
  trigger.set_ordinal(1);
  return trigger;
}

// A fault lasts for about an election, for about a lease, or until a client has given up its session.
Duration DrawQuietLength(Dice& dice, const v1::Plan& plan) {
  const Timing timing = TimingOf(plan);
  const std::array<Span, 3> spans = {Span{timing.election_min / 2, 6 * timing.election_min},
                                     Span{timing.lease / 4, timing.lease * 3 / 2},
                                     Span{timing.lease, 2 * timing.lease + timing.grace}};
  const Span span = OneOf(dice, spans);
  return dice.In(span.min, span.max);
}

v1::Fault::Kind DrawQuietFaultKind(Dice& dice, bool strikes_client, const v1::Plan& plan) {
  using F = v1::Fault;
  // A paused process could not notice that its clock is slewed.
  const F::Kind stall = plan.clock_watch() ? F::CRASH_MACHINE : F::PAUSE;
  std::vector<F::Kind> kinds = {F::CRASH_PROCESS, F::CRASH_MACHINE, stall, stall, F::CUT, F::CUT, F::CUT, F::HOLD};
  if (!strikes_client) kinds.insert(kinds.end(), {F::NO_SPACE, F::TRANSFER});
  return OneOf(dice, kinds);
}

// Draws which links of `victim` the fault strikes, and in which direction. A client's links to the replicas are always struck.
void DrawStruckLinks(Dice& dice, const std::string& victim, bool strikes_client, v1::Fault& fault) {
  if (!victim.empty()) fault.add_from(victim);
  const FarEnd far_end = OneOf(dice, std::array{FarEnd::kClients, FarEnd::kBoth, FarEnd::kReplicas, FarEnd::kReplicas});
  if (far_end != FarEnd::kClients || strikes_client) fault.add_to("r*");
  if (far_end != FarEnd::kReplicas) fault.add_to("c*");
  fault.set_both_ways(dice.Hit(600'000));
  const bool is_inbound = dice.Hit(500'000);
  if (is_inbound) fault.mutable_from()->Swap(fault.mutable_to());
}

// Adds a fault that waits for a drawn moment. It strikes the process in which that moment occurs, the master, or all replicas.
void AddFaultAtMoment(Dice& dice, Time since, v1::Plan& plan) {
  const Moment moment = DrawMoment(dice, plan);
  v1::Trigger trigger = TriggerAtMoment(moment, since);
  const bool between_effects = dice.Hit(400'000);
  if (!between_effects) trigger.set_after_ns(dice.LogIn(10 * kMicrosecond, ElectionMinOf(plan)));
  const Duration length = DrawQuietLength(dice, plan);
  // An empty name stands for the process in which the moment occurs.
  const std::string victim = OneOf(dice, std::array{"", "", "", "master", "master", "r*"});
  const bool strikes_client = moment.of_client && victim.empty();
  const v1::Fault::Kind kind = DrawQuietFaultKind(dice, strikes_client, plan);

  v1::Fault& fault = AddTriggeredFault(plan, kind, "", kind == v1::Fault::TRANSFER ? 0 : length);
  *fault.mutable_on() = trigger;
  fault.set_between_effects(between_effects);
  if (IsOfLinks(kind)) {
    DrawStruckLinks(dice, victim, strikes_client, fault);
  } else if (!victim.empty()) {
    fault.add_process(victim);
  }
}

// Cuts the master off for little more than an election timeout. It comes back just when its successor is elected, and does not
// know that yet.
void CutMasterOffBriefly(Dice& dice, Time since, v1::Plan& plan) {
  const Duration length = dice.In(ElectionMinOf(plan) * 6 / 5, ElectionMinOf(plan) * 4 / 3);
  v1::Fault& cut = AddTriggeredFault(plan, v1::Fault::CUT, "", length);
  cut.mutable_on()->set_event("EntryAppended");
  cut.mutable_on()->set_since_ns(since);
  cut.add_to("r*");
  cut.set_both_ways(true);
}

// Returns whether the fault is a step of an operator's story. A founder that is absent from the start counts as such a story.
bool IsOperatorsStory(const v1::Fault& fault) {
  return IsOfOperator(fault.kind()) || (fault.kind() == v1::Fault::STOP_REPLICA && fault.at_ns() == 0);
}

// Returns the position of the first fault that a quiet plan keeps, or the number of faults if it keeps none. An operator's story
// or a slow clock is what a plan is about, so that is kept. Otherwise each kind of fault has the same chance, so that rare kinds
// are kept as often as frequent ones.
int DrawFirstKept(Dice& dice, const v1::Plan& plan) {
  const auto& faults = plan.fault();
  const auto is_slew = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::SLOW_CLOCK; };
  auto first = std::find_if(faults.begin(), faults.end(), IsOperatorsStory);
  if (first == faults.end()) first = std::find_if(faults.begin(), faults.end(), is_slew);
  if (first != faults.end()) return static_cast<int>(first - faults.begin());

  std::array<std::vector<int>, v1::Fault::Kind_ARRAYSIZE> positions_by_kind;
  for (int i = 0; i < faults.size(); ++i) {
    if (faults[i].kind() != v1::Fault::CALM) positions_by_kind.at(faults[i].kind()).push_back(i);
  }
  std::vector<int> candidates;
  for (const std::vector<int>& positions : positions_by_kind) {
    if (!positions.empty()) candidates.push_back(OneOf(dice, positions));
  }
  const bool keeps_none = candidates.empty() || dice.Hit(700'000);
  return keeps_none ? faults.size() : OneOf(dice, candidates);
}

// Returns how many of the plan's first faults a quiet plan keeps. If they begin with an operator's story, they end with it too.
int CountKeptFaults(const v1::Plan& plan) {
  const auto& faults = plan.fault();
  const int most = std::min(faults.size(), kQuietFaultsMax);
  if (most == 0 || !IsOperatorsStory(faults[0])) return most;
  for (int i = 1; i < most; ++i) {
    // The story of a lost directory may go on with a crash of that machine.
    const bool follows_loss = faults[i - 1].kind() == v1::Fault::EMPTY_DIRECTORY && faults[i].kind() == v1::Fault::CRASH_MACHINE;
    if (!IsOperatorsStory(faults[i]) && !follows_loss) return i;
  }
  return most;
}

// Removes all faults but a few neighbours in the list, because faults that belong together are neighbours there.
void KeepFewFaults(Dice& dice, v1::Plan& plan) {
  auto& faults = *plan.mutable_fault();
  faults.DeleteSubrange(0, DrawFirstKept(dice, plan));
  const int kept = CountKeptFaults(plan);
  faults.DeleteSubrange(kept, faults.size() - kept);
}

// Removes the faults that strike the replicas of another cell, whose names are "s1", "s2" and so on.
void RemoveFaultsOfStrangers(v1::Plan& plan) {
  const auto of_stranger = [](const v1::Fault& fault) { return fault.process_size() > 0 && fault.process(0).starts_with('s'); };
  auto& faults = *plan.mutable_fault();
  faults.erase(std::remove_if(faults.begin(), faults.end(), of_stranger), faults.end());
}

// Adds triggered faults until the plan has a drawn number of faults.
void AddQuietFaults(Dice& dice, v1::Plan& plan) {
  // A plan with proxies leaves room for the fault of SilenceParkedClient.
  const int room = kQuietFaultsMax - (plan.proxies() > 0 ? 1 : 0);
  const int wanted = std::min(room, OneOf(dice, std::array{0, 1, 1, 1, 2, 2, 2, 3, 3, 3}));
  const Time since = dice.In(plan.duration_ns() / 10, plan.duration_ns() / 2);
  const bool may_cut_master_off = wanted > 0 && plan.fault_size() < room && FoundersOf(plan) >= 3;
  if (dice.Hit(500'000) && may_cut_master_off) CutMasterOffBriefly(dice, since, plan);
  if (plan.clients() == 0) return;
  while (plan.fault_size() < wanted) AddFaultAtMoment(dice, since, plan);
}

// The network delivers every message once, and well within an election timeout.
void QuietenNetwork(v1::Plan& plan) {
  v1::Network& network = *plan.mutable_network();
  network.clear_loss_ppm();
  network.clear_duplicate_ppm();
  network.clear_late_ppm();
  network.clear_break_ppm();
  network.set_delay_max_ns(std::min(network.delay_max_ns(), ElectionMinOf(plan) / 4));
  network.set_delay_min_ns(std::min(network.delay_min_ns(), network.delay_max_ns() / 2));
}

// Removes the operations that replace a session, a connection or the master, because each could heal a broken session.
void RemoveHealingWork(v1::Plan& plan) {
  const auto starts_anew = [](const v1::Workload& workload) {
    const v1::Operation::Kind kind = workload.kind();
    return kind == v1::Operation::END_SESSION || kind == v1::Operation::ZK_CLOSE || kind == v1::Operation::ZK_RECONNECT;
  };
  auto& workloads = *plan.mutable_workload();
  workloads.erase(std::remove_if(workloads.begin(), workloads.end(), starts_anew), workloads.end());
  const auto is_transfer = [](const v1::Operation& operation) { return operation.kind() == v1::Operation::TRANSFER; };
  auto& operations = *plan.mutable_operation();
  operations.erase(std::remove_if(operations.begin(), operations.end(), is_transfer), operations.end());
}

// Returns whether the session of this client can be parked, which means that its proxy answers its KeepAlives. Every fourth
// client bypasses the proxies, and the master parks no session with a chosen lease.
bool CanBeParked(const v1::Plan& plan, uint32_t client) { return client % 4 != 0 && ChosenLeaseOf(plan, client) == 0; }

}  // namespace

bool IsQuiet(uint64_t seed, const PlanOptions& options) {
  if (!options.profile.empty() || options.service != 0 || options.clocks_lie) return false;
  // Every third seed is quiet. The pattern shifts whenever the choice of programs repeats, so that the two are independent.
  constexpr uint64_t kProgramsRepeatAfter = 21;
  const uint64_t shift = seed / kProgramsRepeatAfter;
  return (seed % 3 + shift) % 3 == 2;
}

void DrawQuietCell(const Settings& settings, v1::Plan& plan) {
  // A client must hear a majority of its own cell to tell it from another one, and a replacement needs a quorum without the dead
  // member.
  if (settings.network.clients_mistaken || settings.admin.replaces) return;
  Dice dice(plan.seed(), Stream::kQuiet, kQuietCellDraw);
  const uint32_t replicas = OneOf(dice, std::array{1U, 1U, 2U, 4U});
  if (dice.Hit(300'000)) plan.set_replicas(replicas);
}

void QuietenWork(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kQuiet, kQuietWorkDraw);
  if (dice.Hit(700'000)) RemoveHealingWork(plan);
  for (v1::Workload& workload : *plan.mutable_workload()) {
    const auto fewer_clients = static_cast<uint32_t>(dice.LogIn(1, std::max(1U, workload.clients())));
    if (dice.Hit(300'000)) workload.set_clients(std::min(fewer_clients, workload.clients()));
  }
}

void QuietenFaults(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kQuiet, kQuietFaultsDraw);
  QuietenNetwork(plan);
  KeepFewFaults(dice, plan);
  if (HasStranger(plan)) return;
  RemoveFaultsOfStrangers(plan);  // The other cell exists only in a plan with a STRANGER fault.
  AddQuietFaults(dice, plan);
}

void SilenceParkedClient(v1::Plan& plan) {
  if (plan.proxies() == 0 || plan.fault_size() >= kQuietFaultsMax || plan.clock_watch()) return;
  uint32_t client = plan.clients();
  while (client > 0 && !CanBeParked(plan, client)) --client;
  if (client <= plan.proxies()) return;  // The pause would stop a proxy too.

  // This client and those after it get no workloads, because the master soon recalls a parked session that has work.
  for (v1::Workload& workload : *plan.mutable_workload()) workload.set_clients(std::min(workload.clients(), client - 1));
  const std::string name = "c" + std::to_string(client);
  v1::Fault& pause = AddTriggeredFault(plan, v1::Fault::PAUSE, name, 2 * TimingOf(plan).lease);
  pause.mutable_on()->set_probe("kKeepAliveAbsorbed");
  pause.mutable_on()->set_since_ns(plan.duration_ns() / 4);
  if (plan.fault_size() == kQuietFaultsMax || HasStranger(plan)) return;

  // The cut keeps the client at a proxy. If it starts before its proxy serves, it would otherwise stay with the replicas.
  AddLinkFault(plan, v1::Fault::CUT, name, "r*", /*at=*/0, plan.duration_ns());
}

}  // namespace bramah::sim
