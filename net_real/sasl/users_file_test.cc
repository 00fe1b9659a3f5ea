#include "net_real/sasl/users_file.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

TEST(SaslUsersTest, SkipsCommentsAndOuterSpace) {
  SaslUsers users;
  ASSERT_FALSE(ParseSaslUsers("f", " # a:b\r\n\r\n ann : x #:y \r\nb/h@R:z", &users).has_value());
  EXPECT_EQ(users, (SaslUsers{{"ann", "x #:y"}, {"b/h@R", "z"}}));
}

TEST(SaslUsersTest, NamesABadLineWithoutQuotingItAndKeepsTheUsers) {
  const std::vector<std::string> lines = {
      "s3cret", ":s3cret", "s3cret:", "ann:s3cret", "b:s3cret\1", "b@@:s3cret", "b:s3cret" + std::string(250, 'x')};
  for (const std::string& line : lines) {
    SaslUsers users = {{"old", "x"}};
    const Failure failure = ParseSaslUsers("f", "ann:x\n" + line, &users).value_or(Failure());
    EXPECT_TRUE(failure.cause.starts_with("f:2: ")) << line;
    EXPECT_EQ((failure.cause + failure.remedy).find("s3cret"), std::string::npos);
    EXPECT_EQ(users, (SaslUsers{{"old", "x"}}));
  }
}

TEST(SaslUsersTest, DoesNotQuoteAPasswordInPlaceOfThePath) {
  EXPECT_EQ(UsersFile("ann:s3cret").Read().value_or(Failure()).cause, "--zookeeper-sasl-users: there is no such file");
}

TEST(SaslUsersTest, PastedSpacesAreNoPartOfANameOrPassword) {
  for (const std::string space : {"\u00a0", "\u202f", "\u200b", "\u3000", "\ufeff"}) {
    SaslUsers users;
    std::string text;
    for (const char* const part : {"# note\n", "ann", ":", "x", "\n"}) text.append(space).append(part);
    EXPECT_FALSE(ParseSaslUsers("f", text, &users).has_value());
    EXPECT_EQ(users, (SaslUsers{{"ann", "x"}}));
  }
}

}  // namespace
}  // namespace bramah::net_real
