#include "core/replica/peers/evidence.h"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <string>

namespace bramah::replica {
namespace {

// What a replica finds that has booted in term 4 with 10 entries, of which entry 8 is its configuration.
Finding FindingOf(const std::string& evidence_text, uint32_t alone_upto = 0) {
  v1::Hello hello;
  hello.set_cell_id(7);
  hello.set_incarnation(2);
  hello.set_boot(99);
  hello.set_last_index(10);
  hello.set_alone_upto(alone_upto);
  v1::Evidence evidence;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(evidence_text, &evidence));
  return Examine(evidence, {hello, Term(4), LogIndex(8)});
}

std::string Own(const std::string& facts) { return "cell_id: 7 incarnation: 2 boot: 99 " + facts; }

TEST(EvidenceTest, ALogThatLacksWhatItHeldIsStale) {
  EXPECT_EQ(FindingOf(Own("held: 11")), Finding::kStale);
  EXPECT_EQ(FindingOf(Own("held: 10")), Finding::kNothing);
}

TEST(EvidenceTest, AnAcknowledgedEntryMayBeMissingOnlyAfterALaterTerm) {
  EXPECT_EQ(FindingOf(Own("acked_term: 4 acked_index: 11")), Finding::kStale);
  EXPECT_EQ(FindingOf(Own("acked_term: 3 acked_index: 11")), Finding::kNothing);
}

TEST(EvidenceTest, AnOnlyVoterThatDoesNotKnowALaterOneIsStale) {
  EXPECT_EQ(FindingOf(Own("latest_voter: 3"), 2), Finding::kStale);
  EXPECT_EQ(FindingOf(Own("latest_voter: 3"), 3), Finding::kNothing);
  EXPECT_EQ(FindingOf(Own("latest_voter: 3")), Finding::kNothing);
}

TEST(EvidenceTest, ARemovalCountsUnlessTheOwnConfigurationIsLater) {
  EXPECT_EQ(FindingOf(Own("removed_at: 8")), Finding::kRemoved);
  EXPECT_EQ(FindingOf(Own("removed_at: 7")), Finding::kNothing);
}

TEST(EvidenceTest, ARejectionAloneAStrangerAndALateGreetingStopNobody) {
  EXPECT_EQ(FindingOf(""), Finding::kNothing);
  for (const std::string about :
       {"cell_id: 8 incarnation: 2 boot: 99", "cell_id: 7 incarnation: 1 boot: 99", "cell_id: 7 incarnation: 2 boot: 98"}) {
    EXPECT_EQ(FindingOf(about + " held: 11 removed_at: 9"), Finding::kNothing) << about;
  }
}

}  // namespace
}  // namespace bramah::replica
