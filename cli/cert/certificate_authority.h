// A CA for one cell that lives in a directory, for development and for those who have no other.
//
// ca.pem   its certificate, for everybody
// ca.key   its key. Whoever has it can be anybody in the cell
// issued   a line for each certificate: serial number, end, URI
// revoked  serial numbers that replicas are to refuse, one in a line
#ifndef BRAMAH_CLI_CERT_CERTIFICATE_AUTHORITY_H_
#define BRAMAH_CLI_CERT_CERTIFICATE_AUTHORITY_H_

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "net_real/base/failure.h"
#include "net_real/tls/openssl_ptr.h"
#include "net_real/tls/tls_name.h"

namespace bramah::cli {

// The certificates in a PEM file, at least one. Exit 65 if there is none, or if one is damaged: `found` has those before it.
std::optional<net_real::Failure> ReadCertificates(const std::string& path, std::vector<net_real::X509Ptr>* found);

constexpr uint32_t kAuthorityDays = 3652;  // ten years

struct CertificateOrder {
  net_real::TlsName name;               // one that may be, in the cell of the CA
  uint32_t days = 0;                    // but not beyond the end of the CA
  std::string directory;                // gets self.pem, which is key and certificate, and ca.pem; made if missing
  bool renew = false;                   // whether files there may be replaced
  std::vector<std::string> hosts = {};  // see NewCertificate
};

struct Revocation {
  size_t serials = 0;  // of that name
  size_t added = 0;    // those that were not revoked before
};

class CertificateAuthority {
 public:
  using TimePoint = std::chrono::system_clock::time_point;

  // Makes one. Exit 73 if there is a part of one already.
  static std::optional<net_real::Failure> Make(const std::string& directory, const std::string& cell, TimePoint now);

  CertificateAuthority() = default;
  CertificateAuthority(const CertificateAuthority&) = delete;
  CertificateAuthority& operator=(const CertificateAuthority&) = delete;
  ~CertificateAuthority();

  // Waits for others that use it. Exit 73 if there is none (`no_ca`) or its key is another's, 65 if it cannot be understood.
  std::optional<net_real::Failure> Open(const std::string& directory);
  const std::string& cell() const { return cell_; }
  X509* certificate() const { return certificate_.get(); }

  // The rest only after Open. `made` is what self.pem has got.
  std::optional<net_real::Failure> Issue(const CertificateOrder& order, TimePoint now, net_real::X509Ptr* made);
  // Every certificate that it has issued to `name`; exit 64 if there is none.
  std::optional<net_real::Failure> Revoke(const net_real::TlsName& name, Revocation* done);

 private:
  std::optional<net_real::Failure> Load();
  std::optional<net_real::Failure> Note(const X509* made, const std::string& uri) const;
  std::string File(const char* name) const { return directory_ + "/" + name; }

  std::string directory_;
  int lock_ = -1;
  std::string cell_;
  net_real::X509Ptr certificate_;
  net_real::KeyPtr key_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CERT_CERTIFICATE_AUTHORITY_H_
