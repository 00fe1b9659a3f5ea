// Which certificates a replica accepts, with and without a connection to a member of an earlier release [D-128].
#include <array>

#include "core/api/proven.h"
#include "sim/run/trials/trial.h"

namespace bramah::sim {
namespace {

bool RefusesCertificate(ReplicaTrial& trial, const ConnUp& up) {
  bool refused = false;
  trial.Step(up).ForEachSent<v1::Farewell>([&](ConnId to, const v1::Farewell& farewell) {
    refused = refused || (to == up.conn && farewell.code() == v1::CERTIFICATE_REFUSED);
  });
  return refused;
}

// A caller with each kind of certificate says that it is `member`, that it only asks for the status, and that it is a client.
void TryCallers(ReplicaTrial& trial, uint32_t member, bool accepts_any) {
  struct Certificate {
    const char* owner;
    Proven proven;
    std::array<bool, 3> fits;  // These follow the order of `hellos`.
  };
  std::array hellos = {GreetingOf(trial, member), ClientGreetingOf(trial), ClientGreetingOf(trial)};
  hellos[1].set_role(v1::Hello::ASKER);
  hellos[2].set_principal("ann");
  for (v1::Hello& hello : hellos) hello.set_features(~uint64_t{0});
  const Certificate certificates[] = {{"that replica", {ReplicaId(member), ""}, {true, true, false}},
                                      {"another replica", {ReplicaId(member + 1), ""}, {false, true, false}},
                                      {"any replica", {kAnyReplica, ""}, {accepts_any, accepts_any, false}},
                                      {"ann", {ReplicaId(), "ann"}, {false, false, true}},
                                      {"bob", {ReplicaId(), "bob"}, {false, false, false}}};
  for (const auto& [owner, proven, fits] : certificates) {
    for (size_t i = 0; i < hellos.size(); ++i) {
      trial.conn = ConnId(trial.conn.value() + 2);
      const bool refused = RefusesCertificate(trial, {trial.conn, &hellos[i], &proven});
      const std::string otherwise = absl::StrCat(refused ? "refuse" : "accept", " the certificate of ", owner, " from");
      trial.Expect("cause.refusal", refused != fits[i], otherwise.c_str(), hellos[i]);
    }
  }
}

}  // namespace

void TryCertificates(ReplicaTrial& trial, const Effects::ConnectOp& dial) {
  const uint32_t member = dial.hello.dialled();
  const bool is_old = trial.dice.Hit(500'000);
  v1::Hello answer = GreetingOf(trial, member);
  answer.set_role(v1::Hello::SERVER);
  if (is_old) answer.set_features(v1::FEATURE_ANY_REPLICA - 1);
  const Proven proven = {is_old ? ReplicaId(member) : kAnyReplica, ""};
  trial.Expect("cause.refusal", !RefusesCertificate(trial, {dial.conn, &answer, &proven}), "refuse the certificate of", answer);
  const bool connected = !trial.HasClosed(dial.conn);
  trial.conn = ConnId(kTrialConn);
  TryCallers(trial, member, /*accepts_any=*/!is_old || !connected);
  if (connected) trial.Step(ConnDown{dial.conn});
  TryCallers(trial, member, /*accepts_any=*/true);
}

}  // namespace bramah::sim
