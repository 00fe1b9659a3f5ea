// What a start, an inspection and a backup would find in a replica's directory after a power cut, a flipped bit or a lost file.
#include <algorithm>
#include <vector>

#include "core/backup/backup.h"
#include "core/storage/inspection.h"
#include "sim/run/trials/trial.h"

namespace bramah::sim {
namespace {

std::vector<Blob> ReadTrialDisk(Disk& disk) {
  std::vector<Blob> contents;
  for (const FileInfo& file : disk.List()) disk.Apply({FileOp::kRead, file.id, {}, 0, file.size, false, {}}, &contents);
  return contents;
}

// A replica refuses the directory of another member or cell, and one that is marked as stale or as having lost a sync.
void TryWrongStart(ReplicaTrial& trial, Disk& disk) {
  const int64_t flaw = trial.dice.In(0, 3);
  const Identity identity{flaw == 0 ? "other" : trial.config.cell, ReplicaId(trial.config.self.value() + (flaw == 1 ? 1 : 0))};
  const FileId mark = flaw == 2 ? FileId{FileKind::kMark, static_cast<uint64_t>(Mark::kStale)} : FileId{FileKind::kUnsynced, 0};
  if (flaw >= 2) disk.Apply({FileOp::kCreate, mark, {}, 0, 0, false, {}}, nullptr);
  replica::Server started(&trial.config);
  Effects out;
  started.Step(trial.now, Boot{&identity, /*seed=*/1, disk.List(), {}, /*machine=*/1}, out);
  started.Step(trial.now, DiskDone{Lane::kBulk, out.disk(out.ops().back()).ticket, ReadTrialDisk(disk)}, out);
  trial.Expect("cause.halt", started.view().halted,
               flaw < 2 ? "start on a foreign directory" : "start despite a mark of lost data");
}

bool MatchesLog(const raft::Log& log, const raft::SnapshotMeta& meta) {
  return meta.index < log.base() ||
         (log.Knows(meta.index) && log.TermAt(meta.index) == meta.term && log.TimeAt(meta.index) == meta.cluster_time);
}

bool HoldsLogUpTo(const storage::Inspection& found, const raft::Log& log, LogIndex upto) {
  if (found.first + found.entries.size() <= upto) return false;
  for (LogIndex index = std::max(found.first, log.base().Next()); index <= upto; index = index.Next()) {
    const raft::Entry& entry = found.entries[index - found.first];
    if (index > log.evicted() ? entry != log.At(index) : !MatchesLog(log, {index, entry.term(), entry.cluster_time(), ""}))
      return false;
  }
  return !found.snapshot.has_value() || MatchesLog(log, found.snapshot->meta);
}

// A backup of the applied entries has the replica's state, also after it was written to a file [C-70].
void TryBackup(const ReplicaTrial& trial, storage::Inspection found) {
  const replica::ServerView& view = trial.view;
  const cell::Limits& limits = trial.config.limits;
  const cell::Limits usual;
  if (limits.sessions_max != usual.sessions_max || limits.handles_per_session_max != usual.handles_per_session_max ||
      limits.bytes_max != usual.bytes_max || limits.children_max != usual.children_max)
    return trial.NotJudged("cell.acknowledged_writes", "a backup applies entries under the default limits");
  found.entries.resize(view.applied.Next() - found.first);
  backup::Backup made;
  backup::Backup read;
  const bool same = !backup::OfReplica(found, made).has_value() && !backup::Read(backup::Write(made), read).has_value() &&
                    read.meta.index == view.applied && MatchesLog(*view.log, read.meta) &&
                    read.cell.digest() == view.cell->digest() &&
                    (view.configured_at > view.applied || read.meta.configuration == view.configuration->SerializeAsString());
  trial.Expect("cell.acknowledged_writes", same, "differ from a backup that is made of its directory");
}

// A backup of a directory that has lost its snapshot is refused, or has a state that the intact one has passed through.
void TryBackupWithoutSnapshot(const ReplicaTrial& trial, Disk disk, storage::Inspection intact) {
  if (!intact.snapshot.has_value()) return;
  disk.Apply({.kind = FileOp::kUnlink, .file = {FileKind::kSnapshot, intact.snapshot->meta.index.value()}}, nullptr);
  const storage::Inspection damaged = storage::Inspect(disk.List(), ReadTrialDisk(disk));
  backup::Backup made;
  if (damaged.refusals.empty() || backup::OfReplica(damaged, made).has_value()) return;
  if (made.meta.index.Next() < intact.first) return trial.NotJudged("cell.acknowledged_writes", "a backup's state is compacted");
  intact.entries.resize(std::min<size_t>(intact.entries.size(), made.meta.index.Next() - intact.first));
  backup::Backup expected;
  const bool same = !backup::OfReplica(intact, expected).has_value() && made.cell.digest() == expected.cell.digest();
  trial.Expect("cell.acknowledged_writes", same, "yield a backup of a state that never existed, if its snapshot were lost");
}

// Damage is refused or harmless, except that the last write may be taken for a torn one [ST-05].
void CheckDamaged(const ReplicaTrial& trial, const storage::Inspection& damaged, const storage::Inspection& found,
                  LogIndex marked, const std::string& damage) {
  const auto state_of = [](const storage::Inspection& of) { return of.snapshot.has_value() ? of.snapshot->state.checksum() : 0; };
  const bool safe = !damaged.refusals.empty() || (damaged.hard == found.hard && HoldsLogUpTo(damaged, *trial.view.log, marked) &&
                                                  (damaged.first != found.first || state_of(damaged) == state_of(found)));
  trial.Expect("raft.durable_before_ack", safe, ("start with wrong data after " + damage).c_str());
}

// A backup still gets every entry that precedes the segment `lost`.
void CheckRescued(const ReplicaTrial& trial, const storage::Inspection& damaged, const storage::Inspection& found, FileId lost) {
  LogIndex upto = trial.view.log->last();
  for (const storage::StoredSegment& segment : found.segments) {
    if (segment.seq >= lost.seq && segment.first) upto = std::min(upto, segment.first.Prev());
  }
  if (upto < found.first) return;
  trial.Expect("cell.acknowledged_writes", damaged.first == found.first && HoldsLogUpTo(damaged, *trial.view.log, upto),
               ("leave readable entries out of a backup after the loss of " + FileName(lost)).c_str());
}

// The last three segments include the current one and its predecessor, even if there is a spare.
void TryLostFiles(const ReplicaTrial& trial, const Disk& disk, const storage::Inspection& found, LogIndex marked) {
  std::vector<FileInfo> files = disk.List();
  std::erase_if(files, [](const FileInfo& file) { return file.id.kind != FileKind::kSegment; });
  for (const FileInfo& file : absl::MakeSpan(files).last(std::min<size_t>(files.size(), 3))) {
    Disk without = disk.Clone();
    without.Apply({.kind = FileOp::kUnlink, .file = file.id}, nullptr);
    const storage::Inspection damaged = storage::Inspect(without.List(), ReadTrialDisk(without));
    CheckDamaged(trial, damaged, found, marked, "the loss of " + FileName(file.id));
    CheckRescued(trial, damaged, found, file.id);
  }
}

}  // namespace

void TryDirectory(ReplicaTrial& trial, Disk disk, LogIndex marked) {
  const raft::Log& log = *trial.view.log;
  const bool synced = trial.config.storage.durability == Durability::kAlways;
  if (synced) disk.CrashMachine({.seed = trial.dice.Roll(), .lost_ppm = 600'000, .torn_ppm = 300'000});
  const storage::Inspection found = storage::Inspect(disk.List(), ReadTrialDisk(disk));
  const auto is_damage = [](const storage::Remark& remark) { return storage::IsDamage(remark.kind); };
  const bool whole = found.refusals.empty() && std::ranges::none_of(found.remarks, is_damage) &&
                     found.first + found.entries.size() == log.last().Next() && HoldsLogUpTo(found, log, log.last());
  trial.Expect("raft.durable_before_ack", whole, "not find its log intact after a crash");
  if (!whole) return;
  TryBackupWithoutSnapshot(trial, disk.Clone(), found);
  if (trial.dice.Hit(300'000)) return TryBackup(trial, found);
  if (trial.dice.Hit(200'000)) return TryWrongStart(trial, disk);
  if (synced) TryLostFiles(trial, disk, found, marked);
  constexpr FileKind kKinds[] = {FileKind::kIdentity, FileKind::kVote, FileKind::kSnapshot, FileKind::kSegment};
  const uint64_t kind = Below(trial.dice.Roll(), std::size(kKinds) + 1);
  const auto flipped = disk.FlipBit(trial.dice.Roll(), kind < std::size(kKinds) ? std::optional(kKinds[kind]) : std::nullopt);
  if (!synced || !flipped.has_value()) return;
  CheckDamaged(trial, storage::Inspect(disk.List(), ReadTrialDisk(disk)), found, marked, "a flip of " + *flipped);
}

}  // namespace bramah::sim
