// A replica deals with its own cell only, and says so.
#include "core/replica/peers/greeting.h"

#include <algorithm>
#include <initializer_list>
#include <string>

#include "core/api/command_kinds.h"
#include "core/api/features.h"
#include "core/cell/cell.h"
#include "core/replica/peers/peers.h"
#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

constexpr uint64_t kOtherCell = 0x5ca1ab1e;

// ------------------------------------------------------------------------------------------------------- what a log tells

raft::Entry EntryOf(uint64_t term, v1::CommandKind kind, uint64_t secret = 0) {
  v1::Command command;
  command.set_kind(kind);
  command.set_nonce_low(secret);
  if (kind == v1::NEW_EPOCH) command.set_path("local");
  return raft::Entry(Term(term), 0, raft::EntryKind::kCommand, command.SerializeAsString());
}

uint64_t IdIn(std::initializer_list<raft::Entry> entries) {
  raft::Log log;
  log.Reset(LogIndex(), Term(), 0);
  log.Append(raft::Entry(Term(1), 0, raft::EntryKind::kConfiguration, "members"));
  for (const raft::Entry& entry : entries) log.Append(entry);
  return CellIdIn(log);
}

TEST(Greeting, TellsOfEveryFeatureThatACallNeeds) {
  for (const CommandKindRow& row : kRowsByKind) EXPECT_EQ(row.feature & ~kFeatures, 0u) << row.kind;
}

TEST(CellIdIn, ALogThatNoMasterWroteToTellsNothing) {
  EXPECT_EQ(IdIn({}), 0u);
  EXPECT_EQ(IdIn({EntryOf(1, v1::NEW_EPOCH, 7)}), 0u);
  EXPECT_EQ(IdIn({EntryOf(1, v1::NEW_EPOCH, 7), EntryOf(2, v1::NEW_EPOCH, 8)}), 0u) << "a third leader may replace both";
}

TEST(CellIdIn, TheFirstSecretBeforeAMastersCommandIsTheCells) {
  EXPECT_EQ(IdIn({EntryOf(1, v1::NEW_EPOCH, 7), EntryOf(2, v1::NEW_EPOCH, 8), EntryOf(2, v1::CREATE_SESSION)}),
            cell::Secrets::IdOf({7, 0}));
}

TEST(CellIdIn, ALeaderThatBroughtNoSecretIsPassedOver) {
  EXPECT_EQ(IdIn({EntryOf(1, v1::NEW_EPOCH, 0), EntryOf(1, v1::CREATE_SESSION), EntryOf(2, v1::NEW_EPOCH, 8)}), 0u);
  EXPECT_EQ(IdIn({EntryOf(1, v1::NEW_EPOCH, 0), EntryOf(1, v1::CREATE_SESSION), EntryOf(2, v1::NEW_EPOCH, 8),
                  EntryOf(2, v1::CREATE_SESSION)}),
            cell::Secrets::IdOf({8, 0}));
}

// --------------------------------------------------------------------------------------------------------------- the gate

TEST(KnownToAll, IsWhatEveryOtherMemberSaidLast) {
  v1::Configuration three;
  for (uint32_t id = 1; id <= 3; ++id) {
    three.add_members()->set_id(id);
    three.mutable_members()->rbegin()->set_disk_low(id);
  }
  v1::Hello hello;
  hello.set_features(v1::FEATURE_FAREWELL | v1::FEATURE_UNTOLD);
  Peers peers;
  peers.Greeted(ReplicaId(2), hello);
  EXPECT_EQ(peers.KnownToAll(three, 1, ReplicaId(1)), 0u) << "nobody has heard of the third";
  peers.Greeted(ReplicaId(3), hello);
  EXPECT_EQ(peers.KnownToAll(three, 1, ReplicaId(1)), v1::FEATURE_FAREWELL | v1::FEATURE_UNTOLD | 0u);
  hello.set_features(v1::FEATURE_FAREWELL);
  peers.Greeted(ReplicaId(2), hello);  // an earlier release was started there
  EXPECT_EQ(peers.KnownToAll(three, 1, ReplicaId(1)), v1::FEATURE_FAREWELL | 0u);
  three.add_members()->set_id(4);
  EXPECT_EQ(peers.KnownToAll(three, 2, ReplicaId(1)), v1::FEATURE_FAREWELL | 0u) << "the fourth has never taken part";
  three.mutable_members(3)->set_disk_low(4);
  EXPECT_EQ(peers.KnownToAll(three, 3, ReplicaId(1)), 0u);
}

TEST(KnownToAll, WhoIsAloneWaitsForNobody) {
  v1::Configuration alone;
  alone.add_members()->set_id(1);
  EXPECT_EQ(Peers().KnownToAll(alone, 1, ReplicaId(1)), ~uint64_t{0});
}

// ---------------------------------------------------------------------------------------------------------------- members

v1::Configuration MembersUpTo(uint32_t count) {
  v1::Configuration configuration;
  for (uint32_t id = 1; id <= count; ++id) {
    v1::Member& member = *configuration.add_members();
    member.set_id(id);
    member.set_endpoint("r" + std::to_string(id) + ":1");
  }
  return configuration;
}

v1::Hello Said(uint32_t member, uint64_t cell_id, v1::Hello::Role role = v1::Hello::PEER) {
  v1::Hello hello;
  hello.set_version(kProtocolVersion);
  hello.set_cell("local");
  hello.set_role(role);
  hello.set_member(member);
  hello.set_cell_id(cell_id);
  hello.set_features(kFeatures);
  return hello;
}

TEST(JudgeMembers, WhoCameAfterwardsIsNoStranger) {
  EXPECT_FALSE(Judge(Said(1, 7), MembersUpTo(3), Said(4, 7), ReplicaId()));
  EXPECT_EQ(Judge(Said(1, 7), MembersUpTo(3), Said(4, 0), ReplicaId()).code, v1::PERMISSION_DENIED) << "nothing speaks for it";
  EXPECT_FALSE(Judge(Said(5, 0), v1::Configuration(), Said(1, 7), ReplicaId())) << "by a new replica";
  EXPECT_FALSE(Judge(Said(5, 0), MembersUpTo(3), Said(4, 7), ReplicaId())) << "by one with the first entries of the log";
}

TEST(JudgeMembers, WhoHasLeftIsToldSo) {
  v1::Configuration configuration = MembersUpTo(4);
  configuration.mutable_members()->DeleteSubrange(1, 1);
  EXPECT_EQ(Judge(Said(1, 7), configuration, Said(2, 7), ReplicaId()).code, v1::WAS_REMOVED);
}

TEST(JudgeMembers, AMemberWithAnotherDiskIsNone) {
  v1::Hello own = Said(1, 7);
  own.set_disk_low(11);
  Peers peers;
  Effects out;
  const ServerConfig config;
  peers.Dial(0, MembersUpTo(3), 1, Site(&config), own, 1, out);
  v1::Hello second = Said(2, 7);
  second.set_disk_low(22);
  peers.Up(peers.ConnOf(ReplicaId(2)), second);
  EXPECT_EQ(peers.WithDisks(MembersUpTo(3), 1, own)->members(1).disk_low(), 0u) << "it may be of another cell";
  peers.IsOf(ReplicaId(2), 7);
  const auto named = peers.WithDisks(MembersUpTo(3), 1, own);
  ASSERT_TRUE(named.has_value());
  EXPECT_EQ(named->members(0).disk_low(), 11u);
  EXPECT_EQ(named->members(1).disk_low(), 22u);
  EXPECT_EQ(named->members(2).disk_low(), 0u) << "nobody has heard of it";
  EXPECT_FALSE(peers.WithDisks(*named, 2, own).has_value());
  EXPECT_FALSE(Judge(own, *named, second, ReplicaId()));
  second.set_disk_low(23);
  EXPECT_EQ(Judge(own, *named, second, ReplicaId()).code, v1::OTHER_DIRECTORY);
}

// ------------------------------------------------------------------------------------------------------------- the server

v1::Hello OfCell(uint64_t cell_id, v1::Hello::Role role = v1::Hello::CLIENT) {
  v1::Hello hello;
  hello.set_role(role);
  hello.set_cell_id(cell_id);
  if (role == v1::Hello::PEER) hello.set_member(2);
  return hello;
}

int Refusals(const LoneServer& server) {
  const auto& events = server.events();
  return static_cast<int>(std::count_if(events.begin(), events.end(), [](const CoreEvent& event) {
    return event.kind == CoreEvent::kPeerRefused && event.code == v1::MIXED_CELLS;
  }));
}

TEST(ServerOfACell, SaysWhichItIsAsSoonAsItKnows) {
  LoneServer before(3);
  EXPECT_EQ(before.greeting().cell_id(), 0u);
  LoneServer server;
  EXPECT_NE(server.greeting().cell_id(), 0u);
  EXPECT_EQ(server.greeting().cell_id(), server.view().cell->id());
  const ConnId conn = server.Connect();
  server.Send(conn, v1::StatusRequest());
  EXPECT_EQ(server.Take<v1::StatusReply>(conn).at(0).cell_id(), server.view().cell->id());
}

TEST(ServerOfACell, TurnsAwayAClientOfAnotherAndSaysWhy) {
  LoneServer server;
  const ConnId conn = server.Connect(OfCell(kOtherCell));
  const auto farewells = server.Take<v1::Farewell>(conn);
  ASSERT_EQ(farewells.size(), 1u);
  EXPECT_EQ(farewells[0].code(), v1::MIXED_CELLS);
  EXPECT_NE(farewells[0].reason().find("; "), std::string::npos);
  EXPECT_TRUE(server.HasClosed(conn));
  server.KeepAlive(conn, 1, 1);
  EXPECT_TRUE(server.Take<v1::KeepAliveReply>(conn).empty()) << "its session lives elsewhere";
  EXPECT_FALSE(server.HasClosed(server.Connect(OfCell(server.view().cell->id()))));
  EXPECT_FALSE(server.HasClosed(server.Connect(OfCell(0))));
}

TEST(ServerOfACell, TurnsAwayWhatBelongsToAnotherWhenItLearnsItsOwn) {
  LoneServer server(3);
  v1::AppendRequest first;  // with an empty log it would be claimed, and found no cell
  first.set_term(1);
  first.add_entries(std::string(raft::Entry(Term(1), 0, raft::EntryKind::kCommand, "").bytes().view()));
  server.Send(server.ConnectPeer(ReplicaId(2)), first);
  const ConnId client = server.Connect(OfCell(kOtherCell));
  const ConnId peer = server.Connect(OfCell(kOtherCell, v1::Hello::PEER));
  EXPECT_FALSE(server.HasClosed(client));
  EXPECT_FALSE(server.HasClosed(peer));
  server.Follow(OfCell(kOtherCell));
  const ConnId dialled = server.Dialled(ReplicaId(3));
  server.RunUntil([&] { return server.view().cell->id() != 0; });
  EXPECT_TRUE(server.HasClosed(client));
  EXPECT_TRUE(server.HasClosed(peer));
  EXPECT_TRUE(server.HasClosed(dialled));
  EXPECT_EQ(Refusals(server), 2) << "once for each member, however often it is dialled";
}

TEST(ServerOfACell, HearsWhyAMemberThatDialledItTurnsItAway) {
  LoneServer server(3);
  const ConnId conn = server.ConnectPeer(ReplicaId(2));
  v1::Farewell farewell;
  farewell.set_code(v1::WAS_REMOVED);
  server.Send(conn, farewell);
  EXPECT_FALSE(server.Reached(PROBE(kMalformedMessage)));
  ASSERT_FALSE(server.events().empty());
  EXPECT_EQ(server.events().back().kind, CoreEvent::kPeerRefused);
  EXPECT_EQ(server.events().back().code, v1::WAS_REMOVED);
}

}  // namespace
}  // namespace bramah::replica
