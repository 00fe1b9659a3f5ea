#include "sim/check/leases/replica_lease_checkers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "core/api/cache.h"
#include "core/cell/testing/test_cell.h"
#include "sim/check/leases/testing/step_script.h"

namespace bramah::sim {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

// r1 of three follows in term 1. It started at 100; leases last 1,000.
class VotePromiseCheckerTest : public testing::Test, protected StepScript {
 protected:
  VotePromiseCheckerTest() {
    view_.ready = true;
    view_.term = Term(1);
    view_.log = &log_;
    view_.configuration = &configuration_;
    view_.cell = &cell_.cell();
    Happen(CoreEvent::kRecovered).term = view_.term;
    EXPECT_EQ(At(100), "");
  }
  std::string At(Time now) { return Play(now, checker_, view_); }
  std::string Vote(Time now, const std::string& request = "term: 3") {
    Receive<v1::VoteRequest>(request);
    Send<v1::VoteReply>("granted: true");
    return At(now);
  }

  v1::Configuration configuration_ =
      MessageFromText<v1::Configuration>("members { id: 1 } members { id: 2 } members { id: 3 } lease_ns: 1000");
  raft::Log log_;
  cell::TestCell cell_;
  replica::ServerView view_;
  ReplicaLeaseCheckers checker_{kHalvingSettings, ReplicaId(1)};
};

TEST_F(VotePromiseCheckerTest, WaitsAfterARestart) {
  EXPECT_THAT(Vote(199), StartsWith("lease.leader: votes"));
  EXPECT_EQ(Vote(200), "");
}

TEST_F(VotePromiseCheckerTest, OnlyATransferToALaterTermOverridesAPromise) {
  Receive<v1::AppendRequest>("term: 2 round: 1");
  Send<v1::AppendReply>("term: 2 round: 1");
  EXPECT_EQ(At(500), "");
  EXPECT_THAT(Vote(599), StartsWith("lease.leader: votes"));
  EXPECT_THAT(Vote(599, "term: 2 transferred: true"), StartsWith("lease.leader: votes"));
  EXPECT_EQ(Vote(599, "term: 3 transferred: true"), "");
}

TEST_F(VotePromiseCheckerTest, ASuccessorNeedsAnInvitation) {
  Send<v1::VoteRequest>("term: 2 transferred: true");
  EXPECT_THAT(At(150), HasSubstr("has not asked"));
  Receive<v1::TimeoutNow>("term: 1");
  Send<v1::VoteRequest>("term: 2 transferred: true");
  EXPECT_EQ(At(150), "");
}

TEST_F(VotePromiseCheckerTest, WaitsDuringAndAfterAnUnreliableClock) {
  TrustClock(false);
  EXPECT_EQ(At(300), "");
  EXPECT_THAT(Vote(500), HasSubstr("unreliable"));
  TrustClock(true);
  EXPECT_EQ(At(600), "");
  EXPECT_THAT(Vote(699), StartsWith("lease.leader: votes"));
  EXPECT_EQ(Vote(700), "");
}

TEST_F(VotePromiseCheckerTest, OffersToReplaceItsLeaderOnlyWhileAnotherVoterResponds) {
  const auto offer = [this](Time now) {
    Receive<v1::AppendRequest>("term: 1 stalled: true");
    Send<v1::AppendReply>("term: 1 can_elect: true");
    return At(now);
  };
  Receive<v1::VoteReply>("term: 1", /*conn=*/2, /*sender=*/2);
  EXPECT_EQ(At(300), "");
  EXPECT_THAT(offer(300), StartsWith("cause.halt"));
  Receive<v1::VoteReply>("term: 1", /*conn=*/4, /*sender=*/3);
  EXPECT_EQ(At(400), "");
  EXPECT_EQ(offer(500), "");
  EXPECT_THAT(offer(501), StartsWith("cause.halt"));
}

TEST_F(VotePromiseCheckerTest, OffersToReplaceItsLeaderOnlyIfBothQuorumsRespond) {
  for (const Quorums quorums : {Quorums{.election = 3}, Quorums{.commit = 3}}) {
    ReplicaLeaseCheckers checker({.election_min = 100, .quorums = quorums}, ReplicaId(1));
    Receive<v1::VoteReply>("term: 1", /*conn=*/4, /*sender=*/3);
    EXPECT_EQ(Play(400, checker, view_), "");
    Receive<v1::AppendRequest>("term: 1 stalled: true");
    Send<v1::AppendReply>("term: 1 can_elect: true");
    EXPECT_THAT(Play(410, checker, view_), StartsWith("cause.halt"));
  }
}

TEST_F(VotePromiseCheckerTest, ALeaderLeaseNeedsTheAcknowledgementsOfTheCommitQuorum) {
  view_.role = replica::Role::kLeader;
  for (const uint32_t quorum : {1, 2, 3}) {
    for (const bool acknowledged : {false, true}) {
      ReplicaLeaseCheckers checker({.election_min = 100, .quorums = {.commit = quorum}}, ReplicaId(1));
      view_.authority_until = 0;
      Send<v1::AppendRequest>("term: 1 round: 1");
      EXPECT_EQ(Play(1'000, checker, view_), "");
      if (acknowledged) Receive<v1::AppendReply>("term: 1 round: 1");
      view_.authority_until = 1'050;
      const uint32_t voters = acknowledged ? 2 : 1;
      EXPECT_EQ(Play(1'010, checker, view_).starts_with("lease.leader"), voters < quorum) << voters << " of " << quorum;
    }
  }
}

TEST_F(VotePromiseCheckerTest, AFollowerGrantsNoLease) {
  Send<v1::KeepAliveReply>("lease_ns: 1");
  EXPECT_THAT(At(500), HasSubstr("does not lead"));
}

// Elected at 1,000 in term 2, with one inherited session and a leader lease until 1,050.
class MasterLeasesTest : public VotePromiseCheckerTest {
 protected:
  MasterLeasesTest() {
    view_.role = replica::Role::kLeader;
    view_.term = Term(2);
    Send<v1::AppendRequest>("term: 2 round: 1");
    EXPECT_EQ(At(1'000), "");
    Receive<v1::AppendReply>("term: 2 round: 1");
    Happen(CoreEvent::kMasterRecovering);
    view_.authority_until = 1'050;
    EXPECT_EQ(At(1'010), "");
  }
  std::string Grant(Time now, const std::string& terms) {
    const std::string request = absl::StrCat(of_session_, "nonce: ", now, " ");
    Receive<v1::KeepAlive>(request);
    Send<v1::KeepAliveReply>(request + terms);
    return At(now);
  }
  std::string GrantCache(Time now, Duration length) {
    Receive<v1::Ping>(of_session_);
    Send<v1::Ping>(absl::StrCat("reply: true cache_ns: ", length));
    return At(now);
  }
  std::string Propose(Time now, const v1::Command& command, Time stamp = 0) {
    log_.Append(raft::Entry(view_.term, stamp, raft::EntryKind::kCommand, command.SerializeAsString()));
    Happen(CoreEvent::kEntryAppended).index = log_.last();
    return At(now);
  }
  // Under a park lease until 2,040.
  void Park() {
    Receive<v1::KeepAlive>(of_session_);
    Send<v1::Relay>("keep_alive_reply { parking: 1 " + of_session_ + "}");
    Send<v1::Relay>("renewal { lease_ns: 1000 }");
    EXPECT_EQ(At(1'040), "");
  }

  uint64_t session_ = cell_.Session();
  std::string of_session_ = absl::StrCat("session: ", session_, " ");
};

TEST_F(MasterLeasesTest, TheLeaderLeaseCountsFromTheStartOfTheRoundLessTheDrift) {
  view_.authority_until = 1'051;
  EXPECT_THAT(At(1'020), StartsWith("lease.leader: claims"));
}

TEST_F(MasterLeasesTest, OnlyAcknowledgementsOfThisTermByBothMajoritiesExtendIt) {
  configuration_.mutable_members(1)->set_seat(v1::SEAT_LEAVING);
  view_.configured_at = LogIndex(1);
  Send<v1::AppendRequest>("term: 2 round: 2");
  EXPECT_EQ(At(1'020), "");
  view_.authority_until = 1'070;
  Receive<v1::AppendReply>("term: 2 round: 2");
  EXPECT_THAT(At(1'030), StartsWith("lease.leader: claims"));
  Receive<v1::AppendReply>("term: 1 round: 2", 4, /*sender=*/3);
  EXPECT_THAT(At(1'030), StartsWith("lease.leader: claims"));
  Receive<v1::AppendReply>("term: 2 round: 2", 4, /*sender=*/3);
  EXPECT_EQ(At(1'030), "");
}

TEST_F(MasterLeasesTest, ATransferOrAnUnreliableClockEndsIt) {
  Send<v1::TimeoutNow>("term: 2");
  EXPECT_THAT(At(1'020), HasSubstr("after it asked a successor"));
  TrustClock(false);
  EXPECT_THAT(At(1'020), HasSubstr("unreliable"));
}

TEST_F(MasterLeasesTest, TheLeaderKeepsThePromiseOfItsOwnRound) {
  view_.role = replica::Role::kFollower;
  view_.authority_until = 0;
  EXPECT_THAT(Vote(1'099), StartsWith("lease.leader: votes"));
}

TEST_F(MasterLeasesTest, AReadNeedsAuthority) {
  const auto read = [this](Time now) {
    Receive<v1::Request>(absl::StrCat("command { kind: GET_STAT } id: ", now));
    Send<v1::Reply>(absl::StrCat("applied_index: 1 id: ", now));
    return At(now);
  };
  EXPECT_EQ(read(1'049), "");
  EXPECT_THAT(read(1'050), StartsWith("lease.leader: answers a read"));
}

TEST_F(MasterLeasesTest, ClusterTimeIsNoFasterThanTheClock) {
  EXPECT_EQ(Propose(1'020, cell::Reserve(), 20), "");
  EXPECT_THAT(Propose(1'030, cell::Reserve(), 31), HasSubstr("advances cluster time"));
}

TEST_F(MasterLeasesTest, ASessionLeaseNeedsATrueHoldABoundedLengthAndAuthority) {
  EXPECT_THAT(Grant(1'020, "hold_ns: 1"), HasSubstr("reports a hold"));
  EXPECT_THAT(Grant(1'030, "lease_ns: 1001"), HasSubstr("more than the next master"));
  EXPECT_EQ(Grant(1'049, "lease_ns: 1000"), "");
  EXPECT_THAT(Grant(1'050, "lease_ns: 1000"), HasSubstr("without proof"));
}

TEST_F(MasterLeasesTest, AnExpiryWaitsForTheLeasesOfEarlierMasters) {
  EXPECT_THAT(Propose(1'999, cell::Expire(session_)), StartsWith("lease.session: proposes to expire"));
  EXPECT_EQ(Propose(2'000, cell::Expire(session_)), "");
}

TEST_F(MasterLeasesTest, AnExpiryWaitsForTheLatestGrant) {
  EXPECT_EQ(Grant(1'040, "lease_ns: 1000"), "");
  EXPECT_THAT(Propose(2'039, cell::Expire(session_)), StartsWith("lease.session: proposes to expire"));
}

TEST_F(MasterLeasesTest, ASessionThatIsDeclaredDeadExpiresAtOnceAndGetsNoMoreLeases) {
  Receive<v1::CreateSession>(absl::StrCat("former_is_gone: true takes_over: ", session_));
  EXPECT_EQ(Propose(1'020, cell::Expire(session_)), "");
  EXPECT_THAT(Grant(1'030, "lease_ns: 1000"), HasSubstr("after it has proposed its expiry"));
}

TEST_F(MasterLeasesTest, ALowerBoundWaitsForLongerLeasesAndCountsFromItsProposal) {
  cell_.Apply(cell::SetLeaseMax(5'000));
  EXPECT_EQ(Grant(1'020, "lease_ns: 2010"), "");
  EXPECT_THAT(Propose(1'029, cell::SetLeaseMax(2'000)), HasSubstr("lowers the bound"));
  EXPECT_EQ(Propose(1'030, cell::SetLeaseMax(2'000)), "");
  EXPECT_THAT(Grant(1'040, "lease_ns: 2001"), HasSubstr("more than the next master"));
}

TEST_F(MasterLeasesTest, ARecalledSessionKeepsItsParkLease) {
  Park();
  Send<v1::Relay>("recalled: 1");
  EXPECT_THAT(Propose(2'039, cell::Expire(session_)), StartsWith("lease.proxy: proposes to expire"));
  EXPECT_EQ(Propose(2'040, cell::Expire(session_)), "");
}

TEST_F(MasterLeasesTest, ALapseEndsOnlyTheParkingThatItNames) {
  Park();
  Receive<v1::Relay>("lapsed: 2");
  EXPECT_THAT(Propose(2'000, cell::Expire(session_)), StartsWith("lease.proxy: proposes to expire"));
  Receive<v1::Relay>("lapsed: 1");
  EXPECT_EQ(Propose(2'000, cell::Expire(session_)), "");
}

TEST_F(MasterLeasesTest, AParkLeaseNeedsABoundedLengthAndALeaderLease) {
  Send<v1::Relay>("renewal { lease_ns: 1001 }");
  EXPECT_THAT(At(1'049), HasSubstr("has to honour only"));
  Send<v1::Relay>("renewal { lease_ns: 1000 }");
  EXPECT_THAT(At(1'050), HasSubstr("without a leader lease"));
}

TEST_F(MasterLeasesTest, ACacheLeaseLiesWithinTheLeaderLeaseAndDelaysATransfer) {
  EXPECT_EQ(GrantCache(1'020, 30), "");
  EXPECT_THAT(GrantCache(1'020, 31), StartsWith("lease.cache: grants"));
  view_.authority_until = 0;
  Send<v1::TimeoutNow>("term: 2");
  EXPECT_THAT(At(1'049), StartsWith("lease.cache: transfers"));
}

TEST_F(MasterLeasesTest, ACacheLeaseNeedsAllInvalidationsAcknowledged) {
  EXPECT_EQ(Grant(1'020, "items { number: 1 kind: ITEM_FLUSH }"), "");
  EXPECT_THAT(GrantCache(1'020, 10), HasSubstr("has not acknowledged"));
  Receive<v1::KeepAlive>(of_session_ + "acknowledged: 1");
  EXPECT_EQ(At(1'030), "");
  EXPECT_EQ(GrantCache(1'030, 10), "");
}

TEST_F(MasterLeasesTest, AChangeWaitsForInheritedCaches) {
  v1::Command create = cell::Create(99);
  create.set_caches(true);
  cell_.Apply(create);
  Happen(CoreEvent::kMasterRecovering);
  v1::Command change = cell::SetAt(session_, 1, "/a", "");
  SetCovers({{1, v1::CACHE_DATA}}, change);
  EXPECT_THAT(Propose(1'999, change), HasSubstr("cached under an earlier master"));
}

TEST_F(MasterLeasesTest, ARemovalWaitsForTheHolderAndRecordsItsLease) {
  cell_.Apply(cell::OpenPath(session_, 1, 1, "/a", cell::kFile));
  ASSERT_EQ(cell_.Do(cell::AcquireOf(session_, 2, 1, v1::EXCLUSIVE)), v1::OK);
  const uint64_t hold = HoldId(SessionId(session_), HandleId(1));
  v1::Command removal = cell::DeleteAt(cell_.Session(), 1, "/a");
  SetCovers({{hold, v1::CACHE_HOLD}}, removal);
  removal.set_trusted_ns(900);
  const std::string item = absl::StrCat("number: 1 kind: ITEM_INVALIDATE classes: ", v1::CACHE_HOLD, " generation: ", hold);
  EXPECT_EQ(Grant(1'020, "items { " + item + " }"), "");
  EXPECT_THAT(Propose(1'099, removal), HasSubstr("has not acknowledged the removal"));
  Receive<v1::KeepAlive>(of_session_ + "acknowledged: 1");
  EXPECT_THAT(Propose(1'099, removal), HasSubstr("reserves it for less"));
  EXPECT_EQ(Propose(1'100, removal), "");
}

TEST_F(MasterLeasesTest, AFormerLeaderHasNoLease) {
  view_.role = replica::Role::kFollower;
  EXPECT_THAT(At(1'049), HasSubstr("has a lease but does not lead"));
  EXPECT_EQ(At(1'050), "");
}

TEST_F(MasterLeasesTest, NoLeaseIsGrantedWithoutARequest) {
  Send<v1::KeepAliveReply>(of_session_ + "lease_ns: 10");
  EXPECT_THAT(At(1'020), AllOf(StartsWith("lease.session"), HasSubstr("without a request")));
  Send<v1::Ping>("reply: true cache_ns: 10");
  EXPECT_THAT(At(1'020), AllOf(StartsWith("lease.cache"), HasSubstr("without a request")));
}

TEST_F(MasterLeasesTest, ASessionWithAChosenLeaseIsNotParked) {
  cell_.Apply(cell::SetFeatures(v1::FEATURE_LEASES));
  v1::Command create = cell::Create(99);
  create.set_lease_ns(5 * kSecond);
  const uint64_t chooser = cell_.Apply(create).outcome.session();
  Send<v1::Relay>(absl::StrCat("keep_alive_reply { parking: 1 code: WRONG_EPOCH session: ", chooser, " }"));
  EXPECT_THAT(At(1'020), HasSubstr("has chosen its lease length"));
}

// A proxy has cached the contents of the node 1, under a cache lease until 1,050.
class ProxyCacheLeaseTest : public MasterLeasesTest {
 protected:
  ProxyCacheLeaseTest() {
    Send<v1::Relay>("reply { question { kind: GET_CONTENTS } outcome { instance: 1 } }");
    Send<v1::Relay>("renewal { cache_ns: 30 }");
    EXPECT_EQ(At(1'020), "");
  }
  std::string Change(Time now, uint64_t node = 1) {
    v1::Command change = cell::SetAt(session_, 1, "/a", "");
    SetCovers({{node, v1::CACHE_DATA}}, change);
    return Propose(now, change);
  }
  void Invalidate(int number) {
    Send<v1::Relay>(
        absl::StrCat("item { kind: ITEM_INVALIDATE generation: 1 classes: ", v1::CACHE_DATA, " number: ", number, " }"));
  }
};

TEST_F(ProxyCacheLeaseTest, AChangeOfWhatIsCachedWaitsForTheEndOfTheLease) {
  EXPECT_EQ(Change(1'030, /*node=*/2), "");
  EXPECT_THAT(Change(1'049), HasSubstr("while a proxy may use its cache"));
  EXPECT_EQ(Change(1'050), "");
}

TEST_F(ProxyCacheLeaseTest, AnInvalidationCountsOnlyWhenItIsAcknowledged) {
  Invalidate(1);
  EXPECT_THAT(Change(1'030), HasSubstr("while a proxy may use its cache"));
  Receive<v1::Relay>("acknowledged: 1");
  EXPECT_EQ(Change(1'030), "");
}

TEST_F(ProxyCacheLeaseTest, AFlushUnderWayDoesTheWorkOfALaterInvalidation) {
  Send<v1::Relay>("item { kind: ITEM_FLUSH number: 1 }");
  Invalidate(2);
  EXPECT_THAT(Change(1'030), HasSubstr("while a proxy may use its cache"));
  Receive<v1::Relay>("acknowledged: 1");
  EXPECT_EQ(Change(1'030), "");
}

}  // namespace
}  // namespace bramah::sim
