// What calls have to do with the cache: which are answered from it, which answers go into it.
#include <algorithm>

#include "core/api/command_kinds.h"
#include "core/client/calls/calls.h"

namespace bramah::client {

bool Calls::MayUseCache(const Context& context) {
  cache_used_at_ = context.now;
  return context.caches;
}

bool Calls::KnownAbsent(const Context& context, const v1::Command& open) {
  if (context.state != SessionState::kActive || MayCreate(open)) return false;
  return cache_.Absent(open.path(), open) && MayUseCache(context);
}

// Through a handle only if it has read before: then it may. A handle with a sequencer must ask, for the lock may be lost [D-42].
const v1::Outcome* Calls::FindCached(const CacheQuery& read) const {
  if (IsReadByPath(read.kind)) return cache_.FindByPath(read);
  const Handle* const handle = handles_.Find(read.handle);
  if (handle == nullptr || !handle->reads || !handle->sequencer.empty()) return nullptr;
  return cache_.Find(CacheId(handle->instance), read);
}

const v1::Outcome* Calls::FromCache(const Context& context, const v1::Command& command) {
  const v1::Outcome* const known = config_->cache ? FindCached(QueryOf(command)) : nullptr;
  SOMETIMES(context.out.probes(), kPathCacheHit, known != nullptr && context.caches && IsReadByPath(command.kind()));
  return known != nullptr && MayUseCache(context) ? known : nullptr;
}

// An Acquire that is queued at the master delays no read. A Close that was answered in jeopardy still has its seq.
const v1::Outcome* Calls::PeekCache(const CacheQuery& read, size_t changes) const {
  if (changes != calls_.count(Stage::kQueued) || !seqs_.all_answered()) return nullptr;
  if (read.handle && (handles_.Judge(read.handle) != v1::OK || handles_.Find(read.handle)->issued != 0)) return nullptr;
  return FindCached(read);
}

// The copy goes before the change is sent, lest it be read after the change has been made [D-14].
void Calls::DropOwn(const Pending& pending) {
  if (!Has(pending.command.kind(), Trait::kDropsOwn) || !pending.instance) return;
  cache_.Drop({CacheId(pending.instance), kCacheNode});
}

// A change of the node is over, or waits in a queue: what was read of it before may be what it was before.
void Calls::SettleReads(const Pending& change) {
  if (!config_->cache || !Has(change.command.kind(), Trait::kDropsOwn) || !change.instance) return;
  calls_.ForEachOn(change.instance, [](PendingMap::iterator at) { at->second.keep = false; });
  changed_[change.instance] = last_id_;
  if (changed_.size() > 2 * changed_kept_ + calls_.all().size()) ForgetOldChanges();
}

void Calls::ForgetOldChanges() {
  uint64_t oldest = UINT64_MAX;
  for (const auto& [id, pending] : calls_) {
    const v1::CommandKind kind = pending.command.kind();
    if (kind == v1::OPEN || RoadOf(kind) == Road::kRead) oldest = std::min(oldest, pending.first_id);
  }
  std::erase_if(changed_, [oldest](const auto& change) { return change.second < oldest; });
  changed_kept_ = changed_.size();
}

bool Calls::IsChanging(Position instance) const {
  const auto changes = [](const Pending& call) {
    return call.stage == Stage::kIssued && Has(call.command.kind(), Trait::kDropsOwn);
  };
  return calls_.FindOn(instance, changes) != 0;
}

void Calls::Keep(const Context& context, const Pending& pending, const v1::Outcome& outcome, const Freshness& fresh) {
  Handle* const handle = handles_.Find(HandleId(pending.command.handle()));
  const Touch touch = DependsOn(pending.command, outcome);
  if (touch.classes == 0) return;
  const bool open = pending.command.kind() == v1::OPEN;
  if (handle != nullptr && outcome.code() == v1::OK && !open) handle->reads = true;
  if (!config_->cache || (touch.classes & ~fresh.classes) != 0 || context.state != SessionState::kActive) return;
  SOMETIMES(context.out.probes(), kOvertakenReply, fresh.overtaken);
  if (fresh.overtaken || !pending.keep || pending.cache_generation != cache_.generation()) return;
  const bool named = open || IsReadByPath(pending.command.kind());
  const auto is_changed = [&](Position instance) {
    const auto change = changed_.find(instance);
    const bool was_unknown = named || instance != pending.instance;  // SettleReads could not tell that this read concerns it.
    const bool before = was_unknown && change != changed_.end() && change->second >= pending.first_id;
    return instance && (before || IsChanging(instance));
  };
  if (is_changed(named ? Position(outcome.instance()) : pending.instance) || is_changed(Position(outcome.acl_file()))) return;
  // What is known of the node stays so without a gap, for the sake of handles that were opened before.
  if (!open || cache_.Since(touch.id, pending.command) == 0) cache_.Keep(touch, pending.command, outcome);
  cache_used_at_ = context.now;
  if (open && handle != nullptr) handle->known_since = cache_.Since(touch.id, pending.command);
}

void Calls::Invalidate(const Context& context, const v1::SessionItem& item) {
  if (item.kind() == v1::ITEM_FLUSH) return FlushCache(context);
  if (item.classes() & v1::CACHE_HOLD) return Revoke(context, item.generation());
  const bool dropped = cache_.Drop({item.generation(), item.classes()});
  SOMETIMES(context.out.probes(), kCacheInvalidated, dropped);
}

void Calls::FlushCache(const Context& context) {
  if (cache_.Flush()) context.out.Event(CoreEvent::kCacheFlushed).session = context.session;
}

}  // namespace bramah::client
