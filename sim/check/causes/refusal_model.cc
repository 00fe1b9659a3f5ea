#include "sim/check/causes/refusal_model.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>

#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "core/client/calls/handle_ids.h"
#include "sim/base/command_facts.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {
namespace {

using BatchParts = google::protobuf::RepeatedPtrField<v1::Command>;

uint64_t FeaturesOfCall(const v1::Command& command) {
  const v1::CommandKind kind = command.kind();
  uint64_t features = 0;
  if (Is(kind, Fact::kAtPath)) features |= Is(kind, Fact::kQuestion) ? v1::FEATURE_READS : v1::FEATURE_PATHS;
  if (kind == v1::GET_LOCKS) features |= v1::FEATURE_READS;
  if (kind == v1::NEW_SECRET) features |= v1::FEATURE_SECRETS;
  if (kind >= v1::GET_MEMBERS && kind <= v1::EVICT_SESSION) features |= v1::FEATURE_MEMBERS;
  const bool observes = (command.open_flags() & v1::OPEN_OBSERVE) != 0 || (command.events() & v1::EVENT_LOCK_RELEASED) != 0;
  if (observes || (Is(kind, Fact::kRemovesNode) && command.compare())) features |= v1::FEATURE_LOCKS;
  return features;
}

// Options that exclude each other [D-46] or are out of range. The library's API cannot express other malformed commands.
bool HasBadOptions(const v1::Command& command) {
  const auto has = [&command](uint32_t flags) { return (command.open_flags() & flags) != 0; };
  const bool bad_kind = has(v1::OPEN_DIRECTORY) ? !has(v1::OPEN_BOTH) && !command.contents().empty() : has(v1::OPEN_BOTH);
  return bad_kind || (has(v1::OPEN_SESSION_OWNED) && has(v1::OPEN_DIRECTORY | v1::OPEN_EPHEMERAL)) ||
         (has(v1::OPEN_OBSERVE) && command.open_flags() != v1::OPEN_OBSERVE) || command.lock_delay_ns() < 0 ||
         command.events() >= 2 * v1::EVENT_LOCK_RELEASED || command.sequencer().size() > kSequencerBytesMax ||
         (command.kind() == v1::ACQUIRE && command.mode() == v1::FREE) ||
         (command.lease_ns() != 0 && !IsChosenLease(command.lease_ns()));
}

void AddFaultsOfForm(const v1::Command& command, CodeSet& codes) {
  const v1::CommandKind kind = command.kind();
  const bool named = kind == v1::OPEN || kind == v1::CREATE || kind == v1::GET_LOCKS || Is(kind, Fact::kAtPath) ||
                     command.stale() || !command.path().empty();
  if (named && !IsCellPath(command.path())) {
    codes.Add(v1::BAD_NAME);
    codes.Add(FaultOfPath(command.path()));
  }
  for (const std::string* name : {&command.acl_read(), &command.acl_write(), &command.acl_change()}) {
    codes.AddIf(!name->empty() && !IsCellName(*name), v1::BAD_NAME);
  }
  codes.AddIf(HasBadOptions(command), v1::MALFORMED);
  codes.AddIf(command.contents().size() > kContentBytesMax, v1::TOO_LARGE);
  codes.AddIf(command.permits() > lock::kPermitsMax, v1::TOO_MANY_PERMITS);
}

class RefusalModel {
 public:
  RefusalModel(const cell::Cell& cell, const cell::Limits& limits, SessionId session, const std::string& principal)
      : cell_(cell), limits_(limits), session_(cell.FindSession(session)), principal_(principal) {}

  CodeSet Of(const v1::Command& command) {
    Needs(command);
    switch (command.kind()) {
      case v1::OPEN_SESSION: OpenSession(command); break;
      case v1::EVICT_SESSION: {
        const std::string* const owner = cell_.PrincipalOf(SessionId(command.other()));
        codes_.AddIf(owner == nullptr, v1::NOT_FOUND);
        if (owner == nullptr || *owner != principal_) Requires(At("/")->acl->names.change);
        break;
      }
      case v1::CHANGE_MEMBERS:
      case v1::HAND_OVER:
      case v1::NEW_SECRET: Requires(At("/")->acl->names.change); break;
      case v1::CHECK_SEQUENCER: Fence(command.sequencer(), command.mode()); break;
      case v1::OPEN: Open(command); break;
      case v1::BATCH: Batch(command); break;
      default: OnNode(command);
    }
    return codes_;
  }

 private:
  const lock::Node* At(std::string_view path) const { return IsCellPath(path) ? cell_.tree().Resolve(path) : nullptr; }

  const session::Handle* HandleOf(const v1::Command& command) const {
    return session_ == nullptr ? nullptr : session_->Find(client::AtMaster(HandleId(command.handle())));
  }

  bool HasLock(const lock::Node& node, const v1::Command& command) const {
    return node.lock.holders().contains({session_->id(), client::AtMaster(HandleId(command.handle()))});
  }

  void Needs(const v1::Command& command) { codes_.AddIf((FeaturesOfCall(command) & ~cell_.features()) != 0, v1::UNSUPPORTED); }

  void Requires(const std::string& acl) {
    if (acl == "everyone" || (session_ != nullptr && session_->Is(session::Session::kSuperuser))) return;
    const lock::Node* const file = acl == "nobody" ? nullptr : At("/acl/" + acl);
    std::istringstream words(file == nullptr ? std::string() : std::string(file->contents.view()));
    for (std::string word; words >> word;) {
      if (word == principal_) return;
    }
    codes_.Add(v1::PERMISSION_DENIED);
  }

  void OpenSession(const v1::Command& command) {
    codes_.AddIf(cell_.AllSessions().size() >= limits_.sessions_max, v1::TOO_MANY_SESSIONS);
    const session::Session* const former = cell_.FindSession(SessionId(command.takes_over()));
    if (former == nullptr) return;
    const session::Nonce nonce{command.former_high(), command.former_low()};
    codes_.AddIf(former->nonce() != nonce || former->principal() != principal_, v1::TAKEOVER_REFUSED);
  }

  void Fence(const std::string& text, v1::LockMode mode = v1::FREE) {
    const std::optional<Sequencer> said = ParseSequencer(text);
    if (!said.has_value()) return;
    const Sequencer& sequencer = *said;
    const lock::Node* const node = cell_.tree().Find(sequencer.instance);
    const auto is_it = [&sequencer](const auto& holder) {
      return holder.second.generation == sequencer.generation && holder.second.permit == sequencer.permit;
    };
    const bool held = node != nullptr && node->lock.mode() == sequencer.mode &&
                      std::any_of(node->lock.holders().begin(), node->lock.holders().end(), is_it);
    codes_.AddIf(!held || (mode != v1::FREE && mode != sequencer.mode), v1::SEQUENCER_INVALID);
    codes_.AddIf(IncarnationOf(sequencer.generation) != IncarnationOf(cell_.last()), v1::BAD_SEQUENCER);  // of another key
  }

  // Of a path without a node. Returns the directory in which the command would create one.
  const lock::Node* Absent(const v1::Command& command) {
    if (!IsCellPath(command.path())) return nullptr;
    const lock::Node* const parent = At(ParentPath(command.path()));
    const bool creates =
        command.kind() == v1::CREATE || (command.open_flags() & (v1::OPEN_MAY_CREATE | v1::OPEN_MUST_CREATE)) != 0;
    codes_.AddIf(parent != nullptr && !parent->directory, v1::NOT_A_DIRECTORY);
    codes_.AddIf(parent == nullptr || !creates, v1::NOT_FOUND);
    if (creates) Grow(command);
    if (parent == nullptr || !creates) return nullptr;
    Requires(parent->acl->names.write);
    codes_.AddIf(parent->children().size() + created_++ >= limits_.children_max, v1::TOO_MANY_CHILDREN);
    const bool owned = session_ != nullptr && (command.open_flags() & v1::OPEN_SESSION_OWNED) != 0;
    codes_.AddIf(owned && cell_.tree().OwnedBy(session_->id()).size() >= limits_.handles_per_session_max, v1::TOO_MANY_HANDLES);
    if (command.kind() == v1::ADD_AT) Sum("", command);
    return parent;
  }

  void Grow(const v1::Command& command) {
    growth_ += command.ByteSizeLong();
    codes_.AddIf(cell_.tree().bytes() + growth_ > limits_.bytes_max, v1::CELL_FULL);
  }

  void Open(const v1::Command& command) {
    if (session_ == nullptr) return;
    const size_t most = limits_.handles_per_session_max;
    codes_.AddIf(session_->handles().size() >= most || session_->closed().runs().size() > most, v1::TOO_MANY_HANDLES);
    codes_.AddIf(command.through() != 0 && cell_.tree().Find(Position(command.through())) == nullptr, v1::STALE_HANDLE);
    const auto has = [&command](uint32_t flags) { return (command.open_flags() & flags) != 0; };
    const lock::Node* const node = At(command.path());
    codes_.AddIf(node != nullptr && has(v1::OPEN_MUST_CREATE), v1::EXISTS);
    codes_.AddIf(node != nullptr && has(v1::OPEN_DIRECTORY) && !node->directory, v1::NOT_A_DIRECTORY);
    const lock::Node* const source = node != nullptr ? node : Absent(command);
    if (source == nullptr) return;
    const auto require = [&](const std::string& present, const std::string& given) {
      Requires(node != nullptr || given.empty() ? present : given);
    };
    const bool watches = (command.events() & ~uint32_t{v1::EVENT_LOCK_REQUESTED}) != 0;
    if (watches || !has(v1::OPEN_WRITE | v1::OPEN_CHANGE_ACL)) require(source->acl->names.read, command.acl_read());
    if (has(v1::OPEN_WRITE)) require(source->acl->names.write, command.acl_write());
    if (has(v1::OPEN_CHANGE_ACL)) require(source->acl->names.change, command.acl_change());
  }

  // Returns the path of the node, if it is known.
  std::string_view OnNode(const v1::Command& command) {
    const v1::CommandKind kind = command.kind();
    if (kind == v1::CREATE || Is(kind, Fact::kAtPath) || command.stale()) {
      const lock::Node* const node = At(command.path());
      if (node == nullptr) {
        Absent(command);
      } else if (kind == v1::CREATE) {
        codes_.Add(v1::EXISTS);
      } else {
        Requires(Is(kind, Fact::kQuestion) ? node->acl->names.read : node->acl->names.write);
        Act(*node, command);
      }
      return command.path();
    }
    // A handle that the cell lacks is no cause: only its application may close it.
    const session::Handle* const handle = HandleOf(command);
    if (handle == nullptr || Is(kind, Fact::kEndsHandle)) return {};
    const lock::Node* const node = cell_.tree().Find(handle->instance);
    codes_.AddIf(node == nullptr, v1::STALE_HANDLE);
    if (node == nullptr) return {};
    Fence(command.sequencer());
    codes_.AddIf(Is(kind, Fact::kTakesWriter) && !handle->writable, v1::NOT_WRITABLE);
    codes_.AddIf(kind == v1::SET_ACL && !handle->changes_acl, v1::PERMISSION_DENIED);
    codes_.AddIf(Is(kind, Fact::kQuestion) && kind != v1::GET_SEQUENCER && !handle->readable, v1::PERMISSION_DENIED);
    codes_.AddIf(kind == v1::GET_SEQUENCER && !HasLock(*node, command), v1::LOCK_NOT_HELD);
    kind == v1::ACQUIRE ? Acquire(*node, *handle, command) : Act(*node, command);
    return node->path.view();
  }

  void Act(const lock::Node& node, const v1::Command& command) {
    const v1::CommandKind act = ThroughHandle(command.kind());
    const bool writes = Is(act, Fact::kSetsContents);
    codes_.AddIf((writes || act == v1::GET_CONTENTS) && node.directory && !node.both, v1::IS_A_DIRECTORY);
    codes_.AddIf(act == v1::READ_DIR && !node.directory, v1::NOT_A_DIRECTORY);
    const uint64_t generation = act == v1::SET_ACL ? node.acl_generation : node.content_generation;
    codes_.AddIf(command.compare() && command.generation() != generation, v1::GENERATION_MISMATCH);
    if (writes) Grow(command);
    if (act == v1::ADD) Sum(node.contents.view(), command);
    if (act == v1::SET_ACL) Requires(node.acl->names.change);
    if (act != v1::DELETE) return;
    Requires(node.acl->names.write);
    codes_.AddIf(node.path.view() == "/", v1::ROOT_IS_PERMANENT);
    codes_.AddIf(!node.children().empty(), v1::NOT_EMPTY);
  }

  void Sum(std::string_view contents, const v1::Command& add) {
    int64_t value = 0;
    std::from_chars(contents.data(), contents.data() + contents.size(), value);
    if (!contents.empty() && std::to_string(value) != contents) return codes_.Add(v1::NOT_A_NUMBER);
    const bool overflows = __builtin_add_overflow(value, add.delta(), &value);
    codes_.AddIf(overflows || (add.bounded() && (value < add.min() || value > add.max())), v1::OUT_OF_BOUNDS);
  }

  void Acquire(const lock::Node& node, const session::Handle& handle, const v1::Command& command) {
    const lock::LockState& state = node.lock;
    const bool holds = HasLock(node, command);
    codes_.AddIf(handle.waits || (holds && state.mode() != command.mode()), v1::BUSY);
    if (holds || !command.try_only()) return;
    const bool exclusive = command.mode() == v1::EXCLUSIVE;
    const bool other_mode = !state.holders().empty() && state.mode() != command.mode();
    const bool full = exclusive && state.holders().size() >= state.permits();
    codes_.AddIf(other_mode || full || !state.waiters().empty(), v1::LOCK_CONFLICT);
    const lock::Delay delay = cell_.delays().At(node.path.view());
    codes_.AddIf(!delay.lost.empty() || (exclusive && delay.exclusive != 0), v1::LOCK_DELAYED);
  }

  bool Holds(const v1::Command& guard) {
    if (!guard.path().empty()) return At(guard.path()) == nullptr;
    const session::Handle* const handle = HandleOf(guard);
    const lock::Node* const node = handle == nullptr ? nullptr : cell_.tree().Find(handle->instance);
    if (node == nullptr) return false;
    Fence(guard.sequencer());
    codes_.AddIf((guard.compare() || guard.equals()) && !handle->readable, v1::PERMISSION_DENIED);
    return (!guard.compare() || guard.generation() == node->content_generation) &&
           (!guard.equals() || guard.contents() == node->contents.view());
  }

  void Batch(const v1::Command& batch) {
    for (const BatchParts* parts : {&batch.parts(), &batch.otherwise()}) {
      for (const v1::Command& part : *parts) {
        Needs(part);
        // A master with a small volume refuses growth before the entry decides which branch is taken [ST-19].
        if (part.kind() == v1::CREATE || Is(ThroughHandle(part.kind()), Fact::kSetsContents)) Grow(part);
      }
      growth_ = 0;
    }
    const bool guarded =
        std::all_of(batch.guards().begin(), batch.guards().end(), [this](const v1::Command& guard) { return Holds(guard); });
    codes_.AddIf(!guarded && batch.otherwise().empty(), v1::GUARD_FAILED);
    std::map<std::string_view, bool> removes;  // by path
    for (const v1::Command& part : guarded ? batch.parts() : batch.otherwise()) {
      const std::string_view path = OnNode(part);
      if (IsCellPath(path)) codes_.AddIf(!removes.emplace(path, Is(part.kind(), Fact::kRemovesNode)).second, v1::PARTS_OVERLAP);
    }
    for (const auto& [path, removed] : removes) {
      const auto parent = At(path) == nullptr ? removes.find(ParentPath(path)) : removes.end();
      codes_.AddIf(parent != removes.end() && parent->second, v1::PARTS_OVERLAP);
    }
  }

  const cell::Cell& cell_;
  const cell::Limits& limits_;
  const session::Session* session_;  // or null
  const std::string& principal_;
  CodeSet codes_;
  size_t created_ = 0;  // The parts so far have created this many nodes.
  size_t growth_ = 0;   // The parts so far have added this many bytes to the tree.
};

}  // namespace

CodeSet RefusalsOfForm(const v1::Command& command) {
  CodeSet codes;
  AddFaultsOfForm(command, codes);
  for (const BatchParts* parts : {&command.guards(), &command.parts(), &command.otherwise()}) {
    size_t bytes = 0;
    for (const v1::Command& part : *parts) {
      AddFaultsOfForm(part, codes);
      bytes += part.contents().size();
    }
    codes.AddIf(parts->size() > kBatchPartsMax, v1::TOO_MANY_PARTS);
    codes.AddIf(bytes > kContentBytesMax, v1::TOO_LARGE);
  }
  return codes;
}

CodeSet RefusalsInState(const cell::Cell& cell, const cell::Limits& limits, SessionId session, const std::string& principal,
                        const v1::Command& command) {
  return RefusalModel(cell, limits, session, principal).Of(command);
}

CodeSet RefusalsOfMembers(const MemberFacts& facts, const v1::Command& command) {
  constexpr int kMostMembers = 9;
  const v1::MemberChange& change = command.change();
  const auto& members = facts.configuration->members();
  const uint32_t named = std::max({command.successor(), change.leaves(), change.moves().id()});
  const std::string& endpoint = (change.has_moves() ? change.moves() : change.joins()).endpoint();
  uint32_t latest = facts.configuration->latest_member();
  bool known = named == 0;
  bool settled = true;
  CodeSet codes;
  for (const v1::Member& member : members) {
    latest = std::max(latest, member.id());
    known = known || member.id() == named;
    settled = settled && member.seat() == v1::SEAT_VOTER;
    codes.AddIf(member.endpoint() == endpoint && member.id() != named, v1::ENDPOINT_TAKEN);
  }
  codes.AddIf(!known, v1::NOT_FOUND);
  codes.AddIf(!facts.all_respond || !settled || members.size() == 1, v1::QUORUM_AT_RISK);
  codes.AddIf(command.kind() == v1::CHANGE_MEMBERS && !(settled && facts.committed), v1::MEMBERS_CHANGING);
  codes.AddIf(change.has_joins() && change.joins().id() <= latest, v1::NUMBER_USED);
  codes.AddIf(change.has_joins() && members.size() >= kMostMembers, v1::TOO_MANY_MEMBERS);
  codes.AddIf(facts.leaver_silent < change.silent_ns(), v1::MEMBER_ANSWERS);
  return codes;
}

}  // namespace bramah::sim
