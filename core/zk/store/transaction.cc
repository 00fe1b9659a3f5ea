#include "core/zk/store/transaction.h"

#include <algorithm>

#include "core/base/bytes.h"

namespace bramah::zk {
namespace {

bool DecodeOperation(ByteReader& in, Operation& operation) {
  const uint8_t kind = in.U8();
  operation.flags = in.U8();
  operation.refusal = static_cast<Error>(static_cast<int8_t>(in.U8()));
  operation.version = static_cast<int32_t>(in.U32());
  operation.path = in.Bytes();
  operation.data = in.Bytes();
  operation.acl = in.Bytes();
  operation.kind = static_cast<Operation::Kind>(kind);
  const auto has = [&operation](uint8_t flag) { return (operation.flags & flag) != 0; };
  if (has(Operation::kTtl)) {
    operation.ttl_ms = in.U64();
    if (operation.ttl_ms == 0 || operation.ttl_ms > kTtlMaxMs || has(Operation::kEphemeral | Operation::kContainer)) return false;
  }
  return in.ok() && kind >= Operation::kCreate && kind <= Operation::kCheck && operation.flags < 2 * Operation::kTtl &&
         !(has(Operation::kEphemeral) && has(Operation::kContainer)) && !(has(Operation::kNullData) && !operation.data.empty());
}

}  // namespace

bool HasExtras(const Transaction& transaction) {
  if (transaction.kind == Transaction::kOpen || transaction.kind == Transaction::kResume)
    return transaction.timeout_ms < kTimeoutMinMs || transaction.timeout_ms > kTimeoutMaxMs;
  const auto has_ttl = [](const Operation& operation) { return operation.ttl_ms != 0; };
  return transaction.kind == Transaction::kPart || std::ranges::any_of(transaction.operations, has_ttl);
}

void Encode(const Transaction& transaction, std::string& bytes) {
  ByteWriter out(&bytes);
  out.U8(transaction.kind);
  if (transaction.kind == Transaction::kEnd) return;
  if (transaction.kind == Transaction::kPart) {
    out.U8(transaction.place);
    return out.Raw(transaction.part);
  }
  if (transaction.kind == Transaction::kOpen || transaction.kind == Transaction::kResume) {
    out.Bytes(transaction.password);
    out.U32(transaction.timeout_ms);
    out.Bytes(transaction.principal);
    return out.U8(transaction.certified ? 1 : 0);
  }
  out.I64(transaction.date_ms);
  out.Bytes(transaction.identities);
  for (const Operation& operation : transaction.operations) {
    out.U8(operation.kind);
    out.U8(operation.flags);
    out.U8(static_cast<uint8_t>(operation.refusal));
    out.U32(static_cast<uint32_t>(operation.version));
    out.Bytes(operation.path);
    out.Bytes(operation.data);
    out.Bytes(operation.acl);
    if ((operation.flags & Operation::kTtl) != 0) out.U64(operation.ttl_ms);
  }
}

std::string Encoded(const Transaction& transaction) {
  std::string bytes;
  Encode(transaction, bytes);
  return bytes;
}

bool Decode(std::string_view bytes, Transaction& transaction) {
  ByteReader in(bytes);
  transaction.kind = static_cast<Transaction::Kind>(in.U8());
  transaction.operations.clear();
  switch (transaction.kind) {
    case Transaction::kEnd: return in.Finished();
    case Transaction::kOpen:
    case Transaction::kResume:
      transaction.password = in.Bytes();
      transaction.timeout_ms = in.U32();
      transaction.principal = in.Bytes();
      transaction.certified = in.U8() != 0;
      return in.Finished() && transaction.timeout_ms > 0 && transaction.timeout_ms <= INT32_MAX &&
             (transaction.kind == Transaction::kResume || transaction.password.size() == kPasswordBytes);
    case Transaction::kWrite:
    case Transaction::kReap:
      transaction.date_ms = in.I64();
      transaction.identities = in.Bytes();
      while (in.ok() && !in.rest().empty()) {
        if (!DecodeOperation(in, transaction.operations.emplace_back())) return false;
      }
      return in.ok();
    case Transaction::kPart:
      transaction.place = in.U8();
      transaction.part = in.rest();
      return in.ok() && transaction.place < 2 * Transaction::kLastPart && !transaction.part.empty();
  }
  return false;
}

}  // namespace bramah::zk
