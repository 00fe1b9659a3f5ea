// Calls on many nodes: their results, and the round trips and log entries that they take.
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/explanation.h"
#include "bramah/handle.h"
#include "bramah/internal/client/recipes/tree_listing.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

class BulkTest : public testing::Test {
 protected:
  void Put(const std::string& path) {
    ASSERT_TRUE(wired_.Await(ann_.WriteAsync("/ls/local" + path, "", {.parents = true})).ok()) << path;
  }
  // Creates the files d0/f0, d0/f1 and so on below /t.
  void Fill(int directories, int files) {
    for (int i = 0; i < directories * files; ++i) Put(absl::StrCat("/t/d", i / files, "/f", i % files));
  }
  void SetAcl(const std::string& path, const Acl& acl) {
    Handle handle = wired_.Await(Handle::OpenAsync(ann_, "/ls/local" + path, {.change_acl = true})).value();
    ASSERT_TRUE(wired_.Await(handle.SetAclAsync(acl)).ok());
  }
  std::vector<std::string> NamesBelow(const std::string& path) {
    std::vector<std::string> names;
    for (const Entry& node : wired_.Await(ListTree(ann_, "/ls/local" + path)).value()) names.push_back(node.name);
    return names;
  }
  // Returns the number of log entries from now until the result of `call`, which must succeed.
  template <class Call>
  uint64_t EntriesOf(const Call& call) {
    wired_.Settle();
    const uint64_t before = wired_.position();
    const absl::Status status = StatusIn(wired_.Await(call()));
    EXPECT_TRUE(status.ok()) << status;
    wired_.Settle();
    return wired_.position() - before;
  }
  size_t CountNodes() { return wired_.cell().View().nodes.size(); }

  WiredLibrary wired_;
  Session ann_ = wired_.Open("ann");
  Session bob_ = wired_.Open("bob");
};

TEST_F(BulkTest, ATreeIsListedWithEachDirectoryDirectlyBeforeItsNodes) {
  for (const char* const path : {"/t/a.b", "/t/a/c/d", "/t/a/b", "/t/é", "/t/b"}) Put(path);
  EXPECT_THAT(NamesBelow("/t"), testing::ElementsAre("a", "a/b", "a/c", "a/c/d", "a.b", "b", "é"));
  EXPECT_THAT(NamesBelow(""), testing::Contains("t/a/c/d"));
  EXPECT_EQ(Explain(wired_.Await(ListTree(ann_, "/ls/local/none")).status()).word, "not_found");
}

TEST_F(BulkTest, ATreeIsRemovedWithOneEntryFor64NodesOfALevel) {
  Fill(130, 10);
  const size_t nodes = CountNodes();
  EXPECT_EQ(EntriesOf([this] { return RemoveTreeAsync(ann_, "/ls/local/t"); }), 21U + 3 + 1);
  EXPECT_EQ(nodes - CountNodes(), 1'431U);
}

TEST_F(BulkTest, ABatchOfTheLongestPathsIsRemoved) {
  std::string directory = "/t";
  while (directory.size() < 3'800) directory += "/" + std::string(250, 'd');
  directory += "/" + std::string(4'096 - 4 - directory.size() - 1, 'e').substr(0, 255);
  for (int i = 100; i < 164; ++i) Put(absl::StrCat(directory, "/", i));
  EXPECT_TRUE(wired_.Await(RemoveTreeAsync(ann_, "/ls/local/t")).ok());
  EXPECT_FALSE(wired_.cell().Exists("/t"));
}

TEST_F(BulkTest, TwoRemovalsOfOneTreeBothSucceedAndCountEachNodeOnce) {
  Fill(3, 100);
  const Pending<uint64_t> ann = RemoveTreeAsync(ann_, "/ls/local/t");
  wired_.loop().RunUntil([this] { return !wired_.cell().Exists("/t/d2/f99"); }, kSecond);
  wired_.loop().Cut("ann", true);
  const uint64_t by_bob = wired_.Await(RemoveTreeAsync(bob_, "/ls/local/t/d1")).value();
  wired_.loop().Cut("ann", false);
  EXPECT_GT(by_bob, 1U);
  EXPECT_EQ(wired_.Await(ann).value() + by_bob, 304U);
  EXPECT_FALSE(wired_.cell().Exists("/t"));
}

TEST_F(BulkTest, AFailedRemovalNamesItsNodeAndCountsWhatItRemoved) {
  Fill(2, 100);
  SetAcl("/t/d0/f50", {.write = "nobody"});
  const size_t nodes = CountNodes();
  const absl::Status failed = wired_.Await(RemoveTreeAsync(ann_, "/ls/local/t")).status();
  EXPECT_EQ(failed.code(), absl::StatusCode::kPermissionDenied);
  EXPECT_EQ(Explain(failed).word, "permission_denied");
  EXPECT_THAT(Explain(failed).cause, testing::StartsWith("/ls/local/t/d0/f50 "));
  EXPECT_THAT(Explain(failed).cause, testing::EndsWith(absl::StrCat("(at least ", nodes - CountNodes(), " nodes were removed)")));
}

TEST_F(BulkTest, ARemovalThatGetsNoResponseNamesANode) {
  Fill(2, 100);
  const Pending<uint64_t> removal = RemoveTreeAsync(ann_, "/ls/local/t");
  wired_.loop().RunUntil([this] { return !wired_.cell().Exists("/t/d1/f99"); }, kSecond);
  wired_.loop().Cut("ann", true);
  wired_.Pass(absl::Minutes(1));
  EXPECT_THAT(Explain(wired_.Await(removal).status()).cause, testing::StartsWith("the removal of /ls/local/t/d"));
}

TEST_F(BulkTest, ARemovalKeepsANodeThatWasCreatedAfterItsListing) {
  Fill(2, 100);
  const Pending<uint64_t> removal = RemoveTreeAsync(ann_, "/ls/local/t");
  wired_.loop().RunUntil([this] { return !wired_.cell().Exists("/t/d1/f99"); }, kSecond);
  wired_.loop().Cut("ann", true);
  ASSERT_TRUE(wired_.Await(bob_.WriteAsync("/ls/local/t/d1/new", "")).ok());
  wired_.loop().Cut("ann", false);
  const Explanation failed = Explain(wired_.Await(removal).status());
  EXPECT_THAT(failed.cause, testing::StartsWith("/ls/local/t/d1 "));
  EXPECT_THAT(failed.remedy, testing::EndsWith("remove the tree again"));
  EXPECT_TRUE(wired_.cell().Exists("/t/d1/new"));
}

TEST_F(BulkTest, NothingIsRemovedOfTheRootOrOfATreeThatCannotBeListed) {
  Fill(3, 2);
  const size_t nodes = CountNodes();
  EXPECT_EQ(Explain(wired_.Await(RemoveTreeAsync(ann_, "/ls/local")).status()).word, "root_is_permanent");
  SetAcl("/t/d1", {.read = "nobody"});
  EXPECT_THAT(Explain(wired_.Await(RemoveTreeAsync(ann_, "/ls/local/t")).status()).cause, testing::StartsWith("/ls/local/t/d1 "));
  EXPECT_EQ(CountNodes(), nodes);
}

TEST_F(BulkTest, ACancelledRemovalSendsNoMoreRequests) {
  Fill(2, 100);
  const Pending<uint64_t> removal = RemoveTreeAsync(ann_, "/ls/local/t");
  wired_.loop().RunUntil([this] { return !wired_.cell().Exists("/t/d1/f99"); }, kSecond);
  removal.Cancel();
  wired_.Settle();
  EXPECT_EQ(wired_.Await(removal).status().code(), absl::StatusCode::kCancelled);
  EXPECT_TRUE(wired_.cell().Exists("/t/d0") && wired_.cell().Exists("/t/d1"));
}

// The write is tried before and after the directories. A search through 12 levels fails at most five times.
TEST_F(BulkTest, ParentsTakeOneEntryEachAndAFewForTheSearch) {
  for (int existing = 0; existing <= 12; ++existing) {
    std::string path = absl::StrCat("/p", existing);
    for (int level = 1; level <= 12; ++level) {
      if (level == existing) Put(path + "/file");
      path += "/p";
    }
    const uint64_t missing = 12 - existing;
    const uint64_t entries = EntriesOf([&] { return ann_.WriteAsync("/ls/local" + path, "", {.parents = true}); });
    EXPECT_LE(entries, missing == 0 ? 1 : missing == 1 ? 3 : missing + 2 + 5) << existing;
  }
}

TEST_F(BulkTest, ExistingParentsNeedNoRight) {
  Put("/a/b/c/d/e/file");
  for (const char* const path : {"/a", "/a/b", "/a/b/c", "/a/b/c/d"}) SetAcl(path, {.read = "nobody", .write = "nobody"});
  Put("/a/b/c/d/e/f/g/file");
}

TEST_F(BulkTest, TwoSessionsCreateTheSameParentsAtOnce) {
  const Pending<uint64_t> ann = ann_.WriteAsync("/ls/local/a/b/c/d/e/f/g/ann", "", {.parents = true});
  EXPECT_TRUE(wired_.Await(bob_.WriteAsync("/ls/local/a/b/c/d/e/f/g/bob", "", {.parents = true})).ok());
  EXPECT_TRUE(wired_.Await(ann).ok());
}

}  // namespace
}  // namespace bramah
