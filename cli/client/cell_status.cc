#include "cli/client/cell_status.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace bramah::cli {
namespace {

int Rank(const std::string& phase) { return phase == "serving" ? 2 : phase == "recovering" ? 1 : 0; }

struct Group {
  std::string cell;
  uint64_t cell_id = 0;
  std::string endpoints;
  const v1::Configuration* configuration = nullptr;  // of a replica with a log
};

// Two restores of one backup have no ids before their first masters.
bool MayBeOfOneCell(const v1::Configuration* a, const v1::Configuration* b) {
  return a == nullptr || b == nullptr || (a->origin() == b->origin() && a->site() == b->site());
}

std::string RemedyOfMixture(const std::vector<net_real::ReplicaStatus>& replicas) {
  const Recovery recovery = RecoveryOf(replicas);
  if (recovery.kind != admin::Advice::kKeepOne)
    return "pass the endpoints of one cell, or after a restore, stop the old cell's replicas";
  const auto name = [](std::string* text, const net_real::ReplicaStatus* replica) {
    absl::StrAppend(text, "replica ", replica->reply.member(), " at ", replica->endpoint);
  };
  const auto origin = [](const net_real::ReplicaStatus* replica) { return replica->reply.configuration().origin(); };
  const net_real::ReplicaStatus* const latest_restore = std::ranges::max(recovery.outdated, {}, origin);
  const bool has_later_restore = origin(latest_restore) > origin(recovery.latest);
  std::string remedy = "keep the directory of ";
  name(&remedy, recovery.latest);
  if (!has_later_restore && origin(recovery.latest) != 0) remedy += ", unless that restore is a drill or a mistake";
  absl::StrAppend(&remedy, ": stop ", absl::StrJoin(recovery.outdated, " and ", name),
                  ", rename each one's directory, and start it again");
  if (has_later_restore) {
    remedy += "; to go back to the backup instead, do that with every replica except the restored ";
    name(&remedy, latest_restore);
  }
  return remedy;
}

}  // namespace

CellStatus Summarize(std::vector<net_real::ReplicaStatus> replicas) {
  CellStatus status;
  for (const net_real::ReplicaStatus& replica : replicas) {
    if (!replica.reachable) continue;
    if (status.cell.empty()) status.cell = replica.cell;
    if (status.cell_id == 0) status.cell_id = replica.reply.cell_id();
    const int rank = Rank(replica.reply.phase());
    const int best = Rank(status.phase);
    if (rank == 0 || rank < best || (rank == best && replica.reply.epoch() <= status.epoch)) continue;
    status.phase = replica.reply.phase();
    status.epoch = replica.reply.epoch();
    status.master = replica.reply.member();
    status.lease_max = replica.reply.lease_max_ns();
  }
  status.replicas = std::move(replicas);
  return status;
}

std::optional<net_real::Failure> FindMixture(const std::vector<net_real::ReplicaStatus>& replicas) {
  std::vector<Group> groups;
  for (const net_real::ReplicaStatus& replica : replicas) {
    if (!replica.reachable) continue;
    const uint64_t id = replica.reply.cell_id();
    const v1::Configuration* const configuration = replica.reply.last_index() != 0 ? &replica.reply.configuration() : nullptr;
    const auto fits = [&](const Group& group) {
      if (!MayBeOfOneCell(configuration, group.configuration)) return false;
      return group.cell == replica.cell && (group.cell_id == id || group.cell_id == 0 || id == 0);
    };
    const auto known = std::find_if(groups.begin(), groups.end(), fits);
    if (known == groups.end()) {
      groups.push_back({replica.cell, id, replica.endpoint, configuration});
      continue;
    }
    known->cell_id = std::max(known->cell_id, id);
    if (configuration != nullptr) known->configuration = configuration;
    known->endpoints += " and " + replica.endpoint;
  }
  if (groups.size() < 2) return std::nullopt;
  std::string cause = "the endpoints belong to " + std::to_string(groups.size()) + " cells";
  for (size_t i = 0; i < groups.size(); ++i) {
    const std::string id =
        groups[i].cell_id == 0 ? "" : absl::StrCat(" (id ", absl::Hex(groups[i].cell_id, absl::kZeroPad16), ")");
    cause += (i == 0 ? ": " : ", ") + groups[i].endpoints + " to '" + groups[i].cell + "'" + id;
    if (groups[i].configuration != nullptr && groups[i].configuration->site() != 0) cause += " (moved or copied)";
  }
  return net_real::Failure{net_real::kExitConfig, "mixed_cells", cause, RemedyOfMixture(replicas)};
}

Recovery RecoveryOf(const std::vector<net_real::ReplicaStatus>& replicas) {
  std::vector<const net_real::ReplicaStatus*> answered;
  std::vector<v1::StatusReply> answers;
  for (const net_real::ReplicaStatus& replica : replicas) {
    if (!replica.reachable) continue;
    if (!answered.empty() && replica.cell != answered.front()->cell) return {};
    answered.push_back(&replica);
    answers.push_back(replica.reply);
  }
  const admin::Advice advice = admin::Advise(answers);
  if (advice.kind == admin::Advice::kNone) return {};
  Recovery recovery{advice.kind, answered[advice.latest], advice.complete};
  for (const size_t place : advice.outdated) recovery.outdated.push_back(answered[place]);
  return recovery;
}

CellStatus AskCell(const std::vector<std::string>& endpoints, Duration timeout, std::shared_ptr<net_real::TlsDirectory> tls,
                   const std::string& principal) {
  return Summarize(net_real::OnePerReplica(net_real::AskStatus(endpoints, timeout, std::move(tls), principal)));
}

}  // namespace bramah::cli
