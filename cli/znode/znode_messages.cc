#include "cli/znode/znode_messages.h"

#include <algorithm>

#include "core/zk/jute.h"

namespace bramah::cli {
namespace {

int32_t XidOnTheWire(int32_t xid, zk::OpCode op) {
  constexpr int32_t kAuthXid = -4;
  return op == zk::OpCode::kAuth ? kAuthXid : xid;
}

// The members of a braced list are evaluated in order.
ZnodeStat ReadZnodeStat(zk::JuteReader& in) {
  return {.czxid = static_cast<uint64_t>(in.Long()),
          .mzxid = static_cast<uint64_t>(in.Long()),
          .ctime_ms = in.Long(),
          .mtime_ms = in.Long(),
          .version = in.Int(),
          .cversion = in.Int(),
          .aversion = in.Int(),
          .ephemeral_owner = static_cast<uint64_t>(in.Long()),
          .data_length = in.Int(),
          .child_count = in.Int(),
          .pzxid = static_cast<uint64_t>(in.Long())};
}

void ReadZkResult(zk::OpCode op, zk::JuteReader& in, ZkResponse& response) {
  switch (op) {
    case zk::OpCode::kExists: break;
    case zk::OpCode::kGetData: response.data = in.Text(); break;
    case zk::OpCode::kGetAcl:
      for (size_t left = in.Count(); left > 0 && in.ok(); --left)
        response.acl.push_back({in.Int(), std::string(in.Text()), std::string(in.Text())});
      break;
    case zk::OpCode::kGetChildren:
      for (size_t left = in.Count(); left > 0 && in.ok(); --left) response.children.emplace_back(in.Text());
      return;
    default: return;
  }
  response.stat = ReadZnodeStat(in);
}

}  // namespace

std::string EncodeZkHandshake(const ZkSessionKey& session, int32_t timeout_ms) {
  std::string frame;
  zk::JuteWriter out(&frame);
  out.Int(0);   // the version of the protocol
  out.Long(0);  // the last zxid seen; every read of a cell is linearizable anyway
  out.Int(timeout_ms);
  out.Long(session.id);
  out.Text(session.password);
  return frame;
}

std::optional<ZkSessionKey> DecodeZkHandshake(std::string_view frame) {
  zk::JuteReader in(frame);
  in.Int();
  const int32_t timeout_ms = in.Int();
  const ZkSessionKey session{in.Long(), std::string(in.Text())};
  if (!in.ok()) return std::nullopt;
  return timeout_ms > 0 ? session : ZkSessionKey();
}

std::string EncodeZkRequest(int32_t xid, const ZkRequest& request) {
  std::string frame;
  zk::JuteWriter out(&frame);
  out.Int(XidOnTheWire(xid, request.op));
  out.Int(static_cast<int32_t>(request.op));
  if (request.op == zk::OpCode::kCloseSession) return frame;
  if (request.op == zk::OpCode::kAuth) {
    out.Int(0);  // the type, which is unused
    out.Text("digest");
  }
  out.Text(request.argument);
  if (request.op != zk::OpCode::kAuth && request.op != zk::OpCode::kGetAcl) out.Bool(false);  // no watch
  return frame;
}

std::optional<ZkResponse> DecodeZkResponse(int32_t xid, zk::OpCode op, std::string_view frame) {
  zk::JuteReader in(frame);
  if (in.Int() != XidOnTheWire(xid, op)) return std::nullopt;
  in.Long();  // the zxid
  ZkResponse response;
  response.error = in.Int();
  if (response.Is(zk::Error::kOk)) ReadZkResult(op, in, response);
  const auto is_name = [](const std::string& name) { return !name.empty() && !name.contains('/'); };
  if (!in.ok() || !std::all_of(response.children.begin(), response.children.end(), is_name)) return std::nullopt;
  return response;
}

}  // namespace bramah::cli
