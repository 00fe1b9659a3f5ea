// Health: since when each process and link has been within the limits under which the cell promises progress.
//
// With E the minimum election timeout, the limits are:
//   process  it runs, is not paused, and its clock goes and is trusted
//   replica  also: it has recovered, its disk is intact and writable, and a sync and the network's round trip take at most 3/4 E
//   link     it is open in both directions, and at most 5 % of all messages are lost or late. A replica's sync and its round trip
//            take at most 3/4 E. A client's round trip takes at most a quarter of its lease, and no longer than the client waits
//            for a silent server.
//
// The round trip of a link is its whole delay: that of the network, of the link between its regions, and of SLOW_LINK.
#ifndef BRAMAH_SIM_RUN_LIVENESS_HEALTH_H_
#define BRAMAH_SIM_RUN_LIVENESS_HEALTH_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/world/world.h"

namespace bramah::sim {

class Health {
 public:
  // `world` outlives this object.
  explicit Health(const World& world);

  // Call it regularly, and with `faults_changed` right after each fault has begun or ended.
  void Update(bool faults_changed);
  // kNever: it is outside the limits now.
  Time Since(ProcessId process) const { return std::max(processes_[process].since, disks_[process].since); }
  // Of both processes and their link, whatever the state of the server's disk.
  // REQUIRES: `server` is a replica or runs a proxy.
  Time Since(ProcessId process, ProcessId server) const;
  // Returns a clause that names two regions whose link is beyond the limits, and the remedy. It is empty if no link is.
  std::string DescribeFarRegions() const;
  // Returns such a clause if fewer replicas are left than the plan's quorums need.
  std::string DescribeLostQuorum() const;
  // Returns such a clause if the plan's costs have overloaded a process in the last seconds.
  std::string DescribeOverload() const;

 private:
  struct State {
    // `delay`: how long work that begins now may be under way, even if the fault ends at once.
    void Set(Time now, bool healthy, Duration delay);

    Time since = kNever;
    Duration lingers = 0;
  };

  bool Runs(ProcessId process) const;
  bool HasSoundDisk(ProcessId process) const;
  // Returns the longest round trip of a healthy link of the process, at the present speed of its disk.
  Duration RoundTripAllowed(ProcessId process) const;
  void UpdateLinks();

  const World& world_;
  Duration election_;
  uint32_t servers_;
  bool links_change_by_themselves_;           // Links can become healthy or not while no fault begins or ends.
  std::vector<Duration> client_round_trips_;  // The longest that is healthy, for each client.
  ProcessId overloaded_ = 0;                  // The latest process that was overloaded, and when.
  std::optional<Time> overloaded_at_;
  std::vector<State> processes_;
  std::vector<State> disks_;
  std::vector<State> links_;  // by process, then server
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_HEALTH_H_
