// bramah dns: serves the files below a directory as a DNS zone, or checks them.
#include <csignal>
#include <cstdio>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/internal/command_line/json_text.h"
#include "cli/client/library.h"
#include "cli/dns/dns_port.h"
#include "cli/dns/verbs.h"
#include "cli/dns/zone_follower.h"
#include "cli/process/loop.h"
#include "net_real/base/clock.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/words.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

struct DnsArgs {
  std::string action;  // empty: serve
  std::string zone;
  std::string from;
  std::string listen = "127.0.0.1:5300";
  Duration stale_for = 600 * kSecond;
};

// What the arguments name.
struct DnsSource {
  dns::Name zone;
  std::string cell;
  std::string directory;  // a whole path

  std::string PathOf(const std::string& below) const {
    return absl::StrCat(directory, directory.ends_with('/') ? "" : "/", below);
  }
  std::string PlaceOf(const std::string& below, const dns::BadLine& problem) const {
    return absl::StrCat(Escaped(PathOf(below)), problem.line == 0 ? "" : absl::StrCat(":", problem.line));
  }
};

// The paths that the copy leaves out.
std::vector<std::string> FindUnreadable(Session& session, const DnsSource& source,
                                        const std::map<std::string, TreeCache::Node>& nodes) {
  std::vector<std::string> unreadable;
  const auto look = [&](const std::string& path, const std::string& prefix) {
    const absl::StatusOr<std::vector<Entry>> children = session.List(path);
    if (absl::IsPermissionDenied(children.status())) unreadable.push_back(path);
    for (const Entry& child : children.value_or(std::vector<Entry>())) {
      const std::string below = prefix + child.name;
      if (!nodes.contains(below) && absl::IsPermissionDenied(session.Read(source.PathOf(below)).status()))
        unreadable.push_back(source.PathOf(below));
    }
  };
  look(source.directory, "");
  for (const auto& [path, node] : nodes) {
    if (node.directory) look(source.PathOf(path), path + "/");
  }
  return unreadable;
}

int CheckDnsFiles(const Context& context, const DnsSource& source) {
  absl::StatusOr<Session> session = OpenSession(context, source.cell);
  if (!session.ok()) return Finish(context, session.status());
  // To a TreeCache a missing directory is an empty one.
  if (const absl::StatusOr<Stat> top = session->GetStat(source.directory); !top.ok()) return Finish(context, top.status());
  TreeCache tree(*session, source.directory);
  if (const absl::Status status = tree.AwaitLoaded(); !status.ok()) return Finish(context, status);
  size_t records = 0;
  size_t bad_files = 0;
  nlohmann::ordered_json problems = nlohmann::ordered_json::array();
  const std::map<std::string, TreeCache::Node> nodes = tree.All();
  const std::vector<std::string> unreadable = FindUnreadable(*session, source, nodes);
  for (const std::string& path : unreadable) {
    if (!context.json) std::printf("%s: skipped, because this principal may not read it\n", Escaped(path).c_str());
  }
  for (const auto& [path, node] : nodes) {
    const dns::RecordFile file = dns::ParseRecordFile(source.zone, path, node.contents);
    records += file.records.size();
    if (!file.problems.empty()) ++bad_files;
    for (const dns::BadLine& found : file.problems) {
      problems.push_back({{"path", source.PathOf(path)},
                          {"line", found.line},
                          {"message", found.problem.cause},
                          {"remedy", found.problem.remedy}});
      if (!context.json) std::printf("%s: %s\n", source.PlaceOf(path, found).c_str(), found.problem.Line().c_str());
    }
  }
  const std::string summary = absl::StrCat("records: ", records, ", files with problems: ", bad_files);
  std::printf(
      "%s\n",
      (context.json ? JsonText({{"records", records}, {"problems", problems}, {"unreadable", unreadable}}) : summary).c_str());
  std::fflush(stdout);
  if (bad_files == 0) return net_real::kExitOk;
  return Report(context,
                {net_real::kExitBadData, "bad_records", "files with problems are not served", "correct the listed lines"});
}

class DnsServer {
 public:
  DnsServer(const Context& context, const DnsSource& source, Duration stale_for, SessionKeeper& keeper, asio::io_context& io)
      : context_(context),
        source_(source),
        keeper_(keeper),
        io_(io),
        follower_(keeper,
                  {source.zone, source.directory, absl::Nanoseconds(stale_for), [] { return absl::Nanoseconds(net_real::Now()); },
                   [this](const std::string& path, const auto& problems) { WarnOfFile(path, problems); }}),
        port_(io, [this](std::string_view query, dns::Transport transport) {
          return dns::Respond(follower_.zone(), follower_.usable(), query, transport);
        }) {}

  int Run(const std::string& endpoint) {
    if (const std::optional<Failure> failure = port_.Listen(endpoint)) return Report(context_, *failure);
    const Ticker ticker(io_, absl::ToInt64Nanoseconds(dns::ZoneFollower::kTickEvery), [this] { Tick(); });
    const auto over = [this] {
      if (state_ != State::kFresh) NoteFreshness();
      return !fatal_.ok();
    };
    AwaitSignal([this] { Print("listening", port_.endpoint()); }, over, io_);
    return Finish(context_, fatal_);
  }

 private:
  enum class State : uint8_t { kLoading, kFresh, kStale, kUnusable };

  void Print(const char* event, const std::string& what) const {
    std::printf("%s\n", (context_.json ? JsonText({{event, what}}) : absl::StrCat(event, " ", what)).c_str());
    std::fflush(stdout);
  }

  void WarnOfFile(const std::string& path, const std::vector<dns::BadLine>& problems) const {
    const dns::BadLine& first = problems.front();
    const std::string more =
        problems.size() == 1 ? "" : absl::StrCat(" ('bramah dns check' lists ", problems.size() - 1, " more)");
    Warn(context_, absl::StrCat(source_.PlaceOf(path, first), ": ", first.problem.cause, more, ", so the file is not served"),
         first.problem.remedy);
  }

  void NoteFreshness() {
    if (!follower_.fresh()) return;
    state_ = State::kFresh;
    Print("serving", source_.zone.Text());
  }

  // Says what keeps the zone from being fresh, whenever that or its consequence changes.
  void Tick() {
    follower_.Tick();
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
    Warn(context_, (next == State::kStale ? "answers may be stale: " : "queries get SERVFAIL: ") + failure.cause, failure.remedy);
  }

  const Context& context_;
  const DnsSource& source_;
  const SessionKeeper& keeper_;
  asio::io_context& io_;
  dns::ZoneFollower follower_;
  dns::DnsPort port_;
  const Time started_at_ = net_real::Now();
  State state_ = State::kLoading;
  std::string warned_of_;  // the remedy of the latest warning
  absl::Status fatal_;
};

int ServeDns(const Context& context, const DnsArgs& args, const DnsSource& source) {
  if (args.stale_for < absl::ToInt64Nanoseconds(dns::ZoneFollower::kStaleForMin)) {
    return Report(context,
                  UsageFailure("--stale-for is shorter than it takes to confirm that the zone is fresh", "pass 5s or more"));
  }
  if (!net_real::ParseEndpoint(args.listen).has_value()) {
    return Report(context, UsageFailure("--listen: '" + args.listen + "' is not host:port",
                                        "write an address such as 127.0.0.1:5300 or [::1]:5300"));
  }
  if (const absl::Status status = CheckGlobals(context, source.cell); !status.ok()) return Finish(context, status);
  std::signal(SIGPIPE, SIG_IGN);  // the server outlives a reader of its output
  const auto io = std::make_shared<asio::io_context>(1);
  Options options = OptionsOf(context, source.cell);
  options.total_timeout = absl::InfiniteDuration();
  options.executor = ExecutorOf(io);
  absl::StatusOr<SessionKeeper> keeper = SessionKeeper::Start(options);
  if (!keeper.ok()) return Finish(context, keeper.status());
  return DnsServer(context, source, args.stale_for, *keeper, *io).Run(args.listen);
}

int RunDns(const Context& context, const DnsArgs& args) {
  const std::optional<dns::Name> zone = dns::Name::FromText(net_real::Trimmed(args.zone));
  if (!zone.has_value()) {
    return Report(context, UsageFailure("--zone: '" + Escaped(args.zone) + "' is not a domain name",
                                        "write dot-separated labels of letters, digits, '-' and '_', as in demo.test"));
  }
  GlobalName from;
  if (const std::optional<Failure> failure = ParseTarget(args.from, &from)) return Report(context, *failure);
  const DnsSource source{*zone, from.cell, FormatGlobalName(from.cell, from.path)};
  return args.action.empty() ? ServeDns(context, args, source) : CheckDnsFiles(context, source);
}

}  // namespace

void AddDnsVerb(CLI::App& app, Context& context) {
  CLI::App* verb =
      app.add_subcommand("dns", "Serve the files below a directory as a DNS zone: dns [check] --zone NAME --from PATH");
  auto args = std::make_shared<DnsArgs>();
  verb->add_option("action", args->action, "check: print the invalid lines of all files, and exit")
      ->check(CLI::IsMember({"check"}));
  verb->add_option("--zone", args->zone, "Domain name of the zone, such as demo.test")->required()->type_name("NAME");
  verb->add_option("--from", args->from, "Directory with the zone's files")->required()->type_name("PATH");
  verb->add_option("--listen", args->listen, "Address for UDP and TCP; port 0 selects a free port")
      ->capture_default_str()
      ->type_name("HOST:PORT");
  AddDuration(*verb, "--stale-for", &args->stale_for,
              "How long to keep serving the zone while the cell is unreachable; at least 5s");
  verb->footer(
      "The file shop/web has the records of web.shop.ZONE, one on each line: NAME [TTL] TYPE DATA, such as '@ A 192.0.2.1'.\n"
      "NAME is '@' or a name below it. A file +anything adds to the name of its directory. The types are A, AAAA, CNAME,\n"
      "PTR, SRV and TXT. A file with a bad line is not served.\n\n"
      "Prints 'listening ADDRESS', then 'serving ZONE' once it is loaded. Until then, and after --stale-for without the\n"
      "cell, queries get SERVFAIL. Whoever reaches the address can query all records that your principal may read.\n"
      "SIGINT, SIGTERM and SIGHUP stop the server. `check` exits with 65 if it finds a bad line.");
  verb->callback([args, &context] { context.run = [args, &context] { return RunDns(context, *args); }; });
}

}  // namespace bramah::cli
