// Lists the znodes below a path, one level of the tree at a time.
#ifndef BRAMAH_CLI_ZNODE_ZNODE_LISTING_H_
#define BRAMAH_CLI_ZNODE_ZNODE_LISTING_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/znode/znode_messages.h"
#include "net_real/base/failure.h"

namespace bramah::cli {

// As ZnodeReader::Read.
using ReadZnodes = std::function<std::optional<net_real::Failure>(const std::vector<ZkRequest>&, std::vector<ZkResponse>*)>;

struct ZnodeListOptions {
  bool recursive = false;
  bool stats = false;
};

struct ListedZnode {
  std::string path;
  ZnodeStat stat;  // set if the options have `stats` or `recursive`
};

struct SkippedZnode {
  std::string path;
  net_real::Failure why;
};

struct ZnodeListing {
  std::vector<ListedZnode> znodes;    // depth first, and siblings by name
  std::vector<SkippedZnode> skipped;  // those that have vanished, or whose children cannot be listed
};

// Describes the error of a response about `path`: exit code 75 if the znode does not exist, and 77 if its ACL denies the read.
net_real::Failure FailureOfZnode(const std::string& path, const ZkResponse& response);

// Fills `listing`. Fails only if `read` does, or if `path` itself cannot be listed.
std::optional<net_real::Failure> ListZnodes(const ReadZnodes& read, const std::string& path, ZnodeListOptions options,
                                            ZnodeListing* listing);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ZNODE_ZNODE_LISTING_H_
