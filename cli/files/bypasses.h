// A restriction is void while everyone can give the node other ACL names, or add itself to one of the lists.
#ifndef BRAMAH_CLI_FILES_BYPASSES_H_
#define BRAMAH_CLI_FILES_BYPASSES_H_

#include <map>
#include <optional>
#include <string>

#include "bramah/client.h"
#include "cli/client/acl_reader.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

// The names to set so that no such way is left. An empty name stays as it is.
struct Closure {
  Acl names;                         // of the node
  std::map<std::string, Acl> lists;  // of ACL files, by path
};

// Finds the closure of `names` for the node at `path`, and changes nothing. A right that everyone has is passed to one of the
// named ACLs, which must list the caller. If there is none, it fails with exit 75, or with `force` leaves that way open.
std::optional<Failure> CloseBypasses(const AclReader& acls, const std::string& path, const Acl& names, bool force,
                                     Closure* closure);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_FILES_BYPASSES_H_
