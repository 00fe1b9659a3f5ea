// CellGroup: the cells of one simulated run. Time passes in all of them together, because their clients are parts of the same
// processes. The run ends at the first violation in any cell, or when its caller stops it.
#ifndef BRAMAH_SIM_RUN_CELL_GROUP_H_
#define BRAMAH_SIM_RUN_CELL_GROUP_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/time.h"

namespace bramah::sim {

// A Cell has these members:
//
//   Time NextDue() const        when its next event is due, or kNever
//   void RunDue(Time due)       runs that event
//   void GrantWishes(Time now)  starts the calls that applications made during an event of any cell
//   void SkipTo(Time until)     advances its clock; no event is due by then
//   checkers()                  with violation() and Report(checker, at, message, witnesses)
template <class Cell>
class CellGroup {
 public:
  // `proceed` is called before each event with a count that starts at 1, and stops the run by returning false. It may be empty.
  explicit CellGroup(std::function<bool(uint64_t)> proceed) : proceed_(std::move(proceed)) {}

  // `cell` must live for as long as the group is used. The first cell collects the violations of all.
  void Add(Cell& cell) { cells_.push_back(&cell); }
  // All cells but the first. REQUIRES: one was added.
  std::span<Cell* const> others() const {
    BRAMAH_CHECK(!cells_.empty());
    return std::span<Cell* const>(cells_).subspan(1);
  }

  // Returns whether another event may run. Once false, it stays false.
  bool Proceeds() {
    if (!stopped_ && proceed_ != nullptr) {
      ++advances_;
      stopped_ = !proceed_(advances_);
    }
    return !stopped_;
  }
  void Stop() { stopped_ = true; }
  bool stopped() const { return stopped_; }

  // Reports the violations of the other cells to the first, and returns whether that has one.
  bool TakeViolations() {
    size_t number = 1;
    for (Cell* const other : others()) {
      ++number;
      const auto& found = other->checkers().violation();
      if (!found.has_value()) continue;
      const std::string where = absl::StrCat("in cell ", number);
      auto witnesses = found->witnesses;
      for (auto& witness : witnesses) witness.what += " " + where;
      cells_.front()->checkers().Report(found->checker, found->at, where + ": " + found->message, std::move(witnesses));
    }
    return cells_.front()->checkers().violation().has_value();
  }

  // Runs all events up to `until` in the order of time; in a tie, the cell that was added first goes first. Returns false as soon
  // as there is a violation or the run is stopped.
  bool AdvanceAllTo(Time until) {
    while (!TakeViolations() && Proceeds()) {
      Cell* const next = *std::min_element(cells_.begin(), cells_.end(),
                                           [](const Cell* a, const Cell* b) { return a->NextDue() < b->NextDue(); });
      const Time due = next->NextDue();
      if (due > until) {
        for (Cell* const cell : cells_) cell->SkipTo(until);
        return true;
      }
      next->RunDue(due);
      for (Cell* const cell : cells_) cell->GrantWishes(due);
    }
    return false;
  }

 private:
  std::function<bool(uint64_t)> proceed_;
  std::vector<Cell*> cells_;
  uint64_t advances_ = 0;
  bool stopped_ = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CELL_GROUP_H_
