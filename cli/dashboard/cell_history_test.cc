#include "cli/dashboard/cell_history.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

// Replica 1 is the master. Each letter is a member: a voter, a learner, joining or leaving ('x'); upper case if it is heard.
CellSurvey SurveyOfSeats(const std::string& seats) {
  net_real::ReplicaStatus master;
  master.endpoint = "a:1";
  master.reachable = true;
  master.cell = "demo";
  master.reply.set_member(1);
  master.reply.set_phase("serving");
  master.reply.set_epoch(1);
  for (uint32_t id = 1; id <= seats.size(); ++id) {
    const char seat = seats[id - 1];
    v1::Member& member = *master.reply.mutable_configuration()->add_members();
    member.set_id(id);
    const std::vector<v1::Seat> by_letter = {v1::SEAT_VOTER, v1::SEAT_LEARNER, v1::SEAT_JOINING, v1::SEAT_LEAVING};
    member.set_seat(by_letter[std::string("vljxVLJX").find(seat) % 4]);
    v1::MemberState& state = *master.reply.add_members();
    state.set_id(id);
    state.set_reached(seat < 'a');
  }
  CellSurvey survey;
  survey.status = Summarize({master});
  return survey;
}

TEST(CellHistoryTest, CountsTheFailuresThatAMajorityHasToSpare) {
  const std::vector<std::pair<std::string, int>> cases = {{"V", 0},    {"VVV", 1},  {"VVv", 0},  {"VVVVV", 2}, {"VVVVv", 1},
                                                          {"VVvL", 0}, {"VVVV", 1}, {"VVxJ", 0}, {"VVXj", 0},  {"VVXJ", 1}};
  for (const auto& [seats, spare] : cases) EXPECT_EQ(FailuresTolerated(SurveyOfSeats(seats).status), spare) << seats;
  EXPECT_EQ(FailuresTolerated({}), std::nullopt);
}

TEST(CellHistoryTest, ShowsAReplicaThatStopsRespondingAndForgetsAfterTenMinutes) {
  CellHistory history;
  CellSurvey survey = SurveyOfSeats("VVV");
  history.Add(kSecond, absl::UnixEpoch(), survey);
  EXPECT_EQ(history.Json(kSecond)["headline"], "Cell demo serves, with replica 1 as master; 1 more replica may fail");
  survey.status.replicas[0].reachable = false;
  survey.status = Summarize(survey.status.replicas);
  history.Add(4 * kSecond, absl::UnixEpoch(), survey);
  const nlohmann::ordered_json json = history.Json(4 * kSecond);
  EXPECT_EQ(json["level"], "bad");
  EXPECT_EQ(json["replicas"]["rows"][0][2], "no response for 3s");
  EXPECT_EQ(json["events"]["rows"][0][2], "stopped responding");
  EXPECT_EQ(json["lanes"][0]["spans"].size(), 2U);
  history.Add(700 * kSecond, absl::UnixEpoch(), survey);
  EXPECT_EQ(history.Json(700 * kSecond)["lanes"][0]["spans"].size(), 1U);
}

TEST(CellHistoryTest, AsksARestartedReplicaForItsEventsFromTheFirst) {
  CellHistory history;
  CellSurvey survey = SurveyOfSeats("V");
  survey.status.replicas[0].reply.add_events()->set_number(5);
  history.Add(kSecond, absl::UnixEpoch(), survey);
  EXPECT_EQ(history.NextEventOf("a:1"), 6U);
  ++survey.status.replicas[0].process_id;
  history.Add(2 * kSecond, absl::UnixEpoch(), survey);
  EXPECT_EQ(history.NextEventOf("a:1"), 1U);
}

}  // namespace
}  // namespace bramah::cli
