#include "cli/cert/certificate_text.h"

#include <openssl/x509v3.h>

#include <cstddef>
#include <cstdint>
#include <ctime>
#include <vector>

#include "cli/cert/tls_text.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/openssl_ptr.h"
#include "net_real/tls/tls_identity.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;
using std::chrono::system_clock;

std::string KindOf(X509* certificate) {
  if (X509_check_ca(certificate) == 1) return "ca";
  const net_real::TlsIdentity identity = net_real::IdentityOf(certificate);
  if (!identity.proxy.empty()) return "proxy";
  return identity.cells.empty() ? "other" : identity.replica != 0 ? "replica" : "principal";
}

std::string IssuerOf(const X509* certificate) {
  const net_real::BioPtr written(BIO_new(BIO_s_mem()));
  X509_NAME_print_ex(written.get(), X509_get_issuer_name(certificate), 0, XN_FLAG_RFC2253);
  char* start = nullptr;
  const long size = BIO_get_mem_data(written.get(), &start);
  return {start, static_cast<size_t>(size)};
}

}  // namespace

std::string UtcText(std::optional<system_clock::time_point> time) {
  if (!time.has_value()) return "unknown";
  const std::time_t seconds = system_clock::to_time_t(*time);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  char text[32];
  return {text, std::strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%SZ", &parts)};
}

ordered_json JsonOfCertificate(X509* certificate, system_clock::time_point now) {
  const std::vector<std::string> uris = net_real::UrisOf(certificate);
  const std::optional<system_clock::time_point> end = net_real::EndOf(certificate);
  ordered_json days;
  if (end.has_value()) {
    using std::chrono::seconds;  // in which the difference of any two points fits
    const seconds left = std::chrono::floor<seconds>(*end) - std::chrono::floor<seconds>(now);
    days = std::chrono::floor<std::chrono::days>(left).count();
  }
  ordered_json json = {{"kind", KindOf(certificate)},
                       {"uris", uris},
                       {"hosts", net_real::HostsOf(certificate)},
                       {"issuer", IssuerOf(certificate)},
                       {"serial", net_real::SerialOf(certificate)},
                       {"begin", UtcText(net_real::BeginOf(certificate))},
                       {"end", UtcText(end)},
                       {"days_left", days},
                       {"expired", !end.has_value() || *end < now}};
  if (net_real::IdentityOf(certificate).is_any_replica()) json["any_replica"] = true;
  return json;
}

std::string TextOfCertificate(const ordered_json& certificate) {
  const auto word = [&certificate](const char* field) { return Escaped(certificate[field].get<std::string>()); };
  std::string names = certificate.contains("any_replica") ? " (any id)" : "";
  for (const ordered_json& uri : certificate["uris"]) names += " " + Escaped(uri.get<std::string>());
  for (const ordered_json& host : certificate["hosts"]) names += " " + Escaped(host.get<std::string>());
  const std::string left = ExpiryText(certificate["expired"] == true ? -1 : certificate["days_left"].get<int64_t>());
  return word("kind") + (names.empty() ? " without a name" : names) + ", " + left + "\n  valid from " + word("begin") + " to " +
         word("end") + ", serial " + word("serial") + ", issued by " + word("issuer");
}

}  // namespace bramah::cli
