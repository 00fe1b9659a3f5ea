#include "bramah/internal/client/unreached.h"

#include "gtest/gtest.h"

namespace bramah {
namespace {

TEST(UnreachedTest, RefusedCertificatesEndTheSearchOnlyAfterOneForEachEndpoint) {
  const Sought sought{.endpoints = {"127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"}};
  client::Refusal refusal;
  refusal.code = v1::CERTIFICATE_REFUSED;
  client::ClientView view;
  view.refusal = &refusal;
  for (refusal.times = 1; refusal.times <= 3; ++refusal.times) {
    EXPECT_EQ(IsHopeless(sought, view), refusal.times == 3) << refusal.times;
  }
}

}  // namespace
}  // namespace bramah
