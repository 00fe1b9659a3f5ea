#include "cli/local_cell/cell_certificates.h"

#include <stdlib.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;
using net_real::TlsDirectory;
using net_real::TlsMode;

class CellCertificatesTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_FALSE(directory_.Open("", "demo", 2).has_value()); }

  std::string File(const std::string& name) const { return directory_.path() + "/tls/" + name; }
  // Who a client with tls/user is; empty if that is no good.
  std::string User() const {
    TlsDirectory user;
    return user.Open(certificates_.UserPath(), {}).has_value() ? "" : user.current().self.principal;
  }
  // How replica `id` would speak; empty if it could not be started.
  std::string ModeOf(uint32_t id) const {
    TlsDirectory replica;
    if (replica.Open(certificates_.ReplicaPath(id), {.cell = "demo", .replica = id}).has_value()) return "";
    return NameOf(replica.current().mode);
  }

  CellDirectory directory_;  // a temporary one
  CellCertificates certificates_{directory_, "ann"};
};

TEST_F(CellCertificatesTest, ReplicasAndTheUserCanUseWhatIsMade) {
  EXPECT_FALSE(certificates_.exist());
  ASSERT_FALSE(certificates_.Make(TlsMode::kAccept).has_value());
  ASSERT_FALSE(certificates_.Renew("").has_value());
  EXPECT_TRUE(certificates_.exist());
  EXPECT_EQ(User(), "ann");
  EXPECT_EQ(ModeOf(1) + " " + ModeOf(2), "accept accept");
}

TEST_F(CellCertificatesTest, WhatAnInterruptedCommandHasLeftIsMadeAnew) {
  fs::create_directories(directory_.path() + "/tls.part/ca");
  std::ofstream(directory_.path() + "/tls.part/ca/ca.key") << "half a k";
  EXPECT_FALSE(certificates_.exist());
  ASSERT_FALSE(certificates_.Make(TlsMode::kRequire).has_value());
  EXPECT_FALSE(certificates_.Renew("").has_value());
}

TEST_F(CellCertificatesTest, TheUserStaysWhoHeIsUntilAnotherNameIsGiven) {
  ASSERT_FALSE(certificates_.Make(TlsMode::kRequire).has_value());
  ASSERT_FALSE(certificates_.Renew("bob").has_value());
  EXPECT_EQ(User(), "bob");
  ASSERT_FALSE(certificates_.Renew("").has_value());
  EXPECT_EQ(User(), "bob");
  ASSERT_FALSE(certificates_.Renew("eve").has_value());
  EXPECT_EQ(User(), "eve");
  const std::optional<net_real::Failure> refused = certificates_.Renew("two words");
  ASSERT_TRUE(refused.has_value());
  EXPECT_EQ(refused->exit_code, 64);
  EXPECT_EQ(User(), "eve");
}

TEST_F(CellCertificatesTest, AUserWithoutALoginNameHasToSayWhoHeIs) {
  const CellCertificates nameless(directory_, "");
  ASSERT_FALSE(nameless.Make(TlsMode::kRequire).has_value());
  const std::optional<net_real::Failure> refused = nameless.Renew("");
  ASSERT_TRUE(refused.has_value());
  EXPECT_EQ(refused->remedy, "pass --principal");
}

TEST_F(CellCertificatesTest, ANewReplicaSpeaksAsTheOthersDo) {
  ASSERT_FALSE(certificates_.Make(TlsMode::kAccept).has_value());
  ASSERT_FALSE(certificates_.Renew("").has_value());
  ASSERT_FALSE(certificates_.SetMode(TlsMode::kDial).has_value());
  ASSERT_FALSE(certificates_.Equip(3).has_value());
  EXPECT_EQ(ModeOf(1) + " " + ModeOf(2) + " " + ModeOf(3), "dial dial dial");
  certificates_.Remove(3);
  EXPECT_FALSE(fs::exists(File("replica-3")));
}

TEST_F(CellCertificatesTest, WithoutRoomForNewCertificatesThePresentOnesDo) {
  ASSERT_FALSE(certificates_.Make(TlsMode::kRequire).has_value());
  ASSERT_FALSE(certificates_.Renew("").has_value());
  fs::create_directory(File("ca/issued.part"));  // where the CA would write first
  EXPECT_FALSE(certificates_.Renew("").has_value());
  EXPECT_EQ(User() + " " + ModeOf(1), "ann require");
  EXPECT_TRUE(certificates_.Equip(3).has_value()) << "it has none";
}

}  // namespace
}  // namespace bramah::cli
