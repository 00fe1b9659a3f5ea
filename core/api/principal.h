// The names of principals, and the ACL files that list them [D-50].
#ifndef BRAMAH_CORE_API_PRINCIPAL_H_
#define BRAMAH_CORE_API_PRINCIPAL_H_

#include <string_view>

namespace bramah {

// What IsPrincipalName accepts, for errors.
inline constexpr char kPrincipalNameRule[] = "a name begins with a letter, a digit or _, and may also have .-@/:+=$\\'";

// A name has 1 to 255 bytes of UTF-8, follows kPrincipalNameRule, and does not end with : or '. Characters beyond ASCII count as
// letters, except spaces and general punctuation. So a comment, a quoted name or a list with commas is no name.
//
// The cell applies this rule to log entries, so a change of it needs a feature [D-66].
bool IsPrincipalName(std::string_view name);

// Returns whether a path within a cell is that of an ACL file.
bool IsAclFile(std::string_view path);
// Returns the first word of an ACL file that is no principal's name; empty if there is none.
std::string_view FindBadPrincipal(std::string_view contents);

}  // namespace bramah

#endif  // BRAMAH_CORE_API_PRINCIPAL_H_
