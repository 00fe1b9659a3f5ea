// bramah lock PATH -- CMD: runs a command while holding a lock.
#include <memory>
#include <string>

#include "bramah/internal/command_line/context.h"
#include "cli/lock/hold.h"
#include "cli/lock/run_under_lock.h"
#include "cli/lock/verbs.h"
#include "cli/process/loop.h"

namespace bramah::cli {
namespace {

int RunLock(const Context& context, LockWish wish) {
  if (auto failure = ParseTarget(wish.name, &wish.target)) return Report(context, *failure);
  if (context.command.empty()) return Report(context, UsageFailure("no command", "write 'bramah lock PATH -- CMD ARGS...'"));
  std::unique_ptr<Holding> holding;
  if (auto interruption = GetLock(context, wish, &holding)) return interruption->Tell(context);
  return RunUnderLock(context, *holding, wish, context.command);
}

}  // namespace

void AddLockVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("lock", "Hold a lock while a command runs: lock PATH -- CMD ARGS...");
  auto wish = std::make_shared<LockWish>();
  verb->add_option("path", wish->name, "/ls/<cell>/...; the file is created if needed")->required()->type_name("PATH");
  verb->add_flag_callback(
      "--shared", [wish] { wish->shared = true; }, "Shared with other --shared holders");
  verb->add_flag("--try", wish->try_only, "Exit 75 at once if the lock is not free");
  verb->add_option("--permits", wish->permits, "How many may hold it side by side; every one must say the same number")
      ->check(CLI::Range(1, 1024))
      ->type_name("N");
  AddLockDelayOption(*verb, 15 * kSecond, wish);
  AddTokenOption(*verb, &wish->token);
  verb->footer(
      "Waits for the lock for ever unless --timeout is given, also for a cell that cannot be reached. If the lock becomes\n"
      "uncertain, the command gets SIGTERM, and SIGKILL 3 s later, in time to be dead with all that it has started before the\n"
      "lock can pass to somebody else; the exit code is then 76. The same happens to what is stopped (Ctrl-Z) for longer than\n"
      "a lease, 12 s. What runs as another user (sudo) cannot be stopped: write 'sudo bramah lock ...' instead.\n"
      "If this process itself is killed, so is the command, but not what the command had started; --lock-delay is for that and\n"
      "for what was under way, and what the lock protects should check BRAMAH_SEQUENCER.\n"
      "With --token FILE a lock that was left behind by a kill is free when its --lock-delay is over, once the same command is\n"
      "run again; without it, only after the session has expired, too. Exit 75: what that FILE was used for still runs.\n"
      "With --permits N it is a counting semaphore; BRAMAH_LOCK_PERMIT, from 0 to N-1, tells the holders apart.\n"
      "BRAMAH_LOCK_PATH is PATH as it was written: a name may hold quotes and line breaks.");
  verb->callback([wish, &context] { context.run = [wish, &context] { return EndAsAsked(RunLock(context, *wish)); }; });
}

}  // namespace bramah::cli
