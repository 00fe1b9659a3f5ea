// Reading the whole state of a cell from one replica, for a backup [C-70]. No session is needed, and no master.
#ifndef BRAMAH_NET_REAL_QUERY_STATE_READER_H_
#define BRAMAH_NET_REAL_QUERY_STATE_READER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "net_real/base/failure.h"
#include "net_real/tls/tls_directory.h"

namespace bramah::net_real {

// Takes the parts in order. One with offset 0 begins anew, also when others came before: the replica has started again, or has another
// state by now. A Failure ends the reading.
using TakePart = std::function<std::optional<Failure>(const v1::SnapshotChunk&)>;

// Reads the state after entry `least` or a later one from the replica at `endpoint`. Blocks until everything was taken. Exit 69 if the
// replica cannot be reached or says nothing for `patience`.
// `tls` says who reads; null: nothing is encrypted. With `cell`, a replica that is none of its members is refused with exit 78.
std::optional<Failure> ReadState(const std::string& endpoint, uint64_t least, Duration patience, const TakePart& take,
                                 std::shared_ptr<TlsDirectory> tls = nullptr, const std::string& principal = "",
                                 const v1::Configuration* cell = nullptr);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_QUERY_STATE_READER_H_
