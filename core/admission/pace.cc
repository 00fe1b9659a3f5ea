#include "core/admission/pace.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/hash.h"

namespace bramah::admission {
namespace {

constexpr Duration kWaitMax = kSecond;
constexpr Duration kBurst = kSecond;           // what nobody asked for is saved up so long
constexpr size_t kWaitingBytesMax = 64 << 20;  // of everybody; beyond it nothing more is kept waiting
constexpr size_t kAnswerUnit = 4 << 10;
constexpr Time kAtOnce = 0;
constexpr Duration kPeriod = 5 * kSecond;  // over which loads are told

bool GivesUp(v1::CommandKind kind) {
  return kind == v1::CLOSE || kind == v1::POISON || kind == v1::RELEASE || kind == v1::END_SESSION;
}

uint64_t HashOf(const v1::Request& request) { return Hash64(request.SerializeAsString()); }

}  // namespace

Pace::Pace(const Pace& other)
    : cost_(other.cost_),
      accounts_(other.accounts_),
      owners_(other.owners_),
      waiting_(other.waiting_),
      bytes_(other.bytes_),
      slowed_(other.slowed_),
      tidied_at_(other.tidied_at_) {
  for (auto& [conn, owner] : owners_) owner.account = accounts_.find(owner.account->first);
}

void Pace::Enter(Time now, ConnId conn, const std::string& principal) {
  if (now >= tidied_at_ + kPeriod) Tidy(now);
  const auto account = accounts_.try_emplace(principal).first;
  if (owners_.emplace(conn, Owner{account, {}}).second) ++account->second.connections;
}

void Pace::Tidy(Time now) {
  tidied_at_ = now;
  std::erase_if(accounts_, [now](const auto& entry) {
    const Account& account = entry.second;
    return account.connections == 0 && account.paid_until <= now && account.load.period + 1 < now / kPeriod;
  });
}

void Pace::Leave(ConnId conn) {
  const auto owner = owners_.find(conn);
  if (owner == owners_.end()) return;
  if (!owner->second.waiting.empty()) {
    std::erase_if(waiting_, [&](const auto& entry) {
      const bool leaves = entry.second.request.conn == conn;
      if (leaves) bytes_ -= entry.second.bytes;
      if (leaves) owner->second.account->second.paid_until -= entry.second.paid;
      return leaves;
    });
  }
  --owner->second.account->second.connections;
  owners_.erase(owner);
}

void Pace::Pay(Time now, uint64_t units, Account& account) const {
  const Time paid_until = std::max(account.paid_until, now) + static_cast<Duration>(units) * cost_;
  account.paid_until = std::min(paid_until, now + kBurst + kWaitMax);  // who was too fast is not made to wait for it later
}

bool Pace::Pass(Time now, ConnId conn, const v1::Request& request) {
  const auto found = owners_.find(conn);
  if (found == owners_.end()) return true;
  Owner& owner = found->second;
  if (!owner.waiting.empty() && owner.waiting.contains(HashOf(request))) return false;
  Load& load = LoadOf(now, owner.account->second);
  ++load.requests;
  const Time paid_before = owner.account->second.paid_until;
  Pay(now, 1, owner.account->second);
  const Time due = owner.account->second.paid_until - kBurst;
  const bool free = due <= now || GivesUp(request.command().kind());
  if (free && owner.waiting.empty()) return true;
  const size_t bytes = request.ByteSizeLong();
  const bool at_once = free || bytes_ + bytes > kWaitingBytesMax;
  if (at_once) {
    Hasten(conn);
  } else {
    ++load.slowed;
    ++slowed_;
  }
  const uint64_t hash = HashOf(request);
  owner.waiting.emplace(hash, request.id());
  bytes_ += bytes;
  owner.last_due = at_once ? kAtOnce : std::max(owner.last_due, due);
  waiting_.emplace(owner.last_due, Waiting{{conn, request}, bytes, hash, owner.account->second.paid_until - paid_before});
  return false;
}

void Pace::Hasten(ConnId conn) {
  for (auto it = waiting_.upper_bound(kAtOnce); it != waiting_.end();) {
    const auto next = std::next(it);
    if (it->second.request.conn == conn) {
      auto earlier = waiting_.extract(it);
      earlier.key() = kAtOnce;
      waiting_.insert(std::move(earlier));  // behind those that are there
    }
    it = next;
  }
}

std::optional<Pace::Request> Pace::Next(Time now) {
  if (due() > now) return std::nullopt;
  const auto first = waiting_.begin();
  Request next = std::move(first->second.request);
  bytes_ -= first->second.bytes;
  owners_.at(next.conn).waiting.erase(first->second.hash);
  waiting_.erase(first);
  return next;
}

void Pace::ListWaiting(ConnId conn, v1::Ping& list) const {
  const auto owner = owners_.find(conn);
  if (owner == owners_.end()) return;
  for (const auto& [hash, id] : owner->second.waiting) list.add_waiting(id);
}

void Pace::Answered(Time now, ConnId conn, size_t bytes) {
  const auto owner = bytes < kAnswerUnit ? owners_.end() : owners_.find(conn);
  if (owner != owners_.end()) Pay(now, bytes / kAnswerUnit, owner->second.account->second);
}

Time Pace::Charge(Time now, const std::string& principal, Time arrived) {
  if (now >= tidied_at_ + kPeriod) Tidy(now);
  Account& account = accounts_[principal];
  Load& load = LoadOf(now, account);
  ++load.requests;
  Pay(now, 1, account);
  const Time due = std::min(account.paid_until - kBurst, arrived + kWaitMax);
  if (due <= now) return now;
  ++load.slowed;
  ++slowed_;
  return due;
}

void Pace::Answered(Time now, const std::string& principal, size_t bytes) {
  if (bytes >= kAnswerUnit) Pay(now, bytes / kAnswerUnit, accounts_[principal]);
}

Pace::Load& Pace::LoadOf(Time now, Account& account) {
  const int64_t period = now / kPeriod;
  if (account.load.period != period) account.before = std::exchange(account.load, {period, 0, 0});
  return account.load;
}

std::vector<v1::PrincipalLoad> Pace::Busiest(Time now, size_t count) const {
  constexpr uint64_t kSeconds = kPeriod / kSecond;
  const int64_t last = now / kPeriod - 1;  // the latest period that is over
  std::vector<v1::PrincipalLoad> loads;
  for (const auto& [principal, account] : accounts_) {
    const Load& load = account.load.period == last ? account.load : account.before;
    if (load.period != last || load.requests == 0) continue;
    v1::PrincipalLoad& told = loads.emplace_back();
    told.set_principal(principal);
    told.set_requests((load.requests + kSeconds - 1) / kSeconds);
    told.set_slowed((load.slowed + kSeconds - 1) / kSeconds);
  }
  const auto busier = [](const v1::PrincipalLoad& a, const v1::PrincipalLoad& b) { return a.requests() > b.requests(); };
  std::stable_sort(loads.begin(), loads.end(), busier);
  if (loads.size() > count) loads.resize(count);
  return loads;
}

}  // namespace bramah::admission
