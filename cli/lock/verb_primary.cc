// bramah primary PATH: prints the value of an election's primary, unless that has lost or released its lock.
#include <cstdio>
#include <future>
#include <memory>
#include <string>
#include <utility>

#include "bramah/internal/client/outcome_status.h"
#include "cli/client/library.h"
#include "cli/lock/verbs.h"
#include "core/api/path.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

// Returns the first value of a subscription.
absl::StatusOr<Leader> FindLeader(Session& session, const std::string& name, Duration timeout) {
  const auto found = std::make_shared<std::promise<absl::StatusOr<Leader>>>();
  std::future<absl::StatusOr<Leader>> first = found->get_future();
  const Subscription leaders = session.FollowLeader(name, [found, told = false](const absl::StatusOr<Leader>& leader) mutable {
    if (!std::exchange(told, true)) found->set_value(leader.ok() ? leader : CopyOf(leader.status()));
  });
  if (first.wait_for(std::chrono::nanoseconds(timeout)) == std::future_status::timeout) return StatusOf(v1::TIMED_OUT, name);
  return first.get();
}

int RunPrimary(const Context& context, const std::string& name) {
  GlobalName target;
  if (auto failure = ParseNode(name, &target)) return Report(context, *failure);
  absl::StatusOr<Session> session = OpenSession(context, target.cell);
  if (!session.ok()) return Finish(context, session.status());
  const absl::StatusOr<Leader> leader = FindLeader(*session, FormatGlobalName(target.cell, target.path), context.timeout);
  if (absl::IsNotFound(leader.status())) {
    return Report(context, {net_real::kExitConflict, "no_primary", name + " has no primary now",
                            "try again, or see its candidates with 'bramah locks list'"});
  }
  if (!leader.ok()) return Finish(context, leader.status());
  const nlohmann::ordered_json json = {{"value", leader->address}, {"generation", leader->fence}};
  std::printf("%s\n", (context.json ? JsonText(json, 2) : OneLine(leader->address)).c_str());
  return net_real::kExitOk;
}

}  // namespace

void AddPrimaryVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("primary", "Print the value of an election's current primary");
  auto name = std::make_shared<std::string>();
  verb->add_option("path", *name, "/ls/<cell>/...; the file of `elect`")->required()->type_name("PATH");
  verb->footer(
      "Unlike `cat`, this never prints the value of a primary that has released or lost its lock.\n"
      "Exit 75: there is no primary.");
  verb->callback([name, &context] { context.run = [name, &context] { return RunPrimary(context, *name); }; });
}

}  // namespace bramah::cli
