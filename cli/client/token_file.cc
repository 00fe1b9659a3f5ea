#include "cli/client/token_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <thread>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "cli/process/process.h"
#include "core/base/hash.h"
#include "net_real/base/clock.h"
#include "net_real/base/input.h"
#include "net_real/base/words.h"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;
using net_real::Failure;

constexpr size_t kTokenBytesMax = 256;  // more than any token has, also in UTF-16
constexpr int kFirstInherited = 64;     // below are those that shells and scripts use for files of their own
constexpr Duration kRetryPeriod = 10 * kMillisecond;

// Returns the first other process whose folder in /proc passes the test, or 0.
pid_t FindProcess(absl::FunctionRef<bool(const fs::path&)> test) {
  std::error_code error;
  for (fs::directory_iterator process("/proc", error); !error && process != fs::directory_iterator(); process.increment(error)) {
    const pid_t pid = std::atoi(process->path().filename().c_str());
    if (pid != 0 && pid != getpid() && test(process->path())) return pid;
  }
  return 0;
}

bool HasOpen(const fs::path& process, const struct stat& file) {
  std::error_code gone;
  for (fs::directory_iterator fd(process / "fd", gone); !gone && fd != fs::directory_iterator(); fd.increment(gone)) {
    struct stat open;
    if (stat(fd->path().c_str(), &open) == 0 && open.st_dev == file.st_dev && open.st_ino == file.st_ino) return true;
  }
  return false;
}

bool HasVariable(const fs::path& process, const std::string& name) {
  std::ifstream environment(process / "environ");
  for (std::string variable; std::getline(environment, variable, '\0');) {
    if (variable.starts_with(name + "=")) return true;
  }
  return false;
}

// The name differs for each token, so that nested commands carry all their marks. It is too short to reveal the token.
std::string MarkOf(const SessionToken& token) { return absl::StrCat("BRAMAH_RUN_", absl::Hex(Hash64(FormatToken(token)))); }

std::string OriginOf(const struct stat& file) {
  const uint64_t boot = net_real::MachineStart();
  return boot == 0 ? "" : absl::StrCat("file ", absl::Hex(FoldHash(FoldHash(boot, file.st_dev), file.st_ino), absl::kZeroPad16));
}

// A process that was killed a moment ago may still be ending. Returns whether `done` became true, and reduces `patience`.
bool RetryUntil(absl::FunctionRef<bool()> done, Duration& patience) {
  for (; !done(); patience -= kRetryPeriod) {
    if (patience <= 0) return false;
    std::this_thread::sleep_for(std::chrono::nanoseconds(kRetryPeriod));
  }
  return true;
}

}  // namespace

TokenFile::~TokenFile() {
  if (fd_ >= 0) close(fd_);
}

std::optional<Failure> TokenFile::Unusable(const std::string& what, int error) const {
  return Failure{net_real::kExitIo, "io", "cannot " + what + " the token file " + path_ + ": " + std::strerror(error),
                 "specify a writable file on a local disk"};
}

Failure TokenFile::InUse(pid_t user) const {
  return {net_real::kExitConflict, "token_in_use",
          (user == 0 ? "a running command" : NameOf(user)) + " uses the token file " + path_,
          "wait until it and its descendants have exited, or specify another file"};
}

// What a process starts gets the descriptor, and with it the lock: the same open file. At a number that is in nobody's way.
void TokenFile::HandOn() {
  const int inherited = fcntl(fd_, F_DUPFD, kFirstInherited);
  if (inherited < 0) return;
  close(fd_);
  fd_ = inherited;
}

std::optional<Failure> TokenFile::Open(const std::string& path, Duration patience) {
  path_ = path;
  fd_ = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOCTTY | O_NONBLOCK, 0600);
  if (fd_ < 0) return Unusable("open", errno);
  struct stat status;
  if (fstat(fd_, &status) != 0) return Unusable("stat", errno);
  if (!S_ISREG(status.st_mode)) return Unusable("use", EINVAL);
  if (status.st_uid != geteuid()) {
    return Failure{net_real::kExitPermission, "foreign_token", "the token file " + path + " belongs to another user",
                   "specify another file, or remove this one if it is unused"};
  }
  // Whoever reads the token can end the session that it names.
  if ((status.st_mode & 077) != 0 && fchmod(fd_, 0600) != 0) return Unusable("restrict access to", errno);
  int error = 0;
  RetryUntil([&] { return (error = flock(fd_, LOCK_EX | LOCK_NB) == 0 ? 0 : errno) != EWOULDBLOCK; }, patience);
  if (error == EWOULDBLOCK) return InUse(FindProcess([&status](const fs::path& process) { return HasOpen(process, status); }));
  if (error != 0) return Unusable("lock", error);
  HandOn();
  origin_ = OriginOf(status);
  std::string text;
  const std::optional<Failure> unread = net_real::ReadText(fd_, "the token file " + path, kTokenBytesMax, &text);
  if (unread.has_value() && unread->exit_code == net_real::kExitIo) return unread;
  if (!unread.has_value()) {
    if (text.empty()) return std::nullopt;
    former_ = ParsePassedToken(std::string(net_real::Trimmed(text)));
  }
  if (!former_.has_value()) {
    return Failure{net_real::kExitBadData, "bad_token", path + " does not contain a session token",
                   "specify another file, or remove this one: its session's locks are then released when the session expires"};
  }
  const auto marked = [mark = MarkOf(*former_)](const fs::path& process) { return HasVariable(process, mark); };
  pid_t user = 0;
  if (!RetryUntil([&] { return (user = FindProcess(marked)) == 0; }, patience)) return InUse(user);
  if (origin_.empty() || !net_real::Trimmed(text).ends_with(origin_)) former_.reset();
  return std::nullopt;
}

Failure TokenFile::Refused() const {
  return {net_real::kExitPermission, "takeover_refused", path_ + " contains the token of another principal's session",
          "pass the right --principal, or remove the file if it belongs to another cell"};
}

// Every token has the same length, so that a crash leaves one or the other. Synced before the session holds anything.
std::optional<Failure> TokenFile::Keep(const SessionToken& token) {
  const std::string text = FormatToken(token) + origin_ + "\n";
  const ssize_t bytes = pwrite(fd_, text.data(), text.size(), 0);
  if (bytes != static_cast<ssize_t>(text.size())) return Unusable("write", bytes < 0 ? errno : ENOSPC);
  // An editor may have made the file longer.
  if (ftruncate(fd_, bytes) != 0 || fdatasync(fd_) != 0) return Unusable("write", errno);
  mark_ = MarkOf(token);
  return std::nullopt;
}

// If this fails the session is named once more when it is gone, which does no harm. Unlocked by hand: what the command has left
// running on purpose, a daemon for example, has the file open and is in nobody's way.
void TokenFile::Clear() {
  if (mark_.empty() || ftruncate(fd_, 0) != 0) return;
  mark_.clear();
  flock(fd_, LOCK_UN);
}

}  // namespace bramah::cli
