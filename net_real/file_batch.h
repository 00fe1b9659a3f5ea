// Forwarding header for programs written against releases before 0.3.
#ifndef BRAMAH_NET_REAL_FILE_BATCH_H_
#define BRAMAH_NET_REAL_FILE_BATCH_H_

#include "net_real/disk/file_batch.h"  // IWYU pragma: export

#endif  // BRAMAH_NET_REAL_FILE_BATCH_H_
