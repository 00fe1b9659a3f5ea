#include "cli/bench/blocking_load.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "bramah/handle.h"
#include "core/api/path.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr Duration kThreadsPolled = 10 * kMillisecond;
constexpr Duration kLastCalls = kSecond;  // after a signal

class BlockingLoad {
 public:
  BlockingLoad(const LoadSite& site, bool writes, bool cache)
      : site_(site), options_(site.options), writes_(writes), cache_(cache), lanes_(site.options.in_flight) {}

  std::optional<Interruption> Run(Measurement* measurement) {
    absl::Status status = OnThreads(1, [this](size_t) { return OpenSessions(); });
    opened_ = true;
    if (status.ok()) status = OnThreads(lanes_.size(), [this](size_t lane) { return OpenFiles(lane); });
    const Time start = net_real::Now();
    if (status.ok()) status = OnThreads(lanes_.size(), [this, start](size_t lane) { return Repeat(lane, start); });
    for (const CallerLane& lane : lanes_) {
      measurement->latencies.Merge(lane.measured.latencies);
      measurement->errors += lane.measured.errors;
      measurement->elapsed = std::max(measurement->elapsed, lane.measured.elapsed);
    }
    if (site_.repeater.stopped()) return Interruption{site_.signal, std::nullopt};
    if (absl::IsDeadlineExceeded(status)) return Interruption{0, site_.session.Unavailable()};
    if (!status.ok()) return Interruption{0, FailureOf(status)};
    for (Session& session : sessions_) status = status.ok() ? session.Close() : status;  // or else their leases end them
    return std::nullopt;
  }

 private:
  struct CallerLane {
    std::vector<std::string> paths;
    std::vector<Handle> handles;  // which keep the files
    Measurement measured;
  };

  // Meanwhile this thread renews the benchmark's own session, and takes signals. Returns the first error.
  absl::Status OnThreads(size_t count, const std::function<absl::Status(size_t)>& work) {
    std::vector<absl::Status> results(count);
    std::atomic<size_t> ended = 0;
    std::vector<std::thread> threads;
    absl::Status status;
    try {
      while (threads.size() < count) {
        threads.emplace_back([&, number = threads.size()] {
          results[number] = work(number);
          ++ended;
        });
      }
    } catch (const std::system_error&) {
      status = absl::ResourceExhaustedError("cannot start a thread for each operation; lower --in-flight");
    }
    for (Duration stopping = 0; ended < threads.size(); stopping += stopped_ ? kThreadsPolled : 0) {
      site_.session.client().RunUntil([] { return false; }, net_real::Now() + kThreadsPolled);
      stopped_ = site_.repeater.stopped() || !status.ok();
      if (stopping != kLastCalls || !opened_) continue;
      for (Session& session : sessions_) session.Abandon();
    }
    for (std::thread& thread : threads) thread.join();
    for (const absl::Status& result : results) status.Update(result);
    return stopped_ && status.ok() ? absl::CancelledError() : status;
  }

  absl::Status OpenSessions() {
    Options wanted = OptionsOf(site_.context, site_.session.cell());
    wanted.cache = cache_;
    while (sessions_.size() < options_.sessions && !stopped_) {
      absl::StatusOr<Session> session = Session::Open(wanted);
      if (!session.ok()) return session.status();
      sessions_.push_back(*std::move(session));
    }
    return absl::OkStatus();
  }

  absl::Status OpenFiles(size_t number) {
    CallerLane& lane = lanes_[number];
    const OpenOptions open{.create = bramah::Create::kIfMissing, .lifetime = Lifetime::kWhileOpen, .contents = contents_};
    for (size_t i = number; i < std::max(options_.files, lanes_.size()) && !stopped_; i += lanes_.size()) {
      lane.paths.push_back(FormatGlobalName(site_.session.cell(), site_.directory + "/" + std::to_string(i % options_.files)));
      absl::StatusOr<Handle> handle = Handle::Open(SessionOf(number), lane.paths.back(), open);
      if (!handle.ok()) return handle.status();
      lane.handles.push_back(*std::move(handle));
      if (cache_) SessionOf(number).Read(lane.paths.back()).IgnoreError();  // fills the cache
    }
    return absl::OkStatus();
  }

  absl::Status Repeat(size_t number, Time start) {
    CallerLane& lane = lanes_[number];
    Session& session = SessionOf(number);
    Time now = net_real::Now();
    for (size_t i = 0; (i == 0 || now < start + options_.duration) && !stopped_; ++i) {
      const std::string& path = lane.paths[i % lane.paths.size()];
      absl::Status status = writes_ ? session.Write(path, contents_).status() : session.Read(path).status();
      const Time begun = std::exchange(now, net_real::Now());
      if (!status.ok()) {
        if (!stopped_) ++lane.measured.errors;
        return status;
      }
      lane.measured.latencies.Add(static_cast<uint64_t>(now - begun));
      lane.measured.elapsed = now - start;
    }
    return absl::OkStatus();
  }

  Session& SessionOf(size_t lane) { return sessions_[lane % sessions_.size()]; }

  const LoadSite& site_;
  const LoadOptions& options_;
  const bool writes_;
  const bool cache_;
  const std::string contents_ = std::string(options_.content_length, 'y');
  std::vector<Session> sessions_;
  bool opened_ = false;  // `sessions_` changes no more
  std::vector<CallerLane> lanes_;
  std::atomic<bool> stopped_ = false;
};

}  // namespace

std::optional<Interruption> RunBlockingPuts(const LoadSite& site, Measurement* measurement) {
  return BlockingLoad(site, /*writes=*/true, /*cache=*/false).Run(measurement);
}

std::optional<Interruption> RunBlockingReads(const LoadSite& site, Measurement* measurement) {
  return BlockingLoad(site, /*writes=*/false, /*cache=*/false).Run(measurement);
}

std::optional<Interruption> RunBlockingHits(const LoadSite& site, Measurement* measurement) {
  return BlockingLoad(site, /*writes=*/false, /*cache=*/true).Run(measurement);
}

}  // namespace bramah::cli
