// Cells that change their members: an operator who lets replicas join and leave, and the profile that is about that.
#include <algorithm>
#include <iterator>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/plan/generator/profile_parts.h"

namespace bramah::sim {
namespace {

constexpr size_t kMembersMost = 5;
// The operator asks again, until it has been heard by a master who may do it.
constexpr int kTries = 4;
// A learner comes, joins, and votes.
constexpr uint32_t kStepsOfChange = 3;
struct Replacement {
  Time at = 0;  // when the operator first asks for it
  uint32_t left = 0;
};

bool MembersChange(const Settings& settings, const v1::Plan& plan) {
  return settings.admin.members_change_every > 0 && plan.clients() > 0;
}

// A cell that will lose some of its founders for good needs all others; more may join.
bool MembersLeave(const Settings& settings) {
  return settings.disks.rotten_replicas == 0 && settings.processes.replicas_away == 0;
}

// Each step of a change is a chance: whoever makes it, is concerned by it or just looks on dies, stalls or is cut off right then.
// `concerned`: by each change, who joins or else leaves.
void StrikeAtChanges(v1::Plan& plan, const std::vector<uint32_t>& concerned) {
  static constexpr v1::Fault::Kind kKinds[] = {v1::Fault::CRASH_PROCESS, v1::Fault::CRASH_MACHINE, v1::Fault::PAUSE, v1::Fault::CUT};
  Dice dice(plan.seed(), Stream::kMembers, 2);
  const Duration election = plan.knobs().election_min_ns();
  for (uint32_t step = 0; step < kStepsOfChange * concerned.size(); ++step) {
    const bool strikes = dice.Hit(400'000);
    const v1::Fault::Kind drawn = kKinds[dice.In(0, std::size(kKinds) - 1)];
    // Nobody would notice a slew in a pause.
    const v1::Fault::Kind kind = plan.clock_watch() && drawn == v1::Fault::PAUSE ? v1::Fault::CRASH_PROCESS : drawn;
    const bool leader = dice.Hit(400'000);
    const int64_t anybody = dice.In(1, plan.replicas());
    const std::string other = absl::StrCat("r", dice.Hit(500'000) ? concerned[step / kStepsOfChange] : anybody);
    const Duration after = dice.LogIn(10 * kMicrosecond, 2 * election);
    const Duration length = dice.LogIn(kMillisecond, 10 * election);
    if (!strikes) continue;
    v1::Fault& fault = AddTriggeredFault(plan, kind, "", length);
    fault.mutable_on()->set_event("MembersChanged");
    fault.mutable_on()->set_ordinal(step + 1);
    fault.mutable_on()->set_after_ns(after);
    if (kind == v1::Fault::CUT) {
      fault.add_to("r*");
      if (!leader) fault.add_from(other);
    } else if (!leader) {
      fault.add_process(other);
    }
  }
}

// A newcomer that dies with a part of the log believes what that says of the members.
void StrikeNewcomer(v1::Plan& plan, Dice& dice, uint32_t id) {
  const bool strikes = dice.Hit(300'000);
  const int64_t commits = dice.LogIn(1, 100);
  if (!strikes) return;
  v1::Fault& fault = AddTriggeredFault(plan, v1::Fault::CRASH_PROCESS, EndpointOf(id), kMillisecond);
  fault.mutable_on()->set_event("CommitAdvanced");
  fault.mutable_on()->set_process(fault.process(0));
  fault.mutable_on()->set_ordinal(static_cast<uint32_t>(commits));
}

// Some are replaced because they lost their disks, just before the operator asks for it.
void LoseDisks(const Settings& settings, v1::Plan& plan, const std::vector<Replacement>& replacements) {
  Dice dice(plan.seed(), Stream::kLostDisks, 1);
  const Duration election = plan.knobs().election_min_ns();
  uint32_t founders = (plan.founders() - 1) / 2;  // that may be lost: more of them would make the cell anew
  for (const Replacement& replacement : replacements) {
    const bool lost = dice.Hit(settings.admin.disks_lost_ppm);
    const Duration away = dice.LogIn(2 * election, 10 * election);
    const Duration before = dice.LogIn(kMillisecond, settings.admin.members_change_every / 2);
    const bool founder = replacement.left <= plan.founders();
    if (!lost || replacement.at < away + before || (founder && founders == 0)) continue;
    if (founder) --founders;
    AddTimedFault(plan, v1::Fault::LOSE_DISK, EndpointOf(replacement.left), replacement.at - before - away, away);
  }
}

}  // namespace

void AddNewcomers(const Settings& settings, v1::Plan& plan) {
  if (!MembersChange(settings, plan)) return;
  plan.set_founders(plan.replicas());
  plan.set_replicas(plan.replicas() + settings.admin.newcomers);
}

// What is asked for is right if every earlier change was made. If not, the cell refuses some of it.
void AddMemberChanges(const Settings& settings, v1::Plan& plan) {
  if (!MembersChange(settings, plan)) return;
  Dice dice(plan.seed(), Stream::kMembers, 0);
  const bool may_leave = MembersLeave(settings);
  std::vector<uint32_t> members;
  for (uint32_t id = 1; id <= plan.founders(); ++id) members.push_back(id);
  uint32_t latest = plan.founders();
  std::vector<uint32_t> concerned;
  std::vector<Replacement> replacements;
  for (Time at = kSecond + dice.In(0, settings.admin.members_change_every); at < plan.duration_ns();
       at += dice.In(settings.admin.members_change_every / 2, settings.admin.members_change_every * 3 / 2)) {
    const bool joins = latest < plan.replicas() && (members.size() == 1 || !may_leave || dice.Hit(700'000));
    const bool leaves = may_leave && members.size() > 1 && (!joins || members.size() >= kMembersMost || dice.Hit(600'000));
    if (!joins && !leaves) break;
    const auto leaver = members.begin() + dice.In(0, static_cast<int64_t>(members.size()) - 1);
    const uint32_t left = leaves ? *leaver : 0;
    if (leaves) members.erase(leaver);
    if (joins) members.push_back(++latest);
    concerned.push_back(joins ? latest : left);
    if (joins && leaves) replacements.push_back({at, left});
    const uint32_t client = static_cast<uint32_t>(dice.In(1, plan.clients()));
    for (int i = 0; i < kTries; ++i) {
      v1::Operation& operation = *plan.add_operation();
      operation.set_kind(v1::Operation::CHANGE_MEMBERS);
      const uint32_t askers = plan.operators() > 0 && i > 0 ? plan.operators() : plan.clients();  // the first may be denied
      operation.set_client(absl::StrCat("c", (client + static_cast<uint32_t>(i)) % askers + 1));
      operation.set_at_ns(at + i * settings.admin.members_change_every / (2 * kTries));
      operation.set_joins(joins ? latest : 0);
      operation.set_leaves(left);
    }
  }
  StrikeAtChanges(plan, concerned);
  if (settings.network.stranger_every == 0) LoseDisks(settings, plan, replacements);
  for (uint32_t id = plan.founders() + 1; id <= latest; ++id) StrikeNewcomer(plan, dice, id);
}

void Members(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  plan.set_replicas(3);
  settings.admin.newcomers = 6;
  Lan(*plan.mutable_network());
  plan.mutable_network()->set_loss_ppm(static_cast<uint32_t>(dice.In(0, 20'000)));
  OrdinaryDisk(*plan.mutable_disk());
  const Duration election = plan.knobs().election_min_ns();
  settings.admin.members_change_every = dice.LogIn(kSecond, 10 * kSecond);
  settings.processes.crash_process_every = dice.LogIn(kSecond, 10 * kSecond);
  settings.processes.crash_machine_every = dice.LogIn(2 * kSecond, 20 * kSecond);
  settings.network.cut_every = dice.LogIn(kSecond, 10 * kSecond);
  settings.processes.down = dice.Hit(500'000) ? Span{0, 20 * kMillisecond} : Span{10 * kMillisecond, 2 * kSecond};
  settings.network.cut = {election, 10 * election};
  settings.triggers.masters_struck = static_cast<uint32_t>(dice.In(0, 20));
  settings.triggers.reign_max = 3 * kSecond;
  settings.work.operations = 600;
}

}  // namespace bramah::sim
