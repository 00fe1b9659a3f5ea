// The simulator's subcommands. `context` must outlive `sim`, and `defaults` is what a command line begins with.
#ifndef BRAMAH_LAB_COMMANDS_VERBS_H_
#define BRAMAH_LAB_COMMANDS_VERBS_H_

#include "lab/commands/sim_common.h"

namespace bramah::lab {

void AddSimRunVerb(CLI::App& sim, Context& context, const SimArgs& defaults);
void AddSimReportVerb(CLI::App& sim, Context& context);
void AddSimCompareVerb(CLI::App& sim, Context& context, const SimArgs& defaults);
void AddSimReplayVerb(CLI::App& sim, Context& context, const SimArgs& defaults);
void AddSimDiffVerb(CLI::App& sim, Context& context, const SimArgs& defaults);
void AddSimShrinkVerb(CLI::App& sim, Context& context, const SimArgs& defaults);
void AddSimInjectVerb(CLI::App& sim, Context& context, const SimArgs& defaults);
void AddSimListVerbs(CLI::App& sim, Context& context);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_VERBS_H_
