#include "net_real/tls/openssl_use.h"

#include <openssl/crypto.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <memory>
#include <string_view>
#include <thread>

#include "gtest/gtest.h"
#include "net_real/testing/authority.h"
#include "net_real/tls/tls_context.h"
#include "net_real/tls/tls_filter.h"

namespace bramah::net_real {
namespace {

// Returns the wait status of a child that exits with 0 if `check` returns true.
template <class Check>
int StatusOfChild(const Check& check) {
  const pid_t child = fork();
  if (child == 0) _exit(check() ? 0 : 1);
  int status = -1;
  waitpid(child, &status, 0);
  return status;
}

TEST(OpensslUseTest, NoForkSeesAnotherThreadInsideAUse) {
  std::atomic<bool> inside = false;
  std::atomic<bool> over = false;
  std::thread user([&] {
    while (!over) {
      {
        const OpensslUse use;
        const OpensslUse nested;
        inside = true;
        std::this_thread::yield();
        inside = false;
      }
      std::this_thread::yield();
    }
  });
  while (!inside) continue;
  for (int forks = 0; forks < 20; ++forks) {
    EXPECT_EQ(StatusOfChild([&inside] { return !inside && OpensslUse().allowed(); }), 0);
  }
  over = true;
  user.join();
}

TEST(OpensslUseTest, AFilterFailsWithoutCallingOpensslAfterItsCleanUp) {
  const TestAuthority authority;
  std::shared_ptr<SSL_CTX> context;
  ASSERT_EQ(MakeTlsContext({authority.Issue({"demo", 1, ""}), authority.certificate()}, &context), std::nullopt);
  const auto refuses = [](TlsFilter& filter) {
    return filter.Open("bytes", [](std::string_view /*plain*/) { return true; }).starts_with("this process is exiting");
  };
  const auto check = [&] {
    TlsFilter earlier(context.get(), TlsFilter::End::kDials);
    OPENSSL_cleanup();
    TlsFilter later(context.get(), TlsFilter::End::kDials);
    context = nullptr;
    return refuses(earlier) && refuses(later);
  };
  EXPECT_EQ(StatusOfChild(check), 0);
}

}  // namespace
}  // namespace bramah::net_real
