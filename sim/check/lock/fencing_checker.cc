#include "sim/check/lock/fencing_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/client/calls/handle_ids.h"
#include "sim/base/command_facts.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {
namespace {

// `period` may be null.
std::vector<Witness> WitnessesOf(const FencedPeriod* period) {
  if (period == nullptr) return {};
  std::vector<Witness> witnesses = {{period->from, Subject::Cell(), "issues the token in question", period->path}};
  if (period->until != kNever) witnesses.push_back({period->until, Subject::Cell(), "invalidates that token", period->path});
  return witnesses;
}

}  // namespace

void FencingChecker::Look(Time at, const std::vector<cell::LockView>& locks) {
  std::set<PeriodKey> held;
  for (const cell::LockView& lock : locks) {
    const PeriodKey key(lock.instance, lock.generation, lock.permit);
    held.insert(key);
    if (held_.contains(key)) continue;
    FencedPeriod& period = periods_[key];
    if (period.ordinal == 0) period = {++periods_seen_, lock.path, lock.mode, at, kNever};
  }
  LookAtHolders(at, locks);
  for (const PeriodKey& key : held_) {
    if (!held.contains(key)) periods_[key].until = at;
  }
  held_ = std::move(held);
}

// Only who has come or gone since the last look costs more than a comparison.
void FencingChecker::LookAtHolders(Time at, const std::vector<cell::LockView>& locks) {
  decltype(present_) present;
  for (const cell::LockView& lock : locks) {
    const PeriodKey key(lock.instance, lock.generation, lock.permit);
    for (const cell::HolderView& holder : lock.holders) {
      const std::pair who(holder.session, holder.handle);
      present[who] = {key, holder.seq};
      const auto before = present_.find(who);
      if (before != present_.end() && before->second == std::pair(key, holder.seq)) continue;
      holds_[{holder.session, holder.handle, holder.seq}] = key;
      holders_.insert({key, holder.session, holder.handle});
      Holding& holding = holding_[who];
      if (holding.period != key || holding.until != kNever) holding = {key, at, kNever};
    }
  }
  for (const auto& [who, period] : present_) {
    if (!present.contains(who)) holding_[who].until = at;
  }
  present_ = std::move(present);
}

void FencingChecker::Called(Time at, uint32_t client, SessionId session, CallId call, const v1::Command& command) {
  Asked asked{at, session, command.kind(), HandleId(command.handle()), command.mode(), command.sequencer()};
  if (command.kind() == v1::RELEASE) released_.insert({client, session, asked.handle});
  if (command.kind() == v1::ACQUIRE) released_.erase({client, session, asked.handle});
  if (Is(command.kind(), Fact::kFenced)) {
    const auto tied = tied_.find({client, session, asked.handle});
    if (tied == tied_.end() && command.kind() != v1::GET_SEQUENCER && command.kind() != v1::ACQUIRE) return;
    asked.sequencer = tied == tied_.end() ? "" : tied->second;
  } else if (command.kind() != v1::SET_SEQUENCER && command.kind() != v1::CHECK_SEQUENCER) {
    return;
  }
  asked_.Put(client, call, std::move(asked));
}

void FencingChecker::Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  const std::optional<Asked> found = asked_.Take(client, call);
  if (!found.has_value()) return;
  const Asked& asked = *found;
  if (asked.kind == v1::SET_SEQUENCER) {
    if (outcome.code() == v1::OK) tied_[{client, asked.session, asked.handle}] = asked.sequencer;
    return;
  }
  if (asked.kind == v1::GET_SEQUENCER) CheckToken(at, client, asked, outcome);
  if (asked.kind == v1::ACQUIRE && !outcome.sequencer().empty()) CheckGrant(at, client, asked, outcome);
  if (!asked.sequencer.empty()) CheckVerdict(at, client, asked, outcome.code());
}

void FencingChecker::Stopped(uint32_t client) {
  asked_.Forget(client);
  released_.erase(released_.lower_bound({client, SessionId(), HandleId()}),
                  released_.lower_bound({client + 1, SessionId(), HandleId()}));
  const auto first = tied_.lower_bound({client, SessionId(), HandleId()});
  tied_.erase(first, tied_.lower_bound({client + 1, SessionId(), HandleId()}));
}

const FencedPeriod* FencingChecker::Find(const Sequencer& sequencer) const {
  const auto period = periods_.find({sequencer.instance, sequencer.generation, sequencer.permit});
  return period == periods_.end() ? nullptr : &period->second;
}

void FencingChecker::CheckToken(Time at, uint32_t client, const Asked& asked, const v1::Outcome& outcome) {
  const auto report = [&](const std::string& what) {
    const std::string who = absl::StrCat("handle ", asked.handle.value(), " of session ", asked.session.value());
    const std::string given = outcome.code() == v1::OK ? "given the sequencer " + outcome.sequencer() : "refused one";
    reporter_->Report("sequencer.fencing/read", at, absl::StrCat(who, " was ", given, ", ", what), {Subject::Client(client)});
  };
  reporter_->Judged("sequencer.fencing");
  const auto held = holding_.find({asked.session, client::AtMaster(asked.handle)});
  const bool holds = held != holding_.end() && held->second.from <= asked.at && held->second.until > at;
  if (outcome.code() == v1::LOCK_NOT_HELD || outcome.code() == v1::UNAVAILABLE) {
    const bool released = released_.contains({client, asked.session, asked.handle});
    if (holds && !released) report("although it held the lock throughout");
    return;
  }
  if (outcome.code() != v1::OK) return;
  const std::optional<Sequencer> said = ParseSequencer(outcome.sequencer());
  if (!said) return report("which is malformed");
  const PeriodKey key(said->instance, said->generation, said->permit);
  if (holds && held->second.period != key) return report("which does not match the lock that it held throughout");
  const FencedPeriod* period = Find(*said);
  if (period == nullptr) return report("although the lock was never held in that generation");
  if (period->path != said->path) report("which names another lock");
  if (period->mode != said->mode) report("which has the wrong lock mode");
  if (period->until < asked.at) report(absl::StrCat("which became invalid ", TimeText(asked.at - period->until), " earlier"));
  if (!holders_.contains({key, asked.session, client::AtMaster(asked.handle)})) report("which is another holder's");
}

void FencingChecker::CheckGrant(Time at, uint32_t client, const Asked& asked, const v1::Outcome& grant) {
  const std::optional<Sequencer> said = ParseSequencer(grant.sequencer());
  const FencedPeriod* const period = said.has_value() ? Find(*said) : nullptr;
  reporter_->Judged("sequencer.fencing");
  if (period != nullptr && said->generation == Position(grant.lock_generation()) && said->permit == grant.permit() &&
      said->mode == asked.mode && said->path == period->path) {
    return;
  }
  reporter_->Report("sequencer.fencing", at,
                    absl::StrCat("the grant of generation ", grant.lock_generation(), " has the sequencer ", grant.sequencer(),
                                 ", which is not that of its hold"),
                    {Subject::Client(client)});
}

void FencingChecker::CheckVerdict(Time at, uint32_t client, const Asked& asked, v1::Code code) {
  const bool refused = code == v1::SEQUENCER_INVALID;
  if (code != v1::OK && !refused && code != v1::BAD_SEQUENCER) return;
  const std::optional<Sequencer> said = ParseSequencer(asked.sequencer);
  const FencedPeriod* period = said ? Find(*said) : nullptr;
  const auto report = [&](const std::string& what) {
    reporter_->Report(Is(asked.kind, Fact::kQuestion) ? "sequencer.fencing/read" : "sequencer.fencing", at,
                      absl::StrCat(v1::CommandKind_Name(asked.kind), " with the sequencer ", asked.sequencer, " was ",
                                   refused ? "refused" : "accepted", ", although ", what),
                      {Subject::Client(client)}, WitnessesOf(period));
  };
  reporter_->Judged("sequencer.fencing");
  if (said && IncarnationOf(said->generation) < IncarnationOf(asked.session)) {
    if (code == v1::OK) report("it is from before a restore");
    return;
  }
  if (code == v1::BAD_SEQUENCER) return report("the cell issued it");
  if (period == nullptr) return refused ? void() : report("the lock was never held in that generation");
  const bool mode = asked.kind != v1::CHECK_SEQUENCER || asked.mode == v1::FREE || asked.mode == period->mode;
  if (refused) {
    const bool throughout = period->from <= asked.at && period->until > at;
    if (mode && throughout) report("the lock was held throughout");
  } else if (!mode) {
    report(absl::StrCat("the lock is not held in mode ", v1::LockMode_Name(asked.mode)));
  } else if (period->until < asked.at) {
    report(absl::StrCat("the lock had been lost ", TimeText(asked.at - period->until), " earlier"));
  }
}

bool FencingChecker::InConflict(const Acted& a, const Acted& b) {
  const bool apart = a.mode == v1::EXCLUSIVE && b.mode == v1::EXCLUSIVE && a.permit != b.permit;
  return a.instance != b.instance || !apart;
}

void FencingChecker::Requested(Time at, const ResourceRequest& request, bool accepted) {
  const auto hold = holds_.find({request.session, client::AtMaster(request.handle), request.acquire});
  if (hold == holds_.end()) return reporter_->NotJudged("sequencer.fencing", "the hold was never seen");
  reporter_->Judged("sequencer.fencing");
  const FencedPeriod& period = periods_.at(hold->second);
  if (!accepted) {
    if (period.until != kNever) return;
    return reporter_->Report("sequencer.fencing", at,
                             absl::StrCat("the resource refused the current holder of ", request.path, ", whose token is ",
                                          request.token.value()),
                             {}, WitnessesOf(&period));
  }
  const Acted kind{std::get<0>(hold->second), period.mode, std::get<2>(hold->second), period.ordinal};
  std::vector<Acted>& acted = acted_[request.path];
  for (const Acted& other : acted) {
    if (other.latest <= period.ordinal || !InConflict(kind, other)) continue;
    reporter_->Report("sequencer.fencing", at,
                      absl::StrCat("the resource served a former holder of ", request.path,
                                   " after it served a later one; the token is ", request.token.value()),
                      {}, WitnessesOf(&period));
  }
  const auto same = std::find_if(acted.begin(), acted.end(), [&](const Acted& other) {
    return other.instance == kind.instance && other.mode == kind.mode && other.permit == kind.permit;
  });
  if (same == acted.end()) return acted.push_back(kind);
  same->latest = std::max(same->latest, kind.latest);
}

}  // namespace bramah::sim
