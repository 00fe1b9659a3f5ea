// ClientSessionChecker checks what the client library owes for its session and for the session's connection. It measures each
// deadline by the client's own clock.
//
//   event.delivery  Events tell the application of each change of the session's state and of its master.
//                   Broken if the lease ends, and the library enters jeopardy without the event kSessionJeopardy.
//   read.stale      A stale read asks for a state no older than any reply that has ended a call of the session.
//                   Broken if a reply shows entry 9, and the next stale read would accept entry 8.
//   cause.timeout   Timers are set for the end of the lease and for the next dial. Without a lease, a dial follows a broken
//                   connection only after a back-off. A connection is closed as stalled only after a silence, or near the end of
//                   the lease.
//                   Broken if a message arrives, and the library closes the connection as stalled a millisecond later.
//   cause.feature   The library tells the cell what the session is and needs, and records its cell.
//                   Broken if the client holds a lock, and its KeepAlive does not say so. The clauses are:
//     /cell_recorded       When a session opens, the client's record names the incarnation of the cell that made it.
//     /session_options     A CreateSession has the lease and the takeover options of an open OPEN_SESSION call.
//     /early_renewal       A KeepAlive asks for early renewal if the client holds or acquires a lock [D-120].
//     /handshake_identity  A handshake names the session, the master's epoch and, while the session is alive, the cell.
//
// The checker ignores connections other than the session's, such as those of a survey. It looks at timers only while the session
// is alive, and only after the dial timer or an input of the session's connection other than a Reply.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_SESSION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_SESSION_CHECKER_H_

#include <cstdint>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new checker. All times are readings of the client's clock.
class ClientSessionChecker {
 public:
  // `settings` must outlive the checker.
  explicit ClientSessionChecker(const CauseSettings* settings) : settings_(settings) {}

  // Checks one step of the client. `record` has the application's open calls, including the one that the step takes.
  void AfterStep(const ProcessStep& step, const ClientRecord& record);

 private:
  // The back-off before a dial may double with each failure: 50 ms after the first, and never more than kBackoffMax.
  static constexpr Duration kBackoffBase = 25 * kMillisecond;
  static constexpr Duration kBackoffMax = 2 * kSecond;
  static constexpr int kDoublingsMax = 7;
  // A dial that times out counts as this many failures, because the client backs off longest from a slow master [D-106].
  static constexpr int kFailuresPerTimeout = 32;

  // Returns whether the application has been told that it has a session, which may be in jeopardy.
  bool IsToldAlive() const { return told_state_ != client::SessionState::kNone; }
  bool ClosesConnection(const ProcessStep& step, Effects::Ref ref) const;

  // Records what the step's input shows. `on_conn` says whether the input is about the session's connection.
  void RecordInput(const ProcessStep& step, bool on_conn);
  void RecordTimer(TimerId timer, Time at);
  // Records the end of the session's connection, and checks the reason if that is kStalled.
  void OnConnectionEnded(const ProcessStep& step, CloseReason why);
  // Checks and records a dial for the session. `conn_broke` says that the step's input is the end of the previous connection.
  void OnDial(const ProcessStep& step, const Effects::ConnectOp& dial, bool conn_broke);
  // Passes the step's closes, dials and timers to the three functions above, in their order.
  void FollowEffects(const ProcessStep& step, bool conn_broke);
  // Sets `acquiring_` if the step takes an ACQUIRE call and sends its request.
  void RecordAcquire(const ProcessStep& step);

  void CheckEvents(const ProcessStep& step);
  void CheckCreateSessions(const ProcessStep& step, const ClientRecord& record) const;
  void CheckEarlyRenewal(const ProcessStep& step) const;
  void CheckStaleReads(const ProcessStep& step);
  void CheckTimers(const ProcessStep& step) const;

  const CauseSettings* settings_;

  // The session.
  client::SessionState told_state_ = client::SessionState::kNone;  // The state according to the events so far.
  Epoch epoch_;                                                    // The master's epoch after the latest step.
  Time lease_end_ = 0;                                             // The end of the lease after the latest step.
  // An ACQUIRE was sent in the step of its call, and no reply, session item or answer has followed.
  bool acquiring_ = false;
  uint64_t seen_index_ = 0;  // The highest log index in a reply that has ended a call of this session.

  // The session's connection.
  ConnId conn_;          // The latest dial. None after that connection has ended.
  Time up_at_ = kNever;  // When the handshake of the latest dial arrived. kNever until then.
  Time heard_at_ = 0;    // When the latest handshake or message arrived.
  int failures_ = 0;     // The number of connections that have ended since the lease was last extended.

  // The deadlines of the timers kLease and kConnect. Each is kNever if the timer is cancelled or was never armed.
  Time lease_timer_ = kNever;
  Time dial_timer_ = kNever;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_SESSION_CHECKER_H_
