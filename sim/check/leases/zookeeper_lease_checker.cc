#include "sim/check/leases/zookeeper_lease_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/zk/protocol.h"

namespace bramah::sim {
namespace {

// The big-endian number at `offset`, as far as `bytes` reach.
uint64_t ZkNumberAt(std::string_view bytes, size_t offset, size_t size) {
  uint64_t number = 0;
  for (const char byte : bytes.substr(std::min(offset, bytes.size()), size)) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

// Removes the complete frames from `buffer`, and passes each to `take` without its length.
template <class Take>
void TakeZkFrames(std::string& buffer, const Take& take) {
  std::string_view rest = buffer;
  for (size_t size = ZkNumberAt(rest, 0, 4); rest.size() >= 4 + size; size = ZkNumberAt(rest, 0, 4)) {
    take(rest.substr(4, size));
    rest.remove_prefix(4 + size);
  }
  buffer.erase(0, buffer.size() - rest.size());
}

bool IsZkReadOrPing(zk::OpCode op) {
  using zk::OpCode;
  return op == OpCode::kPing || op == OpCode::kExists || op == OpCode::kGetData || op == OpCode::kGetChildren ||
         op == OpCode::kGetChildren2;
}

}  // namespace

void ZooKeeperLeaseChecker::Begin(Time now, bool at_once) {
  const bool paused = now - std::exchange(stepped_at_, now) > settings_.election_min / 2;
  if (paused || !at_once) hindered_at_ = now;
}

void ZooKeeperLeaseChecker::Received(Time now, ConnId conn, const v1::ZkSegment& segment) {
  if (conn.value() % 2 == 1) return;  // dialled: these are the master's responses
  Conversation& conversation = conversations_[{conn, segment.stream()}];
  conversation.active_at = now;
  conversation.relayed = segment.stream() != 0;
  if (2 * conversation.unread >= settings_.zookeeper_window) conversation.hindered_at = now;
  conversation.unread -= std::min<uint64_t>(conversation.unread, segment.consumed());
  TakeZkFrames(conversation.requests.append(segment.data()), [&](std::string_view frame) {
    if (conversation.greeted && static_cast<zk::OpCode>(ZkNumberAt(frame, 4, 4)) == zk::OpCode::kCloseSession)
      conversation.closes = true;
    const bool reads = IsZkReadOrPing(static_cast<zk::OpCode>(ZkNumberAt(frame, 4, 4)));
    const bool handshake = !std::exchange(conversation.greeted, true);
    conversation.pending.push_back({handshake ? 0 : ZkNumberAt(frame, 0, 4), reads && !handshake, now});
  });
}

void ZooKeeperLeaseChecker::Sent(const LocalStep& step, ConnId conn, const v1::ZkSegment& segment,
                                 const LeaderLeaseChecker* leader) {
  const auto found = conversations_.find({conn, segment.stream()});
  if (found == conversations_.end()) return;
  Conversation& conversation = found->second;
  const bool silent = conversation.pending.empty() && step.local - conversation.active_at > conversation.timeout / 2;
  if (2 * conversation.unread >= settings_.zookeeper_window) conversation.hindered_at = step.local;
  TakeZkFrames(conversation.responses.append(segment.data()),
               [&](std::string_view frame) { Responded(step, conversation, frame, leader); });
  conversation.unread += segment.data().size();
  if (leader == nullptr || segment.data().empty() || !conversation.session) return;
  sent_at_[conversation.session] = step.local;
  const auto report = [&](const char* when) {
    step.Report("lease.session", absl::StrCat("sends to ZooKeeper session ", conversation.session.value(), when));
  };
  if (silent) report(", whose client has been silent for more than half of its timeout");
  if (!conversation.closes && step.local > leader->confirmed_at() + margin_)
    report(" long after a majority last confirmed its leadership");
}

void ZooKeeperLeaseChecker::Responded(const LocalStep& step, Conversation& conversation, std::string_view frame,
                                      const LeaderLeaseChecker* leader) {
  // The response to a handshake has the protocol version, 0, in place of an xid; then the timeout and the session.
  if (!conversation.session) {
    conversation.timeout = static_cast<Duration>(ZkNumberAt(frame, 4, 4)) * kMillisecond;
    conversation.session = SessionId(ZkNumberAt(frame, 8, 8));
  }
  std::vector<Pending>& pending = conversation.pending;
  const uint64_t xid = ZkNumberAt(frame, 0, 4);
  const auto found = std::find_if(pending.begin(), pending.end(), [xid](const Pending& each) { return each.xid == xid; });
  if (found == pending.end()) return;  // a watch event
  const Pending request = *found;
  pending.erase(found);
  conversation.active_at = step.local;
  if (leader == nullptr) return;
  Time& renewed_at = renewed_at_.try_emplace(conversation.session, kLongAgo).first->second;
  renewed_at = std::max(renewed_at, request.arrived_at);
  if (request.reads) CheckDelay(step, conversation, request.arrived_at);
  if (!request.reads) conversation.hindered_at = step.local;
  // An entry that refuses the handshake is its own proof.
  const bool refuses = !conversation.session && !step.Has(CoreEvent::kApplied);
  if ((!request.reads && !refuses) || leader->proven_until() >= request.arrived_at) return;
  step.Report("lease.session", absl::StrCat("answers ZooKeeper session ", conversation.session.value(),
                                            " without proof that it has led since the request arrived"));
}

void ZooKeeperLeaseChecker::CheckDelay(const LocalStep& step, const Conversation& conversation, Time arrived_at) const {
  const Time due_from = step.local - kSecond - settings_.election_min;
  if (arrived_at >= due_from) return step.Judged("cause.limit");
  if (conversation.relayed) return step.NotJudged("cause.limit", "a ZooKeeper response may have waited for its relay");
  if (std::max(conversation.hindered_at, hindered_at_) >= due_from)
    return step.NotJudged("cause.limit", "a ZooKeeper read may have waited for a write, a proof or its client");
  step.Judged("cause.limit");
  step.Report("cause.limit", "delays a ZooKeeper read for " + TimeText(step.local - arrived_at));
}

void ZooKeeperLeaseChecker::Expires(const LocalStep& step, SessionId session, Duration timeout, Time elected_at) const {
  const auto renewed = renewed_at_.find(session);
  const auto sent = sent_at_.find(session);
  const bool unrenewed = renewed == renewed_at_.end() || renewed->second < elected_at;
  const bool inherited = unrenewed && session.value() <= taken_over_at_.value();
  const Time sent_until = std::max(inherited ? elected_at + margin_ : kLongAgo, sent == sent_at_.end() ? kLongAgo : sent->second);
  const Time end = std::max((unrenewed ? elected_at : renewed->second) + timeout, sent_until + timeout * 5 / 6);
  step.Judged("lease.session");
  if (step.local >= end) return;
  step.Report("lease.session", absl::StrCat("expires ZooKeeper session ", session.value(), " ", TimeText(end - step.local),
                                            " before its timeout"));
}

}  // namespace bramah::sim
