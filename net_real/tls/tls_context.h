// The rules of every encrypted connection, with who this process is and whom it trusts, made of the texts of PEM files.
//
// TLS 1.3 only, but see TlsFilter::End; both ends show certificates; nothing is resumed or said early, for that could be
// replayed. The peer's certificate has to name a replica or a principal of a cell that this side's names, too.
#ifndef BRAMAH_NET_REAL_TLS_TLS_CONTEXT_H_
#define BRAMAH_NET_REAL_TLS_TLS_CONTEXT_H_

#include <openssl/ssl.h>

#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/base/problem.h"
#include "net_real/tls/openssl_ptr.h"
#include "net_real/tls/tls_identity.h"

namespace bramah::net_real {

// Whoever speaks TLS says that this comes inside; another program's port would not.
inline constexpr std::string_view kTlsProtocol = "bramah/1";

struct TlsTexts {
  std::string self;               // private key and certificate, with those between it and its CA
  std::string trusted;            // certificates of CAs
  std::set<std::string> revoked = {};  // serial numbers, as SerialOf has them
  std::chrono::days grace{0};     // for so long the certificate of a replica is accepted although it has ended
  bool among_principals = false;  // the dialled end is a principal too, whose certificate is valid only for TLS clients
};

// Creates `context` from the texts, or returns what is wrong with them.
std::optional<Problem> MakeTlsContext(const TlsTexts& texts, std::shared_ptr<SSL_CTX>* context);

// Whether others that trust the same CAs would accept the certificate of `context` now: why not, as a number of X509_verify_cert;
// X509_V_OK: they would. A replica's has to be valid for both ends of a connection. `self` gets what is known of its chain.
int JudgeOwnCertificate(SSL_CTX* context, TlsIdentity* self);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_TLS_CONTEXT_H_
