#include "net_real/metrics/replica_metrics.h"

#include <cmath>

namespace bramah::net_real {

void Latencies::Observe(Duration latency) {
  size_t bucket = 0;
  while (bucket < kBounds.size() && latency > kBounds[bucket]) ++bucket;
  ++counts_[bucket];
  sum_ += static_cast<double>(latency);
}

prometheus::ClientMetric::Histogram Latencies::Collect() const {
  prometheus::ClientMetric::Histogram histogram;
  histogram.sample_sum = sum_ / kSecond;
  for (size_t i = 0; i < counts_.size(); ++i) {
    histogram.sample_count += counts_[i];
    histogram.bucket.push_back(
        {histogram.sample_count, i < kBounds.size() ? static_cast<double>(kBounds[i]) / kSecond : INFINITY});
  }
  return histogram;
}

void Tally::Hear(const Message& message) {
  if (message.kind == MessageKind::kKeepAlive) ++keepalives;
  if (message.kind == MessageKind::kCreateSession) ++requests[v1::CREATE_SESSION];
  const auto* const request = message.As<v1::Request>();
  if (request == nullptr) return;
  const v1::CommandKind kind = request->command().kind();
  ++requests[v1::CommandKind_IsValid(kind) ? kind : v1::NONE];
}

}  // namespace bramah::net_real
