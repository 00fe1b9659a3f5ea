#include "core/zk/meter.h"

#include <algorithm>

#include "core/zk/jute.h"
#include "core/zk/protocol.h"

namespace bramah::zk {
namespace {

void AddLatency(Duration latency, Traffic& traffic) {
  traffic.latency_min = traffic.answered++ == 0 ? latency : std::min(traffic.latency_min, latency);
  traffic.latency_max = std::max(traffic.latency_max, latency);
  if (__builtin_add_overflow(traffic.latency_sum, latency, &traffic.latency_sum)) traffic.latency_sum = kNever;
}

}  // namespace

template <class Found>
void Meter::Scanner::Scan(std::string_view bytes, const Found& found) {
  constexpr size_t kHeadBytes = 8;
  while (!bytes.empty()) {
    const size_t taken = std::min(bytes.size(), skip > 0 ? skip : kHeadBytes - head.size());
    if (skip > 0) {
      skip -= taken;
    } else if (head.append(bytes.substr(0, taken)).size() == kHeadBytes) {
      JuteReader in(head);
      skip = std::max<uint32_t>(4, static_cast<uint32_t>(in.Int())) - 4;
      found(in.Int());
      head.clear();
    }
    bytes.remove_prefix(taken);
  }
}

void Meter::Receive(Time now, std::string_view bytes, Traffic& total) {
  const uint64_t before = traffic_.received;
  in_.Scan(bytes, [this](int32_t) { ++traffic_.received; });
  total.received += traffic_.received - before;
  if (traffic_.received > before) arrivals_.push_back({now, traffic_.received});
}

void Meter::Send(Time now, std::string_view bytes, Traffic& total) {
  auto arrival = arrivals_.begin();
  out_.Scan(bytes, [&](int32_t xid) {
    ++traffic_.sent;
    ++total.sent;
    if (xid == kEventXid || arrival == arrivals_.end()) return;
    AddLatency(now - arrival->at, traffic_);
    AddLatency(now - arrival->at, total);
    if (traffic_.answered == arrival->upto) ++arrival;
  });
  arrivals_.erase(arrivals_.begin(), arrival);
}

}  // namespace bramah::zk
