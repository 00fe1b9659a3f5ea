// How the master's view of a session is shown.
#ifndef BRAMAH_CLI_ADMIN_SESSION_TEXT_H_
#define BRAMAH_CLI_ADMIN_SESSION_TEXT_H_

#include "core/wire/wire.pb.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/text_table.h"

namespace bramah::cli {

// The columns of SessionRow.
TextTable::Row SessionHeading();
TextTable::Row SessionRow(const v1::SessionState& state);
nlohmann::ordered_json JsonOfSession(const v1::SessionState& state);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ADMIN_SESSION_TEXT_H_
