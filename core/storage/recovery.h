// From the bytes of a data directory to the state a replica may start from, and the file operations that make it durable again.
// A pure function: what it finds decides everything [ST-01, ST-02, ST-05 .. ST-08, ST-13 .. ST-17].
#ifndef BRAMAH_CORE_STORAGE_RECOVERY_H_
#define BRAMAH_CORE_STORAGE_RECOVERY_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/types/span.h"
#include "core/api/effects.h"
#include "core/api/files.h"
#include "core/api/step.h"
#include "core/base/blob.h"
#include "core/base/probe.h"
#include "core/base/problem.h"
#include "core/entry/entry.h"
#include "core/storage/directory_reader.h"
#include "core/storage/vote_slots.h"
#include "core/storage/wal_writer.h"

namespace bramah::storage {

// What a booted replica starts from.
struct Recovered {
  Identity identity;
  raft::HardState hard;
  std::optional<raft::Snapshot> snapshot;
  LogIndex first;                    // index of entries[0]; snapshot index + 1, or 1
  std::vector<raft::Entry> entries;  // contiguous
};

// Why a directory cannot be used. Nothing was changed: the files are evidence.
struct Refusal {
  HaltReason why;
  Problem problem;
};

// A state, and how to make it durable. Nothing may be promised before `ops` completed.
struct StartingPoint {
  std::optional<Refusal> refusal;  // if set, nothing else is
  Recovered recovered;
  VoteSlots votes;
  WalWriter wal;              // its first batch is among `ops`, if it needs one
  uint64_t next_segment = 1;  // first sequence number never used on this disk
  std::vector<FileOp> ops;        // a read among them is the snapshot, and has to show it
  std::vector<FileId> leftovers;  // to be removed after that, once a segment with a higher number exists
  Probes probes;
};

// A new directory for `expect`, whose disk id is drawn from `seed`. The identity file comes last, so that a directory formatted
// only half is recognised [ST-13]. If there is a `snapshot`, it is in the directory too, and the log begins behind it.
StartingPoint Format(const Identity& expect, uint64_t seed, uint64_t segment_bytes, const raft::Snapshot* snapshot = nullptr);

// Cause and remedy of HaltReason::kStaleDirectory.
Problem StaleDirectoryProblem();

// Whether what can be recovered may lack something that was confirmed: the directory is marked as stale, or the machine or its
// disk failed while that was not synced. `machine`: as in Boot.
std::optional<Refusal> FindLostPromise(absl::Span<const FileInfo> files, uint64_t machine);

StartingPoint Recover(const Identity& expect, uint64_t segment_bytes, const FoundFiles& found);
// The same at once. `contents` holds the bytes of `files`, in the same order.
StartingPoint Recover(const Identity& expect, uint64_t segment_bytes, absl::Span<const FileInfo> files,
                      absl::Span<const Blob> contents);

}  // namespace bramah::storage

#endif  // BRAMAH_CORE_STORAGE_RECOVERY_H_
