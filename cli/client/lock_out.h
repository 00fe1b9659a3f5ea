// Refuses changes of access rights that the caller could not undo. Each refusal has exit code 75, and --force overrules it.
#ifndef BRAMAH_CLI_CLIENT_LOCK_OUT_H_
#define BRAMAH_CLI_CLIENT_LOCK_OUT_H_

#include <optional>
#include <string>

#include "bramah/client.h"
#include "cli/client/acl_reader.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Every command that writes or removes a node asks this first. `contents`: none for a removal. It fails if the node is an ACL
// file that lists the caller, would no longer do so, and to which the caller could not add itself again. Other nodes cost no
// call.
std::optional<Failure> RefuseLockOutByContents(const AclReader& acls, const std::string& path,
                                               const std::optional<std::string>& contents);

// Fails with exit 65 if `path` is an ACL file and a word of `contents` is no principal's name. The cell refuses that too, but
// only once all its replicas run 0.7, and without naming the word.
std::optional<Failure> RefuseBadPrincipals(const std::string& path, std::string_view contents);

// Checks new ACL `names` for the node at `path`; an empty name stays as it is. It fails if nobody could change the names again,
// or if the caller would lose control of the root or of ACL files.
std::optional<Failure> RefuseLockOutByNames(const AclReader& acls, const std::string& path, const Acl& names);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CLIENT_LOCK_OUT_H_
