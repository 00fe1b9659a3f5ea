// The options and files around the ZooKeeper port. Real clients are in tools/zookeeper.
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "cli/testing/test_binary.h"
#include "cli/testing/test_servers.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

class ZooKeeperTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    data_ = scratch_ + "/data";
    backup_ = scratch_ + "/backup";
    std::filesystem::create_directories(data_ + "/version-2");
    for (const std::string name : {"/log.1", "/snapshot.0"})
      std::ofstream(data_ + "/version-2" + name) << std::ifstream("testdata/zookeeper" + name).rdbuf();
  }

  void ExpectRefused(const std::vector<std::string>& arguments, int code, const std::string& words) {
    const Finished run = Run(arguments);
    EXPECT_EQ(run.code, code) << run.err;
    EXPECT_NE(run.err.find(words), std::string::npos) << run.err;
  }

  std::string data_;
  std::string backup_;
};

TEST_F(ZooKeeperTest, PlaintextNeedsTheNameOfAPrincipal) {
  for (const std::string value : {"false", "True", "off", "127.0.0.1:2181"}) {
    ExpectRefused({"server", "--cell", "c", "--id", "1", "--dir", scratch_ + "/1", "--members", "1=127.0.0.1:1", "--zookeeper",
                   "127.0.0.1:2", "--zookeeper-plaintext=" + value},
                  78, "takes the name of a principal");
  }
}

TEST_F(ZooKeeperTest, NothingIsWrittenAmongZooKeepersFiles) {
  ExpectRefused({"snapshot", "import", data_, data_ + "/version-2/log.1"}, 64, "among ZooKeeper's files");
  ASSERT_EQ(Run({"snapshot", "import", data_, backup_}).code, 0);
  for (const std::string& place : {data_, data_ + "/version-2"}) {
    ExpectRefused({"snapshot", "restore", backup_, "--dir", place, "--listen", "127.0.0.1:1"}, 73, "snapshot import");
    ExpectRefused({"server", "--cell", "c", "--id", "1", "--dir", place, "--members", "1=127.0.0.1:1"}, 73, "snapshot import");
  }
  ExpectRefused({"snapshot", "info", data_ + "/version-2/snapshot.0"}, 65, "snapshot import");
}

TEST_F(ZooKeeperTest, ALogThatWasCompressedIsNotSkipped) {
  std::ofstream(data_ + "/version-2/log.6.gz") << "anything";
  ExpectRefused({"snapshot", "import", data_, backup_}, 65, "log.6.gz is a log that was compressed");
  EXPECT_FALSE(std::filesystem::exists(backup_));
}

TEST_F(ZooKeeperTest, ARenewedCertificateKeepsItsHosts) {
  const std::string ca = scratch_ + "/ca";
  const std::string out = scratch_ + "/out";
  ASSERT_EQ(Run({"cert", "ca", ca, "--cell", "c"}).code, 0);
  ASSERT_EQ(Run({"cert", "replica", ca, "--id", "1", "--out", out, "--host", "zk.example,10.0.0.1,::1"}).code, 0);
  ASSERT_EQ(Run({"cert", "replica", ca, "--id", "1", "--out", out, "--renew"}).code, 0);
  EXPECT_NE(Run({"cert", "show", out + "/self.pem"}).out.find("/replica/1 zk.example 10.0.0.1 ::1,"), std::string::npos);
}

}  // namespace
}  // namespace bramah::cli
