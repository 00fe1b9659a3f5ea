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
    clients_[up->conn] = {hello.principal(), hello.cell_id(), proven, !hello.proxy().empty()};
  } else if (const auto* const down = std::get_if<ConnDown>(&step.input)) {
    clients_.erase(down->conn);
    if (down->conn == uplink_) uplink_ = ConnId();
  } else if (const auto* const relay = step.Received<v1::Relay>(); relay != nullptr && relay->renewal().epoch() != 0) {
    uplink_ = std::get<Deliver>(step.input).conn;
  }
}

// A replica keeps a place for each session of the cell, and gives one principal half of all places.
CodeSet AdmissionChecker::CausesAtReplica(const ProcessStep& step, const Inbound& client) const {
  CodeSet codes;
  codes.AddIf(client.proxy || (client.cell_id != 0 && client.cell_id != step.server->cell_id), v1::MIXED_CELLS);
  codes.AddIf(step.Received<v1::SnapshotRequest>() != nullptr, v1::PERMISSION_DENIED);  // operator.rights checks it
  const uint32_t most = settings_->clients_max;
  const auto same = std::count_if(clients_.begin(), clients_.end(),
                                  [&client](const auto& other) { return other.second.principal == client.principal; });
  codes.AddIf(most != 0 && (clients_.size() + sessions_ > most || same > most / 2), v1::LIMIT_REACHED);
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

void AdmissionChecker::AfterStep(const ProcessStep& step) {
  Take(step);
  step.ForEachSent<v1::Farewell>([&](ConnId conn, const v1::Farewell& farewell) { CheckFarewell(step, conn, farewell.code()); });
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kClose) continue;
    const ConnId conn = step.effects.close(ref).conn;
    const auto* const relay = step.Received<v1::Relay>();
    if (step.server == nullptr && (relay == nullptr || !relay->close())) CheckFarewell(step, conn, v1::OK);
    clients_.erase(conn);
    if (conn == uplink_) uplink_ = ConnId();
  }
  if (step.server != nullptr) sessions_ = step.server->sessions;
}

}  // namespace bramah::sim
