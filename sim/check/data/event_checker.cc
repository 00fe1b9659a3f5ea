#include "sim/check/data/event_checker.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

constexpr std::string_view kOrder = "event.order";

// Erases everything of one client from a map whose keys begin with its number.
template <class Map, class First, class Last>
void EraseRange(Map& map, const First& first, const Last& last) {
  map.erase(map.lower_bound(first), map.lower_bound(last));
}

std::vector<Witness> LatestNews(uint32_t client, const ToldOfNode& told) {
  const std::string what =
      absl::StrCat("knows of content generation ", told.contents, ", children as of ", told.children.value());
  return WitnessIf(told.at != kNever, {told.at, Subject::Client(client), what});
}

// Returns for each part of a batch the handle whose contents it sets, or none.
std::vector<HandleId> WrittenHandles(const google::protobuf::RepeatedPtrField<v1::Command>& parts) {
  std::vector<HandleId> handles;
  for (const v1::Command& part : parts) handles.emplace_back(Is(part.kind(), Fact::kSetsContents) ? part.handle() : 0);
  return handles;
}

}  // namespace

void EventChecker::AfterStep(Time at, uint32_t client, absl::Span<const CoreEvent> events) {
  for (const CoreEvent& event : events) {
    if (event.kind == CoreEvent::kMasterFailedOver) {
      Epoch& last = epochs_[{client, event.session}];
      reporter_->Judged("event.order");
      if (event.epoch <= last) {
        reporter_->Report(kOrder, at,
                          absl::StrCat("c", client, " was notified twice of the master of epoch ", event.epoch.value()));
      }
      last = std::max(last, event.epoch);
    } else if ((event.kind >= CoreEvent::kContentsModified && event.kind <= CoreEvent::kLockRequested) ||
               event.kind == CoreEvent::kLockReleased) {
      Told(at, {client, event.session, event.handle}, event);
    }
  }
}

void EventChecker::Told(Time at, const Key& key, const CoreEvent& event) {
  ToldOfNode& told = told_[key];
  const ToldOfNode before = told;
  told.at = at;
  const auto report = [&](const std::string& what) {
    reporter_->Report(kOrder, at,
                      absl::StrCat("c", std::get<0>(key), " received ", std::string(EventName(event.kind)), " of handle ",
                                   event.handle.value(), ", ", what),
                      {}, LatestNews(std::get<0>(key), before));
  };
  reporter_->Judged("event.order");
  if (told.gone) report("which it closed, or whose node was reported as deleted");
  // An event that comes with the answer of Open is told before the node is known here.
  const auto instance = instances_.find(key);
  ToldOfNode unknown;
  ToldOfNode& of_node =
      instance == instances_.end() ? unknown : by_node_[{std::get<0>(key), std::get<1>(key), instance->second}];
  of_node.at = at;
  switch (event.kind) {
    case CoreEvent::kContentsModified:
      if (event.content_generation <= told.contents) report(absl::StrCat("generation not above ", told.contents));
      told.contents = event.content_generation;
      of_node.contents = std::max(of_node.contents, told.contents);
      return;
    case CoreEvent::kChildrenChanged:
      if (event.generation <= told.children) report(absl::StrCat("position not above ", told.children.value()));
      told.children = event.generation;
      of_node.children = std::max(of_node.children, told.children);
      return;
    case CoreEvent::kLockAcquired:
      if (event.generation <= told.lock) report(absl::StrCat("generation not above ", told.lock.value()));
      told.lock = event.generation;
      return;
    case CoreEvent::kHandleInvalid:
      told.gone = true;
      return;
    default:
      return;
  }
}

void EventChecker::Called(uint32_t client, SessionId session, CallId call, const v1::Command& command) {
  Asked asked;
  asked.key = {client, session, HandleId(command.handle())};
  if (Is(command.kind(), Fact::kEndsHandle) && instances_.erase(asked.key) > 0) told_[asked.key].gone = true;
  asked.open = command.kind() == v1::OPEN;
  const bool reads = command.kind() == v1::GET_CONTENTS || command.kind() == v1::GET_STAT || command.kind() == v1::READ_DIR;
  asked.writes = Is(command.kind(), Fact::kSetsContents);
  asked.watches = (command.events() & v1::EVENT_CONTENTS) != 0;
  if (command.kind() == v1::BATCH) {
    asked.parts = WrittenHandles(command.parts());
    asked.otherwise = WrittenHandles(command.otherwise());
  } else if (!asked.open && !reads && !asked.writes) {
    return;
  }
  if (reads) {
    const auto instance = instances_.find(asked.key);
    const auto told = instance == instances_.end() ? by_node_.end() : by_node_.find({client, session, instance->second});
    if (told == by_node_.end()) return;
    asked.told = told->second;
    // A directory may have contents too. Only its metadata show both.
    if (command.kind() == v1::READ_DIR) asked.told.contents = 0;
    if (command.kind() == v1::GET_CONTENTS && !command.with_stat()) asked.told.children = Position();
  }
  asked_.Put(client, call, asked);
}

void EventChecker::Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  const std::optional<Asked> found = asked_.Take(client, call);
  if (!found.has_value() || outcome.code() != v1::OK) return;
  const Asked& asked = *found;
  if (asked.writes) return CheckWrite(at, asked.key, outcome);
  if (!asked.parts.empty() || !asked.otherwise.empty()) return CheckBatch(at, asked, outcome);
  if (!asked.open) return CheckRead(at, asked, outcome);
  const Key key(client, std::get<1>(asked.key), HandleId(outcome.handle()));
  instances_[key] = Position(outcome.instance());
  // What Open said needs no telling.
  ToldOfNode& told = told_[key];
  told.contents = std::max(told.contents, outcome.content_generation());
  told.children = std::max(told.children, Position(outcome.children_changed()));
  told.watched = asked.watches;
  told.at = at;
}

// The news come with the answer at the latest, and that of the write itself is the answer [D-23].
void EventChecker::CheckWrite(Time at, const Key& key, const v1::Outcome& outcome) {
  const auto found = told_.find(key);
  if (found == told_.end() || !found->second.watched || found->second.gone) return;
  ToldOfNode& told = found->second;
  const uint64_t made = outcome.content_generation();
  reporter_->Judged("event.order");
  if (told.contents + 1 < made) {
    reporter_->Report(kOrder, at,
                      absl::StrCat("c", std::get<0>(key), " wrote content generation ", made,
                                   " through a watching handle, but had been notified of ", told.contents, " only"),
                      {}, LatestNews(std::get<0>(key), told));
  }
  told.contents = std::max(told.contents, made);
  told.at = at;
}

void EventChecker::CheckBatch(Time at, const Asked& asked, const v1::Outcome& outcome) {
  const std::vector<HandleId>& handles = outcome.guarded() ? asked.parts : asked.otherwise;
  for (int part = 0; part < std::min(outcome.parts_size(), static_cast<int>(handles.size())); ++part) {
    CheckWrite(at, {std::get<0>(asked.key), std::get<1>(asked.key), handles[static_cast<size_t>(part)]}, outcome.parts(part));
  }
}

void EventChecker::CheckRead(Time at, const Asked& asked, const v1::Outcome& outcome) {
  const bool contents = outcome.content_generation() >= asked.told.contents;
  const bool children = Position(outcome.children_changed()) >= asked.told.children;
  reporter_->Judged("event.order");
  if (contents && children) return;
  reporter_->Report("event.order/read", at,
                    absl::StrCat("c", std::get<0>(asked.key), " read content generation ", outcome.content_generation(),
                                 ", children as of ", outcome.children_changed(), ", after it was notified of ",
                                 asked.told.contents, " and ", asked.told.children.value()),
                    {Subject::Client(std::get<0>(asked.key))}, LatestNews(std::get<0>(asked.key), asked.told));
}

void EventChecker::Stopped(uint32_t client) {
  EraseRange(told_, Key{client, SessionId(), HandleId()}, Key{client + 1, SessionId(), HandleId()});
  EraseRange(instances_, Key{client, SessionId(), HandleId()}, Key{client + 1, SessionId(), HandleId()});
  EraseRange(by_node_, std::tuple(client, SessionId(), Position()), std::tuple(client + 1, SessionId(), Position()));
  EraseRange(epochs_, std::pair(client, SessionId()), std::pair(client + 1, SessionId()));
  asked_.Forget(client);
}

}  // namespace bramah::sim
