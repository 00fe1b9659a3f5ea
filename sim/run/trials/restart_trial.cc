#include "sim/run/trials/restart_trial.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/types/span.h"
#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/cell/cell.h"
#include "core/replica/server.h"

namespace bramah::sim {
namespace {

// The machine on which the replica of a trial runs, and what the replica has promised. Both outlast the crashes.
struct TrialMachine {
  Disk disk;
  uint64_t start = 1;     // The number of the machine's start, which each power cut raises.
  bool unsynced = false;  // A power cut may lose confirmed entries, because the replica syncs them late.
  LogIndex promised;      // The replica has called the log durable up to this entry.
  Term promised_term;     // The term of that entry.
};

// Returns the handshake of `member`, as a replica of the same cell that knows all features.
v1::Hello HelloOfTrialLeader(const replica::ServerConfig& config, const replica::ServerView& view, const v1::Member& member) {
  v1::Hello hello;
  hello.set_version(1);
  hello.set_role(v1::Hello::PEER);
  hello.set_cell(config.cell);
  hello.set_cell_id(view.cell_id);
  hello.set_incarnation(view.configuration->incarnation());
  hello.set_origin(view.configuration->origin());
  hello.set_member(member.id());
  hello.set_disk_high(member.disk_high());
  hello.set_disk_low(member.disk_low());
  hello.set_features(~uint64_t{0});
  hello.set_last_index(UINT32_MAX);  // With a shorter log, the member's directory could be an older copy.
  return hello;
}

// Returns the replica's own state as a snapshot of the entry `index` of `term`, in one chunk.
v1::SnapshotChunk SnapshotOfTrialLeader(const replica::ServerView& view, LogIndex index, Term term) {
  v1::SnapshotChunk chunk;
  chunk.set_term(term.value());
  chunk.set_last_term(term.value());
  chunk.set_last_index(index.value());
  chunk.set_cluster_time(view.log->last_time() + 1);
  chunk.set_configuration(view.configuration->SerializeAsString());
  view.cell->Save(chunk.mutable_data());
  chunk.set_total(chunk.data().size());
  chunk.set_checksum(Hash64(chunk.data()));
  return chunk;
}

// One replica process on the machine. It starts when this object is made, and crashes when the object is destroyed. The object
// plays the process's disk, timers and leaders.
class TrialProcess {
 public:
  // All three arguments outlive this object.
  TrialProcess(const ReplicaTrial& trial, const replica::ServerConfig& config, TrialMachine& machine)
      : trial_(trial), dice_(trial.dice), config_(config), machine_(machine), server_(&config), now_(trial.now) {
    if (config.storage.durability != Durability::kAlways) machine_.unsynced = true;
    const Identity identity{config.cell, config.self};
    Step(Boot{&identity, /*seed=*/1, machine_.disk.List(), {}, machine_.start});
  }

  // Lets the disk work until the replica has recovered.
  void Recover() {
    while (!view().ready && IsDiskBusy()) AdvanceDisk();
  }

  // Runs the process up to the moment of its crash. That is any moment, one just before a sync, or the end of a graceful stop.
  void RunUntilCrash() {
    RunRandomTurns();
    if (machine_.unsynced && view().ready && dice_.Hit(700'000)) {
      StopGracefully();
    } else if (dice_.Hit(600'000)) {
      while (IsDiskBusy() && !std::ranges::any_of(lanes_, SyncsNext)) AdvanceDisk();
    }
  }

 private:
  // A batch of file operations that the replica has asked for.
  struct Batch {
    Ticket ticket;
    std::deque<FileOp> left;       // The operations that are not carried out yet.
    std::vector<Blob> reads = {};  // The results of the reads so far.
  };

  // The connection of the made-up leaders.
  static constexpr ConnId kLeaderConn{uint64_t{1} << 40};

  const replica::ServerView& view() const { return server_.view(); }

  // ---------------------------------------------------------------------------------------------------- the course of a life

  // Each turn advances the disk, or gives the replica another input. Some processes get so few turns that they crash within their
  // recovery.
  void RunRandomTurns() {
    const uint64_t disk_ppm = dice_.Hit(500'000) ? 500'000 : 850'000;
    const bool recovers_first = dice_.Hit(600'000);
    if (recovers_first) Recover();
    const int64_t turns = recovers_first ? dice_.LogIn(4, 127) : dice_.In(1, 12);
    for (int64_t turn = 0; turn < turns; ++turn) {
      const bool is_turn_of_disk = dice_.Hit(disk_ppm);
      if (is_turn_of_disk && IsDiskBusy()) {
        AdvanceDisk();
      } else if (view().ready) {
        GiveRandomInput();
      }
    }
  }

  // Of 16 inputs, 6 are timers, 2 are snapshots and 8 are entries. A timer replaces a message that the replica could not take.
  void GiveRandomInput() {
    constexpr int64_t kTimers = 6;
    constexpr int64_t kSnapshots = 2;
    constexpr int64_t kInputs = 16;
    const int64_t choice = dice_.In(0, kInputs - 1);
    const bool takes_messages = has_leader_ && !view().HasIncomingSnapshot();
    if (choice < kTimers || !takes_messages) {
      now_ += dice_.LogIn(100 * kMillisecond, 2 * kSecond);
      Step(TimerFired{choice % 3 == 0 ? TimerId::kContinue : TimerId::kStorage});
    } else if (choice < kTimers + kSnapshots) {
      SendSnapshot();
    } else {
      SendEntries();
    }
  }

  // A replica that is about to be stopped syncs its log.
  void StopGracefully() {
    stopping_ = true;
    Step(TransferLeadership());
    while (view().transferring && IsDiskBusy()) AdvanceDisk();
  }

  // ------------------------------------------------------------------------------------------------------ steps and promises

  // Gives the replica one input, and follows what it does and promises.
  void Step(const Input& input) {
    const bool was_ready = view().ready;
    out_.Clear();
    server_.Step(now_, input, out_);
    TakeEffects();
    if (!view().ready) return;
    if (!was_ready) {
      CheckRecovered();
      ConnectLeader();
    }
    const bool has_stopped = stopping_ && !view().transferring;
    if (config_.storage.durability == Durability::kAlways || has_stopped) machine_.unsynced = false;
    // While a snapshot is installed, the durable entries may be those that it replaces.
    if (!view().HasIncomingSnapshot() && !view().IsInstallingSnapshot()) SetPromise(view().durable);
  }

  // Reports a halt, and queues the file operations of the latest step. All other effects are dropped.
  void TakeEffects() {
    for (const Effects::Ref ref : out_.ops()) {
      if (ref.op == Effects::Op::kHalt) trial_.Report("cause.halt", "would halt after a crash: " + out_.halt(ref).detail);
      if (ref.op != Effects::Op::kDisk) continue;
      const Effects::DiskOp& batch = out_.disk(ref);
      const absl::Span<const FileOp> ops = out_.file_ops(batch);
      BatchOf(batch.lane) = Batch{batch.ticket, {ops.begin(), ops.end()}};
    }
  }

  // The next start must find the log up to `upto`. The former promise stays if the log does not know that entry.
  void SetPromise(LogIndex upto) {
    if (!view().log->Knows(upto)) return;
    machine_.promised = upto;
    machine_.promised_term = view().log->TermAt(upto);
  }

  // Judges the log with which the replica has started.
  void CheckRecovered() const {
    const raft::Log& log = *view().log;
    const LogIndex promised = machine_.promised;
    const bool in_snapshot = promised <= log.base();
    const bool kept_entry = in_snapshot || (promised <= log.last() && log.TermAt(promised) == machine_.promised_term);
    const bool kept_term = view().term >= machine_.promised_term;
    trial_.Expect("raft.durable_before_ack", kept_entry && kept_term, "would lose durable entries in a crash");
    bool ordered = true;
    for (LogIndex index = log.base(); index < log.last(); index = index.Next()) {
      if (log.TermAt(index) > log.TermAt(index.Next())) ordered = false;
    }
    trial_.Expect("raft.log_matching", ordered, "would revive replaced entries after a crash");
  }

  // ---------------------------------------------------------------------------------------------------------------- the disk

  static bool SyncsNext(const std::optional<Batch>& batch) {
    return batch.has_value() && !batch->left.empty() && batch->left.front().kind == FileOp::kSyncData;
  }

  std::optional<Batch>& BatchOf(Lane lane) { return lanes_.at(static_cast<size_t>(lane)); }

  bool IsDiskBusy() { return BatchOf(Lane::kLog).has_value() || BatchOf(Lane::kBulk).has_value(); }

  // REQUIRES: the disk is busy.
  Lane DrawBusyLane() {
    if (!BatchOf(Lane::kLog).has_value()) return Lane::kBulk;
    if (!BatchOf(Lane::kBulk).has_value()) return Lane::kLog;
    return dice_.Hit(500'000) ? Lane::kLog : Lane::kBulk;
  }

  // Carries out the operations of a busy lane up to the first that is not a read. If there is no such operation, completes the
  // lane's batch. REQUIRES: the disk is busy.
  void AdvanceDisk() {
    const Lane lane = DrawBusyLane();
    std::optional<Batch>& batch = BatchOf(lane);
    BRAMAH_CHECK(batch.has_value());
    while (!batch->left.empty()) {
      const FileOp op = std::move(batch->left.front());
      batch->left.pop_front();
      const bool failed = machine_.disk.Apply(op, &batch->reads).has_value();
      if (failed) trial_.Report("cause.halt", "would miss the file " + FileName(op.file) + " after a crash");
      if (op.kind != FileOp::kRead) return;
    }
    const Batch done = std::move(*batch);
    batch.reset();
    Step(DiskDone{lane, done.ticket, done.reads});
  }

  // ------------------------------------------------------------------------------------------------------------- the leaders

  // Lets the first other member connect, if there is one. That member plays all leaders. The effects of the step are dropped.
  void ConnectLeader() {
    for (const v1::Member& member : view().configuration->members()) {
      if (member.id() == config_.self.value()) continue;
      const v1::Hello hello = HelloOfTrialLeader(config_, view(), member);
      has_leader_ = true;
      out_.Clear();
      server_.Step(now_, ConnUp{kLeaderConn, &hello}, out_);
      return;
    }
  }

  // Returns the last entry that no made-up leader replaces. Each leader keeps what is committed, and the members.
  LogIndex LastKept() const { return std::max(view().commit, view().configured_at); }

  // Returns the last entry that a new leader has in common with the replica.
  LogIndex DrawLastCommon() { return LastKept() + Below(dice_.Roll(), view().log->last() - LastKept() + 1); }

  // The leader appends commands of random sizes, and may commit the first one. A new leader may replace a tail of the log.
  void SendEntries() {
    const raft::Log& log = *view().log;
    const bool leader_is_current = leader_term_ && leader_term_ == view().term;
    const bool new_leader = !leader_is_current || dice_.Hit(200'000);
    if (new_leader) leader_term_ = view().term.Next();
    const LogIndex prev = new_leader ? DrawLastCommon() : log.last();
    v1::AppendRequest append;
    append.set_term(leader_term_.value());
    append.set_prev_index(prev.value());
    append.set_prev_term(log.TermAt(prev).value());
    v1::Command command;
    command.set_kind(v1::EXPIRE_LOCK_DELAYS);
    for (int64_t left = dice_.In(1, 4); left > 0; --left) {
      command.mutable_contents()->resize(static_cast<size_t>(dice_.LogIn(1, 3'000)), 'e');
      const raft::Entry entry(leader_term_, log.last_time(), raft::EntryKind::kCommand, command.SerializeAsString());
      append.add_entries(std::string(entry.bytes().view()));
    }
    if (dice_.Hit(300'000)) append.set_commit(prev.Next().value());
    Step(Deliver{kLeaderConn, {MessageKind::kAppendRequest, &append}});
  }

  // A new leader sends a snapshot. It may end within the log, whose entries there have other terms.
  void SendSnapshot() {
    const LogIndex index = DrawLastCommon().Next();
    leader_term_ = view().term.Next();
    const v1::SnapshotChunk chunk = SnapshotOfTrialLeader(view(), index, leader_term_);
    // The replica may drop all later entries for the snapshot.
    SetPromise(std::min(machine_.promised, LastKept()));
    Step(Deliver{kLeaderConn, {MessageKind::kSnapshotChunk, &chunk}});
  }

  const ReplicaTrial& trial_;
  Dice& dice_;
  const replica::ServerConfig& config_;
  TrialMachine& machine_;
  replica::Server server_;
  Time now_;                                            // The reading of the process's clock.
  Effects out_;                                         // The effects of the latest step.
  std::array<std::optional<Batch>, kLaneCount> lanes_;  // The batch on which each lane works, if any.
  bool has_leader_ = false;                             // Another member has connected.
  Term leader_term_;                                    // The term of the latest made-up leader. None before the first.
  bool stopping_ = false;                               // A graceful stop has begun.
};

// Turns the directory into one of format 2, which an earlier release wrote. Only the version in the identity file differs.
void DowngradeToFormat2(Disk& disk) {
  constexpr size_t kVersionOffset = 8;  // The version follows the file's magic number.
  const FileId file{FileKind::kIdentity, 0};
  std::string identity = disk.View(file).value_or("");
  identity.resize(identity.size() - sizeof(uint32_t));  // The file ends with its checksum.
  StoreLittle<uint32_t>(identity.data() + kVersionOffset, 2);
  const uint32_t crc = Crc32c(identity);
  ByteWriter(&identity).U32(crc);
  disk.Apply({.kind = FileOp::kWrite, .file = file, .length = identity.size(), .bytes = Blob(identity)}, nullptr);
  disk.Apply({.kind = FileOp::kSyncData, .file = file}, nullptr);
}

// Most crashes are power cuts, which lose or tear what was not synced. A machine with unsynced entries keeps its power, because
// its replica would rightly refuse to start afterwards.
void MaybeCutTrialPower(TrialMachine& machine, Dice& dice) {
  if (machine.unsynced) return;
  const bool only_process_crashes = dice.Hit(300'000);
  if (only_process_crashes) return;
  const uint32_t block_bytes = dice.Hit(500'000) ? 512 : 4'096;
  machine.disk.CrashMachine({.seed = dice.Roll(), .lost_ppm = 400'000, .torn_ppm = 400'000, .block_bytes = block_bytes});
  ++machine.start;
}

}  // namespace

void TryRestarts(const ReplicaTrial& trial, Disk disk) {
  constexpr int kTrialCrashes = 4;
  const bool syncs_late = trial.config.storage.durability != Durability::kAlways;
  const bool is_stale = disk.View({FileKind::kMark, static_cast<uint64_t>(Mark::kStale)}).has_value();
  if (syncs_late || is_stale) {
    trial.NotJudged("raft.durable_before_ack", "the directory of a trial has a mark that may forbid a start");
    return;
  }
  Dice& dice = trial.dice;
  if (dice.Hit(200'000)) DowngradeToFormat2(disk);
  TrialMachine machine{.disk = std::move(disk), .promised = trial.view.durable, .promised_term = trial.view.log->last_term()};
  // With small segments and frequent snapshots, a crash often falls into the creation of one.
  replica::ServerConfig config = trial.config;
  config.storage.segment_bytes = 16 << 10;
  config.snapshot_after_entries = static_cast<uint64_t>(dice.LogIn(2, 200));
  for (int crash = 0; crash < kTrialCrashes; ++crash) {
    config.storage.durability = dice.Hit(600'000) ? Durability::kAlways : Durability::kEverySecond;
    TrialProcess(trial, config, machine).RunUntilCrash();
    MaybeCutTrialPower(machine, dice);
  }
  TrialProcess(trial, config, machine).Recover();
}

}  // namespace bramah::sim
