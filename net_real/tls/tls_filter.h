// TlsFilter: one end of a TLS connection, without its socket. What comes from the peer goes in and what goes to the peer comes out, in
// whatever pieces, so a filter may begin with bytes that were read already, and move from thread to thread.
#ifndef BRAMAH_NET_REAL_TLS_TLS_FILTER_H_
#define BRAMAH_NET_REAL_TLS_TLS_FILTER_H_

#include <openssl/ssl.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "net_real/tls/openssl_ptr.h"
#include "net_real/tls/openssl_use.h"
#include "net_real/tls/tls_identity.h"

namespace bramah::net_real {

// The fault of a dialling end whose peer responds in plaintext.
inline constexpr std::string_view kPeerSpeaksNoTls =
    "the peer does not speak TLS; start that replica with --tls and its certificate, or connect without TLS";

class TlsFilter {
 public:
  // ZooKeeper's clients offer no ALPN, and Java's speaks TLS 1.2 unless it is told otherwise.
  enum class End { kDials, kAccepts, kAcceptsZooKeeper };

  // AES-GCM allows 2^24.5 records for one key [RFC 8446 §5.5], and OpenSSL does not change keys by itself.
  static constexpr uint64_t kRecordsPerKey = 1 << 23;

  // `context` is shared: the caller may give it up. See MakeTlsContext.
  TlsFilter(SSL_CTX* context, End end, uint64_t records_per_key = kRecordsPerKey);
  TlsFilter(const TlsFilter&) = delete;

  // Takes the next bytes of the peer and gives `take` what they say, borrowed for the call; ends early when that returns false. Returns
  // why the connection is over, cause and remedy; then Sealed() still tells the peer. Empty: it is not.
  std::string Open(std::string_view sealed, absl::FunctionRef<bool(std::string_view plain)> take);
  // What is said before the handshake is done waits for that.
  void Seal(std::string_view plain);
  // Adds close_notify to Sealed(), once [RFC 8446 §6.1]. Nothing can be sealed after it.
  void Shutdown();
  // Takes out what is to be sent to the peer.
  std::string Sealed();

  // Whether both ends have shown who they are.
  bool ready() const { return ready_; }
  // The peer's certificate; null before ready().
  const X509* peer() const { return ready_ ? SSL_get0_peer_certificate(ssl_.get()) : nullptr; }
  // The same certificate with its verified chain. REQUIRES: ready().
  TlsIdentity PeerIdentity() const;

 private:
  // Where the library reads and writes: what is here, without a copy.
  static const BIO_METHOD* Pipe();
  static int ReadIn(BIO* pipe, char* to, size_t size, size_t* got);
  static int WriteOut(BIO* pipe, const char* from, size_t size, size_t* written);
  static long Control(BIO* pipe, int command, long number, void* pointer);

  std::string Read(absl::FunctionRef<bool(std::string_view plain)> take);
  // Decrypts the next bytes into `plain` and sets `got` to their number, which is 0 at the end of the input or after a fault.
  std::string ReadRecord(std::span<char> plain, size_t* got);
  std::string Handshake();
  // Says what is wrong, after a call of the library that returned `result`; empty: nothing but that the peer has to say more.
  std::string Judge(int result);

  std::string_view in_;  // what Open was given and the library has not read yet
  std::string out_;
  std::unique_ptr<SSL, GuardedFree<SSL_free>> ssl_;  // Null if the process was exiting when this filter was made.
  std::string early_;  // said before ready_
  bool ready_ = false;
  const End end_;
  const uint64_t records_per_key_;
  uint64_t records_ = 0;  // sent with the present key
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_TLS_FILTER_H_
