// Keeps Protocol Buffers from logging what it cannot parse: what a stranger sends must not fill anybody's log.
#ifndef BRAMAH_CORE_WIRE_PROTOBUF_LOG_H_
#define BRAMAH_CORE_WIRE_PROTOBUF_LOG_H_

#include "google/protobuf/stubs/common.h"

#if GOOGLE_PROTOBUF_VERSION < 4022000
#include "google/protobuf/stubs/logging.h"
#endif

namespace bramah {

// Suppresses these messages while it exists. From version 22 on it does nothing: they go to Abseil's log, which belongs to the
// program and not to a library. `bramah` turns that log off in `main`.
#if GOOGLE_PROTOBUF_VERSION < 4022000
using ProtobufLogSilencer = google::protobuf::LogSilencer;
#else
struct [[maybe_unused]] ProtobufLogSilencer {};
#endif

}  // namespace bramah

#endif  // BRAMAH_CORE_WIRE_PROTOBUF_LOG_H_
