// What a replica says of itself to whoever asks for its status; it needs no master for that.
#ifndef BRAMAH_CORE_REPLICA_STATUS_H_
#define BRAMAH_CORE_REPLICA_STATUS_H_

#include "core/base/ids.h"
#include "core/cell/cell.h"
#include "core/raft/raft.h"
#include "core/replica/master/master.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

// Fills in what the replica itself knows, but not the id of the question, and that of the cell.
void DescribeReplica(const MasterContext& m, Master& master, v1::StatusReply& reply);

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_STATUS_H_
