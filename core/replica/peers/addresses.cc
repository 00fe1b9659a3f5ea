#include "core/replica/peers/addresses.h"

#include <algorithm>
#include <string_view>

#include "core/api/host.h"
#include "core/raft/members.h"

namespace bramah::replica {

const std::string* Addresses::Listed(const v1::Member& member) const {
  const PeerDialling& dialling = config_->dialling;
  const v1::Configuration& list = config_->bootstrap.members().empty() ? dialling.listed : config_->bootstrap;
  const bool is_own_slot = dialling.slot != 0 && ReplicaId(member.id()) == config_->self;
  const v1::Member* entry = raft::FindMember(list, ReplicaId(is_own_slot ? dialling.slot : member.id()));
  if (entry == nullptr && dialling.slot != 0) {
    // The id tells the slot of a replica that has rejoined, but not that of one that was restored or added by hand.
    const auto same = std::ranges::find(list.members(), member.endpoint(), &v1::Member::endpoint);
    entry = same != list.members().end() ? &*same : raft::FindMember(list, ReplicaId((member.id() - 1) % dialling.stride + 1));
  }
  if (entry == nullptr) return nullptr;
  const std::string_view endpoint = entry->endpoint();
  return KindOfHost(endpoint.substr(0, endpoint.rfind(':'))) == HostKind::kWildcard ? nullptr : &entry->endpoint();
}

Addresses::Place Addresses::PlaceIn(const v1::Configuration& latest) const {
  const v1::Member* const own = raft::FindMember(latest, config_->self);
  const std::string* const own_entry = own == nullptr ? nullptr : Listed(*own);
  if (own != nullptr && (own->endpoint() == config_->dialling.listen || own->endpoint() == found_at_)) return Place::kAsRecorded;
  if (own_entry != nullptr && *own_entry == own->endpoint()) return Place::kAsRecorded;
  int named = 0;
  int moved = 0;
  for (const v1::Member& member : latest.members()) {
    const std::string* const listed = Listed(member);
    if (listed != nullptr) ++named;
    if (listed != nullptr && *listed != member.endpoint()) ++moved;
  }
  if (named > 0 && moved == named) return Place::kAllMoved;
  return own_entry != nullptr ? Place::kElsewhere : Place::kAsRecorded;
}

std::string Addresses::Of(const v1::Configuration& latest, const v1::Member& member, bool prefers_listed) const {
  const Place place = PlaceIn(latest);
  if (place == Place::kAsRecorded && !prefers_listed) return member.endpoint();
  if (const std::string* const listed = Listed(member)) return *listed;
  return place == Place::kAllMoved ? "" : member.endpoint();
}

v1::Configuration Addresses::ForClients(const v1::Configuration& latest, v1::Configuration shown) const {
  for (v1::Member& member : *shown.mutable_members()) {
    std::string endpoint = Of(latest, member);
    if (endpoint == member.endpoint()) continue;
    member.set_recorded_endpoint(member.endpoint());
    member.set_endpoint(std::move(endpoint));
  }
  return shown;
}

std::optional<v1::Configuration> Addresses::WithAllMoves(const v1::Configuration& latest) const {
  if (PlaceIn(latest) != Place::kAllMoved) return std::nullopt;
  v1::Configuration moved = latest;
  for (v1::Member& member : *moved.mutable_members()) member.set_endpoint(Of(latest, member));
  return moved;
}

std::string Addresses::ToQuery(const v1::Configuration& latest) const {
  const v1::Member* const own = raft::FindMember(latest, config_->self);
  return own == nullptr || PlaceIn(latest) == Place::kAsRecorded ? "" : own->endpoint();
}

}  // namespace bramah::replica
