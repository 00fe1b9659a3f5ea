// OpensslUse: keeps a fork and the exit of the process out of a thread's calls of OpenSSL.
//
// The child of a fork would inherit OpenSSL's locks as the thread holds them, and OpenSSL's exit handler frees the tables that
// the thread reads. A program that uses the library cannot prevent either, because the thread is not its own.
#ifndef BRAMAH_NET_REAL_TLS_OPENSSL_USE_H_
#define BRAMAH_NET_REAL_TLS_OPENSSL_USE_H_

namespace bramah::net_real {

// A fork and OpenSSL's clean-up wait while any thread has one. So its scope must not block, nor call the program. Uses may nest.
class OpensslUse {
 public:
  OpensslUse();
  OpensslUse(const OpensslUse&) = delete;
  ~OpensslUse();

  // Returns false once the program has cleaned OpenSSL up. Nothing of it may be called then, not even to free an object.
  bool allowed() const { return allowed_; }

 private:
  bool allowed_ = false;
};

// Frees an object of OpenSSL on any thread. After the clean-up it leaves the object to the end of the process.
template <auto kFree>
struct GuardedFree {
  template <typename T>
  void operator()(T* object) const {
    const OpensslUse use;
    if (use.allowed()) kFree(object);
  }
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_OPENSSL_USE_H_
