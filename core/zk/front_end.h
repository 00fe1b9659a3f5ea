// FrontEnd: ZooKeeper's client protocol in a replica. Its Gateway has the clients that are connected here, and its Service serves
// those of all replicas while this one is the master.
#ifndef BRAMAH_CORE_ZK_FRONT_END_H_
#define BRAMAH_CORE_ZK_FRONT_END_H_

#include <cstdint>

#include "core/wire/wire.pb.h"
#include "core/zk/context.h"
#include "core/zk/gateway.h"
#include "core/zk/service.h"

namespace bramah::zk {

class FrontEnd {
 public:
  // `options` outlives it.
  explicit FrontEnd(const Options* options) : options_(options), gateway_(options), service_(options) {}

  // Whether `conn` is a client's, or the gateway's connection to the master.
  bool Owns(ConnId conn) const { return gateway_.clients().contains(conn) || gateway_.IsRelay(conn); }
  // A segment on a connection that it owns, or on one that another replica has opened. `date_ms`: as in Deliver.
  void OnSegment(const Context& ctx, ConnId conn, const v1::ZkSegment& message, int64_t date_ms);
  // REQUIRES: Owns(conn).
  void OnConnDown(const Context& ctx, ConnId conn);
  // Once at the end of a step; arms TimerId::kZooKeeper.
  void Settle(const Context& ctx);
  void OnTimer() {
    armed_at_ = kNever;
    service_.BeginTurn();
  }
  // Leadership is gone. Before any later entry is applied.
  void Resign(const Context& ctx);

  // Whether nothing is to do as long as the cell has no store.
  bool idle() const { return gateway_.idle() && service_.idle(); }
  Gateway& gateway() { return gateway_; }
  Service& service() { return service_; }
  const Service& service() const { return service_; }

 private:
  void Emit(const Context& ctx, ConnId link, const Segment& segment);

  const Options* options_;
  Gateway gateway_;
  Service service_;
  Time armed_at_ = kNever;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_FRONT_END_H_
