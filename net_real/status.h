// Forwarding header for programs written against releases before 0.3.
#ifndef BRAMAH_NET_REAL_STATUS_H_
#define BRAMAH_NET_REAL_STATUS_H_

#include "net_real/query/status.h"  // IWYU pragma: export

#endif  // BRAMAH_NET_REAL_STATUS_H_
