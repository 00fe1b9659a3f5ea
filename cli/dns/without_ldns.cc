// `dns` in a program that was built on a system without ldns.
#include "CLI/App.hpp"
#include "cli/dns/verbs.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

void AddDnsVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("dns", "Not available: this program was built without the ldns library");
  verb->allow_extras()->fallthrough(false);
  verb->callback([&context] {
    context.run = [&context] {
      return Report(context, UsageFailure("this program was built without the ldns library, which `dns` needs",
                                          "install ldns with its headers and build again, or use a release archive"));
    };
  });
}

}  // namespace bramah::cli
