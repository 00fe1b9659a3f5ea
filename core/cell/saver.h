// Saver: writes the state of a cell, in the format of state_format.h, in as many parts as the caller likes. What it is given is up to
// the Cell: the nodes, the sessions and the znodes as they were at one instant, each in order.
//
// Work is measured in small nodes: so much of it as one of these makes is 1, and takes a fraction of a microsecond.
#ifndef BRAMAH_CORE_CELL_SAVER_H_
#define BRAMAH_CORE_CELL_SAVER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/base/blob.h"
#include "core/base/bytes.h"
#include "core/base/rope.h"
#include "core/lock/tree.h"
#include "core/session/session_table.h"

namespace bramah::cell {

class Saver {
 public:
  // `head` and `tail`: what the format has before the ACL names and behind the sessions; `version`: of the format.
  Saver(std::string head, std::string tail, uint64_t nodes, uint64_t sessions, uint32_t version);

  // Each returns the work that it was.
  size_t Add(const lock::Node& node);
  size_t Add(const session::Session& session);
  // What follows the tail: calls `write(ByteWriter&)`.
  template <class Write>
  size_t Append(const Write& write) {
    EndSessions();
    const size_t before = part_.size();
    ByteWriter out(&part_);
    write(out);
    return Added(before);
  }
  // Everything was added.
  void Close();
  bool closed() const { return closed_; }
  // Puts one more piece in its place. REQUIRES: closed() and not joined().
  size_t Join();
  bool joined() const { return joined_ == pieces_.size(); }
  // REQUIRES: joined().
  Rope Finish() { return rope_.Finish(); }

 private:
  uint32_t NumberOf(const lock::AclPtr& acl);
  size_t Added(size_t before);
  void EndSessions();
  void CutPiece();

  std::string head_;
  std::string tail_;
  uint64_t nodes_;
  uint64_t sessions_;
  uint32_t version_;
  bool in_sessions_ = false;
  bool closed_ = false;
  std::string part_;  // of the next piece
  std::vector<Blob> pieces_;
  size_t joined_ = 0;
  RopeBuilder rope_;

  std::vector<lock::AclPtr> acls_;  // in order of their first use
  std::map<std::tuple<std::string_view, std::string_view, std::string_view>, uint32_t> known_;  // names of acls_, to their numbers
  lock::AclPtr latest_;  // the next node most often has the same
  uint32_t latest_number_ = 0;
};

}  // namespace bramah::cell

#endif  // BRAMAH_CORE_CELL_SAVER_H_
