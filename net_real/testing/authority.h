// A CA that puts its name to whatever a test wants, in one cell.
#ifndef BRAMAH_NET_REAL_TESTING_AUTHORITY_H_
#define BRAMAH_NET_REAL_TESTING_AUTHORITY_H_

#include <chrono>
#include <string>

#include "net_real/tls/new_certificate.h"
#include "net_real/tls/openssl_ptr.h"
#include "net_real/tls/pem.h"
#include "net_real/tls/tls_name.h"

namespace bramah::net_real {

inline constexpr std::chrono::hours kDay{24};

class TestAuthority {
 public:
  explicit TestAuthority(const std::string& cell = "demo") : self_(NewAuthority(cell, Between(-1000 * kDay, 1000 * kDay), key_.get())) {}

  std::string certificate() const { return PemOf(self_.get()); }

  // Key and certificate, as in self.pem; `begins` and `ends` are distances from now.
  std::string Issue(const TlsName& name, std::chrono::hours begins = -kDay, std::chrono::hours ends = kDay) const {
    const KeyPtr key = NewKey();
    return PemOf(key.get()) + PemOf(NewCertificate(name, Between(begins, ends), key.get(), self_.get(), key_.get()).get());
  }

 private:
  static Validity Between(std::chrono::hours begins, std::chrono::hours ends) {
    const auto now = std::chrono::system_clock::now();
    return {now + begins, now + ends};
  }

  const KeyPtr key_ = NewKey();
  const X509Ptr self_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TESTING_AUTHORITY_H_
