// `bramah acl` leaves no way around a restriction, and no command locks its user out for ever.
#include <string>

#include "cli/testing/test_cell.h"

namespace bramah::cli {
namespace {

using nlohmann::json;

class AclTest : public CellTest {
 protected:
  // As somebody of that name.
  Finished As(const std::string& name, std::vector<std::string> args, const std::string& input = "") {
    args.insert(args.begin(), {"--principal", name});
    return Run(std::move(args), input);
  }
};

TEST_F(AclTest, AMissingListIsPointedOutWithTheWayOutOfIt) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"put", "/ls/demo/f", "1"}).code, 0);
  EXPECT_EQ(As("ann", {"acl", "/ls/demo/f", "--write", "ann", "--change", "ann"}).err,
            "bramah: acl_bypass: every principal could still create the missing list /ls/demo/acl/ann; create it first: "
            "bramah put --parents /ls/demo/acl/ann ann, or add --force\n");
  const Finished set = As("ann", {"acl", "/ls/demo/f", "--write", "ann", "--change", "ann", "--force"});
  EXPECT_EQ(set.code, 0) << set.err;
  EXPECT_EQ(
      set.err,
      "bramah: warning: /ls/demo/acl/ann does not exist, so nobody may write or change the ACL of /ls/demo/f; list the allowed "
      "principals, separated by spaces: bramah create --dir /ls/demo/acl && bramah put /ls/demo/acl/ann ann\n");
  EXPECT_EQ(As("ann", {"put", "/ls/demo/f", "2"}).code, 77);
  ASSERT_EQ(As("ann", {"create", "--dir", "/ls/demo/acl"}).code, 0);
  ASSERT_EQ(As("ann", {"put", "/ls/demo/acl/ann", "ann"}).code, 0);
  EXPECT_EQ(As("ann", {"put", "/ls/demo/f", "2"}).code, 0);
  EXPECT_EQ(As("ann", {"acl", "/ls/demo/acl/ann", "--write", "ann", "--change", "ann"}).err, "");
  EXPECT_EQ(As("ann", {"acl", "/ls/demo/f", "--read", "ann"}).err, "");
  const Finished warned = As("ann", {"-o", "json", "acl", "/ls/demo/f", "--read", "bob", "--force"});
  EXPECT_EQ(warned.code, 0);
  EXPECT_EQ(json::parse(warned.out)["acl_read"], "bob");
  EXPECT_EQ(json::parse(warned.err)["warning"]["message"], "/ls/demo/acl/bob does not exist, so nobody may read /ls/demo/f");
}

TEST_F(AclTest, NobodyLocksEverybodyOutUnasked) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"create", "--dir", "/ls/demo/acl"}).code, 0);
  ASSERT_EQ(Run({"put", "/ls/demo/acl/admins", "ann"}).code, 0);
  ASSERT_EQ(Run({"put", "/ls/demo/f", "1"}).code, 0);
  const auto refused = [&](const std::string& who, const std::string& path, const std::string& change) {
    const Finished run = As(who, {"acl", path, "--change", change});
    EXPECT_EQ(run.code, 75) << run.err;
    EXPECT_EQ(run.err.find("bramah: locked_out: nobody could ever change the ACL of " + path), 0u) << run.err;
    EXPECT_EQ(json::parse(As(who, {"acl", path, "-o", "json"}).out)["acl_change"], "everyone");
  };
  refused("ann", "/ls/demo/f", "nobody");
  refused("ann", "/ls/demo", "nobody");
  // Whoever cannot make the list that is missing could not undo it.
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/acl", "--write", "admins"}).code, 0);
  refused("bob", "/ls/demo/f", "typo");
  EXPECT_EQ(As("ann", {"acl", "/ls/demo/f", "--change", "typo"}).code, 0);
  EXPECT_EQ(As("ann", {"put", "/ls/demo/acl/typo", "ann"}).code, 0);
  EXPECT_EQ(As("ann", {"acl", "/ls/demo/f", "--change", "nobody", "--force"}).code, 0);
  EXPECT_EQ(As("ann", {"acl", "/ls/demo/f", "--change", "everyone"}).code, 77);
}

TEST_F(AclTest, NoWayToChangeAListLocksItsWriterOutUnlessForced) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--", "--operators", "ann,carol"}));
  const std::string list = "/ls/demo/acl/operators";
  const std::string before = As("ann", {"cat", list}).out;
  const auto expect_refused = [&](const std::vector<std::string>& args, const std::string& input) {
    const Finished run = As("ann", args, input);
    EXPECT_EQ(run.code, 75) << args[0] << " " << args.back() << input;
    EXPECT_EQ(run.err.find("bramah: locked_out: you, 'ann', would no longer be listed in " + list), 0U) << run.err;
    EXPECT_EQ(As("ann", {"cat", list}).out, before);
  };
  for (const std::string slip : {"Ann carol", "an carol", "carol", ""}) {
    expect_refused({"put", list, slip}, "");
    expect_refused({"put", list, "-"}, slip);
    if (!slip.empty()) expect_refused({"batch"}, "put " + list + " " + slip + "\n");
  }
  expect_refused({"elect", list, "--value", "host-a", "--", "true"}, "");
  ASSERT_EQ(As("ann", {"put", "--parents", "/ls/demo/settings/limit", "10"}).code, 0);
  expect_refused({"mirror", "--once", "--adopt", "/ls/demo/settings", "/ls/demo/acl"}, "");
  expect_refused({"rm", list}, "");
  expect_refused({"rm", "--recursive", "/ls/demo/acl"}, "");
  expect_refused({"batch"}, "rm " + list + "\n");
  EXPECT_EQ(As("eve", {"put", list, "bob"}).code, 77);
  EXPECT_EQ(As("ann", {"put", list, "ann bob"}).code, 0);
  EXPECT_EQ(As("ann", {"put", list, "bob", "--force"}).code, 0);
  EXPECT_EQ(As("ann", {"put", list, "ann"}).code, 77);
}

TEST_F(AclTest, AListThatIsUnreadableOrGuardsItselfIsProtectedToo) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--", "--operators", "ann"}));
  const std::string team = "/ls/demo/acl/team";
  ASSERT_EQ(As("ann", {"put", team, "ann bob"}).code, 0);
  ASSERT_EQ(As("ann", {"acl", team, "--write", "team", "--change", "team"}).code, 0);
  EXPECT_EQ(As("bob", {"rm", team}).code, 75);
  EXPECT_EQ(As("ann", {"rm", team}).code, 0) << "an operator can create it again";
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/acl/operators", "--read", "nobody"}).code, 0);
  EXPECT_EQ(As("ann", {"put", "/ls/demo/acl/operators", "anne"}).code, 75);
  EXPECT_EQ(As("eve", {"put", "/ls/demo/acl/operators", "anne"}).code, 77);
}

TEST_F(AclTest, AMisspeltListDoesNotGetControlOfItselfUnlessForced) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const std::string list = "/ls/demo/acl/operators";
  ASSERT_EQ(As("ann", {"put", "--parents", list, "anne"}).code, 0);
  EXPECT_EQ(As("ann", {"acl", list, "--write", "operators", "--change", "operators"}).code, 75);
  EXPECT_EQ(As("ann", {"acl", list, "--write", "operators", "--change", "operators", "--force"}).code, 0);
  ASSERT_EQ(As("ann", {"put", "/ls/demo/acl/other", "ann"}).code, 0);
  for (const char* const path : {"/ls/demo", "/ls/demo/acl", "/ls/demo/acl/other"}) {
    EXPECT_EQ(As("ann", {"acl", path, "--change", "operators"}).code, 75) << path;
    EXPECT_EQ(As("anne", {"acl", path, "--change", "operators", "--no-recursive"}).code, 0) << path;
    EXPECT_EQ(As("ann", {"acl", path, "--change", "operators", "--no-recursive"}).code, 77) << path;
  }
}

TEST_F(AclTest, AWriterWhoCanUndoItMayLeaveAList) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--", "--operators", "ann"}));
  const std::string list = "/ls/demo/acl/team";
  for (const char* const writers : {"operators", "team"}) {
    ASSERT_EQ(As("ann", {"put", list, "ann bob"}).code, 0);
    ASSERT_EQ(As("ann", {"acl", list, "--write", writers}).code, 0);
    EXPECT_EQ(As("ann", {"put", list, "bob"}).code, 0) << writers;
  }
}

TEST_F(AclTest, WhoHandsANodeOverIsToldSo) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"create", "--dir", "/ls/demo/acl"}).code, 0);
  ASSERT_EQ(Run({"put", "/ls/demo/acl/team", "bob eve"}).code, 0);
  ASSERT_EQ(Run({"put", "/ls/demo/f", "1"}).code, 0);
  ASSERT_EQ(As("bob", {"acl", "/ls/demo/acl/team", "--write", "team"}).code, 0);
  const Finished given = As("ann", {"acl", "/ls/demo/f", "--change", "team"});
  EXPECT_EQ(given.code, 0);
  EXPECT_EQ(
      given.err.find("bramah: warning: you may not change the ACL of /ls/demo/f any more, because /ls/demo/acl/team does not"),
      0u)
      << given.err;
  EXPECT_EQ(As("bob", {"acl", "/ls/demo/f", "--change", "everyone"}).code, 0);
}

// As editors save it: a byte-order mark is no part of the first name.
TEST_F(AclTest, AListIsReadHoweverItWasSaved) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"create", "--dir", "/ls/demo/acl"}).code, 0);
  ASSERT_EQ(Run({"put", "/ls/demo/f", "1"}).code, 0);
  ASSERT_EQ(Run({"acl", "/ls/demo/f", "--write", "w", "--force"}).code, 0);
  using namespace std::string_literals;
  for (const std::string& saved : {"ann\r\nbob\r\n"s,
                                   "\xef\xbb\xbf"
                                   "ann\nbob"s,
                                   "\xff\xfe"
                                   "a\0n\0n\0\r\0\n\0b\0o\0b\0"s}) {
    ASSERT_EQ(Run({"put", "/ls/demo/acl/w"}, saved).code, 0);
    EXPECT_EQ(As("ann", {"put", "/ls/demo/f", "2"}).code, 0);
    EXPECT_EQ(As("bob", {"put", "/ls/demo/f", "2"}).code, 0);
    EXPECT_EQ(As("eve", {"put", "/ls/demo/f", "2"}).code, 77);
  }
}

TEST_F(AclTest, ARestrictionLeavesNoWayAroundIt) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"put", "--parents", "/ls/demo/acl/team", "ann"}).code, 0);
  ASSERT_EQ(Run({"put", "--parents", "/ls/demo/d/e/f", "1"}).code, 0);
  EXPECT_EQ(As("bob", {"acl", "/ls/demo/d", "--write", "team"}).code, 75) << "no ACL that lists him could close the other ways";
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/d", "--write", "team"}).code, 0);
  for (const std::vector<std::string>& way : std::vector<std::vector<std::string>>{
           {"put", "/ls/demo/d/e/f", "2"},
           {"put", "/ls/demo/d/e/new", "2"},
           {"acl", "/ls/demo/d/e/f", "--write", "everyone"},
           {"put", "/ls/demo/acl/team", "eve"},
           {"acl", "/ls/demo/acl/team", "--write", "everyone"},
       }) {
    EXPECT_EQ(As("eve", way).code, 77) << way[0] << " " << way[1];
  }
  EXPECT_EQ(As("ann", {"rm", "/ls/demo/acl/team"}).err.find("bramah: acl_bypass: "), 0U);
}

TEST_F(AclTest, ANameThatNodesBelowShareIsReplacedOnlyWithAnOption) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--", "--operators", "ann"}));
  ASSERT_EQ(As("ann", {"put", "/ls/demo/acl/team", "ann eve"}).code, 0);
  ASSERT_EQ(Run({"put", "--parents", "/ls/demo/d/f", "1"}).code, 0);
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/d", "--read", "team"}).code, 0);
  EXPECT_EQ(As("ann", {"acl", "/ls/demo/d", "--read", "operators"}).err.find("bramah: shared_acl: "), 0U);
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/d", "--read", "operators", "--no-recursive"}).code, 0);
  EXPECT_EQ(As("eve", {"cat", "/ls/demo/d/f"}).code, 0);
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/d", "--read", "operators", "--recursive"}).code, 0);
  EXPECT_EQ(As("eve", {"cat", "/ls/demo/d/f"}).code, 77);
}

TEST_F(AclTest, ARepeatedCommandFinishesATreeWhateverItsTopHas) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--", "--operators", "ann"}));
  ASSERT_EQ(As("ann", {"put", "/ls/demo/acl/team", "ann eve"}).code, 0);
  for (const char* const file : {"/ls/demo/d/open", "/ls/demo/d/own"}) ASSERT_EQ(Run({"put", "--parents", file, "1"}).code, 0);
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/d/own", "--read", "team"}).code, 0);
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/d", "--read", "operators", "--no-recursive"}).code, 0);
  EXPECT_EQ(As("ann", {"acl", "/ls/demo/d", "--read", "operators"}).err.find("bramah: shared_acl: /ls/demo/d/own "), 0U);
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/d", "--read", "operators", "--keep-restricted"}).code, 0);
  EXPECT_EQ(As("eve", {"cat", "/ls/demo/d/open"}).code, 77);
  EXPECT_EQ(As("eve", {"acl", "/ls/demo/d/open", "--read", "everyone"}).code, 77);
  EXPECT_EQ(As("eve", {"cat", "/ls/demo/d/own"}).code, 0);
  ASSERT_EQ(As("ann", {"acl", "/ls/demo/d", "--read", "operators", "--recursive"}).code, 0);
  EXPECT_EQ(As("eve", {"cat", "/ls/demo/d/own"}).code, 77);
  EXPECT_EQ(As("ann", {"acl", "/ls/demo", "--read", "operators", "--recursive"}).code, 64);
}

TEST_F(AclTest, EveryWayToWriteAListRefusesWhatIsNoName) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"create", "--dir", "/ls/demo/acl"}).code, 0);
  const std::string list = "/ls/demo/acl/team";
  const auto write = [&](const std::string& way, const std::string& contents, const std::vector<std::string>& flags = {}) {
    Run({"rm", list});
    std::vector<std::string> args = {way == "input" ? "put" : way, way == "batch" ? "-" : list};
    if (way == "put" || way == "create") args.push_back(contents);
    args.insert(args.end(), flags.begin(), flags.end());
    return Run(args, way == "batch" ? "create " + list + " " + contents + "\n" : contents);
  };
  for (const std::string way : {"put", "input", "create", "batch"}) {
    SCOPED_TRACE(way);
    for (const char* text : {"ann # bob left", "ann ; not bob", "ann (not bob)", "ann,bob", "ann\u00a0bob"})
      EXPECT_EQ(write(way, text, {"--force"}).code, 65) << text;
    EXPECT_NE(Run({"cat", list}).code, 0);
    EXPECT_EQ(write(way, "ann bob@example.org").code, 0);
  }
  EXPECT_EQ(Run({"put", "/ls/demo/notes", "a, b # c"}).err, "");
}

TEST_F(AclTest, AnEmptyNameIsAUsageError) {
  for (const char* const option : {"--read", "--write", "--change"})
    EXPECT_EQ(Bramah({"--endpoints=127.0.0.1:1", "acl", "/ls/demo/f", option, ""}).code, 64) << option;
}

}  // namespace
}  // namespace bramah::cli
