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
  file.node.content_generation = 3;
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

// An Open with these flags is never answered, a write by path finds its file, and then the file is gone.
bool MayVanishAfterUnknownOpen(uint32_t flags) {
  Reporter reporter;
  HistoryChecker checker(/*reads=*/true, {}, &reporter);
  v1::Command command;
  command.set_kind(v1::OPEN);
  command.set_open_flags(v1::OPEN_MAY_CREATE | flags);
  checker.Called(1, 1, CallId(1), command, "/f");
  command.Clear();
  command.set_kind(v1::SET_CONTENTS_AT);
  checker.Called(1, 2, CallId(1), command, "/f");
  checker.Answered(1, 2, CallId(1), FileWith(2, ""));
  v1::Outcome absent;
  absent.set_code(v1::NOT_FOUND);
  checker.Called(1, 2, CallId(2), command, "/f");
  checker.Answered(2, 2, CallId(2), absent);
  checker.Judge(3);
  return !reporter.failed();
}

TEST(HistoryCheckerTest, AFileOfUnknownOriginVanishesOnlyIfItMayBeEphemeral) {
  EXPECT_TRUE(MayVanishAfterUnknownOpen(v1::OPEN_EPHEMERAL));
  EXPECT_FALSE(MayVanishAfterUnknownOpen(0));
}

}  // namespace
}  // namespace bramah::sim
