// Forwarding header for programs written against releases before 0.3.
#ifndef BRAMAH_NET_REAL_CLOCK_H_
#define BRAMAH_NET_REAL_CLOCK_H_

#include "net_real/base/clock.h"  // IWYU pragma: export

#endif  // BRAMAH_NET_REAL_CLOCK_H_
