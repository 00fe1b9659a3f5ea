#include "core/admission/backlog.h"

#include "core/base/check.h"

namespace bramah::admission {
namespace {

// With what the objects take.
size_t QueuedBytesOf(const v1::Request& request) { return request.ByteSizeLong() + (1 << 10); }

}  // namespace

void Backlog::Push(ConnId client, const v1::Request& request) {
  if (bytes_ >= kTotalBytesMax) return;
  Queue& queue = queues_[client];
  if (queue.bytes >= kClientBytesMax) return;
  const auto [kept, first] = queue.requests.try_emplace(request.id());
  if (first) queue.arrivals.push_back(request.id());
  const size_t replaced = first ? 0 : QueuedBytesOf(kept->second);
  kept->second = request;
  queue.bytes -= replaced;
  bytes_ -= replaced;
  queue.bytes += QueuedBytesOf(request);
  bytes_ += QueuedBytesOf(request);
}

std::pair<ConnId, v1::Request> Backlog::Pop() {
  BRAMAH_CHECK(!empty());
  auto next = queues_.upper_bound(served_);
  if (next == queues_.end()) next = queues_.begin();
  served_ = next->first;
  return {served_, PopOf(served_)};
}

v1::Request Backlog::PopOf(ConnId client) {
  Queue& queue = queues_.at(client);
  BRAMAH_CHECK(!queue.requests.empty() && bytes_ >= queue.bytes);
  v1::Request request = std::move(queue.requests.extract(queue.arrivals.front()).mapped());
  queue.arrivals.pop_front();
  queue.bytes -= QueuedBytesOf(request);
  bytes_ -= QueuedBytesOf(request);
  if (queue.requests.empty()) queues_.erase(client);
  return request;
}

void Backlog::List(ConnId client, v1::Ping& list) const {
  if (Has(client)) list.mutable_waiting()->Add(queues_.at(client).arrivals.begin(), queues_.at(client).arrivals.end());
}

void Backlog::Drop(ConnId client) {
  const auto queue = queues_.extract(client);
  if (!queue.empty()) bytes_ -= queue.mapped().bytes;
}

}  // namespace bramah::admission
