#include "cli/server/metrics_text.h"

#include <fstream>
#include <iterator>
#include <regex>
#include <set>
#include <string>

#include "cli/server/monitor.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

using net_real::ReplicaMetrics;

// Everything that it can tell of is there.
ReplicaMetrics OfAHealthyMaster() {
  ReplicaMetrics metrics;
  metrics.status.set_member(1);
  metrics.status.mutable_tls()->set_end_s(8'000'000'000);
  metrics.status.add_members()->set_id(2);
  metrics.status.mutable_zookeeper()->set_znodes(4);
  metrics.has_master = metrics.is_master = true;
  metrics.tally.requests[v1::SET_CONTENTS] = 3;
  metrics.tally.answers[v1::NOT_FOUND] = 2;
  metrics.tally.sessions_ended[v1::END_NO_KEEPALIVE] = 1;
  return metrics;
}

std::string WholePage() { return MetricsText({"demo", 1, OfAHealthyMaster(), {.snapshot_bytes = 1}, {}}); }

std::string ContentsOf(const std::string& path) {
  std::ifstream file(path);
  EXPECT_TRUE(file.good()) << path;
  return {std::istreambuf_iterator<char>(file), {}};
}

// What the first group matches, anywhere in `text`.
std::set<std::string> FindAll(const std::string& text, const std::string& pattern) {
  const std::regex regex(pattern);
  std::set<std::string> found;
  for (std::sregex_iterator match(text.begin(), text.end(), regex), end; match != end; ++match) found.insert(match->str(1));
  return found;
}

TEST(MetricsTextTest, LabelsSayWhoseAMetricIsAndOfWhat) {
  const std::string page = WholePage();
  EXPECT_NE(page.find("bramah_is_master{cell=\"demo\",replica=\"1\"} 1\n"), std::string::npos) << page;
  EXPECT_NE(page.find("bramah_requests_total{cell=\"demo\",replica=\"1\",kind=\"set_contents\"} 3\n"), std::string::npos) << page;
  EXPECT_NE(page.find("bramah_sessions_ended_total{cell=\"demo\",replica=\"1\",reason=\"no_keepalive\"} 1\n"), std::string::npos);
}

TEST(MetricsTextTest, TheDocumentationListsEachMetricAsItDescribesItself) {
  std::string rows;
  const std::string page = WholePage();
  const std::regex help("# HELP (\\S+) (.*)");
  for (std::sregex_iterator line(page.begin(), page.end(), help), end; line != end; ++line) {
    rows += "| `" + line->str(1) + "` | " + line->str(2) + " |\n";
  }
  EXPECT_TRUE(ContentsOf("cli/server/metrics.md").ends_with("\n| metric | description |\n| --- | --- |\n" + rows))
      << "the table in cli/server/metrics.md has to be:\n" << rows;
}

TEST(MetricsTextTest, AlertsAreAboutMetricsThatThereAre) {
  const std::set<std::string> told = FindAll(WholePage(), "# HELP (\\S+) ");
  const std::set<std::string> watched = FindAll(ContentsOf("docs/alerts.yaml"), "\\b(bramah_\\w+)");
  EXPECT_FALSE(watched.empty());
  for (const std::string& name : watched) EXPECT_TRUE(told.contains(name)) << name;
}

TEST(WhyNotReadyTest, NamesWhatAReplicaLacks) {
  ReplicaMetrics metrics = OfAHealthyMaster();
  EXPECT_EQ(WhyNotReady(metrics), "");
  metrics.is_master = false;  // it recovers, or follows
  EXPECT_EQ(WhyNotReady(metrics), "");
  metrics.has_master = false;
  EXPECT_NE(WhyNotReady(metrics).find("no master"), std::string::npos);
  metrics.disk_busy = 7 * kSecond;
  EXPECT_EQ(WhyNotReady(metrics), "a write to its disk has been in flight for 7s");
  metrics.status.set_lacks_room(true);
  EXPECT_NE(WhyNotReady(metrics).find("out of disk space"), std::string::npos);
  metrics.status.set_member(0);
  EXPECT_NE(WhyNotReady(metrics).find("loading"), std::string::npos);
}

TEST(MonitorTest, TellsOfTheProcessWhenTheReplicaDoesNotAnswer) {
  const Monitor monitor({}, [](Duration patience) {
    EXPECT_EQ(patience, kSecond);
    return std::nullopt;
  });
  EXPECT_EQ(monitor.AnswerTo("/livez").status, 503);
  EXPECT_EQ(monitor.AnswerTo("/readyz").status, 503);
  const net_real::HttpAnswer metrics = monitor.AnswerTo("/metrics");
  EXPECT_EQ(metrics.status, 200);
  EXPECT_NE(metrics.text.find("bramah_up{cell=\"local\",replica=\"0\"} 0\n"), std::string::npos);
  EXPECT_NE(metrics.text.find("\nprocess_open_fds "), std::string::npos);
  EXPECT_EQ(metrics.text.find("bramah_term"), std::string::npos);
}

TEST(MonitorTest, AReplicaThatWaitsForAMasterLives) {
  const Monitor monitor({}, [](Duration) { return ReplicaMetrics(); });
  EXPECT_EQ(monitor.AnswerTo("/livez").status, 200);
  EXPECT_EQ(monitor.AnswerTo("/readyz").status, 503);
  EXPECT_EQ(monitor.AnswerTo("/").status, 404);
}

}  // namespace
}  // namespace bramah::cli
