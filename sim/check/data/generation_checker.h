// cell.generation: a content or ACL generation never names two states of one path, also if the node was removed and created
// again, or the cell was restored [D-45, D-80]. So a compare-and-set with a generation that a client saw earlier fails.
//
// The shortest run that breaks it: /f is created with generation 1, is removed, and is created with generation 1.
//
// The checker looks at the nodes that an entry names. It judges those that are created with FEATURE_GENERATIONS.
#ifndef BRAMAH_SIM_CHECK_DATA_GENERATION_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_GENERATION_CHECKER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "core/cell/cell.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class GenerationChecker {
 public:
  explicit GenerationChecker(Reporter* reporter) : reporter_(reporter) {}

  // `cell`: the state after the command, which had an effect.
  void AfterEntry(Time at, const v1::Command& command, const cell::Cell& cell);

 private:
  struct Seen {
    uint32_t incarnation = 0;
    Position instance;
    uint64_t content_generation = 0;
    uint64_t acl_generation = 0;
  };

  void Look(Time at, std::string_view path, const cell::Cell& cell);

  Reporter* reporter_;
  std::map<std::string, Seen, std::less<>> latest_;  // by path
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_GENERATION_CHECKER_H_
