#include "sim/check/causes/expiry_checker.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "sim/check/causes/client_requests.h"

namespace bramah::sim {
namespace {

constexpr Duration kExpiryLookEvery = 100 * kMillisecond;
// A ZooKeeper handshake may wait for so long, and keeps its session meanwhile.
constexpr Duration kResumptionMax = 10 * kSecond;
// The handshake of each direction ends with the session; the timeout has the four bytes before those eight.
constexpr size_t kZkRequestHeadBytes = 28;
constexpr size_t kZkResponseHeadBytes = 20;

uint64_t BigEndianOf(std::string_view bytes) {
  uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

}  // namespace

void ExpiryChecker::AfterStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  if (step.Has(CoreEvent::kMasterRecovering)) master_ = Mastership{.began = step.local, .stepped_at = step.local};
  if (const auto* const segment = step.Received<v1::ZkSegment>()) NoteSegment(step, step.received.conn, *segment, false);
  if (master_.has_value()) {
    master_->lease_max = std::max(master_->lease_max, view.lease_max);
    NoteWaits(step);
    NoteInput(step);
    step.ForEachEffect([&](const Transmission& sent) { NoteSent(step, sent); },
                       [&](const CoreEvent& event) { NoteEvent(step, event); });
  }
  if (view.phase == replica::Phase::kNone) master_.reset();
  // Timers fire in order, so whatever was due by the mark has had its turn.
  const auto* const timer = std::get_if<TimerFired>(&step.input);
  if (master_.has_value() && (step.local == master_->began || (timer != nullptr && step.local - timer->late > master_->mark))) {
    for (const SessionId id : view.cell->AllSessions()) CheckNotLate(step, id, Of(step, id));
    master_->mark = step.local + kExpiryLookEvery;
  }
  busy_ = false;
}

ExpiryChecker::Session& ExpiryChecker::Of(const ProcessStep& step, SessionId id) {
  const cell::Cell& cell = *step.server->cell;
  Session& session = master_->sessions[id];
  if (session.earliest == kBeforeAll) {
    session.earliest = master_->began;
    session.latest = step.local;
  }
  if (const auto* const native = cell.FindSession(id)) {
    session.shortest = native->lease() != 0 ? native->lease() : settings_->lease;
    session.longest = native->lease() != 0 ? native->lease() : master_->lease_max;
  } else if (const auto* const other = cell.zookeeper() == nullptr ? nullptr : cell.zookeeper()->sessions().Find(id)) {
    const Duration timeout = other->timeout_ms * kMillisecond;
    session.shortest = std::exchange(session.zookeeper, true) ? std::min(session.shortest, timeout) : timeout;
    session.longest = std::max(session.longest, timeout);
    if (other->evicted && !std::exchange(session.ordered, true)) session.due_from = step.local;
  }
  return session;
}

// An idle master takes a step with each heartbeat.
void ExpiryChecker::NoteWaits(const ProcessStep& step) {
  const auto note = [&](Duration wait, ConnId proxy) {
    if (wait >= TimerFired::kLateMin) master_->waits.push_back({step.local - wait, step.local, proxy});
  };
  const Duration still = step.local - std::exchange(master_->stepped_at, step.local);
  if (still > settings_->heartbeat * 3 / 2) note(still, ConnId());
  if (still > settings_->overload_credit_max) master_->zookeeper_from = std::max(master_->zookeeper_from, step.local);
  if (const auto* const timer = std::get_if<TimerFired>(&step.input)) note(timer->late, ConnId());
  // proxy.dead_client_ends compares this report with what the world has seen of the proxy.
  const auto* const relay = step.Received<v1::Relay>();
  if (relay != nullptr && step.local > master_->began) note(relay->renewal().waited_ns(), step.received.conn);
  if (busy_) master_->zk_crowd_at = step.local;
}

void ExpiryChecker::NoteInput(const ProcessStep& step) {
  const auto* const relay = step.Received<v1::Relay>();
  const auto* const up = std::get_if<ConnUp>(&step.input);
  const v1::Hello* const hello = relay != nullptr ? &relay->open() : up != nullptr ? up->peer : nullptr;
  if (hello != nullptr && hello->session() != 0) {
    const Session& session = Of(step, SessionId(hello->session()));
    if (session.shortest != 0 && step.local - session.earliest >= session.shortest * 5 / 6) master_->crowd_at = step.local;
  }
  if (const auto* const down = std::get_if<ConnDown>(&step.input)) {
    for (auto& [id, session] : master_->sessions) {
      if (session.asked_by == down->conn) session.latest = std::min(session.latest, step.local);
    }
  }
  if (relay != nullptr && master_->parkings.contains(relay->lapsed())) {
    Session& session = Of(step, master_->parkings.at(relay->lapsed()).first);
    if (session.parking == relay->lapsed()) session.parking = 0;
    session.due_from = step.local;
  }
  if (relay != nullptr && relay->close()) {
    for (auto& [id, session] : master_->sessions) {
      const bool parked_there = session.parking != 0 && master_->parkings.at(session.parking).second == step.received.conn;
      if (!parked_there || session.channel != relay->channel()) continue;
      session.parking = 0;
      session.latest = std::max(session.latest, master_->park_renewed[step.received.conn]);
    }
  }
  const Message message = Unwrapped(step.received.message);
  const auto* const keep_alive = message.As<v1::KeepAlive>();
  const auto* const request = message.As<v1::Request>();
  if (keep_alive == nullptr && request == nullptr) return;
  Session& session = Of(step, SessionId(keep_alive != nullptr ? keep_alive->session() : request->command().session()));
  session.way = session.way.value_or(step.received.conn) == step.received.conn ? step.received.conn : ConnId();
  session.proxied = session.proxied || relay != nullptr;
  if (keep_alive == nullptr || session.closing) return;
  session.latest = step.local + session.longest;  // A KeepAlive may renew the lease for as long as it is held.
  session.asked_by = step.received.conn;
}

void ExpiryChecker::NoteSent(const ProcessStep& step, const Transmission& sent) {
  if (const auto* const segment = sent.As<v1::ZkSegment>()) return NoteSegment(step, sent.conn, *segment, true);
  const auto* const relay = sent.As<v1::Relay>();
  if (relay != nullptr && relay->renewal().lease_ns() > 0) master_->park_renewed[sent.conn] = step.local;
  if (relay != nullptr && master_->parkings.contains(relay->recalled())) {
    const auto [id, proxy] = master_->parkings.at(relay->recalled());  // The proxy's connection may be gone.
    Session& session = Of(step, id);
    session.latest = std::max(session.latest, master_->park_renewed[proxy]);
    if (session.parking == relay->recalled()) session.parking = 0;
  }
  const Message message = Unwrapped(sent.message);
  if (const auto* const created = message.As<v1::CreateSessionReply>()) {
    Session& session = Of(step, SessionId(created->session()));
    if (!session.closing) session.latest = std::max(session.latest, step.local);
  }
  const auto* const reply = message.As<v1::KeepAliveReply>();
  if (reply == nullptr || reply->code() != v1::OK) return;
  Session& session = Of(step, SessionId(reply->session()));
  session.latest = step.local;
  if (reply->lease_ns() > 0) session.earliest = std::max(session.earliest, step.local + reply->lease_ns() - session.shortest);
  session.direct = session.direct || relay == nullptr;
  session.parking = reply->parking();
  session.channel = relay == nullptr ? 0 : relay->channel();
  if (session.parking != 0) master_->parkings[session.parking] = {SessionId(reply->session()), sent.conn};
}

// The replica has dialled the odd connections, on which it relays for its own clients.
void ExpiryChecker::NoteSegment(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment, bool sent) {
  if (conn.value() % 2 == 1 || (sent && segment.data().empty())) return;
  Stream& stream = streams_[{conn, segment.stream()}];
  stream.active_at = step.local;
  std::string& head = sent ? stream.response : stream.request;
  const size_t size = sent ? kZkResponseHeadBytes : kZkRequestHeadBytes;
  if (head.size() < size && head.append(segment.data(), 0, size - head.size()).size() == size) {
    stream.session = SessionId(BigEndianOf(head.substr(size - 8)));
    (sent ? stream.granted : stream.asked) = static_cast<Duration>(BigEndianOf(head.substr(size - 12, 4))) * kMillisecond;
    if (!sent && stream.session && master_.has_value()) {
      Session& session = Of(step, stream.session);
      FollowStreams(stream.session, session);
      if (session.zookeeper && step.local - session.earliest >= session.shortest * 3 / 5) master_->zk_crowd_at = step.local;
    }
  }
  if (!sent && !segment.data().empty()) stream.received_at = step.local;
  if (sent && head.size() == size) stream.answered_upto = stream.received_at;
}

void ExpiryChecker::FollowStreams(SessionId id, Session& session) const {
  for (const auto& [key, stream] : streams_) {
    if (stream.session != id) continue;
    session.earliest = std::max(session.earliest, stream.answered_upto);
    session.shortest = std::min(session.shortest, stream.granted);
    session.latest = std::max(session.latest, stream.active_at);
    session.longest = std::max(session.longest, stream.asked);
  }
}

void ExpiryChecker::NoteEvent(const ProcessStep& step, const CoreEvent& event) {
  if (event.kind == CoreEvent::kMasterServing)
    master_->zookeeper_from = step.local + 2 * step.server->configuration->election_min_ns();
  const bool resumed = event.kind == CoreEvent::kApplied && event.command == v1::ZOOKEEPER && !event.seq;
  if (resumed) Of(step, event.session).latest = step.local;
  if (event.kind != CoreEvent::kSessionClosing) return;
  Session& session = Of(step, event.session);
  session.closing = true;
  session.ordered = event.reason != v1::END_NO_KEEPALIVE && event.reason != v1::END_UNACKNOWLEDGED;
  session.latest = std::min(session.latest, step.local);
  session.due_from = step.local;
  if (!session.ordered) CheckNotEarly(step, event.session, session);
}

Duration ExpiryChecker::LongestSince(Time since, std::optional<ConnId> way) const {
  Duration longest = 0;
  for (auto wait = master_->waits.rbegin(); wait != master_->waits.rend() && wait->to > since; ++wait) {
    if (!wait->proxy || way.value_or(wait->proxy) == wait->proxy)
      longest = std::max(longest, wait->to - std::max(wait->from, since));
  }
  return std::min(longest, settings_->overload_credit_max);
}

// A late return stands for a wait of unknown length. A pause of up to one and a half heartbeats is not in the record.
Duration ExpiryChecker::CreditOf(const Session& session, Time since) const {
  if (!master_.has_value() || session.ordered) return 0;
  const bool may_queue = !session.zookeeper && (session.proxied || !session.direct);
  const Duration seen = LongestSince(since, may_queue ? std::nullopt : std::optional(ConnId()));
  const Duration unseen = (session.zookeeper ? master_->zk_crowd_at : master_->crowd_at) - since;
  return std::min(std::max({seen, unseen, settings_->heartbeat * 3 / 2}) + kMillisecond, settings_->overload_credit_max);
}

Duration ExpiryChecker::ZooKeeperCreditSince(Time since) const {
  Session session;
  session.zookeeper = true;
  return CreditOf(session, since);
}

void ExpiryChecker::CheckNotEarly(const ProcessStep& step, SessionId id, Session& session) const {
  if (session.zookeeper) FollowStreams(id, session);
  const Duration wait = LongestSince(session.earliest, session.zookeeper ? ConnId() : session.way);
  step.Judged("session.dead_ends");
  step.Judged("cause.session");
  if (wait == 0 || step.local >= session.earliest + session.shortest + wait) return;
  step.Report("cause.session", absl::StrCat("charges a wait of ", TimeText(wait), " to the lease of ", SessionText(id)));
}

void ExpiryChecker::CheckNotLate(const ProcessStep& step, SessionId id, Session& session) const {
  const replica::ServerView& view = *step.server;
  const Time mark = master_->mark;
  if (session.latest + session.longest >= mark || session.due_from + kExpiryLookEvery >= mark) return;
  if (session.zookeeper) FollowStreams(id, session);
  Time began = std::max(session.latest, session.zookeeper ? master_->zookeeper_from : kBeforeAll);
  const auto park = session.parking == 0 ? master_->park_renewed.end()
                                         : master_->park_renewed.find(master_->parkings.at(session.parking).second);
  if (park != master_->park_renewed.end()) began = std::max(began, park->second);
  for (const auto& [key, stream] : streams_) {
    if (stream.session == id && stream.response.empty()) began = std::max(began, stream.active_at + kResumptionMax);
  }
  if (began >= mark - session.longest) return;
  const Duration credit = CreditOf(session, began);
  const bool overdue = began + session.longest + credit < mark;
  const bool idle = view.phase == replica::Phase::kServing && view.applied == view.log->last() && view.held_since == kNever &&
                    !view.hands_over && !busy_;
  if (overdue && !idle && (session.closing || session.zookeeper))
    return step.NotJudged("session.dead_ends", "the entry that ends the session may wait for other work of the master");
  step.Judged("session.dead_ends");
  if (!overdue) {
    session.due_from = began + session.longest + credit - kExpiryLookEvery;  // Credit never shrinks.
    return;
  }
  step.Report("session.dead_ends", absl::StrCat("keeps ", SessionText(id), " for ", TimeText(step.local - began),
                                                " without a sign of life; its lease is ", TimeText(session.longest),
                                                ", and waits explain ", TimeText(credit)));
}

}  // namespace bramah::sim
