#include "cli/subcommands.h"

#include "bramah/internal/command_line/option_types.h"
#include "cli/admin/verbs.h"
#include "cli/bench/verbs.h"
#include "cli/cert/verbs.h"
#include "cli/dashboard/verbs.h"
#include "cli/data/verbs.h"
#include "cli/dns/verbs.h"
#include "cli/files/verbs.h"
#include "cli/local_cell/verbs.h"
#include "cli/lock/verbs.h"
#include "cli/mirror/verbs.h"
#include "cli/proxy/verbs.h"
#include "cli/server/verbs.h"
#include "cli/sim/verbs.h"
#include "cli/verbs.h"

namespace bramah::cli {

void AddSubcommands(CLI::App& app, Context& context) {
  AddServerVerb(app, context);
  AddCellVerbs(app, context);
  AddStatusVerb(app, context);
  AddDashboardVerb(app, context);
  AddMembersVerbs(app, context);
  AddSessionsVerbs(app, context);
  AddSnapshotVerbs(app, context);
  AddCertVerbs(app, context);
  AddFileVerbs(app, context);
  AddAclVerb(app, context);
  AddBatchVerb(app, context);
  AddLockVerb(app, context);
  AddLocksVerbs(app, context);
  AddElectVerb(app, context);
  AddCheckVerb(app, context);
  AddWatchVerb(app, context);
  AddSessionVerb(app, context);
  AddDnsVerb(app, context);
  AddMirrorVerb(app, context);
  AddProxyVerb(app, context);
  AddBenchVerb(app, context);
  AddLogVerbs(app, context);
  AddSimVerbs(app, context);
  AddManualVerb(app, context);
  ApplyOptionTypes(app);
}

}  // namespace bramah::cli
