#include "lab/commands/options/field_names.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/base/edit_distance.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

// A name that the user has typed, taken apart.
struct TypedPath {
  std::vector<std::string> parts;  // The words between the dots, without the number of an item.
  std::optional<uint32_t> item;
  std::string list;  // The word before that number.
};

TypedPath SplitTypedPath(const std::string& name) {
  TypedPath path;
  const std::vector<std::string> words = absl::StrSplit(absl::StrReplaceAll(name, {{"[", "."}, {"]", ""}}), '.');
  for (const std::string& word : words) {
    uint32_t number = 0;
    const bool is_number = absl::SimpleAtoi(word, &number);
    if (is_number && !path.parts.empty() && !path.item.has_value()) {
      path.item = number;
      path.list = path.parts.back();
    } else {
      path.parts.push_back(word);
    }
  }
  return path;
}

bool PathEndsWith(const sim::PlanField& field, const std::vector<std::string>& typed) {
  std::vector<std::string> parts = field.parts();
  if (field.is_duration() && typed.back().ends_with("_ns")) parts.back() += "_ns";
  return typed.size() <= parts.size() && std::equal(typed.rbegin(), typed.rend(), parts.rbegin());
}

// Returns the fields that `typed` may mean. A canonical name means only its own field, although it may end other paths too.
std::vector<sim::PlanField> FieldsNamed(const std::vector<std::string>& typed) {
  std::vector<sim::PlanField> fields;
  for (const sim::PlanField& field : sim::AllPlanFields()) {
    if (!PathEndsWith(field, typed)) continue;
    const auto dots = static_cast<size_t>(absl::c_count(field.name(), '.'));
    if (dots + 1 == typed.size()) return {field};
    fields.push_back(field);
  }
  return fields;
}

// Returns the known name that is nearest to `typed`. It is a single word if `typed` is one.
std::string NearestFieldName(const std::vector<std::string>& typed) {
  const std::vector<sim::PlanField> fields = sim::AllPlanFields();
  std::vector<std::string> names;
  names.reserve(2 * fields.size());
  for (const sim::PlanField& field : fields) names.push_back(field.name());
  for (const sim::PlanField& field : fields) {
    names.push_back(typed.size() == 1 ? field.parts().back() : absl::StrJoin(field.parts(), "."));
  }
  return NearestName(absl::StrJoin(typed, "."), names);
}

absl::Status UnknownFieldError(const std::string& name, const std::vector<std::string>& typed) {
  if (name == "seed") return absl::InvalidArgumentError("the seed cannot be set; pass --seeds, or a seed with --plan");
  return absl::InvalidArgumentError(absl::StrCat("unknown knob or field '", name, "'; the nearest is '", NearestFieldName(typed),
                                                 "', and 'sim list' shows all"));
}

absl::Status AmbiguousFieldError(const std::string& name, const std::vector<sim::PlanField>& fields) {
  const auto append_name = [](std::string* text, const sim::PlanField& field) { *text += field.name(); };
  return absl::InvalidArgumentError("'" + name + "' is ambiguous; write one of " + absl::StrJoin(fields, ", ", append_name));
}

}  // namespace

std::string ProtoSpelling(std::string_view typed) { return absl::StrReplaceAll(Keyword(typed), {{"-", "_"}}); }

absl::StatusOr<sim::PlanField> FindPlanField(std::string_view typed) {
  const std::string name = Keyword(typed);
  if (name.empty()) return absl::InvalidArgumentError("a name is missing before '='; 'sim list knobs' shows the names");
  const TypedPath path = SplitTypedPath(ProtoSpelling(name));
  const std::vector<sim::PlanField> fields = FieldsNamed(path.parts);
  if (fields.empty()) return UnknownFieldError(name, path.parts);
  if (fields.size() > 1) return AmbiguousFieldError(name, fields);
  sim::PlanField field = fields.front();
  if (!path.item.has_value()) return field;
  if (field.list() == nullptr) return absl::InvalidArgumentError(field.name() + " is in no list; write it without a number");
  field.item = path.item;
  if (field.list()->name() == path.list) return field;
  return absl::InvalidArgumentError("the number in '" + name + "' follows no list; write " + field.name());
}

}  // namespace bramah::lab
