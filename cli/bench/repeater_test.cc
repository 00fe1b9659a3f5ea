#include "cli/bench/repeater.h"

#include <vector>

#include "asio/post.hpp"
#include "gtest/gtest.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

class RepeaterTest : public testing::Test {
 protected:
  static net_real::ClientOptions Nowhere() {
    net_real::ClientOptions options;
    options.endpoints = {"127.0.0.1:1"};  // never dialled, for nobody asks for a session
    return options;
  }

  // Ends an operation from the loop.
  void Answer(const Repeater::End& end, const absl::Status& status = absl::OkStatus()) {
    asio::post(client_.io(), [end, status] { end(status); });
  }

  net_real::RealClient client_{Nowhere()};
  Measurement measurement_;
};

TEST_F(RepeaterTest, EveryLaneHasOneOperationAtATimeUntilNoneIsLeft) {
  Repeater repeater(client_, kSecond);
  std::vector<int> begun(3);
  int left = 10;
  const auto begin = [&](size_t lane, const Repeater::End& end) {
    if (left == 0) return false;
    --left;
    ++begun[lane];
    Answer(end);
    return true;
  };
  EXPECT_EQ(repeater.Run(3, kNever, begin, &measurement_), Repeater::Result::kDone);
  EXPECT_EQ(begun, (std::vector<int>{4, 3, 3}));
  EXPECT_EQ(measurement_.latencies.Count(), 10u);
  EXPECT_EQ(measurement_.errors, 0u);
  EXPECT_GE(measurement_.elapsed, static_cast<Duration>(measurement_.latencies.max));
}

TEST_F(RepeaterTest, EveryLaneMeasuresOneOperationHoweverShortTheTimeIs) {
  Repeater repeater(client_, kSecond);
  const auto begin = [this](size_t, const Repeater::End& end) {
    Answer(end);
    return true;
  };
  EXPECT_EQ(repeater.Run(3, net_real::Now(), begin, &measurement_), Repeater::Result::kDone);
  EXPECT_EQ(measurement_.latencies.Count(), 3u);
}

TEST_F(RepeaterTest, ARefusalIsCountedAndEndsItsLaneOnly) {
  Repeater repeater(client_, kSecond);
  int left = 5;
  const auto begin = [&](size_t lane, const Repeater::End& end) {
    if (lane == 1 && left == 0) return false;
    if (lane == 1) --left;
    Answer(end, lane == 0 ? absl::ResourceExhaustedError("full") : absl::OkStatus());
    return true;
  };
  EXPECT_EQ(repeater.Run(2, kNever, begin, &measurement_), Repeater::Result::kDone);
  EXPECT_EQ(measurement_.errors, 1u);
  EXPECT_EQ(measurement_.refusal, absl::ResourceExhaustedError("full"));
  EXPECT_EQ(measurement_.latencies.Count(), 5u);
}

TEST_F(RepeaterTest, AnOperationEndsOnce) {
  Repeater repeater(client_, kSecond);
  int left = 3;
  const auto begin = [&](size_t, const Repeater::End& end) {
    if (left-- == 0) return false;
    for (int i = 0; i < 5; ++i) Answer(end, i == 0 ? absl::OkStatus() : absl::AbortedError("again"));
    return true;
  };
  EXPECT_EQ(repeater.Run(1, kNever, begin, &measurement_), Repeater::Result::kDone);
  EXPECT_EQ(measurement_.latencies.Count(), 3u);
  EXPECT_EQ(measurement_.errors, 0u);
}

TEST_F(RepeaterTest, WhatIsNeverAnsweredIsAnErrorAndNotWaitedFor) {
  Repeater repeater(client_, /*patience=*/0);
  Repeater::End late;
  const auto begin = [&](size_t, const Repeater::End& end) { return late = end, true; };
  EXPECT_EQ(repeater.Run(2, kNever, begin, &measurement_), Repeater::Result::kSilent);
  EXPECT_EQ(measurement_.errors, 2u);
  EXPECT_EQ(measurement_.elapsed, 0) << "the silence is no part of it";
  late(absl::OkStatus());
  EXPECT_EQ(measurement_.latencies.Count(), 0u) << "it came when nobody waited any more";
}

TEST_F(RepeaterTest, StopEndsThisRunAndEveryLaterOne) {
  Repeater repeater(client_, kSecond);
  int begun = 0;
  const auto begin = [&](size_t, const Repeater::End& end) {
    if (++begun == 100) repeater.Stop();
    Answer(end);
    return true;
  };
  EXPECT_EQ(repeater.Run(1, kNever, begin, &measurement_), Repeater::Result::kStopped);
  EXPECT_EQ(repeater.Run(1, kNever, begin, &measurement_), Repeater::Result::kStopped);
  EXPECT_EQ(begun, 100);
  EXPECT_EQ(measurement_.errors, 0u);
}

TEST_F(RepeaterTest, WhenAnOperationEndedMayBeToldLater) {
  Repeater repeater(client_, kSecond);
  const Time start = net_real::Now();
  Time ended = 0;
  const auto begin = [&](size_t, const Repeater::End& end) {
    if (ended != 0) return false;
    ended = net_real::Now();
    asio::post(client_.io(), [&ended, end] { end(absl::OkStatus(), ended); });
    return true;
  };
  EXPECT_EQ(repeater.Run(1, kNever, begin, &measurement_), Repeater::Result::kDone);
  EXPECT_LE(static_cast<Duration>(measurement_.latencies.max), ended - start);
  EXPECT_LE(measurement_.elapsed, ended - start);
}

}  // namespace
}  // namespace bramah::cli
