// Fault plans as values: generate one, run it, check a property of the run, and shrink a plan that fails. bramah/properties.h
// joins these to rapidcheck and GoogleTest. Runs are deterministic and use the calling thread; make one at a time.
#ifndef BRAMAH_BRAMAH_FAULT_PLANS_H_
#define BRAMAH_BRAMAH_FAULT_PLANS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "bramah/simulation.h"

namespace bramah {

enum class Faults {
  kCrashes,      // crashes and pauses of replicas and clients
  kPartitions,   // cut, slow and misled links
  kClockSkew,    // drifting clocks
  kMessageLoss,  // lost, duplicated and late messages, and broken connections
  kDisks,        // failing, full, slow and lost disks; lost and torn writes
  kOperators,    // membership changes, transfers, restores, upgrades and mistakes
};

// Which plans are generated.
struct PlanShape {
  // Each plan has some of these, and no others.
  std::vector<Faults> faults = {Faults::kCrashes,     Faults::kPartitions, Faults::kClockSkew,
                                Faults::kMessageLoss, Faults::kDisks,      Faults::kOperators};
  int replicas = 0;                             // 0: three or five, and those that join later
  int clients = 0;                              // 0: 1 to 20. A service has its own number
  absl::Duration duration = absl::Seconds(30);  // of simulated time with faults
  bool wrong_clocks = false;                    // clocks exceed the error bound on which leases rest
  std::string profile = {};                     // as for `bramah sim run --profile`; empty: every plan has its own mix
  const SimulatedService* service = nullptr;    // borrowed; runs at the clients. Null: the simulator's own workloads
};

// All that decides a run. Cheap to copy.
class FaultPlan {
 public:
  // The same arguments give the same plan. A shape that makes no sense gives a plan that fails every check, with the reason.
  static FaultPlan Generate(uint64_t seed, const PlanShape& shape);
  // As `bramah sim replay` reads it.
  std::string text() const;

 private:
  friend struct FaultPlanAccess;
  struct Data;
  std::shared_ptr<const Data> data_;
};

// What the clients of a run saw. Times are simulated real time since its start; what was not over at its end lasts for ever.
struct RunHistory {
  // A period in which a client was sure that it held a lock.
  struct Hold {
    int client = 0;  // from 1
    std::string path;
    bool shared = false;
    uint32_t permit = 0;
    uint64_t fence = 0;
    absl::Duration from;
    absl::Duration to;  // not included
  };
  struct Call {
    int client = 0;
    std::string kind;  // "ACQUIRE"
    std::string path;
    std::string code;  // "OK"; empty: there was no response
    absl::Duration from;
    absl::Duration to;
  };
  std::vector<Hold> holds;  // in order of their beginnings
  std::vector<Call> calls;  // likewise
};

struct Property {
  // Returns how the run breaks the property, or "" if it holds. Write clients as "c2" and paths with their slash: the page then
  // shows their lanes first. Null: only the checkers and the service judge.
  std::function<std::string(const RunHistory&)> check = {};
  // The ids of the checkers (`bramah sim checkers`) that have to stay silent as well; none: all of them.
  std::optional<std::vector<std::string>> checkers = {};
};

// Runs `plan`, and returns how it fails, or "" if the property holds.
std::string CheckProperty(const FaultPlan& plan, const Property& property);

// Shrinks a plan that fails, and writes it to `stem`.plan and its page to `stem`.html. Returns a few lines for a person: the
// failure, the files, and the command that replays the plan.
std::string ShrinkAndSave(const FaultPlan& plan, const Property& property, const std::string& stem);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_FAULT_PLANS_H_
