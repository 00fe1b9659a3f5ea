// LocalCell: a cell that `bramah cell up` runs on this machine, as a command finds it and tells it what to do.
#ifndef BRAMAH_CLI_LOCAL_CELL_LOCAL_CELL_H_
#define BRAMAH_CLI_LOCAL_CELL_LOCAL_CELL_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "CLI/CLI.hpp"
#include "core/base/time.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

class LocalCell {
 public:
  using Json = nlohmann::json;
  using Order = nlohmann::ordered_json;

  // `directory` as the user named it; empty: as BRAMAH_CELL_DIR says. No call waits longer than --timeout.
  LocalCell(const Context& context, const std::string& directory);

  // One order of cli/local_cell/cell_orders.h; `cell` is the cell as it is then. Exit 78 without a directory, 69 if no cell runs there.
  std::optional<Failure> Tell(const Order& order, Json* cell) const;
  // The same again and again, until `done` holds of the cell. Exit 75 if that takes too long.
  std::optional<Failure> TellUntil(const Order& order, const std::function<bool(const Json& cell)>& done, Json* cell) const;
  // Ends the cell and returns when it is down.
  std::optional<Failure> End(Json* cell) const;

 private:
  const std::string directory_;
  const Duration patience_;
};

// ---- what a cell says of itself

// running, paused, down or lost; empty: it has no such replica.
std::string StateIn(const LocalCell::Json& cell, uint32_t id);
// REQUIRES: it has that replica.
std::string EndpointIn(const LocalCell::Json& cell, uint32_t id);
// Of those that run, whatever cuts them off.
std::vector<std::string> RunningEndpoints(const LocalCell::Json& cell);

// Takes the certificate that the cell has for its user, if it has one: whoever may control a cell may ask it. What --tls and
// BRAMAH_TLS say may be of another cell, as what BRAMAH_ENDPOINTS says.
std::optional<Failure> OpenTlsOf(const LocalCell::Json& cell, Context& context);

// The option that says which cell is meant.
void AddDirectoryOption(CLI::App& verb, std::string* directory);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_LOCAL_CELL_H_
