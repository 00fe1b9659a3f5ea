// The sessions of a cell, asked page by page.
#ifndef BRAMAH_CLI_ADMIN_SESSION_LIST_H_
#define BRAMAH_CLI_ADMIN_SESSION_LIST_H_

#include <functional>
#include <optional>

#include "cli/client/session.h"
#include "core/wire/wire.pb.h"

namespace bramah::cli {

// Calls `visit` with every session but this command's own. Sets `*own_only`, unless null, if the client is no operator and
// sees only the sessions of its principal. Calls `after_page`, unless empty, before it waits for the next page and after the
// last. REQUIRES: `session` is open.
std::optional<Failure> ForEachSession(CellSession& session, const std::function<void(const v1::SessionState&)>& visit,
                                      bool* own_only = nullptr, const std::function<void()>& after_page = {});

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ADMIN_SESSION_LIST_H_
