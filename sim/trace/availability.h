// Availability: measures how well the cell of a run served, from its start to its end.
#ifndef BRAMAH_SIM_TRACE_AVAILABILITY_H_
#define BRAMAH_SIM_TRACE_AVAILABILITY_H_

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/world/observer.h"

namespace bramah::sim {

class Availability : public Observer {
 public:
  // The longest time up to `now` in which no running master served under its leader lease. The wait for the first master counts
  // only if a fault struck during it, or if it lasted until faults were lifted.
  Duration LongestOutage(Time now) const;
  // Of the native clients' calls, answered or not. An Acquire that may wait for another holder does not count.
  Duration SlowestCall(Time now) const;
  // The terms in which a replica was a candidate, whether or not one won. Pre-votes do not count.
  uint64_t elections() const { return elections_; }

  // Starts anew.
  void Attached(const World& world) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects& effects) override;
  void Crashed(Time at, ProcessId process, bool) override;
  void Struck(Time at, const Strike& strike) override;
  void Lifted(Time) override { measuring_ = true; }
  void Restored(Time, const cell::Cell&) override { terms_.clear(); }
  void Called(Time at, ProcessId process, const Call& call, std::string_view) override;
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome&) override;

 protected:
  const World& world() const { return *world_; }

 private:
  void StopServing(Time at, ProcessId process);

  const World* world_ = nullptr;
  std::vector<Time> serves_until_;  // by replica
  bool measuring_ = false;
  Duration longest_outage_ = 0;
  std::map<std::pair<ProcessId, CallId>, Time> calls_;  // in flight, with their start
  Duration slowest_call_ = 0;
  std::set<Term> terms_;  // of this incarnation's elections
  uint64_t elections_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_AVAILABILITY_H_
