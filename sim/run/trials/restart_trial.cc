// A replica starts on a copy of a directory, follows made-up leaders, and crashes after any of its file operations, several times
// over. Runs seldom crash within a recovery or an installation, because these take only a moment.
#include <array>
#include <deque>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/hash.h"
#include "core/cell/cell.h"
#include "sim/run/trials/trial.h"

namespace bramah::sim {
namespace {

// This outlasts the crashes.
struct TrialMachine {
  Disk disk;
  uint64_t start = 1;
  bool unsynced = false;  // A power cut may lose confirmed entries, because the replica has synced them late.
  LogIndex promised;      // The replica has called the log durable up to here.
  Term promised_term;
};

// This is one process, from its start to its crash.
class TrialLife {
 public:
  TrialLife(const ReplicaTrial& original, const replica::ServerConfig& config, TrialMachine& machine)
      : trial_{original, replica::Server(&config), config, original.now, ConnId(), original.dice, original.out},
        machine_(machine) {
    const Identity identity{config.cell, config.self};
    machine_.unsynced = machine_.unsynced || config.storage.durability != Durability::kAlways;
    Take(Boot{&identity, /*seed=*/1, machine_.disk.List(), {}, machine_.start});
  }

  void Recover() {
    while (!view().ready && UseDisk()) continue;
  }

  // The life ends at any moment, just before a sync, or after a graceful stop.
  void Live() {
    Dice& dice = trial_.dice;
    const uint64_t disk_ppm = dice.Hit(500'000) ? 500'000 : 850'000;
    const bool recovers = dice.Hit(600'000);
    if (recovers) Recover();
    for (int64_t left = recovers ? dice.LogIn(4, 127) : dice.In(1, 12); left > 0; --left) {
      if (!(dice.Hit(disk_ppm) && UseDisk()) && view().ready) Disturb();
    }
    if (machine_.unsynced && view().ready && dice.Hit(700'000)) {
      stops_ = true;
      Take(TransferLeadership());
      while (view().transferring && UseDisk()) continue;
    } else if (dice.Hit(600'000)) {
      while (!std::ranges::any_of(lanes_, SyncsNext) && UseDisk()) continue;
    }
  }

 private:
  struct Batch {
    Ticket ticket;
    std::deque<FileOp> left;
    std::vector<Blob> reads = {};
  };

  static bool SyncsNext(const std::optional<Batch>& batch) {
    return batch.has_value() && !batch->left.empty() && batch->left.front().kind == FileOp::kSyncData;
  }

  const replica::ServerView& view() const { return trial_.view; }

  void Disturb() {
    const int64_t what = trial_.dice.In(0, 15);
    if (what > 5 && trial_.conn && !view().HasIncomingSnapshot()) return what <= 7 ? SendSnapshot() : SendEntries();
    trial_.now += trial_.dice.LogIn(100 * kMillisecond, 2 * kSecond);
    Take(TimerFired{what % 3 == 0 ? TimerId::kContinue : TimerId::kStorage});
  }

  void Take(const Input& input) {
    const bool was_ready = view().ready;
    trial_.Step(input);
    for (const Effects::Ref ref : trial_.out.ops()) {
      if (ref.op == Effects::Op::kHalt) trial_.Report("cause.halt", "would halt after a crash: " + trial_.out.halt(ref).detail);
      if (ref.op != Effects::Op::kDisk) continue;
      const Effects::DiskOp& batch = trial_.out.disk(ref);
      const absl::Span<const FileOp> ops = trial_.out.file_ops(batch);
      lanes_.at(static_cast<size_t>(batch.lane)) = Batch{batch.ticket, {ops.begin(), ops.end()}};
    }
    if (!view().ready) return;
    if (!was_ready) {
      CheckRecovered();
      ConnectLeader(trial_);
    }
    if (trial_.config.storage.durability == Durability::kAlways || (stops_ && !view().transferring)) machine_.unsynced = false;
    if (!view().HasIncomingSnapshot() && !view().IsInstallingSnapshot()) Promise(view().durable);
  }

  void Promise(LogIndex upto) {
    if (!view().log->Knows(upto)) return;
    machine_.promised = upto;
    machine_.promised_term = view().log->TermAt(upto);
  }

  void CheckRecovered() const {
    const raft::Log& log = *view().log;
    const LogIndex promised = machine_.promised;
    const bool kept = promised <= log.base() || (promised <= log.last() && log.TermAt(promised) == machine_.promised_term);
    trial_.Expect("raft.durable_before_ack", kept && view().term >= machine_.promised_term, "lose durable entries in a crash");
    bool ordered = true;
    for (LogIndex index = log.base(); index < log.last(); index = index.Next())
      ordered = ordered && log.TermAt(index) <= log.TermAt(index.Next());
    trial_.Expect("raft.log_matching", ordered, "revive replaced entries after a crash");
  }

  // Carries out one change of a drawn lane with the reads before it, or completes its batch. Returns false if both are idle.
  bool UseDisk() {
    const size_t lane = lanes_[0].has_value() && (!lanes_[1].has_value() || trial_.dice.Hit(500'000)) ? 0 : 1;
    std::optional<Batch>& batch = lanes_.at(lane);
    if (!batch.has_value()) return false;
    while (!batch->left.empty()) {
      const FileOp op = std::move(batch->left.front());
      batch->left.pop_front();
      const bool failed = machine_.disk.Apply(op, &batch->reads).has_value();
      if (failed) trial_.Report("cause.halt", "would miss the file " + FileName(op.file) + " after a crash");
      if (op.kind != FileOp::kRead) return true;
    }
    const Batch done = *std::exchange(batch, std::nullopt);
    Take(DiskDone{static_cast<Lane>(lane), done.ticket, done.reads});
    return true;
  }

  // A new leader keeps what is committed, and the members.
  LogIndex Settled() const { return std::max(view().commit, view().configured_at); }

  void SendEntries() {
    const raft::Log& log = *view().log;
    const bool elected = term_ != view().term || !term_ || trial_.dice.Hit(200'000);
    if (elected) term_ = view().term.Next();
    const LogIndex prev = elected ? Settled() + Below(trial_.dice.Roll(), log.last() - Settled() + 1) : log.last();
    v1::AppendRequest append = AppendBehind(log, prev, term_);
    v1::Command command;
    command.set_kind(v1::EXPIRE_LOCK_DELAYS);
    for (int64_t left = trial_.dice.In(1, 4); left > 0; --left) {
      command.mutable_contents()->resize(static_cast<size_t>(trial_.dice.LogIn(1, 3'000)), 'e');
      const raft::Entry entry(term_, log.last_time(), raft::EntryKind::kCommand, command.SerializeAsString());
      append.add_entries(std::string(entry.bytes().view()));
    }
    if (trial_.dice.Hit(300'000)) append.set_commit(prev.value() + 1);
    Take(Deliver{trial_.conn, {MessageKind::kAppendRequest, &append}});
  }

  // The snapshot may end within the log, whose entries there have other terms.
  void SendSnapshot() {
    const LogIndex index = Settled().Next() + Below(trial_.dice.Roll(), view().log->last() - Settled() + 1);
    term_ = view().term.Next();
    v1::SnapshotChunk chunk = SnapshotAt(view(), index, term_);
    chunk.set_checksum(Hash64(chunk.data()));
    Promise(std::min(machine_.promised, Settled()));
    Take(Deliver{trial_.conn, {MessageKind::kSnapshotChunk, &chunk}});
  }

  ReplicaTrial trial_;
  TrialMachine& machine_;
  std::array<std::optional<Batch>, kLaneCount> lanes_;
  Term term_;  // The made-up leader has this one.
  bool stops_ = false;
};

// A directory of format 2 differs only in the version that follows the eight bytes of the identity's magic.
void AgeDirectory(Disk& disk) {
  const FileId file{FileKind::kIdentity, 0};
  std::string identity = disk.View(file).value_or("");
  identity.resize(identity.size() - sizeof(uint32_t));
  StoreLittle<uint32_t>(identity.data() + 8, 2);
  const uint32_t crc = Crc32c(identity);
  ByteWriter(&identity).U32(crc);
  disk.Apply({.kind = FileOp::kWrite, .file = file, .length = identity.size(), .bytes = Blob(identity)}, nullptr);
  disk.Apply({.kind = FileOp::kSyncData, .file = file}, nullptr);
}

}  // namespace

void TryRestarts(const ReplicaTrial& trial, Disk disk) {
  if (trial.config.storage.durability != Durability::kAlways || disk.View({FileKind::kMark, static_cast<uint64_t>(Mark::kStale)}))
    return trial.NotJudged("raft.durable_before_ack", "the directory of a trial has a mark that may forbid a start");
  Dice& dice = trial.dice;
  if (dice.Hit(200'000)) AgeDirectory(disk);
  TrialMachine machine{.disk = std::move(disk), .promised = trial.view.durable, .promised_term = trial.view.log->last_term()};
  replica::ServerConfig config = trial.config;
  config.storage.segment_bytes = 16 << 10;
  config.snapshot_after_entries = static_cast<uint64_t>(dice.LogIn(2, 200));
  for (int left = 4; left > 0; --left) {
    config.storage.durability = dice.Hit(600'000) ? Durability::kAlways : Durability::kEverySecond;
    TrialLife(trial, config, machine).Live();
    if (machine.unsynced || dice.Hit(300'000)) continue;
    const uint32_t block_bytes = dice.Hit(500'000) ? 512 : 4'096;
    machine.disk.CrashMachine({.seed = dice.Roll(), .lost_ppm = 400'000, .torn_ppm = 400'000, .block_bytes = block_bytes});
    ++machine.start;
  }
  TrialLife(trial, config, machine).Recover();
}

}  // namespace bramah::sim
