#include "sim/diff/trace_reader.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/ascii.h"

namespace bramah::sim {
namespace {

constexpr size_t kTraceHeaderMax = 4 << 10;
constexpr size_t kTraceLineMax = 256 << 20;

// How the brackets of some JSON text nest.
struct JsonNesting {
  int open = 0;     // How many more were opened than closed.
  int deepest = 0;  // The most that were open at a time.
};

JsonNesting NestingOfJson(absl::string_view line) {
  JsonNesting nesting;
  bool quoted = false;
  for (size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (c == '\\') {
      ++at;
    } else if (c == '"') {
      quoted = !quoted;
    } else if (!quoted && (c == '{' || c == '[')) {
      ++nesting.open;
      nesting.deepest = std::max(nesting.deepest, nesting.open);
    } else if (!quoted && (c == '}' || c == ']')) {
      --nesting.open;
    }
  }
  return nesting;
}

// Returns the JSON object in `line`, or null if `line` is anything else.
nlohmann::ordered_json ParseTraceLine(const std::string& line) {
  // No trace is nested deeper. Comparing, copying and printing JSON recurse, so deep nesting would overflow the stack.
  constexpr int kDepthMax = 16;
  if (NestingOfJson(line).deepest > kDepthMax) return nullptr;
  nlohmann::ordered_json json = nlohmann::ordered_json::parse(line, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object()) return nullptr;
  return json;
}

// Returns whether `step` has the fields that TraceReader::step promises.
bool HasFieldsOfStep(const nlohmann::ordered_json& step) {
  for (const char* const name : {"at_ns", "process", "input", "effects"}) {
    if (!step.contains(name)) return false;
  }
  if (!step["at_ns"].is_number_unsigned() || !step["process"].is_string() || !step["input"].is_string()) return false;
  const nlohmann::ordered_json& effects = step["effects"];
  const auto is_object = [](const nlohmann::ordered_json& effect) { return effect.is_object(); };
  return effects.is_array() && std::all_of(effects.begin(), effects.end(), is_object);
}

}  // namespace

std::string TraceField(const nlohmann::ordered_json& object, const char* name) {
  const auto field = object.find(name);
  if (field == object.end()) return "";
  return field->is_string() ? field->get<std::string>() : field->dump();
}

bool TraceReader::Next() {
  if (end_ == TraceEnd::kNotYet && steps_ == 0) end_ = ReadHeader();
  if (end_ == TraceEnd::kNotYet) end_ = ReadStep();
  return end_ == TraceEnd::kNotYet;
}

absl::string_view TraceReader::AppendLine(size_t bytes_max) {
  const size_t begin = line_.size();
  while (!exhausted_ && line_.size() <= bytes_max) {
    const auto from = piece_.begin() + static_cast<ptrdiff_t>(taken_);
    const auto to = std::find_if(from, piece_.end(), [](char c) { return c == '\n' || c == '\r'; });
    line_.append(from, to);
    if (to == piece_.end()) {
      piece_ = read_();
      taken_ = 0;
      exhausted_ = piece_.empty();
    } else {
      taken_ = static_cast<size_t>(to - piece_.begin()) + 1;
      break;
    }
  }
  return absl::string_view(line_).substr(begin);
}

void TraceReader::ReadObject(size_t bytes_max) {
  absl::string_view first;
  while (first.empty()) {
    line_.clear();
    first = absl::StripAsciiWhitespace(AppendLine(bytes_max));
    if (exhausted_ || line_.size() > bytes_max) break;
  }
  if (first.empty() && exhausted_) line_.clear();
  // Only an indented object goes on in the next lines. Any other line that lacks its end is damaged.
  int open = first == "{" ? 1 : 0;
  while (open > 0 && !exhausted_ && line_.size() <= bytes_max) {
    line_ += '\n';
    open += NestingOfJson(AppendLine(bytes_max)).open;
  }
}

TraceEnd TraceReader::ReadHeader() {
  constexpr std::string_view kBegin = R"({"format":"bramah-trace")";
  ReadObject(kTraceHeaderMax);
  const nlohmann::ordered_json header = ParseTraceLine(line_);
  const bool begins_like_header = !line_.empty() && kBegin.starts_with(line_.substr(0, kBegin.size()));
  if (header.is_null() && exhausted_ && begins_like_header) return TraceEnd::kTruncated;
  if (TraceField(header, "format") != "bramah-trace") return TraceEnd::kNoTrace;
  if (TraceField(header, "version") != "1") return TraceEnd::kTooNew;
  plan_hash_ = TraceField(header, "plan_hash");
  marks_last_ = TraceField(header, "marks_last") == "true";
  return TraceEnd::kNotYet;
}

TraceEnd TraceReader::ReadStep() {
  ReadObject(kTraceLineMax);
  if (was_last_) return line_.empty() ? TraceEnd::kWhole : TraceEnd::kDamaged;
  if (line_.empty()) return marks_last_ || steps_ == 0 ? TraceEnd::kTruncated : TraceEnd::kUnmarked;
  step_ = ParseTraceLine(line_);
  if (step_.is_null()) return exhausted_ ? TraceEnd::kTruncated : TraceEnd::kDamaged;
  if (!HasFieldsOfStep(step_)) return TraceEnd::kDamaged;
  if (step_.contains("step") && step_["step"] != steps_ + 1) return TraceEnd::kDamaged;
  was_last_ = TraceField(step_, "last") == "true";
  step_.erase("last");
  step_.erase("step");
  ++steps_;
  return TraceEnd::kNotYet;
}

}  // namespace bramah::sim
