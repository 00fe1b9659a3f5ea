#include "sim/check/causes/refusal_checker.h"

#include <algorithm>
#include <functional>
#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"
#include "sim/base/stream.h"
#include "sim/check/causes/refusal_model.h"

namespace bramah::sim {
namespace {

// Returns whether a server's response is a refusal that the library passes on. After the other codes, apart from OK, the library
// waits or repeats the request.
bool ReachesApplication(v1::Code code) {
  return code != v1::OK && code != v1::QUEUED && code != v1::NOT_MASTER && code != v1::WRONG_EPOCH &&
         code != v1::SESSION_CLOSING && code != v1::UNAVAILABLE;
}

// Each node counts with so many bytes beside its name and its contents. A kept result, or a handle, takes no more [ST-19].
constexpr uint64_t kBytesPerStoredNode = 128;

uint64_t NodeBytesOf(const v1::Command& command) {
  return kBytesPerStoredNode * static_cast<uint64_t>(1 + command.parts_size() + command.otherwise_size());
}

uint64_t SessionBytesOf(const v1::Command& command) { return NodeBytesOf(command) + kBytesPerStoredNode; }

// The state apart from the names and contents of the native nodes. The checker does not see the writes of ZooKeeper's clients
// that are in flight, which take up to 1/64 of the room [ST-20].
uint64_t OverheadOf(const cell::Cell& cell, uint64_t room) {
  uint64_t bytes = kBytesPerStoredNode * cell.node_count() + cell.SessionBytes() + cell.tree().acl_bytes();
  bytes += cell.delays().stored_bytes();
  if (const zk::Store* const store = cell.zookeeper()) {
    bytes += store->tree().bytes() + kBytesPerStoredNode * (store->tree().nodes().size() + store->sessions().size()) + room / 64;
  }
  return bytes;
}

}  // namespace

RefusalChecker::RefusalChecker(const CauseSettings& settings, ClientRequests* requests, Reporter* reporter)
    : limits_(settings.limits),
      clients_cache_(settings.client_cache),
      rooms_(settings.replicas + 1, settings.volume_bytes),
      requests_(requests),
      reporter_(reporter),
      leaders_(settings.replicas + 1) {}

void RefusalChecker::CollectCauses(const cell::Cell& cell, SessionId session) {
  for (uint32_t client = 1; client <= requests_->size(); ++client) {
    ClientRecord& record = requests_->Of(client);
    if (session && record.session != session) continue;
    for (auto& [id, call] : record.calls) {
      const bool needs_session = !call.command.stale() && call.command.kind() != v1::OPEN_SESSION;
      const bool is_concerned = session ? needs_session : !needs_session;
      if (is_concerned) call.causes.Add(RefusalsInState(cell, limits_, session, record.principal, call.command));
    }
  }
}

void RefusalChecker::CollectForRefused(const ProcessStep& step, const std::function<const cell::Cell*(SessionId)>& cell_of) {
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    if (!ReachesApplication(reply.outcome().code())) return;
    const SessionId session(reply.session());
    const cell::Cell* const cell = cell_of(session);
    if (cell != nullptr) CollectCauses(*cell, session);
  });
}

void RefusalChecker::AfterReplicaStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  if (const auto* const boot = std::get_if<Boot>(&step.input)) rooms_[step.number] = boot->room_bytes;
  if (const auto* const room = std::get_if<DiskRoom>(&step.input)) rooms_[step.number] = room->bytes;
  if (view.role == replica::Role::kLeader) FollowLeader(step);
  Leadership& leader = leaders_[step.number];
  const bool reconfigured = view.configured_at != leader.configured_at;
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    if (!ReachesApplication(reply.outcome().code())) return;
    const SessionId session(reply.session());
    CollectCauses(*view.cell, session);
    CollectForMembers(step, *view.configuration, session);
    // The step may have refused the call before it changed the configuration.
    if (reconfigured) CollectForMembers(step, leader.configuration, session);
  });
  step.ForEachSent<v1::CreateSessionReply>([&](ConnId, const v1::CreateSessionReply& reply) {
    if (ReachesApplication(reply.code())) CollectCauses(*view.cell, SessionId());
  });
  if (view.role != replica::Role::kLeader) return;
  // A change of an ACL may end a wait without a reply, and the node may be gone when its client hears of that.
  for (uint32_t client = 1; step.Has(CoreEvent::kAclChanged) && client <= requests_->size(); ++client) {
    CollectCauses(*view.cell, requests_->Of(client).session);
  }
  if (rooms_[step.number] != 0) CollectForVolume(step);
  if (reconfigured) leader.configuration = *view.configuration;
  leader.configured_at = view.configured_at;
}

void RefusalChecker::FollowLeader(const ProcessStep& step) {
  Leadership& leader = leaders_[step.number];
  if (leader.term != step.server->term) leader = {.term = step.server->term, .began = step.local, .link_lost = step.local};
  const auto* const append = step.Received<v1::AppendReply>();
  const bool answers_append = append != nullptr && append->term() == leader.term.value() && !append->waits_for_disk();
  if (answers_append || step.Received<v1::SnapshotReply>() != nullptr) leader.heard[step.sender.value()] = step.local;
  const auto* const down = std::get_if<ConnDown>(&step.input);
  if (down != nullptr && IsDialled(down->conn)) leader.link_lost = step.local;
}

// A master counts the writes in flight against the limit of a small volume [ST-19]. A request that names an earlier epoch is
// refused with WRONG_EPOCH, and is never in flight. That refusal does not answer a retransmission in the present epoch, which may
// have queued behind the refused request. Likewise, a retransmission is refused once its session is closing, while an earlier
// copy stays in flight.
void RefusalChecker::CollectForVolume(const ProcessStep& step) {
  std::map<CommandId, Write>& unanswered = leaders_[step.number].unanswered;
  const auto* const request = Unwrapped(step.received.message).As<v1::Request>();
  if (request != nullptr && request->command().seq() != 0 && Epoch(request->epoch()) >= step.server->epoch) {
    const v1::Command& write = request->command();
    Write& known = unanswered[{write.session(), write.seq()}];
    known = {.bytes = write.ByteSizeLong() + NodeBytesOf(write) + SessionBytesOf(write), .copies = known.copies + 1};
  }
  const auto collect = [&](uint32_t client) {
    uint64_t in_flight = 0;
    for (const auto& [command, write] : unanswered) in_flight += write.bytes;
    ClientRecord& record = requests_->Of(client);
    for (auto& [id, call] : record.calls) CollectForRoom(step, record, in_flight, call);
  };
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    const v1::Code code = reply.outcome().code();
    const auto answered = unanswered.find({reply.session(), reply.outcome().seq()});
    if (answered != unanswered.end() && code != v1::WRONG_EPOCH) {
      const bool refuses_session = (code == v1::SESSION_CLOSING || code == v1::SESSION_EXPIRED) && reply.applied_index() == 0;
      if (!refuses_session || answered->second.copies == 1) unanswered.erase(answered);
    }
    const uint32_t refused_client = code == v1::CELL_FULL ? requests_->ClientOf(SessionId(reply.session())) : 0;
    if (refused_client != 0) collect(refused_client);
  });
  step.ForEachSent<v1::CreateSessionReply>([&](ConnId, const v1::CreateSessionReply& reply) {
    for (uint32_t client = 1; reply.code() == v1::TOO_MANY_SESSIONS && client <= requests_->size(); ++client) collect(client);
  });
}

// The state may take a quarter of the room, and 1/128 more for the empty file of a lock, for handles and for results. These may
// take 1/256 in any case [ST-19].
void RefusalChecker::CollectForRoom(const ProcessStep& step, const ClientRecord& record, uint64_t in_flight,
                                    OpenCall& call) const {
  const cell::Cell& cell = *step.server->cell;
  const v1::Command& command = call.command;
  const uint64_t part = rooms_[step.number] / 64;
  const uint64_t others = OverheadOf(cell, rooms_[step.number]) + in_flight;
  const uint64_t of_locks = 16 * part + part / 2;
  const uint64_t allowed = command.kind() == v1::OPEN && command.contents().empty() ? of_locks : 16 * part;
  cell::Limits reduced = limits_;
  reduced.bytes_max = allowed - std::min(allowed, others + NodeBytesOf(command));
  call.causes.Add(RefusalsInState(cell, reduced, record.session, record.principal, command));
  const bool is_full = cell.tree().bytes() + others + SessionBytesOf(command) > of_locks;
  const bool has_reserve = cell.SessionBytes() + in_flight + SessionBytesOf(command) <= part / 4;
  const bool frees = Is(ThroughHandle(command.kind()), Fact::kRemovesNode) || Is(command.kind(), Fact::kEndsHandle) ||
                     command.kind() == v1::RELEASE || command.kind() == v1::END_SESSION;
  call.causes.AddIf(is_full && !has_reserve && !frees && Is(command.kind(), Fact::kReplicated), v1::CELL_FULL);
  const uint64_t of_sessions = 2 * kBytesPerStoredNode * (cell.session_count() + requests_->size());
  const bool takes_session = of_sessions <= part / 4 || cell.tree().bytes() + others + of_sessions <= of_locks;
  call.causes.AddIf(command.kind() == v1::OPEN_SESSION && !takes_session, v1::TOO_MANY_SESSIONS);
}

void RefusalChecker::CollectForMembers(const ProcessStep& step, const v1::Configuration& configuration, SessionId session) {
  const uint32_t client = requests_->ClientOf(session);
  if (client == 0) return;
  const replica::ServerView& view = *step.server;
  const Leadership& leader = leaders_[step.number];
  const auto silence_of = [&](uint32_t member) -> Duration {
    if (member == step.number) return 0;
    const auto heard = leader.heard.find(member);
    return step.local - (heard == leader.heard.end() ? leader.began : heard->second);
  };
  for (auto& [id, call] : requests_->Of(client).calls) {
    if (call.command.kind() != v1::CHANGE_MEMBERS && call.command.kind() != v1::HAND_OVER) continue;
    const Duration timeout = configuration.election_min_ns();
    const auto responds = [&](const v1::Member& member) { return silence_of(member.id()) <= timeout; };
    const bool links_are_stable = step.local - leader.link_lost > timeout;
    const MemberFacts facts{.configuration = &configuration,
                            .committed = view.configured_at <= view.commit,
                            .all_respond = links_are_stable && std::ranges::all_of(configuration.members(), responds),
                            .leaver_silent = silence_of(call.command.change().leaves())};
    call.causes.Add(RefusalsOfMembers(facts, call.command));
  }
}

void RefusalChecker::Opened(Time at, const cell::Cell& cell, const v1::Command& open) {
  const session::Session* const session = cell.FindSession(SessionId(open.session()));
  const session::Handle* const handle = session == nullptr ? nullptr : session->Find(HandleId(open.handle()));
  if (handle == nullptr || !LacksDueRight(cell, *session, *handle, open)) return;
  reporter_->Report("cause.refusal", at,
                    absl::StrCat("the handle of ", session->principal(), " on ", open.path(), " lacks a right that is due"));
}

// The rights to write and to change the ACLs are due if the Open has asked for them. The right to read is due if the ACL grants
// it.
bool RefusalChecker::LacksDueRight(const cell::Cell& cell, const session::Session& session, const session::Handle& handle,
                                   const v1::Command& open) const {
  if ((open.open_flags() & v1::OPEN_WRITE) != 0 && !handle.writable) return true;
  if ((open.open_flags() & v1::OPEN_CHANGE_ACL) != 0 && !handle.changes_acl) return true;
  if (handle.readable) return false;
  // An ACL file that this Open creates did not exist when the right was decided, so it cannot have granted the right.
  const bool creates_acl_file = handle.instance == cell.last() && open.path().starts_with("/acl/");
  if (creates_acl_file) return false;
  v1::Command read;
  read.set_kind(v1::GET_STAT_AT);
  read.set_path(open.path());
  return !RefusalsInState(cell, limits_, session.id(), session.principal(), read).Has(v1::PERMISSION_DENIED);
}

CodeSet RefusalChecker::CausesInClient(const ClientRecord& record, const OpenCall& call) const {
  using client::SessionState;
  const v1::Command& command = call.command;
  const v1::CommandKind kind = command.kind();
  CodeSet codes = RefusalsOfForm(command);
  codes.AddIf(record.cells.size() > 1, v1::MIXED_CELLS);
  if (command.stale() || kind == v1::OPEN_SESSION) return codes;
  codes.AddIf(record.state == SessionState::kNone, v1::NO_SESSION);
  codes.AddIf(record.state == SessionState::kExpired, v1::SESSION_EXPIRED);
  codes.AddIf(record.state == SessionState::kJeopardy && !call.waits, v1::JEOPARDY);
  const bool names_sequencer = kind == v1::SET_SEQUENCER || kind == v1::CHECK_SEQUENCER || !command.sequencer().empty();
  codes.AddIf(names_sequencer && !sequencers_.contains(command.sequencer()), v1::BAD_SEQUENCER);

  const auto found = record.handles.find(command.handle());
  if (found == record.handles.end()) return codes;
  const OwnedHandle& handle = found->second;
  // A client gives up a lock as soon as it is told that the node is about to be removed.
  const bool may_be_revoked = requests_->IsRemovalAsked(handle.instance, handle.path, record.session);
  const bool needs_lock = kind == v1::RELEASE || kind == v1::GET_SEQUENCER;
  codes.AddIf(kind == v1::ACQUIRE && may_be_revoked, v1::CANCELLED);
  codes.AddIf(needs_lock && (may_be_revoked || !handle.holds), v1::LOCK_NOT_HELD);
  return codes;
}

bool RefusalChecker::HasCause(const ClientRecord& record, const OpenCall& call, v1::Code code, const cell::Cell* cell) const {
  if (call.causes.Has(code) || CausesInClient(record, call).Has(code)) return true;
  if (cell == nullptr) return false;
  if (RefusalsInState(*cell, limits_, record.session, record.principal, call.command).Has(code)) return true;
  // The session may have ended since the node was removed. The cell then no longer has the handle, so the model finds no cause.
  const auto handle = record.handles.find(call.command.handle());
  return code == v1::STALE_HANDLE && handle != record.handles.end() && cell->tree().Find(handle->second.instance) == nullptr;
}

void RefusalChecker::Answered(Time at, uint32_t client, CallId id, const v1::Outcome& outcome, const cell::Cell* cell) {
  const v1::Code code = outcome.code();
  if (!outcome.sequencer().empty()) sequencers_.insert(outcome.sequencer());
  if (code == v1::OK) return;
  const ClientRecord& record = requests_->Of(client);
  const auto found = record.calls.find(id);
  if (found == record.calls.end()) return reporter_->NotJudged("cause.refusal", "the call is unknown");
  const OpenCall& call = found->second;
  const bool is_timeout = code == v1::TIMED_OUT || code == v1::JEOPARDY;
  if (is_timeout) {
    reporter_->Judged("cause.timeout");
  } else {
    reporter_->Judged("cause.refusal");
  }
  if (HasCause(record, call, code, cell)) return;

  const v1::Command& command = call.command;
  const auto handle = record.handles.find(command.handle());
  const std::string& path = handle != record.handles.end() ? handle->second.path : command.path();
  // The sides of a fork sign sequencers and handles with different keys, and a cache keeps an absence from its own side.
  const bool fork_explains = code == v1::BAD_SEQUENCER || code == v1::BAD_HANDLE || (code == v1::NOT_FOUND && clients_cache_);
  reporter_->Report(is_timeout ? "cause.timeout" : "cause.refusal", at,
                    absl::StrCat("c", client, " gets ", v1::Code_Name(code), " for ", v1::CommandKind_Name(command.kind()),
                                 path.empty() ? "" : " of ", path, ", which had no cause at any instant of the call"),
                    {Subject::Client(client), fork_explains ? Subject::ForkedSession(client) : Subject::Client(client)});
}

}  // namespace bramah::sim
