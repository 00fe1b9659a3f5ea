// Calls that name a path instead of a handle [D-67].
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "core/client/calls/calls.h"
#include "core/client/testing/client_harness.h"

namespace bramah::client {
namespace {

v1::Command AtPath(v1::CommandKind kind, const std::string& path) {
  v1::Command command;
  command.set_kind(kind);
  command.set_path(path);
  return command;
}

TEST(ClientPaths, AreCalledWithoutOpeningAnything) {
  Harness h;
  h.OpenSession();
  v1::Command command = AtPath(v1::SET_CONTENTS_AT, "/f");
  command.set_contents("x");
  command.set_handle(5);
  command.set_sequencer("s");
  const CallId call = h.Call(command);
  const v1::Request request = h.Last<v1::Request>();
  EXPECT_EQ(request.command().path(), "/f");
  EXPECT_EQ(request.command().seq(), 1u);
  EXPECT_EQ(request.command().handle(), 0u);
  EXPECT_TRUE(request.command().sequencer().empty());
  EXPECT_TRUE(h.Requests(v1::OPEN).empty());
  h.Deliver(h.Replied(request, v1::OK));
  EXPECT_EQ(h.CodeOf(call), v1::OK);
}

TEST(ClientPaths, ReadsFromTheCacheKeepASessionFromEndingAsIdle) {
  ClientConfig config = DefaultConfig();
  config.cache_by_session = true;
  Harness h(config);
  h.OpenSession();
  const v1::Command read = AtPath(v1::GET_STAT_AT, "/f");
  h.Call(read);
  v1::Reply absent = h.Replied(h.Last<v1::Request>(), v1::NOT_FOUND);
  absent.set_classes(v1::CACHE_ABSENCE);
  h.Deliver(absent);
  for (int second = 0; second < 70; ++second) {
    h.Run(kSecond);
    h.Deliver(h.Kept());
    ASSERT_EQ(h.CodeOf(h.Call(read)), v1::NOT_FOUND) << second;
  }
  EXPECT_EQ(h.Requests(v1::GET_STAT_AT).size(), 1u);
}

TEST(ClientPaths, InheritNothingFromAnAnsweredCall) {
  Harness h;
  h.OpenSession();
  v1::Command write = AtPath(v1::SET_CONTENTS_AT, "/f");
  write.set_contents("x");
  write.set_compare(true);
  h.Call(write);
  h.Deliver(h.Replied(h.Last<v1::Request>(), v1::OK));
  const CallId read = h.Call(AtPath(v1::GET_STAT_AT, "/g"));
  const v1::Request request = h.Last<v1::Request>();
  v1::Command expected = AtPath(v1::GET_STAT_AT, "/g");
  expected.set_session(request.command().session());
  EXPECT_EQ(request.command().DebugString(), expected.DebugString());
  h.Deliver(h.Replied(request, v1::NOT_FOUND));
  EXPECT_EQ(h.CodeOf(read), v1::NOT_FOUND);
}

TEST(ClientPaths, ThatComeTogetherLeaveTheTimersToTheLast) {
  Harness h;
  h.OpenSession();
  const v1::Command read = AtPath(v1::GET_STAT_AT, "/f");
  h.Step(Call{CallId(100), &read}, /*followed=*/true);
  EXPECT_EQ(h.Requests(v1::GET_STAT_AT).size(), 1u);
  EXPECT_FALSE(h.timers.contains(TimerId::kRetry));
  h.Step(Call{CallId(101), &read});
  EXPECT_EQ(h.timers.at(TimerId::kRetry), h.now + h.config.keepalive_retry);
}

TEST(ClientPaths, AreSentElsewhereIfTheReplyThatEndsTheirStreamWasToBeFollowed) {
  Harness h;
  h.OpenSession();
  h.Call(AtPath(v1::GET_STAT_AT, "/f"));
  const ConnId conn = h.dials.back().conn;
  const v1::Reply refusal = h.Replied(h.Last<v1::Request>(), v1::NOT_MASTER);
  h.Step(Deliver{conn, {MessageKind::kReply, &refusal}}, /*followed=*/true);
  h.Run(h.config.retry_max);
  EXPECT_NE(h.dials.back().conn, conn);
}

TEST(ClientPaths, WaitForNoOtherCall) {
  Harness h;
  h.OpenSession();
  const HandleId handle = h.OpenHandle("/f");
  h.Call(v1::GET_STAT, handle);
  h.Call(AtPath(v1::DELETE_AT, "/f"));
  h.Call(AtPath(v1::ADD_AT, "/f"));
  EXPECT_EQ(h.Requests(v1::DELETE_AT).size(), 1u);
  EXPECT_EQ(h.Requests(v1::ADD_AT).size(), 1u);
}

TEST(ClientPaths, KeepWithinTheWindowOfNumbers) {
  Harness h;
  h.OpenSession();
  for (size_t i = 0; i < kCallsMax + 10; ++i) h.Call(AtPath(v1::ADD_AT, "/f"));
  EXPECT_LT(h.Requests(v1::ADD_AT).size(), kSeqWindow + 1);
}

TEST(ClientPaths, WhatIsNoNameIsNotSent) {
  Harness h;
  h.OpenSession();
  EXPECT_EQ(h.CodeOf(h.Call(AtPath(v1::DELETE_AT, "f"))), v1::BAD_NAME);
  EXPECT_EQ(h.CodeOf(h.Call(AtPath(v1::DELETE_AT, ""))), v1::BAD_NAME);
}

TEST(ClientPaths, AReadWaitsForEarlierChangesAtAboveOrBelowItsPath) {
  Harness h;
  h.OpenSession();
  h.Call(AtPath(v1::DELETE_AT, "/d/f"));
  for (const char* path : {"/d/f", "/d", "/d/f/g", "/d/other"}) h.Call(AtPath(v1::GET_STAT_AT, path));
  ASSERT_EQ(h.Requests(v1::GET_STAT_AT).size(), 1u);
  EXPECT_EQ(h.Last<v1::Request>().command().path(), "/d/other");
  h.Reply(h.Requests(v1::DELETE_AT).back(), v1::OK);
  EXPECT_EQ(h.Requests(v1::GET_STAT_AT).size(), 4u);
}

TEST(ClientPaths, AReadDoesNotWaitForAnAcquireThatTheMasterHasQueued) {
  Harness h;
  h.OpenSession();
  const CallId acquire = h.Acquire(h.OpenHandle("/d/f"));
  for (const char* path : {"/d/f", "/d"}) h.Call(AtPath(v1::GET_STAT_AT, path));
  h.Reply(h.Requests(v1::ACQUIRE).at(0), v1::QUEUED);
  EXPECT_FALSE(h.Answered(acquire));
  EXPECT_EQ(h.Requests(v1::GET_STAT_AT).size(), 2u);
}

TEST(ClientPaths, AReadIsCachedUntilItsNodeOrItsAclFileChanges) {
  constexpr uint64_t kNode = 77;
  constexpr uint64_t kAclFile = 78;
  const std::pair<uint64_t, uint32_t> changes[] = {{kNode, v1::CACHE_DATA}, {kNode, v1::CACHE_STAT}, {kAclFile, v1::CACHE_DATA}};
  for (const auto& [instance, classes] : changes) {
    Harness h;
    h.OpenSession();
    h.Call(AtPath(v1::GET_CONTENTS_AT, "/f"));
    v1::Reply reply = h.Replied(h.Last<v1::Request>(), v1::OK);
    reply.mutable_outcome()->set_instance(kNode);
    reply.mutable_outcome()->set_acl_file(kAclFile);
    reply.set_classes(v1::CACHE_DATA | v1::CACHE_STAT);
    h.Deliver(reply);
    EXPECT_TRUE(h.Answered(h.Call(AtPath(v1::GET_CONTENTS_AT, "/f"))));
    v1::KeepAliveReply kept = h.Kept();
    v1::SessionItem& item = *kept.add_items();
    item.set_number(1);
    item.set_kind(v1::ITEM_INVALIDATE);
    item.set_generation(instance);
    item.set_classes(classes);
    h.Deliver(kept);
    EXPECT_FALSE(h.Answered(h.Call(AtPath(v1::GET_CONTENTS_AT, "/f")))) << instance << " in " << classes;
  }
}

// The writer gets no invalidation for its own write [D-14].
TEST(ClientPaths, AReadThatOverlapsAnOwnWriteOfItsAclFileIsNotCached) {
  constexpr uint64_t kAclFile = 78;
  Harness h;
  h.OpenSession();
  const CallId open = h.Open("/acl/readers");
  v1::Reply opened = h.Replied(h.Last<v1::Request>(), v1::OK);
  opened.mutable_outcome()->set_instance(kAclFile);
  h.Deliver(opened);
  h.Call(v1::SET_CONTENTS, HandleId(h.answers.at(open).handle()));
  const v1::Command read = AtPath(v1::GET_CONTENTS_AT, "/f");
  h.Call(read);
  v1::Reply reply = h.Replied(h.Requests(v1::GET_CONTENTS_AT).at(0), v1::OK);
  reply.mutable_outcome()->set_instance(77);
  reply.mutable_outcome()->set_acl_file(kAclFile);
  reply.set_classes(v1::CACHE_DATA | v1::CACHE_STAT);
  h.Reply(h.Requests(v1::SET_CONTENTS).at(0), v1::OK);
  h.Deliver(reply);
  ASSERT_FALSE(h.Answered(h.Call(read)));
  reply.set_id(h.Last<v1::Request>().id());
  h.Deliver(reply);
  EXPECT_TRUE(h.Answered(h.Call(read))) << "a read that began after the write is cached";
}

TEST(ClientPaths, AListingOfLocksContinuesAtItsCursor) {
  Harness h;
  h.OpenSession();
  v1::Command list = AtPath(v1::GET_LOCKS, "/d");
  list.set_after("/d/f");
  h.Call(list);
  EXPECT_EQ(h.Last<v1::Request>().command().after(), "/d/f");
}

// A master of an earlier release takes them for nonsense.
TEST(ClientPaths, AnEarlierReleaseDoesNotSupportThem) {
  Harness h;
  h.OpenSession();
  const CallId call = h.Call(AtPath(v1::DELETE_AT, "/f"));
  h.Deliver(h.Replied(h.Last<v1::Request>(), v1::MALFORMED));
  EXPECT_EQ(h.CodeOf(call), v1::UNSUPPORTED);
}

}  // namespace
}  // namespace bramah::client
