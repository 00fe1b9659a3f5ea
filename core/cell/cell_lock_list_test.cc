// GET_LOCKS.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/cell/testing/test_cell.h"

namespace bramah::cell {
namespace {

class CellLockList : public ::testing::Test {
 protected:
  void SetUp() override {
    cell_.Advance(kSecond);
    cell_.Do(SetFeatures(v1::FEATURE_PATHS | v1::FEATURE_READS));
    ann_ = cell_.Session("ann");
    bob_ = cell_.Session("bob");
  }
  void RecordTimes() { cell_.Do(SetFeatures(v1::FEATURE_LOCKS)); }
  void Ask(uint64_t session, const std::string& path, Duration lock_delay = 0, const std::string& readers = "") {
    const uint64_t handle = ++seq_;
    ASSERT_EQ(cell_.Do(WithAcl(Delayed(OpenPath(session, seq_, handle, path, kFile), lock_delay), {readers, "", ""})), v1::OK);
    cell_.Do(AcquireOf(session, ++seq_, handle, v1::EXCLUSIVE));
  }
  v1::Outcome List(const std::string& path = "/", const std::string& after = "") const {
    v1::Command question = ReadAt(v1::GET_LOCKS, bob_, path);
    question.set_after(after);
    v1::Outcome outcome;
    cell_.cell().ListLocks(question, cell_.time(), outcome);
    return outcome;
  }
  static std::vector<std::string> PathsIn(const v1::Outcome& outcome) {
    std::vector<std::string> paths;
    for (const v1::LockStatus& lock : outcome.locks()) paths.push_back(lock.path());
    return paths;
  }

  TestCell cell_;
  uint64_t ann_ = 0;
  uint64_t bob_ = 0;
  uint64_t seq_ = 0;
};

TEST_F(CellLockList, NamesHoldersAndWaitersWithTheirAges) {
  RecordTimes();
  Ask(ann_, "/f");
  cell_.Advance(3 * kSecond);
  Ask(bob_, "/f");
  cell_.Advance(2 * kSecond);
  const v1::LockStatus lock = List().locks(0);
  ASSERT_EQ(lock.holders_size(), 1);
  ASSERT_EQ(lock.waiters_size(), 1);
  EXPECT_EQ(lock.holders(0).principal(), "ann");
  EXPECT_EQ(lock.holders(0).age_ns(), 5 * kSecond);
  EXPECT_EQ(lock.holders(0).generation(), cell_.Lock("/f").generation.value());
  EXPECT_EQ(lock.waiters(0).session(), bob_);
  EXPECT_EQ(lock.waiters(0).age_ns(), 2 * kSecond);

  cell_.Do(End(ann_, ++seq_));
  cell_.Advance(kSecond);
  EXPECT_EQ(List().locks(0).holders(0).age_ns(), kSecond) << "from the grant, not from the request";
}

TEST_F(CellLockList, AHoldFromBeforeTheUpgradeHasNoAge) {
  Ask(ann_, "/f");
  RecordTimes();
  EXPECT_FALSE(List().locks(0).holders(0).has_age_ns());
}

TEST_F(CellLockList, TellsWhatIsLeftOfALockDelayEvenWithoutTheFile) {
  Ask(ann_, "/f", 10 * kSecond);
  cell_.Do(DeleteAt(bob_, ++seq_, "/f"));
  cell_.Advance(4 * kSecond);
  const v1::LockStatus lock = List().locks(0);
  EXPECT_EQ(lock.delay_ns(), 6 * kSecond);
  EXPECT_EQ(lock.instance(), 0U);
}

TEST_F(CellLockList, LeavesOutWhatIsElsewhereOrMayNotBeRead) {
  cell_.Do(OpenPath(ann_, ++seq_, 1'000, "/d", v1::OPEN_MAY_CREATE | v1::OPEN_DIRECTORY));
  for (const char* path : {"/d/b", "/d-", "/d/a", "/d"}) Ask(ann_, path);
  Ask(ann_, "/d/secret", 0, "nobody");
  EXPECT_EQ(PathsIn(List("/d")), (std::vector<std::string>{"/d", "/d/a", "/d/b"}));
  EXPECT_EQ(PathsIn(List("/", "/d")), (std::vector<std::string>{"/d-", "/d/a", "/d/b"}));
  EXPECT_EQ(List("d").code(), v1::BAD_NAME);
}

// Without TestCell, which checks the whole state after each entry.
TEST_F(CellLockList, ComesInPagesOfBoundedSize) {
  Cell cell = cell_.cell();
  uint64_t index = cell_.index();
  Applied applied;
  Probes probes;
  const auto apply = [&](v1::Command command) {
    Touches touches;
    cell.TouchedBy(command, kSecond, touches);
    SetCovers(touches, command);
    cell.Apply(LogIndex(++index), kSecond, First(command, seq_), applied, probes);
  };
  for (uint64_t handle = 1; handle <= 1'350; ++handle) {
    apply(OpenPath(ann_, ++seq_, handle, handle <= 150 ? "/0" : "/" + std::to_string(handle), kFile));
    apply(AcquireOf(ann_, ++seq_, handle, v1::EXCLUSIVE));
  }
  v1::Command question = ReadAt(v1::GET_LOCKS, bob_, "/");
  v1::Outcome first;
  cell.ListLocks(question, kSecond, first);
  ASSERT_EQ(first.locks_size(), 1'000);
  EXPECT_TRUE(first.more());
  EXPECT_EQ(first.locks(0).waiter_count(), 149U);
  EXPECT_EQ(first.locks(0).waiters_size(), 100);
  question.set_after(first.locks(999).path());
  v1::Outcome second;
  cell.ListLocks(question, kSecond, second);
  EXPECT_EQ(second.locks_size(), 201);
  EXPECT_FALSE(second.more());
}

}  // namespace
}  // namespace bramah::cell
