#include "sim/plan/name_check.h"

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/base/edit_distance.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {
namespace {

std::string WithoutNanoseconds(absl::string_view name) { return std::string(absl::StripSuffix(name, "_ns")); }

std::vector<std::string> ShortFieldNames(const google::protobuf::Descriptor& message) {
  std::vector<std::string> names;
  for (int i = 0; i < message.field_count(); ++i) names.push_back(WithoutNanoseconds(message.field(i)->name()));
  return names;
}

// Appends each place at or below `message` that has a field with the short name `name`. `place` is that of `message`.
void AppendPlacesOfField(const std::string& name, const google::protobuf::Descriptor& message, const std::string& place,
                         std::vector<std::string>& places) {
  if (absl::c_linear_search(ShortFieldNames(message), name)) places.push_back(place.empty() ? "the top level" : place);
  for (int i = 0; i < message.field_count(); ++i) {
    const google::protobuf::FieldDescriptor& field = *message.field(i);
    if (field.message_type() == nullptr) continue;
    AppendPlacesOfField(name, *field.message_type(), absl::StrCat(place, place.empty() ? "" : ".", field.name()), places);
  }
}

// Explains why `message` has no field `name`. The short forms are expanded by then, so "_ns" may not be what was typed.
std::string ProblemOfFieldName(const std::string& name, const google::protobuf::Descriptor& message) {
  const std::string short_name = WithoutNanoseconds(name);
  const std::vector<std::string> known = ShortFieldNames(message);
  if (absl::c_linear_search(known, short_name)) {
    if (name != short_name) return absl::StrCat("\"", short_name, "\" is no duration here; see its type in plan.proto");
    return absl::StrCat("\"", name, "\" lacks its duration; write it on one line, as in \"", name, ": 5s\"");
  }
  const std::string nearest = NearestName(short_name, known);
  std::vector<std::string> places;
  AppendPlacesOfField(short_name, *v1::Plan::descriptor(), "", places);
  if (places.empty()) return absl::StrCat("unknown field \"", name, "\"; the nearest is \"", nearest, "\"");
  return absl::StrCat("\"", short_name, "\" is a field of ", absl::StrJoin(places, " or "), "; the nearest here is \"", nearest,
                      "\"");
}

// Returns the values that a plan may use. NONE only stands for a missing kind.
std::vector<std::string> UsableEnumNames(const google::protobuf::EnumDescriptor& type) {
  std::vector<std::string> names;
  for (int i = 0; i < type.value_count(); ++i) names.emplace_back(type.value(i)->name());
  std::erase(names, "NONE");
  return names;
}

}  // namespace

std::string NameCheck::Take(const google::protobuf::io::Tokenizer::Token& token) {
  if (token.type == google::protobuf::io::Tokenizer::TYPE_SYMBOL) {
    TakeSymbol(token.text[0]);
    return "";
  }
  if (awaits_value_ || in_list_) return TakeValue(token);
  // A string may continue the one before it.
  return token.type == google::protobuf::io::Tokenizer::TYPE_IDENTIFIER ? TakeName(token.text) : "";
}

void NameCheck::TakeSymbol(char symbol) {
  const bool opens = (symbol == '{' || symbol == '<') && field_ != nullptr && field_->message_type() != nullptr;
  const bool closes = (symbol == '}' || symbol == '>') && !open_.empty();
  if (opens) {
    open_.push_back(field_);
    field_ = nullptr;
  } else if (closes) {
    field_ = open_.back();  // In a list, another message of this field may follow.
    open_.pop_back();
  } else if (symbol != '[' && symbol != ']') {
    return;
  }
  awaits_value_ = false;
  in_list_ = symbol == '[';
}

std::string NameCheck::TakeName(const std::string& name) {
  const google::protobuf::Descriptor& message = open_.empty() ? *v1::Plan::descriptor() : *open_.back()->message_type();
  field_ = message.FindFieldByName(name);
  awaits_value_ = field_ != nullptr;
  if (field_ != nullptr) return "";
  return absl::StrCat(Place(), open_.empty() ? "" : ": ", ProblemOfFieldName(name, message));
}

std::string NameCheck::TakeValue(const google::protobuf::io::Tokenizer::Token& token) {
  awaits_value_ = false;
  const google::protobuf::EnumDescriptor* const type = field_ == nullptr ? nullptr : field_->enum_type();
  if (type == nullptr) return "";
  const std::string place = absl::StrCat(Place(), open_.empty() ? "" : ".", field_->name());
  if (token.type == google::protobuf::io::Tokenizer::TYPE_STRING) {
    std::string value;
    google::protobuf::io::Tokenizer::ParseString(token.text, &value);
    return absl::StrCat(place, ": the value is in quotes; write ", NearestName(value, UsableEnumNames(*type)), " without them");
  }
  if (token.type != google::protobuf::io::Tokenizer::TYPE_IDENTIFIER || type->FindValueByName(token.text) != nullptr) return "";
  return absl::StrCat(place, ": unknown value ", token.text, "; the nearest is ",
                      NearestName(token.text, UsableEnumNames(*type)));
}

std::string NameCheck::Place() const {
  const auto append_name = [](std::string* out, const auto* field) { absl::StrAppend(out, field->name()); };
  return absl::StrJoin(open_, ".", append_name);
}

}  // namespace bramah::sim
