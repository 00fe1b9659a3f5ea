#include "core/lock/acl.h"

#include <algorithm>

namespace bramah::lock {

bool Lists(std::string_view contents, std::string_view principal) {
  const auto separates = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
  if (principal.empty() || std::ranges::any_of(principal, separates)) return false;
  for (size_t at = contents.find(principal); at != contents.npos; at = contents.find(principal, at + 1)) {
    const size_t end = at + principal.size();
    if ((at == 0 || separates(contents[at - 1])) && (end == contents.size() || separates(contents[end]))) return true;
  }
  return false;
}

}  // namespace bramah::lock
