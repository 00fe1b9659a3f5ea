#include "sim/run/checks/zookeeper_port_checker.h"

#include <algorithm>
#include <variant>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "core/zk/jute.h"
#include "sim/base/stream.h"

namespace bramah::sim {
namespace {

constexpr size_t kZkPortWordBytes = 4;           // The size of a four-letter word.
constexpr size_t kZkPortFrameLengthBytes = 4;    // Each frame begins with its length.
constexpr size_t kZkGreetingBytes = 20;          // The response to a handshake has named the timeout and the session by then.
constexpr uint64_t kZkLinkBytesPerSegment = 16;  // What a segment with data takes of a link's window, besides the data.
// A relay may drop its clients when it has not heard the leader for so many of the shortest election timeouts.
constexpr int kZkRelayPatienceInTimeouts = 4;
// A simulated client may exceed a memory limit that is below this one.
constexpr uint64_t kZkAmpleMemoryBytes = 1 << 20;

// Returns true if the server may close the connection after this request, which is not the handshake.
bool MayEndZkConnection(std::string_view frame) {
  zk::JuteReader in(frame);
  in.Int();  // The xid.
  const auto op = static_cast<zk::OpCode>(in.Int());
  if (op == zk::OpCode::kAuth) return !frame.contains("digest");
  return op == zk::OpCode::kCloseSession || op == zk::OpCode::kError;
}

}  // namespace

// A replica has dialled the link on which it relays for its own clients. There the stream's id is the client's connection.
ZooKeeperPortChecker::StreamKey ZooKeeperPortChecker::KeyOf(ConnId conn, const v1::ZkSegment& segment) {
  if (IsDialled(conn)) return {ConnId(segment.stream())};
  return {conn, segment.stream()};
}

ZooKeeperPortChecker::Conversation* ZooKeeperPortChecker::Find(StreamKey key) {
  const auto found = conversations_.find(key);
  return found == conversations_.end() ? nullptr : &found->second;
}

void ZooKeeperPortChecker::AfterStep(const ProcessStep& step) {
  if (std::holds_alternative<Boot>(step.input)) *this = ZooKeeperPortChecker(options_);
  const auto* const up = std::get_if<ConnUp>(&step.input);
  if (up != nullptr && up->zookeeper) conversations_[{up->conn}] = {};
  if (const auto* const down = std::get_if<ConnDown>(&step.input)) Forget(down->conn);
  if (const auto* const segment = step.Received<v1::ZkSegment>()) Received(step.received.conn, *segment);
  const bool sent_segment = FollowEffects(step);
  // Only a step that sends a segment has to settle what is owed, because a replica that is about to halt ignores its inputs.
  if (sent_segment && owed_ != 0) {
    owed_ = 0;
    step.Report("cause.feature/zk_relayed", "has not relayed a report or the end of a ZooKeeper stream");
  }
  applied_before_ = step.server->applied;
  role_before_ = step.server->role;
}

bool ZooKeeperPortChecker::FollowEffects(const ProcessStep& step) {
  bool sent_segment = false;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose) {
      const ConnId conn = step.effects.close(ref).conn;
      CheckClose(step, {conn});
      Forget(conn);
    } else if (ref.op == Effects::Op::kEvent && step.effects.event(ref).kind == CoreEvent::kSessionClosing) {
      for (auto& [key, conversation] : conversations_) {
        if (conversation.session == step.effects.event(ref).session) conversation.may_end = true;
      }
    } else if (ref.op == Effects::Op::kSend) {
      const Effects::SendOp& send = step.effects.send(ref);
      if (send.kind == MessageKind::kAppendReply) {
        const auto* const append = step.Received<v1::AppendRequest>();
        if (append != nullptr && append->term() == step.server->term.value()) leader_heard_at_ = step.local;
      } else if (send.kind == MessageKind::kZkSegment) {
        sent_segment = true;
        Sent(step, send.to, static_cast<const v1::ZkSegment&>(*send.body));
      }
    }
  }
  return sent_segment;
}

// ---- segments that arrive

void ZooKeeperPortChecker::Received(ConnId conn, const v1::ZkSegment& segment) {
  if (segment.open()) conversations_[{conn, segment.stream()}] = {};
  Conversation* const conversation = Find(KeyOf(conn, segment));
  if (conversation == nullptr) {
    // A segment of stream 0 is about the link itself. The first one tells the master that the link keeps a window.
    if (segment.stream() != 0) return;
    uint64_t& in_transit = in_transit_[conn];
    in_transit -= std::min<uint64_t>(in_transit, segment.consumed());
    return;
  }
  if (conversation->relay) {
    owed_ += static_cast<int64_t>(segment.consumed());
    if (segment.close()) ++owed_;
  }
  if (segment.close() || std::ranges::any_of(segment.sasl(), &v1::SaslStep::failed)) conversation->may_end = true;
  const bool from_master = IsDialled(conn);
  if (from_master) return;
  conversation->unread -= std::min<uint64_t>(conversation->unread, segment.consumed());
  if (!conversation->relay) TakeFrames(*conversation, segment.data());
}

void ZooKeeperPortChecker::TakeFrames(Conversation& conversation, const std::string& data) {
  conversation.requests.append(data);
  zk::JuteReader in(conversation.requests);
  size_t taken = 0;
  for (std::string_view frame = in.Text(); in.ok(); frame = in.Text()) {
    if (conversation.asked == 0) {
      TakeHandshake(conversation, frame);
    } else if (MayEndZkConnection(frame)) {
      conversation.may_end = true;
    }
    taken += kZkPortFrameLengthBytes + frame.size();
  }
  conversation.requests.erase(0, taken);
}

void ZooKeeperPortChecker::TakeHandshake(Conversation& conversation, std::string_view frame) {
  zk::JuteReader in(frame);
  in.Int();   // The version of the protocol.
  in.Long();  // The latest zxid that the client has seen.
  conversation.asked = in.Int() * kMillisecond;
  conversation.session = SessionId(static_cast<uint64_t>(in.Long()));
  // A session has one connection, so this handshake ends the others. Handshakes that are still waiting may be taken in any order,
  // so one of them may also end this connection.
  for (auto& [key, other] : conversations_) {
    if (&other == &conversation || !other.session || other.session != conversation.session) continue;
    other.may_end = true;
    const bool other_waits = !other.term;
    if (other_waits) conversation.may_end = true;
  }
}

// ---- segments that leave

void ZooKeeperPortChecker::Sent(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment) {
  const bool to_master = IsDialled(conn);
  if (to_master && segment.stream() == 0) {
    in_transit_.try_emplace(conn);  // The relay has shown that this link keeps a window.
    return;
  }
  CheckLinkWindow(step, conn, segment.data().size());
  if (to_master && segment.close()) --owed_;
  Conversation* const conversation = Find(KeyOf(conn, segment));
  if (conversation == nullptr) return;
  if (segment.open()) {
    conversation->relay = conn;
    conversation->term = step.server->term;
  }
  if (conversation->relay) {
    owed_ -= static_cast<int64_t>(segment.consumed());
    step.Judged("cause.feature");
    if (conversation->term != step.server->term) {
      step.Report("cause.feature/zk_relay_term", "relays a ZooKeeper client in a later term");
    }
    return;
  }
  const bool answers_word = conversation->asked == 0 && conversation->requests.size() == kZkPortWordBytes;
  if (answers_word) return CheckWord(step, conversation->requests, segment.data());
  CheckResponseBytes(step, *conversation, segment.data());
  if (segment.close()) CheckClose(step, {conn, segment.stream()});
}

void ZooKeeperPortChecker::CheckLinkWindow(const ProcessStep& step, ConnId conn, size_t bytes) {
  const auto link = in_transit_.find(conn);
  if (link == in_transit_.end() || bytes == 0) return;
  uint64_t& in_transit = link->second;
  if (in_transit >= 2 * options_.link_window_bytes) step.Report("cause.limit", "exceeds the window of a ZooKeeper link");
  in_transit += bytes + kZkLinkBytesPerSegment;
}

void ZooKeeperPortChecker::CheckResponseBytes(const ProcessStep& step, Conversation& conversation,
                                              const std::string& data) const {
  // The window is compared before these bytes are added, because the last segment may exceed it.
  step.Judged("cause.limit");
  if (conversation.unread > options_.window_bytes) step.Report("cause.limit", "has exceeded the window of a ZooKeeper client");
  conversation.unread += data.size();
  if (conversation.greeting.size() >= kZkGreetingBytes) return;
  conversation.greeting.append(data);
  if (conversation.greeting.size() >= kZkGreetingBytes) CheckGreeting(step, conversation);
}

void ZooKeeperPortChecker::CheckGreeting(const ProcessStep& step, Conversation& conversation) const {
  zk::JuteReader in(conversation.greeting);
  in.Int();  // The length of the frame.
  in.Int();  // The version of the protocol.
  const Duration granted = in.Int() * kMillisecond;
  conversation.session = SessionId(static_cast<uint64_t>(in.Long()));
  if (!conversation.session) return;  // The handshake is refused.
  conversation.term = step.server->term;
  const Duration allowed = std::clamp(conversation.asked, options_.timeout_min, options_.timeout_max);
  step.Judged("zk.session");
  if (granted == allowed) return;
  step.Report("zk.session", "grants a timeout of " + TimeText(granted) + " for one of " + TimeText(conversation.asked));
}

void ZooKeeperPortChecker::CheckWord(const ProcessStep& step, const std::string& word, const std::string& answer) const {
  const replica::ServerView& view = *step.server;
  if (view.applied != applied_before_ || view.role != role_before_) {
    return step.NotJudged("zk.linearizable", "the state changed in the step of a four-letter word");
  }
  step.Judged("zk.linearizable");
  const auto expect_lines = [&](const auto&... parts) {
    const std::string text = absl::StrCat(parts..., "\n");
    if (!absl::StrContains(answer, text)) step.Report("zk.linearizable", "answers " + word + " without " + absl::CEscape(text));
  };
  if (word == "conf") {
    return expect_lines("minSessionTimeout=", options_.timeout_min / kMillisecond,
                        "\nmaxSessionTimeout=", options_.timeout_max / kMillisecond, "\nserverId=", step.number);
  }
  const bool says_not_serving = answer == "null" || absl::StrContains(answer, "not currently serving");
  if (says_not_serving) return;
  const bool needs_master = word != "ruok" && word != "envi";
  if (needs_master && !view.leader) step.Report("zk.linearizable", "answers " + word + " as if it knew a master");

  const zk::Store empty;
  const zk::Store& store = view.cell->zookeeper() == nullptr ? empty : *view.cell->zookeeper();
  const char* const mode = view.role == replica::Role::kLeader ? "leader" : "follower";
  if (word == "srvr" || word == "stat") {
    expect_lines("Zxid: 0x", absl::Hex(view.cell->PositionOf(view.applied).value()), "\nMode: ", mode,
                 "\nNode count: ", store.tree().nodes().size());
  } else if (word == "mntr") {
    expect_lines("zk_server_state\t", mode);
    expect_lines("zk_znode_count\t", store.tree().nodes().size());
    expect_lines("zk_ephemerals_count\t", store.ephemeral_count(), "\nzk_approximate_data_size\t", store.tree().bytes(),
                 "\nzk_global_sessions\t", store.sessions().size());
  }
}

// ---- the end of a stream

void ZooKeeperPortChecker::CheckClose(const ProcessStep& step, StreamKey key) {
  const auto closed = conversations_.extract(key);
  if (closed.empty() || !closed.mapped().term) return;
  const Conversation& conversation = closed.mapped();
  // A relay passes on the master's close by closing the client's connection.
  const auto* const segment = step.Received<v1::ZkSegment>();
  const bool passes_on_close =
      segment != nullptr && step.received.conn == conversation.relay && segment->close() && segment->stream() == key.conn.value();
  if (passes_on_close) --owed_;

  const bool has_cause = HasCauseToClose(step, conversation);
  const bool memory_is_tight = std::min(options_.connection_bytes_max, options_.all_bytes_max) < kZkAmpleMemoryBytes;
  if (!has_cause && !conversation.relay && memory_is_tight) {
    return step.NotJudged("cause.refusal", "a ZooKeeper connection may have taken too much memory");
  }
  step.Judged("cause.refusal");
  if (!has_cause) step.Report("cause.refusal", "disconnects a ZooKeeper client without a cause");
}

bool ZooKeeperPortChecker::HasCauseToClose(const ProcessStep& step, const Conversation& conversation) const {
  const replica::ServerView& view = *step.server;
  if (conversation.may_end || conversation.term != view.term || view.standing != v1::STANDING_MEMBER) return true;
  if (conversation.relay)
    return leader_heard_at_ < step.local - kZkRelayPatienceInTimeouts * view.configuration->election_min_ns();
  const bool session_ended =
      view.cell->PrincipalOf(conversation.session) == nullptr || view.cell->IsEvicted(conversation.session);
  return session_ended || view.role != replica::Role::kLeader;
}

void ZooKeeperPortChecker::Forget(ConnId conn) {
  // A relay has to tell the master that a client has left.
  const Conversation* const left = Find({conn});
  if (left != nullptr && left->relay) ++owed_;
  in_transit_.erase(conn);
  std::erase_if(conversations_, [conn](const auto& entry) {
    const auto& [key, conversation] = entry;
    return key.conn == conn || conversation.relay == conn;
  });
}

}  // namespace bramah::sim
