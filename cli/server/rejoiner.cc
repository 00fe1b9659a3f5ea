#include "cli/server/rejoiner.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <system_error>
#include <thread>
#include <utility>

#include "cli/base/wildcard.h"
#include "cli/server/asking.h"
#include "cli/server/data_directory.h"
#include "net_real/metrics/machine_metrics.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr std::chrono::seconds kAskEvery(1);
constexpr Duration kAnswerPatience = 2 * kSecond;

}  // namespace

std::optional<net_real::Failure> ProblemOfSlots(const net_real::ServerOptions& options) {
  const auto bad = [](std::string cause, std::string remedy) {
    return net_real::Failure{net_real::kExitConfig, "bad_configuration", std::move(cause), std::move(remedy)};
  };
  if (options.members.empty()) return bad("--rejoin needs the endpoints of all replicas", "pass --members instead of --join");
  for (const auto& [id, endpoint] : options.members) {
    if (id == 0 || id > admin::kSlotsMax)
      return bad("--rejoin cannot derive new ids from " + std::to_string(id), "number the --members from 1 to 16");
    if (IsWildcard(endpoint))
      return bad("--rejoin cannot use the wildcard address " + endpoint, "name each machine in --members");
  }
  return std::nullopt;
}

Rejoiner::Rejoiner(const net_real::ServerOptions& options)
    : slot_{options.id, options.members.at(options.id)}, cell_(options.cell) {
  for (const auto& [id, endpoint] : options.members) {
    if (id != options.id) others_.push_back(endpoint);
  }
}

std::optional<net_real::Failure> Rejoiner::Prepare(net_real::ServerOptions& options) {
  // Renaming a symbolic link would put the next directory on another disk.
  std::error_code error;
  std::filesystem::path path = std::filesystem::weakly_canonical(std::filesystem::absolute(options.directory, error), error);
  if (!path.has_filename()) path = path.parent_path();
  if (!error) options.directory = path.string();
  directory_ = options.directory;
  if (auto failure = CheckRenamable(directory_)) return failure;
  options.listen = net_real::ListenEndpoint(options);
  options.listed = options.members;
  options.slot = slot_.number;
  options.id = IdInDirectory(directory_).value_or(options.id);
  id_ = options.id;
  if (options.id != slot_.number) options.members.clear();
  if (options.tls.empty()) return std::nullopt;
  tls_ = std::make_shared<net_real::TlsDirectory>();
  return tls_->Open(options.tls, {cell_, kAnyReplica.value(), options.certificate_grace});
}

std::optional<net_real::Failure> Rejoiner::Run(net_real::RealServer& server, DaemonLog& log) {
  lacks_room_ = false;
  const std::jthread asker = Every(kAskEvery, [&] { Look(server, log); });
  return server.Run();
}

void Rejoiner::Hear(const CoreEvent& event) {
  if (event.kind == CoreEvent::kStorageWaits) lacks_room_ = true;
  if (event.kind == CoreEvent::kStorageServes) lacks_room_ = false;
}

std::optional<net_real::Failure> Rejoiner::Overcome(net_real::Failure failure, uint32_t id) {
  if (!failure.halt.has_value() || !admin::IsOfDirectory(*failure.halt)) return failure;
  const v1::StatusReply master = FindMaster().value_or(v1::StatusReply());
  const std::optional<uint32_t> next = admin::PlanRejoinAfterHalt(slot_, id, *failure.halt, master);
  if (!next.has_value()) {
    failure.remedy = "start it again when the other replicas have a master, or " + failure.remedy;
    return failure;
  }
  next_ = {.from = id, .to = *next, .has_log = true, .cause = OneLine(failure.cause)};
  return std::nullopt;
}

void Rejoiner::Look(net_real::RealServer& server, DaemonLog& log) {
  const std::optional<net_real::ReplicaMetrics> metrics = server.Measure(kSecond);
  if (!metrics.has_value()) return;
  if (NeedsRoom(metrics->status)) MakeRoom(metrics->status, log);
  if (metrics->has_master && metrics->status.standing() == v1::STANDING_MEMBER) return;
  const std::optional<v1::StatusReply> master = FindMaster();
  if (!master.has_value()) return;
  server.StopIf([this, master = *master](const v1::StatusReply& own) {
    const std::optional<uint32_t> id = admin::PlanRejoin(slot_, own, master);
    if (id.has_value()) next_ = {.from = own.member(), .to = *id, .has_log = own.last_index() != 0};
    return id.has_value();
  });
}

bool Rejoiner::NeedsRoom(const v1::StatusReply& own) const {
  const bool is_cramped = own.state_bytes() > own.state_limit() / 4 * 3;
  if ((!lacks_room_ && !is_cramped) || FormerDirectories(directory_).empty()) return false;
  const net_real::DiskMetrics disk = net_real::MeasureDisk(directory_);
  // No file takes a third of the volume, so with that much free the replica lacks descriptors or memory. With five states free,
  // it is not the volume that limits the state.
  return (lacks_room_ && disk.free_bytes < disk.size_bytes / 3) || (is_cramped && disk.free_bytes < 5 * own.state_bytes());
}

// The former directory may hold acknowledged writes that few others have. Once the successor's membership is committed, a
// majority has them without it. The master is asked, because a replica that has no room to start cannot tell.
void Rejoiner::MakeRoom(const v1::StatusReply& own, DaemonLog& log) {
  const std::vector<std::string> former = FormerDirectories(directory_);
  if (former.empty()) return;
  const v1::StatusReply master = own.phase() == "serving" ? own : FindMaster().value_or(v1::StatusReply());
  const bool is_member =
      master.configuration_committed() && std::ranges::count(master.configuration().members(), id_, &v1::Member::id) > 0;
  const std::string oldest = OneLine(former.front());
  if (is_member) RemoveReplicaFiles(former.front());
  if (is_member && FormerDirectories(directory_) != former) {
    log.Write("deleted the replica's files in " + oldest + ", because its successor is a member and needs the space");
  } else if (std::exchange(named_, oldest) != oldest) {
    log.Write("the replica needs the space that " + oldest +
              " takes, and will delete its files when a master lists it as a member");
  }
}

std::vector<net_real::ReplicaStatus> Rejoiner::Ask(const std::vector<std::string>& endpoints) const {
  std::vector<net_real::ReplicaStatus> answers = net_real::OnePerReplica(AskAsReplica(endpoints, kAnswerPatience, tls_));
  std::erase_if(answers, [this](const net_real::ReplicaStatus& answer) { return !answer.reachable || answer.cell != cell_; });
  return answers;
}

// The master may be a member that was added by hand, at none of the listed endpoints.
std::optional<v1::StatusReply> Rejoiner::FindMaster() const {
  std::vector<std::string> endpoints = others_;
  for (int round = 0; round < 2 && !endpoints.empty(); ++round) {
    std::optional<v1::StatusReply> master;
    for (const net_real::ReplicaStatus& answer : Ask(std::exchange(endpoints, {}))) {
      const v1::StatusReply& status = answer.reply;
      if (status.phase() == "serving" && (!master.has_value() || status.epoch() > master->epoch())) master = status;
      if (status.hears_leader()) endpoints = {status.master_endpoint()};
    }
    if (master.has_value()) return master;
  }
  return std::nullopt;
}

std::optional<net_real::Failure> Rejoiner::BecomeSpare(net_real::ServerOptions& options) {
  const Change change = std::exchange(next_, std::nullopt).value_or(Change());
  options.id = id_ = change.to;
  options.members.clear();
  return change.to == change.from ? std::nullopt : SetAside(directory_, change.from, change.has_log);
}

std::string Rejoiner::Announcement() const {
  const Change change = next_.value_or(Change());
  if (change.to == change.from) return "the cell exists already, and has never had this replica";
  const std::string kept = ", and its log stays in " + OneLine(directory_) + ".former-" + std::to_string(change.from);
  return change.cause + ", so the replica rejoins as replica " + std::to_string(change.to) + (change.has_log ? kept : "");
}

std::string Rejoiner::Invitation(uint32_t id) const {
  return "this replica is waiting as a spare for 'bramah members watch', or for: bramah members add " + std::to_string(id) + "=" +
         OneLine(slot_.endpoint);
}

}  // namespace bramah::cli
