#include "sim/check/causes/refusal_checker.h"

#include <algorithm>
#include <functional>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"
#include "sim/check/causes/refusal_model.h"

namespace bramah::sim {
namespace {

// The library repeats a request after the others, or waits.
bool ReachesApplication(v1::Code code) {
  return code != v1::OK && code != v1::QUEUED && code != v1::NOT_MASTER && code != v1::WRONG_EPOCH &&
         code != v1::SESSION_CLOSING && code != v1::UNAVAILABLE;
}

}  // namespace

RefusalChecker::RefusalChecker(const CauseSettings& settings, ClientRequests* requests, Reporter* reporter)
    : limits_(settings.limits), requests_(requests), reporter_(reporter), leaders_(settings.replicas + 1) {}

void RefusalChecker::CollectCauses(const cell::Cell& cell, SessionId session) {
  for (uint32_t client = 1; client <= requests_->size(); ++client) {
    ClientRecord& record = requests_->Of(client);
    if (session && record.session != session) continue;
    for (auto& [id, call] : record.calls) {
      const bool sessionless = call.command.stale() || call.command.kind() == v1::OPEN_SESSION;
      if (sessionless == !session) call.causes.Add(RefusalsInState(cell, limits_, session, record.principal, call.command));
    }
  }
}

void RefusalChecker::CollectForRefused(const ProcessStep& step, const std::function<const cell::Cell*(SessionId)>& cell_of) {
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    const SessionId session(reply.session());
    const cell::Cell* const cell = ReachesApplication(reply.outcome().code()) ? cell_of(session) : nullptr;
    if (cell != nullptr) CollectCauses(*cell, session);
  });
}

void RefusalChecker::AfterReplicaStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  if (view.role == replica::Role::kLeader) FollowLeader(step);
  Leadership& leader = leaders_[step.number];
  const bool reconfigured = view.configured_at != leader.configured_at;
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    if (!ReachesApplication(reply.outcome().code())) return;
    CollectCauses(*view.cell, SessionId(reply.session()));
    CollectForMembers(step, *view.configuration, SessionId(reply.session()));
    if (reconfigured) CollectForMembers(step, leader.configuration, SessionId(reply.session()));
  });
  step.ForEachSent<v1::CreateSessionReply>([&](ConnId, const v1::CreateSessionReply& reply) {
    if (ReachesApplication(reply.code())) CollectCauses(*view.cell, SessionId());
  });
  if (view.role != replica::Role::kLeader) return;
  if (limits_.bytes_max < cell::Limits().bytes_max) CollectForVolume(step);
  if (reconfigured) leader.configuration = *view.configuration;
  leader.configured_at = view.configured_at;
}

void RefusalChecker::FollowLeader(const ProcessStep& step) {
  Leadership& leader = leaders_[step.number];
  if (leader.term != step.server->term) leader = {step.server->term, step.local, step.local, {}, {}, {}};
  const auto* const reply = step.Received<v1::AppendReply>();
  const bool responds = reply != nullptr ? reply->term() == leader.term.value() : step.Received<v1::SnapshotReply>() != nullptr;
  if (responds) leader.heard[step.sender.value()] = step.local;
  const auto* const down = std::get_if<ConnDown>(&step.input);
  if (down != nullptr && down->conn.value() % 2 == 1) leader.link_lost = step.local;
}

// A master counts the writes in flight against the limit of a small volume [ST-19]. A copy from an earlier epoch is none, and its
// refusal says nothing about a later copy, which may have queued behind it.
void RefusalChecker::CollectForVolume(const ProcessStep& step) {
  auto& unanswered = leaders_[step.number].unanswered;
  const auto* const request = Unwrapped(step.received.message).As<v1::Request>();
  if (request != nullptr && !request->command().contents().empty() && Epoch(request->epoch()) >= step.server->epoch)
    unanswered[{request->command().session(), request->command().seq()}] = request->command().contents().size();
  step.ForEachSent<v1::Reply>([&](ConnId, const v1::Reply& reply) {
    const uint32_t client = reply.outcome().code() == v1::CELL_FULL ? requests_->ClientOf(SessionId(reply.session())) : 0;
    if (client != 0) {
      cell::Limits left = limits_;
      for (const auto& [command, bytes] : unanswered) left.bytes_max -= std::min(left.bytes_max, bytes);
      ClientRecord& record = requests_->Of(client);
      for (auto& [id, call] : record.calls)
        call.causes.Add(RefusalsInState(*step.server->cell, left, record.session, record.principal, call.command));
    }
    if (reply.outcome().code() != v1::WRONG_EPOCH) unanswered.erase({reply.session(), reply.outcome().seq()});
  });
}

void RefusalChecker::CollectForMembers(const ProcessStep& step, const v1::Configuration& configuration, SessionId session) {
  const uint32_t client = requests_->ClientOf(session);
  if (client == 0) return;
  const replica::ServerView& view = *step.server;
  const Leadership& leader = leaders_[step.number];
  const auto silence = [&](uint32_t member) {
    const auto heard = leader.heard.find(member);
    return member == step.number ? 0 : step.local - (heard == leader.heard.end() ? leader.began : heard->second);
  };
  for (auto& [id, call] : requests_->Of(client).calls) {
    if (call.command.kind() != v1::CHANGE_MEMBERS && call.command.kind() != v1::HAND_OVER) continue;
    const Duration timeout = configuration.election_min_ns();
    MemberFacts facts{&configuration, view.configured_at <= view.commit && (view.cell->features() & v1::FEATURE_MEMBERS) != 0,
                      step.local - leader.link_lost > timeout, silence(call.command.change().leaves())};
    for (const v1::Member& member : configuration.members()) {
      facts.all_respond = facts.all_respond && silence(member.id()) <= timeout;
    }
    call.causes.Add(RefusalsOfMembers(facts, call.command));
  }
}

void RefusalChecker::Opened(Time at, const cell::Cell& cell, const v1::Command& open) {
  const session::Session* const session = cell.FindSession(SessionId(open.session()));
  const session::Handle* const handle = session == nullptr ? nullptr : session->Find(HandleId(open.handle()));
  if (handle == nullptr) return;
  bool lacks = ((open.open_flags() & v1::OPEN_WRITE) != 0 && !handle->writable) ||
               ((open.open_flags() & v1::OPEN_CHANGE_ACL) != 0 && !handle->changes_acl);
  // An ACL file that is created by this Open did not exist when the right was decided.
  if (!handle->readable && !(handle->instance == cell.last() && open.path().starts_with("/acl/"))) {
    v1::Command read;
    read.set_kind(v1::GET_STAT_AT);
    read.set_path(open.path());
    lacks = lacks || !RefusalsInState(cell, limits_, session->id(), session->principal(), read).Has(v1::PERMISSION_DENIED);
  }
  if (!lacks) return;
  reporter_->Report("cause.refusal", at,
                    absl::StrCat("the handle of ", session->principal(), " on ", open.path(), " lacks a right that is due"));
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
  const bool fenced = kind == v1::SET_SEQUENCER || kind == v1::CHECK_SEQUENCER || !command.sequencer().empty();
  codes.AddIf(fenced && !sequencers_.contains(command.sequencer()), v1::BAD_SEQUENCER);
  const auto handle = record.handles.find(command.handle());
  if (handle == record.handles.end()) return codes;
  const bool revoked = requests_->IsRemovalAsked(handle->second.instance, handle->second.path);
  codes.AddIf(kind == v1::ACQUIRE && revoked, v1::CANCELLED);
  codes.AddIf((kind == v1::RELEASE || kind == v1::GET_SEQUENCER) && (revoked || !handle->second.holds), v1::LOCK_NOT_HELD);
  return codes;
}

void RefusalChecker::Answered(Time at, uint32_t client, CallId id, const v1::Outcome& outcome, const cell::Cell* cell) {
  const v1::Code code = outcome.code();
  if (!outcome.sequencer().empty()) sequencers_.insert(outcome.sequencer());
  if (code == v1::OK) return;
  const ClientRecord& record = requests_->Of(client);
  const auto found = record.calls.find(id);
  if (found == record.calls.end()) return reporter_->NotJudged("cause.refusal", "the call is unknown");
  const bool timeout = code == v1::TIMED_OUT || code == v1::JEOPARDY;
  timeout ? reporter_->Judged("cause.timeout") : reporter_->Judged("cause.refusal");
  const OpenCall& call = found->second;
  const v1::Command& command = call.command;
  if (call.causes.Has(code) || CausesInClient(record, call).Has(code)) return;
  if (cell != nullptr && RefusalsInState(*cell, limits_, record.session, record.principal, command).Has(code)) return;
  const auto handle = record.handles.find(command.handle());
  // The session may have ended since the node was removed, and the cell then knows the handle no more.
  const bool open = handle != record.handles.end();
  if (code == v1::STALE_HANDLE && open && cell != nullptr && cell->tree().Find(handle->second.instance) == nullptr) return;
  const std::string& path = open ? handle->second.path : command.path();
  // The sides of a fork sign sequencers and handles with different keys.
  const bool fork_explains = code == v1::BAD_SEQUENCER || code == v1::BAD_HANDLE;
  reporter_->Report(timeout ? "cause.timeout" : "cause.refusal", at,
                    absl::StrCat("c", client, " gets ", v1::Code_Name(code), " for ", v1::CommandKind_Name(command.kind()),
                                 path.empty() ? "" : " of ", path, ", which had no cause at any instant of the call"),
                    {Subject::Client(client), fork_explains ? Subject::ForkedSession(client) : Subject::Client(client)});
}

}  // namespace bramah::sim
