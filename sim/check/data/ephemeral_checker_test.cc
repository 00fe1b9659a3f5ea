#include "sim/check/data/ephemeral_checker.h"

#include <string>

#include "core/cell/testing/test_cell.h"
#include "gtest/gtest.h"

namespace bramah::sim {
namespace {

class EphemeralCheckerTest : public testing::Test {
 protected:
  // The checker is told of one command, and the cell does another.
  void Pretend(const v1::Command& told, const v1::Command& done) {
    CoreEvent event;
    event.command = told.kind();
    event.session = SessionId(told.session());
    event.handle = HandleId(told.handle());
    event.effect = true;
    const Effects effects;
    const AppliedEntry entry{1, ReplicaId(1), told, event, {&event, 1}, effects};
    checker_.BeforeEntry(entry, cell_.cell());
    EXPECT_EQ(cell_.Do(done), v1::OK);
    checker_.AfterEntry(entry, cell_.cell());
  }
  void Do(const v1::Command& command) { Pretend(command, command); }
  void Open(uint64_t handle, const char* path, uint32_t flags) {
    Do(cell::OpenPath(session_, handle, handle, path, cell::kFile | flags));
  }
  std::string Message() const { return reporter_.first().value_or(Violation()).message; }

  Reporter reporter_;
  EphemeralChecker checker_{&reporter_};
  cell::TestCell cell_;
  uint64_t session_ = cell_.Session();
};

TEST_F(EphemeralCheckerTest, AcceptsADirectoryThatVanishesWithItsLastChild) {
  Open(1, "/d", v1::OPEN_DIRECTORY | v1::OPEN_EPHEMERAL);
  Open(2, "/d/e", v1::OPEN_EPHEMERAL);
  Do(cell::CloseOf(session_, 3, 1));
  Do(cell::CloseOf(session_, 4, 2));
  EXPECT_FALSE(cell_.Exists("/d"));
  EXPECT_EQ(Message(), "");
}

TEST_F(EphemeralCheckerTest, AcceptsDeletionsAndTheEndOfASession) {
  Open(1, "/e", v1::OPEN_EPHEMERAL);
  Open(2, "/o", v1::OPEN_SESSION_OWNED);
  Open(3, "/p", v1::OPEN_SESSION_OWNED);
  Do(cell::DeleteOf(session_, 4, 1));
  Do(cell::DeleteOf(session_, 5, 2));
  Do(cell::Expire(session_));
  EXPECT_EQ(Message(), "");
}

TEST_F(EphemeralCheckerTest, ANodeMustNotOutliveItsHandle) {
  Open(1, "/e", v1::OPEN_EPHEMERAL);
  Pretend(cell::CloseOf(session_, 2, 1), cell::Set(session_, 2, 1, ""));
  EXPECT_EQ(Message(), "with entry 0, /e outlives its last handle");
}

TEST_F(EphemeralCheckerTest, TheDeletionOfAnotherNodeExplainsNothing) {
  Open(1, "/e", v1::OPEN_EPHEMERAL);
  Open(2, "/f", 0);
  Pretend(cell::DeleteOf(session_, 3, 2), cell::DeleteOf(session_, 3, 1));
  EXPECT_EQ(Message(), "with entry 0, /e vanishes before its last handle");
}

TEST_F(EphemeralCheckerTest, AnOwnedNodeMustNotVanishBeforeItsSession) {
  Open(1, "/o", v1::OPEN_SESSION_OWNED);
  Pretend(cell::CloseOf(session_, 2, 1), cell::DeleteOf(session_, 2, 1));
  EXPECT_EQ(Message(), "with entry 0, /o vanishes before the session that owns it");
}

TEST_F(EphemeralCheckerTest, AnOwnedNodeMustNotOutliveItsSession) {
  Pretend(cell::OpenPath(session_, 1, 1, "/o", v1::OPEN_SESSION_OWNED), cell::OpenPath(session_, 1, 1, "/o", cell::kFile));
  Do(cell::Expire(session_));
  EXPECT_EQ(Message(), "with entry 0, /o outlives the session that owns it");
}

}  // namespace
}  // namespace bramah::sim
