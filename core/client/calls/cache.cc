#include "core/client/calls/cache.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include "core/api/command_kinds.h"
#include "core/base/check.h"

namespace bramah::client {
namespace {

uint32_t QuestionOf(const CacheQuery& query, uint32_t reader = 0) {
  return (reader << 8) + static_cast<uint32_t>(query.kind) * 2 + (query.with_stat ? 1 : 0);
}

}  // namespace

const v1::Outcome* Cache::Find(uint64_t id, const CacheQuery& question) const {
  const auto at = answers_.find({id, QuestionOf(question)});
  return at == answers_.end() ? nullptr : &at->second.outcome;
}

bool Cache::Absent(const std::string& path, const v1::Command& open) const {
  const auto at = answers_.find({AbsenceId(path), QuestionOf(QueryOf(open))});
  return at != answers_.end() && at->second.path == path && at->second.outcome.code() == v1::NOT_FOUND;
}

const v1::Outcome* Cache::FindByPath(const CacheQuery& question, uint32_t reader) const {
  if (answers_.empty()) return nullptr;
  const auto at = answers_.find({AbsenceId(question.path), QuestionOf(question, reader)});
  return at != answers_.end() && at->second.path == question.path ? &at->second.outcome : nullptr;
}

uint64_t Cache::Since(uint64_t id, const v1::Command& question) const {
  const auto at = answers_.find({id, QuestionOf(QueryOf(question))});
  return at == answers_.end() ? 0 : at->second.order;
}

void Cache::Keep(const Touch& depends_on, const v1::Command& question, const v1::Outcome& outcome, uint32_t reader) {
  const bool found_by_path = IsReadByPath(question.kind()) && outcome.code() == v1::OK;
  const Key key{found_by_path ? AbsenceId(question.path()) : depends_on.id, QuestionOf(QueryOf(question), reader)};
  if (const auto before = answers_.find(key); before != answers_.end()) Erase(before);
  Answer& answer = answers_[key];
  ++version_;
  answer.kind = question.kind();
  answer.with_stat = question.with_stat();
  answer.path = question.path();
  answer.session = SessionId(question.session());
  answer.outcome = outcome;
  answer.classes = found_by_path ? 0 : depends_on.classes;
  if (found_by_path) answer.others.push_back(depends_on);
  if (const Touch acl_file = AclFileOf(outcome); acl_file.classes != 0) answer.others.push_back(acl_file);
  for (const Touch& other : answer.others) by_other_.insert({other.id, key});
  answer.order = ++last_order_;
  answer.bytes = outcome.ByteSizeLong();
  bytes_ += answer.bytes;
  by_age_.insert({answer.order, key});
  while (answers_.size() > answers_max_ || bytes_ > bytes_max_) Erase(answers_.find(by_age_.begin()->second));
}

bool Cache::Drop(const Touch& touch) {
  bool dropped = false;
  for (auto at = answers_.lower_bound({touch.id, 0}); at != answers_.end() && at->first.first == touch.id;) {
    const bool goes = (at->second.classes & touch.classes) != 0;
    dropped = dropped || goes;
    at = goes ? Erase(at) : std::next(at);
  }
  const auto is_touched = [&touch](const Touch& other) { return other.id == touch.id && (other.classes & touch.classes) != 0; };
  std::vector<Key> dependents;
  for (auto at = by_other_.lower_bound({touch.id, Key()}); at != by_other_.end() && at->first == touch.id; ++at) {
    const Touches& others = answers_.at(at->second).others;
    if (std::any_of(others.begin(), others.end(), is_touched)) dependents.push_back(at->second);
  }
  for (const Key& key : dependents) Erase(answers_.find(key));
  return dropped || !dependents.empty();
}

bool Cache::Flush() {
  const bool dropped = !answers_.empty();
  answers_.clear();
  by_age_.clear();
  by_other_.clear();
  bytes_ = 0;
  ++generation_;
  ++version_;
  return dropped;
}

Cache::Answers::iterator Cache::Erase(Answers::iterator at) {
  BRAMAH_CHECK(at != answers_.end() && bytes_ >= at->second.bytes);
  ++version_;
  by_age_.erase({at->second.order, at->first});
  for (const Touch& other : at->second.others) by_other_.erase({other.id, at->first});
  bytes_ -= at->second.bytes;
  return answers_.erase(at);
}

}  // namespace bramah::client
