// Snapshots and transaction logs as a ZooKeeper server writes them, for tests of the importer.
#ifndef BRAMAH_CORE_ZK_TESTING_SERVER_FILES_H_
#define BRAMAH_CORE_ZK_TESTING_SERVER_FILES_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/zk/testing/jute_fields.h"

namespace bramah::zk {

// In the place of Adler-32 and CRC32.
inline uint32_t RunningTestChecksum(uint32_t so_far, std::string_view bytes) {
  for (const char byte : bytes) so_far = (so_far ^ static_cast<unsigned char>(byte)) * 16'777'619U + 1;
  return so_far;
}
inline uint32_t TestChecksum(std::string_view bytes) { return RunningTestChecksum(1, bytes); }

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

// Its part of the digest of the tree. The root's path is empty.
inline uint64_t DigestOf(const StoredNode& node) {
  const int64_t date = 1'000;
  const Fields stat = Jute(node.zxid, node.zxid, node.zxid, date, date, node.version, node.children_made, 0, node.owner);
  return RunningTestChecksum(0, node.path + node.data + stat.bytes);
}

// `nodes`: of Stored, without the root. `sessions`: their number, and the id and timeout of each.
inline std::string SnapshotFile(const Fields& nodes, const Fields& acl = OpenAcl(),
                                decltype(&TestChecksum) checksum = TestChecksum, const Fields& sessions = Jute(0)) {
  const std::string sealed =
      Jute(Fields{"ZKSN"}, 2, int64_t{-1}, sessions, 1, int64_t{1}, acl, Stored({.path = ""}), nodes, "/").bytes;
  return sealed + Jute(int64_t{checksum(sealed)}, "/").bytes;
}

// A snapshot as since release 3.6.
inline std::string WithDigest(const std::string& snapshot, int64_t zxid, uint64_t digest) {
  const std::string sealed = snapshot + Jute(zxid, 2, digest).bytes;
  return sealed + Jute(int64_t{TestChecksum(sealed)}, "/").bytes;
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
