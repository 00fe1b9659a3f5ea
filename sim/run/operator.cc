#include "sim/run/operator.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "core/base/check.h"
#include "core/raft/members.h"
#include "core/storage/inspection.h"
#include "sim/base/releases.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"
#include "sim/run/checks/operator_checkers.h"
#include "sim/run/quorums.h"

namespace bramah::sim {
namespace {

using Mistake = MistakeChecker::Mistake;

Disk DiskAfter(const std::vector<FileOp>& ops) {
  Disk disk;
  std::vector<Blob> reads;
  for (const FileOp& op : ops) BRAMAH_CHECK(!disk.Apply(op, &reads).has_value());
  return disk;
}

// Everything is durable. The zeros at the end of a preallocated file are not written, which would be slow.
Disk DiskWith(const std::map<FileId, std::string>& files) {
  std::vector<FileOp> ops;
  const auto add = [&ops](FileOp::Kind kind, FileId file) -> FileOp& {
    FileOp& op = ops.emplace_back();
    op.kind = kind;
    op.file = file;
    return op;
  };
  for (const auto& [file, bytes] : files) {
    add(FileOp::kCreate, file);
    add(FileOp::kZeroFill, file).length = bytes.size();
    const size_t used =
        file.kind == FileKind::kSegment ? std::min(bytes.size(), bytes.find_last_not_of('\0') + 1 + kSectorBytes) : bytes.size();
    add(FileOp::kWrite, file).bytes = Blob(bytes.substr(0, used));
    add(FileOp::kSyncData, file);
  }
  add(FileOp::kSyncDir, FileId());
  return DiskAfter(ops);
}

storage::Inspection InspectFiles(const std::map<FileId, std::string>& files) {
  std::vector<FileInfo> listed;
  std::vector<Blob> contents;
  for (const auto& [file, bytes] : files) {
    listed.push_back({file, bytes.size()});
    contents.emplace_back(bytes);
  }
  return storage::Inspect(listed, contents);
}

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
  if (fault.kind() == v1::Fault::COPY_DIRECTORY) copies_[replica] = FilesOf(replica);
  if (fault.kind() == v1::Fault::ROLL_BACK) Lose(replica, fault.for_ns(), copies_[replica], Mistake::kOlderCopy);
  if (fault.kind() == v1::Fault::MOVE) Move(fault, replica);
  if (fault.kind() == v1::Fault::START_COPY && !world_.GoneForGood(replica) && !world_.EndpointAt(replica).empty()) {
    started_copies_.Start(fault, replica, DiskWith(FilesOf(replica)), /*has_log=*/!IsEmpty(replica));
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
  for (ProcessId founder = 0; founder < FoundersOf(plan_); ++founder) moved_early_ = moved_early_ || IsEmpty(founder);
  world_.SetEndpoint(replica, EndpointOf(replica + 1, /*moved=*/true));
  world_.Restart(replica, fault.for_ns());
  for (const Moved& move : moves_) {
    if (move.at != world_.now() || !move.by_list) continue;
    for (v1::Member& member : *nodes_.ConfigOf(move.replica).bootstrap.mutable_members())
      member.set_endpoint(world_.EndpointAt(member.id() - 1));
  }
}

// The manual moves either all members at once, by their lists, or one at a time, which the cell has to record.
bool Operator::MovedByManual() const {
  const auto& members = checkers_.members().members();
  const auto is_gone = [this](const v1::Member& member) { return world_.GoneForGood(member.id() - 1); };
  if (moved_early_ || std::ranges::any_of(members, is_gone)) return false;
  const auto has_moved_with_first = [this](const v1::Member& member) {
    return std::ranges::any_of(moves_, [&](const Moved& move) {
      return move.replica + 1 == member.id() && move.by_list && move.at == moves_.front().at;
    });
  };
  if (std::ssize(moves_) == members.size() && std::ranges::all_of(members, has_moved_with_first)) return true;
  const v1::Member* const recorded = raft::FindMember(checkers_.members(), ReplicaId(moves_.front().replica + 1));
  return moves_.size() == 1 && recorded != nullptr && recorded->endpoint() == world_.EndpointAt(moves_.front().replica);
}

// Whatever the logs and the lists say, all replicas take the site of a list whose endpoints are all new.
void Operator::MoveAll() {
  world_.Note("the operator moves the whole cell");
  v1::Configuration list = ListOfMembers(world_.replicas());
  for (v1::Member& member : *list.mutable_members()) {
    const ProcessId replica = member.id() - 1;
    member.set_endpoint(world_.EndpointAt(replica) + kMovedAgain);
    if (world_.GoneForGood(replica)) continue;
    world_.SetEndpoint(replica, member.endpoint());
    world_.Restart(replica, 0);
  }
  for (ProcessId replica = 0; replica < world_.replicas(); ++replica) {
    replica::ServerConfig& config = nodes_.ConfigOf(replica);
    config.dialling.listed = list;
    for (v1::Member& member : *config.bootstrap.mutable_members()) member = list.members(static_cast<int>(member.id() - 1));
    if (!IsEmpty(replica)) config.bootstrap.clear_members();
  }
  // The operator interrupts a `members move` that may still wait, because the endpoint that it names is gone.
  for (const v1::Operation& operation : plan_.operation()) {
    if (operation.moves() == 0) continue;
    const ProcessId client = world_.replicas() + static_cast<ProcessId>(std::stoul(operation.client().substr(1))) - 1;
    if (!world_.GoneForGood(client)) world_.Restart(client, 0);
  }
}

void Operator::Lose(ProcessId replica, Duration down_for, const Files& files, Mistake mistake) {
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
  started_copies_.End();
  if (!moves_.empty() && !MovedByManual()) MoveAll();
  for (ProcessId replica = 0; replica < world_.replicas(); ++replica) {
    if (world_.GoneForGood(replica)) continue;
    if (nodes_.ConfigOf(replica).features != kSimulatedFeatures) Upgrade(replica, 0);
    if (!misconfigured_.contains(replica)) continue;
    world_.Restart(replica, 0);
    nodes_.ConfigOf(replica) = MakeServerConfig(plan_, ReplicaId(replica + 1));
    checkers_.MistakeMade(replica, Mistake::kNone);
  }
}

void Operator::Restore(const backup::Backup& from, ProcessId founder, Duration at_once_after) {
  for (ProcessId replica = 0; replica < world_.replicas(); ++replica) {
    if (replica < founder || (replica > founder && !IsEmpty(replica))) world_.Restart(replica, kNever);
  }
  // Years pass on the wall clock between two restores, so that each cell has positions with high bits of its own.
  const uint64_t clock_us = ((uint64_t{++restores_} + 1) << cell::kIndexBits) + from.meta.index.value();
  backup::Founder chosen = *backup::NextFounder(from, clock_us);
  chosen.cell = "local";
  chosen.id = ReplicaId(founder + 1);
  chosen.endpoint = plan_.pods() ? EndpointOf(1) : world_.EndpointAt(founder);  // Clients know only the pods.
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
  if (plan_.pods()) world_.SetEndpoint(founder, chosen.endpoint);
  checkers_.MistakeMade(founder, Mistake::kNone);
  const std::vector<FileOp> ops = backup::Restore(from, chosen, Draw(plan_.seed(), Stream::kRestore, founder, 0));
  checkers_.Restored(world_.now(), from, chosen, ops, at_once_after != 0);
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
    if (backup::OfReplica(InspectFiles(FilesOf(replica)), found).has_value() || found.cell.id() == 0) continue;
    if (!best.has_value() || rank(found) > rank(*best)) best = std::move(found);
  }
  const ProcessId founder = world_.replicas() - 1;
  if (!best.has_value() || backup::NextMember(*best).value() > founder + 1 || world_.GoneForGood(founder)) return false;
  Restore(*best, founder, 0);
  world_.Note("the operator restores the cell from a directory");
  return true;
}

Operator::Files Operator::FilesOf(ProcessId replica) const {
  Files files;
  const Disk& disk = world_.DiskOf(replica);
  for (const FileInfo& file : disk.List()) files[file.id] = disk.View(file.id).value_or("");
  return files;
}

bool Operator::IsEmpty(ProcessId replica) const {
  if (const replica::ServerView* const view = ServerAt(world_, replica); view != nullptr && view->ready)
    return !view->log->last();
  const storage::Inspection found = InspectFiles(FilesOf(replica));
  return found.entries.empty() && !found.snapshot.has_value();
}

}  // namespace bramah::sim
