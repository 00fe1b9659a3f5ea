#include "core/replica/peers/addresses.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace bramah::replica {
namespace {

v1::Configuration MembersAt(const std::map<uint32_t, std::string>& endpoints) {
  v1::Configuration members;
  for (const auto& [id, endpoint] : endpoints) {
    v1::Member& member = *members.add_members();
    member.set_id(id);
    member.set_endpoint(endpoint);
  }
  return members;
}

// Replica 1 of a cell that is recorded at a:1, b:1 and c:1.
class AddressesTest : public testing::Test {
 protected:
  AddressesTest() { config_.self = ReplicaId(1); }

  // Returns where the members are, each followed by a comma.
  std::string Used() const {
    std::string used;
    for (const v1::Member& member : recorded_.members()) used += addresses_.Of(recorded_, member) + ",";
    return used;
  }

  ServerConfig config_;
  v1::Configuration recorded_ = MembersAt({{1, "a:1"}, {2, "b:1"}, {3, "c:1"}});
  Addresses addresses_{&config_};
};

TEST_F(AddressesTest, OnlyAReplicaThatIsElsewhereGoesByItsList) {
  struct Case {
    std::map<uint32_t, std::string> listed;
    std::string listen;
    std::string used;
  };
  for (const Case& each :
       {Case{{}, "x:1", "a:1,b:1,c:1,"}, Case{{{1, "a:1"}, {2, "y:1"}, {3, "z:1"}}, "a:1", "a:1,b:1,c:1,"},
        Case{{{1, "x:1"}, {2, "y:1"}, {3, "z:1"}}, "a:1", "a:1,b:1,c:1,"}, Case{{{1, "0.0.0.0:1"}}, "0.0.0.0:1", "a:1,b:1,c:1,"},
        Case{{{1, "x:1"}, {2, "y:1"}, {3, "z:1"}}, "0.0.0.0:1", "x:1,y:1,z:1,"},
        Case{{{1, "x:1"}, {2, "b:1"}}, "x:1", "x:1,b:1,c:1,"}, Case{{{1, "x:1"}, {2, "y:1"}}, "x:1", "x:1,y:1,,"}}) {
    config_.bootstrap = MembersAt(each.listed);
    config_.dialling.listen = each.listen;
    EXPECT_EQ(Used(), each.used) << config_.bootstrap.ShortDebugString() << " " << each.listen;
  }
}

TEST_F(AddressesTest, AMemberThatHasRejoinedIsWhereItsSlotIs) {
  recorded_ = MembersAt({{1, "a:1"}, {18, "b:1"}, {35, "c:1"}});
  config_.dialling.listed = MembersAt({{1, "x:1"}, {2, "y:1"}, {3, "z:1"}});
  config_.dialling.slot = 3;
  config_.self = ReplicaId(35);
  EXPECT_EQ(Used(), "x:1,y:1,z:1,");
}

TEST_F(AddressesTest, AReplicaThatAnswersAtItsRecordedEndpointGoesByTheLog) {
  config_.bootstrap = MembersAt({{1, "x:1"}, {2, "y:1"}, {3, "z:1"}});
  EXPECT_EQ(addresses_.ToQuery(recorded_), "a:1");
  addresses_.FoundItselfAt("a:1");
  EXPECT_EQ(Used(), "a:1,b:1,c:1,");
  EXPECT_EQ(addresses_.ToQuery(recorded_), "");
}

TEST_F(AddressesTest, ClientsAreToldWhatTheLogRecordsBesideWhatIsUsed) {
  config_.bootstrap = MembersAt({{1, "x:1"}, {2, "b:1"}});
  const v1::Configuration shown = addresses_.ForClients(recorded_, recorded_);
  EXPECT_EQ(shown.members(0).endpoint(), "x:1");
  EXPECT_EQ(shown.members(0).recorded_endpoint(), "a:1");
  EXPECT_EQ(shown.members(1).recorded_endpoint(), "");
}

TEST_F(AddressesTest, AllMovesAreKnownOnlyIfTheListNamesAllMembers) {
  const auto moves = [this](const std::map<uint32_t, std::string>& listed) {
    config_.bootstrap = MembersAt(listed);
    return addresses_.WithAllMoves(recorded_).value_or(v1::Configuration()).ShortDebugString();
  };
  EXPECT_EQ(moves({{1, "x:1"}, {2, "b:1"}}), "");
  EXPECT_EQ(moves({{1, "x:1"}, {2, "y:1"}}), MembersAt({{1, "x:1"}, {2, "y:1"}, {3, ""}}).ShortDebugString());
  const std::map<uint32_t, std::string> all = {{1, "x:1"}, {2, "y:1"}, {3, "z:1"}};
  EXPECT_EQ(moves(all), MembersAt(all).ShortDebugString());
}

}  // namespace
}  // namespace bramah::replica
