// Carrying out what a step asked for, in order.
#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "sim/plan/streams.h"
#include "sim/world/world.h"

namespace bramah::sim {

void World::CarryOut(Host& host, size_t count) {
  CarryOutEach(host, count);
  ForgetLatest();
}

void World::CarryOutEach(Host& host, size_t count) {
  const uint32_t incarnation = host.incarnation;
  for (size_t i = 0; i < count; ++i) {
    const Effects::Ref ref = effects_.ops()[i];
    Fold(static_cast<uint64_t>(ref.op));
    switch (ref.op) {
      case Effects::Op::kSend:
        OnSend(host, effects_.send(ref));
        break;
      case Effects::Op::kDisk:
        OnDisk(host, effects_.disk(ref));
        break;
      case Effects::Op::kArm:
        OnArm(host, effects_.timer(ref));
        break;
      case Effects::Op::kCancel:
        Fold(static_cast<uint64_t>(effects_.timer(ref).timer));
        host.timers[static_cast<size_t>(effects_.timer(ref).timer)].local = kNever;
        host.timers[static_cast<size_t>(effects_.timer(ref).timer)].deadline = kNever;
        break;
      case Effects::Op::kReply:
        OnReply(host, effects_.reply(ref));
        break;
      case Effects::Op::kConnect:
        OnConnect(host, effects_.connect(ref));
        break;
      case Effects::Op::kListen:
        OnListen(host, effects_.connect(ref));
        break;
      case Effects::Op::kClose:
        Fold(effects_.close(ref).conn.value());
        OnClose(host, effects_.close(ref).conn);
        break;
      case Effects::Op::kEvent: {
        const CoreEvent& event = effects_.event(ref);
        FoldEvent(event);
        if (event.kind == CoreEvent::kRecovered) host.once.recovered = true;
        if (event.kind == CoreEvent::kCommitAdvanced) host.once.committed = true;
        if (event.kind == CoreEvent::kSessionOpened) host.load.had_session = true;
        if (host.actor != nullptr) host.actor->Told(event);
        if (event.kind == CoreEvent::kSessionEnded && host.actor != nullptr) host.actor->SessionEnded();
        if (event.kind >= CoreEvent::kContentsModified && host.actor != nullptr) host.actor->Notified(event);
        break;
      }
      case Effects::Op::kHalt:
        OnHalt(host, effects_.halt(ref));
        break;
    }
    if (host.node == nullptr || host.incarnation != incarnation) return;
  }
  if (host.actor != nullptr && !host.actor->wishes().empty()) GrantWishes(host);
}

void World::FoldEvent(const CoreEvent& event) {
  Fold(uint64_t{event.kind} | uint64_t{event.effect} << 8 | static_cast<uint64_t>(event.command) << 16 |
       static_cast<uint64_t>(event.code) << 24 | static_cast<uint64_t>(event.mode) << 32 | uint64_t{event.reason} << 40);
  Fold(event.replica.value() ^ event.term.value() << 8 ^ event.index.value() << 32);
  Fold(event.epoch.value() ^ event.session.value() << 20);
  Fold(event.seq.value() ^ event.handle.value() << 24);
  Fold(event.generation.value() ^ event.content_generation << 40);
  Fold(static_cast<uint64_t>(event.time));
}

// At most one queue entry per timer matters: one that comes out early is pushed again, so arming later costs nothing.
void World::OnArm(Host& host, const Effects::TimerOp& op) {
  Timer& timer = host.timers[static_cast<size_t>(op.timer)];
  Fold(static_cast<uint64_t>(op.timer));
  Fold(static_cast<uint64_t>(op.at));
  timer.local = op.at;
  SetDeadline(host, op.timer);
}

void World::SetDeadline(Host& host, TimerId id) {
  Timer& timer = host.timers[static_cast<size_t>(id)];
  timer.deadline = timer.local == kNever ? kNever : std::max(now_, host.clock.ToReal(timer.local));
  if (timer.queued <= timer.deadline) return;
  timer.queued = timer.deadline;
  Schedule(timer.deadline,
           {.kind = Happening::kTimer, .small = static_cast<uint8_t>(id), .process = host.id, .incarnation = host.incarnation});
}

void World::OnSend(Host& host, const Effects::SendOp& op) {
  Fold(op.to.value());
  const ConnectionEnd end = FindEnd(host, op.to);
  if (!end || connections_.at(end).state != Connection::kUp) return;
  const FrameId id = FrameOf(op);
  Fold(frames_.hash(id));
  Spend(host, plan_.cpu().byte_ns() * static_cast<Duration>(frames_.size(id)));
  Fold(op.after.log ^ op.after.bulk << 32);
  const Claim claim = ClaimOf({op.kind, op.body});
  const MessageId message = messages_sent_++;
  Notify(&Observer::Sent, message, host.id, connections_.at(end.other()).process, op.kind, frames_.size(id));
  const Held send{end, id, op.after, claim, message};
  if (IsWorking(host)) return AwaitProcessor(host, {.kind = Output::kSend, .send = send});
  LeaveOrHold(host, send);
}

void World::LeaveOrHold(Host& host, const Held& send) {
  const bool is_durable = send.after.log <= host.done[0] && send.after.bulk <= host.done[1];
  if (is_durable) return Leave(host, send.end, send.frame, send.claim, send.message);
  host.held.push_back(send);
}

// A frame of this message, with a reference for the caller. What goes to several receivers is encoded once.
FrameId World::FrameOf(const Effects::SendOp& op) {
  if (op.body != latest_.body) {
    ForgetLatest();
    latest_.frame = frames_.Encode(op.kind, *op.body);
    latest_.body = op.body;
  }
  frames_.Share(latest_.frame);
  return latest_.frame;
}

void World::ForgetLatest() {
  if (latest_.body != nullptr) frames_.Release(latest_.frame);
  latest_.body = nullptr;
}

void World::OnDisk(Host& host, const Effects::DiskOp& op) {
  Batch& batch = host.lanes[static_cast<size_t>(op.lane)];
  BRAMAH_CHECK(!batch.busy);
  Fold(static_cast<uint64_t>(op.lane) << 56 ^ op.ticket);
  batch.busy = true;
  batch.ran = false;
  batch.failed = false;
  batch.ticket = op.ticket;
  batch.ops.assign(effects_.file_ops(op).begin(), effects_.file_ops(op).end());
  batch.reads.clear();
  for (const FileOp& file_op : batch.ops) {
    Fold(uint64_t{file_op.kind} | static_cast<uint64_t>(file_op.file.kind) << 8 | static_cast<uint64_t>(file_op.to.kind) << 16);
    Fold(file_op.file.seq ^ file_op.to.seq << 32);
    Fold(file_op.offset ^ file_op.length << 32);
    if (!file_op.bytes.empty()) Fold(Hash64(file_op.bytes.view()));
  }
  if (IsWorking(host)) return AwaitProcessor(host, {.kind = Output::kBatch, .lane = op.lane});
  BeginBatch(host, op.lane);
}

void World::OnReply(Host& host, const Effects::ReplyOp& op) {
  Fold(op.call.value());
  scratch_.clear();
  op.outcome->AppendToString(&scratch_);
  Fold(Hash64(scratch_));
  if (host.actor == nullptr) return;
  Notify(&Observer::Answered, host.id, op.call, *op.outcome);
  host.actor->Answered(op.call, *op.outcome);
}

// A replica whose disk or memory failed is restarted. One that stopped in the middle of formatting is formatted anew: it has
// promised nothing yet. Any other halt but that of a stale replica is final.
void World::OnHalt(Host& host, const Effects::HaltOp& op) {
  Fold(static_cast<uint64_t>(op.why));
  ReleaseOutputs(host, kNever);  // The process ends after the effects before the halt.
  const std::string detail = host.name + " halted: " + op.detail;
  Notify(&Observer::Halted, host.id, op);
  const uint64_t draw = Draw(plan_.seed(), Stream::kRestart, host.id, host.incarnation);
  const Duration restart = Between(draw, 10 * kMillisecond, 500 * kMillisecond);
  if (op.why == HaltReason::kDiskFailure) {
    const bool lost = host.disk_faults.late_sync_failed;
    if (!FinishLossMark(host) && lost && observer_ != nullptr) {
      observer_->Report("raft.durable_before_ack", now_, host.name + " halts without recording that a late sync failed");
    }
    Crash(host, false, restart);
    if (lost && !std::exchange(host.disk_faults.disk_lost, true)) Notify(&Observer::DiskLost, host.id);
    return;
  }
  if (op.why == HaltReason::kDivergedState && host.garbler.ExplainDivergence()) return Crash(host, false, restart);
  if (op.why == HaltReason::kIncompleteFormat && !host.once.recovered) {
    host.disk.Wipe();
    return Crash(host, false, restart);
  }
  // The service manager tries once more, so that the replica shows that it stays stopped. The checkers judge whether it had to.
  if (op.why == HaltReason::kStaleDirectory) {
    host.halt = host.handshake.listening ? std::nullopt : std::optional(op.why);
    return Crash(host, false, host.halt.has_value() ? kNever : restart);
  }
  host.halt = op.why;
  const HaltReason why = op.why;
  Crash(host, false, kNever);
  Notify(&Observer::HaltedForGood, host.id, why, detail);
}

}  // namespace bramah::sim
