#include "bramah/internal/client/real_loop.h"

#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <condition_variable>
#include <mutex>
#include <set>
#include <system_error>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "bramah/internal/client/outcome_status.h"
#include "net_real/base/clock.h"

namespace bramah {
namespace {

thread_local bool on_loop = false;
std::atomic<int> process_number = 0;

// Signals are the program's, and handled on its own threads; but for those that tell of a fault where it was made, and profilers.
template <class Run>
std::thread StartWithoutSignals(Run run) {
  sigset_t others;
  sigset_t before;
  sigfillset(&others);
  for (const int number : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGPROF}) sigdelset(&others, number);
  pthread_sigmask(SIG_BLOCK, &others, &before);
  const absl::Cleanup restore = [&before] { pthread_sigmask(SIG_SETMASK, &before, nullptr); };
  return std::thread(std::move(run));
}

}  // namespace

bool RealLoop::IsHere() { return on_loop; }
int ProcessNumber() { return process_number.load(std::memory_order_relaxed); }

RealLoop::Sentinel::Sentinel() {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) throw std::system_error(errno, std::system_category());
  close(ends[1]);
  fd_ = ends[0];
  fstat(fd_, &file_);
}

RealLoop::Sentinel::~Sentinel() { close(fd_); }

bool RealLoop::Sentinel::IsOpen() const {
  struct stat now {};
  return fstat(fd_, &now) == 0 && now.st_dev == file_.st_dev && now.st_ino == file_.st_ino;
}

// The loops whose thread has not ended. At the end of the process no thread may use what is being destroyed.
class RealLoop::Living {
 public:
  // The instance is never destroyed, because an object of the program that has a session may be destroyed after everything here.
  static Living& Get() {
    static Living* const living = new Living;
    static const struct Hooks {
      Hooks() {
        pthread_atfork([] { living->mutex_.lock(); }, [] { living->mutex_.unlock(); }, [] { living->BecomeChild(); });
      }
      ~Hooks() { living->EndAll(); }
    } hooks;
    return *living;
  }
  // The one that sessions share; made if there is none. Throws std::system_error.
  std::shared_ptr<RealLoop> Shared() {
    const std::lock_guard lock(mutex_);
    DisownIfClosed();
    std::shared_ptr<RealLoop> loop = shared_.lock();
    if (loop != nullptr) return loop;
    loop = std::shared_ptr<RealLoop>(new RealLoop, Delete);
    loops_.insert(loop.get());
    shared_ = loop;
    return loop;
  }
  // Whether the caller is to delete it, and to say when that is done.
  bool Take(RealLoop* loop) {
    const std::lock_guard lock(mutex_);
    DisownIfClosed();
    ending_ += loops_.count(loop);
    return loops_.erase(loop) != 0;
  }
  void Ended() {
    const std::lock_guard lock(mutex_);
    --ending_;
    ended_.notify_all();
  }
  void CheckDescriptors() {
    const std::lock_guard lock(mutex_);
    DisownIfClosed();
  }

 private:
  // The present loops are neither used nor destroyed from now on, because their descriptors are not theirs alone.
  void Disown() {
    ++process_number;
    shared_.reset();
    loops_.clear();
  }

  void DisownIfClosed() {
    if (std::ranges::any_of(loops_, [](const RealLoop* loop) { return !loop->sentinel_.IsOpen(); })) Disown();
  }

  void BecomeChild() {
    Disown();
    on_loop = false;
    ending_ = 0;
    mutex_.unlock();
  }

  void EndAll() {
    if (on_loop) return;  // a callback ends the process
    std::unique_lock lock(mutex_);
    std::set<RealLoop*> idle;
    for (RealLoop* loop : loops_) {
      if (loop->sessions_ == 0) idle.insert(loop);
    }
    for (RealLoop* loop : idle) loops_.erase(loop);
    lock.unlock();
    for (RealLoop* loop : idle) {
      loop->io().stop();
      loop->thread_.join();
    }
    lock.lock();
    ended_.wait(lock, [this] { return ending_ == 0; });
  }

  std::mutex mutex_;
  std::condition_variable ended_;
  std::set<RealLoop*> loops_;
  std::weak_ptr<RealLoop> shared_;
  size_t ending_ = 0;
};

absl::StatusOr<std::shared_ptr<Loop>> RealLoop::Get() {
  try {
    return std::shared_ptr<Loop>(Living::Get().Shared());
  } catch (const std::system_error& error) {
    return StatusWith(absl::StatusCode::kResourceExhausted, "no_resources",
                      absl::StrCat("the library's thread cannot start: ", error.what()),
                      "raise the limits on open files and threads, or close some");
  }
}

RealLoop::RealLoop() : AsioLoop(std::make_shared<asio::io_context>(1)), guard_(asio::make_work_guard(io())) {
  const net_real::BootTimer first(io());  // Asio opens its descriptors for the first one, and may throw
  thread_ = StartWithoutSignals([this] { Run(); });
}

RealLoop::~RealLoop() {
  if (deletes_itself_) return;
  End();
  thread_.join();
}

void RealLoop::End() {
  AsioLoop::Post([this] {
    has_ended_ = true;
    io().stop();
  });
}

void RealLoop::Run() {
  on_loop = true;
  while (!io().stopped() && sentinel_.IsOpen()) io().run_for(kProcessCheckPeriod);
  if (has_ended_) {  // What is ready may post more.
    io().restart();
    io().poll();
  }
  const bool is_closed = !sentinel_.IsOpen();
  if (is_closed) Living::Get().CheckDescriptors();
  if (!deletes_itself_) return;
  thread_.detach();
  if (!is_closed) delete this;
  Living::Get().Ended();
}

void RealLoop::Delete(RealLoop* loop) {
  if (!Living::Get().Take(loop)) return;  // the process ends
  // A thread cannot wait for its own end.
  if (std::this_thread::get_id() == loop->thread_.get_id()) {
    loop->deletes_itself_ = true;
    return loop->End();
  }
  delete loop;
  Living::Get().Ended();
}

void RealLoop::Post(std::function<void()> work) {
  if (!inherited()) return AsioLoop::Post(std::move(work));
  // Destroying what it holds would cancel timers and close connections that the parent uses.
  [[maybe_unused]] const auto* const leaked = new std::function<void()>(std::move(work));
}  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks)

}  // namespace bramah
