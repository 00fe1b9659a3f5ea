#include "net_real/tls/tls_directory.h"

#include <fcntl.h>
#include <openssl/x509_vfy.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "net_real/base/input.h"
#include "net_real/base/permissions.h"
#include "net_real/base/words.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/openssl_use.h"
#include "net_real/tls/pem.h"
#include "net_real/tls/tls_context.h"

namespace bramah::net_real {
namespace {

using std::chrono::system_clock;

constexpr size_t kFileBytesMax = 1 << 20;
constexpr std::array kModes = {TlsMode::kAccept, TlsMode::kDial, TlsMode::kRequire};

struct File {
  std::string text;
  bool exists = false;
  bool open_to_others = false;
  std::optional<Problem> problem;
};

File ReadFile(const std::string& path) {
  File file;
  const int fd = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  file.exists = fd >= 0 || errno != ENOENT;
  if (fd < 0) {
    const char* const remedy = errno == ENOTDIR ? "pass the directory, not a file in it" : "give this process permission to read it";
    if (file.exists) file.problem = Problem{path + ": " + std::strerror(errno), remedy};
    return file;
  }
  struct stat status {};
  fstat(fd, &status);
  struct stat folder {};
  stat(path.substr(0, path.rfind('/') + 1).c_str(), &folder);
  file.open_to_others = OthersHaveAccess(status, folder);
  if (const std::optional<Failure> failure = ReadText(fd, path, kFileBytesMax, &file.text)) {
    file.problem = failure->code == "too_large" ? Problem{path + " is larger than 1 MiB", "check that it is the right file"}
                                                : Problem{failure->cause, failure->remedy};
  }
  close(fd);
  return file;
}

std::optional<TlsMode> ParseMode(std::string_view word) {
  for (const TlsMode mode : kModes) {
    if (word == NameOf(mode)) return mode;
  }
  return std::nullopt;
}

// False if a line is no serial number: better no new files than somebody let in who was to be refused.
bool ParseRevoked(std::string_view text, std::set<std::string>* serials) {
  while (!text.empty()) {
    const size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = Trimmed(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty()) continue;
    std::optional<std::string> serial = ParseSerial(line);
    if (!serial.has_value()) return false;
    serials->insert(std::move(*serial));
  }
  return true;
}

std::string ReplicaOf(uint32_t id, const std::string& cell) {
  return (id == kAnyReplica.value() ? "any replica" : "replica " + std::to_string(id)) + " of " + cell;
}

TlsAuthority AuthorityOf(const X509* certificate) {
  return {NameOfCa(certificate), Sha256Of(certificate), EndOf(certificate).value_or(system_clock::time_point::min())};
}

}  // namespace

const char* NameOf(TlsMode mode) {
  switch (mode) {
    case TlsMode::kAccept: return "accept";
    case TlsMode::kDial: return "dial";
    default: return "require";
  }
}

bool TlsSetup::Trusts(const std::string& sha256) const {
  return std::any_of(trusted.begin(), trusted.end(), [&sha256](const TlsAuthority& ca) { return ca.sha256 == sha256; });
}

struct TlsDirectory::Texts {
  explicit Texts(const std::string& path) : mode(ReadFile(path + "/mode")), revoked(ReadFile(path + "/revoked")) {
    self = ReadFile(path + "/self.pem");
    trusted = ReadFile(path + "/ca.pem");
    if (!self.exists) {
      const File key = ReadFile(path + "/tls.key");
      self = ReadFile(path + "/tls.crt");
      if (self.exists && !key.exists) self.problem = Problem{"there is tls.crt but no tls.key", "put the private key there"};
      if (!self.exists && key.exists) self.problem = Problem{"there is tls.key but no tls.crt", "put the certificate there"};
      self.text = key.text + "\n" + self.text;
      self.open_to_others = key.open_to_others;
      if (!self.problem.has_value()) self.problem = key.problem;
    }
    if (!trusted.exists) trusted = ReadFile(path + "/ca.crt");
  }

  std::string All() const {
    std::string all;
    for (const File* file : {&self, &trusted, &mode, &revoked})
      all +=
          std::to_string(file->text.size()) + (file->exists ? " " : "-") + file->problem.value_or(Problem()).Line() + file->text;
    return all;
  }

  File mode;
  File revoked;
  File self;
  File trusted;
};

std::optional<Problem> TlsDirectory::ProblemOfSelf(const TlsSetup& setup, int verdict) const {
  const TlsIdentity& self = setup.self;
  if (owner_.proxy && self.proxy.empty())
    return Problem{"self.pem does not belong to a proxy", "use a directory created by 'bramah cert proxy'"};
  if (!owner_.proxy && !self.proxy.empty())
    return Problem{"self.pem belongs to a proxy", "use a directory created by 'bramah cert principal' or 'replica'"};
  if (owner_.proxy && setup.mode != TlsMode::kRequire)
    return Problem{"a proxy vouches for its clients, so it cannot accept plaintext connections", "remove the file 'mode'"};
  if (owner_.replica == 0 && self.replica != 0)
    return Problem{"self.pem belongs to a replica, but a client needs a principal's certificate",
                   "use a directory created by 'bramah cert principal'"};
  if (owner_.replica != 0 && ((self.replica != owner_.replica && !self.is_any_replica()) || !self.IsIn(owner_.cell))) {
    const std::string who = self.replica == 0 ? "a principal" : ReplicaOf(self.replica, self.cells.front());
    const char* const option = owner_.replica == kAnyReplica.value() ? " --any" : "";
    const char* const whose = self.replica == 0 || self.IsIn(owner_.cell) ? "" : " with this cell's CA, or correct --cell";
    return Problem{"self.pem belongs to " + who + ", not to " + ReplicaOf(owner_.replica, owner_.cell),
                   std::string("use a directory created by 'bramah cert replica") + option + "'" + whose};
  }
  switch (verdict) {
    case X509_V_OK: return std::nullopt;
    case X509_V_ERR_INVALID_PURPOSE:
      return Problem{std::string("the certificate in self.pem, or one of its CAs, is not valid for TLS ") +
                         (self.serves() ? "servers and clients" : "clients"),
                     self.serves() ? "issue one with the extended key usages serverAuth and clientAuth"
                                   : "issue one with the extended key usage clientAuth"};
    case X509_V_ERR_CERT_HAS_EXPIRED:
      if (!self.expiring_issuer.empty() && system_clock::now() >= self.issuers_end) {
        return Problem{
            "the CA " + self.expiring_issuer + " in the chain of self.pem has expired according to this machine's clock",
            "renew that CA, or correct the clock"};
      }
      if (self.replica != 0 && system_clock::now() - owner_.grace <= self.end && system_clock::now() < self.issuers_end)
        return std::nullopt;
      return Problem{"the certificate in self.pem has expired according to this machine's clock",
                     "renew it, or correct the clock"};
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return Problem{"the certificate in self.pem is not valid yet according to this machine's clock", "correct the clock"};
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE: return Problem{"ca.pem does not contain the CA that issued self.pem", "add that CA"};
    default:
      return Problem{std::string("peers would reject the certificate in self.pem: ") + X509_verify_cert_error_string(verdict),
                     "issue another"};
  }
}

// A serial number does not name its CA, so it matters while any of the former CAs is trusted.
std::string TlsDirectory::KeepRevocations(TlsSetup* setup) const {
  const auto stays = [setup](const TlsAuthority& ca) { return setup->Trusts(ca.sha256); };
  if (!setup_.has_value() || std::none_of(setup_->trusted.begin(), setup_->trusted.end(), stays)) return "";
  std::string dropped;
  for (const std::string& serial : setup_->revoked) {
    if (setup->revoked.insert(serial).second) dropped = serial;
  }
  if (dropped.empty()) return "";
  return "the file 'revoked' has lost serial numbers such as " + dropped +
         ", which stay revoked only until a restart; put the lists of all trusted CAs into that file";
}

std::optional<Problem> TlsDirectory::Load(const Texts& texts, TlsSetup* setup) const {
  for (const File* file : {&texts.self, &texts.trusted, &texts.mode, &texts.revoked}) {
    if (file->problem.has_value()) return file->problem;
  }
  if (!texts.self.exists) return Problem{"there is no self.pem", "see 'bramah cert'"};
  if (!texts.trusted.exists) return Problem{"there is no ca.pem", "create it with the certificates of the trusted CAs"};
  const bool gone = setup_.has_value() && setup_->mode != TlsMode::kRequire && !texts.mode.exists;
  if (gone)
    return Problem{"the file 'mode' was removed, which would lock out plaintext connections", "write accept, dial or require"};
  const std::optional<TlsMode> mode = texts.mode.exists ? ParseMode(Trimmed(texts.mode.text)) : TlsMode::kRequire;
  if (!mode.has_value()) return Problem{"the file 'mode' does not contain accept, dial or require", "write one of them"};
  setup->mode = *mode;
  if (!ParseRevoked(texts.revoked.text, &setup->revoked))
    return Problem{"a line of the file 'revoked' is not a serial number", "write one hexadecimal number on each line"};
  const OpensslUse use;
  if (!use.allowed()) return Problem{"this process is exiting and has cleaned up OpenSSL", "open its sessions earlier"};
  for (const X509Ptr& authority : CertificatesOf(texts.trusted.text).found)
    setup->trusted.push_back(AuthorityOf(authority.get()));
  setup->unused = KeepRevocations(setup);
  std::optional<Problem> problem =
      MakeTlsContext({texts.self.text, texts.trusted.text, setup->revoked, owner_.grace, owner_.among_principals},
                     &setup->context);
  if (problem.has_value()) return problem;
  if (texts.self.open_to_others) setup->warning = "others can read the private key; chmod 600 it, and issue a new one";
  const int verdict = JudgeOwnCertificate(setup->context.get(), &setup->self);
  setup->authority = setup->self.authority;
  if (setup->revoked.contains(setup->self.serial)) setup->unused = kOwnCertificateRevoked;
  return ProblemOfSelf(*setup, verdict);
}

std::optional<Failure> TlsDirectory::Open(const std::string& path, const Owner& owner) {
  // The program may change its working directory before the files are renewed.
  std::error_code error;
  path_ = std::filesystem::absolute(path, error).string();
  owner_ = owner;
  const Texts texts(path_);
  seen_ = texts.All();
  TlsSetup setup;
  const std::optional<Problem> problem = Load(texts, &setup);
  if (!problem.has_value()) {
    problem_ = setup.unused;
    setup_ = std::move(setup);
    return std::nullopt;
  }
  return Failure{kExitConfig, "bad_certificate", path + ": " + problem->cause, problem->remedy};
}

// A problem may end without a change, as when a certificate becomes valid.
std::string TlsDirectory::Refresh(Time now) {
  if (looked_at_ != 0 && now < looked_at_ + kLookEvery) return "";
  looked_at_ = now;
  const Texts texts(path_);
  std::string seen = texts.All();
  const bool changed = seen != seen_;
  if (!changed && problem_.empty()) return "";
  seen_ = std::move(seen);
  TlsSetup setup;
  const std::optional<Problem> fault = Load(texts, &setup);
  const std::string problem = fault.has_value() ? fault->Line() : setup.unused;
  const bool told = problem == std::exchange(problem_, problem);
  if (!fault.has_value()) setup_ = std::move(setup);
  if (told && !changed) return "";
  if (fault.has_value()) return "the new files in " + path_ + " are not used: " + problem;
  return "the new files in " + path_ + " are in force, mode " + NameOf(setup_->mode) +
         (problem.empty() ? "" : ", but " + problem);
}

}  // namespace bramah::net_real
