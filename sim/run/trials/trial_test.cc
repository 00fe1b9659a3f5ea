// Both trials, on the directory of a real follower.
#include "sim/run/trials/trial.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "core/api/features.h"
#include "core/cell/cell.h"
#include "core/replica/server.h"
#include "sim/run/trials/directory_trial.h"
#include "sim/run/trials/restart_trial.h"

namespace bramah::sim {
namespace {

// The follower r1 of a cell of three. Its directory has a snapshot and, after that, entries of several writes.
class TrialOfFollower : public testing::Test {
 protected:
  static constexpr uint64_t kTrialSeeds = 20;
  static constexpr ConnId kFromLeader{2};

  TrialOfFollower() {
    const Identity identity{config_.cell, config_.self};
    Step(Boot{&identity, /*seed=*/1, disk_.List(), {}, /*machine=*/1});
    v1::Hello hello;
    hello.set_version(1);
    hello.set_role(v1::Hello::PEER);
    hello.set_cell(config_.cell);
    hello.set_member(2);
    hello.set_features(kFeatures);
    Step(ConnUp{kFromLeader, &hello});
    Commit(v1::NEW_EPOCH);
    for (int i = 0; i < 12; ++i) Commit(v1::EXPIRE_LOCK_DELAYS);
  }

  static replica::ServerConfig FollowerConfig() {
    replica::ServerConfig config;
    config.self = ReplicaId(1);
    for (uint32_t id = 1; id <= 3; ++id) {
      v1::Member& member = *config.bootstrap.add_members();
      member.set_id(id);
      member.set_endpoint("r" + std::to_string(id) + ":1");
    }
    config.bootstrap.set_election_min_ns(kSecond);
    config.bootstrap.set_rho_ppm(1'000);
    config.bootstrap.set_lease_ns(12 * kSecond);
    config.bootstrap.set_incarnation(1);
    config.storage.segment_bytes = 64 << 10;
    config.snapshot_after_entries = 10;
    return config;
  }

  // The leader appends and commits one command.
  void Commit(v1::CommandKind kind) {
    const raft::Log& log = *server_.view().log;
    v1::Command command;
    command.set_kind(kind);
    command.set_path(config_.cell);
    command.set_nonce_low(1);
    const raft::Entry entry(Term(2), log.last_time(), raft::EntryKind::kCommand, command.SerializeAsString());
    v1::AppendRequest append;
    append.set_term(entry.term().value());
    append.set_prev_index(log.last().value());
    append.set_prev_term(log.last_term().value());
    append.add_entries(std::string(entry.bytes().view()));
    append.set_commit(log.last().Next().value());
    Step(Deliver{kFromLeader, {MessageKind::kAppendRequest, &append}});
    ASSERT_EQ(server_.view().durable.value(), append.commit());
  }

  // These two run a trial on a copy of `disk`, and report to `reporter_`.
  void RunDirectoryTrial(const Disk& disk, uint64_t seed) {
    Dice dice(seed, Stream::kOperator, 0);
    TryDirectory(TrialWith(dice), disk.Clone(), server_.view().durable.Prev());
  }
  void RunRestartTrial(const Disk& disk, uint64_t seed) {
    Dice dice(seed, Stream::kOperator, 0);
    TryRestarts(TrialWith(dice), disk.Clone());
  }

  // Returns the directory as it is now, and then makes one more entry durable.
  Disk DirectoryWithoutLastEntry() {
    Disk older = disk_.Clone();
    Commit(v1::EXPIRE_LOCK_DELAYS);
    return older;
  }

  std::string FirstReport() const {
    const Violation first = reporter_.first().value_or(Violation());
    return reporter_.failed() ? first.checker + ": " + first.message : "";
  }
  uint64_t JudgedCases(CheckerIndex checker) const { return reporter_.cases().judged[checker.value]; }

  replica::ServerConfig config_ = FollowerConfig();
  replica::Server server_{&config_};
  Disk disk_;
  Reporter reporter_;

 private:
  struct DoneBatch {
    Lane lane;
    Ticket ticket;
    std::vector<Blob> reads = {};
  };

  ReplicaTrial TrialWith(Dice& dice) {
    return {StepReporter(&reporter_, {ProcessName::kReplica, 1}, kSecond), server_.view(), config_, kSecond, dice};
  }

  // Steps the server, and completes its file operations until it asks for no more.
  void Step(const Input& input) {
    std::deque<DoneBatch> done;
    StepOnce(input, done);
    while (!done.empty()) {
      const DoneBatch batch = std::move(done.front());
      done.pop_front();
      StepOnce(DiskDone{batch.lane, batch.ticket, batch.reads}, done);
    }
  }

  void StepOnce(const Input& input, std::deque<DoneBatch>& done) {
    Effects out;
    server_.Step(kSecond, input, out);
    for (const Effects::Ref ref : out.ops()) {
      if (ref.op != Effects::Op::kDisk) continue;
      const Effects::DiskOp& batch = out.disk(ref);
      done.push_back({batch.lane, batch.ticket});
      for (const FileOp& op : out.file_ops(batch)) EXPECT_FALSE(disk_.Apply(op, &done.back().reads).has_value());
    }
  }
};

using DirectoryTrial = TrialOfFollower;
using RestartTrial = TrialOfFollower;

TEST_F(DirectoryTrial, PassesASoundDirectory) {
  for (uint64_t seed = 0; seed < kTrialSeeds; ++seed) RunDirectoryTrial(disk_, seed);
  EXPECT_EQ(FirstReport(), "");
  EXPECT_GT(JudgedCases("raft.durable_before_ack"), kTrialSeeds);
  EXPECT_GT(JudgedCases("cell.acknowledged_writes"), 0u);
  EXPECT_GT(JudgedCases("cause.halt"), 0u);
}

TEST_F(DirectoryTrial, ReportsADirectoryThatLacksADurableEntry) {
  RunDirectoryTrial(DirectoryWithoutLastEntry(), /*seed=*/0);
  EXPECT_EQ(FirstReport(), "raft.durable_before_ack: r1 would not find its log intact after a crash");
}

TEST_F(DirectoryTrial, ReportsAStateThatDiffersFromTheBackup) {
  const cell::Cell empty(&config_.limits, /*incarnation=*/1);
  replica::ServerView view = server_.view();
  view.cell = &empty;
  for (uint64_t seed = 0; seed < kTrialSeeds; ++seed) {
    Dice dice(seed, Stream::kOperator, 0);
    const StepReporter reporter(&reporter_, {ProcessName::kReplica, 1}, kSecond);
    TryDirectory({reporter, view, config_, kSecond, dice}, disk_.Clone(), view.durable.Prev());
  }
  EXPECT_EQ(FirstReport(), "cell.acknowledged_writes: r1 would differ from a backup that is made of its directory");
}

TEST_F(RestartTrial, PassesASoundDirectory) {
  for (uint64_t seed = 0; seed < kTrialSeeds; ++seed) RunRestartTrial(disk_, seed);
  EXPECT_EQ(FirstReport(), "");
  EXPECT_GT(JudgedCases("raft.durable_before_ack"), kTrialSeeds);
  EXPECT_GT(JudgedCases("raft.log_matching"), kTrialSeeds);
}

TEST_F(RestartTrial, ReportsADirectoryThatLacksADurableEntry) {
  RunRestartTrial(DirectoryWithoutLastEntry(), /*seed=*/0);
  EXPECT_EQ(FirstReport(), "raft.durable_before_ack: r1 would lose durable entries in a crash");
}

TEST_F(RestartTrial, ReportsADirectoryOnWhichTheReplicaHalts) {
  for (const FileInfo& file : disk_.List()) {
    if (file.id.kind == FileKind::kVote) disk_.Apply({.kind = FileOp::kUnlink, .file = file.id}, nullptr);
  }
  disk_.Apply({.kind = FileOp::kSyncDir}, nullptr);
  RunRestartTrial(disk_, /*seed=*/0);
  EXPECT_TRUE(FirstReport().starts_with("cause.halt: r1 would halt after a crash")) << FirstReport();
}

TEST_F(RestartTrial, SkipsADirectoryThatIsMarkedAsStale) {
  disk_.Apply({.kind = FileOp::kCreate, .file = {FileKind::kMark, static_cast<uint64_t>(Mark::kStale)}}, nullptr);
  RunRestartTrial(disk_, /*seed=*/0);
  EXPECT_EQ(FirstReport(), "");
  EXPECT_EQ(JudgedCases("raft.durable_before_ack"), 0u);
}

}  // namespace
}  // namespace bramah::sim
