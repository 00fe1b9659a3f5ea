#include "ui/terminal/json_text.h"

#include "ui/terminal/text.h"

namespace bramah::inline ui {

std::string JsonText(const nlohmann::ordered_json& json, int indent) {
  const std::string plain = json.dump(indent, ' ', /*ensure_ascii=*/false, nlohmann::ordered_json::error_handler_t::replace);
  // Line ends of the indentation aside, whatever Escaped changes stands in a string, and \uXXXX is what JSON calls it too.
  std::string text;
  for (size_t at = 0; at < plain.size();) {
    const size_t end = std::min(plain.find_first_of("\n\x7f", at), plain.size());
    text += Escaped(std::string_view(plain).substr(at, end - at));
    if (end < plain.size()) text += plain[end] == '\n' ? "\n" : "\\u007f";
    at = end + 1;
  }
  return text;
}

}  // namespace bramah::inline ui
