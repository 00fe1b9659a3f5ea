// Restrictions through the library: of a tree, and of handles that are open.
#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/explanation.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

class LibraryRightsTest : public testing::Test {
 protected:
  static constexpr char kTop[] = "/ls/local/top";
  static constexpr char kDeep[] = "/ls/local/top/d/f";

  LibraryRightsTest() {
    Put("/ls/local/acl/staff", "ann eve");
    Put("/ls/local/acl/ann", "ann");
    Put(kDeep, "secret");
  }

  void Put(const std::string& path, const std::string& contents) {
    EXPECT_TRUE(wired_.Await(ann_.WriteAsync(path, contents, {.parents = true})).ok());
  }
  void SetAcl(const std::string& path, const Acl& acl) {
    Handle node = wired_.Await(Handle::OpenAsync(ann_, path, {.write = false, .change_acl = true})).value();
    EXPECT_TRUE(wired_.Await(node.SetAclAsync(acl)).ok());
  }
  // Returns the number of changed nodes below the top, or the word of the error.
  std::string SetTree(const Acl& acl, const TreeAclOptions& options = {}) {
    const absl::StatusOr<uint64_t> changed = wired_.Await(SetTreeAclAsync(ann_, kTop, acl, options));
    return changed.ok() ? absl::StrCat(*changed) : Explain(changed.status()).word;
  }
  std::string ReadAclOf(const std::string& path) { return wired_.Await(ann_.GetStatAsync(path)).value().acl.read; }

  WiredLibrary wired_;
  Session ann_ = wired_.Open("ann");
  Session eve_ = wired_.Open("eve");
};

TEST_F(LibraryRightsTest, ARestrictionOfATreeLeavesNoNodeOpenAndKeepsOtherNamesOnRequest) {
  Put("/ls/local/top/own", "");
  SetAcl("/ls/local/top/own", {.read = "staff"});
  EXPECT_EQ(SetTree({.read = "ann"}), "shared_acl");
  EXPECT_EQ(ReadAclOf(kTop), "everyone");
  EXPECT_EQ(SetTree({.read = "ann"}, {.keep_restricted = true}), "2");
  EXPECT_TRUE(absl::IsPermissionDenied(wired_.Await(eve_.ReadAsync(kDeep)).status()));
  EXPECT_EQ(ReadAclOf("/ls/local/top/own"), "staff");
  EXPECT_EQ(SetTree({.read = "ann"}, {.keep_restricted = true}), "0");
  EXPECT_EQ(SetTree({.read = "ann"}, {.replace_shared = true, .keep_restricted = true}), "bad_option");
}

TEST_F(LibraryRightsTest, ACallerWhoCannotReadATreeRestrictsAllOfItInFewEntries) {
  for (int i = 0; i < 100; ++i) Put(absl::StrCat(kTop, "/", i), "");
  SetAcl(kTop, {.read = "nobody"});
  wired_.Settle();
  const Position before = wired_.cell().last();
  EXPECT_EQ(SetTree({.write = "ann"}), "102");
  EXPECT_EQ(wired_.cell().last().value() - before.value(), 3U);
}

TEST_F(LibraryRightsTest, OnlyForceRemovesTheLockOfAnotherSession) {
  const auto generation = [this] { return wired_.Await(ann_.GetStatAsync(kDeep)).value().generation; };
  const std::function<absl::Status(const RemoveOptions&)> removals[] = {
      [&](const RemoveOptions& options) { return wired_.Await(ann_.RemoveAsync(kDeep, options)); },
      [&](const RemoveOptions& options) { return wired_.Await(ann_.RemoveIfAsync(kDeep, generation(), options)); },
      [&](const RemoveOptions& options) { return wired_.Await(RemoveTreeAsync(ann_, kTop, options)).status(); },
      [&](const RemoveOptions& options) { return wired_.Await(Batch().Remove(kDeep, options).CommitAsync(ann_)).status(); },
  };
  for (const auto& remove : removals) {
    SCOPED_TRACE(&remove - removals);
    Put("/ls/local/top/other", "");
    const Lock lock = wired_.Await(eve_.AcquireAsync(kDeep, {.timeout = absl::InfiniteDuration(), .parents = true})).value();
    const absl::Status refusal = remove({});
    EXPECT_TRUE(absl::IsFailedPrecondition(refusal)) << refusal;
    EXPECT_EQ(Explain(refusal).word, "lock_conflict");
    EXPECT_TRUE(lock.held());
    EXPECT_TRUE(wired_.cell().Exists("/top/other"));
    EXPECT_TRUE(remove({.force = true}).ok());
    EXPECT_FALSE(lock.held());
  }
}

TEST_F(LibraryRightsTest, NodesThatAreCreatedMeanwhileAreRestrictedToo) {
  int created = 0;
  const std::function<void()> create_next = [&] {
    const auto path = absl::StrCat(kTop, "/d/", created);
    eve_.WriteAsync(path, "").Then([&](const auto& written) {
      if (written.ok() && ++created < 1'000) create_next();
    });
  };
  create_next();
  wired_.loop().RunUntil([&] { return created > 0; }, kSecond);
  EXPECT_TRUE(wired_.Await(SetTreeAclAsync(ann_, kTop, {.write = "ann"})).ok());
  wired_.Settle();
  EXPECT_GT(created, 0);
  for (const cell::NodeView& node : wired_.cell().View().nodes) {
    EXPECT_EQ(node.acl_write, node.path.starts_with("/top") ? "ann" : "everyone") << node.path;
  }
}

TEST_F(LibraryRightsTest, ASharedNameIsReplacedOnlyOnRequest) {
  ASSERT_EQ(SetTree({.read = "staff"}), "2");
  EXPECT_EQ(SetTree({.read = "ann"}), "shared_acl");
  EXPECT_EQ(ReadAclOf(kTop), "staff");
  EXPECT_EQ(SetTree({.read = "ann"}, {.replace_shared = true}), "2");
  EXPECT_EQ(ReadAclOf(kDeep), "ann");
}

TEST_F(LibraryRightsTest, ANodeOutOfReachIsRefusedBeforeAnyChange) {
  SetAcl(kDeep, {.change = "nobody"});
  EXPECT_EQ(SetTree({.read = "ann"}), "denied_below");
  EXPECT_EQ(ReadAclOf(kTop), "everyone");
  EXPECT_EQ(SetTree({.read = "ann"}, {.skip_denied = true}), "1");
}

TEST_F(LibraryRightsTest, TheCallerGetsTheNewGenerationOfTheTop) {
  uint64_t generation = 0;
  ASSERT_EQ(SetTree({.read = "ann"}, {.new_generation = &generation}), "2");
  EXPECT_EQ(generation, wired_.Await(ann_.GetStatAsync(kTop)).value().acl_generation);
}

// The caller may free that memory as soon as it has the result.
TEST_F(LibraryRightsTest, ACancelledRestrictionDoesNotWriteTheNewGeneration) {
  const auto is_restricted = [this] {
    return std::ranges::any_of(wired_.cell().View().nodes, [](const cell::NodeView& node) { return node.acl_write == "ann"; });
  };
  uint64_t generation = 0;
  const Pending<uint64_t> restriction = SetTreeAclAsync(ann_, kTop, {.write = "ann"}, {.new_generation = &generation});
  wired_.loop().RunUntil(is_restricted, kSecond);
  ASSERT_TRUE(is_restricted());
  restriction.Cancel();
  EXPECT_TRUE(absl::IsCancelled(wired_.Await(restriction).status()));
  wired_.Settle();
  EXPECT_EQ(generation, 0U);
}

TEST_F(LibraryRightsTest, AWithdrawalEndsCachedReadsSubscriptionsAndWaits) {
  SetAcl(kDeep, {.read = "staff", .write = "staff"});
  std::vector<Event> events;
  const OpenOptions watch{.events = kContentsChanged, .on_event = [&](const Happening& now) { events.push_back(now.event); }};
  Handle file = wired_.Await(Handle::OpenAsync(eve_, kDeep, watch)).value();
  ASSERT_TRUE(wired_.Await(file.ReadAsync()).ok());
  const Lock held = wired_.Await(ann_.AcquireAsync(kDeep)).value();
  const Pending<Lock> wait = eve_.AcquireAsync(kDeep, {.timeout = absl::InfiniteDuration()});
  wired_.Settle();

  Put("/ls/local/acl/staff", "ann");
  EXPECT_TRUE(absl::IsPermissionDenied(wired_.Await(file.ReadAsync()).status()));
  EXPECT_TRUE(absl::IsPermissionDenied(wired_.Await(wait).status()));
  Put(kDeep, "newer");
  wired_.Settle();
  EXPECT_EQ(events, std::vector{kAccessLost});
}

}  // namespace
}  // namespace bramah
