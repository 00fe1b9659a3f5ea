// bramah snapshot import: the data of a stopped ZooKeeper server as a backup.
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "bramah/internal/command_line/context.h"
#include "bramah/internal/command_line/json_text.h"
#include "bramah/internal/command_line/output_file.h"
#include "bramah/internal/command_line/shell_word.h"
#include "bramah/internal/command_line/text.h"
#include "cli/base/cell_name.h"
#include "cli/data/verbs.h"
#include "cli/data/zookeeper_files.h"
#include "core/api/path.h"
#include "core/backup/backup.h"
#include "core/base/problem.h"
#include "core/zk/import/importer.h"
#include "net_real/base/input.h"
#include "net_real/server_options.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

constexpr size_t kZooKeeperFileBytesMax = size_t{16} << 30;

struct ImportArgs {
  std::string directory;
  std::string log_directory;
  std::string file;
  std::string cell = "zookeeper";
  std::vector<std::string> operators;
};

uint32_t Adler32(std::string_view bytes) {
  return static_cast<uint32_t>(adler32_z(1, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

Failure FailureOfImport(const Problem& problem) {
  return {net_real::kExitBadData, "cannot_import", Escaped(problem.cause), problem.remedy};
}

std::optional<Failure> ReadShowing(const Context& context, const ZooKeeperFile& file, std::string& bytes) {
  if (!context.json) std::fprintf(stderr, "reading %s\n", Escaped(file.path).c_str());
  return net_real::ReadInputFile(file.path, kZooKeeperFileBytesMax, &bytes);
}

// Returns in `zxid` that of the newest snapshot that is whole.
std::optional<Failure> ReadNewestSnapshot(const Context& context, const ImportArgs& args, zk::Importer& importer,
                                          uint64_t& zxid) {
  std::vector<ZooKeeperFile> files;
  if (auto failure = ListZooKeeperFiles(args.directory, "snapshot", files)) return failure;
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    std::string bytes;
    if (auto failure = ReadShowing(context, *file, bytes)) return failure;
    zxid = file->zxid;
    const std::optional<std::string> problem = DecompressSnapshot(file->path, bytes)
                                                   ? importer.ReadSnapshot(zxid, bytes)
                                                   : "its compressed data is damaged or truncated";
    if (!problem.has_value()) return std::nullopt;
    if (file + 1 == files.rend()) return FailureOfImport({file->path + ": " + *problem, "import another server's directory"});
    Warn(context, Escaped(file->path) + ": " + *problem, "an older snapshot and the logs are used instead");
  }
  return FailureOfImport(
      {args.directory + " contains no ZooKeeper snapshot", "specify the dataDir of zoo.cfg, with version-2/snapshot.*"});
}

// The log that has the first transaction after the snapshot usually begins before it.
std::optional<Failure> ReadLogs(const Context& context, const ImportArgs& args, uint64_t snapshot, zk::Importer& importer) {
  const std::string& directory = args.log_directory.empty() ? args.directory : args.log_directory;
  std::vector<ZooKeeperFile> files;
  if (auto failure = ListZooKeeperFiles(directory, "log", files)) return failure;
  if (files.empty())
    return FailureOfImport({directory + " contains no transaction log", "pass the server's dataLogDir as --log-dir"});
  for (size_t i = 0; i < files.size(); ++i) {
    if (i + 1 < files.size() && files[i + 1].zxid <= snapshot + 1) continue;
    std::string bytes;
    if (auto failure = ReadShowing(context, files[i], bytes)) return failure;
    if (!importer.ReadLog(files[i].path, bytes)) break;
  }
  return std::nullopt;
}

std::optional<Failure> CheckNames(const ImportArgs& args) {
  if (const std::string problem = ProblemOfCellName(args.cell); !problem.empty()) {
    return UsageFailure("'" + args.cell + "' " + problem, "pass another --cell");
  }
  for (const std::string& name : args.operators) {
    if (!name.empty() && name.size() <= kComponentBytesMax && name.find_first_of(" \t\r\n") == std::string::npos) continue;
    return UsageFailure("'" + name + "' is not a valid principal name", "write --operators ann,bob");
  }
  if (IsAmongZooKeeperFiles(args.file, args.directory) || IsAmongZooKeeperFiles(args.file, args.log_directory)) {
    return UsageFailure(Escaped(args.file) + " is among ZooKeeper's files, which an import leaves unchanged",
                        "name a file elsewhere");
  }
  if (args.file == "-" && isatty(STDOUT_FILENO) != 0) {
    return UsageFailure("cannot write a backup to a terminal", "name a file, or redirect standard output");
  }
  return std::nullopt;
}

backup::Backup BackupOfImport(const ImportArgs& args, zk::Imported imported) {
  const net_real::ServerOptions defaults;
  v1::Configuration settings;
  settings.set_election_min_ns(defaults.election_min);
  settings.set_rho_ppm(defaults.rho_ppm);
  settings.set_lease_ns(defaults.lease);
  const std::set<std::string> sorted(args.operators.begin(), args.operators.end());
  const std::string operators = sorted.empty() ? "" : absl::StrJoin(sorted, "\n") + "\n";
  return backup::OfZnodes(std::move(imported.store), imported.zxid, args.cell, operators, std::move(settings));
}

int RunImport(const Context& context, const ImportArgs& args) {
  if (auto failure = CheckNames(args)) return Report(context, *failure);
  zk::Importer importer(Adler32);
  uint64_t snapshot = 0;
  if (auto failure = ReadNewestSnapshot(context, args, importer, snapshot)) return Report(context, *failure);
  if (auto failure = ReadLogs(context, args, snapshot, importer)) return Report(context, *failure);
  const cell::Limits limits;
  std::optional<zk::Imported> imported = importer.Finish({.bytes = limits.bytes_max, .children = limits.children_max});
  for (const Problem& problem : importer.problems()) Report(context, FailureOfImport(problem));
  if (!imported.has_value()) return net_real::kExitBadData;
  for (const Problem& warning : imported->warnings) Warn(context, Escaped(warning.cause), warning.remedy);
  const size_t znodes = imported->store.tree().nodes().size();
  const size_t left_out = imported->ephemerals_left_out;
  const std::string zxid = absl::StrCat("0x", absl::Hex(imported->zxid.value() - (left_out > 0 ? 1 : 0)));
  if (!context.json) std::fprintf(stderr, "writing %s\n", Escaped(args.file).c_str());
  if (auto failure = WriteWholeFile(args.file, backup::Write(BackupOfImport(args, *std::move(imported)))))
    return Report(context, *failure);
  if (args.file == "-") return net_real::kExitOk;
  if (context.json) {
    const nlohmann::ordered_json line = {
        {"file", args.file}, {"cell", args.cell}, {"znodes", znodes}, {"ephemerals_left_out", left_out}, {"zxid", zxid}};
    std::printf("%s\n", JsonText(line).c_str());
    return net_real::kExitOk;
  }
  std::printf("%s: %zu znodes as of zxid %s, without %zu ephemeral ones.\n", Escaped(args.file).c_str(), znodes, zxid.c_str(),
              left_out);
  std::printf("Check that ZooKeeper is stopped and has reported no later zxid. Then create a cell from the backup:\n\n");
  std::printf("    bramah snapshot restore %s --dir DIR --listen HOST:PORT\n", Quoted(args.file).c_str());
  return net_real::kExitOk;
}

}  // namespace

void AddImportVerb(CLI::App& group, Context& context) {
  CLI::App* verb = group.add_subcommand("import", "Convert the data directory of a stopped ZooKeeper server to a backup");
  auto args = std::make_shared<ImportArgs>();
  verb->add_option("DIR", args->directory, "ZooKeeper's dataDir, of the server with the highest zxid")
      ->required()
      ->type_name("DIR");
  verb->add_option("FILE", args->file, "Output file, or - for standard output; nothing is written if the import fails")
      ->required()
      ->type_name("FILE");
  verb->add_option("--log-dir", args->log_directory, "ZooKeeper's dataLogDir (default: DIR)")->type_name("DIR");
  verb->add_option("--cell", args->cell, "Name of the new cell")->capture_default_str()->type_name("NAME");
  verb->add_option("--operators", args->operators, "Principals that may back up and reconfigure the cell (default: everyone)")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("PRINCIPAL,...");
  verb->callback([args, &context] { context.run = [args, &context] { return RunImport(context, *args); }; });
}

}  // namespace bramah::cli
