// What a replica can tell those who look after it, in plain values.
#ifndef BRAMAH_NET_REAL_METRICS_REPLICA_METRICS_H_
#define BRAMAH_NET_REAL_METRICS_REPLICA_METRICS_H_

#include <array>
#include <cstdint>
#include <map>
#include <string>

#include "core/base/time.h"
#include "core/wire/kinds.h"
#include "core/wire/wire.pb.h"
#include "prometheus/client_metric.h"

namespace bramah::net_real {

// Counted since the replica started.
struct Tally {
  std::map<v1::CommandKind, uint64_t> requests;       // of clients; NONE: kinds that this release does not know
  std::map<v1::Code, uint64_t> answers;               // to these
  std::map<v1::SessionEnd, uint64_t> sessions_ended;  // by this replica as master; not those that clients closed
  uint64_t keepalives = 0;

  void Hear(const Message& message);
};

// A histogram for the path of every request, where the atomic additions of prometheus::Histogram would cost too much.
class Latencies {
 public:
  void Observe(Duration latency);
  // In seconds.
  prometheus::ClientMetric::Histogram Collect() const;

 private:
  static constexpr std::array<Duration, 11> kBounds = {
      100 * kMicrosecond, 300 * kMicrosecond, kMillisecond, 3 * kMillisecond, 10 * kMillisecond, 30 * kMillisecond,
      100 * kMillisecond, 300 * kMillisecond, kSecond,      3 * kSecond,      10 * kSecond};

  std::array<uint64_t, kBounds.size() + 1> counts_ = {};
  double sum_ = 0;  // nanoseconds
};

// Whose replicas answer at most of the endpoints in --members.
enum class ListedCell : uint8_t { kOwn, kUnknown, kOther };

struct ReplicaMetrics {
  v1::StatusReply status;   // as others are told it; of member 0 until the replica has recovered
  bool receives_snapshot = false;  // from the leader, so its own state is far behind
  bool has_master = false;  // it knows who leads, or leads itself and a majority has just confirmed that
  bool is_master = false;   // it serves clients
  Duration write_held = 0;  // for so long the oldest write has waited for clients to drop what they keep of it
  Duration disk_busy = 0;   // for so long the disk has been at the present write to the log
  uint64_t connections = 0;            // that others have made to this replica
  uint64_t plaintext_connections = 0;  // of these
  uint64_t locks = 0;        // held, of the cell
  uint64_t lock_delays = 0;  // pending
  uint64_t lock_waiters = 0;
  Duration oldest_hold = 0;
  std::map<std::string, int64_t> due_clients;  // as in ServerTls
  ListedCell listed = ListedCell::kOwn;  // set by whoever has asked them
  Tally tally;
  prometheus::ClientMetric::Histogram reads;      // how long requests were here; seconds
  prometheus::ClientMetric::Histogram writes;
  prometheus::ClientMetric::Histogram log_syncs;  // seconds
  prometheus::ClientMetric::Histogram failovers;  // that ended with this replica as master; seconds
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_METRICS_REPLICA_METRICS_H_
