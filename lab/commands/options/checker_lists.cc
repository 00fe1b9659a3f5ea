#include "lab/commands/options/checker_lists.h"

#include <string_view>

#include "absl/algorithm/container.h"
#include "core/base/edit_distance.h"
#include "sim/check/checker_ids.h"

namespace bramah::lab {
namespace {

// Returns "raft.*" for "raft.log_matching".
std::string FamilyOfChecker(std::string_view id) { return std::string(id.substr(0, id.find('.'))) + ".*"; }

// Returns the checkers that may be ignored among those that `word` names, as an id or as a family.
std::vector<std::string> IgnorableCheckersOf(const std::string& word) {
  std::vector<std::string> ids;
  for (const sim::CheckerInfo& checker : sim::kCheckers) {
    const bool is_named = checker.id == word || FamilyOfChecker(checker.id) == word;
    if (is_named && sim::MayBeIgnored(checker.id)) ids.emplace_back(checker.id);
  }
  return ids;
}

// Says why `word` names no checker that may be ignored.
std::string WhyNotIgnorable(const std::string& word) {
  std::vector<std::string> families;
  for (const sim::CheckerInfo& checker : sim::kCheckers) families.push_back(FamilyOfChecker(checker.id));
  const bool is_known = sim::IsChecker(word) || absl::c_linear_search(families, word);
  if (is_known) return "a run cannot continue after " + word + "; remove it from --ignore";
  const bool means_family = word.contains('*') || absl::c_linear_search(families, word + ".*");
  if (means_family) return "unknown family '" + word + "'; the nearest is '" + NearestName(word, families) + "'";
  return "unknown checker '" + word + "'; see 'bramah sim checkers'";
}

void AppendWordOnce(const std::string& word, std::vector<std::string>& words) {
  if (!absl::c_linear_search(words, word)) words.push_back(word);
}

}  // namespace

absl::StatusOr<std::vector<std::string>> ExpandCheckerFamilies(const std::vector<std::string>& words) {
  std::vector<std::string> ids;
  for (const std::string& word : words) {
    const std::vector<std::string> named = IgnorableCheckersOf(word);
    if (named.empty()) return absl::InvalidArgumentError(WhyNotIgnorable(word));
    for (const std::string& id : named) AppendWordOnce(id, ids);
  }
  return ids;
}

std::vector<std::string> ContractCheckerFamilies(const std::vector<std::string>& ids) {
  const auto is_listed = [&ids](const std::string& id) { return absl::c_linear_search(ids, id); };
  std::vector<std::string> words;
  for (const std::string& id : ids) {
    const std::string family = FamilyOfChecker(id);
    const std::vector<std::string> members = IgnorableCheckersOf(family);
    const bool has_whole_family = members.size() > 1 && absl::c_all_of(members, is_listed);
    AppendWordOnce(has_whole_family ? family : id, words);
  }
  return words;
}

}  // namespace bramah::lab
