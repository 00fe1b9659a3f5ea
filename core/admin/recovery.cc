#include "core/admin/recovery.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/api/lineage.h"
#include "core/raft/quorum.h"

namespace bramah::admin {
namespace {

using Answers = std::vector<v1::StatusReply>;

bool HasLog(const v1::StatusReply& replica) { return replica.last_index() != 0; }
bool KnowsMaster(const v1::StatusReply& replica) { return replica.role() == "leader" || replica.hears_leader(); }
std::pair<uint64_t, uint64_t> EndOfLog(const v1::StatusReply& replica) { return {replica.last_term(), replica.last_index()}; }

bool AreOfOneCell(const v1::StatusReply& a, const v1::StatusReply& b) {
  const bool ids_differ = a.cell_id() != 0 && b.cell_id() != 0 && a.cell_id() != b.cell_id();
  return !ids_differ && a.configuration().origin() == b.configuration().origin() &&
         a.configuration().site() == b.configuration().site();
}

Lineage LineageOf(const v1::StatusReply& replica) {
  return {replica.cell_id(), replica.configuration().origin(), replica.configuration().replaces()};
}

// Returns whether `cell` may give way to `kept`: if that has replaced it, or if it is a related restore that has never served.
bool GivesWay(const Lineage& cell, const Lineage& kept) {
  if (DescendsFrom(kept, cell) || HasReplaced(kept, cell)) return true;
  return cell.cell_id == 0 && (DescendsFrom(cell, kept) || ShareAnAncestor(cell, kept));
}

// A restored log ends no earlier than the one that it was made from. So it loses only against an old cell that has gone on.
size_t FindLatest(const Answers& answers) {
  const auto rank = [&answers](const v1::StatusReply& replica) {
    const auto has_replaced_it = [&replica](const auto& other) { return HasReplaced(LineageOf(other), LineageOf(replica)); };
    const bool is_replaced = std::ranges::any_of(answers, has_replaced_it);
    return std::tuple(HasLog(replica), !is_replaced, KnowsMaster(replica), EndOfLog(replica), replica.configuration().origin());
  };
  return static_cast<size_t>(std::ranges::max_element(answers, {}, rank) - answers.begin());
}

template <class Counts>
bool IsMajority(const v1::Configuration& members, const Counts& counts) {
  return raft::ReachedByQuorum<int>(members, raft::kMajority, [&counts](ReplicaId id) { return counts(id.value()); }) == 1;
}

// The candidate's own connections count, because whoever asks may reach other addresses than it does.
bool CanBeElected(const v1::StatusReply& candidate, const Answers& answers) {
  const auto votes = [&](uint32_t id) {
    const auto refuses = [&](const v1::StatusReply& voter) {
      const bool abstains = voter.standing() == v1::STANDING_REMOVED || voter.standing() == v1::STANDING_REPLACED;
      return voter.member() == id && (abstains || EndOfLog(voter) > EndOfLog(candidate));
    };
    return id == candidate.member() || (std::ranges::contains(candidate.reaches(), id) && std::ranges::none_of(answers, refuses));
  };
  return HasLog(candidate) && candidate.standing() == v1::STANDING_MEMBER && IsMajority(candidate.configuration(), votes);
}

bool HasAnsweredWithItsDisk(const v1::Member& member, const Answers& answers) {
  const bool any_disk = member.disk_high() == 0 && member.disk_low() == 0;
  return std::ranges::any_of(answers, [&](const v1::StatusReply& replica) {
    const bool same_disk = replica.disk_high() == member.disk_high() && replica.disk_low() == member.disk_low();
    return replica.member() == member.id() && (any_disk || same_disk);
  });
}

}  // namespace

Advice Advise(const Answers& answers) {
  // A replica of release 0.7 tells neither the term of its log nor whom it reaches.
  const auto tells_too_little = [](const v1::StatusReply& replica) { return HasLog(replica) && replica.last_term() == 0; };
  if (std::ranges::none_of(answers, HasLog) || std::ranges::any_of(answers, tells_too_little)) return {};
  Advice advice{.kind = Advice::kKeepOne, .latest = FindLatest(answers)};
  const v1::StatusReply& latest = answers[advice.latest];
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!HasLog(answers[i]) || AreOfOneCell(answers[i], latest)) continue;
    if (!GivesWay(LineageOf(answers[i]), LineageOf(latest))) return {};
    advice.outdated.push_back(i);
  }
  if (!advice.outdated.empty()) return advice;

  const auto can_serve = [&answers](const auto& replica) { return KnowsMaster(replica) || CanBeElected(replica, answers); };
  const auto stands_aside = [](const v1::StatusReply& replica) { return replica.standing() == v1::STANDING_REPLACED; };
  if (std::ranges::any_of(answers, can_serve) || std::ranges::any_of(answers, stands_aside)) return {};
  advice.kind = Advice::kRestore;
  const auto& members = latest.configuration().members();
  advice.complete = IsMajority(latest.configuration(), [&](uint32_t id) {
    return HasAnsweredWithItsDisk(*std::ranges::find(members, id, &v1::Member::id), answers);
  });
  return advice;
}

}  // namespace bramah::admin
