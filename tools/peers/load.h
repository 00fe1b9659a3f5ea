// What the load generators of tools/peers share: operations that are repeated side by side, and how long they took.
#ifndef BRAMAH_TOOLS_PEERS_LOAD_H_
#define BRAMAH_TOOLS_PEERS_LOAD_H_

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <limits>
#include <sstream>
#include <string>
#include <vector>

namespace peers {

using Clock = std::chrono::steady_clock;

constexpr size_t kKeys = 1'000;
constexpr size_t kConnections = 8;  // as many as `bramah bench` opens sessions
constexpr size_t kCallsPerPut = 10;  // of the workloads "mixed" and "fleet"
constexpr std::chrono::seconds kSessionLease(12);
constexpr std::chrono::seconds kSessionsWatched(25);  // after the leader was killed
// The environment variable VALUE_BYTES sets another size.
const std::string kContents(std::getenv("VALUE_BYTES") == nullptr ? 100 : std::strtoul(std::getenv("VALUE_BYTES"), nullptr, 10),
                            'x');

// Ends the process at once, for other threads may be at work. A figure with errors would be none.
[[noreturn]] inline void Fail(const std::string& cause) {
  std::fprintf(stderr, "%s\n", cause.c_str());
  std::_Exit(1);
}

// The command line of each generator: ENDPOINT,ENDPOINT,... WORKLOAD IN_FLIGHT SECONDS [SERVER_PID...]
struct Options {
  Options(int argc, char** argv) {
    if (argc < 5) Fail(std::string("usage: ") + argv[0] + " ENDPOINT,ENDPOINT,... WORKLOAD IN_FLIGHT SECONDS [SERVER_PID...]");
    std::istringstream list(argv[1]);
    for (std::string endpoint; std::getline(list, endpoint, ',');) endpoints.push_back(endpoint);
    workload = argv[2];
    in_flight = std::strtoul(argv[3], nullptr, 10);
    duration = std::chrono::duration_cast<Clock::duration>(std::chrono::duration<double>(std::strtod(argv[4], nullptr)));
    for (int i = 5; i < argc; ++i) servers.push_back(static_cast<int>(std::strtol(argv[i], nullptr, 10)));
  }

  size_t connections() const { return workload == "fleet" ? in_flight : kConnections; }

  // Sends SIGKILL to the server of that endpoint.
  void Kill(const std::string& endpoint) const {
    if (servers.size() != endpoints.size()) Fail(workload + " needs the process id of each server");
    const auto number = std::find(endpoints.begin(), endpoints.end(), endpoint) - endpoints.begin();
    if (kill(servers[static_cast<size_t>(number)], SIGKILL) != 0) Fail("cannot kill the leader");
  }

  std::vector<std::string> endpoints;
  std::string workload;
  size_t in_flight = 0;
  Clock::duration duration{};
  std::vector<int> servers;  // process ids, in the order of `endpoints`
};

// Lanes that each begin an operation when the one before has ended. Operations may end on any thread.
class Lanes {
 public:
  using Begin = std::function<void(size_t lane, size_t number)>;  // number: how many were begun before, in all lanes

  // Both return when the first operations have begun. Then `begin` is called until there were so many, or the time is over.
  void Prepare(size_t lanes, size_t operations, Begin begin) {
    Start(lanes, operations, std::chrono::hours(1), std::move(begin));
  }
  void Measure(size_t lanes, Clock::duration duration, Begin begin) {
    Start(lanes, std::numeric_limits<size_t>::max(), duration, std::move(begin));
  }

  // What the lane has done since its operation began was preparation.
  void BeginNow(size_t lane) { lanes_[lane].begun = Clock::now(); }

  void End(size_t lane) {
    lanes_[lane].latencies.push_back(Clock::now() - lanes_[lane].begun);
    Next(lane);
  }

  bool done() const { return active_ == 0; }
  void Wait() const {
    for (size_t active = active_; active != 0; active = active_) active_.wait(active);
  }

  // One line, with the names that `bramah bench -o json` uses.
  void Print() const {
    std::vector<Clock::duration> latencies;
    Clock::time_point ended;
    for (const Lane& lane : lanes_) {
      latencies.insert(latencies.end(), lane.latencies.begin(), lane.latencies.end());
      ended = std::max(ended, lane.ended);
    }
    if (latencies.empty()) Fail("no operation ended in time; measure longer");
    std::sort(latencies.begin(), latencies.end());
    const auto percentile = [&latencies](size_t percent) -> long long {
      return std::chrono::nanoseconds(latencies[latencies.size() * percent / 100]).count();
    };
    const std::chrono::duration<double> elapsed = ended - started_;
    std::printf("{\"operations_per_second\": %.1f, \"p50_ns\": %lld, \"p99_ns\": %lld}\n",
                static_cast<double>(latencies.size()) / elapsed.count(), percentile(50), percentile(99));
  }

 private:
  struct Lane {
    Clock::time_point begun;
    Clock::time_point ended;  // the last operation
    std::vector<Clock::duration> latencies;
  };

  void Start(size_t lanes, size_t most, Clock::duration duration, Begin begin) {
    begin_ = std::move(begin);
    most_ = most;
    begun_ = 0;
    lanes_.assign(lanes, Lane());
    active_ = lanes;
    started_ = Clock::now();
    deadline_ = started_ + duration;
    for (size_t lane = 0; lane < lanes; ++lane) Next(lane);
  }

  void Next(size_t lane) {
    const Clock::time_point now = Clock::now();
    const size_t number = begun_++;
    if (number < most_ && now < deadline_) {
      lanes_[lane].begun = now;
      return begin_(lane, number);
    }
    lanes_[lane].ended = now;
    if (--active_ == 0) active_.notify_all();
  }

  Begin begin_;
  size_t most_ = 0;
  std::atomic<size_t> begun_ = 0;
  std::atomic<size_t> active_ = 0;
  std::vector<Lane> lanes_;
  Clock::time_point started_;
  Clock::time_point deadline_;
};

// What the program does. `Load` is what it measures: made from Options, with a method for each workload that prints its Lanes.
template <class Load>
[[noreturn]] void RunLoad(int argc, char** argv) {
  const Options options(argc, argv);
  Load load(options);
  if (options.workload == "puts") {
    load.Puts();
  } else if (options.workload == "reads") {
    load.Reads();
  } else if (options.workload == "hand-overs") {
    load.HandOvers();
  } else if (options.workload == "events") {
    load.Events();
  } else if constexpr (requires { load.Other(); }) {
    load.Other();  // which fails if it does not know the workload either
  } else {
    Fail("there is no workload " + options.workload + "; there are: puts, reads, hand-overs, events");
  }
  std::fflush(stdout);
  std::_Exit(0);  // which closes all connections, too
}

}  // namespace peers

#endif  // BRAMAH_TOOLS_PEERS_LOAD_H_
