// bramah dns: serves the files below a directory as a DNS zone, or checks them.
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cli/client/library.h"
#include "cli/daemon/daemon.h"
#include "cli/dns/dns_check.h"
#include "cli/dns/dns_port.h"
#include "cli/dns/verbs.h"
#include "cli/process/loop.h"
#include "net_real/base/clock.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/words.h"
#include "nlohmann/json.hpp"
#include "services/dns/zone_follower.h"

namespace bramah::cli {
namespace {

struct DnsArgs {
  std::string action;  // empty: serve
  std::string zone;
  std::string from;
  std::string listen = "127.0.0.1:5300";
  Duration stale_for = 600 * kSecond;
  Duration recheck_acls = 10 * kSecond;
  std::string file;  // a local one to check
  std::string as;    // its path below `from`
};

class DnsServer {
 public:
  DnsServer(const Context& context, const DnsSource& source, const DnsArgs& args, SessionKeeper& keeper, Daemon& daemon)
      : context_(context),
        source_(source),
        keeper_(keeper),
        daemon_(daemon),
        follower_(keeper, {.zone = source.zone,
                           .directory = source.directory,
                           .stale_for = absl::Nanoseconds(args.stale_for),
                           .now = [] { return absl::Nanoseconds(net_real::Now()); },
                           .on_problems = [this](const std::string& path, const auto& problems) { WarnOfFile(path, problems); },
                           .recheck_acls = absl::Nanoseconds(args.recheck_acls)}),
        port_(*daemon.io(), [this](std::string_view query, dns::Transport transport) {
          ++queries_;
          return dns::Respond(follower_.zone(), follower_.usable(), query, transport);
        }) {}

  int Run(const std::string& endpoint) {
    if (const std::optional<Failure> failure = port_.Listen(endpoint)) return Report(context_, *failure);
    const Ticker ticker(*daemon_.io(), absl::ToInt64Nanoseconds(dns::ZoneFollower::kTickEvery), [this] { Tick(); });
    const auto over = [this] {
      if (state_ != State::kFresh) NoteFreshness();
      return !fatal_.ok();
    };
    if (auto failure = daemon_.Start([this](MetricList& list) { Measure(list); })) return Report(context_, *failure);
    daemon_.Print("listening", port_.endpoint());
    daemon_.Run(over);
    return Finish(context_, fatal_);
  }

 private:
  enum class State : uint8_t { kLoading, kFresh, kStale, kUnusable };

  void Measure(MetricList& list) const {
    list.Counter("bramah_dns_queries_total", "Queries received").Value(queries_);
    list.Gauge("bramah_dns_bad_files", "Files with bad lines").Value(uint64_t{follower_.zone().bad_files()});
    list.Gauge("bramah_dns_unreadable", "Files and directories that the principal may not read")
        .Value(uint64_t{unreadable_.size()});
    list.Gauge("bramah_dns_answering", "1 unless queries get SERVFAIL for lack of a recent zone")
        .Value(uint64_t{follower_.usable()});
  }

  void WarnOfFile(const std::string& path, const std::vector<dns::BadLine>& problems) const {
    const dns::BadLine& first = problems.front();
    const std::string more =
        problems.size() == 1 ? "" : absl::StrCat(" ('bramah dns check' lists ", problems.size() - 1, " more)");
    const std::string place = PlaceOfLine(source_.PathOf(path), first.line);
    daemon_.Warn({absl::StrCat(place, ": ", first.problem.cause, more, ", so this version is not served"), first.problem.remedy});
  }

  void WarnOfUnreadable() {
    const std::set<std::string> before = std::exchange(unreadable_, follower_.unreadable());
    for (const std::string& path : unreadable_) {
      if (before.contains(path)) continue;
      daemon_.Warn({Escaped(source_.PathOf(path)) + " is not served, because this principal may not read it",
                    "if that is a mistake, see its ACL with 'bramah acl'"});
    }
  }

  void NoteFreshness() {
    if (!follower_.fresh()) return;
    state_ = State::kFresh;
    daemon_.SetReady();
    daemon_.Print("serving", source_.zone.Text());
  }

  // Says what keeps the zone from being fresh, whenever that or its consequence changes.
  void Tick() {
    follower_.Tick();
    WarnOfUnreadable();
    if (follower_.fresh()) return;
    const SessionStatus session = keeper_.status();
    const absl::Status why = session.state == SessionState::kActive ? follower_.status() : absl::UnavailableError(session.why);
    if (state_ == State::kLoading) {
      const bool early = absl::Nanoseconds(net_real::Now() - started_at_) < dns::ZoneFollower::kStaleForMin;
      if (absl::IsInvalidArgument(why)) fatal_ = why;
      if (!fatal_.ok() || (early && (why.ok() || absl::IsUnavailable(why)))) return;
    }
    const Failure silence{net_real::kExitUnavailable, "unavailable", "the cell does not answer", "see 'bramah status'"};
    const Failure failure = why.ok() || absl::IsDeadlineExceeded(why) ? silence : FailureOf(why);
    const State next = follower_.usable() ? State::kStale : State::kUnusable;
    if (why.ok() && (next == state_ || state_ == State::kUnusable)) return;  // it has warned, and is catching up
    if (state_ == next && warned_of_ == failure.remedy) return;
    state_ = next;
    warned_of_ = failure.remedy;
    daemon_.SetUnready(
        {(next == State::kStale ? "answers may be stale: " : "queries get SERVFAIL: ") + failure.cause, failure.remedy});
  }

  const Context& context_;
  const DnsSource& source_;
  const SessionKeeper& keeper_;
  Daemon& daemon_;
  uint64_t queries_ = 0;
  dns::ZoneFollower follower_;
  dns::DnsPort port_;
  const Time started_at_ = net_real::Now();
  State state_ = State::kLoading;
  std::string warned_of_;  // the remedy of the latest warning
  std::set<std::string> unreadable_;
  absl::Status fatal_;
};

std::optional<Failure> ProblemOfDns(const DnsArgs& args) {
  if (!dns::Name::FromText(net_real::Trimmed(args.zone)).has_value()) {
    return UsageFailure("--zone: '" + Escaped(args.zone) + "' is not a domain name",
                        "write dot-separated labels of letters, digits, '-' and '_', as in demo.test");
  }
  if (!args.file.empty() && args.action.empty()) return UsageFailure("--file is only for checking", "write 'bramah dns check'");
  GlobalName from;
  if (auto failure = args.file.empty() ? ParseTarget(args.from, &from) : std::nullopt) return failure;
  if (!args.action.empty()) return std::nullopt;
  if (args.stale_for < absl::ToInt64Nanoseconds(dns::ZoneFollower::kStaleForMin))
    return UsageFailure("--stale-for is shorter than it takes to confirm that the zone is fresh", "pass 5s or more");
  if (net_real::ParseEndpoint(args.listen).has_value()) return std::nullopt;
  return UsageFailure("--listen: '" + args.listen + "' is not host:port",
                      "write an address such as 127.0.0.1:5300 or [::1]:5300");
}

int ServeDns(const Context& context, const DnsArgs& args, const DnsSource& source, const DaemonOptions& service) {
  if (const absl::Status status = CheckGlobals(context, source.cell); !status.ok()) return Finish(context, status);
  Daemon daemon(context, "dns", service);
  Options options = OptionsOf(context, source.cell);
  daemon.WatchCertificate(options.tls);
  options.total_timeout = absl::InfiniteDuration();
  options.executor = ExecutorOf(daemon.io());
  absl::StatusOr<SessionKeeper> keeper = SessionKeeper::Start(options);
  if (!keeper.ok()) return Finish(context, keeper.status());
  return DnsServer(context, source, args, *keeper, daemon).Run(args.listen);
}

int RunDns(const Context& context, const DnsArgs& args, const DaemonOptions& options) {
  const dns::Name zone = dns::Name::FromText(net_real::Trimmed(args.zone)).value_or(dns::Name());
  if (!args.file.empty()) {
    const bool whole = !args.from.empty() && args.as.starts_with(args.from + "/");
    return CheckLocalDnsFile(context, zone, args.file, args.as.substr(whole ? args.from.size() + 1 : 0));
  }
  GlobalName from;
  if (const std::optional<Failure> failure = ParseTarget(args.from, &from)) return Report(context, *failure);
  const DnsSource source{zone, from.cell, FormatGlobalName(from.cell, from.path)};
  return args.action.empty() ? ServeDns(context, args, source, options) : CheckDnsFiles(context, source);
}

}  // namespace

void AddDnsVerb(CLI::App& app, Context& context) {
  CLI::App* verb =
      app.add_subcommand("dns", "Serve the files below a directory as a DNS zone: dns [check] --zone NAME --from PATH");
  auto args = std::make_shared<DnsArgs>();
  MakeDaemonVerb(
      *verb, context, [args] { return ProblemOfDns(*args); },
      [args, &context](const DaemonOptions& options) { return RunDns(context, *args, options); });
  verb->add_option("action", args->action, "check: print the invalid lines of all files, and exit")
      ->check(CLI::IsMember({"check"}))
      ->configurable(false);
  const auto check_file = [args, verb, &context](const std::string& file) {
    args->file = file;
    context.offline = true;
    verb->get_option("--from")->required(false);
  };
  CLI::Option* const file =
      verb->add_option_function<std::string>("--file", check_file, "With check: a local file, instead of the cell's");
  CLI::Option* const as = verb->add_option("--as", args->as, "The path that --file will have below --from, such as shop/web");
  file->type_name("FILE")->configurable(false)->needs(as);
  as->type_name("NAME")->configurable(false)->needs(file);
  verb->add_option("--zone", args->zone, "Domain name of the zone, such as demo.test")->required()->type_name("NAME");
  verb->add_option("--from", args->from, "Directory with the zone's files")->required()->type_name("PATH");
  verb->add_option("--listen", args->listen, "Address for UDP and TCP; port 0 selects a free port")
      ->capture_default_str()
      ->type_name("HOST:PORT");
  AddDuration(*verb, "--stale-for", &args->stale_for,
              "How long to keep serving the zone while the cell is unreachable; at least 5s");
  AddDuration(*verb, "--recheck-acls", &args->recheck_acls, "Time between checks of which files the principal may read");
  verb->footer(
      "The file shop/web has the records of web.shop.ZONE, one on each line: NAME [TTL] TYPE DATA, such as '@ A 192.0.2.1'.\n"
      "NAME is '@' or a name below it. A file +anything adds to the name of its directory. The types are A, AAAA, CNAME,\n"
      "PTR, SRV and TXT. A file with a bad line keeps its earlier records.\n\n"
      "Prints 'listening ADDRESS', then 'serving ZONE' once it is loaded. Until then, and after --stale-for without the\n"
      "cell, queries get SERVFAIL. Whoever reaches the address can query all records that your principal may read.\n"
      "SIGINT and SIGTERM stop the server. `check` exits with 65 if it finds a bad line.");
}

}  // namespace bramah::cli
