// ExpiryChecker: judges when one replica, as master, ends silent sessions, native and ZooKeeper's [L13, INV-56]. It keeps its own
// record of the renewals and waits that the replica's inputs show, by the replica's clock.
//
// session.dead_ends  A silent session ends when its lease and the longest wait that can have delayed it have passed.
// cause.session      It ends no sooner than that.
#ifndef BRAMAH_SIM_CHECK_CAUSES_EXPIRY_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_EXPIRY_CHECKER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

class ExpiryChecker {
 public:
  // `settings` outlives it.
  explicit ExpiryChecker(const CauseSettings* settings) : settings_(settings) {}

  // Inputs wait for the replica's processor during the next step.
  void Busy() { busy_ = true; }
  // REQUIRES: the replica is ready.
  void AfterStep(const ProcessStep& step);
  // Returns by how much the master may postpone the expiry of any native session whose lease began at `since`.
  Duration CreditSince(Time since) const { return CreditOf(Session(), since); }
  // Returns the same for a ZooKeeper session.
  Duration ZooKeeperCreditSince(Time since) const;

 private:
  static constexpr Time kBeforeAll = -kClusterTimeMax;

  struct Wait {
    Time from = 0;
    Time to = 0;
    ConnId proxy;  // The proxy that has reported it; none for the master's own.
  };
  struct Session {
    // Its lease has begun between these two instants, and lasts between these two lengths.
    Time earliest = kBeforeAll;
    Time latest = kBeforeAll;
    Duration shortest = 0;
    Duration longest = 0;
    Time due_from = kBeforeAll;  // The master had no reason to end it before, whatever its lease was.
    std::optional<ConnId> way;   // All its messages came by this connection; none if by several. It is absent before the first.
    ConnId asked_by;             // Its latest KeepAlive came by this connection.
    uint64_t parking = 0;
    uint64_t channel = 0;  // The proxy has this number for the client that was parked.
    bool zookeeper = false;
    bool direct = false;   // It was renewed without a proxy.
    bool proxied = false;  // One of its messages came through a proxy.
    bool closing = false;
    bool ordered = false;  // It is closing on somebody's order.
  };
  // This is one connection of a ZooKeeper client.
  struct Stream {
    std::string request;  // These two hold the beginning of the handshake.
    std::string response;
    SessionId session;
    Duration asked = 0;  // These two are timeouts.
    Duration granted = kNever;
    Time active_at = kBeforeAll;
    Time received_at = kBeforeAll;
    Time answered_upto = kBeforeAll;  // The master has sent bytes since it received some at this instant.
  };
  struct Mastership {
    Time began = 0;
    Time stepped_at = 0;
    Time mark = 0;                  // The next look judges what was due by then.
    Time zookeeper_from = kNever;   // All ZooKeeper sessions have begun a timeout by then.
    Time crowd_at = kBeforeAll;     // A native session has returned late.
    Time zk_crowd_at = kBeforeAll;  // A ZooKeeper session has returned late, or a burst of events may have lasted.
    Duration lease_max = 0;
    std::vector<Wait> waits = {};
    std::map<SessionId, Session> sessions = {};
    std::map<uint64_t, std::pair<SessionId, ConnId>> parkings = {};
    std::map<ConnId, Time> park_renewed = {};
  };

  Session& Of(const ProcessStep& step, SessionId id);
  void NoteWaits(const ProcessStep& step);
  void NoteInput(const ProcessStep& step);
  void NoteSent(const ProcessStep& step, const Transmission& sent);
  void NoteSegment(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment, bool sent);
  void NoteEvent(const ProcessStep& step, const CoreEvent& event);
  void FollowStreams(SessionId id, Session& session) const;
  // Counts the master's own waits, and those of the proxy `way`, or of all proxies if it is absent.
  Duration LongestSince(Time since, std::optional<ConnId> way) const;
  Duration CreditOf(const Session& session, Time since) const;
  void CheckNotEarly(const ProcessStep& step, SessionId id, Session& session) const;
  void CheckNotLate(const ProcessStep& step, SessionId id, Session& session) const;

  const CauseSettings* settings_;
  bool busy_ = false;
  std::optional<Mastership> master_;
  std::map<std::pair<ConnId, uint64_t>, Stream> streams_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_EXPIRY_CHECKER_H_
