// Followers of a directory: what they report, and how many bytes that takes.
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "bramah/tree_cache.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

class FollowersTest : public testing::Test {
 protected:
  void Put(const std::string& name) {
    ASSERT_TRUE(wired_.Await(writer_.WriteAsync("/ls/local/d/" + name, "x", {.parents = true})).ok());
  }
  void Remove(const std::string& name) { ASSERT_TRUE(wired_.Await(writer_.RemoveAsync("/ls/local/d/" + name)).ok()); }
  // Creates empty files whose names begin with `prefix`.
  void Fill(const std::string& prefix, int batches) {
    ASSERT_TRUE(wired_.Await(MakeDirectoriesAsync(writer_, "/ls/local/d")).ok());
    for (int i = 0; i < batches; ++i) {
      Batch batch;
      for (int j = 0; j < 64; ++j) batch.Create(absl::StrCat("/ls/local/d/", prefix, i, "-", j));
      ASSERT_TRUE(wired_.Await(batch.CommitAsync(writer_)).ok());
    }
  }
  // Adds each report to `reports_`, as in "+added ~changed -removed".
  Subscription FollowChanges(Session& session) {
    return session.FollowChanges("/ls/local/d", [this](const absl::StatusOr<DirectoryChanges>& changes) {
      std::string& report = reports_.emplace_back();
      for (const Entry& entry : changes.value().added) report += "+" + entry.name;
      for (const Entry& entry : changes->changed) report += "~" + entry.name;
      for (const std::string& name : changes->removed) report += "-" + name;
    });
  }
  std::vector<std::string> Reports() {
    wired_.Settle();
    return std::exchange(reports_, {});
  }

  WiredLibrary wired_;
  Session writer_ = wired_.Open("writer");
  Session reader_ = wired_.Open("reader");
  std::vector<std::string> reports_;
};

TEST_F(FollowersTest, ChangesAreReportedFromBeforeTheDirectoryExistsUntilItIsGone) {
  const Subscription changes = FollowChanges(reader_);
  EXPECT_THAT(Reports(), testing::ElementsAre(""));
  wired_.loop().Cut("reader", true);
  for (const char* const name : {"a", "b", "c"}) Put(name);
  wired_.loop().Cut("reader", false);
  EXPECT_THAT(Reports(), testing::ElementsAre("+a+b+c"));
  wired_.loop().Cut("reader", true);
  for (const char* const name : {"a", "new", "brief"}) Put(name);
  for (const char* const name : {"b", "c", "brief"}) Remove(name);
  Put("c");
  wired_.loop().Cut("reader", false);
  EXPECT_THAT(Reports(), testing::ElementsAre("+new~a~c-b"));
  wired_.loop().Cut("reader", true);
  ASSERT_TRUE(wired_.Await(RemoveTreeAsync(writer_, "/ls/local/d")).ok());
  wired_.loop().Cut("reader", false);
  EXPECT_THAT(Reports(), testing::ElementsAre("-a-c-new"));
}

TEST_F(FollowersTest, ADirectoryThatReplacesAnotherIsListedWhole) {
  Put("old");
  const Subscription changes = FollowChanges(reader_);
  Reports();
  wired_.loop().Cut("reader", true);
  ASSERT_TRUE(wired_.Await(RemoveTreeAsync(writer_, "/ls/local/d")).ok());
  Put("new");
  wired_.loop().Cut("reader", false);
  EXPECT_THAT(Reports(), testing::ElementsAre("+new-old"));
}

TEST_F(FollowersTest, AMasterThatHasForgottenTheChangesListsAllAndOnlyTheChangesAreReported) {
  for (const char* const name : {"a", "b", "c"}) Put(name);
  const Subscription changes = FollowChanges(reader_);
  Reports();
  wired_.loop().Cut("reader", true);
  Put("a");
  Remove("b");
  for (int i = 0; i < 8'200; ++i) ASSERT_TRUE(wired_.Await(writer_.WriteAsync(absl::StrCat("/ls/local/", i % 2), "")).ok());
  wired_.loop().Cut("reader", false);
  EXPECT_THAT(Reports(), testing::ElementsAre("~a-b"));
}

TEST_F(FollowersTest, ASlowCallbackGetsTheNetEffectOfWhatItMissed) {
  std::vector<std::function<void()>> queued;
  bool holds_back = false;
  Options options;
  options.executor = [&](std::function<void()> work) { holds_back ? queued.push_back(std::move(work)) : work(); };
  Session slow = wired_.Open("slow", options);
  for (const char* const name : {"a", "b"}) Put(name);
  const Subscription changes = FollowChanges(slow);
  Reports();
  holds_back = true;
  for (const char* const name : {"brief", "a", "b", "new"}) {
    Put(name);
    wired_.Settle();
  }
  for (const char* const name : {"brief", "b"}) Remove(name);
  EXPECT_THAT(Reports(), testing::IsEmpty());
  holds_back = false;
  for (const std::function<void()>& work : queued) work();
  EXPECT_THAT(Reports(), testing::ElementsAre("+new~a-b"));
}

TEST_F(FollowersTest, OneChangeInALargeDirectoryTakesFewBytes) {
  Fill("f", 32);
  size_t listed = 0;
  const Subscription listing =
      reader_.FollowDirectory("/ls/local/d", [&listed](const auto& now) { listed = now.value().size(); });
  const Subscription changes = FollowChanges(reader_);
  const TreeCache tree(reader_, "/ls/local/d");
  Reports();
  const uint64_t before = wired_.loop().cell().bytes_to_clients();
  Put("new");
  EXPECT_THAT(Reports(), testing::ElementsAre("+new"));
  EXPECT_EQ(listed, 2'049U);
  EXPECT_EQ(tree.Find("new").value().contents, "x");
  EXPECT_LT(wired_.loop().cell().bytes_to_clients() - before, 1'000U);
}

// The first and the last child are written together, so they have the same generation at every moment.
TEST_F(FollowersTest, AListingOfSeveralPagesIsOfOneMomentAlthoughTheDirectoryNeverRests) {
  Fill(std::string(240, 'm'), 70);
  const Batch both = Batch().Write("/ls/local/d/a", "").Write("/ls/local/d/z", "");
  ASSERT_TRUE(wired_.Await(both.CommitAsync(writer_)).ok());
  int listings = 0;
  const Subscription listing = reader_.FollowDirectory("/ls/local/d", [&listings](const auto& now) {
    ++listings;
    EXPECT_EQ(now.value().size(), 2U + 70 * 64);
    EXPECT_EQ(now->front().generation, now->back().generation);
  });
  // Between two writes, the reader gets one response at most.
  for (int i = 0; i < 60; ++i) {
    const uint64_t before = wired_.loop().cell().bytes_to_clients();
    wired_.loop().RunUntil([&] { return wired_.loop().cell().bytes_to_clients() > before; }, kMillisecond);
    wired_.loop().Cut("reader", true);
    ASSERT_TRUE(wired_.Await(both.CommitAsync(writer_)).ok());
    wired_.loop().Cut("reader", false);
  }
  EXPECT_GT(listings, 0);
}

}  // namespace
}  // namespace bramah
