#include "net_real/tls/tls_context.h"

#include <openssl/err.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "net_real/tls/openssl_ptr.h"
#include "net_real/tls/openssl_use.h"
#include "net_real/tls/pem.h"
#include "net_real/tls/tls_identity.h"

namespace bramah::net_real {
namespace {

std::string Offer() { return static_cast<char>(kTlsProtocol.size()) + std::string(kTlsProtocol); }

int ChooseProtocol(SSL*, const unsigned char** chosen, unsigned char* length, const unsigned char* offered, unsigned size, void*) {
  static const std::string kOurs = Offer();
  unsigned char* found = nullptr;
  const int result = SSL_select_next_proto(&found, length, reinterpret_cast<const unsigned char*>(kOurs.data()),
                                           static_cast<unsigned>(kOurs.size()), offered, size);
  *chosen = found;
  return result == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

// What a context knows of peers beyond their CAs; it owns this.
struct PeerRules {
  std::vector<std::string> cells;
  std::set<std::string> revoked;
  std::chrono::days grace;
};

void FreeRules(void*, void* rules, CRYPTO_EX_DATA*, int, long, void*) { delete static_cast<PeerRules*>(rules); }

int RulesIndex() {
  static const int kIndex = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, FreeRules);
  return kIndex;
}

const PeerRules& RulesOf(X509_STORE_CTX* judged) {
  const auto* const ssl = static_cast<const SSL*>(X509_STORE_CTX_get_ex_data(judged, SSL_get_ex_data_X509_STORE_CTX_idx()));
  return *static_cast<const PeerRules*>(SSL_CTX_get_ex_data(SSL_get_SSL_CTX(ssl), RulesIndex()));
}

// Called for each fault of a chain, and for each certificate in it that is good.
int JudgePeer(int good, X509_STORE_CTX* judged) {
  if (X509_STORE_CTX_get_error_depth(judged) != 0) return good;
  const PeerRules& rules = RulesOf(judged);
  const TlsIdentity peer = IdentityOf(X509_STORE_CTX_get_current_cert(judged));
  if (good == 0) {
    const bool ended = X509_STORE_CTX_get_error(judged) == X509_V_ERR_CERT_HAS_EXPIRED;
    if (!ended || peer.replica == 0 || std::chrono::system_clock::now() - rules.grace > peer.end) return 0;
    X509_STORE_CTX_set_error(judged, X509_V_OK);
    return 1;
  }
  const auto refuse = [judged](int why) {
    X509_STORE_CTX_set_error(judged, why);
    return 0;
  };
  if (peer.cells.empty()) return refuse(X509_V_ERR_APPLICATION_VERIFICATION);
  const auto is_in = [&peer](const std::string& cell) { return peer.IsIn(cell); };
  if (std::none_of(rules.cells.begin(), rules.cells.end(), is_in)) return refuse(X509_V_ERR_HOSTNAME_MISMATCH);
  return rules.revoked.contains(peer.serial) ? refuse(X509_V_ERR_CERT_REVOKED) : 1;
}

void SetRules(SSL_CTX* context) {
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, JudgePeer);
  // With the default a handshake took four times as long. In TLS 1.2 the list also limits the curves of certificates.
  SSL_CTX_set1_groups_list(context, "X25519:P-256:secp384r1:secp521r1");
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  // Both ends know the CAs: nobody has to send them.
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_alpn_select_cb(context, ChooseProtocol, nullptr);
  const std::string offer = Offer();
  SSL_CTX_set_alpn_protos(context, reinterpret_cast<const unsigned char*>(offer.data()), static_cast<unsigned>(offer.size()));
}

// Files list a chain in either order, so the own certificate is the one that matches the key.
void MoveOwnToFront(const EVP_PKEY* key, std::vector<X509Ptr>& chain) {
  const auto matches = [key](const X509Ptr& certificate) { return X509_check_private_key(certificate.get(), key) == 1; };
  const auto own = std::find_if(chain.begin(), chain.end(), matches);
  ERR_clear_error();
  if (own != chain.end()) std::rotate(chain.begin(), own, own + 1);
}

// OpenSSL trusts only roots by default. That stays so if every CA is listed with its root, whose constraints then apply.
void TrustAuthorities(const std::vector<X509Ptr>& trusted, X509_STORE* store) {
  for (const X509Ptr& ca : trusted) {
    X509_STORE_add_cert(store, ca.get());
    const auto issued = [&ca](const X509Ptr& other) { return X509_check_issued(other.get(), ca.get()) == X509_V_OK; };
    if (std::none_of(trusted.begin(), trusted.end(), issued)) X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
  }
}

int VerifyOwnFor(int purpose, SSL_CTX* context, TlsIdentity* self) {
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, &chain);
  X509* const own = SSL_CTX_get0_certificate(context);
  const OpensslPtr<X509_STORE_CTX, X509_STORE_CTX_free> judged(X509_STORE_CTX_new());
  X509_STORE_CTX_init(judged.get(), SSL_CTX_get_cert_store(context), own, chain);
  X509_STORE_CTX_set_purpose(judged.get(), purpose);
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(judged.get()), SSL_CTX_get_security_level(context));
  X509_verify_cert(judged.get());
  ERR_clear_error();
  const STACK_OF(X509)* const found = X509_STORE_CTX_get0_chain(judged.get());
  *self = sk_X509_num(found) > 0 ? IdentityOfChain(found) : IdentityOf(own);
  return X509_STORE_CTX_get_error(judged.get());
}

}  // namespace

std::optional<Problem> MakeTlsContext(const TlsTexts& texts, std::shared_ptr<SSL_CTX>* context) {
  const KeyPtr key = KeyOf(texts.self);
  if (key == nullptr) return Problem{"no unencrypted private key was found", "add one in PEM format"};
  PemCertificates chain = CertificatesOf(texts.self);
  const PemCertificates trusted = CertificatesOf(texts.trusted);
  if (!chain.whole || !trusted.whole) return Problem{"a certificate is damaged or truncated", "copy the file again"};
  if (chain.found.empty()) return Problem{"the private key has no certificate", "add it in PEM format"};
  if (trusted.found.empty()) return Problem{"no trusted CA was found", "add its certificate to ca.pem"};
  MoveOwnToFront(key.get(), chain.found);
  TlsIdentity self = IdentityOf(chain.found.front().get());
  if (self.cells.empty())
    return Problem{"the certificate names no replica or principal of a cell", "see 'bramah cert show', and issue another"};
  std::shared_ptr<SSL_CTX> made(SSL_CTX_new(TLS_method()), GuardedFree<SSL_CTX_free>());
  if (made == nullptr) {
    ERR_clear_error();
    return Problem{"OpenSSL offers no algorithms for TLS",
                   "check its configuration, openssl.cnf or the file that OPENSSL_CONF names"};
  }
  SetRules(made.get());
  if (texts.among_principals) SSL_CTX_set_purpose(made.get(), X509_PURPOSE_SSL_CLIENT);
  SSL_CTX_set_ex_data(made.get(), RulesIndex(), new PeerRules{std::move(self.cells), texts.revoked, texts.grace});
  SSL_CTX_use_certificate(made.get(), chain.found.front().get());
  for (size_t i = 1; i < chain.found.size(); ++i) SSL_CTX_add1_chain_cert(made.get(), chain.found[i].get());
  TrustAuthorities(trusted.found, SSL_CTX_get_cert_store(made.get()));
  const bool fits = SSL_CTX_use_PrivateKey(made.get(), key.get()) == 1 && SSL_CTX_check_private_key(made.get()) == 1;
  ERR_clear_error();
  if (!fits)
    return Problem{"the private key does not match the certificate", "use a key and certificate that were issued together"};
  *context = std::move(made);
  return std::nullopt;
}

// Expiry comes last, because a grace period may excuse it.
int JudgeOwnCertificate(SSL_CTX* context, TlsIdentity* self) {
  const int as_client = VerifyOwnFor(X509_PURPOSE_SSL_CLIENT, context, self);
  if (!self->serves() || (as_client != X509_V_OK && as_client != X509_V_ERR_CERT_HAS_EXPIRED)) return as_client;
  return VerifyOwnFor(X509_PURPOSE_SSL_SERVER, context, self);
}

}  // namespace bramah::net_real
