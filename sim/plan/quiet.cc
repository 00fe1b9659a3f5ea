// Quiet seeds. In a plan with dozens of faults, the next one often heals what a bug has broken: a failover resends a lost event,
// and a restart ends a stall. A quiet plan has at most three faults, and then leaves the cell alone with their consequences.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "sim/plan/plan.h"
#include "sim/plan/profile_parts.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

// Entities of Stream::kQuiet.
enum QuietDraw : uint8_t { kQuietCellDraw, kQuietWorkDraw, kQuietFaultsDraw };

// An event, or a probe if its name begins with "k".
struct Moment {
  const char* sign;
  bool of_client;
};

// These occur without any fault.
constexpr auto kUsualMoments = std::to_array<Moment>({{"EntryAppended", false},
                                                      {"CommitAdvanced", false},
                                                      {"SessionLease", false},
                                                      {"kLockQueued", false},
                                                      {"kLockGrantedLater", false},
                                                      {"LockHeld", true},
                                                      {"LockHeld", true},
                                                      {"SessionActive", true}});
// These follow an earlier fault.
constexpr auto kAftermathMoments = std::to_array<Moment>({{"VoteGranted", false},
                                                          {"BecameLeader", false},
                                                          {"MasterRecovering", false},
                                                          {"MasterServing", false},
                                                          {"Recovered", false},
                                                          {"SessionClosing", false},
                                                          {"MasterFailedOver", true},
                                                          {"SessionJeopardy", true}});

template <class Items>
auto OneOf(Dice& dice, const Items& items) {
  return items.at(static_cast<size_t>(dice.In(0, static_cast<int64_t>(items.size()) - 1)));
}

Moment DrawMoment(Dice& dice, const v1::Plan& plan) {
  if (plan.fault_size() > 0 && dice.Hit(500'000)) return OneOf(dice, kAftermathMoments);
  std::vector<Moment> moments(kUsualMoments.begin(), kUsualMoments.end());
  if (plan.knobs().client_cache()) moments.insert(moments.end(), {{"WriteHeld", false}, {"CacheHit", true}});
  if (plan.knobs().snapshot_after_entries() < 200) moments.push_back({"SnapshotTaken", false});
  if (plan.proxies() > 0) moments.push_back({"kKeepAliveAbsorbed", true});
  return OneOf(dice, moments);
}

// A fault lasts for about an election, for about a lease, or until a session has been given up.
Duration DrawQuietLength(Dice& dice, const v1::Plan& plan) {
  const Timing timing = TimingOf(plan);
  const std::array<Span, 3> spans = {Span{timing.election_min / 2, 6 * timing.election_min},
                                     Span{timing.lease / 4, timing.lease * 3 / 2},
                                     Span{timing.lease, 2 * timing.lease + timing.grace}};
  const Span span = OneOf(dice, spans);
  return dice.In(span.min, span.max);
}

// The fault strikes the process whose moment it is, the master, or all replicas.
void AddFaultAtMoment(Dice& dice, Time since, v1::Plan& plan) {
  using F = v1::Fault;
  const Moment moment = DrawMoment(dice, plan);
  F& fault = *plan.add_fault();
  v1::Trigger& on = *fault.mutable_on();
  *moment.sign == 'k' ? on.set_probe(moment.sign) : on.set_event(moment.sign);
  on.set_since_ns(since);
  on.set_ordinal(1);
  fault.set_between_effects(dice.Hit(400'000));
  if (!fault.between_effects()) on.set_after_ns(dice.LogIn(10 * kMicrosecond, ElectionMinOf(plan)));
  fault.set_for_ns(DrawQuietLength(dice, plan));

  const std::string victim = OneOf(dice, std::array{"", "", "", "master", "master", "r*"});
  const bool of_client = moment.of_client && victim.empty();
  // A paused process could not notice that its clock is slewed.
  const F::Kind stall = plan.clock_watch() ? F::CRASH_MACHINE : F::PAUSE;
  std::vector<F::Kind> kinds = {F::CRASH_PROCESS, F::CRASH_MACHINE, stall, stall, F::CUT, F::CUT, F::CUT, F::HOLD};
  if (!of_client) kinds.insert(kinds.end(), {F::NO_SPACE, F::TRANSFER});
  fault.set_kind(OneOf(dice, kinds));
  if (fault.kind() == F::TRANSFER) fault.clear_for_ns();
  if (fault.kind() != F::CUT && fault.kind() != F::HOLD) {
    if (!victim.empty()) fault.add_process(victim);
    return;
  }
  if (!victim.empty()) fault.add_from(victim);
  const int64_t others = dice.In(0, 3);
  if (others != 0 || of_client) fault.add_to("r*");
  if (others <= 1) fault.add_to("c*");
  fault.set_both_ways(dice.Hit(600'000));
  if (dice.Hit(500'000)) fault.mutable_from()->Swap(fault.mutable_to());
}

// The master comes back just when its successor is elected, and does not know that yet.
void CutMasterOffBriefly(Dice& dice, Time since, v1::Plan& plan) {
  v1::Fault& cut = *plan.add_fault();
  cut.set_kind(v1::Fault::CUT);
  cut.mutable_on()->set_event("EntryAppended");
  cut.mutable_on()->set_since_ns(since);
  cut.set_for_ns(dice.In(ElectionMinOf(plan) * 6 / 5, ElectionMinOf(plan) * 4 / 3));
  cut.add_to("r*");
  cut.set_both_ways(true);
}

// A founder that is absent from the start is one too.
bool IsOperatorsStory(const v1::Fault& fault) {
  return IsOfOperator(fault.kind()) || (fault.kind() == v1::Fault::STOP_REPLICA && fault.at_ns() == 0);
}

// Returns where the faults begin that a quiet plan keeps: at those that the plan is about, or else at one of a drawn kind, so
// that rare kinds are kept as often as frequent ones.
int DrawFirstKept(Dice& dice, const v1::Plan& plan) {
  const auto& faults = plan.fault();
  const auto is_slew = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::SLOW_CLOCK; };
  auto first = std::find_if(faults.begin(), faults.end(), IsOperatorsStory);
  if (first == faults.end()) first = std::find_if(faults.begin(), faults.end(), is_slew);
  if (first != faults.end()) return static_cast<int>(first - faults.begin());
  std::array<std::vector<int>, v1::Fault::Kind_ARRAYSIZE> by_kind;
  for (int i = 0; i < faults.size(); ++i) {
    if (faults[i].kind() != v1::Fault::CALM) by_kind.at(faults[i].kind()).push_back(i);
  }
  std::vector<int> candidates;
  for (const std::vector<int>& positions : by_kind) {
    if (!positions.empty()) candidates.push_back(OneOf(dice, positions));
  }
  return candidates.empty() || dice.Hit(700'000) ? faults.size() : OneOf(dice, candidates);
}

}  // namespace

// The second term makes it independent of the choice of programs, which repeats every 21 seeds.
bool IsQuiet(uint64_t seed, const PlanOptions& options) {
  return options.profile.empty() && options.service == 0 && !options.clocks_lie && (seed % 3 + seed / 21) % 3 == 2;
}

void DrawQuietCell(const Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kQuiet, kQuietCellDraw);
  const uint32_t replicas = OneOf(dice, std::array{1U, 1U, 2U, 4U});
  // A client must hear a majority of its own cell to tell it from another one, and a replacement needs a quorum without the dead.
  if (dice.Hit(300'000) && !settings.network.clients_mistaken && !settings.admin.replaces) plan.set_replicas(replicas);
}

void QuietenWork(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kQuiet, kQuietWorkDraw);
  if (dice.Hit(700'000)) {
    const auto heals = [](const v1::Workload& workload) {
      const v1::Operation::Kind kind = workload.kind();
      return kind == v1::Operation::END_SESSION || kind == v1::Operation::ZK_CLOSE || kind == v1::Operation::ZK_RECONNECT;
    };
    const auto fails_over = [](const v1::Operation& operation) { return operation.kind() == v1::Operation::TRANSFER; };
    auto& workloads = *plan.mutable_workload();
    workloads.erase(std::remove_if(workloads.begin(), workloads.end(), heals), workloads.end());
    auto& operations = *plan.mutable_operation();
    operations.erase(std::remove_if(operations.begin(), operations.end(), fails_over), operations.end());
  }
  for (v1::Workload& workload : *plan.mutable_workload()) {
    const auto clients = static_cast<uint32_t>(dice.LogIn(1, std::max(1U, workload.clients())));
    if (dice.Hit(300'000)) workload.set_clients(std::min(clients, workload.clients()));
  }
}

void QuietenFaults(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kQuiet, kQuietFaultsDraw);
  v1::Network& network = *plan.mutable_network();
  network.clear_loss_ppm();
  network.clear_duplicate_ppm();
  network.clear_late_ppm();
  network.clear_break_ppm();
  network.set_delay_max_ns(std::min(network.delay_max_ns(), ElectionMinOf(plan) / 4));
  network.set_delay_min_ns(std::min(network.delay_min_ns(), network.delay_max_ns() / 2));

  // Faults that belong together are neighbours in the list.
  const int first = DrawFirstKept(dice, plan);
  auto& faults = *plan.mutable_fault();
  faults.DeleteSubrange(0, first);
  int kept = std::min(faults.size(), kQuietFaultsMax);
  for (int i = kept - 1; i > 0 && IsOperatorsStory(faults[0]); --i) {
    const bool follows_loss = faults[i - 1].kind() == v1::Fault::EMPTY_DIRECTORY && faults[i].kind() == v1::Fault::CRASH_MACHINE;
    if (!IsOperatorsStory(faults[i]) && !follows_loss) kept = i;
  }
  faults.DeleteSubrange(kept, faults.size() - kept);
  // A client that is cut off might hear only another cell.
  const auto misleads = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::STRANGER; };
  if (std::any_of(faults.begin(), faults.end(), misleads)) return;
  // Without that fault there is no other cell to strike.
  const auto of_stranger = [](const v1::Fault& fault) { return fault.process_size() > 0 && fault.process(0).starts_with('s'); };
  faults.erase(std::remove_if(faults.begin(), faults.end(), of_stranger), faults.end());
  const int room = kQuietFaultsMax - (plan.proxies() > 0 ? 1 : 0);  // One is left for SilenceParkedClient.
  const int count = std::min(room, OneOf(dice, std::array{0, 1, 1, 1, 2, 2, 2, 3, 3, 3}));
  const Time since = dice.In(plan.duration_ns() / 10, plan.duration_ns() / 2);
  if (dice.Hit(500'000) && faults.size() < room && FoundersOf(plan) >= 3 && count > 0) CutMasterOffBriefly(dice, since, plan);
  while (faults.size() < count && plan.clients() > 0) AddFaultAtMoment(dice, since, plan);
}

// A client with work is soon recalled, so this one gets none.
void SilenceParkedClient(v1::Plan& plan) {
  uint32_t last = plan.clients();
  while (last > 0 && (last % 4 == 0 || ChosenLeaseOf(plan, last) != 0)) --last;  // These are never parked.
  if (plan.proxies() == 0 || last <= plan.proxies() || plan.fault_size() >= kQuietFaultsMax || plan.clock_watch()) return;
  for (v1::Workload& workload : *plan.mutable_workload()) workload.set_clients(std::min(workload.clients(), last - 1));
  v1::Fault& pause = *plan.add_fault();
  pause.set_kind(v1::Fault::PAUSE);
  pause.add_process("c" + std::to_string(last));
  pause.mutable_on()->set_probe("kKeepAliveAbsorbed");
  pause.mutable_on()->set_since_ns(plan.duration_ns() / 4);
  pause.set_for_ns(2 * TimingOf(plan).lease);
}

}  // namespace bramah::sim
