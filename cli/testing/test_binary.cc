#include "cli/testing/test_binary.h"

#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>
#include <utility>

namespace bramah::cli {
namespace {

constexpr auto kDeadline = std::chrono::seconds(90);
constexpr auto kPollMin = std::chrono::milliseconds(20);
constexpr auto kPollMax = std::chrono::seconds(1);

// Tests that were started in the background may ignore signals, and `bramah` would keep to that.
const bool kHearsSignals = [] {
  for (const int number : {SIGHUP, SIGINT, SIGQUIT, SIGTERM}) signal(number, SIG_DFL);
  return true;
}();

std::string ReadAll(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::ostringstream out;
  out << file.rdbuf();
  return out.str();
}

// User and system time of all child processes that have exited and been waited for.
std::chrono::microseconds ChildrenCpuTime() {
  rusage usage{};
  getrusage(RUSAGE_CHILDREN, &usage);
  return std::chrono::seconds(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         std::chrono::microseconds(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

}  // namespace

Background::Background(std::vector<std::string> argv, Environment environment, const std::string& input) {
  for (const char* name : {"BRAMAH_CELL_DIR", "BRAMAH_ENDPOINTS", "BRAMAH_TIMEOUT", "BRAMAH_OUTPUT"}) {
    environment.try_emplace(name, "");
  }
  std::string pattern = (std::filesystem::temp_directory_path() / "bramah-test-XXXXXX").string();
  directory_ = mkdtemp(pattern.data());
  std::ofstream(directory_ + "/in", std::ios::binary) << input;
  // The shell only redirects: exec leaves one process, whose signals and exit code are the binary's own.
  SpawnOptions spawn;
  spawn.argv = {"/bin/sh", "-c", "d=$0; exec \"$@\" < \"$d/in\" > \"$d/out\" 2> \"$d/err\"", directory_};
  spawn.argv.insert(spawn.argv.end(), argv.begin(), argv.end());
  spawn.unset = {"BRAMAH_TLS"};  // A replica refuses an empty one.
  if (environment["BRAMAH_TLS"].empty()) environment.erase("BRAMAH_TLS");
  spawn.environment = std::move(environment);
  process_.Start(spawn);
}

Background::~Background() {
  process_.Signal(SIGKILL);
  while (process_.running() && !process_.Poll()) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);
}

std::string Background::out() const { return ReadAll(directory_ + "/out"); }
std::string Background::err() const { return ReadAll(directory_ + "/err"); }

Finished Background::Wait() {
  Finished finished;
  if (WaitFor([this] { return process_.Poll(); })) finished.code = process_.exit_code();
  finished.out = out();
  finished.err = err();
  return finished;
}

bool HasDns() { return Bramah({"dns", "--help"}).out.find("built without") == std::string::npos; }

std::string BramahPath() {
  if (const char* other = getenv("TESTED_BRAMAH"); other != nullptr) return other;
  const char* runfiles = getenv("TEST_SRCDIR");
  const char* workspace = getenv("TEST_WORKSPACE");
  return std::string(runfiles == nullptr ? "." : runfiles) + "/" + (workspace == nullptr ? "bramah" : workspace) + "/cli/bramah";
}

std::unique_ptr<Background> StartBramah(std::vector<std::string> args, Environment environment) {
  args.insert(args.begin(), BramahPath());
  return std::make_unique<Background>(std::move(args), std::move(environment));
}

Finished Bramah(std::vector<std::string> args, Environment environment, const std::string& input) {
  args.insert(args.begin(), BramahPath());
  return Background(std::move(args), std::move(environment), input).Wait();
}

bool WaitFor(const std::function<bool()>& condition) {
  const auto deadline = std::chrono::steady_clock::now() + kDeadline;
  while (true) {
    const std::chrono::microseconds before = ChildrenCpuTime();
    if (condition()) return true;
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::clamp<std::chrono::microseconds>(8 * (ChildrenCpuTime() - before), kPollMin, kPollMax));
  }
}

}  // namespace bramah::cli
