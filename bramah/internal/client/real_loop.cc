#include "bramah/internal/client/real_loop.h"

#include <signal.h>

#include <condition_variable>
#include <mutex>
#include <set>
#include <utility>

#include "asio/post.hpp"
#include "net_real/base/clock.h"

namespace bramah {
namespace {

thread_local bool on_loop = false;

// Signals are the program's, and handled on its own threads; but for those that tell of a fault where it was made, and profilers.
template <class Run>
std::thread StartWithoutSignals(Run run) {
  sigset_t others;
  sigset_t before;
  sigfillset(&others);
  for (const int number : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGPROF}) sigdelset(&others, number);
  pthread_sigmask(SIG_BLOCK, &others, &before);
  std::thread thread(std::move(run));
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return thread;
}

class RealAlarm : public Loop::Alarm {
 public:
  explicit RealAlarm(asio::io_context& io) : timer_(io) {}
  void Set(Time at, std::function<void()> work) override {
    timer_.expires_at(net_real::ToTimePoint(at));
    timer_.async_wait([work = std::move(work)](std::error_code cancelled) {
      if (!cancelled) work();
    });
  }
  void Cancel() override { timer_.cancel(); }

 private:
  net_real::BootTimer timer_;
};

class RealLoopClient : public Loop::Client {
 public:
  RealLoopClient(asio::io_context& io, net_real::ClientOptions options) : client_(io, std::move(options)) {}
  void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) override {
    client_.Start(command, std::move(answer));
  }
  const client::ClientView& view() const override { return client_.view(); }

 private:
  net_real::RealClient client_;
};

}  // namespace

bool RealLoop::IsHere() { return on_loop; }

// Those whose thread has not ended. At the end of the process no thread may use what is being destroyed.
class RealLoop::Living {
 public:
  // Itself it is never destroyed: an object of the program may be, and have a session, after everything here.
  static Living& Get() {
    static Living* const living = new Living;
    static const struct AtExit {
      ~AtExit() { living->EndAll(); }
    } at_exit;
    return *living;
  }
  void Add(RealLoop* loop) {
    const std::lock_guard lock(mutex_);
    loops_.insert(loop);
  }
  // Whether the caller is to delete it, and to say when that is done.
  bool Take(RealLoop* loop) {
    const std::lock_guard lock(mutex_);
    ending_ += loops_.count(loop);
    return loops_.erase(loop) != 0;
  }
  void Ended() {
    const std::lock_guard lock(mutex_);
    --ending_;
    ended_.notify_all();
  }

 private:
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
      loop->io_.stop();
      loop->thread_.join();
    }
    lock.lock();
    ended_.wait(lock, [this] { return ending_ == 0; });
  }

  std::mutex mutex_;
  std::condition_variable ended_;
  std::set<RealLoop*> loops_;
  size_t ending_ = 0;
};

std::shared_ptr<Loop> RealLoop::Get() {
  static std::mutex mutex;
  static std::weak_ptr<RealLoop> shared;
  const std::lock_guard lock(mutex);
  std::shared_ptr<RealLoop> loop = shared.lock();
  if (loop == nullptr) {
    loop = std::shared_ptr<RealLoop>(new RealLoop, Delete);
    Living::Get().Add(loop.get());
    shared = loop;
  }
  return loop;
}

RealLoop::RealLoop()
    : guard_(asio::make_work_guard(io_)), thread_(StartWithoutSignals([this] {
        on_loop = true;
        io_.run();
      })) {}

RealLoop::~RealLoop() {
  guard_.reset();  // what was posted is done before the thread ends
  thread_.join();
}

// A thread cannot wait for its own end.
void RealLoop::Delete(RealLoop* loop) {
  if (!Living::Get().Take(loop)) return;  // the process ends
  const auto end = [loop] {
    delete loop;
    Living::Get().Ended();
  };
  on_loop ? std::thread(end).detach() : end();
}

void RealLoop::Post(std::function<void()> work) { asio::post(io_, std::move(work)); }
Time RealLoop::Now() const { return net_real::Now(); }
std::unique_ptr<Loop::Alarm> RealLoop::MakeAlarm() { return std::make_unique<RealAlarm>(io_); }
std::unique_ptr<Loop::Client> RealLoop::MakeClient(net_real::ClientOptions options) {
  return std::make_unique<RealLoopClient>(io_, std::move(options));
}

}  // namespace bramah
