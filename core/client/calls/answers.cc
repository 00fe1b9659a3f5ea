// What becomes of calls when their answers come, and the library's own questions about what a handle still holds.
#include <utility>

#include "core/api/command_kinds.h"
#include "core/base/check.h"
#include "core/client/calls/calls.h"

namespace bramah::client {

void Calls::OnOutcome(const Context& context, uint64_t id, const v1::Outcome& outcome, const Freshness& fresh) {
  const auto at = calls_.find(id);
  if (at == calls_.end() || (at->second.stage != Stage::kIssued && at->second.stage != Stage::kQueued)) return;
  const v1::Command& command = at->second.command;
  const bool acquire = command.kind() == v1::ACQUIRE;
  unsent_.erase(id);  // This answers an earlier copy.
  SettleReads(at->second);
  if (outcome.code() == v1::QUEUED) {
    if (!acquire || command.try_only()) return;
    const bool repeated = at->second.stage == Stage::kQueued;
    calls_.SetStage(at->second, Stage::kQueued, /*confirmed=*/true);
    if (repeated) return;
    EndChange(id);
    // The wait is replicated: the call no longer keeps the cell from forgetting later answers.
    seqs_.Answered(command.seq());
    const HandleId handle(command.handle());
    if (Handle* const target = handles_.Find(handle)) target->issued = 0;
    return GoOn(context, handle);
  }
  if (acquire && outcome.code() == v1::OK) {
    return OnGrant(context, at, {Position(outcome.lock_generation()), outcome.permit(), outcome.sequencer()});
  }
  // The cell has forgotten why the wait ended. This client has not given it up, and a removal would be STALE_HANDLE.
  if (at->second.stage == Stage::kQueued && outcome.code() == v1::CANCELLED) {
    v1::Outcome denied;
    denied.set_code(v1::PERMISSION_DENIED);
    return Complete(context, at, denied);
  }
  if (outcome.code() == v1::TOO_MANY_HANDLES && AskAgainWithoutKept(context, at)) return;
  if (ActOf(command.kind()) == v1::READ_DIR && outcome.code() == v1::OK) return OnPage(context, at, outcome, fresh);
  Keep(context, at->second, outcome, fresh);
  Complete(context, at, outcome);
}

// If nothing changed since the first page, all names are as true as the last one, and may be kept like that [D-16].
void Calls::OnPage(const Context& context, PendingMap::iterator at, const v1::Outcome& page, const Freshness& fresh) {
  BRAMAH_CHECK(ActOf(at->second.command.kind()) == v1::READ_DIR);
  Pending& pending = at->second;
  if (!pending.listing.has_value()) pending.listing.emplace();
  const Listing::Progress progress = pending.listing->Take(page, pending.command);
  if (progress == Listing::Progress::kMore) {
    at = AskAnother(at);
    return Transmit(context, at->first, at->second);
  }
  if (progress == Listing::Progress::kStuck) {
    v1::Outcome too_large;
    too_large.set_code(v1::TOO_LARGE);
    return Complete(context, at, too_large);
  }
  if (pending.listing->of_one_moment()) Keep(context, pending, pending.listing->names(), fresh);
  Complete(context, at, pending.listing->names());
}

Calls::PendingMap::iterator Calls::AskAnother(PendingMap::iterator at) {
  ++last_id_;
  Handle* const handle = handles_.Find(HandleId(at->second.command.handle()));
  if (handle != nullptr && handle->issued == at->first) handle->issued = last_id_;
  return calls_.Renumber(at, last_id_);
}

void Calls::OnItem(const Context& context, const v1::SessionItem& item) {
  if (item.kind() == v1::ITEM_EVENTS_LOST) {
    context.out.Event(CoreEvent::kEventsLost).session = context.session;
    SOMETIMES(context.out.probes(), kEventsLost, true);
    return LookAtAll(context);
  }
  if (item.kind() == v1::ITEM_INVALIDATE || item.kind() == v1::ITEM_FLUSH) return Invalidate(context, item);
  if (item.kind() == v1::ITEM_LOCK_REQUESTED) OnLockRequested(context, handles_.NameOf(HandleId(item.handle())));
  if (item.seq() == 0) return watches_.OnItem(context.session, item, context.out);
  OnGrantItem(context, item);
}

// To a release that does not know a call it is no call at all.
void Calls::Complete(const Context& context, PendingMap::iterator at, const v1::Outcome& outcome) {
  BRAMAH_CHECK(at != calls_.end() && at->second.stage != Stage::kBlocked);
  if (outcome.code() == v1::MALFORMED && FeaturesFor(at->second.command) != 0) {
    v1::Outcome unsupported = outcome;
    unsupported.set_code(v1::UNSUPPORTED);
    return Complete(context, at, unsupported);
  }
  Pending& pending = at->second;
  const bool leave = Has(pending.command.kind(), Trait::kLeaves);
  const bool remove = pending.command.kind() == v1::DELETE || pending.may_delete;
  const Position instance = pending.instance;
  if (leave && outcome.code() == v1::LIMIT_REACHED) return;  // sent again like a lost one
  const HandleId id(pending.command.handle());
  if (pending.may_delete) handles_.RevokeAll(instance);  // also the handles that were opened since
  Settle(context, pending, outcome);
  Answer(context, pending, leave ? v1::OK : outcome.code(), leave ? nullptr : &outcome);
  if (Handle* const handle = handles_.Find(id); handle != nullptr && handle->issued == at->first) handle->issued = 0;
  if (pending.command.kind() == v1::BATCH) {
    SettleBatch(context, at->first, pending, outcome);
    const std::vector<HandleId> handles = HandlesOfParts(pending.command);
    Erase(at);
    for (const HandleId handle : handles) Advance(context, handle);
    return GoOn(context, HandleId());
  }
  if (pending.look) SettleDoubt(context, id, outcome);
  SettleWatch(context, pending, outcome);
  const uint64_t call = at->first;
  const std::vector<HandleId> delayed = std::move(pending.delayed);
  Erase(at);
  if (leave) LookAfterGivenUp(context, call, delayed);
  if (remove) SettleGrants(context, instance);
  GoOn(context, id);
}

void Calls::SettleWatch(const Context& context, const Pending& pending, const v1::Outcome& outcome) {
  const HandleId id(pending.command.handle());
  const bool ok = outcome.code() == v1::OK;
  Handle* const handle = handles_.Find(id);
  if (pending.look && handle != nullptr && ChangesNode(handle->issued)) {
    handle->look_again = true;  // else the application would be told of what it does itself [D-23]
  } else if (pending.look) {
    if (ok || outcome.code() == v1::STALE_HANDLE) watches_.OnLook(context.session, id, outcome, context.out);
    if (outcome.code() == v1::PERMISSION_DENIED) watches_.Denied(context.session, id, context.out);
  } else if (pending.command.kind() == v1::OPEN && ok) {
    if (watches_.Opened(context.session, id, outcome, context.out)) Look(context, id);
  } else if (pending.command.kind() == v1::OPEN) {
    watches_.Remove(id);
  } else if (Has(pending.command.kind(), Trait::kWritesNode) || pending.command.kind() == v1::DELETE) {
    if (ok && Has(pending.command.kind(), Trait::kWritesNode)) {
      watches_.Wrote(context.session, id, outcome.content_generation(), context.out);
    }
    if (ok && pending.command.kind() == v1::DELETE) watches_.Deleted(id);
    if (handle != nullptr && std::exchange(handle->look_again, false)) Look(context, id);
  }
}

bool Calls::ChangesNode(uint64_t id) const {
  const auto at = calls_.all().find(id);
  if (at == calls_.all().end()) return false;
  const v1::CommandKind kind = at->second.command.kind();
  return Has(kind, Trait::kWritesNode) || kind == v1::DELETE || kind == v1::BATCH;
}

bool Calls::IsLook(uint64_t id) const {
  const auto at = calls_.all().find(id);
  return at != calls_.all().end() && at->second.look;
}

void Calls::LookAtAll(const Context& context) {
  GiveBackKeptLocks(context);
  for (const HandleId handle : watches_.Suspect()) Look(context, handle);
  for (const HandleId handle : handles_.doubted()) Look(context, handle);
}

// Beside the handle's queue: it is a read, and nobody waits for it. One question at a time is enough, but it must be asked after
// whatever made it necessary.
void Calls::Look(const Context& context, HandleId handle) {
  if (const uint64_t earlier = calls_.FindOn(handle, [](const Pending& pending) { return pending.look; }))
    Erase(calls_.find(earlier));
  const auto look = AddOwn(v1::GET_STAT, handle);
  calls_.SetLook(look->second);
  calls_.SetStage(look->second, Stage::kIssued);
  if (const Handle* const target = handles_.Find(handle)) calls_.SetInstance(look, target->instance);
  Transmit(context, look->first, look->second);
}

// A call of the handle no longer stands in the way of others.
void Calls::GoOn(const Context& context, HandleId id) {
  if (starved_ && !seqs_.full()) return Resume(context);
  Advance(context, id);
}

// What the answer means for the handle.
void Calls::Settle(const Context& context, const Pending& pending, const v1::Outcome& outcome) {
  const HandleId id(pending.command.handle());
  Handle* const handle = handles_.Find(id);
  if (handle == nullptr) return;
  const bool ok = outcome.code() == v1::OK;
  switch (pending.command.kind()) {
    case v1::OPEN:
      if (!ok) return handles_.Erase(id);
      handles_.Opened(id, Position(outcome.instance()));
      owns_ = owns_ || (outcome.created() && outcome.owner() != 0);
      handle->check_digits = outcome.check_digits();
      if (pending.command.mode() != v1::FREE && outcome.lock_generation() != 0) {
        KeepLockOfOpen(context, pending, outcome, *handle);
      }
      break;
    case v1::DELETE:
      if (ok) Removed(*handle);
      break;
    case v1::RELEASE:
      // Refused without being executed: the lock is still held, though no longer believed, and may be released again.
      if (outcome.code() == v1::LIMIT_REACHED) handle->hold = RequestSeq(pending.command.acquire_seq());
      break;
    default:
      break;
  }
}

void Calls::Removed(Handle& handle) {
  handle.hold = RequestSeq();
  handle.lock_kept = false;
  handle.deleted = true;
  handles_.RevokeAll(handle.instance);
}

}  // namespace bramah::client
