#include "core/zk/gateway.h"

#include <algorithm>
#include <optional>

#include "core/base/check.h"
#include "core/zk/words.h"

namespace bramah::zk {
namespace {

constexpr Duration kFirstBytesWithin = 10 * kSecond;
constexpr Duration kRedialAfter = 20 * kMillisecond;
constexpr uint64_t kSilentMin = 32;
constexpr size_t kIdleHeldBytes = 1 << 10;
// Odd, as all that are dialled, and far from Raft's.
constexpr uint64_t kFirstRelay = (uint64_t{1} << 62) + 1;

// The session that a handshake names. Nothing if more bytes are needed; none if it asks for a new one, or is malformed.
std::optional<SessionId> SessionNamedBy(std::string_view bytes) {
  constexpr size_t kBytesBeforeSession = 16;
  JuteReader in(bytes);
  const auto length = static_cast<uint32_t>(in.Int());
  if (length < kBytesBeforeSession + sizeof(int64_t) || length > kRequestBytesDefault) return SessionId();
  in.Raw(kBytesBeforeSession);
  const SessionId session(static_cast<uint64_t>(in.Long()));
  return in.ok() ? std::optional(session) : std::nullopt;
}

}  // namespace

// Admission needs the handshake. Until then connections have a bound of their own, and the oldest makes room.
void Gateway::OnClientUp(const Context& ctx, ConnId conn, Origin origin) {
  if (silent_.size() >= std::max(kSilentMin, options_->connections_max / 4)) {
    const ConnId oldest = *silent_.begin();
    drop_log_.Note(ctx, clients_.at(oldest).origin.address,
                   "too many connections have sent no handshake; find the program that opens them");
    Close(ctx, oldest);
  }
  silent_.insert(conn);
  SetDeadline(conn, clients_[conn] = {std::move(origin)}, ctx.now + kFirstBytesWithin);
}

std::string_view Gateway::FromClient(const Context& ctx, ConnId conn, const Segment& segment, Service& service) {
  Client& client = clients_.at(conn);
  client.meter.Receive(ctx.now, segment.data, traffic_);
  if (client.deadline == kNever && !relay_) {
    Forward(ctx, {.stream = conn.value(), .data = segment.data, .consumed = segment.consumed, .sasl = segment.sasl}, service);
    return {};
  }
  client.held.append(segment.data);
  if (client.deadline == kNever) {
    ForwardHeld(ctx, client, {.stream = conn.value(), .consumed = segment.consumed, .sasl = segment.sasl}, service);
    return {};
  }
  client.sasl.insert(client.sasl.end(), segment.sasl.begin(), segment.sasl.end());
  if (client.held.size() < kWordBytes || waiting_.contains(conn)) return {};
  const std::string_view first = std::string_view(client.held).substr(0, kWordBytes);
  if (IsWord(first)) return first;
  const std::optional<SessionId> session = SessionNamedBy(client.held);
  if (!session.has_value()) return {};
  if (const std::string refusal = ctx.replica.Admit(conn, client.origin.principal, *session); !refusal.empty()) {
    drop_log_.Note(ctx, client.origin.address, refusal);
    Close(ctx, conn);
    return {};
  }
  silent_.erase(conn);
  waiting_.insert(conn);
  SetDeadline(conn, client, ctx.now + ctx.replica.route().patience);
  return {};
}

void Gateway::OnClientDown(const Context& ctx, ConnId conn, Service& service) {
  Client& client = clients_.at(conn);
  if (client.deadline == kNever) ForwardHeld(ctx, client, {.stream = conn.value(), .close = true}, service);
  Forget(conn);
}

void Gateway::FromMaster(const Context& ctx, const Segment& segment) {
  link_.Receive(segment, relay_, ctx.out);
  ToClient(ctx, segment);
}

void Gateway::ToClient(const Context& ctx, const Segment& segment) {
  const ConnId conn(segment.stream);
  const auto client = clients_.find(conn);
  if (client == clients_.end()) return;
  const bool greets = client->second.meter.traffic().sent == 0 && !segment.data.empty() && !segment.close;
  if (greets) ctx.replica.HasSession(conn);
  if (client->second.deadline == kNever) client->second.meter.Send(ctx.now, segment.data, traffic_);
  if (!segment.data.empty() || segment.consumed > 0) Send(conn, {.data = segment.data, .consumed = segment.consumed}, ctx.out);
  if (segment.close) Close(ctx, conn);
}

void Gateway::Forward(const Context& ctx, const Segment& segment, Service& service) const {
  BRAMAH_CHECK(reaches_master_);
  relay_ ? Send(relay_, segment, ctx.out) : service.Receive(ctx, ConnId(), segment);
}

void Gateway::ForwardHeld(const Context& ctx, Client& client, Segment segment, Service& service) {
  segment.data = std::string_view(client.held).substr(0, link_.Grant(segment.stream, client.held.size()));
  const bool says_more = segment.consumed > 0 || segment.close || segment.open != nullptr || !segment.sasl.empty();
  if (!segment.data.empty() || says_more) Forward(ctx, segment, service);
  client.held.erase(0, segment.data.size());
  if (client.held.empty() && client.held.capacity() > kIdleHeldBytes) client.held.shrink_to_fit();
}

void Gateway::SetDeadline(ConnId conn, Client& client, Time deadline) {
  deadlines_.erase({client.deadline, conn});
  client.deadline = deadline;
  if (deadline != kNever) deadlines_.insert({deadline, conn});
}

void Gateway::Close(const Context& ctx, ConnId conn) {
  ctx.out.Close(conn, CloseReason::kShutdown);
  closed_.push_back(conn);
  Forget(conn);
}

void Gateway::Forget(ConnId conn) {
  deadlines_.erase({clients_.at(conn).deadline, conn});
  silent_.erase(conn);
  waiting_.erase(conn);
  clients_.erase(conn);
}

void Gateway::OnRelayUp(const Context& ctx, std::string_view problem) {
  reaches_master_ = problem.empty();
  if (reaches_master_) {
    link_ = Link(options_->link_window_bytes);
    return Send(relay_, {}, ctx.out);  // which starts the master's end of the window
  }
  while (!waiting_.empty()) {
    drop_log_.Note(ctx, clients_.at(*waiting_.begin()).origin.address, problem);
    Close(ctx, *waiting_.begin());
  }
  LeaveMaster(ctx, nullptr);
}

void Gateway::OnRelayDown(const Context& ctx) {
  relay_ = ConnId();
  LeaveMaster(ctx, nullptr);
}

void Gateway::LeaveMaster(const Context& ctx, Service* service) {
  std::vector<ConnId> routed;
  for (const auto& [conn, client] : clients_) {
    if (client.deadline == kNever) routed.push_back(conn);
  }
  for (const ConnId conn : routed) Close(ctx, conn);
  if (service != nullptr) service->OnLinkDown(ConnId());
  if (relay_) ctx.out.Close(std::exchange(relay_, ConnId()), CloseReason::kShutdown);
  link_ = Link();
  master_ = ReplicaId();
  reaches_master_ = false;
}

void Gateway::FindMaster(const Context& ctx, const Route& route) {
  BRAMAH_CHECK(!master_ && !relay_);
  if (!route.master || (!route.here && ctx.now < dial_at_)) return;
  master_ = route.master;
  term_ = route.term;
  reaches_master_ = route.here;
  if (route.here) return;
  relay_ = ConnId(kFirstRelay + 2 * dials_++);
  dial_at_ = ctx.now + kRedialAfter;
  ctx.replica.Dial(relay_, master_);
}

// A master that is only late with a heartbeat keeps its clients: to some of them a lost connection is as bad as a lost session.
void Gateway::Settle(const Context& ctx, Service& service) {
  const Route route = ctx.replica.route();
  const bool deposed = route.term != term_ || (!relay_ && !ctx.replica.leads());
  if (master_ && (deposed || route.cut_off)) LeaveMaster(ctx, &service);
  if (!master_ && !waiting_.empty() && !route.cut_off) FindMaster(ctx, route);
  while (const uint64_t stream = link_.NextTurn()) {
    const auto client = clients_.find(ConnId(stream));
    if (client != clients_.end()) ForwardHeld(ctx, client->second, {.stream = stream}, service);
  }
  while (!waiting_.empty() && reaches_master_ && route.master == master_ && link_.has_room()) {
    const ConnId conn = *waiting_.begin();
    waiting_.erase(conn);
    Client& client = clients_.at(conn);
    SetDeadline(conn, client, kNever);
    SOMETIMES(ctx.out.probes(), kZkRelayed, static_cast<bool>(relay_));
    ForwardHeld(ctx, client, {.stream = conn.value(), .open = &client.origin, .sasl = std::exchange(client.sasl, {})}, service);
  }
  while (!waiting_.empty() && route.cut_off) Close(ctx, *waiting_.begin());
  while (!deadlines_.empty() && deadlines_.begin()->first <= ctx.now) Close(ctx, deadlines_.begin()->second);
  if (dial_at_ <= ctx.now) dial_at_ = INT64_MIN;
}

Time Gateway::due() const {
  BRAMAH_CHECK(silent_.size() + waiting_.size() == deadlines_.size());
  const bool dials = !master_ && !waiting_.empty() && dial_at_ != INT64_MIN;
  return std::min(deadlines_.empty() ? kNever : deadlines_.begin()->first, dials ? dial_at_ : kNever);
}

}  // namespace bramah::zk
