// RequestLimitChecker checks cause.limit for the requests of native clients.
// - A replica delays exactly the requests that exceed their principal's rate, and for a second at most [C-76]. A request that
//   gives something up, such as CLOSE or RELEASE, is never delayed. The checker models core/admission/pace.h for that.
// - A master has no more writes in its log and unapplied than the limit, apart from those that give something up [D-65].
//
// The shortest run that breaks the promise: the rate is two requests a second, a client sends three at once, and the replica
// delays none of them.
//
// The rate of a request is not judged
// - while earlier requests wait, because the view does not show which request the replica has delayed;
// - if a replica that was told that its directory is stale ignores the request;
// - if the request is delayed and the replica has had ZooKeeper clients, which share the principals' rates;
// - if the request is not delayed, and the verdict depends on what the requests that waited earlier have cost.
// The place of a write is not judged if the master may have admitted it in an earlier step. The checker skips these cases without
// counting them: a request on an unknown connection, a step that sends a Farewell, and the place of a write that gives something
// up, that arrives while requests wait, or that finds fewer than half of the places in use.
#ifndef BRAMAH_SIM_CHECK_CAUSES_PREMISES_REQUEST_LIMIT_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_PREMISES_REQUEST_LIMIT_CHECKER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new checker. All times are readings of the replica's clock.
class RequestLimitChecker {
 public:
  // `settings` must outlive the checker.
  explicit RequestLimitChecker(const CauseSettings* settings) : settings_(settings) {}

  // Checks one step of the replica.
  void AfterStep(const ProcessStep& step);

 private:
  // A request costs one unit of its principal's rate, and a reply costs one for each whole kReplyUnitBytes.
  static constexpr uint64_t kDefaultRate = 500'000;  // The units per second if the plan sets no rate.
  static constexpr size_t kReplyUnitBytes = 4'096;
  static constexpr size_t kBytesPerChild = 40;    // Each child in the listing of a directory counts as this many bytes.
  static constexpr Duration kBurst = kSecond;     // A principal may be this far ahead of its rate without a delay.
  static constexpr Duration kDelayMax = kSecond;  // What a principal asks beyond the burst and this delay is forgiven.

  // Bounds on the time until which a principal has used up its rate. The exact time is unknown once requests have waited: a
  // copy of a waiting request is free, and a waiting request is refunded if its connection ends. What was forgiven because of a
  // refunded request stays forgiven.
  struct Account {
    Time paid_until_min = 0;  // Counts only the requests and replies that passed while no request waited.
    Time paid_until_max = 0;  // Counts all requests and replies.
  };

  // Advances `paid_until` by the cost of `units`.
  void Charge(const ProcessStep& step, size_t units, Time& paid_until) const;
  // Charges the principal for `sent` if that is or carries a large reply.
  void ChargeReply(const ProcessStep& step, ConnId conn, const Message& sent);
  // Records the principal of a new stream, and the inputs that limit what the checker can judge.
  void FollowInput(const ProcessStep& step, ConnId stream);
  // Records the streams that the step closes, its replies, and whether it arms the timer for delayed requests.
  void FollowEffects(const ProcessStep& step);

  void CheckRequest(const ProcessStep& step, ConnId stream, const v1::Command& command);
  // Charges `account` for the request, and checks that the step delays it exactly if it exceeds the rate.
  void CheckRate(const ProcessStep& step, const v1::Command& command, Account& account) const;
  // Checks that there was a place for `command`, if the step has appended it to the log.
  void CheckPlace(const ProcessStep& step, const v1::Command& command) const;
  // Returns the command in the log at `index`, or an empty one if the entry holds none.
  static v1::Command LoggedCommand(const raft::Log& log, LogIndex index);
  // Counts the clients' writes that are in the log and not applied yet, without the log's last entry.
  static uint64_t CountEarlierWrites(const replica::ServerView& view);

  const CauseSettings* settings_;
  std::map<ConnId, std::string> principals_;  // The principal of each open connection or channel, by its StreamOf.
  std::map<std::string, Account> accounts_;   // The account of each principal.
  bool requests_waited_ = false;              // Requests were waiting for the rate limit before the step.
  bool writes_were_held_ = true;              // Before the step, the replica did not serve, or writes waited for invalidations.
  bool admission_timer_armed_ = false;        // The timer that lets delayed requests go on is armed.
  bool has_zookeeper_clients_ = false;        // A ZooKeeper client has sent something to the replica.
  bool told_stale_ = false;                   // A peer has told the replica that its directory is an older copy.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_PREMISES_REQUEST_LIMIT_CHECKER_H_
