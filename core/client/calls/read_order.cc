#include "core/client/calls/read_order.h"

#include <iterator>

#include "core/api/path.h"

namespace bramah::client {

void ReadOrder::AddChange(uint64_t change, const std::string& path) {
  paths_.emplace(change, path);
  changes_.emplace(path, change);
}

std::vector<uint64_t> ReadOrder::EndChange(uint64_t change) {
  const auto ended = paths_.extract(change);
  if (ended.empty()) return {};
  changes_.erase({std::move(ended.mapped()), change});
  std::vector<uint64_t> reads;
  waiting_.ForEach(change, [&](uint64_t read) {
    reads.push_back(read);
    waiting_.Erase(change, read);
  });
  return reads;
}

bool ReadOrder::Waits(uint64_t read, const std::string& path) {
  const uint64_t blocker = changes_.empty() ? 0 : FindBlocker(read, path);
  waiting_.Insert(blocker, read);
  return blocker != 0;
}

// Prefers the latest change of a path, which usually ends last.
uint64_t ReadOrder::FindBlocker(uint64_t read, const std::string& path) const {
  for (std::pair<std::string, uint64_t> key(path, read);; key.first.resize(ParentPath(key.first).size())) {
    const auto after = changes_.lower_bound(key);
    if (after != changes_.begin() && std::prev(after)->first == key.first) return std::prev(after)->second;
    if (key.first == "/") break;
  }
  const std::string below = PathBelow(path, "");
  for (auto at = changes_.lower_bound({below, 0}); at != changes_.end() && at->first.starts_with(below); ++at) {
    if (at->second < read) return at->second;
  }
  return 0;
}

}  // namespace bramah::client
