// The configuration file of a daemon: --config FILE gives its subcommand the options that its command line does not, and
// --print-config shows what is in force. Both learn the options from the verb: one that is added there can stand in a file too,
// unless it is made `configurable(false)`.
#ifndef BRAMAH_CLI_DAEMON_CONFIG_OPTIONS_H_
#define BRAMAH_CLI_DAEMON_CONFIG_OPTIONS_H_

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "CLI/CLI.hpp"
#include "cli/daemon/config_text.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

class ConfigOptions {
 public:
  // Adds the two to `verb`. `globals`: the global options that can stand in a file too. `verb` and `context` are borrowed.
  ConfigOptions(CLI::App& verb, Context& context, std::vector<std::string> globals);
  ConfigOptions(const ConfigOptions&) = delete;

  // Whether the verb is to do its work, as far as that is known while the command line is parsed. If not, no option is missing.
  bool serves() const { return !prints_ && problems_.empty(); }
  bool prints() const { return prints_; }
  bool has_file() const { return !path_.empty(); }

  // To be called when all is parsed, with what is wrong with values that are well written. Tells every problem of the file, or
  // prints what is in force, and returns the exit code; nothing: the verb may go on.
  std::optional<int> Finish(const std::vector<Failure>& unfit);

  // `failure`, with the line of the file that it is about if its remedy names an option from there.
  Failure Located(const Failure& failure) const { return Locate(failure).second; }

 private:
  struct Setting;

  void Read(const std::string& path);
  void Take(const ConfigLine& line);
  std::string Give(CLI::Option& option, const ConfigLine& line);
  void NothingIsMissing();
  std::vector<CLI::Option*> Known() const;
  CLI::Option* Find(const std::string& key) const;
  std::string Nearest(const std::string& key) const;
  std::vector<const CLI::Option*> NamedIn(const std::string& remedy) const;
  std::pair<size_t, Failure> Locate(const Failure& failure) const;
  Failure At(size_t line, const std::string& cause, const std::string& remedy) const;
  int Refuse() const;
  // Whether another setting makes the environment variable of a global option void.
  bool IsOverruled(const std::string& key) const;
  Setting Describe(const CLI::Option& option) const;
  int Print() const;

  CLI::App& verb_;
  Context& context_;
  const std::vector<std::string> globals_;
  std::string command_;  // "bramah members watch"
  std::string path_;
  std::map<const CLI::Option*, size_t> lines_;  // where in the file it is, though the command line may overrule it
  std::map<const CLI::Option*, size_t> taken_;  // the same, without what is overruled
  std::set<const CLI::Option*> required_;       // by the verb when it serves
  std::multimap<size_t, Failure> problems_;     // by line; 0: of none
  std::optional<Failure> overruled_directory_;  // a warning
  bool prints_ = false;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DAEMON_CONFIG_OPTIONS_H_
