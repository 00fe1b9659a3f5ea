// Drives a server that is the only process there is, in simulated time: timers fire, and the disk completes every batch at once and
// forgets it. Who derives from it plays the server's clients and peers, and hears of all other effects.
#ifndef BRAMAH_CORE_REPLICA_TESTING_LONE_DRIVER_H_
#define BRAMAH_CORE_REPLICA_TESTING_LONE_DRIVER_H_

#include <algorithm>
#include <array>
#include <deque>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/base/time.h"
#include "core/replica/config.h"
#include "core/replica/server.h"

namespace bramah::replica {

class LoneDriver {
 public:
  LoneDriver(const LoneDriver&) = delete;
  virtual ~LoneDriver() = default;

  const ServerView& view() const { return server_.view(); }
  Time now() const { return now_; }
  v1::StatusReply Status() const { return server_.Status(now_); }
  // While it is held, the disk completes nothing.
  void HoldDisk(bool held) {
    disk_held_ = held;
    CompleteBatches();
  }

 protected:
  explicit LoneDriver(ServerConfig config) : config_(std::move(config)), server_(&config_) { timers_.fill(kNever); }

  // Of the replica r1 of a cell with so many members.
  static ServerConfig ConfigOf(uint32_t members, Duration lease) {
    ServerConfig config;
    config.self = ReplicaId(1);
    for (uint32_t id = 1; id <= members; ++id) {
      v1::Member& member = *config.bootstrap.add_members();
      member.set_id(id);
      member.set_endpoint("r" + std::to_string(id) + ":1");
    }
    config.bootstrap.set_election_min_ns(kSecond);
    config.bootstrap.set_rho_ppm(1'000);
    config.bootstrap.set_lease_ns(lease);
    config.bootstrap.set_incarnation(1);
    config.keepalive_spacing = 0;  // leases are as long as they were asked for
    return config;
  }

  // Everything but what is for the disk or a timer. It must not step.
  virtual void OnEffect(const Effects& effects, Effects::Ref ref) = 0;
  // Around each step of the server.
  virtual void BeforeStep() {}
  virtual void AfterStep() {}
  // When all effects of a step have been heard of.
  virtual void OnStepped(Effects& /*effects*/) {}

  // The disk has not done anything yet when this returns.
  void BootServer() {
    const Identity identity{config_.cell, config_.self};
    Boot boot;
    boot.expect = &identity;
    boot.seed = 7;
    boot.secret = {1, 2};
    Feed(boot);
  }
  virtual void Step(const Input& input) {
    Feed(input);
    CompleteBatches();
  }

  Time next_timer() const { return *std::min_element(timers_.begin(), timers_.end()); }
  // REQUIRES: one is armed.
  void FireTimer() {
    const auto timer = std::min_element(timers_.begin(), timers_.end());
    now_ = std::max(now_, *timer);
    *timer = kNever;
    Step(TimerFired{static_cast<TimerId>(timer - timers_.begin())});
  }
  void MoveTo(Time at) { now_ = at; }

  const ServerConfig config_;
  bool followed_ = false;  // what is fed, by another message of the same read

 private:
  void CompleteBatches() {
    while (!disk_held_ && !disk_.empty()) {
      const Done done = std::move(disk_.front());
      disk_.pop_front();
      Feed(DiskDone{done.lane, done.ticket, done.reads});
    }
  }

  void Feed(const Input& input) {
    BeforeStep();
    server_.Step(now_, input, effects_, followed_);
    AfterStep();
    for (const Effects::Ref ref : effects_.ops()) {
      switch (ref.op) {
        case Effects::Op::kDisk:
          disk_.push_back({effects_.disk(ref).lane, effects_.disk(ref).ticket, {}});
          for (const FileOp& op : effects_.file_ops(effects_.disk(ref))) CarryOut(op, disk_.back().reads);
          break;
        case Effects::Op::kArm:
          timers_[static_cast<size_t>(effects_.timer(ref).timer)] = effects_.timer(ref).at;
          break;
        case Effects::Op::kCancel:
          timers_[static_cast<size_t>(effects_.timer(ref).timer)] = kNever;
          break;
        default:
          OnEffect(effects_, ref);
      }
    }
    OnStepped(effects_);
    effects_.Clear();
  }

  // Of all that is written only a snapshot is read back.
  void CarryOut(const FileOp& op, std::vector<Blob>& reads) {
    if (op.kind == FileOp::kRead) reads.emplace_back(std::string_view(snapshot_).substr(op.offset, op.length));
    if (op.file.kind != FileKind::kSnapshotTmp) return;
    if (op.kind == FileOp::kCreate) snapshot_.clear();
    if (op.kind == FileOp::kWrite) snapshot_.append(op.bytes.view());
  }

  struct Done {
    Lane lane;
    Ticket ticket;
    std::vector<Blob> reads;
  };

  Server server_;
  Effects effects_;
  Time now_ = kSecond;
  std::array<Time, kTimerCount> timers_;
  std::deque<Done> disk_;  // batches that were asked for
  bool disk_held_ = false;
  std::string snapshot_;   // the latest one that was written
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_TESTING_LONE_DRIVER_H_
