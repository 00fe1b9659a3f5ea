// OpenSSL's objects, freed by whoever owns them.
#ifndef BRAMAH_NET_REAL_TLS_OPENSSL_PTR_H_
#define BRAMAH_NET_REAL_TLS_OPENSSL_PTR_H_

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/x509.h>

#include <memory>

namespace bramah::net_real {

template <auto kFree>
struct OpensslFree {
  template <typename T>
  void operator()(T* object) const {
    kFree(object);
  }
};

template <typename T, auto kFree>
using OpensslPtr = std::unique_ptr<T, OpensslFree<kFree>>;

using BioPtr = OpensslPtr<BIO, BIO_free>;
using KeyPtr = OpensslPtr<EVP_PKEY, EVP_PKEY_free>;
using X509Ptr = OpensslPtr<X509, X509_free>;

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_OPENSSL_PTR_H_
