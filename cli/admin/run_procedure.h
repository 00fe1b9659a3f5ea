// Runs an operator's command (core/admin/procedure.h) against a cell.
#ifndef BRAMAH_CLI_ADMIN_RUN_PROCEDURE_H_
#define BRAMAH_CLI_ADMIN_RUN_PROCEDURE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "cli/client/session.h"
#include "core/admin/procedure.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

// "replica 4"
std::string MemberName(uint32_t id);

// The response to GET_MEMBERS, within what is left of --timeout.
std::optional<Failure> ReadMembers(CellSession& session, v1::Outcome* cell);

// The failure of a client that is no operator.
Failure NoOperator(const Context& context);

// Makes the procedure's calls until it is done or refused, or makes no progress for as long as --timeout. Reports on standard
// error how a joining member catches up. Gives up once `abandoned` returns true. REQUIRES: `session` is open.
std::optional<Failure> RunProcedure(const Context& context, CellSession& session, admin::Procedure& procedure,
                                    const std::function<bool()>& abandoned = nullptr);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ADMIN_RUN_PROCEDURE_H_
