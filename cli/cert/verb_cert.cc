// bramah cert: certificates for the replicas and users of a cell, and a CA that issues them.
#include <sys/stat.h>

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cli/base/cell_name.h"
#include "cli/cert/certificate_authority.h"
#include "cli/cert/certificate_text.h"
#include "cli/cert/tls_text.h"
#include "cli/cert/verbs.h"
#include "core/api/principal.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/new_certificate.h"
#include "net_real/tls/tls_identity.h"
#include "net_real/tls/tls_name.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;
using std::chrono::system_clock;

constexpr uint32_t kReplicaDays = 365;
constexpr uint32_t kPrincipalDays = 90;

struct CertArgs {
  std::string directory;  // of the CA
  std::string cell;
  std::optional<uint32_t> replica;
  std::string principal;
  std::string proxy;
  CertificateOrder order;
  bool has_days = false;  // Whether --days was given.
  std::vector<std::string> files;
};

// Prints what is in `file` now.
void PrintCertificate(const Context& context, const std::string& file, X509* certificate, const std::string& advice) {
  ordered_json line = {{"file", file}};
  line.update(JsonOfCertificate(certificate, system_clock::now()));
  if (context.json) {
    std::printf("%s\n", JsonText(line).c_str());
  } else {
    std::printf("%s: %s\n%s\n", Escaped(file).c_str(), TextOfCertificate(line).c_str(), advice.c_str());
  }
}

int RunCa(const Context& context, const CertArgs& args) {
  const std::string problem = ProblemOfCellName(args.cell);
  if (!problem.empty()) return Report(context, UsageFailure("'" + args.cell + "' " + problem, "pass another --cell"));
  if (auto failure = CertificateAuthority::Make(args.directory, args.cell, system_clock::now())) return Report(context, *failure);
  CertificateAuthority authority;
  if (auto failure = authority.Open(args.directory)) return Report(context, *failure);
  PrintCertificate(context, args.directory + "/ca.pem", authority.certificate(),
                   "Anyone with " + Escaped(args.directory) +
                       "/ca.key can assume any identity in this cell: do not store it on the replicas.");
  return net_real::kExitOk;
}

// Who is meant, in the cell of the CA.
std::optional<Failure> FindName(const CertArgs& args, const std::string& cell, net_real::TlsName* name) {
  *name = {cell, args.replica.value_or(0), args.principal, args.proxy};
  if (args.replica == 0u) return UsageFailure("0 is not a valid replica id", "pass the id given to 'bramah server --id'");
  if (net_real::ParseTlsName(net_real::UriOf(*name)).has_value()) return std::nullopt;
  return UsageFailure("'" + args.principal + args.proxy + "' is not a valid name for a " +
                          (args.proxy.empty() ? "principal" : "proxy") +
                          ": 1 to 255 bytes of UTF-8 without spaces or control characters",
                      "pass another name");
}

// Opens the CA; users may have named it behind the principal.
std::optional<Failure> OpenAuthority(const CertArgs& args, CertificateAuthority* authority) {
  std::optional<Failure> failure = authority->Open(args.directory);
  if (!failure.has_value() || failure->code != "no_ca" || args.principal.empty()) return failure;
  if (CertificateAuthority().Open(args.principal).has_value()) return failure;
  failure->remedy = "name the directory of the CA first: " + QuotedLine({args.principal, args.directory});
  return failure;
}

// What a renewal keeps of the certificate that it replaces, or warns of changing.
struct Former {
  std::vector<std::string> hosts;
  int64_t days = 0;  // Its lifetime.
  uid_t owner = 0;
};

std::optional<Former> ReadFormer(const std::string& file) {
  std::vector<net_real::X509Ptr> found;
  struct stat status {};
  if (stat(file.c_str(), &status) != 0 || ReadCertificates(file, &found).has_value()) return std::nullopt;
  Former former{.hosts = net_real::HostsOf(found[0].get()), .owner = status.st_uid};
  std::erase_if(former.hosts, std::not_fn(net_real::IsCertificateHost));
  const net_real::Validity validity = net_real::IdentityOf(found[0].get()).validity();
  former.days = DaysLeft(system_clock::to_time_t(validity.end), validity.begin);
  return former;
}

void WarnOfRenewal(const Context& context, const CertArgs& args, const std::string& file, const Former& former) {
  if (!args.has_days && former.days > 0 && former.days < args.order.days) {
    Warn(context, absl::StrCat("the lifetime has grown from ", former.days, " to ", args.order.days, " days"),
         absl::StrCat("to keep the shorter one, repeat this with --days ", former.days));
  }
  struct stat status {};
  if (stat(file.c_str(), &status) != 0 || status.st_uid == former.owner || former.owner == 0) return;
  Warn(context, absl::StrCat("user ", former.owner, " owned ", Escaped(file), ", and cannot read it any more"),
       "give it back: " + QuotedLine({"chown", std::to_string(former.owner), file}));
}

int RunIssue(const Context& context, const CertArgs& args) {
  CertificateOrder order = args.order;
  if (order.days == 0 || order.days > kAuthorityDays) {
    return Report(context, UsageFailure("--days " + std::to_string(order.days) + " is not in the range 1 to " +
                                            std::to_string(kAuthorityDays),
                                        "pass another number, or omit the option"));
  }
  for (const std::string& host : order.hosts) {
    if (net_real::IsCertificateHost(host)) continue;
    return Report(context, UsageFailure("'" + host + "' is not a DNS name or IP address", "pass --host without a port"));
  }
  CertificateAuthority authority;
  if (auto failure = OpenAuthority(args, &authority)) return Report(context, *failure);
  if (auto failure = FindName(args, authority.cell(), &order.name)) return Report(context, *failure);
  if (!args.principal.empty() && !order.renew && !IsPrincipalName(args.principal)) {
    return Report(context, UsageFailure("no ACL can name '" + args.principal + "': " + kPrincipalNameRule, "pass another name"));
  }
  const std::string file = order.directory + "/self.pem";
  const std::optional<Former> former = order.renew ? ReadFormer(file) : std::nullopt;
  if (former.has_value() && args.replica.has_value() && order.hosts.empty()) order.hosts = former->hosts;
  net_real::X509Ptr made;
  if (auto failure = authority.Issue(order, system_clock::now(), &made)) return Report(context, *failure);
  PrintCertificate(context, file, made.get(), "That file contains the private key: keep it secret.");
  if (former.has_value()) WarnOfRenewal(context, args, file, *former);
  return net_real::kExitOk;
}

int RunRevoke(const Context& context, const CertArgs& args) {
  if (args.replica.has_value() + !args.principal.empty() + !args.proxy.empty() != 1) {
    return Report(context,
                  UsageFailure("exactly one name is required",
                               "write 'bramah cert revoke DIR NAME', or --replica N, --any-replica or --proxy NAME for NAME"));
  }
  CertificateAuthority authority;
  if (auto failure = OpenAuthority(args, &authority)) return Report(context, *failure);
  net_real::TlsName name;
  if (auto failure = FindName(args, authority.cell(), &name)) return Report(context, *failure);
  Revocation done;
  if (auto failure = authority.Revoke(name, &done)) return Report(context, *failure);
  const std::string file = args.directory + "/revoked";
  if (context.json) {
    const ordered_json line = {
        {"file", file}, {"uri", net_real::UriOf(name)}, {"certificates", done.serials}, {"added", done.added}};
    std::printf("%s\n", JsonText(line).c_str());
  } else {
    std::printf("%s revokes the certificates of %s (%zu in total, %zu added now).\n"
                "Copy it to every replica and proxy, beside its self.pem. "
                "If a replica trusts several CAs, append it to the file there instead.\n",
                Escaped(file).c_str(), net_real::UriOf(name).c_str(), done.serials, done.added);
    if (args.replica.has_value()) std::printf("Copy it to the clients too.\n");
    if (args.replica == kAnyReplica.value())
      std::printf(
          "But first give the replicas a new certificate, from 'bramah cert replica --any --renew', or the cell stops.\n");
  }
  return net_real::kExitOk;
}

Failure Expired(const std::string& file, const ordered_json& certificate) {
  return {net_real::kExitConfig, "expired",
          "a certificate in " + Escaped(file) + " has expired: " + certificate["end"].get<std::string>(),
          certificate["kind"] == "ca" ? "create a new CA, and add it to every ca.pem" : "issue a new one with --renew"};
}

int RunShow(const Context& context, const CertArgs& args) {
  std::vector<Failure> failures;
  ordered_json shown = ordered_json::array();
  for (const std::string& file : args.files) {
    std::vector<net_real::X509Ptr> found;
    if (auto failure = ReadCertificates(file, &found)) failures.push_back(*failure);
    for (const net_real::X509Ptr& certificate : found) {
      ordered_json line = {{"file", file}};
      line.update(JsonOfCertificate(certificate.get(), system_clock::now()));
      if (line["expired"] == true) failures.push_back(Expired(file, line));
      shown.push_back(std::move(line));
    }
  }
  if (context.json) {
    std::printf("%s\n", JsonText(ordered_json{{"certificates", shown}}, 2).c_str());
  } else {
    for (const ordered_json& line : shown) {
      std::printf("%s: %s\n", Escaped(line["file"].get<std::string>()).c_str(), TextOfCertificate(line).c_str());
    }
  }
  for (const Failure& failure : failures) Report(context, failure);
  return failures.empty() ? net_real::kExitOk : failures[0].exit_code;
}

using ArgsPtr = std::shared_ptr<CertArgs>;

CLI::App* AddVerb(CLI::App& group, Context& context, const char* name, const char* help, const ArgsPtr& args,
                  int (*run)(const Context&, const CertArgs&)) {
  CLI::App* verb = group.add_subcommand(name, help);
  verb->callback([args, run, &context] { context.run = [args, run, &context] { return run(context, *args); }; });
  return verb;
}

void AddAuthority(CLI::App& verb, const ArgsPtr& args) {
  verb.add_option("DIR", args->directory, "CA directory")->required()->type_name("DIR");
}

void AddOrder(CLI::App& verb, const ArgsPtr& args, uint32_t days) {
  args->order.days = days;
  verb.add_option("--out", args->order.directory, "Directory for self.pem (key and certificate) and ca.pem; created if missing")
      ->required()
      ->type_name("DIR");
  verb.add_option("--days", args->order.days, "Validity in days, capped at the CA's expiry")
      ->each([args](const std::string&) { args->has_days = true; })
      ->capture_default_str()
      ->type_name("N");
  verb.add_flag("--renew", args->order.renew, "Replace existing files of the same identity; keep other CAs in ca.pem");
}

}  // namespace

void AddCertVerbs(CLI::App& app, Context& context) {
  CLI::App* group = app.add_subcommand("cert", "Manage a cell's CA and its replica and client certificates");
  group->require_subcommand(1);
  const auto add = [&](const char* name, const char* help, int (*run)(const Context&, const CertArgs&)) {
    const auto args = std::make_shared<CertArgs>();
    return std::pair(AddVerb(*group, context, name, help, args, run), args);
  };
  const auto [ca, made] = add("ca", "Create a CA for one cell, valid for ten years", RunCa);
  AddAuthority(*ca, made);
  ca->add_option("--cell", made->cell, "Name of the cell")->required()->type_name("NAME");
  const auto [replica, server] = add("replica", "Issue a replica certificate", RunIssue);
  AddAuthority(*replica, server);
  CLI::Option* const id = replica->add_option("--id", server->replica, "Replica id")->required()->type_name("N");
  const auto for_any = [id, args = server] {
    args->replica = kAnyReplica.value();
    id->required(false);
  };
  replica->add_flag_callback("--any", for_any, "Instead of --id: valid for every replica, as 'server --rejoin' needs")
      ->excludes(id);
  replica->add_option("--host", server->order.hosts, "Names and addresses that ZooKeeper clients verify; --renew keeps them")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("NAME");
  AddOrder(*replica, server, kReplicaDays);
  const auto [principal, user] = add("principal", "Issue a client certificate for a user or program", RunIssue);
  AddAuthority(*principal, user);
  principal->add_option("NAME", user->principal, "Principal name, as used in ACLs")->required()->type_name("NAME");
  AddOrder(*principal, user, kPrincipalDays);
  const auto [proxy, relay] = add("proxy", "Issue a proxy certificate, whose owner can act as any principal", RunIssue);
  AddAuthority(*proxy, relay);
  proxy->add_option("NAME", relay->proxy, "Name of the proxy")->required()->type_name("NAME");
  AddOrder(*proxy, relay, kPrincipalDays);
  const auto [revoke, lost] =
      add("revoke", "Add all certificates of a principal, replica or proxy to the revocation list", RunRevoke);
  AddAuthority(*revoke, lost);
  revoke->add_option("NAME", lost->principal, "Principal name")->type_name("NAME");
  revoke->add_option("--replica", lost->replica, "Replica id, instead of a principal")->type_name("N");
  revoke
      ->add_flag_callback(
          "--any-replica", [args = lost] { args->replica = kAnyReplica.value(); }, "All certificates of 'cert replica --any'")
      ->excludes("--replica");
  revoke->add_option("--proxy", lost->proxy, "Name of a proxy, instead of a principal")->type_name("NAME");
  const auto [show, shown] = add("show", "Describe PEM files; exit 78 if a certificate has expired", RunShow);
  show->add_option("FILE", shown->files, "A PEM file, or - for standard input")->required()->type_name("FILE");
  AddCertCheckVerb(*group, context);
}

}  // namespace bramah::cli
