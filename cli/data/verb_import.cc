// bramah snapshot import: the data of a stopped ZooKeeper server as a backup.
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <memory>
#include <new>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cli/base/cell_name.h"
#include "cli/data/backup_file.h"
#include "cli/data/import_report.h"
#include "cli/data/verbs.h"
#include "cli/data/zookeeper_files.h"
#include "core/api/principal.h"
#include "core/backup/backup.h"
#include "core/base/problem.h"
#include "core/zk/import/importer.h"
#include "net_real/server_options.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/output_file.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

struct ImportArgs {
  std::string directory;
  std::string log_directory;
  std::string file;
  std::string cell = "zookeeper";
  std::vector<std::string> operators;
  bool allow_no_log = false;
  bool allow_no_snapshot = false;
  bool accept_mismatch = false;
  bool accept_lost_acls = false;
};

// zlib starts over if it is given a null pointer, which an empty view may have.
template <auto kFunction>
uint32_t ZlibChecksum(uint32_t so_far, std::string_view bytes) {
  if (bytes.empty()) return so_far;
  return static_cast<uint32_t>(kFunction(so_far, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

Failure FailureOfImport(const Problem& problem) {
  return {net_real::kExitBadData, "cannot_import", Escaped(problem.cause), problem.remedy};
}

std::optional<Failure> ReadShowing(const Context& context, const ZooKeeperFile& file,
                                   const std::function<void(zk::ByteSource)>& parse) {
  if (!context.json) std::fprintf(stderr, "reading %s\n", Escaped(file.path).c_str());
  return ReadZooKeeperFile(file.path, parse);
}

// Sets `used` to the newest of `files` that is whole.
std::optional<Failure> ReadNewestSnapshot(const Context& context, const std::vector<ZooKeeperFile>& files, zk::Importer& importer,
                                          ZooKeeperFile& used) {
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    std::optional<std::string> problem;
    const auto parse = [&](zk::ByteSource source) { problem = importer.ReadSnapshot(file->path, file->zxid, std::move(source)); };
    if (auto failure = ReadShowing(context, *file, parse)) return failure;
    used = *file;
    if (!problem.has_value()) break;
    if (file + 1 == files.rend()) return FailureOfImport({file->path + ": " + *problem, "import another server's directory"});
    Warn(context, Escaped(file->path) + ": " + *problem, "an older snapshot and the logs are used instead");
  }
  return std::nullopt;
}

// The log that has the first transaction after the snapshot usually begins before it.
std::optional<Failure> ReadLogs(const Context& context, const std::vector<ZooKeeperFile>& files, uint64_t snapshot,
                                zk::Importer& importer) {
  for (size_t i = 0; i < files.size() && importer.problems().empty(); ++i) {
    if (i + 1 < files.size() && files[i + 1].zxid <= snapshot + 1) continue;
    const auto parse = [&](zk::ByteSource source) { importer.ReadLog(files[i].path, std::move(source)); };
    if (auto failure = ReadShowing(context, files[i], parse)) return failure;
  }
  return std::nullopt;
}

bool HasZooKeeperSnapshot(const std::string& directory) {
  std::vector<ZooKeeperFile> snapshots;
  return !ListZooKeeperFiles(directory, "snapshot", snapshots).has_value() && !snapshots.empty();
}

// A server may lack one kind of file, but usually the directory is wrong or was copied in part.
std::optional<Failure> ListFilesToImport(const Context& context, const ImportArgs& args, std::vector<ZooKeeperFile>& snapshots,
                                         std::vector<ZooKeeperFile>& logs) {
  const std::string& log_directory = args.log_directory.empty() ? args.directory : args.log_directory;
  if (auto failure = ListZooKeeperFiles(args.directory, "snapshot", snapshots)) return failure;
  if (auto failure = ListZooKeeperFiles(log_directory, "log", logs)) return failure;
  if (snapshots.empty() && HasZooKeeperSnapshot(log_directory)) {
    return FailureOfImport({"the ZooKeeper snapshots are in " + log_directory + ", not in " + args.directory,
                            "swap the two: DIR is the dataDir of zoo.cfg, and --log-dir its dataLogDir"});
  }
  if (snapshots.empty() && (logs.empty() || !args.allow_no_snapshot)) {
    return FailureOfImport({args.directory + " contains no ZooKeeper snapshot",
                            std::string("specify the dataDir of zoo.cfg, with version-2/snapshot.*") +
                                (logs.empty() ? "" : ", or pass --allow-no-snapshot if the server has never written one")});
  }
  if (logs.empty() && !args.allow_no_log) {
    return FailureOfImport({log_directory + " contains no transaction log",
                            "pass the server's dataLogDir as --log-dir, or --allow-no-log if it has not written one yet"});
  }
  if (logs.empty()) Warn(context, "there is no log, so changes after the snapshot would be missing", "check the last zxid");
  return std::nullopt;
}

// The name of a snapshot that could not be used still proves a transaction, unless it is only the beginning of an epoch.
std::optional<Failure> CheckNewestSnapshot(const std::vector<ZooKeeperFile>& snapshots, uint64_t reached) {
  if (snapshots.empty() || snapshots.back().zxid <= reached || (snapshots.back().zxid & UINT32_MAX) == 0) return std::nullopt;
  return FailureOfImport(
      {snapshots.back().path + " is unusable, and the other files end before it, at zxid " + zk::ZxidText(reached),
       "import another server's directory, or move that file elsewhere to import the older state"});
}

std::optional<Failure> CheckNames(const ImportArgs& args) {
  if (const std::string problem = ProblemOfCellName(args.cell); !problem.empty()) {
    return UsageFailure("'" + args.cell + "' " + problem, "pass another --cell");
  }
  for (const std::string& name : args.operators) {
    if (IsPrincipalName(name)) continue;
    return UsageFailure("'" + name + "' is not a valid principal name", "write --operators ann,bob");
  }
  if (IsAmongZooKeeperFiles(args.file, args.directory) || IsAmongZooKeeperFiles(args.file, args.log_directory)) {
    return UsageFailure(Escaped(args.file) + " is among ZooKeeper's files, which an import leaves unchanged",
                        "name a file elsewhere");
  }
  // The result of an earlier import has no members.
  backup::Backup present;
  std::error_code error;
  const bool is_backup = std::filesystem::is_regular_file(args.file, error) && !ReadBackup(args.file, present).has_value();
  if (is_backup && !present.configuration.members().empty()) {
    return Failure{net_real::kExitConflict, "other_backup", Escaped(args.file) + " is the backup of a cell that has served",
                   "name another file"};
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

int ImportFiles(const Context& context, const ImportArgs& args) {
  std::vector<ZooKeeperFile> snapshots, logs;
  if (auto failure = ListFilesToImport(context, args, snapshots, logs)) return Report(context, *failure);
  zk::Importer importer({ZlibChecksum<adler32_z>, ZlibChecksum<crc32_z>, args.accept_mismatch, args.accept_lost_acls});
  ZooKeeperFile snapshot;
  if (auto failure = ReadNewestSnapshot(context, snapshots, importer, snapshot)) return Report(context, *failure);
  if (auto failure = ReadLogs(context, logs, snapshot.zxid, importer)) return Report(context, *failure);
  const cell::Limits limits;
  std::optional<zk::Imported> imported = importer.Finish({.bytes = limits.bytes_max, .children = limits.children_max});
  for (const Problem& problem : importer.problems()) Report(context, FailureOfImport(problem));
  if (!imported.has_value()) return net_real::kExitBadData;
  if (auto failure = CheckNewestSnapshot(snapshots, imported->server_zxid)) return Report(context, *failure);
  const ImportReport report{args.file, args.cell, snapshot.path, ReadZooKeeperEpochs(args.directory), *imported};
  for (const Problem& warning : report.Warnings()) Warn(context, Escaped(warning.cause), warning.remedy);
  const std::string output = context.json ? JsonText(report.Json()) + "\n" : report.Text();
  if (!context.json) std::fprintf(stderr, "writing %s\n", Escaped(args.file).c_str());
  if (auto failure = WriteWholeFile(args.file, backup::Write(BackupOfImport(args, *std::move(imported)))))
    return Report(context, *failure);
  std::fputs(output.c_str(), args.file == "-" ? stderr : stdout);
  return net_real::kExitOk;
}

// Files are read in pieces, but the tree that they describe may exceed both the memory and a cell's limit.
int RunImport(const Context& context, const ImportArgs& args) {
  if (auto failure = CheckNames(args)) return Report(context, *failure);
  try {
    return ImportFiles(context, args);
  } catch (const std::bad_alloc&) {
    return Report(context, FailureOfImport({"the znodes of " + args.directory + " do not fit in memory",
                                            "use a machine with more memory; a cell holds at most 1 GiB of names and data"}));
  }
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
  verb->add_flag("--allow-no-log", args->allow_no_log, "Accept a server without a log, such as one that was just synchronized");
  verb->add_flag("--allow-no-snapshot", args->allow_no_snapshot,
                 "Accept a server without a snapshot, such as a small one of release 3.4; needs all of its logs");
  verb->add_flag("--accept-mismatch", args->accept_mismatch,
                 "Only warn if ZooKeeper's digests or counters contradict the result, which may then lack changes");
  verb->add_flag("--accept-lost-acls", args->accept_lost_acls, "Import a znode whose ACL is lost, for a superuser alone");
  verb->callback([args, &context] { context.run = [args, &context] { return RunImport(context, *args); }; });
}

}  // namespace bramah::cli
