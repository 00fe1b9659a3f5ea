#include "sim/check/causes/premises/cache_premise_checker.h"

#include <algorithm>
#include <bit>

#include "absl/strings/str_cat.h"
#include "core/client/calls/cache.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

// Returns the name of the first class of `needed` that `recorded` lacks. Empty if it lacks none.
std::string FindUnrecorded(const Touches& recorded, const Touch& needed) {
  uint32_t missing = needed.classes;
  for (const Touch& touch : recorded) {
    if (touch.id == needed.id) missing &= ~touch.classes;
  }
  if (missing == 0) return "";
  const uint32_t lowest_bit = uint32_t{1} << std::countr_zero(missing);
  return v1::CacheClass_Name(static_cast<v1::CacheClass>(lowest_bit));
}

// Returns whether, after `reply`, the step replies to a read of the same session and does not let that be cached.
bool HasLaterUncacheableRead(const ProcessStep& step, const v1::Reply& reply) {
  bool is_later = false;
  bool found = false;
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& other) {
    const bool is_read = other.outcome().seq() == 0;
    if (is_later && is_read && other.session() == reply.session() && other.classes() == 0) found = true;
    if (&other == &reply) is_later = true;
  });
  return found;
}

}  // namespace

// The directories on a path do not count: none can be removed while it has a child, and their ACLs do not apply below them.
Touches CachePremiseChecker::Dependencies(const Question& question, const v1::Outcome& answer) {
  if (answer.code() != v1::OK) return {{AbsenceId(question.path), v1::CACHE_ABSENCE}};
  const v1::CommandKind kind = ThroughHandle(question.kind);
  const bool has_stat = kind == v1::GET_STAT || (kind == v1::GET_CONTENTS && question.with_stat);
  // Every answer is permitted by the node's ACL names, which belong to CACHE_STAT.
  uint32_t classes = v1::CACHE_STAT;
  if (kind == v1::GET_CONTENTS) classes |= v1::CACHE_DATA;
  if (has_stat) classes |= v1::CACHE_LOCK_STATE;
  if (answer.directory() && (has_stat || kind != v1::GET_CONTENTS)) classes |= v1::CACHE_CHILDREN;

  Touches needed = {{answer.instance(), classes}};
  if (answer.acl_file() != 0) needed.push_back({answer.acl_file(), v1::CACHE_DATA});
  for (const v1::ChildStat& child : answer.children()) {
    if (!child.acl_read().empty()) needed.push_back({child.instance(), v1::CACHE_STAT});
  }
  return needed;
}

void CachePremiseChecker::AddAclFiles(const lock::Tree& tree, const Question& question, const v1::Outcome& answer,
                                      Touches& needed) {
  const lock::Node* const node = tree.Find(Position(answer.instance()));
  if (node == nullptr) return;
  const auto add_file_of = [&](const std::string& acl_name) {
    if (acl_name == "everyone" || acl_name == "nobody") return;  // These two names need no file.
    const lock::Node* const file = tree.Resolve("/acl/" + acl_name);
    if (file != nullptr) needed.push_back({file->instance.value(), v1::CACHE_DATA});
  };
  add_file_of(node->acl->names.read);
  if (question.kind == v1::OPEN) {
    add_file_of(node->acl->names.write);
    add_file_of(node->acl->names.change);
  }
}

void CachePremiseChecker::CheckCacheableReply(const ProcessStep& step, const Question& question, ConnId to,
                                              const v1::Reply& reply) {
  const replica::ServerView& view = *step.server;
  if (view.phase == replica::Phase::kNone) {
    step.NotJudged("cache.premise", "the master has resigned in the same step");
    return;
  }
  Touches needed = Dependencies(question, reply.outcome());
  AddAclFiles(view.cell->tree(), question, reply.outcome(), needed);
  // A reply that repeats its question is cached by the proxy, and any other by the session's client.
  const ConnId caching_proxy = reply.has_question() ? to : ConnId();
  for (const Touch& touch : needed) {
    const uint32_t recorded = view.CachedClasses(SessionId(reply.session()), caching_proxy, touch.id);
    const std::string missing = FindUnrecorded({{touch.id, recorded}}, touch);
    if (missing.empty()) continue;
    // The view shows the records after the whole step, and the step may have dropped this one after it sent the reply.
    const bool applied_more = reply.applied_index() != view.applied.value();
    if (applied_more || step.Has(CoreEvent::kEntryAppended) || view.held_since != kNever) {
      step.NotJudged("cache.premise", "a write in the same step may have invalidated the answer");
      return;
    }
    if (HasLaterUncacheableRead(step, reply)) {
      step.NotJudged("cache.premise", "a later answer in the same step may have found the cache full, and flushed it");
      return;
    }
    step.Report("cache.premise", absl::StrCat("lets ", v1::CommandKind_Name(question.kind), " ", question.path,
                                              " be cached, but has not recorded that it depends on ", missing));
  }
  step.Judged("cache.premise");
}

void CachePremiseChecker::AfterReplicaStep(const ProcessStep& step) {
  if (const auto* const request = Unwrapped(step.received.message).As<v1::Request>()) {
    const v1::Command& command = request->command();
    questions_[{command.session(), request->id()}] = {command.kind(), command.with_stat(), command.path()};
  }
  step.ForEachSent<v1::Reply>([&](ConnId conn, const v1::Reply& reply) {
    const auto asked = questions_.extract({reply.session(), reply.id()});
    const bool is_cacheable = reply.classes() != 0 || reply.has_question();
    if (!is_cacheable) return;
    if (asked.empty()) {
      step.NotJudged("cache.premise", "a copy of the request was answered before");
      return;
    }
    CheckCacheableReply(step, asked.mapped(), conn, reply);
  });
}

bool CachePremiseChecker::AfterClientStep(const ProcessStep& step) {
  const auto* const reply = step.Received<v1::Reply>();
  if (reply == nullptr || step.client->cache == nullptr) return false;
  const uint64_t judged_before = judged_order_;
  for (const auto& [key, answer] : step.client->cache->answers()) {
    if (answer.order <= judged_before) continue;
    judged_order_ = std::max(judged_order_, answer.order);
    Touches recorded = answer.others;
    recorded.push_back({key.first, answer.classes});
    const Touches needed = Dependencies({answer.kind, answer.with_stat, answer.path}, answer.outcome);
    // The reply must permit the classes of the node, and the cache must have recorded every dependency.
    const Touch permitted{needed.front().id, reply->classes()};
    std::string missing = FindUnrecorded({permitted}, needed.front());
    for (const Touch& touch : needed) {
      if (missing.empty()) missing = FindUnrecorded(recorded, touch);
    }
    step.Judged("cache.premise");
    if (missing.empty()) continue;
    step.Report("cache.premise", absl::StrCat("caches ", v1::CommandKind_Name(answer.kind), " ", answer.path,
                                              ", but would miss an invalidation of ", missing));
  }
  return judged_order_ != judged_before;
}

Touch CachePremiseChecker::InvalidationFor(const NodeChange& change, const lock::Node* node) {
  const NodeFacts& before = change.before;
  const NodeFacts& after = change.after;
  const bool removed = node == nullptr;
  const bool created = !removed && before == NodeFacts();
  if (created) return {AbsenceId(node->path.view()), v1::CACHE_ABSENCE};

  const bool lock_changed = before.lock != after.lock || before.holders != after.holders || before.waiters != after.waiters;
  Touch needed{change.instance.value(), 0};
  if (before.contents != after.contents) needed.classes |= v1::CACHE_DATA | v1::CACHE_STAT;
  if (before.acl != after.acl) needed.classes |= v1::CACHE_STAT;
  if (removed || before.children != after.children) needed.classes |= v1::CACHE_CHILDREN;
  if (removed || lock_changed) needed.classes |= v1::CACHE_LOCK_STATE;
  return needed;
}

void CachePremiseChecker::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell, const NodeChange& change,
                                     Reporter* reporter) {
  // A cell's first NEW_EPOCH records its operators in the tree, but no session exists yet that could have a cache.
  if (entry.command.kind() == v1::NEW_EPOCH) return;
  const lock::Node* const node = cell.tree().Find(change.instance);
  const std::string missing = FindUnrecorded(CoversOf(entry.command), InvalidationFor(change, node));
  reporter->Judged("cache.premise");
  if (missing.empty()) return;
  const std::string name = node == nullptr ? "a node that it removes" : std::string(node->path.view());
  reporter->Report("cache.premise", entry.at,
                   absl::StrCat(v1::CommandKind_Name(entry.command.kind()), " has not invalidated ", missing, " of ", name));
}

}  // namespace bramah::sim
