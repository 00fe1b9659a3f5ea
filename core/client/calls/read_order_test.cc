#include "core/client/calls/read_order.h"

#include <gtest/gtest.h>

#include "core/api/path.h"

namespace bramah::client {
namespace {

TEST(ReadOrderTest, AReadWaitsExactlyForEarlierChangesAtAboveAndBelowItsPath) {
  const std::vector<std::string> paths = {"/", "/a", "/a/b", "/a/b/c", "/a-", "/a0", "/ab", "/a/c", "/b"};
  for (const std::string& changed : paths) {
    for (const std::string& read : paths) {
      ReadOrder order;
      order.AddChange(2, changed);
      EXPECT_FALSE(order.Waits(1, read)) << changed << " " << read;
      const bool related = changed == read || IsBelow(changed, read) || IsBelow(read, changed);
      EXPECT_EQ(order.Waits(3, read), related) << changed << " " << read;
      EXPECT_EQ(order.EndChange(2), related ? std::vector<uint64_t>{3} : std::vector<uint64_t>());
      EXPECT_FALSE(order.Waits(3, read));
      EXPECT_FALSE(order.any_waits());
    }
  }
}

TEST(ReadOrderTest, AReadWaitsAgainIfAnEarlierChangeEndsLater) {
  ReadOrder order;
  for (const uint64_t change : {1, 2, 4}) order.AddChange(change, "/a");
  for (const uint64_t change : {2, 1}) {
    EXPECT_TRUE(order.Waits(3, "/a"));
    EXPECT_EQ(order.EndChange(change), std::vector<uint64_t>{3});
  }
  EXPECT_FALSE(order.Waits(3, "/a"));
}

}  // namespace
}  // namespace bramah::client
