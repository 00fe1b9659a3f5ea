// TraceReader: reads a trace of any release (sim/trace/format.md) step by step, and holds one step in memory at a time. The input
// may be any bytes: what is not a whole trace ends with a reason. A step takes one line, or several if a tool has indented it.
#ifndef BRAMAH_SIM_DIFF_TRACE_READER_H_
#define BRAMAH_SIM_DIFF_TRACE_READER_H_

#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "absl/strings/string_view.h"

namespace bramah::sim {

// Why a trace has no further step.
enum class TraceEnd : uint8_t {
  kNotYet,     // The reader has not reached the end.
  kWhole,      // The last step was marked as the last.
  kUnmarked,   // The input ended after a line, in a trace of a release that marks no last step.
  kTruncated,  // The input ended within a line, or before the mark.
  kNoTrace,    // The first line is not the header of a trace.
  kTooNew,     // The header names a later version of the format.
  kDamaged,    // The line after the last good step is not the next step.
};

class TraceReader {
 public:
  // `read` returns the next bytes, in pieces of any size, and an empty string at the end. Only Next calls it.
  explicit TraceReader(std::function<std::string()> read) : read_(std::move(read)) {}

  // Advances to the next step. Returns false if there is none, and end() then says why.
  bool Next();

  // Returns the present step without its fields `step` and `last`. Its field `at_ns` is unsigned, `process` and `input` are
  // strings, and `effects` is an array of objects.
  const nlohmann::ordered_json& step() const { return step_; }
  // Returns the text of the present step as it stands in the trace.
  const std::string& line() const { return line_; }
  // Returns how many steps were read, which is the number of the present one.
  uint64_t steps() const { return steps_; }
  TraceEnd end() const { return end_; }
  // Returns the header's hash of the plan, once Next was called.
  const std::string& plan_hash() const { return plan_hash_; }

 private:
  // Appends the next line to line_, and returns a view of it there. Stops somewhat after line_ has reached `bytes_max`.
  absl::string_view AppendLine(size_t bytes_max);
  // Sets line_ to the next line that is not blank, or to all lines of an indented object. Stops somewhat after `bytes_max` if
  // that is longer. At the end of the input, line_ is what is left, and may be empty.
  void ReadObject(size_t bytes_max);
  // ReadHeader and ReadStep return kNotYet if they succeed.
  TraceEnd ReadHeader();
  TraceEnd ReadStep();

  std::function<std::string()> read_;
  std::string piece_;       // The latest result of read_.
  size_t taken_ = 0;        // How many bytes of piece_ were consumed.
  bool exhausted_ = false;  // Whether read_ has reported the end.
  std::string line_;
  nlohmann::ordered_json step_;
  uint64_t steps_ = 0;
  std::string plan_hash_;
  bool marks_last_ = false;  // Whether the header promises that the last step is marked.
  bool was_last_ = false;    // Whether the present step has that mark.
  TraceEnd end_ = TraceEnd::kNotYet;
};

// Returns the field `name` of a JSON object as text, or an empty string if there is no such field.
std::string TraceField(const nlohmann::ordered_json& object, const char* name);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_DIFF_TRACE_READER_H_
