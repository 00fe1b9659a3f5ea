// bramah server: one replica in the foreground.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "bramah/internal/version/version.h"
#include "cli/base/member_list.h"
#include "cli/base/wildcard.h"
#include "cli/daemon/allocator.h"
#include "cli/daemon/config_options.h"
#include "cli/daemon/daemon_log.h"
#include "cli/daemon/daemon_options.h"
#include "cli/daemon/readiness.h"
#include "cli/process/loop.h"
#include "cli/server/advertised.h"
#include "cli/server/data_directory.h"
#include "cli/server/event_log.h"
#include "cli/server/monitor.h"
#include "cli/server/partition.h"
#include "cli/server/recent_events.h"
#include "cli/server/rejoiner.h"
#include "cli/server/verbs.h"
#include "core/api/principal.h"
#include "net_real/base/clock.h"
#include "net_real/base/endpoint.h"
#include "net_real/server.h"
#include "ui/terminal/context.h"
#include "ui/terminal/output_file.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

const std::map<std::string, Durability> kDurabilities = {
    {"always", Durability::kAlways}, {"everysec", Durability::kEverySecond}, {"no", Durability::kNo}};

std::string Principal(const char* option, const std::string& name) {
  if (IsPrincipalName(name)) return name;
  throw CLI::ValidationError(option, "'" + OneLine(name) + "' is not a valid principal name: " + kPrincipalNameRule);
}

std::vector<std::string> Principals(const char* option, const std::string& text) {
  std::vector<std::string> names;
  const std::vector<std::string> words = absl::StrSplit(text, ',', absl::SkipEmpty());
  for (const std::string& name : words) names.push_back(Principal(option, name));
  if (names.empty()) throw CLI::ValidationError(option, "the list is empty");
  return names;
}

// The error does not repeat the text, which may be a password.
std::string SuperLogin(const std::string& text) {
  constexpr size_t kSha1Base64Bytes = 28;
  const std::string hash = text.substr(text.rfind(':') + 1);
  const bool is_hash = hash.size() == kSha1Base64Bytes && hash.find('=') == kSha1Base64Bytes - 1;
  const bool is_digest = text.starts_with("digest:") && std::ranges::count(text, ':') == 2 && is_hash;
  if (is_digest || (text.starts_with("sasl:") && !hash.empty())) return text;
  throw CLI::ValidationError("--zookeeper-superuser",
                             "this is neither sasl:NAME nor digest:USER:HASH, with the hash as in an ACL");
}

// What the operator is to do with a replica that has just been made to join a cell.
std::string Invitation(const net_real::ServerOptions& options, const std::string& join) {
  const size_t colon = options.listen.rfind(':');
  const std::string port = options.listen.ends_with(":0") ? ":PORT" : options.listen.substr(colon);
  return "this replica is waiting to be added to the cell; unless it replaces a member, run: bramah members add " +
         std::to_string(options.id) + "=" + (IsWildcard(options.listen) ? "HOST" : OneLine(options.listen.substr(0, colon))) +
         port + " --endpoints " + OneLine(join);
}

DaemonLog LogOf(const net_real::ServerOptions& options, const DaemonOptions& outlook) {
  const std::string name = OneLine(options.cell) + "/" + std::to_string(options.id);
  return DaemonLog(name, {{"cell", options.cell}, {"replica", options.id}}, outlook.format());
}

// Certificates would protect nothing, because any client could take a backup.
std::optional<net_real::Failure> RefuseCellWithoutOperators(const net_real::ServerOptions& options) {
  const bool may_found = !options.members.empty() && !options.never_found;
  if (options.tls.empty() || !options.operators.empty() || !may_found || !HasNeverServed(options.directory)) return std::nullopt;
  return net_real::Failure{net_real::kExitConfig, "no_operators",
                           "a new cell with --tls needs operators, or every client could read all files from a backup",
                           "pass the same --operators to every replica, or --never-found if the cell exists"};
}

// The memory may hold the last copy of the cell's state. The directory may be gone, or its parent may not be writable.
net_real::Failure WithRescuedState(net_real::Failure failure, const net_real::RealServer& server, const std::string& directory) {
  const std::string state = failure.code == "lost_files" ? server.BackupOfMemory() : "";
  if (state.empty()) return failure;
  const std::string name = "rescued-" + std::to_string(getpid()) + ".backup";
  for (const std::string& file : {std::string(absl::StripSuffix(directory, "/")) + "." + name, directory + "/" + name}) {
    if (WriteWholeFile(file, state).has_value()) continue;
    failure.remedy += "; if most replicas have lost theirs, restore the cell from the state that is now in " + file;
    break;
  }
  return failure;
}

// `join`: endpoints of the cell that the replica is to join; empty: it is a founder. `rejoiner`: null without --rejoin.
std::optional<net_real::Failure> Serve(net_real::ServerOptions options, const std::string& join, const DaemonOptions& outlook,
                                       Rejoiner* rejoiner) {
  const std::string name = OneLine(options.cell);
  std::error_code unreadable;  // the replica reports that itself
  const bool is_new =
      !std::filesystem::exists(std::filesystem::path(options.directory) / FileName({FileKind::kIdentity, 0}), unreadable);
  std::string wildcard_warning;
  if (auto failure = ResolveWildcards(is_new, options, wildcard_warning)) return failure;
  if (auto failure = RefuseCellWithoutOperators(options)) return failure;
  DaemonLog log = LogOf(options, outlook);
  RecentEvents recent;
  EventLog events(net_real::Now, [&](const std::string& line, const CoreEvent& event) {
    log.Write(line, cli::JsonOf(event));
    recent.Add(net_real::Now(), event, line);
  });
  options.on_events_wanted = [&recent](uint64_t from, v1::StatusReply& status) { recent.Report(net_real::Now(), from, status); };
  options.on_event = [&](const CoreEvent& event) {
    events.Add(event);
    if (rejoiner != nullptr) rejoiner->Hear(event);
    if (event.kind == CoreEvent::kRecovered) TellReady();  // it has begun to listen just before
    if (event.kind != CoreEvent::kRecovered || event.index || !options.members.empty()) return;
    if (rejoiner != nullptr) log.Write(rejoiner->Invitation(options.id));
    if (!join.empty()) log.Write(Invitation(options, join));
  };
  options.on_line = [&log](const std::string& line) { log.Write(line); };
  options.on_status = [&log](v1::StatusReply& status) {
    status.set_version(Version());
    v1::Counter* dropped = status.add_counters();
    dropped->set_name("log_lines_dropped");
    dropped->set_value(log.dropped());
  };
  options.version = Version();
  options.built_on = CommitDate();
  net_real::RealServer server(options);
  if (auto failure = server.Prepare()) return failure;
  Monitor monitor(options, [&server](Duration patience) { return server.Measure(patience); });
  if (!outlook.metrics.empty()) {
    if (auto failure = monitor.Listen(outlook.metrics)) return failure;
    log.Write("health and metrics on http://" + monitor.address());
  }
  const Signals signals(server.io(), {SIGTERM, SIGINT, SIGHUP}, [&](int signal) {
    if (signal != SIGHUP) return server.RequestStop();
    log.Write(
        "SIGHUP: the replica keeps running; it reloads changed certificates automatically, and other options at its next start");
  });
  log.Write("replica " + std::to_string(options.id) + " of cell " + name + " on port " + std::to_string(server.port()) +
            ", process " + std::to_string(getpid()) + ", version " + Version());
  if (server.zookeeper_port() != 0) log.Write("ZooKeeper clients on port " + std::to_string(server.zookeeper_port()));
  if (!options.zookeeper_plaintext.empty()) {
    log.Write("warning: ZooKeeper clients without a certificate are admitted as the principal " +
              OneLine(options.zookeeper_plaintext) + "; restart without --zookeeper-plaintext when all have one");
  }
  if (!server.warning().empty()) log.Write("warning: " + server.warning());
  if (!wildcard_warning.empty()) log.Write("warning: " + wildcard_warning);
  if (!options.superuser.empty()) {
    log.Write("warning: no ACL restricts the principal " + OneLine(options.superuser) +
              "; restart without --superuser when done");
  }
  if (auto failure = rejoiner != nullptr ? rejoiner->Run(server, log) : server.Run())
    return WithRescuedState(*failure, server, options.directory);
  if (rejoiner == nullptr || !rejoiner->due()) log.Write("stopped");
  return std::nullopt;
}

std::optional<net_real::Failure> ServeAndRejoin(net_real::ServerOptions options, const DaemonOptions& outlook) {
  Rejoiner rejoiner(options);
  if (auto failure = rejoiner.Prepare(options)) return failure;
  for (;;) {
    std::optional<net_real::Failure> ended = Serve(options, "", outlook, &rejoiner);
    if (ended.has_value()) ended = rejoiner.Overcome(*ended, options.id);
    if (ended.has_value() || !rejoiner.due()) return ended;
    LogOf(options, outlook).Write(rejoiner.Announcement());
    if (auto failure = rejoiner.BecomeSpare(options)) return failure;
  }
}

// One file serves all replicas of a cell, but its --members cannot know those that have joined since.
void DropMembersIfJoined(net_real::ServerOptions& options) {
  const bool unlisted = !options.rejoins && !options.listen.empty() && !options.members.contains(options.id);
  if (unlisted && IdInDirectory(options.directory) == options.id) options.listed = std::exchange(options.members, {});
}

// How a replica of `cell up` learns from whom it is cut off.
std::optional<net_real::Failure> InheritPartition(int fd, net_real::ServerOptions& options) {
  const std::shared_ptr<const Partition> partition = Partition::Inherit(fd);
  if (partition == nullptr) {
    return net_real::Failure{net_real::kExitConfig, "bad_configuration",
                             "descriptor " + std::to_string(fd) + " was not created by 'bramah cell up'", "omit --partition-fd"};
  }
  options.cut_off = [partition, self = options.id](uint32_t member) { return partition->Separates(self, member); };
  return std::nullopt;
}

int RunServer(const Context& context, net_real::ServerOptions options, const std::string& join, std::optional<int> partition_fd,
              const DaemonOptions& outlook) {
  if (partition_fd.has_value()) {
    if (const auto failure = InheritPartition(*partition_fd, options)) return Report(context, *failure);
  }
  ReturnFreedMemory();
  std::signal(SIGPIPE, SIG_IGN);  // nobody reading the log is no reason to stop
  const std::optional<net_real::Failure> failure =
      options.rejoins ? ServeAndRejoin(options, outlook) : Serve(options, join, outlook, nullptr);
  if (!failure.has_value()) return net_real::kExitOk;
  return ErrorOutputTakesMore(kSecond) ? Report(context, *failure) : failure->exit_code;
}

// Why a replica would not start with a printed configuration. A file that replicas share may lack the directory and the id.
std::optional<Failure> ProblemOfPrinted(net_real::ServerOptions options, const DaemonOptions& outlook) {
  if (auto problem = ProblemOfMetrics(outlook, options.plaintext)) return problem;
  if (options.members.empty() && options.listen.empty()) return std::nullopt;
  DropMembersIfJoined(options);
  if (options.directory.empty()) options.directory = ".";
  if (options.id == 0) options.id = options.members.empty() ? 1 : options.members.begin()->first;
  if (auto problem = net_real::Validate(options)) return problem;
  return options.rejoins ? ProblemOfSlots(options) : std::nullopt;
}

}  // namespace

void AddServerVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("server", "Run one replica in the foreground until SIGTERM or SIGINT");
  auto config = std::make_shared<ConfigOptions>(*verb, context, std::vector<std::string>{"--tls"});
  auto options = std::make_shared<net_real::ServerOptions>();
  verb->add_option("--cell", options->cell, "Name of the cell")->required()->type_name("NAME");
  verb->add_option("--id", options->id, "This replica's member id")->required()->type_name("N");
  verb->add_option("--dir", options->directory, "Data directory; created if missing")->required()->type_name("DIR");
  verb->add_option_function<std::string>(
          "--members", [options](const std::string& text) { options->members = ParseMemberList(text); },
          "All replicas; identical on each replica of a new cell; afterwards the cell's own list takes precedence")
      ->type_name("ID=HOST:PORT,...");
  auto join = std::make_shared<std::string>();
  verb->add_option("--join", *join, "Endpoints of a running cell, instead of --members; see 'bramah members add'")
      ->excludes("--members")
      ->type_name("HOST:PORT,...");
  verb->add_option_function<std::string>(
          "--operators", [options](const std::string& text) { options->operators = Principals("--operators", text); },
          "Principals that may back up and reconfigure a new cell, which needs them with --tls; identical on each replica")
      ->type_name("PRINCIPAL,...");
  verb->add_option_function<std::string>(
          "--superuser", [options](const std::string& text) { options->superuser = Principal("--superuser", text); },
          "A principal that no ACL restricts; only to let a locked-out operator back in")
      ->type_name("PRINCIPAL");
  verb->add_flag("--never-found", options->never_found,
                 "Never bootstrap a cell, even on an empty directory; set it on every replica once the cell exists");
  verb->add_option_function<std::string>(
          "--found-with", [options](const std::string& whom) { options->found_with_all = whom == "all"; },
          "Members that must run and be empty to bootstrap a cell; 'majority' lets lost disks cause a second cell")
      ->check(CLI::IsMember({"majority", "all"}))
      ->default_str("all");
  verb->add_flag("--rejoin", options->rejoins,
                 "After losing its place in the cell, wait as a spare with a new id; --id only selects the endpoint")
      ->excludes("--join");
  AddDuration(*verb, "--founding-wait", &options->founding_wait,
              "How long an empty replica listens for an existing cell before it bootstraps one", /*may_be_zero=*/true);
  verb->add_option("--listen", options->listen, "Listen address (default: this member's endpoint)")->type_name("HOST:PORT");
  verb->add_flag("--plaintext", options->plaintext, "Allow unencrypted endpoints on non-loopback addresses");
  verb->add_option("--zookeeper", options->zookeeper, "Also listen here for ZooKeeper clients")->type_name("HOST:PORT");
  verb->add_option_function<std::string>(
          "--zookeeper-plaintext",
          [options](const std::string& text) { options->zookeeper_plaintext = Principal("--zookeeper-plaintext", text); },
          "Admit ZooKeeper clients without a certificate as this principal, even if the cell requires TLS")
      ->type_name("PRINCIPAL");
  verb->add_option("--zookeeper-request-max", options->zookeeper_request_max,
                   "Largest request of a ZooKeeper client in bytes, as jute.maxbuffer; up to 16777216")
      ->capture_default_str()
      ->type_name("N");
  AddDuration(*verb, "--zookeeper-timeout-min", &options->zookeeper_timeout_min,
              "Shortest session timeout of a ZooKeeper client");
  AddDuration(*verb, "--zookeeper-timeout-max", &options->zookeeper_timeout_max, "Longest session timeout of a ZooKeeper client");
  verb->add_flag("--zookeeper-ttl", options->zookeeper_ttl, "Let ZooKeeper clients create znodes with a TTL");
  verb->add_option_function<std::string>(
          "--zookeeper-superuser", [options](const std::string& text) { options->zookeeper_superuser = SuperLogin(text); },
          "No ACL restricts a ZooKeeper client that has logged in as sasl:NAME or digest:USER:HASH")
      ->type_name("LOGIN");
  net_real::SaslOptions& sasl = options->zookeeper_sasl;
  verb->add_option("--zookeeper-sasl-users", sasl.users, "Offer SASL DIGEST-MD5 to the users in this file of NAME:PASSWORD lines")
      ->type_name("FILE");
  verb->add_option("--zookeeper-keytab", sasl.keytab, "Offer SASL Kerberos with the service keys in this keytab")
      ->type_name("FILE");
  verb->add_flag("--zookeeper-kerberos-remove-host", sasl.remove_host, "Omit the host from identities of the default realm");
  verb->add_flag("--zookeeper-kerberos-remove-realm", sasl.remove_realm, "Omit the realm from identities of the default realm");
  auto grace = std::make_shared<uint32_t>(0);
  verb->add_option("--certificate-grace", *grace,
                   "Days for which replicas accept each other's expired certificates; logs a warning every hour")
      ->capture_default_str()
      ->type_name("N");
  AddDuration(*verb, "--heartbeat", &options->heartbeat, "Interval between the leader's heartbeats");
  AddDuration(*verb, "--election-min", &options->election_min,
              "Minimum election timeout of a new cell; it grows after failed elections");
  AddDuration(*verb, "--lease", &options->lease, "Session lease duration of a new cell");
  AddDuration(*verb, "--keepalive-margin", &options->keepalive_margin,
              "Remaining lease time at which the master responds to a KeepAlive");
  verb->add_option("--keepalive-rate", options->keepalive_rate,
                   "Total KeepAlives per second above which the master lengthens leases, up to 60 s; 0 disables this")
      ->capture_default_str()
      ->type_name("N");
  verb->add_option("--rho-ppm", options->rho_ppm,
                   "Bound on every clock's rate error in a new cell, in parts per million; 0 assumes perfect clocks")
      ->capture_default_str()
      ->type_name("PPM");
  verb->add_option("--request-rate", options->limits.rate,
                   "Rate limit per principal, in requests per second; delays requests by up to 1 s; 0 disables it")
      ->capture_default_str()
      ->type_name("N");
  verb->add_option_function<std::string>(
          "--durability", [options](const std::string& name) { options->durability = kDurabilities.at(name); },
          "Log sync mode; with 'everysec' or 'no', a machine crash can lose acknowledged writes")
      ->check(CLI::IsMember({"always", "everysec", "no"}))
      ->default_str("always");
  verb->add_flag("--quorum-reads", options->quorum_reads, "Confirm each read with a quorum instead of the leader lease");
  auto outlook = std::make_shared<DaemonOptions>();
  AddDaemonOptions(*verb, *outlook);
  verb->footer(
      "--durability: 'always' syncs before every acknowledgement, 'everysec' within a second, and 'no' relies on kernel\n"
      "writeback. With the last two, a replica whose machine crashes must be replaced as if its disk were lost. If a\n"
      "majority of the machines crash, the cell loses their unsynced writes. Killing the process loses no data.");
  auto partition_fd = std::make_shared<std::optional<int>>();
  verb->add_option("--partition-fd", *partition_fd, "Set by 'bramah cell up' to inject network partitions")
      ->type_name("N")
      ->configurable(false);
  const CLI::Option* const tls = app.get_option("--tls");
  verb->callback([config, options, join, grace, outlook, partition_fd, tls, &context] {
    if (config->serves() && options->members.empty() && join->empty()) throw CLI::RequiredError("--members or --join");
    options->certificate_grace = std::chrono::days(*grace);
    context.json |= outlook->format() == LogFormat::kJson;  // the line that says why it stopped, too
    context.run = [config, options, join, outlook, partition_fd, tls, &context] {
      options->tls = context.tls_directory;
      if (options->tls.empty() && (tls->count() > 0 || std::getenv("BRAMAH_TLS") != nullptr)) {
        const std::string source = tls->count() > 0 ? "--tls" : "BRAMAH_TLS";
        return Report(context, config->Located({net_real::kExitConfig, "bad_configuration", source + " is empty",
                                                "name the certificate directory, or omit " + source + " to run without TLS"}));
      }
      if (const auto code = config->Finish(net_real::ProblemsOfTimes(*options))) {
        if (const auto problem = *code == net_real::kExitOk ? ProblemOfPrinted(*options, *outlook) : std::nullopt)
          Warn(context, "a replica would not start: " + config->Located(*problem).cause, problem->remedy);
        return *code;
      }
      if (const std::string malformed = net_real::ParseEndpointList(*join).malformed; !malformed.empty())
        Warn(context, "--join: '" + malformed + "' is not host:port",
             "correct it in the 'members add' command that the log shows");
      DropMembersIfJoined(*options);
      if (const auto failure = net_real::Validate(*options)) return Report(context, config->Located(*failure));
      if (const auto failure = options->rejoins ? ProblemOfSlots(*options) : std::nullopt)
        return Report(context, config->Located(*failure));
      return RunServer(context, *options, *join, *partition_fd, *outlook);
    };
  });
}

}  // namespace bramah::cli
