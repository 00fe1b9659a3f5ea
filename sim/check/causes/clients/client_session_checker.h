// What a client owes for its session and its connection, at each step and by its own clock.
//
//   event.delivery  the events of a session tell the application of each change of its state and of its master
//   cause.feature   greetings, CreateSessions and KeepAlives say what the session is and needs, and the client records its cell
//   read.stale      a stale read asks for a state no older than any response that has ended a call of the session
//   cause.timeout   a timer is set for the end of the lease and for the next dial, a dial follows a failure only after a
//                   back-off, and a connection is called stalled only after a silence or near the end of the lease;
//                   a KeepAlive that a proxy has queued is repeated neither sooner nor later than that proxy asks [D-122]
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_SESSION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_SESSION_CHECKER_H_

#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new one.
class ClientSessionChecker {
 public:
  // `settings` outlives it.
  explicit ClientSessionChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterStep(const ProcessStep& step, const ClientRecord& record);

 private:
  void CheckEvents(const ProcessStep& step);
  void CheckMessages(const ProcessStep& step, const ClientRecord& record);
  void CheckDial(const ProcessStep& step, const Effects::ConnectOp& dial, bool broken);
  void CheckClose(const ProcessStep& step, CloseReason why);
  void CheckQueued(const ProcessStep& step);
  void CheckStaleReads(const ProcessStep& step);
  void CheckTimers(const ProcessStep& step) const;

  const CauseSettings* settings_;
  client::SessionState told_ = client::SessionState::kNone;
  Epoch epoch_;
  bool acquires_ = false;  // An Acquire was sent as it was called, and nothing has been answered since.
  ConnId conn_;            // The latest dial, until it ends.
  Time up_at_ = kNever;
  Time heard_at_ = 0;
  int failures_ = 0;  // So many connections have ended since a master last extended the lease.
  Time lease_end_ = 0;
  Time lease_timer_ = kNever;
  Time dial_timer_ = kNever;
  Time probe_timer_ = kNever;
  uint64_t queueable_ = 0;  // The nonce of the latest KeepAlive, unless that was a holder's.
  Duration granted_ = 0;    // The length of the latest lease.
  Time queued_until_ = 0;
  uint64_t seen_index_ = 0;  // A call of the present session has ended with a response of this index.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_SESSION_CHECKER_H_
