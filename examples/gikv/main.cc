// gikv: a prompt, and the processes that it starts.
#include <editline/readline.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <clocale>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <optional>
#include <string>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "master.h"
#include "programs.h"
#include "prompt.h"
#include "store.h"
#include "view_server.h"

namespace {

// Returns when the process has nothing more to do, or when standard input ends: whoever had its other end is gone.
template <class Role, class... Arguments>
void Run(const Arguments&... arguments) {
  const int exited = eventfd(0, EFD_CLOEXEC);
  const auto make = [&](bramah::SimulatedHost& host, const gikv::Launcher& launcher) {
    return std::make_unique<Role>(host, launcher, arguments...);
  };
  const bramah::RunningProcess running = gikv::RunHere(make, [exited] { eventfd_write(exited, 1); });
  std::array<pollfd, 2> ends = {{{STDIN_FILENO, POLLIN, 0}, {exited, POLLIN, 0}}};
  while (poll(ends.data(), ends.size(), -1) < 0 && errno == EINTR) {
  }
}

// Nothing: the input has ended. What comes from a file or a pipe is taken byte for byte.
std::optional<std::string> ReadLine() {
  std::string line;
  if (isatty(STDIN_FILENO) == 0) return std::getline(std::cin, line) ? std::optional(line) : std::nullopt;
  char* const read = readline("gikv> ");
  if (read == nullptr) return std::nullopt;
  line = read;
  std::free(read);
  if (!line.empty()) add_history(line.c_str());
  return line;
}

void Converse() {
  // In the locale "C" the line editor drops every letter beyond ASCII.
  const char* const locale = std::setlocale(LC_CTYPE, "");
  if (locale == nullptr || std::string(locale) == "C") std::setlocale(LC_CTYPE, "C.UTF-8");
  std::cout << "GIKV keeps keys and values. Its cell is $BRAMAH_ENDPOINTS; help shows what it can do." << std::endl;
  gikv::Prompt prompt;
  std::optional<std::string> line = ReadLine();
  while (line.has_value() && prompt.Do(*line)) line = ReadLine();
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app("A key-value store coordinated by Bramah. Without a subcommand, opens a prompt that starts the processes.");
  int worker = 0;
  const auto is_lease = [](const std::string& text) -> std::string {
    absl::Duration lease;
    const bool possible = absl::ParseDuration(text, &lease) && lease >= absl::Seconds(2) && lease <= absl::Minutes(1);
    return possible ? "" : "'" + text + "' is not a valid lease; write a duration from 2s to 60s";
  };
  app.add_option("--lease", "Time until a dead process is replaced, 2s to 60s (default: the cell's lease)")
      ->check(is_lease)
      ->each([](const std::string& text) { setenv(gikv::kLeaseVariable, text.c_str(), 1); })
      ->envname(gikv::kLeaseVariable)
      ->type_name("DURATION");
  app.add_subcommand("master", "Run a master, which routes requests")->callback([] { Run<gikv::Master>(); });
  app.add_subcommand("view-server", "Run a worker's supervisor, which starts its stores")->callback([] {
    Run<gikv::ViewServer>();
  });
  CLI::App* const store = app.add_subcommand("store", "Run a store, which holds a worker's records");
  store->add_option("worker", worker, "Worker id")->required()->check(CLI::Range(1, INT_MAX));
  store->callback([&] { Run<gikv::Store>(worker); });
  CLI11_PARSE(app, argc, argv);
  if (app.get_subcommands().empty()) Converse();
  return 0;
}
