#include "sim/run/liveness/majority.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/decision.h"
#include "sim/plan/plan.h"
#include "sim/run/liveness/deadlines.h"
#include "sim/run/liveness/obstacles.h"
#include "sim/run/nodes.h"
#include "sim/run/quorums.h"

namespace bramah::sim {

MajorityChecker::MajorityChecker(const World& world, const Health& health)
    : world_(world),
      health_(health),
      campaign_time_(CampaignTime(world.plan())),
      snapshot_offsets_(world.replicas()),
      campaigned_(world.replicas()) {}

void MajorityChecker::Campaigned(ProcessId replica, Term term) {
  campaigned_[replica] = true;
  if (elections_.empty() || term > elections_.back().term) elections_.push_back({world_.now(), term});
}

void MajorityChecker::Committed(ProcessId replica) {
  const replica::ServerView* const view = elections_.empty() ? nullptr : ServerAt(world_, replica);
  if (view != nullptr && view->role == replica::Role::kLeader && view->term >= elections_.back().term) Restart();
}

void MajorityChecker::Disturbed(ProcessId replica) {
  if (campaigned_[replica]) Restart();
}

void MajorityChecker::Restart() {
  progress_at_ = world_.now();
  elections_.clear();
  campaigned_.assign(campaigned_.size(), false);
}

// A leader without work counts only if it could commit: its own word is not enough. A write that it defers is work.
bool MajorityChecker::Progresses() {
  const std::optional<ProcessId> leader = LeaderOf(world_);
  if (!leader.has_value()) return false;
  const replica::ServerView& view = *ServerAt(world_, *leader);
  if (view.term != term_) needed_ = view.log->last();
  const bool committed = commit_ < view.commit && view.log->TermAt(view.commit) == view.term;
  term_ = view.term;
  commit_ = view.commit;
  needed_ = std::max(needed_, view.commit);
  uint64_t position = view.commit.value();
  const auto answers = [&](ReplicaId member) {
    const ProcessId id = member.value() - 1;
    const replica::ServerView* const follower = ServerAt(world_, id);
    if (follower == nullptr || world_.IsPaused(id)) return false;
    if (world_.links().StopsAny(id, *leader) || world_.links().StopsAny(*leader, id)) return false;
    if (id != *leader && follower->durable < needed_) position += follower->durable.value() + snapshot_offsets_[id];
    return true;
  };
  if (world_.IsPaused(*leader)) return committed;
  if (!MayDecide(view.configuration, world_.replicas(), QuorumsOf(world_.plan()).commit, answers)) return committed;
  const bool moved = position != position_;
  position_ = position;
  return moved || (view.commit == view.log->last() && !view.DefersWrites());
}

std::optional<std::string> MajorityChecker::Look(bool may_found) {
  lacks_majority_ = false;
  if (Progresses()) Restart();
  const Time latest = elections_.empty() ? progress_at_ : elections_.back().at;
  const bool silent = world_.now() - latest > campaign_time_;
  if (!silent && elections_.size() <= kElectionsMax) return std::nullopt;
  const Time since = silent ? world_.now() - campaign_time_ : elections_[elections_.size() - kElectionsMax - 1].at;
  std::string names;
  for (const ProcessId id : FindMajority(since, may_found)) absl::StrAppend(&names, names.empty() ? "" : " ", world_.NameOf(id));
  lacks_majority_ = names.empty();
  if (lacks_majority_) return std::nullopt;
  Restart();
  return absl::StrCat("the majority ", names, " has been connected for ", (world_.now() - since) / kMillisecond,
                      " ms, but no leader commits and ",
                      silent ? "no election begins" : absl::StrCat(kElectionsMax, " elections have failed"));
}

// A replica can be elected by the members that it knows, if their logs are no newer than its own.
std::vector<ProcessId> MajorityChecker::FindMajority(Time since, bool may_found) const {
  const auto log_of = [this](ProcessId id) {
    const raft::Log& log = *ServerAt(world_, id)->log;
    return std::pair(log.last_term(), log.last());
  };
  for (ProcessId candidate = 0; candidate < world_.replicas(); ++candidate) {
    if (health_.Since(candidate) > since) continue;
    if (!log_of(candidate).second && !(may_found && AreFoundersMet(since))) continue;
    std::vector<ProcessId> voters;
    const v1::Configuration& configuration = *ServerAt(world_, candidate)->configuration;
    for (const v1::Member& member : configuration.members()) {
      const ProcessId id = member.id() - 1;
      if (member.seat() == v1::SEAT_LEARNER || member.endpoint() != world_.EndpointAt(id)) continue;
      if (health_.Since(id, candidate) <= since && log_of(id) <= log_of(candidate)) voters.push_back(id);
    }
    if (std::vector<ProcessId> found = FindClique(voters, candidate, since); !found.empty()) return found;
  }
  return {};
}

// With --found-with all, founders create a cell only if all of them have met while they were empty [D-126].
bool MajorityChecker::AreFoundersMet(Time since) const {
  const uint32_t needed = FoundsWithAll(world_.plan()) ? FoundersOf(world_.plan()) : 0;
  for (ProcessId a = 0; a < needed; ++a) {
    if (health_.Since(a) > since || ServerAt(world_, a)->log->last()) return false;
    for (ProcessId b = 0; b < a; ++b) {
      if (health_.Since(a, b) > since) return false;
    }
  }
  return true;
}

// Of two replicas without a healthy link, one has to be left out.
std::vector<ProcessId> MajorityChecker::FindClique(const std::vector<ProcessId>& among, ProcessId candidate, Time since) const {
  const auto has = [&among](ReplicaId id) { return std::ranges::contains(among, id.value() - 1); };
  if (!has(ReplicaId(candidate + 1))) return {};
  if (!QuorumsOf(world_.plan()).AreBothMet(ServerAt(world_, candidate)->configuration, world_.replicas(), has)) return {};
  const auto without = [&](ProcessId id) {
    std::vector<ProcessId> rest = among;
    std::erase(rest, id);
    return FindClique(rest, candidate, since);
  };
  for (const ProcessId a : among) {
    for (const ProcessId b : among) {
      if (health_.Since(a, b) <= since) continue;
      const std::vector<ProcessId> found = without(a);
      return found.empty() ? without(b) : found;
    }
  }
  return among;
}

}  // namespace bramah::sim
