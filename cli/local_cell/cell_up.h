// A whole cell on this machine: its replicas as processes, until SIGINT, SIGTERM or an order ends it.
#ifndef BRAMAH_CLI_LOCAL_CELL_CELL_UP_H_
#define BRAMAH_CLI_LOCAL_CELL_CELL_UP_H_

#include <cstdint>
#include <string>

#include "cli/local_cell/replica_processes.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

struct CellUpOptions {
  uint32_t replicas = 0;  // 0: as the directory remembers, else the usual number
  std::string directory;  // empty: a temporary one
  std::string name;       // likewise
  bool tls = false;       // with certificates from now on, also at the next start
  bool dashboard = false;  // `bramah dashboard` runs beside the cell, once that serves
  bool detach = false;     // The cell runs in the background; see detachment.h.
  ReplicaProcesses::Options processes;
};

// Returns the exit code.
int RunCellUp(const Context& context, const CellUpOptions& options);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_CELL_UP_H_
