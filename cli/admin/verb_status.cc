// bramah status: every replica's own view, and what follows from it.
#include <chrono>
#include <cstdio>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cli/admin/session_text.h"
#include "cli/admin/status_problems.h"
#include "cli/admin/verbs.h"
#include "cli/base/zookeeper_text.h"
#include "cli/cert/tls_text.h"
#include "cli/client/cell_status.h"
#include "cli/client/cell_survey.h"
#include "cli/client/library.h"
#include "core/base/time_text.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

// What its limits have met; empty objects from replicas that do not tell.
ordered_json JsonOfLimits(const v1::StatusReply& reply) {
  ordered_json limits = ordered_json::object();
  for (const v1::Counter& counter : reply.counters()) {
    limits[counter.name()] = {{"value", counter.value()}};
    if (counter.limit() != 0) limits[counter.name()]["limit"] = counter.limit();
  }
  return limits;
}

ordered_json JsonOfBusiest(const v1::StatusReply& reply) {
  ordered_json busiest = ordered_json::array();
  for (const v1::PrincipalLoad& load : reply.busiest()) {
    busiest.push_back(
        {{"principal", load.principal()}, {"requests_per_second", load.requests()}, {"slowed_per_second", load.slowed()}});
  }
  return busiest;
}

// The limits of a replica that were met; empty if none was.
std::string LimitsMet(const v1::StatusReply& reply) {
  std::string text;
  const auto add = [&text](const std::string& what) { text += (text.empty() ? "" : "; ") + what; };
  for (const v1::Counter& counter : reply.counters()) {
    const std::string value = std::to_string(counter.value());
    if (counter.limit() != 0 && counter.value() >= counter.limit()) {
      add(value + " of " + std::to_string(counter.limit()) + " " + Escaped(counter.name()));
    } else if (counter.name().starts_with("refused_") && counter.value() > 0) {
      add(value + " " + Escaped(counter.name()));
    }
  }
  for (const v1::PrincipalLoad& load : reply.busiest()) {
    if (load.slowed() > 0)
      add(std::to_string(load.slowed()) + " requests per second from '" + Escaped(load.principal()) + "' are delayed");
  }
  return text;
}

// What the master says of that member; null: there is none, or it does not say.
const v1::MemberState* SeenByMaster(const CellStatus& status, uint32_t member) {
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    if (!replica.reachable || replica.reply.member() != status.master) continue;
    for (const v1::MemberState& state : replica.reply.members()) {
      if (state.id() == member) return &state;
    }
  }
  return nullptr;
}

// The recovering master's own answer; null: there is none.
const v1::StatusReply* Recovering(const CellStatus& status) {
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    const bool recovers = replica.reachable && replica.reply.member() == status.master && replica.reply.opens_ns() > 0;
    if (recovers && status.phase == "recovering") return &replica.reply;
  }
  return nullptr;
}

ordered_json JsonOfRecovery(const CellStatus& status) {
  const v1::StatusReply* const master = Recovering(status);
  if (master == nullptr) return nullptr;
  ordered_json sessions = ordered_json::array();
  for (const v1::SessionState& state : master->awaited()) sessions.push_back(JsonOfSession(state));
  return {{"serves_within_ms", master->opens_ns() / kMillisecond}, {"waits_for", master->awaited_count()}, {"sessions", sessions}};
}

Duration ZooKeeperOpeningWait(const v1::StatusReply& reply) { return reply.phase() == "serving" ? reply.opens_ns() : 0; }

ordered_json JsonOfZooKeeper(const v1::StatusReply& reply) {
  const v1::ZooKeeperState& state = reply.zookeeper();
  const auto or_null = [](const std::string& text) { return text.empty() ? ordered_json() : ordered_json(text); };
  return {{"endpoint", or_null(state.endpoint())},
          {"plaintext_principal", or_null(state.plaintext_principal())},
          {"connections", state.connections()},
          {"requests", state.requests()},
          {"znodes", state.znodes()},
          {"sessions", state.sessions()},
          {"watches", state.watches()},
          {"dropped", state.dropped()},
          {"serves_within_ms", ZooKeeperOpeningWait(reply) / kMillisecond}};
}

ordered_json JsonOf(const CellStatus& status) {
  ordered_json replicas = ordered_json::array();
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    replicas.push_back({{"id", replica.reply.member()},
                        {"endpoint", replica.endpoint},
                        {"pid", replica.process_id},
                        {"role", replica.reachable ? replica.reply.role() : "unknown"},
                        {"term", replica.reply.term()},
                        {"commit_index", replica.reply.commit_index()},
                        {"applied_index", replica.reply.applied_index()},
                        {"reachable", replica.reachable},
                        {"refusal", replica.refusal},
                        {"lacks_room", replica.reply.lacks_room()},
                        {"limits", JsonOfLimits(replica.reply)},
                        {"busiest", JsonOfBusiest(replica.reply)}});
    const v1::MemberState* const seen = replica.reachable ? SeenByMaster(status, replica.reply.member()) : nullptr;
    replicas.back()["behind"] = seen == nullptr ? ordered_json() : ordered_json(seen->behind());
    replicas.back()["silent_ms"] = seen == nullptr ? ordered_json() : ordered_json(seen->silent_ns() / kMillisecond);
    replicas.back()["version"] = replica.reply.version().empty() ? ordered_json() : ordered_json(replica.reply.version());
    replicas.back()["tls"] = JsonOfTls(replica.reply, std::chrono::system_clock::now());
    if (replica.reply.has_zookeeper()) replicas.back()["zookeeper"] = JsonOfZooKeeper(replica.reply);
  }
  const std::string id = absl::StrCat(absl::Hex(status.cell_id, absl::kZeroPad16));
  return {{"cell", status.cell},     {"cell_id", status.cell_id == 0 ? ordered_json() : ordered_json(id)},
          {"master", status.master}, {"phase", status.phase},
          {"epoch", status.epoch},   {"lease_max_ns", status.lease_max},
          {"recovery", JsonOfRecovery(status)},
          {"replicas", replicas}};
}

ordered_json JsonOfProblems(const std::vector<CellProblem>& problems) {
  ordered_json list = ordered_json::array();
  for (const auto& [code, problem] : problems)
    list.push_back({{"code", code}, {"cause", problem.cause}, {"remedy", problem.remedy}});
  return list;
}

void PrintRecovery(const CellStatus& status) {
  const v1::StatusReply* const master = Recovering(status);
  if (master == nullptr) return;
  const std::string patience = FormatDuration((master->opens_ns() / kSecond + 1) * kSecond);
  if (master->awaited_count() == 0) {
    std::printf("master %u serves within %s: leases granted before the restore may still be valid\n", status.master,
                patience.c_str());
    return;
  }
  std::printf("master %u serves within %s: waiting for %llu sessions whose clients may still read from their caches\n",
              status.master, patience.c_str(), static_cast<unsigned long long>(master->awaited_count()));
  TextTable table;
  table.Add(SessionHeading());
  for (const v1::SessionState& state : master->awaited()) table.Add(SessionRow(state));
  table.Print();
}

// Members that the master misses, also those at none of the endpoints that were asked.
void PrintMissed(const CellStatus& status) {
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    if (!replica.reachable || replica.reply.member() != status.master) continue;
    for (const v1::MemberState& state : replica.reply.members()) {
      if (state.leads() || state.silent_ns() <= kSilenceTold) continue;
      const std::string silence = FormatDuration(state.silent_ns() / kSecond * kSecond);
      std::printf("replica %u: %s the master for %s; see 'bramah members list'\n", state.id(),
                  state.unheard() ? "has not once answered" : "has not answered", silence.c_str());
    }
  }
}

void PrintZooKeeper(const CellStatus& status) {
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    const std::string text = ZooKeeperText(replica.reply);
    if (!text.empty()) std::printf("replica %u: %s\n", replica.reply.member(), text.c_str());
    if (const Duration wait = ZooKeeperOpeningWait(replica.reply); wait > 0) {
      std::printf("master %u serves ZooKeeper clients within %s: sessions from before the restore may last for "
                  "--zookeeper-timeout-max\n",
                  replica.reply.member(), FormatDuration((wait / kSecond + 1) * kSecond).c_str());
    }
  }
}

void PrintProblems(const CellSurvey& survey) {
  for (const CellProblem& found : StatusProblems(survey, std::chrono::system_clock::now()))
    std::printf("%s\n", OneLine(found.problem.Line()).c_str());
  const std::vector<v1::PlaintextPeer> peers = PlaintextPeers(survey.status.replicas);
  if (!peers.empty()) std::printf("connections without TLS: %s; see 'bramah cert check'\n", PlaintextText(peers).c_str());
  for (const CellProblem& warning : survey.warnings) std::printf("warning: %s\n", warning.problem.Line().c_str());
}

void PrintText(const CellStatus& status) {
  const std::string master = status.master == 0 ? "none" : std::to_string(status.master);
  const std::string id = status.cell_id == 0 ? "" : absl::StrCat(", id ", absl::Hex(status.cell_id, absl::kZeroPad16));
  std::printf("cell %s: master %s, phase %s, epoch %llu, leases up to %s%s\n",
              status.cell.empty() ? "?" : Escaped(status.cell).c_str(), master.c_str(), Escaped(status.phase).c_str(),
              static_cast<unsigned long long>(status.epoch), TimeText(status.lease_max).c_str(), id.c_str());
  TextTable table;
  table.Add({"ID", "ENDPOINT", "PID", "ROLE", "TERM", "COMMIT", "APPLIED", "VERSION"});
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    if (!replica.reachable) {
      table.Add({"?", replica.endpoint, replica.refusal.empty() ? "unreachable" : "refuses: " + replica.refusal});
      continue;
    }
    const v1::StatusReply& reply = replica.reply;
    table.Add({std::to_string(reply.member()), replica.endpoint, std::to_string(replica.process_id), reply.role(),
               std::to_string(reply.term()), std::to_string(reply.commit_index()), std::to_string(reply.applied_index()),
               reply.version().empty() ? "-" : reply.version()});
  }
  table.Print();
  PrintZooKeeper(status);
  PrintRecovery(status);
  PrintMissed(status);
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    const std::string met = LimitsMet(replica.reply);
    if (!met.empty()) std::printf("replica %u: %s\n", replica.reply.member(), met.c_str());
  }
}

int RunStatus(const Context& context) {
  if (auto failure = NeedReplicas(context)) return Report(context, *failure);
  const CellSurvey survey = SurveyCell(context);
  if (const auto failure = FindMixture(survey.status.replicas)) return Report(context, *failure);
  if (auto failure = JudgeListed(context, "local", survey.status.cell, survey.status.cell_id)) return Report(context, *failure);
  if (context.json) {
    ordered_json json = JsonOf(survey.status);
    json["problems"] = JsonOfProblems(StatusProblems(survey, std::chrono::system_clock::now()));
    const Recovery recovery = RecoveryOf(survey.status.replicas);
    json["restore_from"] = recovery.latest == nullptr ? ordered_json() : ordered_json(recovery.latest->reply.member());
    json["warnings"] = JsonOfProblems(survey.warnings);
    std::printf("%s\n", JsonText(json, 2).c_str());
  } else {
    PrintText(survey.status);
    PrintProblems(survey);
  }
  const std::optional<Failure> failure = WhyNotServing(survey);
  return failure.has_value() ? Report(context, *failure) : net_real::kExitOk;
}

}  // namespace

void AddStatusVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("status", "Show the status of every member of the cell; exit 69 if no master is serving");
  verb->callback([&context] { context.run = [&context] { return RunStatus(context); }; });
}

}  // namespace bramah::cli
