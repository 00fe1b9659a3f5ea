// bramah cell new-secret: for when somebody has read a disk or a backup of the cell.
#include <cstdint>
#include <cstdio>
#include <optional>

#include "cli/admin/run_procedure.h"
#include "cli/admin/session_list.h"
#include "cli/admin/verbs.h"
#include "cli/client/session.h"
#include "core/wire/wire.pb.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"

namespace bramah::cli {
namespace {

int RunNewSecret(const Context& context) {
  CellSession session(context, "local");
  if (auto failure = session.Open()) return Report(context, *failure);
  v1::Command change;
  change.set_kind(v1::NEW_SECRET);
  v1::Outcome outcome;
  if (auto failure = session.Call(change, "the cell's secret", &outcome)) {
    return Report(context, outcome.code() == v1::PERMISSION_DENIED ? NoOperator(context) : *failure);
  }
  uint64_t older = 0;
  const auto count = [&older](const v1::SessionState& state) { older += state.older_locks(); };
  if (auto failure = ForEachSession(session, count)) return Report(context, *failure);
  if (context.json) {
    std::printf("%s\n", JsonText(nlohmann::ordered_json{{"older_locks", older}}, 2).c_str());
    return net_real::kExitOk;
  }
  std::printf("the cell has a new secret\n");
  if (older > 0) {
    std::printf("locks that use the old secret until they are released: %llu; see 'bramah sessions list'\n",
                static_cast<unsigned long long>(older));
  }
  return net_real::kExitOk;
}

}  // namespace

void AddCellSecretVerb(CLI::App& cell, Context& context) {
  CLI::App* verb = cell.add_subcommand(
      "new-secret", "Rotate the secret that signs sequencers in the cell at --endpoints, after a disk or backup has leaked");
  verb->callback([&context] { context.run = [&context] { return RunNewSecret(context); }; });
}

}  // namespace bramah::cli
