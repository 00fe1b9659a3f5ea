#include "core/replica/view.h"

#include "core/raft/raft.h"
#include "core/replica/clients/channels.h"
#include "core/replica/master/master.h"

namespace bramah::replica {

LogIndex ServerView::MatchOf(ReplicaId peer) const { return raft == nullptr ? LogIndex() : raft->MatchOf(peer); }

bool ServerView::HasIncomingSnapshot() const { return raft != nullptr && raft->Incoming() != nullptr; }

bool ServerView::IsInstallingSnapshot() const { return raft != nullptr && raft->installing(); }

bool ServerView::DefersWrites() const { return master != nullptr && master->writes().DefersForDisk(); }

std::vector<FollowerView> ServerView::Followers() const {
  std::vector<FollowerView> followers;
  if (raft == nullptr || role != Role::kLeader) return followers;
  for (const auto& [id, progress] : raft->progress()) {
    if (id == raft->self()) continue;
    const auto state = static_cast<FollowerView::State>(progress.state);
    followers.push_back({id, state, progress.match, progress.next, progress.window.messages()});
  }
  return followers;
}

std::optional<LeaseView> ServerView::LeaseOf(SessionId session) const {
  const Lease* const lease = master == nullptr ? nullptr : master->leases().Find(session);
  if (lease == nullptr) return std::nullopt;
  return LeaseView{master->leases().EndOf(*lease), lease->closing, lease->held.has_value()};
}

uint32_t ServerView::CachedClasses(SessionId session, ConnId link, uint64_t id) const {
  if (master == nullptr) return 0;
  const SessionId cacher = link ? SessionId(channels->ProxyAt(link).value()) : session;
  uint32_t classes = 0;
  for (int i = 0; i < kCacheClassCount; ++i) classes |= master->caches().Keeps(cacher, {{id, 1U << i}}) ? 1U << i : 0;
  return classes;
}

}  // namespace bramah::replica
