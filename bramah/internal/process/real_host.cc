// RealHost: the SimulatedHost of RunProcess. One thread runs the process, its connections and the client library.
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <string>
#include <system_error>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "asio/io_context.hpp"
#include "asio/post.hpp"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/process/host_limits.h"
#include "bramah/internal/process/peers.h"
#include "bramah/internal/process/process_loop.h"
#include "bramah/internal/process/real_disk.h"
#include "bramah/process.h"
#include "net_real/base/clock.h"
#include "net_real/base/endpoint.h"

namespace bramah {
namespace {

// The host whose thread this is.
thread_local const RealHost* running_real_host = nullptr;

}  // namespace

class RealHost final : public SimulatedHost {
 public:
  using Start = std::function<std::unique_ptr<SimulatedProcess>(SimulatedHost& host)>;

  // Throws std::system_error for lack of threads or descriptors.
  static absl::StatusOr<RunningProcess> Launch(ProcessOptions options, const Start& start) {
    auto host = std::make_unique<RealHost>(std::move(options));
    if (absl::Status status = host->Open(); !status.ok()) return status;
    std::promise<void> started;
    std::future<void> has_started = started.get_future();
    host->thread_ = std::thread(&RealHost::Run, host.get(), start, std::move(started));
    has_started.wait();
    return RunningProcess(std::move(host));
  }

  explicit RealHost(ProcessOptions options) : options_(std::move(options)) {
    if (options_.log == nullptr) options_.log = [this](const std::string& line) { Print(line); };
  }
  RealHost(const RealHost&) = delete;
  RealHost& operator=(const RealHost&) = delete;
  ~RealHost() override {
    Stop();
    Wait();
    disk_.reset();
    peers_.reset();
    io_->shutdown();
  }

  const std::string& endpoint() const { return endpoint_; }
  void Post(std::function<void()> work) {
    if (work != nullptr) loop_->PostBeforeReads(loop_->WhileAlive(std::move(work)));
  }
  void Stop() {
    const bool was_stopped = stops_.exchange(true);
    if (!was_stopped) asio::post(*io_, [] {});
  }
  void Wait() {
    if (running_real_host == this) Broken("a process waits for its own end; call only Stop on its thread");
    const std::lock_guard lock(joining_);
    if (thread_.joinable()) thread_.join();
  }

  int number() const override { return number_; }
  absl::Duration Now() const override { return absl::Nanoseconds(net_real::Now()); }
  uint64_t Random() override { return random_(); }
  void Tell(std::string what) override { options_.log(what); }

  void After(absl::Duration wait, std::function<void()> work) override {
    if (work == nullptr) return;
    const auto timer = timers_.emplace(timers_.end(), *io_, net_real::ToTimePoint(net_real::Now() + TimerWaitOf(wait)));
    timer->async_wait(loop_->WhileAlive([this, timer, work = std::move(work)](std::error_code) {
      timers_.erase(timer);
      work();
    }));
  }

  void Send(int to, std::string message) override {
    if (std::string problem = ProblemOfServiceMessage(message); !problem.empty()) return Broken(std::move(problem));
    if (peers_.has_value()) peers_->Send(to, std::move(message));
  }

  void Broken(std::string how) override {
    Print("aborts: " + how);
    std::abort();
  }

  ProcessDisk* disk() override {
    if (!disk_.has_value()) Print("has no disk; set ProcessOptions::directory");
    return disk_.has_value() ? disk_->disk() : nullptr;
  }

 private:
  // Waiting handlers hold sessions, which hold the loop, which holds the context. Only a shutdown breaks that cycle.
  struct Context : asio::io_context {
    Context() : asio::io_context(1) {}
    using asio::io_context::shutdown;
  };

  absl::Status Open() {
    peers_.emplace(*io_, &options_, [this](int from, const std::string& message) { process_->Heard(from, message); });
    if (absl::Status status = peers_->Listen(); !status.ok()) return status;
    number_ = peers_->number();
    endpoint_ = peers_->endpoint();
    if (options_.directory.empty()) return absl::OkStatus();
    return disk_.emplace(loop_.get(), this).Open(options_.directory);
  }

  void Run(const Start& start, std::promise<void> started) {
    constexpr std::chrono::seconds kClosingPatience(2);
    running_real_host = this;
    const Loop::Instead here(loop_);
    process_ = start(*this);
    if (process_ == nullptr) Broken("`start` returned no process; return one for every number");
    started.set_value();
    // The listener always waits, so the context never runs out of work.
    while (!stops_) io_->run_one();
    // The locks are released last, when nothing that the process has begun can still happen here.
    loop_->Die();
    peers_.reset();
    process_.reset();
    disk_.reset();
    timers_.clear();
    io_->run_for(kClosingPatience);
    loop_->DropClients();
    io_->restart();
    io_->poll();
  }

  void Print(const std::string& line) const {
    const std::string time = absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::Now(), absl::UTCTimeZone());
    const std::string text = absl::StrCat(time, " process ", number_, " ", line, "\n");
    std::fwrite(text.data(), 1, text.size(), stderr);
  }

  ProcessOptions options_;
  int number_ = 0;
  std::string endpoint_;
  std::mt19937_64 random_{net_real::EntropySeed()};
  const std::shared_ptr<Context> io_ = std::make_shared<Context>();
  const std::shared_ptr<ProcessLoop> loop_ = std::make_shared<ProcessLoop>(io_);
  std::list<net_real::BootTimer> timers_;
  std::optional<Peers> peers_;
  std::optional<RealDisk> disk_;
  std::unique_ptr<SimulatedProcess> process_;
  std::atomic<bool> stops_ = false;
  std::mutex joining_;
  std::thread thread_;
};

RunningProcess::RunningProcess(std::unique_ptr<RealHost> host) : host_(std::move(host)) {}
RunningProcess::RunningProcess(RunningProcess&&) noexcept = default;
RunningProcess& RunningProcess::operator=(RunningProcess&&) noexcept = default;
RunningProcess::~RunningProcess() = default;

int RunningProcess::number() const { return host_ == nullptr ? 0 : host_->number(); }
std::string RunningProcess::endpoint() const { return host_ == nullptr ? "" : host_->endpoint(); }

void RunningProcess::Post(std::function<void()> work) {
  if (host_ != nullptr) host_->Post(std::move(work));
}

void RunningProcess::Stop() {
  if (host_ != nullptr) host_->Stop();
}

void RunningProcess::Wait() {
  if (host_ != nullptr) host_->Wait();
}

absl::StatusOr<RunningProcess> RunProcess(ProcessOptions options, const RealHost::Start& start) {
  if (start == nullptr) return absl::InvalidArgumentError("RunProcess got no `start`; pass a function that creates the process");
  if (options.number < 0) return absl::InvalidArgumentError("ProcessOptions::number is negative; number the processes from 1");
  if (!net_real::ParseEndpoint(options.listen).has_value()) {
    return absl::InvalidArgumentError("'" + options.listen + "' is no endpoint; set ProcessOptions::listen to HOST:PORT");
  }
  try {
    return RealHost::Launch(std::move(options), start);
  } catch (const std::system_error& error) {
    return StatusWith(absl::StatusCode::kResourceExhausted, "no_resources",
                      absl::StrCat("the process cannot start: ", error.what()),
                      "raise the limits on open files and threads, or close some");
  }
}

}  // namespace bramah
