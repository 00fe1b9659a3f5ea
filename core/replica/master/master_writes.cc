// How a command comes into the log: first nobody may keep what it touches, then it is proposed [Chubby §2.7, D-13, A-02].
//
// A command that has to wait does not stand in the way of others: those that touch the same things wait for the same clients, and
// those that become ready together are proposed in the order of their arrival [D-19]. What a command touches is asked again when
// it is ready, for the state has changed meanwhile: what is new then has to be waited for, too.
#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/command_kinds.h"
#include "core/base/check.h"
#include "core/base/mac.h"
#include "core/replica/master/master.h"

namespace bramah::replica {
namespace {

// Leaves in `now` what it has beyond `before`.
void KeepBeyond(const Touches& before, Touches& now) {
  if (before.empty() && (now.size() < 2 || (now.size() == 2 && now[0].id != now[1].id))) return;  // as with most commands
  absl::btree_map<uint64_t, uint32_t> known;
  for (const Touch& touch : before) known[touch.id] |= touch.classes;
  for (Touch& touch : now) {
    uint32_t& classes = known[touch.id];
    touch.classes &= ~classes;
    classes |= touch.classes;  // a command of several parts may name it again
  }
  std::erase_if(now, [](const Touch& touch) { return touch.classes == 0; });
}

// Whatever the client wrote there: a secret that a client knows is none.
void MakeSecret(const MacKey& own, v1::Command& command) {
  const MacKey made = KeyFor(own, absl::StrCat("asked for by ", command.session(), " ", command.seq()));
  command.set_nonce_low(made.low);
  command.set_nonce_high(made.high);
}

}  // namespace

void Master::WriteFor(MasterContext& m, ClientConn from, const v1::Request& request, uint64_t bytes, uint64_t growth) {
  const v1::Command& command = request.command();
  const SessionId session(command.session());
  Held* const write = writes_.Admit({from.conn, request.id(), session, RequestSeq(command.seq()), m.ctx.now, bytes, growth}, command);
  if (write == nullptr) return;
  // Whoever ends his session keeps nothing any more.
  if (command.kind() == v1::END_SESSION && caches_.Forget(session)) writes_.Wake();
  if (command.kind() == v1::NEW_SECRET) MakeSecret(m.secret, write->command);
  if (!writes_.Defer(*write)) Write(m, *write);
}

void Master::WriteOwn(MasterContext& m, v1::Command command) {
  Held write;
  write.command = std::move(command);
  Write(m, write);
}

void Master::Write(MasterContext& m, Held& write) {
  BRAMAH_CHECK(taken_over_);
  if (phase_ == Phase::kServing) {
    Prepare(m, write);
    write.patient = Ready(write) && m.cell.WouldQueue(write.command);
    if (write.patient) return writes_.Hold(std::move(write));
    if (Ready(write)) {
      if (writes_.has_patient()) RetryHeld(m);
      return Propose(m, write);
    }
    m.ctx.out.probes().Reach(PROBE(kWriteHeld));
    CoreEvent& event = m.ctx.out.Event(CoreEvent::kWriteHeld);
    event.session = SessionId(write.command.session());
    event.seq = RequestSeq(write.command.seq());
    event.command = write.command.kind();
  }
  writes_.Hold(std::move(write));
}

// Makes uncachable what the command touches now and did not when it was prepared before, if it was.
void Master::Prepare(MasterContext& m, Held& write) {
  Touches more;
  m.cell.TouchedBy(write.command, m.raft.ClusterTime(m.ctx.now), more);
  KeepBeyond(write.touches, more);
  if (write.prepared && more.empty()) return;
  RegisterHolders(m, write.command, more);
  caches_.Forbid(more);
  for (const CacheTable::Untold& untold : caches_.ToTell(more)) {
    caches_.Told(untold.session, untold.touch, Invalidate(m, untold.session, untold.touch));
  }
  PassCaches(m);
  write.touches.insert(write.touches.end(), more.begin(), more.end());
  const bool measured = write.from.bytes != 0 && write.command.kind() != v1::NEW_SECRET;
  write.bytes = EntryBytes(measured ? write.from.bytes : write.command.ByteSizeLong(), write.touches);
  if (!WritePipeline::Fits(write)) {
    CoreEvent& event = m.ctx.out.Event(CoreEvent::kWriteTooLarge);
    event.session = SessionId(write.command.session());
    event.command = write.command.kind();
  }
  write.prepared = true;
  write.since = m.ctx.now;
}

// Whoever holds the lock of a node that is to go believes so until it is told.
void Master::RegisterHolders(MasterContext& m, const v1::Command& command, const Touches& touches) {
  if (!Has(command.kind(), Trait::kTakesNodes)) return;
  absl::btree_set<uint64_t> untold_holds;
  for (const Touch& touch : touches) {
    if (touch.classes == v1::CACHE_HOLD) untold_holds.insert(touch.id);
  }
  for (const auto& [holder, id] : m.cell.HoldersToTell(command)) {
    Lease* lease = leases_.Find(holder);
    const Touch hold{id, v1::CACHE_HOLD};
    const bool untold = untold_holds.contains(id);
    if (untold && lease != nullptr && !lease->ending) caches_.Believes(holder, hold, lease->items.last_number());
  }
}

uint64_t Master::Invalidate(MasterContext& m, SessionId cacher, const Touch& touch) {
  if (const ConnId proxy(cacher.value()); proxies_.contains(proxy)) return InvalidateAtProxy(m, proxy, touch);
  const Lease* lease = leases_.Find(cacher);
  if (lease != nullptr && lease->caches) awaited_.insert({lease->cache_until, cacher});
  return leases_.QueueInvalidation(m.ctx.now, cacher, touch);
}

// Who has acknowledged meanwhile may have been given more time since.
void Master::PassCaches(MasterContext& m) {
  while (!awaited_.empty() && awaited_.begin()->first < m.ctx.now) {
    const SessionId session = awaited_.begin()->second;
    awaited_.erase(awaited_.begin());
    if (const ConnId proxy(session.value()); proxies_.contains(proxy)) PassProxy(m.ctx.now, proxy);
    const Lease* lease = leases_.Find(session);
    if (lease == nullptr || lease->cache_until >= m.ctx.now || !caches_.Pass(session)) continue;
    writes_.Wake();
    SOMETIMES(m.ctx.out.probes(), kWriteOutlastedCacher, HeldSince() != kNever);
  }
}

bool Master::Ready(Held& write) const {
  const bool own = Has(write.command.kind(), Trait::kDropsOwn) && !write.touches.empty();
  return WritePipeline::Fits(write) &&
         !caches_.Cached(write.touches, SessionId(write.command.session()), own ? write.touches.front().id : 0, &write.blocker);
}

void Master::Propose(MasterContext& m, Held& write) {
  BRAMAH_CHECK(write.prepared);
  SetCovers(write.touches, write.command);
  write.command.set_trusted_ns(TrustedFor(m, write));
  const std::string payload = write.command.SerializeAsString();
  const uint32_t positions = write.command.kind() == v1::BATCH ? cell::PositionsOf(write.command) : 1;
  for (uint32_t i = 1; i < positions; ++i) ProposeReserve(m);
  const auto index = m.raft.Propose(m.ctx, raft::EntryKind::kCommand, payload);
  if (!index.has_value()) return;  // no longer leader: everything of this mastership is about to be forgotten
  writes_.Proposed(write.from, *index);
}

// Every holder has dropped its belief or lapsed by now, so no lease that it relied on ends later than its present one [L2].
Duration Master::TrustedFor(const MasterContext& m, const Held& write) {
  const auto is_hold = [](const Touch& touch) { return touch.classes == v1::CACHE_HOLD; };
  if (std::none_of(write.touches.begin(), write.touches.end(), is_hold)) return 0;
  Duration longest = 0;
  for (const auto& [holder, id] : m.cell.HoldersToTell(write.command)) {
    const Lease* const lease = leases_.Find(holder);
    if (lease == nullptr || lease->ending) continue;
    longest = std::max(longest, leases_.EndOf(*lease) - m.ctx.now);
  }
  return longest;
}

// Should the leader fall before the Batch is in the log, a position was not used.
void Master::ProposeReserve(MasterContext& m) {
  v1::Command reserve;
  reserve.set_kind(v1::RESERVE);
  m.raft.Propose(m.ctx, raft::EntryKind::kCommand, reserve.SerializeAsString());
}

void Master::RetryHeld(MasterContext& m) {
  if (phase_ != Phase::kServing) return;
  writes_.Retry([&](Held& held) { Prepare(m, held); }, [this](Held& held) { return Ready(held); },
                [&](Held& held) { Propose(m, held); });
}

bool Master::Settled(MasterContext& m, LogIndex index, const v1::Command& command, const cell::Applied& applied) {
  caches_.Allow(CoversOf(command));
  if (applied.outcome.code() != v1::RECHECK) {
    if (command.kind() == v1::EXPIRE_LOCK_DELAYS) recording_time_ = false;
    return false;
  }
  Held write;
  write.from = writes_.TakeApplied(index).value_or(Pending());
  write.command = command;
  write.command.clear_covers();
  write.command.clear_trusted_ns();
  Write(m, write);
  return true;
}

}  // namespace bramah::replica
