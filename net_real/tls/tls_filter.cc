#include "net_real/tls/tls_filter.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/x509_vfy.h>

#include <algorithm>
#include <array>
#include <utility>

#include "net_real/tls/tls_context.h"

namespace bramah::net_real {
namespace {

constexpr size_t kRecordBytes = 16 << 10;  // as much as the peer may say at a time
constexpr char kProcessExits[] = "this process is exiting and has cleaned up OpenSSL; close its sessions earlier";

// Why this end does not accept the peer's certificate.
std::string JudgmentOf(long verdict) {
  switch (verdict) {
    case X509_V_ERR_CERT_HAS_EXPIRED: return "the peer's certificate has expired; renew it, or correct this machine's clock";
    case X509_V_ERR_CERT_NOT_YET_VALID: return "the peer's certificate is not valid yet; synchronize the clocks of both machines";
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:  // of another one of the same name
      return "the peer's certificate was issued by a CA that is not in ca.pem; add that CA, or give the peer another certificate";
    case X509_V_ERR_HOSTNAME_MISMATCH:
      return "the peer's certificate belongs to another cell; use endpoints and certificates of one cell";
    case X509_V_ERR_APPLICATION_VERIFICATION:
      return "the peer's certificate names no replica or principal of a cell; see 'bramah cert show', and issue another";
    case X509_V_ERR_CERT_REVOKED:
      return "the peer's certificate has been revoked; issue another one";
    case X509_V_ERR_INVALID_PURPOSE:
      return "the peer's certificate has the wrong extended key usage; replicas need a certificate from 'bramah cert replica'";
    default:
      return std::string("the peer's certificate is refused: ") + X509_verify_cert_error_string(verdict) + "; issue another one";
  }
}

// What the peer says against this end, or what it has sent instead of TLS.
std::string ComplaintOf(unsigned long error) {
  switch (ERR_GET_REASON(error)) {
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
      return "the peer refuses this side's certificate, which has expired by its clock; renew it, or synchronize the clocks";
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    case SSL_R_TLSV1_ALERT_DECRYPT_ERROR:  // it knows another one of the same name
      return "the peer does not know the CA of this side's certificate; add that CA to its ca.pem";
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
      return "the peer refuses this side's certificate, which belongs to another cell or is not valid yet by the peer's clock; "
             "use endpoints and certificates of one cell, or synchronize the clocks";
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:
      return "the peer refuses the name in this side's certificate; see 'bramah cert show', and issue another";
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
      return "the peer refuses this side's certificate, which has the wrong extended key usage; issue another";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
      return "this side's certificate has been revoked; issue another one";
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
      return "one side presented no certificate; pass a certificate directory with --tls";
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION: return "one side does not support TLS 1.3; upgrade it";
    case SSL_R_NO_APPLICATION_PROTOCOL:
    case SSL_R_TLSV1_ALERT_NO_APPLICATION_PROTOCOL: return "one side speaks TLS, but not Bramah; check the port";
    case SSL_R_WRONG_VERSION_NUMBER:
    case SSL_R_HTTP_REQUEST:
      return "one side does not speak TLS; give it a certificate, or let the other one accept plaintext";
    default: {
      std::array<char, 256> text;
      ERR_error_string_n(error, text.data(), text.size());
      return std::string("the connection failed: ") + text.data() + "; see the peer's log";
    }
  }
}

bool SpeaksBramah(const SSL* ssl) {
  const unsigned char* protocol = nullptr;
  unsigned length = 0;
  SSL_get0_alpn_selected(ssl, &protocol, &length);
  return std::string_view(reinterpret_cast<const char*>(protocol), length) == kTlsProtocol;
}

}  // namespace

const BIO_METHOD* TlsFilter::Pipe() {
  static const BIO_METHOD* const kPipe = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "bramah");
    BIO_meth_set_read_ex(made, ReadIn);
    BIO_meth_set_write_ex(made, WriteOut);
    BIO_meth_set_ctrl(made, Control);
    return made;
  }();
  return kPipe;
}

int TlsFilter::ReadIn(BIO* pipe, char* to, size_t size, size_t* got) {
  std::string_view& in = static_cast<TlsFilter*>(BIO_get_data(pipe))->in_;
  BIO_clear_retry_flags(pipe);
  if (in.empty()) BIO_set_retry_read(pipe);
  *got = in.copy(to, size);
  in.remove_prefix(*got);
  return *got == 0 ? 0 : 1;
}

int TlsFilter::WriteOut(BIO* pipe, const char* from, size_t size, size_t* written) {
  static_cast<TlsFilter*>(BIO_get_data(pipe))->out_.append(from, size);
  *written = size;
  return 1;
}

long TlsFilter::Control(BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1 : 0; }

TlsFilter::TlsFilter(SSL_CTX* context, End end, uint64_t records_per_key)
    : end_(end), records_per_key_(records_per_key) {
  const OpensslUse use;
  if (use.allowed()) ssl_.reset(SSL_new(context));
  if (ssl_ == nullptr) return;
  BIO* const pipe = BIO_new(Pipe());
  BIO_set_data(pipe, this);
  BIO_set_init(pipe, 1);
  SSL_set_bio(ssl_.get(), pipe, pipe);  // which owns it now
  if (end == End::kAcceptsZooKeeper) {
    SSL_set_min_proto_version(ssl_.get(), TLS1_2_VERSION);
    SSL_set_cipher_list(ssl_.get(), "ECDHE+AESGCM:ECDHE+CHACHA20");
    SSL_set_options(ssl_.get(), SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
  }
  if (end != End::kDials) {
    SSL_set_accept_state(ssl_.get());
  } else {
    SSL_set_connect_state(ssl_.get());
    Handshake();  // the first word is this end's
  }
}

TlsIdentity TlsFilter::PeerIdentity() const {
  const OpensslUse use;
  return use.allowed() ? IdentityOfChain(SSL_get0_verified_chain(ssl_.get())) : TlsIdentity();
}

std::string TlsFilter::Handshake() {
  const OpensslUse use;
  if (!use.allowed() || ssl_ == nullptr) return kProcessExits;
  ERR_clear_error();
  const int result = SSL_do_handshake(ssl_.get());
  if (result != 1) return Judge(result);
  if (end_ != End::kAcceptsZooKeeper && !SpeaksBramah(ssl_.get())) return "the peer speaks TLS, but not Bramah; check the port";
  ready_ = true;
  Seal(std::exchange(early_, std::string()));
  return {};
}

std::string TlsFilter::Judge(int result) {
  const int kind = SSL_get_error(ssl_.get(), result);
  if (kind == SSL_ERROR_WANT_READ || kind == SSL_ERROR_WANT_WRITE) return {};
  if (kind == SSL_ERROR_ZERO_RETURN) return "the peer closed the connection; connect again";
  const unsigned long error = ERR_peek_last_error();
  ERR_clear_error();
  if (ERR_GET_REASON(error) == SSL_R_WRONG_VERSION_NUMBER && SSL_is_server(ssl_.get()) == 0) return std::string(kPeerSpeaksNoTls);
  const bool refuses = ERR_GET_REASON(error) == SSL_R_CERTIFICATE_VERIFY_FAILED;
  return refuses ? JudgmentOf(SSL_get_verify_result(ssl_.get())) : ComplaintOf(error);
}

std::string TlsFilter::Open(std::string_view sealed, absl::FunctionRef<bool(std::string_view)> take) {
  in_ = sealed;
  std::string fault = Read(take);
  in_ = {};
  return fault;
}

std::string TlsFilter::Read(absl::FunctionRef<bool(std::string_view)> take) {
  if (!ready_) {
    std::string fault = Handshake();
    if (!ready_) return fault;
  }
  std::array<char, kRecordBytes> plain;
  while (true) {
    size_t got = 0;
    std::string fault = ReadRecord(plain, &got);
    if (got == 0) return fault;
    if (!take({plain.data(), got})) return {};
  }
}

std::string TlsFilter::ReadRecord(std::span<char> plain, size_t* got) {
  const OpensslUse use;
  if (!use.allowed()) return kProcessExits;
  ERR_clear_error();
  const int result = SSL_read_ex(ssl_.get(), plain.data(), plain.size(), got);
  if (result == 1) return {};
  *got = 0;
  return Judge(result);
}

void TlsFilter::Seal(std::string_view plain) {
  if (!ready_) {
    early_.append(plain);
    return;
  }
  const OpensslUse use;
  if (plain.empty() || !use.allowed()) return;
  if (records_ >= records_per_key_ && SSL_key_update(ssl_.get(), SSL_KEY_UPDATE_NOT_REQUESTED) == 1) records_ = 0;
  records_ += (plain.size() + kRecordBytes - 1) / kRecordBytes;
  size_t written = 0;
  SSL_write_ex(ssl_.get(), plain.data(), plain.size(), &written);  // into memory: all or, after a fault, nothing
}

void TlsFilter::Shutdown() {
  const OpensslUse use;
  if (!ready_ || !use.allowed() || (SSL_get_shutdown(ssl_.get()) & SSL_SENT_SHUTDOWN) != 0) return;
  SSL_shutdown(ssl_.get());
  ERR_clear_error();
}

std::string TlsFilter::Sealed() { return std::exchange(out_, std::string()); }

}  // namespace bramah::net_real
