#include "core/raft/snapshot_receiver.h"

namespace bramah::raft {
namespace {

// Most memory that a transfer may ask a follower for.
constexpr uint64_t kSnapshotBytesMax = uint64_t{4} << 30;

}  // namespace

SnapshotReceiver::Result SnapshotReceiver::Take(const v1::SnapshotChunk& chunk, ConnId conn) {
  const bool timely = chunk.cluster_time() >= 0 && chunk.cluster_time() <= kClusterTimeMax;
  const bool fits = chunk.total() <= kSnapshotBytesMax && chunk.offset() <= chunk.total() &&
                    chunk.data().size() <= chunk.total() - chunk.offset();
  if (chunk.total() == 0 || !fits || !timely) return Result::kMalformed;
  const SnapshotMeta meta{LogIndex(chunk.last_index()), Term(chunk.last_term()), chunk.cluster_time(), chunk.configuration()};
  const bool same = snapshot_.meta.index == meta.index && snapshot_.meta.term == meta.term && total_ == chunk.total() &&
                    checksum_ == chunk.checksum();
  if (!same && chunk.offset() != 0) return Result::kRestart;
  if (!same) {
    Clear();
    snapshot_.meta = meta;
    total_ = chunk.total();
    checksum_ = chunk.checksum();
  }
  const bool has_place = chunk.offset() == bytes_.size() || ahead_.size() < kChunksInFlightMax;
  if (!chunk.data().empty() && has_place) ahead_.try_emplace(chunk.offset(), chunk.data());
  for (; !ahead_.empty() && ahead_.begin()->first <= bytes_.size(); ahead_.erase(ahead_.begin())) {
    if (ahead_.begin()->first == bytes_.size()) bytes_.Add(ahead_.begin()->second);
  }
  if (bytes_.size() < total_) return Result::kIncomplete;
  snapshot_.state = bytes_.Finish();
  if (snapshot_.state.checksum() != checksum_) {
    Clear();
    return Result::kRestart;
  }
  complete_ = true;
  conn_ = conn;
  return Result::kComplete;
}

}  // namespace bramah::raft
