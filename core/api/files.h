// Files as the core sees them: names, primitive operations and their failures. The core decides every byte and every sync; a
// driver only executes.
#ifndef BRAMAH_CORE_API_FILES_H_
#define BRAMAH_CORE_API_FILES_H_

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/blob.h"

namespace bramah {

// What a file of a replica's data directory is for.
enum class FileKind : uint8_t {
  kIdentity,     // "identity": cell, member and disk; written last when a directory is formatted
  kIdentityTmp,  // "identity.tmp"
  kVote,         // "vote-0", "vote-1": the two slots of term and vote; seq 0 or 1
  kSegment,      // "wal-<seq, 16 hex digits>"
  kSnapshot,     // "snapshot-<seq, 16 hex digits>"; seq is the last log index it contains
  kSnapshotTmp,  // "snapshot-<seq>.tmp"
  kUnsynced,     // "unsynced-<seq>", empty: the log may lack what was confirmed, unless the machine runs since start `seq` of it
  kMark,         // "stale", "removed", "claimed", empty: seq is a Mark
  kNamed,        // a file of a user's service, which no replica has; seq is a hash of its name
};

// What a replica has learned about its own directory, and keeps across restarts [D-77, D-78].
enum class Mark : uint8_t {
  kStale,    // it is an older copy: the replica does not start
  kRemoved,  // the cell has removed this member: it neither votes nor leads
  kClaimed,  // an existing cell expects this member: it founds no cell
};

struct FileId {
  FileKind kind = FileKind::kIdentity;
  uint64_t seq = 0;
  friend auto operator<=>(const FileId&, const FileId&) = default;
};

// The one mapping between ids and names inside a data directory. ParseFileName refuses every name FileName cannot produce.
// The name of a kNamed file is not known here.
std::string FileName(FileId id);
std::optional<FileId> ParseFileName(std::string_view name);

struct FileInfo {
  FileId id;
  uint64_t size = 0;
};

// One primitive operation, so that a crash can fall between any two.
struct FileOp {
  enum Kind : uint8_t {
    kCreate,    // an empty file; an existing one is emptied. `length`: how long it is likely to become, 0 if nobody knows
    kZeroFill,  // extend with `length` zero bytes from `offset`
    kWrite,     // `bytes` at `offset`; idempotent, so the same operation may be repeated
    kSyncData,  // contents and size of `file` are durable when it completes
    kRename,    // `file` becomes `to`, replacing it
    kSyncDir,   // all creations, renames and removals so far are durable when it completes
    kUnlink,    // removing a missing file is no error
    kRead,      // `length` bytes at `offset`; fewer at the end of the file, or if nothing follows but what a kZeroFill left
    kTruncate,  // `file` gets the size `length`; only a user's service does this
  };
  Kind kind = kWrite;
  FileId file = {};
  FileId to = {};
  uint64_t offset = 0;
  uint64_t length = 0;
  bool from_disk = false;  // kRead: what the system remembers of it does not count, as far as it can be told so
  bool unwritten = false;  // kZeroFill: the file system allocates the space, which reads as zeros, but need not write it
  Blob bytes = {};
};

// When the log is synced. Term, vote and snapshots are synced before anything rests on them, whatever is chosen here.
enum class Durability : uint8_t {
  kAlways,       // before this replica confirms an entry
  kEverySecond,  // within a second or so; a machine that goes down may lose what was confirmed meanwhile
  kNo,           // when the system does it by itself, or a segment is full
};

enum class DiskError : uint8_t { kNoSpace, kWriteIo, kReadIo, kSyncIo };

// kLog: term, vote and log, where latency matters. kBulk: snapshots, allocation, removal, cold reads. Each lane runs its batches
// one after the other, independently of the other lane.
enum class Lane : uint8_t { kLog, kBulk };
inline constexpr int kLaneCount = 2;

// A batch of a lane; counted from 1 after each Boot, completed in order. 0: nothing to wait for.
using Ticket = uint64_t;

// What a message has to wait for: it may leave iff both lanes have completed these tickets. Only core/storage makes one that is
// not empty, from the claim that the message states.
struct After {
  Ticket log = 0;
  Ticket bulk = 0;
  friend bool operator==(const After&, const After&) = default;
};

}  // namespace bramah

#endif  // BRAMAH_CORE_API_FILES_H_
