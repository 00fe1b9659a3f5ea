#include "lab/commands/knobs.h"

#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "lab/commands/options/field_names.h"
#include "lab/commands/options/field_values.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

// The source of plan.proto. The descriptors that protoc compiles in lack its comments.
constexpr std::string_view kPlanProtoText =
#include "sim/plan/plan_proto.inc"
    ;

std::string JoinedFieldNames(const std::vector<sim::PlanField>& fields) {
  return absl::StrJoin(fields, "+", [](std::string* text, const sim::PlanField& field) { *text += field.name(); });
}

// Parses the names, joined by "+", with which `assignment` begins.
absl::StatusOr<std::vector<sim::PlanField>> FieldsAssignedBy(std::string_view assignment) {
  if (assignment.empty()) return absl::InvalidArgumentError("it is empty; give it a name and values, or leave it out");
  const std::vector<std::string> names = absl::StrSplit(std::string(assignment.substr(0, assignment.find('='))), '+');
  std::vector<sim::PlanField> fields;
  for (const std::string& name : names) {
    const absl::StatusOr<sim::PlanField> field = FindPlanField(name);
    if (!field.ok()) return field.status();
    fields.push_back(*field);
  }
  return fields;
}

// Parses one value for all `fields`, or one for each, joined by "+". With a single field, a "+" belongs to the value.
absl::StatusOr<FieldSetting> SettingOfFields(const std::vector<sim::PlanField>& fields, const std::string& typed) {
  std::vector<std::string> values = {typed};
  if (fields.size() > 1) values = absl::StrSplit(typed, '+');
  FieldSetting setting = {JoinedFieldNames(fields), "", {}};
  if (values.size() != 1 && values.size() != fields.size()) {
    return absl::InvalidArgumentError(
        absl::StrCat(setting.name, " cannot be '", typed, "'; it takes one value, or ", fields.size(), " that are joined by +"));
  }
  for (size_t i = 0; i < fields.size(); ++i) {
    const absl::StatusOr<sim::Override> change = ParseFieldValue(fields[i], values[i % values.size()]);
    if (!change.ok()) return change.status();
    const std::vector<sim::Override> replaced = AddOverrides({*change}, setting.overrides);
    if (!replaced.empty()) {
      return absl::InvalidArgumentError(fields[i].name() + " replaces " + replaced[0].field.name() + "; name only one of them");
    }
    if (i < values.size()) absl::StrAppend(&setting.value, i == 0 ? "" : "+", change->text);
  }
  return setting;
}

// Returns the comments of plan.proto above the field and at the end of its line, joined into one line.
std::string CommentOfField(const sim::PlanField& field) {
  const size_t message_start = kPlanProtoText.find(absl::StrCat("message ", field.leaf()->containing_type()->name(), " {"));
  const std::string text(kPlanProtoText.substr(message_start));
  const std::string declaration = absl::StrCat(" ", field.leaf()->name(), " =");
  std::vector<std::string> comments;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const auto [code, comment] = std::pair<std::string, std::string>(absl::StrSplit(line, absl::MaxSplits("//", 1)));
    const bool is_heading = comment.starts_with(" ----");
    if (!comment.empty() && !is_heading) comments.emplace_back(absl::StripAsciiWhitespace(comment));
    if (absl::StrContains(code, declaration)) break;
    // If this line declares something else, the comments so far belong to that.
    if (!absl::StripAsciiWhitespace(code).empty()) comments.clear();
  }
  return absl::StrJoin(comments, " ");
}

// The two parts of a knob's comment, which has the form "MEANING Default: VALUE."
struct KnobComment {
  std::string meaning;
  std::string default_value;  // Empty if the comment names none.
};

KnobComment MeaningAndDefault(const sim::PlanField& field) {
  if (field.inverted) return {absl::StrCat("The opposite of ", field.leaf()->name(), "."), ""};
  const std::string text = CommentOfField(field);
  auto [meaning, default_value] = std::pair<std::string, std::string>(absl::StrSplit(text, " Default: "));
  if (default_value.ends_with('.')) default_value.pop_back();
  return {meaning, default_value};
}

}  // namespace

absl::StatusOr<FieldSetting> ParseSetting(std::string_view text) {
  const absl::StatusOr<std::vector<sim::PlanField>> fields = FieldsAssignedBy(text);
  if (!fields.ok()) return fields.status();
  const size_t equals = text.find('=');
  if (equals == text.npos) return absl::InvalidArgumentError(JoinedFieldNames(*fields) + " has no value; write NAME=VALUE");
  return SettingOfFields(*fields, std::string(text.substr(equals + 1)));
}

absl::StatusOr<std::vector<FieldSetting>> ParseVariation(std::string_view text) {
  const absl::StatusOr<std::vector<sim::PlanField>> fields = FieldsAssignedBy(text);
  if (!fields.ok()) return fields.status();
  const size_t equals = text.find('=');
  const std::string_view list = equals == text.npos ? std::string_view("") : text.substr(equals + 1);
  std::vector<FieldSetting> settings;
  const std::vector<std::string> values = absl::StrSplit(std::string(list), ',', absl::SkipEmpty());
  for (const std::string& typed : values) {
    const absl::StatusOr<FieldSetting> setting = SettingOfFields(*fields, typed);
    if (!setting.ok()) return setting.status();
    settings.push_back(*setting);
  }
  if (settings.size() >= 2) return settings;
  return absl::InvalidArgumentError(JoinedFieldNames(*fields) + " needs at least two values; write NAME=A,B");
}

std::string OverrideText(const sim::Override& change) { return change.field.name() + "=" + change.text; }

std::string SetFlags(const std::vector<sim::Override>& overrides) {
  std::string flags;
  for (const sim::Override& change : overrides) flags += " --set " + Quoted(OverrideText(change));
  return flags;
}

std::vector<sim::Override> AddOverrides(const std::vector<sim::Override>& added, std::vector<sim::Override>& overrides) {
  const auto stays = [&added](const sim::Override& earlier) {
    return absl::c_none_of(added, [&earlier](const sim::Override& later) { return sim::Replaces(later, earlier); });
  };
  const auto first_replaced = absl::c_stable_partition(overrides, stays);
  std::vector<sim::Override> replaced(first_replaced, overrides.end());
  overrides.erase(first_replaced, overrides.end());
  overrides.insert(overrides.end(), added.begin(), added.end());
  return replaced;
}

void AddSetFlag(CLI::App& verb, std::vector<sim::Override>& overrides, const std::function<void()>& then) {
  const auto take = [&overrides, then](const std::vector<std::string>& texts) {
    for (const std::string& text : texts) {
      const absl::StatusOr<FieldSetting> setting = ParseSetting(text);
      if (!setting.ok()) throw CLI::ValidationError("--set", std::string(setting.status().message()));
      AddOverrides(setting->overrides, overrides);
    }
    then();
  };
  verb.add_option_function<std::vector<std::string>>("--set", take,
                                                     "Change a field of the plan; repeatable; see 'sim list knobs'")
      ->allow_extra_args(false)
      ->type_name("NAME=VALUE");
}

void WarnOfRepeatedSet(const Context& context, const CLI::App& verb) {
  const CLI::Option* const option = verb.get_option_no_throw("--set");
  if (option == nullptr) return;
  std::vector<sim::Override> overrides;
  for (const std::string& text : option->results()) {
    const FieldSetting setting = ParseSetting(text).value_or(FieldSetting());
    for (const sim::Override& earlier : AddOverrides(setting.overrides, overrides)) {
      Warn(context, "--set " + setting.text() + " replaces --set " + OverrideText(earlier), "leave out one, or use --vary");
    }
  }
}

bool StandsForDefault(const sim::Override& change) {
  const bool is_zero = change.text == "0" || change.text == FormatDuration(0);
  return is_zero && !MeaningAndDefault(change.field).default_value.empty();
}

void WarnOfZeros(const Context& context, const std::vector<sim::Override>& overrides) {
  for (const sim::Override& change : overrides) {
    if (!StandsForDefault(change)) continue;
    Warn(context, OverrideText(change) + " stands for the default (" + MeaningAndDefault(change.field).default_value + ")",
         "pass a small value if you mean that");
  }
}

FieldInfo DescribeField(const sim::PlanField& field) {
  const KnobComment comment = MeaningAndDefault(field);
  const std::string default_value = comment.default_value.empty() ? TextOfUnsetField(field) : comment.default_value;
  return {field.name(), field.parts().front(), UnitOfField(field), default_value, comment.meaning};
}

}  // namespace bramah::lab
