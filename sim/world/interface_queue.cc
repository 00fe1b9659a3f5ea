#include "sim/world/interface_queue.h"

namespace bramah::sim {

uint64_t InterfaceQueue::BytesOf(uint32_t connection) const {
  const auto flow = flows_.find(connection);
  return flow == flows_.end() ? 0 : flow->second.bytes;
}

bool InterfaceQueue::EndsWithClose(uint32_t connection) const {
  const auto flow = flows_.find(connection);
  return flow != flows_.end() && flow->second.packets.back().arrival.kind == Happening::kDown;
}

std::vector<Happening> InterfaceQueue::Waiting() const {
  std::vector<Happening> arrivals;
  for (const auto& [connection, flow] : flows_) {
    for (const Packet& packet : flow.packets) arrivals.push_back(packet.arrival);
  }
  return arrivals;
}

void InterfaceQueue::Push(const Packet& packet) {
  if (empty()) turn_ = packet.arrival.a;
  Flow& flow = flows_[packet.arrival.a];
  flow.packets.push_back(packet);
  flow.bytes += packet.bytes;
  bytes_ += packet.bytes;
}

InterfaceQueue::Packet InterfaceQueue::Pop() {
  Flow& flow = flows_.at(turn_);
  const Packet packet = flow.packets.front();
  flow.packets.pop_front();
  flow.bytes -= packet.bytes;
  bytes_ -= packet.bytes;
  if (flow.packets.empty()) flows_.erase(turn_);
  if (empty()) return packet;
  const auto next = flows_.upper_bound(turn_);
  turn_ = next == flows_.end() ? flows_.begin()->first : next->first;
  return packet;
}

}  // namespace bramah::sim
