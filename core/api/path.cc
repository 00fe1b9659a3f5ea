#include "core/api/path.h"

namespace bramah {
namespace {

bool IsPathText(std::string_view text) { return text.find('\0') == std::string_view::npos && IsUtf8(text); }

// REQUIRES: IsPathText(text), and it has no slash.
bool IsComponent(std::string_view text) {
  return !text.empty() && text.size() <= kComponentBytesMax && text != "." && text != "..";
}

// Of a global name; neither is judged.
struct Halves {
  std::string_view cell;
  std::string_view path;
};

std::optional<Halves> Split(std::string_view name) {
  constexpr std::string_view kPrefix = "/ls/";
  if (!name.starts_with(kPrefix)) return std::nullopt;
  name.remove_prefix(kPrefix.size());
  const size_t end = name.find('/');
  return Halves{name.substr(0, end), end == std::string_view::npos ? std::string_view("/") : name.substr(end)};
}

}  // namespace

bool IsCellPath(std::string_view path) { return FaultOfPath(path) == v1::OK; }

v1::Code FaultOfPath(std::string_view path) {
  if (path == "/") return v1::OK;
  if (path.empty() || path.size() > kPathBytesMax || !IsPathText(path)) return v1::BAD_NAME;
  size_t depth = 0;
  for (; !path.empty(); ++depth) {
    if (path[0] != '/') return v1::BAD_NAME;
    path.remove_prefix(1);
    const size_t end = path.find('/');
    if (!IsComponent(path.substr(0, end))) return v1::BAD_NAME;
    path = end == std::string_view::npos ? std::string_view() : path.substr(end);
  }
  return depth > kPathDepthMax ? v1::TOO_DEEP : v1::OK;
}

bool IsBelow(std::string_view path, std::string_view directory) {
  if (directory == "/") return path != "/";
  return path.size() > directory.size() && path.starts_with(directory) && path[directory.size()] == '/';
}

std::string PathBelow(std::string_view directory, std::string_view name) {
  std::string path(directory == "/" ? std::string_view() : directory);
  return path.append("/").append(name);
}

std::string_view ParentPath(std::string_view path) {
  const size_t slash = path.rfind('/');
  return slash == 0 ? path.substr(0, 1) : path.substr(0, slash);
}

std::string_view BaseName(std::string_view path) { return path.substr(path.rfind('/') + 1); }

bool IsCellName(std::string_view name) {
  return name.find('/') == std::string_view::npos && IsPathText(name) && IsComponent(name);
}

v1::Code FaultOfGlobalName(std::string_view name) {
  const std::optional<Halves> halves = Split(name);
  if (!halves.has_value() || !IsCellName(halves->cell)) return v1::BAD_NAME;
  return FaultOfPath(halves->path);
}

std::optional<GlobalName> ParseGlobalName(std::string_view name) {
  const std::optional<Halves> halves = Split(name);
  if (!halves.has_value() || !IsCellName(halves->cell) || !IsCellPath(halves->path)) return std::nullopt;
  return GlobalName{std::string(halves->cell), std::string(halves->path)};
}

std::string FormatGlobalName(std::string_view cell, std::string_view path) {
  std::string name = "/ls/" + std::string(cell);
  if (path != "/") name += path;
  return name;
}

}  // namespace bramah
