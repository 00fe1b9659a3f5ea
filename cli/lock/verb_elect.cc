// bramah elect PATH --value V: the winner of an exclusive lock writes its value into the file; the others show who won.
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "asio/post.hpp"
#include "cli/client/library.h"
#include "cli/client/lock_out.h"
#include "cli/lock/hold.h"
#include "cli/lock/run_under_lock.h"
#include "cli/lock/verbs.h"
#include "cli/process/background_writer.h"
#include "cli/process/loop.h"
#include "core/api/path.h"
#include "core/api/principal.h"
#include "net_real/base/clock.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

std::string EventLine(const Context& context, const char* event, const std::string& value, uint64_t generation) {
  if (context.json) return JsonText(ordered_json{{"event", event}, {"value", value}, {"generation", generation}});
  return absl::StrCat(event, " ", OneLine(value), generation == 0 ? "" : absl::StrCat(" generation ", generation));
}

// Stays the primary without a command. Whoever watches this process gets the notice that a job would get.
int Reign(Holder& holder, Holding& holding, const LockWish& wish) {
  const guard::GuardTimes times = holding.Times();
  const Time began = net_real::Now();
  bool is_lost = false;
  const Time ends_at = wish.rules.hold_at_most == kNever ? kNever : began + wish.rules.hold_at_most;
  for (;;) {
    const Time now = net_real::Now();
    const guard::Belief belief{holding.CertainUntil(), holding.session->status().late};
    is_lost = times.IsNoticeDue(now, belief);
    if (is_lost || holder.signal() != 0 || now >= ends_at) break;
    holder.Sleep(times.Sleep(now, belief, ends_at));
  }
  if (is_lost) return Report(holder.context(), LockLost(wish.name, holding.Abandon()));
  const int signal = holder.signal();
  if (signal == 0) return Report(holder.context(), HeldTooLong(wish));
  return signal == SIGINT || signal == SIGTERM || signal == SIGHUP ? net_real::kExitOk : 128 + signal;
}

int Stand(Holder& holder, const LockWish& wish, const std::string& value, BackgroundWriter& output) {
  const Context& context = holder.context();
  std::string shown;  // the primary, whenever it changes
  bool waits = true;
  const auto show = [&](const std::string& primary) {
    if (!waits || primary.empty() || primary == shown) return;
    shown = primary;
    output.Print(EventLine(context, "primary", shown, 0));
  };
  const auto watch = [&](Session& session) {
    return session.Follow(FormatGlobalName(wish.target.cell, wish.target.path), [io = holder.io(), show](const auto& file) {
      if (file.ok()) asio::post(*io, [show, primary = file->contents] { show(primary); });
    });
  };
  std::unique_ptr<Holding> holding;
  if (auto interruption = GetLock(holder, wish, &holding, watch)) return interruption->Tell(context);
  waits = false;
  // The value is written only while the lock is held.
  const std::optional<absl::Status> written = holder.Await(holding->lock->WriteAsync(value));
  if (holder.signal() != 0) return 128 + holder.signal();
  if (!written->ok()) return Finish(context, *written);
  output.Print(EventLine(context, "elected", value, holding->lock->fence()));
  output.Flush();
  return context.command.empty() ? Reign(holder, *holding, wish) : RunUnderLock(holder, *holding, wish);
}

std::optional<Failure> CheckAclFile(const Context& context, const GlobalName& file, const std::string& value, bool force) {
  if (auto failure = RefuseBadPrincipals(file.path, value)) return failure;
  if (force || !IsAclFile(file.path)) return std::nullopt;
  absl::StatusOr<Session> session = OpenSession(context, file.cell);
  if (!session.ok()) return FailureOf(session.status());
  return RefuseLockOutByContents(AclReader(*session, file.cell, context.principal), file.path, value);
}

int RunElect(const Context& context, LockWish wish, const std::string& value, bool force) {
  if (auto failure = ParseNode(wish.name, &wish.target)) return Report(context, *failure);
  if (value.size() > kContentBytesMax) {
    return Report(context, {net_real::kExitBadData, "too_large", "the value is larger than 256 KiB", "store a reference to it"});
  }
  if (auto failure = CheckAclFile(context, wish.target, value, force)) return Report(context, *failure);
  wish.rules.stops_rest = true;
  Holder holder(context);
  BackgroundWriter output(STDOUT_FILENO);
  const int code = Stand(holder, wish, value, output);
  if (code != net_real::kExitOk || output.error() == 0) return code;
  const std::string cause = absl::StrCat("cannot write standard output: ", std::strerror(output.error()));
  return Report(holder.context(), {net_real::kExitIo, "io", cause, "check the output file or pipe"});
}

}  // namespace

void AddElectVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand(
      "elect", "Become the primary and publish a value, or wait and show the primary: elect PATH --value V [-- CMD]");
  auto wish = std::make_shared<LockWish>();
  auto value = std::make_shared<std::string>();
  verb->add_option("path", wish->name, "/ls/<cell>/...; the file is created if needed")->required()->type_name("PATH");
  verb->add_option("--value", *value, "Value to publish, for example an address")->required()->type_name("V");
  auto force = std::make_shared<bool>(false);
  verb->add_flag("--force", *force, "Publish the value in an ACL file even if that locks you out");
  AddLockOptions(*verb, 0, wish);
  AddTokenOption(*verb, &wish->token);
  verb->footer(
      "The winner prints 'elected V generation N'. It runs CMD as `lock` does, but stops all that CMD leaves running. Without\n"
      "CMD, it holds the lock until it receives a signal. The other candidates print 'primary V' whenever the primary changes,\n"
      "and wait indefinitely unless --timeout is given. `bramah primary` prints the current primary.\n"
      "Exit 76: the lock may be lost in 3 s or sooner, so this process is no longer the primary.");
  verb->callback([wish, value, force, &context] {
    context.run = [wish, value, force, &context] { return EndAsAsked(RunElect(context, *wish, *value, *force)); };
  });
}

}  // namespace bramah::cli
