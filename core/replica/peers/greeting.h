// What replicas say of themselves when a connection begins, and whom they turn away for what he says.
#ifndef BRAMAH_CORE_REPLICA_PEERS_GREETING_H_
#define BRAMAH_CORE_REPLICA_PEERS_GREETING_H_

#include <cstdint>
#include <string>

#include "core/api/effects.h"
#include "core/base/ids.h"
#include "core/raft/log.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

inline constexpr uint32_t kProtocolVersion = 1;

// Why somebody is turned away: what a Farewell says. `reason` is one line, cause and remedy; empty: he is welcome.
struct Refusal {
  v1::Code code = v1::OK;
  std::string reason;
  explicit operator bool() const { return !reason.empty(); }
};

// Judges the greeting of whoever connected, or of the member `dialled`, by our own and the members of the cell. What neither side
// knows yet, the id of the cell, is no reason. Every replica must have the baseline, and a member also the bits of
// v1::Feature in `required`.
Refusal Judge(const v1::Hello& ours, const v1::Configuration& configuration, const v1::Hello& theirs, ReplicaId dialled,
              uint64_t required = 0);
// The part of that which can change while a member is connected: its disk and its features.
Refusal JudgeFit(const v1::Member& member, uint64_t required, const v1::Hello& theirs);
// Of two ids of cells; 0 is none yet, and may turn out to be either.
constexpr bool AreDifferent(uint64_t ours, uint64_t theirs) { return ours != 0 && theirs != 0 && ours != theirs; }
// Whether their cell is a later restore of ours under the same name, and has had a master [D-135].
bool HasReplaced(const v1::Hello& theirs, const v1::Hello& ours);
Refusal OtherCell();
Refusal OtherSite();
Refusal WasRemoved();
// Of who says to be somebody else than his certificate proves.
Refusal NotProven();
// Whether the cell knows the member by another disk than this one. It may know none yet.
bool IsOtherDisk(const v1::Member& member, uint64_t disk_high, uint64_t disk_low);
// What such a one is told.
Refusal OtherDisk(const v1::Member& member);
// Both halves of the id by which the cell knows a member whose disk has forgotten what it promised: no disk has it [ST-12].
inline constexpr uint64_t kNoDisk = ~uint64_t{0};
Refusal OlderDirectory();

// Closes the connection, and says why.
void TurnAway(ConnId conn, const Refusal& refusal, Effects& out, const v1::Evidence& evidence = {});
// The same, but the caller closes the connection.
void SendFarewell(ConnId conn, const Refusal& refusal, Effects& out, const v1::Evidence& evidence);

// Which cell the log is of, cell::Cell::id(), before any of it is applied; 0: it does not tell. REQUIRES: the state before the
// log has no secret, as in a new or a restored cell.
//
// Every leader begins with a NewEpoch, and the cell keeps the secret of the first that brought one. One that is in the log need
// not be committed: another leader may replace it by its own, with another secret. But any other entry was proposed by a leader
// after its own NewEpoch had been committed [D-06]. So if one follows, that NewEpoch and everything before it are committed, and
// of these the first secret is the cell's.
uint64_t CellIdIn(const raft::Log& log);

// The bits of v1::Feature that the entries of `log` behind `after` enable. REQUIRES: after >= log.base().
uint64_t FeaturesIn(const raft::Log& log, LogIndex after);

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_PEERS_GREETING_H_
