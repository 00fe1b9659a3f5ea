#include "cli/daemon/daemon_options.h"

#include <cstdlib>
#include <memory>
#include <utility>
#include <vector>

#include "cli/daemon/config_options.h"

namespace bramah::cli {

void AddDaemonOptions(CLI::App& verb, DaemonOptions& options) {
  verb.add_option("--metrics", options.metrics, "HTTP address for /livez, /readyz and Prometheus /metrics")
      ->type_name("HOST:PORT");
  verb.add_option("--log-format", options.log_format, "Format of the log on standard error")
      ->check(CLI::IsMember({"text", "json"}))
      ->capture_default_str();
}

void MakeDaemonVerb(CLI::App& verb, Context& context, std::function<int(const DaemonOptions&)> run) {
  const std::vector<std::string> globals = {"--endpoints", "--proxies", "--cells", "--local",
                                            "--principal", "--timeout", "--tls"};
  const auto config = std::make_shared<ConfigOptions>(verb, context, globals);
  const auto options = std::make_shared<DaemonOptions>();
  AddDaemonOptions(verb, *options);
  verb.add_flag("--plaintext", options->plaintext, "Allow unencrypted connections on non-loopback addresses");
  verb.callback([config, options, run = std::move(run), &context] {
    if (options->plaintext) setenv("BRAMAH_PLAINTEXT", "1", 1);  // as the global option does
    context.json |= options->format() == LogFormat::kJson && !config->prints();
    context.offline = context.offline || !config->serves();
    context.run = [config, options, run] {
      const std::optional<int> code = config->Finish({});
      return code.has_value() ? *code : run(*options);
    };
  });
}

}  // namespace bramah::cli
