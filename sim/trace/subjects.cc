#include "sim/trace/subjects.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

namespace bramah::sim {
namespace {

std::string WithoutPunctuation(std::string_view word) {
  if (word.starts_with('(')) word.remove_prefix(1);
  word = word.substr(0, word.find_last_not_of(",:;.)") + 1);
  if (word.ends_with("'s")) word.remove_suffix(2);
  return std::string(word);
}

bool IsProcessName(const std::string& word) {
  if (word.size() < 2 || (word[0] != 'r' && word[0] != 'c' && word[0] != 's')) return false;
  return word.substr(1) == "*" || word.find_first_not_of("0123456789", 1) == std::string::npos;
}

template <class Subject>
void AddSubject(std::vector<Subject>& list, const Subject& subject) {
  if (!std::ranges::contains(list, subject)) list.push_back(subject);
}

}  // namespace

bool Subjects::HasProcess(std::string_view name) const {
  return std::any_of(processes.begin(), processes.end(), [name](const std::string& other) {
    return other == name || (other[1] == '*' && name.starts_with(other[0]));
  });
}

bool Subjects::HasPath(std::string_view path) const {
  return std::any_of(paths.begin(), paths.end(), [path](const std::string& other) {
    return other.starts_with(path) && (other.size() == path.size() || path.ends_with('/') || other[path.size()] == '/');
  });
}

Subjects SubjectsOf(std::string_view sentence) {
  std::vector<std::string> words = absl::StrSplit(std::string(sentence), ' ');
  Subjects subjects;
  for (size_t i = 0; i < words.size(); ++i) {
    words[i] = WithoutPunctuation(words[i]);
    const std::string& word = words[i];
    if (IsProcessName(word)) AddSubject(subjects.processes, word);
    if (word.starts_with('/')) AddSubject(subjects.paths, word);
    uint64_t number = 0;
    if (i == 0 || !absl::SimpleAtoi(word, &number)) continue;
    if (words[i - 1] == "session") AddSubject(subjects.sessions, number);
    if (words[i - 1] == "call" && i > 1 && IsProcessName(words[i - 2])) AddSubject(subjects.calls, {words[i - 2], number});
  }
  return subjects;
}

}  // namespace bramah::sim
