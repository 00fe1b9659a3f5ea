#include "bramah/internal/client/outcome_status.h"

#include "gtest/gtest.h"

namespace bramah {
namespace {

// Recipes read again after kAborted, and give up after kFailedPrecondition.
TEST(OutcomeStatusTest, TellsALostRaceFromAWrongCall) {
  for (const v1::Code code : {v1::STALE_HANDLE, v1::GENERATION_MISMATCH, v1::GUARD_FAILED})
    EXPECT_EQ(StatusOf(code, "/ls/demo/f").code(), absl::StatusCode::kAborted) << v1::Code_Name(code);
  for (const v1::Code code : {v1::BAD_HANDLE, v1::POISONED, v1::NOT_WRITABLE})
    EXPECT_EQ(StatusOf(code, "/ls/demo/f").code(), absl::StatusCode::kFailedPrecondition) << v1::Code_Name(code);
}

}  // namespace
}  // namespace bramah
