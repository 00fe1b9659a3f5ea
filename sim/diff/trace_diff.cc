#include "sim/diff/trace_diff.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/diff/key_order.h"

namespace bramah::sim {
namespace {

// One part of two steps, with the text that each step has there.
struct ComparedPart {
  std::string name;  // as TraceDiff::part
  std::string a;
  std::string b;
};

std::string EffectOrNone(const TracedStep& step, size_t effect) {
  return effect < step.effects.size() ? step.effects[effect] : "(none)";
}

// Returns the first part in which the steps differ, if any.
std::optional<ComparedPart> FirstDifferentPart(const TracedStep& a, const TracedStep& b) {
  if (a.process != b.process) return ComparedPart{"process", a.process, b.process};
  if (a.input != b.input) return ComparedPart{"input", a.input, b.input};
  if (a.at != b.at) return ComparedPart{"time", ExactTimeText(a.at), ExactTimeText(b.at)};
  for (size_t i = 0; i < std::max(a.effects.size(), b.effects.size()); ++i) {
    ComparedPart effect{absl::StrCat("effect ", i + 1), EffectOrNone(a, i), EffectOrNone(b, i)};
    if (effect.a != effect.b) return effect;
  }
  return std::nullopt;
}

// Sets the part, the column and the excerpts of `diff`.
void DescribeDifferentPart(const ComparedPart& part, TraceDiff& diff) {
  constexpr size_t kContext = 50;  // characters before the difference
  constexpr size_t kExcerptMax = 2 * kContext;
  const auto first_different = std::mismatch(part.a.begin(), part.a.end(), part.b.begin(), part.b.end()).first;
  const auto column = static_cast<size_t>(first_different - part.a.begin());
  const size_t from = column - std::min(column, kContext);
  const std::string leading_dots = from > 0 ? "..." : "";
  const auto excerpt = [&](const std::string& text) {
    return leading_dots + text.substr(from, kExcerptMax) + (text.size() > from + kExcerptMax ? "..." : "");
  };
  diff.part = part.name;
  diff.column = leading_dots.size() + column - from;
  diff.sides[0].excerpt = excerpt(part.a);
  diff.sides[1].excerpt = excerpt(part.b);
}

// Compares the present steps of two traces. Steps that differ as JSON but not as text count as equal.
std::optional<ComparedPart> ComparePresentSteps(const TraceReader& a, const TraceReader& b) {
  if (IsEqualInAnyKeyOrder(a.step(), b.step())) return std::nullopt;
  return FirstDifferentPart(TracedStepOf(a.steps(), a.step()), TracedStepOf(b.steps(), b.step()));
}

}  // namespace

std::string ExactTimeText(Time at) { return absl::StrFormat("%d.%09ds", at / kSecond, at % kSecond); }

TraceDiff DiffTraces(TraceReader& a, TraceReader& b, const std::function<void(uint64_t)>& progress) {
  constexpr size_t kKeptBytes = 32 << 20;
  constexpr size_t kCausesMax = 4;
  RecentSteps recent(kKeptBytes);
  TraceDiff diff;
  for (;;) {
    const bool a_has_step = a.Next();
    const bool b_has_step = b.Next();
    if (!a_has_step || !b_has_step) break;
    if (const std::optional<ComparedPart> different = ComparePresentSteps(a, b)) {
      DescribeDifferentPart(*different, diff);
      break;
    }
    recent.Add(a);
    ++diff.equal_steps;
    if (progress != nullptr) progress(diff.equal_steps);
  }
  for (size_t side = 0; side < diff.sides.size(); ++side) {
    const TraceReader& trace = side == 0 ? a : b;
    if (trace.end() != TraceEnd::kNotYet) continue;
    diff.sides[side].step = TracedStepOf(trace.steps(), trace.step());
    diff.sides[side].causes = recent.CausesOf(trace.step(), kCausesMax);
  }
  return diff;
}

}  // namespace bramah::sim
