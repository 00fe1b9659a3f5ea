#include "core/proxy/shared_reads.h"

#include <algorithm>

#include "core/api/cache.h"
#include "core/api/command_kinds.h"
#include "core/base/check.h"

namespace bramah::proxy {
namespace {

constexpr size_t kReadersMax = 1 << 20;
// Beyond these, reads are only relayed.
constexpr size_t kSharedReadsMax = 1 << 16;
constexpr size_t kSharedRequestBytesMax = 1 << 10;

}  // namespace

const v1::Outcome* SharedReads::Find(const std::string& principal, const v1::Command& question) const {
  const auto reader = readers_.find(principal);
  return reader == readers_.end() ? nullptr : cache_.FindByPath(client::QueryOf(question), reader->second);
}

void SharedReads::Keep(const std::string& principal, const v1::Reply& reply) {
  const Touch touch = IsReadByPath(reply.question().kind()) ? DependsOn(reply.question(), reply.outcome()) : Touch();
  if (touch.classes == 0) return;
  if (readers_.size() == kReadersMax) Flush();
  const uint32_t reader = readers_.emplace(principal, readers_.size()).first->second;
  cache_.Keep(touch, reply.question(), reply.outcome(), reader);
  applied_index_ = std::max(applied_index_, reply.applied_index());
}

void SharedReads::Invalidate(const v1::SessionItem& item) {
  if (item.kind() != v1::ITEM_INVALIDATE) return Flush();
  cache_.Drop({item.generation(), item.classes()});
}

bool SharedReads::Wait(Time now, const std::string& principal, ConnId client, const v1::Request& request) {
  const Asker asker(client, request.id());
  const bool full = waiting_ + askers_.size() >= kSharedReadsMax || request.ByteSizeLong() > kSharedRequestBytesMax;
  if (full || askers_.contains(asker)) return false;
  const v1::Command& command = request.command();
  const auto [at, first] = relayed_.try_emplace({principal, command.path(), command.kind(), command.with_stat()});
  Relayed& relayed = at->second;
  // The master drops the requests of a client that has connected elsewhere since.
  if (!first && now - relayed.at < config_->cell.keepalive_retry) {
    if (relayed.waiters.emplace(asker, request).second) ++waiting_;
    return true;
  }
  relayed.askers.push_back(asker);
  askers_.emplace(asker, at->first);
  waiting_ -= relayed.waiters.erase(asker);
  relayed.at = now;
  return false;
}

SharedReads::Waiters SharedReads::Answered(const Asker& asker) {
  const auto asked = askers_.find(asker);
  if (asked == askers_.end()) return {};
  Relayed relayed = std::move(relayed_.extract(asked->second).mapped());
  for (const Asker& each : relayed.askers) askers_.erase(each);
  BRAMAH_CHECK(waiting_ >= relayed.waiters.size());
  waiting_ -= relayed.waiters.size();
  return std::move(relayed.waiters);
}

SharedReads::Waiters SharedReads::Abandoned(ConnId client) {
  Waiters waiters;
  for (;;) {
    const auto next = askers_.lower_bound({client, 0});
    if (next == askers_.end() || next->first.first != client) return waiters;
    const Asker asker = next->first;  // Answered erases the entry, and perhaps those after it.
    waiters.merge(Answered(asker));
  }
}

void SharedReads::Flush() {
  cache_.Flush();
  readers_.clear();
}

void SharedReads::Clear() {
  Flush();
  relayed_.clear();
  askers_.clear();
  waiting_ = applied_index_ = 0;
}

}  // namespace bramah::proxy
