#include "core/api/host.h"

#include <gtest/gtest.h>

namespace bramah {
namespace {

TEST(HostTest, EachSpellingOfLoopbackIsRecognised) {
  for (const char* const host : {"localhost", "LocalHost.", "a.localhost", "127.0.0.1", "127.1", "127.3.2.1", "::1", "[::1]",
                                 "::0001", "0:0:0:0:0:0:0:1", "[::FFFF:127.0.0.1]"}) {
    EXPECT_EQ(KindOfHost(host), HostKind::kLoopback) << host;
  }
}

TEST(HostTest, EachSpellingOfAWildcardIsRecognised) {
  for (const char* const host : {"0", "0.0.0.0", "::", "[::]", "0:0:0:0:0:0:0:0", "::ffff:0.0.0.0"}) {
    EXPECT_EQ(KindOfHost(host), HostKind::kWildcard) << host;
  }
}

TEST(HostTest, SimilarHostsAreNeither) {
  for (const char* const host : {"", "1", "0.0.0.1", "10.0.0.1", "127.example.org", "localhost.example.org", "notlocalhost",
                                 "::11", "::10", "1::1", "fe80::1", "::ffff:10.0.0.1"}) {
    EXPECT_EQ(KindOfHost(host), HostKind::kOther) << host;
  }
}

}  // namespace
}  // namespace bramah
