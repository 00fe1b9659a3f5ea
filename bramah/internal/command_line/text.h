// Words of the command line: durations, seeds, lists, numbers. Pure.
#ifndef BRAMAH_BRAMAH_INTERNAL_COMMAND_LINE_TEXT_H_
#define BRAMAH_BRAMAH_INTERNAL_COMMAND_LINE_TEXT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"

namespace bramah::cli {

inline constexpr Duration kDurationMax = 30 * 24 * 3600 * kSecond;

// "250ms", "5s", "1m30s", "1.5s" is refused: an integer and one of ns us ms s m h, once or more. Positive, at most 30 days.
std::optional<Duration> ParseDuration(std::string_view text);
// Why `text` is not a positive duration of at most `longest` (up to kDurationMax), for an error message; empty if it is one.
std::string ProblemOfDuration(std::string_view text, Duration longest = kDurationMax);
// The shortest of those forms that is exact: "1m30s", "250ms"; "0s" for zero.
std::string FormatDuration(Duration duration);

// What is wrong with `text` as a decimal integer of 64 bits, negative only if `may_be_negative`; empty: nothing.
std::string ProblemOfInteger(const std::string& text, bool may_be_negative);

// Decimal or 0x hexadecimal.
std::optional<uint64_t> ParseNumber(std::string_view text);
// "A..B", half-open; nothing unless A < B.
std::optional<std::pair<uint64_t, uint64_t>> ParseSeedRange(std::string_view text);

std::vector<std::string> SplitList(std::string_view text, char separator);
// 16 hexadecimal digits.
std::string Hex16(uint64_t value);
bool IsUtf8(std::string_view bytes);
// Whether there are control characters in it, U+0080 to U+009F included.
bool HasControls(std::string_view text);
std::string Base64(std::string_view bytes);

// Names and values of other people, on their way to a terminal. What could be taken for a command there, or change how the rest
// of the line is read, does not pass: control characters, also U+0080 to U+009F, marks of writing direction, separators of lines,
// and bytes that are no UTF-8.
//
// Written as \n, \t, \x1b, \u202e: a name is one line.
std::string Escaped(std::string_view text);
// Each becomes a space, or ? if it is no UTF-8: an error is one line, whatever a file name contains.
std::string OneLine(std::string_view text);

}  // namespace bramah::cli

#endif  // BRAMAH_BRAMAH_INTERNAL_COMMAND_LINE_TEXT_H_
