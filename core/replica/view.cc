#include "core/replica/view.h"

#include "core/raft/raft.h"

namespace bramah::replica {

LogIndex ServerView::MatchOf(ReplicaId peer) const { return raft == nullptr ? LogIndex() : raft->MatchOf(peer); }

bool ServerView::HasIncomingSnapshot() const { return raft != nullptr && raft->Incoming() != nullptr; }

bool ServerView::IsInstallingSnapshot() const { return raft != nullptr && raft->installing(); }

}  // namespace bramah::replica
