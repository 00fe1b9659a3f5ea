// One end of an encrypted connection, which hears what was said on another one, or something like it.
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>

#include "core/base/check.h"
#include "core/base/problem.h"
#include "net_real/tls/new_certificate.h"
#include "net_real/tls/pem.h"
#include "net_real/tls/tls_context.h"
#include "net_real/tls/tls_filter.h"
#include "tools/fuzz/input.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

using net_real::TlsFilter;

std::shared_ptr<SSL_CTX> MakeContext() {
  const auto now = std::chrono::system_clock::now();
  const net_real::Validity validity{now - std::chrono::hours(1), now + std::chrono::hours(24)};
  const net_real::KeyPtr authority_key = net_real::NewKey();
  const net_real::X509Ptr authority = net_real::NewAuthority("demo", validity, authority_key.get());
  const net_real::KeyPtr key = net_real::NewKey();
  const net_real::X509Ptr self = net_real::NewCertificate({"demo", 1, ""}, validity, key.get(), authority.get(), authority_key.get());
  std::shared_ptr<SSL_CTX> context;
  const auto problem = net_real::MakeTlsContext(
      {net_real::PemOf(key.get()) + net_real::PemOf(self.get()), net_real::PemOf(authority.get())}, &context);
  BRAMAH_CHECK(!problem.has_value());
  return context;
}

}  // namespace

void FuzzTls(std::string_view bytes) {
  static const std::shared_ptr<SSL_CTX> context = MakeContext();
  Input in(bytes);
  const TlsFilter::End end = in.Byte() % 2 == 0 ? TlsFilter::End::kAccepts : TlsFilter::End::kDials;
  const size_t piece = 1 + in.Byte() * size_t{16};
  TlsFilter filter(context.get(), end);
  std::string_view rest = in.Rest();
  std::string fault;
  while (!rest.empty() && fault.empty()) {
    fault = filter.Open(rest.substr(0, piece), [](std::string_view) -> bool { BRAMAH_CHECK(false); });
    rest.remove_prefix(std::min(piece, rest.size()));
    filter.Seal("said too early");
    filter.Sealed();
  }
  BRAMAH_CHECK(!filter.ready() && filter.peer() == nullptr);
  BRAMAH_CHECK(fault.empty() || !Problem::FromLine(fault).remedy.empty());
}

}  // namespace bramah::fuzz
