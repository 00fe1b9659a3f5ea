#include "lab/campaign/worker_pool.h"

#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <new>
#include <utility>
#include <vector>

#include "net_real/base/clock.h"

namespace bramah::lab {
namespace {

constexpr int kTickMilliseconds = 200;

struct Worker {
  pid_t pid = 0;
  int socket = -1;  // -1: ended
  std::optional<uint64_t> job;
  JobProgress* progress = nullptr;  // in memory that it shares with the parent
  uint64_t seen = 0;                // of that
  Duration stalled = 0;
  bool confirming = false;  // that its job crashes or hangs
};

bool WriteAll(int fd, const void* data, size_t size) {
  const char* at = static_cast<const char*>(data);
  while (size > 0) {
    const ssize_t put = send(fd, at, size, MSG_NOSIGNAL);
    if (put < 0 && errno == EINTR) continue;
    if (put <= 0) return false;
    at += put;
    size -= static_cast<size_t>(put);
  }
  return true;
}

bool ReadAll(int fd, void* data, size_t size) {
  char* at = static_cast<char*>(data);
  while (size > 0) {
    const ssize_t got = read(fd, at, size);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    at += got;
    size -= static_cast<size_t>(got);
  }
  return true;
}

// The worker's life: a job, a length and that many bytes, until the parent closes the socket.
[[noreturn]] void Serve(int fd, const PoolJobs& jobs, JobProgress& progress) noexcept {
  std::set_new_handler([] { raise(SIGKILL); });  // a limit on memory ends it as the kernel's lack of memory would
  uint64_t job = 0;
  while (ReadAll(fd, &job, sizeof(job))) {
    const std::string result = jobs.work(job, progress);
    const uint64_t size = result.size();
    if (!WriteAll(fd, &size, sizeof(size)) || !WriteAll(fd, result.data(), result.size())) break;
  }
  _exit(0);  // the parent's buffers and destructors are not this process's
}

// By any signal but those that faulty code raises.
bool Killed(int status) {
  constexpr int kOfCode[] = {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP};
  return WIFSIGNALED(status) && std::count(std::begin(kOfCode), std::end(kOfCode), WTERMSIG(status)) == 0;
}

std::string DescribeEnd(int status) {
  if (!WIFSIGNALED(status)) return "exit code " + std::to_string(WEXITSTATUS(status));
  return "signal " + std::to_string(WTERMSIG(status)) + " (" + strsignal(WTERMSIG(status)) + ")";
}

class Pool {
 public:
  Pool(uint32_t workers, const PoolJobs& jobs) : jobs_(jobs), workers_(workers) {}
  ~Pool() {
    for (Worker& worker : workers_) {
      End(worker);
      if (worker.progress != nullptr) munmap(worker.progress, sizeof(JobProgress));
    }
  }

  bool Run() {
    for (Worker& worker : workers_) Give(worker);
    while (Busy()) {
      const Time before = net_real::Now();
      WaitForResults();
      EndHung(std::min(net_real::Now() - before, kSecond));
      jobs_.tick();
      if (!jobs_.abandon()) continue;
      for (const Worker& worker : workers_) {
        if (worker.job.has_value()) kill(worker.pid, SIGKILL);
      }
    }
    return !failed_;
  }

 private:
  bool Busy() const {
    for (const Worker& worker : workers_) {
      if (worker.job.has_value()) return true;
    }
    return false;
  }

  void Give(Worker& worker) {
    const std::optional<uint64_t> job = failed_ ? std::nullopt : jobs_.next();
    worker.confirming = false;
    if (job.has_value()) Assign(worker, *job);
  }

  void Assign(Worker& worker, uint64_t job) {
    if (worker.socket < 0 && !Start(worker)) {
      failed_ = true;
      return;
    }
    worker.job = job;
    *worker.progress = worker.seen = 0;
    worker.stalled = 0;
    WriteAll(worker.socket, &job, sizeof(job));  // if it fails the worker has ended, which the next read tells
  }

  bool Start(Worker& worker) {
    if (worker.progress == nullptr) {
      void* const shared = mmap(nullptr, sizeof(JobProgress), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
      if (shared == MAP_FAILED) return false;
      worker.progress = new (shared) JobProgress(0);
    }
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return false;
    const pid_t parent = getpid();
    const pid_t child = fork();
    if (child == 0) {
      prctl(PR_SET_PDEATHSIG, SIGKILL);
      if (getppid() != parent) _exit(0);
      // Another worker's socket kept open here would hide the parent's closing of it.
      for (const Worker& other : workers_) {
        if (other.socket >= 0) close(other.socket);
      }
      close(ends[0]);
      Serve(ends[1], jobs_, *worker.progress);
    }
    close(ends[1]);
    if (child < 0) {
      close(ends[0]);
      return false;
    }
    worker.pid = child;
    worker.socket = ends[0];
    return true;
  }

  // Closes the socket and reaps; returns the worker's status.
  int End(Worker& worker) {
    if (worker.socket < 0) return 0;
    close(std::exchange(worker.socket, -1));
    int status = 0;
    while (waitpid(worker.pid, &status, 0) < 0 && errno == EINTR) {
    }
    return status;
  }

  void WaitForResults() {
    std::vector<pollfd> polls;
    std::vector<Worker*> polled;
    for (Worker& worker : workers_) {
      if (!worker.job.has_value()) continue;
      polls.push_back({worker.socket, POLLIN, 0});
      polled.push_back(&worker);
    }
    if (poll(polls.data(), polls.size(), kTickMilliseconds) <= 0) return;
    for (size_t i = 0; i < polls.size(); ++i) {
      if (polls[i].revents != 0) Take(*polled[i]);
    }
  }

  void EndHung(Duration waited) {
    for (Worker& worker : workers_) {
      if (!worker.job.has_value()) continue;
      const uint64_t progress = *worker.progress;
      worker.stalled = std::exchange(worker.seen, progress) == progress ? worker.stalled + waited : 0;
      if (worker.stalled < jobs_.hang_after || progress == kUnwatched) continue;
      kill(worker.pid, SIGKILL);
      End(worker);
      Fail(worker, {WorkerEnd::kHung, "", progress});
    }
  }

  void Fail(Worker& worker, const WorkerEnd& end) {
    const uint64_t job = *std::exchange(worker.job, std::nullopt);
    if (end.kind != WorkerEnd::kKilled && jobs_.confirms && !std::exchange(worker.confirming, true)) return Assign(worker, job);
    jobs_.failed(job, end);
    Give(worker);
  }

  void Take(Worker& worker) {
    uint64_t size = 0;
    std::string result;
    bool whole = ReadAll(worker.socket, &size, sizeof(size));
    if (whole) {
      result.resize(size);
      whole = ReadAll(worker.socket, result.data(), size);
    }
    if (!whole) {
      const int status = End(worker);
      return Fail(worker, {Killed(status) ? WorkerEnd::kKilled : WorkerEnd::kCrashed, DescribeEnd(status), *worker.progress});
    }
    const uint64_t job = *std::exchange(worker.job, std::nullopt);
    if (worker.confirming) {
      std::fprintf(stderr, "warning: a worker crashed or hung in run %s, which a new one completed; check the machine\n",
                   std::to_string(job).c_str());
    }
    jobs_.done(job, std::move(result));
    Give(worker);
  }

  const PoolJobs& jobs_;
  std::vector<Worker> workers_;
  bool failed_ = false;
};

}  // namespace

bool RunPool(uint32_t workers, const PoolJobs& jobs) { return Pool(workers, jobs).Run(); }

std::optional<std::string> RunIsolated(const std::function<std::string(JobProgress&)>& work, Duration hang_after,
                                       WorkerEnd& end, bool confirms) {
  std::optional<uint64_t> job = 0;
  std::optional<std::string> result;
  PoolJobs jobs;
  jobs.next = [&job] { return std::exchange(job, std::nullopt); };
  jobs.work = [&work](uint64_t, JobProgress& progress) { return work(progress); };
  jobs.done = [&result](uint64_t, std::string bytes) { result = std::move(bytes); };
  jobs.failed = [&end](uint64_t, const WorkerEnd& how) { end = how; };
  jobs.tick = [] {};
  jobs.hang_after = hang_after;
  jobs.confirms = confirms;
  if (!RunPool(1, jobs)) end = {WorkerEnd::kKilled, "no process could be started", 0};
  return result;
}

}  // namespace bramah::lab
