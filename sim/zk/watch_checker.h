// ZkWatchChecker: the events of one connection are exactly those that its watches call for, and each precedes the first response
// that could show its change (zk.watch_order). A watch that is set again after a reconnect fires for what was missed, and stays
// in force otherwise (zk.watch_kept).
#ifndef BRAMAH_SIM_ZK_WATCH_CHECKER_H_
#define BRAMAH_SIM_ZK_WATCH_CHECKER_H_

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/zk/model.h"
#include "sim/zk/request.h"

namespace bramah::sim {

// What a ZooKeeper client's own part of a check has found.
struct ZkFinding {
  std::string_view checker;
  std::string what;  // follows the name of the client
};

class ZkWatchChecker {
 public:
  void Received(ZkEvent event) { received_.push_back(std::move(event)); }
  // A response that shows the state after `zxid`. `caller`: the connection as it was before this request.
  std::optional<ZkFinding> Answered(const ZkModel& model, Position zxid, const ZkCaller& caller, const ZkRequest& request,
                                    zk::Error error);
  // Returns the memory that the watches count for, as of the latest response.
  uint64_t Bytes() const;

 private:
  using Key = std::pair<ZkWatch, std::string>;

  // Whether the change calls for an event; `restored`: because of a watch from an earlier connection.
  bool Fire(const ZkModel::Change& change, const ZkCaller& caller, bool& restored);
  std::optional<ZkFinding> Expect(const ZkEvent& event, bool restored);
  std::optional<ZkFinding> Restore(const ZkModel& model, Position zxid, const ZkRequest& request);
  // Judges a checkWatches or a removeWatches.
  std::optional<ZkFinding> Find(const ZkRequest& request, zk::Error error);
  void Set(const ZkRequest& request, zk::Error error);

  std::map<Key, bool> watches_;  // to whether a setWatches has set it; kAbsence counts as kData
  std::deque<ZkEvent> received_;
  size_t next_change_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_ZK_WATCH_CHECKER_H_
