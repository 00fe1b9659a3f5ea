#include "core/zk/store/tree.h"

#include <utility>
#include <vector>

#include "core/base/check.h"

namespace bramah::zk {
namespace {

uint64_t HashOfRecord(const Record& node, uint64_t data_hash) {
  uint64_t hash = Hash64(node.name.view());
  for (const uint64_t word : {node.id.value(), node.parent.value(), data_hash, Hash64(node.acl.view()), node.czxid.value(),
                              node.mzxid.value(), node.pzxid.value(), static_cast<uint64_t>(node.ctime),
                              static_cast<uint64_t>(node.mtime), node.owner.value(), uint64_t{node.version} << 32 | node.aversion,
                              uint64_t{node.children_made} << 32 | (node.null_data ? 1U : 0U) | (node.container ? 2U : 0U)}) {
    hash = FoldHash(hash, word);
  }
  return node.ttl_ms == 0 ? hash : FoldHash(hash, node.ttl_ms);
}

uint64_t BytesOfRecord(const Record& node) { return node.name.size() + node.data.size() + node.acl.size(); }

}  // namespace

Stat StatOf(const Znode& node) {
  return {.czxid = node.czxid,
          .mzxid = node.mzxid,
          .ctime = node.ctime,
          .mtime = node.mtime,
          .version = node.version,
          .cversion = 2 * node.children_made - node.child_count(),
          .aversion = node.aversion,
          .owner = node.owner,
          .data_length = static_cast<uint32_t>(node.data.size()),
          .child_count = node.child_count(),
          .pzxid = node.pzxid};
}

const Znode* Tree::Find(std::string_view path) const {
  if (!path.starts_with('/')) return nullptr;
  const Znode* node = Find(root_);
  if (path.size() == 1) return node;
  for (size_t begin = 1; node != nullptr && begin <= path.size();) {
    const std::string_view name = path.substr(begin, path.find('/', begin) - begin);
    node = FindChild(*node, name);
    begin += name.size() + 1;
  }
  return node;
}

const Znode* Tree::FindChild(const Znode& parent, std::string_view name) const {
  if (!parent.children) return nullptr;
  const auto child = parent.children->find(name);
  return child == parent.children->end() ? nullptr : Find(child->second);
}

std::string Tree::PathOf(const Znode& node) const {
  std::vector<std::string_view> names;
  for (const Znode* at = &node; at->parent; at = Find(at->parent)) names.push_back(at->name.view());
  std::string path;
  for (auto name = names.rbegin(); name != names.rend(); ++name) path.append("/").append(*name);
  return path.empty() ? "/" : path;
}

const Znode& Tree::Add(Record record) {
  BRAMAH_CHECK(nodes_.size() == 0 ? !record.parent : record.id > nodes_.last() && Find(record.parent) != nullptr);
  Znode& node = *nodes_.Add({std::move(record)});
  node.data_hash = Hash64(node.data.view());
  Count(node);
  if (!node.parent) {
    root_ = node.id;
    return node;
  }
  Znode& parent = *nodes_.Find(node.parent);
  if (!parent.children) parent.children = Box<Znode::Children>(Znode::Children());
  const bool is_new = parent.children->emplace(node.name.view(), node.id).second;
  BRAMAH_CHECK(is_new);
  AddDescendants(node.parent, 1);
  return node;
}

void Tree::Remove(ZnodeId id) {
  BRAMAH_CHECK(Find(id) != nullptr);
  const Znode& node = *Find(id);
  BRAMAH_CHECK(node.parent && !node.children);
  Znode& parent = *nodes_.Find(node.parent);
  parent.children->erase(node.name.view());
  if (parent.children->empty()) parent.children = {};
  AddDescendants(node.parent, ~uint32_t{0});
  Discount(node);
  nodes_.Remove(id);
}

void Tree::AddDescendants(ZnodeId from, uint32_t more) {
  for (Znode* node = nodes_.Find(from); node != nullptr; node = nodes_.Find(node->parent)) node->descendants += more;
}

Blob Tree::ShareAcl(std::string_view acl, const Blob& neighbour) {
  if (acl.empty()) return {};
  if (acl == neighbour.view()) return neighbour;
  if (acl != latest_acl_.view()) latest_acl_ = Blob(acl);
  return latest_acl_;
}

void Tree::Count(const Znode& node) {
  digest_ += HashOfRecord(node, node.data_hash);
  bytes_ += BytesOfRecord(node);
}

void Tree::Discount(const Znode& node) {
  digest_ -= HashOfRecord(node, node.data_hash);
  bytes_ -= BytesOfRecord(node);
}

uint64_t Tree::DigestSlow() const {
  uint64_t digest = 0;
  for (const auto& [id, node] : nodes_) digest += HashOfRecord(*node, Hash64(node->data.view()));
  return digest;
}

}  // namespace bramah::zk
