// What the users of a service wrote and read of things that are written and read as a whole, each like one register. Could one copy of
// it in one place have answered like that [Herlihy and Wing]?
//
// Nobody writes the same twice, so it is known who wrote what was read. What was written and read of one value spans a zone between
// the first answer and the last question. If all answers are right, values follow each other as their zones begin [Gibbons and Korach
// 1997]. In that order they are the generations of a name, for linearizability.h to judge.
#ifndef BRAMAH_SIM_HISTORY_REGISTER_HISTORY_H_
#define BRAMAH_SIM_HISTORY_REGISTER_HISTORY_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_map.h"
#include "sim/history/linearizability.h"

namespace bramah::sim {

class RegisterHistory {
 public:
  // Client "c<client>" begins a call on `thing`, which contains "" at first. Returns the number of the call, from 1.
  uint64_t Asked(uint32_t client, std::string_view thing);
  // The call writes `value`. Say so once, and before anybody can read the value.
  void Writes(uint64_t question, std::string_view value);
  // The call has returned. `read` is the value that it returned, unless it is a write.
  void Answered(uint64_t question, std::optional<std::string_view> read = std::nullopt);

  // Returns how many calls have begun.
  uint64_t size() const { return questions_.size(); }
  HistoryVerdict Judge() const;

 private:
  struct Question {
    uint32_t client = 0;
    std::string thing;
    std::optional<std::string> value = std::nullopt;  // to be written, or read
    bool writes = false;
    uint64_t asked = 0;  // every question and every answer has its own number
    uint64_t answered = Operation::kForever;
  };
  using ByThing = absl::btree_map<std::string, std::vector<uint64_t>>;

  HistoryVerdict JudgeThing(const std::string& thing, const std::vector<uint64_t>& questions) const;

  std::vector<Question> questions_;
  ByThing by_thing_;
  uint64_t events_ = 2;  // 1 and 2 are those of who made everything
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_HISTORY_REGISTER_HISTORY_H_
