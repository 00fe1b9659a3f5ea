// The rule for data directories and private keys: whether other users of the machine can reach them.
#ifndef BRAMAH_NET_REAL_BASE_PERMISSIONS_H_
#define BRAMAH_NET_REAL_BASE_PERMISSIONS_H_

#include <sys/stat.h>
#include <unistd.h>

namespace bramah::net_real {

// `folder` holds `file`, or is the same. A group of this process does not count if the folder is set-group-ID: Kubernetes grants
// that to a pod's `fsGroup` at every mount.
inline bool OthersHaveAccess(const struct stat& file, const struct stat& folder) {
  const bool own_group = (folder.st_mode & S_ISGID) != 0 && (file.st_gid == getegid() || group_member(file.st_gid) != 0);
  return (file.st_mode & (own_group ? S_IRWXO : S_IRWXO | S_IRWXG)) != 0;
}

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_BASE_PERMISSIONS_H_
