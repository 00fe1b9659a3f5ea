#include "cli/client/library.h"

#include <string_view>

#include "CLI/CLI.hpp"
#include "bramah/cells.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/leave_at_once.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/unreached.h"
#include "core/api/sequencer.h"
#include "core/wire/utf8.h"
#include "net_real/base/words.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using net_real::ExitCode;

// Where the exit code tells more than the code of the status.
constexpr struct {
  std::string_view word;
  ExitCode code;
} kExitCodes[] = {{"too_large", net_real::kExitBadData},         {"not_a_number", net_real::kExitBadData},
                  {"bad_sequencer", net_real::kExitBadData},     {"sequencer_invalid", net_real::kExitLockLost},
                  {"session_expired", net_real::kExitUnavailable}, {"unavailable", net_real::kExitUnavailable},
                  {"mixed_cells", net_real::kExitConfig},        {"no_endpoints", net_real::kExitConfig},
                  {"bad_cells", net_real::kExitConfig},          {"unknown_cell", net_real::kExitConfig},
                  {"bad_certificate", net_real::kExitConfig},    {"shared_acl", net_real::kExitConflict}};

// What a program does by a call or an option of the library, and a user of the command line thus.
constexpr struct {
  std::string_view library;
  const char* command_line;
} kPhrases[] = {{"allow more time, or see", "raise --timeout, omit it to wait, or see"},
                {"allow more time", "raise --timeout"},
                {"set `permits` to 1,", "omit --permits,"},
                {"set `permits` to", "pass --permits"},
                {"set `force`", "add --force"},
                {"set `skip_denied`", "add --force"},
                {"set `replace_shared` to replace such names, or `keep_restricted` to keep them",
                 "add --recursive to replace such names, --keep-restricted to keep them, or --no-recursive for the top alone"},
                {"or leave the lease unset", "or omit --lease"},
                {"wait longer", "omit --try to wait"},
                {"widen the bounds", "widen the bounds with --min and --max"},
                {"write it without creating it", "use 'put' to change it"},
                {"write one to it first", "write one to it without spaces or the newline that echo adds: 'bramah put PATH 7'"},
                {"and its directory first", "and its directory first (put, create, lock and elect accept --parents)"},
                {"remove its children first", "remove its children first, or use 'rm --recursive'"},
                {"or list it", "or use 'ls'"},
                {"that cell's endpoints", "that cell's --endpoints"},
                {"pass endpoints, or set BRAMAH_ENDPOINTS",
                 "pass --endpoints host:port,... or set BRAMAH_ENDPOINTS as 'bramah cell up' prints it"}};

void TakeCell(const Options& cell, Context& context) {
  context.endpoints = cell.endpoints;
  context.proxies = cell.proxies;
  context.tls_directory = cell.tls;
}

ExitCode ExitCodeOf(const absl::Status& status, const std::string& word) {
  if (word.empty() || word == "no_resources") return net_real::kExitInternal;
  for (const auto& known : kExitCodes) {
    if (known.word == word) return known.code;
  }
  switch (status.code()) {
    case absl::StatusCode::kInvalidArgument: return net_real::kExitUsage;
    case absl::StatusCode::kPermissionDenied: return net_real::kExitPermission;
    case absl::StatusCode::kUnavailable:
    case absl::StatusCode::kUnimplemented: return net_real::kExitUnavailable;
    case absl::StatusCode::kInternal: return net_real::kExitInternal;
    default: return net_real::kExitConflict;
  }
}

}  // namespace

std::optional<Failure> ParseTarget(const std::string& text, GlobalName* target) {
  const std::optional<GlobalName> parsed = ParseGlobalName(text);
  if (!parsed.has_value()) {
    const v1::Code fault = FaultOfGlobalName(text);
    if (fault == v1::TOO_DEEP) return FailureOf(StatusOf(fault, "'" + text + "'"));
    return Failure{net_real::kExitUsage, "bad_path", "'" + text + "' is not a valid path",
                   "write /ls/<cell>/name/name in UTF-8: names of 1 to 255 bytes, no '.', '..' or trailing '/'"};
  }
  *target = *parsed;
  return std::nullopt;
}

std::optional<Failure> ParseNode(const std::string& text, GlobalName* target) {
  if (auto failure = ParseTarget(text, target)) return failure;
  if (!text.ends_with('/')) return std::nullopt;
  return Failure{net_real::kExitUsage, "bad_path", "'" + text + "' ends with an empty name",
                 "complete the path, or write " + text.substr(0, text.size() - 1) + " for the cell's root"};
}

void AddSequencerOption(CLI::App& verb, std::optional<std::string>& sequencer) {
  const auto set = [&sequencer](const std::string& text) { sequencer = text; };
  verb.add_option_function<std::string>("--sequencer", set,
                                        "Change nothing and exit 76 unless this lock is still held; pass \"$BRAMAH_SEQUENCER\"")
      ->type_name("SEQUENCER");
}

std::optional<Failure> CheckSequencerForm(const std::optional<std::string>& sequencer) {
  if (!sequencer.has_value() || ParseSequencer(net_real::Trimmed(*sequencer)).has_value()) return std::nullopt;
  Failure failure = FailureOf(MalformedSequencer(net_real::Trimmed(*sequencer)));
  failure.remedy = "pass \"$BRAMAH_SEQUENCER\", which 'bramah lock' and 'bramah elect' set for their command";
  return failure;
}

Failure FailureOf(const absl::Status& status) {
  Explanation parts = Explain(status);
  for (const auto& phrase : kPhrases) {
    const size_t at = parts.remedy.find(phrase.library);
    if (at != std::string::npos) parts.remedy.replace(at, phrase.library.size(), phrase.command_line);
  }
  return {ExitCodeOf(status, parts.word), parts.word.empty() ? "internal" : parts.word, parts.cause, parts.remedy};
}

int Finish(const Context& context, const absl::Status& status) {
  return status.ok() ? net_real::kExitOk : Report(context, FailureOf(status));
}

std::optional<Failure> LoadCells(Context& context) {
  if (context.cells_file.empty() && !context.local.empty()) {
    return UsageFailure("--local requires a list of cells", "pass --cells FILE, or set BRAMAH_CELLS");
  }
  if (context.cells_file.empty()) return std::nullopt;
  const absl::StatusOr<Cells> cells = Cells::Load(context.cells_file, OptionsOf(context, context.local));
  if (!cells.ok()) return FailureOf(cells.status());
  context.cells = std::make_shared<const Cells>(*cells);
  if (const absl::StatusOr<Options> local = cells->OptionsOf("local"); local.ok()) TakeCell(*local, context);
  return std::nullopt;
}

std::optional<Failure> ChooseCell(const std::string& cell, Context& context) {
  if (const absl::Status status = CheckGlobals(context, cell); !status.ok()) return FailureOf(status);
  if (context.cells == nullptr) return std::nullopt;
  const std::string tls = context.tls_directory;
  TakeCell(OptionsOf(context, cell), context);
  if (context.tls_directory == tls) return std::nullopt;
  context.tls = nullptr;
  return OpenTls(context);
}

absl::Status CheckGlobals(const Context& context, const std::string& cell) {
  if (context.cells != nullptr) {
    if (absl::Status listed = context.cells->OptionsOf(cell).status(); !listed.ok()) return listed;
  } else if (context.endpoints.empty() && context.proxies.empty()) {
    return StatusWith(absl::StatusCode::kInvalidArgument, "no_endpoints", "no endpoints are configured",
                      "pass endpoints, or set BRAMAH_ENDPOINTS");
  }
  if (!IsUtf8(context.principal)) {  // no server could read it
    return StatusWith(absl::StatusCode::kInvalidArgument, "bad_principal",
                      "the principal '" + Escaped(context.principal) + "' is not UTF-8",
                      "set --principal or BRAMAH_PRINCIPAL to valid UTF-8");
  }
  return absl::OkStatus();
}

std::optional<Failure> NeedReplicas(const Context& context, const std::string& cell) {
  if (const absl::Status status = CheckGlobals(context, cell); !status.ok()) return FailureOf(status);
  if (!context.endpoints.empty()) return std::nullopt;
  return Failure{net_real::kExitConfig, "no_endpoints", "only proxies are configured, but this command needs replicas",
                 "specify replicas with --endpoints, or in the list of cells"};
}

std::optional<Failure> JudgeListed(const Context& context, const std::string& cell, const std::string& name, uint64_t id) {
  const Options listed = OptionsOf(context, cell);
  const bool other_name = !name.empty() && listed.cell != "local" && listed.cell != name;
  if (other_name)
    return Failure{net_real::kExitUnavailable, "wrong_cell",
                   "the endpoints belong to cell '" + Escaped(name) + "', not '" + listed.cell + "'",
                   "correct the list of cells"};
  const absl::Status status = JudgeCellId(id, listed.cell_id);
  return status.ok() ? std::nullopt : std::optional(FailureOf(status));
}

Options OptionsOf(const Context& context, const std::string& cell) {
  const absl::Duration timeout = absl::Nanoseconds(context.timeout);
  Options options{.endpoints = context.endpoints,
                  .principal = context.principal,
                  .tls = context.tls_directory,
                  .cell = cell,
                  .proxies = context.proxies};
  if (context.cells != nullptr) options = context.cells->OptionsOf(cell).value_or(options);
  options.timeout = options.total_timeout = timeout;
  return options;
}

absl::StatusOr<Session> OpenSession(const Context& context, const std::string& cell) {
  if (const absl::Status status = CheckGlobals(context, cell); !status.ok()) return status;
  return OpenSession(OptionsOf(context, cell));
}

absl::StatusOr<Session> OpenSession(const Options& options) {
  absl::StatusOr<Session> session = Session::Open(options);
  if (session.ok()) LeaveAtOnce(*session);
  return session;
}

}  // namespace bramah::cli
