#include "ui/terminal/context.h"

#include <cstdio>
#include <cstdlib>
#include <utility>

#include "CLI/CLI.hpp"
#include "absl/strings/str_replace.h"
#include "net_real/base/words.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::inline ui {
namespace {

// A cause may quote a word of any length from a wrong file.
std::string Abridged(const std::string& cause) {
  constexpr size_t kWholeMax = 8 << 10;  // bytes: room for two paths
  constexpr size_t kKept = 200;          // of a longer one, at each end
  return cause.size() <= kWholeMax ? cause : cause.substr(0, kKept) + " ... " + cause.substr(cause.size() - kKept);
}

std::string ErrorLine(const Context& context, const std::string& kind, const std::string& code, const std::string& cause,
                      const std::string& remedy) {
  // A carriage return at the end of a name is often the cause itself, and OneLine would show it as a space.
  const std::string message = OneLine(absl::StrReplaceAll(Abridged(cause), {{"\r", "\\r"}}));
  std::string line = "bramah: " + code + ": " + message + "; " + OneLine(remedy);
  if (context.json) line = JsonText({{kind, {{"code", code}, {"message", message}, {"remedy", OneLine(remedy)}}}});
  return line;
}

void PrintLine(const Context& context, const std::string& line) {
  if (context.print_message != nullptr) return context.print_message(line);
  std::fflush(stdout);
  std::fprintf(stderr, "%s\n", line.c_str());
}

}  // namespace

int Report(const Context& context, const Failure& failure) {
  const bool nameless = failure.code == "permission_denied" && context.principal.empty();
  PrintLine(context, ErrorLine(context, "error", failure.code, failure.cause,
                               nameless ? "pass --principal, because this user has no login name" : failure.remedy));
  return failure.exit_code;
}

void Warn(const Context& context, const std::string& cause, const std::string& remedy) {
  PrintLine(context, WarningLine(context, cause, remedy));
}

std::string WarningLine(const Context& context, const std::string& cause, const std::string& remedy) {
  return ErrorLine(context, "warning", "warning", cause, remedy);
}

std::optional<Failure> OpenTls(Context& context) {
  if (context.tls_directory.empty()) {
    unsetenv("BRAMAH_TLS");  // which an empty --tls takes back, for the library and for what this process starts
    return std::nullopt;
  }
  auto tls = std::make_shared<net_real::TlsDirectory>();
  if (auto failure = tls->Open(context.tls_directory, {})) return failure;
  const std::string& proven = tls->current().self.principal;
  if (context.principal_given && context.principal != net_real::Trimmed(proven)) {
    return UsageFailure("the principal '" + context.principal + "' differs from the certificate's, '" + proven + "'",
                        "omit --principal and BRAMAH_PRINCIPAL, or pass another --tls directory");
  }
  context.principal = proven;
  context.tls = std::move(tls);
  return std::nullopt;
}

Failure UsageFailure(std::string cause, std::string remedy) {
  return {net_real::kExitUsage, "usage", std::move(cause), std::move(remedy)};
}

CLI::Option* AddDuration(CLI::App& app, const std::string& name, Duration* value, const std::string& help,
                         bool may_be_zero, Duration longest) {
  const auto set = [name, value, may_be_zero, longest](const std::string& text) {
    const std::string problem = ProblemOfDuration(text, longest, may_be_zero);
    if (!problem.empty()) throw CLI::ValidationError(name, problem);
    *value = ParseDuration(text).value_or(0);
  };
  return app.add_option_function<std::string>(name, set, help)->type_name("DURATION")->default_str(FormatDuration(*value));
}

}  // namespace bramah::inline ui
