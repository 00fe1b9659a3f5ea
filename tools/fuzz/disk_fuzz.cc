// A data directory whose files have right checksums and chains, but say anything; some are damaged, or no such files at all.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "core/base/check.h"
#include "core/storage/format.h"
#include "core/storage/inspection.h"
#include "core/storage/recovery.h"
#include "core/storage/snapshot_file.h"
#include "tools/fuzz/input.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

constexpr uint64_t kSegmentBytes = 4 << 10;

class Directory {
 public:
  void Act(Input& in) {
    const uint8_t what = in.Byte();
    switch (what % 8) {
      case 0:
        return Put(FileKind::kIdentity, 0, storage::EncodeIdentity(identity_));
      case 1:
        return AddVote(in, what / 8);
      case 2:
        return AddSegment(in.Byte(), in.Byte());
      case 3:
      case 4:
        return AddBatch(in, what / 8);
      case 5:
        return AddRoll(in.Byte(), in.Byte());
      case 6:
        return AddSnapshot(in);
      default:
        return Damage(in, what / 8);
    }
  }

  void Recover() const {
    std::vector<FileInfo> infos;
    std::vector<Blob> contents;
    for (const auto& [id, bytes] : files_) {
      infos.push_back({id, bytes.size()});
      contents.emplace_back(bytes);
    }
    const storage::StartingPoint start = storage::Recover(identity_, kSegmentBytes, infos, contents);
    const storage::Inspection seen = storage::Inspect(infos, contents);
    BRAMAH_CHECK(seen.identity.has_value() || !seen.refusals.empty());
    if (start.refusal.has_value()) {
      BRAMAH_CHECK(!start.refusal->problem.remedy.empty());
      BRAMAH_CHECK(start.refusal->problem.Line().find('\n') == std::string::npos);
      BRAMAH_CHECK(start.ops.empty() && start.leftovers.empty());
      return;
    }
    const storage::Recovered& found = start.recovered;
    const LogIndex before = found.snapshot.has_value() ? found.snapshot->meta.index : LogIndex();
    BRAMAH_CHECK(found.first == before.Next());
    BRAMAH_CHECK(start.wal.last() == before + found.entries.size());
    BRAMAH_CHECK(seen.refusals.empty() && seen.first == found.first && seen.entries == found.entries);
  }

 private:
  void Put(FileKind kind, uint64_t seq, std::string bytes) { files_[{kind, seq}] = std::move(bytes); }

  void AddVote(Input& in, uint32_t slot) {
    const uint64_t generation = in.Byte();
    const raft::HardState hard{Term(in.Byte()), ReplicaId(in.Byte()), in.Byte() * kMillisecond};
    Put(FileKind::kVote, slot % 2, storage::EncodeVoteSlot({slot % 2, owner_, generation, hard}));
  }
  // `skipped` numbers are left out; it starts the log anew if `anew` is odd, and is wrong about what was before if that is large.
  void AddSegment(uint8_t skipped, uint8_t anew) {
    const bool starts = (anew & 1) != 0 || place_.seq == 0;
    const uint64_t seq = place_.seq + 1 + skipped;
    storage::SegmentHeader header{owner_, seq, {}, 0, last_.Next() + anew / 64u, term_};
    if (!starts) header.previous = place_;
    if (!starts) header.previous_crc = crc_;
    std::string file(kSegmentBytes, '\0');
    crc_ = storage::StoreSegmentHeader(file.data(), header);
    place_ = {seq, storage::kSegmentHeaderBytes};
    Put(FileKind::kSegment, seq, std::move(file));
  }
  // Entries behind the last one, or instead of the `superseded` last ones.
  void AddBatch(Input& in, uint8_t superseded) {
    std::vector<raft::Entry> entries;
    uint64_t bytes = storage::kBatchRecordBytes;
    for (int left = in.Byte() % 8; left > 0; --left) {
      term_ = term_ + in.Byte() / 64u;
      entries.emplace_back(term_, kSecond, raft::EntryKind::kCommand, in.Bytes());
      bytes += storage::EntryRecordBytes(entries.back().bytes().size());
    }
    const uint64_t at = storage::NextSector(place_.offset);
    if (place_.seq == 0 || at + bytes > kSegmentBytes) return;
    std::string& file = files_[{FileKind::kSegment, place_.seq}];
    if (file.size() < kSegmentBytes) return;  // it was damaged
    last_ = last_ - std::min<uint64_t>(superseded % 4, last_.value());
    char* to = file.data() + at;
    const storage::BatchMark mark{(superseded & 16) != 0 ? storage::Position() : place_, crc_, bytes};
    crc_ = storage::StoreBatchRecord(to, at, mark, storage::BatchSalt(owner_, place_.seq));
    to += storage::kBatchRecordBytes;
    for (const raft::Entry& entry : entries) {
      last_ = last_.Next();
      crc_ = storage::StoreEntryRecord(to, last_, entry.bytes().view(), crc_);
      to += storage::EntryRecordBytes(entry.bytes().size());
    }
    place_.offset = at + bytes;
  }
  void AddRoll(uint8_t skipped, uint8_t wrong) {
    const uint64_t at = storage::NextSector(place_.offset);
    std::string& file = files_[{FileKind::kSegment, place_.seq}];
    if (at + storage::kRollRecordBytes > file.size()) return;
    storage::StoreRollRecord(file.data() + at, last_.Next() + wrong / 64u, place_.seq + 1 + skipped, crc_);
  }
  void AddSnapshot(Input& in) {
    raft::Snapshot snapshot;
    snapshot.meta = {LogIndex(in.Byte()), Term(in.Byte()), kSecond, std::string(in.Bytes())};
    snapshot.state = Blob(in.Bytes());
    std::string file(storage::EncodeSnapshotHeader(owner_, snapshot.meta, snapshot.state.size(), snapshot.state.checksum()).view());
    file += snapshot.state.Whole().view();
    Put(FileKind::kSnapshot, snapshot.meta.index.value(), std::move(file));
  }
  // Bytes of one of the files are changed, or another file appears.
  void Damage(Input& in, uint8_t which) {
    const uint16_t at = in.Short();
    const std::string_view bytes = in.Bytes();
    if (which >= 16 || files_.empty()) return Put(static_cast<FileKind>(at % 6), at / 6, std::string(bytes));
    std::string& file = std::next(files_.begin(), which % static_cast<int>(files_.size()))->second;
    if (at < file.size()) file.replace(at, bytes.size(), bytes);
  }

  const Identity identity_{"demo", ReplicaId(1), 5, 6};
  const storage::Owner owner_ = storage::OwnerOf(identity_);
  std::map<FileId, std::string> files_;
  storage::Position place_;  // where the log ends
  uint32_t crc_ = 0;         // of its last record
  LogIndex last_;
  Term term_{1};
};

}  // namespace

void FuzzDisk(std::string_view bytes) {
  Input in(bytes);
  Directory directory;
  while (!in.done()) directory.Act(in);
  directory.Recover();
}

}  // namespace bramah::fuzz
