#include "sim/check/cause.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace bramah::sim {
namespace {

constexpr size_t kHashDigitsMin = 12;

std::string WithoutParticulars(std::string_view word) {
  const size_t end = word.find_last_not_of(",:;.)") + 1;
  const std::string punctuation(word.substr(end));
  word = word.substr(0, end);
  if (word.starts_with('/')) return "PATH" + punctuation;
  if (word.size() >= kHashDigitsMin && std::all_of(word.begin(), word.end(), absl::ascii_isxdigit)) return "N" + punctuation;
  std::string general;
  const bool may_be_time = word.ends_with('s');  // "2s" and "0.25s" are the same
  bool in_number = false;
  for (const char c : word) {
    const bool digit = (c >= '0' && c <= '9') || (c == '.' && in_number && may_be_time);
    if (!digit || !in_number) general.push_back(digit ? 'N' : c);
    in_number = digit;
  }
  return general + punctuation;
}

}  // namespace

std::string CauseOf(const Violation& violation) {
  std::string message = violation.message;
  for (const std::string_view waited : {" after the last fault: ", "in a calm: "}) {
    const size_t at = violation.checker.starts_with("liveness.") ? message.find(waited) : std::string::npos;
    if (at != std::string::npos) message.erase(0, at + waited.size());
  }
  std::vector<std::string> words = absl::StrSplit(message, ' ');
  for (std::string& word : words) word = WithoutParticulars(word);
  words.erase(std::unique(words.begin(), words.end()), words.end());  // lists of any length are the same
  return absl::StrJoin(words, " ");
}

}  // namespace bramah::sim
