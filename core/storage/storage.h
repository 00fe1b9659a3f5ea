// Storage: turns promises (a vote, log entries, a snapshot) into file operations and tickets, and file bytes back into a state.
// Pure: it only emits Effects::Disk and reads DiskDone. Formats and rules are described in core/storage/format.md.
//
// Life of one incarnation: Boot -> (DiskDone ...) -> ready() -> TakeRecovered() -> SetVote / Append / SaveSnapshot ... Flush.
// Nothing that was read at recovery counts as durable until it has been rewritten and synced [ST-01, ST-02].
#ifndef BRAMAH_CORE_STORAGE_STORAGE_H_
#define BRAMAH_CORE_STORAGE_STORAGE_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/types/span.h"
#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/entry/entry.h"
#include "core/storage/budget.h"
#include "core/storage/directory_reader.h"
#include "core/storage/lane_queue.h"
#include "core/storage/reader.h"
#include "core/storage/reclaimer.h"
#include "core/storage/recovery.h"
#include "core/storage/snapshot_file.h"
#include "core/storage/vote_slots.h"
#include "core/storage/wal_writer.h"

namespace bramah::storage {

struct Options {
  uint64_t segment_bytes = 8 << 20;             // size of a preallocated log segment; less on a small volume
  Duration idle_mark_after = 10 * kMillisecond;  // a mark-only batch makes the tail's durability known [ST-05]
  Durability durability = Durability::kAlways;
  uint64_t resident_bytes = 4 << 20;  // of applied entries, and of a snapshot, that Raft also keeps in memory [D-107]
  uint64_t batch_bytes = kSnapshotChunkBytes;  // what one batch writes of a snapshot, or reads
  uint64_t log_bytes = Budget::kLogBytes;      // as in Budget
};

class Storage {
 public:
  explicit Storage(const Options* options);

  // ---- recovery. An empty directory is formatted for boot.expect with a disk id drawn from boot.seed.
  void Boot(Time now, const bramah::Boot& boot, Effects& out);
  // True once recovery (or formatting) is complete *and* everything recovered is durable again.
  bool ready() const { return phase_ == Phase::kReady; }
  // Once, after ready() turned true.
  Recovered TakeRecovered();

  // Feed every DiskDone / DiskFailed of the node. A failure that the rules call final emits Effects::Halt. A lack (kNoSpace) is
  // not final, unless it kept a directory from being synced: what met it is tried again on a later kStorage timer [ST-09], and
  // the events kStorageWaits and kStorageServes tell when that begins and ends.
  void OnDiskDone(Time now, const DiskDone& done, Effects& out);
  void OnDiskFailed(Time now, const DiskFailed& failed, Effects& out);
  // TimerId::kStorage.
  void OnTimer(Time now, Effects& out);
  // True after a Halt was emitted.
  bool halted() const { return phase_ == Phase::kHalted; }
  // Something waits because there is no space, descriptor or memory for it.
  bool lacks_room() const { return lacks_ != 0; }
  // This replica is about to be stopped: from now on it works as with kAlways, and what it has confirmed gets synced.
  void SyncForStop() { syncs_late_ = false; }
  // SyncForStop was called, and it is not done yet.
  bool syncing_for_stop() const { return marked_unsynced_ && !syncs_late_; }

  // ---- promises. Buffered in memory until Flush; REQUIRES: ready().
  // Both slots, one after the other, both synced before the ticket completes [ST-08].
  void SetVote(const raft::HardState& hard);
  // What was recovered, or last given to SetVote.
  const raft::HardState& hard() const { return votes_.hard(); }
  // entries[0] has index `first`; first <= last index + 1. A record with index <= last supersedes the tail [ST-14].
  // REQUIRES: first > snapshot index.
  void Append(LogIndex first, absl::Span<const raft::Entry> entries);
  // A snapshot of entry `index` is being made for SaveSnapshot. The log leaves room for it [ST-19]. `bytes`: about its size, or
  // that of the present snapshot if that is larger.
  void ExpectSnapshot(LogIndex index, uint64_t bytes) { expected_ = {index, bytes, log_bytes()}; }
  // Makes `snapshot` durable on the bulk lane: temporary file in chunks, sync, rename, directory sync, read back and verify; then
  // removes what it makes unnecessary (the previous snapshot and the log it needs stay until the new one is verified [ST-17]). The
  // space of the previous one is kept for the next [ST-10].
  // REQUIRES: snapshot_index() <= snapshot index <= durable_index() [ST-15]. One at a time: REQUIRES !saving().
  void SaveSnapshot(Time now, const raft::Snapshot& snapshot, Effects& out);
  // Replaces the whole log by a snapshot received from the leader: the snapshot becomes durable, then a new segment whose header
  // names it supersedes all older ones. Until then, that is while saving(), no entry may be appended; entries appended before
  // are still written. REQUIRES: snapshot index > snapshot_index(), !saving().
  void InstallSnapshot(Time now, const raft::Snapshot& snapshot, Effects& out);
  // A SaveSnapshot or InstallSnapshot is under way.
  bool saving() const { return snapshot_writer_.has_value(); }

  // Records `mark` in the directory for good. kStale halts the replica as soon as it is durable, and at every later start.
  void SetMark(Mark mark) { marks_.wanted |= BitOf(mark); }
  // Whether it was set, in this boot or an earlier one.
  bool HasMark(Mark mark) const { return (marks_.wanted & BitOf(mark)) != 0; }

  // ---- what is durable
  // What a claim about (term and vote, log up to `upto`) has to wait for. `upto` may be 0: only term and vote.
  After Need(Term term, LogIndex upto) const;
  // Last index such that the log up to it (or a snapshot of it) is durable here, or written if Options::durability asks for no more.
  LogIndex durable_index() const { return wal_.durable(); }
  // Index of the newest durable and verified snapshot, 0 if none.
  LogIndex snapshot_index() const { return snapshot_index_; }

  // ---- room [ST-19, ST-20]
  // As in DiskRoom.
  void SetRoom(uint64_t bytes);
  const Budget& budget() const { return budget_; }
  // The size of the log's segments, without the current one.
  uint64_t log_bytes() const { return wal_.closed_bytes(); }
  // So many entries wait to be written that no more should be taken.
  bool backlogged() const { return wal_.buffered_bytes() >= budget_.backlog(); }
  // The log gets no new segment until the expected snapshot has advanced, so that should not pause.
  bool LogAwaitsSnapshot() const;
  // Since when entries have waited for the disk, or when it last completed a batch if that is later. A batch of the bulk
  // lane does not count while there is no room. kNever: no entry waits, or the disk has nothing to do.
  Time waiting_since() const { return waiting_since_; }
  // Segments that a snapshot covers should no longer be kept for followers: their space is needed, or one is damaged.
  bool WantsSegmentsBack() const;

  // ---- reading. A read that finds damage emits kFileDamaged, and its result never comes [ST-21].
  // Whether a snapshot of entry `applied` would help to replace a damaged file.
  bool NeedsHealing(LogIndex applied) const;
  Reader& reader() { return reader_; }
  uint64_t resident_bytes() const { return options_->resident_bytes; }

  // Starts the next batch if a lane is idle and something is buffered (group commit), and arms the idle mark. Call it once at
  // the end of every Step.
  void Flush(Time now, Effects& out);

 private:
  enum class Phase : uint8_t { kNew, kReading, kSettling, kReady, kHalted };
  // What the bulk lane is doing.
  enum class BulkJob : uint8_t { kRecovery, kSpare, kLogSync, kUnmarking, kSnapshot, kRemoval, kMarks, kRead };
  // What met a lack and was not done since: a set of bits.
  enum Lack : uint8_t { kLogLacks = 1, kBulkLacks = 2, kSpareLacks = 4, kSnapshotLacks = 8 };

  // Installing a snapshot: first its file, then the segment that starts the log behind it.
  enum class Install : uint8_t { kNo, kSaving, kStartingOver };

  static constexpr uint8_t BitOf(Mark mark) { return static_cast<uint8_t>(1 << static_cast<int>(mark)); }

  void StartFrom(StartingPoint start, Effects& out);
  void MarkUnsynced(absl::Span<const FileInfo> files, std::vector<FileOp>* ops) const;
  void ReadDirectory(Effects& out);
  void SettlingDone(absl::Span<const Blob> reads, Effects& out);
  void LogDone(Effects& out);
  void BulkDone(Time now, absl::Span<const Blob> reads, Effects& out);
  void SnapshotDone(Time now, absl::Span<const Blob> reads, Effects& out);
  void BeginSnapshot(const raft::Snapshot& snapshot);
  void FinishSnapshot();
  void TakeCovered();
  void ReportDamage(FileId file, Effects& out);
  bool HasDamagedSegment() const { return wal_.segments().front().seq <= reader_.damaged_segment(); }
  uint64_t SegmentBytes() const;
  void FlushLog(Effects& out);
  void FlushBulk(Time now, Effects& out);
  bool WriteMarks(std::vector<FileOp>* ops);
  bool SyncLog(std::vector<FileOp>* ops);
  bool PrepareSpare(std::vector<FileOp>* ops);
  Lack PutOff(Time now, Lane lane, size_t done);
  void SetLacks(uint8_t lacks, Effects& out);
  void Schedule(Effects& out);
  void Halt(HaltReason why, const Problem& problem, Effects& out);
  void HaltReadsDifferently(LogIndex snapshot, Effects& out);
  LaneQueue& lane(Lane lane) { return lane == Lane::kLog ? log_ : bulk_; }

  const Options* options_;
  Budget budget_;
  Phase phase_ = Phase::kNew;
  LaneQueue log_{Lane::kLog};
  LaneQueue bulk_{Lane::kBulk};
  BulkJob bulk_job_ = BulkJob::kRecovery;

  // Recovery.
  struct {
    Identity expect;
    uint64_t volume_bytes = 0;
    DirectoryReader directory;
  } start_;
  uint64_t machine_ = 0;  // as in Boot
  Recovered recovered_;

  Owner owner_;
  VoteSlots votes_;
  bool vote_in_flight_ = false;
  WalWriter wal_;
  uint64_t next_segment_ = 1;
  uint64_t spare_needed_ = 0;    // by the log batch that waits
  std::optional<Spare> spare_;   // ready to be used
  Spare preparing_;              // REQUIRES bulk_job_ == kSpare

  LogIndex snapshot_index_;
  uint64_t snapshot_bytes_ = 0;
  struct {
    LogIndex index;        // none: no snapshot of this replica's own is under way
    uint64_t bytes = 0;    // as in ExpectSnapshot
    uint64_t log = 0;      // the size of the log when it began
  } expected_;
  std::optional<SnapshotWriter> snapshot_writer_;
  Install install_ = Install::kNo;
  Reclaimer reclaimer_;
  Reader reader_;

  bool syncs_late_;               // entries are confirmed when they are written
  bool marked_unsynced_ = false;  // the directory says so
  Position syncing_;              // up to where; REQUIRES bulk_job_ == kLogSync
  bool log_sync_due_ = false;
  Time log_sync_at_ = kNever;
  Time mark_at_ = kNever;
  Time retry_at_ = kNever;     // of the batches that their lanes hold
  Time spare_at_ = kNever;     // until then no spare is prepared
  struct {
    Time next_at = kNever;  // until then the snapshot is not begun anew, or gone on with
    Time began = 0;         // its latest batch
  } snapshot_pace_;
  Time waiting_since_ = kNever;
  uint8_t lacks_ = 0;          // of Lack
  struct Marks {
    uint8_t wanted = 0;   // a bit for each Mark
    uint8_t written = 0;  // durable, or being written
  };
  Marks marks_;
};

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_STORAGE_H_
