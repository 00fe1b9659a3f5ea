#include "core/api/principal.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "core/api/path.h"

namespace bramah {
namespace {

// Returns whether `text` begins with one of U+0080 to U+00BF, U+2000 to U+207F, U+3000 to U+303F, or U+FEFF.
bool BeginsWithUnusualSeparator(std::string_view text) {
  constexpr std::string_view kPrefixes[] = {"\xc2", "\xe2\x80", "\xe2\x81", "\xe3\x80", "\xef\xbb\xbf"};
  return std::ranges::any_of(kPrefixes, [text](std::string_view prefix) { return text.starts_with(prefix); });
}

bool MayBeginPrincipal(unsigned char c) { return absl::ascii_isalnum(c) || c == '_' || !absl::ascii_isascii(c); }

}  // namespace

bool IsPrincipalName(std::string_view name) {
  constexpr std::string_view kPunctuation = ".-@/:+=$\\'";
  if (name.empty() || name.size() > kComponentBytesMax || !IsUtf8(name)) return false;
  if (!MayBeginPrincipal(name.front()) || name.ends_with(':') || name.ends_with('\'')) return false;
  for (; !name.empty(); name.remove_prefix(1)) {
    const bool allowed = MayBeginPrincipal(name.front()) || kPunctuation.find(name.front()) != std::string_view::npos;
    if (!allowed || BeginsWithUnusualSeparator(name)) return false;
  }
  return true;
}

bool IsAclFile(std::string_view path) { return path.starts_with("/acl/") && path.rfind('/') == path.find('/', 1); }

std::string_view FindBadPrincipal(std::string_view contents) {
  const absl::string_view text(contents.data(), contents.size());
  for (const absl::string_view found : absl::StrSplit(text, absl::ByAnyChar(" \t\r\n"), absl::SkipEmpty())) {
    const std::string_view word(found.data(), found.size());
    if (!IsPrincipalName(word)) return word;
  }
  return {};
}

}  // namespace bramah
