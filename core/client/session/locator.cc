#include "core/client/session/locator.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/keyed.h"
#include "core/client/session/draws.h"

namespace bramah::client {
namespace {

// Longer hints are no host:port.
constexpr size_t kEndpointBytesMax = 512;
// What others say does not make the list longer than that.
constexpr size_t kListMax = 64;
// Tries of configured endpoints between two of inner ones, while the former answer.
constexpr uint32_t kOuterTries = 8;
constexpr int kTimeoutsMax = 6;

void AddNew(const std::string& endpoint, std::vector<std::string>& list) {
  const bool fits = !endpoint.empty() && endpoint.size() <= kEndpointBytesMax && list.size() < kListMax;
  if (fits && std::find(list.begin(), list.end(), endpoint) == list.end()) list.push_back(endpoint);
}

}  // namespace

void Locator::Seed(uint64_t seed) {
  seed_ = seed;
  list_ = config_->endpoints;
  if (list_.empty()) return;
  cursor_ = Below(Draw(seed_, kEndpointDraw, 0, 0), list_.size());
  outer_cursor_ = cursor_ + 1;
  endpoint_ = list_[cursor_];
  proxies_left_ = config_->proxies.size();
  if (proxies_left_ > 0) proxy_cursor_ = Below(Draw(seed_, kEndpointDraw, 1, 0), proxies_left_);
  NextProxy();
}

bool Locator::NextProxy() {
  at_proxy_ = proxies_left_ > 0;
  if (!at_proxy_) return false;
  --proxies_left_;
  endpoint_ = config_->proxies[++proxy_cursor_ % config_->proxies.size()];
  return true;
}

void Locator::SkipProxies() {
  BRAMAH_CHECK(!at_proxy_ || cursor_ < list_.size());
  proxies_left_ = 0;
  if (std::exchange(at_proxy_, false)) endpoint_ = list_[cursor_];
}

bool Locator::IsConfigured(const std::string& endpoint) const {
  return std::find(config_->endpoints.begin(), config_->endpoints.end(), endpoint) != config_->endpoints.end();
}

bool Locator::AvoidsInner() const { return inner_ == Inner::kMissed && outer_tries_ < (outer_answered_ ? kOuterTries : 1); }

void Locator::Greeted() {
  greeted_ = true;
  if (!at_proxy_ && !IsConfigured(endpoint_)) inner_ = Inner::kReached;
}

// Accounts for the try of endpoint_, which is over.
void Locator::Advance() {
  const bool greeted = std::exchange(greeted_, false);
  if (at_proxy_) return;
  if (IsConfigured(endpoint_)) {
    ++outer_tries_;
    outer_answered_ = outer_answered_ || greeted;
    return;
  }
  if (inner_ == Inner::kUnknown) inner_ = Inner::kMissed;
  if (by_hint_ && !greeted) missed_hint_ = endpoint_;
  outer_tries_ = 0;
  outer_answered_ = false;
}

// An inner endpoint that was never reached is more likely unreachable than busy.
void Locator::TimedOut() {
  const bool named = by_hint_ && (inner_ == Inner::kReached || IsConfigured(endpoint_));
  if (!config_->backs_off || (!named && timeouts() == 0)) return;
  timeouts_ = std::min(timeouts() + 1, kTimeoutsMax);
  busy_ = endpoint_;
}

void Locator::Fail(Time now) {
  Advance();
  by_hint_ = false;
  ++failures_;
  dial_at_ = now + Backoff();
  if (list_.empty()) return;
  if (failures_ % (config_->proxies.size() + list_.size() + 1) == 0) proxies_left_ = config_->proxies.size();
  if (!NextProxy()) NextOfList();
}

void Locator::NextOfList() {
  if (AvoidsInner()) {
    endpoint_ = config_->endpoints[outer_cursor_++ % config_->endpoints.size()];
    return;
  }
  if (members_ > 0 && members_left_ > 0) {
    --members_left_;
    endpoint_ = list_[++member_cursor_ % members_];
    return;
  }
  cursor_ = (cursor_ + 1) % list_.size();
  endpoint_ = list_[cursor_];
  if (cursor_ >= members_) members_left_ = 1;
}

bool Locator::NotMaster(Time now, const std::string& hint) {
  if (endpoint_ == busy_ || hint != busy_) timeouts_ = 0;
  // There is a master, and a load balancer may lead to it at the next try: that is no reason to back off.
  skipped_hint_ = inner_ == Inner::kMissed && !hint.empty() && hint == missed_hint_ && outer_tries_ < kOuterTries;
  if (skipped_hint_) failures_ = 0;
  const bool prefers_proxy = at_proxy_ || proxies_left_ > 0;
  if (prefers_proxy || by_hint_ || skipped_hint_ || hint.empty() || hint == endpoint_ || hint.size() > kEndpointBytesMax) {
    const std::string hinted = by_hint_ ? endpoint_ : "";
    Fail(now);
    if (!hinted.empty() && endpoint_ == hinted && !at_proxy_ && !list_.empty()) NextOfList();
    return false;
  }
  Advance();
  by_hint_ = true;
  endpoint_ = hint;
  dial_at_ = now;
  return true;
}

void Locator::MoveTo(const std::string& endpoint) {
  BRAMAH_CHECK(!at_proxy_);
  endpoint_ = endpoint;
  by_hint_ = false;
}

void Locator::Succeed() {
  timeouts_ = 0;
  by_hint_ = false;
  failures_ = 0;
  members_left_ = members_;
  proxies_left_ = config_->proxies.size();
}

void Locator::Learn(const Members& members) {
  std::vector<std::string> list;
  for (const std::string& member : members) AddNew(member, list);
  const auto is_known = [this](const std::string& member) { return IsConfigured(member); };
  // Most often nothing has changed since the list was written down.
  if (list.size() == config_->endpoints.size() && std::all_of(list.begin(), list.end(), is_known)) list.clear();
  const size_t named = list.size();
  for (const std::string& endpoint : config_->endpoints) {
    if (std::find(list.begin(), list.end(), endpoint) == list.end()) list.push_back(endpoint);
  }
  members_left_ = members_ = named < list.size() ? named : 0;
  if (at_proxy_ && list == list_) return;  // a proxy repeats it, and its clients keep their drawn positions
  list_ = std::move(list);
  const auto at = std::find(list_.begin(), list_.end(), endpoint_);
  member_cursor_ = cursor_ = at == list_.end() ? 0 : at - list_.begin();
}

void Locator::StartFrom(const Members& members) {
  const uint64_t seed = seed_ + draws_;
  *this = Locator(config_);
  Seed(seed);
  if (members.empty()) return;
  Learn(members);
  if (list_.size() > config_->endpoints.size()) {
    cursor_ = list_.size() - 1;  // the members follow the first try
  } else if (members_ > 0) {
    // The recorded members may all be gone, and a short opening ends within a round of them. So the others take turns at once.
    members_left_ = 1;
    cursor_ = members_ - 1 + Below(Draw(seed_, kEndpointDraw, 2, 0), list_.size() - members_);
  }
}

void Locator::HearOf(const Members& members) {
  for (const std::string& member : members) AddNew(member, list_);
}

// Between half and all of retry_min * 2^(failures - 1), at most retry_max. After a busy master, up to `stall`.
Duration Locator::Backoff() {
  const uint32_t doublings = std::min(failures_ - 1, 20u);
  Duration full = std::clamp<Duration>(config_->retry_min << doublings, 1, std::max<Duration>(config_->retry_max, 1));
  if (timeouts() > 0) full = std::max(full, config_->stall >> (kTimeoutsMax - timeouts()));
  return Between(Draw(seed_, kBackoffDraw, 0, ++draws_), full / 2, full);
}

}  // namespace bramah::client
