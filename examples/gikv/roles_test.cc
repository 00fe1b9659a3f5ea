// One process of GIKV beside a simulated cell, in situations that random faults seldom make.
#include <gtest/gtest.h>

#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bramah/recipes.h"
#include "bramah/simulation.h"
#include "master.h"
#include "store.h"

namespace gikv {
namespace {

using Host = bramah::SimulatedHost;
using Begin = std::function<std::unique_ptr<Process>(Host&)>;

// Plays the rest of the store.
class Script : public Process {
 public:
  Script(Host& host, std::function<void(Script&)> steps) : Process(host), steps_(std::move(steps)) {}

  void Write(const std::string& path, const std::string& contents) {
    Then(session().WriteAsync(kRoot + path, contents, {.parents = true}), [](const absl::StatusOr<uint64_t>&) {});
  }
  void Hold(const std::string& path) {
    Then(session().AcquireAsync(kRoot + path), [this](absl::StatusOr<bramah::Lock> lock) { lock_ = std::move(lock).value(); });
  }
  const CellMap& map() const { return map_; }

 private:
  void Named() override {
    map_.Follow();
    steps_(*this);
  }
  void Asked(const Message&) override {}

  std::function<void(Script&)> steps_;
  CellMap map_{*this};
  std::optional<bramah::Lock> lock_;
};

// c1 runs the script from about 1 s on, and c2 the process from 5 s on. Returns whether `verdict` is empty after 40 s.
bool Passes(const std::string& faults, const std::function<void(Script&)>& steps, const Begin& begin,
            const std::function<std::string()>& verdict) {
  std::vector<std::string> words = {"test", "replay", testing::TempDir() + "/roles.plan"};
  std::ofstream(words[2]) << "duration: 40s replicas: 3 clients: 2 " << faults;
  const Begin script = [&steps](Host& host) { return std::make_unique<Script>(host, steps); };
  const auto start = [&](bramah::SimulatedHost& host) {
    const bool scripted = host.number() == 1;
    std::unique_ptr<Process> process = scripted ? script(host) : begin(host);
    host.After(absl::Seconds(scripted ? 0 : 5), [started = process.get()] { started->Start(); });
    return process;
  };
  std::vector<char*> arguments = {words[0].data(), words[1].data(), words[2].data()};
  return bramah::Simulate(3, arguments.data(), {.processes = 2, .start = start, .end = verdict}) == 0;
}

TEST(RolesTest, TheMasterRemovesAFormerWorkerOnlyWhenNoPrimaryServesIt) {
  std::vector<int> left;
  const auto steps = [&left](Script& script) {
    script.Write("/Ring", R"({"number": 1, "workers": [1]})");
    script.Write("/Worker/1/ViewServer", "");
    for (const std::string worker : {"1", "2", "3"}) script.Write("/Worker/" + worker + "/Primary", R"({"members": ["1#1"]})");
    script.After(absl::Seconds(1), [&script] { script.Hold("/Worker/3/Primary"); });
    script.After(absl::Seconds(30), [&] { left = script.map().workers(); });
  };
  const auto verdict = [&left] { return left == std::vector{1, 3} ? "" : "workers left: " + testing::PrintToString(left); };
  const Begin master = [](Host& host) { return std::make_unique<Master>(host); };
  EXPECT_TRUE(Passes("", steps, master, verdict));
}

TEST(RolesTest, APrimaryThatIsCutOffFromTheCellStopsAnsweringWithItsLease) {
  std::vector<int> answered;
  const auto steps = [&answered](Script& script) {
    script.Write("/Worker/1/ViewServer", "");
    script.Then(bramah::MakeDirectoriesAsync(script.session(), DirectoryOf(1) + "/Backup"), [](const absl::Status&) {});
    Message fetch;
    fetch.set_kind(Message::FETCH);
    fetch.add_records()->set_key("k");
    for (const int second : {8, 24}) {
      script.After(absl::Seconds(second), [&, fetch, second] {
        const auto primary = [&script] { return script.map().PrimaryOf(1); };
        const uint64_t question = script.Ask(fetch, primary, [&answered, second](const Message&) { answered.push_back(second); });
        script.After(absl::Seconds(2), [&script, question] { script.Forget(question); });
      });
    }
  };
  const auto verdict = [&] { return answered == std::vector{8} ? "" : "answered at " + testing::PrintToString(answered); };
  const Begin store = [](Host& host) { return std::make_unique<Store>(host, Launcher(), 1); };
  EXPECT_TRUE(Passes("fault { kind: CUT from: 'c2' to: 'r*' both_ways: true at: 12s }", steps, store, verdict));
}

}  // namespace
}  // namespace gikv
