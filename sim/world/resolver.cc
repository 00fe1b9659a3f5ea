#include "sim/world/resolver.h"

#include <algorithm>
#include <utility>

namespace bramah::sim {
namespace {

// The bounds by which the AddressBook is judged [D-121]. They are not taken from its constants, so that a wrong one shows.
constexpr Duration kPromptDialWaitMax = 20 * kMillisecond;
constexpr Duration kNameSuccessionTime = 60 * kSecond;

}  // namespace

Resolver::Route Resolver::Dial(Time now, ConnId conn, const std::string& name, std::vector<std::string> answer, Duration delay) {
  const std::string new_address = NewAddressOf(name);
  const std::string right = std::ranges::count(answer, new_address) > 0 ? new_address : name;
  if (right != name) moved_.insert(name);
  const Lookup& lookup = Ask(now, name, std::move(answer), delay);
  Route route = ChooseRoute(now, name, lookup);
  const bool is_right = route.address == right;
  attempts_[conn] = {.name = name, .address = route.address, .is_right = is_right};
  if (route.address == name || route.address == new_address) route.address = is_right ? name : "";
  // Only the resolver can tell where a server has gone.
  const bool can_know = !HasMoved(name) || (lookup.ends == now && std::ranges::count(lookup.answer, right) > 0);
  missed_ = Knows(name) && can_know && (!is_right || route.wait > kPromptDialWaitMax);
  int& misses = misses_[name];
  if (std::exchange(places_[name], right) != right) misses = 0;
  misses = missed_ ? misses + 1 : 0;
  return route;
}

const Resolver::Lookup& Resolver::Ask(Time now, const std::string& name, std::vector<std::string> answer, Duration delay) {
  Lookup& lookup = lookups_[name];
  const bool has_ended = lookup.ends <= now;
  // The answer may have arrived after the dial that asked for it.
  if (has_ended) book_.Resolved(name, lookup.answer);
  // A name server that has become quick again also answers the query that is still under way.
  const bool is_overtaken = now + delay < lookup.ends;
  if (has_ended || is_overtaken) lookup = {.ends = now + delay, .answer = std::move(answer)};
  return lookup;
}

Resolver::Route Resolver::ChooseRoute(Time now, const std::string& name, const Lookup& lookup) {
  const Duration until_answer = lookup.ends - now;
  const Duration wait = std::min(until_answer, book_.Patience(name));
  if (until_answer <= AddressBook::kPatience) book_.Resolved(name, lookup.answer);
  // A dial waits longer than kPatience only if the book has no address, and then it uses the answer.
  const std::vector<std::string> addresses = wait > AddressBook::kPatience ? lookup.answer : book_.Choose(name);
  if (addresses.empty()) return {.wait = wait, .address = ""};
  return {.wait = wait, .address = addresses.front()};
}

void Resolver::Greeted(Time now, ConnId conn, const v1::Hello& peer) {
  const auto attempt = attempts_.extract(conn);
  if (attempt.empty()) return;
  const auto& [name, address, is_right] = attempt.mapped();
  book_.Reached(now, name, address, peer);
  first_was_right_.try_emplace(name, is_right);
  if (is_right) {
    astray_since_.erase(name);
    return;
  }
  astray_since_.try_emplace(name, now);
  if (now - astray_since_.at(name) >= kNameSuccessionTime) with_successor_.insert(name);
}

}  // namespace bramah::sim
