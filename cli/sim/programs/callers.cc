#include "cli/sim/programs/callers.h"

#include <array>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/cells.h"
#include "bramah/explanation.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"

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
  // After the last call that is not added by another.
  void Close() {
    if (--open_ == 0) done_(unknown_ ? std::nullopt : std::optional(wrong_));
  }

 private:
  template <class T, class Right>
  void Ends(const char* what, Pending<T> call, Right right) {
    ++open_;
    call.Then([self = shared_from_this(), what, right](auto&& result) mutable {
      const absl::Status status = StatusIn(result);
      const std::string word = Explain(status).word;
      self->unknown_ = self->unknown_ || word == "timed_out" || word == "unsupported" || absl::IsUnavailable(status);
      if (!right(result) && self->wrong_.empty())
        self->wrong_ = absl::StrCat(what, " has a wrong result: ", status.ok() ? "OK" : status.message());
      self->Close();
    });
  }

  const std::function<void(std::optional<std::string>)> done_;
  int open_ = 1;
  bool unknown_ = false;
  std::string wrong_;
};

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
  const LockOptions patient{.timeout = absl::InfiniteDuration(), .parents = true};
  burst.Gives("Lead", LeadAsync(session, path, "me", patient), [=, &burst, &session](Lock& lock) {
    const auto held = std::make_shared<Lock>(std::move(lock));
    const Pending<Lock> waiting = session.AcquireAsync(path, patient);
    burst.Fails("a cancelled Acquire", waiting, "cancelled");
    burst.Gives("Open", Handle::OpenAsync(session, path), [=, &burst, &session](Handle& handle) {
      burst.Fails("the Acquire of a dropped handle", handle.AcquireAsync(patient), "cancelled");
      burst.Gives("ListLocks", session.ListLocksAsync(top), [held, waiting](const std::vector<LockInfo>& locks) {
        waiting.Cancel();
        return locks.size() == 1 && locks[0].holder_count == 1;
      });
      return true;
    });
    return true;
  });
}

class Caller : public Program {
 public:
  using Program::Program;

  void Asked(uint64_t what) override {
    if (session_ == nullptr || std::exchange(busy_, true)) return;
    const std::string top = absl::StrCat("/ls/local/calls/", what % 1'000'000'000);
    const auto burst = std::make_shared<Burst>([this, top, session = session_](const std::optional<std::string>& wrong) {
      // The end of a session fails its calls before it shows.
      host_.After(absl::ZeroDuration(), [=, this] {
        const bool known = wrong.has_value() && session->state() != SessionState::kEnded;
        known ? Expect(world_, "library.order", wrong->empty(), "in " + top + ", " + *wrong)
              : world_.reporter->NotJudged("library.order");
        RemoveTreeAsync(*session, top).Then([this](const auto&) { busy_ = false; });
      });
    });
    constexpr std::array kBursts = {PipelineWrites, PipelineRecipes, UseHandles, GiveUpWaits};
    kBursts.at(what % kBursts.size())(*burst, *session_, top);
    burst->Close();
  }

  std::string Owes() const override { return Await("library.order", !busy_, "a call has not ended"); }

 private:
  bool busy_ = false;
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
