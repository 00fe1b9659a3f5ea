#include "core/raft/untimed.h"

#include "core/base/hash.h"

namespace bramah::raft {
namespace {

template <class... Words>
uint64_t HashOfWords(Words... words) {
  uint64_t hash = 0;
  ((hash = FoldHash(hash, static_cast<uint64_t>(words))), ...);
  return hash;
}

uint64_t KeyOf(const SnapshotMeta& meta) {
  return HashOfWords(meta.index.value(), meta.term.value(), Hash64(meta.configuration));
}

uint64_t KeyOf(const Progress& progress) {
  const size_t awaited = progress.state == Progress::kReplicate ? 0 : progress.window.messages();
  const uint64_t key =
      HashOfWords(progress.state, progress.match.value(), progress.catch_up_to.value(), progress.recovering, awaited);
  if (progress.state != Progress::kSnapshot) return HashOfWords(key, progress.next.value());
  return HashOfWords(key, KeyOf(progress.sending.meta), progress.offset, progress.sent);
}

}  // namespace

void Untimed::Normalize(Raft& raft) {
  raft.no_vote_before_ = raft.election_at_ = 0;
  raft.round_ = raft.confirmed_round_ = 0;
  raft.round_starts_.clear();
}

// Sets are added up, so that their order does not count.
uint64_t Untimed::Key(const Raft& raft, absl::Span<const uint8_t> names) {
  const auto name = [names](auto id) { return names[id.value()]; };
  const SnapshotReceiver& incoming = raft.incoming_;
  uint64_t key = HashOfWords(name(raft.self()), raft.term_.value(), name(raft.vote_), raft.role_, raft.pre_voting_,
                             raft.commit_.value(), raft.log_.base().value(), KeyOf(raft.snapshot_.meta()),
                             raft.role_ == Role::kLeader && raft.commit_ >= raft.term_start_, KeyOf(incoming.snapshot_.meta),
                             incoming.received(), incoming.ahead_.size(), incoming.installing(), name(incoming.conn()));
  for (LogIndex index = raft.log_.base().Next(); index <= raft.log_.last(); index = index.Next())
    key = FoldHash(key, Hash64(raft.log_.At(index).bytes().view()));
  for (const ReplicaId voter : raft.votes_) key += HashOfWords(name(voter), 0);
  for (const auto& [peer, progress] : raft.progress_) {
    if (peer != raft.self()) key += HashOfWords(name(peer), KeyOf(progress));
  }
  return key;
}

}  // namespace bramah::raft
