#include "sim/check/causes/premises/cache_premise_checker.h"

#include "core/client/calls/cache.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

// Returns the first class of `needed` that `recorded` lacks, in words; empty if there is none.
std::string FindUnrecorded(const Touches& recorded, const Touch& needed) {
  uint32_t lacks = needed.classes;
  for (const Touch& touch : recorded) lacks &= touch.id == needed.id ? ~touch.classes : ~0U;
  return lacks == 0 ? "" : v1::CacheClass_Name(static_cast<v1::CacheClass>(lacks & -lacks));
}

// Whether the step goes on to answer a read of the same session, and does not let it be cached.
bool RefusesLaterAnswer(const ProcessStep& step, const v1::Reply& reply) {
  bool later = false;
  bool refuses = false;
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& other) {
    refuses = refuses || (later && other.session() == reply.session() && other.outcome().seq() == 0 && other.classes() == 0);
    later = later || &other == &reply;
  });
  return refuses;
}

}  // namespace

// The directories on a path do not count: none can go while it has a child, and their ACLs do not apply below them.
Touches CachePremiseChecker::Dependencies(const Question& question, const v1::Outcome& answer) {
  if (answer.code() != v1::OK) return {{AbsenceId(question.path), v1::CACHE_ABSENCE}};
  const v1::CommandKind act = ThroughHandle(question.kind);
  const bool has_stat = act == v1::GET_STAT || (act == v1::GET_CONTENTS && question.with_stat);
  uint32_t classes = act == v1::GET_CONTENTS ? v1::CACHE_DATA : 0;
  if (has_stat) classes |= v1::CACHE_LOCK_STATE;
  if (has_stat || act == v1::OPEN || Is(question.kind, Fact::kAtPath)) classes |= v1::CACHE_STAT;  // It covers the ACL names.
  if (answer.directory() && (has_stat || act != v1::GET_CONTENTS)) classes |= v1::CACHE_CHILDREN;
  Touches needed = {{answer.instance(), classes}};
  if (answer.acl_file() != 0) needed.push_back({answer.acl_file(), v1::CACHE_DATA});
  for (const v1::ChildStat& child : answer.children()) {
    if (!child.acl_read().empty()) needed.push_back({child.instance(), v1::CACHE_STAT});
  }
  return needed;
}

void CachePremiseChecker::CheckPermission(const ProcessStep& step, const Question& question, ConnId to, const v1::Reply& reply) {
  const replica::ServerView& view = *step.server;
  if (view.phase == replica::Phase::kNone) return step.NotJudged("cache.premise", "the master has resigned in the same step");
  Touches needed = Dependencies(question, reply.outcome());
  const lock::Node* const node = view.cell->tree().Find(Position(reply.outcome().instance()));
  const auto add_acl_file = [&](const std::string& name) {
    const lock::Node* const file = name == "everyone" || name == "nobody" ? nullptr : view.cell->tree().Resolve("/acl/" + name);
    if (file != nullptr) needed.push_back({file->instance.value(), v1::CACHE_DATA});
  };
  if (node != nullptr && !Is(question.kind, Fact::kThroughHandle)) add_acl_file(node->acl->names.read);
  if (node != nullptr && question.kind == v1::OPEN) {
    add_acl_file(node->acl->names.write);
    add_acl_file(node->acl->names.change);
  }
  for (const Touch& touch : needed) {
    const uint32_t recorded = view.CachedClasses(SessionId(reply.session()), reply.has_question() ? to : ConnId(), touch.id);
    const std::string lacks = FindUnrecorded({{touch.id, recorded}}, touch);
    if (lacks.empty()) continue;
    if (reply.applied_index() != view.applied.value() || step.Has(CoreEvent::kEntryAppended) || view.held_since != kNever)
      return step.NotJudged("cache.premise", "a write in the same step may have invalidated the answer");
    if (RefusesLaterAnswer(step, reply))
      return step.NotJudged("cache.premise", "a later answer in the same step may have found the cache full, and flushed it");
    step.Report("cache.premise", absl::StrCat("lets ", v1::CommandKind_Name(question.kind), " ", question.path,
                                              " be cached, but has not recorded that it depends on ", lacks));
  }
  step.Judged("cache.premise");
}

void CachePremiseChecker::AfterReplicaStep(const ProcessStep& step) {
  if (const auto* const request = Unwrapped(step.received.message).As<v1::Request>()) {
    const v1::Command& asked = request->command();
    questions_[{asked.session(), request->id()}] = {asked.kind(), asked.with_stat(), asked.path()};
  }
  step.ForEachSent<v1::Reply>([&](ConnId conn, const v1::Reply& reply) {
    const auto asked = questions_.extract({reply.session(), reply.id()});
    if (reply.classes() == 0 && !reply.has_question()) return;
    if (asked.empty()) return step.NotJudged("cache.premise", "a copy of the request was answered before");
    CheckPermission(step, asked.mapped(), conn, reply);
  });
}

bool CachePremiseChecker::AfterClientStep(const ProcessStep& step) {
  const auto* const reply = step.Received<v1::Reply>();
  if (reply == nullptr || step.client->cache == nullptr) return false;
  const uint64_t judged = judged_;
  for (const auto& [key, answer] : step.client->cache->answers()) {
    if (answer.order <= judged) continue;
    judged_ = std::max(judged_, answer.order);
    Touches recorded = answer.others;
    recorded.push_back({key.first, answer.classes});
    const Touches needed = Dependencies({answer.kind, answer.with_stat, answer.path}, answer.outcome);
    std::string lacks = FindUnrecorded({{needed.front().id, reply->classes()}}, needed.front());
    for (const Touch& touch : needed) lacks = lacks.empty() ? FindUnrecorded(recorded, touch) : lacks;
    step.Judged("cache.premise");
    if (lacks.empty()) continue;
    step.Report("cache.premise", absl::StrCat("caches ", v1::CommandKind_Name(answer.kind), " ", answer.path,
                                              ", but would miss an invalidation of ", lacks));
  }
  return judged_ != judged;
}

void CachePremiseChecker::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell, const NodeChange& change,
                                     Reporter* reporter) {
  if (entry.command.kind() == v1::NEW_EPOCH) return;  // The first one names the operators, before any session exists.
  const auto& [instance, before, after] = change;
  const lock::Node* const node = cell.tree().Find(instance);
  Touch needed{instance.value(), 0};
  if (before.contents != after.contents) needed.classes |= v1::CACHE_DATA | v1::CACHE_STAT;
  if (before.acl != after.acl) needed.classes |= v1::CACHE_STAT;
  if (before.children != after.children || node == nullptr) needed.classes |= v1::CACHE_CHILDREN;
  if (before.lock != after.lock || before.holders != after.holders || before.waiters != after.waiters || node == nullptr)
    needed.classes |= v1::CACHE_LOCK_STATE;
  if (node != nullptr && before == NodeFacts()) needed = {AbsenceId(node->path.view()), v1::CACHE_ABSENCE};
  const std::string lacks = FindUnrecorded(CoversOf(entry.command), needed);
  reporter->Judged("cache.premise");
  if (lacks.empty()) return;
  const std::string name = node == nullptr ? "a node that it removes" : std::string(node->path.view());
  reporter->Report("cache.premise", entry.at,
                   absl::StrCat(v1::CommandKind_Name(entry.command.kind()), " has not invalidated ", lacks, " of ", name));
}

}  // namespace bramah::sim
