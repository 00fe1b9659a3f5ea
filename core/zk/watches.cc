#include "core/zk/watches.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

constexpr uint8_t kOneShot = kDataWatch | kChildWatch;

// Both indexes hold the path.
uint64_t WatchBytes(std::string_view path) { return 200 + 2 * path.size(); }

uint8_t FiredBy(Change::Kind kind) {
  if (kind == Change::kChildrenChanged) return kChildWatch | kPersistentWatch;
  return kDataWatch | kPersistentWatch | kRecursiveWatch | (kind == Change::kDeleted ? kChildWatch : 0);
}

}  // namespace

void Watches::Add(ConnectionId connection, std::string_view path, uint8_t kinds) {
  BRAMAH_CHECK(kinds != 0);
  auto watchers = by_path_.find(path);
  if (watchers == by_path_.end()) watchers = by_path_.try_emplace(std::string(path)).first;
  uint8_t& set = watchers->second[connection];
  if (set == 0) {
    Owned& owned = by_connection_[connection];
    owned.paths.emplace(path);
    owned.bytes += WatchBytes(path);
    ++size_;
  }
  if ((kinds & ~set & kRecursiveWatch) != 0) ++recursive_;
  set |= kinds;
}

bool Watches::Has(ConnectionId connection, std::string_view path, uint8_t kinds) const {
  const auto watchers = by_path_.find(path);
  if (watchers == by_path_.end()) return false;
  const auto set = watchers->second.find(connection);
  return set != watchers->second.end() && (set->second & kinds) != 0;
}

void Watches::Remove(ConnectionId connection, std::string_view path, uint8_t kinds) {
  if (!Has(connection, path, kinds)) return;
  const auto watchers = by_path_.find(path);
  uint8_t& set = watchers->second[connection];
  if ((set & kinds & kRecursiveWatch) != 0) --recursive_;
  set &= static_cast<uint8_t>(~kinds);
  if (set != 0) return;
  --size_;
  Owned& owned = by_connection_[connection];
  BRAMAH_CHECK(owned.bytes >= WatchBytes(path));
  owned.bytes -= WatchBytes(path);
  owned.paths.erase(watchers->first);
  BRAMAH_CHECK(owned.paths.empty() == (owned.bytes == 0));
  if (owned.paths.empty()) by_connection_.erase(connection);
  watchers->second.erase(connection);
  if (watchers->second.empty()) by_path_.erase(watchers);
}

void Watches::RemoveAll(ConnectionId connection) {
  for (auto owned = by_connection_.find(connection); owned != by_connection_.end(); owned = by_connection_.find(connection)) {
    const std::string path = *owned->second.paths.rbegin();
    Remove(connection, path, UINT8_MAX);
  }
}

void Watches::RemoveSome(size_t most) {
  for (; most > 0 && size_ > 0; --most) {
    const auto& [connection, owned] = *by_connection_.rbegin();
    const std::string path = *owned.paths.rbegin();
    Remove(connection, path, UINT8_MAX);
  }
}

void Watches::Collect(std::string_view path, uint8_t kinds, std::vector<ConnectionId>& hits) const {
  const auto watchers = by_path_.find(path);
  if (watchers == by_path_.end()) return;
  for (const auto& [connection, set] : watchers->second) {
    if ((set & kinds) != 0) hits.push_back(connection);
  }
}

std::vector<ConnectionId> Watches::Fire(const Change& change) {
  std::vector<ConnectionId> hits;
  const uint8_t kinds = FiredBy(change.kind);
  Collect(change.path, kinds, hits);
  for (const ConnectionId hit : hits) Remove(hit, change.path, kinds & kOneShot);
  if (recursive_ == 0 || (kinds & kRecursiveWatch) == 0) return hits;
  for (std::string_view above = change.path; above != "/";) {
    above = ParentOf(above);
    Collect(above, kRecursiveWatch, hits);
  }
  std::sort(hits.begin(), hits.end());
  hits.erase(std::unique(hits.begin(), hits.end()), hits.end());
  return hits;
}

Watches::Usage Watches::UsageOf(ConnectionId connection) const {
  const auto owned = by_connection_.find(connection);
  return owned == by_connection_.end() ? Usage() : Usage{owned->second.paths.size(), owned->second.bytes};
}

}  // namespace bramah::zk
