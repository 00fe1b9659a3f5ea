#include "cli/process/loop.h"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <map>
#include <system_error>
#include <utility>

#include "asio/buffer.hpp"
#include "asio/post.hpp"
#include "asio/read.hpp"
#include "asio/readable_pipe.hpp"
#include "net_real/base/clock.h"
#include "ui/terminal/interrupt.h"

namespace bramah::cli {
namespace {

constexpr Duration kLookPeriod = 50 * kMillisecond;

// What the handler may touch. Asio's own signal_set does not tell where a signal came from.
std::array<std::atomic<int>, NSIG> listeners;  // by signal: the pipe it is written to
std::atomic<bool> saw_ctrl_c{false};
static_assert(std::atomic<int>::is_always_lock_free && std::atomic<bool>::is_always_lock_free);

void Note(int number, siginfo_t* info, void*) {
  const int error = errno;
  const Arrival arrival{number, info->si_code == SI_KERNEL};
  if (number == SIGINT && arrival.from_kernel) saw_ctrl_c = true;
  // A full pipe holds thousands of signals that nobody has looked at yet: one more says nothing new.
  [[maybe_unused]] const ssize_t written = write(listeners[static_cast<size_t>(number)], &arrival, sizeof(arrival));
  errno = error;
}

}  // namespace

struct Signals::State {
  explicit State(asio::io_context& io) : reader(io) {}
  ~State() {
    if (writer >= 0) close(writer);
  }
  asio::readable_pipe reader;
  int writer = -1;
  std::function<void(const Arrival&)> on_signal;
  struct Before {
    struct sigaction action;
    int listener;
  };
  std::map<int, Before> before;
  Arrival arrival;  // being read
  bool over = false;
};

Signals::Signals(asio::io_context& io, const std::vector<int>& numbers, std::function<void(int)> on_signal)
    : Signals(io, numbers, [on_signal = std::move(on_signal)](const Arrival& arrival) { on_signal(arrival.number); }) {}

Signals::Signals(asio::io_context& io, const std::vector<int>& numbers, std::function<void(const Arrival&)> on_signal)
    : state_(new State(io)) {
  state_->on_signal = std::move(on_signal);
  int ends[2];
  if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) throw std::system_error(errno, std::system_category(), "cannot create a pipe");
  state_->reader.assign(ends[0]);
  state_->writer = ends[1];
  struct sigaction note {};
  note.sa_sigaction = Note;
  note.sa_flags = SA_SIGINFO | SA_RESTART;
  sigfillset(&note.sa_mask);
  for (const int number : numbers) {
    if (IsIgnored(number)) continue;
    State::Before& before = state_->before[number];
    before.listener = listeners[static_cast<size_t>(number)].exchange(state_->writer);
    sigaction(number, &note, &before.action);
  }
  Wait(state_);
}

Signals::~Signals() {
  for (const auto& [number, before] : state_->before) {
    sigaction(number, &before.action, nullptr);
    listeners[static_cast<size_t>(number)] = before.listener;
  }
  state_->over = true;
  state_->reader.cancel();
}

void Signals::Wait(const std::shared_ptr<State>& state) {
  asio::async_read(state->reader, asio::buffer(&state->arrival, sizeof(Arrival)), [state](std::error_code error, size_t) {
    if (error || state->over) return;
    state->on_signal(state->arrival);
    if (!state->over) Wait(state);
  });
}

int EndAsAsked(int code) {
  if (code != 128 + SIGINT || !saw_ctrl_c) return code;
  std::fflush(stdout);
  signal(SIGINT, SIG_DFL);
  raise(SIGINT);
  return code;  // SIGINT is blocked
}

struct Ticker::State {
  net_real::BootTimer timer;
  Duration period;
  std::function<void()> tick;
  bool over = false;
};

Ticker::Ticker(asio::io_context& io, Duration period, std::function<void()> tick)
    : state_(new State{net_real::BootTimer(io), period, std::move(tick)}) {
  Wait(state_);
}

Ticker::~Ticker() {
  state_->over = true;
  state_->timer.cancel();
}

void Ticker::Wait(const std::shared_ptr<State>& state) {
  state->timer.expires_at(net_real::ToTimePoint(net_real::Now() + state->period));
  state->timer.async_wait([state](std::error_code error) {
    if (error || state->over) return;
    state->tick();
    if (!state->over) Wait(state);
  });
}

std::function<void(std::function<void()>)> ExecutorOf(const std::shared_ptr<asio::io_context>& io) {
  return [weak = std::weak_ptr(io)](std::function<void()> work) {
    if (const std::shared_ptr<asio::io_context> loop = weak.lock()) asio::post(*loop, std::move(work));
  };
}

void RunUntil(const std::function<bool()>& done, asio::io_context& io) {
  const Ticker ticker(io, kLookPeriod);
  while (!done()) io.run_one();
}

int AwaitSignal(const std::function<void()>& announce, const std::function<bool()>& over, asio::io_context& io) {
  int signal = 0;
  const Signals signals(io, {SIGINT, SIGTERM, SIGHUP}, [&signal](int number) { signal = number; });
  announce();
  RunUntil([&] { return signal != 0 || over(); }, io);
  return signal;
}

int AwaitSignal(const std::function<void()>& announce, const std::function<bool()>& over) {
  asio::io_context io;
  return AwaitSignal(announce, over, io);
}

}  // namespace bramah::cli
