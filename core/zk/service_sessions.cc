// Sessions at the master: handshakes and expiry.
#include <algorithm>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/zk/responses.h"
#include "core/zk/service.h"

namespace bramah::zk {
namespace {

struct Handshake {
  int64_t seen_zxid = 0;
  uint32_t timeout_ms = 0;
  SessionId session;
  std::string_view password;
  bool read_only_flag = false;
};

uint32_t GrantedTimeoutMs(int32_t asked_ms, const Options& options) {
  const int64_t granted = std::clamp<int64_t>(asked_ms, options.timeout_min / kMillisecond, options.timeout_max / kMillisecond);
  return static_cast<uint32_t>(granted);
}

std::optional<Handshake> ReadHandshake(JuteReader in, const Options& options) {
  Handshake handshake;
  in.Int();  // the version of the protocol, which ZooKeeper ignores too
  handshake.seen_zxid = in.Long();
  handshake.timeout_ms = GrantedTimeoutMs(in.Int(), options);
  handshake.session = SessionId(static_cast<uint64_t>(in.Long()));
  handshake.password = in.Text();
  handshake.read_only_flag = !in.rest().empty();
  return in.ok() ? std::optional(handshake) : std::nullopt;
}

std::string NewPassword(const MacKey& secret, uint64_t ordinal) {
  const MacKey key = KeyFor(secret, absl::StrCat("ZooKeeper session ", ordinal));
  std::string password;
  ByteWriter out(&password);
  out.U64(key.low);
  out.U64(key.high);
  return password;
}

// Comparing MACs takes no time that depends on where the passwords differ.
bool MayResume(const Session& session, const Handshake& handshake, const Origin& origin, const MacKey& secret) {
  if (Mac(secret, session.password) != Mac(secret, handshake.password)) return false;
  return !session.certified || (origin.certified && origin.principal == session.principal);
}

}  // namespace

void Service::Start(const Context& ctx) {
  BRAMAH_CHECK(!started_ && ctx.replica.serves());
  started_ = true;
  awake_at_ = ctx.now;
  reap_at_ = ctx.now + options_->reap_every;
  reap_upto_ = ctx.replica.applied();
  OnOutage(ctx);
  if (ctx.replica.store() == nullptr) return;
  for (const auto& [id, session] : ctx.replica.store()->sessions()) {
    // A predecessor may go on sending for its margin [L9].
    const Duration timeout = session->timeout_ms * kMillisecond;
    deadlines_.Begin(id, timeout, ctx.now + std::max(timeout, ctx.replica.authority_margin() + PromiseOf(timeout)));
    if (session->evicted) deadlines_.Evict(id);
  }
}

bool Service::TakeHandshake(const Context& ctx, Connection& connection, std::string_view frame) {
  BRAMAH_CHECK(connection.stage == Stage::kHandshake && !connection.session);
  const std::optional<Handshake> handshake = ReadHandshake(JuteReader(frame), *options_);
  if (!handshake.has_value()) {
    Drop(ctx, connection, "its first request is not a ZooKeeper handshake; check the client and the port");
    return true;
  }
  connection.read_only_flag = handshake->read_only_flag;
  const Store* const store = ctx.replica.store();
  const Session* const session = store == nullptr ? nullptr : store->sessions().Find(handshake->session);
  const bool resumes = session != nullptr && MayResume(*session, *handshake, connection.origin, ctx.replica.secret());
  if (resumes && !session->evicted) {
    const Time deadline = deadlines_.Of(handshake->session);
    const Duration timeout = session->timeout_ms * kMillisecond;
    ctx.replica.overload().OnReconnect(admission::Scope::kZooKeeper, ctx.now, handshake->session, deadline, timeout);
    deadlines_.Extend(handshake->session, ctx.now);  // even if it has to wait
  }
  if (!AwaitRoom(ctx, connection, frame.size())) return false;
  if (handshake->seen_zxid > 0 && static_cast<uint64_t>(handshake->seen_zxid) > ctx.replica.applied().value()) {
    if (!AwaitProof(ctx, connection, frame)) return false;
    Drop(ctx, connection, "it has seen a later zxid than this cell has, so it comes from another one; restart the client");
  } else if (handshake->session && !resumes) {
    if (!AwaitProof(ctx, connection, frame)) return false;  // a later master may have opened the session
    FinishHandshake(ctx, connection, Error::kSessionExpired);
  } else if (resumes && session->evicted) {
    Close(connection);  // it has not expired yet
  } else {
    const std::string password = resumes ? "" : NewPassword(ctx.replica.secret(), ++passwords_);
    const std::string transaction = Encoded({.kind = resumes ? Transaction::kResume : Transaction::kOpen,
                                             .password = password,
                                             .timeout_ms = handshake->timeout_ms,
                                             .principal = connection.origin.principal,
                                             .certified = connection.origin.certified});
    const Position at = Propose(ctx, handshake->session, transaction, {.connection = connection.id, .handshake = true});
    connection.session = resumes ? handshake->session : SessionId(at.value());
    connection.stage = Stage::kLogging;
    SOMETIMES(ctx.out.probes(), kZkSessionMoved, connection_of_.contains(connection.session));
    Disconnect(connection.session);
    connection_of_[connection.session] = connection.id;
    deadlines_.Extend(connection.session, ctx.now, handshake->timeout_ms * kMillisecond);
  }
  return true;
}

// Not for a session that has lapsed meanwhile: its end follows in the log.
void Service::BeginTimeout(const Context& ctx, SessionId session) {
  const bool opened = session.value() == ctx.replica.applied().value();
  if (!opened && deadlines_.Of(session) == kNever) return;
  BRAMAH_CHECK(ctx.replica.store()->sessions().Find(session) != nullptr);
  const Duration timeout = ctx.replica.store()->sessions().Find(session)->timeout_ms * kMillisecond;
  deadlines_.Begin(session, timeout, ctx.now + timeout);
}

void Service::FinishHandshake(const Context& ctx, Connection& connection, Error error) {
  BRAMAH_CHECK(connection.stage == Stage::kHandshake || connection.stage == Stage::kLogging);
  if (error == Error::kSystemError)
    return Drop(ctx, connection, "the cell has reached its session limit; let programs share sessions");
  const Session* const session = error == Error::kOk ? ctx.replica.store()->sessions().Find(connection.session) : nullptr;
  JuteWriter out = connection.stream.writer();
  WriteHandshake(session, connection.read_only_flag, out);
  connection.sessionless = session == nullptr;
  if (session == nullptr) return Close(connection);
  connection.stage = Stage::kOpen;
  connection.timeout = session->timeout_ms * kMillisecond;
  connection.stream.SetRequestBytesMax(options_->request_bytes_max);
}

void Service::Disconnect(SessionId session) {
  const auto current = connection_of_.find(session);
  if (current != connection_of_.end()) Close(*connections_.Find(current->second));
}

void Service::OnEvicted(SessionId session) {
  Disconnect(session);
  deadlines_.Evict(session);
}

// ZooKeeper's new leader first looks at TTLs after a minute, too.
void Service::OnOutage(const Context& ctx) {
  deadlines_.ExtendAll(ctx.now);
  respite_ = {.upto = ctx.replica.applied(), .until = ctx.now + 2 * options_->reap_every};
}

// The connection is closed first, so that no later request is answered as if it had extended the session.
void Service::ExpireSessions(const Context& ctx) {
  awake_at_ = ctx.now;
  // The end of a session gives its ephemeral znodes up, so it does not wait for a disk [ST-20].
  while (deadlines_.next() <= ctx.now && HasBudget(ctx, SessionId(), 1)) {
    const SessionId session = deadlines_.TakeLapsed(ctx.now, ctx.replica.overload());
    if (!session) continue;
    Disconnect(session);
    ctx.out.probes().Reach(PROBE(kZkSessionExpired));
    CoreEvent& event = ctx.out.Event(CoreEvent::kSessionClosing);
    event.session = session;
    BRAMAH_CHECK(ctx.replica.store()->sessions().Find(session) != nullptr);
    event.reason = ctx.replica.store()->sessions().Find(session)->evicted ? v1::END_BY_OPERATOR : v1::END_NO_KEEPALIVE;
    Propose(ctx, session, Encoded({.kind = Transaction::kEnd}), {});
  }
  overdue_ = deadlines_.next() <= ctx.now;
}

}  // namespace bramah::zk
