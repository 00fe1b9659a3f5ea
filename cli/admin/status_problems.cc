#include "cli/admin/status_problems.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "cli/base/standing_text.h"
#include "cli/cert/tls_text.h"
#include "core/base/problem.h"
#include "net_real/tls/tls_directory.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr std::chrono::days kExpiryNotice(30);
constexpr uint64_t kDiskHangsSeconds = 5;
constexpr Duration kFarBehind = 10 * kSecond;

void AddTlsProblems(const v1::StatusReply& reply, std::chrono::system_clock::time_point now, std::vector<CellProblem>& problems) {
  if (!reply.has_tls()) return;
  const std::string replica = "replica " + std::to_string(reply.member());
  const v1::TlsState& tls = reply.tls();
  if (now > ValidityOf(tls).NoticeAt(kExpiryNotice)) {
    problems.push_back({DaysLeft(tls.end_s(), now) < 0 ? "ended" : "ends_soon",
                        {replica + ": its " + ExpiringPart(tls) + " " + EndText(tls.end_s(), now),
                         EndsWithOwnCa(tls) ? kRotateCa : "renew it"}});
  }
  if (tls.problem().empty()) return;
  const Problem unused = Problem::FromLine(tls.problem(), "see its log");
  if (tls.problem() == net_real::kOwnCertificateRevoked)
    return problems.push_back({"revoked", {replica + ": " + unused.cause, unused.remedy}});
  problems.push_back({"files_not_used", {replica + ": has not loaded its new files: " + unused.cause, unused.remedy}});
}

// A follower's limit counts too, because it may become the master.
void AddSizeProblem(const v1::StatusReply& reply, std::vector<CellProblem>& problems) {
  if (reply.state_limit() == 0 || reply.state_bytes() < reply.state_limit() / 10 * 8) return;
  const bool is_full = reply.state_bytes() >= reply.state_limit() / 100 * 98;
  problems.push_back({is_full ? "cell_full" : "nearly_full",
                      {"replica " + std::to_string(reply.member()) + ": the cell is " + (is_full ? "full" : "nearly full") +
                           ", with a state of " + MebibytesText(reply.state_bytes()) + " and a limit of " +
                           MebibytesText(reply.state_limit()),
                       "remove files, or give that replica more disk space if its limit is below 1 GiB"}});
}

// A member that does not answer is reported as unreachable.
void AddLagProblems(const v1::StatusReply& leader, std::vector<CellProblem>& problems) {
  for (const v1::MemberState& member : leader.members()) {
    if (member.behind_ns() < kFarBehind || !member.reached() || member.unheard()) continue;
    problems.push_back({"falls_behind",
                        {"replica " + std::to_string(member.id()) + " is " +
                             FormatDuration(member.behind_ns() / kSecond * kSecond) + " behind the master",
                         "check its disk and its network, and stop no other replica until it has caught up"}});
  }
}

ptrdiff_t CountVoters(const std::vector<v1::Member>& members) {
  return std::count_if(members.begin(), members.end(), [](const v1::Member& m) { return m.seat() != v1::SEAT_LEARNER; });
}

// The way back to a quorum. An older copy that starts as a member would repeat fencing tokens.
std::string RemedyWithoutQuorum(const Recovery& recovery) {
  constexpr char kReturn[] =
      "start a majority of the replicas at their recorded addresses, but never on snapshots or older copies";
  const v1::StatusReply& latest = recovery.latest->reply;
  if (latest.cell_id() == 0 && latest.configuration().origin() == 0)
    return std::string(kReturn) + ", or if the cell has never served, empty all directories";
  return absl::StrCat(kReturn, "; or restore the cell from replica ", latest.member(), ", which has the latest log",
                      recovery.complete ? "" : " of the minority that answered, and may lack acknowledged writes",
                      ": see \"Moves, copies and loss of quorum\" in docs/replicas.md");
}

// A replica whose connection was rejected, such as for an expired certificate, runs and needs no replacement.
Problem WhyUnreachable(const CellSurvey& survey, const v1::Member& member) {
  const std::string cause = "replica " + std::to_string(member.id()) + " is unreachable at " + Escaped(member.endpoint());
  for (const net_real::ReplicaStatus& replica : survey.status.replicas) {
    if (replica.endpoint != member.endpoint() || replica.refusal.empty()) continue;
    const Problem refusal = Problem::FromLine(Escaped(replica.refusal), "see its log");
    return {cause + ": " + refusal.cause, refusal.remedy};
  }
  return {cause, "check its process and its log, or see 'bramah members replace'"};
}

}  // namespace

std::vector<CellProblem> StatusProblems(const CellSurvey& survey, std::chrono::system_clock::time_point now) {
  std::vector<CellProblem> problems = survey.problems;
  for (const v1::Member& member : survey.silent) problems.push_back({"unreachable", WhyUnreachable(survey, member)});
  for (const net_real::ReplicaStatus& replica : survey.status.replicas) {
    if (!replica.unresolved.empty()) problems.push_back({"unknown_host", Problem::FromLine(replica.unresolved)});
    if (const uint64_t index = replica.reply.conflict_index(); index != 0) {
      problems.push_back({"history_conflict",
                          {"replica " + std::to_string(replica.reply.member()) + ": a leader contradicts its committed entry " +
                               std::to_string(index) + ", so some replicas run on older copies",
                           "stop the other replicas, and see \"Lost replicas\" in docs/replicas.md"}});
    }
    if (const auto lag = DescribeLag(replica.reply)) {
      problems.push_back(
          {lag->code, {"replica " + std::to_string(replica.reply.member()) + " " + lag->problem.cause, lag->problem.remedy}});
    }
    if (replica.reply.lacks_room()) {
      problems.push_back({"lacks_room",
                          {"replica " + std::to_string(replica.reply.member()) + ": is waiting for disk space",
                           "free disk space, or see its log"}});
    }
    for (const v1::Counter& counter : replica.reply.counters()) {
      if (counter.name() != "disk_busy_seconds" || counter.value() < kDiskHangsSeconds) continue;
      problems.push_back({"disk_hangs",
                          {"replica " + std::to_string(replica.reply.member()) + ": a write to its disk has been in flight for " +
                               std::to_string(counter.value()) + "s",
                           "check the disk, and stop the replica if it is the master"}});
    }
    AddSizeProblem(replica.reply, problems);
    AddLagProblems(replica.reply, problems);
    AddTlsProblems(replica.reply, now, problems);
  }
  if (RecoveryOf(survey.status.replicas).kind != admin::Advice::kRestore) return problems;
  // No change of members can be made without a quorum.
  for (CellProblem& found : problems) {
    if (found.problem.remedy.contains("bramah members")) found.problem.remedy = "check its process, its options and its log";
  }
  return problems;
}

std::optional<Failure> WhyNotServing(const CellSurvey& survey) {
  const CellStatus& status = survey.status;
  if (status.phase == "serving" || status.phase == "unknown") return std::nullopt;
  const auto responded = [](const net_real::ReplicaStatus& replica) { return replica.reachable; };
  if (std::none_of(status.replicas.begin(), status.replicas.end(), responded)) return WhyNoResponse(status.replicas);
  const auto no_master = [](const std::string& cause, const std::string& remedy) {
    return Failure{net_real::kExitUnavailable, "no_master", "no replica serves as master" + cause, remedy};
  };
  if (status.phase == "recovering")
    return no_master(" yet: replica " + std::to_string(status.master) + " is taking over", "wait for it");
  if (const Recovery recovery = RecoveryOf(status.replicas); recovery.kind == admin::Advice::kRestore) {
    const auto is_out = [](const CellProblem& problem) {
      return problem.code == "displaced" || problem.code == "claimed" || problem.code == "lost_directory";
    };
    const ptrdiff_t running = std::ranges::count_if(survey.problems, is_out);
    const ptrdiff_t out = running + CountVoters(survey.silent);
    const ptrdiff_t all = CountVoters(survey.members);
    if (2 * out < all) {
      return no_master(": no replica reaches a majority", "check the network and their logs; " + RemedyWithoutQuorum(recovery));
    }
    const char* const how = running > 0 ? "displaced, empty or unreachable" : "unreachable";
    return no_master(absl::StrCat(": ", out, " of ", all, " members are ", how), RemedyWithoutQuorum(recovery));
  }
  if (!survey.problems.empty())
    return no_master(": " + survey.problems.front().problem.cause, survey.problems.front().problem.remedy);
  return no_master("", "wait for an election, or check that a majority of the replicas are running and can reach each other");
}

}  // namespace bramah::cli
