// When the service sends what it has written. A client trusts its session for two thirds of the timeout after each frame that it
// receives, so sending is a promise [L9].
#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/zk/service.h"

namespace bramah::zk {

void Service::Flush(const Context& ctx, Outlet outlet) {
  if (!ctx.replica.LedRecently()) return;
  for (auto& [conn, link] : links_) {
    while (sent_ < options_->turn_bytes) {
      const uint64_t stream = link.NextTurn();
      if (stream == 0) break;
      const auto known = streams_.find({conn, stream});
      if (Connection* const connection = known == streams_.end() ? nullptr : Find(known->second))
        FlushOne(ctx, *connection, outlet);
    }
  }
  while (!dirty_.empty() && sent_ < options_->turn_bytes) FlushNextDirty(ctx, outlet);
}

void Service::FlushNextDirty(const Context& ctx, Outlet outlet) {
  const ConnectionId id = dirty_.front();
  dirty_.pop_front();
  Connection& connection = *connections_.Find(id);
  connection.dirty = false;
  FlushOne(ctx, connection, outlet);
  if (connection.stage != Stage::kClosed) return;
  streams_.erase({connection.link, connection.stream.number()});
  connections_.Remove(id);
  BRAMAH_CHECK(streams_.size() == connections_.size() && watches_.UsageOf(id).paths == 0);
  BRAMAH_CHECK(!streams_.empty() || (bytes_ == 0 && connection_of_.empty() && watches_.size() + watches_.paths() == 0));
}

void Service::FlushOne(const Context& ctx, Connection& connection, Outlet outlet) {
  const bool closed = connection.stage == Stage::kClosed;
  uint64_t bytes = connection.stream.Sendable(closed);
  if (bytes > 0 && !connection.sessionless && !MaySend(ctx, connection)) bytes = 0;
  if (const auto link = links_.find(connection.link); link != links_.end()) {
    const uint64_t wanted = std::exchange(bytes, link->second.Grant(connection.stream.number(), bytes));
    SOMETIMES(ctx.out.probes(), kZkLinkFull, bytes < wanted);
  }
  if (bytes > 0 && !connection.sessionless) Promise(ctx, connection);  // only for what the link has room for
  const uint64_t before = connection.stream.bytes();
  connection.stream.Flush(bytes, closed, [&](const Segment& segment) { outlet(connection.link, segment); });
  sent_ += bytes;
  const uint64_t freed = std::min(connection.charged, before - connection.stream.bytes());
  BRAMAH_CHECK(bytes_ >= freed);
  connection.charged -= freed;
  bytes_ -= freed;
}

// Clients ping after a third of the timeout. One that is silent for longer may be dead, and its events must not keep it alive.
bool Service::MaySend(const Context& ctx, const Connection& connection) const {
  if (!ctx.replica.LedRecently()) return false;
  const bool silent = ctx.now - connection.active_at > connection.timeout / 2 && !connection.stream.awaits_master();
  SOMETIMES(ctx.out.probes(), kZkWithheld, silent);
  return !silent && deadlines_.Of(connection.session) != kNever;
}

void Service::Promise(const Context& ctx, Connection& connection) {
  if (connection.stream.awaits_master()) connection.active_at = ctx.now;
  const Time until = std::max(connection.active_at + connection.timeout, ctx.now + PromiseOf(connection.timeout));
  deadlines_.ExtendTo(connection.session, until);
}

}  // namespace bramah::zk
