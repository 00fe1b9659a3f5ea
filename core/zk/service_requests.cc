// The requests of a session, in their order, and what follows when their entries are applied.
#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/zk/reads.h"
#include "core/zk/responses.h"
#include "core/zk/service.h"
#include "core/zk/store/acl.h"

namespace bramah::zk {
namespace {

constexpr size_t kRateUnitBytes = 4 << 10;
constexpr Duration kRateBurst = kSecond;  // what nobody asked for is saved up so long
constexpr Duration kRateDelayMin = kMillisecond;
constexpr uint64_t kEventCostBytes = 256;  // finding its watchers, and each of them, counts so much of a turn

}  // namespace

void Service::Serve(const Context& ctx, Connection& connection) {
  const Duration cost = options_->rate == 0 ? 0 : kSecond / options_->rate;
  Time& paid_until = paid_until_.try_emplace(connection.origin.principal, INT64_MIN).first->second;
  paid_until = std::max(paid_until, ctx.now - kRateBurst);
  while (connection.stage == Stage::kHandshake || connection.stage == Stage::kOpen) {
    const std::optional<std::string_view> frame = connection.stream.Peek();
    if (connection.stream.malformed() && connection.proposals == 0) {
      return Drop(ctx, connection,
                  connection.stage == Stage::kOpen
                      ? "it sent a request of 1 MiB or more; store less in a znode, and split large multis"
                      : "it is not a ZooKeeper client, or uses TLS on a plaintext port; check its port and TLS settings");
    }
    SOMETIMES(ctx.out.probes(), kZkWindowFull, frame.has_value() && connection.stream.full());
    if (!frame.has_value() || connection.stream.full()) break;
    if (paid_until > ctx.now) {
      delayed_.insert({(paid_until / kRateDelayMin + 1) * kRateDelayMin, connection.id});
      break;
    }
    const uint64_t before = connection.stream.bytes();
    const bool handshake = connection.stage == Stage::kHandshake;
    if (!(handshake ? TakeHandshake(ctx, connection, *frame) : TakeRequest(ctx, connection, *frame))) break;
    connection.stream.Pop();
    const uint64_t written = connection.stream.bytes() - before;
    produced_ += written;
    paid_until += cost * static_cast<Duration>(1 + written / kRateUnitBytes);
  }
  Charge(ctx, connection);
}

bool Service::TakeRequest(const Context& ctx, Connection& connection, std::string_view frame) {
  BRAMAH_CHECK(connection.stage == Stage::kOpen && connection.session);
  JuteReader in(frame);
  WriteRequest request;
  request.xid = in.Int();
  request.op = static_cast<OpCode>(in.Int());
  const bool writes = in.ok() && IsWrite(request.op);
  if (writes && !AwaitRoom(ctx, connection)) return false;
  const std::string_view transaction = writes ? encoder_.Encode(request, in, connection.identities, date_ms_) : "";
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
  if (!in.ok()) {
    Drop(ctx, connection, "it sent a request without a header; check the client");
  } else if (writes) {
    Respond(request.xid, scope.zxid, out, [] { return Error::kMarshallingError; });
  } else if (!RespondToRead(scope, request.xid, request.op, in, out)) {
    Drop(ctx, connection,
         request.op == OpCode::kAuth ? "its authentication failed; use the scheme 'digest', with at most 30 users"
                                     : "it sent an unknown opcode; use only the operations of ZooKeeper 3.8");
  }
  return true;
}

bool Service::MayPropose(const Context& ctx) const {
  return started_ && untold_.empty() && ctx.replica.MayPropose() && proposals_.size() < options_->proposals_max &&
         proposal_bytes_ < options_->proposal_bytes_max;
}

// A connection that has used up its own share is woken by its next response.
bool Service::AwaitRoom(const Context& ctx, Connection& connection) {
  if (4 * connection.proposals >= options_->proposals_max || 4 * connection.proposal_bytes >= options_->proposal_bytes_max)
    return false;
  if (MayPropose(ctx)) return true;
  if (!std::exchange(connection.stalled, true)) stalled_.push_back(connection.id);
  return false;
}

bool Service::AwaitProof(const Context& ctx, Connection& connection, std::string_view frame) {
  if (ctx.replica.HasLease() || connection.stream.popped() + sizeof(int32_t) + frame.size() <= connection.proven) return true;
  if (!std::exchange(connection.proving, true)) proofs_.push_back({0, connection.id, connection.stream.received()});
  return false;
}

Position Service::Propose(const Context& ctx, SessionId session, std::string_view transaction, Proposal proposal) {
  BRAMAH_CHECK(MayPropose(ctx));
  proposal.position = ctx.replica.Propose(session, proposal.request.xid, transaction);
  proposal.session = session;
  proposal.bytes = transaction.size();
  proposal_bytes_ += proposal.bytes;
  if (Connection* const connection = Find(proposal.connection)) {
    ++connection->proposals;
    connection->proposal_bytes += proposal.bytes;
  }
  return proposals_.emplace_back(std::move(proposal)).position;
}

void Service::OnApplied(const Context& ctx, const Result& result) {
  // Until it has started, entries are those of earlier masters.
  if (proposals_.empty() || proposals_.front().position != ctx.replica.applied()) return;
  Proposal proposal = std::move(proposals_.front());
  proposals_.pop_front();
  BRAMAH_CHECK(proposal_bytes_ >= proposal.bytes);
  proposal_bytes_ -= proposal.bytes;
  if (proposal.handshake && result.error == Error::kOk)
    BeginTimeout(ctx, proposal.session ? proposal.session : SessionId(proposal.position.value()));
  deadlines_.End(result.ended);
  SOMETIMES(ctx.out.probes(), kZkContainerRemoved, !proposal.session && !result.changes.empty());
  size_t told = 0;
  if (!untold_.empty() || !Tell(ctx, proposal, result, told)) untold_.push_back({std::move(proposal), result, told});
}

void Service::TellUntold(const Context& ctx) {
  SOMETIMES(ctx.out.probes(), kZkEventsDeferred, !untold_.empty());
  for (; !untold_.empty(); untold_.pop_front()) {
    Untold& next = untold_.front();
    if (!Tell(ctx, next.proposal, next.result, next.told)) return;
  }
}

bool Service::Tell(const Context& ctx, const Proposal& proposal, const Result& result, size_t& told) {
  // A session is told nothing of its own end.
  if (const auto ended = connection_of_.find(result.ended); ended != connection_of_.end()) watches_.RemoveAll(ended->second);
  for (; told < result.changes.size() && watches_.size() > 0; ++told) {
    if (produced_ >= options_->turn_bytes) return false;
    Notify(ctx, result.changes[told]);
  }
  if (Connection* const connection = Find(proposal.connection)) {
    BRAMAH_CHECK(connection->proposals > 0 && connection->proposal_bytes >= proposal.bytes);
    --connection->proposals;
    connection->proposal_bytes -= proposal.bytes;
    JuteWriter out = connection->stream.writer();
    proposal.handshake ? FinishHandshake(ctx, *connection, result.error)
                       : RespondToWrite(proposal.request, proposal.position, result, out);
    Wake(*connection);
  }
  Disconnect(result.ended);
  return true;
}

// A persistent watch is set without a permission, so each of its events needs one. A one-shot watch tells no more than `exists`.
void Service::Notify(const Context& ctx, const Change& change) {
  produced_ += kEventCostBytes;
  for (const Watches::Hit& hit : watches_.Fire(change)) {
    produced_ += kEventCostBytes + change.path.size();
    Connection* const connection = Find(hit.connection);
    if (connection == nullptr || !(hit.once || Permits(change.acl.view(), kMayRead, connection->identities))) continue;
    JuteWriter out = connection->stream.writer();
    WriteEvent(change.kind, change.path, out);
    Charge(ctx, *connection);
  }
}

}  // namespace bramah::zk
