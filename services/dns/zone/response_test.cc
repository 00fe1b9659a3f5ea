#include "services/dns/zone/response.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "services/dns/zone/query.h"

namespace bramah::dns {
namespace {

using testing::ElementsAre;

class ResponseTest : public testing::Test {
 protected:
  ResponseTest() { Put("shop/web", "@ A 192.0.2.1\n_http._tcp SRV 0 0 80 @\n"); }

  void Put(const std::string& path, const std::string& contents) { ASSERT_TRUE(zone_.Put(path, contents).empty()) << contents; }
  void PutAddresses(const std::string& path, int count) {
    std::string contents;
    for (int i = 0; i < count; ++i) absl::StrAppend(&contents, "@ A 10.0.", i / 256, ".", i % 256, "\n");
    Put(path, contents);
  }
  ParsedResponse Send(const std::string& query, Transport transport = Transport::kUdp) const {
    return ParseResponse(Respond(zone_, usable_, query, transport));
  }
  ParsedResponse Ask(const std::string& name, const std::string& type = "A") const { return Send(MakeQuery(name, type)); }

  Zone zone_{Name::FromText("demo.test").value_or(Name())};
  bool usable_ = true;
};

// [C-74]
TEST_F(ResponseTest, AnswersInTheCaseOfTheQuestion) {
  const ParsedResponse response = Ask("wEb.SHOP.demo.tesT");
  EXPECT_TRUE(response.authoritative);
  EXPECT_EQ(response.question, "wEb.SHOP.demo.tesT.");
  EXPECT_THAT(response.answers, ElementsAre("wEb.SHOP.demo.tesT. 5 IN A 192.0.2.1"));
  EXPECT_THAT(Ask("_http._tcp.web.shop.demo.test", "SRV").answers,
              ElementsAre("_http._tcp.web.shop.demo.test. 5 IN SRV 0 0 80 web.shop.demo.test."));
  EXPECT_THAT(Ask("demo.test", "NS").answers, ElementsAre("demo.test. 5 IN NS ns.demo.test."));
}

TEST_F(ResponseTest, ANameWithOnlyDescendantsOrOtherTypesExists) {
  for (const char* name : {"demo.test", "shop.demo.test", "web.shop.demo.test", "_tcp.web.shop.demo.test"}) {
    const ParsedResponse response = Ask(name, "AAAA");
    EXPECT_EQ(response.code, "NOERROR") << name;
    EXPECT_TRUE(response.answers.empty() && response.has_soa) << name;
  }
  for (const char* name : {"sho.demo.test", "shop2.demo.test", "x.web.shop.demo.test", "web\\.shop.demo.test"}) {
    EXPECT_EQ(Ask(name).code, "NXDOMAIN") << name;
    EXPECT_TRUE(Ask(name).has_soa) << name;
  }
  zone_.Remove("shop/web");
  EXPECT_EQ(Ask("shop.demo.test").code, "NXDOMAIN");
}

TEST_F(ResponseTest, FilesOfOneNameAreMergedAndABadOneKeepsItsRecords) {
  Put("pool/+a", "@ 9 A 192.0.2.1");
  Put("pool/+b", "@ 7 A 192.0.2.2\n@ 9 A 192.0.2.1");
  EXPECT_THAT(Ask("pool.demo.test").answers, ElementsAre("pool.demo.test. 7 IN A 192.0.2.1", "pool.demo.test. 7 IN A 192.0.2.2"));
  EXPECT_EQ(Send(MakeQuery("pool.demo.test", "A", 0, 1)).answers.at(0), "pool.demo.test. 7 IN A 192.0.2.2");
  EXPECT_EQ(zone_.Put("pool/+b", "@ A 192.0.2.2\nnonsense").size(), 1U);
  EXPECT_EQ(Ask("pool.demo.test").answers.size(), 2U);
}

TEST_F(ResponseTest, TheNamesOfAFileThatWasNeverGoodAreNotDenied) {
  zone_.Put("new", "@ A 192.0.2");
  for (const char* const name : {"new.demo.test", "below.new.demo.test"}) EXPECT_EQ(Ask(name).code, "SERVFAIL");
  Put("+hosts", "good.new A 192.0.2.1");
  EXPECT_EQ(Ask("good.new.demo.test", "AAAA").code, "NOERROR");
  zone_.Remove("+hosts");
  zone_.Remove("new");
  EXPECT_EQ(Ask("new.demo.test").code, "NXDOMAIN");
}

// An election creates its file empty, and then writes the value.
TEST_F(ResponseTest, AVersionWithoutRecordsDoesNotDenyTheNamesOfABadOne) {
  for (const char* const first : {"", "; no records yet\n"}) {
    Put("new", first);
    zone_.Put("new", "@ A 192.0.2\napi A 192.0.2.8");
    for (const char* const name : {"new.demo.test", "api.new.demo.test"}) EXPECT_EQ(Ask(name).code, "SERVFAIL") << name;
  }
}

TEST_F(ResponseTest, FollowsAliasesWithinTheZone) {
  Put("+aliases", "www CNAME web.shop\nfar CNAME example.org.\nlost CNAME nothing\nping CNAME pong\npong CNAME ping");
  EXPECT_THAT(Ask("www.demo.test").answers,
              ElementsAre("www.demo.test. 5 IN CNAME web.shop.demo.test.", "web.shop.demo.test. 5 IN A 192.0.2.1"));
  EXPECT_EQ(Ask("www.demo.test", "CNAME").answers.size(), 1U);
  EXPECT_THAT(Ask("far.demo.test").answers, ElementsAre("far.demo.test. 5 IN CNAME example.org."));
  EXPECT_EQ(Ask("lost.demo.test").code, "NXDOMAIN");
  EXPECT_EQ(Ask("ping.demo.test").answers.size(), 2U);
  Put("www", "@ A 192.0.2.7");
  EXPECT_THAT(Ask("www.demo.test").answers, ElementsAre("www.demo.test. 5 IN A 192.0.2.7"));
}

TEST_F(ResponseTest, TruncatesExactlyWhatDoesNotFit) {
  // The header and the question take 31 bytes, an address 16, and EDNS 11.
  for (const auto& [edns_bytes, fitting] : {std::pair<uint16_t, int>{0, 30}, {100, 29}, {1'232, 74}, {4'096, 74}}) {
    PutAddresses("big", fitting);
    EXPECT_EQ(Send(MakeQuery("big.demo.test", "A", edns_bytes)).answers.size(), static_cast<size_t>(fitting));
    PutAddresses("big", fitting + 1);
    const ParsedResponse response = Send(MakeQuery("big.demo.test", "A", edns_bytes));
    EXPECT_TRUE(response.truncated && response.answers.empty()) << edns_bytes;
  }
  PutAddresses("big", 200);
  EXPECT_EQ(Send(MakeQuery("big.demo.test", "A"), Transport::kTcp).answers.size(), 200U);
  PutAddresses("big", 5'000);
  EXPECT_LE(Respond(zone_, true, MakeQuery("big.demo.test", "A"), Transport::kTcp).size(), 65'535U);
  EXPECT_GT(Send(MakeQuery("big.demo.test", "A"), Transport::kTcp).answers.size(), 3'500U);
}

TEST_F(ResponseTest, AZoneThatIsNotUsableDeniesNothing) {
  usable_ = false;
  for (const char* name : {"web.shop.demo.test", "nothing.demo.test", "demo.test"}) EXPECT_EQ(Ask(name).code, "SERVFAIL") << name;
}

TEST_F(ResponseTest, RejectsWhatIsNotAQueryAboutItsZone) {
  for (const char* name : {"test", "xdemo.test", "demo.test.org", "."}) EXPECT_EQ(Ask(name).code, "REFUSED") << name;
  EXPECT_EQ(Ask("demo.test", "AXFR").code, "REFUSED");
  const std::string query = MakeQuery("web.shop.demo.test", "A", 1'232);
  const auto with = [&query](size_t at, char byte) { return query.substr(0, at) + byte + query.substr(at + 1); };
  EXPECT_EQ(Send(with(2, 5 << 3)).code, "NOTIMPL");  // an update
  EXPECT_EQ(Send(with(5, 2)).code, "FORMERR");       // two questions
  EXPECT_EQ(Send(with(query.size() - 5, 1)).code, "BADVERS");
  EXPECT_EQ(Send(query.substr(0, 20)).code, "FORMERR");
  EXPECT_EQ(Respond(zone_, true, query.substr(0, 11), Transport::kUdp), "");
  EXPECT_EQ(Respond(zone_, true, Respond(zone_, true, query, Transport::kUdp), Transport::kUdp), "");
}

TEST_F(ResponseTest, ASignedQueryGetsItsSignatureBackWithBadKey) {
  using std::string_literals::operator""s;
  const std::string head = "\3key\0\0\xfa\0\xff\0\0\0\0"s;   // the name, TSIG, ANY and the TTL
  const std::string signer = "\4hmac\0\0\0\0\0\0\1\1\x2c"s;  // the algorithm, the time and its tolerance
  std::string query = MakeQuery("demo.test", "A") + head + "\0\x18"s + signer + "\0\2ab\0\0\0\0\0\0"s;
  query[11] = 1;  // one additional record
  const std::string response = Respond(zone_, usable_, query, Transport::kUdp);
  EXPECT_EQ(ParseResponse(response).code, "NOTAUTH");
  EXPECT_TRUE(response.ends_with(head + "\0\x16"s + signer + "\0\0\0\0\0\x11\0\0"s));
}

}  // namespace
}  // namespace bramah::dns
