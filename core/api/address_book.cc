#include "core/api/address_book.h"

#include <algorithm>
#include <utility>

#include "core/base/hash.h"

namespace bramah {
namespace {

bool IsUnlisted(const std::string& reached, const std::vector<std::string>& answer) {
  return !reached.empty() && std::ranges::count(answer, reached) == 0;
}

}  // namespace

Duration AddressBook::Patience(const std::string& name) const { return names_.contains(name) ? kPatience : kNever; }

void AddressBook::Resolved(const std::string& name, const std::vector<std::string>& addresses) {
  if (addresses.empty()) return;
  Entry& entry = names_[name];
  if (std::is_permutation(addresses.begin(), addresses.end(), entry.answer.begin(), entry.answer.end())) return;
  const bool was_listed = std::ranges::count(entry.answer, entry.reached) > 0;
  entry.answer = addresses;
  entry.other_since = kNever;
  // Later answers leave the turn alone, or ever new ones would keep either kind of dial from its turn.
  if (!was_listed) return;
  entry.turn = IsUnlisted(entry.reached, entry.answer) ? 1 : 0;
}

std::vector<std::string> AddressBook::Latest(const std::string& name) const {
  const auto found = names_.find(name);
  return found == names_.end() ? std::vector<std::string>() : found->second.answer;
}

// An even turn is also skipped now and then, because a member and its replacement may share a name: if their dials alternate,
// each could get the same wrong address for ever.
size_t AddressBook::Entry::TakeTurn(bool puts_off) {
  if (turn % 2 == 0) {
    has_skipped = !has_skipped && (puts_off || turn % 16 == 14);
    if (has_skipped) ++turn;
  }
  return turn++;
}

// The even turns leave out an address that the answer lacks. One is put off after another such dial, so that a wrong resolver
// cannot spoil a whole round through the members.
std::vector<std::string> AddressBook::Choose(const std::string& name) {
  const auto found = names_.find(name);
  if (found == names_.end()) return {};
  Entry& entry = found->second;
  std::vector<std::string> all = entry.answer;
  const bool is_unlisted = IsUnlisted(entry.reached, all);
  const size_t turn = entry.TakeTurn(/*puts_off=*/is_unlisted && left_out_reached_);
  const size_t first = all.empty() ? 0 : (is_unlisted ? turn / 2 : turn) % all.size();
  std::rotate(all.begin(), all.begin() + static_cast<ptrdiff_t>(first), all.end());
  if (is_unlisted && (turn % 2 == 1 || all.empty())) all.insert(all.begin(), entry.reached);
  left_out_reached_ = IsUnlisted(entry.reached, all);
  return all;
}

// A stale answer may lead to another server, which has taken over that address.
void AddressBook::Reached(Time now, const std::string& name, const std::string& address, const v1::Hello& peer) {
  Entry& entry = names_[name];
  const uint64_t server = FoldHash(peer.cell_id(), peer.member());
  const bool other = !entry.reached.empty() && address != entry.reached && server != entry.server;
  entry.other_since = other ? std::min(entry.other_since, now) : kNever;
  if (other && now - entry.other_since < kSuccession) return;
  entry.reached = address;
  entry.server = server;
}

}  // namespace bramah
