// bramah cell add, remove: replicas that come to, and leave, a cell that `cell up` runs.
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>

#include "cli/admin/run_procedure.h"
#include "cli/client/session.h"
#include "cli/local_cell/cell_orders.h"
#include "cli/local_cell/local_cell.h"
#include "cli/local_cell/verbs.h"
#include "core/wire/wire.pb.h"
#include "net_real/query/status.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/shell_word.h"

namespace bramah::cli {
namespace {

using nlohmann::json;

// What both verbs begin with: the cell as `cell up` knows it, and a session with it.
class LocalMembers {
 public:
  LocalMembers(const Context& context, const std::string& directory) : context_(context), local_(context, directory) {}

  std::optional<Failure> Find() { return local_.Tell({{"do", "status"}}, &cell_); }
  // After Find.
  std::optional<Failure> Open() {
    if (auto failure = OpenTlsOf(cell_, context_)) return failure;
    context_.endpoints = RunningEndpoints(cell_);
    if (context_.endpoints.empty()) {
      return Failure{net_real::kExitUnavailable, "unavailable", "no replica of this cell is running",
                     "start them with 'bramah cell resume'"};
    }
    session_ = std::make_unique<CellSession>(context_, "local");
    return session_->Open();
  }

  const Context& context() const { return context_; }
  const LocalCell& local() const { return local_; }
  const json& cell() const { return cell_; }
  CellSession& session() { return *session_; }

  // Whatever has become of the replica: it is stopped, and `cell up` does not know it any more.
  std::optional<Failure> Forget(uint32_t id) {
    const auto is_gone = [id](const json& now) { return StateIn(now, id).empty(); };
    return local_.TellUntil({{"do", "forget"}, {"replica", id}}, is_gone, &cell_);
  }

  // What was done, and the cell as it is now; exit 0.
  int Show(const std::string& done) {
    if (auto failure = Find()) return Report(context_, *failure);
    if (context_.json) {
      std::printf("%s\n", JsonText(cell_, 2).c_str());
      return net_real::kExitOk;
    }
    std::string endpoints;
    for (const json& replica : cell_.at("replicas")) {
      endpoints += (endpoints.empty() ? "" : ",") + replica.at("endpoint").get<std::string>();
    }
    std::printf("%s\nexport BRAMAH_ENDPOINTS=%s\n", done.c_str(), Quoted(endpoints).c_str());
    return net_real::kExitOk;
  }

 private:
  Context context_;  // with the endpoints of this cell
  const LocalCell local_;
  json cell_;
  std::unique_ptr<CellSession> session_;
};

// The replica that `cell add` is about: the one that an interrupted `cell add` has left half-way, else a new one, with a number
// greater than any before.
uint32_t ChooseNewcomer(const json& cell, const v1::Configuration& members) {
  uint32_t latest = members.latest_member();
  for (const v1::Member& member : members.members()) {
    const bool comes = member.seat() == v1::SEAT_LEARNER || member.seat() == v1::SEAT_JOINING;
    if (comes && !StateIn(cell, member.id()).empty()) return member.id();
    latest = std::max(latest, member.id());
  }
  for (const json& replica : cell.at("replicas")) {
    if (replica.at("id") > latest) return replica.at("id");
  }
  return latest + 1;
}

uint32_t MasterOf(const v1::Outcome& members) {
  for (const v1::MemberState& member : members.members()) {
    if (member.leads()) return member.id();
  }
  return 0;
}

// Starts the replica, unless that was done, and waits until it answers.
std::optional<Failure> StartNewcomer(const LocalMembers& members, uint32_t id, uint32_t master, v1::Member* newcomer) {
  json cell;
  const auto is_listed = [id](const json& now) { return !StateIn(now, id).empty(); };
  if (auto failure = members.local().TellUntil({{"do", "add"}, {"replica", id}, {"beside", master}}, is_listed, &cell)) {
    return failure;
  }
  newcomer->set_id(id);
  newcomer->set_endpoint(EndpointIn(cell, id));
  const auto answers = [&](const json& now) {
    return StateIn(now, id) != "running" ||
           net_real::AskStatus({newcomer->endpoint()}, members.context().timeout, members.context().tls).front().reachable;
  };
  if (auto failure = members.local().TellUntil({{"do", "status"}}, answers, &cell)) return failure;
  if (StateIn(cell, id) == "running") return std::nullopt;
  return Failure{net_real::kExitConflict, "not_running", "the new " + MemberName(id) + " is " + StateIn(cell, id),
                 "start it with 'bramah cell resume " + std::to_string(id) + "', then retry"};
}

int RunAdd(const Context& context, const std::string& directory) {
  LocalMembers members(context, directory);
  if (auto failure = members.Find()) return Report(context, *failure);
  if (auto failure = members.Open()) return Report(context, *failure);
  v1::Outcome now;
  if (auto failure = ReadMembers(members.session(), &now)) return Report(context, *failure);
  const uint32_t id = ChooseNewcomer(members.cell(), now.configuration());
  v1::MemberChange change;
  if (auto failure = StartNewcomer(members, id, MasterOf(now), change.mutable_joins())) return Report(context, *failure);
  admin::Procedure procedure = admin::Procedure::ChangeMembers(change);
  if (auto failure = RunProcedure(members.context(), members.session(), procedure)) {
    // Whom the cell will not have is not left waiting. If no answer came, it may have been let in.
    if (!procedure.accepted() && failure->exit_code != net_real::kExitUnavailable && failure->code != "timed_out")
      members.Forget(id);
    return Report(context, *failure);
  }
  return members.Show(MemberName(id) + " votes");
}

int RunRemove(const Context& context, const std::string& directory, uint32_t id) {
  LocalMembers members(context, directory);
  if (auto failure = members.Find()) return Report(context, *failure);
  if (StateIn(members.cell(), id).empty()) return Report(context, NoReplica(id));
  if (members.cell().at("replicas").size() == 1) return Report(context, LastReplica(id));
  if (auto failure = members.Open()) return Report(context, *failure);
  v1::MemberChange change;
  change.set_leaves(id);
  admin::Procedure procedure = admin::Procedure::ChangeMembers(change);
  const std::optional<Failure> refusal = RunProcedure(members.context(), members.session(), procedure);
  const bool never_joined = procedure.refusal() == v1::NOT_FOUND;
  if (refusal.has_value() && !never_joined) return Report(context, *refusal);
  if (auto failure = members.Forget(id)) return Report(context, *failure);
  return members.Show(MemberName(id) + " has left");
}

}  // namespace

void AddCellMemberVerbs(CLI::App& cell, Context& context) {
  const auto directory = std::make_shared<std::string>();
  CLI::App* add = cell.add_subcommand("add", "Start a new replica and add it to the local cell");
  AddDirectoryOption(*add, directory.get());
  add->callback([directory, &context] { context.run = [directory, &context] { return RunAdd(context, *directory); }; });
  CLI::App* remove = cell.add_subcommand("remove", "Remove a replica from the local cell and delete its directory");
  AddDirectoryOption(*remove, directory.get());
  const auto id = std::make_shared<uint32_t>(0);
  remove->add_option("REPLICA", *id, "Replica id")->required()->type_name("N");
  remove->callback([directory, id, &context] {
    context.run = [directory, id, &context] { return RunRemove(context, *directory, *id); };
  });
}

}  // namespace bramah::cli
