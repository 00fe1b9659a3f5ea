// Tests your own service under simulated faults. Its processes use bramah/client.h and bramah/handle.h as in production, and run
// in one program with a cell's replicas, simulated clocks and a simulated network. Machines stall, messages are delayed or lost,
// processes crash and restart, disks lose power, and masters change. A seed reproduces each run, and a failing run shrinks to a
// few lines. bramah/process.h has the classes of a process, and runs the same class on a real machine.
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
#include "bramah/process.h"

namespace bramah {

namespace sim {
class RegisterHistory;
}

// A linearizability checker for services whose objects are read and written whole, such as files, settings or values of keys.
// The code that simulates the users records their operations here.
class SimulatedHistory {
 public:
  SimulatedHistory();
  ~SimulatedHistory();

  // Discards all operations. That also happens by itself before each run.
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
  // Returns the history of the present run.
  sim::RegisterHistory& Present() const;
  // Reports a violation if it returns false.
  bool IsAsked(uint64_t question) const;

  std::unique_ptr<sim::RegisterHistory> history_;
  mutable uint64_t run_ = 0;  // The number of the run that it belongs to.
};

// Describes the service to simulate.
struct SimulatedService {
  int processes = 1;
  // Creates a process, at its first start and at every restart.
  std::function<std::unique_ptr<SimulatedProcess>(SimulatedHost& host)> start;
  // Runs before each of the program's many runs. Use it to reset state outside the processes.
  std::function<void()> begin = {};
  // Runs after each run, once all faults have been lifted for a while, and before the processes are destroyed. Returns a
  // description of a violation, or "".
  std::function<std::string()> end = {};
  // Processes 1 to `asked` receive SimulatedProcess::Asked calls. 0: all processes.
  int asked = 0;
  absl::Duration every = absl::Seconds(1);  // The mean interval between two such calls, of all processes together.
  // The names of the cells, if the service uses several. Each has its own faults and checkers. The endpoint "east:1" reaches the
  // cell "east"; any other endpoint reaches the first cell.
  std::vector<std::string> cells = {};
  // The names that the processes pass to SimulatedHost::Mark. A sweep prints those that no seed has reached.
  std::vector<std::string> marks = {};
};

// Runs a command line with the subcommands of `bramah sim` except explore: run, report, compare, replay, diff, shrink, inject,
// plan, list and checkers. Returns the exit code for main.
int Simulate(int argc, char** argv, const SimulatedService& service);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_SIMULATION_H_
