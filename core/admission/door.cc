#include "core/admission/door.h"

#include <algorithm>
#include <utility>

namespace bramah::admission {

std::optional<v1::Farewell> Door::Enter(ConnId conn, const v1::Hello& hello, uint64_t sessions) {
  if (hello.role() != v1::Hello::CLIENT) return std::nullopt;
  const bool has_session = hello.session() != 0;
  const bool only_asks = hello.nonce_high() == 0 && hello.nonce_low() == 0;
  // More sessions than places come through proxies.
  const size_t expected = sessions > with_session_ && sessions <= limits_.clients ? sessions - with_session_ : 0;
  const size_t taken = guests_.size() + (has_session ? 0 : expected);
  const size_t spare = has_session || only_asks ? limits_.spare : 0;
  if (taken >= limits_.clients + spare) {
    ++refused_full_;
    return Refusal(limits_.clients, "");
  }
  const auto same = principals_.find(hello.principal());
  if (!has_session && same != principals_.end() && same->second >= limits_.clients_of_one() + spare) {
    ++refused_principal_;
    return Refusal(limits_.clients_of_one(), " of one principal");
  }
  if (!guests_.emplace(conn, Guest{hello.principal(), has_session}).second) return std::nullopt;
  ++principals_[hello.principal()];
  if (has_session) ++with_session_;
  return std::nullopt;
}

std::optional<v1::Farewell> Door::AskForSession(ConnId conn, uint64_t sessions) {
  const auto guest = guests_.find(conn);
  const bool known = guest == guests_.end() || guest->second.session;
  if (known || std::max<size_t>(sessions, with_session_) < limits_.clients) return std::nullopt;
  ++refused_full_;
  return Refusal(limits_.clients, "");
}

v1::Farewell Door::Refusal(size_t limit, const std::string& whose) const {
  v1::Farewell why;
  why.set_code(v1::LIMIT_REACHED);
  const std::string room = "has no room for more than " + std::to_string(limit) + " clients" + whose;
  const char* remedy = limits_.few_descriptors ? "raise its limit of open files (ulimit -n)" : "let programs share sessions";
  why.set_reason("replica " + std::to_string(replica_) + " " + room + "; " + remedy);
  return why;
}

void Door::HasSession(ConnId conn) {
  const auto guest = guests_.find(conn);
  if (guest != guests_.end() && !std::exchange(guest->second.session, true)) ++with_session_;
}

void Door::Leave(ConnId conn) {
  const auto guest = guests_.find(conn);
  if (guest == guests_.end()) return;
  if (guest->second.session) --with_session_;
  const auto same = principals_.find(guest->second.principal);
  if (--same->second == 0) principals_.erase(same);
  guests_.erase(guest);
}

}  // namespace bramah::admission
