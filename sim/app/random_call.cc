// Time is divided into rounds. Each round has a directory of its own, because random ACLs soon lock every client out. For the
// operation's path "/q0", the calls of round 7 use these nodes:
//
//   /q0-7   /q0-7/d   /q0-7/d/d   /q0-7/d/d/f   /q0-7/d/d/f2   /q0-7/df   "/q0-7/%41 :é"
//
// A round begins with Opens that create its three directories from the top down. Its last part has no Opens, so that ephemeral
// directories lose their handles, and are kept only by their last children.
#include "sim/app/random_call.h"

#include <algorithm>
#include <array>
#include <initializer_list>

#include "core/api/path.h"
#include "core/base/hash.h"
#include "core/base/time.h"

namespace bramah::sim {
namespace {

constexpr Duration kCallRound = kSecond / 2;

// Draws one call. Each draw depends on all draws before it.
class CallDraws {
 public:
  CallDraws(const v1::Operation& operation, const CallMaterial& material)
      : operation_(operation),
        material_(material),
        round_directory_(operation.path() + "-" + std::to_string(operation.at_ns() / kCallRound)),
        round_percent_(operation.at_ns() % kCallRound * 100 / kCallRound),
        state_(static_cast<uint64_t>(operation.at_ns())) {}

  RandomCall DrawAnyCall() {
    RandomCall call;
    const uint64_t percentile = DrawPercentile();
    if (percentile < 20) {
      call.path = DrawOpen(call.command);
    } else if (percentile < 44 && HasHandles()) {
      call.path = DrawLockCall(call.command);
    } else if (percentile < 58) {
      call.path = DrawRead(call.command);
    } else if (percentile < 62) {
      call.path = DrawTreeAcl(call.command);
    } else if (percentile < 82) {
      call.path = DrawChange(call.command);
    } else if (percentile < 99) {
      DrawBatch(call.command);
    } else {
      call.command.set_kind(v1::NEW_SECRET);
    }
    return call;
  }

 private:
  // The directories that a round creates first, below its own. Each has kPercentPerDirectory of the round.
  static constexpr std::array kSetUpDirectories = {"", "/d", "/d/d"};
  static constexpr int64_t kPercentPerDirectory = 3;
  // No Open is drawn after so much of a round has passed.
  static constexpr int64_t kOpensEndPercent = 60;

  // Returns a number in [0, limit).
  uint64_t Next(uint64_t limit) {
    state_ = FoldHash(state_, limit);
    return state_ % limit;
  }
  // Returns true with the probability 1 / count.
  bool OneIn(uint64_t count) { return Next(count) == 0; }
  // Returns one of the choices. A choice that is listed twice is twice as likely.
  template <class T>
  T Pick(std::initializer_list<T> choices) {
    return choices.begin()[Next(choices.size())];
  }

  bool HasHandles() const { return !material_.handles.empty(); }
  // Returns whether the round is still creating its directories.
  bool IsSettingUp() const { return round_percent_ < kPercentPerDirectory * std::ssize(kSetUpDirectories); }
  static bool HasDirectoryName(const std::string& path) { return path.ends_with('d'); }

  // Returns the number below 100 by which DrawAnyCall chooses the kind of call.
  uint64_t DrawPercentile() {
    if (IsSettingUp()) return 0;
    // The last part of a round leaves out all Opens, and two thirds of the calls on locks.
    const uint64_t lowest = round_percent_ < kOpensEndPercent ? 0 : 36;
    return lowest + Next(100 - lowest);
  }

  // Addresses the command by a drawn path, and returns that. One path in `directory_one_in` has the name of a directory.
  std::string AddressByPath(v1::Command& command, uint64_t directory_one_in = 4) {
    const bool directory = OneIn(directory_one_in);
    const char* const name = directory ? Pick({"/d", "/d/d"}) : Pick({"/d/d/f", "/d/d/f", "/df", "/%41 :é"});
    command.set_path(round_directory_ + name);
    return command.path();
  }

  // Addresses the command by a drawn handle, and returns the handle's path. REQUIRES: HasHandles().
  std::string AddressByHandle(v1::Command& command) {
    const CallMaterial::Handle& handle = material_.handles[Next(material_.handles.size())];
    command.set_handle(handle.id.value());
    return handle.path;
  }

  // Gives the command one of two kinds, and addresses it as that kind requires. Returns the path of its node.
  std::string AddressByEither(v1::CommandKind by_handle, v1::CommandKind by_path, v1::Command& command) {
    command.set_kind(HasHandles() ? Pick({by_handle, by_path}) : by_path);
    if (command.kind() != by_path) return AddressByHandle(command);
    return AddressByPath(command, /*directory_one_in=*/by_path == v1::READ_DIR_AT ? 1 : 6);
  }

  // Returns contents to which ADD can add.
  std::string DrawSmallNumber() { return std::to_string(Next(12)); }

  // Returns a small number, or a text that no other write has.
  std::string DrawContents() {
    if (OneIn(3)) return DrawSmallNumber();
    ++unique_texts_;
    return material_.contents + "/" + std::to_string(unique_texts_);
  }

  void DrawAclNames(v1::Command& command) {
    for (std::string* const name : {command.mutable_acl_read(), command.mutable_acl_write(), command.mutable_acl_change()}) {
      *name = Pick({"", "", "everyone", "everyone", "a0", "a1", "nobody"});
    }
  }

  // Makes one command in four conditional on the generation of its node.
  void DrawComparison(v1::Command& command) {
    command.set_compare(OneIn(4));
    if (command.compare()) command.set_generation(1 + Next(2));
  }

  // Draws the ACL names, permits and contents of the node that an OPEN or a CREATE may create at `path`. Returns the open flags
  // that say which kind of node it is.
  uint32_t DrawNewNode(const std::string& path, v1::Command& command) {
    if (path == round_directory_) return v1::OPEN_DIRECTORY;
    if (OneIn(8) && !IsSettingUp()) DrawAclNames(command);
    command.set_permits(Pick({0U, 0U, 2U, 3U}));
    const bool contradicts_name = OneIn(12);
    const bool directory = HasDirectoryName(path) != contradicts_name;
    uint32_t flags = directory ? v1::OPEN_DIRECTORY : 0;
    if (command.kind() == v1::OPEN) {
      if (OneIn(4)) flags |= directory ? v1::OPEN_BOTH : v1::OPEN_SESSION_OWNED;
      if (flags != v1::OPEN_SESSION_OWNED && !OneIn(3)) flags |= v1::OPEN_EPHEMERAL;
    }
    const bool has_contents = !directory || (flags & v1::OPEN_BOTH) != 0;
    if (has_contents) command.set_contents(DrawContents());
    return flags;
  }

  // Addresses an Open, sometimes relative to a handle on the parent directory. Returns the full path of its node.
  std::string AddressOpen(v1::Command& open) {
    std::string path = AddressByPath(open);
    if (IsSettingUp()) {
      path = round_directory_ + kSetUpDirectories.at(static_cast<size_t>(round_percent_ / kPercentPerDirectory));
      open.set_path(path);
    }
    const auto parent = std::ranges::find(material_.handles, ParentPath(path), &CallMaterial::Handle::path);
    if (OneIn(3) && parent != material_.handles.end()) {
      open.set_handle(parent->id.value());
      open.set_path(std::string(BaseName(path)));
    }
    return path;
  }

  // DrawOpen, DrawLockCall, DrawRead, DrawTreeAcl and DrawChange fill in the command, and return the path of its node.
  std::string DrawOpen(v1::Command& open) {
    open.set_kind(v1::OPEN);
    std::string path = AddressOpen(open);
    uint32_t flags = OneIn(4) ? Pick({v1::OPEN_READ, v1::OPEN_READ, v1::OPEN_MUST_CREATE}) : v1::OPEN_MAY_CREATE;
    const bool may_create = flags != v1::OPEN_READ;
    if (may_create) flags |= DrawNewNode(path, open);
    if (!OneIn(8)) flags |= v1::OPEN_WRITE;
    if (OneIn(2)) flags |= v1::OPEN_CHANGE_ACL;
    if (OneIn(12)) flags = v1::OPEN_OBSERVE;  // This flag is valid only alone.
    open.set_open_flags(flags);
    constexpr uint64_t kEventMasks = uint64_t{2} * v1::EVENT_LOCK_RELEASED;  // That event has the highest bit.
    if (OneIn(3)) open.set_events(static_cast<uint32_t>(Next(kEventMasks)));
    open.set_lock_delay_ns(operation_.lock_delay_ns());
    return path;
  }

  // REQUIRES: HasHandles().
  std::string DrawLockCall(v1::Command& command) {
    if (OneIn(10) && !material_.sequencer.empty()) {
      command.set_kind(Pick({v1::SET_SEQUENCER, v1::CHECK_SEQUENCER}));
      command.set_sequencer(material_.sequencer);
      if (command.kind() == v1::CHECK_SEQUENCER) return "";
      return AddressByHandle(command);
    }
    command.set_kind(OneIn(3) ? Pick({v1::RELEASE, v1::GET_SEQUENCER, v1::GET_SEQUENCER, v1::POISON}) : v1::ACQUIRE);
    if (command.kind() == v1::ACQUIRE) {
      command.set_mode(Pick({v1::SHARED, v1::EXCLUSIVE, v1::EXCLUSIVE}));
      command.set_try_only(OneIn(3));
    }
    return AddressByHandle(command);
  }

  std::string DrawRead(v1::Command& read) {
    read.set_with_stat(OneIn(2));
    if (OneIn(3)) return AddressByEither(v1::GET_CONTENTS, v1::GET_CONTENTS_AT, read);
    if (OneIn(2)) {
      const v1::CommandKind by_path = Pick({v1::GET_STAT_AT, v1::GET_STAT_AT, v1::GET_LOCKS});
      return AddressByEither(v1::GET_STAT, by_path, read);
    }
    read.set_page_bytes(Pick({0U, 1U, 50U}));
    return AddressByEither(v1::READ_DIR, v1::READ_DIR_AT, read);
  }

  // The first step of a walk.
  std::string DrawTreeAcl(v1::Command& walk) {
    walk.set_kind(v1::SET_TREE_ACL);
    DrawAclNames(walk);
    DrawComparison(walk);
    const uint32_t others = Pick({v1::TREE_DEFAULT, v1::TREE_REPLACE, v1::TREE_KEEP});
    walk.set_tree_flags(others |
                        Pick({v1::TREE_DEFAULT, v1::TREE_DEFAULT, v1::TREE_DEFAULT, v1::TREE_SKIP_DENIED, v1::TREE_CHECK}));
    return AddressByPath(walk, /*directory_one_in=*/1);
  }

  std::string DrawChange(v1::Command& change) {
    const v1::CommandKind kind = Pick({v1::SET_CONTENTS, v1::SET_CONTENTS, v1::ADD, v1::DELETE, v1::SET_ACL});
    if (kind == v1::ADD) {
      change.set_delta(Pick<int64_t>({-9, -1, 1, 5, 100}));
      change.set_bounded(OneIn(2));
      if (change.bounded()) change.set_max(10);
      return AddressWrite(v1::ADD, v1::ADD_AT, change);
    }
    DrawComparison(change);
    if (kind == v1::SET_CONTENTS) {
      change.set_contents(DrawContents());
      return AddressWrite(v1::SET_CONTENTS, v1::SET_CONTENTS_AT, change);
    }
    if (kind == v1::SET_ACL && HasHandles()) {
      change.set_kind(v1::SET_ACL);
      DrawAclNames(change);
      return AddressByHandle(change);
    }
    // SET_ACL needs a handle, so a client without one deletes instead.
    return AddressByEither(v1::DELETE, Pick({v1::DELETE_AT, v1::DELETE_FREE_AT}), change);
  }

  // Does what AddressByEither does, and lets an unconditional write by path create its file.
  std::string AddressWrite(v1::CommandKind by_handle, v1::CommandKind by_path, v1::Command& write) {
    std::string path = AddressByEither(by_handle, by_path, write);
    if (write.handle() == 0 && !write.compare() && !HasDirectoryName(path)) write.set_open_flags(v1::OPEN_MAY_CREATE);
    return path;
  }

  void DrawGuard(v1::Command& guard) {
    guard.set_kind(v1::GUARD);
    if (OneIn(3) || !HasHandles()) {
      AddressByPath(guard);
      return;
    }
    AddressByHandle(guard);
    DrawComparison(guard);
    guard.set_equals(OneIn(4));
    if (guard.equals() && OneIn(2)) guard.set_contents(DrawSmallNumber());
  }

  // Draws a part of a batch: a CREATE or a change.
  void DrawPart(v1::Command& part) {
    if (OneIn(4)) {
      part.set_kind(v1::CREATE);
      const std::string path = AddressByPath(part);
      part.set_open_flags(DrawNewNode(path, part));
    } else {
      DrawChange(part);
    }
  }

  // Adds two parts, each of which writes or deletes a file by its path. Such a batch often succeeds, whereas most batches of
  // random parts are refused.
  void DrawPairOfFiles(v1::Command& batch) {
    const bool is_long = !OneIn(2);
    const std::string file = is_long ? operation_.path() + "-long" : round_directory_ + "/d/d/f";
    // Each of the two long files may fit into a small quota, but not both.
    const size_t padding = is_long ? Next(700) : 0;
    for (const std::string& path : {file, file + "2"}) {
      v1::Command& part = *batch.add_parts();
      part.set_path(path);
      part.set_kind(OneIn(3) ? Pick({v1::DELETE_AT, v1::DELETE_FREE_AT}) : v1::SET_CONTENTS_AT);
      if (part.kind() != v1::SET_CONTENTS_AT) continue;
      part.set_open_flags(v1::OPEN_MAY_CREATE);
      part.set_contents(DrawContents() + std::string(padding, '.'));
    }
  }

  void DrawBatch(v1::Command& batch) {
    batch.set_kind(v1::BATCH);
    const int guards = Pick({0, 0, 0, 1, 1, 1, 2});
    for (int i = 0; i < guards; ++i) DrawGuard(*batch.add_guards());
    const int otherwise_parts = Pick({0, 1, 2});
    for (int i = 0; i < otherwise_parts; ++i) DrawPart(*batch.add_otherwise());
    const int parts = Pick({0, 0, 1, 2, 2});
    for (int i = 0; i < parts; ++i) DrawPart(*batch.add_parts());
    if (parts == 0) DrawPairOfFiles(batch);
  }

  const v1::Operation& operation_;
  const CallMaterial& material_;
  const std::string round_directory_;  // The directory of the operation's round, such as "/q0-7".
  const int64_t round_percent_;        // How much of the round has passed, from 0 to 99.
  uint64_t state_;                     // The state of the random generator.
  int unique_texts_ = 0;               // How many unique texts this call contains so far.
};

}  // namespace

RandomCall DrawCall(const v1::Operation& operation, const CallMaterial& material) {
  return CallDraws(operation, material).DrawAnyCall();
}

}  // namespace bramah::sim
