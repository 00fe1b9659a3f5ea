// bramah lock PATH -- CMD: runs a command while holding a lock.
#include <memory>
#include <optional>
#include <string>

#include "cli/lock/hold.h"
#include "cli/lock/run_under_lock.h"
#include "cli/lock/verbs.h"
#include "cli/process/loop.h"
#include "ui/terminal/context.h"

namespace bramah::cli {
namespace {

// Whether another client has the lock, as opposed to a mistake or an outage.
bool IsBusy(Holder& holder, const Failure& failure, const LockWish& wish, const std::unique_ptr<Holding>& holding) {
  if (failure.code != "lock_timeout") return failure.code == "lock_conflict" || failure.code == "lock_delayed";
  // The cell may have stopped during the wait.
  const auto stat = holder.Await(holding->session->GetStatAsync(FormatGlobalName(wish.target.cell, wish.target.path)));
  return stat.has_value() && (stat->ok() || absl::IsNotFound(stat->status()) || absl::IsPermissionDenied(stat->status()));
}

int RunLock(const Context& context, LockWish wish, std::optional<int> conflict_code) {
  if (auto failure = ParseNode(wish.name, &wish.target)) return Report(context, *failure);
  if (context.command.empty()) return Report(context, UsageFailure("no command", "write 'bramah lock PATH -- CMD ARGS...'"));
  if (conflict_code.has_value() && !wish.try_only && !context.timeout_given)
    return Report(context, UsageFailure("--conflict-exit-code has no effect on a lock that waits", "add --try or --timeout"));
  if (wish.rules.hold_at_least > wish.rules.hold_at_most)
    return Report(context, UsageFailure("--hold-at-least is longer than --hold-at-most", "shorten it, or omit one of them"));
  Holder holder(context);
  std::unique_ptr<Holding> holding;
  if (auto interruption = GetLock(holder, wish, &holding)) {
    std::optional<Failure>& failure = interruption->failure;
    if (conflict_code.has_value() && failure.has_value() && IsBusy(holder, *failure, wish, holding)) {
      if (*conflict_code == net_real::kExitOk) return net_real::kExitOk;  // cron mails whatever a job prints
      failure->exit_code = *conflict_code;
    }
    return interruption->Tell(holder.context());
  }
  return RunUnderLock(holder, *holding, wish);
}

}  // namespace

void AddLockVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("lock", "Hold a lock while a command runs: lock PATH -- CMD ARGS...");
  auto wish = std::make_shared<LockWish>();
  verb->add_option("path", wish->name, "/ls/<cell>/...; the file is created if needed")->required()->type_name("PATH");
  verb->add_flag_callback(
      "--shared", [wish] { wish->shared = true; }, "Acquire the lock in shared mode");
  verb->add_flag("--try", wish->try_only, "Exit 75 immediately if the lock is unavailable");
  verb->add_option("--permits", wish->permits, "Maximum number of concurrent holders; all must pass the same value")
      ->check(CLI::Range(1, 1024))
      ->type_name("N");
  auto conflict_code = std::make_shared<std::optional<int>>();
  verb->add_option("--conflict-exit-code", *conflict_code,
                   "With --try or --timeout: exit code instead of 75 if others hold the lock; 0 prints nothing")
      ->check(CLI::Range(0, 255))
      ->type_name("N");
  AddDuration(*verb, "--hold-at-least", &wish->rules.hold_at_least, "Keep the lock for so long even if the command ends sooner",
              /*may_be_zero=*/true)
      ->default_str("");
  AddLockOptions(*verb, 15 * kSecond, wish);
  AddTokenOption(*verb, &wish->token);
  verb->footer(
      "Waits indefinitely for the lock, even if the cell is unreachable, unless --timeout is given.\n\n"
      "The job is the command and all its descendants. The lock is released when the job is gone. To stop the job, bramah\n"
      "sends SIGTERM to each process, and later SIGKILL.\n\n"
      "If the command exits with 0, bramah waits for the rest of the job, except daemons. If the command fails, the rest is\n"
      "stopped. A SIGTERM to bramah reaches each process once, and other signals reach the command. After SIGTERM or Ctrl-C,\n"
      "bramah waits for the whole job; a second one stops what the command has left.\n\n"
      "If the lock may be lost, the job is stopped within 3 s, before another client can acquire the lock. The exit code is\n"
      "then 76. The job is killed at once if the file is removed, if bramah is killed, or if bramah is suspended (Ctrl-Z) for\n"
      "the session lease (12 s by default). A process of another user (sudo) cannot be stopped: use 'sudo bramah lock ...'.\n"
      "--lock-delay allows time for requests in flight; the protected resource should check BRAMAH_SEQUENCER.\n\n"
      "The job outlasts a pause or outage of 40 % of the lease. With a --lease below 12s, a killed holder is replaced\n"
      "sooner and the 3 s shrink in proportion. The --lock-delay still follows the lease.\n\n"
      "With --token FILE, rerunning a killed command frees its lock after only the --lock-delay. Without it, the session\n"
      "must expire first. Exit 75: a process that uses this token file is still running.\n\n"
      "With --permits N, the lock is a counting semaphore; BRAMAH_LOCK_PERMIT (0 to N-1) distinguishes the holders.\n"
      "BRAMAH_LOCK_PATH is PATH as given, and may contain quotes and line breaks.");
  verb->callback([=, &context] { context.run = [=, &context] { return EndAsAsked(RunLock(context, *wish, *conflict_code)); }; });
}

}  // namespace bramah::cli
