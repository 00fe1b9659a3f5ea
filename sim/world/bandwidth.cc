// Limited bandwidth: of connections, of network interfaces and of disks.
#include <algorithm>
#include <cstdint>

#include "sim/plan/plan.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

// The most bytes that wait on one connection, as in net_real::Limits::unread.
constexpr uint64_t kQueuedBytesMax = 8 << 20;

// REQUIRES: `bytes_per_second` is not 0.
Duration TransferTime(uint64_t bytes, uint64_t bytes_per_second) {
  const unsigned __int128 time = static_cast<unsigned __int128>(bytes) * kSecond / bytes_per_second;
  return static_cast<Duration>(std::min<unsigned __int128>(time, kTimeMax));
}

}  // namespace

// The bytes pass the connection and the interface at the same time, so the slower of the two decides.
void World::AwaitBandwidth(Host& host, ConnectionEnd end, size_t bytes, Fate& fate) {
  Connection::End& from = connections_.at(end);
  Time sent = now_;
  if (const uint64_t rate = plan_.network().bytes_per_second(); rate > 0) {
    fate.breaks = fate.breaks || from.sent_until - now_ > TransferTime(kQueuedBytesMax, rate);
    from.sent_until = std::max(from.sent_until, now_) + TransferTime(bytes, rate);
    sent = from.sent_until;
  }
  if (const uint64_t rate = plan_.network().interface_bytes_per_second(); rate > 0) {
    // The queue has room for a full connection to each replica.
    Time& sent_until = host.interface.sent_until;
    fate.breaks = fate.breaks || sent_until - now_ > TransferTime(kQueuedBytesMax * replicas_, rate);
    if (!fate.breaks) sent_until = std::max(sent_until, now_) + TransferTime(bytes, rate);
    sent = std::max(sent, sent_until);
  }
  fate.delay += sent - now_;
  fate.second_delay += fate.delay;
  if (fate.late) return;
  from.arrives_at = std::max(from.arrives_at, now_ + fate.delay);
  fate.delay = from.arrives_at - now_;
}

// An idle interface has received the message while it was being sent, so only other messages delay it.
void World::OnAtInterface(Happening what) {
  Time& received_until = hosts_[what.process]->interface.received_until;
  const Duration transfer = TransferTime(frames_.size(what.b), plan_.network().interface_bytes_per_second());
  received_until = std::max(now_, received_until + transfer);
  what.kind = Happening::kFrame;
  Schedule(received_until, what);
}

bool World::IsCongested(ProcessId process) const {
  const Interface& interface = hosts_[process]->interface;
  const Time busy_until = std::max(interface.sent_until, interface.received_until);
  return busy_until > now_ && busy_until - now_ > ElectionMinOf(plan_) / 20;
}

// While both lanes transfer bytes, each gets half of the bandwidth. The one that finishes first thus delays the other by its own
// length, and is delayed by as much.
Duration World::ShareDiskBandwidth(Host& host, Lane lane) {
  static_assert(kLaneCount == 2);
  Batch& batch = host.lanes[static_cast<size_t>(lane)];
  Batch& other = host.lanes[1 - static_cast<size_t>(lane)];
  uint64_t bytes = 0;
  for (const FileOp& op : batch.ops) {
    if (op.kind == FileOp::kWrite) bytes += op.bytes.size();
    if (op.kind == FileOp::kZeroFill || op.kind == FileOp::kRead) bytes += op.length;
  }
  const Duration alone = TransferTime(bytes, plan_.disk().bytes_per_second());
  const Duration shared = std::clamp<Duration>(other.transferred_at - now_, 0, alone);
  other.transferred_at += shared;
  other.ends_at += shared;
  batch.transferred_at = now_ + alone + shared;
  return alone + shared;
}

Duration World::DiskDelayOf(ProcessId process) const {
  const Host& host = *hosts_[process];
  const Time transferred_at = host.lanes[static_cast<size_t>(Lane::kLog)].transferred_at;
  return host.disk_faults.slow_disk + std::max<Duration>(0, transferred_at - now_);
}

}  // namespace bramah::sim
