#include "sim/zk/client.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/keyed.h"
#include "sim/base/stream.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

using zk::OpCode;

constexpr std::string_view kLockMark = "-lock-";
// Above the connections of the session.
constexpr uint64_t kFirstVisitConn = (uint64_t{1} << 55) + 1;

}  // namespace

std::string ZkClient::Describe() const {
  return lock_.stage == Lock::kNone || !session_.Describe().empty() ? session_.Describe()
                                                                    : "its lock " + lock_.path + " is not done";
}

void ZkClient::Begin(Time now, const v1::Operation& operation, Effects& out) {
  now_ = now;
  rare_ = operation.rare();
  const std::string& top = operation.path();
  switch (operation.kind()) {
    case v1::Operation::ZK_READ:
      for (uint64_t left = 1 + session_.Draw() % 3; left > 0; --left) session_.Submit(DrawRead(top));
      break;
    case v1::Operation::ZK_WRITE: SubmitWrites(top); break;
    case v1::Operation::ZK_WATCH: {
      const uint64_t how = session_.Draw() % 3;
      session_.Submit({.op = how == 0 ? OpCode::kRemoveWatches : OpCode::kAddWatch, .path = top, .watch = how == 2});
      break;
    }
    case v1::Operation::ZK_LOCK:
      if (lock_.stage != Lock::kNone) break;
      lock_ = {Lock::kAcquiring,   0, top, absl::StrCat("c", config_.number, ".", now, kLockMark.data()), "", "",
               operation.hold_ns()};
      ContinueLock();
      break;
    case v1::Operation::ZK_RECONNECT:
      SubmitWrites(top);
      if (rare_) BeginVisit(out);
      session_.Abandon(now, now + operation.hold_ns(), out);
      break;
    case v1::Operation::ZK_BURST: SubmitBurst(top, now + operation.hold_ns()); break;
    default:
      if (session_.connected()) session_.Submit({.op = OpCode::kCloseSession});
  }
  Settle(out);
}

bool ZkClient::Step(Time now, const Input& input, Effects& out) {
  now_ = now;
  const auto* const timer = std::get_if<TimerFired>(&input);
  if (timer != nullptr && timer->timer == TimerId::kZooKeeper) {
    armed_at_ = kNever;
  } else if (ConnOf(input).value() >= kFirstVisitConn) {
    ContinueVisit(input, out);
  } else if (!session_.Step(now, input, out)) {
    return false;
  }
  Settle(out);
  return true;
}

void ZkClient::Settle(Effects& out) {
  if (now_ >= lock_.release_at) {
    lock_.release_at = kNever;
    lock_.stage = Lock::kReleasing;
    config_.checker->Holds(config_.number, "");
    ContinueLock();
  }
  const Time due = session_.Settle(now_, out);
  if (std::min(due, lock_.release_at) >= armed_at_) return;
  armed_at_ = std::min(due, lock_.release_at);
  out.Arm(TimerId::kZooKeeper, armed_at_);
}

// ------------------------------------------------------------------------------------------------------------ drawn requests

std::string ZkClient::DrawPath(const std::string& top) {
  static constexpr const char* kBelow[] = {"", "", "/a", "/a", "/b", "/a/x"};
  return top + kBelow[Below(session_.Draw(), std::size(kBelow))];
}

void ZkClient::BeginVisit(Effects& out) {
  static constexpr std::string_view kVisits[] = {"ruok", "isro", "envi", "conf",           "cons",           "wchs",
                                                 "mntr", "stat", "srvr", "GET / HTTP/1.1", {"\0\0\0\2no", 6}};
  ConnectZkClient(config_, Below(session_.Draw(), config_.endpoints.size()), ConnId(kFirstVisitConn + 2 * visits_.size()), out);
  const std::string_view words = kVisits[Below(session_.Draw(), std::size(kVisits))];
  visits_.push_back(config_.number == 2 && visits_.empty() ? "" : words);  // One visitor says nothing.
}

void ZkClient::ContinueVisit(const Input& input, Effects& out) {
  const std::string_view sent = visits_.at((ConnOf(input).value() - kFirstVisitConn) / 2);
  if (std::holds_alternative<ConnUp>(input) && !sent.empty()) out.Send<v1::ZkSegment>(ConnOf(input)).set_data(std::string(sent));
  const auto* const deliver = std::get_if<Deliver>(&input);
  if (deliver == nullptr) return;
  const std::string& response = deliver->message.As<v1::ZkSegment>()->data();
  if (!response.empty()) config_.checker->Visited(config_.number, sent, response);
}

ZkAcl ZkClient::DrawAcl() {
  const ZkAclEntry digest{"digest", ZkDigestId()};
  if (!rare_) return {digest};
  if (session_.Draw() % 4 == 0) return {ZkAclEntry{"auth", ""}};
  ZkAcl acl = {
      digest, {"ip", ZkAddressOf(2) + "/31"}, {"ip", ZkAddressOf(4)}, {"x509", "CN=" + ZkPrincipalOf(2)}, {"world", "anyone"}};
  if (config_.extras) acl.push_back({"sasl", ZkSaslNameOf(2)});
  for (ZkAclEntry& entry : acl) entry.permissions = static_cast<int32_t>(session_.Draw() % (ZkAclEntry::kAll + 1));
  return acl;
}

ZkRequest ZkClient::DrawRareRead(const std::string& top) {
  static constexpr OpCode kReads[] = {OpCode::kSync,      OpCode::kGetAcl, OpCode::kGetChildren, OpCode::kGetEphemerals,
                                      OpCode::kMultiRead, OpCode::kWhoAmI, OpCode::kSetData,     OpCode::kGetAllChildrenNumber};
  ZkRequest request{kReads[Below(session_.Draw(), std::size(kReads))]};
  if (request.op == OpCode::kMultiRead) {
    for (const OpCode op : {OpCode::kGetData, OpCode::kGetChildren, OpCode::kGetData})
      request.parts.push_back({op, DrawPath(top)});
  } else if (request.op != OpCode::kWhoAmI) {
    request.path = DrawPath(top);
    request.truncated = request.op == OpCode::kSetData || session_.Draw() % 16 == 0;
  }
  return request;
}

ZkRequest ZkClient::DrawRead(const std::string& top) {
  if (rare_ && session_.Draw() % 2 == 0) return DrawRareRead(top);
  static constexpr OpCode kReads[] = {OpCode::kExists, OpCode::kGetData, OpCode::kGetChildren2};
  ZkRequest request{kReads[Below(session_.Draw(), std::size(kReads))]};
  request.path = DrawPath(top);
  request.watch = session_.Draw() % 2 == 0;
  return request;
}

ZkRequest ZkClient::DrawWrite(const std::string& top, bool in_multi) {
  const auto one_in = [this](uint64_t count) { return session_.Draw() % count == 0; };
  const uint64_t kind = session_.Draw() % 16;
  ZkRequest request;
  request.path = DrawPath(top);
  request.data = absl::StrCat(session_.Draw() % 1'000'000);
  if (one_in(16)) request.data = std::nullopt;
  if (one_in(5)) request.version = static_cast<int32_t>(session_.Draw() % 3);
  if (kind < 7) {
    request.op = kind == 0 ? OpCode::kCreateContainer : kind < 4 ? OpCode::kCreate : OpCode::kCreate2;
    request.ephemeral = kind != 0 && request.path != top && one_in(2);
    request.sequential = request.ephemeral && one_in(3);
    if (config_.extras && !request.ephemeral && one_in(3)) {
      request.op = OpCode::kCreateTtl;
      request.sequential = request.path != top && one_in(4);
      request.ttl_ms = 1 + static_cast<int64_t>(session_.Draw() % 3'000);
    }
    if (one_in(rare_ ? 4 : 12)) request.acl = DrawAcl();
  } else if (kind < 15) {
    request.op = kind < 11 ? OpCode::kSetData : OpCode::kDelete;
  } else {
    request.op = in_multi ? OpCode::kCheck : OpCode::kSetAcl;
    if (!in_multi && one_in(3)) request.acl = DrawAcl();
  }
  return request;
}

void ZkClient::SubmitWrites(const std::string& top) {
  for (uint64_t left = 1 + session_.Draw() % 5; left > 0; --left) {
    const uint64_t kind = session_.Draw() % 8;
    ZkRequest request = kind < 2 ? DrawRead(top) : kind < 6 ? DrawWrite(top, false) : ZkRequest{OpCode::kMulti};
    for (uint64_t parts = kind < 6 ? 0 : 2 + session_.Draw() % 2; parts > 0; --parts)
      request.parts.push_back(DrawWrite(top, true));
    session_.Submit(std::move(request));
  }
}

// As a cache that loads a tree. Its pings then wait behind the reads.
void ZkClient::SubmitBurst(const std::string& path, Time slow_until) {
  const uint64_t window = std::min<uint64_t>(config_.window, 4'096);
  session_.Submit({.op = OpCode::kCreate, .path = path, .data = std::string(window / 4, 'x')});
  for (uint64_t left = std::min(kZkBurstReadsMax, window / 8); left > 0; --left)
    session_.Submit({.op = OpCode::kGetData, .path = path});
  session_.ReadSlowly(slow_until);
}

// ------------------------------------------------------------------------------------------------------------------ the lock

void ZkClient::ContinueLock() {
  lock_.tag = ++tags_;
  lock_.awaited.clear();
  if (lock_.stage == Lock::kAcquiring) session_.Submit({.op = OpCode::kGetChildren2, .path = lock_.path}, lock_.tag);
  if (lock_.stage == Lock::kReleasing) session_.Submit({.op = OpCode::kDelete, .path = lock_.znode}, lock_.tag);
}

void ZkClient::OnConnected() { ContinueLock(); }

void ZkClient::OnEnded() {
  lock_ = Lock();
  config_.checker->Holds(config_.number, "");
}

void ZkClient::OnEvent(const ZkEvent& event) {
  if (event.path == lock_.awaited) ContinueLock();
}

void ZkClient::OnAnswer(uint64_t tag, const ZkRequest& request, const ZkAnswer& answer) {
  if (tag == 0 || tag != lock_.tag) return;
  const bool refused = answer.error == zk::Error::kNoAuth || answer.error == zk::Error::kSystemError;  // by an ACL or a limit
  if (request.op == OpCode::kDelete || refused) {
    lock_ = Lock();
  } else if (request.op == OpCode::kGetChildren2) {
    JudgeContenders(answer);
  } else if (request.op == OpCode::kExists && answer.error == zk::Error::kOk) {
    lock_.awaited = request.path;
  } else {
    ContinueLock();
  }
}

void ZkClient::JudgeContenders(const ZkAnswer& listing) {
  std::map<std::string, std::string> contenders;  // names by their numbers
  std::string own;
  zk::JuteReader in(listing.body);
  for (size_t left = in.Count(); left > 0; --left) {
    const std::string name(in.Text());
    const size_t mark = name.find(kLockMark);
    if (mark != name.npos) contenders[name.substr(mark)] = name;
    if (name.starts_with(lock_.prefix)) own = name.substr(mark);
    if (name.starts_with(lock_.prefix)) lock_.znode = lock_.path + "/" + name;
  }
  if (own.empty()) {
    for (size_t end = lock_.path.find('/', 1); end != std::string::npos; end = lock_.path.find('/', end + 1))
      session_.Submit({.op = OpCode::kCreateContainer, .path = lock_.path.substr(0, end)});
    session_.Submit({.op = OpCode::kCreateContainer, .path = lock_.path});
    session_.Submit({.op = OpCode::kCreate, .path = lock_.path + "/" + lock_.prefix, .ephemeral = true, .sequential = true},
                    lock_.tag);
  } else if (own != contenders.begin()->first) {
    session_.Submit({.op = OpCode::kExists, .path = lock_.path + "/" + std::prev(contenders.find(own))->second, .watch = true},
                    lock_.tag);
  } else {
    lock_.stage = Lock::kHolding;
    lock_.release_at = now_ + lock_.hold;
    if (config_.tell != nullptr) config_.tell("(ZooKeeper) holds " + lock_.path);
    config_.checker->Holds(config_.number, lock_.path);
  }
}

}  // namespace bramah::sim
