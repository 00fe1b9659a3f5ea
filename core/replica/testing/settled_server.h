// For tests: a LoneServer that has founded a cell, whose other members know every feature. The server starts as the master. A
// test makes it a follower by sending it the messages of a later leader.
#ifndef BRAMAH_CORE_REPLICA_TESTING_SETTLED_SERVER_H_
#define BRAMAH_CORE_REPLICA_TESTING_SETTLED_SERVER_H_

#include <cstdint>
#include <string>

#include "core/replica/testing/lone_server.h"
#include "core/replica/view.h"

namespace bramah::replica {

inline constexpr uint64_t kEveryFeature = ~uint64_t{0};

class SettledServer : public LoneServer {
 public:
  // Returns when the cell has its id and its features, and the whole log is applied. `change` alters the settings. The other
  // members say that their directory has the id `disk`, which the cell records unless it is 0.
  explicit SettledServer(uint32_t members = 3, void (*change)(ServerConfig&) = nullptr, uint64_t disk = 5)
      : LoneServer(members, /*clock_trusted=*/true, change) {
    v1::Hello others;
    others.set_features(kEveryFeature);
    others.set_disk_low(disk);
    Follow(others);
    RunUntil([this] { return view().phase == Phase::kServing; });
    Run(kSecond);
    for (uint32_t id = 2; id <= members; ++id) ConfirmCell(ReplicaId(id));
    Run(kSecond);
    EXPECT_EQ(view().applied, view().log->last());
    status_conn_ = Connect();
  }

  v1::StatusReply Status() {
    Send(status_conn_, v1::StatusRequest());
    return Take<v1::StatusReply>(status_conn_).at(0);
  }

  // Returns a flawless handshake of the replica `id` of this cell, which need not be a member.
  v1::Hello PeerHello(uint32_t id) const {
    v1::Hello hello;
    hello.set_version(1);
    hello.set_role(v1::Hello::PEER);
    hello.set_cell(config_.cell);
    hello.set_cell_id(view().cell_id);
    hello.set_incarnation(view().configuration->incarnation());
    hello.set_member(id);
    hello.set_features(kEveryFeature);
    hello.set_last_index(UINT32_MAX);  // With a shorter log, the directory could be an older copy.
    for (const v1::Member& member : view().configuration->members()) {
      if (member.id() != id) continue;
      hello.set_disk_high(member.disk_high());
      hello.set_disk_low(member.disk_low());
    }
    return hello;
  }

  // Returns a message without entries from the leader of `term`, whose log agrees with the server's up to `prev`.
  v1::AppendRequest AppendAfter(LogIndex prev, Term term) const {
    v1::AppendRequest append;
    append.set_term(term.value());
    append.set_prev_index(prev.value());
    append.set_prev_term(view().log->TermAt(prev).value());
    return append;
  }

  // Makes the server a follower of r2 in the next term. Returns the connection on which r2 sends.
  ConnId Depose() {
    FallSilent();
    const ConnId leader = Connect(PeerHello(2));
    Send(leader, AppendAfter(view().log->last(), view().term.Next()));
    EXPECT_EQ(view().leader, ReplicaId(2));
    return leader;
  }

  // Lets the leader on the connection `leader` append and commit so many commands at once. They change nothing.
  void CommitBacklog(ConnId leader, int entries) {
    v1::Command command;
    command.set_kind(v1::EXPIRE_LOCK_DELAYS);
    const raft::Entry entry(view().term, view().log->last_time(), raft::EntryKind::kCommand, command.SerializeAsString());
    v1::AppendRequest append = AppendAfter(view().log->last(), view().term);
    for (int i = 0; i < entries; ++i) append.add_entries(std::string(entry.bytes().view()));
    append.set_commit(append.prev_index() + static_cast<uint64_t>(entries));
    Send(leader, append);
  }

  // Returns a request of `session` in the current epoch. A write gets the session's first sequence number.
  v1::Request RequestOf(uint64_t session, v1::CommandKind kind) const {
    v1::Request request;
    request.set_id(1);
    request.set_epoch(view().epoch.value());
    request.mutable_command()->set_kind(kind);
    request.mutable_command()->set_session(session);
    request.mutable_command()->set_seq(1);
    return request;
  }

 private:
  // A master records a member's directory only after the member has answered with the id of the cell.
  void ConfirmCell(ReplicaId member) {
    v1::AppendReply reply;
    reply.set_term(view().term.value());
    reply.set_success(true);
    reply.set_match_index(view().MatchOf(member).value());
    reply.set_cell_id(view().cell_id);
    Send(Dialled(member), reply);
  }

  ConnId status_conn_;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_TESTING_SETTLED_SERVER_H_
