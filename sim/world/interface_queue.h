// InterfaceQueue: the packets that wait in one direction of a network interface. The connections take turns, a packet at a time,
// so that a short message does not wait for the whole backlog of another connection.
#ifndef BRAMAH_SIM_WORLD_INTERFACE_QUEUE_H_
#define BRAMAH_SIM_WORLD_INTERFACE_QUEUE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "sim/world/event_queue.h"

namespace bramah::sim {

class InterfaceQueue {
 public:
  struct Packet {
    Happening arrival;  // The kFrame or kDown that the packet causes at its receiver.
    uint64_t bytes = 0;
  };

  bool empty() const { return flows_.empty(); }
  // Returns the bytes that wait: all of them, or those of one connection.
  uint64_t bytes() const { return bytes_; }
  uint64_t BytesOf(uint32_t connection) const;
  // Returns whether the connection's last packet is its close.
  bool EndsWithClose(uint32_t connection) const;
  // Returns the arrivals of all packets that wait.
  std::vector<Happening> Waiting() const;

  void Push(const Packet& packet);
  // The packet whose turn it is stays at the front until it is popped. REQUIRES: !empty().
  const Packet& front() const { return flows_.at(turn_).packets.front(); }
  Packet Pop();

 private:
  struct Flow {
    std::deque<Packet> packets;  // Never empty.
    uint64_t bytes = 0;
  };

  std::map<uint32_t, Flow> flows_;  // By connection.
  uint32_t turn_ = 0;               // The connection of the front packet.
  uint64_t bytes_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_INTERFACE_QUEUE_H_
