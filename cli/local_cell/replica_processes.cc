#include "cli/local_cell/replica_processes.h"

#include <limits.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

using net_real::Failure;

constexpr Duration kStopPatience = 5 * kSecond;
constexpr Duration kRestartAfter = 500 * kMillisecond;

std::string OwnProgram() {
  char path[PATH_MAX];
  const ssize_t size = readlink("/proc/self/exe", path, sizeof(path));
  return size <= 0 ? "bramah" : std::string(path, static_cast<size_t>(size));
}

}  // namespace

ReplicaProcesses::ReplicaProcesses(CellDirectory& directory, const CellCertificates& certificates,
                                   const Partition& partition, Options options)
    : directory_(directory),
      certificates_(certificates),
      partition_(partition),
      options_(std::move(options)),
      program_(OwnProgram()) {}

void ReplicaProcesses::Add(uint32_t id, const std::string& endpoint) { replicas_[id].endpoint = endpoint; }

std::string ReplicaProcesses::ZooKeeperEndpoint(uint32_t id) const {
  const auto found = directory_.plan().zookeeper.find(id);
  return options_.zookeeper && found != directory_.plan().zookeeper.end() ? found->second : "";
}

// Who makes up a cell is known from its log once that has changed; then, and to whoever is new, a list would say something else.
std::vector<std::string> ReplicaProcesses::CommandLine(uint32_t id, const Replica& replica) const {
  const CellPlan& plan = directory_.plan();
  std::vector<std::string> line = {program_, "server", "--cell", plan.name, "--id", std::to_string(id),
                                   "--dir", directory_.ReplicaPath(id), "--partition-fd", std::to_string(partition_.fd())};
  const bool joins = plan.changed || !plan.members.contains(id);
  std::string list;
  for (const auto& [member, endpoint] : plan.members) {
    list += (list.empty() ? "" : ",") + (joins ? "" : std::to_string(member) + "=") + endpoint;
  }
  line.insert(line.end(), {joins ? "--join" : "--members", list});
  line.insert(line.end(), {"--founding-wait", "0s"});  // the directories are its own, so it knows that the cell is new
  if (joins) line.insert(line.end(), {"--listen", replica.endpoint});
  if (replica.certified) line.insert(line.end(), {"--tls", certificates_.ReplicaPath(id)});
  const bool has_operators =
      std::ranges::any_of(options_.server, [](const auto& word) { return word.starts_with("--operators"); });
  if (replica.certified && !has_operators) line.insert(line.end(), {"--operators", certificates_.UserPrincipal()});
  if (options_.zookeeper) line.insert(line.end(), {"--zookeeper", ZooKeeperEndpoint(id)});
  line.insert(line.end(), options_.server.begin(), options_.server.end());
  return line;
}

std::optional<Failure> ReplicaProcesses::Start(uint32_t id) {
  if (force_at_ != kNever) {
    return Failure{net_real::kExitUnavailable, "no_cell", "the cell is shutting down", "start it again with 'bramah cell up'"};
  }
  Replica& replica = replicas_.at(id);
  replica.restart_at = kNever;
  const bool member = directory_.plan().members.contains(id);
  if (auto lost = member ? directory_.FindLost(id) : std::nullopt) return lost;
  if (auto failure = certificates_.exist() ? certificates_.Equip(id) : std::nullopt) return failure;
  if (auto failure = options_.zookeeper ? directory_.AddZooKeeperEndpoint(id, replica.endpoint) : std::nullopt) return failure;
  replica.killed = false;
  replica.leaves = false;
  replica.certified = certificates_.exist();
  replica.process = std::make_unique<Process>();
  SpawnOptions spawn;
  spawn.argv = CommandLine(id, replica);
  spawn.unset = {"BRAMAH_TLS"};  // the user's
  spawn.own_group = true;  // a Ctrl-C reaches this process, which stops them in order
  const int error = replica.process->Start(spawn);
  if (error == 0) return std::nullopt;
  return Failure{net_real::kExitInternal, "cannot_run", "cannot start " + program_ + ": " + std::strerror(error),
                 "if the program was moved or removed, start the cell again"};
}

void ReplicaProcesses::Kill(uint32_t id) {
  Replica& replica = replicas_.at(id);
  replica.killed = true;
  replica.leaves = false;
  replica.restart_at = kNever;
  replica.process->Signal(SIGKILL);
}

void ReplicaProcesses::Restart(uint32_t id) {
  Replica& replica = replicas_.at(id);
  if (!std::exchange(replica.leaves, true)) replica.process->Signal(SIGTERM);  // asked again it would hand over nothing
}

std::vector<uint32_t> ReplicaProcesses::Reap() {
  std::vector<uint32_t> ended;
  for (auto& [id, replica] : replicas_) {
    if (!replica.process->running() || !replica.process->Poll()) continue;
    if (options_.restart && !replica.killed) replica.restart_at = net_real::Now() + kRestartAfter;
    if (replica.leaves) replica.restart_at = net_real::Now();
    ended.push_back(id);
  }
  return ended;
}

std::vector<uint32_t> ReplicaProcesses::Due() const {
  std::vector<uint32_t> due;
  for (const auto& [id, replica] : replicas_) {
    if (net_real::Now() >= replica.restart_at) due.push_back(id);
  }
  return due;
}

ReplicaProcesses::~ReplicaProcesses() {
  for (auto& [id, replica] : replicas_) {
    if (!replica.process->running()) continue;
    replica.process->Signal(SIGKILL);
    waitpid(replica.process->pid(), nullptr, 0);
  }
}

void ReplicaProcesses::End() {
  const bool first = force_at_ == kNever;
  if (first) force_at_ = net_real::Now() + kStopPatience;
  const bool force = net_real::Now() >= force_at_;
  for (auto& [id, replica] : replicas_) {
    if (first) replica.process->Signal(SIGTERM);
    if (first) replica.process->Signal(SIGCONT);  // one that is paused could not end
    if (force) replica.process->Signal(SIGKILL);
  }
}

ReplicaState ReplicaProcesses::StateOf(uint32_t id) const {
  const Process& process = *replicas_.at(id).process;
  if (process.running()) return process.IsStopped() ? ReplicaState::kPaused : ReplicaState::kRunning;
  return directory_.FindLost(id).has_value() ? ReplicaState::kLost : ReplicaState::kDown;
}

size_t ReplicaProcesses::running() const {
  return static_cast<size_t>(
      std::count_if(replicas_.begin(), replicas_.end(), [](const auto& entry) { return entry.second.process->running(); }));
}

bool ReplicaProcesses::awaits() const {
  return std::any_of(replicas_.begin(), replicas_.end(),
                     [](const auto& entry) { return entry.second.restart_at != kNever || entry.second.killed; });
}

}  // namespace bramah::cli
