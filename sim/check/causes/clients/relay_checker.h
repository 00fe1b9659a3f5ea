// RelayChecker checks cause.feature for the traffic that passes through a proxy [D-95]. The proxy has one connection to the
// master, on which Relay messages carry a channel for each of its clients. The clauses are:
//
//   /relay_unchanged     The proxy passes each message of the master to its client in the same step. It may change only the
//                        fields that are meant for proxies or that locate the master.
//   /relay_acknowledged  The proxy acknowledges each invalidation of its own cache in the same step.
//   /relay_closed        If the client or the master ends a channel, the proxy ends it on the other side in the same step.
//
// The shortest run that breaks the promise: the master sends a Reply on an open channel, and the proxy drops it.
//
// The checker skips, without counting them, a message on a channel that is not open, and a step in which the proxy loses its
// master. Such a step ends all channels.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENTS_RELAY_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENTS_RELAY_CHECKER_H_

#include <set>

#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a proxy needs a new checker.
class RelayChecker {
 public:
  // Checks one step of the proxy's process.
  void AfterStep(const ProcessStep& step);

 private:
  // Checks that the step sends the message in `relay` to the channel's client, if that message is of the type M.
  template <class M>
  static void CheckPassedOn(const ProcessStep& step, const v1::Relay& relay);
  static void CheckAcknowledged(const ProcessStep& step, const v1::Relay& relay);
  // Adds the channels that the step opens, and removes those that it closes towards the master or towards the client.
  void FollowChannels(const ProcessStep& step);
  // Follows FollowChannels. A channel that the step's input has ended must be gone by then.
  void CheckClosed(const ProcessStep& step) const;

  // The channels that are open at the present master. The number of a channel is the id of the client's connection to the proxy.
  std::set<ConnId> channels_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENTS_RELAY_CHECKER_H_
