#include "core/zk/import/server_tree.h"

#include <algorithm>

#include "core/zk/jute.h"

namespace bramah::zk {
namespace {

// Encodes UTF-8 as Java does for a character set that has only the code points below `limit`, at most 256.
std::string InSingleBytes(std::string_view text, uint32_t limit) {
  std::string encoded;
  for (size_t at = 0; at < text.size();) {
    const auto lead = static_cast<unsigned char>(text[at++]);
    uint32_t code = lead < 0x80 ? lead : lead < 0xe0 ? lead & 0x1fU : limit;
    for (; lead >= 0x80 && at < text.size() && (text[at] & 0xc0) == 0x80; ++at) {
      code = std::min(limit, code << 6 | (static_cast<unsigned char>(text[at]) & 0x3fU));
    }
    encoded += code < limit ? static_cast<char>(code) : '?';
  }
  return encoded;
}

std::string DigestedStat(const Record& record) {
  std::string bytes;
  JuteWriter out(&bytes);
  for (const Position zxid : {record.czxid, record.mzxid, record.pzxid}) out.Long(static_cast<int64_t>(zxid.value()));
  out.Long(record.ctime);
  out.Long(record.mtime);
  for (const uint32_t counter : {record.version, record.children_made, record.aversion}) out.Int(static_cast<int32_t>(counter));
  out.Long(static_cast<int64_t>(record.owner.value()));
  return bytes;
}

}  // namespace

void SetStoredData(std::optional<std::string_view> data, Record& record) {
  record.data = Blob(data.value_or(""));
  record.null_data = !data.has_value();
}

const ServerNode* ServerTree::Find(std::string_view path) const {
  const auto entry = entries_.find(path);
  return entry == entries_.end() ? nullptr : &entry->second.node;
}

void ServerTree::Put(std::string_view path, ServerNode node) {
  Erase(path);
  Entry entry{std::move(node)};
  const std::string_view digested = path == "/" ? "" : path;
  const std::array<std::string, kCharsets> encodings = {std::string(digested), InSingleBytes(digested, 0x80),
                                                        InSingleBytes(digested, 0x100)};
  for (size_t i = 0; i < kCharsets; ++i) {
    const bool same = i > 0 && encodings[i] == encodings[0];
    entry.heads[i] = same ? entry.heads[0] : crc32_(crc32_(0, encodings[i]), entry.node.record.data.view());
  }
  Count(path, entry, true);
  if (entry.node.record.owner) owned_.emplace(entry.node.record.owner.value(), path);
  entries_.emplace(path, std::move(entry));
}

void ServerTree::Erase(std::string_view path) {
  const auto entry = entries_.find(path);
  if (entry == entries_.end()) return;
  Count(path, entry->second, false);
  if (const SessionId owner = entry->second.node.record.owner) owned_.erase({owner.value(), entry->first});
  entries_.erase(entry);
}

void ServerTree::Count(std::string_view path, const Entry& entry, bool add) {
  if (IsServersOwn(path)) return;
  const std::string stat = DigestedStat(entry.node.record);
  uint64_t crc = 0;
  for (size_t i = 0; i < kCharsets; ++i) {
    if (i == 0 || entry.heads[i] != entry.heads[i - 1]) crc = crc32_(entry.heads[i], stat);
    digests_[i] = add ? digests_[i] + crc : digests_[i] - crc;
  }
}

std::vector<std::string> ServerTree::OwnedBy(uint64_t owner) const {
  std::vector<std::string> paths;
  for (auto at = owned_.lower_bound({owner, ""}); at != owned_.end() && at->first == owner; ++at) paths.push_back(at->second);
  return paths;
}

std::vector<std::string> ServerTree::Ephemerals() const {
  std::vector<std::string> paths;
  for (const auto& [path, entry] : entries_) {
    if (entry.node.ephemeral() && path != "/") paths.push_back(path);
  }
  return paths;
}

bool ServerTree::HasDigest(uint64_t digest) const { return std::ranges::find(digests_, digest) != digests_.end(); }

std::optional<std::pair<std::string, ServerNode>> ServerTree::TakeFirst() {
  if (entries_.empty()) return std::nullopt;
  std::pair first(entries_.begin()->first, entries_.begin()->second.node);
  Erase(first.first);
  return first;
}

}  // namespace bramah::zk
