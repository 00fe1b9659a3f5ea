// `bramah proxy` between real clients and a real cell.

#include <csignal>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "cli/testing/test_servers.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class ProxyCommandTest : public ServersTest {
 protected:
  void StartProxy(std::vector<std::string> flags = {}) {
    flags.insert(flags.begin(), {"proxy", "--listen", "127.0.0.1:0"});
    proxy_ = StartBramah(flags, environment_);
    ASSERT_TRUE(Says(*proxy_, " for replica ")) << proxy_->err();
    behind_["BRAMAH_PROXIES"] = WordAfter(proxy_->out(), "serving ");
  }
  Finished Behind(std::vector<std::string> args) { return Bramah(std::move(args), behind_); }
  static bool Says(const Background& program, const std::string& text) {
    return WaitFor([&] { return (program.out() + program.err()).find(text) != std::string::npos; });
  }
  std::string Certify(const std::string& kind, const std::string& name) {
    const std::string directory = scratch_ + "/tls-" + name;
    std::vector<std::string> args = {"cert", kind, scratch_ + "/ca", "--out", directory};
    if (kind == "replica") args.emplace_back("--id");
    args.push_back(name);
    EXPECT_EQ(Run(args).code, 0);
    return directory;
  }

  std::unique_ptr<Background> proxy_;
  Environment behind_;  // names only the proxy
};

// [C-72]
TEST_F(ProxyCommandTest, ClientsKeepLocksAndEventsThroughAFailover) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  ASSERT_NO_FATAL_FAILURE(StartProxy());
  ASSERT_EQ(Behind({"put", "/ls/trio/a", "first"}).code, 0);
  const auto holder =
      StartBramah({"lock", "/ls/trio/l", "--", "sh", "-c", "echo \"$BRAMAH_SEQUENCER .\"; exec sleep 600"}, behind_);
  const auto watcher = StartBramah({"watch", "/ls/trio/a"}, behind_);
  ASSERT_TRUE(Says(*holder, " .") && Says(*watcher, "watching")) << holder->err() << watcher->err();
  EXPECT_EQ(Behind({"cat", "/ls/trio/a"}).out, "first");

  servers_[Status()["master"].get<size_t>() - 1]->process().Signal(SIGKILL);
  ASSERT_EQ(Run({"put", "/ls/trio/a", "second"}).code, 0);
  EXPECT_EQ(Behind({"cat", "/ls/trio/a"}).out, "second");
  EXPECT_TRUE(Says(*watcher, "fail")) << watcher->out();
  EXPECT_EQ(Behind({"check", holder->out().substr(0, holder->out().find(' '))}).code, 0);
}

TEST_F(ProxyCommandTest, ClientsOfADeadProxyKeepTheirLocksAtTheReplicas) {
  ASSERT_NO_FATAL_FAILURE(StartOne({}));
  ASSERT_NO_FATAL_FAILURE(StartProxy());
  behind_["BRAMAH_ENDPOINTS"] = environment_["BRAMAH_ENDPOINTS"];
  const auto holder =
      StartBramah({"lock", "/ls/solo/l", "--", "sh", "-c", "echo \"$BRAMAH_SEQUENCER .\"; exec sleep 600"}, behind_);
  const auto watcher = StartBramah({"watch", "/ls/solo"}, behind_);
  ASSERT_TRUE(Says(*holder, " .") && Says(*watcher, "watching")) << holder->err() << watcher->err();
  EXPECT_EQ(Status()["replicas"][0]["limits"]["proxied_clients"]["value"], 2);
  proxy_->process().Signal(SIGKILL);
  ASSERT_EQ(Behind({"put", "/ls/solo/later", "1"}).code, 0);
  EXPECT_TRUE(Says(*watcher, "children")) << watcher->out();
  EXPECT_EQ(Run({"check", holder->out().substr(0, holder->out().find(' '))}).code, 0);
}

TEST_F(ProxyCommandTest, OnlyClientsThatKnowAReplicaLearnTheMembersFromTheProxy) {
  ASSERT_NO_FATAL_FAILURE(StartOne({}, "solo", TakePort()));
  ASSERT_NO_FATAL_FAILURE(StartProxy());
  const std::vector<std::string> watch = {"watch", "/ls/solo"};
  const auto confined = StartBramah(watch, behind_);
  behind_["BRAMAH_ENDPOINTS"] = TakePort();  // of a former member
  const auto watcher = StartBramah(watch, behind_);
  ASSERT_TRUE(Says(*confined, "watching") && Says(*watcher, "watching")) << confined->err() << watcher->err();
  ASSERT_EQ(Run({"put", "/ls/solo/first", "1"}).code, 0);
  ASSERT_TRUE(Says(*confined, "children") && Says(*watcher, "children"));
  proxy_->process().Signal(SIGKILL);
  ASSERT_EQ(Run({"put", "/ls/solo/second", "1"}).code, 0);
  EXPECT_TRUE(WaitFor([&] { return watcher->out().find("children") != watcher->out().rfind("children"); })) << watcher->err();
  EXPECT_EQ(confined->out().find("children"), confined->out().rfind("children"));
}

TEST_F(ProxyCommandTest, EachClientHasItsOwnRightsAndOnlyAProxyMayRelay) {
  ASSERT_EQ(Run({"cert", "ca", scratch_ + "/ca", "--cell", "solo"}).code, 0);
  const std::string ann = environment_["BRAMAH_TLS"] = Certify("principal", "ann");
  const std::string bob = Certify("principal", "bob");
  ASSERT_NO_FATAL_FAILURE(StartOne({"--tls", Certify("replica", "1"), "--operators", "ann"}));
  ASSERT_EQ(Run({"put", "--parents", "/ls/solo/acl/only-ann", "ann"}).code, 0);
  ASSERT_EQ(Run({"put", "/ls/solo/secret", "hidden"}).code, 0);
  ASSERT_EQ(Run({"acl", "/ls/solo/secret", "--read", "only-ann"}).code, 0);
  ASSERT_NO_FATAL_FAILURE(StartProxy({"--tls", Certify("proxy", "p1")}));
  EXPECT_EQ(Behind({"cat", "/ls/solo/secret", "--tls", ann}).out, "hidden");
  EXPECT_EQ(Behind({"cat", "/ls/solo/secret", "--tls", bob}).code, 77);
  EXPECT_EQ(Behind({"cat", "/ls/solo/secret", "--principal", "ann"}).code, 77);

  const Finished as_principal = Run({"proxy", "--listen", "127.0.0.1:0", "--tls", bob});
  EXPECT_EQ(as_principal.code, 78);
  EXPECT_THAT(as_principal.err, HasSubstr("bramah cert proxy"));
}

TEST_F(ProxyCommandTest, MistakesAreNamed) {
  ASSERT_NO_FATAL_FAILURE(StartOne({}));
  ASSERT_NO_FATAL_FAILURE(StartProxy());
  EXPECT_EQ(Run({"proxy", "--listen", "7100"}).code, 64);
  EXPECT_THAT(Run({"proxy", "--listen", "0.0.0.0:0"}).err, HasSubstr("--plaintext"));
  EXPECT_THAT(Run({"proxy", "--listen", behind_["BRAMAH_PROXIES"]}).err, HasSubstr("in use"));
  EXPECT_THAT(Behind({"cell", "new-secret"}).err, HasSubstr("specify replicas"));
  const auto chained = StartBramah({"proxy", "--listen", "127.0.0.1:0", "--endpoints", behind_["BRAMAH_PROXIES"]});
  EXPECT_TRUE(Says(*chained, "is not a replica")) << chained->err();
}

}  // namespace
}  // namespace bramah::cli
