// Backups: what a backup file holds, what is left in the directory of one replica, and how either becomes a new cell [C-70]. Pure: it
// reads and makes bytes.
//
// A backup file is a snapshot file of a replica (core/storage/format.md), whoever wrote it: one that was copied from a data directory
// is as good.
#ifndef BRAMAH_CORE_BACKUP_BACKUP_H_
#define BRAMAH_CORE_BACKUP_BACKUP_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/files.h"
#include "core/base/problem.h"
#include "core/cell/cell.h"
#include "core/entry/entry.h"
#include "core/storage/inspection.h"
#include "core/wire/wire.pb.h"

namespace bramah::backup {

inline constexpr cell::Limits kDefaultLimits;

struct Backup {
  Backup();
  ReplicaId from;              // the replica whose state it was
  raft::SnapshotMeta meta;     // what the state stands for
  v1::Configuration configuration;
  cell::Cell cell;
};

// Parses `bytes` into `backup`. The cause of a problem is worded to follow the file's name.
std::optional<Problem> Read(std::string_view bytes, Backup& backup);

// The bytes of a backup file.
std::string Write(const Backup& backup);
// Those in front of the state that a replica gives out in parts like this one. `cell`: the name of its cell.
std::string HeaderOf(const v1::SnapshotChunk& part, std::string_view cell, ReplicaId from);

// The state of one replica after the last entry of its log, committed or not: whoever was told that something is done may have been
// told so because of any of them. As Read. `limits`: those of the replica; they outlive `backup`.
std::optional<Problem> OfReplica(const storage::Inspection& found, Backup& backup, const cell::Limits& limits = kDefaultLimits);

// A cell that has only these znodes, none with a zxid beyond `zxid`. `settings`: the times of its configuration. `operators`: as
// in a cell's first NEW_EPOCH. Its secret is a placeholder, for a restored cell makes its own.
Backup OfZnodes(zk::Store znodes, Position zxid, const std::string& cell, const std::string& operators,
                v1::Configuration settings);

// Sets `requires_tls` in the encoded configuration of a backup.
void MarkAsOfTls(std::string& configuration);

// The replica of a new cell that has its state. The other members start empty, as founders do that come late.
struct Founder {
  std::string cell;          // name
  ReplicaId id;              // one of `members`
  std::map<uint32_t, std::string> members;  // endpoints by id
  uint32_t incarnation = 0;  // greater than the backup's
  uint64_t origin = 0;       // greater than any position or generation of the old cell, and of earlier restores
  // For so long nobody is served: leases of the old cell may last. A cell is restored when the old one is stopped.
  Duration wait = 0;
};
// The founder with the smallest id and incarnation that exceed the backup's, and a wait that outlasts every lease of the old
// cell. Its origin is the wall clock, in microseconds since 1970, unless the backup or `least_incarnation` << 48 is ahead of that
// [D-80]. Name and members are left to the caller. Returns nothing if the numbers have run out.
std::optional<Founder> NextFounder(const Backup& backup, uint64_t clock_us, uint32_t least_incarnation = 0);
// The smallest that the old cell has not used, as far as the backup tells.
ReplicaId NextMember(const Backup& backup);
uint32_t NextIncarnation(const Backup& backup);

// What has to be done in an empty directory so that a server started on it is that replica. The new cell has the nodes of the old one.
// Nobody has a session, a handle, a lock or a sequencer there; what it gives out has greater numbers, and no replica of the old cell
// fits [D-05]. `seed` must be random.
std::vector<FileOp> Restore(Backup backup, const Founder& founder, uint64_t seed);

// What a state is of, and how far it goes.
struct Version {
  std::string cell;  // name
  uint64_t cell_id = 0;
  v1::Configuration configuration;
  Term term;
  LogIndex index;
};
Version VersionOf(const Backup& backup);

enum class Succession : uint8_t {
  kSameOrLater,  // a state of the same cell that is not older, or of a cell that was restored from such a state
  kOlder,
  kOtherCell,
};
// What `next` is to `present`.
Succession SuccessionOf(const Version& next, const Version& present);

// What differs between two states, in order of paths. Those of znodes begin with "zookeeper:".
struct Difference {
  enum Kind : uint8_t { kOnlyInFirst, kOnlyInSecond, kContents, kAcl, kKind };
  Kind kind = kContents;
  std::string path;
};
std::vector<Difference> Compare(const Backup& first, const Backup& second);

}  // namespace bramah::backup

#endif  // BRAMAH_CORE_BACKUP_BACKUP_H_
