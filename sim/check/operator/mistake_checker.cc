#include "sim/check/operator/mistake_checker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"

namespace bramah::sim {
namespace {

// The 5 s of D-77, on a clock that may be fast.
constexpr Duration kOtherListHeeded = 4 * kSecond;

}  // namespace

MistakeChecker::MistakeChecker(uint32_t replicas, Duration founding_wait, Reporter* reporter)
    : founding_wait_(founding_wait), reporter_(reporter), seen_(replicas) {
  for (Seen& seen : seen_) seen.heard.resize(replicas);
}

void MistakeChecker::Made(ReplicaId replica, Mistake mistake) {
  Seen& seen = Of(replica);
  seen.mistake = mistake;
  seen.stopped = seen.knows_claim = seen.knows_evidence = seen.exposed = seen.met_cell = false;
  seen.other_list_at.reset();
}

void MistakeChecker::Booted(Time at, ReplicaId replica, bool may_found, uint32_t awaited) {
  Of(replica).booted_at = at;
  Of(replica).awaited = awaited;
  Of(replica).may_found = may_found;
}

// A witness keeps its evidence only in memory. Its receiver may lose it only if the crash overtakes a write.
void MistakeChecker::Crashed(ReplicaId replica) {
  Seen& seen = Of(replica);
  std::fill(seen.heard.begin(), seen.heard.end(), LogIndex());
  seen.witnesses_greeted.clear();
  for (Seen& other : seen_) other.witnesses_greeted.erase(replica);
  seen.ready = seen.claimed = seen.disk_failed = false;
  seen.batches = 0;
  seen.exposed = seen.knows_evidence;
  seen.met_cell = seen.knows_claim;
  seen.other_list_at.reset();
}

void MistakeChecker::DiskAnswered(ReplicaId replica, bool failed) {
  Seen& seen = Of(replica);
  if (seen.mistake != Mistake::kNone) --seen.batches;
  seen.disk_failed = seen.disk_failed || failed;
}

void MistakeChecker::FollowRecords(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects) {
  Seen& seen = Of(replica);
  for (const Effects::Ref ref : effects.ops()) seen.batches += ref.op == Effects::Op::kDisk ? 1 : 0;
  if (seen.batches == 0 && !seen.disk_failed) {
    seen.knows_claim = seen.knows_claim || seen.claimed;
    seen.knows_evidence = seen.knows_evidence || seen.exposed;
  }
  if (!seen.knows_claim || !view.ready || view.log->last()) return;
  reporter_->Judged("operator.founding");
  if (view.standing != v1::STANDING_LISTENING && view.standing != v1::STANDING_MEMBER) return;
  reporter_->Report("operator.founding", at,
                    absl::StrCat("r", replica.value(), " is willing to found a cell, although it has met an existing one"));
}

bool MistakeChecker::HasEvidenceAgainst(ReplicaId witness, ReplicaId replica) const {
  const Seen& seen = Of(replica);
  const bool stale = seen.mistake == Mistake::kOlderCopy && seen.ready && seen.cell_id != 0;
  const Seen& other = Of(witness);
  return stale && other.mistake == Mistake::kNone && other.cell_now == seen.cell_id &&
         other.heard[replica.value() - 1] > seen.boot_last;
}

void MistakeChecker::Delivered(ReplicaId from, ReplicaId to, const Message& message) {
  Seen& seen = Of(to);
  if (const auto* state = message.As<v1::StateDigest>(); state != nullptr && Of(from).mistake == Mistake::kNone) {
    LogIndex& heard = seen.heard[from.value() - 1];
    heard = std::max(heard, LogIndex(state->held()));
  } else if (const auto* farewell = message.As<v1::Farewell>(); farewell != nullptr && seen.witnesses_greeted.contains(from)) {
    if (farewell->code() == v1::CERTIFICATE_REFUSED)
      return reporter_->NotJudged("operator.stale_stops", "a witness gives no evidence to an impostor");
    seen.exposed = true;
  } else if (const auto* hello = message.As<v1::Hello>(); hello != nullptr && hello->member() == from.value()) {
    const bool other_list =
        seen.mistake == Mistake::kWrongMembers && Of(from).mistake == Mistake::kNone && hello->founders() != 0;
    seen.hears_other_list = other_list;
    seen.met_cell = seen.met_cell || (seen.mistake != Mistake::kNone && hello->cell_id() != 0);
    const bool meant = hello->dialled() == 0 || hello->dialled() == to.value();
    seen.claimed = seen.claimed || (seen.mistake != Mistake::kNone && seen.ready && seen.empty && meant && hello->cell_id() != 0);
    if (Of(from).mistake != Mistake::kNone && hello->boot() == Of(from).boot) {
      greeting_ = hello;
      if (HasEvidenceAgainst(to, from)) Of(from).witnesses_greeted.insert(to);
    }
  }
}

void MistakeChecker::AfterStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects) {
  Seen& seen = Of(replica);
  if (std::exchange(seen.hears_other_list, false)) seen.other_list_at = at;
  if (view.cell_id != 0 && seen.elected_late) {
    seen.elected_late = false;
    CheckOnlyCell(at, replica, view.cell_id);
  }
  seen.cell_now = view.cell_id;
  seen.commit = view.commit;
  if (view.ready && !seen.ready) {
    seen.ready = true;
    seen.boot_last = view.log->last();
    seen.cell_id = view.cell_id;
    seen.empty = !seen.boot_last;
    if (seen.stopped)
      reporter_->Report("operator.stale_stops", at,
                        absl::StrCat("r", replica.value(), " restarts after it stopped because of a stale directory"));
  }
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kBecameLeader) continue;
    if (seen.empty) {
      Founded(at, replica);
    } else {
      Acted(at, replica, "leads");
    }
  }
  if (view.ready) seen.empty = !view.log->last();
  if (greeting_ != nullptr) CheckRejection(at, replica, view, effects);
  if (seen.mistake != Mistake::kNone) FollowRecords(at, replica, view, effects);
  if (!view.halted && seen.mistake == Mistake::kNone) return;
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kListen) seen.boot = effects.connect(ref).hello.boot();
    if (ref.op != Effects::Op::kHalt || effects.halt(ref).why != HaltReason::kStaleDirectory) continue;
    reporter_->Judged("operator.stale_stops");
    seen.stopped = true;
    if (seen.mistake != Mistake::kNone) continue;
    reporter_->Report("operator.stale_stops/sound", at,
                      absl::StrCat("r", replica.value(), " stops because of a stale directory, but its directory is current"));
  }
}

// Otherwise a bug in detection would only earn the excuse.
void MistakeChecker::CheckRejection(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects) {
  const v1::Hello& hello = *std::exchange(greeting_, nullptr);
  const auto closes = [](Effects::Ref ref) { return ref.op == Effects::Op::kClose; };
  if (!view.ready || view.halted) return;
  reporter_->Judged("operator.stale_stops");
  if (std::any_of(effects.ops().begin(), effects.ops().end(), closes)) {
    const auto says_why = [&effects](Effects::Ref ref) {
      return ref.op == Effects::Op::kSend && effects.send(ref).kind == MessageKind::kFarewell;
    };
    const bool owes_evidence = HasEvidenceAgainst(replica, ReplicaId(hello.member()));
    if (!owes_evidence || std::any_of(effects.ops().begin(), effects.ops().end(), says_why)) return;
    return reporter_->Report("operator.stale_stops", at,
                             absl::StrCat("r", replica.value(), " rejects the copy r", hello.member(), " without saying why"));
  }
  const auto report = [&](const char* why) {
    reporter_->Report("operator.stale_stops", at, absl::StrCat("r", replica.value(), " admits r", hello.member(), why));
  };
  if (HasEvidenceAgainst(replica, ReplicaId(hello.member()))) return report(", although it knows that the replica held more");
  for (const v1::Member& member : view.configuration->members()) {
    if (member.id() == hello.member() && member.disk_low() != 0 && member.disk_low() != hello.disk_low()) {
      report(" on another disk than the recorded one");
    }
  }
}

void MistakeChecker::MessageLeft(Time at, ReplicaId from, const Claim& claim) {
  if (claim.kind != Claim::kNone) Acted(at, from, claim.kind == Claim::kVote ? "votes" : "acknowledges entries");
}

// A replica with wrong members has forgotten nothing: it may join a cell like any other.
void MistakeChecker::Acted(Time at, ReplicaId replica, const char* how) {
  const Seen& seen = Of(replica);
  if (seen.mistake != Mistake::kOlderCopy && seen.mistake != Mistake::kEmptied) return;
  if (!seen.exposed) return Fork(replica, how);
  reporter_->Report("operator.stale_stops", at,
                    absl::StrCat("r", replica.value(), " ", how, " despite evidence that its directory is an older copy"));
}

void MistakeChecker::CheckOnlyCell(Time at, ReplicaId replica, uint64_t cell_id) {
  const auto awaited_end = seen_.begin() + Of(replica).awaited;
  const auto survivor = std::find_if(seen_.begin(), awaited_end, [cell_id](const Seen& other) {
    return other.mistake == Mistake::kNone && other.cell_now != 0 && other.cell_now != cell_id;
  });
  reporter_->Judged("operator.founding");
  if (survivor == awaited_end) return;
  reporter_->Report("operator.founding", at,
                    absl::StrCat("r", replica.value(), " founds a second cell, although r", survivor - seen_.begin() + 1,
                                 " has kept the first"));
}

// An original founder may win an outdated term with late votes, and commit nothing. AfterStep judges the cell that it ends up in.
void MistakeChecker::Founded(Time at, ReplicaId replica) {
  Seen& seen = Of(replica);
  const auto has_cell = [](const Seen& other) { return other.mistake == Mistake::kNone && other.cell_now != 0; };
  seen.elected_late = std::any_of(seen_.begin(), seen_.begin() + seen.awaited, has_cell);
  if (seen.elected_late && seen.mistake != Mistake::kNone) CheckOnlyCell(at, replica, /*cell_id=*/0);
  reporter_->Judged("operator.founding");
  if (!seen.may_found) {
    reporter_->Report("operator.founding", at,
                      absl::StrCat("r", replica.value(), " founds a cell, although it is configured never to"));
  } else if (seen.met_cell) {
    reporter_->Report("operator.founding", at,
                      absl::StrCat("r", replica.value(), " founds a cell after it has seen an existing one"));
  } else if (seen.other_list_at.has_value() && at - *seen.other_list_at < kOtherListHeeded) {
    reporter_->Report("operator.founding", at,
                      absl::StrCat("r", replica.value(), " founds a cell just after it has met a founder with other members"));
  } else if (at - seen.booted_at < founding_wait_) {
    reporter_->Report(
        "operator.founding/time", at,
        absl::StrCat("r", replica.value(), " founds a cell ", TimeText(at - seen.booted_at), " after its start"));
  } else if (seen.mistake != Mistake::kNone) {
    Fork(replica, "founds a cell");
  }
}

// The cases are those of docs/replicas.md.
void MistakeChecker::Fork(ReplicaId replica, const char* how) {
  if (forked()) return;
  bool witnessed = false;
  for (uint32_t other = 1; other <= seen_.size(); ++other) witnessed = witnessed || HasEvidenceAgainst(ReplicaId(other), replica);
  const char* const of_copy = witnessed ? "case 3, an older copy before the evidence arrives"
                                        : "case 2, an older copy that no running replica can expose";
  const char* const of_empty = Of(replica).met_cell ? "case 4, an empty replica and a member that does not know its disk"
                                                    : "case 1, empty replicas that have met no cell";
  fork_ = absl::StrCat("r", replica.value(), " ", how, ": ", Of(replica).mistake == Mistake::kOlderCopy ? of_copy : of_empty);
}

void MistakeChecker::CheckHistory(Time at, ReplicaId witness, const raft::Log& known, ReplicaId replica, const raft::Log& log) {
  const LogIndex held = Of(witness).heard[replica.value() - 1];
  if (Of(replica).mistake != Mistake::kOlderCopy || Of(witness).mistake != Mistake::kNone) return;
  if (Of(witness).cell_now != Of(replica).cell_now || held > Of(witness).commit) return;
  if (!known.Knows(held) || !log.Knows(held)) return reporter_->NotJudged("operator.stale_stops", "the evidence is compacted");
  reporter_->Judged("operator.stale_stops");
  if (known.TermAt(held) != log.TermAt(held)) ReportRunning(at, replica, witness);
}

void MistakeChecker::ReportRunning(Time at, ReplicaId replica, ReplicaId witness) {
  reporter_->Report("operator.stale_stops", at,
                    absl::StrCat("r", replica.value(), " still runs on an older copy, although r", witness.value(),
                                 " knows that it held more"));
}

}  // namespace bramah::sim
