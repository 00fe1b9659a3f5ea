#include "core/api/principal.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah {
namespace {

TEST(PrincipalTest, NamesOfPeopleAndServicesAreNames) {
  for (const char* name :
       {"ann", "_apt", "1000", "ann@example.org", "host/db-1.example@REALM", "CORP\\ann", "PC$", "o'brien", "zoë"}) {
    EXPECT_TRUE(IsPrincipalName(name)) << name;
  }
}

TEST(PrincipalTest, CommentsQuotesAndSeparatorsAreNot) {
  for (const char* name : {"", "#", "#ann", "//", "--", ";", "(replaces", "ann,bob", "ann;", "\"ann\"", "'ann'",
                           "admins:", "[ann]", "ann bob", "ann\u00a0bob", "\u201cann\u201d", "\ufeffann", "\xff"}) {
    EXPECT_FALSE(IsPrincipalName(name)) << name;
  }
  EXPECT_FALSE(IsPrincipalName(std::string(256, 'a')));
}

TEST(PrincipalTest, AListIsJudgedWordByWord) {
  EXPECT_EQ(FindBadPrincipal("ann\tbob\r\n\ncarol "), "");
  EXPECT_EQ(FindBadPrincipal("ann\n# eve\n"), "#");
}

TEST(PrincipalTest, OnlyChildrenOfTheAclDirectoryAreLists) {
  EXPECT_TRUE(IsAclFile("/acl/staff"));
  for (const char* path : {"/acl", "/acl/a/b", "/acls/staff", "/x/acl/staff"}) EXPECT_FALSE(IsAclFile(path)) << path;
}

}  // namespace
}  // namespace bramah
