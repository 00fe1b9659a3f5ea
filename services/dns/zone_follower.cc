#include "services/dns/zone_follower.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "bramah/internal/client/outcome_status.h"

namespace bramah::dns {

ZoneFollower::ZoneFollower(SessionKeeper& keeper, Options options)
    : options_(std::move(options)),
      zone_(options_.zone),
      sessions_(keeper.FollowSession([this](const std::shared_ptr<Session>& session) { OnSession(session); })),
      tree_(
          keeper, options_.directory, [this](const std::string& path, const auto& node) { OnChange(path, node); },
          [this](const std::string& directory) { OnCaughtUp(directory); }) {}

absl::Status ZoneFollower::status() const {
  if (!probed_.ok()) return probed_;
  if (!tree_.status().ok() || tree_.behind_for() <= kTickEvery) return tree_.status();
  return StatusWith(absl::StatusCode::kUnavailable, "behind", "reads of changed files are taking over a second",
                    "check the network to the cell, or change fewer files at a time");
}

void ZoneFollower::OnSession(const std::shared_ptr<Session>& session) {
  restored_ = restored_ || (session_ != nullptr && cell_id_ != session->cell_id());
  cell_id_ = session->cell_id();
  if (restored_) DropEarlierRecords(absl::ZeroDuration());  // they may come from writes that the restore has undone
  session_ = session;
  loaded_ = false;
  next_fresh_at_ = counted_at_ = steady_since_ = options_.now();
}

// A removal waits, because it shows before the file that has replaced the removed one is read.
void ZoneFollower::OnChange(const std::string& path, const std::optional<TreeCache::Node>& node) {
  if (!node.has_value()) {
    leaving_.emplace(path, Removal{options_.now(), fresh_at_});
    return;
  }
  leaving_.erase(path);
  // A file with a bad line must not keep the records of a removed one, or of another history.
  if (std::exchange(instances_[path], node->instance) != node->instance || restored_) zone_.Remove(path);
  const std::vector<BadLine> problems = zone_.Put(path, node->contents);
  if (problems.empty()) {
    invalid_since_.erase(path);
    return;
  }
  invalid_since_.emplace(path, options_.now());
  options_.on_problems(path, problems);
}

void ZoneFollower::DropEarlierRecords(absl::Duration invalid_for) {
  std::erase_if(invalid_since_, [&](const auto& file) {
    const bool is_due = options_.now() - file.second >= invalid_for;
    if (is_due) zone_.DropEarlierRecords(file.first);
    return is_due;
  });
}

// A missing top directory never catches up: it is taken for an accident, such as another cell at the same endpoints.
void ZoneFollower::OnCaughtUp(const std::string& directory) {
  const std::string prefix = directory.empty() ? "" : directory + "/";
  std::set<std::string> children;
  RemoveIf(prefix, [&](const std::string& path, const Removal&) {
    const size_t slash = path.find('/', prefix.size());
    if (slash == std::string::npos) children.insert(path);
    return children.contains(path.substr(0, slash));
  });
  restored_ = false;
  if (!std::exchange(loaded_, true)) Tick();
}

void ZoneFollower::RemoveIf(const std::string& prefix, const std::function<bool(const std::string&, const Removal&)>& due) {
  for (auto file = leaving_.lower_bound(prefix); file != leaving_.end() && file->first.starts_with(prefix);) {
    const bool goes = due(file->first, file->second);
    if (goes) zone_.Remove(file->first);
    if (goes) instances_.erase(file->first);
    file = goes ? leaving_.erase(file) : std::next(file);
  }
}

void ZoneFollower::Probe(Session& session, const std::string& directory, Probed done) {
  session.GetStatAsync(directory).Then(std::move(done));
}

void ZoneFollower::Tick() {
  DropEarlierRecords(options_.stale_for);
  if (options_.now() - rechecked_at_ >= options_.recheck_acls) {
    rechecked_at_ = options_.now();
    tree_.RecheckAcls();
  }
  if (session_ == nullptr || std::exchange(probing_, true)) return;
  options_.probe(*session_, options_.directory,
                 [this, alive = std::weak_ptr(alive_), sent_at = options_.now()](const absl::StatusOr<Stat>& directory) {
                   if (!alive.expired()) OnProbed(sent_at, directory);
                 });
}

bool ZoneFollower::OvertakesReads() const {
  const absl::Duration since_counted = options_.now() - counted_at_;
  const absl::Duration behind_for = tree_.behind_for();
  return behind_for > absl::ZeroDuration() && behind_for >= since_counted;
}

// After a failover a probe may succeed before the missed changes are read, so it vouches only for the time of the one before it.
void ZoneFollower::OnProbed(absl::Duration sent_at, const absl::StatusOr<Stat>& directory) {
  probing_ = false;
  probed_ = directory.status();
  if (!directory.ok() || !loaded_ || !tree_.status().ok()) return;
  if (OvertakesReads()) return;
  counted_at_ = options_.now();
  const absl::Duration vouched_at = std::exchange(next_fresh_at_, sent_at);
  if (options_.now() - vouched_at > kStaleForMin) steady_since_ = options_.now();
  // A directory whose files come and go faster than they are read may never catch up. After an outage it first gets the time to.
  const auto overdue = [&](const Removal& removal) { return vouched_at - removal.fresh_at >= options_.stale_for; };
  const auto due = [&](const auto&, const Removal& gone) { return overdue(gone) && vouched_at - gone.seen_at >= kTickEvery; };
  if (vouched_at - steady_since_ >= kStaleForMin) RemoveIf("", due);
  const auto stays = [&](const auto& file) { return overdue(file.second); };
  if (std::none_of(leaving_.begin(), leaving_.end(), stays)) fresh_at_ = vouched_at;
}

}  // namespace bramah::dns
