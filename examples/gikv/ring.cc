#include "ring.h"

#include <algorithm>

namespace gikv {

std::set<int> SourcesOf(const Ring& ring) {
  std::set<int> sources(ring.workers().begin(), ring.workers().end());
  sources.insert(ring.leaving().begin(), ring.leaving().end());
  return sources;
}

bool KnowEverything(const Ring& ring, const std::set<int>& workers) {
  const auto missing = [&](int worker) { return !workers.contains(worker); };
  const std::set<int> sources = SourcesOf(ring);
  return std::count_if(sources.begin(), sources.end(), missing) <= 1 &&
         std::none_of(ring.sole().begin(), ring.sole().end(), missing);
}

Ring WithWorkers(const Ring& ring, const std::vector<int>& workers) {
  std::set<int> leaving = SourcesOf(ring);
  for (const int worker : workers) leaving.erase(worker);
  std::set<int> sole(ring.sole().begin(), ring.sole().end());
  if (workers.size() == 1) sole.insert(workers.front());
  Ring next;
  next.set_number(ring.number() + 1);
  next.mutable_workers()->Add(workers.begin(), workers.end());
  next.mutable_leaving()->Add(leaving.begin(), leaving.end());
  next.mutable_sole()->Add(sole.begin(), sole.end());
  return next;
}

// Any other worker may have shared a record with this one, and now has the only copy.
Ring Forgetting(const Ring& ring, int worker) {
  Ring next = ring;
  next.set_number(ring.number() + 1);
  auto& leaving = *next.mutable_leaving();
  leaving.erase(std::remove(leaving.begin(), leaving.end(), worker), leaving.end());
  const std::set<int> others = SourcesOf(next);
  next.mutable_sole()->Assign(others.begin(), others.end());
  return next;
}

Ring Settled(const Ring& ring) {
  Ring next = ring;
  next.clear_leaving();
  next.clear_sole();
  if (ring.workers_size() == 1) next.add_sole(ring.workers(0));
  return next;
}

bool IsSettled(const Ring& ring) { return ring.leaving().empty() && (ring.workers_size() == 1 || ring.sole().empty()); }

}  // namespace gikv
