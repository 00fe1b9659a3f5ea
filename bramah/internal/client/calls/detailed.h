// Reads that also tell the read ACL as of the same moment, for a program that copies files.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_DETAILED_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_DETAILED_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bramah/client.h"

namespace bramah {

struct DetailedEntry {
  std::string name;
  bool directory = false;
  uint64_t size = 0;
  std::string read_acl;
  uint64_t checksum = 0;  // 0 unless `read_acl` is the directory's
};

struct DetailedFile {
  std::string contents;
  std::string read_acl;
};

// As Session::ListAsync and Session::ReadAsync.
Pending<std::vector<DetailedEntry>> ListDetailed(Session& session, std::string_view path);
Pending<DetailedFile> ReadDetailed(Session& session, std::string_view path);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_DETAILED_H_
