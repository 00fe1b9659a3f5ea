// Disk batches under way: how long they take, what becomes of them, and the messages that wait for them.
#include <algorithm>

#include "sim/plan/streams.h"
#include "sim/world/world.h"

namespace bramah::sim {

Duration World::OperationTime(FileOp::Kind kind, uint64_t draw) const {
  const bool sync = kind == FileOp::kSyncData || kind == FileOp::kSyncDir;
  return sync ? Between(draw, disk_times_.sync_min_ns(), disk_times_.sync_max_ns())
              : Between(draw, disk_times_.write_min_ns(), disk_times_.write_max_ns());
}

Duration World::BatchTime(const Host& host, const Batch& batch) const {
  Duration sum = host.disk_faults.slow_disk;
  for (size_t i = 0; i < batch.ops.size(); ++i) {
    sum += OperationTime(batch.ops[i].kind, Draw(plan_.seed(), Stream::kBatch, host.id, host.batches << 16 ^ i));
  }
  return sum;
}

void World::BeginBatch(Host& host, Lane lane) {
  Batch& batch = host.lanes[static_cast<size_t>(lane)];
  ++host.batches;
  if (host.disk_faults.slow_disk > 0) TakeEffect(v1::Fault::SLOW_DISK, {host.id});
  batch.ends_at = now_ + BatchTime(host, batch);
  if (plan_.disk().bytes_per_second() > 0) batch.ends_at += ShareDiskBandwidth(host, lane);
  ScheduleBatchEnd(host, lane);
}

void World::ScheduleBatchEnd(const Host& host, Lane lane) {
  Schedule(host.lanes[static_cast<size_t>(lane)].ends_at,
           {.kind = Happening::kDisk, .small = static_cast<uint8_t>(lane), .process = host.id, .incarnation = host.incarnation});
}

void World::OnDiskTime(Host& host, Lane lane) {
  if (host.lanes[static_cast<size_t>(lane)].ends_at > now_) return ScheduleBatchEnd(host, lane);
  RunBatch(host, host.lanes[static_cast<size_t>(lane)]);
  host.lanes[static_cast<size_t>(lane)].ran = true;
  const Happening ready{
      .kind = Happening::kDiskReady, .small = static_cast<uint8_t>(lane), .process = host.id, .incarnation = host.incarnation};
  Dispatch(ready);
}

// The replica then loses what it has confirmed. Short of full strength, the cell must be able to spare it, and the process must
// get to record the loss.
bool World::MayFailLateSync(const Host& host, bool running) const {
  if (plan_.full_strength()) return true;
  const bool prompt = running && !host.paused && !host.cpu.takes_time();
  return plan_.late_syncs_fail() && prompt && !host.between_effects.armed && MayLoseMachine(host);
}

// A replica that halts because a late sync failed marks its directory, and its driver waits for that. Returns whether it did.
bool World::FinishLossMark(Host& host) {
  for (Batch& batch : host.lanes) {
    if (!batch.busy || batch.ran || batch.ops.empty()) continue;
    if (batch.ops[0].file.kind != FileKind::kUnsynced || batch.ops[0].file.seq != 0) continue;
    for (const FileOp& op : batch.ops) host.disk.Apply(op, &batch.reads);
    batch.ran = true;
    return true;
  }
  return false;
}

// The first thing that is wrong with `op`, if a fault of the plan is due.
std::optional<DiskError> World::InjectedError(Host& host, const FileOp& op, bool running) {
  constexpr uint64_t kServiceFileBytesMax = 1 << 30;  // The simulator keeps each file in memory.
  if (op.file.kind == FileKind::kNamed && std::max(op.offset, op.length) > kServiceFileBytesMax) return DiskError::kNoSpace;
  switch (op.kind) {
    case FileOp::kSyncData:
    case FileOp::kSyncDir:
      if (op.kind == FileOp::kSyncData && host.disk_faults.no_space > 0 && plan_.disk().syncs_need_space()) {
        host.disk.FailSync(op);
        TakeEffect(v1::Fault::NO_SPACE, {host.id});
        Notify(&Observer::SyncFailed, host.id, op.file);
        return DiskError::kNoSpace;
      }
      if (host.disk_faults.sync_failures == 0) return std::nullopt;
      if (op.file.kind == FileKind::kSegment && plan_.knobs().durability() != v1::Knobs::ALWAYS &&
          !MayFailLateSync(host, running)) {
        Notify(&Observer::Weakened, "FAIL_SYNC spared the log of " + host.name + ", which is synced late");
        return std::nullopt;
      }
      --host.disk_faults.sync_failures;
      TakeEffect(v1::Fault::FAIL_SYNC, {host.id});
      host.disk.FailSync(op);
      return DiskError::kSyncIo;
    case FileOp::kWrite:
    case FileOp::kZeroFill:
      if (plan_.disk().volume_bytes() > 0 && host.actor == nullptr && host.disk.Grows(op) &&
          host.disk.BytesAfter(op) > plan_.disk().volume_bytes()) {
        Notify(&Observer::VolumeFilled, host.id);
        return DiskError::kNoSpace;
      }
      if (host.disk_faults.no_space > 0 && host.disk.Grows(op) && host.disk.BytesAfter(op) > host.disk_faults.bytes_allowed) {
        TakeEffect(v1::Fault::NO_SPACE, {host.id});
        return DiskError::kNoSpace;
      }
      if (host.disk_faults.write_failures == 0) return std::nullopt;
      --host.disk_faults.write_failures;
      TakeEffect(v1::Fault::FAIL_WRITE, {host.id});
      return DiskError::kWriteIo;
    default:
      return std::nullopt;
  }
}

void World::RunBatch(Host& host, Batch& batch) {
  for (size_t i = 0; i < batch.ops.size(); ++i) {
    const FileOp& op = batch.ops[i];
    std::optional<DiskError> error = InjectedError(host, op, /*running=*/batch.busy);
    if (!error) {
      error = host.disk.Apply(op, &batch.reads);
      if (error && op.file.kind != FileKind::kNamed) Notify(&Observer::FileMissed, host.id, op);
    }
    if (error) {
      batch.failed = true;
      batch.failed_op = static_cast<uint16_t>(i);
      batch.error = *error;
      return;
    }
    if (host.actor == nullptr) Notify(&Observer::DiskOperation, host.id, op);
  }
}

void World::OnDiskReady(Host& host, Lane lane) {
  if (ServiceOf(host.id) != nullptr) return OnServiceBatchEnded(host);
  Batch& batch = host.lanes[static_cast<size_t>(lane)];
  batch.busy = false;
  if (batch.failed) {
    const uint64_t hash = FoldHash(batch.ticket, uint64_t{batch.failed_op} << 8 | static_cast<uint64_t>(batch.error));
    const FileOp& op = batch.ops[batch.failed_op];
    host.disk_faults.late_sync_failed =
        op.kind == FileOp::kSyncData && op.file.kind == FileKind::kSegment && host.handshake.listening && HasLostPromise(host);
    Step(host, DiskFailed{lane, batch.ticket, batch.failed_op, batch.error}, hash);
    host.disk_faults.late_sync_failed = false;
    return;
  }
  host.done[static_cast<size_t>(lane)] = batch.ticket;
  ReleaseHeld(host);
  uint64_t hash = batch.ticket << 1 | static_cast<uint64_t>(lane);
  for (const Blob& blob : batch.reads) hash = FoldHash(hash, Hash64(blob.view()));
  // The step may start the next batch of this lane.
  std::vector<Blob> reads;
  reads.swap(batch.reads);
  if (host.handshake.listening && !reads.empty() && host.garbler.Garble(batch.ops.back(), reads))
    Notify(&Observer::Garbled, host.id);
  TakeEffectOfGarbler(host);
  const uint32_t incarnation = host.incarnation;
  Step(host, DiskDone{lane, batch.ticket, reads}, hash);
  if (host.node == nullptr || host.incarnation != incarnation || host.paused || RoomOf(host) == host.disk_faults.room_told)
    return;
  host.disk_faults.room_told = RoomOf(host);
  Step(host, DiskRoom{host.disk_faults.room_told}, host.disk_faults.room_told);
}

// It is 0 only if the volume has no size.
uint64_t World::RoomOf(const Host& host) const {
  if (host.disk_faults.no_space == 0 || plan_.disk().volume_bytes() == 0) return plan_.disk().volume_bytes();
  return std::min(plan_.disk().volume_bytes(), std::max({host.disk_faults.bytes_allowed, host.disk.BytesAfter({}), uint64_t{1}}));
}

void World::ReleaseHeld(Host& host) {
  size_t kept = 0;
  for (size_t i = 0; i < host.held.size(); ++i) {
    const Held held = host.held[i];
    if (held.after.log > host.done[0] || held.after.bulk > host.done[1]) {
      host.held[kept++] = held;
    } else if (connections_.at(held.end).state == Connection::kUp) {
      Leave(host, held.end, held.frame, held.claim, held.message);
    } else {
      frames_.Release(held.frame);
    }
  }
  host.held.resize(kept);
}

// The process dies: of each batch under way a drawn prefix was done, and possibly the beginning of one more write.
void World::CutBatches(Host& host) {
  for (size_t lane = 0; lane < host.lanes.size(); ++lane) {
    Batch batch = std::exchange(host.lanes[lane], Batch());
    if (!batch.busy || batch.ran) continue;
    const uint64_t draw = Draw(plan_.seed(), Stream::kCrashCut, host.id, uint64_t{host.crashes} << 8 | (lane + 1));
    const size_t done = Below(draw, batch.ops.size() + 1);
    const FileOp next = done < batch.ops.size() ? batch.ops[done] : FileOp();
    batch.ops.resize(done);
    batch.busy = false;
    RunBatch(host, batch);
    if (!batch.failed) host.disk.ApplyPrefix(next, Below(Scramble(draw), next.bytes.size() + 1));
  }
}

}  // namespace bramah::sim
