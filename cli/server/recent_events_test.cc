#include "cli/server/recent_events.h"

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

TEST(RecentEventsTest, KeepsTheLatestThousandWithTheirNumbersAndAges) {
  RecentEvents events;
  for (int i = 1; i <= 1'200; ++i) events.Add(i * kSecond, CoreEvent(), std::to_string(i));
  const auto report = [&events](uint64_t from) {
    v1::StatusReply reply;
    events.Report(1'201 * kSecond, from, reply);
    return reply.events();
  };
  EXPECT_EQ(report(1).size(), 1'000);
  EXPECT_EQ(report(1)[0].text(), "201");
  EXPECT_EQ(report(1'200)[0].number(), 1'200U);
  EXPECT_EQ(report(1'200)[0].age_ns(), kSecond);
  EXPECT_EQ(report(1'201).size(), 0);
  EXPECT_EQ(report(5'000).size(), 1'000) << "a number of an earlier process";
}

TEST(RecentEventsTest, NamesNoPrincipalAndNoSession) {
  RecentEvents events;
  CoreEvent event;
  event.kind = CoreEvent::kOperatorDenied;
  events.Add(0, event, "principal 'ann' is no operator");
  event.kind = CoreEvent::kSessionClosing;
  event.session = SessionId(7);
  events.Add(0, event, "session 0000000000000007 is closing");
  v1::StatusReply reply;
  events.Report(0, 1, reply);
  ASSERT_EQ(reply.events_size(), 1);
  EXPECT_EQ(reply.events(0).text(), "a session is closing");
}

}  // namespace
}  // namespace bramah::cli
