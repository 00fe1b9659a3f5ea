// What is wrong with a command line, in words that help.
#ifndef BRAMAH_CLI_MISUSE_H_
#define BRAMAH_CLI_MISUSE_H_

#include <optional>
#include <string>
#include <vector>

#include "CLI/CLI.hpp"
#include "core/base/problem.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

// Whether `app` is a group of verbs, like `session`.
bool HasVerbs(const CLI::App& app);
// The verb that `args` name; empty if there is none.
std::string VerbOf(const std::vector<std::string>& args);
// Turns `help sim run` into `sim run --help`, and returns any other arguments unchanged.
std::vector<std::string> WithoutHelpVerb(std::vector<std::string> args);
// Returns the error for a subcommand in `args` that does not exist.
std::optional<Failure> FindUnknownVerb(const CLI::App& app, const std::vector<std::string>& args);
// `args` are all of them, also what follows `--`; `problem` is the parser's.
Failure Misuse(const CLI::App& app, const std::vector<std::string>& args, const std::string& problem);

// What an unset shell variable has left in a command line, which the parser would accept.
struct LostValues {
  std::optional<Failure> failure;  // An option would take the next option for its value.
  std::vector<Problem> warnings;
};
LostValues FindLostValues(const CLI::App& app, const std::vector<std::string>& args);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_MISUSE_H_
