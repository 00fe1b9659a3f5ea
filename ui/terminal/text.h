// Words of the command line: durations, seeds, numbers. Every parser here ignores white space around its value. Pure.
#ifndef BRAMAH_UI_TERMINAL_TEXT_H_
#define BRAMAH_UI_TERMINAL_TEXT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/time.h"

namespace bramah::inline ui {

inline constexpr Duration kDurationMax = 30 * 24 * 3600 * kSecond;

// "250ms", "1.5s", "1m30s", "2 min": a decimal number and a unit, once or more, in either case. The units are ns, us, ms, s (sec,
// second), m (min, minute) and h (hour). Nothing unless it is positive and at most kDurationMax.
std::optional<Duration> ParseDuration(std::string_view text);
// Why `text` is not a positive duration of at most `longest` (up to kDurationMax), for an error message; empty if it is one.
// With `may_be_zero`, zero is one too, also without a unit.
std::string ProblemOfDuration(std::string_view text, Duration longest = kDurationMax, bool may_be_zero = false);
// The shortest form with integers that is exact: "1m30s", "250ms"; "0s" for zero.
std::string FormatDuration(Duration duration);

// Decimal or 0x hexadecimal, with an optional sign. Nothing if `text` is no integer or the result type cannot hold it.
std::optional<int64_t> ParseInteger(std::string_view text);
std::optional<uint64_t> ParseNumber(std::string_view text);
// Why an option rejects `text`; empty if it does not. An option takes what ParseInteger takes, except a negative number unless
// `may_be_negative`, and a number such as 010 that has another value in octal.
std::string ProblemOfInteger(const std::string& text, bool may_be_negative);
// "A..B", half-open; nothing unless A < B.
std::optional<std::pair<uint64_t, uint64_t>> ParseSeedRange(std::string_view text);

// true, yes, on, enable, their opposites or the first letters of the first two, in either case; or an integer, true if positive.
std::optional<bool> ParseBoolean(std::string_view text);
// `text` in lower case and without white space around it, for comparison with a fixed word.
std::string Keyword(std::string_view text);
// "4=host:port": an id from 1 to 2^32 - 1, and what follows the '='. The caller validates that endpoint.
std::optional<std::pair<uint32_t, std::string>> ParseMemberEntry(std::string_view text);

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

// As in "12.5 MiB".
std::string MebibytesText(uint64_t bytes);

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_TERMINAL_TEXT_H_
