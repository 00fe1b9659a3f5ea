// ExpiryChecker checks when one replica, as master, ends silent sessions, native ones and ZooKeeper's [L13, INV-56]. A master
// postpones an expiry by the longest time for which a KeepAlive can have been waiting, in its own queues or in a proxy's. That
// postponement is called the credit. The checker keeps its own record of the renewals and waits that the replica's steps show.
//
//   session.dead_ends  A silent session ends when its lease and its credit have passed. A session that somebody has ordered
//                      to end gets no credit.
//                      Broken by: a client with a lease of 12 s dies, nothing waits, and its session still exists after 13 s.
//   cause.session      A silent session ends no sooner than that.
//                      Broken by: a proxy reports a wait of 3 s, and the master ends a session behind it 14 s into such a lease.
//
// The steps do not show exactly when a lease began, or which waits the master has counted. So the first rule takes the latest end
// that is possible, and the second rule the earliest.
//
// The first rule does not judge an overdue session that is closing, or is ZooKeeper's, while the master has other work: the entry
// that ends the session may wait behind that work. The second rule reports nothing if there was no wait, for SessionLossChecker
// checks the lease itself.
#ifndef BRAMAH_SIM_CHECK_CAUSES_EXPIRY_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_EXPIRY_CHECKER_H_

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new checker. Times are by the replica's clock.
class ExpiryChecker {
 public:
  // `settings` must outlive the checker.
  explicit ExpiryChecker(const CauseSettings* settings) : settings_(settings) {}

  // Inputs were waiting for the replica's processor during the step that AfterStep gets next.
  void Busy() { busy_ = true; }
  // REQUIRES: the replica is ready.
  void AfterStep(const ProcessStep& step);
  // Returns by how much the master may postpone the expiry of any native session whose lease began at `since`. Returns 0 if the
  // replica is not a master.
  Duration CreditSince(Time since) const { return CreditOf(Session(), since); }
  // Returns the same for a ZooKeeper session.
  Duration ZooKeeperCreditSince(Time since) const;

 private:
  // A time before any reading of a clock, to which a duration can be added without overflow.
  static constexpr Time kBeforeAll = -kClusterTimeMax;

  // A period in which a KeepAlive can have been waiting.
  struct Wait {
    Time from = 0;
    Time to = 0;
    ConnId proxy;  // The connection of the proxy that has reported the wait. None for a wait of the master itself.
  };

  // What the steps of one mastership have shown about a session.
  struct Session {
    Time earliest_start = kBeforeAll;  // The present lease began no earlier than this.
    Time latest_start = kBeforeAll;    // The present lease began no later than this.
    Duration shortest_lease = 0;       // The lease is at least this long. 0 while the cell has not shown the session.
    Duration longest_lease = 0;        // The lease is at most this long.
    Time due_from = kBeforeAll;        // The master need not end the session before this time, whatever its lease is.
    // The connection on which all of the session's KeepAlives and requests came. Absent before the first, and none if they came
    // on several connections.
    std::optional<ConnId> only_conn;
    ConnId keep_alive_conn;         // The connection on which the latest KeepAlive came.
    uint64_t parking = 0;           // The number under which a proxy answers the session's KeepAlives [L11]. 0 if none does.
    uint64_t channel = 0;           // The proxy's channel on which the session was last renewed. 0 if it was renewed directly.
    bool zookeeper = false;         // The session is that of a ZooKeeper client.
    bool renewed_directly = false;  // The master has renewed the session at least once without a proxy.
    bool proxied = false;           // At least one KeepAlive or request came through a proxy.
    bool closing = false;           // The master has begun to close the session.
    bool end_ordered = false;       // The session ends on somebody's order, and not because its lease ran out.
  };

  // A session that the master has left to a proxy [L11].
  struct Parking {
    SessionId session;
    ConnId proxy;
  };

  // Identifies one connection of a ZooKeeper client.
  struct StreamKey {
    ConnId conn;      // The connection on which the replica gets the client's bytes.
    uint64_t number;  // ZkSegment::stream.
    friend std::strong_ordering operator<=>(const StreamKey&, const StreamKey&) = default;
  };
  // What the bytes of that connection have shown.
  struct Stream {
    std::string request_head;           // The client's handshake, up to the end of the session id.
    std::string response_head;          // The same of the master's handshake.
    SessionId session;                  // The session that the later of the two handshakes names.
    Duration asked_timeout = 0;         // The session timeout in the client's handshake.
    Duration granted_timeout = kNever;  // The session timeout in the master's handshake.
    Time active_at = kBeforeAll;        // When the replica last received a segment, or sent bytes.
    Time received_at = kBeforeAll;      // When the replica last received bytes.
    Time answered_upto = kBeforeAll;    // The latest `received_at` after which the master has sent bytes.
  };

  // The record of one term of office. A new master starts all leases anew, so nothing carries over.
  struct Mastership {
    Time began = 0;
    Time last_step_at = 0;
    Time next_scan = 0;                       // The next scan of all sessions checks what was due by this time.
    Time zookeeper_start = kNever;            // The timeouts of all ZooKeeper sessions may have begun anew as late as this.
    Time native_late_return = kBeforeAll;     // When a native session last reconnected near the end of its lease.
    Time zookeeper_late_return = kBeforeAll;  // The same for a ZooKeeper session, or when the processor was last busy.
    Duration lease_max = 0;                   // The largest bound on leases that the master has had.
    bool has_due_work = false;                // The master has set its timer for sessions to a time that has passed.
    std::vector<Wait> waits = {};             // The waits so far, in the order of their ends.
    std::map<SessionId, Session> sessions = {};
    std::map<uint64_t, Parking> parkings = {};    // All parkings so far, by number.
    std::map<ConnId, Time> park_renewed_at = {};  // When the master last granted a park lease to each proxy.
  };

  // Returns the record of a session, with the lengths of its lease brought up to date. Creates the record if there is none.
  // REQUIRES: the replica is a master. So do the functions below, except NoteReceivedSegment, NoteHandshake and CreditOf.
  Session& UpdatedSession(const ProcessStep& step, SessionId id);

  // These functions record the step's input.
  void NoteWaits(const ProcessStep& step);
  void NoteInput(const ProcessStep& step);
  void NoteReconnect(const ProcessStep& step, const v1::Hello& hello);
  void NoteEndOfParking(const ProcessStep& step, const v1::Relay& relay);
  void NoteClientMessage(const ProcessStep& step, bool through_proxy);
  // These functions record the step's effects.
  void NoteDueWork(const ProcessStep& step);
  void NoteSent(const ProcessStep& step, const Transmission& sent);
  void NoteSentToProxy(const ProcessStep& step, ConnId proxy, const v1::Relay& relay);
  void NoteRenewal(const ProcessStep& step, const Transmission& sent, const v1::KeepAliveReply& reply);
  void NoteEvent(const ProcessStep& step, const CoreEvent& event);
  // These functions record the bytes of ZooKeeper's clients.
  void NoteReceivedSegment(const ProcessStep& step, const v1::ZkSegment& segment);
  void NoteHandshake(const ProcessStep& step, Stream& stream);
  void NoteSentSegment(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment);
  // Updates the bounds of a ZooKeeper session's lease from all of its streams.
  void UpdateFromStreams(SessionId id, Session& session) const;

  // Returns the longest part of one wait that lies after `since`, but at most the largest credit. The master's own waits always
  // count. So do those of `proxy`, or those of all proxies if `proxy` is absent.
  Duration LongestWaitSince(Time since, std::optional<ConnId> proxy) const;
  // Returns the largest credit that the master may give a session whose lease began at `since`.
  Duration CreditOf(const Session& session, Time since) const;
  // Returns the latest time at which the session's lease can have begun, also by a park lease or a ZooKeeper handshake.
  Time LatestStartOf(SessionId id, const Session& session) const;
  // Returns whether the master has no other work behind which an entry could wait.
  bool IsIdle(const replica::ServerView& view) const;
  bool IsScanDue(const ProcessStep& step) const;

  void CheckNotEarly(const ProcessStep& step, SessionId id, Session& session) const;
  void CheckNotLate(const ProcessStep& step, SessionId id, Session& session) const;

  const CauseSettings* settings_;
  bool busy_ = false;                    // Busy was called for the present step.
  std::optional<Mastership> master_;     // Absent unless the replica is a master.
  std::map<StreamKey, Stream> streams_;  // A stream may begin before the mastership does.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_EXPIRY_CHECKER_H_
