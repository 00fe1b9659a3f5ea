// Reads that also tell the read ACL as of the same moment, for a program that copies files.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_DETAILED_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_DETAILED_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bramah/client.h"
#include "bramah/handle.h"

namespace bramah {

struct DetailedEntry {
  std::string name;
  bool directory = false;
  uint64_t size = 0;
  std::string read_acl;
  uint64_t checksum = 0;  // 0 unless `read_acl` is the directory's
};

struct DetailedListing {
  std::vector<DetailedEntry> entries;
  bool only_changes = false;         // `entries` has only the children that were created or written
  std::vector<std::string> removed;  // with `only_changes`
  uint64_t as_of = 0;                // It shows all changes of the children up to this log position.
};

struct DetailedFile {
  std::string contents;
  std::string read_acl;
};

// As Session::ListAsync and Session::ReadAsync.
Pending<DetailedListing> ListDetailed(Session& session, std::string_view path);
Pending<DetailedFile> ReadDetailed(Session& session, std::string_view path);
// Lists only what has changed since the `as_of` of an earlier listing, if the master knows that.
Pending<DetailedListing> ListDetailedSince(const Handle& directory, uint64_t as_of);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_DETAILED_H_
