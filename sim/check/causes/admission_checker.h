// AdmissionChecker checks which clients a replica or a proxy admits and which it turns away [INV-51, INV-55].
//
// cause.refusal: a server turns a client away only for a cause, such as a limit, a wrong certificate or another cell's id.
//   Broken by: a replica without clients answers a handshake with LIMIT_REACHED.
// cause.limit: a server admits no client beyond its limits, and the cell admits no session or handle beyond its own.
//   Broken by: a proxy with a limit of one client admits a second.
// cause.timeout: a proxy without a master sends its clients away after the stall time of 2 s, so that they can look for the
//   master themselves. It sends a lock holder away at once if its chosen lease is short: at most four stall times.
//   Broken by: a proxy loses its master, and still has a client when its timer fires 3 s later.
//
// A place is room for one client connection under a server's limit. A ZooKeeper client that connects to a replica with a limit
// counts as not judged, because the checker cannot see when it takes its place. Where the number of free places is uncertain,
// both an admission and a refusal pass. Connections between replicas are not checked, nor are those that a replica closes without
// a Farewell, or that a proxy closes on the master's order.
#ifndef BRAMAH_SIM_CHECK_CAUSES_ADMISSION_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_ADMISSION_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>

#include "sim/check/applied_entry.h"
#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/code_set.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a replica or proxy needs a new checker.
class AdmissionChecker {
 public:
  // `settings` must outlive the checker.
  explicit AdmissionChecker(const CauseSettings* settings) : settings_(settings) {}

  // Checks a step of the replica or proxy. Must be called for each of its steps.
  void AfterStep(const ProcessStep& step);
  // Checks the number of sessions, and the handles and owned nodes of the entry's session. `cell` is the state after the entry.
  static void CheckQuotas(const AppliedEntry& entry, const cell::Cell& cell, const cell::Limits& limits, Reporter* reporter);

 private:
  // A connection from a client, as its handshake describes it.
  struct Inbound {
    std::string principal;
    uint64_t cell_id = 0;        // The cell of the client's session. 0 if it has none.
    bool proven = true;          // False if the client's certificate contradicts its handshake.
    bool proxy = false;          // Whether the client is a proxy.
    bool zookeeper = false;      // Whether the client has come to the ZooKeeper port.
    bool has_session = false;    // Whether the client has named a session, or was given one on this connection.
    bool wants_session = false;  // Whether the client has or will ask for a session. Otherwise it only makes queries.
    Duration chosen_lease = 0;   // The lease length that the session has chosen. 0 if it has chosen none.
    uint64_t nonce = 0;          // The highest nonce of the client's KeepAlives.
  };
  // The checker cannot see when a ZooKeeper client takes its place, nor which sessions are behind a proxy. It therefore knows
  // only two bounds on how full a replica is.
  enum class Bound { kLower, kUpper };
  // The places of a replica that are not free for a new client.
  struct Occupancy {
    uint64_t taken = 0;           // The places of the other clients.
    uint64_t same_principal = 0;  // How many of those belong to the new client's principal.
    uint64_t reserved = 0;        // The places that are kept for sessions whose clients are not connected.
  };

  // Records the clients that come and go in the step's input, and the state of a proxy's connection to the master.
  void FollowConnections(const ProcessStep& step);
  // Checks the connections that the step closes, and forgets their clients.
  void FollowCloses(const ProcessStep& step);
  Occupancy OccupancyFor(const Inbound& client, Bound bound) const;
  // Returns whether the replica has no place for this new client, if its occupancy is at `bound`.
  bool IsFull(const Inbound& client, Bound bound) const;
  // Returns whether the proxy has more connections than its limit allows.
  bool IsProxyOverLimit() const;
  // Checks a client that has connected in this step and was not turned away.
  void CheckAdmitted(const ProcessStep& step, const Inbound& client) const;
  // Returns the refusals of `client` that have a cause in this step of a replica.
  CodeSet CausesAtReplica(const ProcessStep& step, const Inbound& client) const;
  // Returns the refusals of any client that have a cause in this step of a proxy.
  CodeSet CausesAtProxy(const ProcessStep& step) const;
  // Checks a client that is turned away with `code`. OK stands for a closed connection, which any cause explains.
  void CheckFarewell(const ProcessStep& step, ConnId conn, v1::Code code) const;
  // Reports if a proxy without a master keeps the client of `alive`, although that client holds a lock with a short lease.
  void CheckKept(const ProcessStep& step, const v1::KeepAlive& alive);
  // Checks, when a proxy's timer fires, that it has no clients if it has long been without a master.
  void CheckProxyTimer(const ProcessStep& step) const;

  const CauseSettings* settings_;
  std::map<ConnId, Inbound> clients_;  // The open connections from clients.
  uint64_t sessions_ = 0;              // The number of sessions in the replica's cell before the step.
  ConnId uplink_;                      // The proxy's open connection on which a master has responded. None if it has no master.
  Time had_uplink_ = 0;                // The local time of the proxy's latest step that began with such a connection.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_ADMISSION_CHECKER_H_
