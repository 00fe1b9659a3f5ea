// Runs the built `bramah` for tests: to the end, or in the background. Every wait has a deadline that only a failure reaches.
#ifndef BRAMAH_CLI_TESTING_TEST_BINARY_H_
#define BRAMAH_CLI_TESTING_TEST_BINARY_H_

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cli/process/process.h"

namespace bramah::cli {

using Environment = std::map<std::string, std::string>;

// The --election-min of the fixtures' cells. With the server's default, a busy machine can cause an election that no test expects.
inline constexpr const char* kTestElectionMin = "1s";

struct Finished {
  int code = -1;  // 128 + n for a signal; -1 if the deadline passed
  std::string out;
  std::string err;
};

// A program with its output in files of a temporary directory.
class Background {
 public:
  Background(std::vector<std::string> argv, Environment environment, const std::string& input = "");
  ~Background();  // SIGKILL if it still runs

  Process& process() { return process_; }
  std::string out() const;
  std::string err() const;
  // Waits for its end.
  Finished Wait();

 private:
  std::string directory_;
  Process process_;
};

// The binary under test: TESTED_BRAMAH in the environment, or the one that was built beside the test.
std::string BramahPath();
// False if that binary was built without ldns.
bool HasDns();
// `bramah ARGS...`, with no BRAMAH_* variables other than those given.
Finished Bramah(std::vector<std::string> args, Environment environment = {}, const std::string& input = "");
std::unique_ptr<Background> StartBramah(std::vector<std::string> args, Environment environment = {});

// Polls until `condition` holds; false after a generous deadline. Polls every 20 ms, or less often if `condition` runs programs
// that use much CPU time, as sanitized ones do.
[[nodiscard]] bool WaitFor(const std::function<bool()>& condition);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_TESTING_TEST_BINARY_H_
