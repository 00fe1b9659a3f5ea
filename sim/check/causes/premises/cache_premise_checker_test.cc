#include "sim/check/causes/premises/cache_premise_checker.h"

#include <string>

#include "core/client/calls/cache.h"
#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

class CachePremiseCheckerTest : public ScriptedSteps {
 protected:
  CachePremiseCheckerTest() {
    cell_.Do(cell::OpenPath(session_, 1, 1, "/f", cell::kFile));
    changes_.Follow(cell_.cell().tree());
    client_.cache = &cache_;
  }

  // Applies `command`, and judges it as if it had invalidated only `classes` of what it has touched.
  std::string Write(v1::Command command, uint32_t classes) {
    Touches covers = cell_.Apply(command).touches;
    for (Touch& touch : covers) touch.classes &= classes;
    SetCovers(covers, command);
    const CoreEvent event;
    for (const NodeChange& change : changes_.Follow(cell_.cell().tree()))
      CachePremiseChecker::AfterEntry({0, ReplicaId(1), command, event, {}, out()}, cell_.cell(), change, &reporter_);
    return Reported();
  }

  std::string ClientCachesStat(uint32_t permitted, uint32_t recorded) {
    const v1::Command read = cell::ReadOf(v1::GET_STAT, session_, 1);
    v1::Reply reply;
    *reply.mutable_outcome() = cell_.Read(read);
    reply.set_classes(permitted);
    cache_.Keep({reply.outcome().instance(), recorded}, read, reply.outcome());
    checker_.AfterClientStep(OfClient(0, Arrival(1, reply)));
    return Reported();
  }

  // This master records nothing.
  v1::Reply& Answer(const v1::Request& request, uint64_t id, uint32_t permitted) {
    v1::Reply& reply = out().Send<v1::Reply>(ConnId(2));
    reply.set_id(id);
    reply.set_session(session_);
    *reply.mutable_outcome() = cell_.Read(request.command());
    reply.set_classes(permitted);
    return reply;
  }

  std::string MasterAnswersStat(uint32_t permitted) {
    v1::Request request;
    *request.mutable_command() = cell::ReadOf(v1::GET_STAT, session_, 1);
    Answer(request, /*id=*/0, permitted);
    checker_.AfterReplicaStep(OfReplica(0, Arrival(2, request)));
    return Reported();
  }

  NodeChanges changes_;
  client::Cache cache_;
  CachePremiseChecker checker_;
};

TEST_F(CachePremiseCheckerTest, AWriteInvalidatesAllThatItChanges) {
  EXPECT_EQ(Write(cell::Set(session_, 2, 1, "a"), ~0U), "");
  EXPECT_EQ(Write(cell::Set(session_, 3, 1, "b"), ~uint32_t{v1::CACHE_CHILDREN}), "cache.premise");
  EXPECT_EQ(Write(cell::AcquireOf(session_, 4, 1, v1::EXCLUSIVE), ~uint32_t{v1::CACHE_LOCK_STATE}), "cache.premise");
  EXPECT_EQ(Write(cell::OpenPath(session_, 5, 2, "/g", cell::kFile), ~uint32_t{v1::CACHE_ABSENCE}), "cache.premise");
  EXPECT_EQ(Write(cell::DeleteOf(session_, 6, 2), ~uint32_t{v1::CACHE_DATA}), "cache.premise");
}

TEST_F(CachePremiseCheckerTest, CachedMetadataDependsOnTheLock) {
  constexpr uint32_t kBoth = v1::CACHE_STAT | v1::CACHE_LOCK_STATE;
  EXPECT_EQ(ClientCachesStat(kBoth, kBoth), "");
  EXPECT_EQ(ClientCachesStat(kBoth, v1::CACHE_STAT), "cache.premise");
  EXPECT_EQ(ClientCachesStat(v1::CACHE_STAT, kBoth), "cache.premise");
}

TEST_F(CachePremiseCheckerTest, AMasterRecordsWhatItLetsAClientCache) {
  EXPECT_EQ(MasterAnswersStat(0), "");
  EXPECT_EQ(MasterAnswersStat(v1::CACHE_STAT | v1::CACHE_LOCK_STATE), "cache.premise");
}

TEST_F(CachePremiseCheckerTest, AnAnswerNeedsNoRecordOnlyIfALaterOneHasFoundTheCacheFull) {
  for (const bool later : {true, false}) {
    v1::Request request;
    *request.mutable_command() = cell::ReadOf(v1::GET_STAT, session_, 1);
    if (!later) Answer(request, /*id=*/1, /*permitted=*/0);
    Answer(request, /*id=*/0, v1::CACHE_STAT);
    if (later) Answer(request, /*id=*/1, /*permitted=*/0);
    checker_.AfterReplicaStep(OfReplica(0, Arrival(2, request)));
    EXPECT_EQ(Reported(), later ? "" : "cache.premise");
  }
}

TEST_F(CachePremiseCheckerTest, AProxysAnswerNeedsARecordEvenIfTheSessionHasLeftThatProxy) {
  for (const uint64_t latest_way : {2, 4}) {
    v1::Request request;
    *request.mutable_command() = cell::ReadOf(v1::GET_STAT, session_, 1);
    *Answer(request, /*id=*/0, v1::CACHE_STAT).mutable_question() = request.command();
    checker_.AfterReplicaStep(OfReplica(0, Arrival(latest_way, request)));
    EXPECT_EQ(Reported(), "cache.premise");
  }
}

}  // namespace
}  // namespace bramah::sim
