// Download: the client's side of a backup. It decides what to request next from one replica, and when the state is complete.
#ifndef BRAMAH_CORE_ADMIN_DOWNLOAD_H_
#define BRAMAH_CORE_ADMIN_DOWNLOAD_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "core/wire/wire.pb.h"

namespace bramah::admin {

// Returns whether `server` is one of the members that a GET_MEMBERS has listed. Another cell may answer at a member's address,
// such as a restore drill or a copy. A replica with an empty log names no incarnation, and a new cell has not recorded its disks
// yet.
inline bool IsListedMember(const v1::Configuration& cell, const v1::Hello& server) {
  const bool is_same =
      server.incarnation() == cell.incarnation() && server.origin() == cell.origin() && server.site() == cell.site();
  if (server.incarnation() != 0 && !is_same) return false;
  return std::ranges::any_of(cell.members(), [&server](const v1::Member& member) {
    const bool named = member.disk_high() != 0 || member.disk_low() != 0;
    const bool same_disk = member.disk_high() == server.disk_high() && member.disk_low() == server.disk_low();
    return member.id() == server.member() && (!named || same_disk);
  });
}

class Download {
 public:
  // So many chunks are requested ahead. They are half of what a client may leave unread.
  static constexpr uint64_t kChunksInFlightMax = 16;

  enum class Next : uint8_t {
    kWait,      // the replica is not ready: send Repeat() after a pause
    kIgnore,    // the chunk answers a request that no longer counts: send each NextRequest()
    kContinue,  // keep the chunk and send each NextRequest(); a chunk at offset 0 replaces all before it
    kDone,      // keep the chunk: it is the last
  };

  // Of the state after entry `applied_at_least` or a later one. With the index from a GET_MEMBERS, the backup holds every write
  // that was acknowledged before that call.
  explicit Download(uint64_t applied_at_least) { missing_.set_applied_at_least(applied_at_least); }

  // Returns the request for the first missing chunk, and forgets those in flight. A download begins with it.
  const v1::SnapshotRequest& Repeat() {
    chunk_bytes_ = 0;
    in_flight_ = 1;
    return missing_;
  }

  // Returns another request if there is room for it.
  std::optional<v1::SnapshotRequest> NextRequest() {
    const uint64_t end = std::min(total_, missing_.offset() + kChunksInFlightMax * chunk_bytes_);
    if (in_flight_ >= kChunksInFlightMax || requested_to_ >= end) return std::nullopt;
    ++in_flight_;
    v1::SnapshotRequest request = missing_;
    request.set_offset(std::exchange(requested_to_, requested_to_ + chunk_bytes_));
    return request;
  }

  // A replica that has replaced the state answers each request in flight with the first chunk of the new one.
  Next Take(const v1::SnapshotChunk& chunk) {
    if (in_flight_ > 0) --in_flight_;
    if (chunk.total() == 0) return Next::kWait;
    const bool is_same_state = chunk.last_index() == missing_.last_index();
    if (chunk.offset() != (is_same_state ? missing_.offset() : 0)) return Next::kIgnore;
    missing_.set_last_index(chunk.last_index());
    missing_.set_offset(chunk.offset() + chunk.data().size());
    if (!is_same_state || chunk.data().size() != chunk_bytes_) requested_to_ = missing_.offset();
    chunk_bytes_ = chunk.data().size();
    total_ = chunk.total();
    return missing_.offset() >= total_ ? Next::kDone : Next::kContinue;
  }

 private:
  v1::SnapshotRequest missing_;  // asks for the first chunk that is missing
  uint64_t total_ = 0;
  uint64_t chunk_bytes_ = 0;  // of the latest chunk; 0: none since Repeat
  uint64_t requested_to_ = 0;
  uint64_t in_flight_ = 0;  // requests, including those that no longer count
};

}  // namespace bramah::admin

#endif  // BRAMAH_CORE_ADMIN_DOWNLOAD_H_
