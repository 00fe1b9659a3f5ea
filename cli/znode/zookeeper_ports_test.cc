#include "cli/znode/zookeeper_ports.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

// Each pair is where a replica has responded, and where its ZooKeeper port listens. Replica 2 is the master.
std::string PortsOrCode(const std::vector<std::pair<std::string, std::string>>& replicas, size_t silent = 0) {
  CellSurvey survey;
  survey.status.master = 2;
  survey.silent.resize(silent);
  for (const auto& [endpoint, port] : replicas) {
    net_real::ReplicaStatus& replica = survey.status.replicas.emplace_back();
    replica.endpoint = endpoint;
    replica.reachable = true;
    replica.cell = "c";
    replica.reply.set_member(static_cast<uint32_t>(survey.status.replicas.size()));
    replica.reply.mutable_zookeeper()->set_endpoint(port);
  }
  std::vector<std::string> ports;
  const std::optional<net_real::Failure> failure = FindZooKeeperPorts(survey, &ports);
  return failure.has_value() ? failure->code : absl::StrJoin(ports, " ");
}

TEST(ZooKeeperPortsTest, TheMasterComesFirstAndReplicasWithoutAPortAreSkipped) {
  EXPECT_EQ(PortsOrCode({{"a:1", "a:2"}, {"b:1", "other:2"}, {"c:1", ""}}), "other:2 a:2");
}

TEST(ZooKeeperPortsTest, AWildcardStandsForTheHostThatResponded) {
  EXPECT_EQ(PortsOrCode({{"a:1", "0.0.0.0:2"}}), "a:2");
  EXPECT_EQ(PortsOrCode({{"[2001:db8::1]:1", "[::]:2"}}), "[2001:db8::1]:2");
  EXPECT_EQ(PortsOrCode({{"[::1]:1", "0.0.0.0:2"}}), "127.0.0.1:2");
}

TEST(ZooKeeperPortsTest, TheLoopbackOfAnotherMachineIsNotDialled) {
  EXPECT_EQ(PortsOrCode({{"a:1", "127.0.0.1:2"}}), "no_zookeeper_port");
  EXPECT_EQ(PortsOrCode({{"localhost:1", "127.0.0.1:2"}}), "127.0.0.1:2");
}

TEST(ZooKeeperPortsTest, ACellLacksAPortOnlyIfAllMembersSaySo) {
  EXPECT_EQ(PortsOrCode({{"a:1", ""}}), "no_zookeeper_port");
  EXPECT_EQ(PortsOrCode({{"a:1", ""}}, /*silent=*/1), "unavailable");
  EXPECT_EQ(PortsOrCode({}), "unavailable");
}

}  // namespace
}  // namespace bramah::cli
