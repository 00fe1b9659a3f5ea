// Broken cells against every check: `status`, `cert check`, /readyz and the alerting rules.
#include <algorithm>
#include <chrono>
#include <fstream>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cli/admin/status_problems.h"
#include "cli/cert/certificate_check.h"
#include "cli/client/cell_survey.h"
#include "cli/server/metrics_text.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

using net_real::ReplicaMetrics;
using net_real::ReplicaStatus;
using std::chrono::system_clock;

int64_t InDays(int days) { return system_clock::to_time_t(system_clock::now() + std::chrono::days(days)); }

// Three replicas with TLS at h:1, h:2 and h:3. The first is the master.
struct FakeCell {
  FakeCell() {
    for (uint32_t id = 1; id <= 3; ++id) {
      ReplicaMetrics& replica = at["h:" + std::to_string(id)];
      replica.has_master = true;
      replica.status.set_member(id);
      replica.status.set_cell_id(7);
      replica.status.set_commit_index(10);
      replica.status.set_last_index(10);
      replica.status.set_last_term(1);
      replica.status.mutable_tls()->set_mode("require");
      replica.status.mutable_tls()->set_end_s(InDays(300));
      for (uint32_t member = 1; member <= 3; ++member) {
        v1::Member* const recorded = replica.status.mutable_configuration()->add_members();
        recorded->set_id(member);
        recorded->set_endpoint("h:" + std::to_string(member));
      }
    }
    at["h:1"].status.set_role("leader");
    at["h:1"].status.set_phase("serving");
  }

  v1::StatusReply& third() { return at["h:3"].status; }
  void RemoveThird() {
    for (const char* const endpoint : {"h:1", "h:2"})
      at[endpoint].status.mutable_configuration()->mutable_members()->RemoveLast();
    asked.push_back("h:3");
  }
  void FillThird(uint64_t percent) {
    third().set_state_bytes(percent << 20);
    third().set_state_limit(100 << 20);
  }
  void DelayThird(Duration by) {
    v1::MemberState& state = *at["h:1"].status.add_members();
    state.set_id(3);
    state.set_reached(true);
    state.set_behind_ns(by);
  }
  void EmptyThird(v1::Standing standing) {
    third().set_standing(standing);
    third().set_commit_index(0);
    third().set_last_index(0);
    at["h:3"].has_master = false;
  }

  CellSurvey Survey() const {
    return SurveyCell(asked, [this](const std::vector<std::string>& endpoints) {
      std::vector<ReplicaStatus> results;
      for (const std::string& endpoint : endpoints) {
        ReplicaStatus& result = results.emplace_back();
        result.endpoint = endpoint;
        result.reachable = at.contains(endpoint);
        if (result.reachable) result.reply = at.at(endpoint).status;
        result.lacks_baseline = endpoint == too_old;
        if (refusals.contains(endpoint)) result.refusal = refusals.at(endpoint);
      }
      return results;
    });
  }

  std::map<std::string, ReplicaMetrics> at;  // what runs, by endpoint
  std::map<std::string, std::string> refusals;
  std::string too_old;                       // the endpoint of a replica without the baseline
  std::vector<std::string> asked = {"h:2"};  // the user knows one follower
};

// Evaluates `METRIC == N`, `METRIC > N` and `METRIC - time() < 0` on a page of metrics. Other conditions never hold.
bool ConditionHolds(const std::string& condition, const std::string& page) {
  if (const size_t unless = condition.find(" unless "); unless != std::string::npos)
    return ConditionHolds(condition.substr(0, unless), page) && !ConditionHolds(condition.substr(unless + 8), page);
  const std::vector<std::string> words = absl::StrSplit(condition, ' ');
  const size_t line = page.find("\n" + words[0].substr(0, words[0].find('{')) + "{");
  if (line == std::string::npos || words.size() < 3) return false;
  const double value = std::stod(page.substr(page.find("} ", line) + 2));
  if (words[2] == "time()") return words.at(4) == "0" && value < static_cast<double>(InDays(0));
  double bound = 0;
  return absl::SimpleAtod(words[2], &bound) && ((words[1] == "==" && value == bound) || (words[1] == ">" && value > bound));
}

std::string FiringAlerts(const std::string& page) {
  std::vector<std::string> firing;
  std::ifstream rules("docs/alerts.yaml");
  std::string alert;
  for (std::string line; std::getline(rules, line);) {
    if (const size_t at = line.find("- alert: "); at != std::string::npos) alert = line.substr(at + 9);
    const size_t expr = line.find("expr: ");
    if (expr == std::string::npos) continue;
    const std::vector<std::string> conditions = absl::StrSplit(line.substr(expr + 6), " or ");
    const auto holds = [&page](const std::string& condition) { return ConditionHolds(condition, page); };
    if (std::any_of(conditions.begin(), conditions.end(), holds)) firing.push_back(alert);
  }
  return absl::StrJoin(firing, " ");
}

struct BrokenCell {
  const char* name;
  std::function<void(FakeCell&)> damage;
  std::string status;      // the codes of its problems and warnings, then its error
  std::string cert_check;  // the codes of its faults, in parentheses if they block nothing
  std::string readyz;      // part of the reason of the replica at h:3; empty: it is ready, or does not run
  std::string alerts;      // that fire for the target h:3
};

const BrokenCell kBrokenCells[] = {
    {"healthy", [](FakeCell&) {}, "", "", "", ""},
    {"an alias of a member", [](FakeCell& c) { c.at[c.asked[0] = "alias:3"] = c.at["h:3"]; }, "", "", "", ""},
    {"a member is down", [](FakeCell& c) { c.at.erase("h:3"); }, "unreachable", "unreachable", "", "BramahTargetDown"},
    {"a majority is down",
     [](FakeCell& c) {
       c.at = {{"h:2", c.at["h:2"]}};
     },
     "unreachable unreachable no replica serves as master: 2 of 3 members are unreachable", "unreachable unreachable", "",
     "BramahTargetDown"},
    {"the user is rejected",
     [](FakeCell& c) {
       c.at.erase("h:2");
       c.refusals["h:2"] = "revoked; issue another";
     },
     "no replica can be queried: revoked", "refused", "", ""},
    {"a release is too old", [](FakeCell& c) { c.too_old = "h:3"; }, "old_release", "(old_release)", "", ""},
    {"two histories", [](FakeCell& c) { c.third().set_conflict_index(9); }, "history_conflict", "", "", ""},
    {"a revocation is missing",
     [](FakeCell& c) {
       for (auto& [endpoint, replica] : c.at) {
         replica.status.mutable_tls()->set_revoked_count(endpoint == "h:3" ? 0 : 1);
         replica.status.mutable_tls()->set_revoked_hash(endpoint == "h:3" ? 1 : 2);
       }
     },
     "", "revoked_differs", "", ""},
    {"a proxy lacks a revocation and expires soon",
     [](FakeCell& c) {
       for (auto& [endpoint, replica] : c.at) {
         replica.status.mutable_tls()->set_revoked_count(1);
         replica.status.mutable_tls()->set_revoked_hash(2);
       }
       v1::TlsState& proxy = *c.at["h:1"].status.add_proxies()->mutable_tls();
       proxy.set_mode("require");
       proxy.set_revoked_hash(1);
       proxy.set_end_s(InDays(2));
     },
     "", "ends_soon revoked_differs", "", ""},
    {"a member has moved",
     [](FakeCell& c) {
       c.at[c.asked[0] = "new:3"] = c.at["h:3"];
       c.at.erase("h:3");
     },
     "endpoint_differs", "(endpoint_differs)", "", "BramahTargetDown"},
    {"another cell has a member's endpoint", [](FakeCell& c) { c.third().set_cell_id(8); }, "unreachable", "refused", "", ""},
    {"removed",
     [](FakeCell& c) {
       c.RemoveThird();
       c.third().set_standing(v1::STANDING_REMOVED);
     },
     "removed", "(removed)", "was removed", "BramahReplicaNotReady"},
    {"removed while it was down",
     [](FakeCell& c) {
       c.RemoveThird();
       c.third().set_commit_index(5);
       c.at["h:3"].has_master = false;
     },
     "not_a_member", "(not_a_member)", "knows no master", "BramahReplicaNotReady"},
    {"joining", [](FakeCell& c) { c.EmptyThird(v1::STANDING_JOINING); }, "joining", "(joining)", "members add", ""},
    {"listening", [](FakeCell& c) { c.EmptyThird(v1::STANDING_LISTENING); }, "listening", "(listening)", "empty directory",
     "BramahReplicaNotReady"},
    {"never found", [](FakeCell& c) { c.EmptyThird(v1::STANDING_NEVER_FOUND); }, "never_found", "(never_found)", "--never-found",
     "BramahReplicaNotReady"},
    {"claimed", [](FakeCell& c) { c.EmptyThird(v1::STANDING_CLAIMED); }, "claimed", "(claimed)", "already exists",
     "BramahReplicaNotReady"},
    {"other founders",
     [](FakeCell& c) {
       c.EmptyThird(v1::STANDING_OTHER_FOUNDERS);
       c.at["h:1"].status.clear_phase();
     },
     "other_founders no replica serves as master: replica 3 will not bootstrap a cell, because another replica has different "
     "--members or --operators",
     "(other_founders)", "different --members", "BramahReplicaNotReady"},
    {"certificates for a week are new",
     [](FakeCell& c) {
       for (auto& [endpoint, replica] : c.at) {
         replica.status.mutable_tls()->set_begin_s(InDays(0));
         replica.status.mutable_tls()->set_end_s(InDays(7));
       }
     },
     "", "", "", ""},
    {"only one certificate is for a week",
     [](FakeCell& c) {
       c.third().mutable_tls()->set_begin_s(InDays(0));
       c.third().mutable_tls()->set_end_s(InDays(7));
     },
     "", "ends_soon", "", ""},
    {"a certificate for a week is in its last day",
     [](FakeCell& c) {
       c.third().mutable_tls()->set_begin_s(InDays(-6));
       c.third().mutable_tls()->set_end_s(InDays(1));
     },
     "ends_soon", "ends_soon", "", "BramahCertificateEnds"},
    {"a certificate expires soon", [](FakeCell& c) { c.third().mutable_tls()->set_end_s(InDays(2)); }, "ends_soon", "ends_soon",
     "", "BramahCertificateEnds"},
    {"a certificate has expired", [](FakeCell& c) { c.third().mutable_tls()->set_end_s(InDays(-2)); }, "ended", "ended",
     "has expired", "BramahReplicaNotReady BramahCertificateEnds"},
    {"new certificate files are wrong", [](FakeCell& c) { c.third().mutable_tls()->set_problem("no key; add it"); },
     "files_not_used", "files_not_used", "", "BramahCertificateFilesRejected"},
    {"a disk is full", [](FakeCell& c) { c.third().set_lacks_room(true); }, "lacks_room", "", "out of disk space",
     "BramahReplicaNotReady BramahDiskNearlyFull"},
    {"a cell has room", [](FakeCell& c) { c.FillThird(79); }, "", "", "", ""},
    {"a cell is nearly full", [](FakeCell& c) { c.FillThird(80); }, "nearly_full", "", "", ""},
    {"a cell is full", [](FakeCell& c) { c.FillThird(99); }, "cell_full", "", "", ""},
    {"a follower is a little behind", [](FakeCell& c) { c.DelayThird(9 * kSecond); }, "", "", "", ""},
    {"a follower falls behind", [](FakeCell& c) { c.DelayThird(10 * kSecond); }, "falls_behind", "", "", ""},
    {"a disk hangs",
     [](FakeCell& c) {
       c.at["h:3"].disk_busy = 60 * kSecond;
       v1::Counter* const counter = c.third().add_counters();
       counter->set_name("disk_busy_seconds");
       counter->set_value(60);
     },
     "disk_hangs", "", "has been in flight", "BramahReplicaNotReady BramahDiskHangs"},
    {"everyone operates", [](FakeCell& c) { c.at["h:1"].status.set_everyone_operates(true); }, "everyone_operates",
     "(everyone_operates)", "", ""},
    {"a snapshot is in transit", [](FakeCell& c) { c.at["h:3"].receives_snapshot = true; }, "", "", "receiving a snapshot",
     "BramahReplicaNotReady"},
    {"a follower lacks entries", [](FakeCell& c) { c.third().set_lacks_entries(60); }, "catching_up", "", "lacks 60 committed",
     "BramahReplicaNotReady"},
    {"a learner", [](FakeCell& c) { c.third().mutable_configuration()->mutable_members(2)->set_seat(v1::SEAT_LEARNER); },
     "catching_up", "", "does not vote yet", "BramahReplicaNotReady"},
    {"a founder is missing",
     [](FakeCell& c) {
       c.EmptyThird(v1::STANDING_AWAITS_FOUNDERS);
       c.third().add_awaited_founders(2);
     },
     "awaits_founders", "(awaits_founders)", "without replica 2", "BramahReplicaNotReady"},
    {"a replica that rejoins has lost its volume",
     [](FakeCell& c) {
       c.EmptyThird(v1::STANDING_CLAIMED);
       c.third().set_rejoins(true);
     },
     "claimed", "(claimed)", "needs a master to rejoin", "BramahReplicaNotReady"},
    {"a tunnel leads to a follower",
     [](FakeCell& c) {
       c.at = {{c.asked[0] = "tunnel:1", c.at["h:2"]}};
       c.at["tunnel:1"].status.set_master(1);
       c.at["tunnel:1"].status.set_hears_leader(true);
     },
     "out_of_reach", "unreachable unreachable (out_of_reach)", "", "BramahTargetDown"},
    {"a restored cell waits", [](FakeCell& c) { c.third().set_opens_ns(kSecond / 2); }, "", "", "opens in 1s",
     "BramahReplicaNotReady"},
    {"a majority has lost its directories",
     [](FakeCell& c) {
       c.EmptyThird(v1::STANDING_CLAIMED);
       c.at.erase("h:2");
       c.asked = {"h:1"};
       c.at["h:1"].status.clear_phase();
       c.at["h:1"].status.clear_role();
     },
     "claimed unreachable no replica serves as master: 2 of 3 members are displaced, empty or unreachable",
     "unreachable (claimed)",
     "already exists", "BramahReplicaNotReady"},
    {"nobody operates", [](FakeCell& c) { c.at["h:1"].status.set_nobody_operates(true); }, "nobody_operates", "(nobody_operates)",
     "", ""},
    {"a superuser was forgotten", [](FakeCell& c) { c.third().set_has_superuser(true); }, "superuser", "(superuser)", "", ""},
    {"a wiped member joins",
     [](FakeCell& c) {
       c.EmptyThird(v1::STANDING_JOINING);
       c.at["h:1"].status.mutable_configuration()->mutable_members(2)->set_disk_low(5);
     },
     "lost_directory", "(lost_directory)", "members add", ""},  // it takes itself for a spare; the leader reports it as down
};

class BrokenCellsTest : public testing::TestWithParam<BrokenCell> {
 protected:
  BrokenCellsTest() { GetParam().damage(cell_); }

  FakeCell cell_;
};

void PrintTo(const BrokenCell& broken, std::ostream* out) { *out << broken.name; }

TEST_P(BrokenCellsTest, StatusNamesTheCause) {
  const CellSurvey survey = cell_.Survey();
  std::vector<std::string> found;
  for (const CellProblem& problem : StatusProblems(survey, system_clock::now())) found.push_back(problem.code);
  for (const CellProblem& warning : survey.warnings) found.push_back(warning.code);
  if (const auto failure = WhyNotServing(survey)) found.push_back(failure->cause);
  EXPECT_EQ(absl::StrJoin(found, " "), GetParam().status);
}

TEST_P(BrokenCellsTest, CertCheckNamesTheCause) {
  std::vector<std::string> found;
  for (const CertificateFault& fault : JudgeCertificates(cell_.Survey(), nullptr, system_clock::now()).faults) {
    found.push_back(fault.blocks ? fault.code : "(" + fault.code + ")");
  }
  EXPECT_EQ(absl::StrJoin(found, " "), GetParam().cert_check);
}

TEST_P(BrokenCellsTest, ReadinessAndAlertsNameTheCause) {
  const bool runs = cell_.at.contains("h:3");
  const std::string page = runs ? MetricsText({"demo", 3, cell_.at["h:3"], {}, {}}) : "";
  EXPECT_EQ(FiringAlerts(page + "\nup{job=\"bramah\"} " + (runs ? "1" : "0")), GetParam().alerts);
  const std::string reason = runs ? WhyNotReady(cell_.at["h:3"]) : "";
  EXPECT_EQ(reason.empty(), GetParam().readyz.empty()) << reason;
  EXPECT_NE(reason.find(GetParam().readyz), std::string::npos) << reason;
}

INSTANTIATE_TEST_SUITE_P(Table, BrokenCellsTest, testing::ValuesIn(kBrokenCells));

TEST(CellSurveyTest, ACellWithoutTlsGetsNoWarningAboutOperators) {
  FakeCell cell;
  cell.at["h:1"].status.set_everyone_operates(true);
  cell.at["h:1"].status.clear_tls();
  EXPECT_TRUE(cell.Survey().warnings.empty());
}

}  // namespace
}  // namespace bramah::cli
