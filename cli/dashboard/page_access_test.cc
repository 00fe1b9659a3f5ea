#include "cli/dashboard/page_access.h"

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

TEST(PageAccessTest, NeedsTheTokenAndALocalHost) {
  EXPECT_EQ(AdmittedPath({"/secret/tree/a", "127.0.0.1:80"}, "secret"), "tree/a");
  EXPECT_EQ(AdmittedPath({"/secret/", "LocalHost:9000"}, "secret"), "") << "through a tunnel";
  for (const char* path : {"", "/", "/data", "/secre/", "/secret", "/secrets/data"}) {
    EXPECT_EQ(AdmittedPath({path, "localhost"}, "secret"), std::nullopt) << path;
  }
  for (const char* host : {"", "example.org", "localhost.example.org:80", "127.0.0.1.example.org"}) {
    EXPECT_EQ(AdmittedPath({"/secret/data", host}, "secret"), std::nullopt) << host;
  }
}

}  // namespace
}  // namespace bramah::cli
