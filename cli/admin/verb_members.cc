// bramah members: who belongs to the cell, and changes of that.
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "cli/admin/address_list.h"
#include "cli/admin/run_procedure.h"
#include "cli/admin/verbs.h"
#include "cli/base/wildcard.h"
#include "cli/client/cell_status.h"
#include "cli/client/seat.h"
#include "cli/client/session.h"
#include "core/base/problem.h"
#include "core/wire/wire.pb.h"
#include "net_real/base/endpoint.h"
#include "net_real/query/status.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

// In whole seconds.
std::string Rounded(Duration duration) { return FormatDuration(duration / kSecond * kSecond); }

std::string StateOf(const v1::MemberState& state) {
  if (state.leads()) return "master";
  if (state.unheard() && state.silent_ns() > kSilenceTold) return "never answered in " + Rounded(state.silent_ns());
  if (state.silent_ns() > kSilenceTold) return "silent for " + Rounded(state.silent_ns());
  return state.reached() ? "reached" : "not reached";
}

// Both lists are in the same order.
template <class Visit>
void ForEachMember(const v1::Outcome& cell, const Visit& visit) {
  for (int i = 0; i < std::min(cell.members_size(), cell.configuration().members_size()); ++i) {
    visit(cell.configuration().members(i), cell.members(i));
  }
}

void Print(const Context& context, const v1::Outcome& cell) {
  if (context.json) {
    ordered_json members = ordered_json::array();
    ForEachMember(cell, [&](const v1::Member& member, const v1::MemberState& state) {
      members.push_back({{"id", member.id()},
                         {"endpoint", member.endpoint()},
                         {"seat", SeatOf(member)},
                         {"master", state.leads()},
                         {"reached", state.reached()},
                         {"behind", state.behind()},
                         {"silent_ms", state.silent_ns() / kMillisecond},
                         {"ever_heard", state.leads() || !state.unheard()}});
    });
    const ordered_json whole = {{"members", members}};
    std::printf("%s\n", JsonText(whole, 2).c_str());
    return;
  }
  TextTable table;
  table.Add({"ID", "ENDPOINT", "SEAT", "BEHIND", "STATE"});
  ForEachMember(cell, [&table](const v1::Member& member, const v1::MemberState& state) {
    table.Add({std::to_string(member.id()), member.endpoint(), SeatOf(member), std::to_string(state.behind()), StateOf(state)});
  });
  table.Print();
}

// "4=host:port"
v1::Member ParseMember(const std::string& text) {
  const auto entry = ParseMemberEntry(text);
  if (!entry.has_value() || !net_real::ParseEndpoint(entry->second).has_value()) {
    throw CLI::ValidationError("MEMBER", "'" + text + "' is not ID=host:port");
  }
  if (IsWildcard(entry->second)) {
    throw CLI::ValidationError("MEMBER", "'" + text + "' is a wildcard address, which other machines cannot connect to");
  }
  v1::Member member;
  member.set_id(entry->first);
  member.set_endpoint(entry->second);
  return member;
}

// Returns a member that some replica of the cell reports, and for which `fits` holds; or null.
const v1::Member* FindReported(const CellStatus& cell, absl::FunctionRef<bool(const v1::Member&)> fits) {
  for (const net_real::ReplicaStatus& replica : cell.replicas) {
    for (const v1::Member& member : replica.reply.configuration().members()) {
      if (fits(member)) return &member;
    }
  }
  return nullptr;
}

// Whether the cell has recorded a disk of this member, which it does once that holds entries. Unless the member `moves`, only at
// the same endpoint: at another one the cell itself rejects the id.
bool HasHeldEntries(const CellStatus& cell, const v1::Member& named, bool moves) {
  const auto has_disk = [&](const v1::Member& member) {
    const bool same = member.id() == named.id() && (moves || member.endpoint() == named.endpoint());
    return same && (member.disk_high() != 0 || member.disk_low() != 0);
  };
  return FindReported(cell, has_disk) != nullptr;
}

// Such a cell has no quorum while one member waits at a new address, so it has to record a move beforehand.
bool NeedsAllMembers(const CellStatus& cell) {
  return std::ranges::any_of(cell.replicas, [&cell](const net_real::ReplicaStatus& replica) {
    return replica.reachable && replica.reply.master() == cell.master && replica.reply.configuration().members_size() <= 2;
  });
}

// A member that never answers would be a learner for ever, or lost, so a typing error is found before anything is changed.
std::optional<Failure> CheckNewcomer(const Context& context, const v1::Member& newcomer, bool moves) {
  const Duration patience = std::min(context.timeout, kStatusPatience);
  const net_real::ReplicaStatus found = AskListed(context, {newcomer.endpoint()}, [] { return false; }).front();
  const std::string where = Escaped(newcomer.endpoint());
  if (!found.unresolved.empty()) {
    return Failure{net_real::kExitUnavailable, "unreachable", where + " " + found.unresolved, "check the name and the resolver"};
  }
  if (found.speaks_no_tls) {
    return Failure{net_real::kExitConfig, "no_tls", MemberName(newcomer.id()) + " at " + where + " runs without TLS",
                   "restart it with --tls and a certificate from 'bramah cert replica'"};
  }
  if (const Problem refusal = Problem::FromLine(found.refusal); !found.reachable && !refusal.remedy.empty()) {
    return Failure{net_real::kExitUnavailable, "refused",
                   MemberName(newcomer.id()) + " at " + where + ": " + OneLine(refusal.cause), OneLine(refusal.remedy)};
  }
  const CellStatus cell = AskCell(context.endpoints, patience, context.tls);
  if (!found.reachable && moves && NeedsAllMembers(cell)) return std::nullopt;
  if (!found.reachable) {
    return Failure{net_real::kExitUnavailable, "unreachable", MemberName(newcomer.id()) + " does not answer at " + where,
                   "start it there first: bramah server --id " + std::to_string(newcomer.id()) + " --listen " + where + " ..."};
  }
  if (found.reply.member() != newcomer.id()) {
    return Failure{net_real::kExitConfig, "other_replica",
                   "the endpoint " + where + " belongs to " + MemberName(found.reply.member()),
                   "name the endpoint of " + MemberName(newcomer.id())};
  }
  if (!cell.cell.empty() && found.cell != cell.cell) {
    return Failure{net_real::kExitConfig, "other_cell",
                   MemberName(newcomer.id()) + " was started for the cell '" + Escaped(found.cell) + "', not for '" +
                       Escaped(cell.cell) + "'",
                   "start it with --cell " + Escaped(cell.cell)};
  }
  if (cell.cell_id != 0 && found.reply.cell_id() != 0 && found.reply.cell_id() != cell.cell_id) {
    return Failure{net_real::kExitConfig, "other_cell",
                   MemberName(newcomer.id()) + " at " + where + " belongs to another cell with the same name",
                   "name a replica of this cell, or start a new one on an empty directory"};
  }
  if (found.reply.term() == 0 && HasHeldEntries(cell, newcomer, moves)) {
    return Failure{net_real::kExitConfig, "lost_directory",
                   MemberName(newcomer.id()) + " at " + where + " has lost its directory, and cannot vote",
                   "start a new replica with a greater --id, and see 'bramah members replace'"};
  }
  const auto is_newcomer = [&newcomer](const v1::Member& member) { return member.id() == newcomer.id(); };
  const auto is_later = [&newcomer](const net_real::ReplicaStatus& replica) {
    return replica.reply.configuration().latest_member() >= newcomer.id();
  };
  const bool is_new =
      cell.master != 0 && FindReported(cell, is_newcomer) == nullptr && std::ranges::none_of(cell.replicas, is_later);
  if (!moves && is_new && found.reply.last_index() != 0) {
    return Failure{net_real::kExitConfig, "other_cell",
                   MemberName(newcomer.id()) + " at " + where + " has a log already, as if it had joined a copy of this cell",
                   "start a new replica on an empty directory"};
  }
  return std::nullopt;
}

int RunList(const Context& context) {
  CellSession session(context, "local");
  if (auto failure = session.Open()) return Report(context, *failure);
  v1::Outcome cell;
  if (auto failure = ReadMembers(session, &cell)) return Report(context, *failure);
  Print(context, cell);
  return net_real::kExitOk;
}

int RunChange(const Context& context, const v1::MemberChange& change) {
  CellSession session(context, "local");
  if (auto failure = session.Open()) return Report(context, *failure);
  if (change.has_joins() || change.has_moves()) {
    const v1::Member& found = change.has_joins() ? change.joins() : change.moves();
    if (auto failure = CheckNewcomer(context, found, change.has_moves())) return Report(context, *failure);
  }
  admin::Procedure procedure = admin::Procedure::ChangeMembers(change);
  if (auto failure = RunProcedure(context, session, procedure)) return Report(context, *failure);
  if (context.json) return RunList(context);
  if (change.has_joins()) std::printf("%s votes\n", MemberName(change.joins().id()).c_str());
  if (change.has_moves()) {
    std::printf("%s is at %s\n", MemberName(change.moves().id()).c_str(), Escaped(change.moves().endpoint()).c_str());
  }
  if (change.leaves() != 0) std::printf("%s has left: stop it, and remove its directory\n", MemberName(change.leaves()).c_str());
  return net_real::kExitOk;
}

// `successor`: 0: whoever is ready first.
int RunTransfer(const Context& context, uint32_t successor) {
  CellSession session(context, "local");
  if (auto failure = session.Open()) return Report(context, *failure);
  admin::Procedure procedure = admin::Procedure::Transfer(successor);
  if (auto failure = RunProcedure(context, session, procedure)) return Report(context, *failure);
  if (context.json) return RunList(context);
  std::printf("%s is master\n", MemberName(procedure.master()).c_str());
  return net_real::kExitOk;
}

// A verb whose arguments are `leaves` and `joins`, of which either may be null.
void AddChange(CLI::App& group, Context& context, const char* name, const char* help, bool leaves, bool joins) {
  CLI::App* verb = group.add_subcommand(name, help);
  auto change = std::make_shared<v1::MemberChange>();
  if (leaves) {
    verb->add_option_function<uint32_t>(
            "ID", [change](const uint32_t& id) { change->set_leaves(id); }, "Id of the replica to remove")
        ->required()
        ->check(CLI::Range(1U, UINT32_MAX))
        ->type_name("N");
  }
  if (joins) {
    verb->add_option_function<std::string>(
            "MEMBER", [change](const std::string& text) { *change->mutable_joins() = ParseMember(text); },
            "The new replica's id (greater than any used before) and endpoint")
        ->required()
        ->type_name("ID=HOST:PORT");
  }
  verb->callback([change, &context] { context.run = [change, &context] { return RunChange(context, *change); }; });
}

}  // namespace

void AddMembersVerbs(CLI::App& app, Context& context) {
  CLI::App* group = app.add_subcommand("members", "Manage the cell's membership");
  group->require_subcommand(1);
  CLI::App* list = group->add_subcommand("list", "Show the master's view of the members");
  list->callback([&context] { context.run = [&context] { return RunList(context); }; });
  AddChange(*group, context, "add", "Add a replica; it becomes a voter once it has caught up", false, true);
  AddChange(*group, context, "remove", "Remove a running or lost replica", true, false);
  AddChange(*group, context, "replace", "Replace a running or lost replica with a new one", true, true);
  CLI::App* move = group->add_subcommand("move", "Update a replica's endpoint; it must already listen there");
  auto moved = std::make_shared<v1::MemberChange>();
  move->add_option_function<std::string>(
          "MEMBER", [moved](const std::string& text) { *moved->mutable_moves() = ParseMember(text); },
          "The replica's id and new endpoint")
      ->required()
      ->type_name("ID=HOST:PORT");
  move->callback([moved, &context] { context.run = [moved, &context] { return RunChange(context, *moved); }; });
  CLI::App* transfer = group->add_subcommand("transfer", "Transfer leadership without waiting for an election timeout");
  auto successor = std::make_shared<uint32_t>(0);
  transfer->add_option("ID", *successor, "Id of the next master (default: the first replica that is ready)")->type_name("N");
  transfer->callback([successor, &context] { context.run = [successor, &context] { return RunTransfer(context, *successor); }; });
  AddMembersWatchVerb(*group, context);
}

}  // namespace bramah::cli
