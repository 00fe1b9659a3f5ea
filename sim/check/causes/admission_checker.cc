#include "sim/check/causes/admission_checker.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "sim/base/stream.h"

namespace bramah::sim {
namespace {

// A replica has this many places beyond its limit, for clients that reconnect and for those that only make queries.
constexpr uint64_t kSpareClientPlaces = 16;
// A proxy without a master keeps its clients for this long.
constexpr Duration kProxyKeepsClientsFor = 2 * kSecond;
// A lease is short if it lasts at most this many times CauseSettings::stall.
constexpr int kStallsPerShortLease = 4;

// Returns whether the step receives an operator's request, which a proxy does not pass on.
bool ReceivesOperatorRequest(const ProcessStep& step) {
  if (const auto* const request = step.Received<v1::Request>()) {
    const v1::CommandKind kind = request->command().kind();
    return kind == v1::NEW_SECRET || (kind >= v1::GET_MEMBERS && kind <= v1::EVICT_SESSION);
  }
  return step.Received<v1::StatusRequest>() != nullptr || step.Received<v1::SnapshotRequest>() != nullptr;
}

}  // namespace

void AdmissionChecker::AfterStep(const ProcessStep& step) {
  if (uplink_) had_uplink_ = step.local;
  FollowConnections(step);
  // A refusal needs a cause at some instant of the step, so a session that the step hands out does not yet free its place.
  step.ForEachSent<v1::Farewell>([&](ConnId conn, const v1::Farewell& farewell) { CheckFarewell(step, conn, farewell.code()); });
  step.ForEachSent<v1::CreateSessionReply>([this](ConnId conn, const v1::CreateSessionReply& reply) {
    const auto to = clients_.find(conn);
    if (to != clients_.end() && !to->second.proxy && reply.code() == v1::OK) to->second.has_session = true;
  });
  FollowCloses(step);

  // Only the clients that the step has not sent away are left.
  const bool is_proxy = step.server == nullptr;
  if (const auto* const alive = step.Received<v1::KeepAlive>(); alive != nullptr && is_proxy) CheckKept(step, *alive);
  const auto* const up = std::get_if<ConnUp>(&step.input);
  if (up != nullptr && clients_.contains(up->conn)) CheckAdmitted(step, clients_.at(up->conn));
  const auto* const fired = std::get_if<TimerFired>(&step.input);
  if (fired != nullptr && fired->timer == TimerId::kProxy) CheckProxyTimer(step);
  if (!is_proxy) sessions_ = step.server->sessions;
}

void AdmissionChecker::FollowConnections(const ProcessStep& step) {
  if (const auto* const up = std::get_if<ConnUp>(&step.input)) {
    const v1::Hello& hello = *up->peer;
    const bool is_from_client = !IsDialled(up->conn) && (hello.role() == v1::Hello::CLIENT || up->zookeeper);
    if (!is_from_client) return;
    const bool proven =
        up->proven == nullptr || (up->proven->principal == hello.principal() && up->proven->proxy == hello.proxy());
    clients_[up->conn] = {.principal = hello.principal(),
                          .cell_id = hello.cell_id(),
                          .proven = proven,
                          .proxy = !hello.proxy().empty(),
                          .zookeeper = up->zookeeper,
                          .has_session = hello.session() != 0,
                          .wants_session = hello.nonce_high() != 0 || hello.nonce_low() != 0,
                          .chosen_lease = hello.lease_ns()};
  } else if (const auto* const down = std::get_if<ConnDown>(&step.input)) {
    clients_.erase(down->conn);
    if (down->conn == uplink_) uplink_ = ConnId();
  } else if (const auto* const relay = step.Received<v1::Relay>(); relay != nullptr && relay->renewal().epoch() != 0) {
    uplink_ = step.received.conn;
  }
  const auto closes_uplink = [&](Effects::Ref ref) {
    return ref.op == Effects::Op::kClose && step.effects.close(ref).conn == uplink_;
  };
  if (uplink_ && std::ranges::any_of(step.effects.ops(), closes_uplink)) uplink_ = ConnId();
}

void AdmissionChecker::FollowCloses(const ProcessStep& step) {
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kClose) continue;
    const ConnId conn = step.effects.close(ref).conn;
    const bool is_proxy = step.server == nullptr;
    const auto* const relay = step.Received<v1::Relay>();
    const bool is_ordered_by_master = relay != nullptr && relay->close();
    if (is_proxy && !is_ordered_by_master) CheckFarewell(step, conn, v1::OK);
    clients_.erase(conn);
  }
}

AdmissionChecker::Occupancy AdmissionChecker::OccupancyFor(const Inbound& client, Bound bound) const {
  const uint64_t places = settings_->clients_max;
  Occupancy occupancy{.reserved = sessions_};
  // If the cell has more sessions than the replica has places, some are behind proxies and need none.
  if (sessions_ > places) occupancy.reserved = bound == Bound::kLower ? 0 : places;
  const auto release_reserved_place = [&occupancy] {
    if (occupancy.reserved > 0) --occupancy.reserved;
  };
  for (const auto& [conn, other] : clients_) {
    if (&other == &client) continue;
    if (!other.zookeeper) {
      ++occupancy.taken;
      if (other.principal == client.principal) ++occupancy.same_principal;
      if (other.has_session) release_reserved_place();
    } else if (bound == Bound::kUpper) {
      ++occupancy.taken;
      ++occupancy.same_principal;
    } else {
      release_reserved_place();
    }
    // All sessions whose clients are not connected may be behind a proxy.
    if (other.proxy && bound == Bound::kLower) occupancy.reserved = 0;
  }
  return occupancy;
}

// A replica keeps a place for each session of the cell, and gives one principal at most half of all places. Neither rule applies
// to a client that already has a session.
bool AdmissionChecker::IsFull(const Inbound& client, Bound bound) const {
  const uint64_t places = settings_->clients_max;
  if (places == 0) return false;
  const Occupancy occupancy = OccupancyFor(client, bound);
  if (client.has_session) return occupancy.taken >= places + kSpareClientPlaces;
  const uint64_t spare = client.wants_session ? 0 : kSpareClientPlaces;
  const uint64_t places_per_principal = std::max<uint64_t>(1, places / 2);
  return occupancy.taken + occupancy.reserved >= places + spare || occupancy.same_principal >= places_per_principal + spare;
}

bool AdmissionChecker::IsProxyOverLimit() const {
  return settings_->proxy_clients_max != 0 && clients_.size() > settings_->proxy_clients_max;
}

void AdmissionChecker::CheckAdmitted(const ProcessStep& step, const Inbound& client) const {
  if (client.zookeeper && settings_->clients_max != 0) {
    step.NotJudged("cause.limit", "the world cannot see when a ZooKeeper client takes its place");
    return;
  }
  step.Judged("cause.limit");
  const bool has_no_place = step.server != nullptr ? IsFull(client, Bound::kLower) : IsProxyOverLimit();
  if (has_no_place) step.Report("cause.limit", "admits " + client.principal + ", although it has no place for that client");
}

void AdmissionChecker::CheckQuotas(const AppliedEntry& entry, const cell::Cell& cell, const cell::Limits& limits,
                                   Reporter* reporter) {
  const size_t zookeeper_sessions = cell.zookeeper() == nullptr ? 0 : cell.zookeeper()->sessions().size();
  const size_t sessions = cell.session_count() + zookeeper_sessions;
  // The limit on a session's handles applies separately to the nodes that it owns.
  const session::Session* const session = cell.FindSession(SessionId(entry.command.session()));
  const size_t handles = session == nullptr ? 0 : std::max(session->handles().size(), cell.tree().OwnedBy(session->id()).size());
  reporter->Judged("cause.limit");
  if (sessions <= limits.sessions_max && handles <= limits.handles_per_session_max) return;
  reporter->Report(
      "cause.limit", entry.at,
      absl::StrCat("the cell exceeds its limits: it has ", sessions, " sessions, and one has ", handles, " handles"));
}

CodeSet AdmissionChecker::CausesAtReplica(const ProcessStep& step, const Inbound& client) const {
  CodeSet codes;
  const bool is_of_other_cell = client.cell_id != 0 && client.cell_id != step.server->cell_id;
  // A proxy may relay a client of any cell.
  codes.AddIf(client.proxy || is_of_other_cell, v1::MIXED_CELLS);
  // operator.rights checks who may take a backup.
  codes.AddIf(step.Received<v1::SnapshotRequest>() != nullptr, v1::PERMISSION_DENIED);

  const uint32_t places = settings_->clients_max;
  const bool asks_for_session = step.Received<v1::CreateSession>() != nullptr && !client.has_session;
  const uint64_t other_clients = clients_.size() - 1;
  codes.AddIf(asks_for_session && places != 0 && std::max(sessions_, other_clients) >= places, v1::LIMIT_REACHED);
  codes.AddIf(std::holds_alternative<ConnUp>(step.input) && IsFull(client, Bound::kUpper), v1::LIMIT_REACHED);
  return codes;
}

CodeSet AdmissionChecker::CausesAtProxy(const ProcessStep& step) const {
  CodeSet codes;
  codes.AddIf(!uplink_, v1::UNAVAILABLE);
  codes.AddIf(IsProxyOverLimit(), v1::LIMIT_REACHED);
  // The proxy passes on the master's refusals.
  if (const auto* const relay = step.Received<v1::Relay>()) codes.AddIf(relay->has_farewell(), relay->farewell().code());
  codes.AddIf(ReceivesOperatorRequest(step), v1::UNSUPPORTED);
  return codes;
}

void AdmissionChecker::CheckFarewell(const ProcessStep& step, ConnId conn, v1::Code code) const {
  const auto found = clients_.find(conn);
  if (found == clients_.end()) return;
  const Inbound& client = found->second;
  CodeSet causes = step.server != nullptr ? CausesAtReplica(step, client) : CausesAtProxy(step);
  causes.AddIf(!client.proven, v1::CERTIFICATE_REFUSED);
  step.Judged("cause.refusal");
  const bool has_cause = code == v1::OK ? !causes.empty() : causes.Has(code);
  if (has_cause) return;
  step.Report("cause.refusal",
              absl::StrCat("turns a client away", code == v1::OK ? "" : " with " + v1::Code_Name(code), " without a cause"));
}

void AdmissionChecker::CheckKept(const ProcessStep& step, const v1::KeepAlive& alive) {
  const auto found = clients_.find(step.received.conn);
  if (found == clients_.end()) return;
  Inbound& client = found->second;
  const bool is_overtaken = alive.nonce() < client.nonce;
  if (is_overtaken) return;
  client.nonce = alive.nonce();
  step.Judged("cause.timeout");
  const bool has_short_lease = client.chosen_lease != 0 && client.chosen_lease <= kStallsPerShortLease * settings_->stall;
  if (!uplink_ && alive.holds() && has_short_lease) {
    step.Report("cause.timeout", "keeps a holder with a short lease at its proxy, which has no master");
  }
}

void AdmissionChecker::CheckProxyTimer(const ProcessStep& step) const {
  const bool has_long_lacked_master = !uplink_ && step.local > had_uplink_ + kProxyKeepsClientsFor;
  if (has_long_lacked_master && !clients_.empty()) {
    step.Report("cause.timeout", "keeps the clients of its proxy after 2 s without a master");
  }
}

}  // namespace bramah::sim
