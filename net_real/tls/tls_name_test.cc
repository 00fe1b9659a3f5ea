#include "net_real/tls/tls_name.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

TEST(TlsNameTest, AUriSaysWhoSomebodyIsInWhichCell) {
  EXPECT_EQ(UriOf({"demo", 2, ""}), "bramah://demo/replica/2");
  EXPECT_EQ(UriOf({"demo", 0, "ann"}), "bramah://demo/principal/ann");
  EXPECT_EQ(UriOf({"a b:c@d", 0, "k\xc3\xa4the/%"}), "bramah://a%20b%3Ac%40d/principal/k%C3%A4the%2F%25");
}

TEST(TlsNameTest, WhatIsWrittenIsReadAgain) {
  const std::string long_name(255, 'x');
  for (const TlsName& name : std::vector<TlsName>{{"demo", 1, ""},
                                                  {"demo", UINT32_MAX, ""},
                                                  {"demo", 0, "ann"},
                                                  {"local", 0, "replica"},
                                                  {"%41", 0, "%2f"},
                                                  {"a b\n", 0, "ann@example.org:1"},
                                                  {long_name, 0, long_name},
                                                  {"\xe6\x9d\xb1", 0, "\xc2\xa0\xf0\x9f\x94\x91"}}) {
    EXPECT_EQ(ParseTlsName(UriOf(name)), name) << UriOf(name);
  }
}

TEST(TlsNameTest, EachNameHasOneSpelling) {
  for (const char* uri :
       {"bramah://d%65mo/replica/2", "bramah://demo/principal/%61nn", "bramah://demo/principal/%c3%a4", "BRAMAH://demo/replica/2",
        "bramah://demo/Replica/2", "bramah://demo/replica/02", "bramah://demo/replica/+2", "bramah://demo/replica/2 ",
        "bramah://demo/replica/2/", "bramah://demo:1/replica/2", "bramah://me@demo/replica/2", "bramah://demo/replica/2?",
        "bramah://demo/replica/2#a", "bramah://demo/principal/a/b", "bramah://demo/principal/a+b"}) {
    EXPECT_FALSE(ParseTlsName(uri).has_value()) << uri;
  }
  EXPECT_FALSE(ParseTlsName(std::string("bramah://demo/replica/2\0", 24)).has_value());
}

TEST(TlsNameTest, RefusesWhatNobodyMayBeCalled) {
  for (const char* uri : {"",
                          "bramah://",
                          "bramah://demo",
                          "bramah://demo/",
                          "bramah://demo/replica/",
                          "bramah://demo/replica/0",
                          "bramah://demo/replica/-1",
                          "bramah://demo/replica/4294967296",
                          "bramah://demo/replica/x",
                          "bramah:///replica/2",
                          "bramah://../replica/2",
                          "bramah://a%2Fb/replica/2",
                          "bramah://%FF/replica/2",
                          "https://demo/replica/2",
                          "bramah://demo/principal/",
                          "bramah://demo/principal/a%20b",
                          "bramah://demo/principal/a%09b",
                          "bramah://demo/principal/a%0Ab",
                          "bramah://demo/principal/a%00",
                          "bramah://demo/principal/%7F",
                          "bramah://demo/principal/%C2%85",
                          "bramah://demo/principal/%FF",
                          "bramah://demo/principal/%C2",
                          "bramah://demo/principal/%",
                          "bramah://demo/principal/%4",
                          "bramah://demo/other/ann"}) {
    EXPECT_FALSE(ParseTlsName(uri).has_value()) << uri;
  }
  EXPECT_FALSE(ParseTlsName(UriOf({"demo", 0, std::string(256, 'x')})).has_value());
  EXPECT_FALSE(ParseTlsName(UriOf({std::string(256, 'x'), 1, ""})).has_value());
}

}  // namespace
}  // namespace bramah::net_real
