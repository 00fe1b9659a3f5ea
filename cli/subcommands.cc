#include "cli/subcommands.h"

#include <initializer_list>
#include <string>

#include "cli/admin/verbs.h"
#include "cli/bench/verbs.h"
#include "cli/cert/verbs.h"
#include "cli/dashboard/verbs.h"
#include "cli/data/verbs.h"
#include "cli/dns/verbs.h"
#include "cli/files/verbs.h"
#include "cli/help_examples.h"
#include "cli/local_cell/verbs.h"
#include "cli/lock/verbs.h"
#include "cli/mirror/verbs.h"
#include "cli/proxy/verbs.h"
#include "cli/server/verbs.h"
#include "cli/verbs.h"
#include "cli/znode/verbs.h"
#include "ui/terminal/option_types.h"

namespace bramah::cli {
namespace {

// Adds subcommands that `--help` lists under `heading`, in this order.
void AddHelpGroup(CLI::App& app, Context& context, const std::string& heading,
                  std::initializer_list<void (*)(CLI::App&, Context&)> adders) {
  for (const auto add : adders) add(app, context);
  // A new subcommand inherits its parent's group.
  for (CLI::App* verb : app.get_subcommands([&app](const CLI::App* added) { return added->get_group() == app.get_group(); }))
    verb->group(heading);
}

}  // namespace

void AddSubcommands(CLI::App& app, Context& context) {
  AddHelpGroup(app, context, "Simulate", {AddSimVerbs});
  AddHelpGroup(app, context, "Use a cell",
               {AddLockVerb, AddElectVerb, AddPrimaryVerb, AddCheckVerb, AddLocksVerbs, AddFileVerbs, AddAclVerb, AddBatchVerb,
                AddWatchVerb, AddSessionVerb, AddZnodeVerbs});
  AddHelpGroup(app, context, "Operate a cell",
               {AddServerVerb, AddCellVerbs, AddStatusVerb, AddDashboardVerb, AddMembersVerbs, AddSessionsVerbs, AddSnapshotVerbs,
                AddCertVerbs, AddLogVerbs, AddBenchVerb, AddProxyVerb, AddMirrorVerb, AddDnsVerb});
  AddManualVerb(app, context);
  ApplyOptionTypes(app);
  AddHelpExamples(app);
}

}  // namespace bramah::cli
