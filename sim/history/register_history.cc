#include "sim/history/register_history.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

// All that was done with one value of a thing.
struct Cluster {
  bool written = false;
  uint64_t first_answer = Operation::kForever;
  uint64_t last_question = 0;
  uint64_t Begins() const { return std::min(first_answer, last_question); }
};

HistoryVerdict Bad(const std::string& thing, const std::string& problem) {
  return {HistoryVerdict::kBad, "history.linearizable", absl::StrCat(thing, ": ", problem), 0};
}

}  // namespace

uint64_t RegisterHistory::Asked(uint32_t client, std::string_view thing) {
  questions_.push_back({.client = client, .thing = std::string(thing), .asked = ++events_});
  by_thing_[std::string(thing)].push_back(questions_.size());
  return questions_.size();
}

void RegisterHistory::Writes(uint64_t question, std::string_view value) {
  questions_[question - 1].value = std::string(value);
  questions_[question - 1].writes = true;
}

void RegisterHistory::Answered(uint64_t question, std::optional<std::string_view> read) {
  Question& answered = questions_[question - 1];
  answered.answered = ++events_;
  if (read.has_value()) answered.value = std::string(*read);
}

HistoryVerdict RegisterHistory::Judge() const {
  HistoryVerdict total;
  for (const auto& [thing, questions] : by_thing_) {
    const HistoryVerdict verdict = JudgeThing(thing, questions);
    if (verdict.kind == HistoryVerdict::kBad) return verdict;
    if (verdict.kind == HistoryVerdict::kInconclusive) total = verdict;
  }
  return total;
}

HistoryVerdict RegisterHistory::JudgeThing(const std::string& thing, const std::vector<uint64_t>& questions) const {
  absl::btree_map<std::string, Cluster> clusters;
  clusters[""] = {true, 0, 0};
  for (const uint64_t number : questions) {
    const Question& question = questions_[number - 1];
    if (!question.value.has_value()) continue;  // he never heard what it was, or what he was to write
    Cluster& cluster = clusters[*question.value];
    if (question.writes && cluster.written) return Bad(thing, absl::StrCat("'", *question.value, "' was written twice"));
    cluster.written = cluster.written || question.writes;
    cluster.first_answer = std::min(cluster.first_answer, question.answered);
    cluster.last_question = std::max(cluster.last_question, question.asked);
  }
  std::vector<std::string> values;
  for (const auto& [value, cluster] : clusters) {
    if (!cluster.written) return Bad(thing, absl::StrCat("'", value, "' was read but never written"));
    if (cluster.first_answer != Operation::kForever) values.push_back(value);  // else it never has to have happened
  }
  const auto begins = [&](const std::string& value) { return clusters.find(value)->second.Begins(); };
  std::stable_sort(values.begin(), values.end(), [&](const std::string& a, const std::string& b) { return begins(a) < begins(b); });

  Operation made;
  made.kind = Operation::kCreate;
  made.called = 1;
  made.answered = 2;
  made.instance = made.generation = made.value = 1;
  made.has_value = true;
  std::vector<Operation> operations = {made};
  absl::btree_map<std::string, uint64_t> generations;
  for (const std::string& value : values) generations.emplace(value, generations.size() + 1);
  for (const uint64_t number : questions) {
    const Question& question = questions_[number - 1];
    const auto generation = question.value.has_value() ? generations.find(*question.value) : generations.end();
    if (generation == generations.end()) continue;
    Operation operation = made;
    operation.kind = question.writes ? Operation::kWrite : Operation::kSee;
    operation.maybe = question.writes && question.answered == Operation::kForever;
    operation.client = question.client;
    operation.call = CallId(number);
    operation.called = question.asked;
    operation.answered = question.answered;
    operation.generation = operation.value = generation->second;
    operations.push_back(operation);
  }
  HistoryVerdict verdict = JudgePath(thing, operations, {});
  for (const auto& [value, generation] : generations) {
    const std::string name = absl::StrCat("generation ", generation);
    if (absl::StrContains(verdict.message, name + ")") || absl::StrContains(verdict.message, name + ",")) {
      absl::StrAppend(&verdict.message, "; ", name, " is '", value, "'");
    }
  }
  return verdict;
}

}  // namespace bramah::sim
