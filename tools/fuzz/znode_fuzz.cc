// What a ZooKeeper port sends to `bramah znode`: a result is no larger than its frame, and an error comes without one.
#include <optional>
#include <string>

#include "cli/znode/znode_messages.h"
#include "core/base/check.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {

void FuzzZnode(std::string_view bytes) {
  if (const auto session = cli::DecodeZkHandshake(bytes)) BRAMAH_CHECK(session->password.size() <= bytes.size());
  using enum zk::OpCode;
  for (const zk::OpCode op : {kExists, kGetData, kGetChildren, kGetAcl, kAuth}) {
    const std::optional<cli::ZkResponse> response = cli::DecodeZkResponse(1, op, bytes);
    if (!response.has_value()) continue;
    size_t size = response->data.size();
    for (const std::string& name : response->children) size += 4 + name.size();
    for (const cli::ZnodeAclEntry& entry : response->acl) size += 12 + entry.scheme.size() + entry.id.size();
    BRAMAH_CHECK(size < bytes.size() && (size == 0 || response->Is(zk::Error::kOk)));
  }
}

}  // namespace bramah::fuzz
