// The options that every verb knows, and the variables of the environment that stand for them.
#ifndef BRAMAH_CLI_GLOBAL_OPTIONS_H_
#define BRAMAH_CLI_GLOBAL_OPTIONS_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "CLI/CLI.hpp"
#include "ui/terminal/context.h"

namespace bramah::cli {

class GlobalOptions {
 public:
  // Adds the options to `app`; both arguments are borrowed.
  GlobalOptions(CLI::App& app, Context& context);
  GlobalOptions(const GlobalOptions&) = delete;

  // Takes from the environment what the command line did not say; to be called when that is parsed, so that no variable can keep
  // anybody from reading --help. Exit 64, naming the variable.
  std::optional<Failure> ReadEnvironment() const;

  // Warns if the command is about to use unauthenticated connections beyond loopback, unless the user has asked for that.
  void WarnOfPlaintext(const Context& context) const;

 private:
  struct Setting {
    std::string variable;
    CLI::Option* option;
    // Returns what is wrong with the text, or an empty string.
    std::function<std::string(const std::string&)> set;
  };
  void Add(CLI::App& app, const std::string& flags, const std::string& variable, const std::string& type,
           const std::string& usual, const std::string& help, std::function<std::string(const std::string&)> set);

  std::vector<Setting> settings_;
  bool plaintext_ = false;
};

// Variables of the environment (as `environ` lists them) that look like one of ours, misspelt, and the one that is probably
// meant. Nothing is suspected while that one is set.
struct Misspelling {
  std::string variable;
  std::string meant;
};
std::vector<Misspelling> FindMisspellings(const char* const* environment);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_GLOBAL_OPTIONS_H_
