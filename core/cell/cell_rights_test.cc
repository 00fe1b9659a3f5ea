// Rights are checked at every call, event and grant [D-49].
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "core/api/command_kinds.h"
#include "core/api/features.h"
#include "core/cell/testing/test_cell.h"

namespace bramah::cell {
namespace {

enum NeededRight : uint8_t { kToRead = 1, kToWrite = 2, kToChange = 4 };

// Eve has all rights to the directory /d and the file /d/f, each by a list of its own, and has a handle on both.
struct EvesCell {
  static constexpr uint64_t kOfFile = 1;
  static constexpr uint64_t kOfDirectory = 2;
  static constexpr uint32_t kAll = v1::OPEN_WRITE | v1::OPEN_CHANGE_ACL | v1::OPEN_MAY_CREATE;

  explicit EvesCell(uint64_t features = kFeatures) {
    cell.Apply(NewEpoch({1, 2}));
    cell.Apply(SetFeatures(features));
    ann = cell.Session("ann");
    eve = cell.Session("eve");
    Must(OpenPath(ann, ++seq, 9, "/acl", v1::OPEN_MAY_CREATE | v1::OPEN_DIRECTORY));
    for (const char* list : {"/acl/r", "/acl/w", "/acl/c"}) Must(SetAt(ann, ++seq, list, "ann eve", v1::OPEN_MAY_CREATE));
    Must(WithAcl(OpenPath(eve, ++seq, kOfDirectory, "/d", kAll | v1::OPEN_DIRECTORY), {"r", "w", "c"}));
    Must(Watching(OpenPath(eve, ++seq, kOfFile, "/d/f", kAll, "4711"), v1::EVENT_CONTENTS));
    Must(OpenPath(ann, ++seq, kOfFile, "/d/f", kAll));
    Must(OpenPath(ann, ++seq, kOfDirectory, "/d", kAll | v1::OPEN_DIRECTORY));
  }

  void Must(const v1::Command& command) { EXPECT_EQ(cell.Do(command), v1::OK) << command.ShortDebugString(); }
  // Takes Eve off the list, or gives both nodes another one.
  void Withdraw(NeededRight right, bool by_list) {
    const std::string list = right == kToRead ? "r" : right == kToWrite ? "w" : "c";
    if (by_list) return Must(SetAt(ann, ++seq, "/acl/" + list, "ann"));
    Must(SetAt(ann, ++seq, "/acl/ann", "ann", v1::OPEN_MAY_CREATE));
    const lock::AclNames names{list == "r" ? "ann" : "", list == "w" ? "ann" : "", list == "c" ? "ann" : ""};
    for (const uint64_t handle : {kOfFile, kOfDirectory}) Must(SetAclOf(ann, ++seq, handle, names));
  }
  v1::Outcome Call(const v1::Command& command) {
    if (RowOf(command.kind()).road == Road::kRead) return cell.Read(command);
    return (command.kind() == v1::BATCH ? cell.ApplyBatch(command) : cell.Apply(command)).outcome;
  }
  std::vector<v1::EventKind> EventsOfEve() const {
    std::vector<v1::EventKind> kinds;
    for (const Notice& notice : cell.applied().notices) {
      if (notice.session == SessionId(eve)) kinds.push_back(notice.kind);
    }
    return kinds;
  }

  TestCell cell;
  uint64_t ann = 0;
  uint64_t eve = 0;
  uint64_t seq = 0;
};

struct RightsOfCall {
  int needs;
  v1::Command command;
};

std::vector<RightsOfCall> CallsOf(const EvesCell& world) {
  const uint64_t eve = world.eve;
  const uint64_t generation = world.cell.Read(v1::GET_STAT, eve, EvesCell::kOfFile).content_generation();
  constexpr uint64_t kSeq = 100;
  constexpr uint64_t kOfFile = EvesCell::kOfFile;
  const auto guarded = [eve](const v1::Command& guard) { return BatchOf(eve, kSeq, {guard}, {MakePath(eve, "/open")}); };
  v1::Command is_unchanged = GuardOf(eve, kOfFile);
  is_unchanged.set_compare(true);
  is_unchanged.set_generation(generation);
  std::vector<RightsOfCall> calls = {
      {kToRead, OpenPath(eve, kSeq, 7, "/d/f", v1::OPEN_READ)},
      {kToWrite, OpenPath(eve, kSeq, 7, "/d/f", v1::OPEN_WRITE)},
      {kToWrite, OpenPath(eve, kSeq, 7, "/d/new", kFile)},
      {kToChange, OpenPath(eve, kSeq, 7, "/d/f", v1::OPEN_CHANGE_ACL)},
      {kToRead | kToWrite, Watching(OpenPath(eve, kSeq, 7, "/d/f", v1::OPEN_WRITE), v1::EVENT_CONTENTS)},
      {kToRead, ReadOf(v1::GET_CONTENTS, eve, kOfFile)},
      {kToRead, ReadOf(v1::GET_STAT, eve, kOfFile)},
      {kToRead, ReadOf(v1::READ_DIR, eve, EvesCell::kOfDirectory)},
      {kToRead, ReadAt(v1::GET_CONTENTS_AT, eve, "/d/f")},
      {kToRead, ReadAt(v1::GET_STAT_AT, eve, "/d/f")},
      {kToRead, ReadAt(v1::READ_DIR_AT, eve, "/d")},
      {kToRead, guarded(Equalling(GuardOf(eve, kOfFile), "4711"))},
      {kToRead, guarded(is_unchanged)},
      {kToWrite, AcquireOf(eve, kSeq, kOfFile, v1::EXCLUSIVE)},
      {kToWrite, BatchOf(eve, kSeq, {}, {MakePath(eve, "/d/new")})},
      {kToChange, TreeAclOf(eve, kSeq, "/d/f", {"everyone", "", ""})},
      {0, CloseOf(eve, kSeq, kOfFile)},
      {0, PoisonOf(eve, kSeq, kOfFile)},
  };
  for (RightsOfCall change : std::vector<RightsOfCall>{
           {kToWrite, Set(eve, 0, kOfFile, "x")},
           {kToWrite, SetAt(eve, 0, "/d/f", "x")},
           {kToWrite, SetAt(eve, 0, "/d/new", "x", v1::OPEN_MAY_CREATE)},
           {kToRead | kToWrite, AddOf(eve, 0, kOfFile, 0)},
           {kToRead | kToWrite, AddAt(eve, 0, "/d/f", 0)},
           {kToWrite, DeleteOf(eve, 0, kOfFile)},
           {kToWrite, DeleteAt(eve, 0, "/d/f")},
           {kToWrite, DeleteFreeAt(eve, 0, "/d/f")},
           {kToChange, SetAclOf(eve, 0, kOfFile, {"everyone", "", ""})},
       }) {
    calls.push_back({change.needs, BatchOf(eve, kSeq, {}, {change.command})});
    change.command.set_seq(kSeq);
    calls.push_back(change);
  }
  return calls;
}

TEST(CellRightsTest, TheTableHasEveryCallThatNeedsARightToANode) {
  std::set<v1::CommandKind> listed = {v1::GET_LOCKS};  // It leaves nodes out, and has a test below.
  for (const RightsOfCall& call : CallsOf(EvesCell())) listed.insert(call.command.kind());
  for (int number = v1::CommandKind_MIN; number <= v1::CommandKind_MAX; ++number) {
    const auto kind = static_cast<v1::CommandKind>(number);
    const Right right = RowOf(kind).right;
    const bool needs_one = right == Right::kRead || right == Right::kWrite || right == Right::kChangeAcl;
    EXPECT_TRUE(!needs_one || listed.contains(kind)) << v1::CommandKind_Name(kind);
  }
}

// [C-18]
TEST(CellRightsTest, EachCallNeedsExactlyItsRightsAtThatMoment) {
  for (const RightsOfCall& call : CallsOf(EvesCell())) {
    SCOPED_TRACE(call.command.ShortDebugString());
    EXPECT_EQ(EvesCell().Call(call.command).code(), v1::OK);
    for (const NeededRight right : {kToRead, kToWrite, kToChange}) {
      for (const bool by_list : {false, true}) {
        EvesCell world;
        world.Withdraw(right, by_list);
        const v1::Outcome outcome = world.Call(call.command);
        const bool is_needed = (call.needs & right) != 0;
        EXPECT_EQ(outcome.code(), is_needed ? v1::PERMISSION_DENIED : v1::OK) << int{right} << " " << by_list;
        if (right == kToRead) {
          EXPECT_EQ(outcome.ShortDebugString().find("4711"), std::string::npos);
        }
        if (is_needed) {
          EXPECT_EQ(world.cell.Read(v1::GET_CONTENTS, world.ann, EvesCell::kOfFile).contents(), "4711");
        }
      }
    }
  }
}

TEST(CellRightsTest, AListOfLocksLeavesOutWhatMayNotBeRead) {
  EvesCell world;
  world.Must(AcquireOf(world.ann, ++world.seq, EvesCell::kOfFile, v1::EXCLUSIVE));
  for (const int visible : {1, 0}) {
    v1::Outcome outcome;
    world.cell.cell().ListLocks(ReadAt(v1::GET_LOCKS, world.eve, "/d"), world.cell.time(), outcome);
    EXPECT_EQ(outcome.locks_size(), visible);
    world.Withdraw(kToRead, /*by_list=*/true);
  }
}

TEST(CellRightsTest, ASubscriptionEndsWithItsRight) {
  for (const bool by_list : {false, true}) {
    EvesCell world;
    world.Must(Set(world.ann, ++world.seq, EvesCell::kOfFile, "1"));
    EXPECT_EQ(world.EventsOfEve(), std::vector{v1::EVENT_CONTENTS});
    world.Must(by_list ? SetAt(world.ann, ++world.seq, "/acl/r", "ann")
                       : SetAclOf(world.ann, ++world.seq, EvesCell::kOfFile, {"nobody", "", ""}));
    EXPECT_EQ(world.EventsOfEve(), std::vector{v1::EVENT_DENIED});
    world.Must(Set(world.ann, ++world.seq, EvesCell::kOfFile, "2"));
    EXPECT_TRUE(world.EventsOfEve().empty());
  }
}

TEST(CellRightsTest, AWaitEndsWithItsRightButAHoldDoesNot) {
  for (const bool by_list : {false, true}) {
    EvesCell world;
    world.Must(AcquireOf(world.eve, ++world.seq, EvesCell::kOfDirectory, v1::EXCLUSIVE));
    world.Must(AcquireOf(world.ann, ++world.seq, EvesCell::kOfFile, v1::EXCLUSIVE));
    const v1::Command wait = AcquireOf(world.eve, ++world.seq, EvesCell::kOfFile, v1::EXCLUSIVE);
    ASSERT_EQ(world.cell.Do(wait), v1::QUEUED);
    world.Withdraw(kToWrite, by_list);
    EXPECT_TRUE(world.cell.Lock("/d/f").waiters.empty());
    EXPECT_EQ(world.cell.Do(wait), v1::PERMISSION_DENIED);
    EXPECT_EQ(world.cell.Lock("/d").holders.size(), 1U);
    world.Must(ReleaseOf(world.eve, ++world.seq, EvesCell::kOfDirectory));
  }
}

TEST(CellRightsTest, TheFeatureEndsWhatWasWithdrawnBeforeIt) {
  EvesCell world(kFeatures & ~uint64_t{v1::FEATURE_RIGHTS});
  world.Withdraw(kToRead, /*by_list=*/true);
  EXPECT_EQ(world.cell.Read(v1::GET_CONTENTS, world.eve, EvesCell::kOfFile).code(), v1::OK);
  world.Must(SetFeatures(kFeatures));
  EXPECT_EQ(world.EventsOfEve(), std::vector{v1::EVENT_DENIED});
  EXPECT_EQ(world.cell.Read(v1::GET_CONTENTS, world.eve, EvesCell::kOfFile).code(), v1::PERMISSION_DENIED);
}

TEST(CellRightsTest, NoWriteGivesAListAWordThatIsNoPrincipal) {
  EvesCell world;
  const uint64_t ann = world.ann;
  const std::string remark = "ann\n# eve";
  world.Must(OpenPath(ann, ++world.seq, 5, "/acl/r", kFile));
  for (v1::Command write : {Set(ann, 0, 5, remark), SetAt(ann, 0, "/acl/r", remark), OpenPath(ann, 0, 6, "/acl/n", kFile, remark),
                            SetAt(ann, 0, "/acl/n", remark, v1::OPEN_MAY_CREATE), BatchOf(ann, 0, {}, {Set(ann, 0, 5, remark)}),
                            BatchOf(ann, 0, {}, {MakePath(ann, "/acl/n", 0, remark)})}) {
    write.set_seq(++world.seq);
    EXPECT_EQ(world.Call(write).code(), v1::BAD_PRINCIPAL) << write.ShortDebugString();
  }
  world.Must(SetAt(ann, ++world.seq, "/d/f", remark));
}

// [D-45]
TEST(CellGenerationTest, AStaleComparisonFailsOnAFileThatWasCreatedAgain) {
  for (const uint64_t features_at_removal : {kFeatures, kBaseline}) {
    EvesCell world(features_at_removal);
    v1::Command stale = SetAt(world.eve, 0, "/d/f", "stale");
    stale.set_compare(true);
    stale.set_generation(world.cell.Read(v1::GET_STAT, world.eve, EvesCell::kOfFile).content_generation());
    world.Must(DeleteAt(world.ann, ++world.seq, "/d/f"));
    world.Must(SetFeatures(kFeatures));
    world.Must(SetAt(world.ann, ++world.seq, "/d/f", "new", v1::OPEN_MAY_CREATE));
    stale.set_seq(++world.seq);
    EXPECT_EQ(world.cell.Do(stale), v1::GENERATION_MISMATCH);
  }
}

}  // namespace
}  // namespace bramah::cell
