#include "ui/terminal/shell_word.h"

#include <algorithm>
#include <charconv>

#include "ui/terminal/text.h"

namespace bramah::inline ui {
namespace {

constexpr std::string_view kBlanks = " \t";
// Letters behind a backslash in $'...', and what they stand for.
constexpr std::string_view kLetters = "abeEfnrtv\\'\"?";
constexpr std::string_view kMeanings = "\a\b\x1b\x1b\f\n\r\t\v\\'\"?";

// Takes a number of at most so many digits; false if there is none, or if it is no byte.
bool TakeByte(std::string_view* text, size_t digits, int base, std::string* word) {
  unsigned value = 0;
  const char* const first = text->data();
  const auto [end, error] = std::from_chars(first, first + std::min(digits, text->size()), value, base);
  if (error != std::errc() || value > 0xff) return false;
  *word += static_cast<char>(value);
  text->remove_prefix(static_cast<size_t>(end - first));
  return true;
}

// What stands behind a backslash in $'...'.
bool TakeEscape(std::string_view* text, std::string* word) {
  if (text->empty()) return false;
  const char letter = text->front();
  if (letter >= '0' && letter <= '7') return TakeByte(text, 3, 8, word);
  text->remove_prefix(1);
  if (letter == 'x') return TakeByte(text, 2, 16, word);
  const size_t known = kLetters.find(letter);
  if (known == std::string_view::npos) return false;
  *word += kMeanings[known];
  return true;
}

// The rest of a quoted part, up to its closing quote. `kind` is ', " or $.
std::string TakeQuotedPart(char kind, std::string_view* text, std::string* word) {
  const char closing = kind == '"' ? '"' : '\'';
  while (!text->empty()) {
    const char c = text->front();
    text->remove_prefix(1);
    if (c == closing) return "";
    if (c != '\\' || kind == '\'') {
      *word += c;
    } else if (kind == '$') {
      if (!TakeEscape(text, word)) return "unknown escape sequence in $'...'";
    } else if (!text->empty() && std::string_view("\"\\$`").find(text->front()) != std::string_view::npos) {
      *word += text->front();
      text->remove_prefix(1);
    } else {
      return "a literal backslash in \"...\" must be doubled; $'...' supports \\n and \\t";
    }
  }
  return std::string("a quote ") + closing + " is not closed";
}

}  // namespace

std::string Quoted(std::string_view text) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./-+:=,@%";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string_view::npos) return std::string(text);
  const bool escapes = Escaped(text) != text;
  std::string quoted = escapes ? "$'" : "'";
  for (const char c : text) {
    const unsigned byte = static_cast<unsigned char>(c);
    if (!escapes) {
      quoted += c == '\'' ? "'\\''" : std::string(1, c);
    } else if (c == '\'' || c == '\\') {
      quoted += std::string("\\") + c;
    } else if (byte >= 0x20 && byte < 0x7f) {
      quoted += c;
    } else {  // three digits, so that what follows is not taken for a fourth
      quoted += {'\\', static_cast<char>('0' + (byte >> 6)), static_cast<char>('0' + (byte >> 3 & 7)),
                 static_cast<char>('0' + (byte & 7))};
    }
  }
  return quoted + "'";
}

std::string QuotedLine(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + Quoted(word);
  return line;
}

bool BeginsQuoted(std::string_view text) { return text.starts_with('\'') || text.starts_with('"') || text.starts_with("$'"); }

std::string TakeShellWord(std::string_view* text, std::string* word) {
  word->clear();
  while (!text->empty() && kBlanks.find(text->front()) == std::string_view::npos) {
    const char c = text->front();
    const bool quoted = BeginsQuoted(*text);
    text->remove_prefix(c == '$' && quoted ? 2 : 1);
    if (quoted) {
      const std::string problem = TakeQuotedPart(c, text, word);
      if (!problem.empty()) return problem;
    } else if (c != '\\') {
      *word += c;
    } else if (text->empty()) {
      return "trailing backslash";
    } else {
      *word += text->front();
      text->remove_prefix(1);
    }
  }
  text->remove_prefix(std::min(text->find_first_not_of(kBlanks), text->size()));
  return "";
}

}  // namespace bramah::inline ui
