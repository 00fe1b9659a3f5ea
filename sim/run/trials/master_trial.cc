// What a master does with requests that it must refuse, and with the commands of operators.
#include <array>
#include <vector>

#include "core/api/command_kinds.h"
#include "core/cell/cell.h"
#include "sim/base/decision.h"
#include "sim/run/trials/trial.h"

namespace bramah::sim {
namespace {

constexpr char kTrialLoopback[] = "localhost:1";
constexpr size_t kTrialEndpointMax = 300;

v1::MemberChange DrawTrialChange(Dice& dice, const v1::Configuration& cell) {
  v1::MemberChange change;
  const auto any_id = [&] { return static_cast<uint32_t>(dice.In(0, LatestIdOf(cell) + 1)); };
  if (dice.Hit(500'000)) change.set_leaves(any_id());
  if (dice.Hit(200'000)) change.set_silent_ns(dice.LogIn(1, 10 * kSecond));
  if (dice.Hit(300'000)) return change;
  v1::Member& member = dice.Hit(600'000) ? *change.mutable_joins() : *change.mutable_moves();
  member.set_id(change.has_joins() && dice.Hit(600'000) ? LatestIdOf(cell) + 1 : any_id());
  const std::string& taken = cell.members(static_cast<int>(dice.In(0, cell.members_size() - 1))).endpoint();
  const std::string longest(kTrialEndpointMax, 'r');
  const std::array<std::string, 6> endpoints = {taken, taken, longest, longest + "r", "", kTrialLoopback};
  member.set_endpoint(endpoints.at(Below(dice.Roll(), endpoints.size())));
  return change;
}

// Returns the members after the first step of the change.
v1::Configuration WithChangeBegun(v1::Configuration cell, const v1::MemberChange& change) {
  if (!change.has_moves()) cell.set_latest_member(std::max(LatestIdOf(cell), change.joins().id()));
  for (v1::Member& member : *cell.mutable_members()) {
    if (member.id() == change.moves().id()) member.set_endpoint(change.moves().endpoint());
    if (member.id() == change.leaves() && !change.has_joins()) member.set_seat(v1::SEAT_LEAVING);
  }
  if (!change.has_joins()) return cell;
  v1::Member& learner = *cell.add_members() = change.joins();
  learner.set_seat(v1::SEAT_LEARNER);
  learner.set_replaces(change.leaves());
  return cell;
}

// Returns the response of a cell in which no change is under way, or nothing if it has to begin this one.
std::optional<v1::Code> ModelOfChange(const v1::StatusReply& status, const v1::MemberChange& change) {
  const v1::Configuration& cell = status.configuration();
  const v1::Member& placed = change.has_moves() ? change.moves() : change.joins();
  const bool places = change.has_moves() || change.has_joins();
  const bool bad = placed.id() == 0 || placed.endpoint().empty() || placed.endpoint().size() > kTrialEndpointMax;
  const v1::Member* const known = FindById(cell.members(), placed.id());
  const v1::MemberState* const leaver = FindById(status.members(), change.leaves());
  if (change.has_moves() ? bad || change.leaves() != 0 : !places && change.leaves() == 0) return v1::MALFORMED;
  const bool in_place = !places || (known != nullptr && known->endpoint() == placed.endpoint());
  if (in_place && leaver == nullptr && change.leaves() <= LatestIdOf(cell)) return v1::OK;
  if (change.has_moves() ? known == nullptr : change.leaves() != 0 && leaver == nullptr) return v1::NOT_FOUND;
  if (leaver != nullptr && leaver->silent_ns() < change.silent_ns()) return v1::MEMBER_ANSWERS;
  if (places && bad) return v1::MALFORMED;
  if (change.has_joins() && placed.id() <= LatestIdOf(cell)) return v1::NUMBER_USED;
  for (const v1::Member& member : cell.members()) {
    if (member.endpoint() == placed.endpoint() && member.id() != change.leaves()) return v1::ENDPOINT_TAKEN;
  }
  const v1::Configuration next = WithChangeBegun(cell, change);
  if (placed.endpoint() == kTrialLoopback && next.members_size() > 1) return v1::LOOPBACK_ENDPOINT;
  if (change.has_joins() && next.members_size() > 9) return v1::TOO_MANY_MEMBERS;
  const auto answers = [&](ReplicaId id) {
    const v1::MemberState* const state = FindById(status.members(), id.value());
    return state != nullptr && state->reached() && !state->unheard() && state->silent_ns() <= cell.election_min_ns();
  };
  return places || MayDecide(&next, 0, answers) ? std::nullopt : std::optional(v1::QUORUM_AT_RISK);
}

v1::Outcome ExpectResponse(ReplicaTrial& trial, const v1::Request& request, v1::Code code) {
  const auto* const reply = trial.Ask<v1::Reply>(request);
  const bool right = reply != nullptr && reply->outcome().code() == code;
  trial.Expect("cause.refusal", right, ("not respond " + v1::Code_Name(code) + " to").c_str(), request);
  return right ? reply->outcome() : v1::Outcome();
}

// The changes that would begin are left for the end, because the first of them keeps out all others.
void TryChanges(ReplicaTrial& trial, v1::Request request) {
  const v1::StatusReply status = trial.server.Status(trial.now);
  const v1::Configuration& cell = status.configuration();
  const auto changes = [](const v1::Member& member) { return member.seat() != v1::SEAT_VOTER; };
  request.mutable_command()->set_kind(v1::CHANGE_MEMBERS);
  v1::MemberChange& change = *request.mutable_command()->mutable_change();
  bool changing = trial.view.configured_at > trial.view.commit || std::ranges::any_of(cell.members(), changes);
  for (int i = 0; !changing; ++i) {
    change = DrawTrialChange(trial.dice, cell);
    const std::optional<v1::Code> code = ModelOfChange(status, change);
    if (!code.has_value() && i < 8) continue;
    changing = !code.has_value();
    ExpectResponse(trial, request, code.value_or(v1::OK));
    if (changing) ExpectResponse(trial, request, v1::OK);  // A client may repeat it.
    const std::string next = changing ? WithChangeBegun(cell, change).SerializeAsString() : cell.SerializeAsString();
    trial.Expect("raft.member_change", trial.view.configuration->SerializeAsString() == next, "have wrong members after", change);
  }
  change.Clear();
  const bool joins = trial.dice.Hit(500'000);
  v1::Member& member = joins ? *change.mutable_joins() : *change.mutable_moves();
  member.set_id(joins ? LatestIdOf(cell) + 2 : cell.members(0).id());
  member.set_endpoint("elsewhere");
  ExpectResponse(trial, request, v1::MEMBERS_CHANGING);
}

void TryListing(ReplicaTrial& trial, v1::Request request, bool operates) {
  const cell::Cell& cell = *trial.view.cell;
  const std::string& principal = *cell.PrincipalOf(SessionId(request.command().session()));
  std::vector<SessionId> sessions = cell.AllSessions();
  const SessionId behind = trial.dice.Hit(500'000) ? SessionId() : sessions[Below(trial.dice.Roll(), sessions.size())];
  std::erase_if(sessions, [&](SessionId id) { return id <= behind || (!operates && *cell.PrincipalOf(id) != principal); });
  request.mutable_command()->set_kind(v1::GET_SESSIONS);
  request.mutable_command()->set_other(behind.value());
  const v1::Outcome listing = ExpectResponse(trial, request, v1::OK);
  const auto describes = [&trial](const v1::SessionState& state, SessionId id) {
    const std::optional<replica::LeaseView> lease = trial.view.LeaseOf(id);
    return state.session() == id.value() &&
           (!lease.has_value() ||
            (state.ending() == lease->closing && state.lease_ns() == std::max<Duration>(0, lease->end - trial.now)));
  };
  if (listing.more()) sessions.resize(200);
  const bool right = std::ranges::equal(listing.sessions(), sessions, describes) && listing.own_only() != operates;
  trial.Expect("operator.rights", right, "list the sessions wrongly:", listing);
}

// A client must not speak for another session, for the master, or for a replica.
void TryForgeries(ReplicaTrial& trial, const v1::Request& honest) {
  constexpr std::array kOwnKinds = {v1::NEW_EPOCH,          v1::CREATE_SESSION, v1::EXPIRE_SESSION,
                                    v1::CLOSE_SESSION,      v1::SET_LEASE_MAX,  v1::SET_FEATURES,
                                    v1::EXPIRE_LOCK_DELAYS, v1::RESERVE,        v1::ZOOKEEPER};
  v1::Request request = honest;
  v1::Command& command = *request.mutable_command();
  const int64_t flaw = trial.dice.In(0, 5);
  command.set_kind(flaw == 0 ? kOwnKinds.at(Below(trial.dice.Roll(), kOwnKinds.size())) : v1::END_SESSION);
  command.set_seq(flaw == 1 ? 0 : UINT32_MAX);
  command.set_trusted_ns(flaw == 2 ? 1 : 0);
  request.set_stale(flaw == 3);
  if (flaw >= 4) request.set_epoch(flaw == 4 ? honest.epoch() - 1 : honest.epoch() + 1);
  ExpectResponse(trial, request, flaw < 4 ? v1::MALFORMED : flaw == 4 ? v1::WRONG_EPOCH : v1::NOT_MASTER);
  request = honest;
  for (const SessionId other : trial.view.cell->Sessions()) {
    request.mutable_command()->set_session(other.value());
    const bool own = other.value() == honest.command().session();
    trial.Expect("handle.instance", own || trial.Ask<v1::Reply>(request) == nullptr, "let a client use another's session");
  }
  v1::StateDigest reminder;
  reminder.set_you_held(trial.view.commit.value());
  reminder.set_your_fingerprint(2);
  trial.Ask<v1::Reply>(reminder);
  trial.Expect("operator.rights", trial.view.role == replica::Role::kLeader, "take a client for a replica");
}

}  // namespace

void TryMaster(ReplicaTrial& trial, const v1::Request& request) {
  const replica::ServerView& view = trial.view;
  const std::string* const principal = view.cell->PrincipalOf(SessionId(request.command().session()));
  const replica::ServerConfig& config = trial.config;
  const bool prompt = config.read_mode == replica::ReadMode::kLease && config.admission.rate >= admission::Limits().rate;
  if (!prompt || principal == nullptr || view.hands_over || trial.now >= view.authority_until || view.applied != view.commit)
    return trial.NotJudged("cause.refusal", "the master would not answer a trial at once");
  const bool operates = *principal == trial.config.superuser || view.cell->IsOperator(*principal);
  v1::Request question;
  question.set_epoch(request.epoch());
  question.mutable_command()->set_session(request.command().session());
  question.mutable_command()->set_kind(v1::GET_MEMBERS);
  TryListing(trial, question, operates);
  TryForgeries(trial, question);
  if (operates && (FeaturesOfCalls() & ~view.cell->features()) == 0) TryChanges(trial, question);
  // A master that resigns sends away all who wait for it [D-10].
  const auto is_held = [&view](SessionId id) { return view.LeaseOf(id).value_or(replica::LeaseView()).keepalive_held; };
  auto held = std::ranges::count_if(view.cell->Sessions(), is_held);
  trial.Step(ClockRate{false}).ForEachSent<v1::KeepAliveReply>([&held](ConnId, const v1::KeepAliveReply&) { --held; });
  trial.Expect("cause.feature", held == 0, "resign without answering the KeepAlives that it holds");
}

// The successor commits the same commands in its own term. Their clients must ask it for the results.
void TryDeposition(ReplicaTrial& trial) {
  ConnectLeader(trial);
  if (!trial.conn) return trial.NotJudged("cell.acknowledged_writes", "no other member could depose the master of a trial");
  const raft::Log& log = *trial.view.log;
  v1::AppendRequest append = AppendBehind(log, trial.view.commit, trial.view.term.Next());
  for (LogIndex index = trial.view.commit.Next(); index <= log.last(); index = index.Next()) {
    const raft::Entry& own = log.At(index);
    append.add_entries(
        std::string(raft::Entry(Term(append.term()), own.cluster_time(), own.kind(), own.payload()).bytes().view()));
  }
  append.set_commit(log.last().value());
  bool acknowledges = false;
  const LocalStep step = trial.Step(Deliver{trial.conn, {MessageKind::kAppendRequest, &append}});
  step.ForEachSent<v1::Reply>([&acknowledges](ConnId, const v1::Reply& reply) {
    acknowledges = acknowledges || (reply.session() != 0 && reply.outcome().code() == v1::OK);
  });
  trial.Expect("cell.acknowledged_writes", !acknowledges, "take its successor's entries for its own");
}

}  // namespace bramah::sim
