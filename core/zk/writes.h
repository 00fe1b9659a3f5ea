// Requests that go through the log: from a request to a transaction, and from its result to the response.
#ifndef BRAMAH_CORE_ZK_WRITES_H_
#define BRAMAH_CORE_ZK_WRITES_H_

#include <cstdint>
#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "core/zk/jute.h"
#include "core/zk/protocol.h"
#include "core/zk/store/store.h"

namespace bramah::zk {

// What the response needs to know of the request.
struct WriteRequest {
  int32_t xid = 0;
  OpCode op = OpCode::kPing;
  std::vector<OpCode> parts = {};  // of a multi
};

bool IsWrite(OpCode op);

// What the cell and the master's settings allow a write.
struct WriteRules {
  bool ttl = false;
  // Operations that would make `tree` grow by more bytes are refused. Ephemeral and empty znodes, as of locks, have `lock_room`.
  const Tree* tree = nullptr;  // null: there is no limit
  uint64_t room = 0;
  uint64_t lock_room = 0;
};

// Its memory is reused from request to request.
class WriteEncoder {
 public:
  // Reads the body of `request` from `in`, and fills in its parts. Returns the encoded transaction, valid until the next call;
  // empty if the body is malformed, or has too many operations or too large ACLs. REQUIRES: IsWrite(request.op).
  std::string_view Encode(WriteRequest& request, JuteReader in, std::string_view identities, int64_t date_ms, WriteRules rules);

 private:
  bool ReadOperation(OpCode op, JuteReader& in);
  void ReadAcl(JuteReader& in, Operation& operation);

  Transaction transaction_;
  WriteRules rules_;
  std::list<std::string> texts_;  // ACLs and paths that its operations refer to
  size_t acl_bytes_ = 0;
  std::string bytes_;
};

void RespondToWrite(const WriteRequest& request, Position zxid, const Result& result, JuteWriter& out);

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_WRITES_H_
