// SilenceChecker checks cause.timeout for connections: a process closes a connection on which it waits and nothing arrives. The
// promise covers three cases:
// - a client that has sent a request;
// - a proxy, on its connection to the master;
// - a replica, on the connection of a ZooKeeper client that has not sent its handshake.
//
// The shortest run that breaks the promise: a client sends a request, nothing arrives, and the client still keeps the
// connection when a timer fires 3 s later, which is after its stall time of 2 s (CauseSettings::stall).
//
// The checker looks for an overlong silence only when a timer fires. A silence of a client or a proxy is not judged, and begins
// anew, if the process was paused or a timer was late. A stale read begins no silence, and the end of the session ends one.
// A client that has left a silent connection before may also wait until a slow link has carried a long message [D-129].
#ifndef BRAMAH_SIM_CHECK_CAUSES_DEADLINES_SILENCE_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_DEADLINES_SILENCE_CHECKER_H_

#include <cstddef>
#include <map>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a process needs a new checker. All times are readings of the process's clock.
class SilenceChecker {
 public:
  // `settings` must outlive the checker.
  explicit SilenceChecker(const CauseSettings* settings) : settings_(settings) {}

  // Tells the checker that the process has not run for a while, and so may not have pinged its peer yet.
  void Resumed() { resumed_ = true; }
  // Checks one step of a replica or a client. A simulated proxy runs inside a client process, so one checker follows both.
  void AfterStep(const ProcessStep& step);

 private:
  static constexpr Duration kZooKeeperHandshakeMax = 10 * kSecond;

  // A period in which the process has waited for a connection and nothing has arrived on it.
  struct Silence {
    Time since = 0;
    Duration allowed = 0;  // The process must close the connection when the silence has lasted this long.
  };

  // Begins a silence on `conn` unless one is running, and raises the time that it may last to at least `allowed`.
  void AwaitMessage(const ProcessStep& step, ConnId conn, Duration allowed);
  // Begins each silence anew if the client or proxy has not run for a while.
  void RestartAfterPause(const ProcessStep& step, const TimerFired* timer);
  // Begins a silence when the client sends a request.
  void FollowClient(const ProcessStep& step);
  // Updates the fields that describe the proxy, and keeps a silence running on its connection to the master.
  void FollowProxy(const ProcessStep& step);
  void ForgetProxyConnection(ConnId conn);
  // Returns how long the proxy waits before it asks a silent master, and then again for the reply.
  Duration ProxyPatience() const;
  // Ends the silences of the connections that the step closes.
  void FollowCloses(const ProcessStep& step);
  // Reports and forgets each silence that had lasted too long when `timer` was due.
  void CheckDeadlines(const ProcessStep& step, const TimerFired& timer);

  const CauseSettings* settings_;
  std::map<ConnId, Silence> silences_;  // The running silences.
  bool resumed_ = false;                // Resumed was called after the latest step of the client.

  // The latest connection of a client's session.
  ConnId session_conn_;
  std::map<ConnId, Time> dialled_at_;  // The dials that are under way.
  Duration handshake_time_ = 0;  // The time from the dial to the server's handshake, which stands for a round trip.
  Duration longest_lease_ = 0;   // That the client has been given.
  bool has_stalled_ = false;     // The client has closed a connection for its silence, so it knows that its link may be slow.

  // The connections of a proxy.
  ConnId uplink_;                      // The connection to the master. None until the proxy sends a Renewal on it.
  Time renewal_sent_at_ = 0;           // When the proxy sent its latest Renewal.
  Duration renewal_round_trip_ = 0;    // How long the master's latest reply to a Renewal took.
  std::map<ConnId, Duration> leases_;  // The master's latest lease that the proxy has passed to each of its clients.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_DEADLINES_SILENCE_CHECKER_H_
