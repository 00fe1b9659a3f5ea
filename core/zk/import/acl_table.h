// AclTable: the distinct ACLs in a ZooKeeper server's files, each in a cell's encoding and with what a cell cannot do with it.
#ifndef BRAMAH_CORE_ZK_IMPORT_ACL_TABLE_H_
#define BRAMAH_CORE_ZK_IMPORT_ACL_TABLE_H_

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/blob.h"
#include "core/base/problem.h"
#include "core/zk/jute.h"

namespace bramah::zk {

struct StoredAcl {
  Blob encoded = {};
  std::optional<Problem> problem = {};  // why a cell cannot hold it
  std::vector<Problem> unmatched = {};  // entries that no client of a cell can match; each cause names one
  bool has_sasl = false;
  bool has_x509 = false;
};

// Consumes an ACL in Jute's encoding, and returns its bytes.
std::string_view TakeStoredAcl(JuteReader& in);

class AclTable {
 public:
  // The numbers of the ACL that admits everybody, and of one that a snapshot refers to but lacks, which admits nobody.
  static constexpr size_t kOpen = 0;
  static constexpr size_t kMissing = 1;

  AclTable();

  // Returns the number of an ACL from TakeStoredAcl.
  size_t Add(std::string_view stored);
  const StoredAcl& operator[](size_t number) const { return acls_[number]; }

 private:
  std::vector<StoredAcl> acls_;
  std::map<std::string, size_t, std::less<>> numbers_;  // by the stored bytes
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_IMPORT_ACL_TABLE_H_
