// Outcome: collects the figures of a run for its result.
#ifndef BRAMAH_SIM_RUN_OUTCOME_H_
#define BRAMAH_SIM_RUN_OUTCOME_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/run/run.h"
#include "sim/trace/availability.h"

namespace bramah::sim {

class Outcome : public Availability {
 public:
  // Both arguments outlive this object.
  Outcome(const v1::Plan& plan, const RunOptions& options) : plan_(plan), options_(options) {}
  void Booted(Time at, ProcessId process) override;
  void Struck(Time at, const Strike& strike) override;
  void TookEffect(Time, uint32_t number, const v1::Fault& fault) override;
  void Due(Time, ProcessId, const v1::Operation& operation, bool running) override;
  void LeftOut(Time, ProcessId) override { ++operations_done_with_; }
  void Lifted(Time at) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;
  void Halted(Time, ProcessId, const Effects::HaltOp& halt) override;
  void Weakened(Time, const std::string& what) override;
  // Completes a result that has the checkers' verdict, its probes and its simulated time.
  void Finish(RunResult& result);

 private:
  void NoteIneffective(Time at);

  const v1::Plan& plan_;
  const RunOptions& options_;
  std::map<uint32_t, Time> injected_;  // by number of the fault
  int64_t operations_done_with_ = 0;  // begun or left out; loops do not count
  bool proxied_ = false;  // a client has used a proxy
  std::set<SessionId> closed_sessions_;
  std::set<uint32_t> took_effect_;  // numbers of faults
  uint64_t faults_struck_ = 0;
  uint64_t halts_ = 0;
  std::set<ProcessId> losing_disk_;  // struck by LOSE_DISK, and not restarted yet
  std::vector<std::string> weakened_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_OUTCOME_H_
