// The files of a replica that does not run, read for somebody who looks into them. Nothing is changed there, and no replica is
// kept from starting.
#ifndef BRAMAH_NET_REAL_DISK_STORED_FILES_H_
#define BRAMAH_NET_REAL_DISK_STORED_FILES_H_

#include <optional>
#include <string>
#include <vector>

#include "core/api/files.h"
#include "core/base/blob.h"
#include "net_real/base/failure.h"

namespace bramah::net_real {

struct StoredFiles {
  std::vector<FileInfo> files;
  std::vector<Blob> contents;  // of `files`, in the same order; temporary ones are left out as empty
};

// Exit 73 if `path` is no directory, holds no files of a replica, or a replica runs there; 74 if a file cannot be read.
std::optional<Failure> ReadStoredFiles(const std::string& path, StoredFiles* found);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_DISK_STORED_FILES_H_
