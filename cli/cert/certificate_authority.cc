#include "cli/cert/certificate_authority.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "cli/cert/certificate_text.h"
#include "net_real/base/input.h"
#include "net_real/base/words.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/new_certificate.h"
#include "net_real/tls/pem.h"
#include "ui/terminal/output_file.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using net_real::Failure;
using net_real::KeyPtr;
using net_real::X509Ptr;
using std::chrono::hours;

constexpr size_t kPemBytesMax = 1 << 20;
constexpr size_t kIssuedBytesMax = 64 << 20;        // half a million certificates
constexpr auto kEarlier = std::chrono::minutes(5);  // clocks of those who look at a new certificate may be late
constexpr mode_t kForAll = 0644;

Failure NoRandomness() {
  return {net_real::kExitInternal, "internal", "OpenSSL could not create a key or a certificate",
          "check OpenSSL's configuration (openssl.cnf or OPENSSL_CONF) and the free memory"};
}

// There may be somebody's file behind an error, too.
bool Exists(const std::string& path) {
  struct stat status {};
  return lstat(path.c_str(), &status) == 0 || errno != ENOENT;
}

// `mode` is as for access(2). Other errors than a missing permission are left to whoever uses the directory.
std::optional<Failure> CheckAccess(const std::string& directory, int mode) {
  if (faccessat(AT_FDCWD, directory.c_str(), mode, AT_EACCESS) == 0 || errno != EACCES) return std::nullopt;
  return Failure{net_real::kExitDirectory, "bad_directory", "cannot use " + Escaped(directory) + ": Permission denied",
                 "run this as the owner of that directory"};
}

std::optional<Failure> MakeDirectory(const std::string& path) {
  if (mkdir(path.c_str(), 0700) == 0) return std::nullopt;
  std::error_code ignored;
  const int error = errno == EEXIST ? ENOTDIR : errno;
  if (std::filesystem::is_directory(path, ignored)) return CheckAccess(path, X_OK);
  return Failure{net_real::kExitIo, "cannot_write", "cannot create " + Escaped(path) + ": " + std::strerror(error),
                 "check the parent directory and its permissions"};
}

}  // namespace

std::optional<Failure> ReadCertificates(const std::string& path, std::vector<X509Ptr>* found) {
  std::string text;
  if (auto failure = net_real::ReadTextFile(path, kPemBytesMax, &text)) return failure;
  net_real::PemCertificates read = net_real::CertificatesOf(text);
  *found = std::move(read.found);
  if (!read.whole) {
    return Failure{net_real::kExitBadData, "damaged", "a certificate in " + Escaped(path) + " is damaged or truncated",
                   "restore it from a copy"};
  }
  if (!found->empty()) return std::nullopt;
  return Failure{net_real::kExitBadData, "no_certificate", Escaped(path) + " contains no certificate",
                 "specify a PEM file with a certificate, not only a key"};
}

namespace {

// Whoever names a wrong directory would end the identity of somebody else.
std::optional<Failure> CheckFormer(const std::string& path, const std::string& uri) {
  std::vector<X509Ptr> former;
  if (auto failure = ReadCertificates(path, &former)) return failure;
  if (net_real::UrisOf(former[0].get()) == std::vector<std::string>{uri}) return std::nullopt;
  return Failure{net_real::kExitDirectory, "exists", Escaped(path) + " is not the certificate of " + uri,
                 "name another directory, or remove the file first"};
}

std::optional<Failure> CheckPlace(const CertificateOrder& order) {
  const std::string self = order.directory + "/self.pem";
  if (auto failure = MakeDirectory(order.directory)) return failure;
  if (Exists(order.directory + "/ca.key")) {
    return Failure{net_real::kExitDirectory, "exists",
                   Escaped(order.directory) + " contains a CA key, which must be stored apart from other keys",
                   "name another directory"};
  }
  for (const std::string& path : {self, order.directory + "/ca.pem"}) {
    if (!order.renew && Exists(path)) {
      return Failure{net_real::kExitDirectory, "exists", Escaped(path) + " already exists",
                     "use another directory, or pass --renew to renew that certificate"};
    }
  }
  return Exists(self) ? CheckFormer(self, net_real::UriOf(order.name)) : std::nullopt;
}

// While a cell goes from one CA to another, its members trust both.
std::optional<Failure> Trust(X509* authority, const std::string& path) {
  std::vector<X509Ptr> trusted;
  if (Exists(path)) {
    if (auto failure = ReadCertificates(path, &trusted)) return failure;
  }
  std::string text;
  for (const X509Ptr& one : trusted) {
    if (X509_cmp(one.get(), authority) == 0) return std::nullopt;
    text += net_real::PemOf(one.get());
  }
  return WriteWholeFile(path, text + net_real::PemOf(authority), kForAll);
}

// The serial numbers that `issued` has for `uri`.
std::optional<Failure> FindIssued(const std::string& path, const std::string& uri, std::vector<std::string>* serials) {
  std::string text;
  if (auto failure = net_real::ReadTextFile(path, kIssuedBytesMax, &text)) return failure;
  std::istringstream lines(text);
  std::string line;
  for (size_t number = 1; std::getline(lines, line); ++number) {
    if (net_real::Trimmed(line).empty()) continue;
    std::istringstream words(line);
    std::string serial;
    std::string end;
    std::string named;
    if (!(words >> serial >> end >> named) || !net_real::ParseTlsName(named).has_value()) {
      return Failure{
          net_real::kExitBadData, "damaged",
          "line " + std::to_string(number) + " of " + Escaped(path) + " is not a serial number, an expiry time and a URI",
          "repair the file: unlisted certificates cannot be revoked"};
    }
    if (named == uri) serials->push_back(serial);
  }
  return std::nullopt;
}

}  // namespace

std::optional<Failure> CertificateAuthority::Make(const std::string& directory, const std::string& cell, TimePoint now) {
  if (auto failure = MakeDirectory(directory)) return failure;
  for (const char* name : {"/ca.pem", "/ca.key", "/issued", "/revoked"}) {
    if (!Exists(directory + name)) continue;
    return Failure{net_real::kExitDirectory, "exists", Escaped(directory + name) + " already exists", "name another directory"};
  }
  const KeyPtr key = net_real::NewKey();
  const net_real::Validity validity{now - kEarlier, now + hours(24) * kAuthorityDays};
  const X509Ptr certificate = key == nullptr ? nullptr : net_real::NewAuthority(cell, validity, key.get());
  if (certificate == nullptr) return NoRandomness();
  if (auto failure = WriteWholeFile(directory + "/ca.key", net_real::PemOf(key.get()))) return failure;
  if (auto failure = WriteWholeFile(directory + "/issued", "", kForAll)) return failure;
  return WriteWholeFile(directory + "/ca.pem", net_real::PemOf(certificate.get()), kForAll);
}

CertificateAuthority::~CertificateAuthority() {
  if (lock_ >= 0) close(lock_);
}

std::optional<Failure> CertificateAuthority::Open(const std::string& directory) {
  directory_ = directory;
  if (auto failure = CheckAccess(directory, R_OK | X_OK)) return failure;
  if (!Exists(File("ca.pem"))) {
    return Failure{net_real::kExitDirectory, "no_ca", Escaped(directory) + " contains no CA",
                   "specify a CA directory, or create one with 'bramah cert ca'"};
  }
  lock_ = open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (lock_ < 0 || flock(lock_, LOCK_EX) != 0) {
    return Failure{net_real::kExitDirectory, "no_ca", "cannot use " + Escaped(directory) + ": " + std::strerror(errno),
                   "name the directory of a CA"};
  }
  return Load();
}

std::optional<Failure> CertificateAuthority::Load() {
  std::vector<X509Ptr> found;
  if (auto failure = ReadCertificates(File("ca.pem"), &found)) return failure;
  certificate_ = std::move(found[0]);
  cell_ = net_real::CellOf(certificate_.get());
  if (cell_.empty()) {
    return Failure{net_real::kExitDirectory, "no_ca", Escaped(File("ca.pem")) + " is not a cell's CA",
                   "specify a directory created by 'bramah cert ca'"};
  }
  std::string text;
  if (auto failure = net_real::ReadTextFile(File("ca.key"), kPemBytesMax, &text)) return failure;
  key_ = net_real::KeyOf(text);
  if (key_ == nullptr) {
    return Failure{net_real::kExitBadData, "damaged",
                   Escaped(File("ca.key")) + " contains no key that can be read without a password", "restore it from a copy"};
  }
  if (EVP_PKEY_eq(X509_get0_pubkey(certificate_.get()), key_.get()) == 1) return std::nullopt;
  return Failure{net_real::kExitDirectory, "wrong_key", Escaped(File("ca.key")) + " does not match the ca.pem in its directory",
                 "restore the matching key"};
}

std::optional<Failure> CertificateAuthority::Note(const X509* made, const std::string& uri) const {
  std::string text;
  if (auto failure = net_real::ReadTextFile(File("issued"), kIssuedBytesMax, &text)) return failure;
  if (!text.empty() && text.back() != '\n') text += '\n';
  text += net_real::SerialOf(made) + " " + UtcText(net_real::EndOf(made)) + " " + uri + "\n";
  return WriteWholeFile(File("issued"), text, kForAll);
}

std::optional<Failure> CertificateAuthority::Issue(const CertificateOrder& order, TimePoint now, X509Ptr* made) {
  const TimePoint last = net_real::EndOf(certificate_.get()).value_or(TimePoint::min());
  if (last < now) {
    return Failure{net_real::kExitConfig, "expired", "the CA in " + Escaped(directory_) + " has expired",
                   "create a new one in another directory"};
  }
  if (auto failure = CheckPlace(order)) return failure;
  const KeyPtr key = net_real::NewKey();
  const net_real::Validity validity{now - kEarlier, std::min(now + hours(24) * order.days, last)};
  if (key != nullptr)
    *made = net_real::NewCertificate(order.name, validity, key.get(), certificate_.get(), key_.get(), order.hosts);
  if (*made == nullptr) return NoRandomness();
  // First, for what is not noted cannot be revoked.
  if (auto failure = Note(made->get(), net_real::UriOf(order.name))) return failure;
  if (auto failure = Trust(certificate_.get(), order.directory + "/ca.pem")) return failure;
  return WriteWholeFile(order.directory + "/self.pem", net_real::PemOf(key.get()) + net_real::PemOf(made->get()));
}

std::optional<Failure> CertificateAuthority::Revoke(const net_real::TlsName& name, Revocation* done) {
  std::vector<std::string> serials;
  const std::string uri = net_real::UriOf(name);
  if (auto failure = FindIssued(File("issued"), uri, &serials)) return failure;
  if (serials.empty()) {
    return Failure{net_real::kExitUsage, "unknown_name", Escaped(directory_) + " has issued no certificate to " + uri,
                   "look for the name in " + Escaped(File("issued"))};
  }
  std::string text;
  if (Exists(File("revoked"))) {
    if (auto failure = net_real::ReadTextFile(File("revoked"), kIssuedBytesMax, &text)) return failure;
  }
  std::istringstream words(text);
  std::set<std::string> revoked;
  for (std::string word; words >> word;) revoked.insert(word);
  if (!text.empty() && text.back() != '\n') text += '\n';
  for (const std::string& serial : serials) {
    if (!revoked.insert(serial).second) continue;
    text += serial + "\n";
    ++done->added;
  }
  done->serials = serials.size();
  return done->added == 0 ? std::nullopt : WriteWholeFile(File("revoked"), text, kForAll);
}

}  // namespace bramah::cli
