// Files that are there whole or not at all: written beside their name and renamed when they are on the disk.
#ifndef BRAMAH_CLI_BASE_WHOLE_FILE_H_
#define BRAMAH_CLI_BASE_WHOLE_FILE_H_

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "net_real/base/failure.h"

namespace bramah::cli {

class WholeFile {
 public:
  WholeFile() = default;
  WholeFile(const WholeFile&) = delete;
  WholeFile& operator=(const WholeFile&) = delete;
  // What was not finished goes.
  ~WholeFile();

  // Takes `path` with ".part" behind it; what an interrupted command has left there is replaced. Exit 75 if another one is
  // writing it, 74 if it cannot be written. Only its owner may read the file, unless `mode` says otherwise.
  std::optional<net_real::Failure> Open(const std::string& path, mode_t mode = 0600);
  std::optional<net_real::Failure> Write(uint64_t offset, std::string_view bytes);
  // Begins anew, for a file of so many bytes: where there is no room for it, that shows here.
  std::optional<net_real::Failure> Begin(uint64_t size);
  // The file is whole, on the disk, and has its name.
  std::optional<net_real::Failure> Finish();

 private:
  net_real::Failure Unwritable(int error) const;

  std::string path_;
  int fd_ = -1;
  size_t unsynced_ = 0;
};

// All of that at once.
std::optional<net_real::Failure> WriteWholeFile(const std::string& path, std::string_view text, mode_t mode = 0600);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BASE_WHOLE_FILE_H_
