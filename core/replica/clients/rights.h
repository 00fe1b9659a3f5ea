// Operators' rights [D-75]: who has them on this replica, and the record of their use.
#ifndef BRAMAH_CORE_REPLICA_CLIENTS_RIGHTS_H_
#define BRAMAH_CORE_REPLICA_CLIENTS_RIGHTS_H_

#include <string>

#include "core/api/effects.h"
#include "core/cell/cell.h"
#include "core/replica/config.h"

namespace bramah::replica {

// Whether `principal` may change the root's ACL in `cell`, or is this replica's superuser.
bool IsOperator(const ServerConfig& config, const cell::Cell& cell, const std::string& principal);

// Whether `command` needs an operator if a client of `principal` sends it. Listing sessions never does: the response shrinks.
bool NeedsOperator(const cell::Cell& cell, const std::string& principal, const v1::Command& command);

// Emits the event by which a use, or with PERMISSION_DENIED an attempt, is logged. `kind` NONE: a backup.
void RecordOperator(const std::string& principal, SessionId session, v1::CommandKind kind, v1::Code code, Effects& out);

// These report to the log of the replica that an ACL has denied a call, with a principal or in a session.
void RecordDenial(const std::string& principal, std::string_view path, const v1::Command& command, Effects& out);
void RecordDenial(const cell::Cell& cell, const v1::Command& command, Effects& out);
// Reports the denial, or the changes of ACLs, of a command that was just applied.
void RecordAccess(const cell::Cell& cell, const v1::Command& command, const cell::Applied& applied, Effects& out);

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_CLIENTS_RIGHTS_H_
