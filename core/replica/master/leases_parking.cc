// The sessions whose KeepAlives a proxy answers [L11].
#include <algorithm>

#include "core/base/check.h"
#include "core/replica/clients/channels.h"
#include "core/replica/master/leases.h"

namespace bramah::replica {

void Leases::ExtendPark(Time now, ConnId proxy) {
  ParkLease& park = parks_[proxy];
  park.end = std::max(park.end, now + lease_);
}

// A new master gives a session with a chosen lease only that one, which a park lease may exceed [L8].
bool Leases::MayPark(Time now, const Lease& lease) const {
  const auto park = IsChannel(lease.conn) ? parks_.find(ProxyOf(lease.conn)) : parks_.end();
  return park != parks_.end() && now < park->second.end && lease.chosen == 0 && !lease.closing;
}

uint64_t Leases::Park(Time now, SessionId session) {
  Lease* const lease = Find(session);
  if (lease == nullptr || !lease->held.has_value() || !lease->held->park) return 0;
  if (!lease->items.empty() || !MayPark(now, *lease)) return 0;
  parks_.at(ProxyOf(lease->conn)).sessions.insert(session);
  ++parked_count_;
  lease->parking = ++parkings_;
  Schedule(session, *lease);
  return lease->parking;
}

void Leases::Recall(SessionId session) {
  Lease* const lease = parked_count_ == 0 ? nullptr : Find(session);
  if (lease == nullptr || lease->parking == 0) return;
  lease->expires = EndOf(*lease);
  recalls_.push_back({lease->conn, lease->parking});
  Unpark(session, *lease);
}

void Leases::Lapse(SessionId session, uint64_t parking) {
  Lease* const lease = Find(session);
  if (lease != nullptr && lease->parking != 0 && lease->parking == parking) Unpark(session, *lease);
}

void Leases::Unpark(SessionId session, Lease& lease) {
  BRAMAH_CHECK(lease.parking != 0 && parked_count_ > 0);
  parks_.at(ProxyOf(lease.conn)).sessions.erase(session);
  --parked_count_;
  lease.parking = 0;
  Schedule(session, lease);
}

void Leases::EndParks(Time now, size_t most) {
  for (auto park = parks_.begin(); park != parks_.end();) {
    const bool ended = now > park->second.end;
    for (; ended && !park->second.sessions.empty() && most > 0; --most) Recall(*park->second.sessions.begin());
    park = ended && park->second.sessions.empty() ? parks_.erase(park) : std::next(park);
  }
}

Time Leases::EndOf(const Lease& lease) const {
  return lease.parking == 0 ? lease.expires : std::max(lease.expires, parks_.at(ProxyOf(lease.conn)).end);
}

}  // namespace bramah::replica
