// bramah elect PATH --value V: the winner of an exclusive lock writes its value into the file; the others show who won.
#include <csignal>
#include <cstdio>
#include <memory>
#include <string>
#include <utility>

#include "asio/post.hpp"
#include "cli/client/library.h"
#include "cli/client/lock_out.h"
#include "cli/lock/hold.h"
#include "cli/lock/run_under_lock.h"
#include "cli/lock/verbs.h"
#include "cli/process/loop.h"
#include "core/api/path.h"
#include "core/api/principal.h"
#include "core/base/problem.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

void Tell(const Context& context, const char* event, const std::string& value, uint64_t generation) {
  if (context.json) {
    const ordered_json line = {{"event", event}, {"value", value}, {"generation", generation}};
    std::printf("%s\n", JsonText(line).c_str());
  } else if (generation != 0) {
    std::printf("%s %s generation %llu\n", event, OneLine(value).c_str(), static_cast<unsigned long long>(generation));
  } else {
    std::printf("%s %s\n", event, OneLine(value).c_str());
  }
  std::fflush(stdout);
}

// The winner's part. The value is written only while the lock is held.
int Serve(const Context& context, Holding& holding, const LockWish& wish, const std::string& value) {
  int signal = 0;
  std::optional<absl::Status> written;
  {  // Whoever is ended here has a session to end first, or nobody else is elected for a while.
    const auto io = std::make_shared<asio::io_context>();
    const Signals signals(*io, {SIGINT, SIGTERM, SIGHUP}, [&signal](int number) { signal = number; });
    written = Await(holding.lock->WriteAsync(value), io, [&signal] { return signal != 0; });
  }
  if (signal != 0) return 128 + signal;
  if (!written->ok()) return Finish(context, *written);
  const auto announce = [&] { Tell(context, "elected", value, holding.lock->fence()); };
  if (!context.command.empty()) {
    announce();
    return RunUnderLock(context, holding, wish, context.command);
  }
  if (AwaitSignal(announce, [&holding] { return !holding.lock->held(); }) != 0) return net_real::kExitOk;
  const SessionStatus session = holding.session->status();
  const bool active = session.state == SessionState::kActive;
  return Report(context, LockLost(wish.name, active ? "its node was deleted" : Problem::FromLine(session.why).cause));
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
  std::string shown;  // the primary, whenever it changes
  const auto show = [&](const std::string& primary) {
    if (primary.empty() || primary == shown) return;
    shown = primary;
    Tell(context, "primary", shown, 0);
  };
  const auto watch = [&](Session& session, const std::shared_ptr<asio::io_context>& io) {
    return session.Follow(FormatGlobalName(wish.target.cell, wish.target.path), [io, show](const absl::StatusOr<File>& file) {
      if (file.ok()) asio::post(*io, [show, primary = file->contents] { show(primary); });
    });
  };
  std::unique_ptr<Holding> holding;
  if (auto interruption = GetLock(context, wish, &holding, watch)) return interruption->Tell(context);
  return Serve(context, *holding, wish, value);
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
      "The winner prints 'elected V generation N' and holds the lock until CMD exits, or without CMD until it receives\n"
      "a signal. The other candidates print 'primary V' whenever the primary changes, and wait indefinitely unless\n"
      "--timeout is given.\n"
      "Exit 76: the lock may have been lost, so this process is no longer the primary.");
  verb->callback([wish, value, force, &context] {
    context.run = [wish, value, force, &context] { return EndAsAsked(RunElect(context, *wish, *value, *force)); };
  });
}

}  // namespace bramah::cli
