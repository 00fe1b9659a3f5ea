#include "core/replica/peers/standing.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/raft/members.h"
#include "core/replica/peers/divergence.h"
#include "core/replica/peers/greeting.h"

namespace bramah::replica {

void Standing::Start(raft::Context& ctx, const raft::Raft& raft, const cell::Cell& cell, const storage::Recovered& recovered,
                     const Site& site, uint64_t boot) {
  hello_.set_version(kProtocolVersion);
  hello_.set_cell(config_->cell);
  hello_.set_member(config_->self.value());
  hello_.set_disk_high(recovered.identity.disk_high);
  hello_.set_disk_low(recovered.identity.disk_low);
  hello_.set_boot(boot);
  hello_.set_last_term(raft.log().TermAt(raft.log().last()).value());
  hello_.set_last_index(raft.log().last().value());
  boot_term_ = raft.term();
  founding_.Start(ctx.now, ctx.storage.HasMark(Mark::kClaimed));
  hello_.set_role(v1::Hello::PEER);
  hello_.set_site(site.id());
  hello_.set_features(config_->features);
  hello_.set_cell_id(cell.id() != 0 ? cell.id() : CellIdIn(raft.log()));
  if (hello_.cell_id() == 0 && !recovered.snapshot.has_value()) hello_.set_founders(FoundersHash(*config_));
  Announce(raft, ctx.out);
}

void Standing::Announce(const raft::Raft& raft, Effects& out) {
  const v1::Configuration& configuration = raft.configuration();
  const bool alone =
      raft.log().last() && raft::IsVoter(configuration, config_->self) && raft::DecidesAlone(configuration, config_->self);
  announced_in_ = raft.configuration_version();
  hello_.set_incarnation(raft.log().last() ? configuration.incarnation() : 0);
  hello_.set_origin(configuration.origin());
  *hello_.mutable_replaces() = configuration.replaces();
  hello_.set_alone_upto(alone ? raft::LatestMember(configuration).value() : 0);
  hello_.set_unclaimed(IsUnclaimed(raft));
  v1::Hello& accept = out.Listen();
  accept = hello_;
  accept.set_role(v1::Hello::SERVER);
  if (located_.master() != 0) *accept.mutable_located() = located_;
}

void Standing::SetMaster(const raft::Raft& raft, const Site& site, ReplicaId master, Effects& out) {
  if (located_.master() == master.value() && located_in_ == raft.configuration_version()) return;
  located_in_ = raft.configuration_version();
  const v1::Member* const member = raft::FindMember(raft.configuration(), master);
  located_.set_master(master.value());
  located_.set_endpoint(member == nullptr ? "" : site.EndpointOf(raft.configuration(), *member));
  Announce(raft, out);
}

void Standing::SetSite(const raft::Raft& raft, const Site& site, Effects& out) {
  if (hello_.site() == site.id()) return;
  hello_.set_site(site.id());
  Announce(raft, out);
}

void Standing::StandAside(const raft::Raft& raft, Effects& out) {
  out.probes().Reach(PROBE(kStoodAside));
  hello_.set_replaced(true);
  Announce(raft, out);
}

void Standing::JoinCell(const raft::Raft& raft, uint64_t cell_id, Effects& out) {
  BRAMAH_CHECK(cell_id != 0 && hello_.cell_id() == 0);
  hello_.set_cell_id(cell_id);
  hello_.clear_founders();
  Announce(raft, out);
}

void Standing::Hear(Time now, const raft::Raft& raft, const v1::Hello& theirs, ReplicaId dialled) {
  if (!raft.log().last()) founding_.Hear(now, theirs, dialled);
}

void Standing::HearLeader(Time now, const v1::AppendRequest& request) {
  constexpr Duration kAbsence = 2 * kSecond;
  const Term term(request.term());
  if (term < leader_term_) return;
  if (term > leader_term_ || now - leader_heard_at_ > kAbsence) owed_ = std::max(owed_, LogIndex(request.commit()));
  leader_term_ = term;
  leader_heard_at_ = now;
}

void Standing::Describe(LogIndex applied, v1::StatusReply& reply) const {
  reply.set_cell_id(hello_.cell_id());
  reply.set_standing(standing_);
  reply.set_disk_high(hello_.disk_high());
  reply.set_disk_low(hello_.disk_low());
  if (owed_ > applied) reply.set_lacks_entries(owed_ - applied);
  if (standing_ != v1::STANDING_AWAITS_FOUNDERS) return;
  for (const v1::Member& member : config_->bootstrap.members()) {
    if (founding_.Awaits(ReplicaId(member.id()))) reply.add_awaited_founders(member.id());
  }
}

v1::Standing Standing::StandingAt(const raft::Context& ctx, const raft::Raft& raft, const Site& site) const {
  const v1::Configuration& configuration = raft.configuration();
  if (ctx.storage.HasMark(Mark::kRemoved)) return v1::STANDING_REMOVED;
  if (stands_aside()) return v1::STANDING_REPLACED;
  if (site.displaced()) return v1::STANDING_DISPLACED;
  if (raft::FindMember(configuration, config_->self) != nullptr)
    return raft.log().last() ? v1::STANDING_MEMBER : founding_.standing(ctx.now);
  if (config_->self > raft::LatestMember(configuration)) return v1::STANDING_JOINING;
  return raft.configured_at() <= raft.commit() ? v1::STANDING_REMOVED : v1::STANDING_MEMBER;
}

void Standing::Follow(raft::Context& ctx, const raft::Raft& raft, const Site& site) {
  if (announced_in_ != raft.configuration_version() || hello_.unclaimed() != IsUnclaimed(raft)) Announce(raft, ctx.out);
  const v1::Standing now = StandingAt(ctx, raft, site);
  if (std::exchange(standing_, now) == now) return;
  if (standing_ == v1::STANDING_CLAIMED) ctx.storage.SetMark(Mark::kClaimed);
  SOMETIMES(ctx.out.probes(), kFoundingPrevented, standing_ == v1::STANDING_CLAIMED || standing_ == v1::STANDING_OTHER_FOUNDERS);
  SOMETIMES(ctx.out.probes(), kDisplaced, standing_ == v1::STANDING_DISPLACED);
  CoreEvent& event = ctx.out.Event(CoreEvent::kStandingChanged);
  event.reason = standing_;
  event.replica = standing_ == v1::STANDING_AWAITS_FOUNDERS ? founding_.FirstAwaited() : founding_.met(ctx.now);
}

// An id that the cell has used and removed is no contradiction: command lines outlive changes of members.
void Standing::CompareMembers(const raft::Raft& raft, Effects& out) const {
  if (!raft.log().last() || hello_.site() != raft.configuration().site()) return;
  for (const v1::Member& given : config_->bootstrap.members()) {
    const ReplicaId id(given.id());
    const v1::Member* const recorded = raft::FindMember(raft.configuration(), id);
    const std::string member = absl::StrCat(given.id(), "=", given.endpoint());
    std::string text;
    if (recorded != nullptr && recorded->endpoint() != given.endpoint()) {
      text = absl::StrCat("the cell records member ", given.id(), " at ", recorded->endpoint(), ", but --members says ",
                          given.endpoint(), "; if it has moved, see 'bramah status', else correct --members");
    } else if (id > raft::LatestMember(raft.configuration())) {
      text = absl::StrCat("--members names replica ", given.id(),
                          ", which is not a member of this cell; start it with --join and run 'bramah members add ", member, "'");
    }
    if (text.empty()) continue;
    CoreEvent& event = out.Event(CoreEvent::kMembersDiffer);
    event.replica = id;
    event.text = out.Keep(text);
  }
}

Finding Standing::OnEvidence(raft::Context& ctx, const raft::Raft& raft, const v1::Evidence& evidence) const {
  const Finding finding = Examine(evidence, {hello_, boot_term_, raft.configured_at()});
  // A leader that has removed itself knows it, and is handing over.
  const bool leaves = raft.role() == raft::Role::kLeader && raft::FindMember(raft.configuration(), config_->self) == nullptr;
  if (finding == Finding::kNothing || (finding == Finding::kRemoved && leaves)) return Finding::kNothing;
  ctx.out.probes().Reach(finding == Finding::kStale ? PROBE(kStaleStopped) : PROBE(kRemovalLearned));
  ctx.storage.SetMark(finding == Finding::kStale ? Mark::kStale : Mark::kRemoved);
  return finding;
}

Finding Standing::OnReminder(raft::Context& ctx, const raft::Raft& raft, const v1::StateDigest& state) {
  const uint64_t own = FingerprintAt(raft.log(), LogIndex(state.you_held()));
  if (own == 0 || state.your_fingerprint() == 0 || own == state.your_fingerprint()) return Finding::kNothing;
  ctx.out.probes().Reach(PROBE(kStaleStopped));
  ctx.storage.SetMark(Mark::kStale);
  return Finding::kStale;
}

uint64_t Standing::RequiredFeatures(const cell::Cell& cell) const { return cell.features() | features_in_log_; }

// A leader sends its log before it has applied it: after a restart, all of it.
void Standing::ReadFeaturesInLog(const raft::Raft& raft, const cell::Cell& cell, LogIndex applied) {
  const bool leads = raft.role() == raft::Role::kLeader;
  if (!leads) features_in_log_ = 0;
  if (leads && (config_->features & ~cell.features()) != 0)
    features_in_log_ |= FeaturesIn(raft.log(), std::max(features_read_, applied));
  features_read_ = leads ? raft.log().last() : LogIndex();
}

bool Standing::UpdateRequirements(const raft::Raft& raft, const cell::Cell& cell, LogIndex applied) {
  ReadFeaturesInLog(raft, cell, applied);
  const std::pair state(raft.configuration_version(), RequiredFeatures(cell));
  return std::exchange(requirements_, state) != state;
}

}  // namespace bramah::replica
