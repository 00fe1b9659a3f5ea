#include "sim/base/short_text.h"

#include "core/wire/wire.pb.h"
#include "gtest/gtest.h"

namespace bramah::sim {
namespace {

TEST(ShortTextTest, IsOneLineWithoutAMarkerOrATrailingBlank) {
  v1::Command command;
  EXPECT_EQ(ShortText(command), "");
  command.set_kind(v1::OPEN);
  command.set_path("/a\nb");
  EXPECT_EQ(ShortText(command), R"(kind: OPEN path: "/a\nb")");
}

}  // namespace
}  // namespace bramah::sim
