// `cert`: certificates.
#ifndef BRAMAH_CLI_CERT_VERBS_H_
#define BRAMAH_CLI_CERT_VERBS_H_

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Each adds its subcommands to the first argument, which `context` must outlive.
void AddCertVerbs(CLI::App& app, Context& context);
void AddCertCheckVerb(CLI::App& cert, Context& context);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CERT_VERBS_H_
