#include "sim/zk/session.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "sim/base/stream.h"
#include "sim/base/timeline_phrases.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"

namespace bramah::sim {
namespace {

// Above those of the client library and of backups.
constexpr uint64_t kFirstZkConn = (uint64_t{1} << 50) + 1;
constexpr Duration kZkRedialMin = kZkRedialMax >> 7;

// The header of a failed multi says OK. Its parts are then all of the type "error", and the first nonzero code is the cause.
int32_t ZkResultCode(const ZkRequest& request, const ZkAnswer& answer) {
  if (request.op != zk::OpCode::kMulti || answer.error != zk::Error::kOk) return static_cast<int32_t>(answer.error);
  zk::JuteReader in(answer.body);
  while (in.Int() == static_cast<int32_t>(zk::OpCode::kError) && !in.Bool() && in.ok()) {
    in.Int();  // the part's header has the code too
    if (const int32_t code = in.Int(); code != 0) return code;
  }
  return 0;
}

}  // namespace

v1::Hello& ConnectZkClient(const ZkClientConfig& config, size_t endpoint, ConnId conn, Effects& out) {
  v1::Hello& hello = out.Connect(conn, config.endpoints[endpoint] + kZooKeeperPort);
  hello.set_role(v1::Hello::CLIENT);
  hello.set_principal(ZkPrincipalOf(config.number));
  hello.set_address(ZkAddressOf(config.number) + ":1");
  return hello;
}

uint64_t ZkSession::Draw() { return sim::Draw(config_.seed, Stream::kZkClient, config_.number, draws_++); }

void ZkSession::Tell(const std::string& what) const {
  if (config_.tell != nullptr) config_.tell(phrase::kZooKeeper + what);
}

std::string ZkSession::Describe() const {
  if (!backlog_.empty()) return ZkRequestText(backlog_.front().request) + " waits for a connection";
  for (const Pending& pending : unanswered_) {
    if (pending.request.op != zk::OpCode::kPing) return ZkRequestText(pending.request) + " is not answered";
  }
  return id_ && !connected() ? "its session has no connection" : "";
}

uint64_t ZkSession::AwaitedResponse(Time now) const {
  const bool waits = connected() ? !unanswered_.empty() : id_ || !backlog_.empty();
  return waits && dial_at_ <= now + kZkRedialMax ? frames_ + 1 : 0;
}

Time ZkSession::Settle(Time now, Effects& out) {
  const auto patience = [this] { return connected() ? timeout_ * 2 / 3 : config_.timeout / 2; };
  if (stage_ != Stage::kApart && now >= heard_at_ + patience()) {
    out.Close(conn_, CloseReason::kStalled);
    Leave(now);
  }
  if (stage_ == Stage::kApart && !id_ && backlog_.empty()) return kNever;
  if (stage_ == Stage::kApart && now < dial_at_) return dial_at_;
  if (stage_ == Stage::kApart) Dial(now, out);
  if (connected() && !closing_ && backlog_.empty() && now >= sent_at_ + timeout_ / 3) Submit({});
  for (; connected() && !closing_ && !backlog_.empty(); backlog_.pop_front()) Send(now, backlog_.front());
  if (stage_ != Stage::kDialling) Flush(now, out);
  return std::min({heard_at_ + patience(), connected() && !closing_ ? sent_at_ + timeout_ / 3 : kNever,
                   report_at_ > now ? report_at_ : kNever});
}

void ZkSession::Dial(Time now, Effects& out) {
  conn_ = ConnId(conn_ ? conn_.value() + 2 : kFirstZkConn);
  stage_ = Stage::kDialling;
  heard_at_ = now;
  endpoint_ = endpoint_.has_value() ? (*endpoint_ + 1) % config_.endpoints.size() : Below(Draw(), config_.endpoints.size());
  ConnectZkClient(config_, *endpoint_, conn_, out);
}

// A session whose closeSession got no response is left to expire.
void ZkSession::Leave(Time now) {
  if (connected()) Tell("loses its connection");
  abandoned_timeout_ = std::min(abandoned_timeout_, std::exchange(asked_, kNever));
  stage_ = Stage::kApart;
  dial_at_ = now + (kZkRedialMin << std::min(failures_++ / 2, 7U));
  unanswered_.clear();
  in_.clear();
  out_.clear();
  sasl_.clear();
  unconsumed_ = unreported_ = 0;
  slow_until_ = report_at_ = INT64_MIN;
  Trust(now);
  if (closing_) Forget();
}

void ZkSession::Forget() {
  id_ = SessionId();
  seen_ = Position();
  watches_.clear();
  believes_until_ = INT64_MIN;
  abandoned_timeout_ = kNever;
  closing_ = false;
}

void ZkSession::Abandon(Time now, Time until, Effects& out) {
  if (!connected()) return;
  Settle(now, out);
  Leave(now);
  dial_at_ = until;
}

void ZkSession::Send(Time now, Pending pending) {
  if (pending.request.op != zk::OpCode::kPing && config_.tell != nullptr) Tell("sends " + ZkRequestText(pending.request));
  if (pending.request.op == zk::OpCode::kCloseSession) {
    closing_ = true;
    config_.checker->Believes(config_.number, INT64_MIN);
    Trust(now);
    listener_.OnEnded();
  }
  if (pending.request.op == zk::OpCode::kSasl) {
    v1::SaslStep& step = sasl_.emplace_back();
    if (pending.request.data.has_value()) step.set_token(*pending.request.data);
    step.set_failed(pending.request.fails);
    if (pending.request.proves) step.set_identity(ZkSaslNameOf(config_.number));
  }
  out_ += EncodeZkRequest(config_.checker->Sending(config_.number, pending.request), pending.request);
  pending.sent_at = sent_at_ = now;
  unanswered_.push_back(std::move(pending));
}

// A socket's reader gets the bytes in any pieces.
void ZkSession::Flush(Time now, Effects& out) {
  const auto reports = [&] { return now >= report_at_ && zk::DriverReports(unreported_, unconsumed_, config_.window); };
  while ((!out_.empty() && unconsumed_ < config_.window) || reports()) {
    const size_t most = unconsumed_ < config_.window ? out_.size() : 0;
    const size_t size = most == 0 || Draw() % 4 != 0 ? most : 1 + Below(Draw(), most);
    v1::ZkSegment& segment = out.Send<v1::ZkSegment>(conn_);
    segment.set_data(out_.substr(0, size));
    if (now >= report_at_) segment.set_consumed(std::exchange(unreported_, 0));
    if (segment.consumed() > 0 && now < slow_until_) report_at_ = now + timeout_ / 4;
    for (const v1::SaslStep& step : std::exchange(sasl_, {})) *segment.add_sasl() = step;
    out_.erase(0, size);
    unconsumed_ += size;
  }
}

bool ZkSession::Step(Time now, const Input& input, Effects& out) {
  const ConnId conn = ConnOf(input);
  if (conn.value() < kFirstZkConn) return false;
  if (conn != conn_ || stage_ == Stage::kApart) return true;
  if (const auto* deliver = std::get_if<Deliver>(&input)) {
    OnSegment(now, *deliver->message.As<v1::ZkSegment>(), out);
  } else if (std::holds_alternative<ConnDown>(input)) {
    Leave(now);
  } else {
    stage_ = Stage::kGreeting;
    heard_at_ = sent_at_ = now;
    // The client may ask for another timeout than before, and cannot know which of the two is in force until it is told.
    const uint64_t choice = Draw() % 4;
    Duration quarters = 4;
    if (choice == 0) quarters = 6;
    if (choice == 1 && config_.extras) quarters = 3;
    const Duration asked = config_.timeout / kMillisecond * quarters / 4 * kMillisecond;
    if (id_ && asked < timeout_ && believes_until_ != INT64_MIN) believes_until_ -= timeout_ - asked;
    if (id_) timeout_ = std::min(timeout_, asked);
    if (id_) asked_ = asked;
    config_.checker->Connecting(config_.number, id_);
    config_.checker->Believes(config_.number, believes_until_);
    out_ = EncodeZkHandshake(seen_, static_cast<uint32_t>(asked / kMillisecond), id_, password_);
  }
  return true;
}

void ZkSession::OnSegment(Time now, const v1::ZkSegment& segment, Effects& out) {
  unconsumed_ -= segment.consumed();
  unreported_ += segment.data().size();
  in_ += segment.data();
  while (stage_ != Stage::kApart) {
    zk::JuteReader in(in_);
    const std::string frame(in.Text());
    if (!in.ok()) return;
    in_.erase(0, frame.size() + 4);
    heard_at_ = now;
    ++frames_;
    if (connected()) Trust(now);
    if (connected()) {
      OnResponse(now, frame, out);
    } else {
      OnHandshake(now, frame, out);
    }
  }
}

void ZkSession::OnHandshake(Time now, std::string_view frame, Effects& out) {
  zk::JuteReader in(frame);
  in.Int();
  timeout_ = std::min(in.Int() * kMillisecond, abandoned_timeout_);
  asked_ = kNever;
  id_ = SessionId(static_cast<uint64_t>(in.Long()));
  password_ = in.Text();
  failures_ = 0;
  config_.checker->Connected(config_.number, id_);
  if (!id_) {
    Tell("is told that its session has expired");
    out.Close(conn_, CloseReason::kShutdown);
    Leave(now);
    Forget();
    return listener_.OnEnded();
  }
  Tell(absl::StrCat("is connected in session ", id_.value() & 0xffff'ffff'ffffU));
  stage_ = Stage::kConnected;
  ++handshakes_;
  Believe(sent_at_);
  Trust(now);
  if (config_.extras && config_.number % 3 != 0) {
    Send(now, {{.op = zk::OpCode::kSasl, .data = "challenge"}});
    Send(now, {{.op = zk::OpCode::kSasl, .data = std::nullopt, .proves = true}});
  }
  if (config_.extras && config_.number % 3 == 0 && handshakes_ == 2) Send(now, {{.op = zk::OpCode::kSasl, .fails = true}});
  if (config_.number % 2 == 1) Send(now, {{.op = zk::OpCode::kAuth}});
  if (config_.sheds_watches && Draw() % 2 == 0) watches_.clear();
  // As the Java client, it uses the newer request only for persistent watches.
  const bool persistent = std::ranges::any_of(watches_, [](const auto& watch) { return watch.first >= ZkWatch::kPersistent; });
  if (!watches_.empty())
    Send(now, {{.op = persistent ? zk::OpCode::kSetWatches2 : zk::OpCode::kSetWatches, .watches = watches_, .seen = seen_}});
  listener_.OnConnected();
}

void ZkSession::Believe(Time sent_at) {
  believes_until_ = sent_at + ShrinkByDrift(timeout_, config_.rho_ppm);
  if (!closing_) config_.checker->Believes(config_.number, believes_until_);
}

// As the Java, C, Kazoo and Go clients, and so Curator's recipes.
void ZkSession::Trust(Time now) {
  const bool trusts = connected() && !closing_;
  if (!trusts) config_.checker->Trusts(config_.number, INT64_MIN);
  if (config_.heard != nullptr) config_.heard(trusts ? timeout_ : 0);
  if (trusts) config_.checker->Trusts(config_.number, now + timeout_ * 2 / 3);
}

void ZkSession::OnEvent(zk::JuteReader in) {
  ZkEvent event;
  event.kind = static_cast<ZkEvent::Kind>(in.Int());
  event.state = in.Int();
  event.path = in.Text();
  Tell("gets an event of " + event.path);
  config_.checker->Received(config_.number, event);
  if (event.kind != ZkEvent::kChildrenChanged) {
    watches_.erase({ZkWatch::kData, event.path});
    watches_.erase({ZkWatch::kAbsence, event.path});
  }
  if (event.kind == ZkEvent::kChildrenChanged || event.kind == ZkEvent::kDeleted)
    watches_.erase({ZkWatch::kChildren, event.path});
  listener_.OnEvent(event);
}

void ZkSession::OnResponse(Time now, std::string_view frame, Effects& out) {
  using zk::OpCode;
  zk::JuteReader in(frame);
  const int32_t xid = in.Int();
  const Position zxid(static_cast<uint64_t>(in.Long()));
  const auto error = static_cast<zk::Error>(in.Int());
  if (xid == zk::kEventXid) return OnEvent(in);
  const ZkAnswer answer{error, std::string(in.rest())};
  config_.checker->Answered(config_.number, xid, zxid, answer);
  if (unanswered_.empty()) return;
  const Pending pending = std::move(unanswered_.front());
  unanswered_.pop_front();
  const ZkRequest& request = pending.request;
  if (request.op != OpCode::kPing && config_.tell != nullptr) {
    Tell(absl::StrCat("has ", ZkRequestText(request), " answered with the code ", ZkResultCode(request, answer)));
  }
  if (request.op != OpCode::kSasl) seen_ = zxid;
  Believe(pending.sent_at);
  if (request.op == OpCode::kCloseSession) {
    out.Close(conn_, CloseReason::kShutdown);
    return Leave(now);
  }
  if (request.op == OpCode::kRemoveWatches) {
    std::erase_if(watches_, [&request](const auto& watch) { return watch.second == request.path; });
  } else if (request.op == OpCode::kAddWatch) {
    watches_.emplace(ZkModeOf(request) == 1 ? ZkWatch::kRecursive : ZkWatch::kPersistent, request.path);
  } else if (request.watch && error == zk::Error::kOk) {
    const bool lists = request.op == OpCode::kGetChildren || request.op == OpCode::kGetChildren2;
    watches_.emplace(lists ? ZkWatch::kChildren : ZkWatch::kData, request.path);
  } else if (request.watch && request.op == OpCode::kExists) {
    watches_.emplace(ZkWatch::kAbsence, request.path);
  }
  listener_.OnAnswer(pending.tag, request, answer);
}

}  // namespace bramah::sim
