// bramah: the one binary. This file only knows in which order a command line is looked at.
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <string>
#include <system_error>
#include <vector>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "bramah/internal/version/version.h"
#include "cli/client/library.h"
#include "cli/global_options.h"
#include "cli/misuse.h"
#include "cli/subcommands.h"
#include "google/protobuf/stubs/common.h"
#include "ui/terminal/context.h"
#include "ui/terminal/interrupt.h"
#include "ui/terminal/text.h"

#if GOOGLE_PROTOBUF_VERSION >= 4022000
#include "absl/log/globals.h"
#endif

// Read by jemalloc at the first allocation, if that is linked.
extern "C" {
const char* malloc_conf = nullptr;
}

namespace bramah::cli {
namespace {

// A simulated run is all over its memory, so that huge pages are worth a few per cent. Any other process would grow back to its
// peak, because the kernel fills each huge page that has one live page. A large thread cache saves another per cent.
void TuneAllocatorForSimulator(int argc, char** argv, char** /*environment*/) {
  if (argc > 1 && __builtin_strcmp(argv[1], "sim") == 0) {
    malloc_conf =
        "thp:always,metadata_thp:auto,tcache_gc_incr_bytes:67108864,tcache_nslots_small_max:2048,lg_tcache_nslots_mul:4";
  }
}
// The loader calls it before the constructors of libraries, which allocate.
[[gnu::used, gnu::section(".preinit_array")]] constexpr auto kBeforeAllocations = &TuneAllocatorForSimulator;

constexpr const char* kFooter =
    "Reference:\n"
    "Paths are /ls/<cell>/... or /ls/local/... (the cell at the endpoints). Durations: 500ms, 1.5s, 1m30s.\n"
    "A line of the --cells file is: NAME endpoints=HOST:PORT,... [proxies=HOST:PORT,...] [tls=DIR] [id=ID] [local]\n"
    "An error is one line on stderr, `bramah: CODE: cause; remedy`, or {\"error\":{code,message,remedy}} with -o json.\n"
    "JSON is UTF-8: file contents that are not valid UTF-8 are base64-encoded, and other invalid bytes become U+FFFD.\n"
    "Some programs round integers above 2^53, so these also appear as strings, in fields that end in _text.\n\n"
    "Exit codes: 0 success; 64 usage error or malformed path; 65 invalid data (log, plan, history, contents above 256 KiB);\n"
    "69 cell unreachable; 70 internal error; 73 unusable or foreign data directory; 74 I/O error; 75 conflict or timeout;\n"
    "76 lock lost or possibly lost; 77 permission denied; 78 invalid configuration or port in use;\n"
    "128+n terminated by signal n. Otherwise, `lock --` and `elect --` return the command's exit code (126, 127: it could\n"
    "not be executed). `sim`: 0 no violation, 1 violation, 2 inconclusive.\n\n"
    "Environment: BRAMAH_ENDPOINTS, BRAMAH_PROXIES, BRAMAH_CELLS, BRAMAH_LOCAL, BRAMAH_TIMEOUT, BRAMAH_OUTPUT,\n"
    "BRAMAH_PRINCIPAL and BRAMAH_TLS set the defaults of the options of those names.\n"
    "BRAMAH_CELL_DIR sets the default --dir of `cell status` and the other subcommands that control a local cell.\n"
    "BRAMAH_PLAINTEXT=1 equals --plaintext for clients.\n\n"
    "`lock` and `elect` set these variables for their command:\n"
    "  BRAMAH_ENDPOINTS, BRAMAH_PROXIES, BRAMAH_CELLS, BRAMAH_LOCAL, BRAMAH_PRINCIPAL, BRAMAH_TLS: as given\n"
    "  BRAMAH_LOCK_PATH: the path as given; quote it, because it may contain line breaks and quotes\n"
    "  BRAMAH_LOCK_MODE: the mode in which the lock is held\n"
    "  BRAMAH_LOCK_GENERATION: the fencing token for the protected resource; increases when the lock goes from free to held\n"
    "  BRAMAH_LOCK_PERMIT: the index of the permit, from 0 (see --permits); each permit has its own generation\n"
    "  BRAMAH_SEQUENCER: name, mode, generation and permit as a signed string that `check` verifies\n"
    "  BRAMAH_SESSION: the session that holds the lock\n"
    "  BRAMAH_RUN_ and a number: with --token, the mark by which a rerun recognizes the command\n\n"
    "With --tls (BRAMAH_TLS), connections are encrypted and authenticated by certificates: see 'bramah cert --help'.";

// Whether errors are to be JSON, even if the command line cannot be parsed.
bool WantsJson(const std::vector<std::string>& args) {
  const char* environment = std::getenv("BRAMAH_OUTPUT");
  bool json = environment != nullptr && Keyword(environment) == "json";
  for (size_t i = 0; i < args.size(); ++i) {
    if (args[i] == "-ojson" || args[i] == "--output=json") json = true;
    if ((args[i] == "-o" || args[i] == "--output") && i + 1 < args.size()) json = Keyword(args[i + 1]) == "json";
  }
  return json;
}

// Moves what follows `--` out of the way of the parser, for verbs that run a command.
void SplitCommand(std::vector<std::string>& args, Context& context) {
  const std::string verb = VerbOf(args);
  if (verb != "lock" && verb != "elect") return;
  for (size_t i = 0; i < args.size(); ++i) {
    if (args[i] != "--") continue;
    context.command.assign(args.begin() + static_cast<ptrdiff_t>(i) + 1, args.end());
    args.resize(i);
    return;
  }
}

// A verb's own help lists its own options.
void PointToGlobals(CLI::App& app) {
  for (CLI::App* verb : app.get_subcommands([](const CLI::App*) { return true; })) {
    if (HasVerbs(*verb)) {
      PointToGlobals(*verb);
      continue;
    }
    std::string footer = verb->get_footer();
    while (footer.ends_with('\n')) footer.pop_back();
    if (!footer.empty()) footer += "\n\n";
    verb->footer(footer + "For global options, see 'bramah --help'.");
  }
}

bool AsksForHelp(const std::vector<std::string>& args) {
  const auto options_end = std::find(args.begin(), args.end(), "--");
  return std::any_of(args.begin(), options_end, [](const std::string& arg) { return arg == "--help" || arg == "-h"; });
}

// The others have no use for the user's certificate: some are there to mend it, and a cell of `cell up` has one for its own user.
bool ConnectsToCell(const CLI::App& app) {
  const CLI::App& group = *app.get_subcommands().front();
  const std::string& verb = group.get_name();
  if (verb == "cell") return group.got_subcommand("new-secret");
  if (verb == "cert") return group.got_subcommand("check");
  if (verb == "snapshot") return group.got_subcommand("save") && group.get_subcommand("save")->count("--dir") == 0;
  return verb != "manual" && verb != "server" && verb != "proxy" && verb != "sim" && verb != "log";
}

// An empty value changes what the command does, and scripts are where variables go unset, so JSON output warns of it too. A
// misspelt variable is only a guess, which a program that reads JSON would get with every command.
void WarnOfSlips(const Context& context, const LostValues& lost) {
  for (const Problem& problem : lost.warnings) Warn(context, problem.cause, problem.remedy);
  if (context.json) return;
  for (const Misspelling& found : FindMisspellings(environ))
    Warn(context, found.variable + " is set but not recognized", "did you mean " + found.meant + "?");
}

// A command is not done before what it said has been written.
int Written(const Context& context, int code) {
  errno = 0;
  std::cout.flush();
  const bool whole = std::fflush(stdout) == 0 && std::ferror(stdout) == 0 && std::cout.good();
  if (whole || code != net_real::kExitOk) return code;
  // If an earlier write has failed, its cause is no longer known.
  const std::string cause = errno == 0 ? "" : ": " + std::generic_category().message(errno);
  return Report(context, {net_real::kExitIo, "io", "cannot write standard output" + cause, "check the output file or pipe"});
}

int Main(int argc, char** argv) {
  const std::vector<std::string> typed(argv + 1, argv + argc);
  const std::vector<std::string> all = WithoutHelpVerb(typed);
  std::vector<std::string> args = all;
  Context context;
  SplitCommand(args, context);
  CLI::App app("Bramah: a lock service, its simulator and its tools.", "bramah");
  app.require_subcommand(1);
  app.fallthrough();  // global options may follow the verb
  app.set_version_flag("--version", std::string("bramah ") + Version());
  const GlobalOptions globals(app, context);
  AddSubcommands(app, context);
  PointToGlobals(app);
  app.footer(app.get_footer() + "\n\n" + kFooter);  // now, or every verb would inherit it
  context.json = WantsJson(args);
  if (AsksForHelp(args)) {
    if (auto failure = FindUnknownVerb(app, all)) return Report(context, *failure);
  }
  const LostValues lost = FindLostValues(app, args);
  if (lost.failure.has_value() && !AsksForHelp(args)) return Report(context, *lost.failure);
  try {
    app.parse(std::vector<std::string>(args.rbegin(), args.rend()));  // the order this overload of parse wants
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return Written(context, app.exit(error));
    // The parser looks at values first.
    if (AsksForHelp(args)) return Written(context, app.exit(CLI::CallForHelp()));
    return Report(context, Misuse(app, all, error.what()));
  }
  if (auto failure = globals.ReadEnvironment()) return Report(context, *failure);
  WarnOfSlips(context, lost);
  if (!context.offline && ConnectsToCell(app)) {
    if (auto failure = LoadCells(context)) return Report(context, *failure);
    if (auto failure = OpenTls(context)) return Report(context, *failure);
    globals.WarnOfPlaintext(context);
  }
  try {
    return Written(context, context.run());
  } catch (const std::system_error& error) {
    return Report(context, net_real::FailureOfSystem(error));
  } catch (const std::exception& error) {  // out of memory, most likely: nothing here uses exceptions
    return Report(context, {net_real::kExitInternal, "internal", error.what(), "report it with the command line that caused it"});
  }
}

}  // namespace
}  // namespace bramah::cli

int main(int argc, char** argv) {
  bramah::ui::EndOnSignalsIfFirstProcess();
#if GOOGLE_PROTOBUF_VERSION >= 4022000
  absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);  // see core/wire/protobuf_log.h
#endif
  return bramah::cli::Main(argc, argv);
}
