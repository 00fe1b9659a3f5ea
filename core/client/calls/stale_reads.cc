#include "core/client/calls/stale_reads.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/api/path.h"
#include "core/base/check.h"
#include "core/client/calls/calls.h"

namespace bramah::client {
namespace {

v1::Code JudgeStaleRead(const v1::Command& asked, size_t pending) {
  const v1::CommandKind kind = asked.kind();
  if (kind != v1::GET_CONTENTS && kind != v1::GET_STAT && kind != v1::READ_DIR) return v1::MALFORMED;
  if (!IsCellPath(asked.path())) return FaultOfPath(asked.path());
  return pending >= kCallsMax ? v1::LIMIT_REACHED : v1::OK;
}

}  // namespace

void StaleReads::Accept(Time now, ConnId conn, CallId call, const v1::Command& asked, Effects& out) {
  const v1::Code refusal = JudgeStaleRead(asked, reads_.size());
  if (refusal != v1::OK) {
    out.Reply(call).set_code(refusal);
    return;
  }
  Read read;
  read.call = call;
  read.command.set_kind(asked.kind());
  read.command.set_path(asked.path());
  read.command.set_with_stat(asked.with_stat());
  if (asked.kind() == v1::READ_DIR) read.command.set_page_bytes(kPageBytes);
  if (reads_.empty()) retry_at_ = now + config_->keepalive_retry;
  Send(++last_id_, read, conn, out);
  reads_.emplace(last_id_, std::move(read));
}

void StaleReads::Send(uint64_t id, Read& read, ConnId conn, Effects& out) const {
  read.inquiry = 0;
  if (!conn) return;
  v1::Request& request = out.Send<v1::Request>(conn);
  request.set_id(id);
  request.set_stale(true);
  request.set_applied_at_least(Seen());
  *request.mutable_command() = read.command;
}

void StaleReads::Resend(Time now, ConnId conn, Effects& out) {
  retry_at_ = now + config_->keepalive_retry;
  for (auto& [id, read] : reads_) Send(id, read, conn, out);
}

bool StaleReads::AnyOverdue(Time now, uint64_t inquiry) {
  if (reads_.empty() || now < retry_at_) return false;
  retry_at_ = now + config_->keepalive_retry;
  for (auto& [id, read] : reads_) read.inquiry = read.inquiry == 0 ? inquiry : read.inquiry;
  return true;
}

void StaleReads::ResendLost(ConnId conn, uint64_t inquiry, const std::set<uint64_t>& waiting, Effects& out) {
  for (auto& [id, read] : reads_) {
    if (read.inquiry != 0 && read.inquiry <= inquiry && !waiting.contains(id)) Send(id, read, conn, out);
  }
}

// An answer that was overtaken by a newer one would go back: it is asked for again.
bool StaleReads::OnReply(ConnId conn, const v1::Reply& reply, Effects& out) {
  BRAMAH_CHECK(IsId(reply.id()));
  const auto at = reads_.find(reply.id());
  if (at == reads_.end()) return true;  // answered since
  if (reply.outcome().code() == v1::UNAVAILABLE || reply.outcome().code() == v1::NOT_MASTER) return false;
  if (reply.applied_index() == 0 || reply.applied_index() < Seen()) return true;
  Saw(reply.applied_index());
  const bool page = at->second.command.kind() == v1::READ_DIR && reply.outcome().code() == v1::OK;
  page ? OnPage(conn, at, reply.outcome(), out) : Answer(at, reply.outcome(), out);
  return true;
}

void StaleReads::OnPage(ConnId conn, Reads::iterator at, const v1::Outcome& page, Effects& out) {
  Read& read = at->second;
  const Listing::Progress progress = read.listing.Take(page, read.command);
  if (progress == Listing::Progress::kWhole) return Answer(at, read.listing.names(), out);
  if (progress == Listing::Progress::kStuck) return Refuse(at, v1::TOO_LARGE, out);
  auto node = reads_.extract(at);
  node.key() = ++last_id_;  // what is answered to the earlier question is ignored from now on
  Send(last_id_, node.mapped(), conn, out);
  reads_.insert(std::move(node));
}

void StaleReads::Answer(Reads::iterator at, const v1::Outcome& answer, Effects& out) {
  BRAMAH_CHECK(at != reads_.end() && seen_ != 0);
  v1::Outcome& outcome = out.Reply(at->second.call);
  outcome = answer;
  outcome.set_applied_index(seen_);
  reads_.erase(at);
}

void StaleReads::Refuse(Reads::iterator at, v1::Code code, Effects& out) {
  out.Reply(at->second.call).set_code(code);
  reads_.erase(at);
}

bool StaleReads::AsksAnotherLog() const {
  const auto differ = [](uint64_t a, uint64_t b) { return a != 0 && b != 0 && a != b; };
  return differ(asked_.cell_id, shown_by_.cell_id) || differ(asked_.incarnation, shown_by_.incarnation);
}

void StaleReads::Saw(uint64_t applied_index) {
  if (applied_index == 0) return;
  if (AsksAnotherLog()) {
    shown_by_ = {};
    seen_ = 0;
  }
  if (asked_.cell_id != 0) shown_by_.cell_id = asked_.cell_id;
  if (asked_.incarnation != 0) shown_by_.incarnation = asked_.incarnation;
  seen_ = std::max(seen_, applied_index);
}

void StaleReads::GiveUp(v1::Code code, Effects& out) {
  for (const auto& [id, read] : reads_) out.Reply(read.call).set_code(code);
  reads_.clear();
}

}  // namespace bramah::client
