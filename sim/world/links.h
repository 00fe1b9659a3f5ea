// Links: what the network does to each message between two processes. Fates are keyed by the link, the bytes and how often these
// bytes were sent on the link, so that taking a fault out of a plan leaves the fates of unchanged messages alone.
#ifndef BRAMAH_SIM_WORLD_LINKS_H_
#define BRAMAH_SIM_WORLD_LINKS_H_

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/wire/kinds.h"
#include "sim/plan/plan.pb.h"
#include "sim/plan/regions.h"
#include "sim/world/event_queue.h"

namespace bramah::sim {

struct Fate {
  bool lost = false;
  bool breaks = false;     // its connection breaks instead
  bool duplicate = false;
  bool late = false;       // later messages may overtake it, even where they otherwise keep their order
  bool held = false;       // by a HOLD
  Duration delay = 0;
  Duration second_delay = 0;  // of the duplicate
};

class Links {
 public:
  // `others` come after the `processes` of the plan, whose fates do not depend on them.
  Links(uint64_t seed, const v1::Network& network, uint32_t processes, uint32_t others = 0, RegionMap regions = {});

  // The fate of the next copy of a message with this hash. Not const: it counts repetitions.
  Fate Next(ProcessId from, ProcessId to, uint64_t hash);
  // The delay of a packet that is no message: opening, end or reset of a connection; `key` says which.
  Duration Delay(ProcessId from, ProcessId to, uint64_t key) const;

  bool IsCut(ProcessId from, ProcessId to) const { return InForce(Index(from, to)).cuts > 0; }
  // Whether the link is cut, or drops messages of this kind; and whether it is cut, or drops any kind.
  bool Stops(ProcessId from, ProcessId to, MessageKind kind) const;
  bool StopsAny(ProcessId from, ProcessId to) const { return IsCut(from, to) || InForce(Index(from, to)).drops > 0; }
  // What faults add to the delay of each message.
  Duration SlownessOf(ProcessId from, ProcessId to) const { return InForce(Index(from, to)).slow; }
  // The whole delay of a message that is not late, at most: that of the network, of the regions and of faults.
  Duration LongestDelay(ProcessId from, ProcessId to) const {
    return network_.delay_max_ns() + regions_.Delay(from, to) + SlownessOf(from, to);
  }
  // The same for a message and its response.
  Duration LongestRoundTrip(ProcessId a, ProcessId b) const { return LongestDelay(a, b) + LongestDelay(b, a); }
  // Neither Heal nor Spare shortens the delays between regions.
  const RegionMap& regions() const { return regions_; }
  // How messages fare at present.
  const v1::Network& network() const { return network_; }
  void Cut(ProcessId from, ProcessId to, int by) { paths_[Index(from, to)].cuts += by; }
  void Drop(ProcessId from, ProcessId to, MessageKind kind, int by);
  void Slow(ProcessId from, ProcessId to, Duration by) { paths_[Index(from, to)].slow += by; }
  // The next message that is not cut off takes this long.
  void Hold(ProcessId from, ProcessId to, Duration length) { paths_[Index(from, to)].hold = length; }
  // Whether `from` takes the address of `to` for that of a replica of another cell.
  bool IsMistaken(ProcessId from, ProcessId to) const { return InForce(Index(from, to)).mistaken > 0; }
  void Mistake(ProcessId from, ProcessId to, int by) { paths_[Index(from, to)].mistaken += by; }
  // The RESOLVER fault that `from` meets when it dials the name of `to`, or null. It outlives the links.
  const v1::Fault* ResolverFaultOf(ProcessId from, ProcessId to) const { return InForce(Index(from, to)).resolver; }
  void Misresolve(ProcessId from, ProcessId to, const v1::Fault* fault, int by) {
    const v1::Fault*& latest = paths_[Index(from, to)].resolver;
    if (by > 0 || latest == fault) latest = by > 0 ? fault : nullptr;
  }
  // No cuts, no slow links, no loss, nothing mistaken; the network delays by at most `delay_max`.
  void Heal(Duration delay_max);
  // Suspends the faults of the links among `core`, and of no others.
  void Spare(const std::vector<ProcessId>& core);
  // From now on messages fare as `network` says.
  void Follow(const v1::Network& network) { network_ = network; }

 private:
  struct Path {
    int32_t cuts = 0;  // in force
    int32_t mistaken = 0;  // likewise
    int32_t drops = 0;     // likewise, of all kinds
    Duration slow = 0;
    Duration hold = 0;  // of the next message; 0: its time is drawn
    const v1::Fault* resolver = nullptr;
    bool spared = false;
  };
  struct Repeat {
    uint32_t key = 0;  // the upper half
    uint32_t count = 0;
  };
  // Enough for several seconds of traffic. An older message that returns after its place was taken has its first fate again.
  static constexpr size_t kRepeats = 1 << 14;

  size_t Index(ProcessId from, ProcessId to) const {
    if (from < processes_ && to < processes_) return size_t{from} * processes_ + to;
    return size_t{processes_} * processes_ + size_t{from} * all_ + to;
  }
  Path InForce(size_t link) const { return paths_[link].spared ? Path() : paths_[link]; }
  uint64_t Count(uint64_t key);
  Duration DrawDelay(uint64_t draw) const;

  uint64_t seed_;
  v1::Network network_;
  RegionMap regions_;
  uint32_t processes_;
  uint32_t all_;  // with the others
  std::vector<Path> paths_;
  std::map<std::pair<size_t, MessageKind>, int32_t> drops_;  // in force, by link
  std::vector<Repeat> repeats_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_LINKS_H_
