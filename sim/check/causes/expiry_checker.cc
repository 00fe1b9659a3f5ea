#include "sim/check/causes/expiry_checker.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "sim/base/stream.h"
#include "sim/check/causes/client_requests.h"

namespace bramah::sim {
namespace {

// The checker scans all sessions no more often than this.
constexpr Duration kExpiryScanEvery = 100 * kMillisecond;
// A ZooKeeper handshake may wait this long for its response, and keeps its session meanwhile.
constexpr Duration kResumptionMax = 10 * kSecond;

// The head of a ZooKeeper handshake ends with a timeout in milliseconds and a session id, in both directions.
constexpr size_t kZkRequestHeadBytes = 28;
constexpr size_t kZkResponseHeadBytes = 20;
constexpr size_t kZkHeadTimeoutBytes = 4;
constexpr size_t kZkHeadSessionBytes = 8;

uint64_t BigEndianOf(std::string_view bytes) {
  uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

// Appends bytes of `data` until `head` has `size` bytes. Returns whether this call has completed the head.
bool FillZkHead(std::string& head, size_t size, std::string_view data) {
  if (head.size() == size) return false;
  head.append(data.substr(0, size - head.size()));
  return head.size() == size;
}

SessionId SessionInZkHead(std::string_view head) {
  return SessionId(BigEndianOf(head.substr(head.size() - kZkHeadSessionBytes)));
}

Duration TimeoutInZkHead(std::string_view head) {
  const size_t offset = head.size() - kZkHeadSessionBytes - kZkHeadTimeoutBytes;
  return static_cast<Duration>(BigEndianOf(head.substr(offset, kZkHeadTimeoutBytes))) * kMillisecond;
}

// An idle master takes a step with each heartbeat. Only a gap between two steps that is longer than this shows a pause.
Duration UsualStepGapMax(const CauseSettings& settings) { return settings.heartbeat * 3 / 2; }

}  // namespace

void ExpiryChecker::AfterStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  if (step.Has(CoreEvent::kMasterRecovering)) master_ = Mastership{.began = step.local, .last_step_at = step.local};
  if (const auto* const segment = step.Received<v1::ZkSegment>()) NoteReceivedSegment(step, *segment);
  if (master_.has_value()) {
    master_->lease_max = std::max(master_->lease_max, view.lease_max);
    NoteWaits(step);
    NoteDueWork(step);
    NoteInput(step);
    step.ForEachEffect([&](const Transmission& sent) { NoteSent(step, sent); },
                       [&](const CoreEvent& event) { NoteEvent(step, event); });
  }
  if (view.phase == replica::Phase::kNone) master_.reset();
  if (master_.has_value() && IsScanDue(step)) {
    for (const SessionId id : view.cell->AllSessions()) CheckNotLate(step, id, UpdatedSession(step, id));
    master_->next_scan = step.local + kExpiryScanEvery;
  }
  busy_ = false;
}

// Timers fire in order. Once a timer that was due after `next_scan` has fired, the master has had its turn for all that was due
// by then, unless it has left some of that for its next step. The scan at the beginning of the mastership records the inherited
// sessions.
bool ExpiryChecker::IsScanDue(const ProcessStep& step) const {
  if (step.local == master_->began) return true;
  const auto* const timer = std::get_if<TimerFired>(&step.input);
  return timer != nullptr && step.local - timer->late > master_->next_scan && !master_->has_due_work;
}

ExpiryChecker::Session& ExpiryChecker::UpdatedSession(const ProcessStep& step, SessionId id) {
  const cell::Cell& cell = *step.server->cell;
  Session& session = master_->sessions[id];
  const bool is_new = session.earliest_start == kBeforeAll;
  if (is_new) {
    session.earliest_start = master_->began;
    session.latest_start = step.local;
  }

  if (const auto* const native = cell.FindSession(id)) {
    const bool chose_its_lease = native->lease() != 0;
    session.shortest_lease = chose_its_lease ? native->lease() : settings_->lease;
    session.longest_lease = chose_its_lease ? native->lease() : master_->lease_max;
    return session;
  }

  const auto* const zk_session = cell.zookeeper() == nullptr ? nullptr : cell.zookeeper()->sessions().Find(id);
  if (zk_session == nullptr) return session;
  // A ZooKeeper client may change its timeout when it reconnects.
  const Duration timeout = zk_session->timeout_ms * kMillisecond;
  session.shortest_lease = session.zookeeper ? std::min(session.shortest_lease, timeout) : timeout;
  session.longest_lease = std::max(session.longest_lease, timeout);
  session.zookeeper = true;
  if (zk_session->evicted && !session.end_ordered) {
    session.end_ordered = true;
    session.due_from = step.local;
  }
  return session;
}

// ---- The step's input.

void ExpiryChecker::NoteWaits(const ProcessStep& step) {
  const auto note = [&](Duration wait, ConnId proxy) {
    if (wait >= TimerFired::kLateMin) master_->waits.push_back({step.local - wait, step.local, proxy});
  };
  const Duration gap = step.local - master_->last_step_at;
  master_->last_step_at = step.local;
  if (gap > UsualStepGapMax(*settings_)) note(gap, ConnId());
  // A pause that is longer than any credit starts the timeouts of ZooKeeper's sessions anew [L13].
  if (gap > settings_->overload_credit_max) master_->zookeeper_start = std::max(master_->zookeeper_start, step.local);
  if (const auto* const timer = std::get_if<TimerFired>(&step.input)) note(timer->late, ConnId());
  // The checker trusts a proxy's report. proxy.dead_client_ends compares it with what the world has seen of the proxy.
  const auto* const relay = step.Received<v1::Relay>();
  if (relay != nullptr && step.local > master_->began) note(relay->renewal().waited_ns(), step.received.conn);
  // A busy master may have been sending a burst of events, during which it serves no ZooKeeper request [L13].
  if (busy_) master_->zookeeper_late_return = step.local;
}

void ExpiryChecker::NoteDueWork(const ProcessStep& step) {
  const auto* const fired = std::get_if<TimerFired>(&step.input);
  if (fired != nullptr && fired->timer == TimerId::kSessions) master_->has_due_work = false;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kArm || step.effects.timer(ref).timer != TimerId::kSessions) continue;
    master_->has_due_work = step.effects.timer(ref).at <= step.local;
  }
}

void ExpiryChecker::NoteInput(const ProcessStep& step) {
  const auto* const relay = step.Received<v1::Relay>();
  if (relay != nullptr) {
    NoteReconnect(step, relay->open());
    NoteEndOfParking(step, *relay);
  } else if (const auto* const up = std::get_if<ConnUp>(&step.input)) {
    if (up->peer != nullptr) NoteReconnect(step, *up->peer);
  } else if (const auto* const down = std::get_if<ConnDown>(&step.input)) {
    // A held KeepAlive ends with its connection, and cannot renew the lease later.
    for (auto& [id, session] : master_->sessions) {
      if (session.keep_alive_conn == down->conn) session.latest_start = std::min(session.latest_start, step.local);
    }
  }
  NoteClientMessage(step, /*through_proxy=*/relay != nullptr);
}

// The master may take a session that returns in the last sixth of its lease for the sign of a queue [L13].
void ExpiryChecker::NoteReconnect(const ProcessStep& step, const v1::Hello& hello) {
  if (hello.session() == 0) return;
  const Session& session = UpdatedSession(step, SessionId(hello.session()));
  if (session.shortest_lease == 0) return;
  const bool may_be_late = step.local - session.earliest_start >= session.shortest_lease * 5 / 6;
  if (may_be_late) master_->native_late_return = step.local;
}

// A proxy ends a parking by reporting its lapse, or by closing the client's channel [L11].
void ExpiryChecker::NoteEndOfParking(const ProcessStep& step, const v1::Relay& relay) {
  if (const auto lapsed = master_->parkings.find(relay.lapsed()); lapsed != master_->parkings.end()) {
    Session& session = UpdatedSession(step, lapsed->second.session);
    if (session.parking == relay.lapsed()) session.parking = 0;
    session.due_from = step.local;
  }
  if (!relay.close()) return;
  const ConnId proxy = step.received.conn;
  for (auto& [id, session] : master_->sessions) {
    const bool parked_there = session.parking != 0 && master_->parkings.at(session.parking).proxy == proxy;
    if (!parked_there || session.channel != relay.channel()) continue;
    session.parking = 0;
    session.latest_start = std::max(session.latest_start, master_->park_renewed_at[proxy]);
  }
}

void ExpiryChecker::NoteClientMessage(const ProcessStep& step, bool through_proxy) {
  const Message message = Unwrapped(step.received.message);
  const auto* const keep_alive = message.As<v1::KeepAlive>();
  const auto* const request = message.As<v1::Request>();
  if (keep_alive == nullptr && request == nullptr) return;

  const ConnId conn = step.received.conn;
  Session& session =
      UpdatedSession(step, SessionId(keep_alive != nullptr ? keep_alive->session() : request->command().session()));
  const bool used_another_conn = session.only_conn.has_value() && *session.only_conn != conn;
  session.only_conn = used_another_conn ? ConnId() : conn;
  if (through_proxy) session.proxied = true;
  if (keep_alive == nullptr || session.closing) return;
  // The master may hold the KeepAlive for up to a lease, and renew the lease only then.
  session.latest_start = step.local + session.longest_lease;
  session.keep_alive_conn = conn;
}

// ---- The step's effects.

void ExpiryChecker::NoteSent(const ProcessStep& step, const Transmission& sent) {
  if (const auto* const segment = sent.As<v1::ZkSegment>()) return NoteSentSegment(step, sent.conn, *segment);
  if (const auto* const relay = sent.As<v1::Relay>()) NoteSentToProxy(step, sent.conn, *relay);
  const Message message = Unwrapped(sent.message);
  if (const auto* const created = message.As<v1::CreateSessionReply>()) {
    Session& session = UpdatedSession(step, SessionId(created->session()));
    if (!session.closing) session.latest_start = std::max(session.latest_start, step.local);
  }
  const auto* const reply = message.As<v1::KeepAliveReply>();
  if (reply != nullptr && reply->code() == v1::OK) NoteRenewal(step, sent, *reply);
}

// A recalled session keeps the end of its proxy's latest park lease [L11].
void ExpiryChecker::NoteSentToProxy(const ProcessStep& step, ConnId proxy, const v1::Relay& relay) {
  if (relay.renewal().lease_ns() > 0) master_->park_renewed_at[proxy] = step.local;
  const auto recalled = master_->parkings.find(relay.recalled());
  if (recalled == master_->parkings.end()) return;
  // The parking names the proxy, because its connection may be gone and then differs from `proxy`.
  const Parking& parking = recalled->second;
  Session& session = UpdatedSession(step, parking.session);
  session.latest_start = std::max(session.latest_start, master_->park_renewed_at[parking.proxy]);
  if (session.parking == relay.recalled()) session.parking = 0;
}

void ExpiryChecker::NoteRenewal(const ProcessStep& step, const Transmission& sent, const v1::KeepAliveReply& reply) {
  const auto* const relay = sent.As<v1::Relay>();
  const SessionId id(reply.session());
  Session& session = UpdatedSession(step, id);
  session.latest_start = step.local;
  if (reply.lease_ns() > 0) {
    // CheckNotEarly adds the shortest lease again, and so arrives at the end that the master has promised.
    const Time promised_end = step.local + reply.lease_ns();
    session.earliest_start = std::max(session.earliest_start, promised_end - session.shortest_lease);
  }
  if (relay == nullptr) session.renewed_directly = true;
  session.parking = reply.parking();
  session.channel = relay == nullptr ? 0 : relay->channel();
  if (session.parking != 0) master_->parkings[session.parking] = {id, sent.conn};
}

void ExpiryChecker::NoteEvent(const ProcessStep& step, const CoreEvent& event) {
  if (event.kind == CoreEvent::kMasterServing) {
    // The master adds a margin to the inherited ZooKeeper sessions, in which its predecessor may still have been sending [L9].
    master_->zookeeper_start = step.local + 2 * step.server->configuration->election_min_ns();
  } else if (event.kind == CoreEvent::kApplied) {
    // The entry of a ZooKeeper handshake has no sequence number. It starts the session's timeout anew.
    const bool may_resume = event.command == v1::ZOOKEEPER && !event.seq;
    if (may_resume) UpdatedSession(step, event.session).latest_start = step.local;
  } else if (event.kind == CoreEvent::kSessionClosing) {
    Session& session = UpdatedSession(step, event.session);
    session.closing = true;
    session.end_ordered = event.reason != v1::END_NO_KEEPALIVE && event.reason != v1::END_UNACKNOWLEDGED;
    session.latest_start = std::min(session.latest_start, step.local);
    session.due_from = step.local;
    if (!session.end_ordered) CheckNotEarly(step, event.session, session);
  }
}

// ---- ZooKeeper's clients.

// On a connection that it has dialled, the replica only relays for its own clients.
void ExpiryChecker::NoteReceivedSegment(const ProcessStep& step, const v1::ZkSegment& segment) {
  if (IsDialled(step.received.conn)) return;
  Stream& stream = streams_[{step.received.conn, segment.stream()}];
  stream.active_at = step.local;
  const bool completed = FillZkHead(stream.request_head, kZkRequestHeadBytes, segment.data());
  if (completed) NoteHandshake(step, stream);
  if (!segment.data().empty()) stream.received_at = step.local;
}

void ExpiryChecker::NoteHandshake(const ProcessStep& step, Stream& stream) {
  stream.session = SessionInZkHead(stream.request_head);
  stream.asked_timeout = TimeoutInZkHead(stream.request_head);
  if (!stream.session || !master_.has_value()) return;
  Session& session = UpdatedSession(step, stream.session);
  UpdateFromStreams(stream.session, session);
  // The last two fifths of the timeout include the sixth in which the master takes a return for late [L13].
  const bool may_be_late = session.zookeeper && step.local - session.earliest_start >= session.shortest_lease * 3 / 5;
  if (may_be_late) master_->zookeeper_late_return = step.local;
}

void ExpiryChecker::NoteSentSegment(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment) {
  if (IsDialled(conn) || segment.data().empty()) return;
  Stream& stream = streams_[{conn, segment.stream()}];
  stream.active_at = step.local;
  const bool completed = FillZkHead(stream.response_head, kZkResponseHeadBytes, segment.data());
  if (completed) {
    stream.session = SessionInZkHead(stream.response_head);
    stream.granted_timeout = TimeoutInZkHead(stream.response_head);
  }
  if (stream.response_head.size() == kZkResponseHeadBytes) stream.answered_upto = stream.received_at;
}

void ExpiryChecker::UpdateFromStreams(SessionId id, Session& session) const {
  for (const auto& [key, stream] : streams_) {
    if (stream.session != id) continue;
    session.earliest_start = std::max(session.earliest_start, stream.answered_upto);
    session.shortest_lease = std::min(session.shortest_lease, stream.granted_timeout);
    session.latest_start = std::max(session.latest_start, stream.active_at);
    session.longest_lease = std::max(session.longest_lease, stream.asked_timeout);
  }
}

// ---- The bounds.

Duration ExpiryChecker::LongestWaitSince(Time since, std::optional<ConnId> proxy) const {
  Duration longest = 0;
  for (auto wait = master_->waits.rbegin(); wait != master_->waits.rend() && wait->to > since; ++wait) {
    const bool counts = !wait->proxy || !proxy.has_value() || *proxy == wait->proxy;
    if (counts) longest = std::max(longest, wait->to - std::max(wait->from, since));
  }
  return std::min(longest, settings_->overload_credit_max);
}

Duration ExpiryChecker::CreditOf(const Session& session, Time since) const {
  if (!master_.has_value() || session.end_ordered) return 0;
  const bool may_wait_at_proxy = !session.zookeeper && (session.proxied || !session.renewed_directly);
  const Duration recorded = may_wait_at_proxy ? LongestWaitSince(since, std::nullopt) : LongestWaitSince(since, ConnId());
  // A late return stands for a wait of unknown length, which may reach back to the beginning of the lease.
  const Time late_return = session.zookeeper ? master_->zookeeper_late_return : master_->native_late_return;
  // A pause that is no longer than the usual gap between two steps is not in the record.
  const Duration longest = std::max({recorded, late_return - since, UsualStepGapMax(*settings_)});
  return std::min(longest + kMillisecond, settings_->overload_credit_max);
}

Duration ExpiryChecker::ZooKeeperCreditSince(Time since) const {
  Session session;
  session.zookeeper = true;
  return CreditOf(session, since);
}

Time ExpiryChecker::LatestStartOf(SessionId id, const Session& session) const {
  Time start = std::max(session.latest_start, session.zookeeper ? master_->zookeeper_start : kBeforeAll);
  if (session.parking != 0) {
    const auto renewed = master_->park_renewed_at.find(master_->parkings.at(session.parking).proxy);
    if (renewed != master_->park_renewed_at.end()) start = std::max(start, renewed->second);
  }
  for (const auto& [key, stream] : streams_) {
    const bool handshake_waits = stream.session == id && stream.response_head.empty();
    if (handshake_waits) start = std::max(start, stream.active_at + kResumptionMax);
  }
  return start;
}

bool ExpiryChecker::IsIdle(const replica::ServerView& view) const {
  const bool writes = view.applied != view.log->last() || view.held_since != kNever;
  return view.phase == replica::Phase::kServing && !writes && !view.hands_over && !busy_;
}

// ---- The rules.

void ExpiryChecker::CheckNotEarly(const ProcessStep& step, SessionId id, Session& session) const {
  if (session.zookeeper) UpdateFromStreams(id, session);
  // A native session that the master has not heard from may be queueing at any proxy [L13].
  const Duration wait = LongestWaitSince(session.earliest_start, session.zookeeper ? ConnId() : session.only_conn);
  step.Judged("session.dead_ends");
  step.Judged("cause.session");
  if (wait == 0 || step.local >= session.earliest_start + session.shortest_lease + wait) return;
  step.Report("cause.session", absl::StrCat("charges a wait of ", TimeText(wait), " to the lease of ", SessionText(id)));
}

void ExpiryChecker::CheckNotLate(const ProcessStep& step, SessionId id, Session& session) const {
  const Time checked_upto = master_->next_scan;
  if (session.latest_start + session.longest_lease >= checked_upto) return;
  if (session.due_from + kExpiryScanEvery >= checked_upto) return;
  if (session.zookeeper) UpdateFromStreams(id, session);
  const Time start = LatestStartOf(id, session);
  if (start >= checked_upto - session.longest_lease)
    return;  // `start` may be kNever, so nothing is added to it before this test.

  const Duration credit = CreditOf(session, start);
  const Time deadline = start + session.longest_lease + credit;
  const bool overdue = deadline < checked_upto;
  if (overdue && (session.closing || session.zookeeper) && !IsIdle(*step.server)) {
    return step.NotJudged("session.dead_ends", "the entry that ends the session may wait for other work of the master");
  }
  step.Judged("session.dead_ends");
  if (!overdue) {
    // Credit never shrinks, so the scans may skip the session until this deadline.
    session.due_from = deadline - kExpiryScanEvery;
    return;
  }
  step.Report("session.dead_ends", absl::StrCat("keeps ", SessionText(id), " for ", TimeText(step.local - start),
                                                " without a sign of life; its lease is ", TimeText(session.longest_lease),
                                                ", and waits explain ", TimeText(credit)));
}

}  // namespace bramah::sim
