#include "sim/check/data/history_checker.h"

#include <gtest/gtest.h>

#include <string>

#include "core/base/hash.h"

namespace bramah::sim {
namespace {

v1::Outcome FileWith(uint64_t generation, const std::string& contents) {
  v1::Outcome read;
  read.set_instance(7);
  read.set_content_generation(generation);
  read.set_contents(contents);
  read.set_checksum(Hash64(contents));
  return read;
}

// Incarnation 2 is restored with generation 3 of /f.
bool MayReadAfterRestore(uint32_t incarnation, const v1::Outcome& response) {
  Reporter reporter;
  HistoryChecker checker(/*reads=*/true, {}, &reporter);
  SavedFile file{{}, FileWith(3, "saved")};
  file.node.path = "/f";
  checker.Restored(2, {file});
  v1::Command get;
  get.set_kind(v1::GET_CONTENTS_AT);
  checker.Called(incarnation, 1, CallId(1), get, "/f");
  checker.Answered(1, 1, CallId(1), response);
  checker.Judge(2);
  return !reporter.failed();
}

TEST(HistoryCheckerTest, ARestoredCellShowsExactlyWhatWasSaved) {
  v1::Outcome absent;
  absent.set_code(v1::NOT_FOUND);
  EXPECT_TRUE(MayReadAfterRestore(2, FileWith(3, "saved")));
  EXPECT_FALSE(MayReadAfterRestore(2, FileWith(3, "other")));
  EXPECT_FALSE(MayReadAfterRestore(2, FileWith(2, "saved")));
  EXPECT_FALSE(MayReadAfterRestore(2, FileWith(4, "saved")));
  EXPECT_FALSE(MayReadAfterRestore(2, absent));
  EXPECT_TRUE(MayReadAfterRestore(1, absent));
}

}  // namespace
}  // namespace bramah::sim
