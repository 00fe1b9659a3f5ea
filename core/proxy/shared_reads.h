// SharedReads: the answers to reads by path that a proxy keeps, by principal and question, and the reads that wait for an equal
// one which is under way. Whether the cache lease runs is the caller's business.
#ifndef BRAMAH_CORE_PROXY_SHARED_READS_H_
#define BRAMAH_CORE_PROXY_SHARED_READS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/client/calls/cache.h"
#include "core/proxy/config.h"

namespace bramah::proxy {

class SharedReads {
 public:
  // A client, and the id of its request.
  using Asker = std::pair<ConnId, uint64_t>;
  using Waiters = std::map<Asker, v1::Request>;

  // `config` outlives it.
  explicit SharedReads(const ProxyConfig* config)
      : config_(config), cache_(config->cached_answers_max, config->cached_bytes_max) {}

  // Null if no answer is kept.
  const v1::Outcome* Find(const std::string& principal, const v1::Command& question) const;
  // Keeps the answer if the master allows that.
  void Keep(const std::string& principal, const v1::Reply& reply);
  // Drops what an ITEM_INVALIDATE names; any other item drops everything.
  void Invalidate(const v1::SessionItem& item);

  // True: the request waits for an equal one. False: the caller relays it, and later ones may wait for it.
  bool Wait(Time now, const std::string& principal, ConnId client, const v1::Request& request);
  // Returns the reads that waited for the question of a request which has been answered. They must not be given that answer
  // unless Find has it: it may be older than they are.
  Waiters Answered(const Asker& asker);
  // The same for all requests of a client that is gone.
  Waiters Abandoned(ConnId client);

  // Forgets all answers and requests.
  void Clear();

  // No kept answer shows a later entry than this one.
  uint64_t applied_index() const { return applied_index_; }
  const client::Cache& cache() const { return cache_; }

 private:
  using Question = std::tuple<std::string, std::string, v1::CommandKind, bool>;  // principal, path, kind, with_stat
  struct Relayed {
    // The requests that were relayed for the question. A slow one stays here when the next is relayed: if only the latest could
    // end the wait, a master that is always slow would never end it.
    std::vector<Asker> askers;
    Time at = 0;  // When the latest of them was relayed.
    Waiters waiters;
  };

  void Flush();

  const ProxyConfig* config_;
  client::Cache cache_;
  std::map<std::string, uint32_t> readers_;  // the number of each principal in `cache_`
  std::map<Question, Relayed> relayed_;
  std::map<Asker, Question> askers_;  // of `relayed_`
  size_t waiting_ = 0;
  uint64_t applied_index_ = 0;
};

}  // namespace bramah::proxy

#endif  // BRAMAH_CORE_PROXY_SHARED_READS_H_
