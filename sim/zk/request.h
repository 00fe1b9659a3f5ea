// What a simulated ZooKeeper client asks for, as data and as the bytes of ZooKeeper's protocol.
#ifndef BRAMAH_SIM_ZK_REQUEST_H_
#define BRAMAH_SIM_ZK_REQUEST_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/zk/jute.h"
#include "core/zk/protocol.h"
#include "sim/zk/access.h"

namespace bramah::sim {

// In the order of the lists of a setWatches.
enum class ZkWatch : uint8_t { kData, kAbsence, kChildren, kPersistent, kRecursive };
using ZkWatches = std::set<std::pair<ZkWatch, std::string>>;

struct ZkRequest {
  zk::OpCode op = zk::OpCode::kPing;
  std::string path = {};
  std::optional<std::string> data = "";
  int32_t version = -1;
  bool ephemeral = false;
  bool sequential = false;
  bool truncated = false;             // its last byte is missing
  ZkAcl acl = {};                     // create, setACL
  bool watch = false;                 // reads; addWatch: recursively
  std::vector<ZkRequest> parts = {};  // multi, multiRead
  ZkWatches watches = {};             // setWatches, with the next
  Position seen = {};
  int64_t ttl_ms = 0;   // createTTL
  bool proves = false;  // sasl: it is the last of its exchange. `data` is the token of the response
  bool fails = false;   // The request ends the connection: a failed authentication, or an unknown opcode.
  std::optional<int32_t> mode = {};    // If set, replaces the number that ZkModeOf derives from the other fields.
  std::string_view scheme = "digest";  // auth
};

// No path may have these: the ends of ZooKeeper's forbidden ranges. The last is no UTF-8, which only writes refuse.
inline constexpr std::string_view kZkForbiddenTexts[] = {{"\0", 1}, "\x1f",   "\x7f",   "\xc2\x9f",   "\xed\xa0\x80",
                                                         "\ue000",  "\uf8ff", "\ufff0", "\U00010000", "\xc3("};
bool IsValidZkPath(const std::string& path);

// Returns the mode of a creation or an addWatch, or the type of the watches to check or remove.
int32_t ZkModeOf(const ZkRequest& request);
// Returns whether a server cannot parse the request.
bool IsMalformed(const ZkRequest& request);

// Whole frames.
std::string EncodeZkRequest(int32_t xid, const ZkRequest& request);
std::string EncodeZkHandshake(Position seen, uint32_t timeout_ms, SessionId session, const std::string& password);

void EncodeZkAcl(const ZkAcl& acl, zk::JuteWriter& out);

// Whether it goes through the log.
bool IsZkWrite(const ZkRequest& request);

// "setData /a", "multi [create /a, check /b]"
std::string ZkRequestText(const ZkRequest& request);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_ZK_REQUEST_H_
