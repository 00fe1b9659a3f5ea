#include "cli/data/backup_file.h"

#include <cstddef>

#include "bramah/internal/command_line/input.h"
#include "bramah/internal/command_line/text.h"

namespace bramah::cli {
namespace {

using net_real::Failure;

constexpr size_t kBackupBytesMax = size_t{16} << 30;  // far more than a cell may hold

}  // namespace

std::optional<Failure> ReadBackup(const std::string& path, backup::Backup& backup) {
  std::string bytes;
  if (auto failure = ReadInputFile(path, kBackupBytesMax, &bytes)) return failure;
  const std::optional<std::string> problem = backup::Read(bytes, backup);
  if (!problem.has_value()) return std::nullopt;
  const size_t remedy = problem->find("; ");
  return Failure{net_real::kExitBadData, "no_backup", Escaped(path) + " " + problem->substr(0, remedy), problem->substr(remedy + 2)};
}

}  // namespace bramah::cli
