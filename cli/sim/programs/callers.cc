#include "cli/sim/programs/callers.h"

#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/cells.h"
#include "bramah/explanation.h"
#include "bramah/handle.h"
#include "bramah/internal/client/calls/peek.h"
#include "bramah/recipes.h"
#include "bramah/tree_cache.h"
#include "cli/sim/programs/holders.h"

namespace bramah::programs {
namespace {

// Calls in a directory of their own. After one with an unknown outcome, nothing is known of the others.
class Burst : public std::enable_shared_from_this<Burst> {
 public:
  // `done` gets the first wrong result, or nothing if there is no verdict.
  explicit Burst(std::function<void(std::optional<std::string>)> done) : done_(std::move(done)) {}

  // `call` has to succeed, and `right` to accept its result. `right` may add calls.
  template <class T, class Right>
  void Gives(const char* what, Pending<T> call, const Right& right) {
    Ends(what, std::move(call), [right = right](auto& result) mutable { return result.ok() && right(*result); });
  }
  template <class T>
  void Succeeds(const char* what, Pending<T> call) {
    Ends(what, std::move(call), [](const auto& result) { return result.ok(); });
  }
  template <class T>
  void Fails(const char* what, Pending<T> call, const char* word) {
    Ends(what, std::move(call), [word](const auto& result) { return Explain(StatusIn(result)).word == word; });
  }
  // `next` runs if `call` has succeeded, which it has to.
  template <class T>
  void After(const char* what, Pending<T> call, const std::function<void()>& next) {
    Ends(what, std::move(call), [next = next](const auto& result) {
      if (result.ok()) next();
      return result.ok();
    });
  }
  // `right` judges any result of `call`.
  template <class T, class Right>
  void Ends(const char* what, Pending<T> call, const Right& right) {
    ++open_;
    call.Then([weak = weak_from_this(), what, right = right](auto&& result) mutable {
      const std::shared_ptr<Burst> self = weak.lock();
      if (self == nullptr) return;
      const absl::Status status = StatusIn(result);
      const std::string word = Explain(status).word;
      const bool unanswered = word == "timed_out" || word == "unavailable" || absl::IsUnavailable(status);
      self->unknown_ = self->unknown_ || unanswered || word == "unsupported";
      if (!right(result) && self->wrong_.empty())
        self->wrong_ = absl::StrCat(what, " has a wrong result: ", status.ok() ? "OK" : status.message());
      self->Close();
    });
  }
  // Keeps `object` alive as long as the burst.
  template <class T>
  std::shared_ptr<T> Keep(T object) {
    return std::static_pointer_cast<T>(kept_.emplace_back(std::make_shared<T>(std::move(object))));
  }
  // After the last call that is not added by another.
  void Close() {
    if (--open_ == 0) done_(unknown_ ? std::nullopt : std::optional(wrong_));
  }

 private:
  const std::function<void(std::optional<std::string>)> done_;
  std::vector<std::shared_ptr<void>> kept_;
  int open_ = 1;
  bool unknown_ = false;
  std::string wrong_;
};

const LockOptions kPatientLock{.timeout = absl::InfiniteDuration(), .parents = true};

auto Holds(const char* contents) {
  return [contents](const File& file) { return file.contents == contents; };
}

void PipelineWrites(Burst& burst, Session& session, const std::string& top) {
  const std::string file = top + "/deep/file";
  for (const char* const contents : {"1", "2", "3"})
    burst.Succeeds("Write", session.WriteAsync(file, contents, {.parents = true}));
  burst.Gives("Read after Write", session.ReadAsync(file), Holds("3"));
  for (int i = 0; i < 2; ++i) burst.Succeeds("Add", session.AddAsync(file, 2));
  burst.Gives("GetStat after Add", session.GetStatAsync(file), [](const Stat& stat) { return stat.generation == 5; });
  burst.Fails("an outdated Write", session.WriteAsync(file, "9", {.generation = 4}), "generation_mismatch");
  burst.Fails("an Add beyond its bound", session.AddAsync(file, 1, {.most = 7}), "out_of_bounds");
  burst.Fails("an outdated RemoveIf", session.RemoveIfAsync(file, 4), "generation_mismatch");
  burst.Succeeds("RemoveIf", session.RemoveIfAsync(file, 5));
  burst.Fails("Read after RemoveIf", session.ReadAsync(file), "not_found");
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
    for (const Batch& outdated : {Batch().IfContains(file, "1"), Batch().IfUnchanged(file, file.generation())})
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

void UseSequencer(Burst& burst, Session& session, const std::string& top) {
  const auto use = [&burst](const std::shared_ptr<Lock>& lock, Handle& file, const std::string& sequencer) {
    burst.After("GuardBy", file.GuardByAsync(sequencer), [&burst, lock, file]() mutable {
      burst.After("a guarded Write", file.WriteAsync("1"), [&burst, lock, file] {
        burst.After("Release", lock->ReleaseAsync(), [&burst, file] {
          burst.Fails("a guarded Write after Release", Handle(file).WriteAsync("2"), "sequencer_invalid");
        });
      });
    });
    return true;
  };
  burst.Gives("Acquire", session.AcquireAsync(top + "/lock", kPatientLock), [=, &burst, &session](Lock& acquired) {
    const auto lock = burst.Keep(std::move(acquired));
    burst.Gives("Open", Handle::OpenAsync(session, top + "/f", {.create = Create::kMust}), [=, &burst](Handle& opened) {
      burst.Gives("Sequencer", lock->SequencerAsync(), std::bind_front(use, lock, *burst.Keep(opened)));
      return true;
    });
    return true;
  });
}

// The first value that a subscription reports.
template <class T, class Follow>
Pending<T> FirstTold(Burst& burst, Session& session, Follow follow, const std::string& path) {
  const typename Pending<T>::Promise promise;
  burst.Keep((session.*follow)(path, [promise](const absl::StatusOr<T>& told) { promise.Set(told); }));
  return Pending<T>(promise);
}

// Each begins with the present state.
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
}

void RemoveThroughHandles(Burst& burst, Session& session, const std::string& top) {
  const OpenOptions create{.create = Create::kMust, .directory = true, .parents = true};
  burst.Gives("Open", Handle::OpenAsync(session, top, create), [&burst, &session](Handle& opened) {
    const auto directory = burst.Keep(opened);
    burst.Gives("OpenBelow", directory->OpenBelowAsync("f", {.create = Create::kMust}), [=, &burst, &session](Handle& file) {
      burst.After("Batch::Remove", Batch().Remove(*burst.Keep(file)).CommitAsync(session), [&burst, directory] {
        burst.Gives("Handle::List", directory->ListAsync(), [&burst, directory](const std::vector<Entry>& entries) {
          directory->Poison();
          burst.Fails("a poisoned handle", directory->RemoveAsync(), "poisoned");
          return entries.empty();
        });
      });
      return true;
    });
    return true;
  });
}

// As the blocking Read of a session or a handle.
template <class Reader, class... Path>
Pending<File> ReadAsIfBlocking(Reader& reader, const Path&... path) {
  const std::optional<absl::StatusOr<File>> peeked = PeekFile(reader, path...);
  if (!peeked.has_value()) return reader.ReadAsync(path...);
  const Pending<File>::Promise promise;
  promise.Set(*peeked);
  return Pending<File>(promise);
}

// Every fourth step begins a write. The reads in between fill the cache, get its lease, and hit it.
void ReadOwnWrites(Burst& burst, Session& session, const std::shared_ptr<Handle>& file, const std::string& path, int step) {
  const int round = step / 4;
  if (round == 4) return;
  const std::string contents = absl::StrCat(round);
  if (step % 4 == 0) burst.Succeeds("Write", round == 3 ? session.WriteAsync(path, contents) : file->WriteAsync(contents));
  burst.Gives("a blocking Read", step <= 4 ? ReadAsIfBlocking(*file) : ReadAsIfBlocking(session, path),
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
    if (session_ != nullptr) ExpectTimely("GetStat", session_->GetStatAsync("/ls/local/f"));
    if (session_ != nullptr && host_.Random() % 4 == 0) RemoveJobInVain();
    if (session_ == nullptr || std::exchange(busy_, true)) return;
    const std::string top = absl::StrCat("/ls/local/calls/", what % 1'000'000'000);
    burst_ = std::make_shared<Burst>([this, top, session = session_](const std::optional<std::string>& wrong) {
      // The end of a session fails its calls before it shows.
      host_.After(absl::ZeroDuration(), [=, this] {
        const bool known = wrong.has_value() && session->state() != SessionState::kEnded;
        known ? Expect(world_, "library.order", wrong->empty(), "in " + top + ", " + *wrong)
              : world_.reporter->NotJudged("library.order", "the outcome of a call is unknown");
        burst_ = nullptr;
        RemoveTreeAsync(*session, top).Then([this](const auto&) { busy_ = false; });
      });
    });
    constexpr std::array kBursts = {PipelineWrites, PipelineRecipes,  UseHandles,           GiveUpWaits,
                                    UseSequencer,   UseSubscriptions, RemoveThroughHandles, UseCache};
    kBursts.at(what % kBursts.size())(*burst_, *session_, top);
    burst_->Close();
  }

 private:
  // The removal revokes the lock, and waits until the holder knows. Meanwhile the write overtakes it, and makes its guard false.
  void RemoveJobInVain() {
    Handle::OpenAsync(*session_, kJob).Then([session = session_](absl::StatusOr<Handle> job) {
      if (!job.ok()) return;
      Batch().IfUnchanged(*job, job->generation()).Remove(*job).CommitAsync(*session).Then([job](const auto&) {});
      session->WriteAsync(kJob, "");
    });
  }

  std::string Duty() const override { return Await("library.order", !busy_, "a call has not ended"); }

  bool busy_ = false;
  std::shared_ptr<Burst> burst_;
};

class Traveller : public SimulatedProcess {
 public:
  explicit Traveller(const Setting& setting) : world_(setting.world) {}

  void Asked(uint64_t what) override {
    const std::string cell = CellName(what % 3 == 0 ? 0 : 1);
    const std::string path = "/ls/" + (what % 3 == 2 ? "local" : cell) + "/name";
    Expect(world_, "name.right_cell", *cells_.KeeperFor(path) == *cells_.KeeperFor("/ls/" + cell), cell + " has two sessions");
    cells_.SessionForAsync(path).Then([this, path, cell, writes = what / 3 % 2 == 0](const auto& session) {
      if (!session.ok()) return;
      if (writes) (*session)->WriteAsync(path, cell);
      (*session)->ReadAsync(path).Then([this, path, cell](const absl::StatusOr<File>& file) {
        const bool right = file.ok() ? file->contents == cell : Explain(file.status()).word != "wrong_cell";
        Expect(world_, "name.right_cell", right, path + " does not reach " + cell);
      });
    });
  }

 private:
  const sim::ProgramWorld& world_;
  Cells cells_ = *Cells::Parse("cell1 endpoints=cell1:1\ncell2 endpoints=cell2:1", {.cache = true, .cell = "cell2"});
};

}  // namespace

std::unique_ptr<SimulatedProcess> StartCaller(const Setting& setting) { return std::make_unique<Caller>(setting); }

std::unique_ptr<SimulatedProcess> StartTraveller(const Setting& setting) { return std::make_unique<Traveller>(setting); }

}  // namespace bramah::programs
