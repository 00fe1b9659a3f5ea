// Replicas that share one command line, as the pods of a StatefulSet do, and lose their directories.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cli/testing/test_servers.h"
#include "cli/testing/test_volume.h"
#include "core/api/files.h"

namespace bramah::cli {
namespace {

class RejoiningTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    for (int pod = 1; pod <= 3; ++pod) at_[pod] = TakePort();
    members_ = "1=" + at_[1] + ",2=" + at_[2] + ",3=" + at_[3];
    Must({"cert", "ca", In("ca"), "--cell", "demo"});
    Must({"cert", "replica", In("ca"), "--any", "--out", In("any")});
    Must({"cert", "principal", In("ca"), "ops", "--out", In("ops")});
    environment_ = {{"BRAMAH_ENDPOINTS", at_[1] + "," + at_[2] + "," + at_[3]}, {"BRAMAH_TLS", In("ops")}};
    std::ofstream(In("spares")) << environment_["BRAMAH_ENDPOINTS"];
  }

  std::string In(const std::string& name) const { return scratch_ + "/" + name; }
  std::string Must(std::vector<std::string> args) {
    args.emplace_back("--timeout=60s");
    const Finished finished = Run(args);
    EXPECT_EQ(finished.code, 0) << finished.err;
    return finished.out;
  }
  Background& StartPod(int pod, const std::string& certificate = "any") {
    pods_[pod] = &StartServer("demo", pod, {"--members", members_, "--operators", "ops", "--rejoin", "--tls", In(certificate)});
    return *pods_[pod];
  }
  void Kill(int pod) {
    pods_[pod]->process().Signal(SIGKILL);
    pods_[pod]->Wait();
  }
  void Wipe(int pod) {
    Kill(pod);
    std::filesystem::remove_all(In(std::to_string(pod)));
  }
  bool Logs(int pod, const std::string& text) {
    return WaitFor([&] { return pods_[pod]->err().find(text) != std::string::npos; });
  }
  bool Reports(const std::string& text) {
    return WaitFor([&] { return Run({"status"}).out.find(text) != std::string::npos; });
  }
  // Each replica leads once, so that the cell records its disk.
  void Found() {
    for (const int pod : {1, 2, 3}) StartPod(pod);
    Must({"put", "/ls/demo/f", "kept"});
    for (const char* const id : {"3", "2", "1"}) Must({"members", "transfer", id});
  }

  std::map<int, std::string> at_;
  std::string members_;
  std::map<int, Background*> pods_;
};

TEST_F(RejoiningTest, ALostReplicaIsReplacedAndRestartsWithTheSameCommand) {
  Found();
  Wipe(3);
  StartPod(3);
  const auto watcher = StartBramah({"members", "watch", "--spares", In("spares"), "--dead-for", "2s"}, environment_);
  ASSERT_TRUE(WaitFor([&] { return watcher->out().find("replaced replica 3 by replica 19") != std::string::npos; }))
      << watcher->err() << pods_[3]->err();
  EXPECT_FALSE(std::filesystem::exists(In("3.former-3")));
  Kill(3);
  StartPod(3);
  Kill(1);
  EXPECT_EQ(Must({"cat", "/ls/demo/f"}), "kept");
}

TEST_F(RejoiningTest, ARemovedReplicaKeepsItsLogBesideItsNewDirectory) {
  Found();
  Must({"members", "remove", "3"});
  ASSERT_TRUE(Logs(3, "bramah members add 19=" + at_[3])) << pods_[3]->err();
  EXPECT_THAT(Must({"log", "inspect", In("3.former-3"), "--last", "100"}), testing::HasSubstr("/f"));
  Must({"members", "add", "19=" + at_[3]});
}

TEST_F(RejoiningTest, AFormerDirectoryGivesWayOnlyToASuccessorThatIsAMemberAndLacksSpace) {
  constexpr uint64_t kVolumeBytes = 32 << 20;
  const SmallVolume volume(In("volume"), kVolumeBytes);
  if (!volume.mounted()) GTEST_SKIP() << "run the test as root";
  const auto fill = [](const std::string& file) { std::ofstream(file) << std::string(kVolumeBytes, 'x'); };
  const auto write = [this] {
    for (int i = 0; i < 30; ++i) Must({"put", "/ls/demo/large", std::string(100'000, 'x')});
  };
  for (const int pod : {1, 2}) StartPod(pod);
  pods_[3] = &StartServer("demo", 3,
                          {"--members", members_, "--operators=ops", "--rejoin", "--tls", In("any"), "--dir", In("volume/3")});
  write();
  Must({"members", "remove", "3"});
  ASSERT_TRUE(Logs(3, "is waiting as a spare")) << pods_[3]->err();

  const std::string former = In("volume/3.former-3");
  const std::string identity = former + "/" + FileName({FileKind::kIdentity, 0});
  Must({"members", "add", "19=" + at_[3]});
  EXPECT_TRUE(std::filesystem::exists(identity));

  std::ofstream(former + "/notes") << "of an operator";
  fill(former + "/" + FileName({FileKind::kSnapshot, 1}));
  Kill(1);
  write();
  EXPECT_TRUE(Logs(3, "deleted the replica's files in")) << pods_[3]->err();
  EXPECT_FALSE(std::filesystem::exists(identity));
  EXPECT_TRUE(std::filesystem::exists(former + "/notes"));
}

TEST_F(RejoiningTest, ADamagedDirectoryIsSetAsideOnlyWhileTheCellHasAMaster) {
  Found();
  for (const int pod : {1, 2, 3}) Kill(pod);
  std::filesystem::remove(In("3/" + FileName({FileKind::kIdentity, 0})));
  EXPECT_THAT(StartPod(3).Wait().err, testing::HasSubstr("when the other replicas have a master"));
  EXPECT_FALSE(std::filesystem::exists(In("3.former-3")));
  for (const int pod : {1, 2}) StartPod(pod);
  Must({"put", "/ls/demo/f", "served"});
  StartPod(3);
  ASSERT_TRUE(Logs(3, "bramah members add 19=" + at_[3])) << pods_[3]->err();
  EXPECT_THAT(pods_[3]->err(), testing::HasSubstr("has files but no identity"));
  EXPECT_FALSE(std::filesystem::is_empty(In("3.former-3")));
}

TEST_F(RejoiningTest, TwoEmptyReplicasWaitForTheThirdWhichThenClaimsThem) {
  Found();
  Kill(3);
  for (const int pod : {1, 2}) Wipe(pod);
  for (const int pod : {1, 2}) StartPod(pod);
  EXPECT_TRUE(Reports("replica 1 has an empty directory, and bootstraps no cell without replica 3;"));
  EXPECT_TRUE(Reports("replica 2 has an empty directory, and bootstraps no cell without replica 3;"));
  StartPod(3);
  EXPECT_TRUE(Reports("replica 1 has no place in its cell"));
}

TEST_F(RejoiningTest, ACertificateOfOneReplicaOrOfAnotherCellIsRefusedAtTheStart) {
  Must({"cert", "replica", In("ca"), "--id", "1", "--out", In("one")});
  EXPECT_THAT(StartPod(1, "one").Wait().err, testing::HasSubstr("'bramah cert replica --any'"));
  Must({"cert", "ca", In("other-ca"), "--cell", "other"});
  Must({"cert", "replica", In("other-ca"), "--any", "--out", In("other")});
  EXPECT_THAT(StartPod(1, "other").Wait().err, testing::HasSubstr("any replica of other, not to any replica of demo"));
}

TEST_F(RejoiningTest, WithoutTheOptionAMemberThatJoinedLaterStartsFromTheFoundersList) {
  Found();
  const std::vector<std::string> place = {"--listen", TakePort(), "--tls", In("any")};
  const auto start = [&](const std::string& option, const std::string& value) {
    std::vector<std::string> flags = place;
    flags.insert(flags.end(), {option, value});
    pods_[4] = &StartServer("demo", 4, flags);
  };
  start("--members", members_);
  EXPECT_EQ(pods_[4]->Wait().code, 78) << "its directory is still empty";
  start("--join", at_[1]);
  ASSERT_TRUE(Logs(4, "is waiting to be added"));
  Must({"members", "add", "4=" + place[1]});
  Kill(4);
  start("--members", members_);
  Kill(3);
  Must({"put", "/ls/demo/f", "needs replica 4"});
}

}  // namespace
}  // namespace bramah::cli
