// One fault at every step of a plan: the runs of `sim inject` (docs/explore.md).
#ifndef BRAMAH_SIM_INJECT_INJECTION_H_
#define BRAMAH_SIM_INJECT_INJECTION_H_

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/plan/plan.pb.h"
#include "sim/run/run.h"

namespace bramah::sim {

// What happens to the process that takes the step.
enum class StepFault : uint8_t { kCrash, kPowerLoss, kPause, kIsolate, kCutOut, kCutIn };
inline constexpr std::array<const char*, 6> kStepFaultNames = {"crash", "power-loss", "pause", "isolate", "cut-out", "cut-in"};

struct Injection {
  StepFault fault = StepFault::kCrash;
  std::string process;
  uint32_t step = 0;  // of that process, from 1
  Time at = 0;        // of that step
  bool after_effects = false;  // A crash waits until all effects of the step are carried out, instead of a drawn number of them.

  const char* fault_name() const { return kStepFaultNames[static_cast<size_t>(fault)]; }
  // "pause at step 7 of c1 (3.001s)"
  std::string Text() const;
};

struct Baseline {
  RunResult result;
  std::vector<Injection> injections;  // in the order of the steps
};

// Runs `plan` as it is, and lists each fault for each step before the plan's duration. A client without files has no power
// loss. The steps of a service are among them only with Plan.service_steps.
Baseline RunBaseline(const v1::Plan& plan, RunOptions options);

// A fault of this length outlasts a session, also across a failover.
Duration SessionEndingLength(const v1::Plan& plan);

// Returns `plan` with that fault for `length`, a duration that covers it, and no expectations but `outage_max`.
// REQUIRES: `plan` is valid.
v1::Plan WithInjection(const v1::Plan& plan, const Injection& injection, Duration length);

// Runs that plan. Unless the fault strikes at the time of its step and lasts, the verdict is not kOk.
RunResult RunInjection(const v1::Plan& plan, const Injection& injection, Duration length, RunOptions options);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_INJECT_INJECTION_H_
