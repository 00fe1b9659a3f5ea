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

#include "cli/base/cell_name.h"
#include "cli/base/wildcard.h"
#include "cli/client/cell_status.h"
#include "cli/client/library.h"
#include "cli/data/backup_file.h"
#include "cli/data/incarnations.h"
#include "core/backup/backup.h"
#include "net_real/base/endpoint.h"
#include "net_real/disk/directory.h"
#include "net_real/disk/file_batch.h"
#include "net_real/server_options.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/json_text.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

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
  Duration election_min = 0;  // 0: as in the backup, as the next
  Duration lease = 0;
  std::optional<int64_t> rho_ppm;
};

// The options of a server that suit the chosen settings. Its own times keep their default ratios if they would be too long.
net_real::ServerOptions ServerOptionsFor(const RestoreArgs& args) {
  net_real::ServerOptions options;
  const auto whole_ms = [](Duration time) { return time / kMillisecond * kMillisecond; };
  if (args.election_min != 0) options.election_min = args.election_min;
  if (args.lease != 0) options.lease = args.lease;
  options.rho_ppm = args.rho_ppm.value_or(options.rho_ppm);
  options.heartbeat = std::min(options.heartbeat, whole_ms(options.election_min / 6));
  options.keepalive_margin = std::min(options.keepalive_margin, whole_ms(options.lease / 12 * 5));
  return options;
}

std::optional<Failure> CheckChosenSettings(const RestoreArgs& args) {
  const net_real::ServerOptions options = ServerOptionsFor(args);
  if (options.heartbeat == 0) return UsageFailure("--election-min leaves no room for heartbeats", "pass 6ms or more");
  if (options.keepalive_margin == 0) return UsageFailure("--lease leaves no room for KeepAlives", "pass 3ms or more");
  const std::vector<Failure> problems = net_real::ProblemsOfTimes(options);
  return problems.empty() ? std::nullopt : std::optional(UsageFailure(problems.front().cause, problems.front().remedy));
}

// For the server's command line, each with a space in front.
std::string FlagsOfChosenSettings(const RestoreArgs& args) {
  const net_real::ServerOptions defaults;
  const net_real::ServerOptions options = ServerOptionsFor(args);
  std::string flags;
  if (args.election_min != 0) flags += " --election-min " + FormatDuration(options.election_min);
  if (options.heartbeat != defaults.heartbeat) flags += " --heartbeat " + FormatDuration(options.heartbeat);
  if (args.lease != 0) flags += " --lease " + FormatDuration(options.lease);
  if (options.keepalive_margin != defaults.keepalive_margin)
    flags += " --keepalive-margin " + FormatDuration(options.keepalive_margin);
  if (args.rho_ppm.has_value()) flags += " --rho-ppm " + std::to_string(options.rho_ppm);
  return flags;
}

void SetChosenSettings(const RestoreArgs& args, v1::Configuration& settings) {
  if (args.election_min != 0) settings.set_election_min_ns(args.election_min);
  if (args.lease != 0) settings.set_lease_ns(args.lease);
  settings.set_rho_ppm(args.rho_ppm.value_or(settings.rho_ppm()));
}

// Lies in the directory until it is whole.
constexpr char kUnfinished[] = "unfinished-restore";

// A restore is often needed when nothing else works, so an unusable certificate or list of cells does not prevent it.
CellStatus AskOldCell(Context context) {
  std::optional<Failure> failure = LoadCells(context);
  if (!failure.has_value() && !context.endpoints.empty()) failure = OpenTls(context);
  if (!failure.has_value()) return AskCell(context.endpoints, std::min(context.timeout, kStatusPatience), context.tls);
  Warn(context, "the old cell was not asked for its incarnation: " + failure->cause, "make sure that it is stopped");
  return {};
}

// Beside the backup, and at --endpoints. `running`: set to an endpoint at which the old cell still answers.
std::vector<KnownIncarnation> DiscoverIncarnations(const Context& context, const RestoreArgs& args, const std::string& old_name,
                                                   std::string& running) {
  const std::vector<std::string> names = {old_name, args.cell.empty() ? old_name : args.cell};
  std::vector<std::string> unread;
  std::vector<KnownIncarnation> known = IncarnationsBeside(args.file, names, unread);
  if (!unread.empty() && args.incarnation == 0) {
    const std::string others = unread.size() == 1 ? "" : " and " + std::to_string(unread.size() - 1) + " more";
    Warn(context,
         "cannot read " + Escaped(*std::ranges::min_element(unread)) + others +
             ", which may show a later incarnation, so the new cell may repeat fencing tokens",
         "restore again as a user who can read that, or with an --incarnation that the cell never had");
  }
  if (context.endpoints.empty()) return known;
  for (const net_real::ReplicaStatus& replica :
       AskOldCell(context).replicas) {
    if (!replica.reachable || replica.reply.cell_id() == 0 || std::find(names.begin(), names.end(), replica.cell) == names.end())
      continue;
    const auto of_epoch = static_cast<uint32_t>(replica.reply.epoch() >> 48);  // earlier releases report no configuration
    known.push_back({std::max(replica.reply.configuration().incarnation(), of_epoch), replica.endpoint});
    if (replica.cell == names.back()) running = replica.endpoint;
  }
  return known;
}

// The founder that was asked for; a Failure if a cell before it had its numbers already.
std::optional<Failure> ChooseFounder(const RestoreArgs& args, const backup::Backup& backup,
                                     const std::vector<KnownIncarnation>& known, backup::Founder& founder) {
  std::vector<uint32_t> incarnations;
  for (const KnownIncarnation& found : known) incarnations.push_back(found.incarnation);
  const backup::Founder next = backup::NextFounder(backup, incarnations);
  founder.cell = args.cell.empty() ? backup.cell.name() : args.cell;
  founder.id = args.id == 0 ? next.id : ReplicaId(args.id);
  founder.endpoint = IsWildcard(args.endpoint) ? LoopbackFor(args.endpoint) : args.endpoint;
  founder.incarnation = args.incarnation == 0 ? next.incarnation : args.incarnation;
  founder.wait = args.at_once ? 0 : next.wait;
  if (founder.id.value() == 0) {
    return UsageFailure("the old cell had a replica " + std::to_string(UINT32_MAX) + ", and there is no greater id",
                        "pass an --id that the old cell never used");
  }
  if (founder.id < next.id) {
    return UsageFailure("the old cell had a replica " + std::to_string(args.id),
                        "pass --id " + std::to_string(next.id.value()) + " or more");
  }
  if (founder.incarnation < next.incarnation || founder.incarnation > cell::kIncarnationMax) {
    const auto latest =
        std::find_if(known.begin(), known.end(), [&](const auto& found) { return found.incarnation + 1 == next.incarnation; });
    const bool in_backup = latest == known.end() || next.incarnation == backup::NextIncarnation(backup);
    return UsageFailure(
        "the old cell was incarnation " + std::to_string(next.incarnation - 1) +
            (in_backup ? "" : ", as " + Escaped(latest->source) + " shows"),
        "pass an --incarnation from " + std::to_string(next.incarnation) + " to " + std::to_string(cell::kIncarnationMax));
  }
  if (founder.cell.empty()) return UsageFailure("the backup has no cell name, because its cell never ran", "pass --cell");
  const std::string problem = ProblemOfCellName(founder.cell);
  if (!problem.empty()) return UsageFailure("'" + founder.cell + "' " + problem, "pass another --cell");
  return std::nullopt;
}

Failure CannotMake(const std::string& directory, const std::string& what) {
  return {net_real::kExitIo, "cannot_write", "cannot create " + Escaped(directory) + ": " + what, "fix the cause and retry"};
}

// A directory that is empty, or holds what an interrupted command has left, and nobody's replica.
std::optional<Failure> TakeDirectory(const std::string& path, net_real::Directory& directory) {
  if (auto failure = directory.Open(path)) {
    if (failure->code == "directory_in_use") failure->remedy = "name an empty directory";
    return failure;
  }
  const std::vector<FileInfo>& files = directory.List();
  const bool whole = std::any_of(files.begin(), files.end(), [](const FileInfo& file) { return file.id.kind == FileKind::kIdentity; });
  const bool unfinished = faccessat(directory.fd(), kUnfinished, F_OK, 0) == 0;
  if (!files.empty() && (whole || !unfinished)) {
    return Failure{net_real::kExitDirectory, "not_empty", Escaped(path) + " already contains a replica",
                   "name an empty directory"};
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
    return Report(context, UsageFailure("'" + args.endpoint + "' is not host:port", "specify the endpoint of the new replica"));
  }
  if (auto failure = CheckChosenSettings(args)) return Report(context, *failure);
  backup::Backup backup;
  if (auto failure = ReadBackup(args.file, backup)) return Report(context, *failure);
  // The opening wait outlasts the old cell's leases, but the new cell's clocks measure it: it needs the old lease and the greater
  // of the two drift bounds.
  backup.configuration.set_rho_ppm(std::max<int64_t>(backup.configuration.rho_ppm(), args.rho_ppm.value_or(0)));
  backup::Founder founder;
  std::string running;
  const std::vector<KnownIncarnation> known = DiscoverIncarnations(context, args, backup.cell.name(), running);
  if (auto failure = ChooseFounder(args, backup, known, founder)) return Report(context, *failure);
  SetChosenSettings(args, backup.configuration);
  const v1::Configuration settings = backup.configuration;
  const std::string nodes = NodesText(backup);
  const bool has_znodes = backup.cell.zookeeper() != nullptr;
  const uint64_t index = backup.meta.index.value();
  if (auto failure = Make(args.directory, backup::Restore(std::move(backup), founder, RandomSeed()))) return Report(context, *failure);
  if (!running.empty()) {
    Warn(context, "a replica of the cell " + Escaped(founder.cell) + " is still running at " + Escaped(running),
         "stop all replicas of the old cell before you start the new one");
  }
  const std::string incarnation = std::to_string(founder.incarnation);
  if (const std::optional<std::string> problem = RecordRestore(args.file, founder.cell, founder.incarnation)) {
    Warn(context, "this restore could not be recorded: " + *problem,
         "pass an --incarnation above " + incarnation + " to the next one");
  }
  if (founder.endpoint != args.endpoint) {
    Warn(context, "the wildcard address is recorded as " + founder.endpoint + ", where other machines cannot reach it",
         "correct that with 'bramah members move' before others join");
  }
  const std::string id = std::to_string(founder.id.value());
  const std::string start = "bramah server --cell " + Quoted(founder.cell) + " --id " + id + " --dir " + Quoted(args.directory) +
                            " --members " + Quoted(id + "=" + founder.endpoint) +
                            (founder.endpoint == args.endpoint ? "" : " --listen " + Quoted(args.endpoint)) + " --never-found" +
                            FlagsOfChosenSettings(args);
  if (context.json) {
    const nlohmann::ordered_json line = {{"cell", founder.cell},
                                         {"replica", founder.id.value()},
                                         {"directory", args.directory},
                                         {"incarnation", founder.incarnation},
                                         {"index", index},
                                         {"start", start},
                                         {"election_min_ms", settings.election_min_ns() / kMillisecond},
                                         {"lease_ms", settings.lease_ns() / kMillisecond},
                                         {"rho_ppm", settings.rho_ppm()},
                                         {"wait_ms", founder.wait / kMillisecond}};
    std::printf("%s\n", JsonText(line).c_str());
    return net_real::kExitOk;
  }
  std::printf("%s holds the only replica of a new cell with %s, as they were after entry %llu. Start it:\n\n    %s\n\n",
              Escaped(args.directory).c_str(), nodes.c_str(), static_cast<unsigned long long>(index), start.c_str());
  std::printf(
      "It is incarnation %s. Fencing tokens rise only if no earlier restore of this cell has reached that number: if one was\n"
      "made from a backup in another directory, restore again with a greater --incarnation.\n",
      incarnation.c_str());
  std::printf("Its election timeout is %s, its lease %s, and its bound on clock drift %s ppm.\n",
              FormatDuration(settings.election_min_ns()).c_str(), FormatDuration(settings.lease_ns()).c_str(),
              std::to_string(settings.rho_ppm()).c_str());
  if (has_znodes) {
    std::printf(
        "For ZooKeeper clients, add --zookeeper HOST:PORT. A backup does not record the other --zookeeper-* options: add those\n"
        "of the old replicas, or those that the import listed.\n");
  }
  std::printf("If the cell uses certificates, add --tls with one from 'bramah cert replica --id %s'.\n", id.c_str());
  if (!args.at_once) {
    const std::string wait = founder.wait < 70 * kSecond ? "a minute" : FormatDuration((founder.wait / kSecond + 1) * kSecond);
    std::printf("Stop all replicas of the old cell first. The new one serves %s after its start.\n", wait.c_str());
  }
  std::printf("Then add more replicas: see 'bramah members add --help'.\n");
  return net_real::kExitOk;
}

}  // namespace

void AddRestoreVerb(CLI::App& group, Context& context) {
  CLI::App* verb = group.add_subcommand("restore", "Create the first replica of a new cell from a backup");
  auto args = std::make_shared<RestoreArgs>();
  verb->add_option("FILE", args->file, "Backup file")->required()->type_name("FILE");
  verb->add_option("--dir", args->directory, "Data directory of the new replica; must be missing or empty")
      ->required()
      ->type_name("DIR");
  verb->add_option("--listen", args->endpoint, "Endpoint of the new replica, as clients and peers reach it")
      ->required()
      ->type_name("HOST:PORT");
  verb->add_option("--cell", args->cell, "Name of the new cell (default: the old name)")->type_name("NAME");
  verb->add_option("--id", args->id, "Id of the new replica, greater than any in the old cell (default: the next id)")
      ->check(CLI::Range(1U, UINT32_MAX))
      ->type_name("N");
  verb->add_option("--incarnation", args->incarnation,
                   "Must exceed that of any earlier restore, so that fencing tokens increase (default: above all that are found)")
      ->check(CLI::Range(1U, UINT32_MAX))
      ->type_name("N");
  verb->add_flag("--at-once", args->at_once,
                 "Skip the one-minute wait before serving; safe only if the old cell has been unused for that long");
  AddDuration(*verb, "--election-min", &args->election_min, "Minimum election timeout of the new cell (default: the old one)")
      ->default_str("");
  AddDuration(*verb, "--lease", &args->lease, "Session lease duration of the new cell (default: the old one)", false,
              3600 * kSecond)
      ->default_str("");
  verb->add_option("--rho-ppm", args->rho_ppm,
                   "Bound on every clock's rate error in the new cell, in parts per million (default: the old one)")
      ->type_name("PPM");
  verb->callback([args, &context] { context.run = [args, &context] { return RunRestore(context, *args); }; });
}

}  // namespace bramah::cli
