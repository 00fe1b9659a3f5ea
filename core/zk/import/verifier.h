// Verifier: collects the evidence that a replayed tree is the one that ZooKeeper had, or that it is not.
//
// A digest covers the whole tree, so one that matches settles all earlier doubts. Earlier ones may differ without harm: the
// snapshot is ahead of the log at first, and a leader predicts each digest before it applies the transaction, sometimes wrongly.
// Counters, which old logs have too, reveal missing transactions only if a later one touches the same znode.
#ifndef BRAMAH_CORE_ZK_IMPORT_VERIFIER_H_
#define BRAMAH_CORE_ZK_IMPORT_VERIFIER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/problem.h"
#include "core/zk/import/server_tree.h"

namespace bramah::zk {

// "0x1f".
std::string ZxidText(uint64_t zxid);

// What agreed with ZooKeeper's files.
struct Verified {
  size_t transactions = 0;              // each by its checksum and its place in the order of zxids
  size_t counters = 0;                  // versions and numbers of children
  size_t digests = 0;                   // of the tree
  std::optional<uint64_t> digest_zxid;  // up to which those prove the tree
};

class Verifier {
 public:
  // Of a transaction or a digest. `file` is borrowed.
  struct Place {
    std::string_view file;
    uint64_t offset = 0;
    uint64_t zxid = 0;
  };
  enum class Counter : uint8_t { kVersion, kAclVersion, kChildrenMade };

  // `reaches`: the greatest zxid of which the snapshot shows a trace.
  void OnSnapshot(uint64_t reaches);
  // `before`: the zxid of the previous transaction, or of the snapshot.
  void OnTransaction(const Place& place, uint64_t before);
  // The transaction at `zxid` records a failed request. It changes nothing and has no digest.
  void OnFailedRequest(uint64_t zxid);

  // These are called before a transaction is applied to `tree`.
  void CheckCounter(const Place& place, const ServerTree& tree, std::string_view path, Counter counter, uint32_t next);
  void CheckExists(const Place& place, const ServerTree& tree, std::string_view path);
  void CheckAbsent(const Place& place, const ServerTree& tree, std::string_view path);
  // This one is called afterwards.
  void CheckDigest(const Place& place, const ServerTree& tree, uint64_t digest);

  // The first contradiction that no later digest has settled.
  const std::optional<std::string>& mismatch() const { return mismatch_; }
  // What could not be verified, and contradictions that were settled.
  std::vector<Problem> Warnings() const;
  const Verified& verified() const { return verified_; }

 private:
  void Contradict(const Place& place, const std::string& what);
  // Whether the snapshot may contain a change of `zxid` that leaves no zxid behind: a deletion, or a new ACL.
  bool MayBeInSnapshot(uint64_t zxid) const;

  Verified verified_;
  std::optional<uint64_t> snapshot_reaches_;
  std::optional<std::string> mismatch_;
  std::optional<std::string> settled_;  // the first mismatch between two digests that match
  std::vector<std::string> jumps_;      // to a new epoch, since the latest digest that matched
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_IMPORT_VERIFIER_H_
