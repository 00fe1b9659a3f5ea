// The results of ZooKeeper's operations, with the numbers that its protocol gives them.
#ifndef BRAMAH_CORE_ZK_STORE_ERROR_H_
#define BRAMAH_CORE_ZK_STORE_ERROR_H_

#include <cstdint>

namespace bramah::zk {

enum class Error : int8_t {
  kOk = 0,
  kSystemError = -1,           // a quota is used up; older clients do not know QuotaExceeded
  kRuntimeInconsistency = -2,  // an earlier operation of the multi failed
  kMarshallingError = -5,
  kUnimplemented = -6,
  kBadArguments = -8,
  kNoNode = -101,
  kNoAuth = -102,
  kBadVersion = -103,
  kNoChildrenForEphemerals = -108,
  kNodeExists = -110,
  kNotEmpty = -111,
  kSessionExpired = -112,
  kInvalidAcl = -114,
  kAuthFailed = -115,
  kNoWatcher = -121,
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_STORE_ERROR_H_
