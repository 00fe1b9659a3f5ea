// cause.refusal: each refusal that an application gets had a cause at some instant of its call. Causes are collected for an open
// call only at the instants at which somebody refuses something of its session, which keeps the check cheap. A code for which
// nothing here names a cause is always a violation.
#ifndef BRAMAH_SIM_CHECK_CAUSES_REFUSAL_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_REFUSAL_CHECKER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/cell/cell.h"
#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

class RefusalChecker {
 public:
  RefusalChecker(const CauseSettings& settings, ClientRequests* requests, Reporter* reporter);

  // Collects the causes that this state gives to the calls of a session; without one, to stale reads and to openings.
  void CollectCauses(const cell::Cell& cell, SessionId session);
  // Collects causes for each session to which the step sends a refusal.
  void CollectForRefused(const ProcessStep& step, const std::function<const cell::Cell*(SessionId)>& cell_of);
  void AfterReplicaStep(const ProcessStep& step);
  // Checks that a new handle has its rights, since a missing one explains later refusals. `cell` is the state after the Open.
  void Opened(Time at, const cell::Cell& cell, const v1::Command& open);
  // Call it before ClientRequests::Answered. `cell` is the newest state of the cell that made the client's session, or null.
  void Answered(Time at, uint32_t client, CallId id, const v1::Outcome& outcome, const cell::Cell* cell);

 private:
  // Times are by the leader's clock.
  struct Leadership {
    Term term;
    Time began = 0;
    Time link_lost = 0;
    std::map<uint32_t, Time> heard;   // When the leader last heard from each member.
    v1::Configuration configuration;  // The leader's configuration before the present step.
    LogIndex configured_at;           // The entry that holds that configuration.
    // The size of the contents of each command that it has not answered, by session and sequence number.
    std::map<std::pair<uint64_t, uint64_t>, uint64_t> unanswered = {};
  };

  void FollowLeader(const ProcessStep& step);
  void CollectForVolume(const ProcessStep& step);
  void CollectForMembers(const ProcessStep& step, const v1::Configuration& configuration, SessionId session);
  CodeSet CausesInClient(const ClientRecord& record, const OpenCall& call) const;

  cell::Limits limits_;
  ClientRequests* requests_;
  Reporter* reporter_;
  std::set<std::string> sequencers_;  // The sequencers that a cell has given out.
  std::vector<Leadership> leaders_;   // The latest leadership of each replica, by its id.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_REFUSAL_CHECKER_H_
