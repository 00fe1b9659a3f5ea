// Availability: measures how well the cell of a run served, in the whole run and in its measured period.
#ifndef BRAMAH_SIM_TRACE_AVAILABILITY_H_
#define BRAMAH_SIM_TRACE_AVAILABILITY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/base/measures.h"
#include "sim/plan/regions.h"
#include "sim/trace/measured_period.h"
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

  // The reference stays valid as long as this object. The beginning is final once the cell has served.
  const MeasuredPeriod& period() const { return period_; }
  // Adds the measures of that period, as far as it lies before `now`:
  // - Its bounds and length are "measured_since_ns", "measured_until_ns" and "measured_ns".
  // - The times "outage", "read", "write" and "grant" are of what begins in it, even if that ends later.
  // - The counts "read_ns" and "read_count" are the sum and the number of those latencies, and likewise for the other two.
  // - In a written plan with regions, the latencies and "calls_succeeded" also exist by the client's region, as in "read@west".
  // - The counts "masterless_ns", "calls_succeeded", "calls_failed" and "elections" are of what happens in it.
  // - So are "sessions_lost" and "locks_lost". They go on to the end of the run unless the plan names the period's end, because a
  //   client may learn of a loss only after the faults.
  void AddTo(Measures& measures, Time now) const;

  // Starts anew.
  void Attached(const World& world) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects& effects) override;
  void Crashed(Time at, ProcessId process, bool) override;
  void Struck(Time at, const Strike& strike) override;
  void Lifted(Time) override { outages_count_ = true; }
  void Restored(Time, const cell::Cell&) override { terms_.clear(); }
  void Called(Time at, ProcessId process, const Call& call, std::string_view) override;
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override;

 protected:
  const World& world() const { return *world_; }

 private:
  struct Asked {
    Time at = 0;
    v1::CommandKind kind = v1::NONE;
    bool may_wait = false;    // for another holder
    bool opens_lock = false;  // by path
  };
  struct Latencies {
    Histogram histogram;
    uint64_t sum = 0;
  };
  // The successful calls of some clients in the measured period.
  struct Calls {
    // Appends `suffix` to the name of each measure.
    void AddTo(Measures& measures, const std::string& suffix) const;

    Latencies reads;
    Latencies writes;
    Latencies grants;
    uint64_t succeeded = 0;
  };
  // What has happened in the measured period.
  struct Measured {
    // Adds the part of a time without a master that concerns `period`.
    void AddOutage(Time begin, Time end, const MeasuredPeriod& period);

    Histogram outages;
    Duration masterless = 0;
    Calls calls;
    std::map<std::string, Calls> calls_by_region;
    uint64_t calls_failed = 0;  // An Open counts too, because its operation ends with it.
    uint64_t elections = 0;
    uint64_t sessions_lost = 0;
    uint64_t locks_lost = 0;
  };

  // When the latest master stopped serving, or will stop unless it renews its lease; 0 if there has been none.
  Time ServedUntil() const;
  // How long the cell has been without a master at `now`; 0 or less if it has one.
  Duration PresentOutage(Time now) const;
  void BeginServing(Time at);
  void StopServing(Time at, ProcessId process);
  void CountLosses(Time at, const Effects& effects);

  const World* world_ = nullptr;
  std::vector<Time> serves_until_;  // by replica
  bool has_served_ = false;
  bool outages_count_ = false;   // for LongestOutage
  Duration longest_outage_ = 0;  // of those that have ended
  std::map<std::pair<ProcessId, CallId>, Asked> calls_;  // in flight
  // When the Open of a lock by path was called, until the next call on its handle. Its Acquire counts from then.
  std::map<std::pair<ProcessId, HandleId>, Time> lock_opens_;
  Duration slowest_call_ = 0;
  std::set<Term> terms_;  // of this incarnation's elections
  uint64_t elections_ = 0;
  std::optional<RegionMap> regions_;  // Absent unless the calls are measured by region.
  MeasuredPeriod period_;
  Measured measured_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_AVAILABILITY_H_
