// The writer of all files that the command line produces, except those of a data directory and session tokens.
#ifndef BRAMAH_UI_TERMINAL_OUTPUT_FILE_H_
#define BRAMAH_UI_TERMINAL_OUTPUT_FILE_H_

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "net_real/base/failure.h"

namespace bramah::inline ui {

// The mode of a file without secrets: the umask decides.
inline constexpr mode_t kModeByUmask = 0666;

// Links are followed, and pipes and devices are written to, never replaced. The path "-" is standard output; whatever the process
// prints afterwards goes to standard error. Errors are exit 74 unless stated. A file system may lack modes, locks and syncs.
class OutputFile {
 public:
  OutputFile() = default;
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;
  // Removes an unfinished replacement.
  ~OutputFile();

  // Prepares to replace a regular file atomically, by way of its name with ".part" appended. Exit 75 if another process is
  // writing it. Rejects a link or pipe that belongs neither to this user nor to root, since its owner could redirect or read the
  // output.
  std::optional<net_real::Failure> OpenToReplace(const std::string& path, mode_t mode = 0600);
  // Opens the file itself, so that others can read it while it grows. Empties it unless `append`.
  std::optional<net_real::Failure> OpenInPlace(const std::string& path, bool append = false);

  // Discards what was written and reserves `size` bytes, so that a full disk shows early. Fails if a pipe has received bytes.
  std::optional<net_real::Failure> Begin(uint64_t size);
  // Appends `bytes`, without buffering.
  std::optional<net_real::Failure> Write(std::string_view bytes);
  // Makes the file durable under its name, and closes it.
  std::optional<net_real::Failure> Finish();
  // Where an unfinished replacement is.
  std::string PartPath() const;

 private:
  std::optional<net_real::Failure> TakeStandardOutput(mode_t mode);
  std::optional<net_real::Failure> OpenPart(mode_t mode);
  net_real::Failure Unwritable(int error) const;

  std::string path_;      // as the user gave it
  std::string replaced_;  // the same after links; empty if the file is written in place
  int fd_ = -1;
  size_t unsynced_ = 0;
  bool written_ = false;
};

// Replaces `path` with `text`; see OutputFile::OpenToReplace.
std::optional<net_real::Failure> WriteWholeFile(const std::string& path, std::string_view text, mode_t mode = 0600);

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_TERMINAL_OUTPUT_FILE_H_
