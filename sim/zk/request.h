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
#include "core/zk/protocol.h"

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
  bool guarded = false;               // create, setACL: only clients that have authenticated may do anything with it
  bool watch = false;                 // reads; addWatch: recursively
  std::vector<ZkRequest> parts = {};  // multi
  ZkWatches watches = {};             // setWatches2, with the next
  Position seen = {};
};

// What simulated replicas and clients use for SHA-1: any hash will do.
std::string SimulatedSha1(std::string_view bytes);

// Whole frames.
std::string EncodeZkRequest(int32_t xid, const ZkRequest& request);
std::string EncodeZkHandshake(Position seen, uint32_t timeout_ms, SessionId session, const std::string& password);

bool IsZkWrite(zk::OpCode op);

// "setData /a", "multi [create /a, check /b]"
std::string ZkRequestText(const ZkRequest& request);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_ZK_REQUEST_H_
