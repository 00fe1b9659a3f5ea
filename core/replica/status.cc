#include "core/replica/status.h"

#include <algorithm>

#include "core/raft/members.h"
#include "core/replica/peers/membership.h"

namespace bramah::replica {

void DescribeReplica(const MasterContext& m, Master& master, v1::StatusReply& reply) {
  const raft::Raft& raft = m.raft;
  static constexpr const char* kRoles[] = {"follower", "candidate", "leader"};
  static constexpr const char* kPhases[] = {"none", "recovering", "serving"};
  reply.set_member(raft.self().value());
  reply.set_role(kRoles[static_cast<int>(raft.role())]);
  reply.set_phase(kPhases[static_cast<int>(master.phase())]);
  reply.set_term(raft.term().value());
  reply.set_commit_index(raft.commit().value());
  reply.set_applied_index(m.applied.value());
  reply.set_epoch(master.epoch().value());
  reply.set_master(raft.leader().value());
  const v1::Member* const leader = raft::FindMember(raft.configuration(), raft.leader());
  if (leader != nullptr) reply.set_master_endpoint(m.site.EndpointOf(raft.configuration(), *leader));
  reply.set_sessions(m.cell.session_count());
  reply.set_nodes(m.cell.node_count());
  reply.set_state_digest(m.cell.digest());
  reply.set_state_bytes(m.cell.StoredBytes());
  reply.set_state_limit(std::min(m.ctx.storage.budget().state(/*for_lock=*/false), m.cell.StoredBytes() + m.cell.BytesLeft()));
  reply.set_lease_max_ns(LeaseMax(raft, m.cell));
  reply.set_lacks_room(m.ctx.storage.lacks_room());
  reply.set_last_index(raft.log().last().value());
  reply.set_last_term(raft.log().last_term().value());
  *reply.mutable_configuration() = raft.configuration();
  reply.mutable_configuration()->set_site(m.site.id());
  for (const v1::Member& member : raft.configuration().members()) {
    if (m.peers.HelloOf(ReplicaId(member.id())) != nullptr) reply.add_reaches(member.id());
  }
  reply.set_configuration_committed(raft.configured_at() <= raft.commit());
  reply.set_everyone_operates(m.cell.id() != 0 && m.cell.EveryoneOperates());
  reply.set_nobody_operates(m.cell.NobodyOperates());
  DescribeMembers(raft, m.ctx.now, *reply.mutable_members());
  v1::Counter& overload = *reply.add_counters();
  overload.set_name("overload_ms");
  overload.set_value(static_cast<uint64_t>(master.overload().total() / kMillisecond));
  master.DescribeRecovery(m, reply);
}

}  // namespace bramah::replica
