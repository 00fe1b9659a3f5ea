#include "sim/run/checks/late_frames.h"

#include <gtest/gtest.h>

namespace bramah::sim {
namespace {

// The master sent a frame of a 6 s session at time 0, so it promised 5 s. The client trusts a frame for 4 s.
class LateFramesTest : public testing::Test {
 protected:
  void Read(Time at) { frames_.Heard(at, 1, 6 * kSecond); }
  bool Excuses(Time at, const char* checker = "zk.session/heard", uint32_t client = 1) {
    frames_.Advance(at);
    Reporter trial = reporter_;
    trial.Report(checker, at, "broken", {Subject::Client(client)});
    return !trial.failed();
  }

  v1::Plan plan_;
  Reporter reporter_;
  Grants grants_{plan_, &reporter_};
  LateFrames frames_{/*rho_ppm=*/0, &grants_};
};

TEST_F(LateFramesTest, ExcusesNothingForAFrameWithinASixthOfTheTimeout) {
  Read(990 * kMillisecond);
  for (Time at = kSecond; at < 7 * kSecond; at += 5 * kMillisecond) EXPECT_FALSE(Excuses(at)) << at;
}

TEST_F(LateFramesTest, ExcusesOnlyTheTimeBetweenThePromiseAndTheTrust) {
  Read(2 * kSecond);
  EXPECT_FALSE(Excuses(4'990 * kMillisecond));
  EXPECT_TRUE(Excuses(5 * kSecond));
  EXPECT_TRUE(Excuses(6 * kSecond));
  EXPECT_FALSE(Excuses(6'010 * kMillisecond));
}

TEST_F(LateFramesTest, ExcusesOnlyThatClientsTrustInFrames) {
  Read(5 * kSecond);
  EXPECT_TRUE(Excuses(5 * kSecond));
  EXPECT_FALSE(Excuses(5 * kSecond, "zk.session"));
  EXPECT_FALSE(Excuses(5 * kSecond, "zk.session/heard", 2));
}

TEST_F(LateFramesTest, EndsWithTheConnection) {
  Read(5 * kSecond);
  frames_.Left(6 * kSecond, 1);
  EXPECT_FALSE(Excuses(6 * kSecond));
}

}  // namespace
}  // namespace bramah::sim
