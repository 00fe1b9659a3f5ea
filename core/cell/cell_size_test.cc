// The account of the state covers all that a snapshot holds [ST-19].
#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "core/cell/testing/test_cell.h"

namespace bramah::cell {
namespace {

// Adds the `n`th of something. `session` has opened the file /f, as handle 1.
using Addition = std::function<void(TestCell& cell, uint64_t session, uint64_t n)>;

const std::map<std::string, Addition>& Additions() {
  static const std::map<std::string, Addition> additions = {
      {"sessions", [](TestCell& cell, uint64_t, uint64_t) { cell.Session(std::string(200, 'p')); }},
      {"results", [](TestCell& cell, uint64_t session, uint64_t n) { cell.Apply(Set(session, n, 1, "")); }},
      {"results of parts",
       [](TestCell& cell, uint64_t session, uint64_t n) { cell.ApplyBatch(BatchOf(session, n, {}, {Set(session, 0, 1, "")})); }},
      {"handles",
       [](TestCell& cell, uint64_t session, uint64_t n) { cell.Apply(First(OpenPath(session, n, n, "/f", kFile), n)); }},
      {"holds",
       [](TestCell& cell, uint64_t session, uint64_t n) {
         cell.Apply(First(OpenPath(session, 2 * n, n, "/f", kFile), 2 * n));
         cell.Apply(First(AcquireOf(session, 2 * n + 1, n, v1::SHARED), 2 * n + 1));
       }},
      {"nodes", [](TestCell& cell, uint64_t session,
                   uint64_t n) { cell.Apply(First(OpenPath(session, n, n, "/" + std::to_string(n), kFile, "contents"), n)); }},
      {"ACL names",
       [](TestCell& cell, uint64_t session, uint64_t n) {
         const std::string name = std::string(200, 'a') + std::to_string(n);
         cell.Apply(First(WithAcl(OpenPath(session, n, n, "/" + std::to_string(n), kFile), {name, "everyone", name}), n));
       }},
  };
  return additions;
}

TEST(CellSize, GrowsByAtLeastAsMuchAsASnapshotAndByLessThanFourTimesAsMuch) {
  for (const auto& [name, add] : Additions()) {
    TestCell cell;
    const uint64_t session = cell.Session();
    ASSERT_EQ(cell.Do(OpenPath(session, 1, 1, "/f", kFile)), v1::OK);
    const uint64_t counted_before = cell.cell().StoredBytes();
    const uint64_t saved_before = cell.Saved().size();
    for (uint64_t n = 2; n < 30; ++n) add(cell, session, n);
    const uint64_t counted = cell.cell().StoredBytes() - counted_before;
    const uint64_t saved = cell.Saved().size() - saved_before;
    EXPECT_GE(counted, saved) << name;
    EXPECT_LT(counted, 4 * saved) << name;
  }
}

TEST(CellSize, ABatchThatRemovesMoreThanItAddsNeedsNoRoom) {
  TestCell cell;
  const uint64_t session = cell.Session();
  ASSERT_EQ(cell.Do(OpenPath(session, 1, 1, "/f", kFile, std::string(1'000, 'x'))), v1::OK);
  for (const size_t bytes : {900, 1'100}) {
    const v1::Command create = MakePath(session, "/g", 0, std::string(bytes, 'x'));
    const v1::Command batch = cell.Stamped(BatchOf(session, 2, {}, {DeleteOf(session, 0, 1), create}));
    EXPECT_EQ(cell.cell().WouldGrowBeyond(0, batch), bytes > 1'000);
  }
}

}  // namespace
}  // namespace bramah::cell
