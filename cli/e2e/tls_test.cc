// Cells whose replicas and users have certificates, and every way in which these can be wrong.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "cli/testing/test_binary.h"
#include "cli/testing/test_servers.h"
#include "gtest/gtest.h"
#include "net_real/testing/authority.h"
#include "net_real/tls/tls_name.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;

using net_real::TestAuthority;
using net_real::TlsName;
using nlohmann::json;

// Puts the whole text there at once, as `bramah cert` and Kubernetes do.
void Write(const std::string& path, const std::string& text) {
  std::ofstream(path + ".new") << text;
  fs::permissions(path + ".new", fs::perms::owner_read | fs::perms::owner_write);
  fs::rename(path + ".new", path);
}

constexpr auto kOneDay = net_real::kDay;

class TlsCellTest : public ServersTest {
 protected:
  // A directory for --tls.
  std::string Make(const std::string& directory, const std::string& self, const std::string& trusted,
                   const std::string& mode = "") {
    const std::string path = scratch_ + "/" + directory;
    fs::create_directories(path);
    Write(path + "/self.pem", self);
    Write(path + "/ca.pem", trusted);
    if (!mode.empty()) Write(path + "/mode", mode);
    return path;
  }
  std::string OfReplica(uint32_t id, const std::string& mode = "") {
    return Make("tls-" + std::to_string(id), authority_.Issue({"solo", id, ""}, -kOneDay, 100 * kOneDay), authority_.certificate(),
                mode);
  }
  std::string Of(const std::string& principal) {
    return Make(principal, authority_.Issue({"solo", 0, principal}, -kOneDay, 100 * kOneDay), authority_.certificate());
  }

  // A cell of one that takes only TLS; Run is ann.
  void StartEncrypted() {
    environment_["BRAMAH_TLS"] = Of("ann");
    StartOne({"--tls", OfReplica(1), "--operators", "ann"});
  }
  void StartTrio(const std::string& mode) {
    std::string members;
    std::string endpoints;
    for (int id = 1; id <= 3; ++id) {
      const std::string endpoint = TakePort();
      members += (id == 1 ? "" : ",") + std::to_string(id) + "=" + endpoint;
      endpoints += (id == 1 ? "" : ",") + endpoint;
    }
    environment_["BRAMAH_ENDPOINTS"] = endpoints;
    for (int id = 1; id <= 3; ++id)
      StartServer("solo", id, {"--members", members, "--tls", OfReplica(id, mode), "--operators", "ann"});
    ASSERT_TRUE(WaitFor([&] { return Run({"status"}).code == 0; }));
  }

  Finished RunAs(const std::string& tls, std::vector<std::string> args) {
    args.insert(args.end(), {"--tls", tls});
    return Run(std::move(args));
  }
  // A replica that ends at once.
  Finished Serve(const std::string& tls) {
    return Bramah({"server", "--cell", "solo", "--id", "1", "--dir", scratch_ + "/none", "--members", "1=127.0.0.1:0", "--tls",
                   tls, "--operators", "ann"});
  }

  static void ExpectRefused(const Finished& run, int code, const std::string& start) {
    EXPECT_EQ(run.code, code) << run.err;
    EXPECT_EQ(run.err.substr(0, start.size()), start);
    EXPECT_EQ(std::count(run.err.begin(), run.err.end(), '\n'), 1) << run.err;
  }

  const TestAuthority authority_{"solo"};
};

TEST_F(TlsCellTest, TheCertificateSaysWhoTheUserIs) {
  ASSERT_NO_FATAL_FAILURE(StartEncrypted());
  ASSERT_EQ(Run({"put", "/ls/solo/a", "1"}).code, 0);
  ASSERT_EQ(Run({"put", "/ls/solo/acl/writers", "ann"}).code, 0);
  const Finished acl = Run({"acl", "/ls/solo/a", "--write", "writers"});
  ASSERT_EQ(acl.code, 0) << acl.err;
  EXPECT_EQ(Run({"put", "/ls/solo/a", "2"}).code, 0);
  const std::string bob = Of("bob");
  ExpectRefused(RunAs(bob, {"put", "/ls/solo/a", "3"}), 77, "bramah: permission_denied: /ls/solo/a ");
  EXPECT_EQ(RunAs(bob, {"cat", "/ls/solo/a"}).out, "2");
  ExpectRefused(RunAs(bob, {"put", "/ls/solo/a", "3", "--principal", "ann"}), 64,
                "bramah: usage: the principal 'ann' differs from the certificate's, 'bob'; omit --principal");
}

TEST_F(TlsCellTest, UsersHearWhyTheirCertificateIsNoGood) {
  ASSERT_NO_FATAL_FAILURE(StartEncrypted());
  const TlsName ann{"solo", 0, "ann"};
  const std::string trusted = authority_.certificate();
  const auto refuse = [&](const std::string& self, const std::string& authorities, const std::string& problem) {
    const std::string path = Make("bad", self, authorities);
    ExpectRefused(RunAs(path, {"cat", "/ls/solo/a"}), 78, "bramah: bad_certificate: " + path + ": " + problem);
  };
  refuse(authority_.Issue(ann, -3 * kOneDay, -2 * kOneDay), trusted,
         "the certificate in self.pem has expired according to this machine's clock; ");
  refuse(authority_.Issue(ann, kOneDay, 2 * kOneDay), trusted,
         "the certificate in self.pem is not valid yet according to this machine's clock; ");
  refuse(TestAuthority("solo").Issue(ann), trusted, "ca.pem does not contain the CA that issued self.pem");
  refuse(authority_.Issue({"solo", 1, ""}), trusted,
         "self.pem belongs to a replica, but a client needs a principal's certificate; ");
  const std::string one = authority_.Issue(ann);
  const std::string other = authority_.Issue(ann);
  const size_t key_end = one.find("-----BEGIN CERTIFICATE");
  refuse(one.substr(0, key_end) + other.substr(other.find("-----BEGIN CERTIFICATE")), trusted,
         "the private key does not match the certificate; ");
  refuse(one.substr(0, key_end), trusted, "the private key has no certificate; ");
  refuse("", trusted, "no unencrypted private key was found; ");
  const std::string nothing = scratch_ + "/nothing";
  ExpectRefused(RunAs(nothing, {"status"}), 78, "bramah: bad_certificate: " + nothing + ": there is no self.pem; ");
}

TEST_F(TlsCellTest, UsersHearWhatTheCellHasAgainstThem) {
  ASSERT_NO_FATAL_FAILURE(StartEncrypted());
  const std::string refused = "bramah: certificate_refused: " + environment_["BRAMAH_ENDPOINTS"] + " cannot be used: ";
  const TestAuthority unknown("solo");
  const std::string stranger =
      Make("stranger", unknown.Issue({"solo", 0, "ann"}), unknown.certificate() + authority_.certificate());
  ExpectRefused(RunAs(stranger, {"cat", "/ls/solo/a"}), 77,
                refused + "the peer does not know the CA of this side's certificate; ");
  const TestAuthority tests("test");
  const std::string neighbour =
      Make("neighbour", tests.Issue({"test", 0, "ann"}), tests.certificate() + authority_.certificate());
  ExpectRefused(RunAs(neighbour, {"cat", "/ls/solo/a"}), 77, refused + "the peer's certificate belongs to another cell; ");
  environment_.erase("BRAMAH_TLS");
  ExpectRefused(Run({"cat", "/ls/solo/a"}), 77, refused + "this replica accepts only encrypted connections; ");
  ExpectRefused(Run({"cert", "check"}), 69,
                "bramah: unavailable: no replica can be queried: this replica accepts only encrypted connections; ");
}

TEST_F(TlsCellTest, ALostOptionOpensNoCell) {
  const auto serve = [this](const std::vector<std::string>& flags) {
    std::vector<std::string> args = {"server", "--cell=solo", "--id=1", "--members=1=127.0.0.1:0", "--dir=" + scratch_ + "/1"};
    args.insert(args.end(), flags.begin(), flags.end());
    return Bramah(args);
  };
  ExpectRefused(serve({"--tls", OfReplica(1)}), 78, "bramah: no_operators: ");
  ASSERT_NO_FATAL_FAILURE(StartEncrypted());
  const std::string backup = scratch_ + "/backup";
  ASSERT_EQ(Run({"snapshot", "save", backup}).code, 0);
  EXPECT_EQ(Run({"snapshot", "save", scratch_ + "/1/identity"}).code, 64);
  servers_.clear();
  ExpectRefused(serve({}), 78, "bramah: requires_tls: ");
  ASSERT_EQ(Bramah({"snapshot", "restore", backup, "--dir", scratch_ + "/2", "--listen=127.0.0.1:1"}).code, 0);
  ExpectRefused(Bramah({"server", "--cell=solo", "--id=2", "--members=2=127.0.0.1:0", "--dir", scratch_ + "/2"}), 78,
                "bramah: requires_tls: ");
  EXPECT_NE(serve({"--tls", ""}).err.find("bad_configuration: --tls is empty"), std::string::npos);
}

TEST_F(TlsCellTest, AReplicaDoesNotStartWithWrongFiles) {
  const std::string trusted = authority_.certificate();
  const auto refuse = [&](const std::string& self, const std::string& mode, const std::string& problem) {
    const std::string path = Make("bad", self, trusted, mode);
    ExpectRefused(Serve(path), 78, "bramah: bad_certificate: " + path + ": " + problem);
  };
  const TlsName first{"solo", 1, ""};
  refuse(authority_.Issue({"solo", 2, ""}), "", "self.pem belongs to replica 2 of solo, not to replica 1 of solo; ");
  refuse(authority_.Issue({"test", 1, ""}), "", "self.pem belongs to replica 1 of test, not to replica 1 of solo; ");
  refuse(authority_.Issue({"solo", 0, "ann"}), "", "self.pem belongs to a principal, not to replica 1 of solo; ");
  refuse(authority_.Issue(first, -3 * kOneDay, -2 * kOneDay), "",
         "the certificate in self.pem has expired according to this machine's clock; ");
  refuse(authority_.Issue(first, kOneDay, 2 * kOneDay), "",
         "the certificate in self.pem is not valid yet according to this machine's clock; ");
  refuse(TestAuthority("solo").Issue(first), "", "ca.pem does not contain the CA that issued self.pem");
  refuse(authority_.Issue(first), "perhaps", "the file 'mode' does not contain accept, dial or require; ");
  ExpectRefused(Serve(scratch_ + "/nothing"), 78, "bramah: bad_certificate: " + scratch_ + "/nothing: there is no self.pem; ");
}

TEST_F(TlsCellTest, NewFilesAreUsedUnlessTheyAreWrongAndStatusSaysSo) {
  ASSERT_NO_FATAL_FAILURE(StartEncrypted());
  EXPECT_EQ(Run({"status"}).out.find("replica 1:"), std::string::npos) << "nothing is worth saying";
  Write(scratch_ + "/tls-1/self.pem", authority_.Issue({"solo", 2, ""}));
  const std::string problem =
      "self.pem belongs to replica 2 of solo, not to replica 1 of solo; use a directory created by 'bramah cert replica'";
  ASSERT_TRUE(WaitFor([&] { return Status()["replicas"][0]["tls"]["problem"] == problem; }));
  EXPECT_NE(Run({"status"}).out.find("replica 1: has not loaded its new files: " + problem + "\n"), std::string::npos);
  EXPECT_EQ(Run({"put", "/ls/solo/a", "1"}).code, 0);
  Write(scratch_ + "/tls-1/self.pem", authority_.Issue({"solo", 1, ""}, -80 * kOneDay, 10 * kOneDay));
  ASSERT_TRUE(WaitFor([&] { return Status()["replicas"][0]["tls"]["problem"].is_null(); }));
  EXPECT_EQ(Status()["replicas"][0]["tls"]["days_left"], 9);
  EXPECT_NE(Run({"status"}).out.find("replica 1: its certificate expires in 9 days; renew it\n"), std::string::npos);
  const Finished check = Run({"cert", "check"});
  ExpectRefused(check, 78, "bramah: not_in_order: ");
  EXPECT_NE(check.out.find("replica 1's certificate expires in 9 days; renew it: "), std::string::npos) << check.out;
}

// Nobody who has a certificate or may do without notices.
TEST_F(TlsCellTest, ACellGoesFromPlaintextToTlsAsCertCheckSays) {
  ASSERT_NO_FATAL_FAILURE(StartTrio("accept"));
  const auto hold = [&](const std::string& principal) {
    return StartBramah({"lock", "/ls/solo/" + principal, "--principal", principal, "--", "sh", "-c", "echo held; exec sleep 600"},
                       environment_);
  };
  const auto says = [&](const std::string& text) {
    return WaitFor([&] { return Run({"cert", "check"}).out.find(text) != std::string::npos; });
  };
  const auto set_modes = [&](const std::string& mode) {
    for (int id = 1; id <= 3; ++id) Write(scratch_ + "/tls-" + std::to_string(id) + "/mode", mode);
  };
  const auto bob = hold("bob");
  ASSERT_TRUE(WaitFor([&] { return bob->out() == "held\n"; }));
  EXPECT_TRUE(says("clients connect without TLS: 'bob' ("));
  EXPECT_TRUE(says("next: all replicas can dial each other with TLS: write dial to the mode file of every replica\n"));

  set_modes("dial");
  ASSERT_TRUE(WaitFor([&] {
    const json check = json::parse(Run({"cert", "check", "-o", "json"}).out);
    return check["faults"].size() == 1 && check["faults"][0]["code"] == "plaintext_clients" &&
           check["faults"][0]["blocks"] == true;
  })) << Run({"cert", "check"}).out;
  EXPECT_NE(Run({"status"}).out.find("connections without TLS: 'bob' ("), std::string::npos);
  EXPECT_TRUE(bob->process().running());
  bob->process().Signal(SIGTERM);
  bob->Wait();
  EXPECT_TRUE(says("write require to the mode file of every replica\n"));

  const auto carol = hold("carol");
  ASSERT_TRUE(WaitFor([&] { return carol->out() == "held\n"; }));
  set_modes("require");
  environment_["BRAMAH_TLS"] = Of("ann");
  EXPECT_TRUE(says("next: nothing is left to do: all connections are encrypted\n")) << "carol is sent away";
  EXPECT_EQ(Run({"cert", "check"}).code, 0);
}

}  // namespace
}  // namespace bramah::cli
