#include "core/zk/store/path.h"

#include "absl/strings/str_cat.h"
#include "core/base/check.h"

namespace bramah::zk {
namespace {

// U+0000 to U+001F, U+007F to U+009F, U+D800 to U+F8FF, U+FFF0 and above.
bool StartsWithForbidden(std::string_view text) {
  const auto at = [text](size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0; };
  switch (at(0)) {
    case 0xc2: return at(1) <= 0x9f;
    case 0xed: return at(1) >= 0xa0;
    case 0xee: return true;
    case 0xef: return at(1) <= 0xa3 || (at(1) == 0xbf && at(2) >= 0xb0);
    default: return at(0) < 0x20 || at(0) == 0x7f || at(0) >= 0xf0;
  }
}

}  // namespace

bool IsZnodePath(std::string_view path) {
  if (!path.starts_with('/') || path.size() > kZnodePathBytesMax) return false;
  if (path.size() == 1) return true;
  size_t depth = 0;
  for (size_t begin = 1; begin <= path.size(); ++depth) {
    const std::string_view name = path.substr(begin, path.find('/', begin) - begin);
    if (name.empty() || name == "." || name == "..") return false;
    for (size_t i = 0; i < name.size(); ++i) {
      if (StartsWithForbidden(name.substr(i))) return false;
    }
    begin += name.size() + 1;
  }
  return depth <= kZnodeDepthMax;
}

bool HasParent(std::string_view path) { return path.find('/') != path.npos && path.find('\0') == path.npos; }

std::string_view ParentOf(std::string_view path) {
  const size_t slash = path.rfind('/');
  BRAMAH_CHECK(slash != path.npos);
  return slash == 0 ? path.substr(0, 1) : path.substr(0, slash);
}

std::string_view NameOf(std::string_view path) {
  BRAMAH_CHECK(path.find('/') != path.npos);
  return path.substr(path.rfind('/') + 1);
}

bool IsPermanent(std::string_view path) {
  return path == "/" || path == "/zookeeper" || path == "/zookeeper/config" || path == "/zookeeper/quota";
}

std::string Numbered(std::string_view prefix, int32_t number) {
  return absl::StrCat(std::string(prefix), absl::Dec(number, absl::kZeroPad10));
}

}  // namespace bramah::zk
