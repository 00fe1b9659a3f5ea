#include "core/replica/peers/site.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace bramah::replica {
namespace {

using EndpointsById = std::map<uint32_t, std::string>;

v1::Configuration MembersAt(const EndpointsById& endpoints) {
  v1::Configuration members;
  for (const auto& [id, endpoint] : endpoints) {
    v1::Member& member = *members.add_members();
    member.set_id(id);
    member.set_endpoint(endpoint);
  }
  return members;
}

// Replica 1 of a cell that is recorded at a:1, b:1 and c:1.
class SiteTest : public testing::Test {
 protected:
  enum Answerer : uint8_t { kNobody, kItself, kOriginal };

  SiteTest() {
    config_.self = ReplicaId(1);
    config_.dialling.listen = "0.0.0.0:1";
    ours_.set_member(1);
    ours_.set_disk_low(7);
    ours_.set_boot(1);
  }

  // Starts the replica, and ends its first query. `answerer` is at a:1. Returns false if the replica has to halt.
  bool Start(const EndpointsById& listed, Answerer answerer, uint64_t stored = 0) {
    config_.bootstrap = MembersAt(listed);
    site_ = Site(&config_);
    site_.Start(stored);
    Follow();
    return site_.sought().empty() || Answer(answerer);
  }
  bool Answer(Answerer answerer) {
    v1::Hello theirs = ours_;
    if (answerer == kOriginal) theirs.set_boot(2);
    const bool goes_on = site_.OnAnswer(ours_, answerer != kNobody ? &theirs : nullptr);
    Follow();
    return goes_on;
  }
  bool Follow(bool led = false) { return site_.Follow(recorded_, former_, led); }
  // Returns where the replica dials the members, each followed by a comma.
  std::string Dialled() const {
    std::string dialled;
    for (const v1::Member& member : recorded_.members()) dialled += site_.EndpointOf(recorded_, member) + ",";
    return dialled;
  }

  const EndpointsById all_new_ = {{1, "x:1"}, {2, "y:1"}, {3, "z:1"}};
  ServerConfig config_;
  v1::Configuration recorded_ = MembersAt({{1, "a:1"}, {2, "b:1"}, {3, "c:1"}});
  v1::Configuration former_ = recorded_;
  v1::Hello ours_;
  Site site_{&config_};
};

TEST_F(SiteTest, TheFirstCaseThatHoldsDecides) {
  struct Case {
    const char* listen;
    EndpointsById listed;
    Answerer answerer;
    std::string dialled;  // "halts" if it does
  };
  const EndpointsById same = {{1, "a:1"}, {2, "b:1"}, {3, "c:1"}};
  for (const Case& each : {
           Case{"a:1", all_new_, kNobody, "a:1,b:1,c:1,"},
           Case{"0.0.0.0:1", all_new_, kItself, "a:1,b:1,c:1,"},
           Case{"x:1", all_new_, kItself, "a:1,b:1,c:1,"},
           Case{"0.0.0.0:1", all_new_, kOriginal, "halts"},
           Case{"0.0.0.0:1", same, kOriginal, "halts"},
           Case{"0.0.0.0:1", {}, kOriginal, "halts"},
           Case{"0.0.0.0:1", all_new_, kNobody, ",,,"},
           Case{"0.0.0.0:1", {{1, "x:1"}, {2, "b:1"}, {3, "c:1"}}, kNobody, ",,,"},
           Case{"x:1", same, kNobody, ",,,"},
           Case{"x:1", {}, kNobody, ",,,"},
           Case{"0.0.0.0:1", same, kNobody, "a:1,b:1,c:1,"},
           Case{"0.0.0.0:1", {}, kNobody, "a:1,b:1,c:1,"},
           Case{"0.0.0.0:1", {{1, "a:1"}, {2, "y:1"}, {3, "z:1"}}, kNobody, "a:1,b:1,c:1,"},
           Case{"0.0.0.0:1", {{1, "0.0.0.0:1"}}, kNobody, "a:1,b:1,c:1,"},
       }) {
    SCOPED_TRACE(testing::Message() << each.listen << " " << MembersAt(each.listed).ShortDebugString() << " " << +each.answerer);
    config_.dialling.listen = each.listen;
    EXPECT_EQ(Start(each.listed, each.answerer) ? Dialled() : "halts", each.dialled);
    if (each.dialled == "halts") continue;
    EXPECT_EQ(site_.displaced(), each.dialled == ",,,");
  }
}

TEST_F(SiteTest, ADisplacedReplicaTakesPartOnceTheCellRecordsItsAddress) {
  ASSERT_TRUE(Start(all_new_, kNobody));
  recorded_.mutable_members(0)->set_endpoint("x:1");
  EXPECT_TRUE(Follow(/*led=*/true));
  EXPECT_EQ(Dialled(), "x:1,b:1,c:1,");
}

TEST_F(SiteTest, ADisplacedReplicaGoesOnLookingForItself) {
  ASSERT_TRUE(Start(all_new_, kNobody));
  ASSERT_EQ(site_.sought(), "a:1");
  ASSERT_TRUE(Answer(kItself));
  EXPECT_EQ(Dialled(), "a:1,b:1,c:1,");
}

TEST_F(SiteTest, AStoredSiteNeverDialsTheEndpointsOfAnother) {
  ASSERT_TRUE(Start({}, kOriginal, /*stored=*/5));
  EXPECT_EQ(Dialled(), ",,,");
}

TEST_F(SiteTest, AReplicaThatIsLeavingIsJudgedByItsFormerEndpoint) {
  recorded_ = MembersAt({{2, "b:1"}, {3, "c:1"}});
  ASSERT_TRUE(Start({{1, "a:1"}}, kNobody));
  EXPECT_EQ(Dialled(), "b:1,c:1,");
  ASSERT_TRUE(Start({{1, "x:1"}}, kNobody));
  EXPECT_EQ(Dialled(), ",,");
}

TEST_F(SiteTest, AMemberThatHasRejoinedIsJudgedByItsEntryInTheList) {
  recorded_ = MembersAt({{17, "a:1"}, {2, "b:1"}});
  config_.self = ReplicaId(17);
  for (const char* const listed : {"a:1", "x:1"}) {
    config_.dialling.listed = listed;
    ASSERT_TRUE(Start({}, kNobody));
    EXPECT_EQ(site_.displaced(), listed[0] == 'x');
  }
}

TEST_F(SiteTest, AnEmptyReplicaTakesTheSiteOfItsFirstLeader) {
  EXPECT_TRUE(site_.Admits(0));
  EXPECT_TRUE(site_.Admits(5));
  Follow(/*led=*/true);
  EXPECT_FALSE(site_.Admits(0));
  EXPECT_TRUE(site_.Admits(5));
}

}  // namespace
}  // namespace bramah::replica
