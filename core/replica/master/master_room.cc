// How much the master lets into the state and into the log [ST-19, ST-20, R-40].
#include <algorithm>
#include <optional>

#include "core/replica/master/master.h"
#include "core/zk/store/store.h"

namespace bramah::replica {
namespace {

// While a member that is behind leaves no room, so many small commands may still be in flight.
constexpr uint64_t kEntriesBesideLaggard = 64;

}  // namespace

uint64_t Master::RoomToGrow(const storage::Budget& budget, const cell::Cell& cell, bool for_lock) const {
  return budget.state(for_lock) - std::min(budget.state(for_lock), cell.StoredBytes() + writes_.growth());
}

std::optional<uint64_t> Master::GrowthOf(const MasterContext& m, const v1::Command& command, uint64_t bytes) const {
  const storage::Budget& budget = m.ctx.storage.budget();
  const uint64_t of_session = cell::SessionGrowthOf(command);
  const uint64_t room = RoomToGrow(budget, m.cell, command.kind() == v1::OPEN && command.contents().empty());
  // While all that can be in flight would fit, no look-up is needed.
  if (room > 2 * config_->writes_bytes_max) return of_session;
  if (m.cell.HasSettled(command) || writes_.InFlight(SessionId(command.session()), RequestSeq(command.seq()))) return 0;
  const bool is_in_reserve = m.cell.SessionBytes() + writes_.growth() + of_session <= budget.session_reserve();
  if (!is_in_reserve && of_session > RoomToGrow(budget, m.cell, /*for_lock=*/true)) return std::nullopt;
  if (!m.cell.WouldGrowBeyond(0, command)) return of_session;
  if (m.cell.WouldGrowBeyond(room, command)) return std::nullopt;
  return of_session + bytes + zk::kStoredNodeBytes * (1 + command.parts().size());
}

bool Master::HasRoomForSession(const MasterContext& m) const {
  const storage::Budget& budget = m.ctx.storage.budget();
  const uint64_t coming = session::kStoredSessionBytes * (creations_.proposed() + 1);
  return coming <= RoomToGrow(budget, m.cell, /*for_lock=*/true) ||
         coming + session::kStoredSessionBytes * m.cell.session_count() <= budget.session_reserve();
}

// No snapshot can replace entries that are not committed, so they would fill the volume.
void Master::ShareDisk(MasterContext& m) {
  const bool awaits_followers = m.raft.AwaitsFollowers(m.ctx.now, m.raft.configuration().election_min_ns());
  if (m.ctx.storage.backlogged() || awaits_followers) return writes_.SetDiskShare(0, 0);
  const storage::Budget& budget = m.ctx.storage.budget();
  const uint64_t left = m.raft.RoomLeftByLaggards(m.ctx.now);
  SOMETIMES(m.ctx.out.probes(), kWritesPacedForMember, left != UINT64_MAX);
  const uint64_t entries = std::min(budget.uncommitted_writes(), left == 0 ? kEntriesBesideLaggard : UINT64_MAX);
  writes_.SetDiskShare(std::min(budget.part() / 2, left), entries);
}

}  // namespace bramah::replica
