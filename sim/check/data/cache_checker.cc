#include "sim/check/data/cache_checker.h"

#include <algorithm>
#include <iterator>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

std::string Describe(const v1::Outcome& outcome) {
  return absl::StrCat("code ", v1::Code_Name(outcome.code()), ", content generation ", outcome.content_generation(),
                      ", ACL generation ", outcome.acl_generation(), ", lock generation ", outcome.lock_generation(), " (",
                      outcome.lock_holders(), " holders, ", outcome.lock_waiters(), " waiters), children changed at ",
                      outcome.children_changed());
}

}  // namespace

void CacheChecker::AfterStep(Time at, uint32_t client, const client::ClientView& view) {
  Client& known = clients_[client - 1];
  // What could not be used for a while can be again: it may have become wrong meanwhile.
  const bool revived = view.cache_end > known.local_end && clocks_[client - 1].ToReal(known.local_end) <= at;
  if (revived && !known.answers.empty()) known.fresh = any_fresh_ = true;
  known.session = view.session;
  known.active = view.state == client::SessionState::kActive;
  known.local_end = view.cache_end;
  if (view.cache == nullptr || view.cache->version() == known.version) return;
  known.version = view.cache->version();
  known.answers = view.cache->answers();
  known.fresh = any_fresh_ = true;
  keepers_.insert(client);
  // A blocking read looks into the cache between two steps, so no timer stops it when the cache lease ends [D-105].
  for (const auto& [key, answer] : known.answers) {
    if (view.calls == nullptr || view.PeekCache(view.cache_end, {answer.kind, {}, answer.path, answer.with_stat}, 0) == nullptr)
      continue;
    reporter_->Report("lease.cache", at, absl::StrCat("c", client, " would read ", answer.path, " after its cache lease"));
  }
}

void CacheChecker::Stopped(uint32_t client) {
  clients_[client - 1] = Client();
  keepers_.erase(client);
}

uint64_t CacheChecker::StateOf(const cell::Cell& cell, const client::Cache::Key& key, const client::Cache::Answer& answer) {
  const bool absent = answer.kind == v1::OPEN && answer.outcome.code() == v1::NOT_FOUND;
  if (absent || Is(answer.kind, Fact::kAtPath)) return cell.PathDigest(answer.path);
  const lock::Node* const node = cell.tree().Find(Position(key.first));
  return node == nullptr ? 0 : cell.PathDigest(node->path.view());
}

void CacheChecker::Look(Time at, const cell::Cell& newest) {
  const bool moved = newest.last() != looked_;
  looked_ = newest.last();
  for (const auto& [session, instance] : std::exchange(shown_, {})) {
    if (!moved) acls_.CheckRead(at, newest, session, instance, "acl.enforced/read");
  }
  if (!moved && !any_fresh_) return;
  any_fresh_ = false;
  std::map<uint64_t, uint64_t> present;
  for (auto keeper = keepers_.begin(); keeper != keepers_.end();) {
    const uint32_t number = *keeper;
    Client& client = clients_[number - 1];
    if (!moved && !client.fresh) {
      ++keeper;
      continue;
    }
    const Time end = client.active ? clocks_[number - 1].ToReal(client.local_end) : 0;
    for (const auto& [key, answer] : client.answers) {
      const auto [state, first] = present.insert({key.first, 0});
      if (first) state->second = StateOf(newest, key, answer);
      const auto before = seen_.find(key.first);
      const bool changed = before == seen_.end() || before->second != state->second;
      if ((changed || client.fresh) && at < end) Check(at, number, key, answer, newest);
    }
    client.fresh = false;
    keeper = client.answers.empty() ? keepers_.erase(keeper) : std::next(keeper);
  }
  if (moved) {
    seen_ = std::move(present);
  } else {
    seen_.insert(present.begin(), present.end());
  }
}

void CacheChecker::Check(Time at, uint32_t client, const client::Cache::Key& key, const client::Cache::Answer& answer,
                         const cell::Cell& newest) {
  const auto report = [&](const std::string& what) {
    reporter_->Report("cache.no_stale_read", at, absl::StrCat(who_, client, " would still answer ", what),
                      {Subject::Client(client)}, {{at, Subject::Client(client), "still caches " + answer.path, answer.path}});
  };
  reporter_->Judged("cache.no_stale_read");
  if (answer.kind == v1::OPEN && answer.outcome.code() == v1::OK) {
    const std::string wrong = CheckOpen(at, client, key, answer, newest);
    if (!wrong.empty()) report(wrong);
    return;
  }
  if (answer.outcome.code() == v1::NOT_FOUND) {
    if (newest.Exists(answer.path)) report(absl::StrCat("that there is no ", answer.path));
    return;
  }
  v1::Command question;
  question.set_kind(answer.kind);
  question.set_with_stat(answer.with_stat);
  v1::Outcome now;
  const Position instance(answer.outcome.instance());
  newest.ReadNode(instance, question, now);
  const SessionId reader = clients_[client - 1].session ? clients_[client - 1].session : answer.session;
  if (Is(answer.kind, Fact::kAtPath) || AclChecker::CoversHandles(newest)) {
    acls_.CheckRead(at, newest, reader, instance, "cache.no_stale_read");
  }
  v1::Outcome kept = answer.outcome;
  kept.clear_acl_file();
  kept.clear_seq();
  kept.clear_handle();
  if (kept.SerializeAsString() == now.SerializeAsString()) return;
  report(absl::StrCat(v1::CommandKind_Name(answer.kind), " of instance ", instance.value(), " with ", Describe(kept),
                      "; now it is ", Describe(now)));
}

// An Open of the name could be answered with a handle that was closed: it must be about the same node, in the same condition, and
// the principal must still have every right that the first Open gave, if its handle is there to tell.
std::string CacheChecker::CheckOpen(Time at, uint32_t client, const client::Cache::Key& key, const client::Cache::Answer& answer,
                                    const cell::Cell& newest) {
  const std::string what = absl::StrCat("an OPEN of ", answer.path, " with instance ", key.first);
  v1::Command stat;
  stat.set_kind(v1::GET_STAT);
  v1::Outcome now;
  newest.ReadNode(Position(key.first), stat, now);
  if (now.code() != v1::OK) return what + ", which was deleted";
  const auto access = newest.AccessOf(clients_[client - 1].session, HandleId(answer.outcome.handle()));
  if (access.has_value()) {
    const bool same = access->path == answer.path && access->handle.instance.value() == key.first;
    if (!same) return what + ", which is another node";
    const bool superuser = newest.FindSession(clients_[client - 1].session)->Is(session::Session::kSuperuser);
    if (!superuser) acls_.CheckAccess(at, *access, "acl.enforced/read");
  }
  const v1::Outcome& kept = answer.outcome;
  const bool same = kept.content_generation() == now.content_generation() && kept.directory() == now.directory() &&
                    kept.children_changed() == now.children_changed() && kept.permits() == now.permits();
  return same ? "" : absl::StrCat(what, " and ", Describe(kept), "; now it is ", Describe(now));
}

// Twice at different instants: a process that was paused finds its timer late, and handles what came first.
void WriteWaitChecker::AfterStep(Time at, ReplicaId replica, const replica::ServerView& view) {
  Late& late = late_[replica.value() - 1];
  const Time now = clocks_[replica.value() - 1].ToLocal(at);
  Leases& leases = leases_[replica.value() - 1];
  if (view.lease_max >= leases.longest || view.held_since > leases.until) leases = {view.lease_max, now};
  const Duration lease = std::max(leases.longest, chosen_lease_);
  const bool overdue = now > view.held_since + lease + credit_ + 1;
  if (!overdue || busy_) late = {};
  if (overdue && busy_) return reporter_->NotJudged("cache.write_wait", "the master's timer may be waiting for its processor");
  reporter_->Judged("cache.write_wait");
  if (!overdue) return;
  if (late.since != view.held_since) {
    late = Late{view.held_since, at};
  } else if (at > late.seen) {
    reporter_->Report("cache.write_wait", at,
                      absl::StrCat("r", replica.value(), ": a write has waited for caches since ", TimeText(view.held_since),
                                   " (local), longer than a lease of ", TimeText(lease)));
  }
}

}  // namespace bramah::sim
