// Tests your own service under simulated faults. Its processes use bramah/client.h and bramah/handle.h as in production, and run
// in one program with a cell's replicas, simulated clocks and a simulated network. Machines stall, messages are delayed or lost,
// processes crash and restart, and masters change. A seed reproduces each run, and a failing run shrinks to a few lines.
//
//   class Worker : public bramah::SimulatedProcess { ... };
//   int main(int argc, char** argv) {
//     return bramah::Simulate(argc, argv, {.processes = 3, .start = [](auto& host) { return std::make_unique<Worker>(host); }});
//   }
//
//   ./worker_simulation run --seeds 0..100
//
// Everything runs on one thread, so blocking calls fail at once: use the Async calls. A process has one session at a time with
// each cell. Take time and randomness only from SimulatedHost. Any other source makes runs irreproducible, which the simulator
// reports.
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

// The environment of a simulated process. It outlives the process.
class SimulatedHost {
 public:
  virtual ~SimulatedHost() = default;
  // Returns the number of this process, from 1.
  virtual int number() const = 0;
  // Returns the local clock, which has an arbitrary origin and its own rate.
  virtual absl::Duration Now() const = 0;
  // Runs `work` after `wait`, unless the process dies first.
  virtual void After(absl::Duration wait, std::function<void()> work) = 0;
  // Returns the next pseudo-random number. The seed determines the sequence.
  virtual uint64_t Random() = 0;
  // Sends a message to process `to`. It may be delayed, duplicated or lost.
  virtual void Send(int to, std::string message) = 0;
  // Adds a line to the run's timeline.
  virtual void Tell(std::string what) = 0;
  // Reports that the service violated a guarantee, which ends the run as a failure.
  virtual void Broken(std::string how) = 0;
};

// One process of the service. It is created at every start and destroyed when the process dies.
class SimulatedProcess {
 public:
  virtual ~SimulatedProcess() = default;
  // Handles a message that process `from` sent with SimulatedHost::Send.
  virtual void Heard(int /*from*/, const std::string& /*message*/) {}
  // Handles a simulated user's request; `what` is a random number. Shrinking drops the requests that a failure does not need.
  virtual void Asked(uint64_t /*what*/) {}
  // Describes the process's unfinished work, or returns "" if there is none. At the end of a run all faults are lifted, and the
  // run continues until no process has any. It fails if that takes minutes of simulated time.
  virtual std::string Owes() const { return ""; }
};

// A linearizability checker for services whose objects are read and written whole, such as files, settings or values of keys.
// The code that simulates the users records their operations here.
class SimulatedHistory {
 public:
  SimulatedHistory();
  ~SimulatedHistory();

  // Discards all operations. Call it before each run.
  void Clear();
  // Records that `user` starts to read or write `thing`, whose initial value is "". Returns the operation's id.
  uint64_t Asked(int user, std::string_view thing);
  // Records that operation `question` writes `value`, which must be unique for its object. Call it before the write can take
  // effect.
  void Writes(uint64_t question, std::string_view value);
  // Records that a write was acknowledged. An unacknowledged write may take effect at any later time, or never.
  void Written(uint64_t question);
  // Records that a read returned `value`.
  void Read(uint64_t question, std::string_view value);
  // Returns "" if the recorded operations are linearizable, and otherwise a description of the violation.
  std::string Contradiction() const;

 private:
  std::unique_ptr<sim::RegisterHistory> history_;
};

// Describes the service to simulate.
struct SimulatedService {
  int processes = 1;
  // Creates a process, at its first start and at every restart.
  std::function<std::unique_ptr<SimulatedProcess>(SimulatedHost& host)> start;
  // Runs before each of the program's many runs. Use it to reset state outside the processes, such as a SimulatedHistory.
  std::function<void()> begin = {};
  // Runs after each run, once all faults have been lifted for a while. Returns a description of a violation, or "".
  std::function<std::string()> end = {};
  // Processes 1 to `asked` receive SimulatedProcess::Asked calls. 0: all processes.
  int asked = 0;
  absl::Duration every = absl::Seconds(1);  // The mean interval between those calls.
  // The names of the cells, if the service uses several. Each has its own faults and checkers. The endpoint "east:1" reaches the
  // cell "east"; any other endpoint reaches the first cell.
  std::vector<std::string> cells = {};
};

// Runs a command line with the subcommands of `bramah sim` except explore: run, report, replay, shrink, inject, plan, list and
// checkers. Returns the exit code for main.
int Simulate(int argc, char** argv, const SimulatedService& service);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_SIMULATION_H_
