// The encoding of a whole cell, little-endian [A-24, SN-02: everything that Apply reads is in it]. saver.h writes it, Cell::Load
// reads it.
//
//   u32 magic, u32 version (see below), u32 high 16 bits of the position of entry 0, u64 position and i64 cluster time of the
//   last entry, u64 low and u64 high half of the oldest secret, name of the cell (empty without a secret), i64 longest lease (0:
//   never set), u32 reserved positions, u64 features (from version 11 on), u64 id of the cell and u64 later secrets (u64 since
//   which position, low, high) (from version 12 on) u64 sets of ACL names, in order of their first use, each: read, write, change
//   u64 nodes, each: u64 instance, u64 parent, name, u8 flags, u64 owner, u64 content generation, u64 content changed,
//     i64 changed at, contents, u64 children changed, u64 children made, u32 which ACL names, u64 ACL generation,
//     u32 permits, u8 lock mode, u64 lock generation, u64 holders (session, handle, seq, u32 permit, u64 generation),
//     u64 waiters (since, session, handle, seq, u8 mode)
//   u64 sessions, each: u64 id, nonce (high, low), principal, u8 flags, u64 first outstanding, u64 handles (id, instance,
//     u8 rights, i64 lock-delay, u32 events, u64 check digits),
//     u64 runs of closed handle ids (first, last), u64 results (seq, u32 code, u8 lock mode, u8 flags, eleven numbers,
//     u32 permits, u32 permit, u32 failed, u64 results of parts, which have no seq and no parts)
//   u64 pending lock-delays, each: path, i64 end for exclusive holders, u64 permits (u32 permit, u32 of so many, i64 end)
//
// From version 13 on, the id and the later secrets are preceded by a u8 that says whether they are there; each holder and each
// waiter ends with an i64 cluster time; and an i64 chosen lease follows the flags of each session. Versions 14 and 15 end with
// the znodes and their sessions (core/zk/store/store_format.cc).
//
// In version 16 the features are followed by the u64 position of entry 0, the u64 generation above which new nodes begin, and the
// u32 version, 13 to 15, that the rest has.
//
// Strings are a u32 length and bytes. All lists are in rising order of their first field, so a state has exactly one encoding.
#ifndef BRAMAH_CORE_CELL_STATE_FORMAT_H_
#define BRAMAH_CORE_CELL_STATE_FORMAT_H_

#include <cstdint>

#include "core/wire/wire.pb.h"

namespace bramah::cell {

inline constexpr uint32_t kStateMagic = 0x4c4c4543;  // "CELL"
// The lowest that has a place for what there is, so that earlier releases read all that they understand.
inline constexpr uint32_t kStateVersion = 10;
inline constexpr uint32_t kStateVersionOfFeatures = 11;  // the cell has features
inline constexpr uint32_t kStateVersionOfSecrets = 12;   // its secret was changed, too
inline constexpr uint32_t kStateVersionOfLeases = 13;    // it has one of these features:
inline constexpr uint64_t kFeaturesOfVersion13 =
    v1::FEATURE_LOCKS | v1::FEATURE_LEASES | v1::FEATURE_ZOOKEEPER | v1::FEATURE_GENERATIONS;
inline constexpr uint32_t kStateVersionOfZnodes = 14;  // it has had a ZooKeeper client
inline constexpr uint32_t kStateVersionOfExtras = 15;  // whose store has_extras()
inline constexpr uint32_t kStateVersionOfGenerations = 16;  // it has FEATURE_GENERATIONS

// Flags of nodes.
inline constexpr uint8_t kDirectory = 1;
inline constexpr uint8_t kEphemeral = 2;
inline constexpr uint8_t kBoth = 4;

// Rights of handles.
inline constexpr uint8_t kWritable = 1;
inline constexpr uint8_t kReadable = 2;
inline constexpr uint8_t kChangesAcl = 4;
inline constexpr uint8_t kObserves = 8;

// Flags of results.
inline constexpr uint8_t kCreated = 1;
inline constexpr uint8_t kResultDirectory = 2;
inline constexpr uint8_t kResultEphemeral = 4;
inline constexpr uint8_t kResultBoth = 8;
inline constexpr uint8_t kGuarded = 16;

}  // namespace bramah::cell

#endif  // BRAMAH_CORE_CELL_STATE_FORMAT_H_
