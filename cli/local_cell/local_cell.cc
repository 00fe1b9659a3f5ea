#include "cli/local_cell/local_cell.h"

#include <chrono>
#include <cstdlib>
#include <thread>

#include "cli/local_cell/control_socket.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr const char* kDirectoryVariable = "BRAMAH_CELL_DIR";
constexpr auto kAskAgain = std::chrono::milliseconds(20);

std::string DirectoryOf(const std::string& named) {
  const char* const variable = std::getenv(kDirectoryVariable);
  return named.empty() && variable != nullptr ? variable : named;
}

std::optional<Failure> FindDirectory(const std::string& directory) {
  if (!directory.empty()) return std::nullopt;
  return Failure{net_real::kExitConfig, "no_cell_dir", "no cell directory is configured",
                 "pass --dir, or set BRAMAH_CELL_DIR as 'bramah cell up' prints it"};
}

std::string FieldOf(const LocalCell::Json& cell, uint32_t id, const char* key) {
  for (const LocalCell::Json& replica : cell.at("replicas")) {
    if (replica.at("id") == id) return replica.at(key);
  }
  return "";
}

}  // namespace

LocalCell::LocalCell(const Context& context, const std::string& directory)
    : directory_(DirectoryOf(directory)), patience_(context.timeout) {}

std::optional<Failure> LocalCell::Tell(const Order& order, Json* cell) const {
  if (auto failure = FindDirectory(directory_)) return failure;
  return ControlClient(directory_, net_real::Now() + patience_).Ask(order, cell);
}

std::optional<Failure> LocalCell::TellUntil(const Order& order, const std::function<bool(const Json& cell)>& done,
                                            Json* cell) const {
  const Time deadline = net_real::Now() + patience_;
  for (;;) {
    if (auto failure = Tell(order, cell)) return failure;
    if (done(*cell)) return std::nullopt;
    if (net_real::Now() >= deadline) {
      return Failure{net_real::kExitConflict, "not_done", "the operation is still in progress after --timeout",
                     "see 'bramah cell status'"};
    }
    std::this_thread::sleep_for(kAskAgain);
  }
}

std::optional<Failure> LocalCell::End(Json* cell) const {
  if (auto failure = FindDirectory(directory_)) return failure;
  ControlClient client(directory_, net_real::Now() + patience_);
  if (auto failure = client.Ask({{"do", "down"}}, cell)) return failure;
  if (client.AwaitEnd()) return std::nullopt;
  return Failure{net_real::kExitConflict, "not_done", "the cell has not stopped yet",
                 "the shutdown continues in the background: check again later"};
}

std::string StateIn(const LocalCell::Json& cell, uint32_t id) { return FieldOf(cell, id, "state"); }

std::string EndpointIn(const LocalCell::Json& cell, uint32_t id) { return FieldOf(cell, id, "endpoint"); }

std::vector<std::string> RunningEndpoints(const LocalCell::Json& cell) {
  std::vector<std::string> endpoints;
  for (const LocalCell::Json& replica : cell.at("replicas")) {
    if (replica.at("state") == "running") endpoints.push_back(replica.at("endpoint"));
  }
  return endpoints;
}

std::optional<Failure> OpenTlsOf(const LocalCell::Json& cell, Context& context) {
  context.tls_directory = cell.value("tls", "");
  context.principal_given = context.principal_given && context.tls_directory.empty();
  return OpenTls(context);
}

void AddDirectoryOption(CLI::App& verb, std::string* directory) {
  verb.add_option("--dir", *directory, "Directory of the cell that 'cell up' runs [" + std::string(kDirectoryVariable) + "]")
      ->type_name("DIR");
}

}  // namespace bramah::cli
