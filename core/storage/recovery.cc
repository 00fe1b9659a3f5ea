#include "core/storage/recovery.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/keyed.h"
#include "core/storage/file_ops.h"
#include "core/storage/format.h"
#include "core/storage/log_chain.h"
#include "core/storage/segment_scan.h"
#include "core/storage/snapshot_file.h"

namespace bramah::storage {
namespace {

constexpr uint64_t kDiskIdStream = 0x6469736b;
// Of a segment that a replica has to wait for when it starts; the next one is as large as they are otherwise.
constexpr uint64_t kFirstSegmentBytes = 1 << 20;
constexpr char kReplaceMember[] = "keep the directory as evidence and replace this member";

StartingPoint Refuse(HaltReason why, Problem problem) {
  StartingPoint refused;
  refused.refusal = Refusal{why, std::move(problem)};
  return refused;
}

StartingPoint RefuseDamaged(HaltReason why, const std::string& cause) { return Refuse(why, {cause, kReplaceMember}); }

std::string Describe(const Identity& identity) {
  const bool any = identity.disk_high == 0 && identity.disk_low == 0;
  return absl::StrCat("cell '", identity.cell, "', replica ", identity.member.value(), ", ",
                      any ? "any disk"
                          : absl::StrCat("disk ", absl::Hex(identity.disk_high, absl::kZeroPad16),
                                         absl::Hex(identity.disk_low, absl::kZeroPad16)));
}

bool IsExpected(const Identity& found, const Identity& expect) {
  const bool any_disk = expect.disk_high == 0 && expect.disk_low == 0;
  return found.cell == expect.cell && found.member == expect.member &&
         (any_disk || (found.disk_high == expect.disk_high && found.disk_low == expect.disk_low));
}

// Gives the writer a new segment for the batch it holds.
void WriteSegment(uint64_t segment_bytes, StartingPoint& point) {
  const uint64_t size = std::max(std::min(segment_bytes, kFirstSegmentBytes), point.wal.SpareNeeded());
  std::optional<Spare> spare = Spare{point.next_segment++, size};
  AppendAllocateSegment(spare->seq, spare->size, &point.ops);
  point.wal.AppendWrite(&spare, &point.ops);
}

void AppendIdentity(const Identity& identity, std::vector<FileOp>* ops) {
  const FileId temporary{FileKind::kIdentityTmp, 0};
  ops->push_back(CreateFile(temporary));
  ops->push_back(WriteFile(temporary, 0, Blob(EncodeIdentity(identity))));
  ops->push_back(SyncFile(temporary));
  ops->push_back(RenameFile(temporary, {FileKind::kIdentity, 0}));
}

class Recoverer {
 public:
  Recoverer(const Identity& expect, uint64_t segment_bytes, const FoundFiles& found)
      : expect_(expect), segment_bytes_(segment_bytes), found_(found) {}

  StartingPoint Run();

 private:
  // Each looks at one kind of file; false: `result_.refusal` is set.
  bool ReadIdentity();
  bool ReadVotes();
  bool ReadLog();
  bool ReachesSnapshot();

  // Each adds operations.
  void RemoveTemporaries();
  void RenewIdentity();
  void RewriteSnapshot();
  void ContinueLog();
  void StartLogBehindSnapshot();
  void RewriteVotes();
  void RewriteNames();
  void EndSupersededLogs();
  bool MayReplaceSomething() const;
  void ListLeftovers();

  bool Refused(StartingPoint refused) {
    result_ = std::move(refused);
    return false;
  }
  LogIndex snapshot_index() const {
    return result_.recovered.snapshot.has_value() ? result_.recovered.snapshot->meta.index : LogIndex();
  }

  const Identity& expect_;
  const uint64_t segment_bytes_;
  const FoundFiles& found_;
  const absl::Span<const FileInfo> files_ = found_.files;
  const absl::Span<const SegmentScan> scans_ = found_.scans;
  StartingPoint result_;
  Owner owner_;
  uint32_t first_slot_ = 0;       // the vote slot to rewrite first
  LogChain chain_;
};

StartingPoint Recoverer::Run() {
  if (!ReadIdentity() || !ReadVotes()) return std::move(result_);
  result_.recovered.snapshot = found_.snapshot;
  if (!ReadLog()) return std::move(result_);
  RemoveTemporaries();
  RenewIdentity();
  RewriteSnapshot();
  if (ReachesSnapshot()) {
    ContinueLog();
  } else {
    StartLogBehindSnapshot();
  }
  RewriteVotes();
  RewriteNames();
  EndSupersededLogs();
  ListLeftovers();
  return std::move(result_);
}

bool Recoverer::ReadIdentity() {
  const std::optional<Blob>& bytes = found_.identity;
  if (!bytes.has_value()) {
    return Refused(
        Refuse(HaltReason::kIncompleteFormat,
               {"the directory has files but no identity: formatting was interrupted, or the identity file was removed",
                "give this replica an empty directory if it never joined the cell"}));
  }
  if (const uint32_t version = DirectoryVersionOf(bytes->view()); version > kDirectoryVersion) {
    return Refused(Refuse(
        HaltReason::kForeignDirectory,
        {absl::StrCat("the directory has format ", version, ", but this program supports only formats up to ", kDirectoryVersion),
         "start the version that wrote it, or a later one"}));
  }
  const std::optional<Identity> found = ParseIdentity(bytes->view());
  if (!found.has_value()) return Refused(RefuseDamaged(HaltReason::kIncompleteFormat, "the identity file is damaged"));
  if (!IsExpected(*found, expect_)) {
    return Refused(Refuse(HaltReason::kForeignDirectory,
                          {absl::StrCat("the directory belongs to ", Describe(*found), ", but expected ", Describe(expect_)),
                           "correct --id and --cell, or use this replica's own directory; a new replica needs an empty one"}));
  }
  result_.recovered.identity = *found;
  owner_ = OwnerOf(*found);
  return true;
}

bool Recoverer::ReadVotes() {
  std::array<std::string_view, 2> slots;
  for (const uint32_t slot : {0u, 1u}) {
    if (found_.votes[slot].has_value()) slots[slot] = found_.votes[slot]->view();
  }
  std::optional<RecoveredVote> vote = RecoverVote(owner_, slots);
  if (!vote.has_value()) {
    return Refused(RefuseDamaged(HaltReason::kCorruptVote, "both copies of the term and vote are damaged"));
  }
  SOMETIMES(result_.probes, kRecoveredOneVoteSlot, vote->one_only);
  result_.votes = vote->slots;
  first_slot_ = 1 - vote->winner;
  return true;
}

bool Recoverer::ReadLog() {
  if (!scans_.empty()) result_.next_segment = scans_.back().seq + 1;
  chain_ = FollowLog(scans_, snapshot_index());
  if (!chain_.damage.empty()) return Refused(RefuseDamaged(HaltReason::kCorruptLog, chain_.damage));
  if (chain_.start.last <= snapshot_index()) return true;
  const std::string gap = absl::StrCat("the log starts after index ", chain_.start.last.value(), ", but the newest ",
                                       found_.bad_snapshot ? "readable " : "", "snapshot ends at ", snapshot_index().value());
  const bool no_snapshot = found_.bad_snapshot || !snapshot_index();
  return Refused(RefuseDamaged(no_snapshot ? HaltReason::kCorruptSnapshot : HaltReason::kCorruptLog, gap));
}

// Whether the log continues the snapshot. If not, a snapshot from the leader was installed, and the crash came before the segment
// that supersedes the old log.
bool Recoverer::ReachesSnapshot() {
  const std::optional<raft::Snapshot>& snapshot = result_.recovered.snapshot;
  return !snapshot.has_value() || (chain_.end.last >= snapshot->meta.index && chain_.floor_term == snapshot->meta.term);
}

// The start needs their space [ST-19].
void Recoverer::RemoveTemporaries() {
  for (const FileInfo& file : files_) {
    if (file.id.kind == FileKind::kSnapshotTmp) result_.ops.push_back(UnlinkFile(file.id));
  }
  if (!result_.ops.empty()) result_.ops.push_back(SyncDirectory());
}

// Before anything is written that a program of the version before would misread.
void Recoverer::RenewIdentity() {
  if (DirectoryVersionOf(found_.identity->view()) == kDirectoryVersion) return;
  AppendIdentity(result_.recovered.identity, &result_.ops);
  result_.ops.push_back(SyncDirectory());
}

// What was read may exist only in the page cache, and a sync may have failed and forgotten it. So what lies behind the last mark
// is written again [ST-01, ST-02]: into a new segment, because part of it may be durable and promised, and a crash must not find
// it half overwritten. Everything before the mark is durable as it is.
void Recoverer::ContinueLog() {
  const std::optional<LogPoint>& marked = chain_.marked;
  std::vector<LiveSegment> segments;
  for (const SegmentScan* scan : chain_.segments) {
    if (!marked.has_value() || scan->seq > marked->place.seq) break;
    LogIndex max_index;
    for (const SegmentScan::Entry& entry : scan->entries) max_index = std::max(max_index, entry.index);
    segments.push_back({scan->seq, scan->file_bytes, max_index});
  }
  result_.wal = marked.has_value() ? WalWriter(owner_, std::move(segments), *marked)
                                   : WalWriter(owner_, chain_.start.last, chain_.start.last_term);
  result_.wal.index() = std::move(chain_.index);
  // The mark may lie in a segment that does not belong to the log and will be removed; then a new header says the same.
  const bool mark_stays = marked.has_value() && std::any_of(chain_.segments.begin(), chain_.segments.end(),
                                                            [&](const SegmentScan* scan) { return scan->mark == marked->place; });
  const bool in_place = mark_stays && marked->place.seq == chain_.end.place.seq && chain_.tail.empty();
  if (!in_place) {
    if (marked.has_value()) result_.wal.RequestRoll();
    if (!chain_.tail.empty()) result_.wal.Append(chain_.tail_first, chain_.tail);
    WriteSegment(segment_bytes_, result_);
  }
  result_.recovered.first = snapshot_index().Next();
  result_.recovered.entries = std::move(chain_.entries);
  SOMETIMES(result_.probes, kRecoveredTornTail, chain_.segments.back()->residue);
  SOMETIMES(result_.probes, kRecoveredUnsyncedTail, !chain_.tail.empty());
}

void Recoverer::StartLogBehindSnapshot() {
  const raft::SnapshotMeta& meta = result_.recovered.snapshot->meta;
  result_.wal = WalWriter(owner_, meta.index, meta.term);
  WriteSegment(segment_bytes_, result_);
  result_.recovered.first = meta.index.Next();
}

void Recoverer::RewriteVotes() {
  // A snapshot may be ahead of them: it is written by the other lane. Nothing was promised in a term that the slots do not know.
  const bool installed = result_.recovered.entries.empty() && result_.recovered.snapshot.has_value();
  const Term last_term = installed ? result_.recovered.snapshot->meta.term : chain_.end.last_term;
  const Term term = std::max(last_term, result_.votes.hard().term);
  if (term > result_.votes.hard().term) result_.votes.Set({term, ReplicaId(), result_.votes.hard().promise});
  for (const uint32_t slot : {0u, 1u}) {
    if (!found_.votes[slot].has_value()) result_.ops.push_back(CreateFile({FileKind::kVote, slot}));
  }
  // The winner may exist only in the page cache, and a crash must not find both slots half written [ST-01].
  result_.ops.push_back(SyncFile({FileKind::kVote, 1 - first_slot_}));
  result_.votes.AppendWrite(&result_.ops, first_slot_);
  result_.recovered.hard = result_.votes.hard();
}

// A name that was read may not be durable. That of the identity is certain once a vote was stored.
void Recoverer::RewriteNames() {
  if (result_.votes.generation() == 1) AppendIdentity(result_.recovered.identity, &result_.ops);
  result_.ops.push_back(SyncDirectory());
}

// Before a log that starts behind it, which would be left without its beginning. The snapshot's name is certain once something it
// replaced was removed.
void Recoverer::RewriteSnapshot() {
  if (!result_.recovered.snapshot.has_value() || !MayReplaceSomething()) return;
  const FileId file{FileKind::kSnapshot, snapshot_index().value()};
  AppendSnapshotFile(owner_, *result_.recovered.snapshot, &result_.ops);
  result_.ops.push_back(SyncDirectory());
  result_.ops.push_back(ReadBack(file, 0, std::ranges::find(files_, file, &FileInfo::id)->size));
}

bool Recoverer::MayReplaceSomething() const {
  const auto is_other = [&](const FileInfo& file) {
    return file.id.kind == FileKind::kSnapshot && file.id.seq != snapshot_index().value();
  };
  const auto is_first = [](const SegmentScan& scan) {
    return scan.header.has_value() && scan.header->first_index == LogIndex(1);
  };
  return std::any_of(files_.begin(), files_.end(), is_other) || std::any_of(scans_.begin(), scans_.end(), is_first);
}

// Until its removal is durable, a superseded log would pass for the current one if that were lost [ST-07]. Its roll record goes
// behind its last mark, because what follows may exist only in the page cache.
void Recoverer::EndSupersededLogs() {
  const uint64_t first_live = result_.wal.segments().front().seq;
  for (const SegmentScan& old : scans_) {
    const auto follows = [&old](const SegmentScan& scan) { return scan.header && scan.header->previous.seq == old.seq; };
    if (old.seq >= first_live || std::ranges::any_of(scans_, follows)) continue;
    Position end{old.seq, kSegmentHeaderBytes};
    for (const SegmentScan& scan : scans_) {
      if (scan.mark.seq == old.seq) end = std::max(end, scan.mark);
    }
    const SegmentScan::Boundary* const boundary = old.FindBoundary(end.offset);
    if (boundary == nullptr || NextBlock(end.offset) + kRollRecordBytes > old.file_bytes) continue;
    AppendRoll(end, boundary->crc, result_.recovered.first, first_live, &result_.ops);
  }
}

// Everything that is not part of the starting point.
void Recoverer::ListLeftovers() {
  const auto is_live = [&](uint64_t seq) { return std::ranges::count(result_.wal.segments(), seq, &LiveSegment::seq) > 0; };
  for (const FileInfo& file : files_) {
    const bool leftover = file.id.kind == FileKind::kIdentityTmp ||
                          (file.id.kind == FileKind::kSegment && !is_live(file.id.seq)) ||
                          (file.id.kind == FileKind::kSnapshot && file.id.seq != snapshot_index().value());
    if (leftover) result_.leftovers.push_back(file.id);
  }
}

}  // namespace

StartingPoint Format(const Identity& expect, uint64_t seed, uint64_t segment_bytes, const raft::Snapshot* snapshot) {
  if (expect.cell.size() > kCellNameBytesMax) {
    return Refuse(HaltReason::kMisconfigured, {"the cell's name is longer than 255 bytes", "choose a shorter one"});
  }
  if (expect.disk_high != 0 || expect.disk_low != 0) {
    return Refuse(HaltReason::kForeignDirectory, {absl::StrCat("the directory is empty, but expected ", Describe(expect)),
                                                  "mount its disk, or replace this member"});
  }
  StartingPoint result;
  Identity& identity = result.recovered.identity;
  identity = expect;
  identity.disk_high = Draw(seed, kDiskIdStream, expect.member.value(), 0);
  identity.disk_low = Draw(seed, kDiskIdStream, expect.member.value(), 1);
  const Owner owner = OwnerOf(identity);
  result.votes = VoteSlots::New(owner);
  result.votes.AppendFormat(&result.ops);
  result.wal = snapshot == nullptr ? WalWriter(owner, LogIndex(), Term()) : WalWriter(owner, snapshot->meta.index, snapshot->meta.term);
  if (snapshot != nullptr) AppendSnapshotFile(owner, *snapshot, &result.ops);
  WriteSegment(segment_bytes, result);
  result.recovered.first = result.wal.last().Next();
  result.ops.push_back(SyncDirectory());
  AppendIdentity(identity, &result.ops);
  result.ops.push_back(SyncDirectory());
  return result;
}

Problem StaleDirectoryProblem() {
  return {"it lacks entries that this replica has acknowledged",
          "replace the replica with 'bramah members replace', or if a majority has stopped, see 'bramah snapshot restore'"};
}

std::optional<Refusal> FindLostPromise(absl::Span<const FileInfo> files, uint64_t machine) {
  const FileId stale{FileKind::kMark, static_cast<uint64_t>(Mark::kStale)};
  if (std::any_of(files.begin(), files.end(), [stale](const FileInfo& file) { return file.id == stale; })) {
    return Refusal{HaltReason::kStaleDirectory, StaleDirectoryProblem()};
  }
  const auto tells = [machine](const FileInfo& file) { return file.id.kind == FileKind::kUnsynced && file.id.seq != machine; };
  if (std::none_of(files.begin(), files.end(), tells)) return std::nullopt;
  return Refusal{
      HaltReason::kLostPromise,
      {"the machine or its disk failed before everything was synced", "replace this member, as if its disk were lost"}};
}

StartingPoint Recover(const Identity& expect, uint64_t segment_bytes, const FoundFiles& found) {
  return Recoverer(expect, segment_bytes, found).Run();
}

StartingPoint Recover(const Identity& expect, uint64_t segment_bytes, absl::Span<const FileInfo> files,
                      absl::Span<const Blob> contents) {
  DirectoryReader reader(files);
  for (std::vector<FileOp> ops; reader.NextBatch(1, &ops); ops.clear()) {
    std::vector<Blob> reads;
    for (const FileOp& op : ops) reads.push_back(contents[std::ranges::find(files, op.file, &FileInfo::id) - files.begin()]);
    reader.Completed(reads);
  }
  return Recover(expect, segment_bytes, reader.found());
}

}  // namespace bramah::storage
