// What an operator does with the data directory of a stopped replica: copy it, inspect it, or write a new one.
#ifndef BRAMAH_SIM_RUN_DIRECTORIES_H_
#define BRAMAH_SIM_RUN_DIRECTORIES_H_

#include <map>
#include <string>
#include <vector>

#include "core/backup/backup.h"
#include "core/storage/inspection.h"
#include "sim/disk/disk.h"

namespace bramah::sim {

using DirectoryFiles = std::map<FileId, std::string>;

DirectoryFiles FilesOn(const Disk& disk);
storage::Inspection InspectFiles(const DirectoryFiles& files);
// Does what `snapshot save --dir` does. Returns false if the directory holds no state. `limits` outlives `saved`.
bool SaveDirectory(const Disk& disk, const cell::Limits& limits, backup::Backup& saved);
// Everything on these disks is durable.
Disk DiskWith(const DirectoryFiles& files);
Disk DiskAfter(const std::vector<FileOp>& ops);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_DIRECTORIES_H_
