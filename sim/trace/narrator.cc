#include "sim/trace/narrator.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/time_text.h"
#include "core/client/client.h"
#include "sim/base/command_facts.h"
#include "sim/base/short_text.h"
#include "sim/base/timeline_phrases.h"
#include "sim/plan/meanings.h"
#include "sim/plan/plan.h"
#include "sim/trace/event_text.h"

namespace bramah::sim {
namespace {

const v1::Member* MemberWithId(const v1::Configuration& members, uint32_t id) {
  const auto has_id = [id](const v1::Member& member) { return member.id() == id; };
  const auto found = std::find_if(members.members().begin(), members.members().end(), has_id);
  return found == members.members().end() ? nullptr : &*found;
}

const char* SeatText(v1::Seat seat) {
  switch (seat) {
    case v1::SEAT_LEARNER: return " is a learner";
    case v1::SEAT_JOINING: return " is joining";
    case v1::SEAT_LEAVING: return " is leaving";
    default: return " is a voter";
  }
}

// "r4 is joining, r2 is leaving". Empty for an entry that only records something, such as the disk of a member.
std::string DifferenceOfMembers(const v1::Configuration& before, const v1::Configuration& after) {
  std::vector<std::string> parts;
  for (const v1::Member& member : after.members()) {
    const v1::Member* const was = MemberWithId(before, member.id());
    if (was == nullptr || was->seat() != member.seat()) parts.push_back(absl::StrCat("r", member.id(), SeatText(member.seat())));
    if (was != nullptr && was->endpoint() != member.endpoint())
      parts.push_back(absl::StrCat("r", member.id(), " is at ", member.endpoint()));
  }
  for (const v1::Member& member : before.members()) {
    if (MemberWithId(after, member.id()) == nullptr) parts.push_back(absl::StrCat("r", member.id(), " is removed"));
  }
  return absl::StrJoin(parts, ", ");
}

// "west (r1 r2 c1)" if the processes are those of a region.
std::string TargetsText(const World& world, const std::vector<ProcessId>& processes) {
  const RegionMap& regions = world.links().regions();
  const std::string region(processes.empty() ? "" : regions.NameOf(processes.front()));
  const std::string names = NamesText(world, processes);
  return !region.empty() && regions.ProcessesIn(region) == processes ? absl::StrCat(region, " (", names, ")") : names;
}

std::string ServiceMessageText(const std::string& message) {
  const bool is_text = std::all_of(message.begin(), message.end(), absl::ascii_isprint);
  return is_text ? message : absl::StrCat(message.size(), " bytes");
}

}  // namespace

std::string NamesText(const World& world, const std::vector<ProcessId>& processes) {
  std::vector<std::string> replicas;
  std::vector<std::string> others;
  for (const ProcessId process : processes) {
    if (world.IsReplica(process)) {
      replicas.push_back(world.NameOf(process));
    } else {
      others.push_back(world.NameOf(process));
    }
  }
  if (replicas.size() > 1 && replicas.size() == world.replicas()) replicas = {"r*"};
  if (others.size() > 1 && others.size() == world.plan().clients() && others.back()[0] == 'c') others = {"c*"};
  replicas.insert(replicas.end(), others.begin(), others.end());
  return absl::StrJoin(replicas, " ");
}

std::string OutcomeText(const v1::Outcome& outcome) {
  std::string text = v1::Code_Name(outcome.code());
  if (outcome.created()) text += ", created";
  if (outcome.content_generation() != 0) absl::StrAppend(&text, ", generation ", outcome.content_generation());
  return ReadableText(text);
}

void Narrator::TellOf(Time at, ProcessId process, const std::string& what) const {
  tell_(at, absl::StrCat(world_->NameOf(process), " ", what));
}

void Narrator::Booted(Time at, ProcessId process) { TellOf(at, process, phrase::kStarts); }

void Narrator::Crashed(Time at, ProcessId process, bool machine) {
  tell_(at, absl::StrCat(world_->NameOf(process), machine ? "'s machine" : "'s process", " ", phrase::kIsDown));
}

void Narrator::Halted(Time at, ProcessId process, const Effects::HaltOp& halt) {
  TellOf(at, process, phrase::kHalted + halt.detail);
}

void Narrator::DiskLost(Time at, ProcessId process) { tell_(at, world_->NameOf(process) + "'s disk is lost"); }

void Narrator::Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects& effects) {
  const CellWatch::Changes changes = cell_.Stepped(*world_, process, node);
  for (const CoreEvent& event : effects.events()) TellEvent(at, process, node, event);
  TellChanges(at, changes, effects);
}

void Narrator::TellEvent(Time at, ProcessId process, const Node& node, const CoreEvent& event) {
  if (event.kind == CoreEvent::kApplied || event.kind == CoreEvent::kEntryAppended) return;
  if (event.kind == CoreEvent::kBecameLeader) members_[process] = *node.server_view()->configuration;
  if (event.kind == CoreEvent::kMembersChanged) return TellMembers(at, process, event, *node.server_view()->configuration);
  const client::ClientView* const client = node.client_view();
  std::string session = phrase::kSession + PositionText(event.session.value());
  if (client == nullptr && cell_.OwnerOf(event.session).has_value()) session += " of " + ClientOf(event.session);
  if (event.kind == CoreEvent::kLockHeld && client != nullptr && client->held != nullptr) {
    for (const client::HeldLock& lock : *client->held) locks_[{process, lock.handle}] = lock.path;
  }
  const auto lock = locks_.find({process, event.handle});
  const std::string text = EventText(event, session, lock == locks_.end() ? "a lock" : lock->second);
  if (!text.empty()) TellOf(at, process, text);
}

void Narrator::TellMembers(Time at, ProcessId process, const CoreEvent& event, const v1::Configuration& members) {
  const std::string difference = DifferenceOfMembers(std::exchange(members_[process], members), members);
  if (!difference.empty())
    TellOf(at, process, absl::StrCat("changes the members with entry ", event.index.value(), ": ", difference));
}

std::string Narrator::ClientOf(SessionId session) const {
  const std::optional<ProcessId> owner = cell_.OwnerOf(session);
  return owner.has_value() ? world_->NameOf(*owner) : phrase::kSession + PositionText(session.value());
}

// A step may apply several entries. The holder's own is the likeliest cause, and after that a removal.
std::string Narrator::WhyReleased(SessionId holder, const Effects& effects) const {
  std::string why;
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kPartApplied && (event.kind != CoreEvent::kApplied || !event.effect)) continue;
    const v1::CommandKind kind = event.command;
    const bool releases = kind == v1::RELEASE || kind == v1::CLOSE || kind == v1::POISON;
    if (releases && event.session == holder) return ", after its " + v1::CommandKind_Name(kind);
    if ((kind == v1::EXPIRE_SESSION || kind == v1::END_SESSION) && event.session == holder)
      return ", because its session has ended";
    if (Is(kind, Fact::kRemovesNode)) why = ", after a DELETE by " + ClientOf(event.session);
  }
  return why;
}

void Narrator::TellChanges(Time at, const CellWatch::Changes& changes, const Effects& effects) const {
  using Fact = CellWatch::Fact;
  for (const Fact& fact : changes.ended) {
    const std::string client = ClientOf(fact.session);
    if (fact.kind == Fact::kLives)
      tell_(at, absl::StrCat("the cell ends session ", PositionText(fact.session.value()), " of ", client));
    if (fact.kind == Fact::kHolds)
      tell_(at, absl::StrCat("the cell no longer counts ", client, " as a holder of ", fact.path,
                             WhyReleased(fact.session, effects)));
    if (fact.kind == Fact::kDelayed) tell_(at, absl::StrCat("the lock-delay of ", fact.path, " ends"));
  }
  for (const Fact& fact : changes.begun) {
    const std::string client = ClientOf(fact.session);
    if (fact.kind == Fact::kHolds)
      tell_(at, absl::StrCat("the cell grants ", fact.path, " to ", client, fact.shared ? ", shared" : ""));
    if (fact.kind == Fact::kWaits) tell_(at, absl::StrCat("the cell queues ", client, " for ", fact.path));
    if (fact.kind == Fact::kDelayed) tell_(at, absl::StrCat("a lock-delay of ", fact.path, " begins"));
  }
}

void Narrator::Called(Time at, ProcessId process, const Call& call, std::string_view path) {
  if (!with_calls_) return;
  std::string& text = calls_[{process, call.call}];
  text = absl::StrCat("call ", CallNumber(call.call.value()), " ", v1::CommandKind_Name(call.command->kind()));
  if (!path.empty()) text.append(" ").append(path);
  TellOf(at, process, text + " begins");
}

void Narrator::Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) {
  const auto asked = calls_.extract({process, call});
  if (!asked.empty()) TellOf(at, process, asked.mapped() + " returns " + OutcomeText(outcome));
}

void Narrator::Ordered(Time at, ProcessId process, const Application::Order& order) {
  TellOf(at, process, absl::StrCat("has asked for ", ShortText(order.command), ": ", v1::Code_Name(order.code)));
}

void Narrator::ServiceDid(Time at, ProcessId process, const std::string& what) { TellOf(at, process, what); }

void Narrator::ServiceSent(Time at, MessageId, ProcessId from, ProcessId to, const std::string& message) {
  TellOf(at, from, absl::StrCat(phrase::kSends, world_->NameOf(to), ": ", ServiceMessageText(message)));
}

void Narrator::ServiceStepped(Time at, ProcessId process, const ServiceStep& step) {
  const ServiceInput& input = step.input;
  if (input.kind == ServiceInput::kDisk) TellOf(at, process, "hears from its disk: " + input.text);
  if (input.kind == ServiceInput::kMessage && with_calls_) {
    TellOf(at, process, absl::StrCat("hears from c", input.number, ": ", ServiceMessageText(input.text)));
  }
}

void Narrator::Marked(Time at, ProcessId process, std::string_view mark) {
  if (!mark.starts_with('@')) TellOf(at, process, "passes the mark " + std::string(mark));
}

void Narrator::WritesDamaged(Time at, ProcessId process, bool /*lost*/, bool torn) {
  if (world_->ServiceOf(process) == nullptr) return;
  TellOf(at, process, torn ? "has torn sectors on its disk" : "loses writes that were not synced");
}

void Narrator::Requested(Time at, const ResourceRequest& request, bool accepted) {
  tell_(at, absl::StrCat("the resource ", accepted ? "accepts" : "refuses", " a request of ", ClientOf(request.session),
                         " under ", request.path, ", token ", PositionText(request.token.value())));
}

// "CUT from c1 to r*"
std::string Narrator::StrikeText(const Strike& strike) const {
  std::string kind = v1::Fault::Kind_Name(strike.fault->kind());
  if (!strike.fault->message().empty()) absl::StrAppend(&kind, " of ", strike.fault->message());
  if (!strike.from.empty())
    return absl::StrCat(kind, " from ", TargetsText(*world_, strike.from), " to ", TargetsText(*world_, strike.to));
  return strike.processes.empty() ? kind : absl::StrCat(kind, " ", TargetsText(*world_, strike.processes));
}

void Narrator::Struck(Time at, const Strike& strike) {
  const v1::Fault& fault = *strike.fault;
  if (!strike.skipped.empty()) {
    return tell_(at, absl::StrCat(phrase::kFault, v1::Fault::Kind_Name(fault.kind()), " ", phrase::kIsSkipped, ": ",
                                  std::string(strike.skipped)));
  }
  const FaultMeaning meaning = MeaningOf(fault.kind());
  const std::string length = meaning.lasts && fault.for_ns() > 0 ? " for " + TimeText(fault.for_ns()) : "";
  std::string amount = IsDelay(fault.kind()) ? " by " + TimeText(static_cast<Duration>(fault.amount())) : "";
  if (fault.kind() == v1::Fault::FAST_CLOCK || fault.kind() == v1::Fault::SLOW_CLOCK)
    amount = " by " + PercentText(fault.amount());
  tell_(at, absl::StrCat(phrase::kFault, StrikeText(strike), amount, length, ": ", std::string(meaning.effect)));
}

void Narrator::FaultEnded(Time at, const Strike& strike) {
  if (strike.skipped.empty() && MeaningOf(strike.fault->kind()).lasts) tell_(at, phrase::kFaultEnds + StrikeText(strike));
}

void Narrator::Resumed(Time at, ProcessId process) {
  if (!world_->IsThrottled(process)) tell_(at, absl::StrCat(phrase::kFaultEnds, "PAUSE ", world_->NameOf(process)));
}

void Narrator::Lifted(Time at) { tell_(at, phrase::kAllFaultsLifted); }

}  // namespace bramah::sim
