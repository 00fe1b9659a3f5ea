// Outcome: how a call of the C interface has ended. Every result of the C++ library becomes a table of named values, so that a C
// program reads all results with the same few functions.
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

// A field of a result, which is either a number or bytes. A duration is a number of nanoseconds.
struct Value {
  Value(bramah_field name, uint64_t value) : field(name), number(value) {}
  Value(bramah_field name, absl::Duration value) : Value(name, static_cast<uint64_t>(absl::ToInt64Nanoseconds(value))) {}
  Value(bramah_field name, std::string value) : field(name), bytes(std::move(value)) {}

  bramah_field field;
  uint64_t number = 0;  // The result of bramah_call_number. A negative number is stored in two's complement.
  std::string bytes;    // The result of bramah_call_bytes.
};
using Row = std::vector<Value>;

// An outcome does not change once a call has it, so any thread may read it.
struct Outcome {
  using Object = std::variant<std::monostate, std::shared_ptr<bramah_session>, std::shared_ptr<bramah_lock>,
                              std::shared_ptr<bramah_member>, std::shared_ptr<bramah_watch>, std::shared_ptr<bramah_keeper>>;

  std::vector<Row> rows = {};      // The result. Empty if the call has failed.
  Object object = {};              // The object that the call owns, if any.
  int code = BRAMAH_OK;            // A bramah_code.
  Explanation error = {};          // Why the call has failed.
  bool unknown = false;            // The call is a change that has failed, but may have taken effect.
  uint64_t version = BRAMAH_LAST;  // The number of a watch's value, from 1; BRAMAH_LAST for its last one and for other calls.
};

// OutcomeOf converts each type of result to the rows that bramah/c.h describes for it.
Outcome OutcomeOf(const absl::Status& status);
Outcome OutcomeOf(const File& file);
Outcome OutcomeOf(const Stat& stat);
Outcome OutcomeOf(const std::vector<Entry>& entries);
Outcome OutcomeOf(const DirectoryChanges& changes);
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
