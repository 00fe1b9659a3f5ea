// Checks of what people write into an ACL file. The cell takes every word there for a principal, and only spaces, tabs and line
// breaks for separators, whereas the program's other lists have comments and commas.
#ifndef BRAMAH_CLI_FILES_ACL_LIST_H_
#define BRAMAH_CLI_FILES_ACL_LIST_H_

#include <optional>
#include <string>
#include <string_view>

#include "ui/terminal/context.h"

namespace bramah::cli {

// Returns whether a path within a cell is that of an ACL file. For other paths, the functions below do nothing.
bool IsAclFile(std::string_view path);

// Fails with exit 65 if a word seems to begin a comment, whose words would get the list's rights.
std::optional<Failure> RefuseAclComment(std::string_view path, std::string_view contents);
// Returns the first word that looks like several names, or like one with white space around it; empty if there is none.
std::string FindJoinedNames(std::string_view path, std::string_view contents);
// Warns of such a word.
void WarnOfAclList(const Context& context, std::string_view path, std::string_view contents);

// Adds --force, which overrules the refusals of a comment and of a lock-out.
void AddAclForceFlag(CLI::App& verb, bool& force);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_FILES_ACL_LIST_H_
