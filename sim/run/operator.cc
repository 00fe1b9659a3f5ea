#include "sim/run/operator.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "core/admin/recovery.h"
#include "core/base/check.h"
#include "sim/base/releases.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"
#include "sim/run/checks/operator_checkers.h"
#include "sim/run/quorums.h"

namespace bramah::sim {
namespace {

using Mistake = MistakeChecker::Mistake;

// The copy of "r2m" is at "s2m".
std::string EndpointOfCopy(const std::string& endpoint) { return "s" + endpoint.substr(1); }

}  // namespace

std::string_view Operator::WhyNot(const v1::Fault& fault, ProcessId replica) {
  if (fault.kind() == v1::Fault::RESTORE && backups_.empty()) return "no BACKUP has been taken";
  if (fault.kind() == v1::Fault::EMPTY_DIRECTORY && plan_.full_strength() && IsEmpty(replica)) return "its log is still empty";
  const bool lacks_copy = fault.kind() == v1::Fault::ROLL_BACK && !copies_[replica].contains({FileKind::kIdentity, 0});
  return lacks_copy ? "there was no COPY_DIRECTORY" : "";
}

void Operator::Act(const v1::Fault& fault, ProcessId replica) {
  if (!WhyNot(fault, replica).empty()) return;
  if (fault.kind() == v1::Fault::UPGRADE) return Upgrade(replica, fault.for_ns());
  if (fault.kind() == v1::Fault::WRONG_MEMBERS) return GiveWrongMembers(fault, replica);
  if (fault.kind() == v1::Fault::EMPTY_DIRECTORY) return EmptyDirectory(replica, fault.for_ns());
  if (fault.kind() == v1::Fault::COPY_DIRECTORY) copies_[replica] = FilesOn(world_.DiskOf(replica));
  if (fault.kind() == v1::Fault::ROLL_BACK) Lose(replica, fault.for_ns(), copies_[replica], Mistake::kOlderCopy);
  if (fault.kind() == v1::Fault::MOVE) Move(fault, replica);
  if (fault.kind() == v1::Fault::START_COPY && !world_.GoneForGood(replica) && !world_.EndpointAt(replica).empty()) {
    StartCopy(fault, replica);
  }
  if (fault.kind() == v1::Fault::RESTORE) {
    backup::Backup from;
    BRAMAH_CHECK(!backup::Read(backups_[fault.amount() % backups_.size()], from).has_value());
    Restore(from, replica, fault.for_ns());
  }
}

void Operator::Upgrade(ProcessId replica, Duration down_for) {
  world_.Restart(replica, down_for);
  nodes_.ConfigOf(replica).features = kSimulatedFeatures;
}

// Replicas that move at the same instant get the same list.
void Operator::Move(const v1::Fault& fault, ProcessId replica) {
  moves_.push_back({replica, world_.now(), /*by_list=*/fault.amount() == 0});
  world_.SetEndpoint(replica, EndpointOf(replica + 1, /*moved=*/true));
  world_.Restart(replica, fault.for_ns());
  for (const Moved& move : moves_) {
    if (move.at != world_.now() || !move.by_list) continue;
    for (v1::Member& member : *nodes_.ConfigOf(move.replica).bootstrap.mutable_members())
      member.set_endpoint(world_.EndpointAt(member.id() - 1));
  }
}

// The copy has no list of founders, so it founds no cell if its log is empty.
void Operator::StartCopy(const v1::Fault& fault, ProcessId replica) {
  const ProcessId process = world_.processes() + replica;
  world_.Restart(process, fault.for_ns());
  world_.Restart(process, kNever);
  const std::string endpoint = EndpointOfCopy(world_.EndpointAt(replica));
  const bool keeps_list = !IsEmpty(replica) && (fault.amount() == replica + 1 || fault.amount() > world_.replicas());
  Nodes::Copy& copy = nodes_.CopyOf(replica);
  copy.config = nodes_.ConfigOf(replica);
  copy.config.bootstrap.clear_members();
  replica::PeerDialling& dialling = copy.config.dialling;
  dialling.listed = keeps_list ? world_.EndpointAt(replica) : endpoint;
  if (!dialling.listen.empty()) dialling.listen = endpoint;
  copy.keeps_address = keeps_list && dialling.listen.empty();
  world_.ReplaceDisk(process, DiskWith(FilesOn(world_.DiskOf(replica))), /*lost=*/false);
  world_.SetEndpoint(process, endpoint);
  world_.Revive(process);
}

// The advice is to return the replicas or to restore. Only a cell that has had a master can be restored.
bool Operator::FollowAdvice() {
  std::vector<v1::StatusReply> answers;
  MemberList present;
  for (ProcessId replica = 0; replica < world_.replicas(); ++replica) {
    std::optional<v1::StatusReply> status = StatusAt(world_, replica);
    if (!status.has_value() || status->standing() == v1::STANDING_JOINING || status->standing() == v1::STANDING_REMOVED) continue;
    answers.push_back(*std::move(status));
    if (!world_.HasLostDisk(replica)) present[replica + 1] = world_.EndpointAt(replica);
  }
  if (std::ranges::all_of(answers, [](const v1::StatusReply& answer) { return answer.last_index() == 0; })) {
    world_.Note("the operator gives all founders the same list");
    for (uint32_t id = 1; id <= FoundersOf(plan_); ++id) present[id] = world_.EndpointAt(id - 1);
    StartAt(present);
    return true;
  }
  const admin::Advice advice = admin::Advise(answers);
  if (advice.kind != admin::Advice::kRestore) return false;
  InterruptMoves();
  const v1::StatusReply& latest = answers[advice.latest];
  const ProcessId founder = latest.member() - 1;
  backup::Backup saved;
  const bool holds_cell = SaveDirectory(world_.DiskOf(founder), nodes_.ConfigOf(founder).limits, saved);
  const bool prefers_return = advice.complete && Dice(plan_.seed(), Stream::kRestore, world_.replicas()).Hit(300'000);
  if (!holds_cell || saved.cell.id() == 0 || !present.contains(latest.member()) || prefers_return) {
    world_.Note("the operator returns the replicas to their recorded addresses");
    StartAt(ListOf(latest.configuration()));
  } else {
    world_.Note("the operator restores the cell from the directory of " + world_.NameOf(founder));
    Restore(saved, founder, /*at_once_after=*/0, present, advice.complete);
  }
  return true;
}

void Operator::StartAt(const MemberList& list) {
  for (const auto& [id, endpoint] : list) {
    if (world_.GoneForGood(id - 1)) continue;
    world_.Restart(id - 1, 0);
    world_.SetEndpoint(id - 1, endpoint);
    if (id <= FoundersOf(plan_)) GiveList(list, nodes_.ConfigOf(id - 1));
  }
}

// A `members move` may still wait for a master, and name an endpoint that is about to go.
void Operator::InterruptMoves() {
  for (const v1::Operation& operation : plan_.operation()) {
    if (operation.moves() == 0) continue;
    const ProcessId client = world_.replicas() + static_cast<ProcessId>(std::stoul(operation.client().substr(1))) - 1;
    if (!world_.GoneForGood(client)) world_.Restart(client, 0);
  }
}

void Operator::Lose(ProcessId replica, Duration down_for, const DirectoryFiles& files, Mistake mistake) {
  erred_ = true;
  world_.Restart(replica, down_for);
  world_.ReplaceDisk(replica, DiskWith(files), /*lost=*/true);
  if (plan_.never_found()) nodes_.ConfigOf(replica).founding.allowed = false;
  checkers_.MistakeMade(replica, mistake);
}

// A founder that has never had a log has nothing to lose.
void Operator::EmptyDirectory(ProcessId replica, Duration down_for) {
  const bool is_pod = pods_.Reset(replica);
  if (is_pod && IsEmpty(replica) && !world_.HasLostDisk(replica)) return world_.Restart(replica, down_for);
  Lose(replica, down_for, {}, Mistake::kEmptied);
}

void Operator::Retire(ProcessId replica) {
  if (IsEmpty(replica)) {
    world_.Restart(replica, kNever);
  } else {
    Lose(replica, kNever, {}, Mistake::kEmptied);
  }
}

void Operator::GiveWrongMembers(const v1::Fault& fault, ProcessId replica) {
  if (!IsEmpty(replica)) return;
  erred_ = true;
  misconfigured_.insert(replica);
  world_.Restart(replica, fault.for_ns());
  v1::Configuration& bootstrap = nodes_.ConfigOf(replica).bootstrap;
  bootstrap.clear_members();
  for (const std::string& name : fault.to()) {
    v1::Member& member = *bootstrap.add_members();
    member.set_id(static_cast<uint32_t>(std::stoul(name.substr(1))));
    member.set_endpoint(name);
  }
  checkers_.MistakeMade(replica, Mistake::kWrongMembers);
}

void Operator::Finish() {
  pods_.End();
  for (ProcessId replica = 0; replica < world_.replicas(); ++replica) {
    if (world_.GoneForGood(replica)) continue;
    if (nodes_.ConfigOf(replica).features != kSimulatedFeatures) Upgrade(replica, 0);
    if (!misconfigured_.contains(replica)) continue;
    world_.Restart(replica, 0);
    nodes_.ConfigOf(replica) = MakeServerConfig(plan_, ReplicaId(replica + 1));
    checkers_.MistakeMade(replica, Mistake::kNone);
  }
}

void Operator::Restore(const backup::Backup& from, ProcessId founder, Duration at_once_after, const MemberList& members,
                       bool is_complete) {
  for (ProcessId replica = 0; replica < world_.replicas(); ++replica) {
    if (members.contains(replica + 1)) continue;
    if (replica < founder || (replica > founder && !IsEmpty(replica))) world_.Restart(replica, kNever);
  }
  // Years pass on the wall clock between two restores, so that each cell has positions with high bits of its own.
  const uint64_t clock_us = ((uint64_t{++restores_} + 1) << cell::kIndexBits) + from.meta.index.value();
  backup::Founder chosen = *backup::NextFounder(from, clock_us);
  chosen.cell = "local";
  chosen.id = ReplicaId(founder + 1);
  chosen.members = members;
  const std::string endpoint = plan_.pods() ? EndpointOf(1) : world_.EndpointAt(founder);  // Clients know only the pods.
  chosen.members[founder + 1] = endpoint;
  // A clock may be slow or fast by rho; twice that is allowed for.
  const auto at_most = [this](Duration local) { return local + local / kMillion * 4 * RhoOf(plan_) + kMillisecond; };
  const Duration zookeeper = plan_.knobs().zk_timeout_ns() == 0 ? 0 : ZkTimeoutOf(plan_) * 3 / 2;
  const Duration down_for = at_once_after == 0 ? 0 : at_once_after + at_most(std::max(TimingOf(plan_).lease_max, zookeeper));
  if (at_once_after != 0) chosen.wait = 0;
  const Duration zookeeper_later = std::max<Duration>(0, ZkTimeoutMaxOf(plan_) - 60 * kSecond);
  opening_wait_ = at_most(chosen.wait);
  zookeeper_opening_wait_ = at_most(chosen.wait == 0 ? 0 : chosen.wait + zookeeper_later);
  opens_at_ = world_.now() + down_for + zookeeper_opening_wait_;
  world_.Restart(founder, down_for);
  if (plan_.pods()) world_.SetEndpoint(founder, endpoint);
  for (const auto& [id, unused] : members) {
    world_.Restart(id - 1, down_for);
    world_.ReplaceDisk(id - 1, Disk(), /*lost=*/false);
    GiveList(members, nodes_.ConfigOf(id - 1));
    nodes_.ConfigOf(id - 1).founding.allowed = false;
  }
  checkers_.MistakeMade(founder, Mistake::kNone);
  const std::vector<FileOp> ops = backup::Restore(from, chosen, Draw(plan_.seed(), Stream::kRestore, founder, 0));
  checkers_.Restored(world_.now(), from, chosen, ops, is_complete);
  world_.TellRestored(from.cell);
  world_.ReplaceDisk(founder, DiskAfter(ops), /*lost=*/false);
  const uint32_t pods = pods_.Restored(founder);
  for (ProcessId other = 1; other < pods; ++other) EmptyDirectory(other, down_for);
}

void Operator::CheckMistakes() { checkers_.CheckMistakes(world_.now(), world_); }

bool Operator::forked() const { return checkers_.forked(); }

bool Operator::HasQuorumBesides(const std::set<ProcessId>& stopped) const {
  const v1::Configuration& members = checkers_.members();
  const auto runs = [&stopped](ReplicaId id) { return !stopped.contains(id.value() - 1); };
  if (members.members().empty()) return QuorumsOf(plan_).AreBothMet(nullptr, FoundersOf(plan_), runs);
  return QuorumsOf(plan_).AreBothMet(&members, world_.replicas(), runs);
}

bool Operator::NeedsRestore() const {
  if (!erred_) return false;
  const auto is_sound = [this](ReplicaId id) {
    return !world_.GoneForGood(id.value() - 1) && !world_.HasLostDisk(id.value() - 1);
  };
  const auto can_go_on = [&](const v1::Configuration& members) {
    const auto is_stuck = [&](const v1::Member& member) {
      return member.seat() != v1::SEAT_VOTER && !is_sound(ReplicaId(member.id()));
    };
    return QuorumsOf(plan_).AreBothMet(&members, world_.replicas(), is_sound) &&
           std::none_of(members.members().begin(), members.members().end(), is_stuck);
  };
  if (checkers_.forked()) return true;
  if (checkers_.members().members().empty()) return !QuorumsOf(plan_).AreBothMet(nullptr, FoundersOf(plan_), is_sound);
  // A later configuration is in force where it is in the log, committed or not.
  for (const v1::Member& member : checkers_.members().members()) {
    const replica::ServerView* const view = is_sound(ReplicaId(member.id())) ? ServerAt(world_, member.id() - 1) : nullptr;
    if (view != nullptr && view->ready && view->configured_at > view->commit && !can_go_on(*view->configuration)) return true;
  }
  return !can_go_on(checkers_.members());
}

bool Operator::RestoreFromDirectory() {
  std::optional<backup::Backup> best;
  const auto rank = [](const backup::Backup& of) {
    return std::tuple(of.configuration.origin(), of.meta.term, of.meta.index);
  };
  for (ProcessId replica = 0; replica < world_.replicas(); ++replica) {
    backup::Backup found;
    if (!SaveDirectory(world_.DiskOf(replica), nodes_.ConfigOf(replica).limits, found) || found.cell.id() == 0) continue;
    if (!best.has_value() || rank(found) > rank(*best)) best = std::move(found);
  }
  const ProcessId founder = world_.replicas() - 1;
  if (!best.has_value() || backup::NextMember(*best).value() > founder + 1 || world_.GoneForGood(founder)) return false;
  Restore(*best, founder, 0);
  world_.Note("the operator restores the cell from a directory");
  return true;
}

bool Operator::IsEmpty(ProcessId replica) const {
  if (const replica::ServerView* const view = ServerAt(world_, replica); view != nullptr && view->ready)
    return !view->log->last();
  const storage::Inspection found = InspectFiles(FilesOn(world_.DiskOf(replica)));
  return found.entries.empty() && !found.snapshot.has_value();
}

}  // namespace bramah::sim
