#include "core/storage/inspection.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "core/storage/format.h"
#include "core/storage/log_chain.h"
#include "core/storage/segment_scan.h"
#include "core/storage/snapshot_file.h"
#include "core/storage/storage.h"
#include "core/storage/vote_slots.h"

namespace bramah::storage {
namespace {

// Whose the file says it is; null if it says nothing that can be read.
std::optional<Owner> OwnerIn(FileKind kind, std::string_view bytes) {
  const auto owner_of = [](const auto& parsed) { return parsed.has_value() ? std::optional(parsed->owner) : std::nullopt; };
  if (kind == FileKind::kSnapshot) return owner_of(SplitSnapshotFile(bytes));
  if (kind == FileKind::kSegment) return owner_of(ParseSegmentHeader(bytes));
  if (kind == FileKind::kVote) return owner_of(ParseVoteSlot(bytes));
  return std::nullopt;
}

// A lost segment splits the log, and FollowLog finds the newest part. This prefers the part that continues the snapshot.
LogChain FollowLogFromSnapshot(absl::Span<const SegmentScan> scans, LogIndex floor) {
  LogChain chain = FollowLog(scans, floor);
  if (chain.start.last <= floor) return chain;
  const SegmentScan* const start = chain.segments.front();
  if (start->header->previous.seq == 0) return chain;  // The log started over here, which superseded the earlier segments.
  LogChain earlier = FollowLogFromSnapshot(scans.first(start - scans.data()), floor);
  if (earlier.start.last > floor || earlier.entries.empty()) return chain;
  return earlier;
}

class Inspector {
 public:
  Inspector(absl::Span<const FileInfo> files, absl::Span<const Blob> contents) : files_(files), contents_(contents) {}

  Inspection Run();

 private:
  void LookForForeigners();
  void LookAtVotes();
  void LookAtSnapshots();
  void LookAtLog(Recovered recovered);
  void Describe(const SegmentScan& scan, const LogChain& chain);
  void LookForDamage(const LogChain& chain);
  // Whether something calls a place durable that lies behind the last good record of the segment.
  bool IsDamaged(const SegmentScan& segment) const;

  void Add(Remark::Kind kind, FileId file, uint64_t offset = 0) { found_.remarks.push_back({kind, file, offset}); }
  bool IsForeign(FileId file) const {
    return std::any_of(found_.remarks.begin(), found_.remarks.end(), [&](const Remark& remark) {
      return remark.kind == Remark::Kind::kForeign && remark.file == file;
    });
  }
  std::string_view BytesOf(FileId file) const {
    for (size_t i = 0; i < files_.size(); ++i) {
      if (files_[i].id == file) return contents_[i].view();
    }
    return {};
  }

  const absl::Span<const FileInfo> files_;
  const absl::Span<const Blob> contents_;
  Inspection found_;
  Owner owner_;
  std::vector<SegmentScan> scans_;
};

Inspection Inspector::Run() {
  const std::string_view identity = BytesOf({FileKind::kIdentity, 0});
  found_.version = DirectoryVersionOf(identity);
  found_.identity = ParseIdentity(identity);
  StartingPoint start = Recover(found_.identity.value_or(Identity()), Options().segment_bytes, files_, contents_);
  if (start.refusal.has_value()) found_.refusals.push_back(*std::move(start.refusal));
  if (!found_.identity.has_value()) return std::move(found_);
  owner_ = OwnerOf(*found_.identity);
  LookForForeigners();
  LookAtVotes();
  LookAtSnapshots();
  LookAtLog(std::move(start.recovered));
  return std::move(found_);
}

void Inspector::LookForForeigners() {
  for (size_t i = 0; i < files_.size(); ++i) {
    const std::optional<Owner> owner = OwnerIn(files_[i].id.kind, contents_[i].view());
    if (owner.has_value() && *owner != owner_) Add(Remark::Kind::kForeign, files_[i].id);
  }
}

void Inspector::LookAtVotes() {
  const std::optional<RecoveredVote> vote =
      RecoverVote(owner_, {BytesOf({FileKind::kVote, 0}), BytesOf({FileKind::kVote, 1})});
  if (!vote.has_value()) return;
  found_.hard = vote->slots.hard();
  const FileId other{FileKind::kVote, 1 - vote->winner};
  if (vote->one_only && !IsForeign(other)) Add(Remark::Kind::kTornVote, other);
}

void Inspector::LookAtSnapshots() {
  for (size_t i = 0; i < files_.size(); ++i) {
    if (files_[i].id.kind != FileKind::kSnapshot || IsForeign(files_[i].id)) continue;
    const LogIndex index(files_[i].id.seq);
    std::optional<raft::Snapshot> snapshot = ParseSnapshotFile(owner_, index, contents_[i].view());
    if (!snapshot.has_value()) {
      Add(Remark::Kind::kBadSnapshot, files_[i].id);
    } else if (!found_.snapshot.has_value() || found_.snapshot->meta.index < index) {
      found_.snapshot = std::move(snapshot);
      found_.snapshot_bytes = files_[i].size;
    }
  }
}

void Inspector::LookAtLog(Recovered recovered) {
  for (size_t i = 0; i < files_.size(); ++i) {
    if (files_[i].id.kind != FileKind::kSegment) continue;
    scans_.push_back(ScanSegment(owner_, files_[i].id.seq, files_[i].size, contents_[i]));
  }
  std::sort(scans_.begin(), scans_.end(), [](const SegmentScan& a, const SegmentScan& b) { return a.seq < b.seq; });
  const LogIndex floor = found_.snapshot.has_value() ? found_.snapshot->meta.index : LogIndex();
  LogChain chain = FollowLogFromSnapshot(scans_, floor);
  for (const SegmentScan& scan : scans_) Describe(scan, chain);
  if (found_.refusals.empty()) {
    found_.first = recovered.first;
    found_.entries = std::move(recovered.entries);
    LookForDamage(chain);
    return;
  }
  found_.first = std::max(chain.start.last, floor).Next();
  // A snapshot from the leader supersedes a log that disagrees with it, as in recovery. The log has a floor_term if it is
  // readable up to the snapshot's index.
  const bool superseded = found_.snapshot.has_value() && chain.floor_term && chain.floor_term != found_.snapshot->meta.term;
  if (!superseded) found_.entries = std::move(chain.entries);
  // Recover looks no further than at the votes if these are damaged.
  const bool unseen = found_.refusals[0].why == HaltReason::kCorruptVote && !chain.damage.empty();
  if (unseen) found_.refusals.push_back({HaltReason::kCorruptLog, {chain.damage, ""}});
}

void Inspector::Describe(const SegmentScan& scan, const LogChain& chain) {
  StoredSegment segment{scan.seq, scan.file_bytes, StoredSegment::Use::kLeftover, {}, {}};
  const bool untouched = !scan.header.has_value() && !scan.residue;
  if (untouched) segment.use = StoredSegment::Use::kSpare;
  const bool used = std::ranges::contains(chain.segments, &scan);
  const bool after_damage = !chain.damage.empty() && scan.header.has_value() && scan.seq > chain.start.place.seq;
  if (used || after_damage) segment.use = StoredSegment::Use::kLog;
  for (const SegmentScan::Entry& entry : scan.entries) {
    segment.first = segment.first ? std::min(segment.first, entry.index) : entry.index;
    segment.last = std::max(segment.last, entry.index);
  }
  found_.segments.push_back(segment);
}

void Inspector::LookForDamage(const LogChain& chain) {
  for (const SegmentScan& scan : scans_) {
    if (IsDamaged(scan)) Add(Remark::Kind::kBadSegment, {FileKind::kSegment, scan.seq}, scan.end().offset);
  }
  const SegmentScan& last = *chain.segments.back();
  if (last.residue) Add(Remark::Kind::kTornTail, {FileKind::kSegment, last.seq}, last.end().offset);
}

bool Inspector::IsDamaged(const SegmentScan& segment) const {
  const auto lies_behind = [&](Position place) { return place.seq == segment.seq && place > segment.end(); };
  return segment.header.has_value() && std::any_of(scans_.begin(), scans_.end(), [&](const SegmentScan& scan) {
           return lies_behind(scan.mark) || (scan.header.has_value() && lies_behind(scan.header->previous));
         });
}

}  // namespace

Inspection Inspect(absl::Span<const FileInfo> files, absl::Span<const Blob> contents) {
  return Inspector(files, contents).Run();
}

}  // namespace bramah::storage
