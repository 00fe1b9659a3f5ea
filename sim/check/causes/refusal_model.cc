#include "sim/check/causes/refusal_model.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>

#include "core/api/path.h"
#include "core/api/principal.h"
#include "core/api/sequencer.h"
#include "core/client/calls/handle_ids.h"
#include "sim/base/command_facts.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {
namespace {

using BatchParts = google::protobuf::RepeatedPtrField<v1::Command>;

// Returns whether the command has any of these bits of v1::OpenFlag.
bool HasAnyOpenFlag(const v1::Command& command, uint32_t flags) { return (command.open_flags() & flags) != 0; }

// Returns whether the command's open flags exclude each other, or its contents [D-46].
bool HasConflictingOpenFlags(const v1::Command& command) {
  const bool directory = HasAnyOpenFlag(command, v1::OPEN_DIRECTORY);
  // OPEN_BOTH makes a directory that has contents too.
  const bool both = HasAnyOpenFlag(command, v1::OPEN_BOTH);
  if (both && !directory) return true;
  if (directory && !both && !command.contents().empty()) return true;
  if (HasAnyOpenFlag(command, v1::OPEN_SESSION_OWNED) && (directory || HasAnyOpenFlag(command, v1::OPEN_EPHEMERAL))) return true;
  return HasAnyOpenFlag(command, v1::OPEN_OBSERVE) && command.open_flags() != v1::OPEN_OBSERVE;
}

// Returns whether any option of the command has a value that is not allowed.
bool HasOptionOutOfRange(const v1::Command& command) {
  // EVENT_LOCK_RELEASED is the highest bit of the events.
  const bool has_unknown_event = command.events() >= 2 * v1::EVENT_LOCK_RELEASED;
  const bool acquires_without_mode = command.kind() == v1::ACQUIRE && command.mode() == v1::FREE;
  const bool has_bad_lease = command.lease_ns() != 0 && !IsChosenLease(command.lease_ns());
  return has_unknown_event || acquires_without_mode || has_bad_lease || command.lock_delay_ns() < 0 ||
         command.sequencer().size() > kSequencerBytesMax;
}

// Adds the refusals for which a command, or a part of a batch, alone gives a cause.
void AddFaultsOfForm(const v1::Command& command, CodeSet& codes) {
  const v1::CommandKind kind = command.kind();
  const bool names_tree = kind == v1::GET_LOCKS || kind == v1::SET_TREE_ACL;
  const bool needs_path = kind == v1::OPEN || kind == v1::CREATE || names_tree || Is(kind, Fact::kAtPath) || command.stale();
  if ((needs_path || !command.path().empty()) && !IsCellPath(command.path())) {
    codes.Add(v1::BAD_NAME);
    codes.Add(FaultOfPath(command.path()));
  }
  for (const std::string* name : {&command.acl_read(), &command.acl_write(), &command.acl_change()}) {
    codes.AddIf(!name->empty() && !IsCellName(*name), v1::BAD_NAME);
  }
  // The library's API cannot express commands that are malformed in other ways.
  codes.AddIf(HasConflictingOpenFlags(command) || HasOptionOutOfRange(command), v1::MALFORMED);
  codes.AddIf(command.contents().size() > kContentBytesMax, v1::TOO_LARGE);
  codes.AddIf(command.permits() > lock::kPermitsMax, v1::TOO_MANY_PERMITS);
}

bool NeedsFeatureTrees(const v1::Command& command) {
  return command.kind() == v1::SET_TREE_ACL || command.kind() == v1::DELETE_FREE_AT ||
         std::ranges::any_of(command.parts(), NeedsFeatureTrees) || std::ranges::any_of(command.otherwise(), NeedsFeatureTrees);
}

// Collects the refusals of one call in one state. Each Check function adds to `codes_` the refusals whose conditions hold.
class RefusalModel {
 public:
  RefusalModel(const cell::Cell& cell, const cell::Limits& limits, SessionId session, const std::string& principal)
      : cell_(cell), limits_(limits), session_(cell.FindSession(session)), principal_(principal) {}

  // Returns the refusals of the command. May be called only once.
  CodeSet Of(const v1::Command& command) {
    codes_.AddIf((cell_.features() & v1::FEATURE_TREES) == 0 && NeedsFeatureTrees(command), v1::UNSUPPORTED);
    switch (command.kind()) {
      case v1::OPEN_SESSION: CheckOpenSession(command); break;
      case v1::EVICT_SESSION: CheckEviction(command); break;
      case v1::CHANGE_MEMBERS:
      case v1::HAND_OVER:
      case v1::NEW_SECRET: CheckOperator(); break;
      case v1::CHECK_SEQUENCER: CheckSequencer(command.sequencer(), command.mode()); break;
      case v1::OPEN: CheckOpen(command); break;
      case v1::BATCH: CheckBatch(command); break;
      case v1::SET_TREE_ACL: CheckTree(command); break;
      default: CheckNodeCommand(command);
    }
    return codes_;
  }

 private:
  // Returns the node at the path, or null if there is none or the path is invalid.
  const lock::Node* NodeAt(std::string_view path) const { return IsCellPath(path) ? cell_.tree().Resolve(path) : nullptr; }

  // Returns the cell's record of the command's handle, or null.
  const session::Handle* HandleOf(const v1::Command& command) const {
    return session_ == nullptr ? nullptr : session_->Find(client::AtMaster(HandleId(command.handle())));
  }

  // Returns whether the command's handle holds the node's lock. The session must exist.
  bool HasLock(const lock::Node& node, const v1::Command& command) const {
    return node.lock.holders().contains({session_->id(), client::AtMaster(HandleId(command.handle()))});
  }

  // Checks that the ACL of this name admits the caller. The ACL is the file /acl/NAME, which lists principals.
  void CheckAcl(const std::string& acl, v1::Code refusal = v1::PERMISSION_DENIED) {
    const bool is_superuser = session_ != nullptr && session_->Is(session::Session::kSuperuser);
    if (acl == "everyone" || is_superuser) return;
    const lock::Node* const file = acl == "nobody" ? nullptr : NodeAt("/acl/" + acl);
    std::istringstream words(file == nullptr ? std::string() : std::string(file->contents.view()));
    for (std::string word; words >> word;) {
      if (word == principal_) return;
    }
    codes_.Add(refusal);
  }

  // Checks that the caller is an operator, that is, may change the ACLs of the root.
  void CheckOperator() { CheckAcl(NodeAt("/")->acl->names.change); }

  // A principal may evict its own sessions, and an operator any session.
  void CheckEviction(const v1::Command& command) {
    const std::string* const owner = cell_.PrincipalOf(SessionId(command.other()));
    codes_.AddIf(owner == nullptr, v1::NOT_FOUND);
    if (owner == nullptr || *owner != principal_) CheckOperator();
  }

  void CheckOpenSession(const v1::Command& command) {
    codes_.AddIf(cell_.AllSessions().size() >= limits_.sessions_max, v1::TOO_MANY_SESSIONS);
    const session::Session* const former = cell_.FindSession(SessionId(command.takes_over()));
    if (former == nullptr) return;
    const session::Nonce nonce{command.former_high(), command.former_low()};
    codes_.AddIf(former->nonce() != nonce || former->principal() != principal_, v1::TAKEOVER_REFUSED);
  }

  // Checks that the sequencer's lock is still held, and in `required_mode` unless that is FREE. Ignores a text that is no
  // sequencer.
  void CheckSequencer(const std::string& text, v1::LockMode required_mode = v1::FREE) {
    const std::optional<Sequencer> parsed = ParseSequencer(text);
    if (!parsed.has_value()) return;
    const Sequencer& sequencer = *parsed;
    const lock::Node* const node = cell_.tree().Find(sequencer.instance);
    const auto is_its_holder = [&sequencer](const auto& holder) {
      return holder.second.generation == sequencer.generation && holder.second.permit == sequencer.permit;
    };
    const bool is_held = node != nullptr && node->lock.mode() == sequencer.mode &&
                         std::any_of(node->lock.holders().begin(), node->lock.holders().end(), is_its_holder);
    const bool has_wrong_mode = required_mode != v1::FREE && required_mode != sequencer.mode;
    codes_.AddIf(!is_held || has_wrong_mode, v1::SEQUENCER_INVALID);
    // Another incarnation of the cell has signed its sequencers with another key.
    codes_.AddIf(IncarnationOf(sequencer.generation) != IncarnationOf(cell_.last()), v1::BAD_SEQUENCER);
  }

  // Checks a command whose path has no node. Returns the parent under which the command would create one, or null.
  const lock::Node* CheckAbsentNode(const v1::Command& command) {
    if (!IsCellPath(command.path())) return nullptr;
    const lock::Node* const parent = NodeAt(ParentPath(command.path()));
    const bool creates = command.kind() == v1::CREATE || HasAnyOpenFlag(command, v1::OPEN_MAY_CREATE | v1::OPEN_MUST_CREATE);
    codes_.AddIf(parent != nullptr && !parent->directory, v1::NOT_A_DIRECTORY);
    codes_.AddIf(parent == nullptr || !creates, v1::NOT_FOUND);
    if (creates) CheckGrowth(command);
    if (parent == nullptr || !creates) return nullptr;

    CheckAcl(parent->acl->names.write);
    CheckList(command.path(), command);
    codes_.AddIf(parent->children().size() + created_ >= limits_.children_max, v1::TOO_MANY_CHILDREN);
    ++created_;
    if (session_ != nullptr && HasAnyOpenFlag(command, v1::OPEN_SESSION_OWNED)) {
      codes_.AddIf(cell_.tree().OwnedBy(session_->id()).size() >= limits_.handles_per_session_max, v1::TOO_MANY_HANDLES);
    }
    if (command.kind() == v1::ADD_AT) CheckSum("", command);
    return parent;
  }

  void CheckList(std::string_view path, const v1::Command& command) {
    codes_.AddIf(IsAclFile(path) && !FindBadPrincipal(command.contents()).empty(), v1::BAD_PRINCIPAL);
  }

  // Checks that the cell has room for the command, whose encoded size stands for what it adds to the tree.
  void CheckGrowth(const v1::Command& command) {
    growth_ += command.ByteSizeLong();
    codes_.AddIf(cell_.tree().bytes() + growth_ > limits_.bytes_max, v1::CELL_FULL);
  }

  void CheckOpen(const v1::Command& command) {
    if (session_ == nullptr) return;
    const size_t handles_max = limits_.handles_per_session_max;
    const bool has_too_many = session_->handles().size() >= handles_max || session_->closed().runs().size() > handles_max;
    codes_.AddIf(has_too_many, v1::TOO_MANY_HANDLES);
    // `through` is the directory of the handle below which the application opens the path.
    codes_.AddIf(command.through() != 0 && cell_.tree().Find(Position(command.through())) == nullptr, v1::STALE_HANDLE);

    const lock::Node* const node = NodeAt(command.path());
    const bool exists = node != nullptr;
    codes_.AddIf(exists && HasAnyOpenFlag(command, v1::OPEN_MUST_CREATE), v1::EXISTS);
    codes_.AddIf(exists && HasAnyOpenFlag(command, v1::OPEN_DIRECTORY) && !node->directory, v1::NOT_A_DIRECTORY);
    const lock::Node* const acl_source = exists ? node : CheckAbsentNode(command);
    if (acl_source == nullptr) return;

    // A new node has the ACLs that the command gives it, and inherits the others from its parent.
    const auto check_acl = [&](const std::string& of_source, const std::string& given) {
      CheckAcl(exists || given.empty() ? of_source : given);
    };
    const bool watches = (command.events() & ~uint32_t{v1::EVENT_LOCK_REQUESTED}) != 0;
    const bool only_reads = !HasAnyOpenFlag(command, v1::OPEN_WRITE | v1::OPEN_CHANGE_ACL);
    if (watches || only_reads) check_acl(acl_source->acl->names.read, command.acl_read());
    if (HasAnyOpenFlag(command, v1::OPEN_WRITE)) check_acl(acl_source->acl->names.write, command.acl_write());
    if (HasAnyOpenFlag(command, v1::OPEN_CHANGE_ACL)) check_acl(acl_source->acl->names.change, command.acl_change());
  }

  // Checks a command or a part that names one node. Returns the node's path, or an empty string if that is not known.
  std::string_view CheckNodeCommand(const v1::Command& command) {
    const bool names_path = command.kind() == v1::CREATE || Is(command.kind(), Fact::kAtPath) || command.stale();
    if (!names_path) return CheckThroughHandle(command);
    CheckAtPath(command);
    return command.path();
  }

  void CheckAtPath(const v1::Command& command) {
    const lock::Node* const node = NodeAt(command.path());
    if (node == nullptr) {
      CheckAbsentNode(command);
    } else if (command.kind() == v1::CREATE) {
      codes_.Add(v1::EXISTS);
    } else {
      CheckAcl(Is(command.kind(), Fact::kQuestion) ? node->acl->names.read : node->acl->names.write);
      CheckAction(*node, command);
    }
  }

  // Returns the path of the handle's node, like CheckNodeCommand.
  std::string_view CheckThroughHandle(const v1::Command& command) {
    const v1::CommandKind kind = command.kind();
    // A handle that the cell lacks is no cause, because only its application may close it. Close and Poison cannot fail.
    const session::Handle* const handle = HandleOf(command);
    if (handle == nullptr || Is(kind, Fact::kEndsHandle)) return {};
    const lock::Node* const node = cell_.tree().Find(handle->instance);
    if (node == nullptr) {
      codes_.Add(v1::STALE_HANDLE);
      return {};
    }
    CheckSequencer(command.sequencer());
    codes_.AddIf(Is(kind, Fact::kTakesWriter) && !handle->writable, v1::NOT_WRITABLE);
    codes_.AddIf(kind == v1::SET_ACL && !handle->changes_acl, v1::PERMISSION_DENIED);
    codes_.AddIf(Is(kind, Fact::kQuestion) && kind != v1::GET_SEQUENCER && !handle->readable, v1::PERMISSION_DENIED);
    if (Is(kind, Fact::kQuestion) && kind != v1::GET_SEQUENCER) CheckAcl(node->acl->names.read);
    if (Is(kind, Fact::kTakesWriter)) CheckAcl(node->acl->names.write);
    codes_.AddIf(kind == v1::ADD && !handle->readable, v1::PERMISSION_DENIED);
    codes_.AddIf(kind == v1::GET_SEQUENCER && !HasLock(*node, command), v1::LOCK_NOT_HELD);
    if (kind == v1::ACQUIRE) {
      CheckAcquire(*node, *handle, command);
    } else {
      CheckAction(*node, command);
    }
    return node->path.view();
  }

  // Checks what the command does to an existing node, whether it names that by path or by handle.
  void CheckAction(const lock::Node& node, const v1::Command& command) {
    const v1::CommandKind action = ThroughHandle(command.kind());
    const bool writes = Is(action, Fact::kSetsContents);
    const bool has_contents = !node.directory || node.both;
    codes_.AddIf((writes || action == v1::GET_CONTENTS) && !has_contents, v1::IS_A_DIRECTORY);
    codes_.AddIf(action == v1::READ_DIR && !node.directory, v1::NOT_A_DIRECTORY);
    const uint64_t generation = action == v1::SET_ACL ? node.acl_generation : node.content_generation;
    codes_.AddIf(command.compare() && command.generation() != generation, v1::GENERATION_MISMATCH);
    if (writes) CheckGrowth(command);
    if (action == v1::SET_CONTENTS) CheckList(node.path.view(), command);
    if (action == v1::ADD) CheckAcl(node.acl->names.read);
    if (action == v1::ADD) CheckSum(node.contents.view(), command);
    if (action == v1::SET_ACL) CheckAcl(node.acl->names.change);
    if (action == v1::DELETE) {
      CheckAcl(node.acl->names.write);
      codes_.AddIf(node.path.view() == "/", v1::ROOT_IS_PERMANENT);
      codes_.AddIf(!node.children().empty(), v1::NOT_EMPTY);
      const auto is_other = [this](const auto& hold) { return session_ != nullptr && hold.first.session != session_->id(); };
      codes_.AddIf(command.kind() == v1::DELETE_FREE_AT && std::ranges::any_of(node.lock.holders(), is_other), v1::LOCK_CONFLICT);
    }
  }

  void CheckTree(const v1::Command& command) {
    codes_.AddIf(command.path() == "/" && (command.tree_flags() & v1::TREE_REPLACE) != 0, v1::ROOT_IS_PERMANENT);
    const lock::Node* const top = NodeAt(command.path());
    if (top == nullptr) return codes_.Add(v1::NOT_FOUND);
    CheckAcl(top->acl->names.change);
    codes_.AddIf(command.compare() && command.generation() != top->acl_generation, v1::GENERATION_MISMATCH);
    CheckNodesBelow(*top, command);
  }

  void CheckNodesBelow(const lock::Node& directory, const v1::Command& command) {
    const auto is_other = [](const std::string& name, const std::string& given) {
      return !given.empty() && name != given && name != "everyone";
    };
    for (const auto& [name, instance] : directory.children()) {
      const lock::Node& node = *cell_.tree().Find(instance);
      const lock::AclNames& names = node.acl->names;
      const bool has_other = is_other(names.read, command.acl_read()) || is_other(names.write, command.acl_write()) ||
                             is_other(names.change, command.acl_change());
      codes_.AddIf(has_other && (command.tree_flags() & (v1::TREE_REPLACE | v1::TREE_KEEP)) == 0, v1::OTHER_ACL_BELOW);
      if ((command.tree_flags() & v1::TREE_SKIP_DENIED) == 0) CheckAcl(names.change, v1::DENIED_BELOW);
      CheckNodesBelow(node, command);
    }
  }

  // Checks an addition to a counter. Empty contents count as 0, and any others must be a number in its shortest decimal form.
  void CheckSum(std::string_view contents, const v1::Command& add) {
    int64_t value = 0;
    std::from_chars(contents.data(), contents.data() + contents.size(), value);
    if (!contents.empty() && std::to_string(value) != contents) return codes_.Add(v1::NOT_A_NUMBER);
    int64_t sum = 0;
    const bool overflows = __builtin_add_overflow(value, add.delta(), &sum);
    const bool exceeds_bounds = add.bounded() && (sum < add.min() || sum > add.max());
    codes_.AddIf(overflows || exceeds_bounds, v1::OUT_OF_BOUNDS);
  }

  void CheckAcquire(const lock::Node& node, const session::Handle& handle, const v1::Command& command) {
    const lock::LockState& state = node.lock;
    const bool holds = HasLock(node, command);
    codes_.AddIf(handle.waits || (holds && state.mode() != command.mode()), v1::BUSY);
    // A conflict or a lock-delay makes only a TryAcquire fail. An Acquire waits.
    if (holds || !command.try_only()) return;
    const bool is_exclusive = command.mode() == v1::EXCLUSIVE;
    const bool is_held_in_other_mode = !state.holders().empty() && state.mode() != command.mode();
    const bool has_no_free_permit = is_exclusive && state.holders().size() >= state.permits();
    codes_.AddIf(is_held_in_other_mode || has_no_free_permit || !state.waiters().empty(), v1::LOCK_CONFLICT);
    const lock::Delay delay = cell_.delays().At(node.path.view());
    codes_.AddIf(!delay.lost.empty() || (is_exclusive && delay.exclusive != 0), v1::LOCK_DELAYED);
  }

  // Checks a guard of a batch, and returns whether it holds. A guard with a path requires that no node is there.
  bool CheckGuard(const v1::Command& guard) {
    if (!guard.path().empty()) return NodeAt(guard.path()) == nullptr;
    const session::Handle* const handle = HandleOf(guard);
    const lock::Node* const node = handle == nullptr ? nullptr : cell_.tree().Find(handle->instance);
    if (node == nullptr) return false;
    CheckSequencer(guard.sequencer());
    codes_.AddIf((guard.compare() || guard.equals()) && !handle->readable, v1::PERMISSION_DENIED);
    if (guard.compare() || guard.equals()) CheckAcl(node->acl->names.read);
    if (guard.compare() && guard.generation() != node->content_generation) return false;
    return !guard.equals() || guard.contents() == node->contents.view();
  }

  // Checks the guards up to the first that fails. Returns whether all hold.
  bool CheckGuards(const BatchParts& guards) {
    for (const v1::Command& guard : guards) {
      const bool holds = CheckGuard(guard);
      if (!holds) return false;
    }
    return true;
  }

  void CheckBatch(const v1::Command& batch) {
    for (const BatchParts* branch : {&batch.parts(), &batch.otherwise()}) {
      for (const v1::Command& part : *branch) {
        // A master with a small volume refuses growth before the entry decides which branch is taken [ST-19].
        if (part.kind() == v1::CREATE || Is(ThroughHandle(part.kind()), Fact::kSetsContents)) CheckGrowth(part);
      }
      growth_ = 0;
    }
    const bool guards_hold = CheckGuards(batch.guards());
    codes_.AddIf(!guards_hold && batch.otherwise().empty(), v1::GUARD_FAILED);
    CheckTakenBranch(guards_hold ? batch.parts() : batch.otherwise());
  }

  // Checks each part, and that no two overlap. Parts overlap if they name the same node, or if one names a new node whose parent
  // the other removes.
  void CheckTakenBranch(const BatchParts& parts) {
    std::map<std::string_view, bool> is_removed;  // For each path that a part names, whether that part removes the node.
    for (const v1::Command& part : parts) {
      const std::string_view path = CheckNodeCommand(part);
      if (!IsCellPath(path)) continue;
      const bool is_first_use = is_removed.emplace(path, Is(part.kind(), Fact::kRemovesNode)).second;
      codes_.AddIf(!is_first_use, v1::PARTS_OVERLAP);
    }
    for (const auto& [path, removed] : is_removed) {
      if (NodeAt(path) != nullptr) continue;
      const auto parent = is_removed.find(ParentPath(path));
      codes_.AddIf(parent != is_removed.end() && parent->second, v1::PARTS_OVERLAP);
    }
  }

  const cell::Cell& cell_;
  const cell::Limits& limits_;
  const session::Session* session_;  // The caller's session. Null if the call needs none, or the cell does not have it.
  const std::string& principal_;     // The caller's principal.
  CodeSet codes_;                    // The refusals found so far.
  size_t created_ = 0;               // The number of nodes that the parts so far have created.
  size_t growth_ = 0;                // The number of bytes that the parts so far have added to the tree.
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
  // The existing member that the command names as a successor, to leave, or to move. 0 if it names none.
  const uint32_t named_id = std::max({command.successor(), change.leaves(), change.moves().id()});
  const std::string& new_endpoint = change.has_moves() ? change.moves().endpoint() : change.joins().endpoint();
  uint32_t highest_used_id = facts.configuration->latest_member();
  bool has_named_member = false;
  bool are_all_voters = true;
  CodeSet codes;
  for (const v1::Member& member : members) {
    highest_used_id = std::max(highest_used_id, member.id());
    if (member.id() == named_id) has_named_member = true;
    if (member.seat() != v1::SEAT_VOTER) are_all_voters = false;
    codes.AddIf(member.endpoint() == new_endpoint && member.id() != named_id, v1::ENDPOINT_TAKEN);
  }
  codes.AddIf(named_id != 0 && !has_named_member, v1::NOT_FOUND);
  codes.AddIf(!facts.all_respond || !are_all_voters || members.size() == 1, v1::QUORUM_AT_RISK);
  const bool is_changing = !are_all_voters || !facts.committed;
  codes.AddIf(command.kind() == v1::CHANGE_MEMBERS && is_changing, v1::MEMBERS_CHANGING);
  codes.AddIf(change.has_joins() && change.joins().id() <= highest_used_id, v1::NUMBER_USED);
  codes.AddIf(change.has_joins() && members.size() >= kMostMembers, v1::TOO_MANY_MEMBERS);
  codes.AddIf(facts.leaver_silent < change.silent_ns(), v1::MEMBER_ANSWERS);
  return codes;
}

}  // namespace bramah::sim
