// Download: the client's side of a backup. It decides what to request next from one replica, and when the state is complete.
#ifndef BRAMAH_CORE_ADMIN_DOWNLOAD_H_
#define BRAMAH_CORE_ADMIN_DOWNLOAD_H_

#include <algorithm>
#include <cstdint>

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
  enum class Next : uint8_t {
    kWait,      // the chunk holds nothing new: send request() again after a pause
    kContinue,  // keep the chunk and send request(); a chunk at offset 0 replaces all before it
    kDone,      // keep the chunk: it is the last
  };

  // Of the state after entry `applied_at_least` or a later one. With the index from a GET_MEMBERS, the backup holds every write
  // that was acknowledged before that call.
  explicit Download(uint64_t applied_at_least) { request_.set_applied_at_least(applied_at_least); }

  const v1::SnapshotRequest& request() const { return request_; }

  Next Take(const v1::SnapshotChunk& chunk) {
    const bool continues = chunk.last_index() == request_.last_index() && chunk.offset() == request_.offset();
    if (chunk.total() == 0 || (chunk.offset() != 0 && !continues)) return Next::kWait;
    request_.set_last_index(chunk.last_index());
    request_.set_offset(chunk.offset() + chunk.data().size());
    return request_.offset() >= chunk.total() ? Next::kDone : Next::kContinue;
  }

 private:
  v1::SnapshotRequest request_;
};

}  // namespace bramah::admin

#endif  // BRAMAH_CORE_ADMIN_DOWNLOAD_H_
