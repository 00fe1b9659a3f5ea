// The program's table of options, for tests that must cover every option, including those that are added later.
#ifndef BRAMAH_CLI_TESTING_OPTION_TABLE_H_
#define BRAMAH_CLI_TESTING_OPTION_TABLE_H_

#include <string>
#include <vector>

#include "cli/global_options.h"
#include "cli/subcommands.h"
#include "ui/terminal/context.h"
#include "ui/terminal/option_types.h"

namespace bramah::cli {

// One option or positional argument.
struct OptionRow {
  std::string name;  // after its subcommand: "snapshot save --dir", "snapshot save FILE", "--timeout"
  std::string type;  // as `--help` shows it, without ranges; "flag" if it takes no value, "choice" if `--help` lists its values
  CLI::Option* option;  // owned by the OptionTable
};

// The parser as `main` builds it, before it has parsed anything.
struct OptionTable {
  OptionTable() {
    app.fallthrough();
    AddSubcommands(app, context);
  }

  // All options of all subcommands, except --help.
  std::vector<OptionRow> Rows() {
    std::vector<OptionRow> rows;
    AddRows(app, "", rows);
    return rows;
  }

  Context context;
  CLI::App app;
  const GlobalOptions globals{app, context};

 private:
  static std::string TypeOf(const CLI::Option& option) {
    if (option.get_expected_min() == 0) return "flag";
    const std::string shown = option.get_type_name();
    if (shown.contains(":{")) return "choice";
    return shown.starts_with("N:") ? "N" : shown;
  }

  static void AddRows(CLI::App& verb, const std::string& prefix, std::vector<OptionRow>& rows) {
    for (CLI::Option* option : OwnOptions(verb)) {
      if (option != verb.get_help_ptr()) rows.push_back({prefix + option->get_name(), TypeOf(*option), option});
    }
    for (CLI::App* below : verb.get_subcommands([](const CLI::App*) { return true; }))
      AddRows(*below, prefix + below->get_name() + " ", rows);
  }
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_TESTING_OPTION_TABLE_H_
