#include "sim/base/short_text.h"

#include "google/protobuf/text_format.h"

namespace bramah::sim {

std::string ShortText(const google::protobuf::Message& message) {
  google::protobuf::TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  std::string text;
  printer.PrintToString(message, &text);
  if (text.ends_with(' ')) text.pop_back();
  return text;
}

}  // namespace bramah::sim
