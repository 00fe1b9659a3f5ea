// The connections of the service: their beginning and end, their memory, and whose turn it is.
#include "core/zk/service.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/zk/reads.h"

namespace bramah::zk {
namespace {

constexpr Duration kHandshakeWithin = 10 * kSecond;
constexpr Duration kStepEveryMax = 500 * kMillisecond;

}  // namespace

void Service::Receive(const Context& ctx, ConnId link, const Segment& segment) {
  // A relaying replica begins with a segment about the link.
  if (link && segment.stream == 0) links_.try_emplace(link, options_->link_window_bytes);
  if (const auto known = links_.find(link); known != links_.end()) known->second.Receive(segment, link, ctx.out);
  const std::pair key(link, segment.stream);
  if (segment.open != nullptr && !streams_.contains(key)) {
    streams_[key] = latest_connection_ = latest_connection_.Next();
    connections_.Add({.id = latest_connection_,
                      .link = link,
                      .origin = *segment.open,
                      .stream = Stream(segment.stream, options_->window_bytes),
                      .identities = IdentitiesOf(*segment.open, *options_)});
    handshakes_.emplace_back(ctx.now + kHandshakeWithin, latest_connection_);
  }
  const auto known = streams_.find(key);
  Connection* const connection = known == streams_.end() ? nullptr : Find(known->second);
  if (connection == nullptr) return;
  // While its requests wait, its pings may be stuck behind them. That it reads the responses then shows that it lives.
  const bool progresses = segment.consumed > 0 && connection->stream.Peek().has_value();
  connection->stream.Receive(ctx.now, segment);
  connection->sasl.insert(connection->sasl.end(), segment.sasl.begin(), segment.sasl.end());
  if (!segment.data.empty() || progresses) {
    connection->active_at = ctx.now;
    deadlines_.Extend(connection->session, ctx.now);
  }
  Wake(*connection);
  if (!segment.close) return;
  // A client may send closeSession and leave at once.
  if (started_) Serve(ctx, *connection);
  Abandon(*connection);
}

void Service::OnLinkDown(ConnId link) {
  links_.erase(link);
  for (auto at = streams_.lower_bound({link, 0}); at != streams_.end() && at->first.first == link; ++at) {
    Abandon(*connections_.Find(at->second));
  }
}

// Sending would promise the session more time [L9], although nobody reads.
void Service::Abandon(Connection& connection) {
  Close(connection);
  connection.stream = Stream(connection.stream.number(), options_->window_bytes);
}

Service::Connection* Service::Find(ConnectionId id) {
  Connection* const connection = connections_.Find(id);
  return connection == nullptr || connection->stage == Stage::kClosed ? nullptr : connection;
}

void Service::Wake(Connection& connection) {
  if (!std::exchange(connection.ready, true)) ready_.push_back(connection.id);
}

void Service::MarkDirty(Connection& connection) {
  if (!std::exchange(connection.dirty, true)) dirty_.push_back(connection.id);
}

void Service::Close(Connection& connection) {
  if (std::exchange(connection.stage, Stage::kClosed) == Stage::kClosed) return;
  const auto current = connection_of_.find(connection.session);
  if (current != connection_of_.end() && current->second == connection.id) connection_of_.erase(current);
  watches_.RemoveAll(connection.id);
  BRAMAH_CHECK(bytes_ >= connection.charged);
  bytes_ -= std::exchange(connection.charged, 0);
  MarkDirty(connection);
}

void Service::Drop(const Context& ctx, Connection& connection, std::string_view reason) {
  ++dropped_;
  drop_log_.Note(ctx, connection.origin.address, reason);
  Close(connection);
}

void Service::Charge(const Context& ctx, Connection& connection) {
  if (connection.stage == Stage::kClosed) return;
  MarkDirty(connection);
  const uint64_t bytes = connection.stream.bytes() + watches_.UsageOf(connection.id).bytes;
  bytes_ += bytes - std::exchange(connection.charged, bytes);
  if (bytes > options_->connection_bytes_max) {
    return Drop(ctx, connection, "its watches and unread events take too much memory; set fewer watches, and read the events");
  }
  while (bytes_ > options_->all_bytes_max) {
    const Connection* largest = &connection;
    for (const auto& [id, other] : connections_) largest = other->charged > largest->charged ? other : largest;
    Drop(ctx, *connections_.Find(largest->id),
         "watches and unread responses of all clients take too much memory, and it used the most; set fewer watches");
  }
}

void Service::Settle(const Context& ctx, Outlet outlet) {
  if (!ctx.replica.leads()) return Resign(ctx, outlet);
  if (!started_ && ctx.replica.serves()) Start(ctx);
  for (; !handshakes_.empty() && handshakes_.front().first <= ctx.now; handshakes_.pop_front()) {
    Connection* const late = Find(handshakes_.front().second);
    if (late == nullptr || late->stage != Stage::kHandshake) continue;
    Drop(ctx, *late,
         started_ ? "its handshake took more than 10 s; check the client and the load of the cell"
                  : "the cell is not open yet; see 'bramah status'");
  }
  if (started_) {
    TellUntold(ctx);
    ExpireSessions(ctx);
    ReapContainers(ctx);
    ReapExpired(ctx);
    WakeWaiting(ctx);
  }
  while (!ready_.empty() && MayRespond()) {
    Connection* const connection = Find(ready_.front());
    ready_.pop_front();
    if (connection == nullptr) continue;
    connection->ready = false;
    Serve(ctx, *connection);
  }
  if (!proofs_.empty() && proofs_.back().round == 0) {
    const uint64_t round = ctx.replica.StartRound();
    for (auto proof = proofs_.rbegin(); proof != proofs_.rend() && proof->round == 0; ++proof) proof->round = round;
    if (round <= ctx.replica.ConfirmedRound()) return Settle(ctx, outlet);  // it is the only voter
  }
  Flush(ctx, outlet);
  next_turn_at_ = std::max(produced_, sent_) >= options_->turn_bytes ? ctx.now : kNever;
}

void Service::WakeWaiting(const Context& ctx) {
  for (; !proofs_.empty() && proofs_.front().round != 0 && proofs_.front().round <= ctx.replica.ConfirmedRound();
       proofs_.pop_front()) {
    Connection* const connection = Find(proofs_.front().connection);
    if (connection == nullptr) continue;
    connection->proven = proofs_.front().offset;
    connection->proving = false;
    Wake(*connection);
  }
  for (; !delayed_.empty() && delayed_.begin()->first <= ctx.now; delayed_.erase(delayed_.begin())) {
    if (Connection* const connection = Find(delayed_.begin()->second)) Wake(*connection);
  }
  // In the order in which they stalled, and before all others, until one stalls again.
  for (size_t left = stalled_.size(); left > 0; --left) {
    Connection* const connection = Find(stalled_.front());
    stalled_.pop_front();
    if (connection == nullptr) continue;
    const uint64_t taken = connection->stream.popped();
    connection->stalled = false;
    Serve(ctx, *connection);
    if (!connection->stalled || connection->stream.popped() > taken) continue;
    stalled_.pop_back();
    return stalled_.push_front(connection->id);
  }
}

void Service::Resign(const Context& ctx, Outlet outlet) {
  if (watches_.size() > 0) retired_.push_back(std::exchange(watches_, Watches()));
  for (const auto& [key, id] : streams_) Close(*connections_.Find(id));
  while (!dirty_.empty()) FlushNextDirty(ctx, outlet);
  Service next(options_);
  next.retired_ = std::move(retired_);
  next.links_ = std::move(links_);
  next.dropped_ = dropped_;
  next.passwords_ = passwords_;
  next.date_ms_ = date_ms_;
  *this = std::move(next);
}

bool Service::FreeRetiredWatches() {
  constexpr size_t kWatchesPerStep = 1'024;
  if (retired_.empty()) return false;
  retired_.back().RemoveSome(kWatchesPerStep);
  if (retired_.back().size() == 0) retired_.pop_back();
  return !retired_.empty();
}

Duration Service::step_every() const {
  return deadlines_.next() == kNever ? kNever : std::min(kStepEveryMax, options_->timeout_min / 8);
}

// While something is overdue, proposals are under way or leadership is being transferred, so steps follow anyway.
Time Service::due() const {
  const Time handshake = handshakes_.empty() ? kNever : handshakes_.front().first;
  const Time delayed = delayed_.empty() ? kNever : delayed_.begin()->first;
  const Time tick = deadlines_.next() == kNever ? kNever : awake_at_ + step_every();
  return std::min({next_turn_at_, handshake, delayed, tick, overdue_ ? kNever : std::min(deadlines_.next(), reap_at_)});
}

void Service::Describe(Time now, SessionId session, v1::SessionState& state) const {
  const Time deadline = deadlines_.Of(session);
  if (deadline != kNever) state.set_lease_ns(std::max<Duration>(0, deadline - now));
  const auto current = connection_of_.find(session);
  if (current == connection_of_.end()) return;
  state.set_address(connections_.Find(current->second)->origin.address);
  state.set_watches(static_cast<uint32_t>(watches_.UsageOf(current->second).paths));
}

}  // namespace bramah::zk
