#include "sim/plan/condition.h"

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/edit_distance.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "sim/plan/plan.h"
#include "sim/plan/state.pb.h"

namespace bramah::sim {
namespace {

using StateField = google::protobuf::FieldDescriptor;

// The limit of each number in a condition. With it, no sum overflows.
constexpr int64_t kOperandMax = int64_t{1} << 61;

constexpr std::string_view kRelationCharacters = "<>=!";
constexpr std::string_view kDecimalDigits = "0123456789";

template <class... Words>
absl::Status BadCondition(const Words&... words) {
  return absl::InvalidArgumentError(absl::StrCat(words...));
}

bool IsQuoteCharacter(char character) { return character == '\'' || character == '"'; }

// Returns the position of the first character from `from` on that is one of `signs`, and is outside of brackets and quotes.
// Returns npos if there is none.
size_t FindSign(std::string_view text, std::string_view signs, size_t from = 0) {
  for (size_t at = from; at < text.size(); ++at) {
    const char character = text[at];
    if (signs.contains(character)) return at;
    if (character != '[' && !IsQuoteCharacter(character)) continue;
    const char closing = character == '[' ? ']' : character;
    at = text.find(closing, at + 1);
    if (at == std::string_view::npos) break;
  }
  return std::string_view::npos;
}

// Parses a number such as "7", or a duration such as "250ms", which it returns in nanoseconds. Returns nothing for any other
// text, and for a value above kOperandMax.
std::optional<int64_t> NumberWithUnit(std::string_view text) {
  struct Unit {
    std::string_view suffix;
    int64_t factor;
  };
  constexpr Unit kUnits[] = {{"", 1}, {"ns", 1}, {"us", kMicrosecond}, {"ms", kMillisecond}, {"s", kSecond}};
  const size_t digits = std::min(text.find_first_not_of(kDecimalDigits), text.size());
  int64_t number = 0;
  if (!absl::SimpleAtoi(std::string(text.substr(0, digits)), &number)) return std::nullopt;
  for (const Unit& unit : kUnits) {
    if (text.substr(digits) == unit.suffix && number <= kOperandMax / unit.factor) return number * unit.factor;
  }
  return std::nullopt;
}

// Returns the value of a field that is neither a list nor a message. An enumerator is given in lower case.
std::string ScalarText(const google::protobuf::Message& message, const StateField* field) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  if (field->cpp_type() == StateField::CPPTYPE_ENUM) return absl::AsciiStrToLower(reflection.GetEnum(message, field)->name());
  if (field->cpp_type() == StateField::CPPTYPE_BOOL) return reflection.GetBool(message, field) ? "true" : "false";
  if (field->cpp_type() == StateField::CPPTYPE_INT64) return std::to_string(reflection.GetInt64(message, field));
  if (field->cpp_type() == StateField::CPPTYPE_UINT64) return std::to_string(reflection.GetUInt64(message, field));
  return reflection.GetString(message, field);
}

// Returns the first item of the list whose first field is `key`, or null if there is none.
const google::protobuf::Message* ItemWithKey(const google::protobuf::Message& owner, const StateField* list,
                                             const std::string& key) {
  for (int i = 0; i < owner.GetReflection()->FieldSize(owner, list); ++i) {
    const google::protobuf::Message& item = owner.GetReflection()->GetRepeatedMessage(owner, list, i);
    if (ScalarText(item, item.GetDescriptor()->field(0)) == key) return &item;
  }
  return nullptr;
}

// Returns the words that a field can hold, or an empty list if it can hold any text.
std::vector<std::string> WordsOfField(const StateField& field) {
  if (field.cpp_type() == StateField::CPPTYPE_BOOL) return {"false", "true"};
  std::vector<std::string> words;
  if (const google::protobuf::EnumDescriptor* const type = field.enum_type()) {
    for (int i = 0; i < type->value_count(); ++i) words.push_back(absl::AsciiStrToLower(type->value(i)->name()));
    return words;
  }
  if (field.name() == "mode") return {"free", "shared", "exclusive"};
  if (field.name() == "seat") return {"voter", "learner", "joining", "leaving"};
  if (field.name() != "kind") return {};
  words = {"CONFIGURATION", "EVICTED"};
  const google::protobuf::EnumDescriptor& commands = *v1::CommandKind_descriptor();
  for (int i = 0; i < commands.value_count(); ++i) words.emplace_back(commands.value(i)->name());
  return words;
}

bool HoldsReplicaName(const StateField& field) {
  return field.name() == "leader" || field.name() == "vote" || field.name() == "master";
}

absl::Status UnknownStateField(const google::protobuf::Descriptor& type, const std::string& name) {
  std::vector<std::string> names;
  names.reserve(static_cast<size_t>(type.field_count()));
  for (int i = 0; i < type.field_count(); ++i) names.emplace_back(type.field(i)->name());
  return BadCondition("unknown field \"", name, "\"; the nearest is \"", NearestName(name, names), "\"");
}

absl::Status UnknownStateWord(const std::string& field, const std::string& word, const std::vector<std::string>& known) {
  constexpr size_t kListedMax = 6;
  const std::string remedy = known.size() <= kListedMax ? "it is one of " + absl::StrJoin(known, ", ")
                                                        : "the nearest is \"" + NearestName(word, known) + "\"";
  return BadCondition(field, " is never \"", word, "\"; ", remedy);
}

bool IsIntegerField(const StateField& field) {
  return field.cpp_type() == StateField::CPPTYPE_INT64 || field.cpp_type() == StateField::CPPTYPE_UINT64;
}

// Returns whether the process is down, and `field` is among those that are then unset: the fields after its status.
bool IsUnsetWhileDown(const google::protobuf::Message& process, const StateField& field) {
  const StateField* const status = process.GetDescriptor()->FindFieldByName("status");
  return field.index() > status->index() && ScalarText(process, status) == "down";
}

}  // namespace

absl::StatusOr<Condition> Condition::Parse(std::string_view text) {
  const size_t sign_begin = std::min(FindSign(text, kRelationCharacters), text.size());
  const size_t sign_end = std::min(text.find_first_not_of(kRelationCharacters, sign_begin), text.size());
  const std::optional<Relation> relation = RelationOfSign(text.substr(sign_begin, sign_end - sign_begin));
  const bool has_second_sign = FindSign(text, kRelationCharacters, sign_end) != std::string_view::npos;
  if (!relation.has_value() || has_second_sign) {
    return BadCondition("needs exactly one of == != < <= > >=, as in \"r2.commit < r1.commit\"");
  }

  Condition condition;
  condition.relation_ = *relation;
  Side& left = condition.left_;
  Side& right = condition.right_;
  if (absl::Status status = ParseSide(text.substr(0, sign_begin), left); !status.ok()) return status;
  if (absl::Status status = ParseSide(text.substr(sign_end), right); !status.ok()) return status;
  if (absl::Status status = condition.CheckComparable(); !status.ok()) return status;
  const Side& field = left.is_literal() ? right : left;
  Side& other = left.is_literal() ? left : right;
  if (absl::Status status = condition.ResolveWord(field, other); !status.ok()) return status;
  return condition;
}

std::optional<Condition::Relation> Condition::RelationOfSign(std::string_view sign) {
  if (sign == "==") return Relation::kEqual;
  if (sign == "!=") return Relation::kNotEqual;
  if (sign == "<") return Relation::kLess;
  if (sign == "<=") return Relation::kLessOrEqual;
  if (sign == ">") return Relation::kGreater;
  if (sign == ">=") return Relation::kGreaterOrEqual;
  return std::nullopt;
}

absl::Status Condition::ParseSide(std::string_view text, Side& side) {
  const size_t sign = FindSign(text, "+-");
  side.text = text.substr(0, sign);
  absl::StripAsciiWhitespace(&side.text);
  if (absl::Status status = ParseOperand(side); !status.ok()) return status;
  if (sign == std::string_view::npos) return absl::OkStatus();

  std::string offset_text(text.substr(sign + 1));
  absl::StripAsciiWhitespace(&offset_text);
  const std::optional<int64_t> offset = NumberWithUnit(offset_text);
  if (!offset.has_value() || !side.is_number) return BadCondition("+ and - need a numeric field before them and a number after");
  side.offset += text[sign] == '-' ? -*offset : *offset;
  return absl::OkStatus();
}

absl::Status Condition::ParseOperand(Side& side) {
  if (side.text.empty()) return BadCondition("a side is empty; write '' for an empty word");
  if (const std::optional<int64_t> number = NumberWithUnit(side.text)) {
    side.is_number = true;
    side.is_duration = side.text.ends_with('s');  // Every unit does.
    side.offset = *number;
    return absl::OkStatus();
  }
  const size_t dot = side.text.find('.');
  const bool is_field = absl::ascii_isalpha(side.text.front()) && dot != std::string::npos;
  if (is_field) {
    side.process = side.text.substr(0, dot);
    return ParsePath(std::string_view(side.text).substr(dot + 1), side);
  }
  const bool is_quoted = side.text.size() > 1 && IsQuoteCharacter(side.text.front()) && side.text.back() == side.text.front();
  if (is_quoted) {
    side.text = side.text.substr(1, side.text.size() - 2);
  } else if (side.text.find_first_of(" \t") != std::string::npos) {
    return BadCondition("\"", side.text, "\" is not one word; put it in single quotes");
  }
  return absl::OkStatus();
}

absl::Status Condition::ParsePath(std::string_view text, Side& side) {
  const bool of_client = side.process.starts_with('c');
  const google::protobuf::Descriptor* type = of_client ? v1::State::Client::descriptor() : v1::State::Replica::descriptor();
  // Each iteration takes the name of a field from `text`. Only "[KEY]." after the name of a list leads to another iteration.
  for (;;) {
    const std::string name(text.substr(0, text.find_first_of(".[")));
    text.remove_prefix(name.size());
    const std::string full_name = name.ends_with("_in") ? name + "_ns" : name;  // A condition may leave out the "_ns".
    const StateField* const field = type->FindFieldByName(full_name);
    if (field == nullptr) return UnknownStateField(*type, name);
    side.path.push_back({.field = field});
    side.is_duration = full_name.ends_with("_ns");
    side.is_number = field->is_repeated() || IsIntegerField(*field);  // A path that ends at a list counts its items.
    if (!field->is_repeated()) return text.empty() ? absl::OkStatus() : BadCondition(name, " has no parts");
    if (text == ".count") return absl::OkStatus();

    const size_t key_end = text.find("].");
    const bool has_key = text.starts_with('[') && key_end != std::string_view::npos && key_end > 1;
    if (!has_key) return BadCondition(name, " is a list; write ", name, ".count or ", name, "[KEY].FIELD");
    const std::string_view key = text.substr(1, key_end - 1);
    type = field->message_type();
    const bool needs_number = type->field(0)->cpp_type() == StateField::CPPTYPE_UINT64;
    if (needs_number && key.find_first_not_of(kDecimalDigits) != std::string_view::npos) {
      return BadCondition("the key of ", name, " has to be a number");
    }
    side.path.back().key = key;
    text.remove_prefix(key_end + 2);
  }
}

absl::Status Condition::CheckComparable() const {
  if (left_.is_literal() && right_.is_literal()) return BadCondition("names no field of a process, such as r1.term");
  if (left_.is_number != right_.is_number) {
    const Side& word = left_.is_number ? right_ : left_;
    return BadCondition("compares a number with \"", word.text, "\"");
  }
  const bool tests_equality = relation_ == Relation::kEqual || relation_ == Relation::kNotEqual;
  if (!left_.is_number && !tests_equality) return BadCondition("words can only be compared with == and !=");
  const bool compares_with_zero = left_.text == "0" || right_.text == "0";
  if (left_.is_duration != right_.is_duration && !compares_with_zero) {
    return BadCondition("compares a duration with a number that has no unit");
  }
  return absl::OkStatus();
}

// A word that the field never holds is refused, because a condition with != would then hold in every run.
absl::Status Condition::ResolveWord(const Side& field, Side& other) const {
  if (!other.is_literal() || other.is_number) return absl::OkStatus();
  const StateField& compared = *field.path.back().field;
  const std::vector<std::string> words = WordsOfField(compared);
  if (words.empty()) {
    const bool lists_clients = compared.name() == "holders" || compared.name() == "waiters";
    if (lists_clients && relation_ == Relation::kNotEqual && !other.text.empty()) {
      return BadCondition(compared.name(), " is one text with all names, such as 'c1 c2'; compare it with ==");
    }
    if (other.text == kMaster || other.text == kFollower) return ParseSide(other.text + ".name", other);
    return absl::OkStatus();
  }
  const auto is_meant = [&other](const std::string& word) { return absl::EqualsIgnoreCase(word, other.text); };
  const auto meant = std::find_if(words.begin(), words.end(), is_meant);
  if (meant == words.end()) return UnknownStateWord(field.text, other.text, words);
  other.text = *meant;
  return absl::OkStatus();
}

std::vector<std::string> Condition::processes() const {
  std::vector<std::string> names;
  const auto add_name_in = [&names](const Side& side, const Side& opposite) {
    // A literal names a process too if it is compared with the name of a replica, as in "r2.leader == r1".
    const bool is_replica_name = side.is_literal() && HoldsReplicaName(*opposite.path.back().field);
    const std::string& name = is_replica_name ? side.text : side.process;
    if (!name.empty()) names.push_back(name);
  };
  add_name_in(left_, right_);
  add_name_in(right_, left_);
  return names;
}

absl::StatusOr<Condition::Value> Condition::Evaluate(const Side& side, const FindProcess& find) {
  if (side.is_literal()) return Value{.number = 0, .text = side.text};
  const google::protobuf::Message* message = find(side.process);
  if (message == nullptr) return BadCondition("there is no ", side.process);
  if (IsUnsetWhileDown(*message, *side.path.front().field)) return BadCondition(side.process, " is down");
  // Every selector but the last one selects an item of a list.
  for (size_t i = 0; i + 1 < side.path.size(); ++i) {
    const Selector& list = side.path[i];
    message = ItemWithKey(*message, list.field, list.key);
    if (message == nullptr) return BadCondition(side.process, " has no ", list.field->name(), "[", list.key, "]");
  }
  const StateField* const field = side.path.back().field;
  Value value;
  if (field->is_repeated()) {
    value.text = std::to_string(message->GetReflection()->FieldSize(*message, field));
  } else {
    value.text = ScalarText(*message, field);
  }
  if (side.is_number) {
    const bool fits = absl::SimpleAtoi(value.text, &value.number);
    if (!fits || value.number > kOperandMax) value.number = kOperandMax;
  }
  return value;
}

bool Condition::Holds(const Value& left, const Value& right) const {
  if (!left_.is_number) return relation_ == Relation::kEqual ? left.text == right.text : left.text != right.text;
  const int64_t left_sum = left.number + left_.offset;
  const int64_t right_sum = right.number + right_.offset;
  switch (relation_) {
    case Relation::kEqual: return left_sum == right_sum;
    case Relation::kNotEqual: return left_sum != right_sum;
    case Relation::kLess: return left_sum < right_sum;
    case Relation::kLessOrEqual: return left_sum <= right_sum;
    case Relation::kGreater: return left_sum > right_sum;
    case Relation::kGreaterOrEqual: return left_sum >= right_sum;
  }
  return false;
}

std::string Condition::WhyFalse(const FindProcess& find) const {
  const absl::StatusOr<Value> left = Evaluate(left_, find);
  const absl::StatusOr<Value> right = Evaluate(right_, find);
  if (!left.ok()) return std::string(left.status().message());
  if (!right.ok()) return std::string(right.status().message());
  if (Holds(*left, *right)) return "";
  std::vector<std::string> facts;
  const auto add_fact = [&facts](const Side& side, const Value& value) {
    if (!side.is_literal()) facts.push_back(side.text + " is " + (value.text.empty() ? "empty" : value.text));
  };
  add_fact(left_, *left);
  add_fact(right_, *right);
  return absl::StrJoin(facts, " and ");
}

}  // namespace bramah::sim
