// SaslServer: the mechanisms by which ZooKeeper clients authenticate, DIGEST-MD5 and Kerberos (GSSAPI). Neither uses the network.
#ifndef BRAMAH_NET_REAL_SASL_SASL_SERVER_H_
#define BRAMAH_NET_REAL_SASL_SASL_SERVER_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/problem.h"
#include "net_real/base/failure.h"
#include "net_real/sasl/sasl_options.h"

namespace bramah::net_real {

// The response to one token of a client.
struct SaslAnswer {
  std::optional<std::string> token = {};  // for the client
  std::string identity = {};              // that the client has proved; empty: the exchange goes on, or has failed
  // Why it has failed. The cause may quote the client unescaped, but holds no secret. The remedy is one of a few fixed texts.
  std::optional<Problem> refusal = {};
};

// Takes the tokens of one client in order. It must not be called again after an identity or a refusal.
using SaslExchange = std::function<SaslAnswer(std::string_view token)>;

class SaslServer {
 public:
  // Checks the files and loads the mechanisms. Fails with exit 78 if a file, a plugin or the library is missing or unusable.
  // `log` gets warnings. The library is global, so a process has one server at a time, and uses it on one thread at a time.
  // REQUIRES: options.enabled().
  static std::optional<Failure> Open(const SaslOptions& options, const std::function<void(const std::string&)>& log,
                                     std::shared_ptr<SaslServer>* server);
  virtual ~SaslServer() = default;

  // Returns a new exchange, whose first token selects the mechanism. It keeps the server alive.
  virtual SaslExchange Begin() = 0;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SASL_SASL_SERVER_H_
