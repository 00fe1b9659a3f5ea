#include "lab/commands/diff_input.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "lab/commands/plan_file.h"
#include "net_real/base/input.h"

namespace bramah::lab {
namespace {

// Some editors write these bytes at the beginning of a UTF-8 file.
constexpr std::string_view kUtf8ByteOrderMark = "\xef\xbb\xbf";
constexpr size_t kDiffReadBytes = size_t{64} * 1024;

bool IsOfRegularFile(int fd) {
  struct stat status {};
  return fstat(fd, &status) == 0 && S_ISREG(status.st_mode);
}

// The body of the child process: runs `plan`, writes its trace to the descriptor `out_fd`, and exits.
[[noreturn]] void WriteTraceAndExit(const v1::Plan& plan, sim::RunOptions options, int out_fd, pid_t parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  std::FILE* const out = fdopen(out_fd, "w");
  // The signal does not come if the parent has died before prctl.
  if (out == nullptr || getppid() != parent) _exit(0);
  options.trace = [out](const std::string& line) { std::fprintf(out, "%s\n", line.c_str()); };
  sim::RunPlan(plan, options);
  std::fclose(out);
  _exit(0);
}

}  // namespace

DiffInput::~DiffInput() {
  if (child_ > 0) {
    const bool killed = kill(child_, SIGKILL) == 0;
    if (killed) waitpid(child_, nullptr, 0);
  }
  if (fd_ >= 0) close(fd_);
}

Failure DiffInput::Unreadable() const {
  return {net_real::kExitIo, "io", "cannot read " + name_ + ": " + std::strerror(errno),
          "pass a seed, or a readable plan or trace file"};
}

std::optional<Failure> DiffInput::Open(const std::string& path) {
  name_ = path;
  plan_path_ = path;
  fd_ = path == "-" ? dup(STDIN_FILENO) : open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd_ < 0) return Unreadable();
  unread_ = ReadBeginning();
  if (failure_.has_value()) return failure_;
  if (unread_.empty()) return Failure{net_real::kExitBadData, "bad_trace", path + " is empty", "pass a seed, a plan or a trace"};
  if (unread_.starts_with(kUtf8ByteOrderMark)) unread_.erase(0, kUtf8ByteOrderMark.size());
  is_trace_ = absl::StartsWith(absl::StripLeadingAsciiWhitespace(unread_), "{");
  if (is_trace_) return std::nullopt;
  const bool can_be_read_again = path != "-" && IsOfRegularFile(fd_);
  if (can_be_read_again) return std::nullopt;
  return CopyPlan();
}

std::string DiffInput::ReadBeginning() {
  std::string text;
  while (absl::StripLeadingAsciiWhitespace(text).empty() && text.size() < kDiffReadBytes) {
    const std::string piece = Read();
    if (piece.empty()) break;
    text += piece;
  }
  return text;
}

std::optional<Failure> DiffInput::CopyPlan() {
  std::string text;
  if (auto failure = net_real::ReadInput(fd_, name_, kPlanBytesMax, &text)) return failure;
  text.insert(0, unread_);
  const int copy = memfd_create("plan", MFD_CLOEXEC);
  close(fd_);
  fd_ = copy;
  if (fd_ < 0) return Unreadable();
  const ssize_t written = write(fd_, text.data(), text.size());
  if (written != static_cast<ssize_t>(text.size())) return Unreadable();
  plan_path_ = "/proc/self/fd/" + std::to_string(fd_);
  return std::nullopt;
}

std::optional<Failure> DiffInput::Start(const v1::Plan& plan, sim::RunOptions options) {
  name_ = "the trace of a run";
  int ends[2];
  const pid_t parent = getpid();
  const bool has_pipe = pipe2(ends, O_CLOEXEC) == 0;
  child_ = has_pipe ? fork() : -1;
  if (child_ < 0) {
    return Failure{net_real::kExitInternal, "internal", std::string("cannot start a process: ") + std::strerror(errno),
                   "check the limits on processes and open files"};
  }
  const auto [read_end, write_end] = ends;
  if (child_ == 0) WriteTraceAndExit(plan, std::move(options), write_end, parent);
  close(write_end);
  fd_ = read_end;
  return std::nullopt;
}

std::string DiffInput::Read() {
  if (!unread_.empty()) return std::exchange(unread_, "");
  char bytes[kDiffReadBytes];
  for (;;) {
    const ssize_t size = read(fd_, bytes, sizeof(bytes));
    if (size >= 0) return {bytes, static_cast<size_t>(size)};
    if (errno == EINTR) continue;
    failure_ = Unreadable();
    return "";
  }
}

}  // namespace bramah::lab
