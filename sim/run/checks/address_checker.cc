#include "sim/run/checks/address_checker.h"

#include <algorithm>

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
  if (!world_.IsReplica(from)) {
    const auto* const reply = message.As<v1::KeepAliveReply>();
    if (reply == nullptr || reply->code() != v1::OK || !reply->located().members().empty()) return;
    return reporter_->Report("name.latest_members", at,
                             absl::StrCat(world_.NameOf(from), " does not tell ", world_.NameOf(to), " the members"));
  }
  Seekers& seekers = seekers_[to];
  const auto* const relay = message.As<v1::Relay>();
  Seeker& receiver = relay != nullptr ? seekers.proxy : seekers.client;
  if (message.kind != MessageKind::kHello) receiver.misses = 0;
  if (relay != nullptr && relay->has_renewal()) ProxyRenewed(seekers, from, *relay);
}

void AddressChecker::ProxyRenewed(Seekers& seekers, ProcessId master, const v1::Relay& relay) {
  for (auto& [member, dials] : seekers.passed_over) dials = 0;
  if (relay.renewal().epoch() == 0) return;
  seekers.passed_over.clear();
  for (const std::string& member : relay.renewal().located().members()) seekers.passed_over[member] = 0;
  const replica::ServerView* const view = ServerAt(world_, master);
  if (view == nullptr || !view->ready) return;
  seekers.proxy.members.clear();
  for (const v1::Member& member : view->configuration->members()) seekers.proxy.members.insert(member.endpoint());
}

void AddressChecker::AfterStep(ProcessId process, const ProcessStep& step) {
  if (settings_.resolver_fails) CheckNames(process, step);
  if (!settings_.seed_list || step.client == nullptr) return;
  CheckRecord(process, step);
  Seekers& seekers = seekers_[process];
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kEvent && step.effects.event(ref).kind == CoreEvent::kSessionActive) {
      const auto& members = step.client->record->members();
      if (!members.empty()) seekers.client.members = {members.begin(), members.end()};
    }
    if (ref.op != Effects::Op::kConnect) continue;
    const auto& dial = step.effects.connect(ref);
    const std::string endpoint(dial.endpoint);
    const bool dials_replica = endpoint.starts_with('r');
    if (!dials_replica) continue;
    const bool by_proxy = !dial.hello.proxy().empty();
    const bool by_session = dial.hello.connection_number() != 0;
    if (by_proxy) {
      CheckDial(step.at, process, seekers.proxy, endpoint);
      CheckProxyDial(step.at, process, endpoint);
    } else if (by_session) {
      CheckDial(step.at, process, seekers.client, endpoint);
    }
  }
}

// The resolver's counts are those of the earlier dials, because the world has not carried out the dials of this step yet.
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
    const bool has_moved = resolver.HasMoved(name);
    if (has_moved && resolver.MissesOf(name) > 2) {
      step.Report("name.last_address", "has dialled " + name + " three times in a row at an address that it has left");
    } else if (!has_moved && resolver.MissesOf(name) > 1) {
      step.Report("name.last_address", "has reached " + name + " before, but the resolver has kept two dials in a row from it");
    }
  }
}

// A client that takes a lease from a KeepAlive's response also takes the members that it names.
void AddressChecker::CheckRecord(ProcessId process, const ProcessStep& step) {
  const client::ClientView& view = *step.client;
  Seekers& seekers = seekers_[process];
  const bool extended = seekers.lease_end < view.lease_end;
  seekers.lease_end = view.lease_end;
  const auto* const reply = step.Received<v1::KeepAliveReply>();
  if (!extended || reply == nullptr || reply->located().members().empty()) return;
  const auto& told = reply->located().members();
  seekers.client.members = {told.begin(), told.end()};
  reporter_->Judged("name.latest_members");
  if (std::equal(told.begin(), told.end(), view.record->members().begin(), view.record->members().end())) return;
  reporter_->Report("name.latest_members", step.at, absl::StrCat(world_.NameOf(process), " ignores the members that it is told"));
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
  for (auto& [member, dials] : seekers_[process].passed_over) {
    dials = member == endpoint ? 0 : dials + 1;
    if (dials <= 9 * world_.replicas()) continue;
    reporter_->Report("name.latest_members", at,
                      absl::StrCat(world_.NameOf(process), " has dialled ", dials, " times, but never its member ", member));
  }
}

}  // namespace bramah::sim
