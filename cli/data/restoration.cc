#include "cli/data/restoration.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cli/base/cell_name.h"
#include "cli/base/member_list.h"
#include "cli/base/wildcard.h"
#include "cli/client/cell_status.h"
#include "cli/client/library.h"
#include "cli/data/backup_file.h"
#include "core/backup/backup.h"
#include "core/storage/budget.h"
#include "net_real/base/endpoint.h"
#include "net_real/disk/access.h"
#include "net_real/disk/directory.h"
#include "net_real/disk/file_batch.h"
#include "net_real/disk/room_gauge.h"
#include "net_real/server_options.h"
#include "net_real/tls/tls_directory.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/json_text.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

struct RestoreArgs {
  std::string file;
  std::string directory;
  std::map<uint32_t, std::string> members;  // either this or the next
  std::string endpoint;
  std::string cell;
  uint32_t id = 0;
  uint32_t incarnation = 0;
  bool at_once = false;
  bool force = false;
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

// A restore usually runs on the machine of the new replica, which may have no other certificate than that replica's.
std::optional<Failure> OpenTlsOfFounder(Context& context, const backup::Backup& backup, const backup::Founder& founder) {
  auto tls = std::make_shared<net_real::TlsDirectory>();
  if (context.tls_directory.empty() || tls->Open(context.tls_directory, {backup.cell.name(), founder.id.value()}).has_value())
    return OpenTls(context);
  context.tls = std::move(tls);
  return std::nullopt;
}

// At the old and the new members, and at --endpoints; the latest log comes first. A restore is often needed when nothing else
// works, so an unusable certificate or list of cells does not prevent it.
std::vector<net_real::ReplicaStatus> AskOldCell(Context context, const backup::Backup& backup, const backup::Founder& founder) {
  std::optional<Failure> failure = LoadCells(context);
  if (!failure.has_value()) failure = OpenTlsOfFounder(context, backup, founder);
  if (failure.has_value()) Warn(context, failure->cause, failure->remedy);
  const auto add = [&context](const std::string& endpoint) {
    if (!endpoint.empty() && !std::ranges::contains(context.endpoints, endpoint)) context.endpoints.push_back(endpoint);
  };
  for (const v1::Member& member : backup.configuration.members()) add(member.endpoint());
  for (const auto& [id, endpoint] : founder.members) add(endpoint);
  std::vector<net_real::ReplicaStatus> replicas =
      AskCell(context.endpoints, std::min(context.timeout, kStatusPatience), context.tls).replicas;
  const auto end_of_log = [](const auto& replica) { return std::pair(replica.reply.last_term(), replica.reply.last_index()); };
  std::ranges::stable_sort(replicas, std::greater(), end_of_log);
  return replicas;
}

// Returns why a replica without a master shows that the backup is not the one to restore, if it does.
std::optional<Failure> RefuseForLaterLog(const net_real::ReplicaStatus& replica, const backup::Backup& backup) {
  const v1::StatusReply& other = replica.reply;
  const std::string name = absl::StrCat("replica ", other.member(), " at ", Escaped(replica.endpoint));
  if (std::ranges::contains(other.configuration().replaces(), backup.cell.id())) {
    return Failure{net_real::kExitConflict, "later_log", name + " has been restored already",
                   "start the other replicas on empty directories, or add --force to begin again"};
  }
  const std::pair end_of_backup(backup.meta.term.value(), backup.meta.index.value());
  const std::pair end_of_log(other.last_term(), other.last_index());
  if (other.cell_id() != backup.cell.id() || end_of_log <= end_of_backup) return std::nullopt;
  return Failure{
      net_real::kExitConflict, "later_log",
      absl::StrCat(name, " has a later log than the backup, up to entry ", other.last_index(), " of term ", other.last_term()),
      "stop it and restore what 'bramah snapshot save FILE --dir' saves of it, or add --force to drop those entries"};
}

// Two cells of one name would both grant its locks. A replica without a master may be the rest of the lost cell.
std::optional<Failure> RefuseBesideLiveCell(const Context& context, const backup::Backup& backup, const backup::Founder& founder,
                                            bool force) {
  const std::string& name = founder.cell;
  const auto refuse = [](const std::string& cause, const std::string& remedy) {
    return Failure{net_real::kExitConflict, "cell_runs", cause,
                   remedy + "; for a drill, give the new cell another name with --cell"};
  };
  std::string running;
  std::optional<Failure> later_log;
  for (const net_real::ReplicaStatus& replica : AskOldCell(context, backup, founder)) {
    const std::string at = Escaped(replica.endpoint);
    if (!replica.refusal.empty() && name == backup.cell.name()) {
      return refuse("a replica at " + at + " may still serve the cell " + Escaped(name) + ", but refuses to say: " +
                        Problem::FromLine(replica.refusal).cause,
                    "stop it, or correct --tls");
    }
    if (!replica.reachable || replica.cell != name || replica.reply.last_index() == 0) continue;
    if (replica.reply.hears_leader() || replica.reply.role() == "leader")
      return refuse("the cell " + Escaped(name) + " still serves at " + at, "stop all its replicas first");
    running = at;
    if (!force && !later_log.has_value()) later_log = RefuseForLaterLog(replica, backup);
  }
  if (running.empty() || later_log.has_value()) return later_log;
  Warn(context, "a replica of the cell " + Escaped(name) + " is still running at " + running,
       "stop all replicas of the old cell before you start the new one");
  return std::nullopt;
}

// The members are recorded for good, so they are checked as a new cell's are.
std::optional<Failure> ChooseMembers(const RestoreArgs& args, backup::Founder& founder) {
  if (args.members.empty()) {
    if (!net_real::ParseEndpoint(args.endpoint).has_value())
      return UsageFailure("'" + args.endpoint + "' is not host:port", "specify the endpoint of the new replica");
    founder.members[founder.id.value()] = IsWildcard(args.endpoint) ? LoopbackFor(args.endpoint) : args.endpoint;
    return std::nullopt;
  }
  founder.members = args.members;
  for (const auto& [id, endpoint] : founder.members) {
    if (!IsWildcard(endpoint)) continue;
    return UsageFailure("--members: '" + OneLine(endpoint) + "' is a wildcard address",
                        "pass the addresses at which the replicas reach each other");
  }
  net_real::ServerOptions server;
  server.cell = founder.cell;
  server.id = args.id;
  server.directory = args.directory;
  server.members = founder.members;
  server.plaintext = true;
  const std::optional<Failure> problem = net_real::Validate(server);
  return problem.has_value() ? std::optional(UsageFailure(problem->cause, problem->remedy)) : std::nullopt;
}

// The founder that was asked for; a Failure if a cell before it had its incarnation already.
std::optional<Failure> ChooseFounder(const RestoreArgs& args, const backup::Backup& backup, backup::Founder& founder) {
  const auto clock = std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now().time_since_epoch());
  const std::optional<backup::Founder> found =
      backup::NextFounder(backup, static_cast<uint64_t>(clock.count()), args.incarnation);
  if (!found.has_value() || (args.incarnation != 0 && args.incarnation < backup::NextIncarnation(backup))) {
    return UsageFailure("the old cell was incarnation " + std::to_string(backup.configuration.incarnation()),
                        "omit --incarnation, or pass a greater one below 65000");
  }
  const backup::Founder& next = *found;
  founder = next;
  founder.cell = args.cell.empty() ? backup.cell.name() : args.cell;
  founder.id = args.id == 0 ? next.id : ReplicaId(args.id);
  founder.wait = args.at_once ? 0 : next.wait;
  if (founder.id.value() == 0) {
    return UsageFailure("the old cell had a replica " + std::to_string(UINT32_MAX) + ", and there is no greater id",
                        "pass --id");
  }
  if (founder.cell.empty()) return UsageFailure("the backup has no cell name, because its cell never ran", "pass --cell");
  const std::string problem = ProblemOfCellName(founder.cell);
  if (!problem.empty()) return UsageFailure("'" + founder.cell + "' " + problem, "pass another --cell");
  return ChooseMembers(args, founder);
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

// The directory need not exist yet.
std::optional<Failure> RefuseWithoutRoom(const std::string& path, uint64_t state_bytes) {
  std::error_code error;
  const std::filesystem::path inside = std::filesystem::is_directory(path, error) ? path : path + "/..";
  const uint64_t room = net_real::RoomGauge(std::filesystem::absolute(inside, error).lexically_normal()).Measure();
  if (room == 0 || state_bytes <= storage::Budget(room).state_max()) return std::nullopt;
  return Failure{net_real::kExitIo, "no_room",
                 "a replica with a state of " + MebibytesText(state_bytes) + " cannot run in the " + MebibytesText(room) +
                     " that are free at " + Escaped(path),
                 "name a directory with at least five times the state free"};
}

std::optional<Failure> Make(const std::string& path, const std::vector<FileOp>& files, bool requires_tls) {
  net_real::Directory directory;
  if (auto failure = TakeDirectory(path, directory)) return failure;
  directory.SetNote(net_real::kRequiresTls, requires_tls);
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
  if (args.members.empty() && args.endpoint.empty())
    return Report(context, UsageFailure("the new cell has no members", "pass --members and --id, or --listen for a cell of one"));
  if (auto failure = CheckChosenSettings(args)) return Report(context, *failure);
  backup::Backup backup;
  if (auto failure = ReadBackup(args.file, backup)) return Report(context, *failure);
  // The opening wait outlasts the old cell's leases, but the new cell's clocks measure it: it needs the old lease and the greater
  // of the two drift bounds.
  backup.configuration.set_rho_ppm(std::max<int64_t>(backup.configuration.rho_ppm(), args.rho_ppm.value_or(0)));
  backup::Founder founder;
  if (auto failure = ChooseFounder(args, backup, founder)) return Report(context, *failure);
  if (auto failure = RefuseBesideLiveCell(context, backup, founder, args.force)) return Report(context, *failure);
  if (auto failure = RefuseWithoutRoom(args.directory, backup.cell.StoredBytes())) return Report(context, *failure);
  SetChosenSettings(args, backup.configuration);
  const v1::Configuration settings = backup.configuration;
  const std::string nodes = NodesText(backup);
  const bool has_znodes = backup.cell.zookeeper() != nullptr;
  const uint64_t index = backup.meta.index.value();
  const bool requires_tls = settings.requires_tls();
  const bool is_renamed = founder.cell != backup.cell.name();
  if (auto failure = Make(args.directory, backup::Restore(std::move(backup), founder, RandomSeed()), requires_tls))
    return Report(context, *failure);
  const bool has_wildcard = IsWildcard(args.endpoint);
  if (has_wildcard) {
    Warn(context, "the wildcard address is recorded as " + LoopbackFor(args.endpoint) + ", where other machines cannot reach it",
         "correct that with 'bramah members move' before others join");
  }
  const std::string id = std::to_string(founder.id.value());
  const std::string start = "bramah server --cell " + Quoted(founder.cell) + " --id " + id + " --dir " + Quoted(args.directory) +
                            " --members " + Quoted(absl::StrJoin(founder.members, ",", absl::PairFormatter("="))) +
                            (has_wildcard ? " --listen " + Quoted(args.endpoint) : "") + " --never-found" +
                            FlagsOfChosenSettings(args);
  if (context.json) {
    const nlohmann::ordered_json line = {{"cell", founder.cell},
                                         {"replica", founder.id.value()},
                                         {"directory", args.directory},
                                         {"incarnation", founder.incarnation},
                                         {"origin", founder.origin},
                                         {"index", index},
                                         {"start", start},
                                         {"election_min_ms", settings.election_min_ns() / kMillisecond},
                                         {"lease_ms", settings.lease_ns() / kMillisecond},
                                         {"rho_ppm", settings.rho_ppm()},
                                         {"wait_ms", founder.wait / kMillisecond}};
    std::printf("%s\n", JsonText(line).c_str());
    return net_real::kExitOk;
  }
  std::printf("%s holds replica %s of a new cell with %s, as they were after entry %llu. Start it:\n\n    %s\n\n",
              Escaped(args.directory).c_str(), id.c_str(), nodes.c_str(), static_cast<unsigned long long>(index), start.c_str());
  if (founder.members.size() > 1) {
    std::printf("Start the other members in the same way, each with its --id and an empty directory. Do not restore again.\n");
  }
  std::printf("Its election timeout is %s, its lease %s, and its bound on clock drift %s ppm.\n",
              FormatDuration(settings.election_min_ns()).c_str(), FormatDuration(settings.lease_ns()).c_str(),
              std::to_string(settings.rho_ppm()).c_str());
  if (has_znodes) {
    std::printf(
        "For ZooKeeper clients, add --zookeeper HOST:PORT. A backup does not record the other --zookeeper-* options: add those\n"
        "of the old replicas, or those that the import listed.\n");
  }
  std::printf("%s add --tls. %s\n", requires_tls ? "The cell requires certificates, so" : "If the cell uses certificates,",
              is_renamed ? "A cell with a new name needs a CA of its own: see 'bramah cert ca --help'."
                         : "A replica that keeps its id keeps its certificate.");
  if (!args.at_once) {
    const std::string wait = founder.wait < 70 * kSecond ? "a minute" : FormatDuration((founder.wait / kSecond + 1) * kSecond);
    std::printf("Keep the replicas of the old cell from ever starting again. The new one serves %s after its start.\n",
                wait.c_str());
  }
  if (founder.members.size() == 1) std::printf("Then add more replicas: see 'bramah members add --help'.\n");
  return net_real::kExitOk;
}

}  // namespace

void AddRestoreVerb(CLI::App& group, Context& context) {
  CLI::App* verb = group.add_subcommand("restore", "Create a new cell from a backup, as one replica's directory");
  auto args = std::make_shared<RestoreArgs>();
  verb->add_option("FILE", args->file, "Backup file")->required()->type_name("FILE");
  verb->add_option("--dir", args->directory, "Data directory of the new replica; must be missing or empty")
      ->required()
      ->type_name("DIR");
  const auto set_members = [args](const std::string& text) { args->members = ParseMemberList(text); };
  CLI::Option* const members =
      verb->add_option_function<std::string>("--members", set_members, "All replicas of the new cell; the others start empty")
          ->type_name("ID=HOST:PORT,...");
  verb->add_option("--listen", args->endpoint, "Instead of --members: the endpoint of the only replica")
      ->excludes(members)
      ->type_name("HOST:PORT");
  verb->add_option("--cell", args->cell,
                   "Name of the new cell; a drill beside the old cell needs another (default: the old name)")
      ->type_name("NAME");
  members->needs(verb->add_option("--id", args->id, "Id of the replica that gets --dir (default with --listen: the next id)")
                     ->check(CLI::Range(1U, UINT32_MAX))
                     ->type_name("N"));
  verb->add_flag("--force", args->force, "Restore even if a running replica has a later log than the backup");
  verb->add_option("--incarnation", args->incarnation,
                   "Start fencing tokens above N * 2^48 if that is ahead of the clock (default: at the clock, in microseconds)")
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
