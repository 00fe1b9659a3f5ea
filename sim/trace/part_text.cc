#include "sim/trace/part_text.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

// Returns whether the field `key` says what a part is. The values of such fields begin its text.
bool NamesThePart(const std::string& key) {
  return key == "input" || key == "effect" || key == "message" || key == "event" || key == "name";
}

// Returns whether the field `key` holds a protocol buffer in text form.
bool HoldsMessageText(const std::string& key) { return key == "body" || key == "command" || key == "outcome" || key == "hello"; }

// Returns the position of the quote that ends the string whose opening quote is at `open`. If there is none, returns a position
// at or after the last character.
size_t ClosingQuoteOf(const std::string& text, size_t open) {
  size_t at = open + 1;
  while (at + 1 < text.size() && text[at] != '"') {
    const bool escapes_next = text[at] == '\\';
    at += escapes_next ? 2 : 1;
  }
  return at;
}

}  // namespace

std::string PartText(const nlohmann::ordered_json& part) {
  std::string names;
  std::string fields;
  for (const auto& [key, value] : part.items()) {
    if (key == "timer") continue;  // The field "name" says the same as this number.
    const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
    if (NamesThePart(key)) {
      absl::StrAppend(&names, names.empty() ? "" : " ", text);
    } else if (HoldsMessageText(key)) {
      absl::StrAppend(&fields, " { ", text, text.ends_with(' ') ? "}" : " }");
    } else {
      absl::StrAppend(&fields, " ", key, "=", text);
    }
  }
  return names + fields;
}

std::string ServiceText(const std::string& bytes) {
  return std::all_of(bytes.begin(), bytes.end(), absl::ascii_isprint) ? bytes : absl::CHexEscape(bytes);
}

std::string Shortened(const std::string& text) {
  constexpr size_t kLineMax = 300;
  std::string plain;
  size_t at = 0;
  while (at < text.size() && plain.size() <= kLineMax) {
    // A token is a quoted string or a single character. A string with an escape is taken for binary data.
    const size_t last = text[at] == '"' ? ClosingQuoteOf(text, at) : at;
    const std::string token = text.substr(at, last - at + 1);
    const bool is_binary = token.contains('\\');
    plain += is_binary ? "<bytes>" : token;
    at = last + 1;
  }
  return plain.size() <= kLineMax ? plain : plain.substr(0, kLineMax) + "...";
}

}  // namespace bramah::sim
