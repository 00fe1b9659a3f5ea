// The round trips, log entries and bytes of the library's calls. The table in docs/speed.md has to state exactly these.
#include <cstdint>
#include <fstream>
#include <memory>
#include <sstream>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "bramah/tree_cache.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

// A new cell with a file, a counter, and a directory of 100 files. Each row of the table prepares what it needs, and then
// measures one call.
class CostScene {
 public:
  static constexpr char kFile[] = "/ls/local/file";
  static constexpr char kCounter[] = "/ls/local/counter";
  static constexpr char kDirectory[] = "/ls/local/directory";
  static constexpr char kLock[] = "/ls/local/lock";

  static std::string Child(int number) { return absl::StrCat(kDirectory, "/", 100 + number); }
  static std::string Value() { return std::string(100, 'v'); }

  CostScene() {
    Must(other.WriteAsync(kFile, Value()));
    Must(other.AddAsync(kCounter, 1));
    for (int number = 0; number < 100; ++number) Must(other.WriteAsync(Child(number), Value(), {.parents = true}));
  }

  template <class T>
  T Must(Pending<T> call) {
    auto result = wired.Await(std::move(call));
    EXPECT_TRUE(result.ok()) << StatusIn(result);
    if constexpr (!std::is_void_v<T>) return std::move(result).value();
  }
  Handle Open(const std::string& path, const OpenOptions& options = {}) {
    return Must(Handle::OpenAsync(session, path, options));
  }

  // Measures the call that `start` makes. Its result lives until the counts are taken.
  template <class Start>
  void Call(const Start& start) {
    Begin();
    const auto result = wired.Await(start());
    EXPECT_TRUE(result.ok()) << StatusIn(result);
    End();
  }
  // Measures from `start` until the next call of a callback that Tell has made.
  template <class Start>
  void UntilTold(const Start& start) {
    Begin();
    told_ = false;
    const auto kept = start();
    wired.loop().RunUntil([this] { return told_; }, kSecond);
    EXPECT_TRUE(told_);
    End();
  }
  auto Tell() {
    return [this](const auto&...) { told_ = true; };
  }
  const std::string& counts() const { return counts_; }

  WiredLibrary wired;
  Session session = wired.Open("ann");
  Session other = wired.Open("bob");

 private:
  // Lets all messages arrive, in too short a time for any timer.
  void Quieten() { wired.Pass(absl::Microseconds(100)); }
  void Begin() {
    Quieten();
    hops_ = wired.loop().cell().hops();
    entries_ = wired.loop().cell().entries();
    bytes_ = wired.loop().cell().bytes();
  }
  // Entries and bytes include what the library sends after the result.
  void End() {
    const uint64_t round_trips = (wired.loop().cell().hops() - hops_ + 1) / 2;
    Quieten();
    const uint64_t entries = wired.loop().cell().entries() - entries_;
    counts_ = absl::StrCat(round_trips, " | ", entries, " | ", wired.loop().cell().bytes() - bytes_);
  }

  bool told_ = false;
  uint64_t hops_ = 0;
  uint64_t entries_ = 0;
  uint64_t bytes_ = 0;
  std::string counts_;
};

struct CostRow {
  const char* call;
  void (*measure)(CostScene&);
};

std::vector<CostRow> SessionRows() {
  return {
      {"`Session::Open`, after the handshake",
       [](CostScene& s) { s.Call([] { return Session::OpenAsync(WiredLibrary::OptionsOf("eve")); }); }},
      {"`Close`", [](CostScene& s) { s.Call([&] { return s.session.CloseAsync(); }); }},
      {"`Read`", [](CostScene& s) { s.Call([&] { return s.session.ReadAsync(s.kFile); }); }},
      {"`Read`, stale", [](CostScene& s) { s.Call([&] { return s.session.ReadAsync(s.kFile, {.stale = true}); }); }},
      {"`Read`, from the cache",
       [](CostScene& s) {
         Session caching = s.wired.Open("eve", {.cache = true});
         s.Must(caching.ReadAsync(s.kFile));
         s.Call([&] { return caching.ReadAsync(s.kFile); });
       }},
      {"`GetStat`", [](CostScene& s) { s.Call([&] { return s.session.GetStatAsync(s.kFile); }); }},
      {"`List`", [](CostScene& s) { s.Call([&] { return s.session.ListAsync(s.kDirectory); }); }},
      {"`Write`", [](CostScene& s) { s.Call([&] { return s.session.WriteAsync(s.kFile, s.Value()); }); }},
      {"`Write` of a file that another session has cached",
       [](CostScene& s) {
         Session caching = s.wired.Open("eve", {.cache = true});
         s.Must(caching.ReadAsync(s.kFile));
         s.Call([&] { return s.session.WriteAsync(s.kFile, s.Value()); });
       }},
      {"`Write` with three missing parents",
       [](CostScene& s) { s.Call([&] { return s.session.WriteAsync("/ls/local/a/b/c/d", s.Value(), {.parents = true}); }); }},
      {"`Write` with a sequencer",
       [](CostScene& s) {
         Lock lock = s.Must(s.other.AcquireAsync(s.kLock));
         const std::string sequencer = s.Must(lock.SequencerAsync());
         s.Call([&] { return s.session.WriteAsync(s.kFile, s.Value(), {.sequencer = sequencer}); });
       }},
      {"`Add`", [](CostScene& s) { s.Call([&] { return s.session.AddAsync(s.kCounter, 1); }); }},
      {"`Remove`", [](CostScene& s) { s.Call([&] { return s.session.RemoveAsync(s.kFile); }); }},
      {"`RemoveIf`", [](CostScene& s) { s.Call([&] { return s.session.RemoveIfAsync(s.kFile, 1); }); }},
  };
}

std::vector<CostRow> LockRows() {
  return {
      {"`Acquire` of a free lock", [](CostScene& s) { s.Call([&] { return s.session.AcquireAsync(s.kLock); }); }},
      {"`Release`",
       [](CostScene& s) {
         Lock lock = s.Must(s.session.AcquireAsync(s.kLock));
         s.Call([&] { return lock.ReleaseAsync(); });
       }},
      {"`Release`, until the next waiter holds the lock",
       [](CostScene& s) {
         Lock lock = s.Must(s.other.AcquireAsync(s.kLock));
         Pending<Lock> waiting = s.session.AcquireAsync(s.kLock);
         s.Call([&] {
           lock.ReleaseAsync();
           return waiting;
         });
       }},
      {"`Lock::Sequencer`",
       [](CostScene& s) {
         Lock lock = s.Must(s.session.AcquireAsync(s.kLock));
         s.Call([&] { return lock.SequencerAsync(); });
       }},
      {"`Lock::Write`",
       [](CostScene& s) {
         Lock lock = s.Must(s.session.AcquireAsync(s.kLock));
         s.Call([&] { return lock.WriteAsync(s.Value()); });
       }},
      {"`Check`",
       [](CostScene& s) {
         Lock lock = s.Must(s.other.AcquireAsync(s.kLock));
         const std::string sequencer = s.Must(lock.SequencerAsync());
         s.Call([&] { return s.session.CheckAsync(sequencer); });
       }},
      {"`ListLocks` with one lock",
       [](CostScene& s) {
         const Lock lock = s.Must(s.other.AcquireAsync(s.kLock));
         s.Call([&] { return s.session.ListLocksAsync("/ls/local"); });
       }},
  };
}

// Measures `call` on a handle of the node at `path`.
template <class Call>
void ThroughHandle(CostScene& scene, const std::string& path, const Call& call) {
  Handle handle = scene.Open(path, {.change_acl = true});
  scene.Call([&] { return call(handle); });
}

std::vector<CostRow> HandleRows() {
  return {
      {"`Handle::Open`", [](CostScene& s) { s.Call([&] { return Handle::OpenAsync(s.session, s.kFile); }); }},
      {"`Handle::OpenBelow`",
       [](CostScene& s) { ThroughHandle(s, s.kDirectory, [](Handle& h) { return h.OpenBelowAsync("100"); }); }},
      {"`Handle::Read`", [](CostScene& s) { ThroughHandle(s, s.kFile, [](Handle& h) { return h.ReadAsync(); }); }},
      {"`Handle::GetStat`", [](CostScene& s) { ThroughHandle(s, s.kFile, [](Handle& h) { return h.GetStatAsync(); }); }},
      {"`Handle::List`", [](CostScene& s) { ThroughHandle(s, s.kDirectory, [](Handle& h) { return h.ListAsync(); }); }},
      {"`Handle::Write`", [](CostScene& s) { ThroughHandle(s, s.kFile, [&](Handle& h) { return h.WriteAsync(s.Value()); }); }},
      {"`Handle::Add`", [](CostScene& s) { ThroughHandle(s, s.kCounter, [](Handle& h) { return h.AddAsync(1); }); }},
      {"`Handle::SetAcl`",
       [](CostScene& s) { ThroughHandle(s, s.kFile, [](Handle& h) { return h.SetAclAsync({.write = "nobody"}); }); }},
      {"`Handle::Remove`", [](CostScene& s) { ThroughHandle(s, s.kFile, [](Handle& h) { return h.RemoveAsync(); }); }},
      {"`Handle::Acquire` of a free lock",
       [](CostScene& s) { ThroughHandle(s, s.kFile, [](Handle& h) { return h.AcquireAsync(); }); }},
      {"`Handle::GuardBy`",
       [](CostScene& s) {
         Lock lock = s.Must(s.other.AcquireAsync(s.kLock));
         const std::string sequencer = s.Must(lock.SequencerAsync());
         ThroughHandle(s, s.kFile, [&](Handle& h) { return h.GuardByAsync(sequencer); });
       }},
  };
}

// Measures a batch to which `add` has added something for each of ten files.
template <class Add>
void CommitForTen(CostScene& scene, const Add& add) {
  Batch batch;
  for (int number = 0; number < 10; ++number) add(batch, CostScene::Child(number));
  scene.Call([&] { return batch.CommitAsync(scene.session); });
}

std::vector<CostRow> BatchRows() {
  return {
      {"`Commit` of ten writes",
       [](CostScene& s) { CommitForTen(s, [&](Batch& batch, const std::string& path) { batch.Write(path, s.Value()); }); }},
      {"`Commit` of ten creations",
       [](CostScene& s) {
         CommitForTen(s, [&](Batch& batch, const std::string& path) { batch.Create(path + "n", s.Value()); });
       }},
      {"`Commit` of ten writes, each with `IfUnchanged` by path",
       [](CostScene& s) {
         CommitForTen(s, [&](Batch& batch, const std::string& path) { batch.IfUnchanged(path, 1).Write(path, s.Value()); });
       }},
      {"`Commit` of one write with `IfHeld` of the session's lock",
       [](CostScene& s) {
         const Lock lock = s.Must(s.session.AcquireAsync(s.kLock));
         s.Call([&] { return Batch().IfHeld(lock).Write(s.kFile, s.Value()).CommitAsync(s.session); });
       }},
  };
}

std::vector<CostRow> RecipeRows() {
  return {
      {"`Lead` without a rival", [](CostScene& s) { s.Call([&] { return LeadAsync(s.session, s.kLock, "host:80"); }); }},
      {"`Join`", [](CostScene& s) { s.Call([&] { return JoinAsync(s.session, s.kDirectory, "ann"); }); }},
      {"`MakeDirectories` that exist",
       [](CostScene& s) { s.Call([&] { return MakeDirectoriesAsync(s.session, s.kDirectory); }); }},
      {"`MakeDirectories`, three missing",
       [](CostScene& s) { s.Call([&] { return MakeDirectoriesAsync(s.session, "/ls/local/a/b/c"); }); }},
      {"`RemoveTree`", [](CostScene& s) { s.Call([&] { return RemoveTreeAsync(s.session, s.kDirectory); }); }},
      {"`RemoveTreeIfHeld`",
       [](CostScene& s) {
         Lock lock = s.Must(s.other.AcquireAsync(s.kLock));
         const std::string sequencer = s.Must(lock.SequencerAsync());
         s.Call([&] { return RemoveTreeIfHeldAsync(s.session, s.kDirectory, sequencer); });
       }},
      {"`SetTreeAcl`",
       [](CostScene& s) { s.Call([&] { return SetTreeAclAsync(s.session, s.kDirectory, {.write = "nobody"}); }); }},
  };
}

// Measures from a write of `path` by another session until the subscription reports it.
void UntilWriteIsTold(CostScene& scene, const Subscription& /*kept*/, const std::string& path) {
  scene.UntilTold([&] { return scene.other.WriteAsync(path, CostScene::Value()); });
}

std::vector<CostRow> FollowerRows() {
  return {
      {"`Follow`, until the first callback",
       [](CostScene& s) { s.UntilTold([&] { return s.session.Follow(s.kFile, s.Tell()); }); }},
      {"`FollowDirectory`, likewise",
       [](CostScene& s) { s.UntilTold([&] { return s.session.FollowDirectory(s.kDirectory, s.Tell()); }); }},
      {"`FollowChanges`, likewise",
       [](CostScene& s) { s.UntilTold([&] { return s.session.FollowChanges(s.kDirectory, s.Tell()); }); }},
      {"`FollowLeader`, likewise",
       [](CostScene& s) {
         const Lock lock = s.Must(LeadAsync(s.other, s.kLock, "host:80"));
         s.UntilTold([&] { return s.session.FollowLeader(s.kLock, s.Tell()); });
       }},
      {"`TreeCache`, until it is loaded",
       [](CostScene& s) {
         s.UntilTold([&] { return std::make_unique<TreeCache>(s.session, s.kDirectory, nullptr, s.Tell()); });
       }},
      {"`Write`, until `Follow` reports it",
       [](CostScene& s) { UntilWriteIsTold(s, s.session.Follow(s.kFile, s.Tell()), s.kFile); }},
      {"`Write`, until `FollowChanges` reports it",
       [](CostScene& s) { UntilWriteIsTold(s, s.session.FollowChanges(s.kDirectory, s.Tell()), s.Child(0)); }},
      {"`Write`, until a `TreeCache` has it",
       [](CostScene& s) {
         const TreeCache cache(s.session, s.kDirectory, s.Tell());
         s.UntilTold([&] { return s.other.WriteAsync(s.Child(0), s.Value()); });
       }},
  };
}

TEST(CallCosts, AreThoseThatTheManualStates) {
  std::string table = "| call | round trips | log entries | bytes |\n| --- | --- | --- | --- |\n";
  for (const auto rows : {SessionRows, LockRows, HandleRows, BatchRows, RecipeRows, FollowerRows}) {
    for (const CostRow& row : rows()) {
      SCOPED_TRACE(row.call);
      CostScene scene;
      row.measure(scene);
      absl::StrAppend(&table, "| ", row.call, " | ", scene.counts(), " |\n");
    }
  }
  std::ostringstream manual;
  manual << std::ifstream("docs/speed.md").rdbuf();
  EXPECT_TRUE(manual.str().contains(table + "\n")) << "if these counts are as intended, put them into docs/speed.md:\n" << table;
}

}  // namespace
}  // namespace bramah
