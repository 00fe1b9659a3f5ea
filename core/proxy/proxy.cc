#include "core/proxy/proxy.h"

#include <algorithm>
#include <optional>
#include <string>

#include "core/api/command_kinds.h"
#include "core/api/path.h"
#include "core/api/proven.h"
#include "core/api/relayed.h"
#include "core/base/check.h"
#include "core/wire/frame.h"
#include "core/wire/relay.h"

namespace bramah::proxy {
namespace {

constexpr int kClientsPerStep = 256;
// What a Relay and a Hello add must not make a frame that the master refuses: that would end the connection of all clients.
constexpr size_t kRelayedBytesMax = kRequestLengthMax - (16 << 10);

constexpr char kNoMaster[] = "the proxy cannot reach a master; see its log, or list replicas too";

bool IsDialled(ConnId conn) { return conn.value() % 2 == 1; }

void SendAway(ConnId conn, v1::Code code, const std::string& reason, Effects& out) {
  v1::Farewell& farewell = out.Send<v1::Farewell>(conn);
  farewell.set_code(code);
  farewell.set_reason(reason);
  out.Close(conn, CloseReason::kForeign);
}

}  // namespace

void Proxy::Step(Time now, const Input& input, Effects& out) {
  now_ = std::max(now_, now);
  if (const auto* const boot = std::get_if<Boot>(&input); boot != nullptr && !std::exchange(booted_, true)) {
    uplink_.Seed(boot->seed);
    close_at_ = now_ + config_->cell.stall;
  }
  if (!booted_) return;
  NoticeWait(input);
  Dispatch(input, out);
  uplink_.Run(now_, out);
  FollowUplink(out);
  RunDue(out);
  DrainBacklog(out);
  if (uplink_.conn() && unopened_.empty()) {
    queued_since_ = kNever;
  } else if (!clients_.empty()) {
    queued_since_ = std::min(queued_since_, now_);
  }
  const Time due = std::max(now_, std::min({uplink_.due(), close_at_, due_.empty() ? kNever : due_.begin()->first}));
  if (due >= armed_at_) return;
  armed_at_ = due;
  out.Arm(TimerId::kProxy, due);
}

// After a pause the first input need not be the timer. Only the master can keep the sessions that are not parked here [L13].
void Proxy::NoticeWait(const Input& input) {
  const auto* const timer = std::get_if<TimerFired>(&input);
  const Duration late = std::max(timer != nullptr ? timer->late : 0, now_ - std::min(now_, armed_at_));
  overload_.Report(admission::Scope::kAll, now_, late);
  uplink_.NoteWait(std::max(late, now_ - std::min(now_, queued_since_)));
}

void Proxy::Dispatch(const Input& input, Effects& out) {
  if (const auto* const deliver = std::get_if<Deliver>(&input)) {
    if (!IsDialled(deliver->conn)) return OnClientMessage(deliver->conn, deliver->message, out);
    if (const v1::Relay* const relay = uplink_.OnDeliver(now_, *deliver, out)) OnRelay(*relay, out);
  } else if (const auto* const up = std::get_if<ConnUp>(&input)) {
    IsDialled(up->conn) ? uplink_.OnUp(now_, *up, out) : OnClientUp(*up, out);
  } else if (const auto* const down = std::get_if<ConnDown>(&input)) {
    IsDialled(down->conn) ? uplink_.OnDown(now_, *down) : Remove(down->conn, out);
  } else if (const auto* const rate = std::get_if<ClockRate>(&input)) {
    uplink_.OnClockRate(now_, rate->trusted, out);
    for (auto& [conn, client] : clients_) client.received = now_;
  } else if (std::holds_alternative<TimerFired>(input)) {
    armed_at_ = kNever;
  }
}

// Channels, parkings and cached answers belong to one connection.
void Proxy::FollowUplink(Effects& out) {
  if (uplink_.conn() == served_by_) return;
  served_by_ = uplink_.conn();
  reads_.Clear();
  backlog_ = {};
  unopened_.clear();
  for (auto& [conn, client] : clients_) {
    client.open = false;
    client.session = SessionId();
    client.parking = Parking();
    if (client.stage == Client::Stage::kRelayed) client.stage = Client::Stage::kHeld;
    Schedule(conn, client, served_by_ || IsUrgent(client) ? now_ : kNever);
  }
  close_at_ = served_by_ ? kNever : now_ + config_->cell.stall;
  CoreEvent& event = out.Event(served_by_ ? CoreEvent::kProxyServing : CoreEvent::kProxyLostMaster);
  if (!served_by_) return;
  event.replica = ReplicaId(uplink_.peer().member());
  event.epoch = uplink_.epoch();
  closed_ = false;
  v1::Hello& hello = out.Listen();
  hello.set_version(uplink_.peer().version());
  hello.set_cell(uplink_.peer().cell());
  hello.set_cell_id(uplink_.peer().cell_id());
  hello.set_incarnation(uplink_.peer().incarnation());
  hello.set_origin(uplink_.peer().origin());
  hello.set_site(uplink_.peer().site());
  hello.set_role(v1::Hello::SERVER);
  hello.set_proxy(config_->name);
  hello.set_features(v1::FEATURE_FAREWELL);
}

// This proxy may be the only one that is cut off, and a holder with a short lease would lose its lock before `close_at_`.
void Proxy::AwaitMaster(ConnId conn, Client& client, Effects& out) {
  if (!IsUrgent(client)) return Schedule(conn, client, kNever);
  SendAway(conn, v1::UNAVAILABLE, kNoMaster, out);
  Remove(conn, out);
}

void Proxy::RunDue(Effects& out) {
  if (closed_ && reported_refusal_ != uplink_.refusal()) {
    out.Event(CoreEvent::kProxyClosed).text = out.Keep(reported_refusal_ = uplink_.refusal());
  }
  if (now_ >= close_at_) {
    close_at_ = kNever;
    closed_ = true;
    out.Event(CoreEvent::kProxyClosed).text = out.Keep(reported_refusal_ = uplink_.refusal());
    for (const auto& [conn, client] : std::exchange(clients_, {})) {
      SendAway(conn, v1::UNAVAILABLE, kNoMaster, out);
      windows_.Leave(conn);
    }
    due_.clear();
    leases_.clear();
    uplink_.ForgetClients();  // none relies on the former cell, which may have been restored as another
  }
  for (int work = 0; work < kClientsPerStep && !due_.empty() && due_.begin()->first <= now_; ++work) {
    const ConnId conn = due_.begin()->second;
    Attend(conn, clients_.at(conn), out);
  }
}

// The master judges the rest of the Hello.
void Proxy::OnClientUp(const ConnUp& up, Effects& out) {
  if (up.peer == nullptr || clients_.contains(up.conn)) return;
  const v1::Hello& theirs = *up.peer;
  const auto refuse = [&](v1::Code code, const std::string& reason) { SendAway(up.conn, code, reason, out); };
  if (theirs.role() != v1::Hello::CLIENT || !theirs.proxy().empty()) {
    return refuse(v1::MALFORMED, "the endpoint is a proxy, which only clients may use; connect to a replica");
  }
  if (up.proven == nullptr && config_->requires_certificates) {
    return refuse(v1::CERTIFICATE_REFUSED, "this proxy accepts only TLS connections; pass a certificate with --tls");
  }
  if (!MaySay(up.proven, theirs)) {
    return refuse(v1::CERTIFICATE_REFUSED, "the certificate does not match the client's principal; use its own certificate");
  }
  if (closed_) return refuse(v1::UNAVAILABLE, kNoMaster);
  if (clients_.size() >= config_->clients_max) {
    return refuse(v1::LIMIT_REACHED, "the proxy has no room for more than " + std::to_string(config_->clients_max) +
                                         " clients; start another, or raise its limit of open files (ulimit -n)");
  }
  clients_[up.conn].hello = theirs;
  clients_.at(up.conn).hello.set_relays_pings(true);
  windows_.Enter(up.conn, theirs.lease_ns());
  if (IsChosenLease(theirs.lease_ns())) NoteLease(up.conn, clients_.at(up.conn), theirs.lease_ns());
}

void Proxy::Remove(ConnId conn, Effects& out) {
  const auto found = clients_.find(conn);
  if (found == clients_.end()) return;
  if (found->second.open) ToMaster(conn, found->second, out).set_close(true);
  Schedule(conn, found->second, kNever);
  unopened_.erase({found->second.rank, conn});
  NoteLease(conn, found->second, kNever);
  clients_.erase(found);
  backlog_.Drop(conn);
  windows_.Leave(conn);
  Resume(reads_.Abandoned(conn), out);
}

v1::Relay& Proxy::ToMaster(ConnId conn, Client& client, Effects& out) {
  BRAMAH_CHECK(uplink_.conn());
  v1::Relay& relay = out.Send<v1::Relay>(uplink_.conn());
  relay.set_channel(conn.value());
  if (std::exchange(client.open, true)) return relay;
  *relay.mutable_open() = client.hello;
  uplink_.Charge(config_->window_bytes / config_->openings_max);
  return relay;
}

// Without a master, all but KeepAlives is dropped: clients repeat it.
void Proxy::OnClientMessage(ConnId conn, const Message& message, Effects& out) {
  const auto found = clients_.find(conn);
  if (found == clients_.end() || message.body == nullptr) return;
  Client& client = found->second;
  if (const bool passes = PassesProxy(message); !passes || message.body->ByteSizeLong() > kRelayedBytesMax) {
    SendAway(conn, v1::UNSUPPORTED, passes ? "the request is too large; send less at once" : kNotRelayed, out);
    return Remove(conn, out);
  }
  if (const auto* const keep_alive = message.As<v1::KeepAlive>()) return OnKeepAlive(conn, client, *keep_alive, out);
  if (const auto* const ping = message.As<v1::Ping>()) return OnPing(conn, client, *ping, out);
  if (!uplink_.conn()) return;
  if (const auto* const request = message.As<v1::Request>()) return OnRequest(conn, client, *request, /*may_wait=*/true, out);
  Wrap(message, ToMaster(conn, client, out));
  if (const auto* const create = message.As<v1::CreateSession>()) {  // a later master knows the session by this nonce
    client.hello.set_nonce_high(create->nonce_high());
    client.hello.set_nonce_low(create->nonce_low());
  }
}

// The master gets a Ping only if it has a part in the answer.
void Proxy::OnPing(ConnId conn, Client& client, const v1::Ping& ping, Effects& out) {
  if (ping.reply() && (ping.number() & admission::ResponseWindows::kOfProxy) != 0) {
    windows_.OnAcknowledged(now_, conn, ping.number(), out);
    while (const std::optional<v1::Request> read = windows_.Next(conn)) {
      if (uplink_.conn()) OnRequest(conn, client, *read, /*may_wait=*/true, out);
    }
    return;
  }
  if (!uplink_.conn() || (ping.reply() && !client.open)) return;
  const bool relays = ping.reply() || ping.session() != 0 || (ping.inquires() && client.open);
  v1::Ping& passed = relays ? *ToMaster(conn, client, out).mutable_ping() : out.Send<v1::Ping>(conn);
  passed = ping;
  passed.set_reply(ping.reply() || !relays);
  passed.clear_waiting();
  if (!ping.inquires()) return;
  backlog_.List(conn, passed);
  windows_.ListWaiting(conn, passed, out);
}

void Proxy::OnRequest(ConnId conn, Client& client, const v1::Request& request, bool may_wait, Effects& out) {
  const v1::Command& question = request.command();
  const bool confirmed =
      client.session && SessionId(question.session()) == client.session && Epoch(request.epoch()) == uplink_.epoch();
  if (confirmed && IsReadByPath(question.kind()) && !request.stale() && question.after().empty()) {
    uplink_.WantCache();
    const v1::Outcome* const known = now_ < uplink_.cache_end() ? reads_.Find(client.hello.principal(), question) : nullptr;
    if (known != nullptr) {
      if (windows_.MustWait(conn, question.kind())) return windows_.Defer(conn, request);
      v1::Reply& reply = out.Send<v1::Reply>(conn);
      reply.set_epoch(request.epoch());
      reply.set_id(request.id());
      reply.set_session(question.session());
      reply.set_applied_index(reads_.applied_index());
      *reply.mutable_outcome() = *known;
      windows_.Answered(now_, conn, *known, out);
      CoreEvent& event = out.Event(CoreEvent::kProxyHit);
      event.session = client.session;
      event.instance = Position(known->instance());
      return out.probes().Reach(PROBE(kProxyCacheHit));
    }
    if (may_wait && reads_.Wait(now_, client.hello.principal(), conn, request))
      return out.probes().Reach(PROBE(kProxyReadShared));
    // The lease comes back before the answer, so that those who wait for the answer can use it.
    uplink_.Renew(now_, out);
  }
  backlog_.empty() && uplink_.HasRoom() ? Forward(conn, client, request, out) : backlog_.Push(conn, request);
}

void Proxy::Forward(ConnId conn, Client& client, const v1::Request& request, Effects& out) {
  BRAMAH_CHECK(uplink_.HasRoom());
  *ToMaster(conn, client, out).mutable_request() = request;
  uplink_.Charge(request.ByteSizeLong() + client.answer_bytes);
}

void Proxy::DrainBacklog(Effects& out) {
  while (!unopened_.empty() && uplink_.HasRoom()) {
    const ConnId conn = unopened_.extract(unopened_.begin()).value().second;
    Attend(conn, clients_.at(conn), out);
  }
  while (!backlog_.empty() && uplink_.HasRoom()) {
    const auto [conn, request] = backlog_.Pop();
    Forward(conn, clients_.at(conn), request, out);
  }
  uplink_.Renew(now_, out);
}

void Proxy::Resume(const SharedReads::Waiters& waiters, Effects& out) {
  for (const auto& [asker, request] : waiters) {
    const auto client = clients_.find(asker.first);
    if (client != clients_.end()) OnRequest(asker.first, client->second, request, /*may_wait=*/false, out);
  }
}

// A hint would lead the client past the proxy, so none is passed on.
void Proxy::OnRelay(const v1::Relay& relay, Effects& out) {
  BRAMAH_CHECK(uplink_.conn());
  if (relay.has_item()) {
    reads_.Invalidate(relay.item());
    return out.Send<v1::Relay>(uplink_.conn()).set_acknowledged(relay.item().number());
  }
  const ConnId conn(relay.channel());
  const auto found = clients_.find(conn);
  if (found == clients_.end()) return;
  Client& client = found->second;
  if (relay.recalled() != 0) OnRecall(conn, client, relay.recalled(), out);
  if (relay.has_reply()) OnReply(conn, client, relay.reply(), out);
  if (relay.has_keep_alive_reply()) OnKeepAliveReply(conn, client, relay.keep_alive_reply(), out);
  if (relay.has_ping()) out.Send<v1::Ping>(conn) = relay.ping();
  if (relay.has_farewell()) out.Send<v1::Farewell>(conn) = relay.farewell();
  if (relay.has_create_session_reply()) {
    v1::CreateSessionReply& reply = out.Send<v1::CreateSessionReply>(conn) = relay.create_session_reply();
    reply.clear_located();
    client.session = SessionId(reply.session());
    client.hello.set_session(reply.session());
    if (reply.lease_ns() > 0) NoteLease(conn, client, reply.lease_ns());
  }
  if (!relay.close()) return;
  client.open = false;
  out.Close(conn, CloseReason::kPeerClosed);
  Remove(conn, out);
}

void Proxy::OnReply(ConnId conn, Client& client, const v1::Reply& reply, Effects& out) {
  v1::Reply& passed = out.Send<v1::Reply>(conn) = reply;
  passed.clear_located();
  passed.clear_question();
  client.answer_bytes = passed.ByteSizeLong();
  reads_.Keep(client.hello.principal(), reply);
  Resume(reads_.Answered({conn, reply.id()}), out);
}

}  // namespace bramah::proxy
