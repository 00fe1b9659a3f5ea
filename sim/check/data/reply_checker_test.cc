#include "sim/check/data/reply_checker.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah::sim {
namespace {

// A session with leases of 2 s holds the lock of /f.
class ReplyCheckerTest : public testing::Test {
 protected:
  void SetUp() override {
    Next(v1::SET_FEATURES).set_features(v1::FEATURE_READS | v1::FEATURE_LEASES);
    Apply();
    Next(v1::CREATE_SESSION).set_lease_ns(2 * kSecond);
    command_.set_nonce_low(1);
    Apply();
    session_ = applied_.outcome.session();
    Next(v1::OPEN).set_path("/f");
    command_.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE | v1::OPEN_CHANGE_ACL);
    Apply();
    Next(v1::ACQUIRE).set_mode(v1::EXCLUSIVE);
    Apply();
  }
  v1::Command& Next(v1::CommandKind kind) {
    command_.Clear();
    command_.set_kind(kind);
    if (session_ == 0) return command_;
    command_.set_session(session_);
    command_.set_seq(index_);
    command_.set_handle(1);
    return command_;
  }
  void Apply() {
    Touches touches;
    cell_.TouchedBy(command_, 0, touches);
    SetCovers(touches, command_);
    cell_.Apply(LogIndex(++index_), 0, command_, applied_, probes_);
    ASSERT_EQ(applied_.outcome.code(), v1::OK);
  }
  // What the cell answers now.
  v1::Outcome Ask(v1::CommandKind kind) {
    v1::Command question;
    question.set_kind(kind);
    question.set_session(session_);
    question.set_path("/f");
    v1::Outcome outcome;
    kind == v1::GET_LOCKS ? cell_.ListLocks(question, 0, outcome) : cell_.Read(question, outcome);
    return outcome;
  }
  std::string Judge(const Effects& effects) const {
    Reporter reporter;
    ReplyChecker(&reporter).AfterStep(1, LogIndex(index_), cell_, effects);
    return reporter.first().value_or(Violation()).checker;
  }
  std::string Judge(const v1::Outcome& outcome) const {
    Effects effects;
    auto& reply = effects.Send<v1::Reply>(ConnId(1));
    reply.set_session(session_);
    reply.set_applied_index(index_);
    *reply.mutable_outcome() = outcome;
    return Judge(effects);
  }

  const cell::Limits limits_{};
  cell::Cell cell_{&limits_, 0};
  v1::Command command_;
  cell::Applied applied_;
  Probes probes_;
  uint64_t index_ = 0;
  uint64_t session_ = 0;
};

TEST_F(ReplyCheckerTest, AStatusDescribesTheState) {
  Effects effects;
  auto& status = effects.Send<v1::StatusReply>(ConnId(1));
  status.set_applied_index(index_);
  status.set_sessions(1);
  status.set_nodes(cell_.node_count());
  EXPECT_EQ(Judge(effects), "state.digest");
  status.set_state_digest(cell_.digest());
  EXPECT_EQ(Judge(effects), "");
}

TEST_F(ReplyCheckerTest, FindsWhatIsShownAgainstTheReadAcl) {
  const v1::Outcome read = Ask(v1::GET_CONTENTS_AT);
  const v1::Outcome listed = Ask(v1::GET_LOCKS);
  EXPECT_EQ(Judge(read), "");
  EXPECT_EQ(Judge(listed), "");
  Next(v1::SET_ACL).set_acl_read("nobody");
  Apply();
  EXPECT_EQ(Judge(read), "acl.enforced");
  EXPECT_EQ(Judge(listed), "acl.enforced");
}

TEST_F(ReplyCheckerTest, FindsAListedHolderThatHasLeft) {
  const v1::Outcome listed = Ask(v1::GET_LOCKS);
  Next(v1::RELEASE);
  Apply();
  EXPECT_EQ(Judge(listed), "lock.listing");
}

TEST_F(ReplyCheckerTest, FindsALeaseLongerThanWasChosen) {
  Effects effects;
  auto& kept = effects.Send<v1::KeepAliveReply>(ConnId(1));
  kept.set_session(session_);
  kept.set_lease_ns(2 * kSecond);
  EXPECT_EQ(Judge(effects), "");
  kept.set_lease_ns(2 * kSecond + 1);
  EXPECT_EQ(Judge(effects), "session.chosen_lease");
}

}  // namespace
}  // namespace bramah::sim
