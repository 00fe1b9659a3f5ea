#include "bramah/internal/simulation/knobs.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "bramah/internal/command_line/text.h"
#include "core/base/edit_distance.h"
#include "sim/plan/plan.h"

namespace bramah::cli {
namespace {

using KnobField = google::protobuf::FieldDescriptor;

// The greatest value of a knob in parts per million, and of one with 64 bits that is not a duration.
constexpr uint64_t kPpmKnobMax = 1'000'000;
constexpr uint64_t kWideKnobMax = uint64_t{1} << 48;

// The source of plan.proto. The descriptors that protoc compiles in lack its comments.
constexpr std::string_view kPlanProtoText =
#include "sim/plan/plan_proto.inc"
    ;

// Returns a name or a choice that the user has typed in the spelling of plan.proto: in lower case, and with "_" for "-".
std::string SpellingOfKnob(std::string_view text) { return absl::StrReplaceAll(Keyword(text), {{"-", "_"}}); }

// A knob has its short name and that of its field, and each of them may follow its group and a dot.
bool KnobHasName(const sim::Knob& knob, const std::string& name) {
  for (const std::string& known : {knob.name(), std::string(knob.field->name())}) {
    if (name == known || name == absl::StrCat(knob.group->name(), ".", known)) return true;
  }
  return false;
}

// Returns the knob with the name `typed`, or an error that suggests what the user may have meant.
absl::StatusOr<sim::Knob> FindKnob(std::string_view typed) {
  const std::string name = SpellingOfKnob(typed);
  std::vector<std::string> names;
  for (const sim::Knob& knob : sim::AllKnobs()) {
    if (KnobHasName(knob, name)) return knob;
    names.push_back(knob.name());
  }
  const std::string unknown = "unknown knob '" + name + "'; ";
  const bool has_own_option = name == "replicas" || name == "clients" || name == "duration";
  if (has_own_option) return absl::InvalidArgumentError(unknown + "use --" + name);
  const size_t dot = name.find('.');
  const std::string without_group = dot == std::string::npos ? name : name.substr(dot + 1);
  return absl::InvalidArgumentError(
      absl::StrCat(unknown, "the nearest is '", NearestName(without_group, names), "', and 'sim list knobs' shows all"));
}

// Returns the words for the values of a bool or an enum, in the order of their declaration. Other knobs have none.
std::vector<std::string> ChoicesOfKnob(const sim::Knob& knob) {
  if (knob.field->cpp_type() == KnobField::CPPTYPE_BOOL) return {"false", "true"};
  const google::protobuf::EnumDescriptor* const type = knob.field->enum_type();
  if (type == nullptr) return {};
  std::vector<std::string> choices;
  choices.reserve(static_cast<size_t>(type->value_count()));
  for (int i = 0; i < type->value_count(); ++i) choices.push_back(absl::AsciiStrToLower(type->value(i)->name()));
  return choices;
}

// Returns the greatest value of a knob that is a plain number.
uint64_t MostOfKnob(const sim::Knob& knob) {
  if (knob.name().ends_with("_ppm")) return kPpmKnobMax;
  if (knob.field->cpp_type() == KnobField::CPPTYPE_INT32) return INT32_MAX;
  if (knob.field->cpp_type() == KnobField::CPPTYPE_UINT32) return UINT32_MAX;
  return kWideKnobMax;
}

// Returns the value that `text` means for `knob`, as an Override stores it, or nothing if the knob cannot have it.
std::optional<uint64_t> ValueOfKnobText(const sim::Knob& knob, const std::string& text) {
  if (knob.is_duration()) {
    if (!ProblemOfDuration(text, sim::kTimeMax, /*may_be_zero=*/true).empty()) return std::nullopt;
    return ParseDuration(text).value_or(0);
  }
  if (knob.field->cpp_type() == KnobField::CPPTYPE_BOOL) return ParseBoolean(text);
  if (const google::protobuf::EnumDescriptor* const type = knob.field->enum_type()) {
    for (int i = 0; i < type->value_count(); ++i) {
      if (absl::AsciiStrToLower(type->value(i)->name()) == SpellingOfKnob(text)) return type->value(i)->number();
    }
    return std::nullopt;
  }
  if (!ProblemOfInteger(text, /*may_be_negative=*/false).empty()) return std::nullopt;
  const std::optional<uint64_t> number = ParseNumber(text);
  return number <= MostOfKnob(knob) ? number : std::nullopt;
}

// Says which values `knob` takes, for an error message.
std::string RangeOfKnob(const sim::Knob& knob) {
  if (knob.is_duration()) return "a duration with its unit, from 0s to " + FormatDuration(sim::kTimeMax);
  const std::vector<std::string> choices = ChoicesOfKnob(knob);
  if (!choices.empty()) return "one of " + absl::StrJoin(choices, ", ");
  return absl::StrCat("a whole number from 0 to ", MostOfKnob(knob));
}

absl::StatusOr<sim::Override> ParseKnobValue(const sim::Knob& knob, std::string_view typed) {
  const std::string text = Keyword(typed);
  const std::optional<uint64_t> value = ValueOfKnobText(knob, text);
  if (value.has_value()) return sim::Override{knob, *value};
  const bool looks_like_list = text.find_first_of(",=") != std::string::npos;
  const char* const hint = looks_like_list ? "; give each knob a --set of its own" : "";
  return absl::InvalidArgumentError(absl::StrCat(knob.name(), " cannot be '", text, "'; it takes ", RangeOfKnob(knob), hint));
}

// Returns the text of the value of `change`, which ValueOfKnobText reads.
std::string TextOfKnobValue(const sim::Override& change) {
  const sim::Knob& knob = change.knob;
  if (const google::protobuf::EnumDescriptor* const type = knob.field->enum_type()) {
    return absl::AsciiStrToLower(type->FindValueByNumber(static_cast<int>(change.value))->name());
  }
  if (knob.field->cpp_type() == KnobField::CPPTYPE_BOOL) return change.value != 0 ? "true" : "false";
  if (knob.is_duration()) return FormatDuration(static_cast<Duration>(change.value));
  return std::to_string(change.value);
}

// Returns the comments of plan.proto above the knob's field and at the end of its line, joined into one line.
std::string CommentOfKnob(const sim::Knob& knob) {
  const size_t message_start = kPlanProtoText.find(absl::StrCat("message ", knob.group->message_type()->name(), " {"));
  const std::string text(kPlanProtoText.substr(message_start));
  const std::string declaration = absl::StrCat(" ", knob.field->name(), " =");
  std::vector<std::string> comments;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const auto [code, comment] = std::pair<std::string, std::string>(absl::StrSplit(line, absl::MaxSplits("//", 1)));
    if (!comment.empty()) comments.emplace_back(absl::StripAsciiWhitespace(comment));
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

KnobComment MeaningAndDefault(const sim::Knob& knob) {
  const std::string text = CommentOfKnob(knob);
  auto [meaning, default_value] = std::pair<std::string, std::string>(absl::StrSplit(text, " Default: "));
  if (default_value.ends_with('.')) default_value.pop_back();
  return {meaning, default_value};
}

std::string UnitOfKnob(const sim::Knob& knob) {
  const std::string name = knob.name();
  if (knob.is_duration()) return "duration";
  if (const std::vector<std::string> choices = ChoicesOfKnob(knob); !choices.empty()) return absl::StrJoin(choices, "|");
  if (name.ends_with("_ppm")) return "ppm";
  if (name.ends_with("_per_second")) return "bytes/s";
  return name.find("bytes") == std::string::npos ? "number" : "bytes";
}

}  // namespace

absl::StatusOr<sim::Override> ParseOverride(std::string_view text) {
  const size_t equals = text.find('=');
  const absl::StatusOr<sim::Knob> knob = FindKnob(text.substr(0, equals));
  if (!knob.ok()) return knob.status();
  if (equals == std::string_view::npos) return absl::InvalidArgumentError(knob->name() + " has no value; write NAME=VALUE");
  return ParseKnobValue(*knob, text.substr(equals + 1));
}

absl::StatusOr<std::vector<sim::Override>> ParseVariation(std::string_view text) {
  const size_t equals = text.find('=');
  const absl::StatusOr<sim::Knob> knob = FindKnob(text.substr(0, equals));
  if (!knob.ok()) return knob.status();
  const std::string_view list = equals == std::string_view::npos ? std::string_view("") : text.substr(equals + 1);
  std::vector<sim::Override> values;
  for (const std::string& typed : SplitList(list, ',')) {
    const absl::StatusOr<sim::Override> value = ParseKnobValue(*knob, typed);
    if (!value.ok()) return value.status();
    values.push_back(*value);
  }
  if (values.size() < 2) return absl::InvalidArgumentError(knob->name() + " needs at least two values; write NAME=A,B");
  return values;
}

std::string OverrideText(const sim::Override& change) { return change.knob.name() + "=" + TextOfKnobValue(change); }

std::string SetFlags(const std::vector<sim::Override>& overrides) {
  std::string flags;
  for (const sim::Override& change : overrides) flags += " --set " + OverrideText(change);
  return flags;
}

void AddSetFlag(CLI::App& verb, std::vector<sim::Override>& overrides) {
  const auto take = [&overrides](const std::vector<std::string>& texts) {
    for (const std::string& text : texts) {
      const absl::StatusOr<sim::Override> change = ParseOverride(text);
      if (!change.ok()) throw CLI::ValidationError("--set", std::string(change.status().message()));
      // The last value of a knob wins.
      std::erase_if(overrides, [&change](const sim::Override& earlier) { return earlier.knob == change->knob; });
      overrides.push_back(*change);
    }
  };
  verb.add_option_function<std::vector<std::string>>("--set", take, "Change a knob of the plan; repeatable; see 'sim list knobs'")
      ->allow_extra_args(false)
      ->type_name("NAME=VALUE");
}

void WarnOfZeros(const Context& context, const std::vector<sim::Override>& overrides) {
  for (const sim::Override& change : overrides) {
    const std::string default_value = MeaningAndDefault(change.knob).default_value;
    const bool zero_means_default = !default_value.empty() && ChoicesOfKnob(change.knob).empty();
    if (change.value != 0 || !zero_means_default) continue;
    Warn(context, OverrideText(change) + " stands for the default (" + default_value + ")",
         "pass a small value if you mean that");
  }
}

std::vector<KnobInfo> DescribeKnobs() {
  std::vector<KnobInfo> infos;
  for (const sim::Knob& knob : sim::AllKnobs()) {
    const KnobComment comment = MeaningAndDefault(knob);
    const std::string default_value = comment.default_value.empty() ? TextOfKnobValue({knob, 0}) : comment.default_value;
    infos.push_back({knob.name(), std::string(knob.group->name()), UnitOfKnob(knob), default_value, comment.meaning});
  }
  return infos;
}

}  // namespace bramah::cli
