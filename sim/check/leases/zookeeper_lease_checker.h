// ZooKeeperLeaseChecker checks what a master promises to ZooKeeper's clients [L9]. Such a client is granted no lease. It trusts
// its session for a part of its timeout after any frame that it reads, so the checker follows the frames of each connection.
//
// lease.session:
//   - A master answers a read or a ping, or says that a session has expired, only with proof that it has led since the request
//     arrived.
//   - A master expires a session no sooner than a timeout after its election, and after the arrival of the latest request that it
//     has answered. It also waits for five sixths of the timeout after it, or a predecessor, may have sent to the client.
//   - A master sends only within a margin after the start of its latest confirmed round.
//   - A master sends no event to a client that has been silent for more than half of its timeout.
//   Broken by: a master answers a ping of a session with a timeout of 10 s, and expires that session 9 s later.
// cause.limit: a master that nothing else hinders delays a read for at most a second, and E_min more [C-76].
//   Broken by: a rate limit holds a read back for five seconds.
//
// A late read counts as not judged if a follower has relayed it, or if it may have waited for a write, for proof of leadership,
// for a pause of the master, or for its client to read. Nothing is checked of a replica that does not lead. The margin does not
// apply once the client has asked to close its session.
#ifndef BRAMAH_SIM_CHECK_LEASES_ZOOKEEPER_LEASE_CHECKER_H_
#define BRAMAH_SIM_CHECK_LEASES_ZOOKEEPER_LEASE_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/leases/leader_lease_checker.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica needs a new checker. All times are by the replica's clock.
class ZooKeeperLeaseChecker {
 public:
  explicit ZooKeeperLeaseChecker(const LeaseSettings& settings) : settings_(settings) {}

  // Begins a step. Must be called before Received, Sent and Expires. `may_read_at_once` says whether the replica may answer a
  // read without waiting for anything.
  void Begin(Time now, bool may_read_at_once);
  // Sets for how long a master may send after the start of its latest confirmed round.
  void set_margin(Duration margin) { margin_ = margin; }
  // Records that the replica has become master with the state after the entry `applied`. No predecessor knew a session that a
  // later entry opens.
  void TakeOver(Position applied) { taken_over_at_ = applied; }

  // Records the requests in a segment that the replica receives.
  void Received(Time now, ConnId conn, const v1::ZkSegment& segment);
  // Checks a segment that the replica sends. `leader` is null if the replica does not lead, and so only relays.
  void Sent(const LocalStep& step, ConnId conn, const v1::ZkSegment& segment, const LeaderLeaseChecker* leader);
  // Checks the master's decision to expire a session.
  void Expires(const LocalStep& step, SessionId session, Duration timeout, Time elected_at) const;

 private:
  // A request that has not been answered.
  struct Pending {
    uint64_t xid = 0;    // The id that the response repeats. 0 for the handshake.
    bool reads = false;  // Whether the request is a read or a ping.
    Time arrived_at = 0;
  };
  // The bytes between the replica and one client, which may be connected through a follower.
  struct Conversation {
    // Records a complete request. `frame` is without its length.
    void Requested(Time now, std::string_view frame);

    std::string requests;          // The bytes of the client's incomplete frame.
    std::string responses;         // The bytes of the replica's incomplete frame.
    bool greeted = false;          // Whether the handshake has arrived.
    bool closes = false;           // Whether a closeSession has arrived, so that the client no longer relies on its session.
    SessionId session;             // The client's session. None until the handshake is answered, and if it is refused.
    Duration timeout = 0;          // The timeout that the response to the handshake has named.
    Time active_at = 0;            // When the latest segment from the client arrived, or the latest response left.
    Time hindered_at = 0;          // When a write or a full window may last have kept the client's reads waiting.
    uint64_t unread = 0;           // The number of sent bytes that the client has not yet confirmed.
    bool relayed = false;          // Whether a follower relays the conversation.
    std::vector<Pending> pending;  // The unanswered requests, in the order of their arrival.
  };
  // A connection, and the stream on it. A follower relays each of its clients on a stream of its own; a direct client has 0.
  using StreamKey = std::pair<ConnId, uint64_t>;

  // Returns whether the client has left so much unread that the replica may be holding its responses back.
  bool MayHaveFullWindow(const Conversation& conversation) const;
  // Checks a complete frame that the replica sends. `frame` is without its length.
  void Responded(const LocalStep& step, Conversation& conversation, std::string_view frame, const LeaderLeaseChecker* leader);
  // Checks for how long a read that is answered now has waited.
  void CheckDelay(const LocalStep& step, const Conversation& conversation, Time arrived_at) const;
  // Returns the earliest time at which the master may expire the session.
  Time EarliestExpiry(SessionId session, Duration timeout, Time elected_at) const;

  LeaseSettings settings_;
  Time stepped_at_ = 0;   // When the latest step began.
  Time hindered_at_ = 0;  // When the replica was last unable to answer reads at once, or may have been paused.
  std::map<StreamKey, Conversation> conversations_;
  std::map<SessionId, Time>
      renewed_at_;                     // For each session, the arrival of the latest request that the replica answered as leader.
  std::map<SessionId, Time> sent_at_;  // For each session, when the replica last sent to it as leader.
  Duration margin_ = 0;                // See set_margin.
  Position taken_over_at_;             // See TakeOver.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_ZOOKEEPER_LEASE_CHECKER_H_
