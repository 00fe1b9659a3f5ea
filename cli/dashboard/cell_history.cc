#include "cli/dashboard/cell_history.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cli/admin/status_problems.h"
#include "cli/client/seat.h"
#include "cli/dashboard/live_table.h"
#include "core/base/problem.h"

namespace bramah::cli {
namespace {

const v1::StatusReply* MasterReply(const CellStatus& status) {
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    if (replica.reachable && status.master != 0 && replica.reply.member() == status.master) return &replica.reply;
  }
  return nullptr;
}

const v1::MemberState* StateOfMember(const v1::StatusReply* master, uint32_t id) {
  if (master == nullptr) return nullptr;
  const auto is_it = [id](const v1::MemberState& state) { return state.id() == id; };
  const auto found = std::find_if(master->members().begin(), master->members().end(), is_it);
  return found == master->members().end() ? nullptr : &*found;
}

bool IsHeard(const v1::MemberState* state) {
  return state != nullptr && state->reached() && !state->unheard() && state->silent_ns() < kSilenceTold;
}

std::string RoleOfReplica(const net_real::ReplicaStatus& status) {
  if (!status.reachable) return "down";
  return status.reply.phase() == "serving" ? "master" : status.reply.role();
}

std::pair<std::string, const char*> HeadlineOf(const CellSurvey& survey) {
  const std::string cell = survey.status.cell.empty() ? "The cell" : "Cell " + Escaped(survey.status.cell);
  std::optional<Failure> failure = FindMixture(survey.status.replicas);
  if (!failure.has_value()) failure = WhyNotServing(survey);
  if (failure.has_value())
    return {absl::StrCat(cell, " is not serving: ", Problem{failure->cause, failure->remedy}.Line()), "bad"};
  const std::string serves = absl::StrCat(cell, " serves, with replica ", survey.status.master, " as master");
  const std::optional<int> spare = FailuresTolerated(survey.status);
  if (!spare.has_value()) return {serves, "good"};
  if (*spare <= 0) return {serves + "; no more replicas may fail", "warn"};
  return {absl::StrCat(serves, "; ", *spare, *spare == 1 ? " more replica" : " more replicas", " may fail"), "good"};
}

}  // namespace

// During a change of members both the old and the new voters need a majority.
std::optional<int> FailuresTolerated(const CellStatus& status) {
  const v1::StatusReply* const master = MasterReply(status);
  if (master == nullptr || status.phase != "serving" || master->configuration().members().empty()) return std::nullopt;
  const auto spare_with = [master](v1::Seat changing) {
    int voters = 0;
    int heard = 0;
    for (const v1::Member& member : master->configuration().members()) {
      if (member.seat() != v1::SEAT_VOTER && member.seat() != changing) continue;
      ++voters;
      if (member.id() == master->member() || IsHeard(StateOfMember(master, member.id()))) ++heard;
    }
    return heard - (voters / 2 + 1);
  };
  return std::min(spare_with(v1::SEAT_LEAVING), spare_with(v1::SEAT_JOINING));
}

void CellHistory::Add(Time now, absl::Time wall, CellSurvey survey) {
  survey_ = std::move(survey);
  surveyed_at_ = now;
  wall_ = wall;
  for (const net_real::ReplicaStatus& status : survey_.status.replicas) {
    Replica& replica = replicas_[status.endpoint];
    const std::string role = RoleOfReplica(status);
    const std::string text = status.reachable ? absl::StrCat(role, ", term ", status.reply.term()) : "no response";
    if (replica.roles.empty() || replica.roles.back().text != text) replica.roles.push_back({now, role, text});
    while (replica.roles.size() > 1 && replica.roles[1].from < now - kKeptFor) replica.roles.pop_front();
    if (!status.reachable) {
      if (replica.heard_at != kNever && replica.roles.back().from == now)
        events_.insert({wall, {NameOfReplica(status.endpoint), "stopped responding"}});
      continue;
    }
    replica.id = status.reply.member();
    replica.heard_at = now;
    AddEvents(status, replica);
  }
  while (events_.size() > kEventsShown) events_.erase(events_.begin());
}

void CellHistory::AddEvents(const net_real::ReplicaStatus& status, Replica& replica) {
  const bool restarted = std::exchange(replica.process_id, status.process_id) != status.process_id;
  if (restarted && std::exchange(replica.next_event, 1) != 1) return;  // the request had a number of the former process
  for (const v1::RecentEvent& event : status.reply.events()) {
    if (event.number() < replica.next_event) continue;  // The replicas of one name all get the same request.
    events_.insert({wall_ - absl::Nanoseconds(event.age_ns()), {NameOfReplica(status.endpoint), Escaped(event.text())}});
    replica.next_event = event.number() + 1;
  }
}

uint64_t CellHistory::NextEventOf(const std::string& endpoint) const {
  const auto replica = replicas_.find(endpoint);
  return replica == replicas_.end() ? 1 : replica->second.next_event;
}

std::string CellHistory::NameOfReplica(const std::string& endpoint) const {
  uint32_t id = replicas_.at(endpoint).id;
  for (const v1::Member& member : survey_.members) {
    if (id == 0 && member.endpoint() == endpoint) id = member.id();
  }
  return id == 0 ? Escaped(endpoint) : absl::StrCat("replica ", id);
}

nlohmann::ordered_json CellHistory::ReplicasJson(Time now) const {
  LiveTable table{{"replica", "endpoint", "role", "term", "applied", "behind", "version"}, {}, surveyed_at_};
  for (const net_real::ReplicaStatus& status : survey_.status.replicas) {
    const Replica& replica = replicas_.at(status.endpoint);
    const std::string name = NameOfReplica(status.endpoint);
    if (!status.reachable) {
      const std::string since = replica.heard_at == kNever ? "" : " for " + SecondsText(now - replica.heard_at);
      table.rows.push_back({name, Escaped(status.endpoint), "no response" + since, "", "", "", ""});
      continue;
    }
    std::string role = RoleOfReplica(status);
    for (const v1::Member& member : survey_.members) {
      if (member.id() == replica.id && member.seat() != v1::SEAT_VOTER) absl::StrAppend(&role, ", ", SeatOf(member));
    }
    const v1::MemberState* const state = StateOfMember(MasterReply(survey_.status), replica.id);
    if (state != nullptr && !state->leads() && !IsHeard(state)) role += ", no contact with the master";
    table.rows.push_back(
        {name, Escaped(status.endpoint), role, std::to_string(status.reply.term()), std::to_string(status.reply.applied_index()),
         state == nullptr || state->unheard() ? "" : std::to_string(state->behind()), Escaped(status.reply.version())});
  }
  return table.Json(now);
}

// Null if no replica has anything to say.
nlohmann::ordered_json CellHistory::ZooKeeperJson(Time now) const {
  LiveTable table{{"replica", "port", "connections", "requests", "znodes", "sessions", "watches"}, {}, surveyed_at_};
  for (const net_real::ReplicaStatus& status : survey_.status.replicas) {
    if (!status.reachable || !status.reply.has_zookeeper()) continue;
    const v1::ZooKeeperState& state = status.reply.zookeeper();
    table.rows.push_back({NameOfReplica(status.endpoint), state.endpoint().empty() ? "none" : Escaped(state.endpoint()),
                          std::to_string(state.connections()), std::to_string(state.requests()), std::to_string(state.znodes()),
                          std::to_string(state.sessions()),
                          status.reply.role() == "leader" ? std::to_string(state.watches()) : ""});
  }
  return table.rows.empty() ? nlohmann::ordered_json() : table.Json(now);
}

nlohmann::ordered_json CellHistory::LanesJson(Time now) const {
  nlohmann::ordered_json lanes = nlohmann::ordered_json::array();
  for (const net_real::ReplicaStatus& status : survey_.status.replicas) {
    const std::deque<RoleSpan>& roles = replicas_.at(status.endpoint).roles;
    nlohmann::ordered_json spans = nlohmann::ordered_json::array();
    for (size_t i = 0; i < roles.size(); ++i) {
      const auto micros = [now](Time at) { return std::max(at - now, -kKeptFor) / kMillisecond * 1'000; };
      spans.push_back(
          {micros(roles[i].from), i + 1 < roles.size() ? micros(roles[i + 1].from) : 0, roles[i].style, roles[i].text});
    }
    lanes.push_back({{"group", ""},
                     {"label", NameOfReplica(status.endpoint)},
                     {"process", ""},
                     {"path", ""},
                     {"calls", false},
                     {"involved", false},
                     {"spans", spans}});
  }
  return lanes;
}

nlohmann::ordered_json CellHistory::Json(Time now) const {
  std::vector<std::string> problems;
  for (const auto& list : {StatusProblems(survey_, absl::ToChronoTime(wall_)), survey_.warnings}) {
    for (const CellProblem& found : list) problems.push_back(found.problem.Line());
  }
  LiveTable events{{"time (UTC)", "replica", "event"}, {}, surveyed_at_};
  for (auto event = events_.rbegin(); event != events_.rend(); ++event) {
    events.rows.push_back(
        {absl::FormatTime("%m-%d %H:%M:%E3S", event->first, absl::UTCTimeZone()), event->second.first, event->second.second});
  }
  const auto [headline, level] = HeadlineOf(survey_);
  return {{"headline", headline},           {"level", level},          {"problems", problems},
          {"replicas", ReplicasJson(now)},  {"lanes", LanesJson(now)}, {"events", events.Json(now)},
          {"zookeeper", ZooKeeperJson(now)}};
}

}  // namespace bramah::cli
