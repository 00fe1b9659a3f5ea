#include "sim/world/resolver.h"

#include <algorithm>

namespace bramah::sim {

// A name server that has become quick also answers the question that it still owes.
Resolver::Route Resolver::Dial(Time now, ConnId conn, const std::string& name, std::vector<std::string> answer, Duration delay) {
  Lookup& lookup = lookups_[name];
  if (lookup.ends <= now) book_.Resolved(name, lookup.answer);
  if (lookup.ends <= now || lookup.ends > now + delay) lookup = {now + delay, std::move(answer)};
  const Duration patience = book_.Patience(name);
  const Duration wait = std::min(lookup.ends - now, patience);
  if (lookup.ends - now <= AddressBook::kPatience) book_.Resolved(name, lookup.answer);
  const std::vector<std::string> chosen = wait > AddressBook::kPatience ? lookup.answer : book_.Choose(name);
  Route route{wait, chosen.empty() ? "" : chosen.front()};
  if (route.address == kDeadAddress && !book_.Fallback(name).empty())
    route = {wait + AddressBook::kHeadStart, book_.Fallback(name)};
  dials_[conn] = {name, route.address};
  missed_ = Knows(name) && (route.address != name || route.wait > 20 * kMillisecond);
  misses_[name] = missed_ ? misses_[name] + 1 : 0;
  return route;
}

void Resolver::Greeted(Time now, ConnId conn, const v1::Hello& peer) {
  const auto dial = dials_.extract(conn);
  if (dial.empty()) return;
  const auto& [name, address] = dial.mapped();
  book_.Reached(now, name, address, peer);
  known_.emplace(name, address == name);
  if (address == name) return void(astray_since_.erase(name));
  if (now - astray_since_.try_emplace(name, now).first->second >= 60 * kSecond) succeeded_.insert(name);
}

}  // namespace bramah::sim
