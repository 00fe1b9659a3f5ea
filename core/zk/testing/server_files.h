// Snapshots and transaction logs as a ZooKeeper server writes them, for tests of the importer.
#ifndef BRAMAH_CORE_ZK_TESTING_SERVER_FILES_H_
#define BRAMAH_CORE_ZK_TESTING_SERVER_FILES_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/hash.h"
#include "core/zk/testing/jute_fields.h"

namespace bramah::zk {

// In the place of Adler-32.
inline uint32_t TestChecksum(std::string_view bytes) { return static_cast<uint32_t>(Hash64(bytes)); }

struct StoredNode {
  std::string path;
  std::string data = {};
  int64_t zxid = 1;
  int version = 0;
  int children_made = 0;
  uint64_t owner = 0;
  int64_t acl = -1;  // open to all; 1: that of the snapshot
};

inline Fields Stored(const StoredNode& node) {
  const int64_t date = 1'000;
  return Jute(node.path, node.data, node.acl, node.zxid, node.zxid, date, date, node.version, node.children_made, 0, node.owner,
              node.zxid);
}

// `nodes`: of Stored, without the root.
inline std::string SnapshotFile(const Fields& nodes, const Fields& acl = OpenAcl(),
                                decltype(&TestChecksum) checksum = TestChecksum) {
  const std::string sealed = Jute(Fields{"ZKSN"}, 2, int64_t{-1}, 0, 1, int64_t{1}, acl, Stored({.path = ""}), nodes, "/").bytes;
  return sealed + Jute(int64_t{checksum(sealed)}, "/").bytes;
}

inline std::string LogHeader() { return Jute(Fields{"ZKLG"}, 2, int64_t{0}).bytes; }

template <class Type>
std::string LogRecord(int64_t zxid, Type type, const Fields& body, decltype(&TestChecksum) checksum = TestChecksum) {
  const int64_t session = 7;
  const std::string record = Jute(session, 1, zxid, int64_t{2'000}, type, body).bytes;
  return Jute(int64_t{checksum(record)}, record).bytes + "B";
}

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_TESTING_SERVER_FILES_H_
