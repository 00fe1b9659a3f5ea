#include "core/api/proven.h"

#include <string>

#include "gtest/gtest.h"

namespace bramah {
namespace {

v1::Hello HelloOf(v1::Hello::Role role, uint32_t member, const std::string& principal) {
  v1::Hello hello;
  hello.set_role(role);
  hello.set_member(member);
  hello.set_principal(principal);
  return hello;
}

TEST(MaySay, ACertificateSpeaksForOneReplicaOrOnePrincipal) {
  const Proven second{ReplicaId(2), ""};
  const Proven ann{ReplicaId(), "ann"};
  EXPECT_TRUE(MaySay(&second, HelloOf(v1::Hello::PEER, 2, "")));
  EXPECT_TRUE(MaySay(&second, HelloOf(v1::Hello::SERVER, 2, "")));
  EXPECT_TRUE(MaySay(&ann, HelloOf(v1::Hello::CLIENT, 0, "ann")));
  EXPECT_FALSE(MaySay(&second, HelloOf(v1::Hello::PEER, 3, "")));
  EXPECT_FALSE(MaySay(&second, HelloOf(v1::Hello::CLIENT, 2, "")));
  EXPECT_FALSE(MaySay(&ann, HelloOf(v1::Hello::CLIENT, 0, "bob")));
  EXPECT_FALSE(MaySay(&ann, HelloOf(v1::Hello::CLIENT, 0, "")));
  EXPECT_FALSE(MaySay(&ann, HelloOf(v1::Hello::PEER, 0, "ann")));
  EXPECT_FALSE(MaySay(&ann, HelloOf(v1::Hello::SERVER, 0, "ann")));
}

TEST(MaySay, WhereNothingIsProvedEverybodyIsBelieved) { EXPECT_TRUE(MaySay(nullptr, HelloOf(v1::Hello::PEER, 3, ""))); }

TEST(MaySay, ACertificateForAnyReplicaSpeaksForEachButForNoClient) {
  const Proven any{kAnyReplica, ""};
  EXPECT_TRUE(MaySay(&any, HelloOf(v1::Hello::PEER, 19, "")));
  EXPECT_TRUE(MaySay(&any, HelloOf(v1::Hello::SERVER, 1, "")));
  EXPECT_FALSE(MaySay(&any, HelloOf(v1::Hello::CLIENT, 0, "")));
  const Proven ann{ReplicaId(), "ann"};
  EXPECT_TRUE(MaySay(&any, HelloOf(v1::Hello::ASKER, 0, "")));
  EXPECT_FALSE(MaySay(&ann, HelloOf(v1::Hello::ASKER, 0, "ann")));
}

}  // namespace
}  // namespace bramah
