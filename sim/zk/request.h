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
  bool fails = false;   // sasl: the driver rejects its token
};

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
