#include "net_real/base/limits.h"

#include <sys/resource.h>

namespace bramah::net_real {

Limits Fit(Limits wanted, size_t descriptors) {
  const size_t kept = KeptBack(descriptors);
  const size_t left = descriptors > kept ? descriptors - kept : 1;
  wanted.spare = std::min(wanted.spare, left / 8);
  wanted.door = std::min(wanted.door, kept / 4);
  if (wanted.clients + wanted.spare <= left) return wanted;
  wanted.clients = left - wanted.spare;
  wanted.few_descriptors = true;
  return wanted;
}

size_t RaiseDescriptorLimit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 1024;  // what POSIX systems start with
  const rlim_t present = limit.rlim_cur;
  limit.rlim_cur = limit.rlim_max;
  return setrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_max : present;
}

}  // namespace bramah::net_real
