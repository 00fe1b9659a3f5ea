#include "net_real/metrics/http_listener.h"

#include <chrono>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "net_real/testing/http_exchange.h"
#include "net_real/testing/test_deadline.h"

namespace bramah::net_real {
namespace {

class HttpListenerTest : public testing::Test {
 protected:
  void Listen() { ASSERT_FALSE(listener_.Listen("127.0.0.1:0", /*exposed=*/false).has_value()); }
  std::string Get(const std::string& path) const { return HttpGet(listener_.address(), path); }
  bool Answers() const { return Get("/a").ends_with("\r\n\r\nasked for /a\n"); }

  // The cause and the remedy; empty: it listens.
  static std::string Refusal(const std::string& endpoint, bool exposed = false) {
    HttpListener other([](const HttpRequest&) { return HttpAnswer(); });
    const auto failure = other.Listen(endpoint, exposed);
    return failure.has_value() ? failure->cause + "; " + failure->remedy : "";
  }

  HttpListener listener_{[](const HttpRequest& request) {
    return HttpAnswer{request.path == "/a" ? 200 : 404, "asked for " + request.path + "\n"};
  }};
};

TEST_F(HttpListenerTest, AnswersGetAndHeadOnly) {
  ASSERT_NO_FATAL_FAILURE(Listen());
  EXPECT_TRUE(Answers());
  EXPECT_TRUE(Get("/a?b=c").ends_with("\nasked for /a\n"));
  EXPECT_TRUE(Get("/b").starts_with("HTTP/1.1 404 "));
  EXPECT_TRUE(Exchange(listener_.address(), "HEAD /a HTTP/1.0\r\n\r\n").ends_with("\r\n\r\n"));
  const std::string refused = Exchange(listener_.address(), "POST /a HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc");
  EXPECT_TRUE(refused.starts_with("HTTP/1.1 405 ")) << refused;
}

TEST_F(HttpListenerTest, GoesOnWhateverStrangersSend) {
  ASSERT_NO_FATAL_FAILURE(Listen());
  const std::string unfinished = "GET /a HT";
  const std::string long_line = "GET /" + std::string(1 << 20, 'a') + " HTTP/1.1\r\n\r\n";
  const std::string no_http("\0\xff\r\n\r\n", 6);
  for (const std::string& request : {unfinished, long_line, no_http}) {
    EXPECT_FALSE(Exchange(listener_.address(), request).starts_with("HTTP/1.1 200 ")) << request.substr(0, 20);
    EXPECT_TRUE(Answers());
  }
}

// No connection times out here, so a listener that waited for the idle ones would never respond.
TEST_F(HttpListenerTest, ConnectionsWithoutARequestDelayNoResponse) {
  HttpListener patient([](const HttpRequest&) { return HttpAnswer(); }, 3600 * kSecond);
  ASSERT_FALSE(patient.Listen("127.0.0.1:0", /*exposed=*/false).has_value());
  asio::io_context io;
  std::vector<asio::ip::tcp::socket> idle;
  for (int i = 0; i < 100; ++i) {
    idle.push_back(ConnectTo(io, patient.address()));
    if (i % 2 == 0) asio::write(idle.back(), asio::buffer("G", 1));
  }
  EXPECT_TRUE(HttpGet(patient.address(), "/a").starts_with("HTTP/1.1 200 "));
}

TEST_F(HttpListenerTest, ClosesAConnectionWithoutARequest) {
  ASSERT_NO_FATAL_FAILURE(Listen());
  asio::io_context io;
  asio::ip::tcp::socket idle = ConnectTo(io, listener_.address());
  std::string rest;
  std::error_code closed;
  asio::async_read(idle, asio::dynamic_buffer(rest), [&closed](std::error_code error, size_t) { closed = error; });
  io.run_for(std::chrono::nanoseconds(kDeadline));
  EXPECT_EQ(closed, asio::error::eof);
}

TEST_F(HttpListenerTest, SaysWhyItCannotListen) {
  ASSERT_NO_FATAL_FAILURE(Listen());
  EXPECT_NE(Refusal(listener_.address()).find("Address already in use"), std::string::npos) << Refusal(listener_.address());
  EXPECT_NE(Refusal("nonsense").find("'nonsense': it is not an endpoint; pass a --metrics HOST:PORT"), std::string::npos);
  EXPECT_NE(Refusal("[::1]:0").find("it has no IPv4 address"), std::string::npos);
}

TEST_F(HttpListenerTest, OtherMachinesReachItOnlyIfTheyMay) {
  EXPECT_NE(Refusal("0.0.0.0:0").find("accept the risk with --plaintext"), std::string::npos);
  EXPECT_EQ(Refusal("0.0.0.0:0", /*exposed=*/true), "");
}

}  // namespace
}  // namespace bramah::net_real
