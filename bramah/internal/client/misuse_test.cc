// What the library answers to programs that ask for what cannot be: each has its result, and none waits for ever.
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "bramah/client.h"
#include "bramah/handle.h"
#include "bramah/testing/library_cell.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

TEST_F(LibraryCell, AWrongPathIsRefusedWithoutAskingTheCell) {
  Session session = Open();
  Stop(1);
  for (const char* const path : {"", "motd", "/motd", "/ls", "/ls/local/a//b", "/ls/local/..", "/ls/local/a/"}) {
    const absl::Status refused = session.Read(path).status();
    EXPECT_TRUE(absl::IsInvalidArgument(refused)) << path << ": " << refused;
    EXPECT_TRUE(absl::IsInvalidArgument(session.Acquire(path).status())) << path;
  }
}

TEST_F(LibraryCell, ACallThatIsUnderWayWhenItsSessionGoesIsAnswered) {
  std::optional<Session> session = Open();
  Session other = Open();
  const absl::StatusOr<Lock> held = other.Acquire("/ls/local/job");
  ASSERT_TRUE(held.ok()) << held.status();
  absl::StatusOr<Handle> handle = Handle::Open(*session, "/ls/local/job", {.create = Create::kIfMissing});
  ASSERT_TRUE(handle.ok()) << handle.status();
  Pending<Lock> by_path = session->AcquireAsync("/ls/local/job", {.timeout = absl::InfiniteDuration()});
  std::promise<void> begins;
  std::thread waits([copy = *handle, &begins]() mutable {
    begins.set_value();
    const absl::Status status = copy.Acquire({.timeout = absl::InfiniteDuration()}).status();
    EXPECT_TRUE(absl::IsAborted(status) || absl::IsFailedPrecondition(status)) << "whether it was under way by then: " << status;
  });
  begins.get_future().wait();
  session.reset();
  const absl::Status status = by_path.Get().status();
  EXPECT_TRUE(absl::IsAborted(status)) << status;
  waits.join();
}

TEST_F(LibraryCell, WhatIsThrownAwayWhileItIsAskedForIsGivenBack) {
  Session session = Open();
  { Pending<Lock> unwanted = session.AcquireAsync("/ls/local/job"); }
  EXPECT_TRUE(session.Acquire("/ls/local/job").ok());
}

TEST_F(LibraryCell, ACellThatIsGoneKeepsNobodyLongerThanAsked) {
  Session session = Open();
  Stop(1);
  const absl::Status status = session.Acquire("/ls/local/job", {.timeout = absl::Milliseconds(50)}).status();
  EXPECT_TRUE(absl::IsDeadlineExceeded(status) || absl::IsUnavailable(status)) << status;
}

}  // namespace
}  // namespace bramah
