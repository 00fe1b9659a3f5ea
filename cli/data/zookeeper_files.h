// The files of a ZooKeeper server's data directories: which there are, and their contents.
#ifndef BRAMAH_CLI_DATA_ZOOKEEPER_FILES_H_
#define BRAMAH_CLI_DATA_ZOOKEEPER_FILES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "net_real/base/failure.h"

namespace bramah::cli {

struct ZooKeeperFile {
  std::string path;
  uint64_t zxid = 0;  // from its name
};

// The files `kind`.ZXID in `directory`/version-2, or in `directory` itself, by rising zxid. `kind`: "snapshot" or "log".
// Fails if a log exists only under another suffix, such as .gz.
std::optional<net_real::Failure> ListZooKeeperFiles(const std::string& directory, const std::string& kind,
                                                    std::vector<ZooKeeperFile>& files);

// Whether `file` is, or would be, where ListZooKeeperFiles looks for those of `directory`.
bool IsAmongZooKeeperFiles(const std::string& file, const std::string& directory);

// Undoes the compression that the name of a snapshot announces, .gz or .snappy. False if the bytes are damaged.
bool DecompressSnapshot(const std::string& path, std::string& bytes);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DATA_ZOOKEEPER_FILES_H_
