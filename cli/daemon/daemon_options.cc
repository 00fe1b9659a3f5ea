#include "cli/daemon/daemon_options.h"

#include <cstdlib>
#include <memory>
#include <utility>
#include <vector>

#include "cli/daemon/config_options.h"
#include "net_real/base/endpoint.h"

namespace bramah::cli {

void AddDaemonOptions(CLI::App& verb, DaemonOptions& options) {
  verb.add_option("--metrics", options.metrics, "HTTP address for /livez, /readyz and Prometheus /metrics")
      ->type_name("HOST:PORT");
  verb.add_option("--log-format", options.log_format, "Format of the log on standard error")
      ->check(CLI::IsMember({"text", "json"}))
      ->capture_default_str();
}

std::optional<Failure> ProblemOfMetrics(const DaemonOptions& options, bool plaintext) {
  if (options.metrics.empty()) return std::nullopt;
  const std::optional<net_real::HostPort> endpoint = net_real::ParseEndpoint(options.metrics);
  if (!endpoint.has_value()) return UsageFailure("'" + options.metrics + "' is not an endpoint", "write --metrics host:port");
  if (plaintext || net_real::IsLoopback(*endpoint)) return std::nullopt;
  return UsageFailure("--metrics " + options.metrics + " can be reached by other machines and is not encrypted",
                      "listen on loopback, or accept the risk with --plaintext");
}

void MakeDaemonVerb(CLI::App& verb, Context& context, std::function<std::optional<Failure>()> check,
                    std::function<int(const DaemonOptions&)> run) {
  const std::vector<std::string> globals = {"--endpoints", "--proxies", "--cells", "--local",
                                            "--principal", "--timeout", "--tls"};
  const auto config = std::make_shared<ConfigOptions>(verb, context, globals);
  const auto options = std::make_shared<DaemonOptions>();
  AddDaemonOptions(verb, *options);
  verb.add_flag("--plaintext", options->plaintext, "Allow unencrypted connections on non-loopback addresses");
  verb.callback([config, options, check = std::move(check), run = std::move(run), &context] {
    if (options->plaintext) setenv("BRAMAH_PLAINTEXT", "1", 1);  // as the global option does
    context.json |= options->format() == LogFormat::kJson && !config->prints();
    context.offline = context.offline || !config->serves();
    context.run = [config, options, check, run, &context] {
      const std::optional<int> code = config->Finish({});
      if (code.value_or(net_real::kExitOk) != net_real::kExitOk) return *code;
      std::optional<Failure> problem = check();
      if (!code.has_value()) return problem.has_value() ? Report(context, *problem) : run(*options);
      if (!problem.has_value()) problem = ProblemOfMetrics(*options, options->plaintext);
      // Without a file it only shows which options there are.
      if (problem.has_value() && config->has_file())
        Warn(context, "the daemon would not start: " + config->Located(*problem).cause, problem->remedy);
      return *code;
    };
  });
}

}  // namespace bramah::cli
