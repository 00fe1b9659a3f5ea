#include "cli/data/log_entry.h"

#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

ordered_json Told(const google::protobuf::Message& payload, raft::EntryKind kind = raft::EntryKind::kCommand) {
  return JsonOfEntry(LogIndex(7), raft::Entry(Term(2), 1250 * kMillisecond, kind, payload.SerializeAsString()));
}

v1::Command CommandAt(v1::CommandKind kind, const std::string& path) {
  v1::Command command;
  command.set_kind(kind);
  command.set_path(path);
  return command;
}

TEST(LogEntryTest, TellsKindPathAndSession) {
  v1::Command command = CommandAt(v1::OPEN, "/a\n\x1b[2J");
  command.set_session(0x1000000000005);
  const ordered_json entry = Told(command);
  EXPECT_EQ(entry.dump(), R"({"index":7,"term":2,"cluster_time_ms":1250,"kind":"OPEN","path":"/a\n\u001b[2J",)"
                          R"("session":"0001000000000005"})");
  EXPECT_EQ(RowOfEntry(entry), (std::vector<std::string>{"7", "2", "1.25s", "OPEN", R"(/a\n\x1b[2J, session 0001000000000005)"}));
}

TEST(LogEntryTest, TellsNoContentsSecretsOrNonces) {
  v1::Command command = CommandAt(v1::NEW_EPOCH, "demo");
  command.set_contents("hidden");
  command.set_sequencer("hidden");
  command.set_nonce_high(1);
  command.set_nonce_low(2);
  command.set_former_high(3);
  command.set_check_digits(4);
  EXPECT_EQ(Told(command).dump(), R"({"index":7,"term":2,"cluster_time_ms":1250,"kind":"NEW_EPOCH"})");
}

TEST(LogEntryTest, TellsWhatABatchMayChange) {
  v1::Command batch;
  batch.set_kind(v1::BATCH);
  *batch.add_parts() = CommandAt(v1::CREATE, "/a");
  batch.mutable_parts(0)->set_contents("hidden");
  *batch.add_otherwise() = CommandAt(v1::DELETE_AT, "/b");
  const ordered_json entry = Told(batch);
  EXPECT_EQ(entry["changes"].dump(), R"([{"kind":"CREATE","path":"/a"},{"kind":"DELETE_AT","path":"/b"}])");
  EXPECT_EQ(RowOfEntry(entry).back(), "CREATE /a, DELETE_AT /b");
}

TEST(LogEntryTest, TellsTheMembersOfAConfiguration) {
  v1::Configuration configuration;
  configuration.add_members()->set_id(1);
  configuration.mutable_members(0)->set_endpoint("127.0.0.1:7001");
  configuration.add_members()->set_id(4);
  configuration.mutable_members(1)->set_endpoint("\x1b:1");
  configuration.mutable_members(1)->set_seat(v1::SEAT_LEARNER);
  const ordered_json entry = Told(configuration, raft::EntryKind::kConfiguration);
  EXPECT_EQ(entry["kind"], "CONFIGURATION");
  EXPECT_EQ(entry["members"][0].dump(), R"({"id":1,"endpoint":"127.0.0.1:7001","seat":"voter"})");
  EXPECT_EQ(TextOfMembers(entry["members"]), R"(1=127.0.0.1:7001 voter, 4=\x1b:1 learner)");
}

TEST(LogEntryTest, WhatCannotBeReadIsWhatAReplicaTakesItFor) {
  for (const raft::EntryKind kind : {raft::EntryKind::kCommand, raft::EntryKind::kConfiguration}) {
    const ordered_json entry = JsonOfEntry(LogIndex(1), raft::Entry(Term(1), 0, kind, "\xff\xff\xff"));
    EXPECT_EQ(entry["kind"], kind == raft::EntryKind::kCommand ? "NONE" : "CONFIGURATION");
    EXPECT_EQ(RowOfEntry(entry).size(), 5U);
  }
  v1::Command later;
  later.set_kind(static_cast<v1::CommandKind>(1000));
  EXPECT_EQ(Told(later)["kind"], "KIND_1000");
  EXPECT_EQ(TextOfMembers(JsonOfMembers("")), "none");
}

}  // namespace
}  // namespace bramah::cli
