#include "cli/local_cell/cell_certificates.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <vector>

#include "cli/cert/certificate_authority.h"
#include "core/api/principal.h"
#include "net_real/base/input.h"
#include "net_real/base/words.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/tls_name.h"
#include "ui/terminal/output_file.h"

namespace bramah::cli {
namespace {

using net_real::Failure;
using net_real::TlsMode;
namespace fs = std::filesystem;

constexpr uint32_t kLocalDays = 365;  // a cell that runs for longer gets new ones by `cell tls`
constexpr size_t kModeBytesMax = 64;
constexpr const char* kReplicaPrefix = "replica-";

// Empty if there is none.
std::string ReadMode(const std::string& place) {
  std::string text;
  if (net_real::ReadTextFile(place + "/mode", kModeBytesMax, &text).has_value()) return "";
  return std::string(net_real::Trimmed(text));
}

// Needs no room if it is there already.
std::optional<Failure> WriteMode(const std::string& place, const std::string& mode) {
  return ReadMode(place) == mode ? std::nullopt : WriteWholeFile(place + "/mode", mode + "\n");
}

// Whom the certificate in `place` names; empty if there is none.
std::string PrincipalIn(const std::string& place) {
  std::vector<net_real::X509Ptr> found;
  if (ReadCertificates(place + "/self.pem", &found).has_value()) return "";
  const std::vector<std::string> uris = net_real::UrisOf(found[0].get());
  const std::optional<net_real::TlsName> name = uris.empty() ? std::nullopt : net_real::ParseTlsName(uris[0]);
  return name.has_value() ? name->principal : "";
}

bool HasCertificate(const std::string& place) {
  std::error_code ignored;
  return fs::exists(place + "/self.pem", ignored);
}

}  // namespace

std::string CellCertificates::path() const {
  std::error_code error;
  const std::string path = fs::absolute(directory_.path(), error).lexically_normal().string();
  return (error ? directory_.path() : path) + "/tls";
}

bool CellCertificates::exist() const {
  std::error_code ignored;
  return fs::exists(path(), ignored);
}

// Under its name there is all or nothing: what an interrupted command has left is made anew.
std::optional<Failure> CellCertificates::Make(TlsMode mode) const {
  if (exist()) return std::nullopt;
  const std::string part = path() + ".part";
  std::error_code ignored;
  fs::remove_all(part, ignored);
  const auto unwritable = [&part] {
    return Failure{net_real::kExitIo, "cannot_write", "cannot create " + part + ": " + std::strerror(errno),
                   "make the cell's directory writable for this user"};
  };
  if (mkdir(part.c_str(), 0700) != 0) return unwritable();
  const auto now = std::chrono::system_clock::now();
  if (auto failure = CertificateAuthority::Make(part + "/ca", directory_.plan().name, now)) return failure;
  if (auto failure = WriteMode(part, NameOf(mode))) return failure;
  if (rename(part.c_str(), path().c_str()) != 0) return unwritable();
  return std::nullopt;
}

std::optional<Failure> CellCertificates::Renew(const std::string& principal) const {
  for (const auto& [id, endpoint] : directory_.plan().members) {
    if (auto failure = Issue(id, "", ReplicaPath(id))) return failure;
    if (auto failure = Equip(id)) return failure;
  }
  return IssueToUser(principal);
}

std::optional<Failure> CellCertificates::Equip(uint32_t id) const {
  const std::string place = ReplicaPath(id);
  if (!HasCertificate(place)) {
    if (auto failure = Issue(id, "", place)) return failure;
  }
  return WriteMode(place, mode());
}

void CellCertificates::Remove(uint32_t id) const {
  std::error_code ignored;
  fs::remove_all(ReplicaPath(id), ignored);
}

std::string CellCertificates::mode() const {
  const std::string mode = ReadMode(path());
  return mode.empty() ? NameOf(TlsMode::kRequire) : mode;  // as a replica takes it
}

std::optional<Failure> CellCertificates::SetMode(TlsMode mode) const {
  if (auto failure = WriteMode(path(), NameOf(mode))) return failure;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(path(), error)) {
    if (!entry.path().filename().string().starts_with(kReplicaPrefix)) continue;
    if (auto failure = WriteMode(entry.path().string(), NameOf(mode))) return failure;
  }
  return std::nullopt;
}

std::string CellCertificates::UserPrincipal() const { return PrincipalIn(UserPath()); }

std::optional<Failure> CellCertificates::IssueToUser(const std::string& principal) const {
  const std::string present = PrincipalIn(UserPath());
  const std::string name = !principal.empty() ? principal : !present.empty() ? present : login_;
  if (name.empty()) {
    return Failure{net_real::kExitUsage, "usage", "this user has no login name, which a certificate requires",
                   "pass --principal"};
  }
  if (name != present && !IsPrincipalName(name)) {
    return Failure{net_real::kExitUsage, "usage", "no ACL can name '" + name + "': " + kPrincipalNameRule,
                   "pass another --principal"};
  }
  if (name != present) unlink((UserPath() + "/self.pem").c_str());  // the CA replaces nobody's certificate by another's
  return Issue(0, name, UserPath());
}

std::optional<Failure> CellCertificates::Issue(uint32_t replica, const std::string& principal, const std::string& place) const {
  CertificateAuthority authority;
  std::optional<Failure> failure = authority.Open(path() + "/ca");
  if (!failure.has_value()) {
    net_real::X509Ptr made;
    CertificateOrder order{{authority.cell(), replica, principal}, kLocalDays, place, /*renew=*/true};
    if (replica != 0) order.hosts = {"localhost", "127.0.0.1"};
    failure = authority.Issue(order, std::chrono::system_clock::now(), &made);
  }
  return HasCertificate(place) ? std::nullopt : failure;
}

}  // namespace bramah::cli
