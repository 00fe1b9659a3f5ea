#include "core/api/command_kinds.h"

#include <gtest/gtest.h>

namespace bramah {
namespace {

TEST(CommandKinds, EachHasARowThatSaysWhichRoadItGoes) {
  const google::protobuf::EnumDescriptor& kinds = *v1::CommandKind_descriptor();
  for (int i = 0; i < kinds.value_count(); ++i) {
    const auto kind = static_cast<v1::CommandKind>(kinds.value(i)->number());
    EXPECT_EQ(RowOf(kind).kind, kind) << kinds.value(i)->name() << " has no row in core/api/command_kinds.cc";
    EXPECT_EQ(RoadOf(kind) == Road::kNone, kind == v1::NONE) << kinds.value(i)->name();
  }
}

TEST(CommandKinds, WhatIsNotKnownHasNoRoad) {
  for (const int number : {-1, 33, 63, 64, 1 << 30}) {
    EXPECT_EQ(RoadOf(static_cast<v1::CommandKind>(number)), Road::kNone) << number;
  }
}

}  // namespace
}  // namespace bramah
