// Numbers of ZooKeeper 3.8's client protocol, and of the flow control between a client's socket and the master.
#ifndef BRAMAH_CORE_ZK_PROTOCOL_H_
#define BRAMAH_CORE_ZK_PROTOCOL_H_

#include <cstddef>
#include <cstdint>

namespace bramah::zk {

enum class OpCode : int32_t {
  kCloseSession = -11,
  kError = -1,  // in the response to a multi
  kCreate = 1,
  kDelete = 2,
  kExists = 3,
  kGetData = 4,
  kSetData = 5,
  kGetAcl = 6,
  kSetAcl = 7,
  kGetChildren = 8,
  kSync = 9,
  kPing = 11,
  kGetChildren2 = 12,
  kCheck = 13,
  kMulti = 14,
  kCreate2 = 15,
  kReconfig = 16,
  kCheckWatches = 17,
  kRemoveWatches = 18,
  kCreateContainer = 19,
  kCreateTtl = 21,
  kMultiRead = 22,
  kAuth = 100,
  kSetWatches = 101,
  kSasl = 102,
  kGetEphemerals = 103,
  kGetAllChildrenNumber = 104,
  kSetWatches2 = 105,
  kAddWatch = 106,
  kWhoAmI = 107,
};

inline constexpr int32_t kEventXid = -1;
inline constexpr int32_t kSyncConnected = 3;  // the state that every event names

// Of a request without its length: ZooKeeper's default jute.maxbuffer, and the most that a setting allows.
inline constexpr size_t kRequestBytesDefault = (1 << 20) - 1;
inline constexpr size_t kRequestBytesMax = 16 << 20;

// Each end of a stream stops sending when so many of its bytes have not been reported as consumed, and reports what it has
// consumed when that is a quarter of this [D-89]. Replicas of different releases must agree on it.
inline constexpr size_t kWindowBytes = 256 << 10;
constexpr bool IsWorthReporting(uint64_t consumed, uint64_t window = kWindowBytes) { return 4 * consumed >= window; }
// A driver that has stopped reading its client reports any progress, because the master hears no pings meanwhile [L9].
constexpr bool DriverReports(uint64_t consumed, uint64_t unconsumed, uint64_t window = kWindowBytes) {
  return IsWorthReporting(consumed, window) || (consumed > 0 && unconsumed >= window);
}

// The same for all streams of one relay link together.
inline constexpr size_t kLinkWindowBytes = 1 << 20;

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_PROTOCOL_H_
