#include "core/replica/peers/site.h"

#include <string_view>
#include <utility>

#include "core/api/host.h"
#include "core/raft/members.h"

namespace bramah::replica {
namespace {

bool NamesMachine(std::string_view endpoint) {
  return !endpoint.empty() && KindOfHost(endpoint.substr(0, endpoint.rfind(':'))) != HostKind::kWildcard;
}

}  // namespace

std::string_view Site::GivenAddress() const {
  const PeerDialling& dialling = config_->dialling;
  if (NamesMachine(dialling.listen)) return dialling.listen;
  const v1::Member* const entry = raft::FindMember(config_->bootstrap, config_->self);
  const std::string& listed = entry != nullptr ? entry->endpoint() : dialling.listed;
  return NamesMachine(listed) ? listed : std::string_view();
}

void Site::Start(uint64_t stored) {
  id_ = stored;
  open_ = found_ = placed_ = false;
}

// A replica that is leaving may still have to win an election. One that is joining has no record yet, and waits for its leader.
bool Site::Follow(const v1::Configuration& latest, const v1::Configuration& former, bool led) {
  if (led) open_ = false;
  if (found_ && placed_) return false;
  const v1::Configuration& naming = raft::FindMember(latest, config_->self) != nullptr ? latest : former;
  const v1::Member* const own = raft::FindMember(naming, config_->self);
  const std::string_view recorded = own != nullptr && naming.site() == id_ ? own->endpoint() : std::string_view();
  // No other process can listen where this one does.
  found_ = found_ || (!recorded.empty() && recorded == config_->dialling.listen);
  has_looked_ = own != nullptr && (has_looked_ || recorded.empty());
  const bool is_as_given = has_looked_ && (GivenAddress().empty() || GivenAddress() == recorded);
  const bool was_removed = own == nullptr && config_->self <= raft::LatestMember(latest);
  const bool becomes_placed = !placed_ && (found_ || is_as_given || was_removed);
  placed_ = placed_ || becomes_placed;
  const std::string_view sought = found_ ? std::string_view() : recorded;
  if (sought == sought_) return becomes_placed;
  sought_ = sought;
  return true;
}

bool Site::Admits(uint64_t theirs) {
  if (open_) id_ = theirs;
  return id_ == theirs;
}

// A new member passes through the early configurations of its cell, whose endpoints may belong to the original of a copy.
std::string Site::EndpointOf(const v1::Configuration& configuration, const v1::Member& member) const {
  return placed_ && configuration.site() == id_ ? member.endpoint() : "";
}

bool Site::OnAnswer(const v1::Hello& ours, const v1::Hello* theirs) {
  has_looked_ = true;
  if (theirs == nullptr) return true;
  found_ = found_ || theirs->boot() == ours.boot();
  if (found_) sought_.clear();
  return found_ || theirs->member() != ours.member() || theirs->disk_high() != ours.disk_high() ||
         theirs->disk_low() != ours.disk_low() || theirs->site() != id_;
}

}  // namespace bramah::replica
