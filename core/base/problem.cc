#include "core/base/problem.h"

#include <cstddef>

namespace bramah {
namespace {

constexpr std::string_view kBeforeRemedy = "; ";

}  // namespace

std::string Problem::Line() const { return remedy.empty() ? cause : std::string(cause).append(kBeforeRemedy).append(remedy); }

Problem Problem::FromLine(std::string_view line, std::string_view default_remedy) {
  const size_t end = line.find(kBeforeRemedy);
  const std::string_view rest = end == std::string_view::npos ? "" : line.substr(end + kBeforeRemedy.size());
  return {.cause = std::string(line.substr(0, end)), .remedy = std::string(rest.empty() ? default_remedy : rest)};
}

}  // namespace bramah
