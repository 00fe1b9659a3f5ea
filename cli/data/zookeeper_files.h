// The files of a ZooKeeper server's data directories: which there are, and their contents.
#ifndef BRAMAH_CLI_DATA_ZOOKEEPER_FILES_H_
#define BRAMAH_CLI_DATA_ZOOKEEPER_FILES_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/zk/import/file_reader.h"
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

// Calls `parse` with a source of the file's bytes, which undoes the compression that the name announces: .gz or .snappy. The
// source ends early at compressed data that is damaged. Fails with exit 74 if the file cannot be read, and with 65,
// before reading, if it has more than 16 GiB.
std::optional<net_real::Failure> ReadZooKeeperFile(const std::string& path, const std::function<void(zk::ByteSource)>& parse);

// The numbers in the files currentEpoch and acceptedEpoch. A standalone server has neither.
struct ZooKeeperEpochs {
  std::optional<uint32_t> current;
  std::optional<uint32_t> accepted;
  std::vector<std::string> unreadable;  // paths of those that exist but do not give a number
};
ZooKeeperEpochs ReadZooKeeperEpochs(const std::string& directory);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DATA_ZOOKEEPER_FILES_H_
