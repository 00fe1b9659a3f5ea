#include "cli/local_cell/cell_directory.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "cli/local_cell/free_endpoints.h"
#include "core/api/path.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/input.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/json_text.h"
#include "ui/terminal/output_file.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using net_real::Failure;
namespace fs = std::filesystem;

constexpr uint32_t kDefaultReplicas = 5;
constexpr size_t kReplicasMax = 15;
constexpr size_t kCellPlanBytesMax = 64 << 10;  // 15 endpoints are far less

Failure CannotWrite(const std::string& path, const std::string& why) {
  return {net_real::kExitDirectory, "bad_directory", "cannot use " + path + ": " + why, "pass a writable --dir"};
}

Failure CannotRead(const std::string& path, const std::string& why) {
  return {net_real::kExitDirectory, "bad_directory", "cannot read " + path + ": " + why, "repair it, or pass another --dir"};
}

// Reads `endpoints`, a list, or `members`, an object. What is wrong with them; empty: nothing.
std::string ParseMembers(const nlohmann::json& json, CellPlan* plan) {
  plan->changed = json.is_object();
  if (json.empty() || json.size() > kReplicasMax) return "a cell has 1 to 15 endpoints";
  for (const auto& [key, endpoint] : json.items()) {
    const std::string text = endpoint.is_string() ? endpoint.get<std::string>() : "";
    if (!net_real::ParseEndpoint(text).has_value() || HasControls(text)) return "'" + text + "' is not host:port";
    const std::optional<uint64_t> number = plan->changed ? ParseNumber(key) : plan->members.size() + 1;
    if (number.value_or(0) == 0 || *number > UINT32_MAX) return "'" + key + "' is not a replica id";
    plan->members[static_cast<uint32_t>(*number)] = text;
  }
  return "";
}

// What is wrong with `text` as a plan; empty: it is in `plan`.
std::string ParsePlan(const std::string& text, CellPlan* plan) {
  const nlohmann::json json = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
  const bool changed = json.is_object() && json.contains("members") && json["members"].is_object();
  const bool listed = changed || (json.is_object() && json.contains("endpoints") && json["endpoints"].is_array());
  const bool shaped =
      listed && json.contains("cell") && json["cell"].is_string() && json.value("served", nlohmann::json(false)).is_boolean();
  if (!shaped) return "it is not a JSON object with \"cell\", \"endpoints\" or \"members\", and \"served\"";
  plan->name = json["cell"].get<std::string>();
  plan->served = json.value("served", false);
  // A cell that exists keeps its name, also one that no new cell would get.
  if (!IsCellName(plan->name)) return "'" + plan->name + "' is not a valid cell name";
  if (json.contains("zookeeper")) {
    CellPlan ports;
    const std::string problem = json["zookeeper"].is_object() ? ParseMembers(json["zookeeper"], &ports) : "it is not an object";
    if (!problem.empty()) return "\"zookeeper\": " + problem;
    plan->zookeeper = ports.members;
  }
  return ParseMembers(changed ? json["members"] : json["endpoints"], plan);
}

}  // namespace

std::vector<std::string> CellPlan::Endpoints() const {
  std::vector<std::string> endpoints;
  for (const auto& [id, endpoint] : members) endpoints.push_back(endpoint);
  return endpoints;
}

CellDirectory::~CellDirectory() {
  std::error_code ignored;
  if (temporary_ && !IsGone()) fs::remove_all(path_, ignored);
  if (lock_ >= 0) close(lock_);
}

std::optional<Failure> CellDirectory::Open(const std::string& path, const std::string& name, uint32_t replicas) {
  std::error_code error;
  if (path.empty()) {
    const fs::path scratch = fs::temp_directory_path(error);
    if (error) return CannotWrite("the directory for temporary files, $TMPDIR or /tmp", error.message());
    std::string pattern = scratch.string() + "/bramah-cell-XXXXXX";
    if (mkdtemp(pattern.data()) == nullptr) return CannotWrite(pattern, std::strerror(errno));
    path_ = pattern;
    temporary_ = true;
    if (auto failure = Lock()) return failure;
    return Create(name, replicas);
  }
  path_ = path;
  std::error_code made;
  fs::create_directory(path_, made);
  if (!fs::is_directory(path_, error)) return CannotWrite(path_, made ? made.message() : "it is not a directory");
  if (auto failure = Lock()) return failure;
  const bool remembered = fs::exists(path_ + "/cell.json", error);
  if (error) return CannotRead(path_ + "/cell.json", error.message());
  if (remembered) return Load(name, replicas);
  const bool empty = fs::is_empty(path_, error);
  if (error) return CannotRead(path_, error.message());
  if (!empty) {
    return Failure{net_real::kExitDirectory, "foreign_directory", path_ + " has files but no cell.json",
                   "pass an empty or new --dir"};
  }
  return Create(name, replicas);
}

std::optional<Failure> CellDirectory::Lock() {
  lock_ = open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (lock_ < 0) return CannotWrite(path_, std::strerror(errno));
  if (flock(lock_, LOCK_EX | LOCK_NB) == 0) return std::nullopt;
  if (errno != EWOULDBLOCK) return CannotWrite(path_, std::strerror(errno));
  return Failure{net_real::kExitDirectory, "directory_in_use", "another process runs the cell in " + path_,
                 "stop it with 'bramah cell down --dir " + Quoted(path_) + "', or pass another --dir"};
}

bool CellDirectory::IsGone() const {
  struct stat opened {};
  struct stat named {};
  if (fstat(lock_, &opened) != 0) return false;
  if (stat(path_.c_str(), &named) != 0) return errno == ENOENT || errno == ENOTDIR;
  return opened.st_dev != named.st_dev || opened.st_ino != named.st_ino;
}

std::optional<Failure> CellDirectory::Create(const std::string& name, uint32_t replicas) {
  plan_.name = name.empty() ? "demo" : name;
  for (std::string& endpoint : FreeEndpoints(replicas == 0 ? kDefaultReplicas : replicas, &ports_)) {
    plan_.members[static_cast<uint32_t>(plan_.members.size() + 1)] = std::move(endpoint);
  }
  if (plan_.members.empty())
    return Failure{net_real::kExitConfig, "no_ports", "no free loopback ports", "free some ports, or lower -n"};
  return Save();
}

std::optional<Failure> CellDirectory::NoteServed() {
  if (std::exchange(plan_.served, true)) return std::nullopt;
  return Save();
}

std::optional<Failure> CellDirectory::AddMember(uint32_t id, const std::string& endpoint) {
  CellPlan plan = plan_;
  plan.members[id] = endpoint;
  plan.served = true;  // no other cell can be joined
  return Replace(std::move(plan));
}

std::optional<Failure> CellDirectory::RemoveMember(uint32_t id) {
  CellPlan plan = plan_;
  const auto member = plan.members.extract(id);
  const auto zookeeper = plan.zookeeper.extract(id);
  if (auto failure = Replace(std::move(plan))) return failure;
  if (!member.empty()) ports_.Release(member.mapped());
  if (!zookeeper.empty()) ports_.Release(zookeeper.mapped());
  std::error_code ignored;  // nobody looks at what may be left of it
  fs::remove_all(ReplicaPath(id), ignored);
  return std::nullopt;
}

std::optional<Failure> CellDirectory::Replace(CellPlan plan) {
  plan.changed = true;
  std::swap(plan_, plan);
  std::optional<Failure> failure = Save();
  if (failure.has_value()) plan_ = std::move(plan);
  return failure;
}

std::string CellDirectory::FreeEndpoint(const std::string& avoid) const {
  if (!avoid.empty()) ports_.Reserve(avoid);
  ReservePorts();  // another cell may have held one of them until now
  const std::vector<std::string> found = FreeEndpoints(1, &ports_);
  return found.empty() ? "" : found[0];
}

void CellDirectory::ReservePorts() const {
  for (const auto& [id, endpoint] : plan_.members) ports_.Reserve(endpoint);
  for (const auto& [id, endpoint] : plan_.zookeeper) ports_.Reserve(endpoint);
}

std::optional<Failure> CellDirectory::AddZooKeeperEndpoint(uint32_t id, const std::string& avoid) {
  if (plan_.zookeeper.contains(id)) return std::nullopt;
  const std::string endpoint = FreeEndpoint(avoid);
  if (endpoint.empty()) return Failure{net_real::kExitConfig, "no_ports", "no free loopback port", "free some ports"};
  plan_.zookeeper[id] = endpoint;
  return Save();
}

std::optional<Failure> CellDirectory::Save() const {
  nlohmann::ordered_json json = {{"cell", plan_.name}};
  if (plan_.changed) {
    for (const auto& [id, endpoint] : plan_.members) json["members"][std::to_string(id)] = endpoint;
  } else {
    json["endpoints"] = plan_.Endpoints();
  }
  json["served"] = plan_.served;
  for (const auto& [id, endpoint] : plan_.zookeeper) json["zookeeper"][std::to_string(id)] = endpoint;
  const std::optional<Failure> failure = WriteWholeFile(path_ + "/cell.json", JsonText(json, 2) + "\n", kModeByUmask);
  if (!failure.has_value()) return std::nullopt;
  return Failure{net_real::kExitDirectory, "bad_directory", failure->cause, "pass a writable --dir"};
}

std::optional<Failure> CellDirectory::Load(const std::string& name, uint32_t replicas) {
  std::string text;
  if (const auto failure = net_real::ReadTextFile(path_ + "/cell.json", kCellPlanBytesMax, &text)) {
    return Failure{net_real::kExitDirectory, "bad_directory", failure->cause, "repair it, or pass a new --dir"};
  }
  CellPlan plan;
  if (const std::string problem = ParsePlan(text, &plan); !problem.empty()) return CannotRead(path_ + "/cell.json", problem);
  if ((!name.empty() && name != plan.name) || (replicas != 0 && replicas != plan.members.size())) {
    return Failure{net_real::kExitDirectory, "foreign_directory",
                   path_ + " holds cell '" + plan.name + "' of " + std::to_string(plan.members.size()) + " replicas",
                   "omit --name and -n, or pass another --dir"};
  }
  plan_ = std::move(plan);
  ReservePorts();
  const size_t all = plan_.members.size();
  std::string lost;
  size_t kept = all;
  std::optional<Failure> inaccessible;  // Such a replica may be intact.
  for (const auto& [id, endpoint] : plan_.members) {
    const std::optional<Failure> failure = FindLost(id);
    if (!failure.has_value()) continue;
    if (std::error_code error; !fs::exists(ReplicaPath(id) + "/identity", error) && error) inaccessible = failure;
    lost += (lost.empty() ? "" : ", ") + ReplicaPath(id);
    --kept;
  }
  if (kept > all / 2) return std::nullopt;
  if (inaccessible.has_value()) return inaccessible;
  return Failure{
      net_real::kExitDirectory, "lost_replica",
      "only " + std::to_string(kept) + " of " + std::to_string(all) + " replicas are left: no identity can be read in " + lost,
      "restore the missing data, or start a new cell in another --dir"};
}

std::optional<Failure> CellDirectory::FindLost(size_t id) const {
  const std::string identity = ReplicaPath(id) + "/identity";
  std::error_code error;
  if (!plan_.served || fs::exists(identity, error)) return std::nullopt;
  const std::string cause = "replica " + std::to_string(id) + " stays down: ";
  if (error) {
    return Failure{net_real::kExitDirectory, "lost_replica", cause + "cannot access " + identity + ": " + error.message(),
                   "run this as its owner, or make it readable, and restart the cell"};
  }
  return Failure{net_real::kExitDirectory, "lost_replica",
                 cause + "no identity in " + ReplicaPath(id) + ", and an empty replica would lack this one's votes and log",
                 "put its own directory back, never an older copy, and restart the cell"};
}

}  // namespace bramah::cli
