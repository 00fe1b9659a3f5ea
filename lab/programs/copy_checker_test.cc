#include "lab/programs/copy_checker.h"

#include <cstdint>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "lab/programs/testing/bare_cell.h"
#include "services/mirror/status_file.h"

namespace bramah::programs {
namespace {

// At first, the source has /top/f with the contents "1". The mirror c1 holds the lock of its status file, and has an empty copy.
class CopyCheckerTest : public testing::Test {
 protected:
  static constexpr uint32_t kSource = 0;
  static constexpr uint32_t kTarget = 1;
  static constexpr char kMirror[] = "c1";
  static constexpr char kUser[] = "c2";
  static constexpr char kStatusPath[] = "/mirrors/copy.mirror";

  CopyCheckerTest() {
    MakeDirectory(kSource, kUser, "/top");
    Write(kSource, kUser, "/top/f", "1");
    MakeDirectory(kTarget, kUser, kMirrors);
    checker_.Started(mirror_);
    checker_.Bound(mirror_, "first");
    guards_ = {LockStatusFile()};
    guards_.push_back(MakeDirectory(kTarget, kMirror, kCopy));
    WriteStatus({.cell_id = "first"});
  }

  static v1::Program MirrorOfPlan() {
    v1::Program mirror;
    mirror.set_client(kMirror);
    mirror.set_target_cell(kTarget);
    return mirror;
  }

  // Shows the checker what has changed since the last call, as if `author` had changed it under guards_.
  void Observe(uint32_t cell, const std::string& author) {
    v1::Command batch = cells_[cell].CommandOf(author, v1::BATCH);
    for (const uint64_t handle : guards_) batch.add_guards()->set_handle(handle);
    for (const std::string& path : world_.cells[cell].Observe(cells_[cell].cell(), author)) {
      if (cell == kTarget) checker_.Changed(path, batch);
    }
  }

  // Opens `path` with the next handle, and creates it if it is missing.
  v1::Outcome Open(uint32_t cell, const std::string& author, const std::string& path, uint32_t flags) {
    v1::Command open = cells_[cell].CommandOf(author, v1::OPEN, path);
    ++latest_handle_;
    open.set_handle(latest_handle_);
    open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE | flags);
    const v1::Outcome outcome = cells_[cell].Apply(open);
    Observe(cell, author);
    return outcome;
  }

  // Returns a handle of the directory.
  uint64_t MakeDirectory(uint32_t cell, const std::string& author, const std::string& path) {
    Open(cell, author, path, v1::OPEN_DIRECTORY);
    return latest_handle_;
  }

  // Returns the handle that holds the lock.
  uint64_t LockStatusFile() {
    const v1::Outcome opened = Open(kTarget, kMirror, kStatusPath, /*flags=*/0);
    v1::Command acquire = cells_[kTarget].CommandOf(kMirror, v1::ACQUIRE);
    acquire.set_handle(latest_handle_);
    acquire.set_check_digits(opened.check_digits());
    acquire.set_mode(v1::EXCLUSIVE);
    cells_[kTarget].Apply(acquire);
    return latest_handle_;
  }

  void WriteUnobserved(uint32_t cell, const std::string& author, const std::string& path, const std::string& contents) {
    v1::Command write = cells_[cell].CommandOf(author, v1::SET_CONTENTS_AT, path);
    write.set_contents(contents);
    write.set_open_flags(v1::OPEN_MAY_CREATE);
    cells_[cell].Apply(write);
  }

  void Write(uint32_t cell, const std::string& author, const std::string& path, const std::string& contents) {
    WriteUnobserved(cell, author, path, contents);
    Observe(cell, author);
  }

  void Remove(uint32_t cell, const std::string& author, const std::string& path) {
    cells_[cell].Apply(cells_[cell].CommandOf(author, v1::DELETE_AT, path));
    Observe(cell, author);
  }

  void WriteStatus(const mirror::StatusFile& status) { Write(kTarget, kMirror, kStatusPath, status.Text()); }
  void WriteCopy(const std::string& contents) { Write(kTarget, kMirror, "/mirrors/copy/f", contents); }

  // Returns the first violation, or "".
  std::string Reported() const {
    return reporter_.failed() ? reporter_.first()->checker + ": " + reporter_.first()->message : "";
  }

  const v1::Plan plan_ = {};
  const v1::Program mirror_ = MirrorOfPlan();
  sim::Reporter reporter_;
  sim::ProgramWorld world_{plan_, &reporter_, [] { return Time{0}; }, std::vector<sim::NodeHistory>(2)};
  CopyChecker checker_{world_, mirror_};
  BareCell cells_[2];
  uint64_t latest_handle_ = 0;
  // The handles that guard each change: first that of the lock, then that of the copy's top.
  std::vector<uint64_t> guards_;
};

TEST_F(CopyCheckerTest, AcceptsACopyThatLagsAndSkipsStates) {
  Write(kSource, kUser, "/top/f", "2");
  Write(kSource, kUser, "/top/f", "3");
  WriteCopy("1");
  WriteCopy("3");
  Remove(kSource, kUser, "/top/f");
  Remove(kTarget, kMirror, "/mirrors/copy/f");
  EXPECT_EQ(Reported(), "");
}

// A mirror reports mirror.converges if a difference remains when it has nothing more to wait for.
TEST_F(CopyCheckerTest, FindsWhereTheCopyDiffers) {
  EXPECT_EQ(checker_.FindDifference(), "/top/f");
  WriteCopy("1");
  EXPECT_EQ(checker_.FindDifference(), "");
  Write(kTarget, kUser, "/mirrors/copy/g", "");
  EXPECT_EQ(checker_.FindDifference(), "/top/g");
}

TEST_F(CopyCheckerTest, ReportsContentsThatTheSourceNeverHad) {
  WriteCopy("2");
  EXPECT_EQ(Reported(), "mirror.was_true: the copy of /top/f holds '2', which its source never showed");
}

TEST_F(CopyCheckerTest, ReportsTheRemovalOfAFileThatTheSourceStillHas) {
  WriteCopy("1");
  Remove(kTarget, kMirror, "/mirrors/copy/f");
  EXPECT_EQ(Reported(), "mirror.was_true: the copy has lost /top/f, which its source has had ever since");
}

TEST_F(CopyCheckerTest, ReportsAReturnToAnEarlierState) {
  Write(kSource, kUser, "/top/f", "2");
  WriteCopy("2");
  WriteCopy("1");
  EXPECT_EQ(Reported(), "mirror.monotonic: the copy of /top/f holds '1', which is an earlier state");
}

TEST_F(CopyCheckerTest, ReportsAChangeWithoutAGuardOnTheLock) {
  WriteCopy("1");
  guards_ = {guards_.back()};
  WriteCopy("1");
  EXPECT_EQ(Reported(), "mirror.claim: c1 changes /mirrors/copy/f without a guard on its lock");
}

TEST_F(CopyCheckerTest, ReportsAChangeWithoutAGuardOnTheTop) {
  guards_ = {guards_.front()};
  WriteCopy("1");
  EXPECT_EQ(Reported(), "mirror.claim: c1 changes /mirrors/copy/f without a guard on the top");
}

TEST_F(CopyCheckerTest, ReportsAChangeInADirectoryThatAUserHasPutThere) {
  Remove(kTarget, kUser, kCopy);
  MakeDirectory(kTarget, kUser, kCopy);
  guards_.back() = MakeDirectory(kTarget, kMirror, kCopy);
  WriteCopy("1");
  EXPECT_EQ(Reported(), "mirror.claim: c1 changes /mirrors/copy in another principal's directory");
}

TEST_F(CopyCheckerTest, ReportsACopyOfTheCopy) {
  MakeDirectory(kTarget, kMirror, "/mirrors/copy/back");
  MakeDirectory(kTarget, kMirror, "/mirrors/copy/back/copy");
  MakeDirectory(kTarget, kMirror, "/mirrors/copy/back/copy/back");
  EXPECT_EQ(Reported(), "mirror.claim: c1 copies its own copy to /mirrors/copy/back/copy/back");
}

TEST_F(CopyCheckerTest, ReportsTheAdoptionOfAnotherSource) {
  WriteStatus({.cell_id = "second"});
  EXPECT_EQ(Reported(), "mirror.claim: c1 adopts a source that it was not started with");
}

TEST_F(CopyCheckerTest, ReportsAPublicTopOfACopyThatWasRestricted) {
  WriteStatus({.cell_id = "first", .target_acl = "team"});
  WriteUnobserved(kTarget, kMirror, "/mirrors/copy/f", "1");  // The top changes in the same entry as the status file.
  WriteStatus({.cell_id = "first"});
  EXPECT_EQ(Reported(), "mirror.claim: c1 lets everyone read a restricted copy");
}

// A mirror reports mirror.converges for each refusal that has no explanation.
TEST_F(CopyCheckerTest, OnlyAUsersChangeExplainsARefusalOfTheTarget) {
  EXPECT_FALSE(checker_.Explains("foreign_target"));
  Write(kTarget, kUser, "/mirrors/copy/f", "mine");
  EXPECT_TRUE(checker_.Explains("foreign_target"));
  EXPECT_FALSE(checker_.Explains("other_source"));
  EXPECT_EQ(Reported(), "");
}

}  // namespace
}  // namespace bramah::programs
