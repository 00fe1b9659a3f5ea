// NameCheck: follows the tokens of a plan's text through the descriptors of plan.proto, and explains a field or an enum value
// that does not exist at its place. The parser of Protocol Buffers refuses those too, but it suggests nothing, and its wording
// differs between versions.
#ifndef BRAMAH_SIM_PLAN_NAME_CHECK_H_
#define BRAMAH_SIM_PLAN_NAME_CHECK_H_

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/tokenizer.h>

#include <string>
#include <vector>

namespace bramah::sim {

class NameCheck {
 public:
  // Takes the next token. Returns the cause and the nearest valid name if the token is a wrong name, and otherwise an empty
  // string. Fields are named as people write them, without "_ns". Any tokens are safe, but the result means nothing after a
  // wrong name or an error of syntax.
  std::string Take(const google::protobuf::io::Tokenizer::Token& token);

 private:
  void TakeSymbol(char symbol);
  std::string TakeName(const std::string& name);
  std::string TakeValue(const google::protobuf::io::Tokenizer::Token& token);
  // Returns the open fields as text, such as "fault.on". The text is empty at the top level.
  std::string Place() const;

  std::vector<const google::protobuf::FieldDescriptor*> open_;  // The fields whose braces are open, the outermost first.
  const google::protobuf::FieldDescriptor* field_ = nullptr;    // The latest field of the innermost message, if any.
  bool awaits_value_ = false;                                   // Whether the value of field_ is still to come.
  bool in_list_ = false;                                        // Whether the tokens are the values of a list.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_NAME_CHECK_H_
