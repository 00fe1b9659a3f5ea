#include "cli/subcommands.h"

#include "cli/admin/verbs.h"
#include "cli/bench/verbs.h"
#include "cli/cert/verbs.h"
#include "cli/data/verbs.h"
#include "cli/files/verbs.h"
#include "cli/local_cell/verbs.h"
#include "cli/lock/verbs.h"
#include "cli/server/verbs.h"
#include "cli/sim/verbs.h"
#include "cli/verbs.h"

namespace bramah::cli {
namespace {

// The parser takes 010 for 8, -1 for a very large number and what is too large for the largest.
void CheckNumbers(CLI::App& app) {
  for (CLI::Option* option : app.get_options()) {
    const std::string full = option->get_type_name();
    const std::string type = full.substr(0, full.find(':'));  // what follows are the names of checks
    if (type != "N" && type != "INTEGER" && type != "PPM") continue;
    option->check([type](const std::string& text) { return ProblemOfInteger(text, type == "INTEGER"); });
  }
  for (CLI::App* verb : app.get_subcommands([](const CLI::App*) { return true; })) CheckNumbers(*verb);
}

}  // namespace

void AddSubcommands(CLI::App& app, Context& context) {
  AddServerVerb(app, context);
  AddCellVerbs(app, context);
  AddStatusVerb(app, context);
  AddMembersVerbs(app, context);
  AddSessionsVerbs(app, context);
  AddSnapshotVerbs(app, context);
  AddCertVerbs(app, context);
  AddFileVerbs(app, context);
  AddAclVerb(app, context);
  AddBatchVerb(app, context);
  AddLockVerb(app, context);
  AddElectVerb(app, context);
  AddCheckVerb(app, context);
  AddWatchVerb(app, context);
  AddSessionVerb(app, context);
  AddBenchVerb(app, context);
  AddLogVerbs(app, context);
  AddSimVerbs(app, context);
  AddManualVerb(app, context);
  CheckNumbers(app);
}

}  // namespace bramah::cli
