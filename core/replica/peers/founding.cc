#include "core/replica/peers/founding.h"

#include <string>

#include "core/base/hash.h"
#include "core/raft/members.h"

namespace bramah::replica {
namespace {

// A replica that is no founder is never dialled, so only its silence shows that its list was corrected. Until then it is turned
// away, and greets again and again.
constexpr Duration kStrangersDissent = 5 * kSecond;

}  // namespace

uint64_t FoundersHash(const ServerConfig& config) {
  if (config.bootstrap.members().empty()) return 0;
  absl::btree_set<uint32_t> ids;
  for (const v1::Member& member : config.bootstrap.members()) ids.insert(member.id());
  uint64_t hash = 0;
  for (const uint32_t id : ids) hash = FoldHash(hash, id);
  for (const std::string& name : absl::btree_set<std::string>(config.operators.begin(), config.operators.end())) {
    hash = FoldHash(hash, Hash64(name));
  }
  return hash | 1;
}

void Founding::Start(Time now, bool claimed) {
  listens_until_ = now + config_->founding.wait;
  claimed_ = claimed;
}

// A replica that expects another member at this endpoint has an outdated address, and claims nothing.
void Founding::Hear(Time now, const v1::Hello& theirs, ReplicaId dialled) {
  const ReplicaId other(theirs.member());
  if (!dialled && theirs.dialled() != 0 && ReplicaId(theirs.dialled()) != config_->self) return;
  if (theirs.cell_id() != 0 && !claimed_) {
    claimed_ = true;
    claimant_ = other;
  }
  if (theirs.founders() != 0 && theirs.founders() != FoundersHash(*config_)) {
    dissenters_[other] = raft::FindMember(config_->bootstrap, other) != nullptr ? kNever : now + kStrangersDissent;
  } else {
    dissenters_.erase(other);
  }
  fellows_.erase(dialled);  // Another replica may have taken its endpoint.
  fellows_.erase(other);
  if (theirs.unclaimed() && theirs.founders() == FoundersHash(*config_)) fellows_.insert(other);
}

bool Founding::Awaits(ReplicaId member) const {
  return config_->founding.with_all && member != config_->self && !fellows_.contains(member);
}

ReplicaId Founding::FirstAwaited() const {
  for (const v1::Member& member : config_->bootstrap.members()) {
    if (Awaits(ReplicaId(member.id()))) return ReplicaId(member.id());
  }
  return {};
}

v1::Standing Founding::standing(Time now) const {
  if (claimed_) return v1::STANDING_CLAIMED;
  if (!config_->founding.allowed) return v1::STANDING_NEVER_FOUND;
  if (FirstDissenter(now)) return v1::STANDING_OTHER_FOUNDERS;
  if (now < listens_until_) return v1::STANDING_LISTENING;
  return FirstAwaited() ? v1::STANDING_AWAITS_FOUNDERS : v1::STANDING_MEMBER;
}

ReplicaId Founding::FirstDissenter(Time now) const {
  for (const auto& [dissenter, until] : dissenters_) {
    if (now < until) return dissenter;
  }
  return {};
}

ReplicaId Founding::met(Time now) const { return claimed_ ? claimant_ : FirstDissenter(now); }

}  // namespace bramah::replica
