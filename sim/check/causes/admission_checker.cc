#include "sim/check/causes/admission_checker.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"

namespace bramah::sim {

void AdmissionChecker::Take(const ProcessStep& step) {
  if (const auto* const up = std::get_if<ConnUp>(&step.input)) {
    const v1::Hello& hello = *up->peer;
    if (up->conn.value() % 2 == 1 || (hello.role() != v1::Hello::CLIENT && !up->zookeeper)) return;
    const bool proven =
        up->proven == nullptr || (up->proven->principal == hello.principal() && up->proven->proxy == hello.proxy());
    clients_[up->conn] = {hello.principal(),
                          hello.cell_id(),
                          proven,
                          !hello.proxy().empty(),
                          up->zookeeper,
                          hello.session() != 0,
                          (hello.nonce_high() | hello.nonce_low()) != 0,
                          hello.lease_ns()};
  } else if (const auto* const down = std::get_if<ConnDown>(&step.input)) {
    clients_.erase(down->conn);
    if (down->conn == uplink_) uplink_ = ConnId();
  } else if (const auto* const relay = step.Received<v1::Relay>(); relay != nullptr && relay->renewal().epoch() != 0) {
    uplink_ = std::get<Deliver>(step.input).conn;
  }
  const auto leaves = [&](Effects::Ref ref) { return ref.op == Effects::Op::kClose && step.effects.close(ref).conn == uplink_; };
  if (uplink_ && std::ranges::any_of(step.effects.ops(), leaves)) uplink_ = ConnId();
}

// A replica keeps a place for each session of the cell, and gives one principal half of all places. Reconnections and queries
// have 16 more. The world cannot see when a ZooKeeper client takes its place, nor which sessions are behind a proxy.
bool AdmissionChecker::IsFull(const Inbound& client, bool surely) const {
  const uint64_t most = settings_->clients_max;
  uint64_t taken = 0;
  uint64_t same = 0;
  uint64_t absent = sessions_ > most ? (surely ? 0 : most) : sessions_;
  for (const auto& [conn, other] : clients_) {
    if (&other == &client) continue;
    taken += other.zookeeper && surely ? 0 : 1;
    same += (other.zookeeper ? !surely : other.principal == client.principal) ? 1 : 0;
    if (other.zookeeper ? surely : other.has_session) absent -= std::min<uint64_t>(absent, 1);
    if (other.proxy && surely) absent = 0;
  }
  if (client.has_session) return most != 0 && taken >= most + 16;
  const uint64_t spare = client.wants_session ? 0 : 16;
  return most != 0 && (taken + absent >= most + spare || same >= std::max<uint64_t>(1, most / 2) + spare);
}

void AdmissionChecker::CheckAdmitted(const ProcessStep& step, const Inbound& client) const {
  if (client.zookeeper && settings_->clients_max != 0)
    return step.NotJudged("cause.limit", "the world cannot see when a ZooKeeper client takes its place");
  const uint32_t at_proxy = settings_->proxy_clients_max;
  step.Judged("cause.limit");
  if (step.server != nullptr ? IsFull(client, /*surely=*/true) : at_proxy != 0 && clients_.size() > at_proxy)
    step.Report("cause.limit", "admits " + client.principal + ", although it has no place for that client");
}

void AdmissionChecker::CheckQuotas(const AppliedEntry& entry, const cell::Cell& cell, const cell::Limits& limits,
                                   Reporter* reporter) {
  const session::Session* const session = cell.FindSession(SessionId(entry.command.session()));
  const size_t sessions = cell.session_count() + (cell.zookeeper() == nullptr ? 0 : cell.zookeeper()->sessions().size());
  const size_t handles = session == nullptr ? 0 : std::max(session->handles().size(), cell.tree().OwnedBy(session->id()).size());
  reporter->Judged("cause.limit");
  if (sessions <= limits.sessions_max && handles <= limits.handles_per_session_max) return;
  reporter->Report(
      "cause.limit", entry.at,
      absl::StrCat("the cell exceeds its limits: it has ", sessions, " sessions, and one has ", handles, " handles"));
}

CodeSet AdmissionChecker::CausesAtReplica(const ProcessStep& step, const Inbound& client) const {
  CodeSet codes;
  codes.AddIf(client.proxy || (client.cell_id != 0 && client.cell_id != step.server->cell_id), v1::MIXED_CELLS);
  codes.AddIf(step.Received<v1::SnapshotRequest>() != nullptr, v1::PERMISSION_DENIED);  // operator.rights checks it
  const uint32_t most = settings_->clients_max;
  const bool asks = step.Received<v1::CreateSession>() != nullptr && !client.has_session;
  codes.AddIf(asks && most != 0 && std::max<uint64_t>(sessions_, clients_.size() - 1) >= most, v1::LIMIT_REACHED);
  codes.AddIf(std::holds_alternative<ConnUp>(step.input) && IsFull(client, /*surely=*/false), v1::LIMIT_REACHED);
  return codes;
}

CodeSet AdmissionChecker::CausesAtProxy(const ProcessStep& step) const {
  CodeSet codes;
  codes.AddIf(!uplink_, v1::UNAVAILABLE);
  const uint32_t most = settings_->proxy_clients_max;
  codes.AddIf(most != 0 && clients_.size() > most, v1::LIMIT_REACHED);
  if (const auto* const relay = step.Received<v1::Relay>()) codes.AddIf(relay->has_farewell(), relay->farewell().code());
  const auto* const request = step.Received<v1::Request>();
  const v1::CommandKind kind = request == nullptr ? v1::NONE : request->command().kind();
  const bool of_operator = kind == v1::NEW_SECRET || (kind >= v1::GET_MEMBERS && kind <= v1::EVICT_SESSION) ||
                           step.Received<v1::StatusRequest>() != nullptr || step.Received<v1::SnapshotRequest>() != nullptr;
  codes.AddIf(of_operator, v1::UNSUPPORTED);
  return codes;
}

void AdmissionChecker::CheckFarewell(const ProcessStep& step, ConnId conn, v1::Code code) const {
  const auto found = clients_.find(conn);
  if (found == clients_.end()) return;
  const Inbound& client = found->second;
  CodeSet codes = step.server != nullptr ? CausesAtReplica(step, client) : CausesAtProxy(step);
  codes.AddIf(!client.proven, v1::CERTIFICATE_REFUSED);
  step.Judged("cause.refusal");
  if (code == v1::OK ? !codes.empty() : codes.Has(code)) return;
  step.Report("cause.refusal",
              absl::StrCat("turns a client away", code == v1::OK ? "" : " with " + v1::Code_Name(code), " without a cause"));
}

void AdmissionChecker::CheckKept(const ProcessStep& step, const v1::KeepAlive& alive) {
  const auto found = clients_.find(step.received.conn);
  if (found == clients_.end() || alive.nonce() < found->second.nonce) return;
  Inbound& client = found->second;
  client.nonce = alive.nonce();
  step.Judged("cause.timeout");
  if (!uplink_ && alive.holds() && client.chosen_lease != 0 && client.chosen_lease <= 4 * settings_->stall)
    step.Report("cause.timeout", "keeps a holder with a short lease at its proxy, which has no master");
}

void AdmissionChecker::AfterStep(const ProcessStep& step) {
  if (uplink_) had_uplink_ = step.local;
  Take(step);
  step.ForEachSent<v1::CreateSessionReply>([this](ConnId conn, const v1::CreateSessionReply& reply) {
    const auto to = clients_.find(conn);
    if (to != clients_.end() && !to->second.proxy && reply.code() == v1::OK) to->second.has_session = true;
  });
  step.ForEachSent<v1::Farewell>([&](ConnId conn, const v1::Farewell& farewell) { CheckFarewell(step, conn, farewell.code()); });
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kClose) continue;
    const ConnId conn = step.effects.close(ref).conn;
    const auto* const relay = step.Received<v1::Relay>();
    if (step.server == nullptr && (relay == nullptr || !relay->close())) CheckFarewell(step, conn, v1::OK);
    clients_.erase(conn);
  }
  if (const auto* const alive = step.Received<v1::KeepAlive>(); alive != nullptr && step.server == nullptr)
    CheckKept(step, *alive);
  const auto* const up = std::get_if<ConnUp>(&step.input);
  if (up != nullptr && clients_.contains(up->conn)) CheckAdmitted(step, clients_.at(up->conn));
  const auto* const fired = std::get_if<TimerFired>(&step.input);
  if (fired != nullptr && fired->timer == TimerId::kProxy && step.local > had_uplink_ + 2 * kSecond && !uplink_ &&
      !clients_.empty())
    step.Report("cause.timeout", "keeps the clients of its proxy after 2 s without a master");
  if (step.server != nullptr) sessions_ = step.server->sessions;
}

}  // namespace bramah::sim
