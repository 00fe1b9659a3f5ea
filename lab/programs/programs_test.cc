#include "lab/programs/programs.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"
#include "lab/programs/copy_checker.h"
#include "lab/programs/dns.h"
#include "lab/programs/holders.h"
#include "lab/service/simulated_application.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::programs {
namespace {

class ProgramsTest : public testing::Test {
 protected:
  ProgramsTest() { UsePrograms(plans_, options_); }

  static std::string TextOf(const std::string& path) {
    std::stringstream text;
    text << std::ifstream(path).rdbuf();
    return text.str();
  }
  sim::RunResult RunClean(const v1::Plan& plan) const {
    sim::RunResult result = sim::RunPlan(plan, options_);
    EXPECT_EQ(result.verdict, sim::Verdict::kOk) << "seed " << plan.seed();
    return result;
  }
  // The times, from `since` on, at which a mirror became equal by writing so many nodes.
  std::vector<Duration> TimesToWrite(int nodes, Time since, const std::string& plan) {
    std::vector<Duration> times;
    options_.timeline = [&](Time at, const std::string& line) {
      if (at >= since && line.ends_with(absl::StrCat("equal: ", nodes, " written"))) times.push_back(at - since);
    };
    RunClean(sim::ParsePlan(plan).value());
    return times;
  }

  sim::PlanOptions plans_;
  sim::RunOptions options_;
};

// Runs a program that never finishes its work, instead of the plan's. Each plain client is taken for a leader and a mirror.
class Shirking : public sim::Programs {
 public:
  explicit Shirking(const sim::ProgramWorld& world) : world_(world) { copy_.Started(mirror_); }

  std::unique_ptr<sim::Application> Make(const v1::Program& program, uint32_t /*cell*/,
                                         std::vector<const v1::Operation*> operations) override {
    service_.start = [this, &program](SimulatedHost& host) {
      return std::make_unique<Shirker>(Setting{host, program, world_, clients_});
    };
    auto made = std::make_unique<SimulatedApplication>(&service_, 2, std::move(operations));
    clients_ = {made.get()};
    return made;
  }
  void Changed(uint32_t cell, const std::string& path, const v1::Command& command) override {
    CheckPublication(world_, world_.cells[cell], path, command);
    CheckFencedWrite(world_, world_.cells[cell], path, command);
    copy_.Changed(path, command);
  }

 private:
  struct Shirker : Program {
    using Program::Program;
    std::string OwnUnfinishedWork() const override { return Await("library.converges", false, "it shirks"); }
  };

  static v1::Program MirrorAt(const char* client) {
    v1::Program mirror;
    mirror.set_client(client);
    return mirror;
  }

  const sim::ProgramWorld& world_;
  const v1::Program mirror_ = MirrorAt("c1");
  CopyChecker copy_{world_, mirror_};
  SimulatedService service_;
  std::vector<const SimulatedClient*> clients_;
};

class ShirkingTest : public ProgramsTest {
 protected:
  sim::Violation FirstViolation(const std::string& more) {
    options_.programs = [](const sim::ProgramWorld& world) { return std::make_unique<Shirking>(world); };
    const std::string plan = "version: 1 duration_ns: 60000000000 replicas: 1 clients: 2 program { kind: CALLER client: 'c2' } ";
    return sim::RunPlan(sim::ParsePlan(plan + more).value(), options_).violations.at(0);
  }
};

TEST_F(ShirkingTest, ADutyFallsDueAsSoonAsTheCellOwesNothing) {
  const sim::Violation soon = FirstViolation("");
  EXPECT_EQ(soon.checker, "library.converges");
  EXPECT_LT(soon.at, 3 * kSecond);
}

TEST_F(ShirkingTest, AChangeWithoutItsGuardIsReportedAlthoughItDoesNoHarm) {
  options_.ignored = {"library.converges"};
  EXPECT_EQ(FirstViolation("operation { kind: SET client: 'c1' at_ns: 1 path: '/primary' }").checker, "library.leader");
  const sim::Violation unfenced = FirstViolation(R"(operation { kind: MAKE_DIRECTORY client: "c1" at_ns: 1 path: "/mirrors" }
      operation { kind: MAKE_DIRECTORY client: "c1" at_ns: 3000000000 path: "/mirrors/copy" })");
  EXPECT_EQ(unfenced.message, "c1 changes /mirrors/copy without a guard on its lock");
}

TEST_F(ShirkingTest, AWriteOfTheLeadersStateWithoutTheLockIsReported) {
  options_.ignored = {"library.converges"};
  const sim::Violation unfenced = FirstViolation("operation { kind: SET client: 'c1' at_ns: 1 path: '/state' }");
  EXPECT_EQ(unfenced.checker, "library.leader");
  EXPECT_TRUE(unfenced.message.starts_with("c1's fenced write is applied")) << unfenced.message;
}

TEST_F(ProgramsTest, ARunIsRepeatable) {
  for (const std::string& profile : plans_.programs) {
    plans_.profile = profile;
    const v1::Plan plan = sim::MakePlan(1, plans_).value();
    EXPECT_EQ(RunClean(plan).trace_hash, RunClean(plan).trace_hash) << profile;
  }
}

TEST_F(ProgramsTest, KeptPlansAreClean) {
  if (!HasDns()) GTEST_SKIP() << "built without ldns";
  for (const auto& file : std::filesystem::directory_iterator("testdata/seeds/programs"))
    RunClean(sim::ParsePlan(TextOf(file.path())).value());
}

TEST_F(ProgramsTest, ATriggeredCrashStrikesReplicasButNoClientOfSeveralCells) {
  const std::map<std::string, int> crashes_by_trigger = {
      {"event: 'MasterFound'", 0},  {"event: 'SessionOpened'", 0}, {"message: 'KeepAlive'", 0},
      {"event: 'SessionLease'", 2}, {"message: 'Reply'", 2},       {"step: true since_ns: 1000000000", 2}};
  for (const auto& [trigger, expected] : crashes_by_trigger) {
    SCOPED_TRACE(trigger);
    int crashes = 0;
    options_.timeline = [&crashes](Time, const std::string& line) {
      EXPECT_FALSE(line.ends_with("c2's process is down"));
      crashes += line.ends_with("'s process is down") ? 1 : 0;
    };
    const std::string plan = R"(version: 1 duration_ns: 3000000000 replicas: 1 clients: 2 other_cells: 1
        network { delay_min_ns: 100000 delay_max_ns: 500000 }
        operation { kind: MAKE_DIRECTORY client: "c1" at_ns: 1000000 path: "/top" }
        program { kind: MIRROR client: "c2" target_cell: 1 })";
    RunClean(sim::ParsePlan(absl::StrCat(plan, " fault { kind: CRASH_PROCESS for_ns: 1000000 on { ", trigger, " } }")).value());
    EXPECT_EQ(crashes, expected);
  }
}

TEST_F(ProgramsTest, ADnsServerWhoseReadsLagNamesThatCause) {
  if (!HasDns()) GTEST_SKIP() << "built without ldns";
  bool named = false;
  options_.timeline = [&](Time, const std::string& line) { named = named || line.find("reads of changed files") != line.npos; };
  RunClean(sim::ParsePlan(TextOf("testdata/seeds/programs/new_directory_in_failovers.plan")).value());
  EXPECT_TRUE(named);
}

TEST_F(ProgramsTest, AChangeReaches24DistantCopiesWithinASecond) {
  const std::vector<Duration> times = TimesToWrite(1, 8 * kSecond, TextOf("testdata/plans/fan_out.plan"));
  ASSERT_EQ(times.size(), 24U);
  EXPECT_LE(times.back(), kSecond);
}

// The source is 100 ms away from a mirror that starts at 10 s, and that scans again a second after each scan.
std::string PlanOf700Directories() {
  std::string plan = R"(version: 1 duration_ns: 40000000000 replicas: 3 clients: 2 other_cells: 1
      network { delay_min_ns: 100000 delay_max_ns: 500000 }
      fault { kind: SLOW_LINK from: "c2" to: "r*" amount: 100000000 }
      fault { kind: PAUSE process: "c2" at_ns: 1000000 for_ns: 10000000000 }
      program { kind: MIRROR client: "c2" target_cell: 1 rescan_ns: 1000000000 }
      operation { kind: MAKE_DIRECTORY client: "c1" at_ns: 1000000 path: "/top" })";
  for (int i = 0; i < 700; ++i)
    absl::StrAppend(&plan, " operation { kind: MAKE_DIRECTORY client: 'c1' at_ns: ", 2'000 + 10 * i, "000000 path: '/top/", i,
                    "' }");
  return plan;
}

TEST_F(ProgramsTest, AChangeReachesTheCopyWithinASecondDuringAScan) {
  std::string plan = PlanOf700Directories();
  std::map<std::string, Time> written;  // by its path in the copy
  for (int i = 0; i < 20; ++i) {
    const std::string name = absl::StrCat("/", 35 * i, "/f");
    const Time at = written[kCopy + name] = 20 * kSecond + i * (700 * kMillisecond);
    absl::StrAppend(&plan, " operation { kind: SET client: 'c1' at_ns: ", at, " path: '/top", name, "' }");
  }
  const sim::ProgramWorld* world = nullptr;
  options_.programs = [&world, make = options_.programs](const sim::ProgramWorld& made) { return make(*(world = &made)); };
  Duration slowest = 0;
  options_.trace = [&](const std::string& /*step*/) {
    std::erase_if(written, [&](const auto& file) {
      slowest = std::max(slowest, world->now() - file.second);
      return !world->cells[1].Now(file.first).contents.empty();
    });
  };
  RunClean(sim::ParsePlan(plan).value());
  EXPECT_TRUE(written.empty());
  EXPECT_LE(slowest, kSecond);
  RecordProperty("slowest_ms", static_cast<int>(slowest / kMillisecond));
}

TEST_F(ProgramsTest, ADistantMirrorCopies700DirectoriesWithin30Seconds) {
  const std::vector<Duration> times = TimesToWrite(700, 10 * kSecond, PlanOf700Directories());
  ASSERT_EQ(times.size(), 1U);
  EXPECT_LE(times[0], 30 * kSecond);
}

}  // namespace
}  // namespace bramah::programs
