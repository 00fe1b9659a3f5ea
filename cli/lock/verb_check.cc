// bramah check SEQUENCER: what a server asks before it acts for somebody who says to hold a lock.
#include <cstdio>
#include <memory>
#include <string>

#include "bramah/internal/client/outcome_status.h"
#include "cli/client/library.h"
#include "cli/lock/verbs.h"
#include "core/api/sequencer.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

struct CheckArgs {
  std::string sequencer;
  bool exclusive = false;
};

int RunCheck(const Context& context, const CheckArgs& args) {
  const std::optional<Sequencer> said = ParseSequencer(args.sequencer);
  if (!said) {
    return Report(context, {net_real::kExitBadData, "bad_sequencer", "'" + OneLine(args.sequencer) + "' is not a sequencer",
                            "pass the value of BRAMAH_SEQUENCER unchanged"});
  }
  absl::StatusOr<Session> session = OpenSession(context, said->cell);
  if (!session.ok()) return Finish(context, session.status());
  const std::string name = FormatGlobalName(said->cell, said->path);
  absl::Status status = session->Check(args.sequencer);
  if (status.ok() && args.exclusive && said->mode != v1::EXCLUSIVE) status = StatusOf(v1::SEQUENCER_INVALID, name);
  if (!status.ok()) return Finish(context, status);
  const char* mode = said->mode == v1::SHARED ? "shared" : "exclusive";
  if (context.json) {
    const ordered_json json = {{"valid", true}, {"path", name}, {"mode", mode}, {"generation", said->generation.value()},
                               {"permit", said->permit}};
    std::printf("%s\n", JsonText(json, 2).c_str());
  } else {
    const std::string permit = said->permit == 0 ? "" : ", permit " + std::to_string(said->permit);
    std::printf("valid: %s is held, %s, generation %llu%s\n", OneLine(name).c_str(), mode,
                static_cast<unsigned long long>(said->generation.value()), permit.c_str());
  }
  return net_real::kExitOk;
}

}  // namespace

void AddCheckVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("check", "Check whether a sequencer's lock is still held");
  auto args = std::make_shared<CheckArgs>();
  verb->add_option("sequencer", args->sequencer, "BRAMAH_SEQUENCER, as set by `lock` or `elect` for its command")
      ->required()
      ->type_name("SEQUENCER");
  verb->add_flag("--exclusive", args->exclusive, "Require an exclusive lock");
  verb->footer("Exit 0: valid. 76: the lock is not held as the sequencer states. 65: not a sequencer issued by this cell.");
  verb->callback([args, &context] { context.run = [args, &context] { return RunCheck(context, *args); }; });
}

}  // namespace bramah::cli
