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

TEST(CommandKinds, ABatchNeedsTheFeaturesOfBothItsBranches) {
  for (const bool otherwise : {false, true}) {
    v1::Command batch;
    batch.set_kind(v1::BATCH);
    (otherwise ? batch.add_otherwise() : batch.add_parts())->set_kind(v1::SET_CONTENTS_AT);
    EXPECT_EQ(FeaturesFor(batch), uint64_t{v1::FEATURE_PATHS}) << otherwise;
  }
}

}  // namespace
}  // namespace bramah
