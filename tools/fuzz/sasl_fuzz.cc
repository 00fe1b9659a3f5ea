// SASL: the filter's result does not depend on the pieces and never grows, a users file that is accepted has only complete users,
// and a foreign principal keeps its realm.
#include <string>

#include "core/base/check.h"
#include "net_real/sasl/sasl_filter.h"
#include "net_real/sasl/sasl_name.h"
#include "net_real/sasl/users_file.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

std::string ThroughSaslFilter(std::string_view input, size_t piece) {
  std::string out;
  size_t passed = 0;
  bool failed = false;
  const auto echo = [](std::string_view token) { return net_real::SaslAnswer{std::string(token), token == "me" ? "ann" : ""}; };
  net_real::SaslFilter filter(echo, [](const Problem& refusal) { BRAMAH_CHECK(!refusal.remedy.empty()); });
  for (size_t at = 0; at < input.size(); at += piece) {
    filter.Pass(input.substr(at, piece), [&](std::string_view bytes, const v1::SaslStep* step) {
      BRAMAH_CHECK(!failed && !bytes.empty() && (step == nullptr || bytes.size() == 12));
      passed += bytes.size();
      out += bytes;
      if (step != nullptr) out += step->SerializeAsString();
      failed = step != nullptr && step->failed();
    });
  }
  BRAMAH_CHECK(passed <= input.size());
  return out;
}

}  // namespace

void FuzzSasl(std::string_view bytes) {
  const std::string whole = ThroughSaslFilter(bytes, bytes.size());
  BRAMAH_CHECK(ThroughSaslFilter(bytes, 1) == whole && ThroughSaslFilter(bytes, 2 + bytes.size() % 17) == whole);

  net_real::SaslUsers users;
  const bool refused = net_real::ParseSaslUsers("users", bytes, &users).has_value();
  BRAMAH_CHECK(refused == users.empty());
  for (const auto& [name, password] : users)
    BRAMAH_CHECK(!name.empty() && !password.empty() && (name + password).find('\0') == std::string::npos);

  const auto identity = net_real::IdentityOfPrincipal(bytes, "LOCAL", {"", "", true, true});
  BRAMAH_CHECK(!identity.has_value() || (!identity->empty() && (*identity == bytes || bytes.ends_with("@LOCAL"))));
}

}  // namespace bramah::fuzz
