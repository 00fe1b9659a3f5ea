// CellHistory: the replicas' responses of the last ten minutes, as the live page shows them. Pure.
#ifndef BRAMAH_CLI_DASHBOARD_CELL_HISTORY_H_
#define BRAMAH_CLI_DASHBOARD_CELL_HISTORY_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "absl/time/time.h"
#include "cli/client/cell_survey.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {

// How many more voters may fail while the cell goes on serving, as its master sees them; none if it does not serve or does not
// report its members.
std::optional<int> FailuresTolerated(const CellStatus& status);

class CellHistory {
 public:
  static constexpr Duration kKeptFor = 600 * kSecond;
  static constexpr size_t kEventsShown = 100;

  // `now` is on this process's monotonic clock, and `wall` is the same instant as a date.
  void Add(Time now, absl::Time wall, CellSurvey survey);
  // The number of the first event that is new, for the next status request to `endpoint`.
  uint64_t NextEventOf(const std::string& endpoint) const;
  // "headline", "level", "problems", "replicas", "lanes" and "events" of LiveData in ui/pages/web/types.d.ts.
  nlohmann::ordered_json Json(Time now) const;

 private:
  struct RoleSpan {
    Time from = 0;
    std::string style;
    std::string text;
  };
  struct Replica {
    uint32_t id = 0;  // 0: it has never responded
    uint64_t process_id = 0;
    uint64_t next_event = 1;
    Time heard_at = kNever;
    std::deque<RoleSpan> roles;
  };

  void AddEvents(const net_real::ReplicaStatus& status, Replica& replica);
  std::string NameOfReplica(const std::string& endpoint) const;
  nlohmann::ordered_json ReplicasJson(Time now) const;
  nlohmann::ordered_json ZooKeeperJson(Time now) const;
  nlohmann::ordered_json LanesJson(Time now) const;

  CellSurvey survey_;  // the latest
  Time surveyed_at_ = kNever;
  absl::Time wall_;
  std::map<std::string, Replica> replicas_;                                // by endpoint
  std::multimap<absl::Time, std::pair<std::string, std::string>> events_;  // with the replica's name
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DASHBOARD_CELL_HISTORY_H_
