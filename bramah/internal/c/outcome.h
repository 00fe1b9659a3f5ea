// Outcome: how a call of the C interface has ended, with its result as a table.
#ifndef BRAMAH_BRAMAH_INTERNAL_C_OUTCOME_H_
#define BRAMAH_BRAMAH_INTERNAL_C_OUTCOME_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "bramah/batch.h"
#include "bramah/c.h"
#include "bramah/client.h"

namespace bramah::c {

struct Value {
  Value(bramah_field name, uint64_t value) : field(name), number(value) {}
  Value(bramah_field name, absl::Duration value) : Value(name, static_cast<uint64_t>(absl::ToInt64Nanoseconds(value))) {}
  Value(bramah_field name, std::string value) : field(name), bytes(std::move(value)) {}

  bramah_field field;
  uint64_t number = 0;
  std::string bytes;
};
using Row = std::vector<Value>;

// It does not change once a call has it, so any thread may read it.
struct Outcome {
  using Object = std::variant<std::monostate, std::shared_ptr<bramah_session>, std::shared_ptr<bramah_lock>,
                              std::shared_ptr<bramah_member>, std::shared_ptr<bramah_watch>, std::shared_ptr<bramah_keeper>>;

  std::vector<Row> rows = {};
  Object object = {};
  int code = BRAMAH_OK;
  Explanation error = {};
  bool unknown = false;  // A failed change may have taken effect.
  uint64_t version = BRAMAH_LAST;
};

// These return the outcomes that bramah/c.h describes for each type of result.
Outcome OutcomeOf(const absl::Status& status);
Outcome OutcomeOf(const File& file);
Outcome OutcomeOf(const Stat& stat);
Outcome OutcomeOf(const std::vector<Entry>& entries);
Outcome OutcomeOf(const Leader& leader);
Outcome OutcomeOf(const SessionStatus& status);
Outcome OutcomeOf(const std::vector<LockInfo>& locks);
Outcome OutcomeOf(const Batch::Result& result);

template <class T>
Outcome OutcomeOf(const absl::StatusOr<T>& result) {
  return result.ok() ? OutcomeOf(*result) : OutcomeOf(result.status());
}

}  // namespace bramah::c

#endif  // BRAMAH_BRAMAH_INTERNAL_C_OUTCOME_H_
