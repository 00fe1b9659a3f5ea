// bramah cert check: whether the certificates of a cell are in order, and which step comes next.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>
#include <vector>

#include "cli/cert/certificate_check.h"
#include "cli/cert/tls_text.h"
#include "cli/cert/verbs.h"
#include "cli/client/cell_status.h"
#include "cli/client/cell_survey.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;
using std::chrono::system_clock;

void PrintCheck(const std::vector<net_real::ReplicaStatus>& replicas, const CertificateVerdict& verdict,
                system_clock::time_point now) {
  TextTable table;
  table.Add({"ID", "ENDPOINT", "MODE", "CERTIFICATE", "TRUSTS"});
  for (const net_real::ReplicaStatus& replica : replicas) {
    const std::string id = replica.reachable ? std::to_string(replica.reply.member()) : "?";
    const v1::TlsState& tls = replica.reply.tls();
    std::string trusted;
    for (const v1::TrustedAuthority& authority : tls.trusted())
      trusted += (trusted.empty() ? "" : ", ") + NameOfAuthority(authority);
    const std::string end = replica.reply.has_tls() ? EndText(tls.end_s(), now) : replica.reachable ? "none" : "unknown";
    table.Add({id, replica.endpoint, tls.mode().empty() ? "-" : tls.mode(), end, trusted.empty() ? "-" : OneLine(trusted)});
  }
  table.Print();
  for (const CertificateFault& fault : verdict.faults) std::printf("%s\n", OneLine(fault.problem.Line()).c_str());
  if (!verdict.blocked()) std::printf("next: %s\n", OneLine(verdict.next).c_str());
}

void PrintCheckAsJson(const std::vector<net_real::ReplicaStatus>& replicas, const CertificateVerdict& verdict,
                      system_clock::time_point now) {
  ordered_json shown = ordered_json::array();
  for (const net_real::ReplicaStatus& replica : replicas) {
    shown.push_back({{"id", replica.reply.member()},
                     {"endpoint", replica.endpoint},
                     {"reachable", replica.reachable},
                     {"refusal", replica.refusal},
                     {"tls", JsonOfTls(replica.reply, now)}});
  }
  ordered_json faults = ordered_json::array();
  for (const CertificateFault& fault : verdict.faults)
    faults.push_back(
        {{"code", fault.code}, {"cause", fault.problem.cause}, {"remedy", fault.problem.remedy}, {"blocks", fault.blocks}});
  const ordered_json all = {
      {"replicas", shown}, {"faults", faults}, {"next", verdict.blocked() ? ordered_json() : ordered_json(verdict.next)}};
  std::printf("%s\n", JsonText(all, 2).c_str());
}

int RunCertCheck(const Context& context) {
  if (context.endpoints.empty()) {
    return Report(context, {net_real::kExitConfig, "no_endpoints", "no endpoints are configured",
                            "pass --endpoints host:port,... or set BRAMAH_ENDPOINTS"});
  }
  const CellSurvey survey = SurveyCell(context);
  const std::vector<net_real::ReplicaStatus>& replicas = survey.status.replicas;
  if (const auto failure = FindMixture(replicas)) return Report(context, *failure);
  if (std::none_of(replicas.begin(), replicas.end(), [](const auto& replica) { return replica.reachable; }))
    return Report(context, WhyNoResponse(replicas));
  const auto now = system_clock::now();
  const CertificateVerdict verdict = JudgeCertificates(survey, context.tls == nullptr ? nullptr : &context.tls->current(), now);
  context.json ? PrintCheckAsJson(replicas, verdict, now) : PrintCheck(replicas, verdict, now);
  if (!verdict.blocked()) return net_real::kExitOk;
  return Report(context, {net_real::kExitConfig, "not_in_order", "the certificates of this cell have problems",
                          "fix each problem listed, then check again"});
}

}  // namespace

void AddCertCheckVerb(CLI::App& cert, Context& context) {
  CLI::App* verb = cert.add_subcommand(
      "check",
      "Check every replica's certificate and report the next step; exit 78 if a problem must be fixed first");
  verb->callback([&context] { context.run = [&context] { return RunCertCheck(context); }; });
}

}  // namespace bramah::cli
