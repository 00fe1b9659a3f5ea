// How the master's view of a session is shown.
#ifndef BRAMAH_CLI_ADMIN_SESSION_TEXT_H_
#define BRAMAH_CLI_ADMIN_SESSION_TEXT_H_

#include <string>

#include "core/wire/wire.pb.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {

// The columns of SessionLine.
std::string SessionHeading();
std::string SessionLine(const v1::SessionState& state);
nlohmann::ordered_json JsonOfSession(const v1::SessionState& state);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ADMIN_SESSION_TEXT_H_
