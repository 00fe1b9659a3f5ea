// Fault plans as values: generate one, run it, check a property of the run, and shrink a plan that fails. bramah/properties.h
// integrates these with rapidcheck and GoogleTest. Runs are deterministic; run one at a time.
#ifndef BRAMAH_BRAMAH_FAULT_PLANS_H_
#define BRAMAH_BRAMAH_FAULT_PLANS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "bramah/simulation.h"

namespace bramah {

// The families of faults that a plan can contain.
enum class Faults {
  kCrashes,      // crashes, pauses, slow processors and garbled inputs
  kPartitions,   // cut, slow and misrouted links
  kClockSkew,    // drifting clocks
  kMessageLoss,  // lost, duplicated and late messages, and broken connections
  kDisks,        // failing, full, slow and rotten disks; power losses that lose and tear writes; with kOperators, lost disks
  kOperators,    // membership changes, transfers, restores, upgrades and mistakes; with a service, only transfers
};

// Constraints on generated plans.
struct PlanShape {
  // The allowed families. Each plan uses a subset.
  std::vector<Faults> faults = {Faults::kCrashes,     Faults::kPartitions, Faults::kClockSkew,
                                Faults::kMessageLoss, Faults::kDisks,      Faults::kOperators};
  int replicas = 0;                             // The founders of the cell; spares are added. 0: three or five.
  int clients = 0;                              // 0: from 1 to 20. A service sets its own number.
  absl::Duration duration = absl::Seconds(30);  // The simulated time during which faults occur.
  bool wrong_clocks = false;                    // Lets clocks exceed the error bound that leases depend on.
  std::string profile = {};                     // A profile of `bramah sim run --profile`. Empty: each plan has its own mix.
  // The service that the clients run; not owned. Null: the simulator's own workloads.
  const SimulatedService* service = nullptr;
  // Fields of the plan to change, each as for `bramah sim run --set`: "pre_vote=false". A plan that cannot take the values is
  // drawn again.
  std::vector<std::string> set = {};
};

// Everything that determines a run. Cheap to copy. A default-constructed plan fails every check.
class FaultPlan {
 public:
  // Generates a plan deterministically. An invalid shape yields a plan that fails every check and reports why.
  static FaultPlan Generate(uint64_t seed, const PlanShape& shape);
  // Reads a plan in the format of `bramah sim replay`, such as a saved failure. `service` is as in PlanShape. An invalid text
  // yields a plan that fails every check and reports why.
  static FaultPlan Parse(const std::string& text, const SimulatedService* service = nullptr);
  // As Parse, for the file at `path` and the service of this plan.
  FaultPlan WithFile(const std::string& path) const;
  // Returns the plan in the format that `bramah sim replay` reads.
  std::string text() const;

 private:
  friend struct FaultPlanAccess;
  struct Data;
  std::shared_ptr<const Data> data_;
};

// What the clients observed in a run. Times are true simulated time since its start. An interval that is still open when the run
// ends lasts forever.
struct RunHistory {
  // A period in which a client was sure that it held a lock.
  struct Hold {
    int client = 0;  // Numbered from 1.
    std::string path;
    bool shared = false;
    uint32_t permit = 0;
    uint64_t fence = 0;
    absl::Duration from;
    absl::Duration to;  // Exclusive.
  };
  // One call, from its request to its response.
  struct Call {
    int client = 0;
    std::string kind;  // For example "ACQUIRE".
    std::string path;
    std::string code;  // For example "OK". Empty if there was no response.
    absl::Duration from;
    absl::Duration to;
  };
  std::vector<Hold> holds;  // Sorted by start time.
  std::vector<Call> calls;  // Sorted by start time.

  absl::Duration longest_outage = {};  // The longest time in which no master served.
  absl::Duration slowest_call = {};    // Waiting for a lock does not count.
  uint64_t elections = 0;              // Won or not.
};

// What a run must satisfy.
struct Property {
  // Returns a description of the violation, or "" if the property holds. Write clients as "c2" and paths with their leading
  // slash, so that the HTML page shows their lanes first. If null, only the checkers and the service check the run.
  std::function<std::string(const RunHistory&)> check = {};
  // The ids of the checkers (`bramah sim checkers`) that must also pass. Unset: all of them.
  std::optional<std::vector<std::string>> checkers = {};
  // The ids of the excuses (`bramah sim list excuses`) that are never granted.
  std::vector<std::string> refused_excuses = {};
};

// What the runs of some plans did.
struct Injected {
  int plans = 0;
  // In how many of them each fault changed something. The keys are the kinds of plan.proto, such as "CUT", and "lost writes",
  // "torn writes", "lost messages", "broken connections" and "clock drift".
  std::map<std::string, int> plans_with;
  // One sentence for each thing that the shapes of these plans rule out, although their profiles have it.
  std::set<std::string> left_out;

  // Returns, for example, "injected in 10 plans: CUT in 9, PAUSE in 4", and a line for each sentence of `left_out`.
  std::string Text() const;
};

// Runs `plan` on the calling thread. Returns a description of the failure, or "" if the property holds.
std::string CheckProperty(const FaultPlan& plan, const Property& property);
// Likewise, and adds the run to `injected`.
std::string CheckProperty(const FaultPlan& plan, const Property& property, Injected& injected);

// Does what `bramah sim replay PATH OPTIONS` does, with `property` and the service of `plan`, and returns its exit code.
// `options` are separated by spaces. `test` is the GoogleTest of this program that calls this function.
int ReplayProperty(const FaultPlan& plan, const Property& property, const std::string& path, const std::string& options,
                   const std::string& test);

// Shrinks a failing plan, and writes it to `stem`.plan and its page to `stem`.html. Returns a short report with the failure, the
// availability and caveats of its run, the files and how to repeat the failure. The plan is first saved as it is, and progress
// goes to standard error. Unless this process has several threads, shrinking runs plans in child processes: it then survives a
// crash or a hang, and the side effects of those runs are lost.
std::string ShrinkAndSave(const FaultPlan& plan, const Property& property, const std::string& stem);
// Likewise for a call of ForAll in the GoogleTest `test` of this program, such as "Locks.HaveOneHolder". The report and the page
// give the command that runs this test on the saved plan.
std::string ShrinkAndSave(const FaultPlan& plan, const Property& property, const std::string& stem, const std::string& test);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_FAULT_PLANS_H_
