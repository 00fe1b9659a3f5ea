// Transaction: what one log entry does to the znodes and their sessions. All texts are borrowed.
//
// Its encoding is part of the log format, little-endian, with texts as a u32 length and bytes: a u8 kind, and then
//   kOpen, kResume   password, u32 timeout, principal, u8 certified
//   kWrite, kReap    i64 date, identities, and until the end: u8 kind, u8 flags, i8 refusal, i32 version, path, data, ACL,
//                    and with kTtl a u64 TTL
//   kPart            u8 bits of kFirstPart and kLastPart, and until the end: bytes of an encoded transaction
#ifndef BRAMAH_CORE_ZK_STORE_TRANSACTION_H_
#define BRAMAH_CORE_ZK_STORE_TRANSACTION_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/zk/store/error.h"

namespace bramah::zk {

inline constexpr int32_t kAnyVersion = -1;
inline constexpr size_t kPasswordBytes = 16;
inline constexpr uint64_t kTtlMaxMs = (uint64_t{1} << 40) - 1;  // as ZooKeeper's
// ZooKeeper's default range of session timeouts. Any other timeout is an extra.
inline constexpr uint32_t kTimeoutMinMs = 4'000;
inline constexpr uint32_t kTimeoutMaxMs = 40'000;

struct Operation {
  enum Kind : uint8_t { kCreate = 1, kDelete = 2, kSetData = 3, kSetAcl = 4, kCheck = 5 };
  // Bits of `flags`.
  static constexpr uint8_t kEphemeral = 1;
  static constexpr uint8_t kSequential = 2;
  static constexpr uint8_t kContainer = 4;
  static constexpr uint8_t kNullData = 8;  // which clients tell from empty data
  static constexpr uint8_t kTtl = 16;

  Kind kind = kCheck;
  uint8_t flags = 0;
  Error refusal = Error::kOk;  // found by the front end; it counts if all earlier operations would succeed
  int32_t version = kAnyVersion;
  std::string_view path = {};
  std::string_view data = {};
  std::string_view acl = {};
  uint64_t ttl_ms = 0;  // with kTtl, from 1 to kTtlMaxMs
};

struct Transaction {
  enum Kind : uint8_t {
    kOpen = 1,    // a session, whose id is the position of the entry
    kResume = 2,  // the session has a new connection: every write of earlier ones precedes this entry [D-90]
    kEnd = 3,     // the session and its ephemeral znodes
    kWrite = 4,   // the operations in order, all or none
    kReap = 5,    // of no session: deletes those of the operations' znodes that are emptied containers, or expired at the date
    kPart = 6,    // of a transaction that is too large for one entry; that takes effect with its last part [D-104]
  };
  // Bits of `place`.
  static constexpr uint8_t kFirstPart = 1;
  static constexpr uint8_t kLastPart = 2;

  Kind kind = kWrite;
  // kOpen, and the timeout also of kResume.
  std::string_view password = {};
  uint32_t timeout_ms = 0;
  std::string_view principal = {};
  bool certified = false;
  // kWrite, kReap
  int64_t date_ms = 0;               // Unix time, for ctime and mtime
  std::string_view identities = {};  // of the connection; they are in the entry so that all replicas judge alike
  std::vector<Operation> operations = {};
  // kPart
  uint8_t place = 0;
  std::string_view part = {};
};

// Whether it needs the encoding of the state that has extras: it is a part, or has a TTL or an unusual timeout.
bool HasExtras(const Transaction& transaction);

// Appends to `bytes`.
void Encode(const Transaction& transaction, std::string& bytes);
std::string Encoded(const Transaction& transaction);
// False if `bytes` are no transaction. Reuses the memory of `transaction`.
bool Decode(std::string_view bytes, Transaction& transaction);

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_STORE_TRANSACTION_H_
