#include "net_real/disk/access.h"

#include <sys/stat.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"

namespace bramah::net_real {

// Users are given by number, because looking up a name may ask a server.
Failure AccessDenied(const std::string& directory, const std::string& file) {
  struct stat info {};
  std::string path = directory + "/" + file;
  if (file.empty() || stat(path.c_str(), &info) != 0) path = directory;
  Failure failure{kExitDirectory, "bad_directory", "cannot use " + path + ": Permission denied", ""};
  if (stat(path.c_str(), &info) != 0) {
    failure.remedy = "pass a directory whose parent this user may enter and write";
  } else if (info.st_uid == geteuid()) {
    failure.remedy = "give its owner access with 'chmod -R u+rwX' on " + directory;
  } else {
    absl::StrAppend(&failure.cause, ", because it belongs to user ", info.st_uid, " and this process runs as user ", geteuid());
    // Files of root are usually left by one run with sudo, and a replica should not go on as root.
    const char* const other_way = info.st_uid == 0 ? "" : "run this as its owner, or ";
    failure.remedy = absl::StrCat(other_way, "use 'chown -R ", geteuid(), "' on ", directory);
  }
  return failure;
}

std::optional<Failure> RefuseRootIn(const std::string& path) {
  struct stat info {};
  if (geteuid() != 0 || stat(path.c_str(), &info) != 0 || info.st_uid == 0) return std::nullopt;
  return Failure{
      kExitDirectory, "bad_directory",
      absl::StrCat(path, " belongs to user ", info.st_uid, ", who could not use the files that root would create"),
      absl::StrCat("run this as the owner, with \"sudo -u '#", info.st_uid, "'\", or chown the data directory to root")};
}

}  // namespace bramah::net_real
