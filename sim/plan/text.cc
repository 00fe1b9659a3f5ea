// The file form of plans.
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/text_format.h>

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "sim/plan/name_check.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// Keeps the first error.
class FirstError : public google::protobuf::io::ErrorCollector {
 public:
#if GOOGLE_PROTOBUF_VERSION < 4022000
  void AddError(int line, int column, const std::string& message) override {
#else
  void RecordError(int line, int column, absl::string_view message) override {
#endif
    if (!text_.empty()) return;
    text_ = absl::StrCat("line ", line + 1, ", column ", column + 1, ": ", message);
    place_ = {line, column};
  }
  const std::string& text() const { return text_; }
  // Returns the line and the column of the error, both from 0.
  std::pair<int, int> place() const { return place_; }

 private:
  std::string text_;
  std::pair<int, int> place_;
};

// Returns why the parser has refused `text`: a wrong name up to the place of its `error`, or else the parser's own words.
std::string ExplainParseError(std::string_view text, const FirstError& error) {
  google::protobuf::io::ArrayInputStream stream(text.data(), static_cast<int>(text.size()));
  FirstError bad_token;
  google::protobuf::io::Tokenizer tokens(&stream, &bad_token);
  tokens.set_comment_style(google::protobuf::io::Tokenizer::SH_COMMENT_STYLE);
  NameCheck names;
  while (tokens.Next()) {
    const google::protobuf::io::Tokenizer::Token& token = tokens.current();
    if (!bad_token.text().empty() || std::pair(token.line, token.column) > error.place()) break;
    const std::string problem = names.Take(token);
    if (!problem.empty()) return absl::StrCat("line ", token.line + 1, ": ", problem);
  }
  return error.text();
}

// "line 7: " for a complaint that begins with an item, such as "fault[2].on: ..."; otherwise empty.
std::string LineOfItem(absl::string_view complaint, const google::protobuf::TextFormat::ParseInfoTree& places) {
  const std::vector<std::string> parts = absl::StrSplit(complaint, absl::ByAnyChar("[]"));
  const google::protobuf::FieldDescriptor* const list = v1::Plan::descriptor()->FindFieldByName(parts[0]);
  int index = 0;
  if (list == nullptr || !list->is_repeated() || parts.size() < 2 || !absl::SimpleAtoi(parts[1], &index)) return "";
  const int line = places.GetLocation(list, index).line;
  return line < 0 ? "" : absl::StrCat("line ", line + 1, ": ");
}

// One field of a plan: scalars and settings on lines of their own, each repeated item on one line.
void PrintField(const v1::Plan& plan, const google::protobuf::FieldDescriptor* field, std::string* out) {
  const google::protobuf::Reflection* reflection = plan.GetReflection();
  google::protobuf::TextFormat::Printer printer;
  std::string text;
  if (field->is_repeated()) {
    printer.SetSingleLineMode(true);
    const int count = reflection->FieldSize(plan, field);
    if (count > 0) out->append("\n");
    for (int i = 0; i < count; ++i) {
      printer.PrintToString(reflection->GetRepeatedMessage(plan, field, i), &text);
      absl::StrAppend(out, field->name(), " { ", text, "}\n");
    }
  } else if (reflection->HasField(plan, field) && field->message_type() != nullptr) {
    printer.SetInitialIndentLevel(1);
    printer.PrintToString(reflection->GetMessage(plan, field), &text);
    absl::StrAppend(out, field->name(), " {\n", text, "}\n");
  } else if (reflection->HasField(plan, field)) {
    printer.PrintFieldValueToString(plan, field, -1, &text);
    absl::StrAppend(out, field->name(), ": ", text, "\n");
  }
}

}  // namespace

absl::StatusOr<v1::Plan> ParsePlan(std::string_view text, absl::Status (*complete)(v1::Plan&)) {
  v1::Plan plan;
  FirstError error;
  google::protobuf::TextFormat::Parser parser;
  parser.RecordErrorsTo(&error);
  google::protobuf::TextFormat::ParseInfoTree places;
  parser.WriteLocationsTo(&places);
  if (!parser.ParseFromString(std::string(text), &plan)) return absl::InvalidArgumentError(ExplainParseError(text, error));
  absl::Status status = complete == nullptr ? absl::OkStatus() : complete(plan);
  if (status.ok()) status = ValidatePlan(plan);
  if (!status.ok()) return absl::InvalidArgumentError(absl::StrCat(LineOfItem(status.message(), places), status.message()));
  return plan;
}

std::string FormatPlan(const v1::Plan& plan) {
  std::string text = "# proto-file: sim/plan/plan.proto\n# proto-message: bramah.v1.Plan\n";
  const google::protobuf::Descriptor* descriptor = v1::Plan::descriptor();
  for (int i = 0; i < descriptor->field_count(); ++i) PrintField(plan, descriptor->field(i), &text);
  return text;
}

}  // namespace bramah::sim
