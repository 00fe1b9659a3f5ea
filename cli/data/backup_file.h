// Backup files on the disk. They are written by OutputFile.
#ifndef BRAMAH_CLI_DATA_BACKUP_FILE_H_
#define BRAMAH_CLI_DATA_BACKUP_FILE_H_

#include <optional>
#include <string>

#include "core/backup/backup.h"
#include "net_real/base/failure.h"

namespace bramah::cli {

// Exit 65 if the file is no backup or is too large, 74 if it cannot be read.
std::optional<net_real::Failure> ReadBackup(const std::string& path, backup::Backup& backup);

// "3 nodes", or "3 nodes and 5 znodes".
std::string NodesText(const backup::Backup& backup);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DATA_BACKUP_FILE_H_
