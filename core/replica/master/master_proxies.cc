// What the master does for proxies: their leases, recalls, and their caches [D-95, L11].
//
// A proxy receives everything in order. So when it learns of a longer lease, it has obeyed every recall and invalidation that was
// sent before, and the master need only wait for the lease that was in force when it sent one.
#include <algorithm>

#include "core/replica/clients/channels.h"
#include "core/replica/master/master.h"

namespace bramah::replica {

void Master::OnRenewal(MasterContext& m, ConnId proxy, const v1::Renewal& request) {
  SendRecalls(m);
  v1::Renewal& renewal = *m.ctx.out.Send<v1::Relay>(proxy).mutable_renewal();
  Locate(m, *renewal.mutable_located());
  if (!taken_over_) return;
  overload_.Report(admission::Scope{proxy.value()}, m.ctx.now, request.waited_ns());
  overload_.Report(admission::Scope::kUnplaced, m.ctx.now, request.waited_ns());
  ProxyCache& cache = proxies_[proxy];
  renewal.set_epoch(epoch_.value());
  renewal.set_cell_id(m.cell.id());
  renewal.set_rho_ppm(m.raft.configuration().rho_ppm());
  renewal.set_margin_ns(leases_.margin());
  if (!HasAuthority(m)) return;
  leases_.ExtendPark(m.ctx.now, proxy);
  renewal.set_lease_ns(leases_.lease());
  if (!request.caches() || !may_cache_) return;
  cache.until = std::max(cache.until, m.raft.AuthorityUntil());
  caches_until_ = std::max(caches_until_, cache.until);
  renewal.set_cache_ns(m.raft.AuthorityUntil() - m.ctx.now);
}

void Master::SendRecalls(MasterContext& m) {
  for (const Leases::Recalled& recall : leases_.TakeRecalls())
    m.ctx.out.Send<v1::Relay>(recall.channel).set_recalled(recall.parking);
}

void Master::OnLapsed(ConnId channel, uint64_t parking) {
  const auto stream = streams_.find(channel);
  if (stream != streams_.end()) leases_.Lapse(stream->second, parking);
}

void Master::OnProxyDown(ConnId proxy) {
  const auto cache = proxies_.find(proxy);
  if (cache == proxies_.end()) return;
  cache->second.gone = true;
  overload_.Forget(admission::Scope{proxy.value()});
  awaited_.insert({cache->second.until, SessionId(proxy.value())});
}

// The proxy shows the answer to every session of the principal, so it must not rest on the rights of a superuser's session.
void Master::LetProxyKeep(MasterContext& m, ConnId channel, const v1::Command& question, v1::Reply& reply) {
  const ConnId proxy = ProxyOf(channel);
  const auto cache = proxies_.find(proxy);
  const session::Session* const reader = m.cell.FindSession(SessionId(question.session()));
  if (cache == proxies_.end() || cache->second.gone || reader == nullptr || reader->Is(session::Session::kSuperuser)) return;
  const bool whole = question.after().empty() && !reply.outcome().more() && question.handle() == 0 && question.seq() == 0;
  const Touch touch = DependsOn(question, reply.outcome());
  if (!whole || touch.classes == 0) return;
  if (!Register(m, SessionId(proxy.value()), touch, reply.outcome(), cache->second.told, config_->proxy_cache_max)) return;
  v1::Command& kept = *reply.mutable_question();
  kept.set_kind(question.kind());
  kept.set_session(question.session());
  kept.set_path(question.path());
  kept.set_with_stat(question.with_stat());
}

uint64_t Master::InvalidateAtProxy(MasterContext& m, ConnId proxy, const Touch& touch) {
  ProxyCache& cache = proxies_.at(proxy);
  v1::SessionItem& item = *m.ctx.out.Send<v1::Relay>(proxy).mutable_item();
  item.set_number(++cache.told);
  item.set_kind(touch.classes == 0 ? v1::ITEM_FLUSH : v1::ITEM_INVALIDATE);
  item.set_generation(touch.id);
  item.set_classes(touch.classes);
  cache.passing[cache.until] = cache.told;
  awaited_.insert({cache.until, SessionId(proxy.value())});
  return cache.told;
}

void Master::OnAcknowledged(ConnId proxy, uint64_t number) {
  if (caches_.Acknowledge(SessionId(proxy.value()), number)) writes_.Wake();
}

void Master::PassProxy(Time now, ConnId proxy) {
  ProxyCache& cache = proxies_.at(proxy);
  for (auto at = cache.passing.begin(); at != cache.passing.end() && at->first < now; at = cache.passing.erase(at)) {
    OnAcknowledged(proxy, at->second);
  }
  if (!cache.gone || cache.until >= now) return;
  if (caches_.Forget(SessionId(proxy.value()))) writes_.Wake();
  proxies_.erase(proxy);
}

}  // namespace bramah::replica
