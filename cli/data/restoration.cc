#include "cli/data/restoration.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "bramah/internal/command_line/json_text.h"
#include "bramah/internal/command_line/shell_word.h"
#include "bramah/internal/command_line/text.h"
#include "cli/base/cell_name.h"
#include "cli/data/backup_file.h"
#include "core/api/path.h"
#include "core/backup/backup.h"
#include "net_real/base/endpoint.h"
#include "net_real/disk/directory.h"
#include "net_real/disk/file_batch.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

struct RestoreArgs {
  std::string file;
  std::string directory;
  std::string endpoint;
  std::string cell;
  uint32_t id = 0;
  uint32_t incarnation = 0;
  bool at_once = false;
};

// Lies in the directory until it is whole.
constexpr char kUnfinished[] = "unfinished-restore";

// The founder that was asked for; a Failure if the old cell had its numbers already.
std::optional<Failure> ChooseFounder(const RestoreArgs& args, const backup::Backup& backup, backup::Founder& founder) {
  const ReplicaId next = backup::NextMember(backup);
  const uint32_t incarnation = backup::NextIncarnation(backup);
  founder.cell = args.cell.empty() ? backup.cell.name() : args.cell;
  founder.id = args.id == 0 ? next : ReplicaId(args.id);
  founder.endpoint = args.endpoint;
  founder.incarnation = args.incarnation == 0 ? incarnation : args.incarnation;
  founder.wait = args.at_once ? 0 : kLeaseLongest;
  if (founder.id < next) {
    return UsageFailure("the old cell had a replica " + std::to_string(args.id), "pass --id " + std::to_string(next.value()) + " or more");
  }
  if (founder.incarnation < incarnation || founder.incarnation > cell::kIncarnationMax) {
    return UsageFailure("the old cell was incarnation " + std::to_string(incarnation - 1),
                        "pass an --incarnation from " + std::to_string(incarnation) + " to " + std::to_string(cell::kIncarnationMax));
  }
  const std::string problem = ProblemOfCellName(founder.cell);
  if (!problem.empty()) return UsageFailure("'" + founder.cell + "' " + problem, "pass another --cell");
  return std::nullopt;
}

Failure CannotMake(const std::string& directory, const std::string& what) {
  return {net_real::kExitIo, "cannot_write", "cannot make " + Escaped(directory) + ": " + what, "mend that, and start the command again"};
}

// A directory that is empty, or holds what an interrupted command has left, and nobody's replica.
std::optional<Failure> TakeDirectory(const std::string& path, net_real::Directory& directory) {
  if (auto failure = directory.Open(path)) return failure;
  const std::vector<FileInfo>& files = directory.List();
  const bool whole = std::any_of(files.begin(), files.end(), [](const FileInfo& file) { return file.id.kind == FileKind::kIdentity; });
  const bool unfinished = faccessat(directory.fd(), kUnfinished, F_OK, 0) == 0;
  if (!files.empty() && (whole || !unfinished)) {
    return Failure{net_real::kExitDirectory, "not_empty", Escaped(path) + " holds a replica already", "name an empty directory"};
  }
  const int mark = openat(directory.fd(), kUnfinished, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (mark < 0 || fsync(directory.fd()) != 0) return CannotMake(path, std::strerror(errno));
  close(mark);
  return std::nullopt;
}

std::optional<Failure> Make(const std::string& path, const std::vector<FileOp>& files) {
  net_real::Directory directory;
  if (auto failure = TakeDirectory(path, directory)) return failure;
  std::vector<FileOp> ops;
  for (const FileInfo& left : directory.List()) {
    FileOp& remove = ops.emplace_back();
    remove.kind = FileOp::kUnlink;
    remove.file = left.id;
  }
  ops.insert(ops.end(), files.begin(), files.end());
  const net_real::BatchResult done = net_real::FileRunner(directory.fd()).Run({Lane::kBulk, 1, ops});
  if (!done.ok) return CannotMake(path, done.what);
  if (unlinkat(directory.fd(), kUnfinished, 0) != 0 || fsync(directory.fd()) != 0) return CannotMake(path, std::strerror(errno));
  return std::nullopt;
}

uint64_t RandomSeed() {
  std::random_device device;
  const uint64_t high = device();
  return high << 32 | device();
}

int RunRestore(const Context& context, const RestoreArgs& args) {
  if (!net_real::ParseEndpoint(args.endpoint).has_value()) {
    return Report(context, UsageFailure("'" + args.endpoint + "' is no host:port", "say where the new replica will listen"));
  }
  backup::Backup backup;
  if (auto failure = ReadBackup(args.file, backup)) return Report(context, *failure);
  backup::Founder founder;
  if (auto failure = ChooseFounder(args, backup, founder)) return Report(context, *failure);
  const size_t nodes = backup.cell.node_count();
  const uint64_t index = backup.meta.index.value();
  if (auto failure = Make(args.directory, backup::Restore(std::move(backup), founder, RandomSeed()))) return Report(context, *failure);
  const std::string id = std::to_string(founder.id.value());
  const std::string start = "bramah server --cell " + Quoted(founder.cell) + " --id " + id + " --dir " + Quoted(args.directory) +
                            " --members " + Quoted(id + "=" + founder.endpoint);
  if (context.json) {
    const nlohmann::ordered_json line = {{"cell", founder.cell},       {"replica", founder.id.value()},
                                         {"directory", args.directory}, {"incarnation", founder.incarnation},
                                         {"index", index},             {"start", start}};
    std::printf("%s\n", JsonText(line).c_str());
    return net_real::kExitOk;
  }
  std::printf("%s holds the only replica of a new cell with %zu nodes, as they were after entry %llu. Start it:\n\n    %s\n\n",
              Escaped(args.directory).c_str(), nodes, static_cast<unsigned long long>(index), start.c_str());
  if (!args.at_once) std::printf("Stop all replicas of the old cell first. The new one serves a minute after its start.\n");
  std::printf("Then let others join: see 'bramah members add --help'.\n");
  return net_real::kExitOk;
}

}  // namespace

void AddRestoreVerb(CLI::App& group, Context& context) {
  CLI::App* verb = group.add_subcommand("restore", "Create the first replica of a new cell from a backup");
  auto args = std::make_shared<RestoreArgs>();
  verb->add_option("FILE", args->file, "Backup file")->required()->type_name("PATH");
  verb->add_option("--dir", args->directory, "Data directory of the new replica; must be missing or empty")
      ->required()
      ->type_name("DIR");
  verb->add_option("--listen", args->endpoint, "Endpoint of the new replica, as clients and peers reach it")
      ->required()
      ->type_name("HOST:PORT");
  verb->add_option("--cell", args->cell, "Name of the new cell (default: the old name)")->type_name("NAME");
  verb->add_option("--id", args->id, "Id of the new replica, greater than any in the old cell (default: the next id)")
      ->check(CLI::PositiveNumber)
      ->type_name("N");
  verb->add_option("--incarnation", args->incarnation,
                   "Must exceed that of any earlier restore, so that fencing tokens increase (default: the backup's plus 1)")
      ->check(CLI::PositiveNumber)
      ->type_name("N");
  verb->add_flag("--at-once", args->at_once,
                 "Skip the one-minute wait before serving; safe only if the old cell has been unused for that long");
  verb->callback([args, &context] { context.run = [args, &context] { return RunRestore(context, *args); }; });
}

}  // namespace bramah::cli
