#include "services/dns/zone/records.h"

#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::dns {
namespace {

using testing::HasSubstr;

RecordFile Parse(const std::string& path, const std::string& contents) {
  return ParseRecordFile(Name::FromText("Demo.Test.").value_or(Name()), path, contents);
}

TEST(Records, ComponentsAreLabelsAndAPlusFileAddsToItsDirectory) {
  for (const auto& [path, owner] : std::vector<std::pair<std::string, std::string>>{{"web", "web.demo.test."},
                                                                                    {"shop/web", "web.shop.demo.test."},
                                                                                    {"shop/+A b.c", "shop.demo.test."},
                                                                                    {"+x", "demo.test."}}) {
    const RecordFile file = Parse(path, "@ A 192.0.2.1");
    ASSERT_EQ(file.records.size(), 1U) << path;
    EXPECT_EQ(file.records[0].owner.Text(), owner);
    EXPECT_EQ(file.records[0].data, std::string("\xc0\x00\x02\x01", 4));
  }
}

TEST(Records, APathThatIsNoDomainNameIsAProblem) {
  const std::string longest(63, 'a');
  EXPECT_TRUE(Parse(longest + "/_a-1", "").problems.empty());
  for (const std::string& path : std::vector<std::string>{"Web", "a.b", "a b", "+a/b", "*", "\xc3\xa4", longest + "a",
                                                          longest + "/" + longest + "/" + longest + "/" + longest}) {
    const RecordFile file = Parse(path, "@ A 192.0.2.1");
    ASSERT_EQ(file.problems.size(), 1U) << path;
    EXPECT_EQ(file.problems[0].line, 0U);
    EXPECT_TRUE(file.records.empty());
  }
}

TEST(Records, TakesFilesAsEditorsSaveThem) {
  const RecordFile file =
      Parse("web", "\xef\xbb\xbf; comment\r\n\r\n# too\r\n  @\t0 IN a 192.0.2.1 ; here\r\nWWW IN 60 AAAA ::1");
  ASSERT_EQ(file.records.size(), 2U);
  EXPECT_EQ(file.records[0].ttl, 0U);
  EXPECT_EQ(file.records[1].ttl, 60U);
  EXPECT_EQ(file.records[1].owner.Text(), "www.web.demo.test.");
}

TEST(Records, ASemicolonInQuotesIsText) {
  EXPECT_EQ(Parse("web", R"(a TXT "v=1; \"k\"" b ; comment ")").records.at(0).data,
            "\x08v=1; \"k\"\x01"
            "b");
}

TEST(Records, ABadLineIsNamedAndSpoilsItsFile) {
  const std::string label(60, 'a');
  const std::string too_long = label + "." + label + "." + label + "." + label;
  for (const auto& [line, cause] :
       std::vector<std::pair<std::string, std::string>>{{"192.0.2.1", "type is not A, AAAA"},
                                                        {"A 192.0.2.1", "name is missing"},
                                                        {"  60 A 192.0.2.1", "indented"},
                                                        {"60 A 192.0.2.1", "may be a TTL"},
                                                        {"@foo A 192.0.2.1", "not a domain name"},
                                                        {"b\xc3\xbcro A 192.0.2.1", "not a domain name"},
                                                        {"x CNAME https://x.example/a", "not a domain name"},
                                                        {"x CNAME @.example.org.", "not a domain name"},
                                                        {"x SRV 0 0 80 192.0.2.1", "is an address"},
                                                        {"@ TXT a(b", "invalid TXT"},
                                                        {"@ TXT \"a\" # note", "invalid TXT"},
                                                        {"@ A", "invalid A"},
                                                        {"@ A 192.0.2", "invalid A"},
                                                        {"@ A 192.0.2.1:80", "invalid A"},
                                                        {"@ A 192.0.2.1 192.0.2.2", "invalid A"},
                                                        {"@ A ::1", "invalid A"},
                                                        {"@ A \\# 0", "invalid A"},
                                                        {"@ FOO", "type is not A, AAAA"},
                                                        {"@ MX 1 mail", "type is not A, AAAA"},
                                                        {"@ CH A 192.0.2.1", "type is not A, AAAA"},
                                                        {"@ TXT " + std::string(256, 'x'), "invalid TXT"},
                                                        {"@ TXT \"abc", "not closed"},
                                                        {"$INCLUDE /etc/passwd", "directives"},
                                                        {"@ SRV 0 80 @", "invalid SRV"},
                                                        {"@ SRV 0 0 65536 @", "invalid SRV"},
                                                        {"@ SRV 0 -1 80 @", "invalid SRV"},
                                                        {"@ 2147483648 A 192.0.2.1", "TTL"},
                                                        {"@ 5m A 192.0.2.1", "TTL"},
                                                        {"web.demo.test A 192.0.2.1", "no final dot"},
                                                        {"x SRV 0 0 80 db.demo.test", "no final dot"},
                                                        {"; comment\r@ A 192.0.2.1", "control characters"},
                                                        {"other.demo.test. A 192.0.2.1", "at or below web.demo.test."},
                                                        {"xweb.demo.test. A 192.0.2.1", "at or below"},
                                                        {too_long + " A 192.0.2.1", "valid name"},
                                                        {"x CNAME " + too_long, "longer than 255"},
                                                        {"* A 192.0.2.1", "wildcards"},
                                                        {"@ CNAME other", "only record"},
                                                        {std::string("@\0 A 192.0.2.1", 14), "control characters"},
                                                        {std::string(20'000, 'x'), "16 KiB"}}) {
    const RecordFile file = Parse("web", "@ A 192.0.2.9\n\n" + line + "\n");
    EXPECT_TRUE(file.records.empty()) << line;
    ASSERT_EQ(file.problems.size(), 1U) << line;
    EXPECT_EQ(file.problems[0].line, 3U);
    EXPECT_THAT(file.problems[0].problem.cause, HasSubstr(cause)) << line;
  }
}

TEST(Records, TheApexTakesNoAlias) { EXPECT_EQ(Parse("+x", "@ CNAME other.test.").problems.size(), 1U); }

}  // namespace
}  // namespace bramah::dns
