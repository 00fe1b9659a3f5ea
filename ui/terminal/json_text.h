// The one way in which JSON is written.
#ifndef BRAMAH_UI_TERMINAL_JSON_TEXT_H_
#define BRAMAH_UI_TERMINAL_JSON_TEXT_H_

#include <string>

#include "nlohmann/json.hpp"

namespace bramah::inline ui {

// On one line, or indented by so many blanks. Always valid: a byte that is no UTF-8 becomes U+FFFD, for JSON has no way to say
// it; contents of files are told in base64 then. What acts on a terminal is written as \uXXXX.
std::string JsonText(const nlohmann::ordered_json& json, int indent = -1);

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_TERMINAL_JSON_TEXT_H_
