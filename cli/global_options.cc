#include "cli/global_options.h"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "core/api/path.h"
#include "core/api/principal.h"
#include "core/base/edit_distance.h"
#include "core/wire/utf8.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/words.h"
#include "ui/terminal/option_types.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr std::string_view kPrefix = "BRAMAH_";
constexpr std::array<std::string_view, 9> kVariables = {"BRAMAH_CELLS",   "BRAMAH_CELL_DIR", "BRAMAH_ENDPOINTS",
                                                        "BRAMAH_LOCAL",   "BRAMAH_OUTPUT",   "BRAMAH_PRINCIPAL",
                                                        "BRAMAH_PROXIES", "BRAMAH_TIMEOUT",  "BRAMAH_TLS"};

// The name under which the user is logged in; empty if there is none, as in containers that run under any number.
std::string LoginName() {
  const passwd* const entry = getpwuid(geteuid());
  return entry == nullptr ? "" : entry->pw_name;
}

std::string SetOutput(const std::string& form, Context& context) {
  if (form != "text" && form != "json") return "'" + form + "' is neither text nor json";
  context.json = form == "json";
  return "";
}

std::string SetTimeout(const std::string& text, Context& context) {
  const std::optional<Duration> parsed = ParseDuration(text);
  if (!parsed.has_value()) return ProblemOfDuration(text);
  context.timeout = *parsed;
  context.timeout_given = true;
  return "";
}

std::string SetEndpoints(const std::string& text, std::vector<std::string>& endpoints) {
  const net_real::EndpointList list = net_real::ParseEndpointList(text);
  endpoints = list.endpoints;
  return list.malformed.empty() ? "" : "'" + list.malformed + "' is not host:port";
}

std::string SetPrincipal(const std::string& name, Context& context) {
  if (name.size() > kComponentBytesMax) return "longer than 255 bytes";
  if (!IsUtf8(name)) return "the principal is not UTF-8";
  if (!name.empty() && !IsPrincipalName(name)) return std::string("not a principal's name: ") + kPrincipalNameRule;
  context.principal = name;
  context.principal_given = true;
  return "";
}

}  // namespace

GlobalOptions::GlobalOptions(CLI::App& app, Context& context) {
  Add(app, "-o,--output", "BRAMAH_OUTPUT", "FORM", "text", "Output format: text or json (`sim plan` always prints text)",
      [&context](const std::string& text) { return SetOutput(text, context); });
  Add(app, "--timeout", "BRAMAH_TIMEOUT", "DURATION", "10s",
      "Time to wait for the cell; `lock` and `elect` wait indefinitely by default",
      [&context](const std::string& text) { return SetTimeout(text, context); });
  Add(app, "--endpoints", "BRAMAH_ENDPOINTS", "HOST:PORT,...", "", "Replicas of the cell",
      [&context](const std::string& text) { return SetEndpoints(text, context.endpoints); });
  Add(app, "--proxies", "BRAMAH_PROXIES", "HOST:PORT,...", "", "Proxies of the cell, tried before its replicas",
      [&context](const std::string& text) { return SetEndpoints(text, context.proxies); });
  Add(app, "--cells", "BRAMAH_CELLS", "FILE", "", "List of cells, so that /ls/NAME/... reaches the cell of that name",
      [&context](const std::string& text) {
        context.cells_file = text;
        return std::string();
      });
  Add(app, "--local", "BRAMAH_LOCAL", "NAME", "", "The listed cell to use for /ls/local and for commands without a path",
      [&context](const std::string& text) {
        context.local = net_real::Trimmed(text);
        return std::string();
      });
  app.get_option("--local")->excludes("--endpoints");
  Add(app, "--principal", "BRAMAH_PRINCIPAL", "PRINCIPAL", "login name", "Principal for ACLs; not authenticated without --tls",
      [&context](const std::string& text) { return SetPrincipal(text, context); });
  Add(app, "--tls", "BRAMAH_TLS", "DIR", "", "Use mutual TLS with this directory from 'bramah cert principal'",
      [&context](const std::string& text) {
        context.tls_directory = text;
        return std::string();
      });
  app.add_flag("--plaintext", plaintext_, "Do not warn about non-loopback endpoints without --tls [BRAMAH_PLAINTEXT]");
  context.principal = LoginName();
}

void GlobalOptions::Add(CLI::App& app, const std::string& flags, const std::string& variable, const std::string& type,
                        const std::string& usual, const std::string& help, std::function<std::string(const std::string&)> set) {
  const std::string name = flags.substr(flags.find("--"));
  const auto take = [name, set](const std::string& text) {
    const std::string problem = set(text);
    if (!problem.empty()) throw CLI::ValidationError(name, problem);
  };
  CLI::Option* const option = app.add_option_function<std::string>(flags, take, help + " [" + variable + "]")->type_name(type);
  if (!usual.empty()) option->default_str(usual);
  settings_.push_back({variable, option, std::move(set)});
}

std::optional<Failure> GlobalOptions::ReadEnvironment() const {
  const bool has_endpoints = std::any_of(settings_.begin(), settings_.end(), [](const Setting& setting) {
    return setting.variable == "BRAMAH_ENDPOINTS" && setting.option->count() > 0;
  });
  for (const Setting& setting : settings_) {
    // These describe the cell of the environment, which need not be that of --endpoints.
    if (has_endpoints && (setting.variable == "BRAMAH_PROXIES" || setting.variable == "BRAMAH_LOCAL")) continue;
    const char* const value = std::getenv(setting.variable.c_str());
    if (value == nullptr || net_real::Trimmed(value).empty() || setting.option->count() > 0) continue;
    std::string text = value;
    std::string problem = Canonicalize(*setting.option, text);
    if (problem.empty()) problem = setting.set(text);
    if (!problem.empty()) return UsageFailure(setting.variable + ": " + problem, "correct or unset that variable");
  }
  return std::nullopt;
}

// A program that reads JSON is spared this warning, which it would get with every command.
void GlobalOptions::WarnOfPlaintext(const Context& context) const {
  if (plaintext_) setenv("BRAMAH_PLAINTEXT", "1", 1);  // for the commands that this one runs
  const char* const accepted = std::getenv("BRAMAH_PLAINTEXT");
  if (context.tls != nullptr || context.json || (accepted != nullptr && ParseBoolean(accepted) == true)) return;
  std::vector<std::string> endpoints = context.endpoints;
  endpoints.insert(endpoints.end(), context.proxies.begin(), context.proxies.end());
  for (const std::string& endpoint : endpoints) {
    const std::optional<net_real::HostPort> parsed = net_real::ParseEndpoint(endpoint);
    if (!parsed.has_value() || net_real::IsLoopback(*parsed)) continue;
    return Warn(context, "the connection to " + endpoint + " is neither encrypted nor authenticated",
                "pass --tls or set BRAMAH_TLS, or accept the risk with --plaintext or BRAMAH_PLAINTEXT=1");
  }
}

std::vector<Misspelling> FindMisspellings(const char* const* environment) {
  constexpr size_t kSlips = 2;
  std::vector<Misspelling> found;
  std::vector<std::string> names;
  for (; *environment != nullptr; ++environment)
    names.emplace_back(std::string_view(*environment).substr(0, std::string_view(*environment).find('=')));
  const auto is_set = [&names](std::string_view name) { return std::find(names.begin(), names.end(), name) != names.end(); };
  for (const std::string& name : names) {
    std::string upper = name;
    std::transform(name.begin(), name.end(), upper.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    if (!upper.starts_with(kPrefix)) continue;
    for (const std::string_view known : kVariables) {
      if (name != known && !is_set(known) && EditDistance(upper, known) <= kSlips) found.push_back({name, std::string(known)});
    }
  }
  return found;
}

}  // namespace bramah::cli
