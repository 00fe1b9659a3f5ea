// The page of a run, also of one that crashes or hangs the program.
#ifndef BRAMAH_LAB_COMMANDS_RUN_PAGE_H_
#define BRAMAH_LAB_COMMANDS_RUN_PAGE_H_

#include <optional>
#include <string>

#include "lab/commands/sim_common.h"

namespace bramah::lab {

struct RunPage {
  std::string html;
  // If the run crashed or hung, or its process was killed: what that means. The page then shows the steps up to the fatal one.
  std::optional<sim::RunResult> fatal;
};

// The page of `plan`, of at most 5 MB, recorded in this process. `around`: see RecordRun.
std::string RenderRunPage(const v1::Plan& plan, const sim::RunOptions& options, const PageCommands& repro,
                          std::optional<Time> around = std::nullopt);

// The same for a run that is judged at its end. The page shows `cause` as its violation, and opens there.
std::string RenderPageOfCause(const v1::Plan& plan, const sim::RunOptions& options, const PageCommands& repro,
                              const sim::Violation& cause);

// As RenderRunPage, recorded in a child process with args.run. REQUIRES: this process has one thread.
RunPage MakeRunPage(const v1::Plan& plan, const SimArgs& args, const PageCommands& repro,
                    std::optional<Time> around = std::nullopt);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_RUN_PAGE_H_
