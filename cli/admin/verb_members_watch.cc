// bramah members watch: replaces dead members by waiting replicas (core/admin/replacement.h).
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "cli/admin/address_list.h"
#include "cli/admin/run_procedure.h"
#include "cli/admin/verbs.h"
#include "cli/client/cell_status.h"
#include "cli/client/library.h"
#include "cli/client/session.h"
#include "cli/daemon/daemon.h"
#include "cli/process/loop.h"
#include "core/admin/replacement.h"
#include "net_real/base/clock.h"
#include "net_real/base/endpoint.h"
#include "net_real/query/status.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr Duration kDeadForMin = 2 * kSecond;
constexpr Duration kWatchEveryMax = 10 * kSecond;
constexpr size_t kReasonsShown = 5;
constexpr char kStartSpare[] =
    "start 'bramah server' there with this cell's name, --join, an empty directory, and an --id greater than any used before";
constexpr char kRestartMember[] = "start that member; on an empty directory, --rejoin makes it a spare";

struct WatchMembersArgs {
  std::string file;
  std::string dns;
  Duration dead_for = 0;
  bool once = false;
};

class MemberWatcher {
 public:
  MemberWatcher(const Context& context, const WatchMembersArgs& args, const DaemonOptions& options)
      : context_(context), args_(args), daemon_(context, "members-watch", options) {
    daemon_.WatchCertificate(context.tls_directory);
  }

  // Mistakes that would show only when a member dies end the command now. An outage does not.
  int Run() {
    if (args_.once) {
      std::optional<Failure> failure = Look();
      if (!failure.has_value() && has_withdrawn_) failure = Look();  // The dead member is still to be replaced.
      if (daemon_.stopped() != 0) return 128 + daemon_.stopped();
      return failure.has_value() ? Report(context_, *failure) : net_real::kExitOk;
    }
    if (auto failure = daemon_.Start([this](MetricList& list) { Measure(list); })) return Report(context_, *failure);
    while (daemon_.stopped() == 0) {
      const std::optional<Failure> failure = Look();
      if (daemon_.stopped() != 0) break;
      if (failure.has_value() && !operates_ && failure->exit_code != net_real::kExitUnavailable)
        return Report(context_, *failure);
      failure.has_value() ? daemon_.SetUnready({failure->cause, failure->remedy}) : daemon_.SetReady();
      daemon_.Run([next = net_real::Now() + std::min(args_.dead_for / 4, kWatchEveryMax)] { return net_real::Now() >= next; });
    }
    return operates_ ? net_real::kExitOk : 128 + daemon_.stopped();
  }

 private:
  void Measure(MetricList& list) const {
    list.Gauge("bramah_watch_spares", "Replicas that waited at listed addresses at the last check").Value(spares_);
    list.Gauge("bramah_watch_rejoining", "Replicas at listed addresses that become spares if they lose their directories")
        .Value(rejoining_);
    list.Counter("bramah_watch_replacements_total", "Members that this process has replaced").Value(replacements_);
  }

  // A session that failed to open may be one with the wrong cell, so neither it nor its record is kept.
  std::optional<Failure> Reopen() {
    if (session_ != nullptr) record_ = *session_->client().view().record;
    session_ = std::make_unique<CellSession>(context_, *daemon_.io());
    session_->StartFrom(record_);
    std::optional<Failure> failure = session_->Open([this] { return daemon_.stopped() != 0; });
    if (failure.has_value()) session_.reset();
    return failure;
  }

  std::optional<Failure> Call(v1::CommandKind kind, v1::Outcome* outcome) {
    if (session_ == nullptr || session_->client().view().state != net_real::SessionState::kActive) {
      if (auto failure = Reopen()) return failure;
    }
    v1::Command command;
    command.set_kind(kind);
    *outcome = session_->client().Call(command, context_.timeout);
    if (outcome->code() == v1::PERMISSION_DENIED) return NoOperator(context_);
    const bool refused = outcome->code() == v1::MALFORMED || outcome->code() == v1::UNSUPPORTED;
    if (outcome->code() == v1::OK || (refused && kind == v1::CHANGE_MEMBERS)) return std::nullopt;
    return outcome->code() == v1::UNSUPPORTED ? FailureOfOutcome(*outcome, "the list of members") : session_->Unavailable();
  }

  // The list comes first, so that the look at the members is the latest.
  std::optional<Failure> Look() {
    v1::Outcome cell;
    // An empty change is refused, but only after the principal's right was checked.
    if (auto failure = Call(v1::CHANGE_MEMBERS, &cell)) return failure;
    if (!std::exchange(operates_, true)) daemon_.Print("watching", "cell " + Escaped(CellName()));
    std::vector<std::string> endpoints;
    std::optional<Failure> unlisted =
        args_.file.empty() ? LookUpAddresses(args_.dns, context_.timeout, &endpoints) : ReadAddressFile(args_.file, &endpoints);
    const std::vector<net_real::ReplicaStatus> asked = AskListed(context_, endpoints, [this] {
      daemon_.io()->poll();
      return daemon_.stopped() != 0;
    });
    if (auto failure = Call(v1::GET_MEMBERS, &cell)) return failure;
    std::vector<admin::Listed> list;
    std::vector<std::string> reasons;
    spares_ = rejoining_ = 0;
    for (const net_real::ReplicaStatus& found : asked) {
      list.push_back({found.endpoint, found.reachable && found.cell == CellName() ? found.reply : v1::StatusReply()});
      spares_ += admin::HasSpare(cell, {list.back()}) ? 1 : 0;
      rejoining_ += list.back().status.rejoins() ? 1 : 0;
      if (reasons.size() < kReasonsShown) reasons.push_back(WhyNoSpare(found, CellName()));
    }
    const std::string details = reasons.empty() ? "" : " (" + absl::StrJoin(reasons, ", ") + ")";
    return Act(admin::PlanReplacement(cell, list, args_.dead_for), details, unlisted);
  }

  const std::string& CellName() const { return session_->client().view().record->name(); }

  std::optional<Failure> Act(const admin::Replacement& plan, const std::string& details, const std::optional<Failure>& unlisted) {
    using Verdict = admin::Replacement::Verdict;
    const std::string dead = MemberName(plan.dead);
    if (plan.verdict == Verdict::kChanging) {
      WarnOnce("a membership change is in progress, so nothing is replaced", "see 'bramah members list' if this persists");
    } else if (plan.change.leaves() == 0) {
      const std::string state = plan.verdict == Verdict::kNobodyDead ? "" : dead + " is dead, but ";
      if (unlisted.has_value()) return Failure{unlisted->exit_code, unlisted->code, state + unlisted->cause, unlisted->remedy};
      const Failure no_spare{net_real::kExitUnavailable, "no_spare", state + "no spare is waiting at a listed address" + details,
                             rejoining_ > 0 ? kRestartMember : kStartSpare};
      if (plan.verdict != Verdict::kNobodyDead) return no_spare;
      spares_ + rejoining_ > 0 ? warned_.clear() : WarnOnce(no_spare.cause, no_spare.remedy);
    } else {
      const v1::Member& joins = plan.change.joins();
      const std::string what =
          dead + (plan.change.has_joins() ? " by " + MemberName(joins.id()) + " at " + Escaped(joins.endpoint()) : "");
      if (announced_ != what) daemon_.Print(plan.change.has_joins() ? "replacing" : "withdrawing", announced_ = what);
      admin::Procedure procedure = admin::Procedure::ChangeMembers(plan.change);
      if (auto failure = RunProcedure(context_, *session_, procedure, [this] { return daemon_.stopped() != 0; })) return failure;
      replacements_ += plan.change.has_joins() ? 1 : 0;
      has_withdrawn_ = !plan.change.has_joins();
      daemon_.Print(plan.change.has_joins() ? "replaced" : "withdrawn", what);
    }
    return std::nullopt;
  }

  void WarnOnce(const std::string& cause, const std::string& remedy) {
    if (std::exchange(warned_, cause) != cause) daemon_.Warn({cause, remedy});
  }

  const Context& context_;
  const WatchMembersArgs& args_;
  Daemon daemon_;
  uint64_t spares_ = 0;
  uint64_t rejoining_ = 0;
  uint64_t replacements_ = 0;
  bool has_withdrawn_ = false;
  v1::CellRecord record_;  // as of the session before `session_`
  std::unique_ptr<CellSession> session_;
  bool operates_ = false;  // the principal was seen to be an operator
  std::string warned_;     // the cause of the latest warning, while it holds
  std::string announced_;
};

std::optional<Failure> ProblemOfWatch(const WatchMembersArgs& args) {
  if (args.file.empty() == args.dns.empty())
    return UsageFailure("exactly one address list is required", "pass --spares FILE or --spares-dns NAME:PORT");
  if (args.file == "-" && !args.once) return UsageFailure("--spares is reread for each check", "name a file");
  if (!args.dns.empty() && !net_real::ParseEndpoint(args.dns).has_value())
    return UsageFailure("--spares-dns: '" + args.dns + "' is not name:port", "add the port of the spares");
  if (args.dead_for < kDeadForMin)
    return UsageFailure("--dead-for is missing, or too short to allow for a restart", "pass 2s or more; in production, minutes");
  std::vector<std::string> endpoints;
  return args.file.empty() || args.once ? std::nullopt : ReadAddressFile(args.file, &endpoints);
}

int WatchMembers(const Context& context, const WatchMembersArgs& args, const DaemonOptions& options) {
  if (auto failure = NeedReplicas(context)) return Report(context, *failure);
  return MemberWatcher(context, args, options).Run();
}

}  // namespace

void AddMembersWatchVerb(CLI::App& members, Context& context) {
  CLI::App* verb = members.add_subcommand("watch", "Replace dead members with spare replicas");
  auto args = std::make_shared<WatchMembersArgs>();
  MakeDaemonVerb(
      *verb, context, [args] { return ProblemOfWatch(*args); },
      [args, &context](const DaemonOptions& options) { return WatchMembers(context, *args, options); });
  verb->add_option("--spares", args->file, "File with the addresses of the spares")->type_name("FILE");
  verb->add_option("--spares-dns", args->dns, "DNS name and port of the spares, instead of --spares")->type_name("HOST:PORT");
  AddDuration(*verb, "--dead-for", &args->dead_for, "Time without a response to the master after which a member is replaced")
      ->required()
      ->default_str("");
  verb->add_flag("--once", args->once, "Check once; exit 69 if a member is dead and cannot be replaced")->configurable(false);
  verb->footer(
      "A spare is a replica with --join or --rejoin and an empty directory; the one with the lowest id joins. If the\n"
      "master does not reach it within --dead-for, it is withdrawn and the next one is tried.\n"
      "The list is reread for each check. An empty or failed lookup changes nothing. One member is replaced at a time.\n"
      "Requires operator rights. SIGINT and SIGTERM stop the command; a change in progress continues without it.");
}

}  // namespace bramah::cli
