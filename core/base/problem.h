// Problem: an error as a user reads it, in two parts.
#ifndef BRAMAH_CORE_BASE_PROBLEM_H_
#define BRAMAH_CORE_BASE_PROBLEM_H_

#include <string>
#include <string_view>

namespace bramah {

// Pass it on whole, and join the parts only for output: either may quote text that contains the separator.
struct Problem {
  std::string cause;   // what happened: one line without a full stop
  std::string remedy;  // what to do: one imperative line; empty if only the caller can know

  // Returns "cause; remedy", or the cause alone if the remedy is empty.
  [[nodiscard]] std::string Line() const;

  // Parses a Line() that arrived in a frame or through a released interface, which carry one string. The cause ends at the first
  // "; ". A line without a remedy gets `default_remedy`.
  static Problem FromLine(std::string_view line, std::string_view default_remedy = {});

  friend bool operator==(const Problem&, const Problem&) = default;
};

}  // namespace bramah

#endif  // BRAMAH_CORE_BASE_PROBLEM_H_
