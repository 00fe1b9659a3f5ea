// The period that the measures of a run cover, and the load that workloads put on a cell.
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"
#include "sim/world/observer.h"

namespace bramah::sim {
namespace {

// Records the writes of all clients.
class WriteLog : public Observer {
 public:
  struct Write {
    Time began = 0;
    Time ended = kNever;
    std::string path;
  };

  void Called(Time at, ProcessId client, const Call& call, std::string_view path) override {
    if (call.command->kind() == v1::SET_CONTENTS) writes[{client, call.call}] = {.began = at, .path = std::string(path)};
  }
  void Answered(Time at, ProcessId client, CallId call, const v1::Outcome&) override {
    const auto found = writes.find({client, call});
    if (found != writes.end()) found->second.ended = at;
  }
  int64_t BegunIn(Time since, Time until) const {
    return std::ranges::count_if(writes,
                                 [=](const auto& each) { return each.second.began >= since && each.second.began < until; });
  }

  std::map<std::pair<ProcessId, CallId>, Write> writes;
};

class MeasuredRunTest : public testing::Test {
 protected:
  // Runs a cell with constant delays, which first serves after 1 to 2 s. `items` may set any field again.
  void Run(const std::string& items) {
    absl::StatusOr<v1::Plan> plan = ParsePlan(R"(
        version: 1 full_strength: true duration_ns: 6000000000 replicas: 3 clients: 2
        knobs { founding_wait_ns: 1000000000 election_min_ns: 300000000 }
        network { delay_min_ns: 1000000 delay_max_ns: 1000000 }
        disk { sync_min_ns: 300000 sync_max_ns: 300000 })");
    ASSERT_TRUE(google::protobuf::TextFormat::MergeFromString(items, &*plan));
    log_ = WriteLog();
    RunOptions options;
    options.observers.push_back(&log_);
    result_ = RunPlan(*plan, options);
    ASSERT_EQ(result_.verdict, Verdict::kOk) << (result_.violations.empty() ? result_.note : result_.violations[0].message);
  }

  static std::string Writes(const std::string& fields) {
    return absl::StrCat("workload { kind: SET clients: 2 prefix: 'f' after_first_session: true ", fields, " } ");
  }
  int64_t Count(const std::string& name) { return static_cast<int64_t>(result_.measures.counts[name]); }
  int64_t Samples(const std::string& name) {
    int64_t total = 0;
    for (const auto& [bucket, count] : result_.measures.times[name].counts) total += static_cast<int64_t>(count);
    return total;
  }

  WriteLog log_;
  RunResult result_;
};

TEST_F(MeasuredRunTest, WithConstantDelaysNoWriteIsMuchSlowerThanTheFastest) {
  Run(Writes("clients: 1 every_ns: 50000000"));
  const Histogram& writes = result_.measures.times["write"];
  EXPECT_GT(Samples("write"), 70);
  EXPECT_LE(writes.max, Histogram::LeastOf(writes.counts.begin()->first) * 11 / 10);
  EXPECT_THAT(result_.weakened, testing::IsEmpty());
}

TEST_F(MeasuredRunTest, ASavedWorkloadKeepsItsLoadDuringTheFounding) {
  Run(Writes("rate: 100"));
  const size_t after_founding = log_.writes.size();
  Run(Writes("rate: 100 after_first_session: false"));
  EXPECT_THAT(log_.writes.size(), testing::AllOf(testing::Gt(1'160U), testing::Lt(1'240U)));
  EXPECT_LT(after_founding, 1'000U);
}

TEST_F(MeasuredRunTest, TheFoundingIsNotMeasuredButCountsForTheLongestOutage) {
  Run("fault { kind: SLOW_LINK from: 'r3' to: 'r1' amount: 20000000 }");
  EXPECT_GT(result_.longest_outage, kSecond);
  EXPECT_EQ(result_.elections, 1U);
  EXPECT_EQ(Count("measured_since_ns"), result_.longest_outage);
  EXPECT_EQ(Count("measured_until_ns"), 6 * kSecond);
  EXPECT_EQ(Count("measured_ns"), 6 * kSecond - result_.longest_outage);
  EXPECT_EQ(Count("masterless_ns"), 0);
  EXPECT_EQ(Samples("outage"), 0);
  EXPECT_EQ(Count("elections"), 0);
  EXPECT_EQ(Count("messages.VoteRequest"), 0);
}

TEST_F(MeasuredRunTest, ARunThatNeverServesIsOneLongOutage) {
  Run(Writes("rate: 10") + "fault { kind: CUT from: 'r*' to: 'r*' }");
  EXPECT_EQ(Count("measured_ns"), 6 * kSecond);
  EXPECT_EQ(Count("masterless_ns"), 6 * kSecond);
  EXPECT_EQ(Samples("outage"), 1);
  EXPECT_THAT(result_.weakened, testing::Contains(testing::StartsWith("workloads that never began")));
}

TEST_F(MeasuredRunTest, APlanCanNameThePeriod) {
  const std::string load = Writes("rate: 100") + "fault { kind: CRASH_PROCESS process: 'master' at_ns: 4000000000 } ";
  Run(load + "measure { since_ns: 2000000000 until_ns: 3000000000 }");
  EXPECT_EQ(Count("measured_since_ns"), 2 * kSecond);
  EXPECT_EQ(Count("measured_ns"), kSecond);
  EXPECT_EQ(Samples("write"), log_.BegunIn(2 * kSecond, 3 * kSecond));
  EXPECT_LE(std::abs(Count("calls_succeeded") - Samples("write")), 2);
  EXPECT_EQ(Count("masterless_ns") + Count("elections"), 0);
  const Duration outage = result_.longest_outage;
  ASSERT_GT(outage, 200 * kMillisecond);

  Run(load + "measure { since_ns: 4100000000 }");
  EXPECT_EQ(Count("masterless_ns"), outage - 100 * kMillisecond);
  EXPECT_EQ(Count("elections"), 1);
}

TEST_F(MeasuredRunTest, AWorkloadRunsFromItsSinceToItsUntil) {
  for (const char* const arrivals : {"rate: 100", "every_ns: 10000000 poisson: true", "in_flight: 1"}) {
    Run(Writes(absl::StrCat(arrivals, " since_ns: 3000000000 until_ns: 4000000000")));
    EXPECT_GT(log_.writes.size(), 160U) << arrivals;
    EXPECT_EQ(log_.BegunIn(3 * kSecond, 4 * kSecond), std::ssize(log_.writes)) << arrivals;
  }
}

// The master's interface carries 125 writes per second to two followers, so each of 200 waits for longer than a client's retry.
TEST_F(MeasuredRunTest, ALongQueueOfWritesDoesNotLowerTheThroughput) {
  Run("duration_ns: 10000000000 measure { since_ns: 6000000000 } network { interface_bytes_per_second: 1000000 } "
      "workload { kind: SET clients: 1 prefix: 'f' bytes: 4000 at_path: true in_flight: 200 }");
  EXPECT_GE(Count("calls_succeeded"), 4 * 125 * 9 / 10);
}

// Little's law says that the number in the system is the throughput times the mean latency.
TEST_F(MeasuredRunTest, AClosedLoopObeysLittlesLaw) {
  for (const int64_t in_flight : {1, 16}) {
    Run(Writes(absl::StrCat("paths: 4 in_flight: ", in_flight)) +
        "duration_ns: 4000000000 cpu { step_ns: 200000 } measure { since_ns: 2000000000 }");
    Duration latencies = 0;
    std::set<std::string> paths;
    for (const auto& [call, write] : log_.writes) {
      if (write.began >= 2 * kSecond) latencies += write.ended - write.began;
      paths.insert(write.path);
    }
    const int64_t percent = 100 * Count("calls_succeeded") * (latencies / Samples("write")) / Count("measured_ns");
    EXPECT_LE(std::abs(percent - 100 * 2 * in_flight), 2 * 2 * in_flight) << percent;
    EXPECT_EQ(paths.size(), 4U);
  }
}

TEST_F(MeasuredRunTest, AClosedLoopGoesOnAfterACrashOfItsClientOrOfTheMaster) {
  for (const char* const victim : {"c*", "master"}) {
    Run(Writes("in_flight: 2 at_path: true") + absl::StrCat("fault { kind: CRASH_PROCESS process: '", victim,
                                                            "' at_ns: 2500000000 for_ns: 100000000 } ",
                                                            "knobs { lease_ns: 2000000000 } measure { since_ns: 5500000000 }"));
    const int64_t expected = 2 * 2 * 500 * kMillisecond / (4'300 * kMicrosecond);
    EXPECT_THAT(Count("calls_succeeded"), testing::AllOf(testing::Gt(expected * 9 / 10), testing::Le(expected + 4))) << victim;
  }
}

TEST_F(MeasuredRunTest, ALoopOfCacheHitsPausesInsteadOfStoppingTime) {
  Run("knobs { client_cache: true } operation { kind: SET client: 'c1' path: '/f0' at_ns: 1 } measure { since_ns: 5000000000 } "
      "workload { kind: GET clients: 1 prefix: 'f' in_flight: 1 }");
  EXPECT_EQ(Count("calls_succeeded"), 1'000);
}

}  // namespace
}  // namespace bramah::sim
