#include "sim/trace/service_call.h"

#include <array>
#include <charconv>

namespace bramah::sim {
namespace {

constexpr std::string_view kServiceCallStart = "call ";

// The words around ServiceCall::text.
struct ServiceCallWords {
  std::string_view before;
  std::string_view after;
};

// The words for each ServiceCall::Stage.
constexpr std::array<ServiceCallWords, 4> kStageWords = {{
    {" of the service begins on ", ""},
    {" of the service writes '", "'"},
    {" of the service has written", ""},
    {" of the service reads '", "'"},
}};

}  // namespace

std::string ServiceCall::Text() const {
  const auto [before, after] = kStageWords[stage];
  return std::string(kServiceCallStart).append(std::to_string(number)).append(before).append(text).append(after);
}

std::optional<ServiceCall> ServiceCall::Parse(std::string_view sentence) {
  if (!sentence.starts_with(kServiceCallStart)) return std::nullopt;
  sentence.remove_prefix(kServiceCallStart.size());
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(sentence.data(), sentence.data() + sentence.size(), number);
  if (error != std::errc()) return std::nullopt;
  sentence.remove_prefix(static_cast<size_t>(end - sentence.data()));
  for (const Stage stage : {kBegins, kWrites, kWritten, kRead}) {
    const auto [before, after] = kStageWords[stage];
    if (!sentence.starts_with(before)) continue;
    std::string_view text = sentence.substr(before.size());
    if (!text.ends_with(after)) continue;
    text.remove_suffix(after.size());
    return ServiceCall{number, stage, std::string(text)};
  }
  return std::nullopt;
}

}  // namespace bramah::sim
