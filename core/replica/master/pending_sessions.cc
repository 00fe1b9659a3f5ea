#include "core/replica/master/pending_sessions.h"

namespace bramah::replica {
namespace {

// Clients of so many sessions that were taken over learn that reason; the others are told of an ordinary expiry.
constexpr size_t kTakenOverMax = 1'024;

template <class Map, class Key>
std::optional<Creation> TakeOut(Map& creations, const Key& key) {
  const auto at = creations.find(key);
  if (at == creations.end()) return std::nullopt;
  Creation creation = std::move(at->second);
  creations.erase(at);
  return creation;
}

}  // namespace

void PendingSessions::Defer(const Creation& creation) {
  if (deferred_.size() >= capacity_) return;
  deferred_.try_emplace(KeyOf(creation.request), creation).first->second.conn = creation.conn;
}

std::vector<Creation> PendingSessions::TakeDeferred() {
  std::vector<Creation> creations;
  for (auto& [key, creation] : std::exchange(deferred_, {})) creations.push_back(std::move(creation));
  return creations;
}

void PendingSessions::AwaitEnd(const Creation& creation) {
  Creation& waiting = takeovers_.try_emplace(SessionId(creation.request.takes_over()), creation).first->second;
  const Time received = KeyOf(waiting.request) == KeyOf(creation.request) ? waiting.received : creation.received;
  waiting = creation;
  waiting.received = received;
}

std::optional<Creation> PendingSessions::Ended(SessionId session, v1::SessionEnd reason) {
  if (reason == v1::END_TAKEN_OVER) taken_over_.insert(session);
  if (taken_over_.size() > kTakenOverMax) taken_over_.erase(taken_over_.begin());
  return TakeOut(takeovers_, session);
}

v1::SessionEnd PendingSessions::ReasonOf(SessionId session) const {
  return taken_over_.contains(session) ? v1::END_TAKEN_OVER : v1::END_NO_KEEPALIVE;
}

bool PendingSessions::Redirect(const Creation& creation) {
  const auto at = proposed_.find(KeyOf(creation.request));
  if (at != proposed_.end()) at->second.conn = creation.conn;
  return at != proposed_.end();
}

std::optional<Creation> PendingSessions::Applied(const v1::Command& command) {
  return TakeOut(proposed_, Key(command.nonce_high(), command.nonce_low()));
}

std::vector<Creation> PendingSessions::All() const {
  std::vector<Creation> all;
  all.reserve(proposed_.size() + deferred_.size() + takeovers_.size());
  for (const auto& [key, creation] : proposed_) all.push_back(creation);
  for (const auto& [key, creation] : deferred_) all.push_back(creation);
  for (const auto& [former, creation] : takeovers_) all.push_back(creation);
  return all;
}

}  // namespace bramah::replica
