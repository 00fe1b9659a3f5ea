// The witnesses of a violation as text, for checker tests.
#ifndef BRAMAH_SIM_CHECK_TESTING_WITNESS_TEXT_H_
#define BRAMAH_SIM_CHECK_TESTING_WITNESS_TEXT_H_

#include <string>

#include "sim/check/reporter.h"

namespace bramah::sim {

// "100: c1 opens handle 2; 300: c2 has deleted the node", with times in nanoseconds. Empty if there is no witness.
inline std::string WitnessText(const Reporter& reporter) {
  const Violation violation = reporter.first().value_or(Violation());
  std::string text;
  for (const Witness& witness : violation.witnesses)
    text += (text.empty() ? "" : "; ") + std::to_string(witness.at) + ": " + witness.Text();
  return text;
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_TESTING_WITNESS_TEXT_H_
