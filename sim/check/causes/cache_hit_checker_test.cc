#include "sim/check/causes/cache_hit_checker.h"

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

using CacheHitCheckerTest = ScriptedSteps;

TEST_F(CacheHitCheckerTest, ARepeatedReadHitsUntilAnInvalidation) {
  CacheHitChecker checker;
  client_.cache_end = kSecond;
  const v1::Command read = cell::ReadAt(v1::GET_STAT_AT, session_, "/f");
  const Call call{Ask(read, 1), &read};
  v1::Reply reply;
  reply.set_classes(v1::CACHE_STAT);
  out().Reply(call.call);
  checker.AfterStep(OfClient(2, Arrival(1, reply)), requests_.Of(1));
  checker.AfterStep(OfClient(3, call), requests_.Of(1));
  EXPECT_EQ(Reported(), "cause.feature/cache_hit");
  v1::KeepAliveReply news;
  news.add_items()->set_kind(v1::ITEM_FLUSH);
  checker.AfterStep(OfClient(4, Arrival(1, news)), requests_.Of(1));
  checker.AfterStep(OfClient(5, call), requests_.Of(1));
  EXPECT_EQ(Reported(), "");
}

}  // namespace
}  // namespace bramah::sim
