#include "sim/explore/invariants.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bramah::sim::explore {
namespace {

template <class... Words>
Finding Blame(std::string_view checker, uint32_t id, const Words&... words) {
  return {checker, absl::StrCat("r", id, " ", words...)};
}

// The set of replicas whose disk satisfies `holds`.
template <class Holds>
uint32_t DisksWhere(Cluster cluster, const Holds& holds) {
  uint32_t set = 0;
  for (uint32_t id = 1; id <= cluster.size(); ++id) set |= holds(cluster[id - 1]->durable) ? 1U << id : 0;
  return set;
}

bool MayHaveVoted(const Persistent& disk, uint64_t term, uint32_t candidate) {
  return disk.term > term || (disk.term == term && disk.vote == candidate);
}

// A later term may have replaced the entries.
bool MayHaveStored(const Persistent& disk, uint64_t term, TermLog log, uint64_t index) {
  return disk.term > term || (disk.term == term && index <= log.size() && disk.log.StartsWith(log.Prefix(index)));
}

std::optional<Finding> CheckLeaderStep(Cluster cluster, uint32_t id, const Summary& before) {
  const Summary& own = *cluster[id - 1];
  if (!own.log.StartsWith(before.log)) return Blame("raft.leader_append_only", id, "rewrites its log as leader");
  const auto voted = [&](const Persistent& disk) { return MayHaveVoted(disk, own.term, id); };
  if (!before.leads() && !before.voters.IsQuorum(DisksWhere(cluster, voted)))
    return Blame("raft.election_safety", id, "leads term ", own.term, " without the durable votes of a quorum");
  const auto stores = [&](const Persistent& disk) { return disk.log.StartsWith(own.log.Prefix(own.commit)); };
  if (own.commit > before.commit && !before.voters.IsQuorum(DisksWhere(cluster, stores)))
    return Blame("raft.durable_before_ack", id, "commits index ", own.commit, ", which is not on the disks of a quorum");
  const bool reconfigures = before.leads() && own.configured_at > before.configured_at;
  if (reconfigures && (own.commit < before.configured_at || own.log.TermAt(own.commit) != own.term))
    return Blame("raft.member_change", id, "changes the members before it has committed the previous ones in its term");
  return std::nullopt;
}

std::optional<Finding> CheckPair(uint32_t id, const Summary& own, uint32_t peer, const Summary& other) {
  if (own.leads() && other.leads() && own.term == other.term)
    return Blame("raft.election_safety", id, "and r", peer, " both lead term ", own.term);
  const uint32_t match = own.match[peer];
  if (match > 0 && !MayHaveStored(other.durable, own.term, own.log, match))
    return Blame("raft.true_match", id, "counts index ", match, " for r", peer, ", which has not stored it in term ", own.term);
  uint32_t shared = std::min(own.log.size(), other.log.size());
  while (own.log.TermAt(shared) != other.log.TermAt(shared)) --shared;
  if (own.log.Prefix(shared) == other.log.Prefix(shared)) return std::nullopt;
  return Blame("raft.log_matching", id, "and r", peer, " share index ", shared, " but not all entries before it");
}

}  // namespace

std::optional<Finding> CheckMessage(uint32_t from, uint32_t to, const Message& message, const Summary& sender,
                                    const Persistent& durable) {
  const auto voted = [&](uint32_t candidate) -> std::optional<Finding> {
    if (MayHaveVoted(durable, sender.term, candidate)) return std::nullopt;
    return Blame("raft.durable_before_ack", from, "tells of its vote in term ", sender.term, ", which is not durable");
  };
  const auto stored = [&](uint64_t index) -> std::optional<Finding> {
    if (MayHaveStored(durable, sender.term, sender.log, index)) return std::nullopt;
    return Blame("raft.durable_before_ack", from, "acknowledges index ", index, " in term ", sender.term,
                 ", which is not durable");
  };
  if (const auto* m = message.As<v1::VoteRequest>(); m != nullptr && !m->pre_vote()) return voted(from);
  if (const auto* m = message.As<v1::VoteReply>(); m != nullptr && m->granted() && !m->pre_vote()) return voted(to);
  if (const auto* m = message.As<v1::AppendReply>(); m != nullptr && m->success()) return stored(m->match_index());
  if (const auto* m = message.As<v1::SnapshotReply>(); m != nullptr && m->installed()) return stored(m->last_index());
  if (message.kind == MessageKind::kTimeoutNow && sender.leads())
    return Blame("raft.transfer", from, "still leads after it has asked r", to, " to");
  return std::nullopt;
}

std::optional<Finding> CheckStep(Cluster cluster, uint32_t id, const Summary& before) {
  const Summary& own = *cluster[id - 1];
  if (own.commit < before.commit || own.commit > own.log.size())
    return Blame("raft.commit_monotonic", id, "has commit index ", own.commit, " after ", before.commit, ", with ",
                 own.log.size(), " entries");
  return own.leads() ? CheckLeaderStep(cluster, id, before) : std::nullopt;
}

std::optional<Finding> CheckState(Cluster cluster, TermLog committed) {
  for (uint32_t id = 1; id <= cluster.size(); ++id) {
    const Summary& own = *cluster[id - 1];
    if (!committed.StartsWith(own.log.Prefix(own.commit)))
      return Blame("raft.state_machine_safety", id, "has committed other entries than were committed before");
    if (own.leads() && own.term >= committed.End().first && !own.log.StartsWith(committed))
      return Blame("raft.leader_completeness", id, "leads term ", own.term, " without the committed index ", committed.size());
    const auto would_vote = [&](const Persistent& disk) { return disk.log.End() <= own.durable.log.End(); };
    if (!own.durable.log.StartsWith(committed) && own.durable.voters.IsQuorum(DisksWhere(cluster, would_vote)))
      return Blame("raft.electable", id, "could win an election without the committed index ", committed.size());
    for (uint32_t peer = 1; peer <= cluster.size(); ++peer) {
      if (peer == id) continue;
      if (std::optional<Finding> finding = CheckPair(id, own, peer, *cluster[peer - 1])) return finding;
    }
  }
  return std::nullopt;
}

}  // namespace bramah::sim::explore
