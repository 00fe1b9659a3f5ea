// Your own service under simulated faults: processes that use bramah/client.h and bramah/handle.h as they do in production,
// beside the replicas of a cell, all in one program with simulated clocks and a simulated network. Machines stall, messages are
// late or lost, processes die and come back, masters change; a seed repeats every run, and a failing one shrinks to a few lines.
//
//   class Worker : public bramah::SimulatedProcess { ... };
//   int main(int argc, char** argv) {
//     return bramah::Simulate(argc, argv, {.processes = 3, .start = [](auto& host) { return std::make_unique<Worker>(host); }});
//   }
//
//   ./worker_simulation run --seeds 0..100
//
// One thread does everything, so calls of the library that would block it fail at once; those that end in Async do not. A process
// has one session at a time with each cell. Whatever decides something has to come from here: who asks the real clock, or for
// random numbers, makes runs that no seed repeats, and is told so.
#ifndef BRAMAH_BRAMAH_SIMULATION_H_
#define BRAMAH_BRAMAH_SIMULATION_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/time/time.h"

namespace bramah {

namespace sim {
class RegisterHistory;
}

// What a process finds where it runs. Outlives it.
class SimulatedHost {
 public:
  virtual ~SimulatedHost() = default;
  virtual int number() const = 0;  // from 1
  // What its clock shows: time since some start, at a rate of its own.
  virtual absl::Duration Now() const = 0;
  virtual void After(absl::Duration wait, std::function<void()> work) = 0;
  // Any number: another one each time, and the same ones when the seed is run again.
  virtual uint64_t Random() = 0;
  // To another process. It may come late, twice or never.
  virtual void Send(int to, std::string message) = 0;
  // Says in the timeline of the run what this process does.
  virtual void Tell(std::string what) = 0;
  // The service has broken its promise: the run ends with that.
  virtual void Broken(std::string how) = 0;
};

// Made whenever the process starts, and destroyed when it dies.
class SimulatedProcess {
 public:
  virtual ~SimulatedProcess() = default;
  virtual void Heard(int /*from*/, const std::string& /*message*/) {}
  // Somebody wants something of the service; `what` is drawn. Shrinking leaves out the questions that a failure does not need.
  virtual void Asked(uint64_t /*what*/) {}
  // What it still owes somebody, in words; empty: nothing. At the end of a run all faults are lifted, and it goes on until nobody waits.
  // If that takes minutes, the run has failed.
  virtual std::string Owes() const { return ""; }
};

// What the users of a service were told, if it keeps things that are written and read as a whole: files, settings, values of keys.
// Whoever plays the users notes it here, and the history checker of the simulator judges it.
class SimulatedHistory {
 public:
  SimulatedHistory();
  ~SimulatedHistory();

  // Before each run.
  void Clear();
  // `user` begins to read or write `thing`, which contains "" at first. Returns the number of this question.
  uint64_t Asked(int user, std::string_view thing);
  // It is to write `value`, which nobody else ever writes there. To be said before that can happen.
  void Writes(uint64_t question, std::string_view value);
  // What he asked for is written. Of whom that is never said it may have happened, or may yet.
  void Written(uint64_t question);
  void Read(uint64_t question, std::string_view value);
  // Whether one copy of each thing, in one place, could have answered like that: whether all was linearizable. Empty if so, or what
  // contradicts it.
  std::string Contradiction() const;

 private:
  std::unique_ptr<sim::RegisterHistory> history_;
};

struct SimulatedService {
  int processes = 1;
  std::function<std::unique_ptr<SimulatedProcess>(SimulatedHost& host)> start;
  // Before each run, of which a program makes many. For who keeps something beside the processes, to judge them all by.
  std::function<void()> begin = {};
  // After each run, when all faults have been lifted for a while: how the promise was broken, or nothing.
  std::function<std::string()> end = {};
  // The first so many processes are Asked, one after `every` on average; 0: all.
  int asked = 0;
  absl::Duration every = absl::Seconds(1);
  // The names of its cells, if it uses several. Each has faults and checkers of its own. A session reaches the cell "east" by
  // the endpoint "east:1", and the first cell by any other.
  std::vector<std::string> cells = {};
};

// The whole program: run, replay, shrink and plan, as `bramah sim` has them. Returns its exit code.
int Simulate(int argc, char** argv, const SimulatedService& service);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_SIMULATION_H_
