// The nodes under test: servers and clients of the core, with the settings that a plan gives them.
#ifndef BRAMAH_SIM_RUN_NODES_H_
#define BRAMAH_SIM_RUN_NODES_H_

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/client/client.h"
#include "core/proxy/proxy.h"
#include "core/replica/config.h"
#include "core/replica/server.h"
#include "sim/plan/plan.pb.h"
#include "sim/plan/timing.h"
#include "sim/run/backup_client.h"
#include "sim/world/world.h"
#include "sim/zk/client.h"

namespace bramah::sim {

class ServerNode : public Node {
 public:
  explicit ServerNode(const replica::ServerConfig* config) : server_(config) {}
  void Step(Time now, const Input& input, Effects& out) override { server_.Step(now, input, out); }
  void StepFollowed(Time now, const Input& input, Effects& out) override { server_.Step(now, input, out, true); }
  bool healthy() const override { return view().cell_id != 0 && view().standing == v1::STANDING_MEMBER; }
  const replica::ServerView& view() const { return server_.view(); }
  const replica::ServerView* server_view() const override { return &server_.view(); }
  const replica::Server& server() const { return server_; }

 private:
  replica::Server server_;
};

class ClientNode : public Node {
 public:
  explicit ClientNode(const client::ClientConfig* config, BackupClient::Done backed_up = nullptr,
                      const ZkClientConfig* zookeeper = nullptr, const proxy::ProxyConfig* proxy = nullptr)
      : client_(config), backup_(config->principal, std::move(backed_up)) {
    if (zookeeper != nullptr) zookeeper_.emplace(zookeeper);
    if (proxy != nullptr) proxy_.emplace(proxy);
  }
  void Step(Time now, const Input& input, Effects& out) override { Route(now, input, out, false); }
  void StepFollowed(Time now, const Input& input, Effects& out) override { Route(now, input, out, true); }
  void BeginBackup(Time, const Application::Order& order, Effects& out) override { backup_.Begin(order, out); }
  void BeginZooKeeper(Time now, const v1::Operation& operation, Effects& out) override {
    if (zookeeper_.has_value()) zookeeper_->Begin(now, operation, out);
  }
  SessionId zookeeper_session() const override { return zookeeper_.has_value() ? zookeeper_->session() : SessionId(); }
  // What its ZooKeeper client still has to do; empty: nothing.
  std::string DescribeZooKeeper() const { return zookeeper_.has_value() ? zookeeper_->Describe() : ""; }
  // See ZkSession::AwaitedResponse.
  uint64_t AwaitedZooKeeperResponse(Time now) const { return zookeeper_.has_value() ? zookeeper_->AwaitedResponse(now) : 0; }
  const client::ClientView& view() const { return client_.view(); }
  const client::ClientView* client_view() const override { return &client_.view(); }
  // Null unless the process runs one.
  const proxy::Proxy* proxy() const { return proxy_.has_value() ? &*proxy_ : nullptr; }

 private:
  void Route(Time now, const Input& input, Effects& out, bool followed) {
    if (proxy_.has_value() && StepProxy(now, input, out)) return;
    if (zookeeper_.has_value() && zookeeper_->Step(now, input, out)) return;
    if (!backup_.Step(now, input, out)) client_.Step(now, input, out, followed);
  }
  // Whether the input was for the proxy alone.
  bool StepProxy(Time now, const Input& input, Effects& out);

  client::Client client_;
  BackupClient backup_;
  std::optional<ZkClient> zookeeper_;
  std::optional<proxy::Proxy> proxy_;
};

// Null while the process is down. REQUIRES: a replica; a client; of a world whose nodes are these.
const replica::ServerView* ServerAt(const World& world, ProcessId process);
const client::ClientView* ClientAt(const World& world, ProcessId process);
// Returns what a replica would answer to `bramah status` now, if anything.
std::optional<v1::StatusReply> StatusAt(const World& world, ProcessId process);

raft::Refinements RefinementsOf(const v1::Knobs& knobs);
// The endpoints of members, by id, as --members gives them.
using MemberList = std::map<uint32_t, std::string>;
MemberList ListOf(const v1::Configuration& configuration);
void GiveList(const MemberList& list, replica::ServerConfig& config);
// Returns the members 1 to `count` at their first endpoints.
v1::Configuration ListOfMembers(uint32_t count);
replica::ServerConfig MakeServerConfig(const v1::Plan& plan, ReplicaId self);
// `number` is M of "cM", which is also its principal unless the plan has fewer.
client::ClientConfig MakeClientConfig(const v1::Plan& plan, uint32_t number);

// Owns the configurations, which nodes refer to, and makes the nodes.
class Nodes {
 public:
  struct Copy {
    replica::ServerConfig config;
    bool keeps_address = false;  // its list has it where its original is
  };

  explicit Nodes(const v1::Plan& plan);
  // `backed_up`, `zookeeper`: for a client.
  std::unique_ptr<Node> Make(ProcessId process, BackupClient::Done backed_up = nullptr,
                             const ZkClientConfig* zookeeper = nullptr) const;
  // What the replica is started with. It may be changed only while the replica is down.
  replica::ServerConfig& ConfigOf(ProcessId replica) { return servers_[replica]; }
  // What the copy of the replica is started with. It may be changed only while that copy is down.
  Copy& CopyOf(ProcessId replica) { return copies_[replica]; }
  // REQUIRES: a client.
  const std::string& PrincipalOf(ProcessId process) const { return clients_[process - servers_.size()].principal; }

 private:
  std::vector<replica::ServerConfig> servers_;
  std::vector<replica::ServerConfig> others_;  // of the other cell, if that is a restore drill
  std::vector<Copy> copies_;
  std::vector<client::ClientConfig> clients_;
  std::vector<proxy::ProxyConfig> proxies_;  // of the first clients
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_NODES_H_
