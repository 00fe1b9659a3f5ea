// Forwarding header for programs written against releases before 0.3.
#ifndef BRAMAH_NET_REAL_TLS_DIRECTORY_H_
#define BRAMAH_NET_REAL_TLS_DIRECTORY_H_

#include "net_real/tls/tls_directory.h"  // IWYU pragma: export

#endif  // BRAMAH_NET_REAL_TLS_DIRECTORY_H_
