// Plans in which programs on the client library and daemons meet what can happen to a cell in its life.
#include <algorithm>
#include <array>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/quorums.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

// c1 and c2 carry out the operator's commands, and c1 may run a proxy. The programs follow.
constexpr uint32_t kPlainClients = 2;
constexpr uint64_t kProgramsEvery = 7;  // seeds; coprime to the 100 shares of the other profiles

enum class CellFate : uint8_t { kFaultsOnly, kRestored, kMembersReplaced, kAddressesTaken, kMoved, kRolledBack };

CellFate FateOfCell(const v1::Plan& plan) {
  constexpr std::array kFates = {CellFate::kFaultsOnly,     CellFate::kRestored,  CellFate::kMembersReplaced,
                                 CellFate::kAddressesTaken, CellFate::kMoved,     CellFate::kRestored,
                                 CellFate::kRolledBack,     CellFate::kFaultsOnly};
  const CellFate fate = kFates.at(plan.seed() % kFates.size());
  if (SetsQuorums(plan) && fate != CellFate::kAddressesTaken) return CellFate::kFaultsOnly;  // The others change members.
  const bool needs_three = fate == CellFate::kMembersReplaced || fate == CellFate::kRolledBack;
  const bool fits = plan.duration_ns() >= 20 * kSecond && (!needs_three || FoundersOf(plan) == kProgramFounders);
  return fits ? fate : CellFate::kFaultsOnly;
}

v1::Program& AddProgram(v1::Plan& plan, v1::Program::Kind kind, uint32_t cell = 0) {
  plan.set_clients(plan.clients() + 1);
  v1::Program& program = *plan.add_program();
  program.set_kind(kind);
  program.set_client(absl::StrCat("c", plan.clients()));
  program.set_cell(cell);
  return program;
}

// A second program of a kind can hide that the first one has stopped working, so often there is only one.
void AddPopulation(Dice& dice, v1::Program::Kind kind, v1::Plan& plan) {
  for (int64_t left = dice.In(1, 2); left > 0; --left) AddProgram(plan, kind);
}

// Without rescans, a missed event stays missed.
void AddMirrors(Dice& dice, v1::Plan& plan) {
  plan.set_other_cells(1);
  const uint32_t source = dice.Hit(700'000) ? 0 : 1;
  const bool adopt = dice.Hit(600'000);
  const bool rescans = dice.Hit(600'000);
  const auto add_mirror = [&](v1::Program::Kind kind, uint32_t from) {
    v1::Program& mirror = AddProgram(plan, kind, from);
    mirror.set_target_cell(1 - from);
    mirror.set_adopt(adopt && kind == v1::Program::MIRROR);
    mirror.set_rescan_ns(rescans ? 2 * kSecond : 0);
  };
  AddProgram(plan, v1::Program::TREE_WRITER, source).set_changes_acls(rescans);
  for (int64_t left = dice.In(1, 2); left > 0; --left) add_mirror(v1::Program::MIRROR, source);
  if (dice.Hit(900'000) && rescans) AddProgram(plan, v1::Program::COPY_OWNER, 1 - source);
  if (dice.Hit(300'000)) add_mirror(v1::Program::MIRROR_BACK, 1 - source);
  if (dice.Hit(700'000)) AddProgram(plan, v1::Program::TRAVELLER);
  AddProgram(plan, v1::Program::CALLER, 1);
}

// The mean time between two ASKs; 0: it only reacts.
Duration PaceOf(v1::Program::Kind kind) {
  if (kind == v1::Program::TREE_WRITER) return 150 * kMillisecond;
  if (kind == v1::Program::DNS_WRITER) return 400 * kMillisecond;
  return kind == v1::Program::MIRROR || kind == v1::Program::MIRROR_BACK ? 0 : kSecond;
}

v1::Operation& AddOperationAt(v1::Plan& plan, v1::Operation::Kind kind, const std::string& client, Time at) {
  v1::Operation& operation = *plan.add_operation();
  operation.set_kind(kind);
  operation.set_client(client);
  operation.set_at_ns(at);
  return operation;
}

// The last founder crashes as master, and so redirects nobody. Then sessions end and the master changes again. Only the learnt
// members lead to the cell.
void ReplaceAllMembers(v1::Plan& plan) {
  const Duration step = plan.duration_ns() / 40;
  AddOperationAt(plan, v1::Operation::TRANSFER, "c2", step).set_successor(kProgramFounders);
  for (uint32_t id = 1; id <= kProgramFounders; ++id) {
    for (uint32_t attempt = 0; attempt < 4; ++attempt) {
      v1::Operation& change = AddOperationAt(plan, v1::Operation::CHANGE_MEMBERS, "c2", step * (4 * id - 2 + attempt));
      // A replacement in one step comes with a transfer, and each redirection names the members.
      if (id == kProgramFounders || attempt < 2) change.set_joins(id + kProgramFounders);
      if (id == kProgramFounders || attempt >= 2) change.set_leaves(id);
    }
  }
  for (const v1::Program& program : plan.program())
    AddOperationAt(plan, v1::Operation::EVICT, "c2", 19 * step).set_of(program.client());
}

void StopFormerMembers(v1::Plan& plan) {
  const Duration step = plan.duration_ns() / 40;
  v1::Fault& crash = AddTimedFault(plan, v1::Fault::CRASH_PROCESS, "", 10 * step - kMillisecond, 0);
  for (uint32_t id = 1; id <= kProgramFounders; ++id) crash.add_process(EndpointOf(id));
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, kMaster, 21 * step, 10 * step);
}

// The programs act while the master hears them but cannot answer. Then it dies with the responses and events that it owes.
void LoseNews(Dice& dice, Time at, v1::Plan& plan) {
  const Duration unheard = dice.In(ElectionMinOf(plan) / 2, ElectionMinOf(plan) / 2 + TimingOf(plan).margin / 4);
  for (const v1::Program& program : plan.program()) {
    for (int left = PaceOf(program.kind()) == 0 ? 0 : 2; left > 0; --left)
      AddOperationAt(plan, v1::Operation::ASK, program.client(), at + dice.In(0, unheard / 2));
  }
  const auto add = [&](v1::Fault::Kind kind, Duration after, Duration length) -> v1::Fault& {
    v1::Fault& fault = AddTriggeredFault(plan, kind, "", length);
    fault.mutable_on()->set_event("EntryAppended");
    fault.mutable_on()->set_since_ns(at);
    fault.mutable_on()->set_ordinal(1);
    fault.mutable_on()->set_after_ns(after);
    return fault;
  };
  add(v1::Fault::CUT, 0, unheard + kMillisecond).add_to("c*");
  add(v1::Fault::CRASH_PROCESS, unheard, dice.LogIn(kMillisecond, kSecond));
}

// An outage of one lease puts every session into jeopardy, and the grace period lets it survive.
void AddJeopardies(Dice& dice, CellFate fate, v1::Plan& plan) {
  const Duration lease = plan.knobs().lease_ns();
  const Duration tenth = plan.duration_ns() / 10;
  plan.mutable_knobs()->set_grace_ns(std::max<Duration>(plan.knobs().grace_ns(), lease + kSecond));
  AddTimedFault(plan, v1::Fault::CRASH_PROCESS, "r*", dice.In(tenth, 3 * tenth), lease);
  if (fate != CellFate::kRolledBack) AddTimedFault(plan, v1::Fault::CRASH_PROCESS, "r*", dice.In(7 * tenth, 8 * tenth), lease);
}

// Long enough for sessions to expire.
void TakeAddresses(Dice& dice, v1::Plan& plan) {
  plan.set_strangers_come_later(true);
  const Duration length = 2 * plan.knobs().lease_ns() + plan.knobs().grace_ns();
  AddLinkFault(plan, v1::Fault::STRANGER, "c*", "r*", dice.In(plan.duration_ns() / 6, plan.duration_ns() / 2), length);
}

// To a replica, this looks like a copy of the cell at other addresses.
void MoveWholeCell(v1::Plan& plan) {
  const Time at = plan.duration_ns() / 2;
  for (uint32_t id = 1; id <= FoundersOf(plan); ++id) {
    AddTimedFault(plan, v1::Fault::MOVE, EndpointOf(id), at, kMillisecond);
    AddOperationAt(plan, v1::Operation::CHANGE_MEMBERS, "c2", at + (id + 1) * kSecond).set_moves(id);
  }
}

// While r3 is paused, the others go back to copies, write until their logs are longer than before, and restart.
void RollBackQuorum(v1::Plan& plan) {
  const Time back = plan.duration_ns() - 8 * kSecond;
  AddTimedFault(plan, v1::Fault::PAUSE, "r3", back - kMillisecond, 7 * kSecond);
  for (const char* const replica : {"r1", "r2"}) {
    AddTimedFault(plan, v1::Fault::COPY_DIRECTORY, replica, back - 3 * kSecond / 2, 0);
    AddTimedFault(plan, v1::Fault::ROLL_BACK, replica, back, kMillisecond);
    AddTimedFault(plan, v1::Fault::CRASH_PROCESS, replica, back + 6 * kSecond, kMillisecond);
  }
}

}  // namespace

bool FixesCell(const PlanOptions& options) {
  return options.clients || options.durability.value_or(v1::Knobs::ALWAYS) != v1::Knobs::ALWAYS || options.clocks_lie;
}

std::string ProgramProfileOf(uint64_t seed, const PlanOptions& options) {
  const std::vector<std::string>& known = options.programs;
  if (std::ranges::contains(known, options.profile)) return options.profile;
  if (FixesCell(options) || known.empty() || !options.profile.empty() || seed % kProgramsEvery != kProgramsEvery - 1) return "";
  return known[seed / kProgramsEvery % known.size()];
}

void DrawPrograms(const std::string& profile, Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kPrograms, 0);
  const CellFate fate = FateOfCell(plan);
  plan.set_clients(kPlainClients);
  using P = v1::Program;
  if (profile == "mirror") {
    AddMirrors(dice, plan);
  } else if (profile == "dns") {
    for (const P::Kind kind : {P::DNS_SERVER, P::DNS_WRITER}) AddPopulation(dice, kind, plan);
    for (const P::Kind kind : {P::DNS_MEMBER, P::CALLER, P::CANDIDATE}) AddProgram(plan, kind);
  } else {
    for (const P::Kind kind : {P::CANDIDATE, P::LOCK_COMMAND}) AddPopulation(dice, kind, plan);
    for (const P::Kind kind : {P::CALLER, P::TREE_CACHE}) AddProgram(plan, kind);
    AddProgram(plan, P::TREE_WRITER).set_changes_acls(true);
  }
  plan.set_proxies(dice.Hit(500'000) ? 1 : 0);
  v1::Knobs& knobs = *plan.mutable_knobs();
  v1::Network& network = *plan.mutable_network();
  knobs.clear_keepalive_spacing_ns();
  ShortLeases(dice, knobs);
  network.set_delay_max_ns(std::min(network.delay_max_ns(), ElectionMinOf(plan) / 8));
  network.set_delay_min_ns(std::min(network.delay_min_ns(), network.delay_max_ns() / 2));
  // Most stories need a cell that gets through them.
  if (dice.Hit(750'000) && fate != CellFate::kFaultsOnly) settings = Quiet(settings);
  settings.processes.down.max = std::min(settings.processes.down.max, kSecond);
  settings.disks.rotten_replicas = settings.processes.replicas_away = settings.clients.clients_stopped = 0;
  settings.admin.members_change_every = settings.network.stranger_every = settings.calm_every = 0;
  settings.network.certificates = settings.network.certificates && fate != CellFate::kAddressesTaken;
  settings.mixed = settings.admin.members_stay = true;
  if (fate == CellFate::kRestored) settings.admin.story = Story::kRestore;
  settings.admin.spares = fate == CellFate::kRestored          ? 4
                          : fate == CellFate::kMembersReplaced ? 3
                          : fate == CellFate::kRolledBack      ? 1
                                                               : 0;
  if (fate == CellFate::kRolledBack) knobs.set_snapshot_after_entries(10'000);
  plan.set_maintenance(fate == CellFate::kRolledBack);
  plan.set_seed_list(fate == CellFate::kMembersReplaced);
}

void AddProgramStory(const Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kPrograms, 1);
  const uint32_t clients = plan.clients();
  plan.set_clients(kPlainClients);
  AddOperator(settings, plan);
  AddStream(plan, v1::Operation::SET, 100, "f", 1, 0);
  plan.set_clients(clients);
  for (const v1::Program& program : plan.program()) {
    const Duration pace = PaceOf(program.kind());
    for (Time at = dice.In(0, pace); pace > 0 && at < plan.duration_ns(); at += dice.LogIn(pace / 100, 6 * pace)) {
      AddOperationAt(plan, v1::Operation::ASK, program.client(), at);
    }
    const Time evicted = dice.In(0, (program.kind() == v1::Program::CANDIDATE ? 2 : 4) * plan.duration_ns());
    if (evicted < plan.duration_ns()) AddOperationAt(plan, v1::Operation::EVICT, "c2", evicted).set_of(program.client());
  }
  const CellFate fate = FateOfCell(plan);
  if (fate != CellFate::kMembersReplaced) AddJeopardies(dice, fate, plan);
  if (fate == CellFate::kMembersReplaced) ReplaceAllMembers(plan);
  if (fate == CellFate::kAddressesTaken) TakeAddresses(dice, plan);
  if (fate == CellFate::kMoved) MoveWholeCell(plan);
  if (fate == CellFate::kRolledBack) RollBackQuorum(plan);
}

void AddProgramFaults(bool quiet, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kPrograms, 2);
  const CellFate fate = FateOfCell(plan);
  const auto is_story = [](const v1::Fault& fault) { return IsOfOperator(fault.kind()) || fault.kind() == v1::Fault::STRANGER; };
  const bool keeps_its_faults = dice.Hit(500'000) || std::ranges::any_of(plan.fault(), is_story);
  if (quiet && keeps_its_faults && fate != CellFate::kMembersReplaced) return;
  if (quiet) plan.clear_fault();
  if (fate == CellFate::kMembersReplaced) return StopFormerMembers(plan);
  v1::Network& network = *plan.mutable_network();
  if (!quiet && network.late_ppm() == 0) {  // A response may then be overtaken by that to a later request.
    network.set_late_ppm(40'000);
    network.set_late_max_ns(12 * network.delay_max_ns() + 2 * plan.disk().sync_max_ns());
  }
  const Duration part = plan.duration_ns() / 8;
  for (int64_t number = quiet ? 4 : 1; number <= 4; ++number) LoseNews(dice, number * part + dice.In(0, part / 2), plan);
}

}  // namespace bramah::sim
