#include "sim/plan/meanings.h"

#include "gtest/gtest.h"

namespace bramah::sim {
namespace {

TEST(MeaningsTest, EveryKindHasOne) {
  for (int kind = 1; kind <= v1::Fault::Kind_MAX; ++kind)
    EXPECT_NE(MeaningOf(static_cast<v1::Fault::Kind>(kind)).label, "") << kind;
  for (int kind = 1; kind <= v1::Operation::Kind_MAX; ++kind) {
    EXPECT_EQ(MeaningOf(static_cast<v1::Operation::Kind>(kind)).empty(), !v1::Operation::Kind_IsValid(kind)) << kind;
  }
}

}  // namespace
}  // namespace bramah::sim
