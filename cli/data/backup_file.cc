#include "cli/data/backup_file.h"

#include <cstddef>
#include <new>

#include "core/base/problem.h"
#include "core/storage/format.h"
#include "net_real/base/input.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using net_real::Failure;

constexpr size_t kBackupBytesMax = size_t{16} << 30;  // far more than a cell may hold

}  // namespace

std::optional<Failure> ReadBackup(const std::string& path, backup::Backup& backup) {
  std::optional<Problem> problem;
  try {
    std::string bytes;
    if (auto failure = net_real::ReadInputFile(path, kBackupBytesMax, &bytes, storage::kSnapshotMagic)) return failure;
    problem = backup::Read(bytes, backup);
    if (bytes.starts_with("\x1f\x8b")) problem = Problem{"is compressed with gzip", "unpack it first"};
    if (bytes.starts_with("ZKSN"))
      problem = Problem{"is a ZooKeeper snapshot", "convert its directory with 'bramah snapshot import'"};
  } catch (const std::bad_alloc&) {
    return Failure{net_real::kExitBadData, "too_large", Escaped(path) + " does not fit into memory",
                   "check that it is the right file; if it is, give this process more memory"};
  }
  if (!problem.has_value()) return std::nullopt;
  return Failure{net_real::kExitBadData, "no_backup", Escaped(path) + " " + problem->cause, problem->remedy};
}

std::string NodesText(const backup::Backup& backup) {
  const zk::Store* const store = backup.cell.zookeeper();
  const std::string znodes = store == nullptr ? "" : " and " + std::to_string(store->tree().nodes().size()) + " znodes";
  return std::to_string(backup.cell.node_count()) + " nodes" + znodes;
}

}  // namespace bramah::cli
