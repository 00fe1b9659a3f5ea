#include "core/storage/storage.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/storage/file_ops.h"
#include "core/storage/format.h"

namespace bramah::storage {
namespace {

constexpr Duration kRetryAfter = 100 * kMillisecond;
constexpr Duration kSnapshotRetryAfter = kSecond;  // it may have written much before it found no space, but the log may wait
constexpr Duration kLogSyncEvery = kSecond;
constexpr uint64_t kSegmentBytesMin = 4 * kBlockBytes;
constexpr uint64_t kSegmentBytesMax = 1 << 30;
// A sync of blocks that were written before changes no metadata, and is faster. For batches of this size, writing every block
// twice costs more than that saves.
constexpr uint64_t kLargeBatchBytes = 256 << 10;

bool IsSync(const FileOp& op) { return op.kind == FileOp::kSyncData || op.kind == FileOp::kSyncDir; }

bool IsLogSync(const FileOp& op) { return op.kind == FileOp::kSyncData && op.file.kind == FileKind::kSegment; }

// How many operations of a batch that met a lack need not be done again; nothing if the failure is final. What was written since
// the last sync is written once more, for a sync that failed may have dropped it [ST-02]; a rename can be done only once. Whether
// names are durable that could not be synced, nobody knows [ST-09].
std::optional<size_t> DoneDespiteLack(absl::Span<const FileOp> ops, const DiskFailed& failed) {
  if (failed.error != DiskError::kNoSpace || failed.op >= ops.size() || ops[failed.op].kind == FileOp::kSyncDir) return std::nullopt;
  size_t done = failed.op;
  while (done > 0 && !IsSync(ops[done - 1]) && ops[done - 1].kind != FileOp::kRename) --done;
  return done;
}

Problem DescribeFailure(absl::Span<const FileOp> ops, const DiskFailed& failed) {
  std::string what = "an operation on";
  std::string name = "the data directory";
  if (failed.op < ops.size()) {
    const FileOp& op = ops[failed.op];
    what = op.kind == FileOp::kRead ? "reading" : IsSync(op) ? "syncing" : "writing";
    if (op.kind != FileOp::kSyncDir) name = FileName(op.file);
  }
  if (failed.error == DiskError::kNoSpace) {
    return {absl::StrCat(what, " ", name, " failed for lack of space or memory"), "free some and start this replica again"};
  }
  return {absl::StrCat(what, " ", name, " failed"), "check the disk and start this replica again"};
}

}  // namespace

Storage::Storage(const Options* options)
    : options_(options), reader_(options->batch_bytes), syncs_late_(options->durability != Durability::kAlways) {}

uint64_t Storage::SegmentBytes() const {
  const uint64_t bytes = std::clamp(std::min(options_->segment_bytes, budget_.part()), kSegmentBytesMin, kSegmentBytesMax);
  return bytes / kRecordAlignment * kRecordAlignment;
}

// -------------------------------------------------------------------------------------------------------------- recovery

void Storage::Boot(Time, const bramah::Boot& boot, Effects& out) {
  BRAMAH_CHECK(phase_ == Phase::kNew && boot.expect != nullptr);
  start_.expect = *boot.expect;
  machine_ = boot.machine;
  start_.volume_bytes = boot.volume_bytes;
  SetRoom(boot.room_bytes == 0 ? start_.volume_bytes : boot.room_bytes);
  if (boot.files.empty()) {
    StartFrom(Format(start_.expect, boot.seed, SegmentBytes()), out);
    return;
  }
  phase_ = Phase::kReading;
  start_.directory = DirectoryReader(boot.files);
  ReadDirectory(out);
}

// With less than the least room a replica cannot work, and waits for space [ST-09].
void Storage::SetRoom(uint64_t bytes) {
  const uint64_t least = std::min(start_.volume_bytes, 64 * kSegmentBytesMin);
  budget_ = Budget(start_.volume_bytes == 0 ? 0 : std::max(bytes, least), options_->log_bytes);
}

void Storage::ReadDirectory(Effects& out) {
  if (start_.directory.NextBatch(options_->log_bytes / 4, &bulk_.Next())) return bulk_.Issue(out);
  StartFrom(Recover(start_.expect, SegmentBytes(), start_.directory.found()), out);
}

void Storage::StartFrom(StartingPoint start, Effects& out) {
  const std::vector<FileInfo> files = std::exchange(start_.directory, {}).found().files;
  if (!start.refusal.has_value()) start.refusal = FindLostPromise(files, machine_);
  if (start.refusal.has_value()) {
    Halt(start.refusal->why, start.refusal->problem, out);
    return;
  }
  MarkUnsynced(files, &start.ops);
  for (const FileInfo& file : files) {
    if (file.id.kind == FileKind::kMark) SetMark(static_cast<Mark>(file.id.seq));
  }
  out.probes().Merge(start.probes);
  recovered_ = std::move(start.recovered);
  owner_ = OwnerOf(recovered_.identity);
  votes_ = start.votes;
  wal_ = std::move(start.wal);
  next_segment_ = start.next_segment;
  for (const FileId file : start.leftovers) reclaimer_.Remove(file);
  if (recovered_.snapshot.has_value()) {
    snapshot_index_ = recovered_.snapshot->meta.index;
    snapshot_bytes_ = recovered_.snapshot->state.size();
  }
  phase_ = Phase::kSettling;
  bulk_.Next() = std::move(start.ops);
  bulk_.Issue(out);
}

// Before anything is confirmed that is not synced, the directory tells of it. What was found there is durable by then.
void Storage::MarkUnsynced(absl::Span<const FileInfo> files, std::vector<FileOp>* ops) const {
  const size_t before = ops->size();
  if (syncs_late_) {
    ops->push_back(CreateFile({FileKind::kUnsynced, machine_}));
  } else {
    for (const FileInfo& file : files) {
      if (file.id.kind == FileKind::kUnsynced) ops->push_back(UnlinkFile(file.id));
    }
  }
  if (ops->size() != before) ops->push_back(SyncDirectory());
}

void Storage::SettlingDone(absl::Span<const Blob> reads, Effects& out) {
  if (!reads.empty() && !IsSnapshotFile(owner_, *recovered_.snapshot, reads[0].view())) {
    HaltReadsDifferently(snapshot_index_, out);
    return;
  }
  wal_.Completed();
  marked_unsynced_ = syncs_late_;
  phase_ = Phase::kReady;
  TakeCovered();
}

Recovered Storage::TakeRecovered() {
  BRAMAH_CHECK(ready());
  return std::move(recovered_);
}

void Storage::Halt(HaltReason why, const Problem& problem, Effects& out) {
  phase_ = Phase::kHalted;
  out.Halt(why, problem.Line());
}

// A snapshot can replace a segment only after the log has left it.
void Storage::ReportDamage(FileId file, Effects& out) {
  out.Event(CoreEvent::kFileDamaged).text = out.Keep(FileName(file));
  if (file == SegmentFile(wal_.segments().back().seq)) wal_.RequestRoll();
}

bool Storage::NeedsHealing(LogIndex applied) const {
  if (saving()) return false;
  return (snapshot_index_ && reader_.damaged_snapshot() == snapshot_index_) || (HasDamagedSegment() && applied > snapshot_index_);
}

void Storage::HaltReadsDifferently(LogIndex snapshot, Effects& out) {
  const FileId file{FileKind::kSnapshot, snapshot.value()};
  Halt(HaltReason::kDiskFailure,
       {absl::StrCat(FileName(file), " does not contain what was written to it"), "check the disk and start this replica again"},
       out);
}

// -------------------------------------------------------------------------------------------------------------- completions

void Storage::OnDiskDone(Time now, const DiskDone& done, Effects& out) {
  if (halted() || !lane(done.lane).InFlight(done.ticket)) return;
  lane(done.lane).Done();
  if (done.lane == Lane::kLog) {
    LogDone(out);
  } else {
    BulkDone(now, done.reads, out);
  }
  if (done.lane == Lane::kLog || !lacks_room()) waiting_since_ = kNever;
}

void Storage::LogDone(Effects& out) {
  SetLacks(lacks_ & ~kLogLacks, out);
  vote_in_flight_ = false;
  wal_.Completed();
  if (install_ == Install::kStartingOver) FinishSnapshot();
  if (HasDamagedSegment()) TakeCovered();
}

void Storage::BulkDone(Time now, absl::Span<const Blob> reads, Effects& out) {
  SetLacks(lacks_ & ~kBulkLacks, out);
  switch (bulk_job_) {
    case BulkJob::kRecovery:
      if (phase_ != Phase::kReading) return SettlingDone(reads, out);
      start_.directory.Completed(reads);
      return ReadDirectory(out);
    case BulkJob::kSpare:
      spare_ = preparing_;
      SetLacks(lacks_ & ~kSpareLacks, out);
      return;
    case BulkJob::kLogSync:
      wal_.Synced(syncing_);
      return;
    case BulkJob::kUnmarking:
      marked_unsynced_ = false;
      return;
    case BulkJob::kSnapshot:
      SnapshotDone(now, reads, out);
      return;
    case BulkJob::kRemoval:
      return;
    case BulkJob::kRead:
      if (const std::optional<FileId> damaged = reader_.Completed(reads)) ReportDamage(*damaged, out);
      return;
    case BulkJob::kMarks:
      if ((marks_.written & BitOf(Mark::kStale)) != 0) Halt(HaltReason::kStaleDirectory, StaleDirectoryProblem(), out);
      return;
  }
}

// Half of the disk's time is left to the log, unless that waits for the snapshot.
void Storage::SnapshotDone(Time now, absl::Span<const Blob> reads, Effects& out) {
  snapshot_writer_->Completed(reads);
  if (snapshot_writer_->state() == SnapshotWriter::State::kWriting) {
    if (now > snapshot_pace_.began && !LogAwaitsSnapshot()) snapshot_pace_.next_at = now + (now - snapshot_pace_.began);
    Schedule(out);
  } else if (snapshot_writer_->state() == SnapshotWriter::State::kDifferent) {
    HaltReadsDifferently(snapshot_writer_->meta().index, out);
  } else if (snapshot_writer_->state() == SnapshotWriter::State::kVerified) {
    SetLacks(lacks_ & ~kSnapshotLacks, out);
    if (install_ == Install::kNo) FinishSnapshot();
  }
}

// The snapshot is durable and, if it was installed, so is the segment that starts the log behind it.
void Storage::FinishSnapshot() {
  const LogIndex before = std::exchange(snapshot_index_, snapshot_writer_->meta().index);
  // One of the same index has taken the file's name. A damaged file is no reserve, and may be missing.
  if (before && before != snapshot_index_) {
    before == reader_.damaged_snapshot() ? reclaimer_.Remove({FileKind::kSnapshot, before.value()}) : reclaimer_.Replace(before);
  }
  snapshot_bytes_ = snapshot_writer_->state_bytes();
  reader_.SnapshotReplaced();
  expected_.index = LogIndex();
  TakeCovered();
  snapshot_writer_.reset();
  install_ = Install::kNo;
}

void Storage::TakeCovered() {
  for (const uint64_t seq : wal_.TakeCovered(snapshot_index_)) reclaimer_.Cover(seq);
}

void Storage::OnDiskFailed(Time now, const DiskFailed& failed, Effects& out) {
  LaneQueue& lane = this->lane(failed.lane);
  if (halted() || !lane.InFlight(failed.ticket)) return;
  if (failed.lane == Lane::kBulk && bulk_job_ == BulkJob::kRead && failed.error == DiskError::kReadIo) {
    return OnDiskDone(now, {failed.lane, failed.ticket, std::vector<Blob>(lane.ops().size())}, out);  // as if nothing were there
  }
  const bool loses_promise = marked_unsynced_ && failed.op < lane.ops().size() && IsLogSync(lane.ops()[failed.op]);
  const std::optional<size_t> done = loses_promise ? std::nullopt : DoneDespiteLack(lane.ops(), failed);
  if (!done.has_value()) {
    Problem problem = DescribeFailure(lane.ops(), failed);
    if (loses_promise) {
      problem = {
          absl::StrCat("syncing ", FileName(lane.ops()[failed.op].file), " failed, and entries in it were already acknowledged"),
          "replace this member, as if its disk were lost"};
      // The next start would read what was never written [ST-02].
      lane.Done();
      lane.Next() = {CreateFile({FileKind::kUnsynced, 0}), SyncDirectory()};
      lane.Issue(out);
    }
    Halt(HaltReason::kDiskFailure, problem, out);
    return;
  }
  SetLacks(lacks_ | PutOff(now, failed.lane, *done), out);
  Schedule(out);
}

// A spare and a snapshot can begin anew: they give back the space they have taken and leave the lane to what may free more, which
// are removals and each other [ST-10]. Everything else keeps its lane until it is done.
Storage::Lack Storage::PutOff(Time now, Lane lane, size_t done) {
  if (lane == Lane::kBulk && bulk_job_ == BulkJob::kSpare) {
    bulk_.Done();
    reclaimer_.Remove(SegmentFile(preparing_.seq));
    spare_at_ = now + kRetryAfter;
    return kSpareLacks;
  }
  if (lane == Lane::kBulk && bulk_job_ == BulkJob::kSnapshot) {
    bulk_.Done();
    reclaimer_.Remove(SnapshotTemporary(snapshot_writer_->meta().index));
    snapshot_writer_->BeginAnew();
    snapshot_pace_.next_at = now + kSnapshotRetryAfter;
    return kSnapshotLacks;
  }
  this->lane(lane).WaitForRetry(done);
  retry_at_ = now + kRetryAfter;
  return lane == Lane::kLog ? kLogLacks : kBulkLacks;
}

void Storage::SetLacks(uint8_t lacks, Effects& out) {
  if ((lacks == 0) != (lacks_ == 0)) out.Event(lacks != 0 ? CoreEvent::kStorageWaits : CoreEvent::kStorageServes);
  lacks_ = lacks;
}

void Storage::OnTimer(Time now, Effects& out) {
  if (halted()) return;
  if (now >= retry_at_) {
    retry_at_ = kNever;
    for (LaneQueue* lane : {&log_, &bulk_}) {
      SOMETIMES(out.probes(), kWriteRetriedNoSpace, lane->WaitsForRetry());
      if (lane->WaitsForRetry()) lane->IssueAgain(out);
    }
  }
  if (now >= spare_at_) spare_at_ = kNever;
  if (now >= snapshot_pace_.next_at) snapshot_pace_.next_at = kNever;
  if (now >= log_sync_at_) {
    log_sync_at_ = kNever;
    log_sync_due_ = true;
  }
  if (now >= mark_at_) {
    mark_at_ = kNever;
    if (log_.idle() && wal_.NeedsMark()) wal_.RequestMark();
  }
  Schedule(out);
}

// One timer serves all deadlines. It is not cancelled when a new batch makes the mark needless: the end of that batch moves it.
void Storage::Schedule(Effects& out) {
  const Time next = std::min({log_sync_at_, mark_at_, retry_at_, spare_at_, snapshot_pace_.next_at});
  if (next != kNever) out.Arm(TimerId::kStorage, next);
}

// -------------------------------------------------------------------------------------------------------------- promises

void Storage::SetVote(const raft::HardState& hard) {
  BRAMAH_CHECK(ready());
  votes_.Set(hard);
}

void Storage::Append(LogIndex first, absl::Span<const raft::Entry> entries) {
  BRAMAH_CHECK(ready() && install_ == Install::kNo && first > snapshot_index_);
  wal_.Append(first, entries, SegmentBytes());
}

void Storage::SaveSnapshot(Time, const raft::Snapshot& snapshot, Effects&) {
  BRAMAH_CHECK(ready() && !saving());
  BRAMAH_CHECK(snapshot.meta.index >= snapshot_index_ && snapshot.meta.index <= durable_index());
  expected_.bytes = std::max(expected_.bytes, snapshot.state.size());
  BeginSnapshot(snapshot);
}

void Storage::InstallSnapshot(Time, const raft::Snapshot& snapshot, Effects&) {
  BRAMAH_CHECK(ready() && !saving() && snapshot.meta.index > snapshot_index_);
  BeginSnapshot(snapshot);
  install_ = Install::kSaving;
  expected_.index = LogIndex();
}

void Storage::BeginSnapshot(const raft::Snapshot& snapshot) {
  reclaimer_.RemoveReserve();
  snapshot_writer_.emplace(owner_, snapshot, options_->batch_bytes);
}

After Storage::Need(Term term, LogIndex upto) const {
  BRAMAH_CHECK(ready() && term <= votes_.hard().term);
  if (const uint64_t batches = wal_.BatchesUpTo(upto); batches > 0) return {log_.current() + batches, 0};
  if (votes_.pending()) return {log_.next(), 0};
  if (vote_in_flight_ || wal_.InFlightUpTo(upto)) return {log_.current(), 0};
  return {};
}

bool Storage::WantsSegmentsBack() const {
  const std::vector<uint64_t>& kept = reclaimer_.covered();
  const bool too_many = kept.size() * SegmentBytes() > budget_.log_kept(snapshot_bytes_, log_bytes());
  return lacks_room() || too_many || (!kept.empty() && kept[0] <= reader_.damaged_segment());
}

// The log may take half of its remaining room at once, and the other half in step with the snapshot. Writers thus slow down, and
// none waits for the whole snapshot [ST-22].
bool Storage::LogAwaitsSnapshot() const {
  if (!expected_.index || expected_.index > durable_index()) return false;
  const uint64_t most = budget_.log_max(expected_.bytes);
  const uint64_t half = (most - std::min(most, expected_.log)) / 2;
  const uint64_t percent_left = saving() ? snapshot_writer_->percent_left() : 100;
  return log_bytes() >= most - half * percent_left / 100;
}

// --------------------------------------------------------------------------------------------------------------- batches

void Storage::Flush(Time now, Effects& out) {
  if (!ready()) return;
  FlushLog(out);
  FlushBulk(now, out);
  const bool has_work = !log_.idle() || !bulk_.idle() || lacks_room();
  waiting_since_ = has_work && durable_index() < wal_.last() ? std::min(waiting_since_, now) : kNever;
  if (options_->durability == Durability::kEverySecond && log_sync_at_ == kNever && !log_sync_due_ && wal_.HasUnsynced()) {
    log_sync_at_ = now + kLogSyncEvery;
    Schedule(out);
  }
  const bool idle = log_.idle() && wal_.NeedsMark();
  if (!idle) {
    mark_at_ = kNever;
  } else if (mark_at_ == kNever) {
    mark_at_ = now + options_->idle_mark_after;
    Schedule(out);
  }
}

void Storage::FlushLog(Effects& out) {
  if (!log_.idle()) return;
  std::vector<FileOp>& ops = log_.Next();
  if (install_ == Install::kSaving && snapshot_writer_->state() == SnapshotWriter::State::kVerified && !wal_.pending()) {
    wal_.StartOver(snapshot_writer_->meta().index, snapshot_writer_->meta().term);
    install_ = Install::kStartingOver;
  }
  spare_needed_ = wal_.pending() ? wal_.SpareNeeded() : 0;
  if (spare_needed_ > 0 && (!spare_.has_value() || spare_->size < spare_needed_)) return;
  vote_in_flight_ = votes_.pending();
  // The vote first: no entry may be durable of a term that the slots do not know.
  if (votes_.pending()) votes_.AppendWrite(&ops);
  if (wal_.pending()) wal_.AppendWrite(&spare_, &ops, !syncs_late_);
  SOMETIMES(out.probes(), kSegmentRolled, spare_needed_ > 0);
  if (!ops.empty()) log_.Issue(out);
}

// A log batch may wait for its segment, so the spare goes first, but never twice in a row: under a heavy load one is always
// needed [ST-22]. Reads and snapshots take turns too. Removals come before the next snapshot, which may have the name of a
// damaged one that goes.
void Storage::FlushBulk(Time now, Effects& out) {
  if (!bulk_.idle()) return;
  reclaimer_.RemoveCovered(reader_, wal_.index());
  std::vector<FileOp>& ops = bulk_.Next();
  const bool saves = saving() && snapshot_pace_.next_at == kNever && snapshot_writer_->state() == SnapshotWriter::State::kWriting;
  if (WriteMarks(&ops)) {
    bulk_job_ = BulkJob::kMarks;
  } else if (bulk_job_ != BulkJob::kSpare && PrepareSpare(&ops)) {
    bulk_job_ = BulkJob::kSpare;
  } else if (SyncLog(&ops)) {
    bulk_job_ = BulkJob::kLogSync;
  } else if (syncing_for_stop() && !wal_.AwaitsSync()) {
    ops = {UnlinkFile({FileKind::kUnsynced, machine_}), SyncDirectory()};
    bulk_job_ = BulkJob::kUnmarking;
  } else if (reclaimer_.NextBatch(&ops)) {
    bulk_job_ = BulkJob::kRemoval;
  } else if (!(saves && bulk_job_ == BulkJob::kRead) && reader_.NextBatch(wal_.index(), snapshot_index_, &ops)) {
    bulk_job_ = BulkJob::kRead;
    SOMETIMES(out.probes(), kSnapshotFromDisk, ops.front().file.kind == FileKind::kSnapshot);
  } else if (saves) {
    bulk_job_ = BulkJob::kSnapshot;
    snapshot_pace_.began = now;
    snapshot_writer_->NextBatch(&ops);
  } else if (PrepareSpare(&ops)) {
    bulk_job_ = BulkJob::kSpare;
  }
  if (!ops.empty()) bulk_.Issue(out);
}

// A mark that was found at the start is written again: its name may not be durable yet [ST-01].
bool Storage::WriteMarks(std::vector<FileOp>* ops) {
  if (marks_.written == marks_.wanted) return false;
  for (const Mark mark : {Mark::kStale, Mark::kRemoved, Mark::kClaimed}) {
    if (HasMark(mark)) ops->push_back(CreateFile({FileKind::kMark, static_cast<uint64_t>(mark)}));
  }
  ops->push_back(SyncDirectory());
  marks_.written = marks_.wanted;
  return true;
}

// What was confirmed before it was durable.
bool Storage::SyncLog(std::vector<FileOp>* ops) {
  const bool due = std::exchange(log_sync_due_, false) || syncing_for_stop();
  if (!due || !wal_.HasUnsynced()) return false;
  syncing_ = wal_.written();
  ops->push_back(SyncFile(SegmentFile(syncing_.seq)));
  return true;
}

// Allocates the next segment ahead of need, or extends it for a batch that is larger [ST-07].
bool Storage::PrepareSpare(std::vector<FileOp>* ops) {
  const uint64_t wanted = std::max(SegmentBytes(), spare_needed_);
  // A snapshot that needs no more of the log has the first claim to the space, and to this lane [ST-19].
  if (LogAwaitsSnapshot()) return false;
  if (spare_at_ != kNever || (spare_.has_value() && spare_->size >= wanted)) return false;
  if (!spare_.has_value()) {
    preparing_ = {next_segment_++, wanted};
    AppendAllocateSegment(preparing_.seq, wanted, ops, /*unwritten=*/wal_.mean_batch_bytes() >= kLargeBatchBytes);
  } else {
    preparing_ = {spare_->seq, wanted};
    ops->push_back(ZeroFill(SegmentFile(spare_->seq), spare_->size, wanted - spare_->size));
    ops->push_back(SyncFile(SegmentFile(spare_->seq)));
    spare_.reset();
  }
  return true;
}

}  // namespace bramah::storage
