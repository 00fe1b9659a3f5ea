// Faults that outlast changes of leader, and stretches without any. Families of their own, apart from those of fault_plan.cc: each
// has dice that no other shifts.
#include <algorithm>
#include <iterator>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"
#include "sim/plan/quorums.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

// Entities of Stream::kFaultTimes.
enum LongFamily : uint64_t {
  kCalms = 2'000,
  kHeld = 2'001,
  kStreaks = 2'002,
  kAway = 2'003,
  kReturned = 2'004,
  kMet = 2'005,
  kLeaving = 2'006,
  kStopped = 2'007,
  kCore = 2'008,
  kMasterCut = 2'009,
  kSlowSyncs = 2'010,
  kSuccessor = 2'011,
  kLateRequests = 2'101,
};

std::string Replica(const v1::Plan& plan, Dice& dice) { return absl::StrCat("r", dice.In(1, plan.replicas())); }

v1::Fault& Add(v1::Plan& plan, v1::Fault::Kind kind, Time at, Duration length) {
  v1::Fault& fault = *plan.add_fault();
  fault.set_kind(kind);
  fault.set_at_ns(std::min<Time>(at, plan.duration_ns()));
  fault.set_for_ns(length);
  return fault;
}

void PlaceCalms(const Settings& settings, v1::Plan& plan) {
  if (settings.calm_every == 0 || plan.clocks_lie()) return;
  Dice dice(plan.seed(), Stream::kFaultTimes, kCalms);
  for (Time at = dice.In(1, settings.calm_every); at < plan.duration_ns(); at += dice.In(1, 2 * settings.calm_every)) {
    const Duration length = dice.LogIn(settings.calm.min, settings.calm.max);
    Add(plan, v1::Fault::CALM, at, length);
    at += length;
  }
}

// Longer than a majority may take to begin an election.
Duration DrawLasting(const v1::Plan& plan, Dice& dice) {
  return 3 * kSecond + plan.knobs().founding_wait_ns() + dice.In(25, 40) * ElectionMinOf(plan);
}

// A bare quorum and the clients have a calm. Each other replica is cut off in one direction or both, or has a slow disk.
void SpareMajority(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kFaultTimes, kCore);
  const uint32_t founders = FoundersOf(plan);
  const Duration length = DrawLasting(plan, dice);
  if (!dice.Hit(200'000) || founders < 3 || plan.clocks_lie() || 2 * length > plan.duration_ns()) return;
  const Time at = dice.In(kSecond, plan.duration_ns() - length);
  const int64_t first = dice.In(0, founders - 1);
  const auto name = [&](uint32_t i) { return absl::StrCat("r", (first + i) % founders + 1); };
  v1::Fault& calm = Add(plan, v1::Fault::CALM, at, length);
  if (plan.clients() > 0) calm.add_core("c*");
  const uint32_t needed = founders - SpareFoundersOf(plan);
  for (uint32_t i = 0; i < needed; ++i) calm.add_core(name(i));
  for (uint32_t i = needed; i < founders; ++i) {
    const int64_t how = dice.In(0, 3);
    v1::Fault& fault = Add(plan, how == 0 ? v1::Fault::SLOW_DISK : v1::Fault::CUT, at, length);
    if (how == 0) {
      fault.add_process(name(i));
      fault.set_amount(static_cast<uint64_t>(dice.LogIn(ElectionMinOf(plan) / 4, 10 * ElectionMinOf(plan))));
      continue;
    }
    fault.add_from(how == 1 ? name(i) : "r*");
    fault.add_to(how == 1 ? "r*" : name(i));
    fault.set_both_ways(how == 3);
  }
}

// Whether the network is well within the limits under which a majority has to make progress.
bool HasSoundNetwork(const v1::Plan& plan) {
  const v1::Network& network = plan.network();
  return network.loss_ppm() + network.late_ppm() + network.break_ppm() <= 50'000 &&
         network.delay_max_ns() <= ElectionMinOf(plan) / 4;
}

// In a calm, the master comes to hear no replica. They all hear it, and therefore do not campaign. In half of these plans it
// is the first master.
void CutMasterForLong(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kFaultTimes, kMasterCut);
  const Duration length = DrawLasting(plan, dice);
  const Duration elected = plan.knobs().founding_wait_ns() + 6 * ElectionMinOf(plan);
  if (!dice.Hit(300'000) || FoundersOf(plan) < 3 || plan.clocks_lie() || !HasSoundNetwork(plan)) return;
  if (2 * (elected + length) > plan.duration_ns()) return;
  const Time from = dice.Hit(500'000) ? 0 : dice.In(0, plan.duration_ns() - elected - length);
  Add(plan, v1::Fault::CALM, from, elected + length).add_core("r*");
  v1::Fault& cut = Add(plan, v1::Fault::CUT, from + elected, length);
  cut.add_from("r*");
  cut.add_to(std::string(kMaster));
}

// Fast enough to serve, but the four syncs of a vote take longer than an election timeout. The replicas first have a calm
// that is long enough for all the elections that may fail.
void SlowAllSyncs(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kFaultTimes, kSlowSyncs);
  const Duration election = ElectionMinOf(plan);
  const Duration calm = plan.knobs().founding_wait_ns() + 80 * election;
  if (!dice.Hit(80'000) || plan.clocks_lie() || !HasSoundNetwork(plan)) return;
  if (plan.network().delay_max_ns() > election / 20 || 2 * calm > plan.duration_ns()) return;
  plan.mutable_disk()->set_sync_min_ns(election / 2);
  plan.mutable_disk()->set_sync_max_ns(election * 3 / 5);
  Add(plan, v1::Fault::CALM, 0, calm).add_core("r*");
}

// Single messages that are several leaders late: votes, entries, their acknowledgements, and what clients are told.
void HoldMessages(const Settings& settings, v1::Plan& plan) {
  static constexpr const char* kEvents[] = {"VoteGranted",   "BecameCandidate", "BecameLeader", "SteppedDown",
                                            "EntryAppended", "CommitAdvanced",  "Applied",      "SessionLease"};
  constexpr int64_t kRare = 4;  // the first so many
  Dice dice(plan.seed(), Stream::kFaultTimes, kHeld);
  const Duration election = plan.knobs().election_min_ns();
  for (uint32_t i = 0; i < settings.network.messages_held; ++i) {
    const int64_t event = dice.In(0, std::size(kEvents) - 1);
    const int64_t ordinal = dice.LogIn(1, event < kRare ? 50 : 2'000);
    const int64_t to = dice.In(0, 3);
    v1::Fault& fault = Add(plan, v1::Fault::HOLD, 0, dice.LogIn(election, 200 * election));
    fault.mutable_on()->set_event(kEvents[event]);
    fault.mutable_on()->set_ordinal(static_cast<uint32_t>(ordinal));
    fault.set_between_effects(true);
    fault.add_to(to == 0 && plan.clients() > 0 ? "c*" : to == 1 ? "r*" : Replica(plan, dice));
  }
}

// A client that was cut off has a new connection when what it sent on the former one arrives: its master never heard of the end of
// that.
void HoldBackClients(const Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kFaultTimes, kReturned);
  const Duration lease = plan.knobs().lease_ns();
  for (uint32_t i = 0; plan.clients() > 0 && i < settings.network.messages_held / 4; ++i) {
    const std::string client = absl::StrCat("c", dice.In(1, plan.clients()));
    const Time at = dice.In(kSecond, std::max(kSecond, plan.duration_ns()));
    const Duration held = dice.In(lease, 2 * lease);
    const Duration sent = dice.In(10 * kMillisecond, kSecond);
    const Duration cut_off = dice.In(held / 4, held * 3 / 4);
    v1::Fault& hold = Add(plan, v1::Fault::HOLD, at, held);
    hold.add_from(client);
    hold.add_to("r*");
    v1::Fault& cut = Add(plan, v1::Fault::CUT, at + sent, cut_off);
    cut.add_from(client);
    cut.add_to("r*");
  }
}

// One disk fails again before everybody has recovered from the last time. Half of these logs are slower than an election as well,
// and their replica is cut off for a while: what it still writes then is of a leader who is none any more.
void StrikeDisksInARow(const Settings& settings, v1::Plan& plan) {
  if (settings.disks.disk_streak_every == 0) return;
  static constexpr v1::Fault::Kind kKinds[] = {v1::Fault::FAIL_SYNC, v1::Fault::FAIL_WRITE, v1::Fault::CRASH_PROCESS,
                                               v1::Fault::CRASH_MACHINE};
  Dice dice(plan.seed(), Stream::kFaultTimes, kStreaks);
  const Duration election = plan.knobs().election_min_ns();
  for (Time from = dice.In(kSecond, kSecond + settings.disks.disk_streak_every); from < plan.duration_ns();
       from += dice.In(settings.disks.disk_streak_every / 2, settings.disks.disk_streak_every * 3 / 2)) {
    const std::string victim = Replica(plan, dice);
    const bool slow = dice.Hit(500'000);
    const Duration slower = dice.LogIn(election / 2, 10 * election);
    const Duration alone = dice.LogIn(election, 10 * election);
    Time at = from;
    if (slow) {
      v1::Fault& disk = Add(plan, v1::Fault::SLOW_DISK, from, 20 * election);
      disk.add_process(victim);
      disk.set_amount(static_cast<uint64_t>(slower));
      for (const bool back : {false, true}) {
        v1::Fault& cut = Add(plan, v1::Fault::CUT, from + slower / 4, alone);
        cut.add_from(back ? "r*" : victim);
        cut.add_to(back ? victim : "r*");
      }
      at += dice.In(slower / 4, 2 * slower);
    }
    const int64_t more = dice.In(slow ? 0 : 1, 3);
    for (int64_t i = 0; i < more; ++i) {
      const v1::Fault::Kind kind = kKinds[dice.In(0, std::size(kKinds) - 1)];
      Add(plan, kind, at, dice.LogIn(kMillisecond, 100 * kMillisecond)).add_process(victim);
      at += dice.LogIn(100 * kMicrosecond, 2 * election);
    }
    Add(plan, v1::Fault::CRASH_MACHINE, at, dice.LogIn(kMillisecond, kSecond)).add_process(victim);
  }
}

// No more than the cell can spare, those with rotten disks included: the others must go on without them.
void TakeAway(const Settings& settings, v1::Plan& plan) {
  const uint32_t founders = FoundersOf(plan);
  const uint32_t spare = SpareFoundersOf(plan);
  const uint32_t most = spare - std::min(spare, settings.disks.rotten_replicas);
  Dice dice(plan.seed(), Stream::kFaultTimes, kAway);
  const int64_t first = dice.In(0, founders - 1);
  for (uint32_t i = 0; i < std::min(settings.processes.replicas_away, most); ++i) {
    const Time at = dice.In(kSecond, std::max(kSecond, plan.duration_ns() / 2));
    Add(plan, v1::Fault::STOP_REPLICA, at, 0).add_process(absl::StrCat("r", (first + i) % founders + 1));
  }
}

void MeetStrangers(const Settings& settings, v1::Plan& plan) {
  if (settings.network.stranger_every == 0) return;
  Dice dice(plan.seed(), Stream::kFaultTimes, kMet);
  for (Time at = kSecond + dice.In(0, settings.network.stranger_every); at < plan.duration_ns();
       at += dice.In(settings.network.stranger_every / 2, settings.network.stranger_every * 3 / 2)) {
    v1::Fault& fault =
        Add(plan, v1::Fault::STRANGER, at, dice.LogIn(settings.network.mistaken.min, settings.network.mistaken.max));
    fault.add_from("r*");
    if (settings.network.clients_mistaken) fault.add_from("c*");
    // A stranger that has no cell yet might take the place of a newcomer.
    fault.add_to(absl::StrCat("r", dice.In(1, FoundersOf(plan))));
  }
}

// Replicas that say to be another replica, and clients that say to be another client or a replica.
void SendImpostors(const Settings& settings, v1::Plan& plan) {
  if (!settings.network.certificates) return;
  plan.set_certificates(true);
  if (settings.network.impostor_every == 0) return;
  Dice dice(plan.seed(), Stream::kImpostors, 1);
  for (Time at = kSecond + dice.In(0, settings.network.impostor_every); at < plan.duration_ns();
       at += dice.In(settings.network.impostor_every / 2, settings.network.impostor_every * 3 / 2)) {
    // Pods share a certificate, so the manual has to trust each of them not to pass for another.
    const bool client = (dice.Hit(500'000) || plan.pods()) && plan.clients() > 0;
    const bool as_client = client && dice.Hit(700'000);
    const std::string liar = client ? absl::StrCat("c", dice.In(1, plan.clients())) : Replica(plan, dice);
    const std::string claim = as_client ? absl::StrCat("c", dice.In(1, plan.clients())) : Replica(plan, dice);
    v1::Fault& fault = Add(plan, v1::Fault::IMPOSTOR, at, dice.LogIn(100 * kMillisecond, 3 * kSecond));
    fault.add_from(liar);
    fault.add_to(claim);
  }
}

void StopMachines(const Settings& settings, v1::Plan& plan) {
  if (settings.processes.machine_stopped_every == 0) return;
  Dice dice(plan.seed(), Stream::kFaultTimes, kStopped);
  for (Time at = dice.In(kSecond, kSecond + settings.processes.machine_stopped_every); at < plan.duration_ns();
       at += dice.In(settings.processes.machine_stopped_every / 2, settings.processes.machine_stopped_every * 3 / 2)) {
    const std::string replica = Replica(plan, dice);
    Add(plan, v1::Fault::TRANSFER, at, 0).add_process(replica);
    const Time down = at + dice.LogIn(10 * kMicrosecond, 100 * kMillisecond);
    Add(plan, v1::Fault::CRASH_MACHINE, down, dice.LogIn(kMillisecond, 2 * kSecond)).add_process(replica);
  }
}

// Whoever leads makes room for another. Half of them are stopped soon afterwards, whether that one leads by then or not; and what some
// of them say then comes elections later, when others have led.
void LetMastersLeave(const Settings& settings, v1::Plan& plan) {
  if (settings.admin.transfer_every == 0) return;
  Dice dice(plan.seed(), Stream::kFaultTimes, kLeaving);
  const Duration election = plan.knobs().election_min_ns();
  uint32_t ordinal = 0;
  for (Time at = dice.In(kSecond, kSecond + settings.admin.transfer_every); at < plan.duration_ns();
       at += dice.In(settings.admin.transfer_every / 2, settings.admin.transfer_every * 3 / 2)) {
    Add(plan, v1::Fault::TRANSFER, at, 0).add_process("r*");
    ++ordinal;
    const bool stopped = dice.Hit(500'000);
    const Duration alive = dice.LogIn(kMicrosecond, 2 * election);
    const Duration away = dice.LogIn(kMillisecond, 2 * kSecond);
    const bool late = dice.Hit(200'000);
    const Duration later = dice.LogIn(election / 4, 40 * election);
    const auto after_transfer = [&](v1::Fault::Kind kind, Duration length) -> v1::Fault& {
      v1::Fault& fault = Add(plan, kind, 0, length);
      fault.mutable_on()->set_event("Transferred");
      fault.mutable_on()->set_ordinal(ordinal);
      return fault;
    };
    if (stopped) after_transfer(v1::Fault::CRASH_PROCESS, away).mutable_on()->set_after_ns(alive);
    if (!late) continue;
    v1::Fault& hold = after_transfer(v1::Fault::HOLD, later);
    hold.set_between_effects(true);
    hold.add_to("r*");
  }
}

}  // namespace

void PutOffFaults(Time end, v1::Plan& plan) {
  auto& operations = *plan.mutable_operation();
  const auto fails_over = [end](const v1::Operation& each) {
    return each.kind() == v1::Operation::TRANSFER && each.at_ns() < end;
  };
  operations.erase(std::remove_if(operations.begin(), operations.end(), fails_over), operations.end());
  auto& faults = *plan.mutable_fault();
  const auto is_early = [end](const v1::Fault& fault) { return !fault.has_on() && fault.at_ns() < end; };
  faults.erase(std::remove_if(faults.begin(), faults.end(), is_early), faults.end());
  for (v1::Fault& fault : faults) {
    if (fault.has_on()) fault.mutable_on()->set_since_ns(std::max(end, fault.on().since_ns()));
  }
}

// The master is cut off with an entry that nobody else has, and its successor dies as it is elected. Only the former master can
// be elected then, although the others have a later term.
void LoseSuccessor(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kFaultTimes, kSuccessor);
  const Time elected = plan.knobs().founding_wait_ns() + 6 * ElectionMinOf(plan);
  const Duration length = DrawLasting(plan, dice);
  const auto conflicts = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::STRANGER || IsOfOperator(fault.kind()); };
  const bool needs_all_others = FoundersOf(plan) == 3 || FoundersOf(plan) == 4;
  if (!dice.Hit(400'000) || !needs_all_others || !HasSoundNetwork(plan) || plan.clock_watch() || plan.clocks_lie()) return;
  if (2 * (elected + length) > plan.duration_ns() || std::ranges::any_of(plan.fault(), conflicts)) return;
  PutOffFaults(elected + length, plan);
  const auto add = [&](v1::Fault::Kind kind, Duration lasts, const char* event) -> v1::Fault& {
    v1::Fault& fault = Add(plan, kind, 0, lasts);
    fault.mutable_on()->set_event(event);
    fault.mutable_on()->set_since_ns(elected);
    fault.set_between_effects(true);
    return fault;
  };
  add(v1::Fault::CRASH_PROCESS, length, "BecameLeader");
  v1::Fault& cut = add(v1::Fault::CUT, 4 * ElectionMinOf(plan), "EntryAppended");
  cut.add_to("r*");
  cut.set_both_ways(true);
}

void AddLongFaults(const Settings& settings, v1::Plan& plan) {
  PlaceCalms(settings, plan);
  HoldMessages(settings, plan);
  HoldBackClients(settings, plan);
  StrikeDisksInARow(settings, plan);
  TakeAway(settings, plan);
  MeetStrangers(settings, plan);
  SendImpostors(settings, plan);
  StopMachines(settings, plan);
  LetMastersLeave(settings, plan);
  if (!settings.mixed) return;
  SlowAllSyncs(plan);
  CutMasterForLong(plan);
  SpareMajority(plan);
}

void DelayRequests(v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kFaultTimes, kLateRequests);
  // A client leaves a connection after 2 s of silence, and its session has to outlast the delay.
  const Duration delay = dice.In(3 * kSecond, 4 * kSecond);
  const bool has_room = plan.fault_size() < 3 && plan.duration_ns() > 3 * delay;
  if (!dice.Hit(700'000) || !has_room || TimingOf(plan).lease < 2 * delay) return;
  v1::Fault& fault = Add(plan, v1::Fault::SLOW_LINK, dice.In(delay, plan.duration_ns() - 2 * delay), kSecond);
  fault.add_from("c*");
  fault.add_to("r*");
  fault.set_amount(static_cast<uint64_t>(delay));
}

}  // namespace bramah::sim
