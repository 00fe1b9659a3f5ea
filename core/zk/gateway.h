// Gateway: the ZooKeeper clients that are connected to this replica. Such clients cannot be redirected, so every replica accepts
// them and passes their bytes to the master and back [D-89]. It reads only the session of a handshake, for admission.
// When the master changes it closes their connections, and they resume their sessions on new ones.
#ifndef BRAMAH_CORE_ZK_GATEWAY_H_
#define BRAMAH_CORE_ZK_GATEWAY_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/btree_set.h"
#include "core/zk/context.h"
#include "core/zk/link.h"
#include "core/zk/meter.h"
#include "core/zk/service.h"

namespace bramah::zk {

class Gateway {
 public:
  struct Client {
    Origin origin;
    Meter meter = {};
    std::string held = {};                // what it has sent while it is not routed, or waits for its turn on the link
    std::vector<v1::SaslStep> sasl = {};  // that came while it was not routed
    Time deadline = kNever;               // for being routed; kNever: it is
  };

  // `options` outlives it.
  explicit Gateway(const Options* options) : options_(options) {}

  // `service` is that of this replica.
  void OnClientUp(const Context& ctx, ConnId conn, Origin origin);
  // Returns the four-letter word if the client has begun with one; the caller then answers it.
  std::string_view FromClient(const Context& ctx, ConnId conn, const Segment& segment, Service& service);
  void OnClientDown(const Context& ctx, ConnId conn, Service& service);
  // A segment on the relay connection.
  void FromMaster(const Context& ctx, const Segment& segment);
  // Sends the segment to the client `segment.stream`, and closes the connection if it is the last.
  void ToClient(const Context& ctx, const Segment& segment);

  // The connection to the master. `problem`: why it cannot be used, cause and remedy; empty: it can.
  bool IsRelay(ConnId conn) const { return conn && conn == relay_; }
  ReplicaId master() const { return master_; }
  void OnRelayUp(const Context& ctx, std::string_view problem);
  void OnRelayDown(const Context& ctx);

  // Once at the end of a step.
  void Settle(const Context& ctx, Service& service);
  // When Settle has something to do without any other input.
  Time due() const;
  // The connections that it has closed since the last call.
  std::vector<ConnId> TakeClosed() { return std::exchange(closed_, {}); }

  bool idle() const { return clients_.empty() && !master_ && closed_.empty(); }
  const std::map<ConnId, Client>& clients() const { return clients_; }
  const Traffic& traffic() const { return traffic_; }

 private:
  void Forward(const Context& ctx, const Segment& segment, Service& service) const;
  // Forwards the segment with as many of the held bytes as the link has room for.
  void ForwardHeld(const Context& ctx, Client& client, Segment segment, Service& service);
  void SetDeadline(ConnId conn, Client& client, Time deadline);
  void Close(const Context& ctx, ConnId conn);
  void Forget(ConnId conn);
  void FindMaster(const Context& ctx, const Route& route);
  // Closes the relay connection and those of all routed clients.
  void LeaveMaster(const Context& ctx, Service* service);

  const Options* options_;
  std::map<ConnId, Client> clients_;
  absl::btree_set<std::pair<Time, ConnId>> deadlines_;
  absl::btree_set<ConnId> silent_;   // have not been admitted yet
  absl::btree_set<ConnId> waiting_;  // have begun their handshakes, and wait for a master
  std::vector<ConnId> closed_;
  Traffic traffic_;
  DropLog drop_log_;

  ReplicaId master_;  // to which clients are routed; none: to nobody
  Term term_;         // in which that one leads
  ConnId relay_;      // none: the master is this replica
  Link link_;         // of that connection
  bool reaches_master_ = false;
  uint64_t dials_ = 0;
  Time dial_at_ = INT64_MIN;  // not before
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_GATEWAY_H_
