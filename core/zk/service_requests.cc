// The requests of a session, in their order, and what follows when their entries are applied.
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/zk/reads.h"
#include "core/zk/responses.h"
#include "core/zk/service.h"
#include "core/zk/store/acl.h"

namespace bramah::zk {
namespace {

constexpr Duration kRateDelayMin = kMillisecond;
constexpr uint64_t kEventCostBytes = 256;  // finding its watchers, and each of them, counts so much of a turn

// Returns the position of the last part [D-104].
Position ProposeInParts(const Context& ctx, SessionId session, int32_t xid, std::string_view transaction, size_t part_bytes) {
  ctx.out.probes().Reach(PROBE(kZkWriteInParts));
  Position position;
  for (size_t at = 0; at < transaction.size(); at += part_bytes) {
    Transaction part{.kind = Transaction::kPart, .part = transaction.substr(at, part_bytes)};
    if (at == 0) part.place |= Transaction::kFirstPart;
    if (at + part_bytes >= transaction.size()) part.place |= Transaction::kLastPart;
    position = ctx.replica.Propose(session, xid, Encoded(part));
  }
  return position;
}

WriteRules WriteRulesOf(const Replica& replica, const Options& options) {
  BRAMAH_CHECK(replica.store() != nullptr);
  return {.ttl = options.allows_ttl,
          .tree = &replica.store()->tree(),
          .room = replica.RoomToGrow(/*for_lock=*/false),
          .lock_room = replica.RoomToGrow(/*for_lock=*/true)};
}

}  // namespace

void Service::Serve(const Context& ctx, Connection& connection) {
  while (connection.stage == Stage::kHandshake || connection.stage == Stage::kOpen) {
    const std::optional<std::string_view> frame = connection.stream.Peek();
    if (connection.stream.malformed() && connection.proposals == 0) {
      return Drop(ctx, connection,
                  connection.stage == Stage::kOpen
                      ? absl::StrCat("it sent a request of more than ", connection.stream.request_bytes_max(),
                                     " bytes; store less in a znode, split large multis, or raise --zookeeper-request-max")
                      : "it is not a ZooKeeper client, or uses TLS on a plaintext port; check its port and TLS settings");
    }
    SOMETIMES(ctx.out.probes(), kZkWindowFull, frame.has_value() && connection.stream.full());
    if (!frame.has_value() || connection.stream.full()) break;
    const uint64_t before = connection.stream.bytes();
    const bool taken = connection.stage == Stage::kHandshake
                           ? TakeHandshake(ctx, connection, *frame)
                           : AwaitRate(ctx, connection, *frame) && TakeRequest(ctx, connection, *frame);
    if (!taken) break;
    connection.stream.Pop();
    connection.paid_at = kNever;
    connection.active_at = ctx.now;
    const uint64_t written = connection.stream.bytes() - before;
    produced_ += written;
    ctx.replica.ChargeResponse(connection.origin.principal, written);
  }
  Charge(ctx, connection);
}

// What keeps or ends a session is free, as on the other port.
bool Service::AwaitRate(const Context& ctx, Connection& connection, std::string_view frame) {
  JuteReader header(frame);
  header.Int();
  const auto op = static_cast<OpCode>(header.Int());
  if (op == OpCode::kPing || op == OpCode::kCloseSession) return true;
  if (connection.paid_at == kNever)
    connection.paid_at = ctx.replica.ChargeRequest(connection.origin.principal, connection.stream.arrived_at());
  if (connection.paid_at <= ctx.now) return true;
  delayed_.insert({(connection.paid_at / kRateDelayMin + 1) * kRateDelayMin, connection.id});
  return false;
}

bool Service::TakeRequest(const Context& ctx, Connection& connection, std::string_view frame) {
  BRAMAH_CHECK(connection.stage == Stage::kOpen && connection.session);
  JuteReader in(frame);
  WriteRequest request;
  request.xid = in.Int();
  request.op = static_cast<OpCode>(in.Int());
  const bool writes = in.ok() && IsWrite(request.op);
  if (writes && !AwaitRoom(ctx, connection, frame.size())) return false;
  const std::string_view transaction =
      writes ? encoder_.Encode(request, in, connection.identities, date_ms_, WriteRulesOf(ctx.replica, *options_)) : "";
  if (!transaction.empty()) {
    if (request.op == OpCode::kCloseSession) connection.stage = Stage::kLogging;
    Propose(ctx, connection.session, transaction, {.connection = connection.id, .request = std::move(request)});
    return true;
  }
  if (connection.proposals > 0 || !AwaitProof(ctx, connection, frame)) return false;
  if (!MayRespond()) {
    Wake(connection);
    return false;
  }
  JuteWriter out = connection.stream.writer();
  BRAMAH_CHECK(ctx.replica.store() != nullptr);
  const ReadScope scope{*options_,        *ctx.replica.store(), ctx.replica.applied(), watches_,
                        ctx.out.probes(), connection.id,        connection.session,    connection.identities};
  // A larger read could hold up the master for too long. But the C client restores all its watches at once, and ignores an error.
  const bool restores = request.op == OpCode::kSetWatches || request.op == OpCode::kSetWatches2;
  if (!in.ok()) {
    Drop(ctx, connection, "it sent a request without a header; check the client");
  } else if (writes || (frame.size() > kRequestBytesDefault && !restores)) {
    Respond(request.xid, scope.zxid, out, [] { return Error::kMarshallingError; });
  } else if (request.op == OpCode::kSasl) {
    RespondToSasl(ctx, connection, request.xid);
  } else if (!RespondToRead(scope, request.xid, request.op, in, out)) {
    Drop(ctx, connection,
         request.op == OpCode::kAuth ? "its authentication failed; use the scheme 'digest', with at most 30 users"
                                     : "it sent an unknown opcode; use only the operations of ZooKeeper 3.8");
  }
  return true;
}

// Without a step from the driver, that replica has no SASL. ZooKeeper then responds with a null token, and its clients give up.
void Service::RespondToSasl(const Context& ctx, Connection& connection, int32_t xid) {
  v1::SaslStep step;
  if (connection.sasl.empty()) {
    drop_log_.Write(ctx, connection.origin.address,
                    "asked for SASL, which its replica does not offer; set up SASL on every replica, or remove the client's JAAS "
                    "section");
  } else {
    step = std::move(connection.sasl.front());
    connection.sasl.erase(connection.sasl.begin());
  }
  const bool fails =
      step.failed() || (!step.identity().empty() && !LogIn(Scheme::kSasl, step.identity(), *options_, connection.identities));
  JuteWriter out = connection.stream.writer();
  const size_t frame = out.BeginFrame();
  out.Int(xid);
  out.Long(0);  // as ZooKeeper's
  out.Int(static_cast<int32_t>(fails ? Error::kAuthFailed : Error::kOk));
  step.has_token() && !fails ? out.Text(step.token()) : out.Null();
  out.EndFrame(frame);
  if (!fails) return;
  if (!step.failed()) return Drop(ctx, connection, "it has too many identities; authenticate as at most 30 users");
  ++dropped_;  // its replica has logged the cause
  Close(connection);
}

bool Service::HasBudget(const Context& ctx, SessionId share, uint64_t bytes) const {
  return started_ && untold_.empty() && ctx.replica.MayPropose() && ctx.replica.HasRoom(share, bytes);
}

bool Service::MayPropose(const Context& ctx, SessionId share, uint64_t bytes) const {
  return HasBudget(ctx, share, bytes) && !ctx.replica.WaitsForDisk(bytes);
}

// A connection with writes in flight is woken by its next response.
bool Service::AwaitRoom(const Context& ctx, Connection& connection, uint64_t bytes) {
  if (MayPropose(ctx, connection.session, bytes)) return true;
  if (connection.proposals == 0 && !std::exchange(connection.stalled, true)) stalled_.push_back(connection.id);
  return false;
}

bool Service::AwaitProof(const Context& ctx, Connection& connection, std::string_view frame) {
  if (ctx.replica.HasLease() || connection.stream.popped() + sizeof(int32_t) + frame.size() <= connection.proven) return true;
  if (!std::exchange(connection.proving, true)) proofs_.push_back({0, connection.id, connection.stream.received()});
  return false;
}

Position Service::Propose(const Context& ctx, SessionId session, std::string_view transaction, Proposal proposal) {
  BRAMAH_CHECK(started_ && ctx.replica.MayPropose());
  proposal.session = session;
  proposal.bytes = transaction.size();
  if (transaction.size() <= options_->entry_bytes_max) {
    proposal.position = ctx.replica.Propose(session, proposal.request.xid, transaction);
  } else {
    proposal.position = ProposeInParts(ctx, session, proposal.request.xid, transaction, options_->entry_bytes_max / 8 + 1);
  }
  ctx.replica.BeginWrite(proposal.share(), proposal.bytes);
  if (Connection* const connection = Find(proposal.connection)) ++connection->proposals;
  return proposals_.emplace_back(std::move(proposal)).position;
}

void Service::OnApplied(const Context& ctx, const Result& result) {
  // Until it has started, entries are those of earlier masters.
  if (proposals_.empty() || proposals_.front().position != ctx.replica.applied()) return;
  Proposal proposal = std::move(proposals_.front());
  proposals_.pop_front();
  ctx.replica.EndWrite(proposal.share(), proposal.bytes);
  if (proposal.handshake && result.error == Error::kOk)
    BeginTimeout(ctx, proposal.session ? proposal.session : SessionId(proposal.position.value()));
  deadlines_.End(result.ended);
  if (untold_.empty()) untold_since_ = ctx.now;
  SOMETIMES(ctx.out.probes(), kZkContainerRemoved, !proposal.session && !result.changes.empty());
  size_t told = 0;
  if (!untold_.empty() || !Tell(ctx, proposal, result, told)) untold_.push_back({std::move(proposal), result, told});
}

// No request is served meanwhile, so a handshake can have waited for all that time [L13].
void Service::TellUntold(const Context& ctx) {
  SOMETIMES(ctx.out.probes(), kZkEventsDeferred, !untold_.empty());
  if (untold_.empty()) return;
  for (; !untold_.empty(); untold_.pop_front()) {
    Untold& next = untold_.front();
    if (!Tell(ctx, next.proposal, next.result, next.told)) return;
  }
  ctx.replica.overload().Report(admission::Scope::kZooKeeper, ctx.now, ctx.now - untold_since_);
}

bool Service::Tell(const Context& ctx, const Proposal& proposal, const Result& result, size_t& told) {
  // A session is told nothing of its own end.
  if (const auto ended = connection_of_.find(result.ended); ended != connection_of_.end()) watches_.RemoveAll(ended->second);
  for (; told < result.changes.size() && watches_.size() > 0; ++told) {
    if (produced_ >= options_->turn_bytes) return false;
    Notify(ctx, result.changes[told]);
  }
  if (Connection* const connection = Find(proposal.connection)) {
    BRAMAH_CHECK(connection->proposals > 0);
    --connection->proposals;
    connection->active_at = ctx.now;
    connection->sessionless = static_cast<bool>(result.ended);
    JuteWriter out = connection->stream.writer();
    proposal.handshake ? FinishHandshake(ctx, *connection, result.error)
                       : RespondToWrite(proposal.request, proposal.position, result, out);
    Wake(*connection);
  }
  Disconnect(result.ended);
  return true;
}

// A watch can be set without a permission, so each event needs one.
void Service::Notify(const Context& ctx, const Change& change) {
  produced_ += kEventCostBytes;
  for (const ConnectionId watcher : watches_.Fire(change)) {
    produced_ += kEventCostBytes + change.path.size();
    Connection* const connection = Find(watcher);
    if (connection == nullptr || !Permits(change.acl.view(), kMayRead, connection->identities)) continue;
    JuteWriter out = connection->stream.writer();
    WriteEvent(change.kind, change.path, out);
    Charge(ctx, *connection);
  }
}

}  // namespace bramah::zk
