#include "core/replica/master/leases.h"

#include <algorithm>

#include "core/api/path.h"
#include "core/base/check.h"

namespace bramah::replica {

void Leases::Configure(Duration lease, Duration margin, uint32_t items) {
  lease_ = lease;
  items_max_ = items;
  margin_ = std::min(margin, lease / 2);
}

void Leases::Clear() {
  leases_.clear();
  due_.clear();
  parks_.clear();
  chosen_count_ = holder_count_ = parked_count_ = 0;
}

void Leases::Open(Time now, SessionId session, Duration chosen) {
  Slot& slot = leases_[session];
  if (chosen != 0 && std::exchange(slot.lease.chosen, chosen) == 0) ++chosen_count_;
  slot.lease.expires = std::max(slot.lease.expires, now + LengthOf(slot.lease));
  Schedule(session, slot.lease);
}

void Leases::End(SessionId session) {
  Recall(session);
  const auto it = leases_.find(session);
  if (it == leases_.end()) return;
  due_.erase({it->second.scheduled, session});
  BRAMAH_CHECK(it->second.lease.chosen == 0 || chosen_count_ > 0);
  if (it->second.lease.chosen != 0) --chosen_count_;
  if (it->second.counted) --holder_count_;
  leases_.erase(it);
}

const Lease* Leases::Find(SessionId session) const {
  const auto slot = leases_.find(session);
  return slot == leases_.end() ? nullptr : &slot->second.lease;
}

Lease* Leases::Find(SessionId session) {
  const auto it = leases_.find(session);
  return it == leases_.end() ? nullptr : &it->second.lease;
}

void Leases::Receive(Time now, SessionId session, const v1::KeepAlive& request) {
  Lease* lease = Find(session);
  if (lease == nullptr || request.nonce() < lease->answered.nonce) return;
  if (lease->held.has_value() && request.nonce() < lease->held->nonce) return;
  lease->items.Acknowledge(request.acknowledged());
  Extend(session, now);
  // After leases became shorter the client may trust in less than it has.
  HeldKeepAlive held{request.nonce(), now, std::min(lease->expires, lease->told) - MarginOf(lease->chosen)};
  lease->holds = request.holds();
  const Duration early = LengthOf(*lease) - LengthOf(*lease) / kRenewalsOfHolder;
  if (lease->holds) held.answer_at = std::min(lease->expires, lease->told) - early;
  const auto repeats = [&](uint64_t nonce, Time received) {
    if (nonce != held.nonce) return;
    held.received = received;
    held.answer_at = now;
  };
  if (lease->held.has_value()) repeats(lease->held->nonce, lease->held->received);
  if (lease->introduced) repeats(lease->answered.nonce, lease->answered.received);
  const bool at_once = lease->closing || !lease->introduced || !lease->items.empty() || IsOutdated(request.members_version());
  held.park = request.park() && MayPark(now, *lease);
  if (at_once || held.park) held.answer_at = now;  // a proxy holds the next one instead
  lease->held = held;
  Schedule(session, *lease);
}

uint64_t Leases::Queue(Time now, SessionId session, v1::ItemKind kind, HandleId handle, RequestSeq seq, Position generation,
                       uint32_t permit, bool denied) {
  Lease* lease = Find(session);
  if (lease == nullptr) return 0;
  const uint64_t number = lease->items.Add(now, kind, handle, seq, generation.value(), 0, permit, denied);
  Hurry(now, session, *lease);
  return number;
}

uint64_t Leases::QueueInvalidation(Time now, SessionId session, const Touch& touch) {
  Lease* lease = Find(session);
  if (lease == nullptr) return 0;
  const v1::ItemKind kind = touch.classes == 0 ? v1::ITEM_FLUSH : v1::ITEM_INVALIDATE;
  const uint64_t number = lease->items.Add(now, kind, HandleId(), RequestSeq(), touch.id, touch.classes);
  Hurry(now, session, *lease);
  return number;
}

bool Leases::QueueEvent(Time now, SessionId session, v1::ItemKind kind, HandleId handle, uint64_t generation, bool denied) {
  Lease* lease = Find(session);
  if (lease == nullptr) return false;
  const bool merged = lease->items.AddEvent(now, kind, handle, generation, items_max_, denied);
  Hurry(now, session, *lease);
  return merged;
}

void Leases::Hurry(Time now, SessionId session, Lease& lease) {
  if (lease.parking != 0) Recall(session);
  if (lease.held.has_value()) lease.held->answer_at = now;
  Schedule(session, lease);
}

void Leases::SetMembersVersion(Time now, uint64_t version) {
  if (std::exchange(members_version_, version) == version) return;
  for (auto& [session, slot] : leases_) {
    if (IsOutdated(slot.lease.members_version)) Hurry(now, session, slot.lease);
  }
}

void Leases::Extend(SessionId session, Time at) {
  Lease* lease = Find(session);
  if (lease == nullptr || lease->closing) return;
  const Time from = lease->items.empty() ? at : std::min(at, lease->items.oldest());
  lease->expires = std::max(lease->expires, from + LengthOf(*lease));
  Schedule(session, *lease);
}

void Leases::Postpone(SessionId session, Time until) {
  Lease* lease = Find(session);
  if (lease == nullptr || lease->closing) return;
  lease->postponed = std::max(lease->postponed, until);
  Schedule(session, *lease);
}

void Leases::SetProving(SessionId session, bool proving) {
  Lease* lease = Find(session);
  if (lease == nullptr) return;
  lease->proving = proving;
  Schedule(session, *lease);
}

void Leases::Answered(SessionId session, Time told) {
  Lease* lease = Find(session);
  if (lease == nullptr || !lease->held.has_value()) return;
  // A client takes only one of two responses to the same KeepAlive.
  lease->told = lease->holds && lease->held->nonce == lease->answered.nonce ? std::min(lease->told, told) : told;
  lease->answered = {lease->held->nonce, lease->held->received};
  lease->held.reset();
  lease->proving = false;
  lease->introduced = true;
  Schedule(session, *lease);
}

void Leases::HangUp(SessionId session, ConnId conn) {
  Lease* lease = Find(session);
  if (lease == nullptr || lease->conn != conn) return;
  Recall(session);
  if (!lease->held.has_value()) return;
  // Its client may send it again on the next stream, and counts from the first time.
  lease->answered = {lease->held->nonce, lease->held->received};
  lease->held.reset();
  lease->proving = false;
  Schedule(session, *lease);
}

void Leases::Close(SessionId session, v1::SessionEnd reason) {
  Lease* lease = Find(session);
  if (lease == nullptr || lease->closing) return;
  Recall(session);
  lease->closing = true;
  lease->reason = reason;
  lease->postponed = 0;
  lease->proving = false;  // the refusal needs no proof
  if (lease->held.has_value()) lease->held->answer_at = 0;
  Schedule(session, *lease);
}

void Leases::SetEnding(SessionId session) {
  Lease* lease = Find(session);
  if (lease == nullptr) return;
  BRAMAH_CHECK(lease->closing);
  lease->ending = true;
  Schedule(session, *lease);
}

std::vector<SessionId> Leases::Holding() const {
  std::vector<SessionId> sessions;
  for (const auto& [session, slot] : leases_) {
    if (slot.lease.held.has_value()) sessions.push_back(session);
  }
  return sessions;
}

std::vector<SessionId> Leases::Due(Time now, size_t most) {
  std::vector<SessionId> sessions;
  for (const auto& [at, session] : due_) {
    if (at > now || sessions.size() == most) break;
    sessions.push_back(session);
  }
  return sessions;
}

Time Leases::NextDue() const {
  Time due = due_.empty() ? kNever : due_.begin()->first;
  for (const auto& [proxy, park] : parks_) due = std::min(due, park.end + 1);
  return due;
}

Time Leases::DueTime(const Lease& lease) const {
  Time due = lease.ending || lease.parking != 0 ? kNever : std::max(lease.expires, lease.postponed) + 1;
  if (lease.held.has_value() && !lease.proving) due = std::min(due, lease.held->answer_at);
  return due;
}

void Leases::Schedule(SessionId session, const Lease& lease) {
  Slot& slot = leases_[session];
  const bool counts = lease.holds && lease.chosen == 0 && lease.parking == 0;
  if (counts != std::exchange(slot.counted, counts)) counts ? ++holder_count_ : --holder_count_;
  const Time due = DueTime(lease);
  if (due == slot.scheduled) return;
  if (slot.scheduled != kNever) due_.erase({slot.scheduled, session});
  if (due != kNever) due_.insert({due, session});
  slot.scheduled = due;
}

}  // namespace bramah::replica
