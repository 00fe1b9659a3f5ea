// What is certainly on one replica's disk, whatever crash comes next: derived from the file operations that the disk carried out,
// with the formats of core/storage and independently of its bookkeeping.
#ifndef BRAMAH_SIM_CHECK_RAFT_DURABLE_STATE_H_
#define BRAMAH_SIM_CHECK_RAFT_DURABLE_STATE_H_

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/api/files.h"
#include "core/entry/entry.h"
#include "core/storage/format.h"
#include "sim/check/raft/shadow_log.h"

namespace bramah::sim {

class DurableState {
 public:
  // `written_counts`: what was written to the log counts as synced.
  explicit DurableState(bool written_counts = false) : written_counts_(written_counts) {}

  // ---- what the disk did
  void Carried(const FileOp& op);
  // Returns whether the next `op` would leave both slots of the vote with writes that are not synced.
  bool RisksBothVotes(const FileOp& op) const;
  // Unsynced writes may be gone, and files whose directory entry was never synced.
  void MachineCrashed();
  // A sync failed: what it should have made durable never will be.
  void DropUnsynced();
  void DropUnsynced(FileId file) { files_[file].unsynced.clear(); }

  // ---- what a claim may rest on
  // Both vote slots say so, or speak of a later term [ST-08].
  bool HoldsVote(Term term, ReplicaId vote) const;
  bool HoldsTerm(Term term) const;
  // A snapshot contains `index`, or an unbroken log reaches it.
  bool Covers(LogIndex index) const;
  // Covers(index), and if the log holds it, with this mark.
  bool Covers(LogIndex index, const EntryMark& mark) const;
  LogIndex snapshot() const { return snapshots_.empty() ? LogIndex() : *snapshots_.rbegin(); }
  // Term and index of the last entry that a recovery finds at least. `snapshot_term`: of the entry at snapshot().
  std::pair<Term, LogIndex> End(Term snapshot_term) const;

 private:
  struct Write {
    uint64_t offset = 0;
    Blob bytes;
  };
  struct File {
    bool linked = false;          // its directory entry is durable
    std::vector<Write> unsynced;  // in the page cache only
    std::vector<Write> synced;    // on disk, below a name that may vanish
  };
  struct LogEntry {
    EntryMark mark;
    uint64_t segment = 0;
  };

  void Synced(FileId id, File& file);
  void Settle(FileId id, File& file);
  void SettleVote(uint32_t slot, const Write& write);
  void SettleSegment(uint64_t segment, const Write& write);
  void StartSegment(const storage::SegmentHeader& header);
  void AddEntry(uint64_t segment, LogIndex index, const EntryMark& mark);
  void Removed(FileId id);
  uint64_t newest_segment() const { return begun_.empty() ? 0 : *begun_.rbegin(); }
  LogIndex last() const { return first_ + entries_.size() - 1; }

  bool written_counts_;
  std::map<FileId, File> files_;
  std::array<raft::HardState, 2> votes_;
  std::set<LogIndex> snapshots_;
  LogIndex first_{1};              // index of entries_[0]
  std::deque<LogEntry> entries_;
  // Segments whose header was seen. The numbers of removed ones at the end of the log are given again.
  std::set<uint64_t> begun_;
  // Entries of segments whose header is not durable yet: nothing leads to them.
  std::map<uint64_t, std::vector<std::pair<LogIndex, EntryMark>>> headless_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_RAFT_DURABLE_STATE_H_
