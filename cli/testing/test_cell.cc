#include "cli/testing/test_cell.h"

#include <signal.h>
#include <stdlib.h>

#include <algorithm>
#include <filesystem>

namespace bramah::cli {

using nlohmann::json;

std::string LineAfter(const std::string& text, const std::string& start) {
  for (size_t at = 0; at < text.size();) {
    const size_t end = text.find('\n', at);
    if (end == std::string::npos) return "";
    if (text.compare(at, start.size(), start) == 0) return text.substr(at + start.size(), end - at - start.size());
    at = end + 1;
  }
  return "";
}

size_t CountLines(const std::string& text, const std::string& start) {
  size_t count = text.compare(0, start.size(), start) == 0 ? 1 : 0;
  for (size_t at = text.find("\n" + start); at != std::string::npos; at = text.find("\n" + start, at + 1)) ++count;
  return count;
}

void CellTest::SetUp() {
  std::string pattern = testing::TempDir() + "/cell-XXXXXX";
  ASSERT_NE(mkdtemp(pattern.data()), nullptr);
  scratch_ = pattern;
}

void CellTest::TearDown() {
  cell_.reset();
  std::filesystem::remove_all(scratch_);
}

void CellTest::Up(std::vector<std::string> flags) {
  flags.insert(flags.begin(), {"cell", "up"});
  const auto count = std::find(flags.begin(), flags.end(), "-n");
  if (count == flags.end() || count[1] != "1") {  // a single replica stays the master, and would only start later
    if (std::find(flags.begin(), flags.end(), "--") == flags.end()) flags.emplace_back("--");
    flags.insert(flags.end(), {"--election-min", kTestElectionMin});
  }
  cell_ = StartBramah(flags, {{"TMPDIR", scratch_}});  // a killed cell leaves its temporary directory behind
  ASSERT_TRUE(WaitFor([&] { return !LineAfter(cell_->out(), "master: ").empty() || cell_->process().Poll(); })) << cell_->err();
  ASSERT_TRUE(cell_->process().running()) << cell_->err();
  environment_ = {{"BRAMAH_ENDPOINTS", LineAfter(cell_->out(), "export BRAMAH_ENDPOINTS=")},
                  {"BRAMAH_CELL_DIR", LineAfter(cell_->out(), "export BRAMAH_CELL_DIR=")},
                  {"BRAMAH_TLS", LineAfter(cell_->out(), "export BRAMAH_TLS=")}};
}

pid_t CellTest::ProcessOf(uint32_t id) {
  const json status = Status();
  for (const json& replica : status["replicas"]) {
    if (replica["id"] == id) return replica["pid"];
  }
  return 0;
}

std::vector<pid_t> CellTest::ReplicaProcesses() {
  const json status = Status();
  std::vector<pid_t> processes;
  for (const json& replica : status["replicas"]) processes.push_back(replica["pid"]);
  return processes;
}

void CellTest::SignalAll(const std::vector<pid_t>& processes, int number) {
  for (const pid_t process : processes) ASSERT_EQ(kill(process, number), 0);
}

}  // namespace bramah::cli
