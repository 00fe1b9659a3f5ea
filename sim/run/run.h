// One simulated run: a plan in, a verdict out. Safety phase, then all faults are lifted and everything pending must finish
// (liveness phase), then the history is checked.
#ifndef BRAMAH_SIM_RUN_RUN_H_
#define BRAMAH_SIM_RUN_RUN_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/probe.h"
#include "sim/app/application.h"
#include "sim/base/measures.h"
#include "sim/check/cases.h"
#include "sim/check/checker_ids.h"
#include "sim/check/excuses.h"
#include "sim/check/violation.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

class Observer;  // sim/world/observer.h
class Programs;  // sim/run/programs.h
struct ProgramWorld;

enum class Verdict : uint8_t { kOk = 0, kViolation = 1, kInconclusive = 2 };

struct RunOptions {
  bool paranoid = false;
  // lock.two_believers is in force although the plan's clocks lie.
  bool judge_beliefs = false;
  // Checkers whose reports do not count, by id.
  std::vector<std::string> ignored;
  // Excuses that are never granted, by id.
  std::vector<std::string> refused_excuses;
  // Receives one line per notable thing (elections, faults, leases, locks, the violation); null: no timeline.
  std::function<void(Time at, const std::string& line)> timeline;
  bool timeline_has_calls = false;  // and one for each call and its response
  // What runs at the clients; null: the simulator's own, which carries out the plan.
  MakeApplication application;
  std::vector<std::string> marks = {};  // that the service of `application` declares
  // With Plan.other_cells: what runs at a client of cell number `cell`, from 1, as a part of the same process as `first`.
  std::function<std::unique_ptr<Application>(uint32_t cell, Application& first)> application_elsewhere;
  // At the end of the run: how they have broken their promise; empty: they have not. Null: nobody judges them.
  std::function<std::string()> judge;
  // Receives every event as a JSON line; null: none.
  std::function<void(const std::string& json)> trace;
  std::string version;  // of the program, for the header of the trace
  // Are notified of everything that happens. Borrowed.
  std::vector<Observer*> observers;
  // Asked before each step of the world, with its number from 1; false ends the run as inconclusive. Null: the run goes on.
  std::function<bool(uint64_t number)> proceed;
  // Ends the run as inconclusive when everything up to this time has happened.
  Time stop_at = kNever;
  // Runs Plan.program; null: such a plan is inconclusive.
  std::function<std::unique_ptr<Programs>(const ProgramWorld&)> programs;
};

// How often the world has excused what would otherwise be a violation.
struct Excuses {
  uint32_t undetectable_mistakes = 0;  // an operator's mistake took effect before any evidence of it had arrived
  uint32_t lossy_restores = 0;         // writes were acknowledged after the backup that was restored
};

struct RunResult {
  Verdict verdict = Verdict::kOk;
  std::vector<Violation> violations;  // the first one found; later ones may be consequences
  uint64_t trace_hash = 0;
  uint64_t events = 0;        // inputs given to live processes, and faults applied
  Duration simulated = 0;
  Probes probes;
  uint64_t faults_struck = 0;  // bit 1 << kind for each v1::Fault::Kind
  uint64_t halts = 0;          // bit 1 << reason for each HaltReason with which a replica refused its directory
  Excuses excuses;
  Excused excused;
  Cases cases;
  Duration longest_outage = 0;  // these three: see sim/trace/availability.h
  Duration slowest_call = 0;
  uint64_t elections = 0;
  uint64_t sessions_closed = 0;       // native and ZooKeeper sessions that a master began to close
  Measures measures;                  // of the first cell
  std::vector<std::string> marks;     // the declared ones that a service has passed, sorted
  std::vector<std::string> weakened;  // what had less than its written effect: "FAULT_KIND why", or "what else: why"
  std::vector<std::string> ignored;   // as in RunOptions
  std::optional<Violation> expected;  // the violation that ended the run, as its plan expects; the verdict is then kOk
  std::optional<Violation> slow;      // the first wait that passed its deadline, whether or not it ended later
  std::string note;           // why inconclusive; with kOk: what was not judged
};

RunResult RunPlan(const v1::Plan& plan, const RunOptions& options = {});

// Runs `plan` once more. Unless that goes the way that `result`, of an earlier run, went, it is a violation of trace.repeatable,
// which is added to `result`: something decides that is not in the plan. The timeline, trace and observers get nothing.
void CheckRepeatable(const v1::Plan& plan, const RunOptions& options, RunResult& result);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_RUN_H_
