#include "net_real/tls/openssl_use.h"

#include <openssl/crypto.h>
#include <openssl/ssl.h>
#include <pthread.h>

#include <mutex>
#include <shared_mutex>

namespace bramah::net_real {
namespace {

// Each use shares this mutex. It is never destroyed, and the child of a fork gets a new one.
std::shared_mutex* openssl_mutex = nullptr;
bool openssl_cleaned_up = false;  // Guarded by `openssl_mutex`.
thread_local int nested_uses = 0;

void WatchForkAndExit() {
  openssl_mutex = new std::shared_mutex;
  pthread_atfork([] { openssl_mutex->lock(); }, [] { openssl_mutex->unlock(); }, [] { openssl_mutex = new std::shared_mutex; });
  const std::shared_lock lock(*openssl_mutex);
  // Without OpenSSL's exit handler, a session can still end cleanly in the destructor of a static object. The flag has no effect
  // if the program has used OpenSSL before.
  OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT, nullptr);
#if OPENSSL_VERSION_MAJOR < 4  // Later versions do not clean up at exit.
  OPENSSL_atexit([] {
    const std::lock_guard alone(*openssl_mutex);
    openssl_cleaned_up = true;
  });
#endif
}

// OpenSSL would free the state of a thread by itself, but outside any use.
struct OpensslThreadState {
  ~OpensslThreadState() {
    const OpensslUse use;
    if (use.allowed()) OPENSSL_thread_stop();
  }
};

}  // namespace

OpensslUse::OpensslUse() {
  // Unlike the initialiser of a static variable, pthread_once survives a fork by another thread.
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, WatchForkAndExit);
  thread_local bool has_state = false;
  if (!has_state) {
    has_state = true;
    thread_local const OpensslThreadState state;
  }
  if (nested_uses == 0) openssl_mutex->lock_shared();
  ++nested_uses;
  allowed_ = !openssl_cleaned_up;
}

OpensslUse::~OpensslUse() {
  --nested_uses;
  if (nested_uses == 0) openssl_mutex->unlock_shared();
}

}  // namespace bramah::net_real
