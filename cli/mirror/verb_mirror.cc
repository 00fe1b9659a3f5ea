// bramah mirror: runs a mirror until a signal stops it, or until the copy is equal.
#include <algorithm>
#include <csignal>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "absl/time/clock.h"
#include "cli/client/library.h"
#include "cli/client/lock_out.h"
#include "cli/daemon/daemon.h"
#include "cli/mirror/verbs.h"
#include "cli/process/loop.h"
#include "net_real/base/clock.h"
#include "nlohmann/json.hpp"
#include "services/mirror/mirror.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

struct MirrorArgs {
  std::string source;
  std::string target;
  bool once = false;
  bool adopt = false;
  bool force = false;
  bool dry_run = false;
  Duration rescan = 60 * kSecond;
};

// Says what a mirror does, and decides when the command ends.
class MirrorRun {
 public:
  MirrorRun(const Context& context, const MirrorArgs& args, Daemon& daemon)
      : context_(context), args_(args), daemon_(daemon), io_(*daemon.io()) {}

  int Run(SessionKeeper& source, SessionKeeper& target, mirror::Settings settings) {
    settings.after = [this](absl::Duration wait, std::function<void()> work) {
      const auto timer = std::make_shared<net_real::BootTimer>(io_);
      timer->expires_at(net_real::ToTimePoint(net_real::Now() + absl::ToInt64Nanoseconds(wait)));
      timer->async_wait([timer, work = std::move(work)](std::error_code cancelled) {
        if (!cancelled) work();
      });
    };
    settings.date = absl::Now;
    settings.on_standby = [this] { OnStandby(); };
    settings.on_equal = [this](const mirror::Tally& tally) { OnEqual(tally); };
    settings.on_problem = [this](const absl::Status& status, bool refused) { OnProblem(status, refused); };
    if (args_.dry_run) {
      settings.dry_run = [this](const char* change, const std::string& path) {
        daemon_.Print({{change, path}}, absl::StrCat("would ", change, " ", Escaped(path)));
      };
    }
    if (auto failure = daemon_.Start([this](MetricList& list) { Measure(list); })) return Report(context_, *failure);
    mirror_.emplace(source, target, std::move(settings));
    const Ticker ticker(io_, kSecond, [&] {
      LookAt(source, args_.source);
      LookAt(target, args_.target);
      const bool reached = source.status().state == SessionState::kActive && target.status().state == SessionState::kActive;
      if (reached && (equal_ || standby_)) daemon_.SetReady();
    });
    daemon_.Run([this] { return result_.has_value(); });
    mirror_.reset();
    if (result_.has_value()) return result_->has_value() ? Report(context_, **result_) : net_real::kExitOk;
    return args_.once ? 128 + daemon_.stopped() : net_real::kExitOk;
  }

 private:
  void Measure(MetricList& list) const {
    list.Gauge("bramah_mirror_standby", "1 while another mirror maintains the copy").Value(uint64_t{standby_});
    list.Gauge("bramah_mirror_equal_timestamp_seconds", "When the copy was last equal, in Unix time").Value(equal_at_);
    list.Gauge("bramah_mirror_left_out", "Nodes that are not copied").Value(left_out_);
    list.Counter("bramah_mirror_changes_total", "Nodes written or removed").Value(changes_);
  }

  void OnStandby() {
    started_ = standby_ = true;
    if (!args_.once) return daemon_.Print({{"standby", args_.target}}, "standby: another mirror maintains this copy");
    End(Failure{net_real::kExitConflict, "lock_conflict", "another mirror maintains " + args_.target,
                "let that mirror continue, or stop it; one that has failed keeps its lock until its lease ends"});
  }

  void OnEqual(const mirror::Tally& tally) {
    const bool news = !std::exchange(equal_, true) || tally.written + tally.removed > 0 || tally.left_out != left_out_;
    left_out_ = tally.left_out;
    changes_ += tally.written + tally.removed;
    equal_at_ = static_cast<uint64_t>(absl::ToUnixSeconds(absl::Now()));
    standby_ = false;
    daemon_.SetReady();
    if (args_.once) End(std::nullopt);
    if (args_.dry_run) {
      return daemon_.Print(
          {{"dry_run", {{"written", tally.written}, {"removed", tally.removed}, {"left_out", tally.left_out}}}},
          absl::StrCat("dry run: ", tally.written, " to write, ", tally.removed, " to remove, ", tally.left_out, " skipped"));
    }
    if (!news) return;
    daemon_.Print(
        {{"equal", {{"read", tally.read}, {"written", tally.written}, {"removed", tally.removed}, {"left_out", tally.left_out}}}},
        absl::StrCat("equal: ", tally.read, " read, ", tally.written, " written, ", tally.removed, " removed",
                     tally.left_out == 0
                         ? ""
                         : absl::StrCat(", ", tally.left_out, " skipped for a different read ACL or as copies of the target")));
  }

  // A mirror that has begun outlasts any problem but the loss of its target. Before that, it outlasts only an outage.
  void OnProblem(const absl::Status& status, bool refused) {
    Failure failure = FailureOf(status);
    if (refused) failure.exit_code = net_real::kExitConfig;
    const bool outage = absl::IsDeadlineExceeded(status) || absl::IsUnavailable(status) || absl::IsAborted(status) ||
                        failure.exit_code == net_real::kExitUnavailable;
    if (const uint64_t changes = args_.once ? mirror_->changes() : 0; changes > 0) {
      failure.cause = absl::StrCat("cannot finish the copy at ", Escaped(args_.target), ": ", failure.cause, " (at least ",
                                   changes, changes == 1 ? " node was" : " nodes were", " written or removed)");
    }
    const bool needs_person = failure.code == "foreign_target";
    if (args_.once || needs_person || (!outage && !started_ && !mirror_->has_claimed())) return End(failure);
    if (failure.code == "session_expired" && !equal_ && !standby_) return;  // LookAt says why there is no new session
    equal_ = standby_ = false;
    daemon_.SetUnready({"the copy is not up to date: " + failure.cause, failure.remedy});
  }

  // A quiet mirror makes no call that could fail.
  void LookAt(SessionKeeper& keeper, const std::string& path) {
    if (keeper.status().state == SessionState::kActive || !asking_.insert(path).second) return;
    keeper.GetSessionAsync().Then([this, path](const absl::StatusOr<std::shared_ptr<Session>>& session) {
      asking_.erase(path);
      if (!session.ok()) return OnProblem(session.status(), /*refused=*/false);
      const SessionStatus status = (*session)->status();
      if (status.state != SessionState::kJeopardy || args_.once) return;
      const Problem why = Problem::FromLine(status.why);
      daemon_.SetUnready({"the copy is not up to date: in the cell of " + path + ", " + why.cause, why.remedy});
    });
  }

  void End(const std::optional<Failure>& failure) {
    if (!result_.has_value()) result_.emplace(failure);
  }

  const Context& context_;
  const MirrorArgs& args_;
  Daemon& daemon_;
  asio::io_context& io_;
  std::optional<mirror::Mirror> mirror_;
  std::optional<std::optional<Failure>> result_;  // none: it goes on
  bool started_ = false;                          // as a standby
  bool equal_ = false;                            // as it said last
  uint64_t left_out_ = 0;
  bool standby_ = false;
  uint64_t changes_ = 0;
  uint64_t equal_at_ = 0;  // Unix time
  std::set<std::string> asking_;
};

absl::StatusOr<SessionKeeper> KeepSession(const Context& context, const std::string& cell,
                                          const std::shared_ptr<asio::io_context>& io) {
  Options options = OptionsOf(context, cell);
  options.total_timeout = absl::InfiniteDuration();
  options.executor = ExecutorOf(io);
  return SessionKeeper::Start(options);
}

std::optional<Failure> ParseMirrorArgs(const MirrorArgs& args, mirror::Settings* settings) {
  if (auto failure = ParseTarget(std::string(absl::StripSuffix(args.source, "/")), &settings->source)) return failure;
  if (auto failure = ParseTarget(std::string(absl::StripSuffix(args.target, "/")), &settings->target)) return failure;
  if (settings->target.path == "/")
    return UsageFailure("the root of a cell cannot be a copy: the status file needs a parent directory",
                        "specify a subdirectory");
  if (args.rescan >= kSecond) return std::nullopt;
  return UsageFailure("--rescan is too short", "pass 1s or more; events already propagate changes immediately");
}

// A copy at /acl replaces each list by that of the source, or removes it.
std::optional<Failure> FindMirrorsLockOut(const Context& context, const mirror::Settings& settings) {
  if (settings.target.path != "/acl") return std::nullopt;
  absl::StatusOr<Session> source = OpenSession(context, settings.source.cell);
  absl::StatusOr<Session> target = OpenSession(context, settings.target.cell);
  if (!source.ok() || !target.ok()) return FailureOf(source.ok() ? target.status() : source.status());
  Context of_target = context;
  if (auto failure = ChooseCell(settings.target.cell, of_target)) return failure;
  const AclReader acls(*target, settings.target.cell, of_target.principal);
  for (const Entry& list : target->List(acls.NameOf("/acl")).value_or(std::vector<Entry>())) {
    const absl::StatusOr<File> next =
        source->Read(FormatGlobalName(settings.source.cell, PathBelow(settings.source.path, list.name)));
    const std::optional<std::string> contents = next.ok() ? std::optional(next->contents) : std::nullopt;
    if (auto failure = RefuseLockOutByContents(acls, "/acl/" + list.name, contents)) return failure;
  }
  return std::nullopt;
}

int RunMirror(const Context& context, MirrorArgs args, mirror::Settings settings, DaemonOptions options) {
  args.once = args.once || args.dry_run;
  if (args.once) options.metrics.clear();  // the service of the same configuration file may have that port
  // A keeper would try again for ever, whatever is wrong. A service does not wait here for a cell that is down.
  Context first_try = context;
  if (!args.once) {
    first_try.timeout = std::min(context.timeout, kSecond);
    std::signal(SIGHUP, [](int /*number*/) {});  // the Daemon would leave an ignored signal ignored
  }
  for (const GlobalName* const name : {&settings.source, &settings.target}) {
    const absl::Status status = OpenSession(first_try, name->cell).status();
    if (!status.ok() && (args.once || !absl::IsDeadlineExceeded(status))) return Finish(context, status);
  }
  if (auto failure = args.adopt && !args.force ? FindMirrorsLockOut(context, settings) : std::nullopt)
    return Report(context, *failure);
  settings.adopt = args.adopt;
  settings.rescan = absl::Nanoseconds(args.rescan);
  Daemon daemon(context, "mirror", options);
  for (const GlobalName* const name : {&settings.source, &settings.target})
    daemon.WatchCertificate(OptionsOf(context, name->cell).tls);
  const std::shared_ptr<asio::io_context>& io = daemon.io();
  absl::StatusOr<SessionKeeper> source = KeepSession(context, settings.source.cell, io);
  if (!source.ok()) return Finish(context, source.status());
  absl::StatusOr<SessionKeeper> target = KeepSession(context, settings.target.cell, io);
  if (!target.ok()) return Finish(context, target.status());
  return MirrorRun(context, args, daemon).Run(*source, *target, std::move(settings));
}

}  // namespace

void AddMirrorVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("mirror", "Maintain a copy of a directory, usually in another cell");
  auto args = std::make_shared<MirrorArgs>();
  auto settings = std::make_shared<mirror::Settings>();
  MakeDaemonVerb(
      *verb, context, [args, settings] { return ParseMirrorArgs(*args, settings.get()); },
      [args, settings, &context](const DaemonOptions& options) { return RunMirror(context, *args, *settings, options); });
  verb->add_option("SOURCE,--source", args->source, "Directory to copy")->required()->type_name("PATH");
  verb->add_option("TARGET,--target", args->target, "The copy: missing, empty, or an earlier copy of SOURCE")
      ->required()
      ->type_name("PATH");
  verb->add_flag("--once", args->once, "Exit when the copy is up to date, or at the first problem")->configurable(false);
  verb->add_flag("--dry-run", args->dry_run, "Print what --once would write and remove, and change nothing")->configurable(false);
  verb->add_flag("--adopt", args->adopt, "Take over TARGET regardless of its contents, and remove nodes that are not in SOURCE")
      ->configurable(false);  // a service would adopt again at each restart
  verb->add_flag("--force", args->force, "With --adopt: replace the ACL files even if that locks you out")->configurable(false);
  AddDuration(*verb, "--rescan", &args->rescan, "Time between comparisons of the whole trees");
  verb->footer(
      "--cells locates the two cells. TARGET.mirror records the source and when the copy was last up to date; its lock\n"
      "elects one of several mirrors. Nodes whose read ACL differs from that of SOURCE are skipped. If the source cannot\n"
      "be read, the copy is unchanged.\n\n"
      "Prints 'equal: ...' whenever it has caught up. Exit 78 for trees that overlap, a foreign target, and a target that\n"
      "everyone may read while the source is restricted. SIGINT and SIGTERM stop the mirror.");
}

}  // namespace bramah::cli
