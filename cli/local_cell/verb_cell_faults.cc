// bramah cell status, kill, pause, resume, partition, heal, down: breaks and mends a cell that `cell up` runs.
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "cli/client/cell_status.h"
#include "cli/local_cell/local_cell.h"
#include "cli/local_cell/verbs.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::json;
using nlohmann::ordered_json;

struct FaultArgs {
  std::string directory;
  uint32_t replica = 0;
  bool master = false;  // instead of `replica`
  ordered_json groups = ordered_json::array();
  bool json = false;  // as -o json
};

std::string ListOf(const json& numbers) {
  std::string list;
  for (const json& number : numbers) list += (list.empty() ? "" : ",") + number.dump();
  return list;
}

int PrintCell(const ordered_json& cell) {
  std::printf("%s\n", JsonText(cell, 2).c_str());
  return net_real::kExitOk;
}

// -------------------------------------------------------------------------------------------------------------------- status

void PrintTable(const json& cell, uint32_t master) {
  std::printf("cell %s in %s\n", Escaped(cell.at("cell").get<std::string>()).c_str(),
              Escaped(cell.at("directory").get<std::string>()).c_str());
  TextTable table;
  table.Add({"ID", "ENDPOINT", "PID", "STATE", "MASTER", "CUT OFF FROM"});
  for (const json& replica : cell.at("replicas")) {
    const std::string cut_off_from = ListOf(replica.at("cut_off_from"));
    const int64_t process = replica.at("pid");
    table.Add({replica.at("id").dump(), replica.at("endpoint").get<std::string>(), process == 0 ? "-" : std::to_string(process),
               replica.at("state").get<std::string>(), replica.at("id") == master ? "master" : "-",
               cut_off_from.empty() ? "-" : cut_off_from});
  }
  table.Print();
}

int RunCellStatus(const Context& context, const FaultArgs& args) {
  json cell;
  if (auto failure = LocalCell(context, args.directory).Tell({{"do", "status"}}, &cell)) return Report(context, *failure);
  Context asker = context;
  if (auto failure = OpenTlsOf(cell, asker)) return Report(context, *failure);
  const CellStatus status = AskCell(RunningEndpoints(cell), std::min(context.timeout, kStatusPatience), asker.tls);
  if (!context.json) {
    PrintTable(cell, status.master);
    return net_real::kExitOk;
  }
  ordered_json whole = {{"cell", cell.at("cell")}, {"directory", cell.at("directory")}, {"master", status.master}};
  for (const json& replica : cell.at("replicas")) {
    ordered_json shown;
    for (const char* key : {"id", "endpoint", "pid", "state"}) shown[key] = replica.at(key);
    shown["master"] = replica.at("id") == status.master;
    shown["cut_off_from"] = replica.at("cut_off_from");
    whole["replicas"].push_back(shown);
  }
  return PrintCell(whole);
}

// ----------------------------------------------------------------------------------------------------------------- one replica

std::optional<Failure> FindLocalMaster(const Context& context, const LocalCell& local, uint32_t* master) {
  json cell;
  if (auto failure = local.Tell({{"do", "status"}}, &cell)) return failure;
  Context asker = context;
  if (auto failure = OpenTlsOf(cell, asker)) return failure;
  *master = AskCell(RunningEndpoints(cell), std::min(context.timeout, kStatusPatience), asker.tls).master;
  if (*master != 0) return std::nullopt;
  return Failure{net_real::kExitUnavailable, "no_master", "the cell has no master now", "wait for an election, or name an id"};
}

// Gives the order and waits until the replica is no more in the state `before`.
int RunFault(const Context& context, FaultArgs args, const char* what, const char* before) {
  const LocalCell local(context, args.directory);
  if (auto failure = args.master ? FindLocalMaster(context, local, &args.replica) : std::nullopt)
    return Report(context, *failure);
  const ordered_json order = {{"do", what}, {"replica", args.replica}};
  json cell;
  if (auto failure = local.Tell(order, &cell)) return Report(context, *failure);
  const auto done = [&](const json& now) { return StateIn(now, args.replica) != before; };
  if (!done(cell)) {
    if (auto failure = local.TellUntil({{"do", "status"}}, done, &cell)) return Report(context, *failure);
  }
  if (context.json) return PrintCell(ordered_json(cell));
  std::printf("replica %u is %s\n", args.replica, StateIn(cell, args.replica).c_str());
  return net_real::kExitOk;
}

// ------------------------------------------------------------------------------------------------------------------- partition

// "1,2": one group; nobody may be in two.
void TakeGroup(const std::string& text, std::set<uint64_t>* named, ordered_json* groups) {
  ordered_json group = ordered_json::array();
  const std::vector<std::string> words = absl::StrSplit(text, ',', absl::SkipEmpty());
  for (const std::string& word : words) {
    const std::optional<uint64_t> number = ParseNumber(word);
    if (!number.has_value() || *number == 0) throw CLI::ValidationError("GROUP", "'" + text + "' is not a list such as 1,2");
    if (!named->insert(*number).second) throw CLI::ValidationError("GROUP", "replica " + word + " is named twice");
    group.push_back(*number);
  }
  groups->push_back(group);
}

// "1,2 and 3,4,5", from whom each is cut off.
std::string GroupsIn(const json& cell) {
  std::string text;
  std::set<json> seen;
  for (const json& replica : cell.at("replicas")) {
    if (!seen.insert(replica.at("cut_off_from")).second) continue;
    json group = json::array();
    for (const json& other : cell.at("replicas")) {
      if (other.at("cut_off_from") == replica.at("cut_off_from")) group.push_back(other.at("id"));
    }
    text += (text.empty() ? "" : " and ") + ListOf(group);
  }
  return text;
}

int RunPartition(const Context& context, const FaultArgs& args, const char* what) {
  json cell;
  if (auto failure = LocalCell(context, args.directory).Tell({{"do", what}, {"groups", args.groups}}, &cell)) {
    return Report(context, *failure);
  }
  if (context.json) return PrintCell(ordered_json(cell));
  if (args.groups.empty()) {
    std::printf("all replicas can reach each other\n");
  } else {
    std::printf("cut off from each other: %s\n", GroupsIn(cell).c_str());
  }
  return net_real::kExitOk;
}

int RunDown(const Context& context, const FaultArgs& args) {
  json cell;
  if (auto failure = LocalCell(context, args.directory).End(&cell)) return Report(context, *failure);
  const std::string name = cell.at("cell");
  if (context.json) return PrintCell({{"cell", name}, {"state", "down"}});
  std::printf("cell %s is down\n", Escaped(name).c_str());
  return net_real::kExitOk;
}

// A verb that runs `run` with its arguments.
template <class Run>
CLI::App* AddFault(CLI::App& cell, Context& context, const char* name, const char* help, const std::shared_ptr<FaultArgs>& args,
                   Run run) {
  CLI::App* verb = cell.add_subcommand(name, help);
  AddDirectoryOption(*verb, &args->directory);
  verb->callback([args, run, &context] {
    context.run = [args, run, &context] {
      context.json = context.json || args->json;
      return run(context, *args);
    };
  });
  return verb;
}

void AddReplicaVerb(CLI::App& cell, Context& context, const char* name, const char* before, const char* help) {
  const auto args = std::make_shared<FaultArgs>();
  const auto take = [args](const std::string& text) {
    const std::optional<uint64_t> id = ParseNumber(text);
    args->master = Keyword(text) == "master";
    if (!args->master && id.value_or(UINT64_MAX) > UINT32_MAX)
      throw CLI::ValidationError("REPLICA", "'" + text + "' is neither a replica id nor 'master'");
    args->replica = static_cast<uint32_t>(id.value_or(0));
  };
  AddFault(cell, context, name, help, args,
           [name, before](const Context& now, const FaultArgs& given) { return RunFault(now, given, name, before); })
      ->add_option_function<std::string>("REPLICA", take, "Replica id, or 'master'")
      ->required()
      ->type_name("N|master");
}

}  // namespace

void AddCellFaultVerbs(CLI::App& cell, Context& context) {
  const auto status = std::make_shared<FaultArgs>();
  AddFault(cell, context, "status", "Show the replicas of a cell that 'cell up' runs", status, RunCellStatus)
      ->add_flag("--json", status->json, "Same as -o json");
  AddReplicaVerb(cell, context, "kill", "running", "Kill a replica (SIGKILL); it stays down until 'cell resume'");
  AddReplicaVerb(cell, context, "pause", "running", "Pause a replica (SIGSTOP)");
  AddReplicaVerb(cell, context, "resume", "paused", "Resume a paused replica, or start one that is down");

  const auto split = std::make_shared<FaultArgs>();
  AddFault(cell, context, "partition", "Partition the replicas into isolated groups; clients still reach all replicas",
           split, [](const Context& now, const FaultArgs& args) { return RunPartition(now, args, "partition"); })
      ->add_option_function<std::vector<std::string>>(
          "GROUP",
          [split](const std::vector<std::string>& groups) {
            std::set<uint64_t> named;
            split->groups.clear();
            for (const std::string& group : groups) TakeGroup(group, &named, &split->groups);
          },
          "Replica ids, for example 1,2; unlisted replicas form one more group")
      ->required()
      ->type_name("N,...");
  AddFault(cell, context, "heal", "Heal the partition", std::make_shared<FaultArgs>(),
           [](const Context& now, const FaultArgs& args) { return RunPartition(now, args, "heal"); });
  AddFault(cell, context, "down", "Shut down the local cell gracefully and wait until it has stopped",
           std::make_shared<FaultArgs>(), RunDown);
}

}  // namespace bramah::cli
