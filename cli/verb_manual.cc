// bramah manual: what a package installs beside the program. Hidden, for it is of no use to anybody else.
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include "cli/manual.h"
#include "cli/verbs.h"
#include "ui/terminal/context.h"
#include "ui/terminal/output_file.h"

namespace bramah::cli {
namespace {

std::optional<Failure> WriteManual(const CLI::App& app, const std::filesystem::path& directory) {
  std::map<std::string, std::string> files = {{"bash-completion/completions/bramah", BashCompletion(app)},
                                              {"zsh/vendor-completions/_bramah", ZshCompletion(app)}};
  const auto add_page = [&](const CLI::App& verb) { files["man/man1/" + ManualName(app, verb) + ".1"] = ManualPage(app, verb); };
  add_page(app);
  const auto is_shown = [](const CLI::App* verb) { return !verb->get_group().empty(); };
  for (const CLI::App* verb : app.get_subcommands(is_shown)) add_page(*verb);
  for (const auto& [name, text] : files) {
    std::error_code ignored;  // the file cannot be written then, which says why
    std::filesystem::create_directories((directory / name).parent_path(), ignored);
    if (auto failure = WriteWholeFile(directory / name, text, 0644)) return failure;
  }
  return std::nullopt;
}

}  // namespace

void AddManualVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("manual", "Write man pages and shell completions in the layout of /usr/share");
  verb->group("");
  auto directory = std::make_shared<std::string>();
  verb->add_option("directory", *directory, "Output directory")->required()->type_name("DIR");
  verb->callback([directory, &app, &context] {
    context.run = [directory, &app, &context] {
      const std::optional<Failure> failure = WriteManual(app, *directory);
      return failure.has_value() ? Report(context, *failure) : net_real::kExitOk;
    };
  });
}

}  // namespace bramah::cli
