// bramah proxy: runs a proxy until a signal stops it.
#include <algorithm>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>

#include "bramah/explanation.h"
#include "cli/client/library.h"
#include "cli/daemon/daemon.h"
#include "cli/process/loop.h"
#include "cli/proxy/verbs.h"
#include "core/base/problem.h"
#include "net_real/base/endpoint.h"
#include "net_real/proxy.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

struct ProxyArgs {
  std::string listen = "127.0.0.1:7100";
};

void OnProxyEvent(Daemon& daemon, const std::string& address, const CoreEvent& event) {
  if (event.kind == CoreEvent::kProxyServing) {
    const uint32_t master = event.replica.value();
    daemon.SetReady();
    daemon.Print({{"serving", address}, {"master", master}}, "serving " + address + " for replica " + std::to_string(master));
  } else if (event.kind == CoreEvent::kProxyClosed) {
    const Problem why = Problem::FromLine(event.text.empty() ? "no master answers" : event.text, "see 'bramah status'");
    daemon.SetUnready({"rejecting clients: " + why.cause, why.remedy});
  }
}

// A proxy serves the first cell that answers, so the library surveys the endpoints. With TLS, the certificate names the cell.
std::optional<Failure> CheckEndpoints(const Context& context) {
  if (context.endpoints.size() < 2 || !context.tls_directory.empty()) return std::nullopt;
  Options options = OptionsOf(context, "local");
  options.proxies.clear();
  options.timeout = options.total_timeout = std::min(options.timeout, absl::Seconds(1));
  const absl::Status status = Session::Open(options).status();
  return Explain(status).word == "mixed_cells" ? std::optional(FailureOf(status)) : std::nullopt;
}

std::optional<Failure> ProblemOfProxy(const ProxyArgs& args) {
  if (net_real::ParseEndpoint(args.listen).has_value()) return std::nullopt;
  return UsageFailure("--listen: '" + args.listen + "' is not host:port", "write an address such as 127.0.0.1:7100");
}

int RunProxy(Context context, const ProxyArgs& args, const DaemonOptions& options) {
  const std::string own_tls = context.tls_directory;  // a list of cells names the certificates of principals
  if (auto failure = LoadCells(context)) return Report(context, *failure);
  if (auto failure = NeedReplicas(context)) return Report(context, *failure);
  const Options cell = OptionsOf(context, "local");
  Daemon daemon(context, "proxy", options);
  daemon.WatchCertificate(own_tls, /*of_proxy=*/true);
  if (auto failure = CheckEndpoints(context)) return Report(context, *failure);
  asio::io_context& io = *daemon.io();
  std::optional<Failure> fatal;
  std::optional<net_real::RealProxy> proxy;
  uint64_t hits = 0;
  const auto on_event = [&](const CoreEvent& event) {
    if (fatal.has_value()) return;
    event.kind == CoreEvent::kProxyHit ? void(++hits) : OnProxyEvent(daemon, proxy->endpoint(), event);
  };
  const auto on_line = [&daemon](const std::string& line) {
    const Problem problem = Problem::FromLine(line.starts_with("warning: ") ? line.substr(line.find(' ') + 1) : line);
    problem.remedy.empty() ? daemon.Log(line) : daemon.Warn(problem);
  };
  const auto measure = [&](MetricList& list) {
    list.Gauge("bramah_proxy_clients", "Connected clients").Value(uint64_t{proxy->clients()});
    list.Counter("bramah_proxy_cache_hits_total", "Reads answered from the cache").Value(hits);
  };
  proxy.emplace(io, net_real::ProxyOptions{.cell = cell.cell,
                                           .cell_id = std::strtoull(cell.cell_id.c_str(), nullptr, 16),
                                           .endpoints = context.endpoints,
                                           .listen = args.listen,
                                           .tls = own_tls,
                                           .plaintext = options.plaintext,
                                           .on_event = on_event,
                                           .on_line = on_line,
                                           .on_failure = [&fatal](const Failure& failure) { fatal = failure; }});
  if (const std::optional<Failure> failure = proxy->Start()) return Report(context, *failure);
  if (const std::optional<Failure> failure = daemon.Start(measure)) return Report(context, *failure);
  daemon.Run([&fatal] { return fatal.has_value(); });
  return fatal.has_value() ? Report(context, *fatal) : net_real::kExitOk;
}

}  // namespace

void AddProxyVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("proxy", "Relay clients to the master, and answer their KeepAlives and repeated reads");
  auto args = std::make_shared<ProxyArgs>();
  MakeDaemonVerb(
      *verb, context, [args] { return ProblemOfProxy(*args); },
      [args, &context](const DaemonOptions& options) { return RunProxy(context, *args, options); });
  verb->add_option("--listen", args->listen, "Address for clients; port 0 selects a free port")
      ->capture_default_str()
      ->type_name("HOST:PORT");
  verb->footer(
      "--endpoints names the replicas, and --tls a directory of 'bramah cert proxy'. Clients name the proxy in --proxies.\n"
      "Prints 'serving ADDRESS for replica N' whenever it has found the master; the port opens the first time.\n"
      "It stores nothing. SIGINT and SIGTERM stop it, and its clients keep their sessions if they reach another\n"
      "proxy or the cell.");
}

}  // namespace bramah::cli
