#include "cli/dashboard/page_access.h"

#include <openssl/crypto.h>

#include "absl/strings/ascii.h"

namespace bramah::cli {

std::optional<std::string> AdmittedPath(const net_real::HttpRequest& request, const std::string& token) {
  const size_t port = request.host.find(':', request.host.starts_with('[') ? request.host.find(']') : 0);
  const std::string host = absl::AsciiStrToLower(request.host.substr(0, port));
  if (host != "127.0.0.1" && host != "[::1]" && host != "localhost") return std::nullopt;
  const std::string prefix = "/" + token + "/";
  if (request.path.size() < prefix.size() || CRYPTO_memcmp(request.path.data(), prefix.data(), prefix.size()) != 0)
    return std::nullopt;
  return request.path.substr(prefix.size());
}

}  // namespace bramah::cli
