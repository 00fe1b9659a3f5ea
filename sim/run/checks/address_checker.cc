#include "sim/run/checks/address_checker.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

namespace bramah::sim {

void AddressChecker::DeliveredToClient(Time at, ProcessId from, ProcessId to, const Message& message) {
  if (world_.IsStranger(from) && settings_.strangers_come_later) {
    reporter_->Judged("name.same_cell");
    if (message.kind == MessageKind::kHello || message.kind == MessageKind::kFarewell) return;
    return reporter_->Report("name.same_cell", at,
                             absl::StrCat(world_.NameOf(to), " is served by ", world_.NameOf(from), " of another cell"));
  }
  if (!settings_.seed_list) return;
  if (const auto* const reply = message.As<v1::KeepAliveReply>(); reply != nullptr && !world_.IsReplica(from)) {
    if (reply->code() != v1::OK || !reply->located().members().empty()) return;
    return reporter_->Report("name.latest_members", at,
                             absl::StrCat(world_.NameOf(from), " does not tell ", world_.NameOf(to), " the members"));
  }
  if (!world_.IsReplica(from)) return;
  const auto* const relay = message.As<v1::Relay>();
  if (message.kind != MessageKind::kHello) seekers_[to][relay != nullptr ? 1 : 0].misses = 0;
  if (relay != nullptr && relay->has_renewal()) {
    std::map<std::string, uint32_t>& passed_over = seekers_[to][1].passed_over;
    for (auto& [member, dials] : passed_over) dials = 0;
    if (relay->renewal().epoch() != 0) {
      passed_over.clear();
      for (const std::string& member : relay->renewal().located().members()) passed_over[member] = 0;
    }
  }
  const replica::ServerView* const master = relay != nullptr && relay->renewal().epoch() != 0 ? ServerAt(world_, from) : nullptr;
  if (master == nullptr || !master->ready) return;
  std::set<std::string>& members = seekers_[to][1].members = {};
  for (const v1::Member& member : master->configuration->members()) members.insert(member.endpoint());
}

void AddressChecker::AfterStep(ProcessId process, const ProcessStep& step) {
  if (settings_.resolver_fails) CheckNames(process, step);
  const bool seeks = settings_.seed_list && step.client != nullptr;
  if (!seeks && !world_.IsReplica(process)) return;
  if (seeks) CheckRecord(step.at, process, *step.client, step.input);
  for (const Effects::Ref ref : step.effects.ops()) {
    if (seeks && ref.op == Effects::Op::kEvent && step.effects.event(ref).kind == CoreEvent::kSessionActive) {
      const auto& members = step.client->record->members();
      if (!members.empty()) seekers_[process][0].members = {members.begin(), members.end()};
    }
    if (ref.op != Effects::Op::kConnect) continue;
    const auto& dial = step.effects.connect(ref);
    const std::string endpoint(dial.endpoint);
    const bool by_proxy = !dial.hello.proxy().empty();
    const bool relays = dial.conn.value() >> 62 != 0;  // ZooKeeper's clients, to where the master is connected already
    if (dial.hello.dialled() != 0 && !relays) CheckPeerDial(step.at, process, *step.server->configuration, endpoint);
    if (seeks && endpoint.starts_with('r') && (by_proxy || dial.hello.connection_number() != 0)) {
      CheckDial(step.at, process, seekers_[process][by_proxy ? 1 : 0], endpoint);
      if (by_proxy) CheckProxyDial(step.at, process, endpoint);
    }
  }
}

// The dials of this step are not carried out yet, so it judges those before them.
void AddressChecker::CheckNames(ProcessId process, const ProcessStep& step) {
  const Resolver& resolver = *world_.ResolverOf(process);
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kConnect || !resolver.Knows(step.effects.connect(ref).endpoint)) continue;
    const std::string& name = step.effects.connect(ref).endpoint;
    if (resolver.HasSuccessor(name)) {
      step.NotJudged("name.last_address", "the name has led to another server for a minute");
      continue;
    }
    step.Judged("name.last_address");
    if (resolver.MissesOf(name) < 2) continue;
    step.Report("name.last_address", "has reached " + name + " before, but the resolver has kept two dials in a row from it");
  }
}

// A client that takes a lease from a KeepAlive's response also takes the members that it names.
void AddressChecker::CheckRecord(Time at, ProcessId process, const client::ClientView& view, const Input& input) {
  Seeker& seeker = seekers_[process][0];
  const bool extended = std::exchange(seeker.lease_end, view.lease_end) < view.lease_end;
  const auto* const deliver = extended ? std::get_if<Deliver>(&input) : nullptr;
  const auto* const reply = deliver != nullptr ? deliver->message.As<v1::KeepAliveReply>() : nullptr;
  if (reply == nullptr || reply->located().members().empty()) return;
  const auto& told = reply->located().members();
  seeker.members = {told.begin(), told.end()};
  reporter_->Judged("name.latest_members");
  if (std::equal(told.begin(), told.end(), view.record->members().begin(), view.record->members().end())) return;
  reporter_->Report("name.latest_members", at, absl::StrCat(world_.NameOf(process), " ignores the members that it is told"));
}

// A client goes through its list, and may try a configured endpoint between any two others [D-83].
void AddressChecker::CheckDial(Time at, ProcessId process, Seeker& seeker, const std::string& endpoint) {
  if (seeker.members.empty()) return;
  reporter_->Judged("name.latest_members");
  seeker.misses = seeker.members.contains(endpoint) ? 0 : seeker.misses + 1;
  if (seeker.misses <= 3 * world_.replicas()) return;
  reporter_->Report("name.latest_members", at,
                    absl::StrCat(world_.NameOf(process), " has dialled ", seeker.misses, " times, but no member of its cell"));
}

// A proxy never starts its search over, so each member has its turn. Up to eight configured endpoints come between two [D-83].
void AddressChecker::CheckProxyDial(Time at, ProcessId process, const std::string& endpoint) {
  for (auto& [member, dials] : seekers_[process][1].passed_over) {
    dials = member == endpoint ? 0 : dials + 1;
    if (dials <= 9 * world_.replicas()) continue;
    reporter_->Report("name.latest_members", at,
                      absl::StrCat(world_.NameOf(process), " has dialled ", dials, " times, but never its member ", member));
  }
}

void AddressChecker::CheckPeerDial(Time at, ProcessId process, const v1::Configuration& recorded, const std::string& endpoint) {
  const auto& given = nodes_.ConfigOf(process).bootstrap.members();
  bool is_member = false;
  bool is_recorded = false;
  for (const v1::Member& member : recorded.members()) {
    const auto moved = [&member](const v1::Member& other) {
      return other.id() == member.id() && other.endpoint() != member.endpoint();
    };
    if (std::none_of(given.begin(), given.end(), moved)) return;
    is_member = is_member || member.id() == process + 1;
    is_recorded = is_recorded || member.endpoint() == endpoint;
  }
  reporter_->Judged("operator.relocated");
  if (!is_member || !is_recorded) return;
  reporter_->Report("operator.relocated", at,
                    absl::StrCat(world_.NameOf(process), " dials ", endpoint, ", where the original of a copied cell would run"));
}

}  // namespace bramah::sim
