#include "lab/programs/callers.h"

#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/cells.h"
#include "bramah/explanation.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "bramah/tree_cache.h"
#include "lab/programs/burst.h"
#include "lab/programs/holders.h"
#include "lab/programs/pipeline.h"
#include "lab/programs/routing_checker.h"
#include "lab/programs/scene.h"
#include "sim/plan/plan.h"

namespace bramah::programs {
namespace {

const LockOptions kPatientLock{.timeout = absl::InfiniteDuration(), .parents = true};

auto Holds(const char* contents) {
  return [contents](const File& file) { return file.contents == contents; };
}

// `file` holds 7, at the generation `latest`.
void PipelineComparisons(Burst& burst, Session& session, const std::string& file, uint64_t latest) {
  burst.Fails("an outdated Write", session.WriteAsync(file, "9", {.generation = latest - 1}), "generation_mismatch");
  burst.Fails("an Add beyond its bound", session.AddAsync(file, 1, {.most = 7}), "out_of_bounds");
  burst.Fails("an outdated RemoveIf", session.RemoveIfAsync(file, latest - 1), "generation_mismatch");
  burst.Succeeds("RemoveIf", session.RemoveIfAsync(file, latest));
  burst.Fails("Read after RemoveIf", session.ReadAsync(file), "not_found");
  const auto generation = std::make_shared<uint64_t>();
  burst.Gives("Add", session.AddAsync(file, -3, {}, generation.get()), [](int64_t sum) { return sum == -3; });
  burst.Gives("GetStat after Add", session.GetStatAsync(file), [=](const Stat& stat) { return stat.generation == *generation; });
}

void PipelineWrites(Burst& burst, Session& session, const std::string& top) {
  const std::string file = top + "/deep/file";
  burst.Succeeds("Write", session.WriteAsync(file, "1", {.parents = true}));
  const auto second = std::make_shared<uint64_t>();  // The generation of a new file cannot be predicted.
  burst.Gives("Write", session.WriteAsync(file, "2", {.parents = true}), [second](uint64_t written) {
    *second = written;
    return true;
  });
  burst.Succeeds("Write", session.WriteAsync(file, "3", {.parents = true}));
  burst.Gives("Read after Write", session.ReadAsync(file), Holds("3"));
  for (int i = 0; i < 2; ++i) burst.Succeeds("Add", session.AddAsync(file, 2));
  burst.Gives("GetStat after Add", session.GetStatAsync(file), [=](const Stat& stat) { return stat.generation == *second + 3; });
  burst.Then([&burst, &session, file, second] { PipelineComparisons(burst, session, file, *second + 3); });
}

void PipelineRecipes(Burst& burst, Session& session, const std::string& top) {
  burst.Succeeds("MakeDirectories", MakeDirectoriesAsync(session, top + "/a"));
  Batch batch;
  batch.IfAbsent(top + "/a/f").Named("its guard").Create(top + "/a/f", "new").Otherwise().Add(top + "/a/n", 7);
  burst.Gives("a Batch", batch.CommitAsync(session), [](const Batch::Result& result) { return result.as_wished; });
  burst.Gives("its repetition", batch.CommitAsync(session), [](const Batch::Result& result) { return !result.as_wished; });
  for (int i = 0; i < 2; ++i) burst.Succeeds("Join", JoinAsync(session, top + "/a", "member"));
  burst.Gives("List", session.ListAsync(top + "/a"), [&burst, &session, top](const std::vector<Entry>& entries) {
    burst.Gives("a stale Read", session.ReadAsync(top + "/a/n", {.stale = true}), Holds("7"));
    return entries.size() == 3;
  });
}

void UseHandles(Burst& burst, Session& session, const std::string& top) {
  const auto use = [&burst, &session](Handle& file) {
    burst.Succeeds("Handle::Write", file.WriteAsync("1"));
    burst.Gives("Handle::Add", file.AddAsync(1, {.most = 2}), [](int64_t sum) { return sum == 2; });
    burst.Fails("a Handle::Add beyond its bound", file.AddAsync(1, {.most = 2}), "out_of_bounds");
    burst.Fails("an outdated Handle::Write", file.WriteAsync("9", {.generation = file.generation()}), "generation_mismatch");
    for (const Batch& outdated :
         {Batch().IfContains(file, "1"), Batch().IfContains(file, ""), Batch().IfUnchanged(file, file.generation())})
      burst.Fails("a Batch with a false guard", Batch(outdated).Add(file, 1).CommitAsync(session), "guard_failed");
    burst.Fails("an outdated Batch::Write", Batch().Write(file, "9", {.generation = file.generation()}).CommitAsync(session),
                "generation_mismatch");
    burst.Succeeds("a guarded Batch",
                   Batch().IfContains(file, "2").IfUnchanged(file, file.generation() + 2).Add(file, 1).CommitAsync(session));
    burst.Gives("Handle::Read", file.ReadAsync(), [&burst, file](const File& read) mutable {
      burst.Gives("Handle::GetStat", file.GetStatAsync(), [file](const Stat& stat) { return stat.instance == file.instance(); });
      return read.contents == "3";
    });
    return file.created();
  };
  const OpenOptions create{.create = Create::kMust, .directory = true, .parents = true};
  burst.Gives("Open", Handle::OpenAsync(session, top, create), [&burst, use](Handle& directory) {
    burst.Gives("OpenBelow", directory.OpenBelowAsync("f", {.create = Create::kMust}),
                [directory, use](Handle& file) { return use(file); });
    return true;
  });
}

// The session waits for its own lock, so only giving up can end these waits.
void GiveUpWaits(Burst& burst, Session& session, const std::string& top) {
  const std::string path = top + "/lock";
  burst.Gives("Lead", LeadAsync(session, path, "me", kPatientLock), [=, &burst, &session](Lock& lock) {
    const auto held = std::make_shared<Lock>(std::move(lock));
    const Pending<Lock> waiting = session.AcquireAsync(path, kPatientLock);
    burst.Fails("a cancelled Acquire", waiting, "cancelled");
    burst.Gives("Open", Handle::OpenAsync(session, path), [=, &burst, &session](Handle& handle) {
      burst.Fails("the Acquire of a dropped handle", handle.AcquireAsync(kPatientLock), "cancelled");
      burst.Gives("ListLocks", session.ListLocksAsync(top), [held, waiting](const std::vector<LockInfo>& locks) {
        waiting.Cancel();
        return locks.size() == 1 && locks[0].holder_count == 1;
      });
      return true;
    });
    return true;
  });
}

void UseLockOptions(Burst& burst, Session& session, const std::string& top) {
  static const LockOptions kShared{.shared = true, .timeout = absl::ZeroDuration(), .parents = true};
  static const LockOptions kPermit{.permits = 2, .timeout = absl::ZeroDuration(), .ephemeral = true, .parents = true};
  auto& locks = *burst.Keep(std::array<std::optional<Lock>, 4>());
  for (size_t i = 0; i < locks.size(); ++i)
    burst.Yields("Acquire", i < 2 ? session.AcquireAsync(top + "/s", kPermit) : session.AcquireAsync(top + "/r", kShared),
                 locks.at(i));
  burst.Then([&, top] {
    burst.Fails("an Acquire beside readers", session.AcquireAsync(top + "/r", {.timeout = absl::ZeroDuration()}),
                "lock_conflict");
    burst.Fails("a third permit", session.AcquireAsync(top + "/s", kPermit), "lock_conflict");
    burst.Fails("another number of permits", session.AcquireAsync(top + "/s", {.permits = 3}), "other_permits");
    burst.Gives("GetStat of a semaphore", session.GetStatAsync(top + "/s"),
                [&locks](const Stat& stat) { return stat.lock_holders == 2 && locks[0]->permit() + locks[1]->permit() == 1; });
  });
  burst.Then([&] {
    locks[1].reset();
    locks[0]->WarnBefore(absl::ZeroDuration(), [&] { burst.Fails("a warning after Release", locks[0]->ReleaseAsync(), ""); });
    burst.Succeeds("Release", locks[0]->ReleaseAsync());
    burst.Fails("a second Release", locks[0]->ReleaseAsync(), "lock_lost");
  });
  burst.Then([&, top] { burst.Fails("GetStat of a free ephemeral lock", session.GetStatAsync(top + "/s"), "not_found"); });
}

// Two handles take turns at one lock. The events of the lock precede that of the later write, unless a loss is reported.
void LockThroughHandles(Burst& burst, Session& session, const std::string& top) {
  constexpr uint32_t kOfLock = kLockAcquired | kLockRequested;
  constexpr uint32_t kLosses = kMasterChanged | kEventsLost | kSessionEnded;
  struct Turns {
    std::optional<Handle> watcher, other;
    std::optional<Lock> first, second, third;
    std::optional<Pending<Lock>> waiting;
    uint32_t heard = 0;
    Pending<void>::Promise written;
  };
  Turns& turns = *burst.Keep(Turns());
  const auto hear = [&turns](const Happening& happening) {
    turns.heard |= happening.event;
    if (happening.event == kContentsChanged || happening.event == kSessionEnded) turns.written.Set(absl::OkStatus());
  };
  const OpenOptions watch{.create = Create::kMust,
                          .events = kContentsChanged | kOfLock | kLosses,
                          .on_event = hear,
                          .lifetime = Lifetime::kWhileOpen,
                          .parents = true};
  burst.Yields("Open", Handle::OpenAsync(session, top + "/f", watch), turns.watcher);
  burst.Yields("Open", Handle::OpenAsync(session, top + "/f"), turns.other);
  burst.Then([&] { burst.Yields("Handle::Acquire", turns.other->AcquireAsync(), turns.first); });
  burst.Then([&] {
    burst.Ends("a second Acquire of a handle", turns.other->AcquireAsync(), [](const auto& lock) { return !lock.ok(); });
    burst.Yields("the next Acquire", turns.watcher->AcquireAsync(), turns.second);
    turns.first->ReleaseAsync();
  });
  burst.Then([&] {
    turns.waiting = turns.other->AcquireAsync(kPatientLock);
    burst.Succeeds("Handle::Write", turns.other->WriteAsync("1"));
  });
  burst.Then([&] {
    burst.Ends("the events of a lock", Pending<void>(turns.written),
               [&turns](const absl::Status&) { return (turns.heard & kOfLock) == kOfLock || (turns.heard & kLosses) != 0; });
  });
  burst.Then([&] {
    turns.second.reset();
    burst.Yields("a waiting Acquire", *std::exchange(turns.waiting, std::nullopt), turns.third);
  });
  burst.Then([&] {
    burst.Fails("a Write of a released Lock", turns.first->WriteAsync("2"), "lock_lost");
    turns.first.reset();
    burst.Succeeds("a Write of the handle's next Lock", turns.third->WriteAsync("3"));
  });
  burst.Then([&, top] {
    turns = Turns();
    burst.Fails("Read of a closed ephemeral file", session.ReadAsync(top + "/f"), "not_found");
  });
}

// After the release, another handle fills the cache and gets its lease. The guarded one must not use it.
void UseSequencer(Burst& burst, Session& session, const std::string& top) {
  struct Fenced {
    std::optional<Lock> lock;
    std::optional<Handle> file, unguarded;
    std::optional<std::string> sequencer;
  };
  Fenced& fenced = *burst.Keep(Fenced());
  burst.Yields("Acquire", session.AcquireAsync(top + "/lock", kPatientLock), fenced.lock);
  burst.Then([&, top] {
    burst.Yields("Open", Handle::OpenAsync(session, top + "/f", {.create = Create::kMust}), fenced.file);
    burst.Yields("Open", Handle::OpenAsync(session, top + "/f"), fenced.unguarded);
    burst.Yields("Sequencer", fenced.lock->SequencerAsync(), fenced.sequencer);
  });
  burst.Then([&] {
    burst.Succeeds("Check", session.CheckAsync(*fenced.sequencer + "\n"));
    burst.Succeeds("GuardBy", fenced.file->GuardByAsync(*fenced.sequencer + "\n"));
    burst.Succeeds("a guarded Write", fenced.file->WriteAsync("1"));
    burst.Gives("a guarded Read", fenced.file->ReadAsync(), Holds("1"));
  });
  burst.Then([&, top] {
    Batch batch;
    batch.IfHeld(*fenced.lock).IfContains(top + "/f", "1").IfUnchanged(top + "/f", fenced.file->generation() + 1);
    batch.Write(top + "/f", "1");
    burst.Succeeds("a fenced Batch", batch.CommitAsync(session));
    burst.Fails("its repetition", batch.CommitAsync(session), "guard_failed");
  });
  burst.Then([&] {
    burst.Succeeds("a Write before Release", fenced.lock->WriteAsync("last"));
    burst.Succeeds("Release", fenced.lock->ReleaseAsync());
  });
  for (int i = 0; i < 3; ++i)
    burst.Then([&] { burst.Gives("Handle::Read", fenced.unguarded->ReadAsync(), Holds("1")); });
  burst.Then([&] {
    burst.Fails("a guarded Read after Release", ReadAsIfBlocking(*fenced.file), "sequencer_invalid");
    burst.Fails("a guarded Write after Release", fenced.file->WriteAsync("2"), "sequencer_invalid");
    burst.Fails("a guarded Batch after Release", Batch().Write(*fenced.file, "2").CommitAsync(session), "sequencer_invalid");
    burst.Fails("Check after Release", session.CheckAsync(*fenced.sequencer), "sequencer_invalid");
  });
  burst.Then([&, top] {
    const WriteOptions outdated{.sequencer = fenced.sequencer};
    burst.Fails("a fenced Write after Release", fenced.unguarded->WriteAsync("2", outdated), "sequencer_invalid");
    burst.Fails("a fenced RemoveTree", RemoveTreeIfHeldAsync(session, top, *fenced.sequencer), "sequencer_invalid");
  });
}

// The first value that a subscription reports.
template <class T, class Follow>
Pending<T> FirstTold(Burst& burst, Session& session, Follow follow, const std::string& path) {
  const typename Pending<T>::Promise promise;
  burst.Keep((session.*follow)(path, [promise](const absl::StatusOr<T>& told) { promise.Set(told); }));
  return Pending<T>(promise);
}

// Each subscription begins with the present state.
void UseSubscriptions(Burst& burst, Session& session, const std::string& top) {
  const std::string path = top + "/primary";
  burst.Gives("Lead", LeadAsync(session, path, "me", kPatientLock), [=, &burst, &session](Lock& lock) {
    const uint64_t fence = burst.Keep(std::move(lock))->fence();
    burst.Gives("Follow", FirstTold<File>(burst, session, &Session::Follow, path), Holds("me"));
    burst.Gives("FollowLeader", FirstTold<Leader>(burst, session, &Session::FollowLeader, path),
                [fence](const Leader& leader) { return leader.address == "me" && leader.fence == fence; });
    burst.Gives("FollowDirectory", FirstTold<std::vector<Entry>>(burst, session, &Session::FollowDirectory, top),
                [](const std::vector<Entry>& entries) { return entries.size() == 1; });
    const auto tree = burst.Keep(TreeCache(session, top));
    burst.Ends("a TreeCache", tree->AwaitLoadedAsync(),
               [tree](const absl::Status& loaded) { return loaded.ok() && tree->All()["primary"].contents == "me"; });
    return true;
  });
  auto& unwritten = *burst.Keep(std::optional<Lock>());
  burst.Then([&, top] { burst.Yields("Acquire", session.AcquireAsync(top + "/vacant", kPatientLock), unwritten); });
  burst.Then([&, top] {
    burst.Ends("FollowLeader before the holder has written",
               FirstTold<Leader>(burst, session, &Session::FollowLeader, top + "/vacant"),
               [](const auto& leader) { return absl::IsNotFound(leader.status()); });
  });
}

// The directory has contents too.
void RemoveThroughHandles(Burst& burst, Session& session, const std::string& top) {
  auto& directory = *burst.Keep(std::optional<Handle>());
  auto& file = *burst.Keep(std::optional<Handle>());
  const OpenOptions create{.create = Create::kMust, .both = true, .contents = "own", .parents = true};
  burst.Yields("Open", Handle::OpenAsync(session, top, create), directory);
  burst.Then([&] { burst.Yields("OpenBelow", directory->OpenBelowAsync("f", {.create = Create::kMust}), file); });
  burst.Then([&] { burst.Succeeds("Batch::Remove", Batch().Remove(*file).CommitAsync(session)); });
  burst.Then([&] {
    burst.Fails("a Batch that needs a removed file", Batch().IfThere(*file).Write(*directory, "").CommitAsync(session),
                "guard_failed");
    burst.Gives("Handle::List", directory->ListAsync(), [](const std::vector<Entry>& entries) { return entries.empty(); });
    burst.Gives("Read of a directory", directory->ReadAsync(), Holds("own"));
  });
  burst.Then([&] {
    directory->Poison();
    burst.Fails("a poisoned handle", directory->RemoveAsync(), "poisoned");
  });
}

// Every fourth step begins a write. The reads in between fill the cache, get its lease, and hit it.
void ReadOwnWrites(Burst& burst, Session& session, const std::shared_ptr<Handle>& file, const std::string& path, int step) {
  const int round = step / 4;
  if (round == 8) return;
  const std::string contents = absl::StrCat(round);
  if (step % 4 == 0) burst.Succeeds("Write", round % 4 == 3 ? session.WriteAsync(path, contents) : file->WriteAsync(contents));
  burst.Gives("a blocking Read", step % 16 <= 4 ? ReadAsIfBlocking(*file) : ReadAsIfBlocking(session, path),
              [=, &burst, &session](const File& read) {
                ReadOwnWrites(burst, session, file, path, step + 1);
                return read.contents == contents;
              });
}

void UseCache(Burst& burst, Session& session, const std::string& top) {
  const OpenOptions create{.create = Create::kMust, .parents = true};
  burst.Gives("Open", Handle::OpenAsync(session, top + "/f", create), [=, &burst, &session](Handle& file) {
    ReadOwnWrites(burst, session, burst.Keep(file), top + "/f", 0);
    return true;
  });
}

class Caller : public Program {
 public:
  using Program::Program;

  void Asked(uint64_t what) override {
    ExpectTimely("GetSession", keeper_.GetSessionAsync());
    if (session_ == nullptr) return;
    ExpectTimely("GetStat", session_->GetStatAsync("/ls/local/f"));
    if (host_.Random() % 4 == 0) RemoveJobInVain();
    if (host_.Random() % 8 == 0) RemoveFileOfCandidate();
    if (busy_) {
      next_ = what;
    } else {
      busy_ = true;
      StartBurst(what);
    }
  }

 private:
  void StartBurst(uint64_t what) {
    const std::string top = absl::StrCat("/ls/local/calls/", what % 1'000'000'000);
    burst_ = std::make_shared<Burst>([this, top, session = session_](const std::optional<std::string>& wrong) {
      // The end of a session fails its calls before it shows.
      host_.After(absl::ZeroDuration(), [=, this] {
        const bool known = wrong.has_value() && session->state() != SessionState::kEnded;
        if (known) {
          Expect(world_, "library.order", wrong->empty(), "in " + top + ", " + *wrong);
        } else {
          world_.reporter->NotJudged("library.order", "the outcome of a call is unknown");
        }
        burst_ = nullptr;
        RemoveTreeAsync(*session, top, {.force = true}).Then([this](const auto&) {
          busy_ = next_.has_value();
          if (busy_) StartBurst(*std::exchange(next_, std::nullopt));
        });
      });
    });
    constexpr std::array kBursts = {PipelineWrites,   PipelineRecipes,      UseHandles, GiveUpWaits,    UseSequencer,
                                    UseSubscriptions, RemoveThroughHandles, UseCache,   UseLockOptions, LockThroughHandles};
    constexpr std::array kScenes = {OpenWithRandomOptions, OpenWithRandomOptions, OpenWithRandomOptions,
                                    OpenWithRandomOptions, OpenWithRandomOptions, PassBadInput,
                                    CancelCalls,           FollowChanges,         RetryAfterDenial};
    const size_t kind = what % (kBursts.size() + kScenes.size() + 3);
    Scene& scene =
        *burst_->Keep(Scene{*burst_, *session_, keeper_, host_, history(), top, TeamOf(world_.plan), [this] { AllowRetry(); }});
    if (world_.plan.other_cells() > 0) {
      if (mirrors_left_ > 0) {
        --mirrors_left_;
        MirrorTwice(scene);
      }
    } else if (kind < kScenes.size()) {
      kScenes.at(kind)(scene);
    } else if (kind - kScenes.size() < kBursts.size()) {
      kBursts.at(kind - kScenes.size())(*burst_, *session_, top);
    } else {
      StartPipeline(*burst_, *session_, core(), top, what);
    }
    burst_->Close();
  }

  // The removal revokes the lock, and waits until the holder knows. Meanwhile the write overtakes it, and makes its guard false.
  void RemoveJobInVain() {
    Handle::OpenAsync(*session_, kJob).Then([session = session_](absl::StatusOr<Handle> job) {
      if (!job.ok()) return;
      Batch().IfUnchanged(*job, job->generation()).Remove(*job).CommitAsync(*session).Then([job](const auto&) {});
      session->WriteAsync(kJob, "");
    });
  }

  void RemoveFileOfCandidate() {
    const std::vector<std::string> members = history().Below("/group");
    const uint64_t draw = host_.Random() % (members.size() + 1);
    const std::string path = absl::StrCat("/ls/local", draw < members.size() ? members[draw] : "/primary");
    if (host_.Random() % 2 == 0) {
      session_->RemoveAsync(path, {.force = host_.Random() % 4 != 0});
      return;
    }
    Handle::OpenAsync(*session_, path).Then([session = session_, path](absl::StatusOr<Handle> file) {
      if (file.ok()) Batch().IfAbsent(path).Otherwise().Remove(*file).CommitAsync(*session).Then([file](const auto&) {});
    });
  }

  std::string OwnUnfinishedWork() const override { return Await("library.order", !busy_, "a call has not ended"); }

  int mirrors_left_ = 4;
  bool busy_ = false;
  std::optional<uint64_t> next_;  // The latest request that arrived while the program was busy.
  std::shared_ptr<Burst> burst_;
};

class Traveller : public SimulatedProcess {
 public:
  explicit Traveller(const Setting& setting) : world_(setting.world), host_(setting.host), core_(*setting.clients.at(1)) {}

  std::string Owes() const override { return unheard_ == 0 ? "" : "library.converges: the end of its session was not told"; }

  void Asked(uint64_t what) override {
    if (unheard_ > 0) return;
    if (visits_left_ > 0) {
      --visits_left_;
      return Visit();
    }
    const std::string cell = CellName(what % 3 == 0 ? 0 : 1);
    const std::string path = "/ls/" + (what % 3 == 2 ? "local" : cell) + "/name";
    Expect(world_, "name.right_cell", *cells_.KeeperFor(path) == *cells_.KeeperFor("/ls/" + cell), cell + " has two sessions");
    cells_.SessionForAsync(path).Then([this, path, cell, writes = what / 3 % 2 == 0](const auto& session) {
      if (!session.ok()) return;
      if (writes) (*session)->WriteAsync(path, cell);
      (*session)->ReadAsync(path).Then([this, path, cell](const absl::StatusOr<File>& file) {
        CheckReadReachesCell(world_, path, cell, file);
      });
    });
  }

 private:
  void Demand(bool holds, const char* otherwise) const { Expect(world_, "library.converges", holds, otherwise); }

  // Before the traveller has keepers, it opens single sessions in the second cell, with drawn options.
  void Visit() {
    const auto hit = [this](uint64_t one_in) { return host_.Random() % one_in == 0; };
    Options given{.principal = "visitor", .timeout = kCallTimeout, .cache = hit(2)};
    if (const Duration lease = sim::ChosenLeaseOf(world_.plan, 1); lease != 0) given.lease = absl::Nanoseconds(lease);
    if (hit(3)) given.total_timeout = absl::Seconds(1);
    if (hit(2)) {
      given.endpoints = {"cell2:1"};
    } else {
      given.cell = hit(2) ? "cell2" : "";
    }
    const bool other_id = hit(4);
    const bool marked = given.endpoints.empty() && given.cell.empty();
    const std::string list =
        absl::StrCat("cell1 endpoints=cell1:1", marked ? "" : " local", "\ncell2 endpoints = cell2:1 proxies=p:1",
                     other_id ? " id=0123456789ABCDEF" : "", marked ? " local" : " # local");
    const absl::StatusOr<Cells> cells = Cells::Parse(list, given);
    const absl::StatusOr<Options> options = cells.ok() ? cells->OptionsOf("local") : cells.status();
    if (!options.ok()) return Demand(false, "a list of cells is refused");
    unheard_ = 1;
    Session::OpenAsync(*options).Then([=, this](absl::StatusOr<Session> opened) {
      if (!opened.ok()) {
        unheard_ = 0;
        return;
      }
      const cell::SessionView* const known = FindSession(world_.cells[1], *opened);
      const net_real::ClientOptions& used = core_.options();
      Demand(!other_id && used.cell == "cell2" && used.principal == given.principal && used.cache == given.cache &&
                 used.proxies.size() == 1 &&
                 (known == nullptr || absl::Nanoseconds(known->lease) == given.lease.value_or(absl::ZeroDuration())),
             "a session ignores its options");
      session_ = *std::move(opened);
      const std::string path = "/ls/local/visit" + session_->id();
      session_->AcquireAsync(path, {.ephemeral = true}).Then([=, this](absl::StatusOr<Lock> lock) {
        if (lock.ok()) {
          HearEnd(*std::move(lock), path, given.total_timeout != absl::InfiniteDuration());
        } else {
          Leave();
        }
        --unheard_;
      });
    });
  }

  // Everything that was made from the session hears of its end. With a total timeout, a wait for its own lock ends before.
  void HearEnd(Lock lock, const std::string& path, bool limited) {
    unheard_ += 5;
    lock_.emplace(std::move(lock)).WarnBefore(absl::ZeroDuration(), [this] { --unheard_; });
    const auto leave = [this] {
      Leave();
      --unheard_;
    };
    if (limited) {
      --unheard_;
    } else {
      host_.After(absl::Milliseconds(host_.Random() % 300), leave);
    }
    session_->AcquireAsync(path, {.timeout = absl::InfiniteDuration()}).Then([leave](const auto&) { leave(); });
    file_ = session_->Follow("/ls/local/none", [this](const auto& now) {
      if (!absl::IsNotFound(now.status())) --unheard_;
    });
    states_ = session_->FollowState([this](const SessionStatus& now) {
      Demand(now.state != SessionState::kEnded || !lock_->held(), "a lock outlasts its session");
      if (now.state == SessionState::kEnded) --unheard_;
    });
  }

  // The simulated client would go on renewing an abandoned session, so that is closed too.
  void Leave() {
    std::optional<Session> session = std::exchange(session_, std::nullopt);
    if (!session.has_value() || host_.Random() % 2 == 0) return;
    session->CloseAsync();
    if (host_.Random() % 2 == 0) return;
    session->Abandon();
    Demand(session->state() == SessionState::kEnded, "an abandoned session has not ended");
  }

  const sim::ProgramWorld& world_;
  SimulatedHost& host_;
  const SimulatedClient& core_;
  int visits_left_ = 8;
  int unheard_ = 0;  // So many callbacks of a visit are still due.
  std::optional<Session> session_;
  std::optional<Lock> lock_;
  std::optional<Subscription> file_, states_;
  Cells cells_ = *Cells::Parse("cell1 endpoints=cell1:1\ncell2 endpoints=cell2:1", {.cache = true, .cell = "cell2"});
};

}  // namespace

std::unique_ptr<SimulatedProcess> StartCaller(const Setting& setting) { return std::make_unique<Caller>(setting); }

std::unique_ptr<SimulatedProcess> StartTraveller(const Setting& setting) { return std::make_unique<Traveller>(setting); }

}  // namespace bramah::programs
