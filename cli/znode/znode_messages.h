// The messages of a ZooKeeper client that only reads. Each is the contents of a frame, without its length. Pure.
#ifndef BRAMAH_CLI_ZNODE_ZNODE_MESSAGES_H_
#define BRAMAH_CLI_ZNODE_ZNODE_MESSAGES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/zk/protocol.h"
#include "core/zk/store/error.h"

namespace bramah::cli {

// What resumes a session. The default asks for a new one.
struct ZkSessionKey {
  int64_t id = 0;
  std::string password = std::string(16, '\0');
};

struct ZkRequest {
  zk::OpCode op = zk::OpCode::kExists;  // or kGetData, kGetChildren, kGetAcl, kAuth or kCloseSession
  std::string argument;                 // the path; for kAuth, the "user:password" of the scheme `digest`
};

struct ZnodeStat {
  uint64_t czxid = 0;
  uint64_t mzxid = 0;
  int64_t ctime_ms = 0;  // since 1970, as the next
  int64_t mtime_ms = 0;
  int32_t version = 0;
  int32_t cversion = 0;
  int32_t aversion = 0;
  uint64_t ephemeral_owner = 0;  // 0: the znode is not ephemeral
  int32_t data_length = 0;
  int32_t child_count = 0;
  uint64_t pzxid = 0;
};

struct ZnodeAclEntry {
  int32_t permissions = 0;
  std::string scheme;
  std::string id;
};

// Only the fields that the request asks for are set, and none after an error.
struct ZkResponse {
  int32_t error = 0;  // a zk::Error, or any other number that a server sends
  std::string data;
  std::vector<std::string> children;  // names, which are not empty and have no slash
  std::vector<ZnodeAclEntry> acl;
  ZnodeStat stat;

  bool Is(zk::Error code) const { return error == static_cast<int32_t>(code); }
};

std::string EncodeZkHandshake(const ZkSessionKey& session, int32_t timeout_ms);
// Returns the granted session, the default key if the requested one has expired, or nothing if `frame` is malformed.
std::optional<ZkSessionKey> DecodeZkHandshake(std::string_view frame);

// `xid` is positive. It is replaced for requests that have a reserved one.
std::string EncodeZkRequest(int32_t xid, const ZkRequest& request);
// Returns nothing if `frame` is malformed, or is not the response to the request with this `xid` and `op`.
std::optional<ZkResponse> DecodeZkResponse(int32_t xid, zk::OpCode op, std::string_view frame);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ZNODE_ZNODE_MESSAGES_H_
