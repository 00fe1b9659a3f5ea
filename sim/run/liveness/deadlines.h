// How long each cause of waiting may last, at the present speed of network and disks. The deadlines of the liveness checkers are
// sums of these.
#ifndef BRAMAH_SIM_RUN_LIVENESS_DEADLINES_H_
#define BRAMAH_SIM_RUN_LIVENESS_DEADLINES_H_

#include <cstdint>

#include "core/base/time.h"
#include "sim/plan/plan.pb.h"
#include "sim/world/world.h"

namespace bramah::sim {

// Timeouts are drawn, so an election fails by chance. If half of them do, so many fail in a row once in a million times.
inline constexpr uint32_t kElectionsMax = 20;

// A wait that passes its deadline is slow. It is stuck, and so a violation, once it has lasted this many times as long.
inline constexpr int64_t kStuckFactor = 4;

// Until a connected majority without a working leader begins an election.
Duration CampaignTime(const v1::Plan& plan);
// The same from the end of all faults, when clocks may have to earn trust again.
Duration SettlingTime(const v1::Plan& plan);
// Until a client has a connection to the master and has repeated its request there.
Duration FindMasterTime(const World& world, ProcessId client);
// Until the client's ZooKeeper client has a connection.
Duration ZooKeeperConnectTime(const World& world, ProcessId client);
// Until a session whose client is silent has ended.
Duration LapseTime(const World& world);
// Until the log has carried so many entries more.
Duration EntriesTime(const World& world, uint64_t entries);
// Until connections, interfaces, disks and processors of limited speed have carried the files of the plan.
Duration BytesTime(const v1::Plan& plan);
// Until an empty replica has the leader's state.
Duration CatchUpTime(const World& world);
// Until the applications have finished the operations that they have begun.
Duration WorkTime(const World& world);
// The same for the ZooKeeper clients, and until the sessions of dead ones have expired.
Duration ZooKeeperTime(const World& world);

// Entries of leaders that are not committed.
uint64_t EntriesUncommitted(const World& world);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_LIVENESS_DEADLINES_H_
