// Condition: a comparison on the state of simulated processes, which a plan can expect to hold at some moment. Examples:
//
//   r2.commit + 13 <= r1.commit      master.followers[r3].mode == snapshot      c1.locks.count == 0
//
// Each side is a field of state.proto, a number, a duration such as 250ms, or a word. A number may be added to a numeric side, or
// subtracted from it. `[KEY]` selects the first item of a list whose first field is KEY, and `.count` is the length of a list.
#ifndef BRAMAH_SIM_PLAN_CONDITION_H_
#define BRAMAH_SIM_PLAN_CONDITION_H_

#include <google/protobuf/message.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace bramah::sim {

class Condition {
 public:
  // Returns the v1::State::Replica or v1::State::Client that a name stands for, or null if there is none now.
  using FindProcess = std::function<const google::protobuf::Message*(const std::string& name)>;

  // Returns InvalidArgument for bad syntax, for sides that cannot be compared, and for an unknown field or word. The message
  // suggests a remedy, such as the nearest known name.
  static absl::StatusOr<Condition> Parse(std::string_view text);

  // Returns the processes that the condition names, such as "r2", "c1", "master" or "follower". The caller has to check that its
  // plan has them.
  std::vector<std::string> processes() const;

  // Returns an empty text if the condition holds, and otherwise a reason such as "r2.commit is 7 and r1.commit is 7". A condition
  // never holds if it reads a missing process or item, or any field but the name and status of a process that is down.
  std::string WhyFalse(const FindProcess& find) const;

 private:
  enum class Relation : uint8_t { kEqual, kNotEqual, kLess, kLessOrEqual, kGreater, kGreaterOrEqual };

  // One step on the way from a process to a field.
  struct Selector {
    const google::protobuf::FieldDescriptor* field = nullptr;
    std::string key = {};  // The key of the selected item. Empty if the field is no list, or if its items are counted.
  };

  // One side of the comparison: a field of a process, or a literal.
  struct Side {
    bool is_literal() const { return process.empty(); }

    std::string text;            // The side as it was written, without quotes and without what is added or subtracted.
    std::string process;         // The process whose field it is. Empty for a literal.
    std::vector<Selector> path;  // The way to the field. Empty for a literal.
    bool is_number = false;      // True for durations too. A side that is no number is a word.
    bool is_duration = false;
    int64_t offset = 0;  // The amount that is added to the field. For a literal number, its whole value.
  };

  // What a side stands for in a given state.
  struct Value {
    int64_t number = 0;  // The value of a numeric field, without the side's offset. Otherwise 0.
    std::string text = {};
  };

  // Returns the relation for a sign such as "<=", or nothing if there is no such sign.
  static std::optional<Relation> RelationOfSign(std::string_view sign);
  // Parses a side, such as "r2.commit + 13".
  static absl::Status ParseSide(std::string_view text, Side& side);
  // Parses `side.text` as a number, a field or a word.
  static absl::Status ParseOperand(Side& side);
  // Parses what follows the name of the process, such as "log[7].term".
  static absl::Status ParsePath(std::string_view text, Side& side);
  // Returns an error if the two sides cannot be compared by the relation.
  absl::Status CheckComparable() const;
  // If `other` is a word, returns an error unless `field` can hold it, and gives it the spelling that the field uses. The words
  // "master" and "follower" become the name of that replica, unless the field has a fixed set of words.
  absl::Status ResolveWord(const Side& field, Side& other) const;
  // The error says why the side has no value now, such as "r3 is down".
  static absl::StatusOr<Value> Evaluate(const Side& side, const FindProcess& find);
  bool Holds(const Value& left, const Value& right) const;

  Side left_;
  Relation relation_ = Relation::kEqual;
  Side right_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_CONDITION_H_
