// The state is saved a part at a time, and the log forgotten likewise, while the replica serves.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

constexpr uint64_t kAfter = 100;  // entries

void InSmallParts(ServerConfig& config) {
  config.snapshot_after_entries = kAfter;
  config.snapshot_growth_bytes = 8 << 10;
  config.save.work_max = 10;
  config.save.pause = kMillisecond;
}

class ServerCompaction : public testing::Test {
 protected:
  void MakeFiles(int count) {
    for (; count > 0; --count) {
      v1::Command open;
      open.set_kind(v1::OPEN);
      open.set_session(session_);
      open.set_seq(++seq_);
      open.set_first_outstanding(seq_);
      open.set_handle(seq_);
      open.set_path("/f" + std::to_string(seq_));
      open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
      const v1::Outcome outcome = server_.Call(client_, open).outcome();
      EXPECT_EQ(outcome.code(), v1::OK);
      v1::Command close;
      close.set_kind(v1::CLOSE);
      close.set_session(session_);
      close.set_seq(++seq_);
      close.set_first_outstanding(seq_);
      close.set_handle(seq_ - 1);
      close.set_check_digits(outcome.check_digits());
      EXPECT_EQ(server_.Call(client_, close).outcome().code(), v1::OK);
    }
  }
  std::vector<uint64_t> Snapshots() const {
    std::vector<uint64_t> indexes;
    for (const CoreEvent& event : server_.events()) {
      if (event.kind == CoreEvent::kSnapshotTaken) indexes.push_back(event.index.value());
    }
    return indexes;
  }

  LoneServer server_{1, /*clock_trusted=*/true, InSmallParts};
  ConnId client_ = server_.Connect();
  uint64_t session_ = server_.Create(client_, 1);
  uint64_t seq_ = 0;
};

TEST_F(ServerCompaction, ServesWhileAStateIsSaved) {
  MakeFiles(kAfter / 2 + 5);
  EXPECT_TRUE(Snapshots().empty()) << "no step saves all of it";
  const Time before = server_.now();
  MakeFiles(5);
  EXPECT_EQ(server_.now(), before);
  server_.RunUntil([this] { return server_.view().log->base().value() == kAfter; });
  EXPECT_EQ(Snapshots(), std::vector<uint64_t>{kAfter}) << "what it stands for is what was there when it was begun";
  EXPECT_GE(server_.now() - before, 5 * kMillisecond);
}

TEST_F(ServerCompaction, ALargerStateIsSavedMoreSeldom) {
  for (int i = 0; i < 30; ++i) {
    MakeFiles(kAfter / 4);
    server_.Run(kSecond / 10);
  }
  const std::vector<uint64_t> snapshots = Snapshots();
  ASSERT_GE(snapshots.size(), 4u);
  std::vector<uint64_t> distances;
  for (size_t i = 1; i < snapshots.size(); ++i) distances.push_back(snapshots[i] - snapshots[i - 1]);
  EXPECT_TRUE(std::is_sorted(distances.begin(), distances.end()));
  EXPECT_GE(distances.back(), 3 * distances.front());
}

}  // namespace
}  // namespace bramah::replica
