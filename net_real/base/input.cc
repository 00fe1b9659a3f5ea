#include "net_real/base/input.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <cwchar>
#include <locale>
#include <string_view>
#include <utility>

namespace bramah::net_real {
namespace {

Failure CannotRead(const std::string& name, int error) {
  const char* const remedy = error == ENOENT ? "check the path" : "check its type and permissions";
  return {kExitIo, "io", "cannot read " + name + ": " + std::strerror(error), remedy};
}

// Nothing if it is no UTF-16. REQUIRES: `bytes` begin with a byte-order mark, which becomes that of UTF-8.
// iconv would need glibc's conversion modules, which the container image lacks.
std::optional<std::string> Utf8OfUtf16(std::string_view bytes) {
  if (bytes.size() % 2 != 0) return std::nullopt;
  std::u16string units(bytes.size() / 2, u' ');
  std::memcpy(units.data(), bytes.data(), bytes.size());
  if (units[0] != u'\ufeff') swab(bytes.data(), units.data(), static_cast<ssize_t>(bytes.size()));
  using Converter = std::codecvt<char16_t, char8_t, std::mbstate_t>;
  std::u8string text(3 * units.size(), u8' ');
  std::mbstate_t state{};
  const char16_t* read = units.data();
  char8_t* written = text.data();
  const auto result =
      std::use_facet<Converter>(std::locale::classic())
          .out(state, units.data(), units.data() + units.size(), read, text.data(), text.data() + text.size(), written);
  if (result != Converter::ok || read != units.data() + units.size()) return std::nullopt;
  return std::string(text.data(), written);
}

Failure InputTooLarge(const std::string& name, size_t most) {
  return {kExitBadData, "too_large", name + " has more than " + std::to_string(most) + " bytes",
          "check that it is the right file, or pass less at once"};
}

// 0 if that is not known in advance, as of a pipe.
uint64_t BytesLeftIn(int fd) {
  struct stat status {};
  if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) return 0;
  return static_cast<uint64_t>(std::max<off_t>(0, status.st_size - lseek(fd, 0, SEEK_CUR)));
}

// Calls `read` with a descriptor of `path` and its name for messages.
template <class Reader>
std::optional<Failure> WithInput(const std::string& path, const Reader& read) {
  if (path == "-") return read(STDIN_FILENO, "standard input");
  const int fd = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return CannotRead(path, errno);
  auto failure = read(fd, path);
  close(fd);
  return failure;
}

}  // namespace

std::optional<Failure> ReadInput(int fd, const std::string& name, size_t most, std::string* bytes, std::string_view magic) {
  bytes->clear();
  if (BytesLeftIn(fd) > most) return InputTooLarge(name, most);
  char buffer[1 << 16];
  while (bytes->size() < magic.size() || bytes->starts_with(magic)) {
    const ssize_t size = read(fd, buffer, sizeof(buffer));
    if (size == 0) break;
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return CannotRead(name, errno);
    if (bytes->size() + static_cast<size_t>(size) > most) return InputTooLarge(name, most);
    bytes->append(buffer, static_cast<size_t>(size));
  }
  return std::nullopt;
}

std::optional<Failure> ReadInputFile(const std::string& path, size_t most, std::string* bytes, std::string_view magic) {
  return WithInput(path, [&](int fd, const std::string& name) { return ReadInput(fd, name, most, bytes, magic); });
}

std::optional<Failure> DecodeText(const std::string& name, std::string* text) {
  const auto refusal = [&name](const std::string& what) {
    return Failure{kExitBadData, "bad_encoding", name + " " + what, "save it as UTF-8"};
  };
  if (text->starts_with("\xff\xfe") || text->starts_with("\xfe\xff")) {
    std::optional<std::string> decoded = Utf8OfUtf16(*text);
    if (!decoded.has_value()) return refusal("has the byte-order mark of UTF-16, but is not valid UTF-16");
    *text = std::move(*decoded);
  }
  if (text->find('\0') != std::string::npos)
    return refusal("contains NUL bytes, so it is binary, UTF-32, or UTF-16 without a byte-order mark");
  if (text->starts_with("\xef\xbb\xbf")) text->erase(0, 3);
  return std::nullopt;
}

std::optional<Failure> ReadText(int fd, const std::string& name, size_t most, std::string* text) {
  if (auto failure = ReadInput(fd, name, most, text)) return failure;
  if (auto failure = DecodeText(name, text)) return failure;
  if (text->find('\n') == std::string::npos) std::replace(text->begin(), text->end(), '\r', '\n');
  return std::nullopt;
}

std::optional<Failure> ReadTextFile(const std::string& path, size_t most, std::string* text) {
  return WithInput(path, [&](int fd, const std::string& name) { return ReadText(fd, name, most, text); });
}

}  // namespace bramah::net_real
