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

  // Starts the replica, and ends its queries. `answerer` is at a:1. Returns false if the replica has to halt.
  bool Start(const EndpointsById& listed, Answerer answerer, uint64_t stored = 0) {
    config_.bootstrap = MembersAt(listed);
    site_ = Site(&config_);
    site_.Start(recorded_, former_, stored);
    v1::Hello theirs = ours_;
    if (answerer == kOriginal) theirs.set_boot(2);
    for (int query = 0; query < 2; ++query) {
      site_.Follow(recorded_, /*led=*/false);
      const std::string asked = site_.ToQuery(recorded_);
      if (!asked.empty() && !site_.OnAnswer(ours_, asked == "a:1" && answerer != kNobody ? &theirs : nullptr)) return false;
    }
    site_.Follow(recorded_, /*led=*/false);
    return true;
  }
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
    EndpointsById listed;
    Answerer answerer;
    bool is_new;
    std::string dialled;  // "halts" if it does
  };
  const EndpointsById same = {{1, "a:1"}, {2, "b:1"}, {3, "c:1"}};
  const EndpointsById own_new = {{1, "x:1"}, {2, "b:1"}, {3, "c:1"}};
  for (const Case& each : {
           Case{all_new_, kItself, false, "a:1,b:1,c:1,"},
           Case{all_new_, kNobody, true, "x:1,y:1,z:1,"},
           Case{all_new_, kOriginal, true, "x:1,y:1,z:1,"},
           Case{{{1, "x:1"}, {2, "y:1"}}, kOriginal, true, "x:1,y:1,,"},
           Case{same, kOriginal, false, "halts"},
           Case{own_new, kOriginal, false, "halts"},
           Case{{}, kOriginal, false, "halts"},
           Case{same, kNobody, false, "a:1,b:1,c:1,"},
           Case{{}, kNobody, false, "a:1,b:1,c:1,"},
           Case{{{1, "a:1"}, {2, "y:1"}, {3, "z:1"}}, kNobody, false, "a:1,b:1,c:1,"},
           Case{{{1, "0.0.0.0:1"}}, kNobody, false, "a:1,b:1,c:1,"},
           Case{own_new, kNobody, false, ",,,"},
       }) {
    SCOPED_TRACE(MembersAt(each.listed).ShortDebugString() + " " + std::to_string(each.answerer));
    EXPECT_EQ(Start(each.listed, each.answerer) ? Dialled() : "halts", each.dialled);
    EXPECT_EQ(site_.id() != 0, each.is_new);
  }
}

TEST_F(SiteTest, AReplicaThatHasMovedAloneDialsOnceTheCellHasRecordedThat) {
  ASSERT_TRUE(Start({{1, "x:1"}, {2, "b:1"}, {3, "c:1"}}, kNobody));
  recorded_.mutable_members(0)->set_endpoint("x:1");
  EXPECT_TRUE(site_.Follow(recorded_, /*led=*/true));
  EXPECT_EQ(Dialled(), "x:1,b:1,c:1,");
}

TEST_F(SiteTest, ANewSiteIsStoredAndRecordedWithItsFirstLeader) {
  ASSERT_TRUE(Start(all_new_, kNobody));
  EXPECT_EQ(site_.stored(), 0U);
  site_.Follow(recorded_, /*led=*/true);
  const uint64_t stored = site_.stored();
  EXPECT_EQ(stored, site_.id());
  recorded_ = site_.ToRecord(recorded_).value_or(v1::Configuration());
  EXPECT_EQ(recorded_.site(), stored);

  ASSERT_TRUE(Start({}, kNobody, stored));
  EXPECT_EQ(site_.id(), stored);
  EXPECT_EQ(Dialled(), "x:1,y:1,z:1,");
  EXPECT_FALSE(site_.ToRecord(recorded_).has_value());
}

TEST_F(SiteTest, ACopyThatHasNotRecordedItsListNeverDialsTheOriginal) {
  ASSERT_TRUE(Start(all_new_, kOriginal));
  ASSERT_TRUE(Start({}, kOriginal, /*stored=*/site_.id()));
  EXPECT_EQ(Dialled(), ",,,");
}

TEST_F(SiteTest, AReplicaThatIsLeavingIsJudgedByItsFormerEndpoint) {
  recorded_ = MembersAt({{2, "b:1"}, {3, "c:1"}});
  ASSERT_TRUE(Start({{1, "a:1"}}, kNobody));
  EXPECT_EQ(Dialled(), "b:1,c:1,");
  ASSERT_TRUE(Start({{1, "x:1"}}, kNobody));
  EXPECT_EQ(Dialled(), ",,");
}

TEST_F(SiteTest, AMemberThatHasRejoinedIsWhereItsSlotIs) {
  recorded_ = MembersAt({{1, "a:1"}, {18, "b:1"}, {35, "c:1"}});
  config_.dialling.listed = MembersAt(all_new_);
  config_.dialling.slot = 3;
  config_.self = ReplicaId(35);
  ASSERT_TRUE(Start({}, kNobody));
  EXPECT_EQ(Dialled(), "x:1,y:1,z:1,");
}

TEST_F(SiteTest, OnlyAReplicaWhoseLogLacksItOrItsCellTakesTheSiteOfWhoConnects) {
  const EndpointsById moved = {{1, "x:1"}, {2, "y:1"}, {3, "z:1"}, {4, "w:1"}};
  const auto meet = [this](uint64_t site) {
    v1::Hello theirs;
    theirs.set_incarnation(1);
    theirs.set_dialled(ours_.member());
    theirs.set_site(site);
    site_.Meet(ours_, theirs);
    return site_.id();
  };
  ASSERT_TRUE(Start(moved, kNobody));
  const uint64_t listed = site_.id();
  EXPECT_EQ(meet(0), 0U);

  ours_.set_cell_id(9);
  ASSERT_TRUE(Start(moved, kNobody));
  EXPECT_EQ(meet(0), listed);

  config_.self = ReplicaId(4);
  ours_.set_member(4);
  ASSERT_TRUE(Start(moved, kNobody));
  EXPECT_EQ(meet(listed + 2), 0U);
  EXPECT_EQ(meet(listed), listed);
  site_.Follow(recorded_, /*led=*/true);
  EXPECT_EQ(meet(0), listed);
}

TEST_F(SiteTest, AnEmptyReplicaTakesTheSiteOfItsFirstLeader) {
  EXPECT_TRUE(site_.Admits(0));
  EXPECT_TRUE(site_.Admits(5));
  site_.Follow(recorded_, /*led=*/true);
  EXPECT_FALSE(site_.Admits(0));
  EXPECT_TRUE(site_.Admits(5));
}

}  // namespace
}  // namespace bramah::replica
