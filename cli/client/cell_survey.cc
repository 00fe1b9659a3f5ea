#include "cli/client/cell_survey.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "cli/base/standing_text.h"
#include "net_real/base/clock.h"
#include "net_real/base/endpoint.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using net_real::ReplicaStatus;

// An outdated replica leads to a member, that one to the master, and the master to the rest.
constexpr int kSurveyRounds = 3;
constexpr Duration kSurveyPatienceMin = 100 * kMillisecond;

// A replica that was started on port 0 has recorded no endpoint that could be dialled.
bool CanBeDialled(const std::string& endpoint) {
  const std::optional<net_real::HostPort> parsed = net_real::ParseEndpoint(endpoint);
  return parsed.has_value() && parsed->port != 0;
}

class Surveyor {
 public:
  Surveyor(const std::vector<std::string>& endpoints, const AskReplicas& ask) : ask_(ask), rows_(ask(endpoints)) {
    for (const ReplicaStatus& row : rows_) results_.emplace(row.endpoint, row);
    rows_ = net_real::OnePerReplica(std::move(rows_));
  }

  CellSurvey Run() {
    CellSurvey survey;
    if (!FindMixture(rows_).has_value()) {
      for (int round = 0; round < kSurveyRounds; ++round) AskMembers();
      survey.members = Members();
      CheckStandings(survey);
      CheckOperators(survey);
      CheckEndpoints(survey);
    }
    survey.status = Summarize(std::move(rows_));
    if (survey.status.master == 0) AskFollower(survey);
    return survey;
  }

 private:
  // Null if no replica has responded.
  const v1::StatusReply* BestInformed() const {
    const auto rank = [](const v1::StatusReply& r) {
      return std::tuple(r.standing() == v1::STANDING_MEMBER, r.commit_index(), r.role() == "leader", r.term());
    };
    const v1::StatusReply* best = nullptr;
    for (const ReplicaStatus& row : rows_) {
      if (row.reachable && (best == nullptr || rank(row.reply) > rank(*best))) best = &row.reply;
    }
    return best;
  }

  std::vector<v1::Member> Members() const {
    const v1::StatusReply* const best = BestInformed();
    if (best == nullptr) return {};
    return {best->configuration().members().begin(), best->configuration().members().end()};
  }

  const ReplicaStatus* RowOf(uint32_t id) const {
    const auto is_it = [id](const ReplicaStatus& row) { return row.reachable && row.reply.member() == id; };
    const auto found = std::find_if(rows_.begin(), rows_.end(), is_it);
    return found == rows_.end() ? nullptr : &*found;
  }

  // Whether a replica that responded is member `id` of this cell.
  bool IsMember(const ReplicaStatus& result, uint32_t id) const {
    const auto is_it = [&](const ReplicaStatus& one) { return IsMember(one, id); };
    if (!result.replicas.empty()) return std::ranges::any_of(result.replicas, is_it);
    std::vector<ReplicaStatus> all = rows_;
    all.push_back(result);
    return result.reachable && result.reply.member() == id && !FindMixture(all).has_value();
  }

  // Dials the recorded endpoints that are new, and adds a row for each member found there first.
  void AskMembers() {
    std::map<std::string, uint32_t> wanted;
    for (const v1::Member& member : Members()) wanted.emplace(member.endpoint(), member.id());
    std::vector<std::string> endpoints;
    for (const auto& [endpoint, id] : wanted) {
      if (CanBeDialled(endpoint) && !results_.contains(endpoint)) endpoints.push_back(endpoint);
    }
    if (endpoints.empty()) return;
    for (const ReplicaStatus& result : ask_(endpoints)) {
      const uint32_t id = wanted.at(result.endpoint);
      results_.emplace(result.endpoint, result);
      for (const ReplicaStatus& replica : net_real::OnePerReplica({result})) {
        if (RowOf(id) == nullptr && IsMember(replica, id)) rows_.push_back(replica);
      }
    }
  }

  void CheckStandings(CellSurvey& survey) const {
    for (const ReplicaStatus& row : rows_) {
      if (!row.reachable) continue;
      const uint32_t id = row.reply.member();
      const auto is_it = [id](const v1::Member& member) { return member.id() == id; };
      const auto member = std::find_if(survey.members.begin(), survey.members.end(), is_it);
      const bool unlisted = !survey.members.empty() && member == survey.members.end();
      const bool has_disk = member != survey.members.end() && (member->disk_high() != 0 || member->disk_low() != 0);
      std::optional<StandingText> text = DescribeStanding(row.reply);
      if (has_disk && row.reply.standing() == v1::STANDING_JOINING && row.reply.term() == 0) {
        text = {"lost_directory",
                {"is a member, but its directory is empty", "check its --dir, or see 'bramah members replace'"}};
      }
      // It was down or empty when the cell removed it, or has never been added. What it says of itself assumes that it is a
      // member, unless it waits as a spare, knows of its removal, or rejoins by itself.
      const v1::Standing standing = row.reply.standing();
      const bool knows_its_place = standing == v1::STANDING_JOINING || standing == v1::STANDING_REMOVED || row.reply.rejoins();
      if (unlisted && !(text.has_value() && knows_its_place)) {
        text = {"not_a_member", {"is not a member of the cell", "stop it, or see 'bramah members add'"}};
      }
      if (row.lacks_baseline) {  // That explains whatever else it reports.
        text = {"old_release",
                {"runs release 0.4 or earlier, which today's replicas, proxies and clients refuse",
                 "upgrade it; see \"A cell of 0.4 or earlier\" in docs/upgrades.md"}};
      }
      if (text.has_value())
        survey.problems.push_back(
            {text->code, {"replica " + std::to_string(id) + " " + text->problem.cause, text->problem.remedy}});
    }
  }

  void CheckOperators(CellSurvey& survey) const {
    for (const ReplicaStatus& row : rows_) {
      if (!row.reachable || !row.reply.has_superuser()) continue;
      survey.warnings.push_back({"superuser",
                                 {"replica " + std::to_string(row.reply.member()) + " has a superuser, whom no ACL restricts",
                                  "restart it without --superuser when the repair is done"}});
    }
    const v1::StatusReply* const best = BestInformed();
    if (best != nullptr && best->nobody_operates()) {
      survey.warnings.push_back({"nobody_operates",
                                 {"no principal can back up or reconfigure this cell",
                                  "restore access: see the section \"Operators\" of docs/certificates.md"}});
    }
    if (best == nullptr || !best->has_tls() || !best->everyone_operates()) return;
    survey.problems.push_back({"everyone_operates",
                               {"every principal can back up and reconfigure this cell",
                                "name its operators: see the section \"Operators\" of docs/certificates.md"}});
  }

  // A member that responds at its recorded endpoint may have any number of other addresses.
  void CheckEndpoints(CellSurvey& survey) {
    for (const v1::Member& member : survey.members) {
      if (member.endpoint().empty()) results_.try_emplace("");
      const auto recorded = results_.find(member.endpoint());
      if (recorded == results_.end() || IsMember(recorded->second, member.id())) continue;
      const std::string id = std::to_string(member.id());
      if (const ReplicaStatus* const row = RowOf(member.id())) {
        const std::string at = Escaped(row->endpoint);
        survey.problems.push_back(
            {"endpoint_differs",
             {"replica " + id + " responds at " + at + ", but not at its recorded endpoint " + Escaped(member.endpoint()),
              "if the other replicas cannot reach it there either, run 'bramah members move " + id + "=" + at + "'"}});
        continue;
      }
      survey.silent.push_back(member);
      const auto same = [&member](const ReplicaStatus& row) { return row.endpoint == member.endpoint(); };
      if (std::any_of(rows_.begin(), rows_.end(), same)) continue;
      ReplicaStatus& row = rows_.emplace_back();
      row.endpoint = member.endpoint();
      row.refusal = recorded->second.refusal;
      if (!recorded->second.reachable) continue;
      const bool has_its_id = recorded->second.reply.member() == member.id();
      row.refusal = "it is not replica " + id + " of this cell; " +
                    (has_its_id ? "add that endpoint to --endpoints, to learn which to keep" : "see 'bramah members move'");
    }
  }

  // A client behind a tunnel or a load balancer may reach only a follower. It is asked again, because the master may have stopped
  // while the others were dialled.
  void AskFollower(CellSurvey& survey) const {
    const auto& rows = survey.status.replicas;
    const auto follower = std::ranges::find_if(rows, [](const ReplicaStatus& row) { return row.reply.hears_leader(); });
    if (follower == rows.end()) return;
    const auto is_master = [&](const v1::Member& member) { return member.id() == follower->reply.master(); };
    if (std::ranges::none_of(survey.silent, is_master)) return;
    const v1::StatusReply again = ask_({follower->endpoint}).front().reply;
    if (!again.hears_leader()) return;
    survey.status.master = again.master();
    survey.status.phase = "unknown";
    survey.status.lease_max = again.lease_max_ns();
    survey.silent.clear();
    std::erase_if(survey.problems, [](const CellProblem& problem) { return problem.code == "endpoint_differs"; });
    survey.problems.push_back({"out_of_reach",
                               {"replica " + std::to_string(again.member()) +
                                    " hears the master, but this client cannot reach it at " + Escaped(again.master_endpoint()),
                                "run clients where they reach the members' endpoints, or give them a proxy"}});
  }

  const AskReplicas& ask_;
  std::vector<ReplicaStatus> rows_;
  std::map<std::string, ReplicaStatus> results_;  // of every endpoint that was dialled
};

}  // namespace

CellSurvey SurveyCell(const std::vector<std::string>& endpoints, const AskReplicas& ask) {
  return Surveyor(endpoints, ask).Run();
}

CellSurvey SurveyCell(const Context& context) {
  const Time deadline = net_real::Now() + context.timeout;
  return SurveyCell(context.endpoints, [&](const std::vector<std::string>& endpoints) {
    const Duration patience = std::clamp(deadline - net_real::Now(), kSurveyPatienceMin, kStatusPatience);
    return net_real::AskStatus(endpoints, patience, context.tls, context.principal);
  });
}

Failure WhyNoResponse(const std::vector<ReplicaStatus>& replicas) {
  for (const ReplicaStatus& replica : replicas) {
    if (replica.refusal.empty()) continue;
    const Problem refusal = Problem::FromLine(replica.refusal, "see its log");
    return {net_real::kExitUnavailable, "unavailable", "no replica can be queried: " + refusal.cause, refusal.remedy};
  }
  for (const ReplicaStatus& replica : replicas) {
    if (replica.unresolved.empty()) continue;
    const Problem lookup = Problem::FromLine(replica.unresolved);
    return {net_real::kExitUnavailable, "unavailable", "no replica answered, and " + lookup.cause, lookup.remedy};
  }
  return {net_real::kExitUnavailable, "unavailable", "no replica answered",
          "check --endpoints and that the replicas are running"};
}

}  // namespace bramah::cli
