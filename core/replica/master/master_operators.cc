// What operators ask the master, and what it says of itself: members, sessions, a take-over that is under way. These answers come from
// the master's own state, not from the cell's, so clients keep none of them.
#include <algorithm>
#include <optional>
#include <utility>

#include "core/api/command_kinds.h"
#include "core/base/check.h"
#include "core/raft/members.h"
#include "core/replica/clients/rights.h"
#include "core/replica/master/master.h"
#include "core/replica/peers/membership.h"
#include "core/zk/service.h"

namespace bramah::replica {
namespace {

constexpr size_t kSessionsPerPage = 200;
constexpr uint32_t kHandlesPerPage = 20'000;  // each takes a look at its node
constexpr int kAwaitedToldMax = 10;

// OK, or why `successor` cannot lead now; none: whether there is anybody.
v1::Code JudgeSuccessor(const raft::Raft& raft, ReplicaId successor) {
  const auto may_lead = [&](const v1::Member& member) {
    const ReplicaId id(member.id());
    return id != raft.self() && member.seat() == v1::SEAT_VOTER && raft.Reaches(id) && (!successor || id == successor);
  };
  const auto& members = raft.configuration().members();
  if (successor && raft::FindMember(raft.configuration(), successor) == nullptr) return v1::NOT_FOUND;
  const bool anybody = successor == raft.self() || std::any_of(members.begin(), members.end(), may_lead);
  return anybody ? v1::OK : v1::QUORUM_AT_RISK;
}

}  // namespace

void Master::AnswerOperator(MasterContext& m, const v1::Command& question, v1::Outcome& outcome) {
  const session::Session* const asker = m.cell.FindSession(SessionId(question.session()));
  if (asker == nullptr) return outcome.set_code(v1::SESSION_EXPIRED);
  if (question.kind() == v1::GET_MEMBERS) return DescribeMembers(m.raft, m.ctx.now, outcome);
  const std::string& principal = asker->principal();
  const bool operates = IsOperator(*config_, m.cell, principal);
  if (!operates && NeedsOperator(m.cell, principal, question)) {
    outcome.set_code(v1::PERMISSION_DENIED);
  } else if (question.kind() == v1::GET_SESSIONS) {
    ListSessions(m, SessionId(question.other()), operates ? nullptr : &principal, outcome);
    if (!operates) return;
  } else if ((FeaturesFor(question) & ~m.cell.features()) != 0) {
    outcome.set_code(v1::UNSUPPORTED);
  } else if (question.kind() == v1::CHANGE_MEMBERS) {
    outcome.set_code(ChangeMembers(m.ctx, m.raft, question.change()));
  } else if (question.kind() == v1::EVICT_SESSION) {
    // Its client may rely on it for the rest of its lease, and is told meanwhile.
    outcome.set_code(m.cell.PrincipalOf(SessionId(question.other())) == nullptr ? v1::NOT_FOUND : v1::OK);
    CloseSession(m, SessionId(question.other()), v1::END_BY_OPERATOR);
  } else {
    const ReplicaId successor(question.successor());
    outcome.set_code(JudgeSuccessor(m.raft, successor));
    if (outcome.code() == v1::OK && successor != m.raft.self()) successor_asked_ = successor;
  }
  // An empty change only tests the principal's rights.
  const bool tests_rights = question.kind() == v1::CHANGE_MEMBERS && question.change().ByteSizeLong() == 0;
  if (!operates || !tests_rights) RecordOperator(principal, asker->id(), question.kind(), outcome.code(), m.ctx.out);
}

// The order is an entry, so that it outlasts this mastership [D-76].
bool Master::RecordEviction(MasterContext& m, ConnId conn, uint64_t id, const v1::Command& question) {
  const session::Session* const asker = m.cell.FindSession(SessionId(question.session()));
  const SessionId other(question.other());
  if (asker == nullptr || m.cell.PrincipalOf(other) == nullptr || m.cell.IsEvicted(other)) return false;
  if (NeedsOperator(m.cell, asker->principal(), question) && !IsOperator(*config_, m.cell, asker->principal())) return false;
  v1::Command command;
  command.set_kind(v1::CLOSE_SESSION);
  command.set_session(question.other());
  // A request that is repeated waits for the entry of its first copy. If the proposal is refused, the mastership is over.
  LogIndex& index = evictions_[other];
  if (!index) {
    index = m.raft.Propose(m.ctx, raft::EntryKind::kCommand, command.SerializeAsString()).value_or(m.raft.log().last().Next());
  }
  Waiting waiting;
  waiting.conn = conn;
  waiting.id = id;
  waiting.session = asker->id();
  waiting.round = m.raft.ConfirmedRound();
  waiting.read_index = index;
  waiting.command = question;
  waiting_.Add(m.ctx.now, std::move(waiting));
  return true;
}

void Master::ListSessions(const MasterContext& m, SessionId behind, const std::string* only, v1::Outcome& outcome) {
  outcome.set_own_only(only != nullptr);
  const std::vector<SessionId> all = m.cell.AllSessions();
  uint32_t handles = 0;
  size_t listed = 0;
  for (auto at = std::upper_bound(all.begin(), all.end(), behind); at != all.end(); ++at) {
    if (only != nullptr && *m.cell.PrincipalOf(*at) != *only) continue;
    if (listed++ == kSessionsPerPage || handles >= kHandlesPerPage) return outcome.set_more(true);
    v1::SessionState& state = *outcome.add_sessions();
    Describe(m, *at, state);
    handles += state.handles();
  }
}

void Master::Describe(const MasterContext& m, SessionId session, v1::SessionState& state) {
  m.cell.Describe(session, state);
  if (state.zookeeper()) return m.zookeeper.Describe(m.ctx.now, session, state);
  state.set_cached(static_cast<uint32_t>(caches_.CountOf(session)));
  const Lease* const lease = leases_.Find(session);
  if (lease == nullptr) return;
  state.set_address(lease->address);
  state.set_process_id(lease->process_id);
  state.set_lease_ns(std::max<Duration>(0, leases_.EndOf(*lease) - m.ctx.now));
  state.set_ending(lease->closing);
  for (const Held& held : writes_.held()) {
    const bool waits = held.prepared && !held.patient && caches_.Keeps(session, held.touches);
    if (!waits || SessionId(held.command.session()) == session) continue;
    state.set_holds_up_ns(std::max<Duration>(1, m.ctx.now - held.since));
    return;
  }
}

// Where a client runs is shown to those who may list its session.
void Master::ListLocks(const MasterContext& m, const v1::Command& question, v1::Outcome& outcome) {
  m.cell.ListLocks(question, m.raft.ClusterTime(m.ctx.now), outcome);
  if (outcome.code() != v1::OK) return;
  BRAMAH_CHECK(m.cell.HasSession(SessionId(question.session())));
  const std::string& principal = m.cell.FindSession(SessionId(question.session()))->principal();
  const bool operates = IsOperator(*config_, m.cell, principal);
  for (v1::LockStatus& lock : *outcome.mutable_locks()) {
    for (auto* const parties : {lock.mutable_holders(), lock.mutable_waiters()}) {
      for (v1::LockParty& party : *parties) {
        const Lease* const lease = leases_.Find(SessionId(party.session()));
        if (lease == nullptr || (!operates && party.principal() != principal)) continue;
        party.set_address(lease->address);
        party.set_process_id(lease->process_id);
      }
    }
  }
}

void Master::DescribeRecovery(const MasterContext& m, v1::StatusReply& reply) {
  if (phase_ != Phase::kRecovering || !taken_over_) return;
  Time until = std::max(m.ctx.now, OpensAt(m));
  for (const SessionId session : unflushed_) {
    const Lease* const lease = leases_.Find(session);
    if (lease != nullptr) until = std::max(until, lease->expires);
    if (reply.awaited_size() < kAwaitedToldMax) Describe(m, session, *reply.add_awaited());
  }
  reply.set_awaited_count(unflushed_.size());
  reply.set_opens_ns(until - m.ctx.now);
}

}  // namespace bramah::replica
