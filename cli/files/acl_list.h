// Checks of what people write into an ACL file. The cell takes every word there for a principal, and only spaces, tabs and line
// breaks for separators, whereas the program's other lists have comments and commas.
#ifndef BRAMAH_CLI_FILES_ACL_LIST_H_
#define BRAMAH_CLI_FILES_ACL_LIST_H_

#include <optional>
#include <string>
#include <string_view>

#include "bramah/client.h"
#include "bramah/internal/command_line/context.h"
#include "core/api/path.h"

namespace bramah::cli {

// Each takes a path within a cell, and does nothing unless that is an ACL file.

// Fails with exit 65 if a word seems to begin a comment, whose words would get the list's rights.
std::optional<Failure> RefuseAclComment(std::string_view path, std::string_view contents);
// Fails with exit 75 if the caller is in `list`, would not be after it got these `contents`, and could not add itself again.
// Without `contents`, the list is about to be removed.
std::optional<Failure> RefuseLockOut(const Context& context, Session& session, const GlobalName& list,
                                     const std::optional<std::string>& contents);
// Returns the first word that looks like several names, or like one with white space around it; empty if there is none.
std::string FindJoinedNames(std::string_view path, std::string_view contents);
// Warns of such a word.
void WarnOfAclList(const Context& context, std::string_view path, std::string_view contents);

// --force, which overrules both refusals.
void AddAclForceFlag(CLI::App& verb, bool& force);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_FILES_ACL_LIST_H_
