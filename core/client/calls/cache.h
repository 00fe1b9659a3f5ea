// Cache: answers of the master that are still true [Chubby §2.7]. The master registers who may keep what, and lets nothing of it
// change before that client has dropped it or its lease has run out; so what is here, is so, while the session is active.
//
// An answer that comes late is the danger: it was true once. It is kept only if no invalidation was processed that was queued
// after it [D-16], if the cache was not emptied since its question was sent, and if no change of this client's own was on
// its way at any time between question and answer. The caller knows these (core/client/calls/kept.cc).
#ifndef BRAMAH_CORE_CLIENT_CALLS_CACHE_H_
#define BRAMAH_CORE_CLIENT_CALLS_CACHE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "core/api/cache.h"
#include "core/client/client.h"

namespace bramah::client {

// What a cache may hold; the oldest answers go first.
inline constexpr size_t kCachedAnswersMax = 4'096;
inline constexpr size_t kCachedBytesMax = 16 << 20;

// Refers to the path in `command`.
inline CacheQuery QueryOf(const v1::Command& command) {
  return {command.kind(), HandleId(command.handle()), command.path(), command.with_stat()};
}

class Cache {
 public:
  Cache() = default;
  Cache(size_t answers_max, size_t bytes_max) : answers_max_(answers_max), bytes_max_(bytes_max) {}

  // An id, and which question about it. The id of a read by path is AbsenceId(path), whatever it found.
  using Key = std::pair<uint64_t, uint32_t>;
  struct Answer {
    v1::CommandKind kind = v1::NONE;  // of the question
    bool with_stat = false;
    std::string path;      // of an OPEN, or of a read by path
    v1::Outcome outcome;
    uint32_t classes = 0;  // that it depends on, of the id in its key
    Touches others;        // that it depends on as well: the node and the ACL file of a read by path
    uint64_t order = 0;
    SessionId session;     // that has asked, if the question says so
    size_t bytes = 0;
  };
  using Answers = absl::btree_map<Key, Answer>;

  // What was answered to such a question about `id`; null if that is not known.
  const v1::Outcome* Find(uint64_t id, const CacheQuery& question) const;
  // Whether it is known that there is no such node. Ids of names may be equal, so the name counts.
  bool Absent(const std::string& path, const v1::Command& open) const;
  // What was answered to such a read by path, NOT_FOUND included; null if that is not known.
  // `reader`, below 2^24: a cache of several principals keeps the answers of each apart by such a number.
  const v1::Outcome* FindByPath(const CacheQuery& question, uint32_t reader = 0) const;
  // Since when such a question has been answered by Find without a gap: a number of its own for each such time. 0: it is not.
  uint64_t Since(uint64_t id, const v1::Command& question) const;
  void Keep(const Touch& depends_on, const v1::Command& question, const v1::Outcome& outcome, uint32_t reader = 0);
  // Drops what depends on any of it; returns whether there was something.
  bool Drop(const Touch& touch);
  // Empties it; what was asked before is not kept any more. Returns whether there was something.
  bool Flush();
  // How often it was emptied.
  uint64_t generation() const { return generation_; }
  const Answers& answers() const { return answers_; }
  // Another number after every change of answers().
  uint64_t version() const { return version_; }

 private:
  Answers::iterator Erase(Answers::iterator at);

  size_t answers_max_ = kCachedAnswersMax;
  size_t bytes_max_ = kCachedBytesMax;
  Answers answers_;
  absl::btree_set<std::pair<uint64_t, Key>> by_age_;
  absl::btree_set<std::pair<uint64_t, Key>> by_other_;  // for each of Answer::others its id
  uint64_t last_order_ = 0;
  size_t bytes_ = 0;
  uint64_t generation_ = 0;
  uint64_t version_ = 0;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_CACHE_H_
