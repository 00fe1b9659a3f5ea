// Changes of who belongs to a cell, as a command asks for them and follows them.
#ifndef BRAMAH_CLI_ADMIN_MEMBER_CHANGE_H_
#define BRAMAH_CLI_ADMIN_MEMBER_CHANGE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "bramah/internal/command_line/context.h"
#include "cli/client/session.h"
#include "core/wire/wire.pb.h"

namespace bramah::cli {

// "replica 4"
std::string MemberName(uint32_t id);

// The answer to GET_MEMBERS, within what is left of --timeout.
std::optional<Failure> ReadMembers(CellSession& session, v1::Outcome* cell);

// Whether the cell, whose members those are, refuses a change though nobody joins or leaves: what a new master writes about the
// members has to be on enough disks first, which takes a moment.
bool IsRefusedForNow(const v1::Outcome& answer, const v1::Configuration& members);

// The cell refuses, or it begins with the change. A change that was made, or is on the way, is not refused.
std::optional<Failure> AskForChange(const Context& context, CellSession& session, const v1::MemberChange& change);
// Until it is done; fails if there is no progress for as long as --timeout, though it goes on by itself.
std::optional<Failure> FollowChange(const Context& context, CellSession& session, const v1::MemberChange& change);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ADMIN_MEMBER_CHANGE_H_
