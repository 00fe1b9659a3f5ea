#include "papers/harness/cell.h"

#include <algorithm>
#include <stdexcept>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "sim/plan/plan.h"

namespace bramah::papers {
namespace {

constexpr int kReplicas = -1;

// A client that is not permitted to cache some answers. Its application makes one call at a time.
class RestrictedClient : public sim::ClientNode {
 public:
  RestrictedClient(const client::ClientConfig* config, const Cell::Options* options) : ClientNode(config), options_(options) {}

  void StepFollowed(Time now, const Input& input, Effects& out) override { Step(now, input, out); }
  void Step(Time now, const Input& input, Effects& out) override {
    if (const auto* const call = std::get_if<Call>(&input)) call_ = call->command->kind();
    const auto* const deliver = std::get_if<Deliver>(&input);
    const v1::Reply* const reply = deliver == nullptr ? nullptr : deliver->message.As<v1::Reply>();
    if (reply == nullptr || options_->may_cache(call_, reply->outcome().code())) return ClientNode::Step(now, input, out);
    v1::Reply uncacheable = *reply;
    uncacheable.clear_classes();
    ClientNode::Step(now, Deliver{deliver->conn, {MessageKind::kReply, &uncacheable}}, out);
  }

 private:
  const Cell::Options* options_;
  v1::CommandKind call_ = v1::NONE;
};

v1::Plan Validated(v1::Plan plan) {
  const absl::Status status = sim::ValidatePlan(plan);
  if (!status.ok())
    throw std::runtime_error(absl::StrCat("the simulator rejects ", status.message(), "; choose other parameters"));
  return plan;
}

}  // namespace

void CellParameters::Declare(Parameters& parameters) {
  parameters.Add("--replicas", replicas, 3, 15, "Replicas of the cell");
  parameters.Add("--delay", delay, kMicrosecond, 200 * kMillisecond, "One-way delay of a message");
  parameters.Add("--sync", sync, 0, 100 * kMillisecond, "Duration of a disk sync");
  parameters.Add("--election-timeout", election_timeout, 20 * kMillisecond, 10 * kSecond, "Minimum election timeout");
}

v1::Plan CellParameters::Plan(uint64_t seed, int clients) const {
  v1::Plan plan;
  plan.set_version(1);
  plan.set_seed(seed);
  plan.set_duration_ns(sim::kTimeMax);
  plan.set_replicas(static_cast<uint32_t>(replicas));
  plan.set_clients(static_cast<uint32_t>(clients));
  plan.mutable_network()->set_delay_min_ns(delay.low);
  plan.mutable_network()->set_delay_max_ns(delay.high);
  plan.mutable_network()->set_reorder(false);
  plan.mutable_disk()->set_sync_min_ns(sync.low);
  plan.mutable_disk()->set_sync_max_ns(sync.high);
  plan.mutable_knobs()->set_election_min_ns(election_timeout);
  plan.mutable_knobs()->set_heartbeat_ns(std::min<Duration>(50 * kMillisecond, election_timeout / 3));
  plan.mutable_knobs()->set_keepalive_margin_ns(5 * kSecond);
  plan.mutable_knobs()->set_keepalive_spacing_ns(1);
  return plan;
}

Cell::Cell(v1::Plan plan, Options options)
    : plan_(Validated(std::move(plan))),
      options_(std::move(options)),
      nodes_(plan_),
      world_(
          plan_, [this](sim::ProcessId process) { return MakeNode(process); }, this,
          [](uint32_t /*number*/, const auto& /*operations*/) { return std::make_unique<Client>(); }) {
  RunUntil("a master", [this] { return events_.contains({CoreEvent::kMasterServing, kReplicas}); });
}

std::unique_ptr<sim::Node> Cell::MakeNode(sim::ProcessId process) {
  if (process < plan_.replicas() + plan_.proxies()) return nodes_.Make(process);
  const uint32_t number = process - plan_.replicas();
  client::ClientConfig& config = configs_[process] = sim::MakeClientConfig(plan_, number + 1);
  config.idle_end = 0;
  config.cache_by_session = config.cache && config.cache_by_session;
  if (options_.configure) options_.configure(static_cast<int>(number), config);
  if (options_.may_cache) return std::make_unique<RestrictedClient>(&config, &options_);
  return std::make_unique<sim::ClientNode>(&config);
}

Client& Cell::client(int number) {
  return static_cast<Client&>(world_.ApplicationOf(plan_.replicas() + static_cast<uint32_t>(number)));
}

void Cell::RunFor(Duration duration) {
  const Time end = now() + duration;
  world_.GrantAllWishes(now());
  while (world_.Advance(end)) {
  }
}

void Cell::RunUntil(std::string_view what, const std::function<bool()>& done) {
  const Time end = now() + 600 * kSecond;
  world_.GrantAllWishes(now());
  while (!done()) {
    if (world_.Advance(end)) continue;
    throw std::runtime_error(absl::StrCat("the cell waited ten simulated minutes for ", std::string(what),
                                          "; lower --delay and --sync, or raise --election-timeout"));
  }
}

void Cell::KillReplicas(Duration down_for) {
  for (sim::ProcessId replica = 0; replica < plan_.replicas(); ++replica) world_.Restart(replica, down_for);
}

void Cell::KillMaster(Duration down_for) { world_.Restart(master_, down_for); }

void Cell::KillClient(int number) { world_.Restart(plan_.replicas() + static_cast<uint32_t>(number), kNever); }

std::vector<Time> Cell::TimesOf(CoreEvent::Kind kind, int client) const {
  const auto found = events_.find({kind, client});
  return found == events_.end() ? std::vector<Time>() : found->second;
}

std::vector<Time> Cell::TimesOf(CoreEvent::Kind kind) const { return TimesOf(kind, kReplicas); }

std::map<std::string, uint64_t> Cell::TakeTraffic() { return std::exchange(traffic_, {}); }

void Cell::Stepped(Time at, sim::ProcessId process, const sim::Node& /*node*/, const Input& /*input*/, const Effects& effects) {
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kMasterServing) master_ = process;
    events_[{event.kind, world_.IsReplica(process) ? kReplicas : static_cast<int>(process - plan_.replicas())}].push_back(at);
  }
}

void Cell::Delivered(Time /*at*/, sim::ProcessId from, sim::ProcessId to, const Message& message) {
  if (world_.IsReplica(from) || !world_.IsReplica(to)) return;
  const v1::Request* const request = message.As<v1::Request>();
  ++traffic_[request == nullptr ? std::string(KindName(message.kind))
                                : std::string(v1::CommandKind_Name(request->command().kind()))];
}

void Cell::Requested(Time /*at*/, const sim::ResourceRequest& request, bool accepted) {
  newest_token_ = std::max(newest_token_, request.token);
  if (request.token == newest_token_) return;
  ++stale_requests_;
  if (accepted) ++stale_requests_accepted_;
}

void Cell::Report(std::string_view /*checker*/, Time /*at*/, const std::string& message) {
  throw std::runtime_error("the simulator gave up: " + message + "; raise --delay or --sync, or use fewer clients");
}

}  // namespace bramah::papers
