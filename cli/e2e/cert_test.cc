// `bramah cert`: what it makes, and what it says of what it cannot use. No cell runs here.
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "cli/testing/test_binary.h"
#include "gtest/gtest.h"
#include "net_real/tls/new_certificate.h"
#include "net_real/tls/pem.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

class CertTest : public testing::Test {
 protected:
  void SetUp() override {
    fs::remove_all(scratch_);
    fs::create_directory(scratch_);
    ASSERT_EQ(Cert({"ca", ca_, "--cell", "demo"}).code, 0);
  }
  void TearDown() override { fs::remove_all(scratch_); }

  std::string File(const std::string& name) const { return scratch_ + "/" + name; }
  static std::string Text(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  static void Write(const std::string& path, const std::string& text) { std::ofstream(path, std::ios::binary) << text; }
  static mode_t ModeOf(const std::string& path) {
    struct stat status {};
    return stat(path.c_str(), &status) == 0 ? status.st_mode & 0777 : 0;
  }

  static Finished Cert(std::vector<std::string> args) {
    args.insert(args.begin(), "cert");
    return Bramah(std::move(args));
  }
  static json Shown(const std::string& path) { return json::parse(Cert({"show", path, "-o", "json"}).out)["certificates"]; }
  Finished Ann(std::vector<std::string> more = {}) const {
    std::vector<std::string> args = {"principal", ca_, "ann", "--out", File("ann")};
    args.insert(args.end(), more.begin(), more.end());
    return Cert(args);
  }
  // That it fails so, in one line.
  static void ExpectRefused(const Finished& run, int code, const std::string& start) {
    EXPECT_EQ(run.code, code) << run.err;
    EXPECT_EQ(run.err.substr(0, start.size()), start);
    EXPECT_EQ(std::count(run.err.begin(), run.err.end(), '\n'), 1) << run.err;
    EXPECT_NE(run.err.find("; "), std::string::npos) << run.err;
  }

  const std::string scratch_ = testing::TempDir() + "/cert-test";
  const std::string ca_ = scratch_ + "/ca";
};

TEST_F(CertTest, ACaBelongsToOneCellAndKeepsItsKey) {
  EXPECT_EQ(ModeOf(ca_), 0700u);
  EXPECT_EQ(ModeOf(ca_ + "/ca.key"), 0600u);
  EXPECT_EQ(ModeOf(ca_ + "/ca.pem"), 0644u);
  const json shown = Shown(ca_ + "/ca.pem").at(0);
  EXPECT_EQ(shown["kind"], "ca");
  EXPECT_EQ(shown["uris"], json::array({"bramah://demo"}));
  EXPECT_GE(shown["days_left"], 3651);
}

TEST_F(CertTest, ReplicasGetAYearAndPrincipalsNinetyDays) {
  ASSERT_EQ(Cert({"replica", ca_, "--id", "2", "--out", File("2")}).code, 0);
  ASSERT_EQ(Ann().code, 0);
  EXPECT_EQ(ModeOf(File("2")), 0700u);
  EXPECT_EQ(ModeOf(File("2/self.pem")), 0600u);
  EXPECT_EQ(Text(File("2/ca.pem")), Text(ca_ + "/ca.pem"));
  EXPECT_NE(net_real::KeyOf(Text(File("2/self.pem"))), nullptr);
  const json replica = Shown(File("2/self.pem")).at(0);
  EXPECT_EQ(replica["kind"], "replica");
  EXPECT_EQ(replica["uris"], json::array({"bramah://demo/replica/2"}));
  EXPECT_TRUE(replica["days_left"] == 365 || replica["days_left"] == 364) << "a second may have passed";
  const json ann = Shown(File("ann/self.pem")).at(0);
  EXPECT_EQ(ann["kind"], "principal");
  EXPECT_TRUE(ann["days_left"] == 90 || ann["days_left"] == 89);
  const std::string issued = Text(ca_ + "/issued");
  for (const json& one : {replica, ann}) {
    const std::string line =
        one["serial"].get<std::string>() + " " + one["end"].get<std::string>() + " " + one["uris"][0].get<std::string>() + "\n";
    EXPECT_NE(issued.find(line), std::string::npos) << issued;
  }
}

TEST_F(CertTest, NoCertificateOutlivesItsCa) {
  ASSERT_EQ(Ann({"--days", "3652"}).code, 0);
  EXPECT_LE(Shown(File("ann/self.pem")).at(0)["end"], Shown(ca_ + "/ca.pem").at(0)["end"]);
  ExpectRefused(Ann({"--days", "3653"}), 64, "bramah: usage: --days 3653 is not in the range 1 to 3652; ");
  ExpectRefused(Ann({"--days", "0"}), 64, "bramah: usage: --days 0 is not in the range 1 to 3652; ");
}

TEST_F(CertTest, FilesAreReplacedOnlyWhenAsked) {
  ASSERT_EQ(Ann().code, 0);
  const std::string first = Text(File("ann/self.pem"));
  ExpectRefused(Ann(), 73, "bramah: exists: " + File("ann/self.pem") + " already exists; ");
  ExpectRefused(Cert({"ca", ca_, "--cell", "demo"}), 73, "bramah: exists: " + ca_ + "/ca.pem already exists; ");
  EXPECT_EQ(Text(File("ann/self.pem")), first);
  ASSERT_EQ(Ann({"--renew"}).code, 0);
  EXPECT_NE(Text(File("ann/self.pem")), first);
  EXPECT_EQ(ModeOf(File("ann/self.pem")), 0600u);
  ExpectRefused(Cert({"principal", ca_, "eve", "--out", File("ann"), "--renew"}), 73,
                "bramah: exists: " + File("ann/self.pem") + " is not the certificate of bramah://demo/principal/eve; ");
}

TEST_F(CertTest, ARenewalWarnsIfItLengthensTheLifetimeUnasked) {
  ASSERT_EQ(Ann({"--days", "2"}).code, 0);
  EXPECT_EQ(Ann({"--renew", "--days", "7"}).err, "");
  EXPECT_EQ(Ann({"--renew"}).err,
            "bramah: warning: the lifetime has grown from 7 to 90 days; to keep the shorter one, repeat this with --days 7\n");
  EXPECT_EQ(Ann({"--renew"}).err, "");
}

TEST_F(CertTest, ACellCanGoFromOneCaToAnother) {
  ASSERT_EQ(Ann().code, 0);
  ASSERT_EQ(Cert({"ca", File("next"), "--cell", "demo"}).code, 0);
  for (int i = 0; i < 2; ++i) {
    ASSERT_EQ(Cert({"principal", File("next"), "ann", "--out", File("ann"), "--renew"}).code, 0);
    EXPECT_EQ(Text(File("ann/ca.pem")), Text(ca_ + "/ca.pem") + Text(File("next/ca.pem")));
  }
}

TEST_F(CertTest, TheKeyOfACaIsNeverBesideAReplica) {
  ExpectRefused(Cert({"replica", ca_, "--id", "1", "--out", ca_, "--renew"}), 73,
                "bramah: exists: " + ca_ + " contains a CA key");
}

TEST_F(CertTest, RevokesAllCertificatesOfSomebodyOnce) {
  ASSERT_EQ(Ann().code, 0);
  const std::string first = Shown(File("ann/self.pem")).at(0)["serial"];
  ASSERT_EQ(Ann({"--renew"}).code, 0);
  const std::string second = Shown(File("ann/self.pem")).at(0)["serial"];
  ASSERT_EQ(Cert({"replica", ca_, "--id", "2", "--out", File("2")}).code, 0);
  for (const int added : {2, 0}) {
    EXPECT_EQ(json::parse(Cert({"revoke", ca_, "ann", "-o", "json"}).out)["added"], added);
    EXPECT_EQ(Text(ca_ + "/revoked"), first + "\n" + second + "\n");
  }
  EXPECT_NE(Cert({"revoke", ca_, "--replica", "2"}).out.find("Copy it to every replica"), std::string::npos);
  EXPECT_EQ(Text(ca_ + "/revoked"),
            first + "\n" + second + "\n" + Shown(File("2/self.pem")).at(0)["serial"].get<std::string>() + "\n");
  ExpectRefused(Cert({"revoke", ca_, "eve"}), 64, "bramah: unknown_name: ");
  ExpectRefused(Cert({"revoke", ca_}), 64, "bramah: usage: exactly one name is required; ");
  ExpectRefused(Cert({"revoke", ca_, "ann", "--replica", "2"}), 64, "bramah: usage: exactly one name is required; ");
}

TEST_F(CertTest, AListThatIsDamagedRevokesNothing) {
  ASSERT_EQ(Ann().code, 0);
  Write(ca_ + "/issued", Text(ca_ + "/issued") + "half a line\n");
  ExpectRefused(Cert({"revoke", ca_, "ann"}), 65, "bramah: damaged: line 2 of " + ca_ + "/issued ");
  EXPECT_FALSE(fs::exists(ca_ + "/revoked"));
}

TEST_F(CertTest, WhatHasEndedIsShownAndSaid) {
  const auto now = std::chrono::system_clock::now();
  const net_real::KeyPtr key = net_real::NewKey();
  const net_real::X509Ptr past =
      net_real::NewAuthority("old", {now - std::chrono::hours(49), now - std::chrono::hours(25)}, key.get());
  Write(File("past"), net_real::PemOf(past.get()) + Text(ca_ + "/ca.pem"));
  const Finished run = Cert({"show", File("past")});
  ExpectRefused(run, 78, "bramah: expired: a certificate in " + File("past") + " has expired: ");
  EXPECT_NE(run.out.find("ca bramah://old, has expired\n"), std::string::npos) << run.out;
  EXPECT_EQ(Shown(File("past")).at(0)["days_left"], -2);
  EXPECT_EQ(Shown(File("past")).size(), 2u);
  Write(ca_ + "/ca.pem", net_real::PemOf(past.get()));
  Write(ca_ + "/ca.key", net_real::PemOf(key.get()));
  ExpectRefused(Ann(), 78, "bramah: expired: the CA in " + ca_ + " has expired; ");
}

// ------------------------------------------------------------------------------------------------------------- bad input

TEST_F(CertTest, ADirectoryWithoutACaIsSaidToBeOne) {
  fs::create_directory(File("empty"));
  ExpectRefused(Cert({"principal", File("empty"), "ann", "--out", File("x")}), 73,
                "bramah: no_ca: " + File("empty") + " contains no CA; ");
  ExpectRefused(Cert({"revoke", File("none"), "ann"}), 73, "bramah: no_ca: " + File("none") + " contains no CA; ");
  EXPECT_FALSE(fs::exists(File("x")));
}

TEST_F(CertTest, TheOrderOfDirectoryAndNameIsSaid) {
  for (const Finished& run : {Cert({"principal", "ann", ca_, "--out", File("x")}), Cert({"revoke", "ann", ca_})}) {
    ExpectRefused(run, 73, "bramah: no_ca: ann contains no CA; name the directory of the CA first: " + ca_ + " ann\n");
  }
}

TEST_F(CertTest, AKeyOfAnotherCaIsRefused) {
  ASSERT_EQ(Cert({"ca", File("other"), "--cell", "demo"}).code, 0);
  fs::copy_file(File("other/ca.key"), ca_ + "/ca.key", fs::copy_options::overwrite_existing);
  ExpectRefused(Ann(), 73, "bramah: wrong_key: " + ca_ + "/ca.key does not match the ca.pem in its directory; ");
}

TEST_F(CertTest, KeyAndCertificateThatChangedPlacesAreRefused) {
  fs::rename(ca_ + "/ca.key", File("key"));
  fs::rename(ca_ + "/ca.pem", ca_ + "/ca.key");
  fs::rename(File("key"), ca_ + "/ca.pem");
  ExpectRefused(Ann(), 65, "bramah: no_certificate: " + ca_ + "/ca.pem contains no certificate; ");
}

TEST_F(CertTest, TruncatedFilesAreRefused) {
  const std::string certificate = Text(ca_ + "/ca.pem");
  const std::string key = Text(ca_ + "/ca.key");
  Write(ca_ + "/ca.key", key.substr(0, key.size() / 2));
  ExpectRefused(Ann(), 65, "bramah: damaged: " + ca_ + "/ca.key contains no key ");
  Write(ca_ + "/ca.pem", certificate.substr(0, certificate.size() / 2));
  ExpectRefused(Ann(), 65, "bramah: damaged: a certificate in " + ca_ + "/ca.pem is damaged or truncated; ");
  ExpectRefused(Cert({"show", ca_ + "/ca.pem"}), 65,
                "bramah: damaged: a certificate in " + ca_ + "/ca.pem is damaged or truncated; ");
}

TEST_F(CertTest, ACertificateOfAReplicaIsNoCa) {
  ASSERT_EQ(Cert({"replica", ca_, "--id", "2", "--out", File("2")}).code, 0);
  fs::copy_file(File("2/self.pem"), ca_ + "/ca.pem", fs::copy_options::overwrite_existing);
  ExpectRefused(Ann(), 73, "bramah: no_ca: " + ca_ + "/ca.pem is not a cell's CA; ");
}

TEST_F(CertTest, NamesThatNobodyMayHaveAreRefused) {
  for (const std::string name : {"", "a b", "a\nb", "\xff", "\xc2\x85"}) {
    ExpectRefused(Cert({"principal", ca_, name, "--out", File("x")}), 64, "bramah: usage: '");
  }
  ExpectRefused(Cert({"principal", ca_, std::string(256, 'x'), "--out", File("x")}), 64, "bramah: usage: 'xxx");
  ExpectRefused(Cert({"replica", ca_, "--id", "0", "--out", File("x")}), 64, "bramah: usage: 0 is not a valid replica id; ");
  ExpectRefused(Cert({"replica", ca_, "--id", "4294967296", "--out", File("x")}), 64, "bramah: usage: ");
  for (const std::string cell : {"", "a/b", "local", "..", "a\nb"}) {
    ExpectRefused(Cert({"ca", File("new"), "--cell", cell}), 64, "bramah: usage: '");
  }
  EXPECT_FALSE(fs::exists(File("x")) || fs::exists(File("new")));
}

TEST_F(CertTest, PlacesThatCannotBeWrittenAreNamed) {
  Write(File("file"), "");
  ExpectRefused(Cert({"ca", "/proc/none", "--cell", "demo"}), 74, "bramah: cannot_write: cannot create /proc/none: ");
  ExpectRefused(Cert({"ca", File("file"), "--cell", "demo"}), 74,
                "bramah: cannot_write: cannot create " + File("file") + ": Not a directory; ");
  ExpectRefused(Cert({"replica", ca_, "--id", "1", "--out", "/proc/none"}), 74,
                "bramah: cannot_write: cannot create /proc/none: ");
  EXPECT_EQ(Text(ca_ + "/issued"), "");
}

TEST_F(CertTest, ADirectoryIsNoFile) {
  ExpectRefused(Cert({"show", ca_}), 74, "bramah: io: cannot read " + ca_ + ": Is a directory; ");
  fs::create_directories(File("ann/self.pem"));
  ExpectRefused(Ann({"--renew"}), 74, "bramah: io: cannot read " + File("ann/self.pem") + ": Is a directory; ");
}

TEST_F(CertTest, ShowAnswersToAnyBytes) {
  const std::string whole = Text(ca_ + "/ca.pem");
  for (size_t at = 0; at < whole.size(); at += 97) {
    std::string bytes = whole;
    bytes[at] = static_cast<char>(bytes[at] ^ 0x81);
    Write(File("bytes"), bytes);
    ExpectRefused(Cert({"show", File("bytes")}), 65, "bramah: ");
  }
  Write(File("bytes"), "");
  ExpectRefused(Cert({"show", File("bytes")}), 65, "bramah: no_certificate: ");
}

}  // namespace
}  // namespace bramah::cli
