#include "sim/trace/state.h"

#include <google/protobuf/text_format.h>

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/cell/cell.h"
#include "core/client/client.h"
#include "core/wire/frame.h"
#include "sim/trace/event_text.h"
#include "sim/trace/part_text.h"
#include "sim/trace/trace.h"

namespace bramah::sim {
namespace {

using ReplicaState = v1::State::Replica;
using ClientState = v1::State::Client;

// Returns "r2", or "" if `id` is none.
std::string NameOfReplica(ReplicaId id) { return id ? absl::StrCat("r", id.value()) : ""; }

std::string LockModeWord(v1::LockMode mode) { return absl::AsciiStrToLower(v1::LockMode_Name(mode)); }

// Returns the fields of `message` on one line, with long strings cut off.
std::string FieldsText(const google::protobuf::Message& message) {
  constexpr int64_t kTextMax = 32;
  google::protobuf::TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  printer.SetTruncateStringFieldLongerThan(kTextMax);
  std::string text;
  printer.PrintToString(message, &text);
  return ReadableText(std::string(absl::StripTrailingAsciiWhitespace(text)));
}

// Returns the FieldsText of `command` without its kind, and without the numbers that mean nothing to a reader.
std::string CommandFields(v1::Command command) {
  for (const char* name : {"kind", "nonce_high", "nonce_low", "former_high", "former_low", "check_digits", "secret", "covers"}) {
    const auto* const field = v1::Command::descriptor()->FindFieldByName(name);
    if (field != nullptr) v1::Command::GetReflection()->ClearField(&command, field);
  }
  return FieldsText(command);
}

// Returns "voter" for SEAT_VOTER.
std::string SeatName(v1::Seat seat) { return absl::AsciiStrToLower(absl::StripPrefix(v1::Seat_Name(seat), "SEAT_")); }

// Sets the kind and the command of `state`. Leaves them empty if the payload of `entry` cannot be parsed.
void DecodeEntry(const raft::Entry& entry, ReplicaState::Entry& state) {
  const std::string payload(entry.payload());
  v1::Configuration configuration;
  v1::Command command;
  if (entry.kind() == raft::EntryKind::kConfiguration && configuration.ParseFromString(payload)) {
    const auto member = [](std::string* out, const v1::Member& one) {
      absl::StrAppend(out, "r", one.id(), " ", SeatName(one.seat()));
    };
    state.set_kind("CONFIGURATION");
    state.set_command(absl::StrJoin(configuration.members(), ", ", member));
  } else if (command.ParseFromString(payload)) {
    state.set_kind(v1::CommandKind_Name(command.kind()));
    state.set_command(CommandFields(std::move(command)));
  }
}

void AddLog(const raft::Log& log, ReplicaState& state) {
  state.set_last_index(log.last().value());
  state.set_last_term(log.last_term().value());
  state.set_log_base(log.base().value());
  for (LogIndex index = log.base().Next(); index <= log.last(); index = index.Next()) {
    ReplicaState::Entry& entry = *state.add_log();
    entry.set_index(index.value());
    entry.set_term(log.TermAt(index).value());
    if (index > log.evicted()) {
      DecodeEntry(log.At(index), entry);
    } else {
      entry.set_kind("EVICTED");
    }
  }
}

void AddMemberStates(const v1::Configuration& configuration, ReplicaState& state) {
  for (const v1::Member& member : configuration.members()) {
    ReplicaState::Member& added = *state.add_members();
    added.set_name(NameOfReplica(ReplicaId(member.id())));
    added.set_seat(SeatName(member.seat()));
  }
}

void AddFollowerStates(const replica::ServerView& view, ReplicaState& state) {
  for (const replica::FollowerView& follower : view.Followers()) {
    ReplicaState::Follower& added = *state.add_followers();
    added.set_name(NameOfReplica(follower.id));
    added.set_mode(static_cast<ReplicaState::Follower::Mode>(follower.state));
    added.set_match(follower.match.value());
    added.set_next(follower.next.value());
    added.set_unacknowledged(follower.unacknowledged);
  }
}

// Reads the state of one process.
class StateReader {
 public:
  StateReader(const World& world, ProcessId process)
      : world_(world), process_(process), local_(world.ClockOf(process).ToLocal(world.now())) {}

  // Fills `state`, which is a ReplicaState or a ClientState. A process that is down gets only a name and a status.
  template <class Process>
  void Read(Process& state) const {
    const Node* const node = world_.NodeOf(process_);
    state.set_name(world_.NameOf(process_));
    if (node == nullptr) {
      state.set_status(v1::State::DOWN);
      return;
    }
    state.set_status(world_.IsPaused(process_) ? v1::State::PAUSED : v1::State::RUNNING);
    ReadNode(*node, state);
    for (int id = 0; id < kTimerCount; ++id) {
      const Time at = world_.TimerOf(process_, static_cast<TimerId>(id));
      if (at == kNever) continue;
      v1::State::Timer& timer = *state.add_timers();
      timer.set_name(TimerName(static_cast<TimerId>(id)));
      timer.set_fires_in_ns(TimeLeft(at));
    }
  }

 private:
  // Returns the time until `until` by the process's own clock: 0 if it has passed, and kNever for kNever.
  Duration TimeLeft(Time until) const { return until == kNever ? kNever : std::max(until, local_) - local_; }

  // Returns the name of the client that has `session`, or the session's id if no running client has it.
  std::string UserOf(SessionId session) const {
    // A stranger belongs to another cell, whose session ids may equal those of our clients.
    if (world_.IsStranger(process_)) return PositionText(session.value());
    for (ProcessId client = world_.replicas(); client < world_.processes(); ++client) {
      const Node* const node = world_.NodeOf(client);
      if (node != nullptr && node->client_view()->session == session) return world_.NameOf(client);
    }
    return PositionText(session.value());
  }

  void ReadNode(const Node& node, ReplicaState& state) const {
    const replica::ServerView& view = *node.server_view();
    if (view.log == nullptr) return;
    state.set_role(static_cast<ReplicaState::Role>(view.role));
    state.set_serving(view.phase == replica::Phase::kServing);
    state.set_term(view.term.value());
    state.set_vote(NameOfReplica(view.vote));
    state.set_leader(NameOfReplica(view.leader));
    state.set_lease_ends_in_ns(TimeLeft(view.authority_until));
    state.set_commit(view.commit.value());
    state.set_applied(view.applied.value());
    state.set_durable(view.durable.value());
    AddMemberStates(*view.configuration, state);
    AddLog(*view.log, state);
    AddFollowerStates(view, state);
    const cell::CellView cell = view.cell->View();
    AddSessions(view, cell, state);
    AddLocks(cell, state);
  }

  void AddSessions(const replica::ServerView& view, const cell::CellView& cell, ReplicaState& state) const {
    for (const cell::SessionView& session : cell.sessions) {
      ReplicaState::Session& added = *state.add_sessions();
      added.set_client(UserOf(session.session));
      added.set_id(PositionText(session.session.value()));
      added.set_handles(session.handles.size());
      const std::optional<replica::LeaseView> lease = view.LeaseOf(session.session);
      if (!lease.has_value()) continue;
      ReplicaState::Lease& kept = *state.add_leases();
      kept.set_client(added.client());
      kept.set_ends_in_ns(TimeLeft(lease->end));
      kept.set_keepalive_held(lease->keepalive_held);
      kept.set_closing(lease->closing);
    }
  }

  // Adds each lock that has a holder, a waiter or a running lock-delay.
  void AddLocks(const cell::CellView& cell, ReplicaState& state) const {
    std::set<std::string> delayed;
    for (const cell::DelayView& delay : cell.delays) delayed.insert(delay.path);
    const auto user = [this](std::string* out, const auto& one) { out->append(UserOf(one.session)); };
    for (const cell::NodeView& node : cell.nodes) {
      const cell::LockView& lock = node.lock;
      if (lock.holders.empty() && lock.waiters.empty() && !delayed.contains(node.path)) continue;
      ReplicaState::Lock& added = *state.add_locks();
      added.set_path(node.path);
      added.set_mode(LockModeWord(lock.mode));
      added.set_generation(PositionText(lock.generation.value()));
      added.set_holders(absl::StrJoin(lock.holders, " ", user));
      added.set_waiters(absl::StrJoin(lock.waiters, " ", user));
      added.set_delayed(delayed.contains(node.path));
    }
  }

  void ReadNode(const Node& node, ClientState& state) const {
    const client::ClientView& view = *node.client_view();
    state.set_session(static_cast<ClientState::Phase>(view.state));
    if (view.session) state.set_session_id(PositionText(view.session.value()));
    state.set_master(NameOfReplica(view.master));
    state.set_lease_ends_in_ns(view.session ? TimeLeft(view.lease_end) : 0);
    for (const client::HandleView& handle : view.ListHandles()) {
      ClientState::Handle& added = *state.add_handles();
      added.set_path(handle.path);
      added.set_id(handle.handle.value());
      added.set_open(handle.open);
    }
    for (const client::HeldLock& lock : view.held == nullptr ? std::vector<client::HeldLock>() : *view.held) {
      ClientState::Lock& added = *state.add_locks();
      added.set_path(lock.path);
      added.set_mode(LockModeWord(lock.mode));
      added.set_generation(PositionText(lock.generation.value()));
    }
    for (const client::CallView& call : view.ListCalls()) {
      ClientState::Call& added = *state.add_calls();
      added.set_kind(v1::CommandKind_Name(call.command->kind()));
      added.set_stage(static_cast<ClientState::Call::Stage>(call.stage));
      added.set_command(CommandFields(*call.command));
    }
    if (const Service* const service = world_.ServiceOf(process_)) ReadService(*service, state);
  }

  // The fields are UTF-8, and a service's texts may be any bytes.
  void ReadService(const Service& service, ClientState& state) const {
    state.set_owes(ServiceText(world_.ApplicationOf(process_).Describe()));
    for (const auto& [key, value] : service.State()) {
      ClientState::Value& added = *state.add_state();
      added.set_key(ServiceText(key));
      added.set_value(ServiceText(value));
    }
    for (const auto& [name, bytes] : service.FileSizes()) {
      ClientState::File& added = *state.add_files();
      added.set_name(ServiceText(name));
      added.set_bytes(bytes);
    }
  }

  const World& world_;
  const ProcessId process_;
  const Time local_;  // The present time by the process's clock.
};

// Returns the FieldsText of a message. The entries of an AppendRequest are bytes, so they are only counted.
std::string BodyText(const Message& message) {
  const auto* const append = message.As<v1::AppendRequest>();
  if (append == nullptr || append->entries().empty()) return FieldsText(*message.body);
  v1::AppendRequest header = *append;
  header.clear_entries();
  return absl::StrCat(FieldsText(header), " entries: ", append->entries_size());
}

// Adds the messages that are in flight from or to one of `processes`.
void AddMessageStates(const World& world, const std::set<ProcessId>& processes, v1::State& state) {
  MessageSlots slots;
  for (const MessageInFlight& flight : world.MessagesInFlight()) {
    if (!processes.contains(flight.from) && !processes.contains(flight.to)) continue;
    const Message message = DecodeFrame(flight.frame, slots).message;
    v1::State::Message& added = *state.add_messages();
    added.set_kind(std::string(KindName(message.kind)));
    added.set_from(world.NameOf(flight.from));
    added.set_to(world.NameOf(flight.to));
    added.set_place(static_cast<v1::State::Message::Place>(flight.place));
    added.set_arrives_in_ns(std::max<Duration>(0, flight.arrives - world.now()));
    added.set_body(BodyText(message));
  }
}

}  // namespace

v1::State StateOf(const World& world, const std::vector<ProcessId>& processes) {
  v1::State state;
  for (const ProcessId process : processes) {
    const StateReader reader(world, process);
    if (world.IsReplica(process) || world.IsStranger(process)) {
      reader.Read(*state.add_replicas());
    } else {
      reader.Read(*state.add_clients());
    }
  }
  AddMessageStates(world, std::set<ProcessId>(processes.begin(), processes.end()), state);
  return state;
}

}  // namespace bramah::sim
