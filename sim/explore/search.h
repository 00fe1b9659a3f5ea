// Breadth-first search of all states of a scenario within its bounds (docs/explore.md).
#ifndef BRAMAH_SIM_EXPLORE_SEARCH_H_
#define BRAMAH_SIM_EXPLORE_SEARCH_H_

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/explore/execution.h"

namespace bramah::sim::explore {

struct SearchProgress {
  uint64_t states = 0;       // distinct but for the names of replicas
  uint64_t unexpanded = 0;   // of those
  uint64_t transitions = 0;  // between states
  uint64_t real_steps = 0;   // of Raft and Storage
  uint32_t depth = 0;        // all executions of so many steps have been checked
  uint32_t milestones = 0;   // a bit for each Milestone
};

struct SearchOptions {
  // Asked at each new depth and every thousand states or so; false stops the search.
  std::function<bool(const SearchProgress&)> proceed = nullptr;
  StepObserver observer = nullptr;
  bool symmetry = true;  // states that differ only in the names of replicas count as one
};

struct SearchResult : SearchProgress {
  enum End : uint8_t {
    kComplete,
    kViolation,
    kStopped,      // by `proceed`
    kOutOfMemory,  // an allocation failed, or there are 2^32 states
    kUnconfirmed,  // a violation does not replay, so replicas with equal keys differ
  };
  End end = kComplete;
  std::vector<Step> counterexample = {};  // of kViolation: a shortest one within the bounds, for an Execution
};

SearchResult Search(const Bounds& bounds, const SearchOptions& options = {});

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_SEARCH_H_
