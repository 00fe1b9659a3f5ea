// Evidence: how a replica learns that its directory is an older copy, or that its cell has removed it [D-78]. The replica that
// knows says what it knows; the one concerned compares that with its own disk. So a rejection alone stops nobody.
#ifndef BRAMAH_CORE_REPLICA_PEERS_EVIDENCE_H_
#define BRAMAH_CORE_REPLICA_PEERS_EVIDENCE_H_

#include "core/base/ids.h"
#include "core/raft/raft.h"
#include "core/replica/peers/peers.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

// Whether the member's greeting shows less than this replica knows it to have had. The greeting of an earlier boot may arrive
// late and looks the same, so nothing but that connection may depend on a single one.
bool HasForgotten(const raft::Raft& raft, const Peers& peers, const v1::Hello& ours, const v1::Hello& theirs);

// What this replica, which greets with `ours`, knows of the one that has greeted with `theirs`. Without a cell id if they are not
// known to be of one cell.
v1::Evidence EvidenceAbout(const raft::Raft& raft, const Peers& peers, const v1::Hello& ours, const v1::Hello& theirs);

// What a replica knows of itself.
struct OwnRecord {
  const v1::Hello& hello;  // that it greets with now; its last entry is that at its boot
  Term boot_term;
  LogIndex configured_at;
};
enum class Finding : uint8_t { kNothing, kStale, kRemoved };
Finding Examine(const v1::Evidence& evidence, const OwnRecord& own);

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_EVIDENCE_H_
