// Expectations checks plan.expectation: a run shows what its plan expects. A plan can expect events and probes, a condition on
// the state at some moment, the result of an operation, a bound on outages, or a violation.
//
// The shortest run that breaks it: the plan expects c1's GET of /a to return "x", and the GET returns "y".
//
// The run goes on after an unmet expectation, so expectations change no trace hash and hide no violation. They are not judged in
// a run that ends with an unexpected violation. In an inconclusive run, only those count that have failed already.
#ifndef BRAMAH_SIM_RUN_EXPECTATIONS_H_
#define BRAMAH_SIM_RUN_EXPECTATIONS_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.h"
#include "sim/world/triggers.h"
#include "sim/world/world.h"

namespace bramah::sim {

class Expectations : public Observer {
 public:
  // `plan` is valid and expanded, and outlives this object.
  explicit Expectations(const v1::Plan& plan);

  // Returns true if the plan expects nothing. This object then need not observe the run.
  bool empty() const { return plan_.expect().empty() && awaited_.empty(); }
  // Returns when Look has to be called next, after everything else of that instant. kNever if no call is needed.
  Time due() const { return looks_.empty() ? kNever : looks_.begin()->first; }
  // Checks the conditions on the state whose time has come.
  void Look();

  void Attached(const World& world) override { world_ = &world; }
  void Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects& effects) override;
  void ServiceStepped(Time at, ProcessId process, const ServiceStep&) override;
  void Marked(Time at, ProcessId process, std::string_view mark) override;
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override;
  void Requested(Time at, const ResourceRequest&, bool accepted) override;
  void Ordered(Time at, ProcessId, const Application::Order& order) override;

  // Moves an expected violation to `result.expected`, so that the run passes. Then, unless the run has an unexpected violation,
  // reports the earliest unmet expectation as a violation of plan.expectation. REQUIRES: `result` is otherwise complete.
  void Finish(RunResult& result);

 private:
  // In these functions, `number` is the position of an expectation in Plan.expect.

  // Records an unmet expectation, unless an earlier one is recorded.
  void Fail(Time at, const std::string& why);
  // Counts an occurrence of the event, probe or mark `name`, and fails each expectation that allows no more of them.
  void Count(Time at, const std::string& process, std::string_view name, bool is_mark = false);
  // Evaluates the conditions of these triggers, now or after their delays.
  void CheckStates(Time at, const std::vector<Triggers::Fired>& fired);
  // Evaluates a condition on the present state of the world.
  void CheckState(uint32_t number);
  // Checks the result of an operation, if the plan expects one for it. `operation` may be null.
  void CheckResult(Time at, const v1::Operation* operation, v1::Code code, const std::string& contents);
  // Checks what only the end of the run can show, such as an event that has never occurred.
  void CheckAtEnd(uint32_t number, const RunResult& result);

  const v1::Plan& plan_;
  const World* world_ = nullptr;
  // For each expectation: how often its event or probe has occurred, or how often its condition has been evaluated.
  std::vector<uint64_t> occurrences_;
  std::multimap<Time, uint32_t> looks_;        // The numbers of the conditions that are still to be evaluated, by their time.
  std::set<ProbeId> probes_;                   // The probes that expectations name.
  Triggers triggers_;                          // The triggers of conditions. `Happening::a` holds the number of the condition.
  std::vector<const v1::Operation*> awaited_;  // The operations that have an expected result and have not ended yet.
  std::optional<Violation> unmet_;             // The earliest unmet expectation.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_EXPECTATIONS_H_
