#include "net_real/server_options.h"

#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "core/api/path.h"
#include "core/base/time_text.h"
#include "net_real/base/endpoint.h"

namespace bramah::net_real {
namespace {

Failure BadFlag(std::string cause, std::string remedy) {
  return {kExitConfig, "bad_configuration", std::move(cause), std::move(remedy)};
}

std::optional<Failure> ValidateMembers(const ServerOptions& options) {
  if (options.members.empty()) {
    if (options.id == 0) return BadFlag("0 is not a valid replica id", "pass an --id that no member has or had");
    return options.listen.empty() ? BadFlag("a joining replica needs an endpoint", "pass --listen host:port")
                                  : std::optional<Failure>();
  }
  if (!options.members.contains(options.id) || options.id == 0) {
    return BadFlag("replica " + std::to_string(options.id) + " is not among the members", "pass --id and --members that agree");
  }
  std::set<std::string> endpoints;
  for (const auto& [id, text] : options.members) {
    const std::optional<HostPort> endpoint = ParseEndpoint(text);
    if (!endpoint.has_value()) {
      return BadFlag("'" + text + "' is not an endpoint", "write members as --members 1=host:port,2=host:port");
    }
    if (!endpoints.insert(text).second) return BadFlag("two members share " + text, "give each member its own endpoint");
    if (!options.plaintext && options.tls.empty() && !IsLoopback(*endpoint)) {
      return BadFlag(text + " can be reached by other machines and connections are not encrypted",
                     "pass a certificate directory with --tls, or accept the risk with --plaintext");
    }
  }
  return std::nullopt;
}

std::optional<Failure> ValidateSasl(const ServerOptions& options) {
  const SaslOptions& sasl = options.zookeeper_sasl;
  if ((sasl.remove_host || sasl.remove_realm) && sasl.keytab.empty()) {
    return BadFlag("Kerberos is off, so there are no principals to shorten",
                   "pass --zookeeper-keytab, or omit --zookeeper-kerberos-remove-host and --zookeeper-kerberos-remove-realm");
  }
  return std::nullopt;
}

std::optional<Failure> ValidateZooKeeper(const ServerOptions& options) {
  if (options.zookeeper.empty() && options.zookeeper_plaintext.empty()) return std::nullopt;
  if (options.zookeeper.empty()) return BadFlag("--zookeeper-plaintext is given without a port", "add --zookeeper host:port");
  // Whoever takes the option for a flag must not open the port by saying "false".
  const std::string name = absl::AsciiStrToLower(options.zookeeper_plaintext);
  const std::set<std::string> switches = {"true", "false", "yes", "no", "on", "off", "1", "0"};
  if (switches.contains(name) || ParseEndpoint(name).has_value()) {
    return BadFlag("--zookeeper-plaintext takes the name of a principal, not '" + options.zookeeper_plaintext + "'",
                   "pass a name such as zookeeper, or omit the option");
  }
  const std::optional<HostPort> endpoint = ParseEndpoint(options.zookeeper);
  if (!endpoint.has_value()) return BadFlag("'" + options.zookeeper + "' is not an endpoint", "write --zookeeper host:port");
  if (options.zookeeper == ListenEndpoint(options)) {
    return BadFlag("--zookeeper " + options.zookeeper + " is the replica's own endpoint", "pass another port, such as 2181");
  }
  if (MayExposeZooKeeper(options) || IsLoopback(*endpoint)) return std::nullopt;
  return BadFlag("--zookeeper " + options.zookeeper + " can be reached by other machines and connections are not encrypted",
                 options.tls.empty() ? "pass a certificate directory with --tls, or accept the risk with --plaintext"
                                     : "leave out --zookeeper-plaintext, or accept the risk with --plaintext");
}

}  // namespace

std::string ListenEndpoint(const ServerOptions& options) {
  return options.listen.empty() ? options.members.at(options.id) : options.listen;
}

bool MayExposeZooKeeper(const ServerOptions& options) {
  return options.plaintext || (!options.tls.empty() && options.zookeeper_plaintext.empty());
}

std::vector<Failure> ProblemsOfTimes(const ServerOptions& options) {
  std::vector<Failure> problems;
  if (options.heartbeat <= 0 || options.heartbeat >= options.election_min / 2) {
    problems.push_back(
        BadFlag("the heartbeat must be shorter than half of the election timeout", "lower --heartbeat or raise --election-min"));
  }
  if (options.keepalive_margin <= 0 || options.keepalive_margin >= options.lease || options.lease > 3600 * kSecond) {
    problems.push_back(BadFlag("the KeepAlive margin must be shorter than the lease, and the lease at most an hour",
                               "change --lease or --keepalive-margin"));
  }
  if (options.rho_ppm < 0 || options.rho_ppm > 100'000) {
    problems.push_back(BadFlag("the clock rate error must be 0 to 100000 parts per million", "change --rho-ppm"));
  }
  if (options.zookeeper_timeout_min < 200 * kMillisecond)
    problems.push_back(BadFlag("ZooKeeper's session timeouts must be at least 200ms", "raise --zookeeper-timeout-min"));
  if (options.zookeeper_timeout_max > 24 * 3600 * kSecond)
    problems.push_back(BadFlag("ZooKeeper's session timeouts must be at most 24h", "lower --zookeeper-timeout-max"));
  if (options.zookeeper_timeout_min > options.zookeeper_timeout_max) {
    problems.push_back(BadFlag("ZooKeeper's shortest session timeout, " + TimeText(options.zookeeper_timeout_min) +
                                   ", exceeds the longest, " + TimeText(options.zookeeper_timeout_max),
                               "lower --zookeeper-timeout-min, or raise --zookeeper-timeout-max"));
  }
  if (options.zookeeper_request_max < 1'024 || options.zookeeper_request_max > 16 << 20) {
    problems.push_back(BadFlag("the size of a ZooKeeper request must be limited to between 1024 and 16777216 bytes",
                               "change --zookeeper-request-max"));
  }
  return problems;
}

std::vector<Failure> OverriddenOptions(const ServerOptions& options, const v1::Configuration& cell) {
  const ServerOptions defaults;
  std::vector<Failure> overridden;
  const auto compare = [&](const char* option, int64_t given, int64_t usual, int64_t recorded, const std::string& text) {
    if (given == usual || given == recorded) return;
    overridden.push_back(BadFlag(std::string(option) + " is ignored, because the cell has recorded " + text,
                                 "omit the option, or choose the value with 'bramah snapshot restore'"));
  };
  compare("--election-min", options.election_min, defaults.election_min, cell.election_min_ns(),
          TimeText(cell.election_min_ns()));
  compare("--lease", options.lease, defaults.lease, cell.lease_ns(), TimeText(cell.lease_ns()));
  compare("--rho-ppm", options.rho_ppm, defaults.rho_ppm, cell.rho_ppm(), std::to_string(cell.rho_ppm()));
  if (options.heartbeat > cell.election_min_ns() / 2) {
    overridden.push_back(BadFlag("--heartbeat is too long for the cell's election timeout of " +
                                     TimeText(cell.election_min_ns()) + ", so a third of that is used",
                                 "lower --heartbeat"));
  }
  return overridden;
}

std::optional<Failure> Validate(const ServerOptions& options) {
  if (!IsCellName(options.cell)) return BadFlag("'" + options.cell + "' is not a valid cell name", "pass a --cell without '/'");
  if (options.directory.empty()) return BadFlag("no data directory", "pass --dir");
  if (std::optional<Failure> failure = ValidateMembers(options)) return failure;
  const std::optional<HostPort> listen = ParseEndpoint(ListenEndpoint(options));
  if (!listen.has_value()) return BadFlag("'" + options.listen + "' is not an endpoint", "write --listen host:port");
  if (!options.plaintext && options.tls.empty() && !IsLoopback(*listen)) {
    return BadFlag("--listen " + options.listen + " can be reached by other machines and connections are not encrypted",
                   "listen on loopback, or accept the risk with --plaintext");
  }
  if (std::optional<Failure> failure = ValidateZooKeeper(options)) return failure;
  if (std::optional<Failure> failure = ValidateSasl(options)) return failure;
  const std::vector<Failure> unfit = ProblemsOfTimes(options);
  return unfit.empty() ? std::nullopt : std::optional(unfit[0]);
}

}  // namespace bramah::net_real
