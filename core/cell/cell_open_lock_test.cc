// An Open that also acquires the lock of its node [D-132].
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <string>

#include "core/api/features.h"
#include "core/cell/testing/test_cell.h"

namespace bramah::cell {
namespace {

class CellOpenLock : public ::testing::Test {
 protected:
  // The first call of `session`.
  static v1::Command OpenLocking(uint64_t session, v1::LockMode mode = v1::EXCLUSIVE, uint32_t flags = kFile) {
    v1::Command open = OpenPath(session, 1, 1, "/l", flags);
    open.set_mode(mode);
    return open;
  }
  void Upgrade() { ASSERT_EQ(cell_.Do(SetFeatures(kFeatures)), v1::OK); }

  TestCell cell_;
  const uint64_t ann_ = cell_.Session();
  const uint64_t bob_ = cell_.Session();
};

TEST_F(CellOpenLock, CreatesOpensAndLocksInOneEntryAndACopyOnlyRepeatsTheAnswer) {
  Upgrade();
  const v1::Outcome first = cell_.Apply(OpenLocking(ann_)).outcome;
  EXPECT_TRUE(first.created());
  EXPECT_EQ(first.lock_generation(), At(cell_.index()));
  EXPECT_EQ(cell_.Apply(OpenLocking(ann_)).outcome.SerializeAsString(), first.SerializeAsString());
  EXPECT_FALSE(cell_.applied().effect);
  EXPECT_EQ(cell_.Do(ReleaseOf(ann_, 2, 1, /*acquire_seq=*/1)), v1::OK);
}

TEST_F(CellOpenLock, ReadersShareTheLock) {
  Upgrade();
  const uint64_t generation = cell_.Apply(OpenLocking(ann_, v1::SHARED)).outcome.lock_generation();
  EXPECT_EQ(cell_.Apply(OpenLocking(bob_, v1::SHARED)).outcome.lock_generation(), generation);
  EXPECT_EQ(cell_.Lock("/l").holders.size(), 2U);
}

// A member of release 0.6 applies such an entry as a plain Open.
TEST_F(CellOpenLock, WithoutTheFeatureItOnlyOpensAndAnAcquireGetsTheLock) {
  ASSERT_EQ(cell_.Do(SetFeatures(kBaseline)), v1::OK);
  EXPECT_EQ(cell_.Apply(OpenLocking(ann_)).outcome.lock_generation(), 0U);
  EXPECT_EQ(cell_.cell().locked_count(), 0U);
  EXPECT_EQ(cell_.Do(AcquireOf(ann_, 2, 1, v1::EXCLUSIVE)), v1::OK);
}

TEST(CellOpenLockTable, OnlyOpensIfTheLockWouldTakeAWaitOrIsNotTheOneThatWasMeant) {
  // Each prepares the lock with a session of its own, and may change the Open, which asks for the shared mode.
  using Obstacle = std::function<void(TestCell&, uint64_t other, v1::Command& open)>;
  const auto hold = [](TestCell& cell, uint64_t other, v1::LockMode mode) {
    cell.Do(Delayed(OpenPath(other, 1, 1, "/l", kFile), kSecond));
    cell.Do(AcquireOf(other, 2, 1, mode));
  };
  const std::map<std::string, Obstacle> obstacles = {
      {"a holder", [&](TestCell& cell, uint64_t other, v1::Command&) { hold(cell, other, v1::EXCLUSIVE); }},
      {"a waiter",
       [&](TestCell& cell, uint64_t other, v1::Command&) {
         hold(cell, other, v1::SHARED);
         cell.Do(OpenPath(other, 3, 2, "/l", kFile));
         EXPECT_EQ(cell.Do(AcquireOf(other, 4, 2, v1::EXCLUSIVE)), v1::QUEUED);
       }},
      {"a lock-delay",
       [&](TestCell& cell, uint64_t other, v1::Command&) {
         hold(cell, other, v1::EXCLUSIVE);
         cell.Do(Expire(other));
       }},
      {"other permits",
       [](TestCell& cell, uint64_t other, v1::Command&) { cell.Do(WithPermits(OpenPath(other, 1, 1, "/l", kFile), 2)); }},
      {"no right to write", [](TestCell&, uint64_t, v1::Command& open) { open.set_open_flags(v1::OPEN_MAY_CREATE); }},
  };
  for (const auto& [name, prepare] : obstacles) {
    SCOPED_TRACE(name);
    TestCell cell;
    cell.Do(SetFeatures(kFeatures));
    v1::Command open = OpenPath(cell.Session(), 1, 1, "/l", kFile);
    open.set_mode(v1::SHARED);
    prepare(cell, cell.Session(), open);
    const v1::Outcome& opened = cell.Apply(open).outcome;
    EXPECT_EQ(opened.code(), v1::OK);
    EXPECT_EQ(opened.lock_generation(), 0U);
  }
}

}  // namespace
}  // namespace bramah::cell
