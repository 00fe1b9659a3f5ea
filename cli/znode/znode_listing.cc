#include "cli/znode/znode_listing.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

// A slash sorts before every other byte, so that a znode's descendants follow it directly.
bool IsBeforeInTree(const ListedZnode& a, const ListedZnode& b) {
  const auto rank = [](char byte) { return byte == '/' ? -1 : static_cast<unsigned char>(byte); };
  return std::ranges::lexicographical_compare(a.path, b.path, {}, rank, rank);
}

// Returns a request for the stat of each child in the responses.
std::vector<ZkRequest> TakeZnodeChildren(const std::vector<ZkRequest>& parents, const std::vector<ZkResponse>& responses,
                                         ZnodeListing* listing) {
  std::vector<ZkRequest> children;
  for (size_t i = 0; i < parents.size(); ++i) {
    const std::string& parent = parents[i].argument;
    if (!responses[i].Is(zk::Error::kOk)) listing->skipped.push_back({parent, FailureOfZnode(parent, responses[i])});
    for (const std::string& name : responses[i].children)
      children.push_back({zk::OpCode::kExists, absl::StrCat(parent, parent == "/" ? "" : "/", name)});
  }
  return children;
}

// Returns a request for the children of each znode that has some.
std::vector<ZkRequest> TakeZnodeStats(const std::vector<ZkRequest>& znodes, const std::vector<ZkResponse>& responses,
                                      ZnodeListing* listing) {
  std::vector<ZkRequest> parents;
  for (size_t i = 0; i < znodes.size(); ++i) {
    const std::string& path = znodes[i].argument;
    if (!responses[i].Is(zk::Error::kOk)) {
      listing->skipped.push_back({path, FailureOfZnode(path, responses[i])});
      continue;
    }
    listing->znodes.push_back({path, responses[i].stat});
    if (responses[i].stat.child_count > 0) parents.push_back({zk::OpCode::kGetChildren, path});
  }
  return parents;
}

}  // namespace

net_real::Failure FailureOfZnode(const std::string& path, const ZkResponse& response) {
  const std::string znode = "the znode " + Escaped(path);
  if (response.Is(zk::Error::kNoNode))
    return {net_real::kExitConflict, "not_found", znode + " does not exist", "see 'bramah znode ls' of its parent"};
  if (response.Is(zk::Error::kNoAuth)) {
    return {net_real::kExitPermission, "permission_denied", "the ACL of " + znode + " does not let you read it",
            "pass --digest or --tls with an identity that it names, and check the password; if it has only sasl entries, log in "
            "as the master's --zookeeper-superuser, or use a ZooKeeper client with SASL"};
  }
  if (response.Is(zk::Error::kMarshallingError))
    return {net_real::kExitBadData, "too_large", "the response about " + znode + " exceeds 32 MiB",
            "delete some of its children"};
  return {net_real::kExitConflict, "rejected", absl::StrCat("reading ", znode, " failed with ZooKeeper's error ", response.error),
          "run the command again, or see the master's log"};
}

std::optional<net_real::Failure> ListZnodes(const ReadZnodes& read, const std::string& path, ZnodeListOptions options,
                                            ZnodeListing* listing) {
  std::vector<ZkRequest> parents = {{zk::OpCode::kGetChildren, path}};
  std::vector<ZkResponse> responses;
  do {
    if (auto failure = read(parents, &responses)) return failure;
    if (parents[0].argument == path && !responses[0].Is(zk::Error::kOk)) return FailureOfZnode(path, responses[0]);
    const std::vector<ZkRequest> children = TakeZnodeChildren(parents, responses, listing);
    if (!options.stats && !options.recursive) {
      responses.assign(children.size(), ZkResponse());
    } else if (auto failure = read(children, &responses)) {
      return failure;
    }
    parents = TakeZnodeStats(children, responses, listing);
  } while (options.recursive && !parents.empty());
  std::sort(listing->znodes.begin(), listing->znodes.end(), IsBeforeInTree);
  return std::nullopt;
}

}  // namespace bramah::cli
