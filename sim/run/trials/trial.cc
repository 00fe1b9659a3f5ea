#include "sim/run/trials/trial.h"

#include "core/cell/cell.h"

namespace bramah::sim {

v1::Hello GreetingOf(const ReplicaTrial& trial, uint32_t member) {
  const v1::Configuration& cell = *trial.view.configuration;
  v1::Hello hello;
  hello.set_version(1);
  hello.set_role(v1::Hello::PEER);
  hello.set_cell(trial.config.cell);
  hello.set_last_index(UINT32_MAX);
  hello.set_member(member);
  hello.set_cell_id(trial.view.cell_id);
  hello.set_incarnation(cell.incarnation());
  hello.set_features(~uint64_t{0});
  if (const v1::Member* const known = FindById(cell.members(), member)) {
    hello.set_disk_high(known->disk_high());
    hello.set_disk_low(known->disk_low());
  }
  return hello;
}

v1::Hello ClientGreetingOf(const ReplicaTrial& trial) {
  v1::Hello hello;
  hello.set_version(1);
  hello.set_role(v1::Hello::CLIENT);
  hello.set_cell(trial.config.cell);
  return hello;
}

void ConnectLeader(ReplicaTrial& trial) {
  trial.conn = ConnId();
  for (const v1::Member& member : trial.view.configuration->members()) {
    if (member.id() == trial.config.self.value()) continue;
    const v1::Hello hello = GreetingOf(trial, member.id());
    trial.conn = ConnId(kTrialConn);
    trial.Step(ConnUp{trial.conn, &hello});
    return;
  }
}

v1::AppendRequest AppendBehind(const raft::Log& log, LogIndex prev, Term term) {
  v1::AppendRequest append;
  append.set_term(term.value());
  append.set_prev_index(prev.value());
  append.set_prev_term(log.TermAt(prev).value());
  return append;
}

v1::SnapshotChunk SnapshotAt(const replica::ServerView& view, LogIndex index, Term term) {
  v1::SnapshotChunk chunk;
  chunk.set_term(term.value());
  chunk.set_last_term(term.value());
  chunk.set_last_index(index.value());
  chunk.set_cluster_time(view.log->last_time() + 1);
  chunk.set_configuration(view.configuration->SerializeAsString());
  view.cell->Save(chunk.mutable_data());
  chunk.set_total(chunk.data().size());
  return chunk;
}

}  // namespace bramah::sim
