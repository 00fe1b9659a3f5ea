#include "sim/causes/cache_duty.h"

#include "gtest/gtest.h"
#include "sim/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

using CacheDutyTest = ScriptedSteps;

TEST_F(CacheDutyTest, ARepeatedReadHitsUntilAnInvalidation) {
  CacheDuty duty(&reporter_);
  client_.cache_end = kSecond;
  const v1::Command read = cell::ReadAt(v1::GET_STAT_AT, session_, "/f");
  const Call call{Ask(read, 1), &read};
  v1::Reply reply;
  reply.set_classes(v1::CACHE_STAT);
  out().Reply(call.call);
  duty.AfterStep(OfClient(2, Arrival(1, reply)), intents_.Of(1));
  duty.AfterStep(OfClient(3, call), intents_.Of(1));
  EXPECT_EQ(Reported(), "cause.feature");
  v1::KeepAliveReply news;
  news.add_items()->set_kind(v1::ITEM_FLUSH);
  duty.AfterStep(OfClient(4, Arrival(1, news)), intents_.Of(1));
  duty.AfterStep(OfClient(5, call), intents_.Of(1));
  EXPECT_EQ(Reported(), "");
}

}  // namespace
}  // namespace bramah::sim
