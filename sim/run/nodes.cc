#include "sim/run/nodes.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "sim/base/releases.h"
#include "sim/base/stream.h"
#include "sim/plan/plan.h"
#include "sim/zk/request.h"

namespace bramah::sim {
namespace {

template <class T, class V>
void SetIf(T& setting, V knob) {
  if (knob != 0) setting = static_cast<T>(knob);
}

Durability DurabilityOf(const v1::Knobs& knobs) {
  switch (knobs.durability()) {
    case v1::Knobs::EVERY_SECOND:
      return Durability::kEverySecond;
    case v1::Knobs::NO:
      return Durability::kNo;
    default:
      return Durability::kAlways;
  }
}

admission::OverloadPolicy OverloadPolicyOf(const v1::Plan& plan) {
  admission::OverloadPolicy policy;
  policy.window = std::min(policy.window, TimingOf(plan).lease / 6);
  SetIf(policy.crowd, plan.knobs().overload_crowd());
  policy.credit_max = TimingOf(plan).credit_max;
  return policy;
}

void ScaleDown(uint64_t divisor, replica::ServerConfig& config) {
  storage::Options& storage = config.storage;
  if (divisor == 1) storage.segment_bytes = 1 << 20;
  for (uint64_t* const bytes : {&storage.segment_bytes, &storage.resident_bytes, &storage.batch_bytes, &storage.log_bytes,
                                &config.snapshot_after_bytes, &config.snapshot_growth_bytes, &config.writes_bytes_max,
                                &config.window_bytes}) {
    *bytes /= divisor;
  }
}

// Above the connections of all else that runs in a client process.
constexpr uint64_t kFirstProxyConn = (uint64_t{1} << 60) + 1;

proxy::ProxyConfig MakeProxyConfig(const v1::Plan& plan, uint32_t number) {
  proxy::ProxyConfig config;
  config.name = absl::StrCat("c", number);
  config.cell = MakeClientConfig(plan, /*number=*/4);  // of one that chooses no lease and uses no proxy
  config.requires_certificates = plan.certificates();
  config.window_bytes /= LimitsDivisorOf(plan);
  SetIf(config.cached_answers_max, 2 * plan.knobs().session_cache_max());
  SetIf(config.clients_max, plan.knobs().proxy_clients_max());
  if ((plan.seed() + number) % 2 == 0) {
    config.window_bytes = 64;  // a request or two
    config.openings_max = 1;
  }
  config.first_dial = kFirstProxyConn;
  config.overload = OverloadPolicyOf(plan);
  return config;
}

// A copy that keeps its original's address is taken for that replica if the original does not answer there. The manual states
// this limit, so such a copy gets no more input.
class CopyAtOriginal : public ServerNode {
 public:
  using ServerNode::ServerNode;
  void StepFollowed(Time now, const Input& input, Effects& out) override { Step(now, input, out); }
  void Step(Time now, const Input& input, Effects& out) override {
    const auto* const up = std::get_if<ConnUp>(&input);
    const bool is_dialled = ConnOf(input).value() % 2 == 1;
    const bool ends_dial = is_dialled && (up != nullptr || std::holds_alternative<ConnDown>(input));
    if (ends_dial && !answered_) {
      answered_ = up != nullptr && up->peer->disk_low() == server().Status(now).disk_low();
      spared_ = spared_ || !answered_;
    }
    if (!spared_) ServerNode::Step(now, input, out);
  }

 private:
  bool answered_ = false;
  bool spared_ = false;
};

}  // namespace

bool ClientNode::StepProxy(Time now, const Input& input, Effects& out) {
  const auto* const timer = std::get_if<TimerFired>(&input);
  const ConnId conn = ConnOf(input);
  const bool alone =
      conn ? conn.value() % 2 == 0 || conn.value() >= kFirstProxyConn : timer != nullptr && timer->timer == TimerId::kProxy;
  if (alone || std::holds_alternative<Boot>(input) || std::holds_alternative<ClockRate>(input)) proxy_->Step(now, input, out);
  return alone;
}

const replica::ServerView* ServerAt(const World& world, ProcessId process) {
  const Node* node = world.NodeOf(process);
  return node == nullptr ? nullptr : &static_cast<const ServerNode*>(node)->view();
}

const client::ClientView* ClientAt(const World& world, ProcessId process) {
  const Node* node = world.NodeOf(process);
  return node == nullptr ? nullptr : &static_cast<const ClientNode*>(node)->view();
}

std::optional<v1::StatusReply> StatusAt(const World& world, ProcessId process) {
  const auto* const node = static_cast<const ServerNode*>(world.NodeOf(process));
  if (node == nullptr || !node->view().ready || node->view().halted || world.IsPaused(process)) return std::nullopt;
  return node->server().Status(world.ClockOf(process).ToLocal(world.now()));
}

raft::Refinements RefinementsOf(const v1::Knobs& knobs) {
  raft::Refinements refinements;
  refinements.pre_vote = !knobs.no_pre_vote();
  refinements.promise = !knobs.no_vote_promise();
  refinements.turns = !knobs.no_turns();
  if (knobs.election_range_ns() != 0) refinements.timeout_range = knobs.election_range_ns();
  refinements.backoff = !knobs.no_backoff();
  refinements.election_quorum = knobs.election_quorum();
  refinements.commit_quorum = knobs.commit_quorum();
  return refinements;
}

MemberList ListOf(const v1::Configuration& configuration) {
  MemberList list;
  for (const v1::Member& member : configuration.members()) list[member.id()] = member.endpoint();
  return list;
}

void GiveList(const MemberList& list, replica::ServerConfig& config) {
  config.bootstrap.clear_members();
  for (const auto& [id, endpoint] : list) {
    v1::Member& member = *config.bootstrap.add_members();
    member.set_id(id);
    member.set_endpoint(endpoint);
  }
}

v1::Configuration ListOfMembers(uint32_t count) {
  v1::Configuration list;
  for (uint32_t id = 1; id <= count; ++id) {
    v1::Member& member = *list.add_members();
    member.set_id(id);
    member.set_endpoint(EndpointOf(id));
  }
  return list;
}

replica::ServerConfig MakeServerConfig(const v1::Plan& plan, ReplicaId self) {
  const v1::Knobs& knobs = plan.knobs();
  const Timing timing = TimingOf(plan);
  replica::ServerConfig config;
  config.self = self;
  ScaleDown(LimitsDivisorOf(plan), config);
  const uint32_t founders = FoundersOf(plan);
  if (self.value() <= founders) config.bootstrap = ListOfMembers(founders);
  config.bootstrap.set_election_min_ns(timing.election_min);
  config.bootstrap.set_rho_ppm(timing.rho_ppm);
  config.bootstrap.set_lease_ns(timing.lease);
  config.bootstrap.set_incarnation(1);
  config.heartbeat = timing.heartbeat;
  config.refinements = RefinementsOf(knobs);
  const bool has_superuser = plan.superuser() && plan.operators() > 1;
  if (has_superuser) config.superuser = absl::StrCat("c", plan.operators());
  for (uint32_t number = 1; number <= plan.operators() - (has_superuser ? 1 : 0) && self.value() <= founders; ++number) {
    config.operators.push_back(absl::StrCat("c", number));
  }
  config.features = kSimulatedFeatures;
  for (const v1::Release& release : plan.release()) {
    if (release.process() == EndpointOf(self.value())) config.features = kBaseline;
  }
  config.founding.with_all = FoundsWithAll(plan);
  if (plan.pods() && self.value() < plan.replicas()) config.dialling.listed = EndpointOf((self.value() - 1) % founders + 1);
  config.founding.wait = knobs.founding_wait_ns();
  SetIf(config.admission.clients, knobs.clients_max());
  SetIf(config.admission.rate, knobs.request_rate());
  config.admission.overload = OverloadPolicyOf(plan);
  config.keepalive_margin = timing.margin;
  config.read_mode = knobs.quorum_reads() ? replica::ReadMode::kQuorum : replica::ReadMode::kLease;
  SetIf(config.append_entries_max, knobs.append_entries_max());
  SetIf(config.append_bytes_max, knobs.append_bytes_max());
  SetIf(config.append_inflight_max, knobs.append_inflight_max());
  SetIf(config.snapshot_after_entries, knobs.snapshot_after_entries());
  SetIf(config.snapshot_after_bytes, knobs.snapshot_after_bytes());
  SetIf(config.snapshot_chunk_bytes, knobs.snapshot_chunk_bytes());
  SetIf(config.step_work_max, knobs.step_work_max());
  SetIf(config.save.work_max, knobs.save_work_max());
  SetIf(config.save.pause, knobs.save_pause_ns());
  SetIf(config.session_items_max, knobs.session_items_max());
  SetIf(config.session_cache_max, knobs.session_cache_max());
  SetIf(config.proxy_cache_max, knobs.session_cache_max());
  SetIf(config.limits.handles_per_session_max, knobs.session_handles_max());
  SetIf(config.limits.sessions_max, knobs.sessions_max());
  SetIf(config.limits.bytes_max, knobs.cell_bytes_max());
  SetIf(config.limits.children_max, knobs.children_max());
  SetIf(config.limits.tree_changes_max, knobs.tree_step_max());
  SetIf(config.limits.tree_visits_max, 2 * knobs.tree_step_max());
  SetIf(config.keepalive_spacing, knobs.keepalive_spacing_ns());
  config.zookeeper.sha1 = SimulatedSha1;
  config.zookeeper.reap_every = 2 * kSecond;
  if (knobs.zk_extras()) {
    config.zookeeper.allows_ttl = true;
    config.zookeeper.timeout_max = ZkTimeoutMaxOf(plan);
    if (self.value() % 2 == 1) config.zookeeper.timeout_min = kSecond;
    // A split write takes nine entries or more. With one entry in each message, only the larger writes are split.
    if (self.value() % 3 != 0) config.zookeeper.entry_bytes_max = knobs.append_entries_max() == 1 ? 192 : 96;
  }
  SetIf(config.zookeeper.window_bytes, knobs.zk_window_bytes());
  SetIf(config.zookeeper.turn_bytes, knobs.zk_window_bytes());
  SetIf(config.zookeeper.link_window_bytes, knobs.zk_window_bytes());
  SetIf(config.requests_inflight_max, knobs.requests_inflight_max());
  if (knobs.zk_window_bytes() != 0) config.requests_inflight_max = std::min(config.requests_inflight_max, 16U);
  if (knobs.zk_superuser() != 0) config.zookeeper.superuser = ZkPrincipalOf(knobs.zk_superuser());
  if (knobs.zk_super_login())
    config.zookeeper.super_login = knobs.zk_extras() ? "sasl:" + ZkSaslNameOf(1) : "digest:" + ZkDigestId();
  SetIf(config.zookeeper.connection_bytes_max, knobs.zk_memory_bytes());
  SetIf(config.zookeeper.all_bytes_max, uint64_t{2} * knobs.zk_memory_bytes());
  SetIf(config.zookeeper.all_bytes_max, knobs.zk_all_memory_bytes());
  config.storage.durability = DurabilityOf(knobs);
  SetIf(config.storage.segment_bytes, knobs.segment_bytes());
  SetIf(config.storage.resident_bytes, knobs.resident_bytes());
  return config;
}

client::ClientConfig MakeClientConfig(const v1::Plan& plan, uint32_t number) {
  const Timing timing = TimingOf(plan);
  client::ClientConfig config;
  const uint32_t principals = plan.principals() > 0 ? plan.principals() : number;
  config.principal = absl::StrCat("c", (number - 1) % principals + 1);
  for (uint32_t id = 1; id <= (plan.seed_list() ? FoundersOf(plan) : plan.replicas()); ++id)
    config.endpoints.push_back(EndpointOf(id));
  for (const v1::Fault& fault : plan.fault()) {
    if (fault.kind() == v1::Fault::MOVE) config.endpoints.push_back(fault.process(0) + "m");
  }
  if (plan.balancer()) config.endpoints = {kBalancer};
  for (uint32_t proxy = 1; proxy <= plan.proxies() && number % 4 != 0; ++proxy) {
    if (proxy != number) config.proxies.push_back(absl::StrCat("c", proxy));
  }
  config.tls = plan.certificates();
  config.grace = timing.grace;
  config.window_bytes /= LimitsDivisorOf(plan);
  config.backs_off = !plan.knobs().no_overload_control();
  config.cache = plan.knobs().client_cache();
  config.cache_by_session = !plan.knobs().cache_leases();
  config.cache_ready = plan.knobs().cache_ready_ns();
  config.cache_locks = plan.knobs().cache_locks();
  config.cache_handles = plan.knobs().cache_handles();
  config.keepalive_retry = std::min<Duration>(kSecond, std::max(timing.margin / 5, kMillisecond));
  config.stall = StallOf(plan, number);
  config.retry_max = std::min<Duration>(kSecond, std::max(timing.lease / 8, config.retry_min));
  if (const Duration lease = ChosenLeaseOf(plan, number); lease != 0) client::FitTimersToLease(lease, config);
  return config;
}

Nodes::Nodes(const v1::Plan& plan) {
  for (uint32_t number = 1; number <= plan.proxies(); ++number) proxies_.push_back(MakeProxyConfig(plan, number));
  for (uint32_t number = 1; number <= plan.clients(); ++number) clients_.push_back(MakeClientConfig(plan, number));
  for (uint32_t id = 1; id <= plan.replicas(); ++id) servers_.push_back(MakeServerConfig(plan, ReplicaId(id)));
  if (HasCopy(plan)) copies_.resize(servers_.size());
  const v1::Fault* const drill = DrillOf(plan);
  if (drill == nullptr) return;
  // To a process that only greets it, a cell that was founded in a later incarnation is like a restored one.
  others_ = servers_;
  for (replica::ServerConfig& config : others_) {
    config.bootstrap.clear_members();
    if (EndpointOf(config.self.value()) != drill->to(0)) continue;
    config.bootstrap.set_incarnation(2);
    v1::Member& member = *config.bootstrap.add_members();
    member.set_id(config.self.value());
    member.set_endpoint(drill->to(0));
  }
}

std::unique_ptr<Node> Nodes::Make(ProcessId process, BackupClient::Done backed_up, const ZkClientConfig* zookeeper) const {
  const size_t strangers = servers_.size() + clients_.size();
  if (process >= strangers && !copies_.empty()) {
    const Copy& copy = copies_[process - strangers];
    return copy.keeps_address ? std::make_unique<CopyAtOriginal>(&copy.config) : std::make_unique<ServerNode>(&copy.config);
  }
  if (process >= strangers) return std::make_unique<ServerNode>(&(others_.empty() ? servers_ : others_)[process - strangers]);
  if (process < servers_.size()) return std::make_unique<ServerNode>(&servers_[process]);
  const size_t client = process - servers_.size();
  return std::make_unique<ClientNode>(&clients_[client], std::move(backed_up), zookeeper,
                                      client < proxies_.size() ? &proxies_[client] : nullptr);
}

}  // namespace bramah::sim
