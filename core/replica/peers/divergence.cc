#include "core/replica/peers/divergence.h"

#include <optional>
#include <string>

#include "core/base/hash.h"

namespace bramah::replica {
namespace {

// Cluster time counts nanoseconds on the leader's clock.
uint64_t FingerprintOf(Term term, Time cluster_time) { return FoldHash(term.value(), static_cast<uint64_t>(cluster_time)) | 1U; }

LogIndex FindConflict(const raft::Log& log, LogIndex commit, const v1::AppendRequest& append) {
  LogIndex index(append.prev_index());
  if (index > commit) return {};
  if (log.Knows(index) && log.TermAt(index) != Term(append.prev_term())) return index;
  for (const std::string& bytes : append.entries()) {
    index = index.Next();
    if (index > commit) break;
    const std::optional<raft::Entry> entry = log.Knows(index) ? raft::Entry::Parse(Blob(bytes)) : std::nullopt;
    if (entry.has_value() && FingerprintOf(entry->term(), entry->cluster_time()) != FingerprintAt(log, index)) return index;
  }
  return {};
}

}  // namespace

uint64_t FingerprintAt(const raft::Log& log, LogIndex index) {
  return index && log.Knows(index) ? FingerprintOf(log.TermAt(index), log.TimeAt(index)) : 0;
}

// Only a deposed leader may lack a committed entry.
bool Divergence::Admits(const raft::Log& log, LogIndex commit, Term term, const Message& request) {
  if (request.kind == MessageKind::kSnapshotChunk) return !conflict_;
  const auto* const append = request.As<v1::AppendRequest>();
  if (append == nullptr || Term(append->term()) < term) return true;
  if (const LogIndex found = FindConflict(log, commit, *append)) {
    conflict_ = found;
    return false;
  }
  const LogIndex prev(append->prev_index());
  if (conflict_ && prev >= conflict_ && log.Knows(prev) && log.TermAt(prev) == Term(append->prev_term())) conflict_ = {};
  return true;
}

}  // namespace bramah::replica
