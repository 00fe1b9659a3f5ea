// Locator: which endpoint to try next, and when. Pure choice; dialling is Connection's.
//
// The configured endpoints are tried in turn from a drawn position on, with a doubling, jittered back-off. A replica that is not
// the master may name the one that is: that hint is followed at once, but only once in a row, because two deposed masters may
// name each other for ever; after a hint that did not help the list goes on. It skips the replica that has just denied the hint,
// because a deposed master that is cut off would hold the next request for as long again.
//
// Members come and go. A master says who they are, and from then on they are tried first. The other configured endpoints may
// all be dead, so a member is also tried after each of them. A replica that is not master, and may itself have left the cell,
// adds those it knows behind the others.
//
// A client behind a load balancer or a port mapping cannot reach the members' own endpoints, and each try costs a timeout. So as
// long as none of these *inner* endpoints has ever answered and one has failed, it stays with the configured ones and tries an
// inner one only now and then [D-83].
//
// A master that a replica names but that does not accept in time is *busy*. Each further timeout doubles the time allowed for
// the next dial there, and the pause before it [D-106].
//
// Proxies come before all of that: each is tried once after a success, and again after each round through the list.
#ifndef BRAMAH_CORE_CLIENT_SESSION_LOCATOR_H_
#define BRAMAH_CORE_CLIENT_SESSION_LOCATOR_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "core/client/client.h"

namespace bramah::client {

class Locator {
 public:
  explicit Locator(const ClientConfig* config) : config_(config) {}
  // Draws the first position. Draws are keyed by `seed`.
  void Seed(uint64_t seed);

  // What to dial next; empty if nothing is configured.
  const std::string& endpoint() const { return endpoint_; }
  // Whether that is one of ClientConfig.proxies.
  bool at_proxy() const { return at_proxy_; }
  // Not before this local instant.
  Time dial_at() const { return dial_at_; }

  // For how long a process looks for its own cell after it has met a restored one [D-100].
  Duration search_time() const { return 5 * config_->stall; }

  // A replica of the cell has greeted from the endpoint.
  void Greeted();
  // The endpoint was of no use: on to the next of the list, after a back-off.
  void Fail(Time now);
  // The dial has timed out; Fail follows.
  void TimedOut();
  // How often the endpoint has timed out as a busy master.
  int timeouts() const { return endpoint_ == busy_ ? timeouts_ : 0; }
  // The endpoint is not the master's; `hint` is what it knows, empty for nothing. Returns whether the hint is followed.
  bool NotMaster(Time now, const std::string& hint);
  // Whether the latest hint was ignored because it is an inner endpoint.
  bool skipped_hint() const { return skipped_hint_; }
  // Another dial has reached `endpoint`, one of the configured ones, and takes the place of the present one.
  void MoveTo(const std::string& endpoint);
  // The next endpoint is one of the list. REQUIRES: the present one has not been dialled.
  void SkipProxies();
  // A serving master answered from the endpoint: the back-off starts afresh.
  void Succeed();
  // Endpoints of members, as a master says or as somebody else does.
  using Members = google::protobuf::RepeatedPtrField<std::string>;
  void Learn(const Members& members);
  void HearOf(const Members& members);
  // Forgets all but the configuration, and learns `members`.
  void StartFrom(const Members& members);

 private:
  Duration Backoff();
  bool IsConfigured(const std::string& endpoint) const;
  // Whether inner endpoints seem out of reach, and it is not yet time to try one again.
  bool AvoidsInner() const;
  void Advance();
  // Goes on to a proxy, unless all have been tried.
  bool NextProxy();
  // REQUIRES: the list is not empty.
  void NextOfList();

  const ClientConfig* config_;
  uint64_t seed_ = 0;
  std::vector<std::string> list_;  // what to try, in this order
  size_t cursor_ = 0;      // position in the list
  size_t members_ = 0;     // So many at the front of the list are members; 0 if that is unknown, or true of all.
  size_t member_cursor_ = 0;
  size_t members_left_ = 0;  // So many members are tried before the list goes on.
  std::string endpoint_;
  bool by_hint_ = false;   // endpoint_ was a hint, and has not proved right
  uint32_t failures_ = 0;  // since the last success
  uint64_t draws_ = 0;
  Time dial_at_ = INT64_MIN;
  bool greeted_ = false;  // from endpoint_, since it was chosen
  enum class Inner : uint8_t { kUnknown, kMissed, kReached };
  Inner inner_ = Inner::kUnknown;
  uint32_t outer_tries_ = 0;    // of configured endpoints, since an inner one was tried
  bool outer_answered_ = false;  // one of these did
  size_t outer_cursor_ = 0;     // among the configured endpoints, while inner ones are avoided
  std::string missed_hint_;     // the latest hint that could not be reached
  bool skipped_hint_ = false;
  std::string busy_;  // the endpoint of a busy master
  int timeouts_ = 0;
  bool at_proxy_ = false;    // endpoint_ is one
  size_t proxy_cursor_ = 0;
  size_t proxies_left_ = 0;  // to be tried before the list
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_SESSION_LOCATOR_H_
