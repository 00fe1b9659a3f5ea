// The rule for the permissions of files that hold passwords or keys.
#ifndef BRAMAH_NET_REAL_SASL_SECRET_FILE_H_
#define BRAMAH_NET_REAL_SASL_SECRET_FILE_H_

#include <sys/stat.h>

#include <optional>
#include <string>

#include "net_real/base/failure.h"

namespace bramah::net_real {

// Fails with exit 78 if `path` is a regular file that users other than its owner and group may read or write.
inline std::optional<Failure> CheckSecretFile(const std::string& path) {
  struct stat file = {};
  if (stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode) || (file.st_mode & (S_IROTH | S_IWOTH)) == 0) return std::nullopt;
  return Failure{kExitConfig, "bad_configuration", "other users can access " + path + ", which holds secrets",
                 "run 'chmod o-rw' on it"};
}

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SASL_SECRET_FILE_H_
