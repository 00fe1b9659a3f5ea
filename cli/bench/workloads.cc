#include "cli/bench/workloads.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "bramah/handle.h"
#include "bramah/internal/client/asio_loop.h"
#include "bramah/internal/client/outcome_status.h"
#include "cli/bench/blocking_load.h"
#include "cli/bench/session_group.h"
#include "core/api/path.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr size_t kPreparedAtATime = 32;  // sessions or files
constexpr Duration kLastGoodbyes = 1 * kSecond;

template <class T>
void EndWith(Pending<T> call, const Repeater::End& end) {
  call.Then([end](const auto& result) { end(StatusIn(result)); });
}

// Nothing if the repeater had no reason to end early. `silence`: what to report if nobody has answered.
std::optional<Interruption> InterruptionOf(Repeater::Result result, const LoadSite& site, const Failure& silence) {
  if (result == Repeater::Result::kStopped) return Interruption{site.signal, std::nullopt};
  if (result == Repeater::Result::kSilent) return Interruption{0, silence};
  return std::nullopt;
}

// What the workloads of the library share: their sessions and files, and the order of events. The library runs on the loop of the
// repeater, so each call begins in the callback of the one before, as in a program that uses Pending::Then.
class Load {
 public:
  explicit Load(const LoadSite& site) : site_(site) {}
  Load(const Load&) = delete;
  virtual ~Load() = default;

  std::optional<Interruption> Run(Measurement* measurement) {
    std::optional<Interruption> early = Prepare();
    const auto begin = [this](size_t lane, const Repeater::End& end) {
      Begin(lane, end);
      return true;
    };
    if (!early.has_value())
      early = Explain(site_.repeater.Run(lanes(), net_real::Now() + options().duration, begin, measurement));
    EndSessions();  // now: it answers what is under way, and whoever is told must still be there
    return early;
  }

 protected:
  struct File {
    std::string path;
    size_t member = 0;  // whose handle it is
    std::function<void(const Happening&)> on_written = nullptr;
    std::optional<Handle> handle = {};
  };

  virtual std::optional<Interruption> Prepare() = 0;
  virtual size_t lanes() const { return options().in_flight; }
  virtual void Begin(size_t lane, const Repeater::End& end) = 0;

  // The repeater notices silence. An Open gives up a little earlier, because it can tell why it is refused.
  std::optional<Interruption> OpenSessions(size_t count, bool cache = false) {
    Options wanted = OptionsOf(site_.context, site_.session.cell());
    wanted.open_timeout = wanted.timeout * 0.9;
    wanted.timeout = wanted.total_timeout = absl::InfiniteDuration();
    wanted.cache = cache;
    return PrepareEach(count, [&](size_t, const Repeater::End& end) {
      opening_.push_back(Session::OpenAsync(wanted));
      opening_.back().Then([this, end](absl::StatusOr<Session> session) {
        const absl::Status status = session.status();
        if (session.ok()) sessions_.push_back(*std::move(session));
        end(status);
      });
    });
  }

  // Opens them all, and makes those that are not there. `files` stays where it is for as long as this object.
  std::optional<Interruption> OpenFiles(std::vector<File>* files) {
    return PrepareEach(files->size(), [&](size_t number, const Repeater::End& end) {
      File* const file = &(*files)[number];
      const OpenOptions open{.create = bramah::Create::kIfMissing,
                             .events = kContentsChanged,
                             .on_event = file->on_written,
                             .lifetime = Lifetime::kWhileOpen,
                             .contents = std::string(options().content_length, 'x')};
      Handle::OpenAsync(SessionOf(*file), file->path, open).Then([file, end](const absl::StatusOr<Handle>& opened) {
        if (opened.ok()) file->handle = *opened;
        end(opened.status());
      });
    });
  }

  std::optional<Interruption> Explain(Repeater::Result result) const {
    return InterruptionOf(result, site_, site_.session.Unavailable());
  }
  std::string PathOf(const std::string& name) const {
    return FormatGlobalName(site_.session.cell(), site_.directory + "/" + name);
  }
  Session& SessionOf(const File& file) { return sessions_[file.member]; }
  const LoadOptions& options() const { return site_.options; }
  const LoadSite& site() const { return site_; }
  const std::string& contents() const { return contents_; }

 private:
  // Does so many things, some at a time. The first that is refused is a failure.
  std::optional<Interruption> PrepareEach(size_t count, const std::function<void(size_t, const Repeater::End&)>& prepare) {
    Measurement measurement;
    size_t next = 0;
    const auto begin = [&](size_t, const Repeater::End& end) {
      if (next == count || !measurement.refusal.ok()) return false;
      prepare(next++, end);
      return true;
    };
    const Repeater::Result result = site_.repeater.Run(kPreparedAtATime, kNever, begin, &measurement);
    if (result != Repeater::Result::kDone || measurement.refusal.ok()) return Explain(result);
    return Interruption{0, FailureOf(measurement.refusal)};
  }

  // What the cell does not confirm within a second is left to its lease.
  void EndSessions() {
    net_real::RealClient& client = site_.session.client();
    for (const Pending<Session>& opening : opening_) opening.Cancel();
    client.io().poll();
    const auto left = std::make_shared<size_t>(sessions_.size());
    for (Session& session : sessions_) session.CloseAsync().Then([left](const absl::Status&) { --*left; });
    client.RunUntil([&left] { return *left == 0; }, net_real::Now() + kLastGoodbyes);
    for (Session& session : sessions_) session.Abandon();
    client.io().poll();
  }

  const LoadSite& site_;
  const Loop::Instead here_{
      std::make_shared<AsioLoop>(std::shared_ptr<asio::io_context>(&site_.session.client().io(), [](auto*) {}))};
  const std::string contents_ = std::string(site_.options.content_length, 'y');
  std::vector<Pending<Session>> opening_;
  std::vector<Session> sessions_;
};

enum class FileCall : uint8_t { kWrite, kRead, kCachedRead, kHandleRead, kMixed };

// Each lane has its share of the files, and makes one call after the other on each in turn. Their handles keep the files.
template <FileCall kCall>
class FileLoad : public Load {
 public:
  using Load::Load;

 private:
  std::optional<Interruption> Prepare() override {
    if (auto early = OpenSessions(options().sessions, kCall == FileCall::kCachedRead)) return early;
    for (size_t i = 0; i < std::max(options().files, lanes()); ++i) {  // with fewer files some are opened by several lanes
      files_.push_back({PathOf(std::to_string(i % options().files)), i % lanes() % options().sessions});
    }
    for (size_t lane = 0; lane < lanes(); ++lane) next_.push_back(lane);
    return OpenFiles(&files_);
  }

  void Begin(size_t lane, const Repeater::End& end) override {
    File& file = files_[next_[lane]];
    next_[lane] += lanes();
    if (next_[lane] >= files_.size()) next_[lane] = lane;
    const bool writes = kCall == FileCall::kWrite || (kCall == FileCall::kMixed && ++calls_ % 10 == 0);
    if (writes) return EndWith(SessionOf(file).WriteAsync(file.path, contents()), end);
    EndWith(kCall == FileCall::kHandleRead ? file.handle->ReadAsync() : SessionOf(file).ReadAsync(file.path), end);
  }

  std::vector<File> files_;
  std::vector<size_t> next_;  // by lane
  uint64_t calls_ = 0;
};

// Each lane has a lock of its own.
class LockLoad : public Load {
 public:
  using Load::Load;

 private:
  std::optional<Interruption> Prepare() override {
    if (auto early = OpenSessions(options().sessions)) return early;
    for (size_t lane = 0; lane < lanes(); ++lane) files_.push_back({PathOf(std::to_string(lane)), lane % options().sessions});
    return OpenFiles(&files_);
  }

  void Begin(size_t lane, const Repeater::End& end) override {
    files_[lane].handle->AcquireAsync().Then([end](absl::StatusOr<Lock> lock) {
      lock.ok() ? EndWith(lock->ReleaseAsync(), end) : end(lock.status());
    });
  }

  std::vector<File> files_;
};

// All want one lock, and whoever gets it gives it to the next. So one operation is under way at a time: from the Release to the
// grant.
class HandOverLoad : public Load {
 public:
  using Load::Load;

 private:
  size_t lanes() const override { return 1; }

  std::optional<Interruption> Prepare() override {
    const size_t members = std::max<size_t>(2, options().sessions);
    if (auto early = OpenSessions(members)) return early;
    for (size_t i = 0; i < std::max<size_t>(2, options().in_flight); ++i) files_.push_back({PathOf("lock"), i % members});
    if (auto early = OpenFiles(&files_)) return early;
    Measurement first;
    bool begun = false;
    const auto begin = [this, &begun](size_t, const Repeater::End& end) {
      if (std::exchange(begun, true)) return false;
      granted_ = end;
      for (size_t i = 0; i < files_.size(); ++i) Acquire(i);
      return true;
    };
    return Explain(site().repeater.Run(1, kNever, begin, &first));
  }

  void Begin(size_t, const Repeater::End& end) override {
    granted_ = end;
    lock_->ReleaseAsync().Then([this, holder = holder_](const absl::Status& released) {
      released.ok() ? Acquire(holder) : granted_(released);
    });
  }

  void Acquire(size_t number) {
    files_[number].handle->AcquireAsync().Then([this, number](absl::StatusOr<Lock> lock) {
      const absl::Status status = lock.status();
      holder_ = number;
      if (lock.ok()) lock_ = *std::move(lock);
      granted_(status);
    });
  }

  std::vector<File> files_;  // one file, opened by each
  size_t holder_ = 0;
  std::optional<Lock> lock_;
  Repeater::End granted_;
};

// Each lane has a file that one session writes and another one watches.
class EventLoad : public Load {
 public:
  using Load::Load;

 private:
  struct Put {
    Repeater::End end;
    uint64_t written = 0;  // content generation; 0: not answered yet
    uint64_t seen = 0;     // the latest that was told
    Time seen_at = 0;
  };

  std::optional<Interruption> Prepare() override {
    const size_t members = std::max<size_t>(2, options().sessions);
    if (auto early = OpenSessions(members)) return early;
    puts_.resize(lanes());
    for (size_t lane = 0; lane < lanes(); ++lane) {
      written_.push_back({PathOf(std::to_string(lane)), lane % members});
      watched_.push_back({written_.back().path, (lane + 1) % members, [put = &puts_[lane]](const Happening& event) {
                            put->seen = event.generation;
                            put->seen_at = net_real::Now();
                            EndIfSeen(*put);
                          }});
    }
    if (auto early = OpenFiles(&written_)) return early;
    return OpenFiles(&watched_);
  }

  void Begin(size_t lane, const Repeater::End& end) override {
    puts_[lane].end = end;
    puts_[lane].written = 0;
    SessionOf(written_[lane]).WriteAsync(written_[lane].path, contents()).Then([put = &puts_[lane]](const auto& written) {
      if (!written.ok()) return put->end(written.status());
      put->written = *written;
      EndIfSeen(*put);
    });
  }

  // The event may come before the answer, but the next put has to wait for both.
  static void EndIfSeen(const Put& put) {
    if (put.written != 0 && put.seen >= put.written) put.end(absl::OkStatus(), put.seen_at);
  }

  std::vector<File> written_;  // by lane, as the others
  std::vector<File> watched_;
  std::vector<Put> puts_;
};

// Opens sessions, and then only keeps them. They are bare clients, which share one certificate: there may be 100,000.
std::optional<Interruption> RunSessionLoad(const LoadSite& site, Measurement* measurement) {
  SessionGroup sessions(site.context, site.session);
  const auto begin = [&](size_t, const Repeater::End& end) {
    if (sessions.size() == site.options.idle_sessions) return false;
    sessions.Add([end](const v1::Outcome& outcome) { end(StatusOf(outcome.code(), "the cell")); });
    return true;
  };
  Repeater::Result result = site.repeater.Run(site.options.in_flight, kNever, begin, measurement);
  const auto stopped = [&site] { return site.repeater.stopped(); };
  if (result == Repeater::Result::kDone && site.session.client().RunUntil(stopped, net_real::Now() + site.options.duration)) {
    result = Repeater::Result::kStopped;
  }
  size_t probed = 0;
  const auto probe = [&](size_t, const Repeater::End& end) {
    if (probed == sessions.size()) return false;
    sessions.Probe(probed++, [end](const v1::Outcome&) { end(absl::OkStatus()); });
    return true;
  };
  Measurement probes;
  if (result == Repeater::Result::kDone) result = site.repeater.Run(site.options.in_flight, kNever, probe, &probes);
  if (result == Repeater::Result::kDone) {
    measurement->errors = sessions.CountLost();  // those that were refused among them
    if (measurement->errors > 0) measurement->refusal.Update(StatusOf(v1::SESSION_EXPIRED, "the cell"));
  }
  std::optional<Interruption> early = InterruptionOf(result, site, sessions.Unavailable());
  sessions.End();
  return early;
}

template <class Kind>
std::optional<Interruption> RunLoad(const LoadSite& site, Measurement* measurement) {
  return Kind(site).Run(measurement);
}

}  // namespace

const std::vector<Workload>& Workloads() {
  static const std::vector<Workload> kWorkloads = {
      {"puts", "Session::Write", true, RunLoad<FileLoad<FileCall::kWrite>>},
      {"reads", "Session::Read (linearizable, uncached)", true, RunLoad<FileLoad<FileCall::kRead>>},
      {"handle-reads", "Handle::Read of a file that is open", false, RunLoad<FileLoad<FileCall::kHandleRead>>},
      {"cached-reads", "Session::Read with the consistent client cache", true, RunLoad<FileLoad<FileCall::kCachedRead>>},
      {"mixed", "nine Session::Read to one Session::Write", false, RunLoad<FileLoad<FileCall::kMixed>>},
      {"blocking-puts", "Session::Write, with a thread for each call in flight", false, RunBlockingPuts},
      {"blocking-reads", "the same for Session::Read", false, RunBlockingReads},
      {"blocking-hits", "the same with the consistent client cache", false, RunBlockingHits},
      {"locks", "Handle::Acquire and Lock::Release of an uncontended lock", true, RunLoad<LockLoad>},
      {"hand-overs", "the same for a contended lock, timed from release to the next grant", true, RunLoad<HandOverLoad>},
      {"events", "Session::Write, timed until another session has its event", true, RunLoad<EventLoad>},
      {"sessions", "open a session; all then stay open for --duration, and a lost one is an error", false, RunSessionLoad},
  };
  return kWorkloads;
}

}  // namespace bramah::cli
