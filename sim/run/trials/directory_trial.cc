#include "sim/run/trials/directory_trial.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/types/span.h"
#include "core/backup/backup.h"
#include "core/base/problem.h"
#include "core/replica/server.h"
#include "core/storage/inspection.h"

namespace bramah::sim {
namespace {

// ------------------------------------------------------------------------------------------------------ reading a directory

// Returns the contents of all files, in the order of Disk::List.
std::vector<Blob> ReadTrialDisk(Disk& disk) {
  std::vector<Blob> contents;
  for (const FileInfo& file : disk.List()) disk.Apply({.kind = FileOp::kRead, .file = file.id, .length = file.size}, &contents);
  return contents;
}

storage::Inspection InspectTrialDisk(Disk& disk) { return storage::Inspect(disk.List(), ReadTrialDisk(disk)); }

// Returns what a copy of `disk` holds after the loss of one file.
storage::Inspection InspectWithoutFile(const Disk& disk, FileId lost) {
  Disk copy = disk.Clone();
  copy.Apply({.kind = FileOp::kUnlink, .file = lost}, nullptr);
  return InspectTrialDisk(copy);
}

// Returns whether `log` has the term and the time of `meta` at its index. An index that the log has compacted matches.
bool MatchesLog(const raft::Log& log, const raft::SnapshotMeta& meta) {
  if (meta.index < log.base()) return true;
  return log.Knows(meta.index) && log.TermAt(meta.index) == meta.term && log.TimeAt(meta.index) == meta.cluster_time;
}

// Returns whether `entry` is what `log` has at `index`. The log keeps only the term and the time of an evicted entry.
bool IsEntryOfLog(const raft::Log& log, LogIndex index, const raft::Entry& entry) {
  if (index > log.evicted()) return entry == log.At(index);
  return MatchesLog(log, {index, entry.term(), entry.cluster_time(), ""});
}

// Returns whether the directory's snapshot and entries agree with `log`, and reach at least to `upto`.
bool HoldsLogUpTo(const storage::Inspection& found, const raft::Log& log, LogIndex upto) {
  if (found.first + found.entries.size() <= upto) return false;
  for (LogIndex index = std::max(found.first, log.base().Next()); index <= upto; index = index.Next()) {
    if (!IsEntryOfLog(log, index, found.entries[index - found.first])) return false;
  }
  return !found.snapshot.has_value() || MatchesLog(log, found.snapshot->meta);
}

// Returns whether the directory has no damage, and holds exactly the entries of `log`.
bool HoldsIntactLog(const storage::Inspection& found, const raft::Log& log) {
  const auto is_damage = [](const storage::Remark& remark) { return storage::IsDamage(remark.kind); };
  if (!found.refusals.empty() || std::ranges::any_of(found.remarks, is_damage)) return false;
  const bool ends_with_log = found.first + found.entries.size() == log.last().Next();
  return ends_with_log && HoldsLogUpTo(found, log, log.last());
}

// ------------------------------------------------------------------------------------------------------------------ backups

// Returns whether the backup has the state that the replica has applied.
bool IsBackupOfState(const backup::Backup& saved, const replica::ServerView& view) {
  if (saved.meta.index != view.applied || !MatchesLog(*view.log, saved.meta)) return false;
  if (saved.cell.digest() != view.cell->digest()) return false;
  // The view shows only the latest configuration. A backup does not have that one before it is applied.
  return view.configured_at > view.applied || saved.meta.configuration == view.configuration->SerializeAsString();
}

// A backup of the applied entries must have the replica's state, also after it was written to a file [C-70].
void TryBackup(const ReplicaTrial& trial, storage::Inspection found) {
  found.entries.resize(trial.view.applied.Next() - found.first);
  backup::Backup made;
  backup::Backup read;
  std::optional<Problem> problem = backup::OfReplica(found, made, trial.config.limits);
  if (!problem.has_value()) problem = backup::Read(backup::Write(made), read);
  const bool same = !problem.has_value() && IsBackupOfState(read, trial.view);
  trial.Expect("cell.acknowledged_writes", same, "would differ from a backup that is made of its directory");
}

// If the loss of the snapshot keeps a replica from starting, a backup must be refused too, or have a state that the intact
// directory has passed through.
void TryBackupWithoutSnapshot(const ReplicaTrial& trial, const Disk& disk, storage::Inspection intact) {
  if (!intact.snapshot.has_value()) return;
  const storage::Inspection damaged = InspectWithoutFile(disk, {FileKind::kSnapshot, intact.snapshot->meta.index.value()});
  if (damaged.refusals.empty()) return;
  backup::Backup made;
  const std::optional<Problem> refusal = backup::OfReplica(damaged, made, trial.config.limits);
  if (refusal.has_value()) return;
  const LogIndex end = made.meta.index.Next();
  if (end < intact.first) {
    trial.NotJudged("cell.acknowledged_writes", "a backup's state is compacted");
    return;
  }
  intact.entries.resize(std::min<size_t>(intact.entries.size(), end - intact.first));
  backup::Backup expected;
  const std::optional<Problem> problem = backup::OfReplica(intact, expected, trial.config.limits);
  const bool same = !problem.has_value() && made.cell.digest() == expected.cell.digest();
  trial.Expect("cell.acknowledged_writes", same, "would yield a backup of a state that never existed, if its snapshot were lost");
}

// ------------------------------------------------------------------------------------------------------------------- damage

// A replica must refuse the directory of another cell or member, and one that is marked as stale or as having lost a sync.
void TryWrongStart(const ReplicaTrial& trial, Disk& disk) {
  enum class Flaw : uint8_t { kOtherCell, kOtherMember, kStaleMark, kUnsyncedMark };
  const auto flaw = static_cast<Flaw>(trial.dice.In(0, static_cast<int64_t>(Flaw::kUnsyncedMark)));
  Identity identity{trial.config.cell, trial.config.self};
  switch (flaw) {
    case Flaw::kOtherCell: identity.cell = "other"; break;
    case Flaw::kOtherMember: identity.member = trial.config.self.Next(); break;
    case Flaw::kStaleMark:
      disk.Apply({.kind = FileOp::kCreate, .file = {FileKind::kMark, static_cast<uint64_t>(Mark::kStale)}}, nullptr);
      break;
    case Flaw::kUnsyncedMark: disk.Apply({.kind = FileOp::kCreate, .file = {FileKind::kUnsynced, 0}}, nullptr); break;
  }
  replica::Server started(&trial.config);
  Effects out;
  started.Step(trial.now, Boot{&identity, /*seed=*/1, disk.List(), {}, /*machine=*/1}, out);
  while (out.ops().back().op == Effects::Op::kDisk) {
    const Effects::DiskOp batch = out.disk(out.ops().back());
    if (out.file_ops(batch).front().kind != FileOp::kRead) break;
    std::vector<Blob> reads;
    for (const FileOp& op : out.file_ops(batch)) disk.Apply(op, &reads);
    started.Step(trial.now, DiskDone{Lane::kBulk, batch.ticket, reads}, out);
    if (started.view().halted) break;
  }
  const bool foreign = flaw == Flaw::kOtherCell || flaw == Flaw::kOtherMember;
  trial.Expect("cause.halt", started.view().halted,
               foreign ? "would start on a foreign directory" : "would start despite a mark of lost data");
}

// Damages copies of one intact directory, and judges what is left.
class DamageTrial {
 public:
  // `intact` is the inspection of the directory. It and `trial` outlive this object. See TryDirectory for `previous_write`.
  DamageTrial(const ReplicaTrial& trial, const storage::Inspection& intact, LogIndex previous_write)
      : trial_(trial), intact_(intact), previous_write_(previous_write) {}

  // Loses each of the last three segments in turn. These include the current one and its predecessor, even if the next segment
  // has already been prepared.
  void LoseSegments(const Disk& disk) const {
    std::vector<FileInfo> segments = disk.List();
    std::erase_if(segments, [](const FileInfo& file) { return file.id.kind != FileKind::kSegment; });
    for (const FileInfo& segment : absl::MakeSpan(segments).last(std::min<size_t>(segments.size(), 3))) {
      const storage::Inspection damaged = InspectWithoutFile(disk, segment.id);
      CheckRefusedOrHarmless(damaged, "the loss of " + FileName(segment.id));
      CheckRescued(damaged, segment.id);
    }
  }

  // Flips a bit of the latest write to a drawn kind of file, or a bit anywhere.
  void FlipBit(Disk& disk) const {
    constexpr std::optional<FileKind> kKinds[] = {FileKind::kIdentity, FileKind::kVote, FileKind::kSnapshot, FileKind::kSegment,
                                                  std::nullopt};
    const std::optional<FileKind> kind = kKinds[Below(trial_.dice.Roll(), std::size(kKinds))];
    const std::optional<std::string> flipped = disk.FlipBit(trial_.dice.Roll(), kind);
    if (flipped.has_value()) CheckRefusedOrHarmless(InspectTrialDisk(disk), "a flip of " + *flipped);
  }

 private:
  static uint64_t SnapshotChecksum(const storage::Inspection& found) {
    return found.snapshot.has_value() ? found.snapshot->state.checksum() : 0;
  }

  // The latest write may be missing, because a start cannot tell damage to it from a torn write [ST-05].
  bool IsHarmless(const storage::Inspection& damaged) const {
    if (damaged.hard != intact_.hard || !HoldsLogUpTo(damaged, *trial_.view.log, previous_write_)) return false;
    const bool same_snapshot = damaged.first == intact_.first;
    return !same_snapshot || SnapshotChecksum(damaged) == SnapshotChecksum(intact_);
  }

  // `damage` names the fault for the report.
  void CheckRefusedOrHarmless(const storage::Inspection& damaged, const std::string& damage) const {
    const bool safe = !damaged.refusals.empty() || IsHarmless(damaged);
    trial_.Expect("raft.durable_before_ack", safe, "would start with wrong data after " + damage);
  }

  // A backup must still get every entry that precedes the segment `lost`.
  void CheckRescued(const storage::Inspection& damaged, FileId lost) const {
    LogIndex upto = trial_.view.log->last();
    for (const storage::StoredSegment& segment : intact_.segments) {
      if (segment.seq >= lost.seq && segment.first) upto = std::min(upto, segment.first.Prev());
    }
    if (upto < intact_.first) return;
    const bool rescued = damaged.first == intact_.first && HoldsLogUpTo(damaged, *trial_.view.log, upto);
    trial_.Expect("cell.acknowledged_writes", rescued,
                  "would leave readable entries out of a backup after the loss of " + FileName(lost));
  }

  const ReplicaTrial& trial_;
  const storage::Inspection& intact_;
  LogIndex previous_write_;
};

}  // namespace

void TryDirectory(const ReplicaTrial& trial, Disk disk, LogIndex previous_write) {
  const bool synced = trial.config.storage.durability == Durability::kAlways;
  if (synced) disk.CrashMachine({.seed = trial.dice.Roll(), .lost_ppm = 600'000, .torn_ppm = 300'000});
  const storage::Inspection found = InspectTrialDisk(disk);
  const bool intact = HoldsIntactLog(found, *trial.view.log);
  trial.Expect("raft.durable_before_ack", intact, "would not find its log intact after a crash");
  if (!intact) return;
  TryBackupWithoutSnapshot(trial, disk, found);
  if (trial.dice.Hit(300'000)) {
    TryBackup(trial, found);
  } else if (trial.dice.Hit(200'000)) {
    TryWrongStart(trial, disk);
  } else if (synced) {
    const DamageTrial damage(trial, found, previous_write);
    damage.LoseSegments(disk);
    damage.FlipBit(disk);
  }
}

}  // namespace bramah::sim
