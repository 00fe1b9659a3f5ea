// Handles, batches and recipes, with a real cell over loopback.
#include "bramah/handle.h"

#include <string>
#include <thread>
#include <vector>

#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "bramah/testing/library_cell.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

TEST_F(LibraryCell, AHandleStandsForOneFileWhateverComesAfterIt) {
  Session session = Open();
  absl::StatusOr<Handle> file = Handle::Open(session, "/ls/local/a", {.create = Create::kMust, .contents = "1"});
  ASSERT_TRUE(file.ok()) << file.status();
  EXPECT_TRUE(file->created());
  EXPECT_EQ(file->Read()->contents, "1");
  EXPECT_EQ(*file->Add(41), 42);
  EXPECT_TRUE(absl::IsAborted(file->Write("x", {.generation = 1}).status()));
  EXPECT_TRUE(absl::IsAlreadyExists(Handle::Open(session, "/ls/local/a", {.create = Create::kMust}).status()));
  ASSERT_TRUE(session.Remove("/ls/local/a").ok());
  ASSERT_TRUE(session.Write("/ls/local/a", "another").ok());
  EXPECT_TRUE(absl::IsAborted(file->Read().status())) << "it is not the same file";
}

TEST_F(LibraryCell, AHandleHearsWhatHappens) {
  Session session = Open();
  Session other = Open();
  Told told;
  const auto hear = [&told](Event event) { told.Say(event == kContentsChanged ? "written" : event == kRemoved ? "removed" : "other"); };
  const OpenOptions options{.create = Create::kIfMissing, .events = kContentsChanged | kRemoved, .on_event = hear};
  const absl::StatusOr<Handle> file = Handle::Open(session, "/ls/local/a", options);
  ASSERT_TRUE(file.ok()) << file.status();
  ASSERT_TRUE(other.Write("/ls/local/a", "1").ok());
  EXPECT_EQ(told.Next(), "written");
  ASSERT_TRUE(other.Remove("/ls/local/a").ok());
  EXPECT_EQ(told.Next(), "removed");
}

TEST_F(LibraryCell, WhatHappensHasAGenerationAndTheEndOfTheSessionIsToldToo) {
  Session session = Open();
  Session other = Open();
  ASSERT_TRUE(other.Write("/ls/local/a", "1").ok());
  Told told;
  const auto hear = [&told](const Happening& happening) {
    told.Say(std::to_string(happening.event) + ":" + std::to_string(happening.generation));
  };
  const OpenOptions options{.write = false, .events = kContentsChanged | kSessionEnded, .on_event = hear};
  const absl::StatusOr<Handle> file = Handle::Open(session, "/ls/local/a", options);
  ASSERT_TRUE(file.ok()) << file.status();
  EXPECT_EQ(file->generation(), 1u);
  ASSERT_TRUE(other.Write("/ls/local/a", "2").ok());
  EXPECT_EQ(told.Next(), "1:2");
  ASSERT_TRUE(session.Close().ok());
  EXPECT_EQ(told.Next(), "128:0");
}

TEST_F(LibraryCell, AHandleHasOneLockAtATimeAndStaysOpen) {
  Session session = Open();
  absl::StatusOr<Handle> file = Handle::Open(session, "/ls/local/a", {.create = Create::kIfMissing});
  ASSERT_TRUE(file.ok()) << file.status();
  for (int i = 0; i < 3; ++i) {
    const absl::StatusOr<Lock> lock = file->Acquire();
    ASSERT_TRUE(lock.ok()) << lock.status();
    EXPECT_TRUE(absl::IsFailedPrecondition(file->Acquire().status()));
  }
  EXPECT_TRUE(file->Write("still open").ok());
}

TEST_F(LibraryCell, TwoThreadsMayUseOneHandleUntilAnyPoisonsIt) {
  Session session = Open();
  absl::StatusOr<Handle> file = Handle::Open(session, "/ls/local/a", {.create = Create::kIfMissing});
  ASSERT_TRUE(file.ok()) << file.status();
  std::vector<std::thread> threads;
  for (int thread = 0; thread < 2; ++thread) {
    threads.emplace_back([&file] {
      absl::Status status;
      while (status.ok()) status = file->Write("x").status();
      EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
    });
  }
  file->Poison();
  for (std::thread& thread : threads) thread.join();
}

TEST_F(LibraryCell, AHandleIsGuardedByASequencerAndOutlivesItsSession) {
  Session session = Open();
  absl::StatusOr<Lock> lock = session.Acquire("/ls/local/job");
  ASSERT_TRUE(lock.ok()) << lock.status();
  absl::StatusOr<Handle> file = Handle::Open(session, "/ls/local/a", {.create = Create::kIfMissing});
  ASSERT_TRUE(file.ok()) << file.status();
  EXPECT_TRUE(file->GuardBy(*lock->Sequencer()).ok());
  EXPECT_TRUE(file->Write("1").ok());
  ASSERT_TRUE(lock->Release().ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(file->Write("2").status()));
  ASSERT_TRUE(session.Close().ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(file->Read().status()));
}

TEST_F(LibraryCell, AclsDecideWhoMayRead) {
  Session session = Open();
  ASSERT_TRUE(Handle::Open(session, "/ls/local/acl", {.create = Create::kIfMissing, .directory = true}).ok());
  ASSERT_TRUE(session.Write("/ls/local/acl/friends", "bob").ok());
  absl::StatusOr<Handle> file = Handle::Open(session, "/ls/local/a", {.change_acl = true, .create = Create::kIfMissing});
  ASSERT_TRUE(file.ok()) << file.status();
  EXPECT_TRUE(absl::IsAborted(file->SetAcl({.read = "friends"}, {.generation = 9})));
  uint64_t generation = 0;
  ASSERT_TRUE(file->SetAcl({.read = "friends"}, {.generation = 1}, &generation).ok());
  EXPECT_EQ(generation, 2u);
  EXPECT_TRUE(absl::IsPermissionDenied(file->GetStat().status()));
  EXPECT_TRUE(absl::IsPermissionDenied(session.Read("/ls/local/a").status()));
}

TEST_F(LibraryCell, ABatchIsDoneWholeOrNotAtAll) {
  Session session = Open();
  ASSERT_TRUE(session.Write("/ls/local/todo", "work").ok());
  const Batch move = Batch().IfAbsent("/ls/local/done").Remove("/ls/local/todo").Create("/ls/local/done", "work");
  const absl::StatusOr<Batch::Result> moved = move.Commit(session);
  ASSERT_TRUE(moved.ok()) << moved.status();
  EXPECT_TRUE(moved->as_wished);
  const absl::Status again = move.Commit(session).status();
  EXPECT_TRUE(absl::IsAborted(again));
  EXPECT_EQ(again.message(), "/ls/local/done does not satisfy the guard; read it again and retry");
  EXPECT_TRUE(absl::IsNotFound(Batch().Create("/ls/local/b").Remove("/ls/local/todo").Commit(session).status()));
  EXPECT_TRUE(absl::IsNotFound(session.Read("/ls/local/b").status()));
  const absl::StatusOr<Batch::Result> counted =
      Batch().IfAbsent("/ls/local/done").Otherwise().Add("/ls/local/collisions", 1).Commit(session);
  ASSERT_TRUE(counted.ok()) << counted.status();
  EXPECT_FALSE(counted->as_wished);
  EXPECT_EQ(counted->values, std::vector<int64_t>{1});
  EXPECT_TRUE(absl::IsInvalidArgument(Batch().Remove("nowhere").Commit(session).status()));
}

TEST_F(LibraryCell, TooManyGuardsAreBlamedOnTheWholeBatch) {
  Session session = Open();
  Batch batch;
  for (int i = 0; i < 65; ++i) batch.IfAbsent("/ls/local/" + std::to_string(i));
  EXPECT_EQ(batch.Commit(session).status().message(), "the batch has too many guards or changes; use at most 64 of each");
}

TEST_F(LibraryCell, ABatchChangesWhatIsOpenAndCallsItAsItIsTold) {
  Session session = Open();
  const absl::StatusOr<Handle> text = Handle::Open(session, "/ls/local/text", {.create = Create::kMust});
  const absl::StatusOr<Handle> number = Handle::Open(session, "/ls/local/number", {.create = Create::kMust, .contents = "1"});
  const absl::StatusOr<Handle> old = Handle::Open(session, "/ls/local/old", {.create = Create::kMust});
  ASSERT_TRUE(text.ok() && number.ok() && old.ok());
  const Batch batch = Batch().IfThere(*old).Named("the old one").Write(*text, "new").Add(*number, 41).Remove(*old);
  const absl::StatusOr<Batch::Result> done = batch.Commit(session);
  ASSERT_TRUE(done.ok()) << done.status();
  EXPECT_EQ(done->generations, (std::vector<uint64_t>{2, 2, 0}));
  EXPECT_EQ(done->values[1], 42);
  EXPECT_EQ(done->instances, (std::vector<uint64_t>{text->instance(), number->instance(), old->instance()}));
  EXPECT_EQ(batch.Commit(session).status().message(), "the old one does not satisfy the guard; read it again and retry");
}

TEST_F(LibraryCell, MembersAreSeenAsLongAsTheyLive) {
  Session session = Open();
  Session member = Open();
  Told told;
  const Subscription subscription =
      session.FollowDirectory("/ls/local/group", [&told](const absl::StatusOr<std::vector<Entry>>& members) {
        std::string names = members.ok() ? "members:" : Told::CodeOf(members.status());
        for (const Entry& entry : members.ok() ? *members : std::vector<Entry>()) names += " " + entry.name;
        told.Say(names);
      });
  EXPECT_EQ(told.Next(), "NOT_FOUND");
  {
    absl::StatusOr<Handle> joined = Join(member, "/ls/local/group", "m1", "10.0.0.1:80");
    ASSERT_TRUE(joined.ok()) << joined.status();
    while (told.Next() != "members: m1") {
    }
    EXPECT_TRUE(absl::IsAlreadyExists(Join(session, "/ls/local/group", "m1").status()));
    EXPECT_TRUE(Join(member, "/ls/local/group", "m1").ok()) << "as if the first answer had been lost";
    EXPECT_TRUE(joined->Remove().ok());
  }
  while (told.Next() != "members:") {
  }
}

TEST_F(LibraryCell, NobodyKeepsAMemberAliveByLookingAtIt) {
  Session session = Open();
  std::optional<Session> member = Open();
  ASSERT_TRUE(Join(*member, "/ls/local/group", "m1", "10.0.0.1:80").ok());
  const absl::StatusOr<Handle> looks = Handle::Open(session, "/ls/local/group/m1", {.write = false});
  ASSERT_TRUE(looks.ok()) << looks.status();
  member.reset();
  EXPECT_TRUE(absl::IsNotFound(session.Read("/ls/local/group/m1").status()));
}

TEST_F(LibraryCell, ALeaderIsFoundByItsFile) {
  Session session = Open();
  const absl::StatusOr<Lock> leader = Lead(session, "/ls/local/leader", "10.0.0.1:80");
  ASSERT_TRUE(leader.ok()) << leader.status();
  EXPECT_EQ(session.Read("/ls/local/leader")->contents, "10.0.0.1:80");
}

TEST_F(LibraryCell, ATreeIsRemovedWhole) {
  Session session = Open();
  const OpenOptions directory{.create = Create::kIfMissing, .directory = true};
  ASSERT_TRUE(Handle::Open(session, "/ls/local/t", directory).ok());
  ASSERT_TRUE(Handle::Open(session, "/ls/local/t/u", directory).ok());
  for (const char* name : {"/ls/local/t/a", "/ls/local/t/u/b", "/ls/local/t/u/c"}) ASSERT_TRUE(session.Write(name, "").ok());
  const absl::StatusOr<uint64_t> removed = RemoveTree(session, "/ls/local/t");
  ASSERT_TRUE(removed.ok()) << removed.status();
  EXPECT_EQ(*removed, 5u);
  EXPECT_TRUE(absl::IsNotFound(session.GetStat("/ls/local/t").status()));
}

}  // namespace
}  // namespace bramah
