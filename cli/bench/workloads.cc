#include "cli/bench/workloads.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "cli/bench/session_group.h"
#include "core/api/path.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr size_t kPreparedAtATime = 32;  // sessions or files

v1::Command CallOn(v1::CommandKind kind, uint64_t handle) {
  v1::Command command;
  command.set_kind(kind);
  command.set_handle(handle);
  return command;
}

// What all workloads share: their sessions and files, and the order of events.
class Load {
 public:
  explicit Load(const LoadSite& site) : site_(site), sessions_(site.context, site.session) {}
  Load(const Load&) = delete;
  virtual ~Load() = default;

  std::optional<Interruption> Run(Measurement* measurement) {
    std::optional<Interruption> early = Prepare();
    if (!early.has_value()) early = Measure(measurement);
    sessions_.End();  // now: it answers what is under way, and whoever is told must still be there
    return early;
  }

 protected:
  struct File {
    std::string name;
    size_t member = 0;    // whose handle it is
    uint32_t events = 0;  // bits of v1::EventKind
    uint64_t handle = 0;
  };

  virtual std::optional<Interruption> Prepare() = 0;
  virtual size_t lanes() const { return options().in_flight; }
  virtual void Begin(size_t lane, const Repeater::End& end) = 0;
  virtual std::optional<Interruption> Measure(Measurement* measurement) {
    const auto begin = [this](size_t lane, const Repeater::End& end) {
      Begin(lane, end);
      return true;
    };
    return Explain(site_.repeater.Run(lanes(), net_real::Now() + options().duration, begin, measurement));
  }

  std::optional<Interruption> OpenSessions(size_t count, bool cache = false, const SessionGroup::Listener& listener = nullptr) {
    return PrepareEach(count, [&](size_t, const Repeater::End& end) { sessions_.Add(cache, listener, end); });
  }

  // Opens them all, and makes those that are not there. `files` stays where it is for as long as this object.
  std::optional<Interruption> OpenFiles(std::vector<File>* files) {
    return PrepareEach(files->size(), [&](size_t number, const Repeater::End& end) {
      File* const file = &(*files)[number];
      v1::Command open = CallOn(v1::OPEN, 0);
      open.set_path(site_.directory + "/" + file->name);
      open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE | v1::OPEN_EPHEMERAL);
      open.set_contents(std::string(options().content_length, 'x'));
      open.set_events(file->events);
      sessions_[file->member].Start(open, [file, end](const v1::Outcome& outcome) {
        file->handle = outcome.handle();
        end(outcome);
      });
    });
  }

  // Nothing if the repeater had no reason to end early.
  std::optional<Interruption> Explain(Repeater::Result result) const {
    if (result == Repeater::Result::kStopped) return Interruption{site_.signal, std::nullopt};
    if (result == Repeater::Result::kSilent) return Interruption{0, sessions_.Unavailable()};
    return std::nullopt;
  }

  void Start(const File& file, const v1::Command& command, std::function<void(const v1::Outcome&)> answer) {
    sessions_[file.member].Start(command, std::move(answer));
  }

  const LoadOptions& options() const { return site_.options; }
  const LoadSite& site() const { return site_; }
  SessionGroup& sessions() { return sessions_; }

 private:
  // Does so many things, some at a time. The first that is refused is a failure.
  std::optional<Interruption> PrepareEach(size_t count, const std::function<void(size_t, const Repeater::End&)>& prepare) {
    Measurement measurement;
    size_t next = 0;
    const auto begin = [&](size_t, const Repeater::End& end) {
      if (next == count || measurement.refusal.has_value()) return false;
      prepare(next++, end);
      return true;
    };
    const Repeater::Result result = site_.repeater.Run(kPreparedAtATime, kNever, begin, &measurement);
    if (result != Repeater::Result::kDone || !measurement.refusal.has_value()) return Explain(result);
    return Interruption{0, FailureOfOutcome(*measurement.refusal, FormatGlobalName(site_.session.cell(), site_.directory))};
  }

  const LoadSite& site_;
  SessionGroup sessions_;
};

// Each lane has its share of the files, and makes one call after the other on each in turn.
template <v1::CommandKind kKind, bool kCache = false>
class FileLoad : public Load {
 public:
  using Load::Load;

 private:
  std::optional<Interruption> Prepare() override {
    if (auto early = OpenSessions(options().sessions, kCache)) return early;
    files_.resize(std::max(options().files, lanes()));  // with fewer files some are opened by several lanes
    for (size_t i = 0; i < files_.size(); ++i) {
      files_[i].name = std::to_string(i % options().files);
      files_[i].member = i % lanes() % options().sessions;
    }
    for (size_t lane = 0; lane < lanes(); ++lane) next_.push_back(lane);
    if (kKind == v1::SET_CONTENTS) command_.set_contents(std::string(options().content_length, 'y'));
    command_.set_kind(kKind);
    return OpenFiles(&files_);
  }

  void Begin(size_t lane, const Repeater::End& end) override {
    const File& file = files_[next_[lane]];
    next_[lane] += lanes();
    if (next_[lane] >= files_.size()) next_[lane] = lane;
    command_.set_handle(file.handle);
    Start(file, command_, end);
  }

  std::vector<File> files_;
  std::vector<size_t> next_;  // by lane
  v1::Command command_;
};

// Each lane has a lock of its own.
class LockLoad : public Load {
 public:
  using Load::Load;

 private:
  std::optional<Interruption> Prepare() override {
    if (auto early = OpenSessions(options().sessions)) return early;
    for (size_t lane = 0; lane < lanes(); ++lane) files_.push_back({std::to_string(lane), lane % options().sessions});
    return OpenFiles(&files_);
  }

  void Begin(size_t lane, const Repeater::End& end) override {
    v1::Command acquire = CallOn(v1::ACQUIRE, files_[lane].handle);
    acquire.set_mode(v1::EXCLUSIVE);
    Start(files_[lane], acquire, [this, lane, end](const v1::Outcome& outcome) {
      if (outcome.code() != v1::OK) return end(outcome);
      Start(files_[lane], CallOn(v1::RELEASE, files_[lane].handle), end);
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
    if (auto early = OpenSessions(std::max<size_t>(2, options().sessions))) return early;
    files_.resize(std::max<size_t>(2, options().in_flight));
    for (size_t i = 0; i < files_.size(); ++i) files_[i] = {"lock", i % sessions().size()};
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
    const size_t holder = holder_;
    Start(files_[holder], CallOn(v1::RELEASE, files_[holder].handle), [this, holder](const v1::Outcome& outcome) {
      outcome.code() == v1::OK ? Acquire(holder) : granted_(outcome);
    });
  }

  void Acquire(size_t number) {
    v1::Command acquire = CallOn(v1::ACQUIRE, files_[number].handle);
    acquire.set_mode(v1::EXCLUSIVE);
    Start(files_[number], acquire, [this, number](const v1::Outcome& outcome) {
      holder_ = number;
      granted_(outcome);
    });
  }

  std::vector<File> files_;  // one file, opened by each
  size_t holder_ = 0;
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
    const auto listener = [this](size_t member, const CoreEvent& event) { OnEvent(member, event); };
    if (auto early = OpenSessions(members, /*cache=*/false, listener)) return early;
    for (size_t lane = 0; lane < lanes(); ++lane) {
      written_.push_back({std::to_string(lane), lane % members});
      watched_.push_back({std::to_string(lane), (lane + 1) % members, v1::EVENT_CONTENTS});
    }
    if (auto early = OpenFiles(&written_)) return early;
    if (auto early = OpenFiles(&watched_)) return early;
    for (size_t lane = 0; lane < lanes(); ++lane) lanes_[{watched_[lane].member, watched_[lane].handle}] = lane;
    puts_.resize(lanes());
    return std::nullopt;
  }

  void Begin(size_t lane, const Repeater::End& end) override {
    puts_[lane].end = end;
    puts_[lane].written = 0;
    v1::Command put = CallOn(v1::SET_CONTENTS, written_[lane].handle);
    put.set_contents(std::string(options().content_length, 'y'));
    Start(written_[lane], put, [this, lane](const v1::Outcome& outcome) {
      if (outcome.code() != v1::OK) return puts_[lane].end(outcome);
      puts_[lane].written = outcome.content_generation();
      EndIfSeen(puts_[lane]);
    });
  }

  void OnEvent(size_t member, const CoreEvent& event) {
    const auto lane = lanes_.find({member, event.handle.value()});
    if (event.kind != CoreEvent::kContentsModified || lane == lanes_.end()) return;
    Put& put = puts_[lane->second];
    if (event.content_generation <= put.seen) return;
    put.seen = event.content_generation;
    put.seen_at = net_real::Now();
    EndIfSeen(put);
  }

  // The event may come before the answer, but the next put has to wait for both.
  static void EndIfSeen(const Put& put) {
    if (put.written != 0 && put.seen >= put.written) put.end(v1::Outcome(), put.seen_at);
  }

  std::vector<File> written_;  // by lane, as the others
  std::vector<File> watched_;
  std::vector<Put> puts_;
  std::map<std::pair<size_t, uint64_t>, size_t> lanes_;  // by member and handle of who watches
};

// Opens sessions, and then only keeps them.
class SessionLoad : public Load {
 public:
  using Load::Load;

 private:
  std::optional<Interruption> Prepare() override { return std::nullopt; }
  void Begin(size_t, const Repeater::End& end) override { sessions().Add(/*cache=*/false, nullptr, end); }

  std::optional<Interruption> Measure(Measurement* measurement) override {
    const auto begin = [this](size_t lane, const Repeater::End& end) {
      if (sessions().size() == options().idle_sessions) return false;
      Begin(lane, end);
      return true;
    };
    const Repeater::Result result = site().repeater.Run(lanes(), kNever, begin, measurement);
    if (result != Repeater::Result::kDone) return Explain(result);
    const auto stopped = [this] { return site().repeater.stopped(); };
    const bool early = site().session.client().RunUntil(stopped, net_real::Now() + options().duration);
    if (early) return Explain(Repeater::Result::kStopped);
    measurement->errors = sessions().CountLost();  // those that were refused among them
    if (measurement->errors > 0 && !measurement->refusal.has_value())
      measurement->refusal.emplace().set_code(v1::SESSION_EXPIRED);
    return std::nullopt;
  }
};

template <class Kind>
std::optional<Interruption> RunLoad(const LoadSite& site, Measurement* measurement) {
  return Kind(site).Run(measurement);
}

}  // namespace

const std::vector<Workload>& Workloads() {
  static const std::vector<Workload> kWorkloads = {
      {"puts", "write a file", true, RunLoad<FileLoad<v1::SET_CONTENTS>>},
      {"reads", "read a file (linearizable, uncached)", true, RunLoad<FileLoad<v1::GET_CONTENTS>>},
      {"cached-reads", "read a file through the consistent client cache", true, RunLoad<FileLoad<v1::GET_CONTENTS, true>>},
      {"locks", "acquire and release an uncontended lock", true, RunLoad<LockLoad>},
      {"hand-overs", "hand over a contended lock, timed from release to the next grant", true, RunLoad<HandOverLoad>},
      {"events", "deliver an event to another session, timed from the put", true, RunLoad<EventLoad>},
      {"sessions", "open a session; all then stay open for --duration", false, RunLoad<SessionLoad>},
  };
  return kWorkloads;
}

}  // namespace bramah::cli
