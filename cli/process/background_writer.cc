#include "cli/process/background_writer.h"

#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <string_view>
#include <thread>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr size_t kWaitingLinesMax = 100;
constexpr Duration kFlushPatience = kSecond;
constexpr std::chrono::milliseconds kFlushLook{20};

// Waits so many milliseconds, or -1 for ever. A broken file counts as ready.
bool IsWritable(int fd, int timeout) {
  pollfd file = {.fd = fd, .events = POLLOUT, .revents = 0};
  return poll(&file, 1, timeout) != 0;
}

// Returns 0 or an errno.
int WriteWhole(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(fd, text.data(), text.size());
    if (written >= 0) {
      text.remove_prefix(static_cast<size_t>(written));
    } else if (errno == EAGAIN) {
      IsWritable(fd, -1);
    } else if (errno != EINTR) {
      return errno;
    }
  }
  return 0;
}

}  // namespace

struct BackgroundWriter::State {
  void Run() {
    std::unique_lock lock(mutex);
    for (;;) {
      changed.wait(lock, [this] { return closed || !lines.empty(); });
      if (closed) return;
      const std::string line = std::move(lines.front());
      lines.pop_front();
      writes = true;
      lock.unlock();
      const int result = WriteWhole(fd, line);
      if (error == 0) error = result;
      if (result == EPIPE) kill(getpid(), SIGPIPE);  // The one that came with the write is blocked.
      lock.lock();
      writes = false;
      changed.notify_all();
    }
  }

  int fd = -1;
  std::atomic<int> error = 0;
  std::mutex mutex;  // Guards the fields below.
  std::condition_variable changed;
  std::deque<std::string> lines;
  bool writes = false;
  bool closed = false;
};

BackgroundWriter::BackgroundWriter(int fd) : state_(std::make_shared<State>()) {
  state_->fd = fd;
  // The thread takes no signals. Their handlers belong to the event loop, and with `stty tostop` a write from the background would
  // suspend the whole process group.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  const absl::Cleanup restore = [&] { pthread_sigmask(SIG_SETMASK, &before, nullptr); };
  std::thread([state = state_] { state->Run(); }).detach();
}

BackgroundWriter::~BackgroundWriter() {
  Flush();
  const std::lock_guard lock(state_->mutex);
  state_->closed = true;
  state_->changed.notify_all();
}

void BackgroundWriter::Print(const std::string& line) {
  const std::lock_guard lock(state_->mutex);
  if (state_->lines.size() == kWaitingLinesMax) state_->lines.pop_front();
  state_->lines.push_back(line + "\n");
  state_->changed.notify_all();
}

void BackgroundWriter::Flush() {
  const Time deadline = net_real::Now() + kFlushPatience;
  std::unique_lock lock(state_->mutex);
  while (!state_->changed.wait_for(lock, kFlushLook, [this] { return state_->lines.empty() && !state_->writes; })) {
    if (!IsWritable(state_->fd, 0) || net_real::Now() >= deadline) return;
  }
}

int BackgroundWriter::error() const { return state_->error; }

}  // namespace bramah::cli
