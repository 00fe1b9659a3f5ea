// A trial gives drawn inputs to a copy of a replica or of its directory, and compares the results with a model. It thus reaches
// inputs that no correct process sends, or that would end the run, in the states of that run. The run sees none of its effects.
#ifndef BRAMAH_SIM_RUN_TRIALS_TRIAL_H_
#define BRAMAH_SIM_RUN_TRIALS_TRIAL_H_

#include <algorithm>
#include <string>

#include "core/replica/server.h"
#include "sim/base/short_text.h"
#include "sim/check/step.h"
#include "sim/disk/disk.h"
#include "sim/plan/streams.h"

namespace bramah::sim {

inline constexpr uint64_t kTrialConn = uint64_t{1} << 40;  // The world gives out no id this high.

struct ReplicaTrial : StepReporter {
  // The result is valid until the next step.
  LocalStep Step(const Input& next) {
    out.Clear();
    server.Step(now, input = next, out);
    return {*this, now, false, ReplicaId(), input, out};
  }
  // Delivers a message on `conn`, and returns the first response there, or null.
  template <class Response, class Question>
  const Response* Ask(const Question& question) {
    const Response* first = nullptr;
    Step(Deliver{conn, {KindOf<Question>::kKind, &question}}).ForEachSent<Response>([&](ConnId to, const Response& sent) {
      if (to == conn && first == nullptr) first = &sent;
    });
    return first;
  }
  // Returns whether the latest step has closed that connection.
  bool HasClosed(ConnId closed) const {
    const auto closes = [&](Effects::Ref ref) { return ref.op == Effects::Op::kClose && out.close(ref).conn == closed; };
    return std::ranges::any_of(out.ops(), closes);
  }
  // Counts a case. `otherwise` completes "it would", and `details` follow it.
  template <class... Details>
  void Expect(CheckerIndex checker, bool holds, const char* otherwise, const Details&... details) const {
    Judged(checker);
    if (!holds) Report(kCheckers[checker.value].id, absl::StrCat("would ", otherwise, (" {" + ShortText(details) + "}")...));
  }

  replica::Server server;
  const replica::ServerConfig& config;
  Time now;     // The reading of the copy's clock.
  ConnId conn;  // The original has just received a message on this connection.
  Dice& dice;
  Effects& out;
  const replica::ServerView& view = server.view();
  Input input = {};
};

// Returns the one of `members` with that id, or null.
template <class Members>
const typename Members::value_type* FindById(const Members& members, uint32_t id) {
  const auto found = std::find_if(members.begin(), members.end(), [id](const auto& member) { return member.id() == id; });
  return found == members.end() ? nullptr : &*found;
}

inline uint32_t LatestIdOf(const v1::Configuration& cell) {
  uint32_t latest = cell.latest_member();
  for (const v1::Member& member : cell.members()) latest = std::max(latest, member.id());
  return latest;
}

// Returns the handshake of a replica of the same cell that knows all features.
v1::Hello GreetingOf(const ReplicaTrial& trial, uint32_t member);
// Returns the handshake of a client without a session.
v1::Hello ClientGreetingOf(const ReplicaTrial& trial);
// Lets another member connect as `trial.conn`, which is none if the replica is alone.
void ConnectLeader(ReplicaTrial& trial);
// Returns a message without entries that the leader of `term` would send. `log` has to know `prev`.
v1::AppendRequest AppendBehind(const raft::Log& log, LogIndex prev, Term term);
// Returns the replica's state as a snapshot of the entry `index` of `term`, in one chunk that lacks its checksum.
v1::SnapshotChunk SnapshotAt(const replica::ServerView& view, LogIndex index, Term term);

// The replica has just accepted a message of its leader.
void TryFollower(ReplicaTrial& trial);
// The replica has just dialled a member, and no replica of the run has an earlier release.
void TryCertificates(ReplicaTrial& trial, const Effects::ConnectOp& dial);
// The replica needs more than one step to apply what is committed.
void TryStaleRead(ReplicaTrial& trial);
// The master has just answered `request`.
void TryMaster(ReplicaTrial& trial, const v1::Request& request);
// The master has applied what is committed, and has proposed more.
void TryDeposition(ReplicaTrial& trial);
// The master serves.
void TryClients(ReplicaTrial& trial);
// The replica has just written the rest of its log to `disk`, which is a copy. The write before ended with the entry `marked`.
void TryDirectory(ReplicaTrial& trial, Disk disk, LogIndex marked);
// The occasion is the same.
void TryRestarts(const ReplicaTrial& trial, Disk disk);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_TRIALS_TRIAL_H_
