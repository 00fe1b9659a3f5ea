// Every subcommand against a cell that requires TLS and has operators: as an operator, as a user, and with a revoked certificate.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cli/testing/option_table.h"
#include "cli/testing/test_binary.h"
#include "cli/testing/test_servers.h"
#include "gtest/gtest.h"
#include "net_real/testing/http_exchange.h"

namespace bramah::cli {
namespace {

struct ConnectingCommand {
  std::string subcommand;
  std::string arguments;  // separated by spaces; see RightsTest::Arguments for the placeholders
  // What the replica logs of a subcommand for operators; empty: it is open to every principal.
  std::string logged = {};
  int unusable = 77;       // the exit code with an unusable certificate
  std::string until = {};  // output after which it has to be stopped; empty: it ends by itself
  bool orders = true;      // false: it only tests the principal's rights, so only a denial is logged
};

// In an order in which each can succeed.
const ConnectingCommand kConnectingCommands[] = {
    {"status", "", "", 69},
    {"cert check", "", "", 69},
    {"members list", ""},
    {"sessions list", ""},
    {"locks list", ""},
    {"dashboard", "", "", 69, "dashboard: "},
    {"create", "/ls/solo/$WHO 1"},
    {"put", "/ls/solo/$WHO 2"},
    {"add", "/ls/solo/$WHO 1"},
    {"cat", "/ls/solo/$WHO"},
    {"stat", "/ls/solo/$WHO"},
    {"ls", "/ls/solo"},
    {"acl", "/ls/solo/$WHO"},
    {"batch", ""},
    {"watch", "/ls/solo/$WHO", "", 77, "watching"},
    {"session", "", "", 77, "active"},
    {"lock", "/ls/solo/$WHO -- true"},
    {"elect", "/ls/solo/$WHO --value 1 -- true"},
    {"primary", "/ls/solo/held"},
    {"check", "$SEQUENCER"},
    {"rm", "/ls/solo/$WHO"},
    {"create", "--dir /ls/solo/zone-$WHO"},
    {"dns", "check --zone demo.test --from /ls/solo/zone-$WHO"},
    {"mirror", "--once /ls/solo/zone-$WHO /ls/solo/copy-$WHO"},
    {"bench", "reads --duration 10ms --files 1 --in-flight 1"},
    {"snapshot save", "$DIR/$WHO.backup", "snapshot save"},
    {"cell new-secret", "", "cell new-secret"},
    {"sessions end", "$SESSION", "sessions end"},
    {"members watch", "--once --dead-for 1h --spares $DIR/spares", "a membership change", 77, "", /*orders=*/false},
    {"members add", "2=$SECOND", "a membership change"},
    {"members move", "2=$ALIAS", "a membership change"},
    {"members replace", "2 3=$THIRD", "a membership change"},
    {"members transfer", "3", "members transfer"},
    {"members remove", "1", "a membership change"},
};

// These use no cell at --endpoints as a principal. Those of `cell` control a local cell, with that cell's own certificates.
// Those of `znode` are subject to the znodes' ACLs, which tools/zookeeper/znode_test.py covers.
const std::set<std::string> kOfflineCommands = {
    "server",      "log",         "sim",           "cert ca",       "cert replica",    "cert principal",
    "cert revoke", "cert show",   "snapshot info", "snapshot diff", "snapshot verify", "snapshot restore",
    "cell up",     "cell status", "cell kill",     "cell pause",    "cell resume",     "cell partition",
    "cell heal",   "cell down",   "cell add",      "cell remove",   "cell tls",      "snapshot import",
    "cert proxy",  "proxy",       "manual",        "znode"};

std::vector<std::string> WordsOf(const std::string& line) { return absl::StrSplit(line, ' ', absl::SkipEmpty()); }

// Adds the subcommands at and below `verb`, whose full name is `command`, that are not offline.
void CollectConnecting(const CLI::App& verb, const std::string& command, std::set<std::string>& found) {
  if (kOfflineCommands.contains(command)) return;
  const std::vector<const CLI::App*> children = verb.get_subcommands([](const CLI::App*) { return true; });
  if (children.empty()) found.insert(command);
  for (const CLI::App* child : children) {
    CollectConnecting(*child, (command.empty() ? "" : command + " ") + child->get_name(), found);
  }
}

TEST(RightsTableTest, HasEverySubcommandThatIsNotOffline) {
  std::set<std::string> offered;
  CollectConnecting(OptionTable().app, "", offered);
  std::set<std::string> listed;
  for (const ConnectingCommand& command : kConnectingCommands) listed.insert(command.subcommand);
  EXPECT_EQ(offered, listed);
}

// Ann is the operator, Bob a user, and Eve's certificate is revoked.
class RightsTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    places_["$DIR"] = scratch_;
    ASSERT_EQ(Run(Arguments("cert ca $DIR/ca --cell solo")).code, 0);
    for (const std::string who : {"ann", "bob", "eve"})
      ASSERT_EQ(Run(Arguments("cert principal $DIR/ca $WHO --out $DIR/$WHO", who)).code, 0);
    ASSERT_EQ(Run(Arguments("cert revoke $DIR/ca eve")).code, 0);
    environment_["BRAMAH_TLS"] = scratch_ + "/ann";
  }

  std::vector<std::string> Arguments(const std::string& line, const std::string& who = "") {
    places_["$WHO"] = who;
    std::vector<std::string> words = WordsOf(line);
    for (std::string& word : words) word = absl::StrReplaceAll(word, places_);
    return words;
  }
  Environment As(const std::string& who) const {
    Environment environment = environment_;
    environment["BRAMAH_TLS"] = scratch_ + "/" + who;
    return environment;
  }
  int CodeOf(const std::string& who, const std::string& line) { return Bramah(Arguments(line, who), As(who)).code; }

  // Issues the certificate of a replica and returns its directory.
  std::string Certify(int id) {
    const std::string directory = scratch_ + "/tls-" + std::to_string(id);
    EXPECT_EQ(Run({"cert", "replica", scratch_ + "/ca", "--id", std::to_string(id), "--out", directory}).code, 0);
    std::filesystem::copy(scratch_ + "/ca/revoked", directory);
    return directory;
  }
  std::string StartNewcomer(int id) {
    const std::string endpoint = TakePort();
    const Background& server =
        StartServer("solo", id, {"--join", environment_["BRAMAH_ENDPOINTS"], "--listen", endpoint, "--tls", Certify(id)});
    EXPECT_TRUE(WaitFor([&] { return server.err().find("recovered") != std::string::npos; })) << server.err();
    return endpoint;
  }

  Finished Try(const ConnectingCommand& command, const std::string& who) {
    const std::vector<std::string> arguments = Arguments(command.subcommand + " " + command.arguments, who);
    if (command.until.empty()) return Bramah(arguments, As(who), "put /ls/solo/" + who + " 1\n");
    const auto running = StartBramah(arguments, As(who));
    EXPECT_TRUE(WaitFor([&] { return running->out().find(command.until) != std::string::npos || running->process().Poll(); }));
    running->process().Signal(SIGINT);
    return running->Wait();
  }

  size_t TimesLogged(const std::string& text) const {
    size_t count = 0;
    for (const auto& server : servers_) count += std::vector<std::string>(absl::StrSplit(server->err(), text)).size() - 1;
    return count;
  }

  std::map<std::string, std::string> places_;
};

TEST_F(RightsTest, EachSubcommandNeedsItsRightAndOperatorsAreLogged) {
  ASSERT_NO_FATAL_FAILURE(StartOne({"--tls", Certify(1), "--operators", "ann"}, "solo", TakePort()));
  EXPECT_EQ(Status()["warnings"].size(), 0u);
  places_["$SECOND"] = StartNewcomer(2);
  places_["$ALIAS"] = absl::StrReplaceAll(places_["$SECOND"], {{"127.0.0.1", "localhost"}});
  places_["$THIRD"] = StartNewcomer(3);
  std::ofstream(scratch_ + "/spares") << places_["$THIRD"];
  const auto holder = StartBramah(
      {"lock", "/ls/solo/held", "--", "sh", "-c", "echo \"$BRAMAH_SESSION $BRAMAH_SEQUENCER\"; exec sleep 600"}, As("ann"));
  ASSERT_TRUE(WaitFor([&] { return holder->out().ends_with('\n'); })) << holder->err();
  ASSERT_EQ(Bramah({"put", "/ls/solo/held", "address"}, As("ann")).code, 0);
  places_["$SESSION"] = WordsOf(holder->out()).at(0);
  places_["$SEQUENCER"] = WordAfter(holder->out(), " ");

  for (const ConnectingCommand& command : kConnectingCommands) {
    if (command.subcommand == "dns" && !HasDns()) continue;
    SCOPED_TRACE(command.subcommand);
    const Finished revoked = Try(command, "eve");
    EXPECT_EQ(revoked.code, command.unusable) << revoked.err;
    EXPECT_NE(revoked.err.find("has been revoked"), std::string::npos) << revoked.err;

    const std::string denied = "principal 'bob' is not an operator and was denied " + command.logged;
    const std::string requested = "principal 'ann' requested " + command.logged;
    const size_t denials = TimesLogged(denied);
    const size_t requests = TimesLogged(requested);
    const Finished user = Try(command, "bob");
    EXPECT_EQ(user.code, command.logged.empty() ? 0 : 77) << user.err;
    const Finished by_operator = Try(command, "ann");
    EXPECT_EQ(by_operator.code, 0) << by_operator.err;
    if (command.logged.empty() || HasFailure()) continue;
    EXPECT_TRUE(WaitFor([&] { return TimesLogged(denied) > denials && (TimesLogged(requested) > requests) == command.orders; }))
        << servers_[0]->err();
  }
}

TEST_F(RightsTest, AWatcherIsNotReadyWhileItLacksOperatorRights) {
  ASSERT_NO_FATAL_FAILURE(StartOne({"--tls", Certify(1), "--operators", "ann,bob"}, "solo", TakePort()));
  std::ofstream(scratch_ + "/spares") << "# none\n";
  const auto watcher =
      StartBramah(Arguments("members watch --dead-for 2s --spares $DIR/spares --metrics 127.0.0.1:0"), As("bob"));
  ASSERT_TRUE(WaitFor([&] { return watcher->err().find("no spare") != std::string::npos; })) << watcher->err();
  const auto says = [&](const std::string& text) {
    const std::string address = WordAfter(watcher->err(), "on http://");
    return WaitFor([&] { return net_real::HttpGet(address, "/readyz").find(text) != std::string::npos; });
  };
  EXPECT_TRUE(says("200 OK"));
  ASSERT_EQ(CodeOf("ann", "put /ls/solo/acl/operators ann"), 0);
  EXPECT_TRUE(says("is not an operator"));
  ASSERT_EQ(Run({"put", "/ls/solo/acl/operators", "ann bob"}).code, 0);
  EXPECT_TRUE(says("200 OK"));
  EXPECT_EQ(TimesLogged("MALFORMED"), 0U);
}

TEST_F(RightsTest, ASuperuserLetsALockedOutOperatorBackIn) {
  const std::string endpoint = TakePort();
  const std::string tls = Certify(1);
  const auto restart = [&](const std::vector<std::string>& flags) {
    servers_.back()->process().Signal(SIGTERM);
    servers_.back()->Wait();
    StartOne(flags, "solo", endpoint);
  };
  ASSERT_NO_FATAL_FAILURE(StartOne({"--tls", tls, "--operators", "ann"}, "solo", endpoint));
  const auto warnings = [this] {
    std::string codes;
    const nlohmann::json status = Status();
    for (const nlohmann::json& warning : status["warnings"]) codes += warning["code"].get<std::string>() + " ";
    return codes;
  };
  ASSERT_EQ(CodeOf("ann", "acl /ls/solo --change nobody --force --no-recursive"), 0);
  EXPECT_EQ(warnings(), "nobody_operates ");
  EXPECT_EQ(CodeOf("ann", "acl /ls/solo --change operators"), 77);
  EXPECT_EQ(CodeOf("ann", "cell new-secret"), 77);
  ASSERT_NO_FATAL_FAILURE(restart({"--tls", tls, "--superuser", "ann"}));
  EXPECT_EQ(CodeOf("bob", "acl /ls/solo --change operators"), 77);
  EXPECT_EQ(CodeOf("ann", "acl /ls/solo --change operators"), 0);
  EXPECT_EQ(warnings(), "superuser ");
  const auto privileged = StartBramah({"session"}, As("ann"));
  ASSERT_TRUE(WaitFor([&] { return privileged->out().find("active") != std::string::npos; }));
  ASSERT_NO_FATAL_FAILURE(restart({"--tls", tls}));
  EXPECT_NE(privileged->Wait().err.find("operator"), std::string::npos) << "a superuser's session ends with the option";
  EXPECT_EQ(warnings(), "");
  EXPECT_EQ(CodeOf("ann", "cell new-secret"), 0);
  EXPECT_EQ(CodeOf("bob", "cell new-secret"), 77);
  EXPECT_NE(Run({"put", "/ls/solo/acl/operators", "ann bob,eve"}).err.find("bad_principal"), std::string::npos);
  EXPECT_NE(Run(Arguments("rm --force /ls/solo/acl/operators")).err.find("does not include you"), std::string::npos);
  EXPECT_EQ(warnings(), "nobody_operates ");
}

TEST_F(RightsTest, AnEarlierCellWithoutOperatorsIsAProblemUntilItIsClosed) {
  const std::string member = TakePort();
  const std::string tls = std::exchange(environment_["BRAMAH_TLS"], "");
  ASSERT_NO_FATAL_FAILURE(StartOne({}, "solo", member));
  servers_.clear();
  environment_["BRAMAH_TLS"] = tls;
  ASSERT_NO_FATAL_FAILURE(StartOne({"--tls", Certify(1)}, "solo", member));
  const auto warned = [&](const std::string& line) {
    const Finished run = Run(Arguments(line));
    EXPECT_EQ(run.code, 0) << run.err;
    return run.out.find("\"Operators\" of docs/certificates.md") != std::string::npos;
  };
  EXPECT_TRUE(warned("status"));
  EXPECT_TRUE(warned("cert check"));
  for (const char* const step :
       {"put --parents /ls/solo/acl/operators ann", "acl /ls/solo/acl --write operators --change operators",
        "acl /ls/solo --change operators --no-recursive"}) {
    ASSERT_EQ(CodeOf("ann", step), 0) << step;
  }
  EXPECT_FALSE(warned("status"));
  EXPECT_FALSE(warned("cert check"));
  EXPECT_EQ(CodeOf("bob", "cell new-secret"), 77);
}

}  // namespace
}  // namespace bramah::cli
