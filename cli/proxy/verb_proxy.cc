// bramah proxy: runs a proxy until a signal stops it.
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>

#include "bramah/internal/command_line/json_text.h"
#include "bramah/internal/command_line/text.h"
#include "cli/client/library.h"
#include "cli/process/loop.h"
#include "cli/proxy/verbs.h"
#include "core/base/problem.h"
#include "net_real/base/endpoint.h"
#include "net_real/proxy.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

struct ProxyArgs {
  std::string listen = "127.0.0.1:7100";
  bool plaintext = false;
};

void PrintServing(const Context& context, const std::string& address, uint32_t master) {
  const std::string text = "serving " + address + " for replica " + std::to_string(master);
  std::printf("%s\n", (context.json ? JsonText({{"serving", address}, {"master", master}}) : text).c_str());
  std::fflush(stdout);
}

void WarnOfProxy(const Context& context, const std::string& prefix, const Problem& problem) {
  Warn(context, prefix + OneLine(problem.cause), problem.remedy.empty() ? "no action is needed" : problem.remedy);
}

int RunProxy(Context context, const ProxyArgs& args) {
  if (!net_real::ParseEndpoint(args.listen).has_value()) {
    return Report(context,
                  UsageFailure("--listen: '" + args.listen + "' is not host:port", "write an address such as 127.0.0.1:7100"));
  }
  const std::string own_tls = context.tls_directory;  // a list of cells names the certificates of principals
  if (auto failure = LoadCells(context)) return Report(context, *failure);
  if (auto failure = NeedReplicas(context)) return Report(context, *failure);
  const Options cell = OptionsOf(context, "local");
  std::signal(SIGPIPE, SIG_IGN);  // the proxy outlives a reader of its output

  asio::io_context io(1);
  std::optional<Failure> fatal;
  std::optional<net_real::RealProxy> proxy;
  const auto on_event = [&](const CoreEvent& event) {
    if (event.kind == CoreEvent::kProxyServing) {
      PrintServing(context, proxy->endpoint(), event.replica.value());
    } else if (event.kind == CoreEvent::kProxyClosed) {
      WarnOfProxy(context, "rejecting clients: ",
                  event.text.empty() ? Problem{"no master answers", "see 'bramah status'"} : Problem::FromLine(event.text));
    }
  };
  const auto on_line = [&context](const std::string& line) {
    const Problem problem = Problem::FromLine(line.starts_with("warning: ") ? line.substr(line.find(' ') + 1) : line);
    if (!context.json && problem.remedy.empty()) return void(std::fprintf(stderr, "%s\n", OneLine(line).c_str()));
    WarnOfProxy(context, "", problem);
  };
  proxy.emplace(io, net_real::ProxyOptions{.cell = cell.cell,
                                           .cell_id = std::strtoull(cell.cell_id.c_str(), nullptr, 16),
                                           .endpoints = context.endpoints,
                                           .listen = args.listen,
                                           .tls = own_tls,
                                           .plaintext = args.plaintext,
                                           .on_event = on_event,
                                           .on_line = on_line,
                                           .on_failure = [&fatal](const Failure& failure) { fatal = failure; }});
  if (const std::optional<Failure> failure = proxy->Start()) return Report(context, *failure);
  AwaitSignal([] {}, [&fatal] { return fatal.has_value(); }, io);
  return fatal.has_value() ? Report(context, *fatal) : net_real::kExitOk;
}

}  // namespace

void AddProxyVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("proxy", "Relay clients to the master, and answer their KeepAlives and repeated reads");
  auto args = std::make_shared<ProxyArgs>();
  verb->add_option("--listen", args->listen, "Address for clients; port 0 selects a free port")
      ->capture_default_str()
      ->type_name("HOST:PORT");
  verb->add_flag("--plaintext", args->plaintext, "Allow a non-loopback address without --tls");
  verb->footer(
      "--endpoints names the replicas, and --tls a directory of 'bramah cert proxy'. Clients name the proxy in --proxies.\n"
      "Prints 'serving ADDRESS for replica N' whenever it has found the master; the port opens the first time.\n"
      "It stores nothing. SIGINT, SIGTERM and SIGHUP stop it, and its clients keep their sessions if they reach another\n"
      "proxy or the cell.");
  verb->callback([args, &context] { context.run = [args, &context] { return RunProxy(context, *args); }; });
}

}  // namespace bramah::cli
