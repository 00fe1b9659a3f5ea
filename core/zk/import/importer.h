// Importer: makes a Store of the files of a stopped ZooKeeper server: one snapshot, and the transaction logs from there on. Pure:
// the caller reads and decompresses the files. Sessions end, and their ephemeral znodes with them.
//
// ZooKeeper writes a snapshot while it applies transactions, so the snapshot holds some of those after the zxid in its name.
// Replaying therefore sets versions from each transaction and never adds to them, and a znode may be there too early, or missing.
//
// Files: snapshot.cc, log.cc, importer.cc (the result).
#ifndef BRAMAH_CORE_ZK_IMPORT_IMPORTER_H_
#define BRAMAH_CORE_ZK_IMPORT_IMPORTER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/problem.h"
#include "core/zk/jute.h"
#include "core/zk/store/store.h"

namespace bramah::zk {

struct Imported {
  Store store;
  Position zxid;  // none in the store is greater
  size_t ephemerals_left_out = 0;
  std::vector<Problem> warnings;
};

// The cause of a problem or warning names the file or znode concerned.
class Importer {
 public:
  using Checksum = uint32_t (*)(std::string_view bytes);

  // `adler32`: the core does not link zlib.
  explicit Importer(Checksum adler32) : adler32_(adler32) {}

  // `zxid`: from its name. Returns what is wrong with it, and where; then an older one may be tried.
  std::optional<std::string> ReadSnapshot(uint64_t zxid, std::string_view bytes);
  // Each log in the order of their names, from the last one that begins at or before the snapshot. False after a problem.
  bool ReadLog(const std::string& name, std::string_view bytes);
  // Nothing if there are problems. Of `room`, only bytes and children count. Once.
  std::optional<Imported> Finish(const Room& room);

  const std::vector<Problem>& problems() const { return problems_; }
  size_t transactions() const { return transactions_; }

 private:
  // Stored in the place of a session. A TTL is in the lower 40 bits.
  static constexpr SessionId kContainerOwner{uint64_t{1} << 63};
  static constexpr SessionId kTtlOwner{uint64_t{0xff} << 56};

  // An ACL as it was stored, which may not be one that a Store can hold.
  struct StoredAcl {
    Blob encoded;
    std::optional<Problem> problem = {};
  };
  struct Node {
    Record record;   // its `owner` is ZooKeeper's field, which also marks containers and TTLs
    size_t acl = 0;  // in acls_
  };
  struct Header {
    uint64_t session = 0;
    uint64_t zxid = 0;
    int64_t time = 0;
  };

  size_t ReadAcl(JuteReader& in);
  void Put(std::string_view path, Node node);
  // The record at the front of `bytes`, if it is whole.
  std::optional<std::string_view> RecordAt(std::string_view bytes) const;
  bool IsTornTail(std::string_view bytes) const;
  // These return why the transaction cannot be replayed; nullopt: it was.
  std::optional<Problem> Replay(std::string_view record);
  std::optional<Problem> Apply(const Header& header, int32_t type, JuteReader& in);
  std::optional<Problem> ApplyMulti(const Header& header, JuteReader& in);
  void Create(const Header& header, int32_t type, JuteReader& in);
  void Delete(uint64_t zxid, std::string_view path);
  void CloseSession(const Header& header, JuteReader& in);
  Node* Find(std::string_view path);
  std::optional<Problem> ProblemOf(const std::string& path, const Node& node, const Store& store, const Room& room) const;

  Checksum adler32_;
  std::map<std::string, Node, std::less<>> nodes_;    // a parent precedes its children
  std::set<std::pair<uint64_t, std::string>> owned_;  // sessions and paths that are or were theirs
  std::vector<StoredAcl> acls_;
  std::map<std::string, size_t, std::less<>> acl_numbers_;  // by the stored bytes
  uint64_t snapshot_zxid_ = 0;
  uint64_t snapshot_reaches_ = 0;  // the greatest zxid in it
  uint64_t zxid_ = 0;              // the latest that was replayed
  size_t transactions_ = 0;
  std::vector<Problem> problems_;
  std::vector<Problem> warnings_;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_IMPORT_IMPORTER_H_
