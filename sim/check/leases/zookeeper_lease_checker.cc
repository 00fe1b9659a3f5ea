#include "sim/check/leases/zookeeper_lease_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/zk/protocol.h"
#include "sim/base/stream.h"

namespace bramah::sim {
namespace {

// The place of a big-endian number in ZooKeeper's protocol, in bytes.
struct ZkNumberField {
  size_t offset;
  size_t size;
};
// Each frame follows its length.
constexpr ZkNumberField kZkLengthField{0, 4};
// Requests and responses begin with their xid. The response to a handshake has the protocol version, 0, in that place.
constexpr ZkNumberField kZkXidField{0, 4};
constexpr ZkNumberField kZkOpCodeField{4, 4};
// The response to a handshake names the timeout, in milliseconds, and the session.
constexpr ZkNumberField kZkTimeoutField{4, 4};
constexpr ZkNumberField kZkSessionField{8, 8};

// Returns the number in `field`, as far as `bytes` reach.
uint64_t ZkNumberAt(std::string_view bytes, ZkNumberField field) {
  uint64_t number = 0;
  for (const char byte : bytes.substr(std::min(field.offset, bytes.size()), field.size)) {
    number = number << 8 | static_cast<uint8_t>(byte);
  }
  return number;
}

// Removes the complete frames from `buffer`, and passes each to `take` without its length.
template <class Take>
void TakeZkFrames(std::string& buffer, const Take& take) {
  std::string_view rest = buffer;
  while (true) {
    const size_t frame_size = ZkNumberAt(rest, kZkLengthField);
    if (rest.size() < kZkLengthField.size + frame_size) break;
    take(rest.substr(kZkLengthField.size, frame_size));
    rest.remove_prefix(kZkLengthField.size + frame_size);
  }
  buffer.erase(0, buffer.size() - rest.size());
}

bool IsZkReadOrPing(zk::OpCode op) {
  using zk::OpCode;
  return op == OpCode::kPing || op == OpCode::kExists || op == OpCode::kGetData || op == OpCode::kGetChildren ||
         op == OpCode::kGetChildren2;
}

}  // namespace

void ZooKeeperLeaseChecker::Begin(Time now, bool may_read_at_once) {
  const bool may_have_paused = now - stepped_at_ > settings_.election_min / 2;
  stepped_at_ = now;
  if (may_have_paused || !may_read_at_once) hindered_at_ = now;
}

bool ZooKeeperLeaseChecker::MayHaveFullWindow(const Conversation& conversation) const {
  return 2 * conversation.unread >= settings_.zookeeper_window;
}

void ZooKeeperLeaseChecker::Received(Time now, ConnId conn, const v1::ZkSegment& segment) {
  // A follower dials the master to relay its clients, so a dialled connection brings responses and no requests.
  if (IsDialled(conn)) return;
  Conversation& conversation = conversations_[{conn, segment.stream()}];
  conversation.active_at = now;
  conversation.relayed = segment.stream() != 0;
  if (MayHaveFullWindow(conversation)) conversation.hindered_at = now;
  conversation.unread -= std::min<uint64_t>(conversation.unread, segment.consumed());
  conversation.requests.append(segment.data());
  TakeZkFrames(conversation.requests, [&](std::string_view frame) { conversation.Requested(now, frame); });
}

void ZooKeeperLeaseChecker::Conversation::Requested(Time now, std::string_view frame) {
  if (!greeted) {
    greeted = true;
    pending.push_back({.xid = 0, .reads = false, .arrived_at = now});
    return;
  }
  const auto op = static_cast<zk::OpCode>(ZkNumberAt(frame, kZkOpCodeField));
  if (op == zk::OpCode::kCloseSession) closes = true;
  pending.push_back({.xid = ZkNumberAt(frame, kZkXidField), .reads = IsZkReadOrPing(op), .arrived_at = now});
}

void ZooKeeperLeaseChecker::Sent(const LocalStep& step, ConnId conn, const v1::ZkSegment& segment,
                                 const LeaderLeaseChecker* leader) {
  const auto found = conversations_.find({conn, segment.stream()});
  if (found == conversations_.end()) return;
  Conversation& conversation = found->second;
  const bool was_silent = conversation.pending.empty() && step.local - conversation.active_at > conversation.timeout / 2;
  if (MayHaveFullWindow(conversation)) conversation.hindered_at = step.local;
  conversation.responses.append(segment.data());
  TakeZkFrames(conversation.responses, [&](std::string_view frame) { Responded(step, conversation, frame, leader); });
  conversation.unread += segment.data().size();

  if (leader == nullptr || segment.data().empty() || !conversation.session) return;
  sent_at_[conversation.session] = step.local;
  const auto report = [&](const char* when) {
    step.Report("lease.session", absl::StrCat("sends to ZooKeeper session ", conversation.session.value(), when));
  };
  if (was_silent) report(", whose client has been silent for more than half of its timeout");
  if (!conversation.closes && step.local > leader->confirmed_at() + margin_) {
    report(" long after a majority last confirmed its leadership");
  }
}

void ZooKeeperLeaseChecker::Responded(const LocalStep& step, Conversation& conversation, std::string_view frame,
                                      const LeaderLeaseChecker* leader) {
  // The first frame answers the handshake.
  if (!conversation.session) {
    conversation.timeout = static_cast<Duration>(ZkNumberAt(frame, kZkTimeoutField)) * kMillisecond;
    conversation.session = SessionId(ZkNumberAt(frame, kZkSessionField));
  }
  std::vector<Pending>& pending = conversation.pending;
  const uint64_t xid = ZkNumberAt(frame, kZkXidField);
  const auto found = std::find_if(pending.begin(), pending.end(), [xid](const Pending& each) { return each.xid == xid; });
  if (found == pending.end()) return;  // The frame is a watch event.
  const Pending request = *found;
  pending.erase(found);
  conversation.active_at = step.local;
  if (leader == nullptr) return;

  Time& renewed_at = renewed_at_.try_emplace(conversation.session, kLongAgo).first->second;
  renewed_at = std::max(renewed_at, request.arrived_at);
  if (request.reads) {
    CheckDelay(step, conversation, request.arrived_at);
  } else {
    conversation.hindered_at = step.local;
  }
  // A response that follows from a committed entry has its proof in that entry. A refused handshake may or may not have one.
  const bool refuses_without_entry = !conversation.session && !step.Has(CoreEvent::kApplied);
  const bool needs_proof = request.reads || refuses_without_entry;
  if (!needs_proof || leader->proven_until() >= request.arrived_at) return;
  step.Report("lease.session", absl::StrCat("answers ZooKeeper session ", conversation.session.value(),
                                            " without proof that it has led since the request arrived"));
}

void ZooKeeperLeaseChecker::CheckDelay(const LocalStep& step, const Conversation& conversation, Time arrived_at) const {
  const Duration delay_max = kSecond + settings_.election_min;
  const Time in_time_since = step.local - delay_max;
  if (arrived_at >= in_time_since) {
    step.Judged("cause.limit");
  } else if (conversation.relayed) {
    step.NotJudged("cause.limit", "a ZooKeeper response may have waited for its relay");
  } else if (std::max(conversation.hindered_at, hindered_at_) >= in_time_since) {
    step.NotJudged("cause.limit", "a ZooKeeper read may have waited for a write, a proof or its client");
  } else {
    step.Judged("cause.limit");
    step.Report("cause.limit", "delays a ZooKeeper read for " + TimeText(step.local - arrived_at));
  }
}

Time ZooKeeperLeaseChecker::EarliestExpiry(SessionId session, Duration timeout, Time elected_at) const {
  const auto renewed = renewed_at_.find(session);
  const bool renewed_in_this_term = renewed != renewed_at_.end() && renewed->second >= elected_at;
  const Time timeout_began = renewed_in_this_term ? renewed->second : elected_at;

  const auto sent = sent_at_.find(session);
  Time last_sent = sent == sent_at_.end() ? kLongAgo : sent->second;
  // A predecessor may send until the margin after this election, unless the client has since come over to this master. A
  // session's id is the position of the entry that opened it.
  const bool may_hear_predecessor = !renewed_in_this_term && session.value() <= taken_over_at_.value();
  if (may_hear_predecessor) last_sent = std::max(last_sent, elected_at + margin_);

  return std::max(timeout_began + timeout, last_sent + timeout * 5 / 6);
}

void ZooKeeperLeaseChecker::Expires(const LocalStep& step, SessionId session, Duration timeout, Time elected_at) const {
  const Time earliest = EarliestExpiry(session, timeout, elected_at);
  step.Judged("lease.session");
  if (step.local >= earliest) return;
  step.Report("lease.session", absl::StrCat("expires ZooKeeper session ", session.value(), " ", TimeText(earliest - step.local),
                                            " before its timeout"));
}

}  // namespace bramah::sim
