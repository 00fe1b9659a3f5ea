// Znodes that end by the master's clocks: emptied containers, and those whose TTL has passed.
#include <string>
#include <vector>

#include "core/zk/service.h"

namespace bramah::zk {
namespace {

constexpr size_t kReapBytesMax = 256 << 10;

}  // namespace

// One entry at a time, until none is left of those that have been empty for a whole period.
void Service::ReapContainers(const Context& ctx) {
  if (ctx.now < reap_at_) return;
  overdue_ = overdue_ || !MayPropose(ctx, SessionId(), kReapBytesMax);
  if (overdue_) return;
  std::vector<std::string> paths;
  size_t bytes = 0;
  if (const Store* const store = ctx.replica.store()) {
    for (auto id = store->empty_containers().begin(); id != store->empty_containers().end() && bytes < kReapBytesMax; ++id) {
      const Znode& node = *store->tree().Find(*id);
      if (node.pzxid <= reap_upto_) bytes += paths.emplace_back(store->tree().PathOf(node)).size();
    }
  }
  const bool more = bytes >= kReapBytesMax;
  reap_at_ = ctx.now + (more ? kSecond / 10 : options_->reap_every);
  if (!more) reap_upto_ = ctx.replica.applied();
  if (!paths.empty()) ProposeReap(ctx, paths);
}

// The date comes with each segment, so no timer is needed: without one, no client can tell. One entry is in flight at a time.
// An owner's write waits as a KeepAlive does, so the longest recent wait postpones the end of a TTL too [L13].
void Service::ReapExpired(const Context& ctx) {
  const Store* const store = ctx.replica.store();
  if (store == nullptr || store->expiries().empty() || store->expiries().begin()->first >= date_ms_) return;
  if (ctx.replica.applied() < expiring_at_ || !MayPropose(ctx, SessionId(), kReapBytesMax)) return;
  const Duration recent = 2 * options_->reap_every;
  const Duration wait = ctx.replica.overload().Postponed(ctx.now, recent, admission::Scope::kZooKeeper) - ctx.now;
  if (ctx.now >= respite_.until) respite_ = {};
  std::vector<std::string> paths;
  size_t bytes = 0;
  for (auto at = store->expiries().lower_bound({respite_.passed_ms, ZnodeId()}); at != store->expiries().end(); ++at) {
    if (at->first >= date_ms_ - wait / kMillisecond || bytes >= kReapBytesMax) break;
    const Znode& node = *store->tree().Find(at->second);
    if (node.mzxid > respite_.upto) bytes += paths.emplace_back(store->tree().PathOf(node)).size();
    if (paths.empty()) respite_.passed_ms = at->first;
  }
  if (paths.empty()) return;
  ctx.out.probes().Reach(PROBE(kZkTtlExpired));
  expiring_at_ = ProposeReap(ctx, paths);
}

Position Service::ProposeReap(const Context& ctx, const std::vector<std::string>& paths) {
  Transaction reap{.kind = Transaction::kReap, .date_ms = date_ms_};
  for (const std::string& path : paths) reap.operations.push_back({.kind = Operation::kDelete, .path = path});
  return Propose(ctx, SessionId(), Encoded(reap), {});
}

}  // namespace bramah::zk
