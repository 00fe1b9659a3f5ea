// Formats the result of `sim compare` for a terminal.
#ifndef BRAMAH_LAB_COMPARE_TABLE_H_
#define BRAMAH_LAB_COMPARE_TABLE_H_

#include <nlohmann/json.hpp>
#include <string>

namespace bramah::lab {

// Returns the tables, the period, the notes and the violations. With one dimension, each variant after the first has a table;
// with two, each figure has one. `comparison` comes from Comparison::Json.
// The figures for single kinds of messages are included only if `with_kinds` is true.
std::string ComparisonText(const nlohmann::ordered_json& comparison, bool with_kinds);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_TABLE_H_
