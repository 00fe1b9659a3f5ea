#include "sim/check/data/acl_checker.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah::sim {
namespace {

class AclCheck : public ::testing::Test {
 protected:
  cell::AccessView Access(bool read, bool write, bool change) {
    cell::AccessView access;
    access.path = "/f";
    access.principal = "bar";
    access.handle.readable = read;
    access.handle.writable = write;
    access.handle.changes_acl = change;
    access.read = {"everyone", std::nullopt};
    access.write = {"foo", "baz\nbar qux"};
    access.change = {"nobody", "bar"};
    return access;
  }
  std::string Message() const { return reporter.first().has_value() ? reporter.first()->message : ""; }

  Reporter reporter;
  AclChecker checker{&reporter};
};

TEST_F(AclCheck, RightsThatTheAclsGive) {
  checker.CheckAccess(1, Access(true, true, false));
  checker.CheckAccess(1, Access(false, false, false));
  EXPECT_EQ(Message(), "");
}

TEST_F(AclCheck, NobodyIsNobodyWhateverAFileSays) {
  checker.CheckAccess(1, Access(false, false, true));
  EXPECT_NE(Message().find("change the ACLs of /f"), std::string::npos) << Message();
}

TEST_F(AclCheck, AListWithoutTheName) {
  cell::AccessView access = Access(false, true, false);
  access.write.contents = "barn ba";
  checker.CheckAccess(1, access);
  EXPECT_NE(Message().find("bar may write /f"), std::string::npos) << Message();
}

TEST_F(AclCheck, AListThatDoesNotExist) {
  cell::AccessView access = Access(true, false, false);
  access.read = {"gone", std::nullopt};
  checker.CheckAccess(1, access);
  EXPECT_NE(Message().find("bar may read /f"), std::string::npos) << Message();
}

TEST_F(AclCheck, OnlyTheEventOfARequestForItsLockNeedsNoRightToRead) {
  cell::AccessView access = Access(false, true, false);
  access.read = {"nobody", std::nullopt};
  access.handle.events = v1::EVENT_LOCK_REQUESTED;
  checker.CheckAccess(1, access);
  EXPECT_EQ(Message(), "");
  access.handle.events = v1::EVENT_CONTENTS;
  checker.CheckAccess(1, access);
  EXPECT_NE(Message().find("bar may watch /f"), std::string::npos) << Message();
}

// A cell whose entries the checker hears of.
class AclCheckOfCell : public AclCheck {
 protected:
  void Apply(v1::Command command) {
    Touches touches;
    cell.TouchedBy(command, 1, touches);
    SetCovers(touches, command);
    ++index;
    checker.BeforeChange(1, Event(command.kind()), cell);
    cell.Apply(LogIndex(index), 1, command, applied, probes);
    EXPECT_EQ(applied.outcome.code(), v1::OK);
    checker.AfterChange(1, Event(command.kind()), cell);
  }
  CoreEvent Event(v1::CommandKind kind) const {
    CoreEvent event;
    event.kind = CoreEvent::kApplied;
    event.index = LogIndex(index);
    event.command = kind;
    event.effect = true;
    event.session = SessionId(session);
    event.handle = HandleId(1);
    return event;
  }
  void OpenWithAllRights() {
    v1::Command command;
    command.set_kind(v1::CREATE_SESSION);
    command.set_nonce_low(1);
    command.set_principal("bar");
    Apply(command);
    session = applied.outcome.session();
    command.Clear();
    command.set_kind(v1::OPEN);
    command.set_session(session);
    command.set_seq(1);
    command.set_handle(1);
    command.set_path("/f");
    command.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE | v1::OPEN_CHANGE_ACL);
    Apply(command);
  }
  v1::Command SetAcl() const {
    v1::Command set;
    set.set_kind(v1::SET_ACL);
    set.set_session(session);
    set.set_seq(2);
    set.set_handle(1);
    return set;
  }

  const cell::Limits limits{};
  cell::Cell cell{&limits, 0};
  cell::Applied applied;
  Probes probes;
  uint64_t index = 0;
  uint64_t session = 0;
};

TEST_F(AclCheckOfCell, OnlyTheStateOfTheOpenCounts) {
  OpenWithAllRights();
  v1::Command set = SetAcl();
  set.set_acl_write("nobody");
  Apply(set);
  EXPECT_EQ(Message(), "");
  checker.AfterChange(2, Event(v1::OPEN), cell);  // as if it had been opened only now
  EXPECT_NE(Message().find("may write /f"), std::string::npos) << Message();
}

TEST_F(AclCheckOfCell, WhoMayNoLongerChangeAclsDoesNot) {
  OpenWithAllRights();
  v1::Command set = SetAcl();
  set.set_acl_change("nobody");
  Apply(set);
  EXPECT_EQ(Message(), "");
  ++index;
  checker.BeforeChange(1, Event(v1::SET_ACL), cell);  // as if another replica had applied one more
  EXPECT_EQ(Message(), "bar changed the ACLs of /f at index 4, although the ACL nobody no longer listed it");
}

TEST_F(AclCheckOfCell, WhoMayNoLongerWriteDoesNotDelete) {
  OpenWithAllRights();
  v1::Command set = SetAcl();
  set.set_acl_write("nobody");
  Apply(set);
  ++index;
  checker.BeforeChange(1, Event(v1::DELETE), cell);
  EXPECT_EQ(Message(), "bar deleted /f at index 4, although the ACL nobody no longer listed it");
}

}  // namespace
}  // namespace bramah::sim
