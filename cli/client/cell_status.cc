#include "cli/client/cell_status.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace bramah::cli {
namespace {

int Rank(const std::string& phase) { return phase == "serving" ? 2 : phase == "recovering" ? 1 : 0; }

struct Group {
  std::string cell;
  uint64_t cell_id = 0;
  std::string endpoints;
  std::optional<uint64_t> site;
};

// Only a replica that knows a master belongs to a working copy. Any other may just have a wrong list of members.
std::optional<uint64_t> ServingSite(const v1::StatusReply& reply) {
  return reply.master_endpoint().empty() ? std::nullopt : std::optional(reply.configuration().site());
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
    const std::optional<uint64_t> site = ServingSite(replica.reply);
    const auto fits = [&](const Group& group) {
      if (site.has_value() && group.site.has_value() && site != group.site) return false;
      return group.cell == replica.cell && (group.cell_id == id || group.cell_id == 0 || id == 0);
    };
    const auto known = std::find_if(groups.begin(), groups.end(), fits);
    if (known == groups.end()) {
      groups.push_back({replica.cell, id, replica.endpoint, site});
      continue;
    }
    known->cell_id = std::max(known->cell_id, id);
    if (site.has_value()) known->site = site;
    known->endpoints += " and " + replica.endpoint;
  }
  if (groups.size() < 2) return std::nullopt;
  std::string cause = "the endpoints belong to " + std::to_string(groups.size()) + " cells";
  for (size_t i = 0; i < groups.size(); ++i) {
    const std::string id =
        groups[i].cell_id == 0 ? "" : absl::StrCat(" (id ", absl::Hex(groups[i].cell_id, absl::kZeroPad16), ")");
    cause += (i == 0 ? ": " : ", ") + groups[i].endpoints + " to '" + groups[i].cell + "'" + id;
    if (groups[i].site.value_or(0) != 0) cause += " (moved or copied)";
  }
  return net_real::Failure{net_real::kExitConfig, "mixed_cells", cause,
                           "pass the endpoints of one cell, or after a restore, stop the old cell's replicas"};
}

CellStatus AskCell(const std::vector<std::string>& endpoints, Duration timeout, std::shared_ptr<net_real::TlsDirectory> tls,
                   const std::string& principal) {
  return Summarize(net_real::OnePerReplica(net_real::AskStatus(endpoints, timeout, std::move(tls), principal)));
}

}  // namespace bramah::cli
