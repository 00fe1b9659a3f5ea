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

namespace bramah::net_real {
namespace {

Failure CannotRead(const std::string& name, int error) {
  const char* const remedy = error == ENOENT ? "check the path" : "check its type and permissions";
  return {kExitIo, "io", "cannot read " + name + ": " + std::strerror(error), remedy};
}

// Nothing if it is no UTF-16.
std::optional<std::string> Utf8OfUtf16(std::string_view bytes, bool big_endian) {
  if (bytes.size() % 2 != 0) return std::nullopt;
  std::u16string units;
  for (size_t i = 0; i < bytes.size(); i += 2) {
    const auto high = static_cast<unsigned char>(bytes[big_endian ? i : i + 1]);
    const auto low = static_cast<unsigned char>(bytes[big_endian ? i + 1 : i]);
    units += static_cast<char16_t>(high << 8 | low);
  }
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
  const std::string_view bytes = *text;
  if (bytes.starts_with("\xef\xbb\xbf")) {
    text->erase(0, 3);
    return std::nullopt;
  }
  const bool marked = bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff");
  // Some programs leave the mark out. Every text begins with an ASCII character here, which has a zero beside it then.
  if (!marked && (bytes.size() < 2 || (bytes[0] != '\0' && bytes[1] != '\0'))) return std::nullopt;
  const bool big_endian = bytes[0] == (marked ? '\xfe' : '\0');
  const std::optional<std::string> decoded = Utf8OfUtf16(bytes.substr(marked ? 2 : 0), big_endian);
  if (!decoded.has_value() || decoded->find('\0') != std::string::npos)
    return Failure{kExitBadData, "bad_encoding", name + " looks like UTF-16 or UTF-32, but cannot be decoded",
                   "save it as UTF-8"};
  *text = *decoded;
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
