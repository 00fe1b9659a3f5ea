// What the program does with a data directory while no replica runs on it.
#ifndef BRAMAH_CLI_SERVER_DATA_DIRECTORY_H_
#define BRAMAH_CLI_SERVER_DATA_DIRECTORY_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "net_real/base/failure.h"

namespace bramah::cli {

// Returns the id of the replica that owns the directory, or nothing if it has no readable identity.
std::optional<uint32_t> IdInDirectory(const std::string& path);

// Returns whether the directory is missing or empty, or that of a replica which has never taken part in an election.
bool HasNeverServed(const std::string& path);

// Fails with exit 73 if SetAside could not rename the directory. `path` is canonical, and need not exist.
std::optional<net_real::Failure> CheckRenamable(const std::string& path);

// Renames the directory of replica `id` to PATH.former-ID, or with a further number if that exists. Unless it `has_log`, its
// files are then removed. Exit 73.
std::optional<net_real::Failure> SetAside(const std::string& path, uint32_t id, bool has_log);

// Returns the directories that SetAside has kept beside `path` and that hold a replica's files, the oldest first.
std::vector<std::string> FormerDirectories(const std::string& path);
// Removes a replica's files from the directory, and then the directory if it is empty. Whatever cannot be removed stays.
void RemoveReplicaFiles(const std::string& path);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_DATA_DIRECTORY_H_
