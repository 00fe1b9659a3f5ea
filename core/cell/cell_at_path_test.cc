// Commands that name a path instead of a handle [D-67].
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/cell/testing/test_cell.h"

namespace bramah::cell {
namespace {

constexpr uint32_t kMake = v1::OPEN_MAY_CREATE;

class CellAtPath : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(cell.Do(SetFeatures(v1::FEATURE_PATHS)), v1::OK);
    me = cell.Session("me");
    other = cell.Session("other");
    ASSERT_EQ(cell.Do(OpenPath(other, 1, 1, "/f", v1::OPEN_WRITE | kMake | v1::OPEN_CHANGE_ACL, "old")), v1::OK);
  }
  v1::Outcome Do(const v1::Command& command) { return cell.Apply(command).outcome; }
  std::string Contents() { return cell.Read(v1::GET_CONTENTS, other, 1).contents(); }

  TestCell cell;
  uint64_t me = 0, other = 0;
  uint64_t seq = 0;
};

TEST_F(CellAtPath, WritesAddsAndRemovesInOneEntry) {
  const v1::Outcome written = Do(SetAt(me, ++seq, "/f", "7"));
  EXPECT_EQ(written.code(), v1::OK);
  EXPECT_EQ(written.content_generation(), 2u);
  EXPECT_FALSE(written.created());
  EXPECT_EQ(Do(AddAt(me, ++seq, "/f", 5)).value(), 12);
  EXPECT_EQ(Contents(), "12");
  EXPECT_EQ(Do(DeleteAt(me, ++seq, "/f")).code(), v1::OK);
  EXPECT_FALSE(cell.Exists("/f"));
  EXPECT_EQ(Do(DeleteAt(me, ++seq, "/f")).code(), v1::NOT_FOUND);
}

// [D-86]
TEST_F(CellAtPath, ARemovalWithoutForceSparesTheHoldsOfOtherSessions) {
  ASSERT_EQ(cell.Do(DeleteFreeAt(me, ++seq, "/f")), v1::UNSUPPORTED);
  cell.Apply(NewEpoch({1, 2}));
  cell.Apply(SetFeatures(v1::FEATURE_TREES));
  ASSERT_EQ(cell.Do(AcquireOf(other, 2, 1, v1::SHARED)), v1::OK);
  ASSERT_EQ(cell.Do(OpenPath(me, ++seq, 1, "/f", v1::OPEN_WRITE)), v1::OK);
  const v1::Command fence = Guarded(GuardOf(me, 1), cell.Read(v1::GET_SEQUENCER, other, 1).sequencer());
  const auto in_batch = [&](const std::vector<v1::Command>& guards) {
    return cell.ApplyBatch(BatchOf(me, ++seq, guards, {DeleteFreeAt(me, 0, "/f")})).outcome.code();
  };
  EXPECT_EQ(cell.Do(DeleteFreeAt(me, ++seq, "/f")), v1::LOCK_CONFLICT);
  EXPECT_EQ(in_batch({}), v1::LOCK_CONFLICT);
  ASSERT_EQ(cell.Do(AcquireOf(me, ++seq, 1, v1::SHARED)), v1::OK);
  EXPECT_EQ(in_batch({fence}), v1::LOCK_CONFLICT) << "a sequencer that two holders share names neither";
  ASSERT_EQ(cell.Do(ReleaseOf(me, ++seq, 1)), v1::OK);
  EXPECT_EQ(in_batch({fence}), v1::OK);
}

TEST_F(CellAtPath, ASessionMayRemoveTheLockThatItHolds) {
  cell.Apply(SetFeatures(v1::FEATURE_TREES));
  ASSERT_EQ(cell.Do(AcquireOf(other, 2, 1, v1::EXCLUSIVE)), v1::OK);
  EXPECT_EQ(cell.Do(DeleteFreeAt(other, 3, "/f")), v1::OK);
}

TEST_F(CellAtPath, MakesAFileOnlyIfAsked) {
  EXPECT_EQ(Do(SetAt(me, ++seq, "/new", "x")).code(), v1::NOT_FOUND);
  const v1::Outcome made = Do(SetAt(me, ++seq, "/new", "x", kMake));
  EXPECT_TRUE(made.created());
  EXPECT_EQ(made.content_generation(), 1u);
  EXPECT_EQ(made.instance(), At(cell.index()));
  const v1::Outcome counted = Do(AddAt(me, ++seq, "/count", 3, kMake));
  EXPECT_TRUE(counted.created());
  EXPECT_EQ(counted.value(), 3);
  EXPECT_EQ(counted.content_generation(), 1u);
  EXPECT_EQ(Do(Bounded(AddAt(me, ++seq, "/none", 3, kMake), 0, 2)).code(), v1::OUT_OF_BOUNDS);
  EXPECT_FALSE(cell.Exists("/none"));
}

TEST_F(CellAtPath, ComparesGenerations) {
  v1::Command set = SetAt(me, ++seq, "/f", "x");
  set.set_compare(true);
  set.set_generation(9);
  const v1::Outcome refused = Do(set);
  EXPECT_EQ(refused.code(), v1::GENERATION_MISMATCH);
  EXPECT_EQ(refused.content_generation(), 1u);
  set.set_seq(++seq);
  set.set_generation(1);
  EXPECT_EQ(Do(set).code(), v1::OK);
}

TEST_F(CellAtPath, TheAclDecidesAtThatMoment) {
  ASSERT_EQ(Do(SetAclOf(other, 2, 1, {"", "nobody", ""})).code(), v1::OK);
  EXPECT_EQ(Do(SetAt(me, ++seq, "/f", "x")).code(), v1::PERMISSION_DENIED);
  EXPECT_EQ(Do(AddAt(me, ++seq, "/f", 1)).code(), v1::PERMISSION_DENIED);
  EXPECT_EQ(Do(DeleteAt(me, ++seq, "/f")).code(), v1::PERMISSION_DENIED);
  EXPECT_EQ(Contents(), "old");
}

TEST_F(CellAtPath, IsARepeatedRequestLikeAnyOther) {
  const v1::Command add = AddAt(me, ++seq, "/n", 1, kMake);
  EXPECT_EQ(Do(add).value(), 1);
  EXPECT_EQ(Do(add).value(), 1);
  EXPECT_TRUE(cell.applied().duplicate);
}

TEST_F(CellAtPath, ABatchMayNamePathsToo) {
  const v1::Command batch = BatchOf(me, ++seq, {}, {SetAt(me, 0, "/f", "new"), SetAt(me, 0, "/a", "1", kMake),
                                                    AddAt(me, 0, "/b", 2, kMake)});
  const v1::Outcome done = cell.ApplyBatch(batch).outcome;
  ASSERT_EQ(done.code(), v1::OK);
  EXPECT_EQ(Contents(), "new");
  EXPECT_FALSE(done.parts(0).created());
  EXPECT_TRUE(done.parts(1).created());
  EXPECT_NE(done.parts(1).instance(), done.parts(2).instance());
  const v1::Command twice = BatchOf(me, ++seq, {}, {SetAt(me, 0, "/f", "x"), DeleteAt(me, 0, "/f")});
  EXPECT_EQ(cell.ApplyBatch(twice).outcome.code(), v1::PARTS_OVERLAP);
}

TEST_F(CellAtPath, WhoHoldsTheLockIsTold) {
  ASSERT_EQ(Do(AcquireOf(me, ++seq, 1, v1::EXCLUSIVE)).code(), v1::BAD_HANDLE);
  ASSERT_EQ(Do(AcquireOf(other, 2, 1, v1::EXCLUSIVE)).code(), v1::OK);
  const auto holders = cell.cell().HoldersToTell(DeleteAt(other, 3, "/f"));
  ASSERT_EQ(holders.size(), 1u) << "also who asks: the call is not through its handle";
  EXPECT_EQ(holders[0].first.value(), other);
}

TEST_F(CellAtPath, WhatNoOpenWouldMakeIsMalformed) {
  EXPECT_EQ(Do(SetAt(me, ++seq, "/d", "", v1::OPEN_DIRECTORY | kMake)).code(), v1::MALFORMED);
  v1::Command handle = SetAt(me, ++seq, "/f", "x");
  handle.set_handle(1);
  EXPECT_EQ(Do(handle).code(), v1::MALFORMED);
  v1::Command remove = DeleteAt(me, ++seq, "/f");
  remove.set_open_flags(kMake);
  EXPECT_EQ(Do(remove).code(), v1::MALFORMED);
}

// Replicas of an earlier release would do something else.
TEST(CellFeatures, AreNeededBeforeTheirCallsAndKeptForEver) {
  TestCell cell;
  const uint64_t me = cell.Session();
  EXPECT_EQ(cell.Do(SetAt(me, 1, "/f", "x", kMake)), v1::UNSUPPORTED);
  EXPECT_EQ(cell.ApplyBatch(BatchOf(me, 1, {}, {DeleteAt(me, 0, "/f")})).outcome.code(), v1::UNSUPPORTED);
  EXPECT_EQ(cell.Do(SetFeatures(0)), v1::MALFORMED);
  const std::string before = cell.Saved();
  EXPECT_EQ(before[4], 10) << "what knows no features reads it";
  ASSERT_EQ(cell.Do(SetFeatures(v1::FEATURE_PATHS)), v1::OK);
  EXPECT_EQ(cell.Saved()[4], 11);
  EXPECT_EQ(cell.Do(SetAt(me, 1, "/f", "x", kMake)), v1::OK);
  ASSERT_EQ(cell.Do(SetFeatures(v1::FEATURE_UNTOLD)), v1::OK);
  EXPECT_EQ(cell.cell().features(), uint64_t{v1::FEATURE_PATHS | v1::FEATURE_UNTOLD});
}

}  // namespace
}  // namespace bramah::cell
