// TlsDirectory: the files that say who a process is and whom it trusts, and what follows from them. They may be replaced while it runs.
//
// self.pem   private key and certificate in one file, so that both are replaced at once, and what is between it and its CA
// ca.pem     certificates of the CAs that are trusted
// revoked    serial numbers that are refused, one in a line; may be missing. A running process forgets none
// mode       accept, dial or require; missing at the start: require
//
// Or as Kubernetes mounts them: tls.crt and tls.key for self.pem, ca.crt for ca.pem.
#ifndef BRAMAH_NET_REAL_TLS_TLS_DIRECTORY_H_
#define BRAMAH_NET_REAL_TLS_TLS_DIRECTORY_H_

#include <openssl/ssl.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/problem.h"
#include "core/base/time.h"
#include "net_real/base/failure.h"
#include "net_real/tls/tls_identity.h"

namespace bramah::net_real {

// How a replica goes from plaintext to TLS, step by step.
enum class TlsMode {
  kAccept,   // takes both, and dials in plaintext
  kDial,     // takes both, and dials with TLS
  kRequire,  // nothing but TLS
};
const char* NameOf(TlsMode mode);

struct TlsAuthority {
  std::string name;
  std::string sha256;  // of its certificate, in lower-case hexadecimal digits
  std::chrono::system_clock::time_point end;
};

struct TlsSetup {
  std::shared_ptr<SSL_CTX> context;
  TlsIdentity self;
  TlsMode mode = TlsMode::kRequire;
  std::set<std::string> revoked;
  std::vector<TlsAuthority> trusted;
  std::string authority;  // the sha256 of that one of them from which the own certificate comes
  std::string warning;  // cause, "; " and remedy; empty: none
  std::string unused;   // the same, about a part of the files that is not in force

  bool Trusts(const std::string& sha256) const;
  // Whether the certificate of `peer`, which passed a handshake earlier, has been revoked since or its CA removed.
  bool Disowns(const TlsIdentity& peer) const { return revoked.contains(peer.serial) || !Trusts(peer.authority); }
};

// The `unused` of a setup whose own certificate is in its list `revoked`.
inline constexpr char kOwnCertificateRevoked[] = "its own certificate is revoked, so its peers reject it; renew it";

class TlsDirectory {
 public:
  static constexpr Duration kLookEvery = 10 * kSecond;

  // Whose files they have to be.
  struct Owner {
    std::string cell = {};        // of a replica
    uint32_t replica = 0;         // its number, or kAnyReplica; 0: any principal, in any cell
    std::chrono::days grace{0};   // for so long certificates of replicas are accepted although they have ended, also its own
    bool proxy = false;           // instead of all that: a proxy
    bool among_principals = false;  // as in TlsTexts
  };

  // Exit 78 if they are not good.
  std::optional<Failure> Open(const std::string& path, const Owner& owner);

  // Looks whether they have changed, unless it has looked within kLookEvery. What is good comes into force; else what was in force
  // stays so. Returns a line for the log about either; empty: nothing is new. REQUIRES: Open was successful, as the next.
  std::string Refresh(Time now);
  const TlsSetup& current() const { return *setup_; }
  // Why the files as they are now are not in force, cause and remedy; empty: they are.
  const std::string& problem() const { return problem_; }

 private:
  struct Texts;
  // Returns what is wrong.
  std::optional<Problem> Load(const Texts& texts, TlsSetup* setup) const;
  // Adds to `setup` the revocations in force that its files have dropped, and returns a warning if there are any.
  std::string KeepRevocations(TlsSetup* setup) const;
  // `verdict` is JudgeOwnCertificate's.
  std::optional<Problem> ProblemOfSelf(const TlsSetup& setup, int verdict) const;

  std::string path_;
  Owner owner_;
  Time looked_at_ = 0;  // 0: not since Open
  std::string seen_;  // all that was in the files when they were read last
  std::string problem_;
  std::optional<TlsSetup> setup_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_TLS_DIRECTORY_H_
