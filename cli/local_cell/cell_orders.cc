#include "cli/local_cell/cell_orders.h"

#include <signal.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace bramah::cli {
namespace {

using net_real::Failure;
using net_real::kExitConflict;
using nlohmann::json;
using nlohmann::ordered_json;

constexpr size_t kReplicasKept = 15;  // as many as cell.json lists

// 0 if there is none.
uint32_t IdIn(const json& value) {
  if (!value.is_number_unsigned() || value.get<uint64_t>() > UINT32_MAX) return 0;
  return value.get<uint32_t>();
}

json Field(const json& order, const char* key) { return order.is_object() && order.contains(key) ? order[key] : json(); }

std::string TextIn(const json& value) { return value.is_string() ? value.get<std::string>() : ""; }

std::string NameOfReplica(uint32_t id) { return "replica " + std::to_string(id); }

const char* Word(ReplicaState state) {
  switch (state) {
    case ReplicaState::kRunning: return "running";
    case ReplicaState::kPaused: return "paused";
    case ReplicaState::kDown: return "down";
    case ReplicaState::kLost: return "lost";
  }
  return "unknown";
}

Failure NotRunning(uint32_t id, ReplicaState state) {
  return {kExitConflict, "not_running", NameOfReplica(id) + " is " + Word(state),
          "start it first: 'bramah cell resume " + std::to_string(id) + "'"};
}

}  // namespace

Failure NoReplica(uint32_t id) {
  return {kExitConflict, "not_found", "this cell has no " + NameOfReplica(id), "see 'bramah cell status'"};
}

Failure LastReplica(uint32_t id) {
  return {kExitConflict, "last_replica", NameOfReplica(id) + " is the only one left", "stop the cell with 'bramah cell down'"};
}

CellOrders::CellOrders(CellDirectory& directory, const CellCertificates& certificates, ReplicaProcesses& replicas,
                       Partition& partition, std::function<void()> end)
    : directory_(directory), certificates_(certificates), replicas_(replicas), partition_(partition), end_(std::move(end)) {}

std::optional<Failure> CellOrders::Obey(const json& order, ordered_json* cell) {
  if (auto failure = Do(order)) return failure;
  *cell = Describe();
  return std::nullopt;
}

std::optional<Failure> CellOrders::Do(const json& order) {
  const std::string what = TextIn(Field(order, "do"));
  const uint32_t id = IdIn(Field(order, "replica"));
  if (what == "status") return std::nullopt;
  if (what == "partition") return Split(Field(order, "groups"));
  if (what == "add" && id != 0) return Add(id, IdIn(Field(order, "beside")));
  if (what == "authorize") return Authorize(Field(order, "principal"));
  if (what == "speak") return Speak(Field(order, "mode"));
  if (what == "heal") {
    partition_.Set({});
    return std::nullopt;
  }
  if (what == "down") {
    end_();
    return std::nullopt;
  }
  return DoTo(what, id);
}

std::optional<Failure> CellOrders::DoTo(const std::string& what, uint32_t id) {
  using Deed = std::optional<Failure> (CellOrders::*)(uint32_t id);
  static const std::map<std::string, Deed> deeds = {{"kill", &CellOrders::Kill},
                                                    {"pause", &CellOrders::Pause},
                                                    {"resume", &CellOrders::Resume},
                                                    {"forget", &CellOrders::Forget},
                                                    {"certify", &CellOrders::Certify}};
  const auto deed = deeds.find(what);
  if (deed == deeds.end()) {
    return Failure{net_real::kExitUnavailable, "unsupported", "the 'bramah cell up' of this cell does not support this request",
                   "restart the cell with this release"};
  }
  return replicas_.contains(id) ? (this->*deed->second)(id) : NoReplica(id);
}

std::optional<Failure> CellOrders::Kill(uint32_t id) {
  replicas_.Kill(id);
  return std::nullopt;
}

std::optional<Failure> CellOrders::Pause(uint32_t id) {
  if (!replicas_.process(id).running()) return NotRunning(id, replicas_.StateOf(id));
  replicas_.Signal(id, SIGSTOP);
  return std::nullopt;
}

std::optional<Failure> CellOrders::Resume(uint32_t id) {
  const ReplicaState state = replicas_.StateOf(id);
  if (state == ReplicaState::kRunning) {
    return Failure{kExitConflict, "running", NameOfReplica(id) + " is already running",
                   "see 'bramah cell status' for stopped replicas"};
  }
  if (state != ReplicaState::kPaused) return replicas_.Start(id);
  replicas_.Signal(id, SIGCONT);
  return std::nullopt;
}

std::optional<Failure> CellOrders::Split(const json& groups) {
  std::map<uint32_t, uint32_t> group_of;
  uint32_t number = 0;
  for (const json& group : groups.is_array() ? groups : json::array()) {
    ++number;
    for (const json& member : group.is_array() ? group : json::array()) {
      const uint32_t id = IdIn(member);
      if (!replicas_.contains(id)) return NoReplica(id);
      group_of.emplace(id, number);
    }
  }
  const bool all = group_of.size() == replicas_.size();
  if (number == 0 || (number == 1 && all)) {
    return Failure{net_real::kExitUsage, "usage", "this partition would isolate no replica",
                   "name fewer replicas, or see 'bramah cell heal'"};
  }
  partition_.Set(group_of);
  return std::nullopt;
}

std::optional<Failure> CellOrders::StartNewcomer(uint32_t id) {
  if (replicas_.size() >= kReplicasKept) {
    return Failure{kExitConflict, "too_many_members", "this cell already has 15 replicas", "remove one first"};
  }
  const std::string endpoint = directory_.FreeEndpoint();
  if (endpoint.empty()) return Failure{net_real::kExitConfig, "no_ports", "no free loopback port", "free some ports"};
  replicas_.Add(id, endpoint);
  std::optional<Failure> failure = replicas_.Start(id);
  if (failure.has_value()) replicas_.Remove(id);
  return failure;
}

std::optional<Failure> CellOrders::Add(uint32_t id, uint32_t beside) {
  if (!replicas_.contains(id)) {
    if (auto failure = StartNewcomer(id)) return failure;
  }
  std::map<uint32_t, uint32_t> groups;
  for (const auto& [member, endpoint] : directory_.plan().members) groups[member] = partition_.GroupOf(member);
  groups[id] = partition_.GroupOf(beside);
  partition_.Set(groups);
  if (directory_.plan().members.contains(id)) return std::nullopt;
  if (!replicas_.process(id).running()) {
    replicas_.Remove(id);
    return Failure{kExitConflict, "not_running", "the new " + NameOfReplica(id) + " has exited",
                   "see the output of 'bramah cell up', or cell.log if it is detached"};
  }
  // Before that it has promised nothing, and need not be remembered.
  std::error_code error;
  if (!std::filesystem::exists(directory_.ReplicaPath(id) + "/identity", error)) return std::nullopt;
  return directory_.AddMember(id, replicas_.endpoint(id));
}

std::optional<Failure> CellOrders::Forget(uint32_t id) {
  if (replicas_.size() == 1) return LastReplica(id);
  replicas_.Kill(id);
  if (replicas_.process(id).running()) return std::nullopt;
  if (auto failure = directory_.RemoveMember(id)) return failure;
  replicas_.Remove(id);
  certificates_.Remove(id);
  return std::nullopt;
}

std::optional<Failure> CellOrders::Authorize(const json& principal) {
  if (auto failure = certificates_.Make(net_real::TlsMode::kAccept)) return failure;
  return certificates_.Renew(TextIn(principal));
}

std::optional<Failure> CellOrders::Certify(uint32_t id) {
  const ReplicaState state = replicas_.StateOf(id);
  if ((state == ReplicaState::kRunning && replicas_.IsCertified(id)) || replicas_.WillRestart(id)) return std::nullopt;
  if (state != ReplicaState::kRunning) return NotRunning(id, state);
  replicas_.Restart(id);
  return std::nullopt;
}

std::optional<Failure> CellOrders::Speak(const json& mode) {
  using net_real::TlsMode;
  for (const TlsMode each : {TlsMode::kAccept, TlsMode::kDial, TlsMode::kRequire}) {
    if (mode == NameOf(each) && certificates_.exist()) return certificates_.SetMode(each);
  }
  return Failure{kExitConflict, "no_certificates", "this cell has no certificates, or does not support this mode",
                 "see 'bramah cell tls --help'"};
}

ordered_json CellOrders::Describe() const {
  ordered_json replicas = ordered_json::array();
  const std::map<uint32_t, std::string>& members = directory_.plan().members;
  bool certified = certificates_.exist();
  for (const auto& [id, endpoint] : members) {
    std::vector<uint32_t> cut_off_from;
    for (const auto& [other, unused] : members) {
      if (partition_.Separates(id, other)) cut_off_from.push_back(other);
    }
    const Process& process = replicas_.process(id);
    replicas.push_back({{"id", id},
                        {"endpoint", endpoint},
                        {"pid", process.running() ? process.pid() : 0},
                        {"state", Word(replicas_.StateOf(id))},
                        {"cut_off_from", cut_off_from}});
    if (replicas_.IsCertified(id)) replicas.back()["certified"] = true;
    if (const std::string port = replicas_.ZooKeeperEndpoint(id); !port.empty()) replicas.back()["zookeeper"] = port;
    certified = certified && (replicas_.IsCertified(id) || !process.running());
  }
  ordered_json cell = {{"cell", directory_.plan().name}, {"directory", directory_.path()}, {"replicas", replicas}};
  if (certificates_.exist()) cell["mode"] = certificates_.mode();
  if (certified) cell["tls"] = certificates_.UserPath();
  return cell;
}

}  // namespace bramah::cli
