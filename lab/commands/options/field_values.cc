#include "lab/commands/options/field_values.h"

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/edit_distance.h"
#include "core/wire/utf8.h"
#include "lab/commands/options/field_names.h"
#include "net_real/base/words.h"
#include "sim/plan/plan.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

using LeafField = google::protobuf::FieldDescriptor;

// The greatest value of a field in parts per million, and of one with 64 bits that is not a duration.
constexpr int64_t kPpmFieldMax = 1'000'000;
constexpr int64_t kWideFieldMax = int64_t{1} << 48;
// The most choices that a message or a list spells out. Only the kinds of faults, operations and programs have more.
constexpr size_t kChoicesShownMax = 8;

bool HoldsText(const sim::PlanField& field) { return field.leaf()->cpp_type() == LeafField::CPPTYPE_STRING; }
bool HoldsBool(const sim::PlanField& field) { return field.leaf()->cpp_type() == LeafField::CPPTYPE_BOOL; }
// A fault's amount is a duration for some kinds, and a number for the others.
bool HoldsAmount(const sim::PlanField& field) { return field.leaf()->name() == "amount"; }

// Returns the words for the values of a bool or an enum, in the order of their declaration. Other fields have none.
std::vector<std::string> ChoicesOfField(const sim::PlanField& field) {
  if (HoldsBool(field)) return {"false", "true"};
  const google::protobuf::EnumDescriptor* const type = field.leaf()->enum_type();
  if (type == nullptr) return {};
  std::vector<std::string> choices;
  choices.reserve(static_cast<size_t>(type->value_count()));
  for (int i = 0; i < type->value_count(); ++i) choices.push_back(absl::AsciiStrToLower(type->value(i)->name()));
  return choices;
}

// These two return the range of a field that is a plain number.
int64_t MostOfField(const sim::PlanField& field) {
  if (field.name().ends_with("_ppm")) return kPpmFieldMax;
  if (field.leaf()->cpp_type() == LeafField::CPPTYPE_INT32) return INT32_MAX;
  if (field.leaf()->cpp_type() == LeafField::CPPTYPE_UINT32) return UINT32_MAX;
  return kWideFieldMax;
}
int64_t LeastOfField(const sim::PlanField& field) {
  return field.leaf()->cpp_type() == LeafField::CPPTYPE_INT32 ? -MostOfField(field) : 0;
}

std::optional<sim::Override> DurationOverride(const sim::PlanField& field, const std::string& word) {
  if (!ProblemOfDuration(word, sim::kTimeMax, /*may_be_zero=*/true).empty()) return std::nullopt;
  const Duration duration = ParseDuration(word).value_or(0);
  return sim::Override{field, duration, FormatDuration(duration)};
}

std::optional<sim::Override> BoolOverride(const sim::PlanField& field, const std::string& word) {
  const std::optional<bool> value = ParseBoolean(word);
  if (!value.has_value()) return std::nullopt;
  return sim::Override{field, *value != field.inverted ? 1 : 0, *value ? "true" : "false"};
}

std::optional<sim::Override> EnumOverride(const sim::PlanField& field, const std::string& word) {
  // The option --durability has a spelling of its own.
  const std::string choice = word == "everysec" ? "every_second" : ProtoSpelling(word);
  const auto* const value = field.leaf()->enum_type()->FindValueByName(absl::AsciiStrToUpper(choice));
  if (value == nullptr) return std::nullopt;
  return sim::Override{field, value->number(), choice};
}

std::optional<sim::Override> NumberOverride(const sim::PlanField& field, const std::string& word) {
  if (!ProblemOfInteger(word, /*may_be_negative=*/true).empty()) return std::nullopt;
  const int64_t number = ParseInteger(word).value_or(0);
  if (number < LeastOfField(field) || number > MostOfField(field)) return std::nullopt;
  return sim::Override{field, number, std::to_string(number)};
}

// Returns nothing if the field cannot have the value `word`. REQUIRES: the field holds no text.
std::optional<sim::Override> OverrideOfWord(const sim::PlanField& field, const std::string& word) {
  if (field.is_duration() || (HoldsAmount(field) && !ParseInteger(word).has_value())) return DurationOverride(field, word);
  if (HoldsBool(field)) return BoolOverride(field, word);
  return field.leaf()->enum_type() != nullptr ? EnumOverride(field, word) : NumberOverride(field, word);
}

// Says which values `field` takes instead of `word`, for an error message.
std::string RangeOfField(const sim::PlanField& field, const std::string& word) {
  std::string durations = "a duration with its unit, from 0s to " + FormatDuration(sim::kTimeMax);
  if (field.is_duration()) return durations;
  if (field.name().ends_with("_quorum")) return "a whole number from 1 to the number of voters";
  const std::vector<std::string> choices = ChoicesOfField(field);
  if (choices.size() > kChoicesShownMax) return "a kind, and the nearest is '" + NearestName(word, choices) + "'";
  if (!choices.empty()) return "one of " + absl::StrJoin(choices, ", ");
  const std::string numbers = absl::StrCat("a whole number from ", LeastOfField(field), " to ", MostOfField(field));
  return HoldsAmount(field) ? numbers + ", or " + durations : numbers;
}

}  // namespace

absl::StatusOr<sim::Override> ParseFieldValue(const sim::PlanField& field, std::string_view typed) {
  if (HoldsText(field)) {
    if (!IsUtf8(typed)) return absl::InvalidArgumentError(field.name() + " takes only text in UTF-8");
    return sim::Override{field, 0, std::string(net_real::Trimmed(typed))};
  }
  const std::string word = Keyword(typed);
  const std::optional<sim::Override> change = OverrideOfWord(field, word);
  if (change.has_value()) return *change;
  const char* hint = "";
  if (word.contains(',')) hint = "; to compare values, use 'sim compare --vary NAME=A,B'";
  if (word.contains('=')) hint = "; give each knob a --set of its own";
  const std::string shown(net_real::Trimmed(typed));
  return absl::InvalidArgumentError(
      absl::StrCat(field.name(), " cannot be '", shown, "'; it takes ", RangeOfField(field, word), hint));
}

std::string TextOfUnsetField(const sim::PlanField& field) {
  if (HoldsText(field)) return "";
  if (field.is_duration()) return FormatDuration(0);
  if (field.inverted) return "true";
  const std::vector<std::string> choices = ChoicesOfField(field);
  return choices.empty() ? "0" : choices.front();
}

std::string UnitOfField(const sim::PlanField& field) {
  if (HoldsText(field)) return "text";
  if (field.is_duration()) return "duration";
  if (HoldsAmount(field)) return "duration or number";
  const std::vector<std::string> choices = ChoicesOfField(field);
  if (choices.size() > kChoicesShownMax) return "kind";
  if (!choices.empty()) return absl::StrJoin(choices, "|");
  const std::string name = field.name();
  if (name.ends_with("_ppm")) return "ppm";
  if (name.ends_with("_per_second")) return "bytes/s";
  return name.contains("bytes") ? "bytes" : "number";
}

}  // namespace bramah::lab
