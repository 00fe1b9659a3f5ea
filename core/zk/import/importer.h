// Importer: makes a Store of the files of a stopped ZooKeeper server: one snapshot, and the transaction logs from there on. Pure:
// the caller reads and decompresses the files. Sessions end, and their ephemeral znodes with them.
//
// ZooKeeper writes a snapshot while it applies transactions, so the snapshot holds some of those after the zxid in its name.
// Replaying therefore sets versions from each transaction and never adds to them, and a znode may be there too early, or missing.
//
// Files: snapshot.cc, log.cc (records), replay.cc (transactions), importer.cc (the result).
#ifndef BRAMAH_CORE_ZK_IMPORT_IMPORTER_H_
#define BRAMAH_CORE_ZK_IMPORT_IMPORTER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/problem.h"
#include "core/zk/import/acl_table.h"
#include "core/zk/import/file_reader.h"
#include "core/zk/import/server_tree.h"
#include "core/zk/import/verifier.h"
#include "core/zk/jute.h"
#include "core/zk/store/store.h"

namespace bramah::zk {

// What the data shows of the settings that its applications need.
struct Needs {
  size_t ttl_znodes = 0;
  size_t sasl_znodes = 0;  // by their ACLs, as the next
  size_t x509_znodes = 0;
  size_t request_bytes = 0;     // of the largest request that sets the data of a znode to what it has
  uint32_t timeout_min_ms = 0;  // of all sessions in the files, also of those that ended; 0: there were none
  uint32_t timeout_max_ms = 0;
};

struct Imported {
  Store store = {};
  Position zxid = {};        // none in the store is greater
  uint64_t server_zxid = 0;  // of the last transaction, or of the snapshot if none follows it
  Verified verified = {};
  Needs needs = {};
  // What was left out: open sessions, and the paths of ephemeral znodes and of whatever was added to /zookeeper.
  size_t sessions = 0;
  std::vector<std::string> ephemerals = {};
  std::vector<std::string> reserved = {};
  std::vector<Problem> warnings = {};
};

// The cause of a problem or warning names the file or znode concerned.
class Importer {
 public:
  struct Options {
    RunningChecksum adler32 = nullptr;
    RunningChecksum crc32 = nullptr;
    bool accept_mismatch = false;  // a digest or counter that contradicts the result is only a warning
    bool accept_lost_acls = false;  // a znode whose ACL the snapshot lacks is imported for a superuser alone
  };

  // Without a snapshot, the logs are replayed on the tree of a new server.
  explicit Importer(const Options& options);

  // Starts over. `zxid`: from the `name`. Returns what is wrong with it, and where; then an older one must be tried.
  std::optional<std::string> ReadSnapshot(const std::string& name, uint64_t zxid, ByteSource source);
  // Each log in the order of their names, from the last one that begins at or before the snapshot. False after a problem.
  bool ReadLog(const std::string& name, ByteSource source);
  // Nothing if there are problems. Of `room`, only bytes and children count. Once.
  std::optional<Imported> Finish(const Room& room);

  const std::vector<Problem>& problems() const { return problems_; }

 private:
  class SnapshotReader;
  struct Header {
    Verifier::Place place;
    uint64_t session = 0;
    int64_t time = 0;
  };
  struct SnapshotDigest {
    std::string file;
    uint64_t offset = 0;
    uint64_t zxid = 0;
    uint64_t digest = 0;
  };

  // ---- snapshot.cc. These return false if the file is damaged.
  bool ReadSessions(SnapshotReader& file);
  bool ReadAcls(SnapshotReader& file, std::map<int64_t, size_t>& numbers);
  bool ReadNodes(SnapshotReader& file, const std::map<int64_t, size_t>& acl_numbers);
  void ReadSnapshotDigest(const std::string& name, SnapshotReader& file);
  void DecodeTtl(std::string_view path, Record& record);
  // Compares it if it belongs to zxid_.
  void CheckSnapshotDigest();

  // ---- log.cc
  // The record at the front of `bytes`, if it is whole.
  std::optional<std::string_view> RecordAt(std::string_view bytes) const;
  bool IsTorn(std::string_view bytes) const;
  bool ReadLogEnd(const std::string& name, FileReader& file, size_t record_bytes);
  bool Refuse(const std::string& name, uint64_t offset, const Problem& problem);

  // ---- replay.cc. The first three return why the transaction cannot be replayed; nullopt: it was.
  std::optional<Problem> Replay(std::string_view file, uint64_t offset, std::string_view record);
  std::optional<Problem> Apply(const Header& header, int32_t type, JuteReader& in);
  std::optional<Problem> ApplyMulti(const Header& header, JuteReader& in);
  void Create(const Header& header, int32_t type, JuteReader& in);
  void SetData(const Header& header, JuteReader& in);
  void SetAcl(const Header& header, JuteReader& in);
  void Delete(uint64_t zxid, std::string_view path);
  void OpenSession(uint64_t session, int32_t timeout_ms);
  void CloseSession(const Header& header, JuteReader& in);

  // ---- importer.cc
  void CheckHistory();
  void MoveZnodes(const Room& room, Imported& imported);
  std::optional<Problem> ProblemOf(const std::string& path, const ServerNode& node, const Store& store, const Room& room) const;

  Options options_;
  ServerTree tree_;
  AclTable acls_;
  Verifier verifier_;
  std::map<uint64_t, uint32_t> sessions_;  // the open ones, with their timeouts in milliseconds
  Needs needs_;
  std::optional<SnapshotDigest> snapshot_digest_;
  uint64_t snapshot_zxid_ = 0;
  uint64_t snapshot_reaches_ = 0;  // the greatest zxid in it
  uint64_t zxid_ = 0;              // the latest that was replayed
  std::vector<Problem> problems_;
  std::vector<Problem> warnings_;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_IMPORT_IMPORTER_H_
