#include "services/mirror/mirror.h"

#include <functional>
#include <optional>
#include <string>

#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "gtest/gtest.h"

namespace bramah::mirror {
namespace {

// No timer fires, so only events keep the copy equal.
Settings WithoutRescans() {
  return {.source = {"local", "/source"},
          .target = {"local", "/copy"},
          .after = [](absl::Duration, const std::function<void()>&) {},
          .date = [] { return absl::UnixEpoch(); },
          .on_standby = [] {},
          .on_equal = [](const Tally&) {},
          .on_problem = [](const absl::Status& problem, bool) { ADD_FAILURE() << problem; }};
}

TEST(MirrorTest, WatchesADirectoryThatWasReplacedBetweenTwoListings) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  ASSERT_TRUE(wired.Await(MakeDirectoriesAsync(writer, "/ls/local/source/d")).ok());
  SessionKeeper keeper = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
  const Mirror mirror(keeper, keeper, WithoutRescans());
  wired.Pass(absl::Seconds(1));
  ASSERT_TRUE(wired.cell().Exists("/copy/d"));
  wired.loop().Cut("ann", true);
  ASSERT_TRUE(wired.Await(writer.RemoveAsync("/ls/local/source/d")).ok());
  ASSERT_TRUE(wired.Await(MakeDirectoriesAsync(writer, "/ls/local/source/d")).ok());
  wired.loop().Cut("ann", false);
  wired.Pass(absl::Seconds(1));
  ASSERT_TRUE(wired.Await(writer.WriteAsync("/ls/local/source/d/f", "one")).ok());
  wired.Pass(absl::Seconds(1));
  EXPECT_TRUE(wired.cell().Exists("/copy/d/f"));
}

TEST(MirrorTest, CopiesAndRemovesWhatTakesManyBatches) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  const auto contents_of = [](int file) { return std::to_string(file) + std::string(file % 30 == 0 ? 200'000 : 10, '.'); };
  for (int i = 0; i < 400; ++i) {
    const std::string path = "/ls/local/source/d/" + std::to_string(i);
    ASSERT_TRUE(wired.Await(writer.WriteAsync(path, contents_of(i), {.parents = true})).ok());
  }
  SessionKeeper keeper = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
  const Mirror mirror(keeper, keeper, WithoutRescans());
  wired.Pass(absl::Seconds(1));
  for (int i = 0; i < 400; ++i) {
    EXPECT_EQ(wired.Await(writer.ReadAsync("/ls/local/copy/d/" + std::to_string(i))).value().contents, contents_of(i));
  }
  ASSERT_TRUE(wired.Await(RemoveTreeAsync(writer, "/ls/local/source/d")).ok());
  wired.Pass(absl::Seconds(1));
  EXPECT_FALSE(wired.cell().Exists("/copy/d"));
}

TEST(MirrorTest, AChangeInALargeDirectoryTakesFewBytes) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  for (int i = 0; i < 500; ++i) {
    ASSERT_TRUE(wired.Await(writer.WriteAsync("/ls/local/source/" + std::to_string(i), "old", {.parents = true})).ok());
  }
  SessionKeeper keeper = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
  const Mirror mirror(keeper, keeper, WithoutRescans());
  wired.Pass(absl::Seconds(1));
  const uint64_t before = wired.loop().cell().bytes_to_clients();
  const Batch batch = Batch().Write("/ls/local/source/1", "new").Remove("/ls/local/source/2").Create("/ls/local/source/more");
  ASSERT_TRUE(wired.Await(batch.CommitAsync(writer)).ok());
  wired.Settle();
  EXPECT_LT(wired.loop().cell().bytes_to_clients() - before, 2'000U);
  EXPECT_EQ(wired.Await(writer.ReadAsync("/ls/local/copy/1")).value().contents, "new");
  EXPECT_FALSE(wired.cell().Exists("/copy/2"));
  EXPECT_TRUE(wired.cell().Exists("/copy/3") && wired.cell().Exists("/copy/more"));
}

TEST(MirrorTest, ManyChangesInManyDirectoriesStayWithinTheLimitOfCallsInFlight) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  const auto directory = [](int number) { return "/ls/local/source/" + std::to_string(number); };
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(wired.Await(MakeDirectoriesAsync(writer, directory(i))).ok());
  SessionKeeper source = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
  SessionKeeper target = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
  const Mirror mirror(source, target, WithoutRescans());
  wired.Pass(absl::Seconds(1));
  wired.loop().Cut("ann", true);
  for (int i = 0; i < 20; ++i) {
    Batch batch;
    for (int file = 0; file < 60; ++file) batch.Create(directory(i) + "/" + std::to_string(file));
    ASSERT_TRUE(wired.Await(batch.CommitAsync(writer)).ok());
  }
  wired.loop().Cut("ann", false);
  wired.Settle();
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(wired.cell().Exists("/copy/" + std::to_string(i) + "/59")) << i;
}

TEST(MirrorTest, AStandbyJudgesTheTargetAgainWhenItGetsTheLock) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  ASSERT_TRUE(wired.Await(MakeDirectoriesAsync(writer, "/ls/local/source")).ok());
  SessionKeeper first = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
  SessionKeeper second = SessionKeeper::Start(WiredLibrary::OptionsOf("cat")).value();
  std::optional<Mirror> active(std::in_place, first, first, WithoutRescans());
  wired.Pass(absl::Seconds(1));
  bool refuses = false;
  Settings settings = WithoutRescans();
  settings.on_problem = [&refuses](const absl::Status&, bool refused) { refuses = refused; };
  const Mirror standby(second, second, settings);
  wired.Pass(absl::Seconds(1));
  ASSERT_TRUE(wired.Await(writer.WriteAsync("/ls/local/copy.mirror", "another program's")).ok());
  ASSERT_FALSE(refuses);
  active.reset();
  wired.Pass(absl::Seconds(1));
  EXPECT_TRUE(refuses);
}

}  // namespace
}  // namespace bramah::mirror
