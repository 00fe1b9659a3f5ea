#include "net_real/sasl/sasl_filter.h"

#include <string>
#include <vector>

#include "core/zk/jute.h"
#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

std::string ZkSized(std::string_view bytes) {
  std::string sized;
  zk::JuteWriter(&sized).Text(bytes);
  return sized;
}

std::string ZkRequest(int32_t opcode, std::string_view body = "") {
  std::string request;
  zk::JuteWriter(&request).Int(7);
  zk::JuteWriter(&request).Int(opcode);
  return ZkSized(request.append(body));
}

std::string ZkToken(std::string_view token) { return ZkRequest(102, ZkSized(token)); }

// Returns what passes, with each step in brackets after its header. The exchange echoes tokens, and "me" ends it.
std::string SaslFiltered(std::string_view input, size_t piece = 1 << 20) {
  std::string out;
  std::string cause;
  SaslFilter filter(
      [](std::string_view token) {
        return SaslAnswer{std::string(token), token == "me" ? "ann" : ""};
      },
      [&cause](const Problem& refusal) { cause += refusal.cause; });
  for (size_t at = 0; at < input.size(); at += piece) {
    filter.Pass(input.substr(at, piece), [&](std::string_view bytes, const v1::SaslStep* step) {
      out += bytes;
      if (step != nullptr) out += "[" + (step->failed() ? cause : step->token() + "," + step->identity()) + "]";
    });
  }
  return out;
}

TEST(SaslFilterTest, LeavesOnlyTheHeadersOfTokensWhateverThePieces) {
  const std::string handshake = ZkToken("not a token");
  const std::string others = ZkRequest(11) + ZkSized("") + ZkSized("short") + ZkRequest(1, ZkToken("data"));
  const std::string input = handshake + ZkToken("") + others + ZkToken("me") + others;
  const std::string expected = handshake + ZkRequest(102) + "[,]" + others + ZkRequest(102) + "[me,ann]" + others;
  for (size_t piece = 1; piece <= input.size(); ++piece) EXPECT_EQ(SaslFiltered(input, piece), expected) << piece;
}

TEST(SaslFilterTest, PassesAFourLetterWordAtOnce) {
  EXPECT_EQ(SaslFiltered("ruok", 1), "ruok");
  EXPECT_EQ(SaslFiltered("ruok\n"), "ruok\n");
}

TEST(SaslFilterTest, DoesNotCopyOtherFrames) {
  const std::string input = ZkSized("") + ZkRequest(11) + ZkRequest(1, std::string(1 << 20, 'x'));
  std::vector<const char*> passed;
  SaslFilter filter(nullptr, nullptr);
  for (const std::string_view piece : {std::string_view(input).substr(0, 100), std::string_view(input).substr(100)})
    filter.Pass(piece, [&passed](std::string_view bytes, const v1::SaslStep*) { passed.push_back(bytes.data()); });
  EXPECT_TRUE(passed == std::vector({input.data(), input.data() + 100}));
}

TEST(SaslFilterTest, PassesNothingAfterARefusal) {
  std::string endless;
  for (int i = 0; i <= SaslFilter::kTokensMax; ++i) endless += ZkToken("more");
  const std::vector<std::pair<std::string, std::string>> cases = {
      {ZkRequest(102), "its request has no complete token"},
      {ZkRequest(102, ZkSized("cut").substr(0, 5)), "its request has no complete token"},
      {ZkToken(std::string(SaslFilter::kTokenBytesMax + 1, 'x')).substr(0, 12), "its token is larger than 64 KiB"},
      {ZkToken(std::string(SaslFilter::kTokenBytesMax, 'x')) + ZkToken("me") + ZkToken(""),
       "it sent a token after it was authenticated"},
      {endless, "its exchange did not end after 8 tokens"}};
  for (const auto& [input, cause] : cases)
    EXPECT_TRUE(SaslFiltered(ZkSized("") + input + ZkRequest(11)).ends_with(ZkRequest(102) + "[" + cause + "]")) << cause;
}

}  // namespace
}  // namespace bramah::net_real
