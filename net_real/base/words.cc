#include "net_real/base/words.h"

#include <algorithm>
#include <array>

namespace bramah::net_real {
namespace {

constexpr auto kWhiteSpace =
    std::to_array<std::string_view>({" ", "\t", "\n", "\r", "\v", "\f", "\u00a0", "\u202f", "\u200b", "\u3000", "\ufeff"});

// The length in bytes of the first character of `text` if that is white space, otherwise 0.
size_t SpaceAtStart(std::string_view text) {
  const auto* const found = std::ranges::find_if(kWhiteSpace, [text](std::string_view space) { return text.starts_with(space); });
  return found == kWhiteSpace.end() ? 0 : found->size();
}

size_t SpaceAtEnd(std::string_view text) {
  const auto* const found = std::ranges::find_if(kWhiteSpace, [text](std::string_view space) { return text.ends_with(space); });
  return found == kWhiteSpace.end() ? 0 : found->size();
}

}  // namespace

std::string_view TrimmedRight(std::string_view text) {
  while (const size_t length = SpaceAtEnd(text)) text.remove_suffix(length);
  return text;
}

std::string_view Trimmed(std::string_view text) {
  while (const size_t length = SpaceAtStart(text)) text.remove_prefix(length);
  return TrimmedRight(text);
}

std::vector<std::string> SplitWords(std::string_view text) {
  std::vector<std::string> words(1);
  while (!text.empty()) {
    const size_t separator = text[0] == ',' ? 1 : SpaceAtStart(text);
    if (separator == 0) words.back() += text[0];
    if (separator > 0 && !words.back().empty()) words.emplace_back();
    text.remove_prefix(std::max<size_t>(separator, 1));
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

}  // namespace bramah::net_real
