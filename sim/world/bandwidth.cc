// Limited bandwidth: of connections, of network interfaces and of disks.
#include <algorithm>
#include <cstdint>

#include "sim/plan/plan.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

// The most bytes that wait on one connection, as in net_real::Limits::unread.
constexpr uint64_t kQueuedBytesMax = 8 << 20;
// A close waits for so many bytes of its connection, which the kernel would have taken. A longer backlog is discarded.
constexpr uint64_t kSocketBufferBytes = 64 << 10;

// REQUIRES: `bytes_per_second` is not 0.
Duration TransferTime(uint64_t bytes, uint64_t bytes_per_second) {
  const unsigned __int128 time = static_cast<unsigned __int128>(bytes) * kSecond / bytes_per_second;
  return static_cast<Duration>(std::min<unsigned __int128>(time, kTimeMax));
}

// Queues the close `down` behind the bytes of its connection, if there are a few. Returns whether it did.
bool QueueClose(InterfaceQueue& queue, const Happening& down) {
  const uint64_t waiting = queue.BytesOf(down.a);
  if (waiting == 0 || waiting > kSocketBufferBytes) return false;
  queue.Push({.arrival = down});
  return true;
}

}  // namespace

void World::AwaitConnection(ConnectionEnd end, FrameId frame, Fate& fate) {
  Connection::End& from = connections_.at(end);
  const Connection& connection = connections_.of(end);
  const bool of_client = hosts_[connection.end[0].process]->actor != nullptr && !connection.of_proxy && !connection.zookeeper;
  const uint64_t client_rate = of_client ? plan_.network().client_bytes_per_second() : 0;
  if (const uint64_t rate = client_rate > 0 ? client_rate : plan_.network().bytes_per_second(); rate > 0) {
    const uint64_t bytes = frames_.size(frame);
    const Duration waits = std::max<Duration>(0, from.sent_until - now_);
    const bool overflows = waits > TransferTime(kQueuedBytesMax / (of_client ? LimitsDivisorOf(plan_) : 1), rate);
    const QueuedMessage queued{frames_.kind(frame), bytes, rate, waits, overflows};
    if (of_client) Notify(&Observer::Queued, from.process, connections_.at(end.other()).process, queued);
    fate.breaks = fate.breaks || overflows;
    from.sent_until = std::max(from.sent_until, now_) + TransferTime(bytes, rate);
    fate.delay += from.sent_until - now_;
  }
  fate.second_delay += fate.delay;
  if (fate.late) return;
  from.arrives_at = std::max(from.arrives_at, now_ + fate.delay);
  fate.delay = from.arrives_at - now_;
}

// ----------------------------------------------------------------------------------------------------------------- interfaces

void World::AwaitInterface(Host& host, Interface::Direction direction, const Happening& arrival) {
  InterfaceQueue& queue = host.interface.queues[direction];
  if (queue.BytesOf(arrival.a) > kQueuedBytesMax) {
    frames_.Release(arrival.b);
    Notify(&Observer::Fared, arrival.message, MessageFate::kConnectionBroke);
    for (const uint8_t side : {0, 1}) TellDown({arrival.a, side}, now_, CloseReason::kPeerClosed);
    return;
  }
  const bool was_idle = queue.empty();
  InterfaceQueue::Packet packet{.arrival = arrival, .bytes = frames_.size(arrival.b)};
  packet.arrival.kind = Happening::kFrame;
  queue.Push(packet);
  if (was_idle) ServeInterface(host, direction);
}

// The bytes of a connection that is gone take no time. Otherwise a client that gives up a slow connection and repeats its calls
// on the next would only lengthen the queue.
void World::ServeInterface(Host& host, Interface::Direction direction) {
  InterfaceQueue& queue = host.interface.queues[direction];
  const auto is_abandoned = [&](const Happening& arrival) {
    const ConnectionEnd receiver{arrival.a, arrival.small};
    const ConnectionEnd own = direction == Interface::kIn ? receiver : receiver.other();
    return connections_.at(own).state == Connection::kGone && !queue.EndsWithClose(arrival.a);
  };
  while (!queue.empty() && is_abandoned(queue.front().arrival)) {
    const Happening arrival = queue.Pop().arrival;
    if (direction == Interface::kIn) {
      Schedule(now_, arrival);  // Its receiver answers with a reset.
    } else {
      frames_.Release(arrival.b);
      Notify(&Observer::Fared, arrival.message, MessageFate::kConnectionBroke);
    }
  }
  if (queue.empty()) return;
  // An idle interface has received a message while it was being sent, so only other messages delay it.
  const Time begins = direction == Interface::kIn ? host.interface.received_at : now_;
  const Time done = begins + TransferTime(queue.front().bytes, plan_.network().interface_bytes_per_second());
  Schedule(std::max(now_, done), {.kind = Happening::kInterfaceDone, .small = direction, .process = host.id});
}

void World::OnInterfaceDone(Host& host, Interface::Direction direction) {
  const Happening arrival = host.interface.queues[direction].Pop().arrival;
  if (direction == Interface::kIn) host.interface.received_at = now_;
  ServeInterface(host, direction);
  if (direction == Interface::kIn) return arrival.kind == Happening::kDown ? OnDown(arrival) : OnFrame(arrival);
  const ConnectionEnd sender = ConnectionEnd{arrival.a, arrival.small}.other();
  if (arrival.kind == Happening::kDown) return Reset(sender);
  Transmit(sender, arrival);
}

void World::SendClose(Host& host, ConnectionEnd end) {
  const Happening down{.kind = Happening::kDown, .small = end.other().side, .a = end.connection};
  if (!QueueClose(host.interface.queues[Interface::kOut], down)) Reset(end);
}

void World::ReceiveClose(const Happening& down) {
  if (!QueueClose(hosts_[down.process]->interface.queues[Interface::kIn], down)) OnDown(down);
}

bool World::IsCongested(ProcessId process) const {
  const auto& [out, in] = hosts_[process]->interface.queues;
  const uint64_t bytes = std::max(out.bytes(), in.bytes());
  return bytes > 0 && TransferTime(bytes, plan_.network().interface_bytes_per_second()) > ElectionMinOf(plan_) / 20;
}

// ---------------------------------------------------------------------------------------------------------------------- disks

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
