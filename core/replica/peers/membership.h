// What operators ask about the members of the cell, answered by the master [C-68]. How a change goes on from there is Raft's
// business (core/raft/members.h).
#ifndef BRAMAH_CORE_REPLICA_PEERS_MEMBERSHIP_H_
#define BRAMAH_CORE_REPLICA_PEERS_MEMBERSHIP_H_

#include "core/raft/raft.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

// How the leader sees the members, in the order of its configuration; nothing unless `raft` leads.
void DescribeMembers(const raft::Raft& raft, Time now, google::protobuf::RepeatedPtrField<v1::MemberState>& members);
// The answer to GET_MEMBERS: of the committed configuration, so that what it shows cannot be undone.
void DescribeMembers(const raft::Raft& raft, Time now, v1::Outcome& outcome);

// Begins the change. OK: it is under way, or was made before, so a repeated question does no harm. Otherwise it has not begun.
v1::Code ChangeMembers(raft::Context& ctx, raft::Raft& raft, const v1::MemberChange& change);

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_MEMBERSHIP_H_
