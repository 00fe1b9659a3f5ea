// What becomes of Acquires: grants, and what may end a hold without a Release - Deletes of the node, by whomever.
#include <vector>

#include "core/base/check.h"
#include "core/client/calls/calls.h"

namespace bramah::client {

void Calls::OnGrantItem(const Context& context, const v1::SessionItem& item) {
  const auto is_meant = [&item](const Pending& pending) {
    return pending.command.kind() == v1::ACQUIRE && pending.command.seq() == item.seq() && pending.stage != Stage::kGranted;
  };
  const auto at = calls_.find(calls_.FindOn(handles_.NameOf(HandleId(item.handle())), is_meant));
  if (at == calls_.end()) return;  // given up since, or told by a Reply
  if (item.kind() == v1::ITEM_LOCK_GRANTED) {
    return OnGrant(context, at, {Position(item.generation()), item.permit(), item.sequencer()});
  }
  v1::Outcome outcome;
  outcome.set_code(item.denied() ? v1::PERMISSION_DENIED : v1::STALE_HANDLE);
  if (item.kind() == v1::ITEM_HANDLE_INVALID) Complete(context, at, outcome);
}

// The lock is held in the cell, or was before the node went away. Only an active session may believe it, and only if no Delete of
// the node is on its way; else it is told later.
void Calls::OnGrant(const Context& context, PendingMap::iterator at, const Grant& grant) {
  BRAMAH_CHECK(at->second.command.kind() == v1::ACQUIRE && at->second.stage != Stage::kBlocked);
  Pending& pending = at->second;
  const HandleId id(pending.command.handle());
  if (context.state != SessionState::kActive || Deletes(id)) {
    calls_.SetStage(pending, Stage::kGranted);
    unsent_.erase(at->first);
    EndChange(at->first);
    pending.grant = grant;
    return;
  }
  Handle* const handle = handles_.Find(id);
  // A second Acquire of the same handle and mode changes nothing: the hold keeps the seq of the first [D-37]. The grant to the
  // first may arrive after the response to the second.
  const RequestSeq seq(pending.command.seq());
  if (handle != nullptr && (!handle->hold || seq < handle->hold)) handle->hold = seq;
  if (handle != nullptr && (handle->deleted || handle->revoked)) {
    v1::Outcome gone;
    gone.set_code(handle->deleted ? v1::STALE_HANDLE : v1::CANCELLED);
    Complete(context, at, gone);
    return GiveBack(context, id);
  }
  if (handle != nullptr) {
    handle->granted = grant;
    handle->granted_mode = pending.command.mode();
    const v1::LockMode mode = pending.command.mode();
    beliefs_.Start(context.session, {handle->path, id, mode, grant.generation, handle->hold, grant.permit}, context.out);
  }
  v1::Outcome outcome;
  outcome.set_code(v1::OK);
  outcome.set_lock_generation(grant.generation.value());
  outcome.set_permit(grant.permit);
  outcome.set_lock_mode(pending.command.mode());
  outcome.set_sequencer(grant.sequencer);
  Complete(context, at, outcome);
}

// The application does not know that the handle holds; should the node stay, nobody else would get the lock.
void Calls::GiveBack(const Context& context, HandleId id) {
  AddOwn(v1::RELEASE, id);
  Advance(context, id);
}

bool Calls::Deletes(HandleId id) {
  const Handle* const handle = handles_.Find(id);
  const auto deletes = [](const Pending& call) { return call.stage == Stage::kIssued && call.command.kind() == v1::DELETE; };
  const auto gave_up_delete = [](const Pending& call) { return call.may_delete; };
  if (handle != nullptr && !handle->revoked && calls_.FindOn(handle->instance, gave_up_delete) != 0) return true;
  return handle != nullptr && (calls_.FindOn(id, deletes) != 0 || calls_.FindOn(handle->instance, deletes) != 0);
}

// Also those of other handles on the node: they would lose it without being told.
void Calls::EndBeliefsOf(const Context& context, HandleId id) {
  const Handle* const handle = handles_.Find(id);
  beliefs_.End(context.session, id, context.out);
  if (handle == nullptr) return;
  for (const HandleId other : handles_.OfNode(handle->instance)) beliefs_.End(context.session, other, context.out);
}

// A Delete of the node was answered, or given up: what was granted meanwhile is held, or gone with it, or nobody knows.
void Calls::SettleGrants(const Context& context, Position instance) {
  if (calls_.count(Stage::kGranted) == 0) return;
  std::vector<uint64_t> granted;
  for (const auto& [call, pending] : calls_) {
    if (pending.stage == Stage::kGranted && pending.instance == instance) granted.push_back(call);
  }
  for (const uint64_t call : granted) {
    const auto at = calls_.find(call);
    if (at != calls_.end()) OnGrant(context, at, at->second.grant);
  }
}

// Somebody deletes the node whose lock is held here. Even if that fails in the end, nothing is believed of the handle any more:
// the master goes on as soon as it hears that this was read.
void Calls::Revoke(const Context& context, uint64_t hold) {
  for (const HandleId id : handles_.OfHold(hold)) Revoke(context, id, *handles_.Find(id));
}

void Calls::Revoke(const Context& context, HandleId id, Handle& handle) {
  handle.revoked = true;
  beliefs_.End(context.session, id, context.out);
}

// ---- after a lapse

// An Acquire that was sent may have been granted before the lapse, and its answer been lost.
void Calls::DoubtHolds() {
  handles_.Upset();
  for (auto& [id, handle] : handles_) {
    if (handle->open && !handle->poisoned && handle->hold) handles_.Doubt(id);
  }
  for (const auto& [call, pending] : calls_) {
    Handle* const handle = handles_.Find(HandleId(pending.command.handle()));
    const bool acquires = pending.command.kind() == v1::ACQUIRE && pending.stage != Stage::kBlocked;
    if (acquires && handle != nullptr && handle->open) handles_.Doubt(HandleId(pending.command.handle()));
  }
}

// What holds at the present master cannot be deleted without its holder being told.
void Calls::SettleDoubt(const Context& context, HandleId id, const v1::Outcome& look) {
  Handle* const handle = handles_.Find(id);
  if (handle == nullptr || !handles_.EndDoubt(id)) return;
  if (look.code() != v1::STALE_HANDLE && look.code() != v1::BAD_HANDLE) return;
  SOMETIMES(context.out.probes(), kHoldLostInLapse, true);
  Revoke(context, id, *handle);
}

}  // namespace bramah::client
