// lease.session at a ZooKeeper front end [L9]. A master answers a read or a ping, or says that a session has expired, only with
// proof that it has led since the request arrived. It expires a session no sooner than a timeout after its election, and after
// the arrival of the latest request that it has answered; nor within five sixths of the timeout after it, or a predecessor, may
// have sent to the client. It sends only within its margin after a confirmed round, and no event to a client that has been silent
// for half of the timeout.
//
// cause.limit, which needs the same frames: a master that nothing else hinders delays a read for a second at most [C-76].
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

class ZooKeeperLeaseChecker {
 public:
  explicit ZooKeeperLeaseChecker(const LeaseSettings& settings) : settings_(settings) {}

  // Precedes the other calls of a step. `at_once`: the replica may answer a read without waiting for anything.
  void Begin(Time now, bool at_once);
  // Sets for how long a master may send after the start of its latest confirmed round.
  void set_margin(Duration margin) { margin_ = margin; }
  // The replica has become master with the state after that entry. No predecessor knew a session that a later entry opens.
  void TakeOver(Position applied) { taken_over_at_ = applied; }

  void Received(Time now, ConnId conn, const v1::ZkSegment& segment);
  // `leader` is null if the replica does not lead, and so only relays.
  void Sent(const LocalStep& step, ConnId conn, const v1::ZkSegment& segment, const LeaderLeaseChecker* leader);
  void Expires(const LocalStep& step, SessionId session, Duration timeout, Time elected_at) const;

 private:
  struct Pending {
    uint64_t xid = 0;
    bool reads = false;
    Time arrived_at = 0;
  };
  struct Conversation {
    std::string requests;   // The bytes of the client's incomplete frame.
    std::string responses;  // The bytes of the replica's incomplete frame.
    bool greeted = false;   // The handshake has arrived.
    bool closes = false;    // A closeSession has arrived, so the client no longer relies on its session.
    SessionId session;      // The session is none until the handshake is answered.
    Duration timeout = 0;
    Time active_at = 0;  // When the latest segment from the client arrived, or the latest response left.
    Time hindered_at = 0;  // When a write or a full window may last have kept its reads waiting.
    uint64_t unread = 0;   // The client has not yet confirmed so many bytes.
    bool relayed = false;
    std::vector<Pending> pending;
  };

  void Responded(const LocalStep& step, Conversation& conversation, std::string_view frame, const LeaderLeaseChecker* leader);
  void CheckDelay(const LocalStep& step, const Conversation& conversation, Time arrived_at) const;

  LeaseSettings settings_;
  Time stepped_at_ = 0;
  Time hindered_at_ = 0;
  std::map<std::pair<ConnId, uint64_t>, Conversation> conversations_;  // The key is a connection and a stream.
  std::map<SessionId, Time> renewed_at_;
  std::map<SessionId, Time> sent_at_;
  Duration margin_ = 0;
  Position taken_over_at_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_ZOOKEEPER_LEASE_CHECKER_H_
