// The frames and records that several kinds of response share.
#ifndef BRAMAH_CORE_ZK_RESPONSES_H_
#define BRAMAH_CORE_ZK_RESPONSES_H_

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/zk/jute.h"
#include "core/zk/protocol.h"
#include "core/zk/store/store.h"

namespace bramah::zk {

// Writes a response whose body `write()` appends. If that returns an error, the response has the error instead of a body.
template <class Write>
void Respond(int32_t xid, Position zxid, JuteWriter& out, const Write& write) {
  const size_t frame = out.BeginFrame();
  out.Int(xid);
  out.Long(static_cast<int64_t>(zxid.value()));
  out.Int(0);
  const size_t body = out.size();
  if (const Error error = write(); error != Error::kOk) {
    out.Truncate(body);
    out.PatchInt(body - 4, static_cast<int32_t>(error));
  }
  out.EndFrame(frame);
}

void WriteEvent(Change::Kind kind, std::string_view path, JuteWriter& out);
void WriteStat(const Stat& stat, JuteWriter& out);

// The response to a handshake. `session` null: it has expired. `read_only_flag`: the request had that byte, which older clients
// omit.
void WriteHandshake(const Session* session, bool read_only_flag, JuteWriter& out);

// Within a multi or multiRead: what precedes an operation's result, a whole failed result, and the end.
void WritePartHeader(OpCode op, JuteWriter& out);
void WritePartError(Error error, JuteWriter& out);
void WritePartsEnd(JuteWriter& out);

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_RESPONSES_H_
