#include "net_real/sasl/sasl_name.h"

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

TEST(SaslNameTest, ShortensOnlyPrincipalsOfTheLocalRealm) {
  EXPECT_EQ(IdentityOfPrincipal("a/h@R", "R", {"", "", false, false}), "a/h@R");
  EXPECT_EQ(IdentityOfPrincipal("a/h@R", "R", {"", "", true, false}), "a@R");
  EXPECT_EQ(IdentityOfPrincipal("a/h@R", "R", {"", "", false, true}), "a/h");
  EXPECT_EQ(IdentityOfPrincipal("a/h@R", "R", {"", "", true, true}), "a");
  for (const char* foreign : {"a/h@r", "a@R.X", "a/R@X"})
    EXPECT_EQ(IdentityOfPrincipal(foreign, "R", {"", "", true, true}), foreign);
}

TEST(SaslNameTest, RejectsOtherForms) {
  for (const char* principal : {"", "a", "@R", "/h@R", "a@", "a/b/c@R", "a@X@R", "a\\@X@R", "a\\/h@R", "a@R/x"})
    EXPECT_EQ(IdentityOfPrincipal(principal, "R", {}), std::nullopt) << principal;
}

}  // namespace
}  // namespace bramah::net_real
