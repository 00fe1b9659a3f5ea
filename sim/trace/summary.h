// Summary: what a run did of its plan, and what it never did. A plan that tests nothing passes too, and this shows it.
#ifndef BRAMAH_SIM_TRACE_SUMMARY_H_
#define BRAMAH_SIM_TRACE_SUMMARY_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/trace/load_effects.h"
#include "sim/world/world.h"

namespace bramah::sim {

class Summary : public Observer {
 public:
  // How often each kind of fault changed something, and each code was returned, by name.
  const std::map<std::string, uint64_t>& faults() const { return faults_; }
  const std::map<std::string, uint64_t>& calls() const { return calls_; }
  // Returns a sentence for each path on which no call succeeded, for each fault that never struck or changed nothing, and for the
  // operations that never began. `violated`: the run ended early, so what was planned for later is not reported.
  std::vector<std::string> NeverHappened(bool violated) const;
  // Names the faults, workloads and operations of the run's plan, `written`, that had no effect.
  std::vector<std::string> WithoutEffect(const v1::Plan& written) const;
  const LoadEffects& load() const { return load_; }

  void Attached(const World& world) override;
  void Due(Time at, ProcessId process, const v1::Operation& operation, bool running) override;
  void LeftOut(Time, ProcessId) override { --operations_; }
  void Called(Time at, ProcessId process, const Call& call, std::string_view path) override;
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override;
  void Ordered(Time at, ProcessId process, const Application::Order& order) override;
  void Struck(Time at, const Strike& strike) override;
  void TookEffect(Time at, uint32_t number, const v1::Fault& fault) override;

 private:
  std::vector<std::string> FailedPaths() const;
  std::string WhyNever(int fault) const;

  const World* world_ = nullptr;
  v1::Plan plan_;  // without its operations
  LoadEffects load_;
  uint64_t operations_ = 0;  // without loops and those that were left out
  uint64_t operations_due_ = 0;
  uint64_t operations_skipped_ = 0;
  std::map<uint32_t, std::string> strikes_;  // by number of the fault: why it was skipped, or nothing
  std::set<uint32_t> took_effect_;
  std::map<std::string, uint64_t> faults_;
  std::map<std::string, uint64_t> calls_;
  std::map<std::pair<ProcessId, CallId>, std::string> in_flight_;  // with their paths
  std::map<std::string, std::set<std::string>> codes_;             // by path
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_SUMMARY_H_
