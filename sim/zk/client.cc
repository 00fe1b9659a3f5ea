#include "sim/zk/client.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "sim/base/stream.h"
#include "sim/base/timeline_phrases.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

using zk::OpCode;

constexpr std::string_view kLockMark = "-lock-";
constexpr uint64_t kTtlRaceTag = UINT64_MAX;
// Above the connections of the session.
constexpr uint64_t kFirstVisitConn = (uint64_t{1} << 55) + 1;

// Submits the whole life of a znode, so that its ACL and its watches are surely used.
void SubmitZkTrial(const std::string& path, ZkAcl acl, ZkSession& session) {
  session.Submit({.op = OpCode::kCreate, .path = path, .acl = std::move(acl)});
  session.Submit({.op = OpCode::kGetAcl, .path = path});
  session.Submit({.op = session.Draw() % 2 == 0 ? OpCode::kGetData : OpCode::kGetChildren, .path = path, .watch = true});
  const auto mode = static_cast<int32_t>(session.Draw() % 4);
  if (mode < 2) session.Submit({.op = OpCode::kAddWatch, .path = path, .mode = mode});
  for (const OpCode op : {OpCode::kCheckWatches, OpCode::kRemoveWatches})
    session.Submit({.op = op, .path = path, .mode = static_cast<int32_t>(1 + session.Draw() % 5)});
  session.Submit({.op = OpCode::kDelete, .path = path});
}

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
      if (Rarely(3)) SubmitZkTrial(top + "-trial", DrawAcl(), session_);
      if (config_.sheds_watches && Rarely(8))  // This watch takes much of the connection's memory.
        session_.Submit({.op = OpCode::kExists, .path = top + std::string(session_.Draw() % 800, 'w'), .watch = true});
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

std::string ZkClient::DrawOddPath(const std::string& top) {
  if (OneIn(3)) return OneOf({"/", "/", "/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota", "z", "z/a"});
  if (OneIn(3)) return top + "/a" + std::string(OneOf(kZkForbiddenTexts));
  // With extras, the deepest path would take dozens of entries.
  if (config_.extras || !OneIn(4))
    return top + OneOf({"/", "//a", "/.", "/..", "/../a", "/...", "/ab", "x", "/a/x/y", "/ ~\u00a0\ud7ff\uf900\uffef"});
  std::string deep;
  for (int levels = OneOf({255, 256}); levels > 0; --levels) deep += "/d";
  return deep;
}

std::string ZkClient::DrawPath(const std::string& top) {
  return Rarely(7) ? DrawOddPath(top) : top + OneOf({"", "", "/a", "/a", "/b", "/a/x"});
}

void ZkClient::BeginVisit(Effects& out) {
  static constexpr std::string_view kVisits[] = {"ruok", "isro", "envi", "conf",           "cons",           "wchs",
                                                 "mntr", "stat", "srvr", "GET / HTTP/1.1", {"\0\0\0\2no", 6}};
  const ConnId conn(kFirstVisitConn + 2 * visits_.size());
  v1::Hello& hello = ConnectZkClient(config_, Below(session_.Draw(), config_.endpoints.size()), conn, out);
  std::string words(OneOf(kVisits));
  if (session_.id() && OneIn(3)) {
    std::string password = session_.password();
    Position seen;
    if (config_.certified && OneIn(2)) {
      hello.set_principal("visitor");
    } else if (OneIn(3)) {
      seen = Position(INT64_MAX);
    } else if (OneIn(2)) {
      password.resize(OneOf<size_t>({0, 15, 17}));
    } else {
      password.at(Below(session_.Draw(), password.size())) ^= 1;
    }
    words = EncodeZkHandshake(seen, 1, session_.id(), password) + '\0';
    ++words[3];  // The frame includes the read-only flag.
  }
  visits_.push_back(config_.number == 2 && visits_.empty() ? "" : words);  // The first visit of c2 says nothing.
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
  ZkAcl acl;
  for (uint64_t left = OneOf({1U, 1U, 2U, 4U}); left > 0; --left) {
    const uint32_t number = OneOf({config_.number, config_.number, 1U, 2U});
    std::string id = OneOf<std::string>({"world:anyone", "auth:", "digest:" + digest.id, "ip:", "ip:", "x509:", "sasl:"});
    if (id == "ip:") {
      id += OneIn(4) ? OneOf({"11.0.0.1", "10.0.255.2"}) : ZkAddressOf(number);
      id += OneOf({"", "/32", "/31", "/30", "/16", "/8", "/7", "/0"});
    } else if (id == "x509:" || id == "sasl:") {
      id += OneOf({"", "", "CN="});
      id += OneOf({ZkPrincipalOf(number), ZkSaslNameOf(number), ZkAddressOf(number)});
    }
    if (OneIn(10)) id = OneOf({"digest:user:other", "sasl:s1/host@REALM", "sasl:s1@REALM", "x509:z"});
    if (OneIn(8)) id = OneOf(kZkInvalidIds);
    const int32_t permissions =
        OneIn(3) ? int32_t{ZkAclEntry::kAll} : static_cast<int32_t>(session_.Draw() % (ZkAclEntry::kAll + 1));
    acl.push_back({id.substr(0, id.find(':')), id.substr(id.find(':') + 1), permissions});
  }
  if (OneIn(8)) acl.push_back(acl.front());
  return acl;
}

ZkRequest ZkClient::DrawRareRead(const std::string& top) {
  if (OneIn(80)) return OneIn(2) ? ZkRequest{OpCode::kReconfig} : ZkRequest{.op = OpCode::kError, .fails = true};
  if (OneIn(30)) {
    const std::string_view scheme = OneOf({"digest", "digest", "ip", "ip", "x509", "sasl", "super"});
    return {.op = OpCode::kAuth,
            .fails = scheme == "x509" ? !config_.certified : scheme != "digest" && scheme != "ip",
            .scheme = scheme};
  }
  ZkRequest request{
      OneOf({OpCode::kSync, OpCode::kGetAcl, OpCode::kGetAcl, OpCode::kGetChildren, OpCode::kGetEphemerals, OpCode::kMultiRead,
             OpCode::kWhoAmI, OpCode::kGetAllChildrenNumber, OpCode::kAddWatch, OpCode::kCheckWatches, OpCode::kRemoveWatches})};
  if (request.op == OpCode::kMultiRead) {
    for (const OpCode op : {OpCode::kGetData, OpCode::kGetChildren, OpCode::kGetData}) {
      request.parts.push_back({op, DrawPath(top)});
      request.parts.back().watch = OneIn(4);
    }
  } else if (request.op != OpCode::kWhoAmI) {
    request.path = DrawPath(top);
    request.truncated = OneIn(16);
  }
  if (request.op == OpCode::kGetChildren) request.watch = OneIn(2);
  if (request.op == OpCode::kAddWatch) request.mode = OneOf({0, 0, 0, 1, 1, 1, 2});
  if (request.op == OpCode::kCheckWatches || request.op == OpCode::kRemoveWatches)
    request.mode = OneOf({0, 1, 1, 2, 2, 3, 4, 4, 5, 5, 6});
  return request;
}

ZkRequest ZkClient::DrawRead(const std::string& top) {
  if (Rarely(2)) return DrawRareRead(top);
  ZkRequest request{OneOf({OpCode::kExists, OpCode::kGetData, OpCode::kGetChildren2})};
  request.path = DrawPath(top);
  request.watch = session_.Draw() % 2 == 0;
  return request;
}

ZkRequest ZkClient::DrawWrite(const std::string& top, bool in_multi) {
  const uint64_t kind = session_.Draw() % 16;
  ZkRequest request;
  request.path = DrawPath(top);
  request.data = absl::StrCat(session_.Draw() % 1'000'000);
  if (OneIn(16)) request.data = std::nullopt;
  if (OneIn(5)) request.version = static_cast<int32_t>(session_.Draw() % 3);
  if (Rarely(20)) request.data = "";
  if (Rarely(40)) request.version = OneOf({-2, 1 << 16, INT32_MIN});
  if (kind < 7) {
    request.op = kind == 0 ? OpCode::kCreateContainer : kind < 4 ? OpCode::kCreate : OpCode::kCreate2;
    request.ephemeral = kind != 0 && request.path != top && OneIn(2);
    request.sequential = request.ephemeral && OneIn(3);
    if ((config_.extras || Rarely(8)) && !request.ephemeral && OneIn(3)) {
      request.op = OpCode::kCreateTtl;
      request.sequential = request.path != top && OneIn(4);
      request.ttl_ms = 1 + static_cast<int64_t>(session_.Draw() % 3'000);
      if (Rarely(5)) request.ttl_ms = OneOf<int64_t>({-1, 0, (int64_t{1} << 40) - 1, int64_t{1} << 40});
    }
    if (request.path != top && Rarely(6)) request.mode = OneOf({-1, 0, 1, 2, 2, 3, 4, 5, 6, 7});
    if (OneIn(rare_ ? 4 : 12)) request.acl = DrawAcl();
  } else if (kind < 15 && !Rarely(8)) {
    request.op = kind < 11 ? OpCode::kSetData : OpCode::kDelete;
  } else {
    request.op = in_multi && !Rarely(16) ? OpCode::kCheck : OpCode::kSetAcl;
    if (!in_multi && OneIn(3)) request.acl = DrawAcl();
    if (request.path == "/") request.acl.push_back({"world", "anyone"});  // The lock recipe needs the root.
  }
  return request;
}

void ZkClient::SubmitWrites(const std::string& top) {
  for (uint64_t left = 1 + session_.Draw() % 5; left > 0; --left) {
    const uint64_t kind = session_.Draw() % 8;
    ZkRequest request = kind < 2 ? DrawRead(top) : kind < 6 ? DrawWrite(top, false) : ZkRequest{OpCode::kMulti};
    for (uint64_t parts = kind < 6 ? 0 : 2 + session_.Draw() % 2; parts > 0; --parts)
      request.parts.push_back(DrawWrite(top, true));
    // Operations on one znode or its child depend on each other.
    while (kind >= 6 && Rarely(2)) {
      ZkRequest next = DrawWrite(top, true);
      next.path = request.parts.front().path + OneOf({"", "", "/x"});
      request.parts.insert(request.parts.begin() + 1, std::move(next));
    }
    if (kind >= 6 && Rarely(3)) request.parts.resize(request.parts.size() - 2);
    if (kind >= 2) request.truncated = Rarely(30);
    session_.Submit(std::move(request));
  }
  if (config_.extras && Rarely(24)) SubmitTtlRace(top + "-ttl");
}

// The read holds the replacement back. A ping after the first response then shows the master that the former znode has expired.
void ZkClient::SubmitTtlRace(const std::string& path) {
  session_.Submit({.op = OpCode::kCreateTtl, .path = path, .ttl_ms = 1}, kTtlRaceTag);
  session_.Submit({.op = OpCode::kExists, .path = path});
  session_.Submit({.op = OpCode::kDelete, .path = path});
  session_.Submit({.op = OpCode::kCreateTtl, .path = path, .ttl_ms = 500});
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
  if (tag == kTtlRaceTag) session_.Submit({});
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
    if (config_.tell != nullptr) config_.tell(phrase::kZooKeeper + ("holds " + lock_.path));
    config_.checker->Holds(config_.number, lock_.path);
  }
}

}  // namespace bramah::sim
