// When an issued call goes to the master: as the window has room, and again only if it was lost [D-129].
#include <algorithm>
#include <utility>

#include "core/api/command_kinds.h"
#include "core/client/calls/calls.h"
#include "core/client/calls/handle_ids.h"

namespace bramah::client {
namespace {

uint64_t BulkOf(const v1::Command& command) {
  return command.kind() == v1::BATCH ? command.ByteSizeLong() : command.contents().size() + command.path().size();
}

}  // namespace

// Requests keep their order, except for those on which the session's locks depend.
void Calls::Transmit(const Context& context, uint64_t id, Pending& pending) {
  if (pending.confirmed) calls_.SetStage(pending, pending.stage, /*confirmed=*/false);
  if (!context.conn) return;
  const bool has_room = unsent_.empty() && (window_.open() || window_.IsNegligible(BulkOf(pending.command)));
  if (has_room || pending.look || pending.stage == Stage::kQueued || Has(pending.command.kind(), Trait::kGivesUp)) {
    return Send(context, id, pending);
  }
  unsent_.insert(id);
  context.out.probes().Reach(PROBE(kRequestAwaitsWindow));
}

void Calls::SendWaiting(const Context& context) {
  while (!unsent_.empty() && window_.open()) {
    const uint64_t id = unsent_.extract(unsent_.begin()).value();
    Send(context, id, calls_.find(id)->second);
  }
}

void Calls::Send(const Context& context, uint64_t id, Pending& pending) {
  SOMETIMES(context.out.probes(), kClientResent, pending.sent);
  if (!std::exchange(pending.sent, true)) pending.cache_generation = cache_.generation();
  pending.flight.sent_at = context.now;
  pending.flight.inquiries = context.inquiries;
  retry_at_ = std::min(retry_at_, context.now + config_->keepalive_retry);
  if (const uint64_t bytes = BulkOf(pending.command); !window_.IsNegligible(bytes)) {
    window_.Sent(bytes);
    pending.flight.bytes += bytes;
    pending.flight.limited = window_.half_full();
  }
  v1::Request& request = context.out.Send<v1::Request>(context.conn);
  request.set_epoch(context.epoch.value());
  request.set_id(id);
  v1::Command& command = *request.mutable_command();
  command.MergeFrom(pending.command);
  if (const Handle* const handle = handles_.Find(HandleId(command.handle()))) command.set_check_digits(handle->check_digits);
  command.set_handle(AtMaster(HandleId(command.handle())).value());
  command.set_session(context.session.value());
  ForEachPart(command, [&](v1::Command& part) {
    part.set_session(context.session.value());
    part.set_handle(AtMaster(HandleId(part.handle())).value());
  });
  if (command.seq() != 0) command.set_first_outstanding(seqs_.first_outstanding());
}

void Calls::OnAnswered(Time now, uint64_t id, bool crowded) {
  if (window_.in_flight() == 0) return;
  CallTable::Flight& flight = calls_.find(id)->second.flight;
  const bool late = crowded || now - flight.sent_at > config_->stall / 4;
  window_.Acknowledged(std::exchange(flight.bytes, 0), flight.limited, late);
}

// The new stream may be slower than the former one.
void Calls::Resend(const Context& context) {
  window_ = ByteWindow(config_->window_bytes);
  unsent_.clear();
  for (auto& [id, pending] : calls_) {
    pending.flight = {};
    if (pending.stage == Stage::kIssued || pending.stage == Stage::kQueued) Transmit(context, id, pending);
  }
}

bool Calls::AnyOverdue(Time now) {
  if (now < retry_at_) return false;
  retry_at_ = kNever;
  transfers_much_ = window_.in_flight() >= config_->window_bytes / 256;
  for (const auto& [id, pending] : calls_) {
    if (!pending.unanswered() || unsent_.contains(id)) continue;
    transfers_much_ = transfers_much_ || MayHaveLongResponse(pending.command.kind());
    retry_at_ = std::min(retry_at_, pending.flight.sent_at + config_->keepalive_retry);
  }
  if (now < retry_at_) return false;
  retry_at_ = now + config_->keepalive_retry;
  return true;
}

void Calls::ResendLost(const Context& context, uint64_t inquiry, const std::set<uint64_t>& waiting) {
  for (auto& [id, pending] : calls_) {
    if (!pending.unanswered() || pending.flight.inquiries >= inquiry || waiting.contains(id) || unsent_.contains(id)) continue;
    window_.Forget(std::exchange(pending.flight.bytes, 0));
    Transmit(context, id, pending);
  }
}

}  // namespace bramah::client
