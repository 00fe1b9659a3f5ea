// ZoneFollower: keeps a Zone equal to a directory of the cell, and knows when it is too old to be served [D-94].
#ifndef BRAMAH_SERVICES_DNS_ZONE_FOLLOWER_H_
#define BRAMAH_SERVICES_DNS_ZONE_FOLLOWER_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "bramah/session_keeper.h"
#include "bramah/tree_cache.h"
#include "services/dns/zone/zone.h"

namespace bramah::dns {

// Lives on the thread that runs the keeper's callbacks.
class ZoneFollower {
 public:
  static constexpr absl::Duration kTickEvery = absl::Seconds(1);
  // It takes two ticks and their round trips to confirm that the zone is fresh.
  static constexpr absl::Duration kStaleForMin = absl::Seconds(5);

  using Probed = std::function<void(const absl::StatusOr<Stat>&)>;
  static void Probe(Session& session, const std::string& directory, Probed done);

  struct Options {
    Name zone;
    std::string directory;     // a whole path
    absl::Duration stale_for;  // for so long after it was last fresh, the zone is usable
    std::function<absl::Duration()> now;
    std::function<void(const std::string& path, const std::vector<BadLine>&)> on_problems;  // `path`: below the directory
    // Makes the linearizable read that proves freshness. The simulation wraps it to see each probe.
    std::function<void(Session&, const std::string& directory, Probed)> probe = Probe;
    absl::Duration recheck_acls = absl::Seconds(10);  // between two checks of what the principal may read
  };

  ZoneFollower(SessionKeeper& keeper, Options options);
  ZoneFollower(const ZoneFollower&) = delete;

  // Call it every kTickEvery.
  void Tick();

  const Zone& zone() const { return zone_; }
  // The paths below the directory that the zone lacks, because the principal may not read them.
  std::set<std::string> unreadable() const { return tree_.Unreadable(); }
  bool usable() const { return Age() <= options_.stale_for; }
  bool fresh() const { return Age() <= kStaleForMin; }
  // Why the directory cannot be followed at the moment; OK if no reason is known.
  absl::Status status() const;
  // When the zone was last proven fresh, by Options::now; minus infinity if never.
  absl::Duration fresh_at() const { return fresh_at_; }

 private:
  struct Removal {
    absl::Duration seen_at;
    absl::Duration fresh_at;  // of the zone at that time
  };

  absl::Duration Age() const { return options_.now() - fresh_at_; }
  void OnSession(const std::shared_ptr<Session>& session);
  void OnChange(const std::string& path, const std::optional<TreeCache::Node>& node);
  // Of the files that have had bad lines for so long.
  void DropEarlierRecords(absl::Duration invalid_for);
  void OnCaughtUp(const std::string& directory);
  void OnProbed(absl::Duration sent_at, const absl::StatusOr<Stat>& directory);
  // Whether a change that was known when the last probe counted is still being read [L10].
  bool OvertakesReads() const;
  // Of the leaving paths that begin with `prefix`.
  void RemoveIf(const std::string& prefix, const std::function<bool(const std::string&, const Removal&)>& due);

  const Options options_;
  Zone zone_;
  std::map<std::string, Removal> leaving_;     // removed paths that are still in the zone
  std::map<std::string, uint64_t> instances_;  // by path
  std::map<std::string, absl::Duration> invalid_since_;  // by path, of the files that may still have earlier records
  std::shared_ptr<Session> session_;
  std::string cell_id_;    // of that session
  bool loaded_ = false;    // in this session
  bool restored_ = false;  // the cell was, since the zone was last loaded
  bool probing_ = false;
  absl::Duration rechecked_at_ = options_.now();
  absl::Status probed_;  // the result of the latest probe
  absl::Duration fresh_at_ = -absl::InfiniteDuration();
  absl::Duration next_fresh_at_;  // once a probe succeeds
  absl::Duration counted_at_;     // when that was set
  absl::Duration steady_since_;   // probes have succeeded without a long gap
  const std::shared_ptr<char> alive_ = std::make_shared<char>();
  Subscription sessions_;
  TreeCache tree_;
};

}  // namespace bramah::dns

#endif  // BRAMAH_SERVICES_DNS_ZONE_FOLLOWER_H_
