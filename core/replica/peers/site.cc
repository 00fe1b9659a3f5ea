#include "core/replica/peers/site.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/api/host.h"
#include "core/base/hash.h"
#include "core/raft/members.h"

namespace bramah::replica {

const v1::Configuration& Site::List() const {
  return config_->bootstrap.members().empty() ? config_->dialling.listed : config_->bootstrap;
}

const std::string* Site::Listed(const v1::Member& member) const {
  const PeerDialling& dialling = config_->dialling;
  const v1::Configuration& list = List();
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

bool Site::ListChangesAll(const v1::Configuration& configuration) const {
  bool names_any = false;
  for (const v1::Member& member : configuration.members()) {
    const std::string* const listed = Listed(member);
    if (listed != nullptr && *listed == member.endpoint()) return false;
    names_any = names_any || listed != nullptr;
  }
  return names_any;
}

// The members may have left the endpoints of their site one by one. A copy that takes those must still get a site of its own.
uint64_t Site::SiteOfList(const v1::Configuration& configuration) const {
  uint64_t hash = 0;
  for (const v1::Member& member : List().members()) hash += FoldHash(Hash64(member.endpoint()), member.id());
  hash |= 1;
  return hash != configuration.site() ? hash : FoldHash(hash, 1) | 1;
}

// A replica that is still joining may have only early configurations, whose endpoints the members have left long ago. It does
// not take a site from them, but leaves that to Meet. One that is leaving may still have to win an election.
void Site::Start(const v1::Configuration& latest, const v1::Configuration& former, uint64_t stored) {
  id_ = stored_ = stored;
  open_ = placed_ = false;
  query_ = Query::kFirst;
  v1::Member self;
  self.set_id(config_->self.value());
  const bool is_member = raft::FindMember(latest, config_->self) != nullptr;
  joining_ = config_->self > raft::LatestMember(latest);
  const bool has_left = latest.site() != stored;
  const bool moves = Listed(self) != nullptr && (has_left || ListChangesAll(is_member || joining_ ? latest : former));
  if (moves) listed_ = SiteOfList(latest);
  if (moves && !joining_) id_ = listed_;
  if (moves && is_member && !has_left) query_ = Query::kFormer;
  if (is_member) return;
  query_ = Query::kAgain;
  placed_ = !(moves && joining_);
}

bool Site::Follow(const v1::Configuration& latest, bool led) {
  if (led) stored_ = id_;
  if (led) open_ = false;
  if (led) listed_ = 0;
  if (query_ == Query::kDone && placed_) return false;
  const v1::Member* const own = raft::FindMember(latest, config_->self);
  if (own == nullptr) return false;
  if (query_ == Query::kFormer && own->endpoint().empty()) query_ = Query::kFirst;
  if (query_ == Query::kFormer && stored_ == id_) query_ = Query::kFirst;
  // No other process can listen where this one does.
  const std::string asked = ToQuery(latest);
  if (!asked.empty() && asked == config_->dialling.listen) {
    if (query_ == Query::kFormer) id_ = stored_;
    query_ = Query::kDone;
  }
  if (query_ == Query::kFirst && asked.empty()) query_ = Query::kAgain;
  const std::string* const listed = Listed(*own);
  const bool is_as_listed = listed == nullptr || *listed == PlaceOf(latest, *own);
  const bool placed = query_ == Query::kDone || (query_ == Query::kAgain && is_as_listed);
  return placed && !std::exchange(placed_, true);
}

bool Site::Admits(uint64_t theirs) {
  if (open_) id_ = theirs;
  return id_ == theirs;
}

void Site::Meet(const v1::Hello& ours, const v1::Hello& theirs) {
  const bool is_undecided = listed_ != 0 && (joining_ || ours.cell_id() == 0);
  const bool has_site = theirs.incarnation() != 0 && theirs.dialled() == ours.member();
  if (is_undecided && has_site && (theirs.site() == listed_ || theirs.site() == stored_)) id_ = theirs.site();
}

std::string Site::PlaceOf(const v1::Configuration& configuration, const v1::Member& member) const {
  if (configuration.site() == id_) return member.endpoint();
  const std::string* const listed = id_ == SiteOfList(configuration) ? Listed(member) : nullptr;
  return listed != nullptr ? *listed : "";
}

std::string Site::EndpointOf(const v1::Configuration& configuration, const v1::Member& member) const {
  return placed_ ? PlaceOf(configuration, member) : "";
}

v1::Configuration Site::Translate(v1::Configuration configuration) const {
  for (v1::Member& member : *configuration.mutable_members()) member.set_endpoint(PlaceOf(configuration, member));
  configuration.set_site(id_);
  return configuration;
}

std::optional<v1::Configuration> Site::ToRecord(const v1::Configuration& latest) const {
  if (latest.site() == id_ || id_ != SiteOfList(latest)) return std::nullopt;
  return Translate(latest);
}

std::string Site::ToQuery(const v1::Configuration& latest) const {
  const v1::Member* const own = raft::FindMember(latest, config_->self);
  if (own == nullptr || query_ == Query::kDone) return "";
  return query_ == Query::kFormer ? own->endpoint() : PlaceOf(latest, *own);
}

bool Site::OnAnswer(const v1::Hello& ours, const v1::Hello* theirs) {
  if (theirs != nullptr && theirs->boot() == ours.boot()) {
    if (query_ == Query::kFormer) id_ = stored_;
    query_ = Query::kDone;
    return true;
  }
  if (query_ == Query::kDone) return true;
  query_ = query_ == Query::kFormer ? Query::kFirst : Query::kAgain;
  return theirs == nullptr || theirs->member() != ours.member() || theirs->disk_high() != ours.disk_high() ||
         theirs->disk_low() != ours.disk_low() || theirs->site() != id_;
}

}  // namespace bramah::replica
