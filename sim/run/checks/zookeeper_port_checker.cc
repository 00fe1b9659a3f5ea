#include "sim/run/checks/zookeeper_port_checker.h"

#include <algorithm>
#include <tuple>
#include <variant>

#include "absl/strings/escaping.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "core/zk/jute.h"

namespace bramah::sim {
namespace {

constexpr size_t kZkGreetingBytes = 20;  // The response to a handshake has named the timeout and the session by then.

bool HasZkExtras(const ProcessStep& step) { return (step.server->cell->features() & v1::FEATURE_ZOOKEEPER_EXTRAS) != 0; }

}  // namespace

ZooKeeperPortChecker::Conversation* ZooKeeperPortChecker::Find(Key key) {
  const auto found = conversations_.find(key);
  return found == conversations_.end() ? nullptr : &found->second;
}

void ZooKeeperPortChecker::AfterStep(const ProcessStep& step) {
  if (std::holds_alternative<Boot>(step.input)) *this = ZooKeeperPortChecker(options_);
  if (const auto* const up = std::get_if<ConnUp>(&step.input); up != nullptr && up->zookeeper) conversations_[{up->conn, 0}] = {};
  if (const auto* const down = std::get_if<ConnDown>(&step.input)) Down(step, down->conn, /*own=*/false);
  if (const auto* const segment = step.Received<v1::ZkSegment>()) Received(step, step.received.conn, *segment);
  bool sends = false;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose) Down(step, step.effects.close(ref).conn, /*own=*/true);
    if (ref.op == Effects::Op::kEvent && step.effects.event(ref).kind == CoreEvent::kSessionClosing) {
      for (auto& [key, each] : conversations_) each.may_end |= each.session == step.effects.event(ref).session;
    }
    if (ref.op != Effects::Op::kSend) continue;
    const Effects::SendOp& send = step.effects.send(ref);
    const auto* const append = send.kind == MessageKind::kAppendReply ? step.Received<v1::AppendRequest>() : nullptr;
    if (append != nullptr && append->term() == step.server->term.value()) leader_heard_at_ = step.local;
    if (send.kind != MessageKind::kZkSegment) continue;
    sends = true;
    Sent(step, send.to, static_cast<const v1::ZkSegment&>(*send.body));
  }
  // A replica that is about to halt ignores its inputs, but it sends no segment either.
  if (sends && std::exchange(owed_, 0) != 0)
    step.Report("cause.feature", "has not relayed a report or the end of a ZooKeeper stream");
  before_ = {step.server->applied, step.server->role};
}

// The replica has dialled the odd connections, on which it relays for its own clients.
void ZooKeeperPortChecker::Received(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment) {
  const bool from_master = conn.value() % 2 == 1;
  if (segment.open()) conversations_[{conn, segment.stream()}] = {};
  Conversation* const conversation = Find(from_master ? Key(ConnId(segment.stream()), 0) : Key(conn, segment.stream()));
  if (conversation == nullptr) {
    if (segment.stream() == 0) in_transit_[conn] -= std::min<uint64_t>(in_transit_[conn], segment.consumed());
    return;
  }
  if (conversation->relay) owed_ += static_cast<int64_t>(segment.consumed()) + (segment.close() ? 1 : 0);
  conversation->may_end |= segment.close() || std::any_of(segment.sasl().begin(), segment.sasl().end(),
                                                          [](const auto& sasl) { return sasl.failed(); });
  if (from_master) return;
  conversation->unread -= std::min<uint64_t>(conversation->unread, segment.consumed());
  if (conversation->relay) return;
  zk::JuteReader in(conversation->requests.append(segment.data()));
  size_t taken = 0;
  for (std::string_view frame = in.Text(); in.ok(); frame = in.Text()) {
    TakeRequest(step, *conversation, frame);
    taken += 4 + frame.size();
  }
  conversation->requests.erase(0, taken);
}

void ZooKeeperPortChecker::TakeRequest(const ProcessStep& step, Conversation& conversation, std::string_view frame) {
  using zk::OpCode;
  zk::JuteReader in(frame);
  in.Int();
  if (conversation.asked != 0) {
    const auto op = static_cast<OpCode>(in.Int());
    conversation.may_end |=
        op == OpCode::kCloseSession || op == OpCode::kError || (op == OpCode::kAuth && frame.find("digest") == frame.npos);
    return;
  }
  in.Long();
  conversation.asked = in.Int() * kMillisecond;
  conversation.session = SessionId(static_cast<uint64_t>(in.Long()));
  conversation.extras = HasZkExtras(step);
  // A session has one connection, and handshakes that wait may be taken in any order.
  for (auto& [key, other] : conversations_) {
    if (&other == &conversation || !other.session || other.session != conversation.session) continue;
    other.may_end = true;
    conversation.may_end |= !other.term;
  }
}

void ZooKeeperPortChecker::Sent(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment) {
  const std::string& data = segment.data();
  const bool to_master = conn.value() % 2 == 1;
  if (to_master && segment.stream() == 0) return void(in_transit_.try_emplace(conn));
  if (const auto link = in_transit_.find(conn); link != in_transit_.end() && !data.empty()) {
    if (link->second >= 2 * options_.link_window_bytes) step.Report("cause.limit", "exceeds the window of a ZooKeeper link");
    link->second += data.size() + 16;
  }
  if (to_master && segment.close()) --owed_;
  Conversation* const conversation = Find(to_master ? Key(ConnId(segment.stream()), 0) : Key(conn, segment.stream()));
  if (conversation == nullptr) return;
  if (segment.open()) std::tie(conversation->relay, conversation->term) = std::pair(conn, step.server->term);
  if (conversation->relay) {
    owed_ -= static_cast<int64_t>(segment.consumed());
    step.Judged("cause.feature");
    if (conversation->term != step.server->term) step.Report("cause.feature", "relays a ZooKeeper client in a later term");
    return;
  }
  if (conversation->asked == 0 && conversation->requests.size() == 4) return CheckWord(step, conversation->requests, data);
  // Only the last segment may exceed the window.
  step.Judged("cause.limit");
  if (conversation->unread > options_.window_bytes) step.Report("cause.limit", "has exceeded the window of a ZooKeeper client");
  conversation->unread += data.size();
  std::string& greeting = conversation->greeting;
  if (greeting.size() < kZkGreetingBytes && greeting.append(data).size() >= kZkGreetingBytes) Greeted(step, *conversation);
  if (segment.close()) Closed(step, {conn, segment.stream()});
}

void ZooKeeperPortChecker::Greeted(const ProcessStep& step, Conversation& conversation) const {
  zk::JuteReader in(conversation.greeting);
  in.Long();
  const Duration granted = in.Int() * kMillisecond;
  conversation.session = SessionId(static_cast<uint64_t>(in.Long()));
  if (!conversation.session) return;
  conversation.term = step.server->term;
  const Duration allowed = std::clamp(conversation.asked, options_.timeout_min, options_.timeout_max);
  step.Judged("zk.session");
  if (HasZkExtras(step) && granted == allowed) return;
  if (!conversation.extras && granted == std::clamp(allowed, 4 * kSecond, 40 * kSecond)) return;
  step.Report("zk.session", "grants a timeout of " + TimeText(granted) + " for one of " + TimeText(conversation.asked));
}

void ZooKeeperPortChecker::CheckWord(const ProcessStep& step, const std::string& word, const std::string& answer) const {
  const replica::ServerView& view = *step.server;
  if (before_ != std::pair(view.applied, view.role))
    return step.NotJudged("zk.linearizable", "the state changed in the step of a four-letter word");
  step.Judged("zk.linearizable");
  const zk::Store fresh;
  const zk::Store& store = view.cell->zookeeper() == nullptr ? fresh : *view.cell->zookeeper();
  const char* const mode = view.role == replica::Role::kLeader ? "leader" : "follower";
  const auto expect = [&](const auto&... parts) {
    const std::string text = absl::StrCat(parts..., "\n");
    if (answer.find(text) == answer.npos) step.Report("zk.linearizable", "answers " + word + " without " + absl::CEscape(text));
  };
  if (word == "conf")
    return expect("minSessionTimeout=", options_.timeout_min / kMillisecond,
                  "\nmaxSessionTimeout=", options_.timeout_max / kMillisecond, "\nserverId=", step.number);
  const bool serves = answer != "null" && answer.find("not currently serving") == answer.npos;
  if (serves && !view.leader && word != "ruok" && word != "envi")
    step.Report("zk.linearizable", "answers " + word + " as if it knew a master");
  if (serves && (word == "srvr" || word == "stat"))
    expect("Zxid: 0x", absl::Hex(view.cell->PositionOf(view.applied).value()), "\nMode: ", mode,
           "\nNode count: ", store.tree().nodes().size());
  if (!serves || word != "mntr") return;
  expect("zk_server_state\t", mode);
  expect("zk_znode_count\t", store.tree().nodes().size());
  expect("zk_ephemerals_count\t", store.ephemeral_count(), "\nzk_approximate_data_size\t", store.tree().bytes(),
         "\nzk_global_sessions\t", store.sessions().size());
}

void ZooKeeperPortChecker::Closed(const ProcessStep& step, Key key) {
  const auto closed = conversations_.extract(key);
  if (closed.empty() || !closed.mapped().term) return;
  const Conversation& conversation = closed.mapped();
  const replica::ServerView& view = *step.server;
  const auto* const segment = step.Received<v1::ZkSegment>();
  if (segment != nullptr && step.received.conn == conversation.relay && segment->close() &&
      segment->stream() == key.first.value())
    --owed_;
  const bool ended = view.cell->PrincipalOf(conversation.session) == nullptr || view.cell->IsEvicted(conversation.session);
  const bool caused = conversation.may_end || conversation.term != view.term || view.standing != v1::STANDING_MEMBER ||
                      (conversation.relay ? leader_heard_at_ < step.local - 4 * view.configuration->election_min_ns()
                                          : ended || view.role != replica::Role::kLeader);
  if (!caused && !conversation.relay && std::min(options_.connection_bytes_max, options_.all_bytes_max) < (1 << 20))
    return step.NotJudged("cause.refusal", "a ZooKeeper connection may have taken too much memory");
  step.Judged("cause.refusal");
  if (!caused) step.Report("cause.refusal", "disconnects a ZooKeeper client without a cause");
}

void ZooKeeperPortChecker::Down(const ProcessStep& step, ConnId conn, bool own) {
  if (own) Closed(step, {conn, 0});
  if (const Conversation* const left = Find({conn, 0}); left != nullptr && left->relay) ++owed_;
  in_transit_.erase(conn);
  std::erase_if(conversations_, [conn](const auto& each) { return each.first.first == conn || each.second.relay == conn; });
}

}  // namespace bramah::sim
