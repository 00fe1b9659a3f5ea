#include "core/zk/responses.h"

#include <string>

namespace bramah::zk {
namespace {

void WriteMultiHeader(OpCode op, bool done, int32_t error, JuteWriter& out) {
  out.Int(static_cast<int32_t>(op));
  out.Bool(done);
  out.Int(error);
}

}  // namespace

void WriteEvent(Change::Kind kind, std::string_view path, JuteWriter& out) {
  Respond(kEventXid, Position(~uint64_t{0}), out, [&] {
    out.Int(kind);
    out.Int(kSyncConnected);
    out.Text(path);
    return Error::kOk;
  });
}

void WriteStat(const Stat& stat, JuteWriter& out) {
  out.Long(static_cast<int64_t>(stat.czxid.value()));
  out.Long(static_cast<int64_t>(stat.mzxid.value()));
  out.Long(stat.ctime);
  out.Long(stat.mtime);
  out.Int(static_cast<int32_t>(stat.version));
  out.Int(static_cast<int32_t>(stat.cversion));
  out.Int(static_cast<int32_t>(stat.aversion));
  out.Long(static_cast<int64_t>(stat.owner.value()));
  out.Count(stat.data_length);
  out.Count(stat.child_count);
  out.Long(static_cast<int64_t>(stat.pzxid.value()));
}

void WriteHandshake(const Session* session, bool read_only_flag, JuteWriter& out) {
  const size_t frame = out.BeginFrame();
  out.Int(0);  // the version of the protocol
  out.Count(session == nullptr ? 0 : session->timeout_ms);
  out.Long(session == nullptr ? 0 : static_cast<int64_t>(session->id.value()));
  out.Text(session == nullptr ? std::string(kPasswordBytes, '\0') : session->password);
  if (read_only_flag) out.Bool(false);
  out.EndFrame(frame);
}

void WritePartHeader(OpCode op, JuteWriter& out) { WriteMultiHeader(op, false, 0, out); }

void WritePartError(Error error, JuteWriter& out) {
  WriteMultiHeader(OpCode::kError, false, static_cast<int32_t>(error), out);
  out.Int(static_cast<int32_t>(error));
}

void WritePartsEnd(JuteWriter& out) { WriteMultiHeader(OpCode::kError, true, -1, out); }

}  // namespace bramah::zk
