// A step does only its share of a large event, and the rest follows.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

constexpr uint32_t kShare = 4;

// Records the most entries that one step has appended, and the most that one has applied.
class CountingServer : public LoneServer {
 public:
  CountingServer() : LoneServer(1, true, [](ServerConfig& config) { config.step_work_max = kShare; }) {}

  uint64_t most_appended = 0;
  uint64_t most_applied = 0;

 private:
  void BeforeStep() override {
    last_ = view().log->last();
    applied_ = view().applied;
  }
  void AfterStep() override {
    most_appended = std::max(most_appended, view().log->last() - last_);
    most_applied = std::max(most_applied, view().applied - applied_);
  }

  LogIndex last_;
  LogIndex applied_;
};

TEST(BoundedStepsTest, SessionsThatExpireTogetherAreEndedAShareAtATime) {
  CountingServer server;
  for (uint64_t nonce = 1; nonce <= 5 * kShare; ++nonce) ASSERT_NE(server.Create(server.Connect(), nonce), 0u);
  server.Run(kTestLease + kMillisecond);
  EXPECT_EQ(server.view().cell->session_count(), 0u);
  EXPECT_EQ(server.most_appended, kShare);
  EXPECT_EQ(server.most_applied, kShare);
}

TEST(BoundedStepsTest, AnEntryThatChangesMuchIsAppliedInAStepOfItsOwn) {
  CountingServer server;
  for (uint64_t nonce = 1; nonce <= kShare; ++nonce) {
    const ConnId conn = server.Connect();
    v1::Command open;
    open.set_kind(v1::OPEN);
    open.set_session(server.Create(conn, nonce));
    open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MUST_CREATE | v1::OPEN_EPHEMERAL);
    for (uint64_t file = 1; file <= 64 * kShare; ++file) {
      open.set_seq(file);
      open.set_handle(file);
      open.set_path("/" + std::to_string(nonce) + "-" + std::to_string(file));
      ASSERT_EQ(server.Call(conn, open).outcome().code(), v1::OK);
    }
  }
  server.most_applied = 0;
  server.Run(kTestLease + kMillisecond);
  EXPECT_EQ(server.view().cell->session_count(), 0u);
  EXPECT_EQ(server.most_appended, kShare);
  EXPECT_EQ(server.most_applied, 1u);
}

}  // namespace
}  // namespace bramah::replica
