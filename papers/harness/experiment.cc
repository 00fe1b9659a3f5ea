#include "papers/harness/experiment.h"

#include <algorithm>
#include <cstddef>

#include "CLI/CLI.hpp"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"

namespace bramah::papers {
namespace {

std::string TextOf(Duration duration) { return absl::FormatDuration(absl::Nanoseconds(duration)); }
std::string TextOf(Range range) { return absl::StrCat(TextOf(range.low), "..", TextOf(range.high)); }

// Parses the values of one option. CLI11 reports errors by exceptions.
struct Limits {
  std::string name;
  Duration least;
  Duration most;

  Duration ParseDuration(const std::string& text) const {
    absl::Duration parsed;
    if (absl::ParseDuration(text, &parsed) && parsed >= absl::Nanoseconds(least) && parsed <= absl::Nanoseconds(most)) {
      return absl::ToInt64Nanoseconds(parsed);
    }
    throw CLI::ValidationError(name, absl::StrCat("'", text, "' is not a duration from ", TextOf(least), " to ", TextOf(most),
                                                  ", such as ", TextOf(most)));
  }

  Range ParseRange(const std::string& text) const {
    const size_t dots = text.find("..");
    const Duration low = ParseDuration(text.substr(0, dots));
    const Duration high = dots == std::string::npos ? low : ParseDuration(text.substr(dots + 2));
    if (high < low) throw CLI::ValidationError(name, "'" + text + "' ends before it begins; write LOW..HIGH");
    return {low, high};
  }
};

}  // namespace

Parameters::Parameters(CLI::App& command) : command_(command) {
  command.add_option("--seed", seed_, "Seed of all random draws")->check(CLI::Range(0, 1'000'000'000))->capture_default_str();
  command.add_flag("--quick", quick_, "Run a small version");
}

void Parameters::Add(const std::string& name, int& value, int least, int most, const std::string& help) {
  command_.add_option(name, value, help)->check(CLI::Range(least, most))->capture_default_str();
  Watch(value);
}

void Parameters::Add(const std::string& name, Duration& value, Duration least, Duration most, const std::string& help) {
  const auto set = [&value, limits = Limits{name, least, most}](const std::string& text) { value = limits.ParseDuration(text); };
  command_.add_option_function<std::string>(name, set, help)->type_name("DURATION")->default_str(TextOf(value));
  Watch(value);
}

void Parameters::Add(const std::string& name, Range& value, Duration least, Duration most, const std::string& help) {
  const auto set = [&value, limits = Limits{name, least, most}](const std::string& text) { value = limits.ParseRange(text); };
  command_.add_option_function<std::string>(name, set, help)->type_name("LOW..HIGH")->default_str(TextOf(value));
  Watch(value);
}

void Parameters::Add(const std::string& name, std::vector<Range>& values, Duration least, Duration most,
                     const std::string& help) {
  const auto set = [&values, limits = Limits{name, least, most}](const std::vector<std::string>& texts) {
    values.clear();
    for (const std::string& text : texts) {
      const Range range = limits.ParseRange(text);
      if (!std::ranges::contains(values, range)) values.push_back(range);
    }
  };
  const std::string defaults = absl::StrJoin(values, ",", [](std::string* out, Range range) { out->append(TextOf(range)); });
  command_.add_option_function<std::vector<std::string>>(name, set, help)
      ->delimiter(',')
      ->type_name("LOW..HIGH")
      ->default_str(defaults);
  Watch(values);
}

void Parameters::AddTrials(int full, int quick, const std::string& help) {
  full_trials_ = full;
  quick_trials_ = quick;
  command_.add_option("--trials", trials_, help)->check(CLI::Range(1, 1'000'000))->default_str(std::to_string(full));
}

bool Parameters::as_published() const {
  return std::all_of(unchanged_.begin(), unchanged_.end(), [](const auto& unchanged) { return unchanged(); });
}

}  // namespace bramah::papers
