// Which certificates a replica accepts in which role [D-128].
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/api/proven.h"
#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

// A replica that has just dialled r2.
class CertificateOfPeer : public testing::Test {
 protected:
  static constexpr ReplicaId kDialled{2};

  CertificateOfPeer() {
    server_.HangUp(server_.Dialled(kDialled));
    server_.Run(kSecond);
  }

  bool RefusedCertificateOn(ConnId conn) {
    const std::vector<v1::Farewell> farewells = server_.Take<v1::Farewell>(conn);
    return std::ranges::count(farewells, v1::CERTIFICATE_REFUSED, &v1::Farewell::code) > 0;
  }

  // Lets r2 answer with a certificate of `owner`. Returns whether the connection stays open.
  bool AnswerDial(ReplicaId owner) {
    v1::Hello hello = server_.PeerHello(kDialled.value());
    hello.set_role(v1::Hello::SERVER);
    const Proven proven = {owner, ""};
    const ConnId conn = server_.Dialled(kDialled);
    server_.AnswerDial(kDialled, hello, &proven);
    EXPECT_FALSE(RefusedCertificateOn(conn));
    return !server_.HasClosed(conn);
  }

  // Returns whether the certificate lets a caller connect as r2 (PEER), to ask for the status (ASKER), or as the client ann.
  bool Accepts(const Proven& proven, v1::Hello::Role role) {
    v1::Hello hello = role == v1::Hello::PEER ? server_.PeerHello(kDialled.value()) : v1::Hello();
    hello.set_role(role);
    hello.set_features(kEveryFeature);
    if (role == v1::Hello::CLIENT) hello.set_principal("ann");
    const ConnId conn = server_.Connect(hello, &proven);
    const bool refused = RefusedCertificateOn(conn);
    EXPECT_EQ(server_.HasClosed(conn), refused);
    return !refused;
  }

  void ExpectEachCertificateOnlyInItsRoles() {
    struct Row {
      const char* owner;
      Proven proven;
      bool as_r2;
      bool as_asker;
      bool as_ann;
    };
    const Row rows[] = {
        {"r2", {kDialled, ""}, true, true, false},
        {"r3", {ReplicaId(3), ""}, false, true, false},
        {"any replica", {kAnyReplica, ""}, true, true, false},
        {"ann", {ReplicaId(), "ann"}, false, false, true},
        {"bob", {ReplicaId(), "bob"}, false, false, false},
    };
    for (const Row& row : rows) {
      SCOPED_TRACE(row.owner);
      EXPECT_EQ(Accepts(row.proven, v1::Hello::PEER), row.as_r2);
      EXPECT_EQ(Accepts(row.proven, v1::Hello::ASKER), row.as_asker);
      EXPECT_EQ(Accepts(row.proven, v1::Hello::CLIENT), row.as_ann);
    }
  }

  SettledServer server_;
};

TEST_F(CertificateOfPeer, IsAcceptedOnlyInItsRoles) {
  ASSERT_TRUE(AnswerDial(kAnyReplica));
  ExpectEachCertificateOnlyInItsRoles();
}

}  // namespace
}  // namespace bramah::replica
