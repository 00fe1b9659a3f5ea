#include "sim/trace/state_text.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/base/time_text.h"

namespace bramah::sim {
namespace {

// Returns the value of a field that is not repeated, or null for a type that state.proto does not use.
nlohmann::ordered_json StateFieldJson(const google::protobuf::Message& message, const google::protobuf::FieldDescriptor* field) {
  using Field = google::protobuf::FieldDescriptor;
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  switch (field->cpp_type()) {
    case Field::CPPTYPE_ENUM: return absl::AsciiStrToLower(reflection.GetEnum(message, field)->name());
    case Field::CPPTYPE_STRING: return reflection.GetString(message, field);
    case Field::CPPTYPE_BOOL: return reflection.GetBool(message, field);
    case Field::CPPTYPE_INT64: return reflection.GetInt64(message, field);
    case Field::CPPTYPE_UINT64: return reflection.GetUInt64(message, field);
    default: return nullptr;
  }
}

nlohmann::ordered_json ObjectJson(const google::protobuf::Message& message) {  // NOLINT(misc-no-recursion): it has three levels
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  nlohmann::ordered_json object = nlohmann::ordered_json::object();
  for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
    const google::protobuf::FieldDescriptor* const field = message.GetDescriptor()->field(i);
    nlohmann::ordered_json& value = object[std::string(field->name())];
    if (field->is_repeated()) {
      value = nlohmann::ordered_json::array();
      for (int k = 0; k < reflection.FieldSize(message, field); ++k) {
        value.push_back(ObjectJson(reflection.GetRepeatedMessage(message, field, k)));
      }
    } else {
      value = StateFieldJson(message, field);
    }
    // A process that is down has no further state.
    if (field->name() == "status" && value == "down") break;
  }
  return object;
}

bool IsStateDuration(const std::string& name) { return name.ends_with("_ns"); }

// Returns whether the line of an item shows this field. Lists get lines of their own.
bool IsShownInItemLine(const std::string& name, const nlohmann::ordered_json& value) {
  if (value.is_array() || value == false || value == "") return false;
  return !IsStateDuration(name) || value != 0;
}

std::string StateValueText(const std::string& name, const nlohmann::ordered_json& value) {
  if (IsStateDuration(name)) return value == kNever ? "never" : TimeText(value.get<Time>());
  return value.is_string() ? value.get<std::string>() : value.dump();
}

// Returns "match 7" for most fields, only the name for a flag, and only the value where that explains itself.
std::string StateFieldText(const std::string& name, const nlohmann::ordered_json& value) {
  if (name == "command" || name == "body" || name == "kind" || name == "seat" || name == "value") {
    return StateValueText(name, value);
  }
  const std::string label(absl::StripSuffix(name, "_ns"));
  return value == true ? label : absl::StrCat(label, " ", StateValueText(name, value));
}

// Returns a line such as "r2: mode replicate, match 7". The value of the first field that is shown is the key of the item.
std::string ItemLine(const nlohmann::ordered_json& object, const char* after_key = ": ") {
  std::vector<std::string> parts;
  for (const auto& [name, value] : object.items()) {
    if (!IsShownInItemLine(name, value)) continue;
    const bool is_key = parts.empty();
    parts.push_back(is_key ? StateValueText(name, value) : StateFieldText(name, value));
  }
  if (parts.empty()) return "";
  if (parts.size() == 1) return parts[0];
  return parts[0] + after_key + absl::StrJoin(parts.begin() + 1, parts.end(), ", ");
}

// Adds a line with `title`, and one for each of the last items of `list`. Adds nothing if `list` is empty.
void AddListLines(const std::string& title, const nlohmann::ordered_json& list, const std::string& indent,
                  std::vector<std::string>& lines) {
  constexpr size_t kShownMax = 20;
  if (list.empty()) return;
  // Items with only a key and a value share the line of the title: "members: r1 voter, r2 voter".
  if (list[0].size() == 2) {
    const auto append_item = [](std::string* out, const nlohmann::ordered_json& item) { out->append(ItemLine(item, " ")); };
    lines.push_back(absl::StrCat(indent, title, ": ", absl::StrJoin(list, ", ", append_item)));
    return;
  }
  const size_t hidden = list.size() - std::min(list.size(), kShownMax);
  const std::string note = hidden == 0 ? "" : absl::StrCat(" (", hidden, " earlier ones are in -o json)");
  lines.push_back(absl::StrCat(indent, title, note));
  for (size_t i = hidden; i < list.size(); ++i) lines.push_back(indent + "  " + ItemLine(list[i]));
}

}  // namespace

nlohmann::ordered_json StateJson(const v1::State& state) { return ObjectJson(state); }

std::vector<std::string> StateLines(const v1::State& state) {
  const nlohmann::ordered_json json = StateJson(state);
  std::vector<std::string> lines;
  for (const char* kind : {"replicas", "clients"}) {
    for (const nlohmann::ordered_json& process : json[kind]) {
      lines.push_back(ItemLine(process));
      for (const auto& [name, value] : process.items()) {
        if (value.is_array()) AddListLines(name, value, "  ", lines);
      }
    }
  }
  AddListLines("messages in flight", json["messages"], "", lines);
  if (json["messages"].empty()) lines.emplace_back("no messages in flight");
  return lines;
}

}  // namespace bramah::sim
