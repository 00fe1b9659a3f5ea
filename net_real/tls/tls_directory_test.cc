#include "net_real/tls/tls_directory.h"

#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <string>

#include "gtest/gtest.h"
#include "net_real/testing/authority.h"
#include "net_real/testing/external_ca.h"
#include "net_real/tls/certificate.h"

namespace bramah::net_real {
namespace {

const TlsDirectory::Owner kFirst{"demo", 1};

class TlsDirectoryTest : public testing::Test {
 protected:
  TlsDirectoryTest() : path_(testing::TempDir() + "/" + testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::filesystem::remove_all(path_);
    std::filesystem::create_directory(path_);
    Write("self.pem", authority_.Issue({"demo", 1, ""}));
    Write("ca.pem", authority_.certificate());
  }

  void Write(const std::string& name, const std::string& text) const {
    std::ofstream(path_ + "/" + name) << text;
    chmod((path_ + "/" + name).c_str(), 0600);
  }
  // What is wrong with the files, without their path; empty: nothing.
  std::string Fault(const TlsDirectory::Owner& owner = kFirst) const {
    const auto failure = TlsDirectory().Open(path_, owner);
    return failure.has_value() ? failure->cause.substr(path_.size() + 2) : "";
  }
  // Much later than the time before.
  Time Next() { return now_ += 100 * kSecond; }

  const TestAuthority authority_;
  const std::string path_;
  Time now_ = kSecond;
};

TEST_F(TlsDirectoryTest, SaysWhoTheProcessIs) {
  TlsDirectory directory;
  ASSERT_FALSE(directory.Open(path_, kFirst).has_value());
  EXPECT_EQ(directory.current().self.replica, 1u);
  EXPECT_EQ(directory.current().mode, TlsMode::kRequire) << "what is safe needs no file";
  EXPECT_EQ(directory.current().warning, "");
  EXPECT_EQ(directory.current().trusted.at(0).name, "bramah://demo");
  EXPECT_EQ(directory.current().trusted.at(0).sha256.size(), 64u);
}

TEST_F(TlsDirectoryTest, TakesFilesAsKubernetesMountsThem) {
  const std::string self = authority_.Issue({"demo", 1, ""});
  const size_t certificate = self.find("-----BEGIN CERT");
  Write("tls.key", self.substr(0, certificate));
  Write("tls.crt", self.substr(certificate));
  Write("ca.crt", authority_.certificate());
  std::filesystem::remove(path_ + "/self.pem");
  std::filesystem::remove(path_ + "/ca.pem");
  EXPECT_EQ(Fault(), "");
}

TEST_F(TlsDirectoryTest, NamesWhatIsWrong) {
  Write("mode", "maybe");
  EXPECT_EQ(Fault(), "the file 'mode' does not contain accept, dial or require");
  Write("mode", " accept\n");
  Write("revoked", "0A1B\r\n\nann\n");
  EXPECT_EQ(Fault(), "a line of the file 'revoked' is not a serial number");
  Write("revoked", "0A1B\r\n\n");
  EXPECT_EQ(Fault(), "");
  Write("self.pem", authority_.Issue({"demo", 1, ""}, 364 * kDay, 365 * kDay));
  EXPECT_EQ(Fault(), "the certificate in self.pem is not valid yet according to this machine's clock")
      << "a clock that is a year behind";
  Write("self.pem", authority_.Issue({"demo", 1, ""}, -366 * kDay, -365 * kDay));
  EXPECT_EQ(Fault(), "the certificate in self.pem has expired according to this machine's clock") << "or a year ahead";
  EXPECT_EQ(Fault({"demo", 1, std::chrono::days(366)}), "") << "the operator asked for it";
  Write("self.pem", TestAuthority().Issue({"demo", 1, ""}));
  EXPECT_EQ(Fault(), "ca.pem does not contain the CA that issued self.pem");
  std::filesystem::remove(path_ + "/self.pem");
  EXPECT_EQ(Fault(), "there is no self.pem");
  Write("self.pem", std::string(2 << 20, 'x'));
  EXPECT_EQ(Fault(), path_ + "/self.pem is larger than 1 MiB");
}

TEST_F(TlsDirectoryTest, WarnsOfAKeyThatOthersCanRead) {
  chmod((path_ + "/self.pem").c_str(), 0644);
  TlsDirectory directory;
  ASSERT_FALSE(directory.Open(path_, kFirst).has_value());
  EXPECT_EQ(directory.current().warning, "others can read the private key; chmod 600 it, and issue a new one");
}

TEST_F(TlsDirectoryTest, TheOwnGroupMayReadTheKeyOnlyInASetGroupIdFolder) {
  chmod((path_ + "/self.pem").c_str(), 0440);
  for (const mode_t folder : {0755, 02755}) {
    chmod(path_.c_str(), folder);
    TlsDirectory directory;
    ASSERT_FALSE(directory.Open(path_, kFirst).has_value());
    EXPECT_EQ(directory.current().warning.empty(), folder == 02755);
  }
}

TEST_F(TlsDirectoryTest, NewFilesComeIntoForceOnlyIfTheyAreGood) {
  TlsDirectory directory;
  ASSERT_FALSE(directory.Open(path_, kFirst).has_value());
  const std::string first = directory.current().self.serial;
  EXPECT_EQ(directory.Refresh(Next()), "") << "nothing has changed";
  Write("self.pem", authority_.Issue({"demo", 2, ""}));
  const std::string refusal = directory.Refresh(Next());
  EXPECT_NE(refusal.find("are not used: self.pem belongs to replica 2 of demo"), std::string::npos) << refusal;
  EXPECT_EQ(directory.current().self.serial, first);
  EXPECT_NE(directory.problem(), "");
  EXPECT_EQ(directory.Refresh(Next()), "") << "told once";
  Write("self.pem", authority_.Issue({"demo", 1, ""}));
  Write("mode", "dial");
  EXPECT_EQ(directory.Refresh(now_ + kSecond), "") << "it looks now and then only";
  EXPECT_EQ(directory.Refresh(Next()), "the new files in " + path_ + " are in force, mode dial");
  EXPECT_NE(directory.current().self.serial, first);
  EXPECT_EQ(directory.problem(), "");
}

TEST_F(TlsDirectoryTest, WhoCopiesADirectoryWithoutItsModeLocksNobodyOut) {
  Write("mode", "accept");
  TlsDirectory directory;
  ASSERT_FALSE(directory.Open(path_, kFirst).has_value());
  std::filesystem::remove(path_ + "/mode");
  EXPECT_NE(directory.Refresh(Next()).find("are not used: the file 'mode' was removed"), std::string::npos);
  EXPECT_EQ(directory.current().mode, TlsMode::kAccept);
}

TEST_F(TlsDirectoryTest, NamesTheMissingHalfOfAKubernetesSecret) {
  std::filesystem::rename(path_ + "/self.pem", path_ + "/tls.crt");
  EXPECT_EQ(Fault(), "there is tls.crt but no tls.key");
  std::filesystem::rename(path_ + "/tls.crt", path_ + "/tls.key");
  EXPECT_EQ(Fault(), "there is tls.key but no tls.crt");
}

TEST_F(TlsDirectoryTest, AcceptsTheUsualFormsOfAnExternalCasFiles) {
  const ExternalCertificate root = ExternalCa("root", nullptr);
  const ExternalCertificate issuing = ExternalCa("issuing", &root);
  const ExternalCertificate own = ExternalLeaf("URI:bramah://demo/replica/1", issuing);
  const ExternalCertificate aliased = ExternalLeaf("URI:spiffe://example/a,URI:bramah://demo/replica/1,DNS:localhost", issuing);
  const std::string mark = "\xef\xbb\xbf";
  const struct {
    const char* form;
    std::string key, chain, trusted;
  } forms[] = {
      {"leaf first", own.KeyPem(), own.Pem() + issuing.Pem(), root.Pem()},
      {"leaf last", own.KeyPem(), root.Pem() + issuing.Pem() + own.Pem(), root.Pem()},
      {"only the intermediate is trusted", own.KeyPem(), own.Pem(), issuing.Pem()},
      {"both are trusted", own.KeyPem(), own.Pem(), issuing.Pem() + root.Pem()},
      {"byte-order marks", mark + own.KeyPem(), mark + own.Pem() + issuing.Pem(), mark + root.Pem()},
      {"other names", aliased.KeyPem(), aliased.Pem() + issuing.Pem(), root.Pem()},
  };
  std::filesystem::remove(path_ + "/self.pem");
  for (const auto& [form, key, chain, trusted] : forms) {
    Write("tls.key", key);
    Write("tls.crt", chain);
    Write("ca.pem", trusted);
    EXPECT_EQ(Fault(), "") << form;
  }
  Write("ca.pem", ExternalCa("sibling", &root).Pem());
  EXPECT_TRUE(Fault().starts_with("ca.pem does not contain the CA")) << "trust in an intermediate does not extend to its root";
}

TEST_F(TlsDirectoryTest, ACertificateMustServeEveryEndThatItsOwnerTakes) {
  const ExternalCertificate root = ExternalCa("root", nullptr);
  Write("ca.pem", root.Pem());
  const auto usable = [&](const std::string& name, const std::string& usage, const TlsDirectory::Owner& owner) {
    const ExternalCertificate own = ExternalLeaf("URI:bramah://demo/" + name, root, usage);
    Write("self.pem", own.KeyPem() + own.Pem());
    const std::string fault = Fault(owner);
    EXPECT_TRUE(fault.empty() || fault.find("is not valid for TLS") != std::string::npos) << fault;
    return fault.empty();
  };
  EXPECT_TRUE(usable("replica/1", "serverAuth,clientAuth", kFirst));
  EXPECT_FALSE(usable("replica/1", "serverAuth", kFirst));
  EXPECT_FALSE(usable("replica/1", "clientAuth", kFirst));
  EXPECT_TRUE(usable("principal/ann", "clientAuth", {}));
  EXPECT_FALSE(usable("principal/ann", "serverAuth", {}));
}

TEST_F(TlsDirectoryTest, ACertificateThatEndsWithItsCaGetsTheNoticeOfTheCa) {
  const ExternalCertificate root = ExternalCa("root", nullptr);
  const ExternalCertificate own = ExternalLeaf("URI:bramah://demo/replica/1", root);
  ASSERT_EQ(X509_set1_notAfter(own.certificate.get(), X509_get0_notAfter(root.certificate.get())), 1);
  ASSERT_GT(X509_sign(own.certificate.get(), root.key.get(), EVP_sha256()), 0);
  Write("ca.pem", root.Pem());
  Write("self.pem", own.KeyPem() + own.Pem());
  TlsDirectory directory;
  ASSERT_FALSE(directory.Open(path_, kFirst).has_value());
  EXPECT_EQ(directory.current().self.expiring_issuer, "/CN=root");
}

TEST_F(TlsDirectoryTest, TheEarliestExpiryInTheChainCounts) {
  const ExternalCertificate root = ExternalCa("root", nullptr);
  Write("ca.pem", root.Pem());
  const auto write_with_issuer_until = [&](std::chrono::hours end) {
    const ExternalCertificate issuing = ExternalCa("issuing", &root, end);
    const ExternalCertificate own = ExternalLeaf("URI:bramah://demo/replica/1", issuing);
    Write("self.pem", own.KeyPem() + own.Pem() + issuing.Pem());
    return EndOf(issuing.certificate.get());
  };
  const auto end = write_with_issuer_until(2 * kDay);
  TlsDirectory directory;
  ASSERT_FALSE(directory.Open(path_, kFirst).has_value());
  EXPECT_EQ(directory.current().self.end, end);
  EXPECT_EQ(directory.current().self.expiring_issuer, "/CN=issuing");
  write_with_issuer_until(-kDay);
  EXPECT_EQ(Fault({"demo", 1, std::chrono::days(7)}),
            "the CA /CN=issuing in the chain of self.pem has expired according to this machine's clock");
}

TEST_F(TlsDirectoryTest, SerialNumbersAreComparedAsNumbers) {
  for (const char* spelling : {"0ABC", "ABC", "abc", "0a:bc", "00:0A:BC", "0xABC", "serial=0ABC", " 000abc\r"}) {
    Write("revoked", spelling);
    TlsDirectory directory;
    ASSERT_FALSE(directory.Open(path_, kFirst).has_value()) << spelling;
    EXPECT_EQ(directory.current().revoked, std::set<std::string>{"0ABC"}) << spelling;
  }
}

TEST_F(TlsDirectoryTest, ARevokedOwnCertificateIsAProblemUntilItIsRenewed) {
  TlsDirectory running;
  ASSERT_FALSE(running.Open(path_, kFirst).has_value());
  Write("revoked", running.current().self.serial + "\n");
  EXPECT_NE(running.Refresh(Next()).find(kOwnCertificateRevoked), std::string::npos);
  EXPECT_EQ(running.current().revoked.size(), 1U);
  TlsDirectory restarted;
  ASSERT_FALSE(restarted.Open(path_, kFirst).has_value());
  EXPECT_EQ(restarted.problem(), kOwnCertificateRevoked);
  Write("self.pem", authority_.Issue({"demo", 1, ""}));
  running.Refresh(Next());
  EXPECT_EQ(running.problem(), "");
}

TEST_F(TlsDirectoryTest, TheListOfOneCaDoesNotUndoTheRevocationsOfAnother) {
  const TestAuthority next;
  Write("ca.pem", authority_.certificate() + next.certificate());
  Write("revoked", "0A\n");
  TlsDirectory directory;
  ASSERT_FALSE(directory.Open(path_, kFirst).has_value());
  Write("revoked", "0B\n");
  EXPECT_NE(directory.Refresh(Next()).find("has lost serial numbers such as 0A"), std::string::npos);
  EXPECT_EQ(directory.Refresh(Next()), "") << "logged once";
  EXPECT_EQ(directory.current().revoked, (std::set<std::string>{"0A", "0B"}));
  EXPECT_NE(directory.problem(), "");
  Write("revoked", "0B\n0A\n");
  directory.Refresh(Next());
  EXPECT_EQ(directory.problem(), "");
}

}  // namespace
}  // namespace bramah::net_real
