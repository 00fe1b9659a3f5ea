#include "sim/app/random_call.h"

#include <algorithm>
#include <initializer_list>

#include "core/api/path.h"
#include "core/base/hash.h"
#include "core/base/time.h"

namespace bramah::sim {
namespace {

// Each round has a directory of its own, because ACLs soon lock everybody out. It begins with Opens, from the top down. It ends
// without them, so that ephemeral directories are left to their last children.
constexpr Duration kCallRound = kSecond / 2;

class CallDraws {
 public:
  CallDraws(const v1::Operation& operation, const CallMaterial& material)
      : operation_(operation),
        material_(material),
        top_(operation.path() + "-" + std::to_string(operation.at_ns() / kCallRound)),
        percent_(operation.at_ns() % kCallRound * 100 / kCallRound),
        drawn_(static_cast<uint64_t>(operation.at_ns())) {}

  RandomCall Call() {
    RandomCall call;
    const uint64_t draw = percent_ < 9 ? 0 : percent_ < 60 ? Next(100) : 36 + Next(64);
    if (draw < 20) {
      call.path = Open(call.command);
    } else if (draw < 44 && !material_.handles.empty()) {
      call.path = Lock(call.command);
    } else if (draw < 58) {
      call.path = Read(call.command);
    } else if (draw < 80) {
      call.path = Change(call.command);
    } else if (draw < 99) {
      Batch(call.command);
    } else {
      call.command.set_kind(v1::NEW_SECRET);
    }
    return call;
  }

 private:
  uint64_t Next(uint64_t limit) { return (drawn_ = FoldHash(drawn_, limit)) % limit; }
  bool OneIn(uint64_t count) { return Next(count) == 0; }
  template <class T>
  T Pick(std::initializer_list<T> choices) {
    return choices.begin()[Next(choices.size())];
  }

  // The three that follow set the command's node, and return its path.
  std::string ByPath(v1::Command& command, uint64_t directories_in = 4) {
    command.set_path(top_ + (OneIn(directories_in) ? Pick({"/d", "/d/d"}) : Pick({"/d/d/f", "/d/d/f", "/df", "/%41 :é"})));
    return command.path();
  }

  std::string ByHandle(v1::Command& command) {
    const CallMaterial::Handle& handle = material_.handles[Next(material_.handles.size())];
    command.set_handle(handle.id.value());
    return handle.path;
  }

  std::string ByEither(v1::CommandKind by_handle, v1::CommandKind by_path, v1::Command& command) {
    command.set_kind(material_.handles.empty() ? by_path : Pick({by_handle, by_path}));
    return command.kind() == by_path ? ByPath(command, by_path == v1::READ_DIR_AT ? 1 : 6) : ByHandle(command);
  }

  // Returns a number or a unique text.
  std::string Contents() {
    if (OneIn(3)) return std::to_string(Next(12));
    return material_.contents + "/" + std::to_string(++texts_);
  }

  void NameAcls(v1::Command& command) {
    for (std::string* const name : {command.mutable_acl_read(), command.mutable_acl_write(), command.mutable_acl_change()})
      *name = Pick({"", "", "everyone", "everyone", "a0", "a1", "nobody"});
  }

  void MayCompare(v1::Command& command) {
    command.set_compare(OneIn(4));
    if (command.compare()) command.set_generation(1 + Next(2));
  }

  // Describes the node to create, and returns its kind as flags. Most nodes that are called "d" are directories.
  uint32_t NewNode(const std::string& path, v1::Command& command) {
    if (path == top_) return v1::OPEN_DIRECTORY;
    if (OneIn(8) && percent_ >= 9) NameAcls(command);
    command.set_permits(Pick({0U, 0U, 2U, 3U}));
    const bool directory = path.ends_with('d') != OneIn(12);
    const bool opens = command.kind() == v1::OPEN;
    uint32_t flags = directory ? v1::OPEN_DIRECTORY : 0;
    if (opens && OneIn(4)) flags |= directory ? v1::OPEN_BOTH : v1::OPEN_SESSION_OWNED;
    if (opens && flags != v1::OPEN_SESSION_OWNED && !OneIn(3)) flags |= v1::OPEN_EPHEMERAL;
    if (!directory || (flags & v1::OPEN_BOTH) != 0) command.set_contents(Contents());
    return flags;
  }

  std::string Open(v1::Command& open) {
    open.set_kind(v1::OPEN);
    std::string path = ByPath(open);
    if (percent_ < 9) open.set_path(path = top_ + std::string("/d/d", static_cast<size_t>(percent_ / 3 * 2)));
    const auto directory = std::ranges::find(material_.handles, ParentPath(path), &CallMaterial::Handle::path);
    if (OneIn(3) && directory != material_.handles.end()) {
      open.set_handle(directory->id.value());
      open.set_path(std::string(BaseName(path)));
    }
    uint32_t flags = OneIn(4) ? Pick({v1::OPEN_READ, v1::OPEN_READ, v1::OPEN_MUST_CREATE}) : v1::OPEN_MAY_CREATE;
    if (flags != 0) flags |= NewNode(path, open);
    if (!OneIn(8)) flags |= v1::OPEN_WRITE;
    if (OneIn(2)) flags |= v1::OPEN_CHANGE_ACL;
    open.set_open_flags(OneIn(12) ? uint32_t{v1::OPEN_OBSERVE} : flags);
    if (OneIn(3)) open.set_events(static_cast<uint32_t>(Next(uint64_t{2} * v1::EVENT_LOCK_RELEASED)));
    open.set_lock_delay_ns(operation_.lock_delay_ns());
    return path;
  }

  std::string Lock(v1::Command& command) {
    if (OneIn(10) && !material_.sequencer.empty()) {
      command.set_kind(Pick({v1::SET_SEQUENCER, v1::CHECK_SEQUENCER}));
      command.set_sequencer(material_.sequencer);
      return command.kind() == v1::SET_SEQUENCER ? ByHandle(command) : "";
    }
    command.set_kind(OneIn(3) ? Pick({v1::RELEASE, v1::GET_SEQUENCER, v1::GET_SEQUENCER, v1::POISON}) : v1::ACQUIRE);
    if (command.kind() == v1::ACQUIRE) {
      command.set_mode(Pick({v1::SHARED, v1::EXCLUSIVE, v1::EXCLUSIVE}));
      command.set_try_only(OneIn(3));
    }
    return ByHandle(command);
  }

  std::string Read(v1::Command& read) {
    read.set_with_stat(OneIn(2));
    if (OneIn(3)) return ByEither(v1::GET_CONTENTS, v1::GET_CONTENTS_AT, read);
    if (OneIn(2)) return ByEither(v1::GET_STAT, Pick({v1::GET_STAT_AT, v1::GET_STAT_AT, v1::GET_LOCKS}), read);
    read.set_page_bytes(Pick({0U, 1U, 50U}));
    return ByEither(v1::READ_DIR, v1::READ_DIR_AT, read);
  }

  std::string Change(v1::Command& change) {
    const v1::CommandKind kind = Pick({v1::SET_CONTENTS, v1::SET_CONTENTS, v1::ADD, v1::DELETE, v1::SET_ACL});
    if (kind != v1::ADD) MayCompare(change);
    if (kind == v1::DELETE || (kind == v1::SET_ACL && material_.handles.empty()))
      return ByEither(v1::DELETE, v1::DELETE_AT, change);
    if (kind == v1::SET_ACL) {
      change.set_kind(kind);
      NameAcls(change);
      return ByHandle(change);
    }
    if (kind == v1::SET_CONTENTS) change.set_contents(Contents());
    if (kind == v1::ADD) change.set_delta(Pick<int64_t>({-9, -1, 1, 5, 100}));
    change.set_bounded(kind == v1::ADD && OneIn(2));
    if (change.bounded()) change.set_max(10);
    std::string path = ByEither(kind, kind == v1::ADD ? v1::ADD_AT : v1::SET_CONTENTS_AT, change);
    if (change.handle() == 0 && !change.compare() && !path.ends_with('d')) change.set_open_flags(v1::OPEN_MAY_CREATE);
    return path;
  }

  void Guard(v1::Command& guard) {
    guard.set_kind(v1::GUARD);
    if (OneIn(3) || material_.handles.empty()) return void(ByPath(guard));
    ByHandle(guard);
    MayCompare(guard);
    guard.set_equals(OneIn(4));
    if (guard.equals() && OneIn(2)) guard.set_contents(std::to_string(Next(12)));
  }

  void Part(v1::Command& part) {
    if (!OneIn(4)) return void(Change(part));
    part.set_kind(v1::CREATE);
    const std::string path = ByPath(part);
    part.set_open_flags(NewNode(path, part));
  }

  // Most batches of drawn parts are refused. So some rename a file, or write two, which is often possible.
  void Batch(v1::Command& batch) {
    batch.set_kind(v1::BATCH);
    for (uint64_t left = Next(7) / 3; left > 0; --left) Guard(*batch.add_guards());
    for (uint64_t left = Next(3); left > 0; --left) Part(*batch.add_otherwise());
    for (uint64_t left = Next(5) * 2 / 3; left > 0; --left) Part(*batch.add_parts());
    if (batch.parts_size() > 0) return;
    const std::string file = OneIn(2) ? top_ + "/d/d/f" : operation_.path() + "-long";
    const size_t padding = file.ends_with("long") ? Next(700) : 0;  // Each of the two may fit into a small quota, but not both.
    for (const std::string& path : {file, file + "2"}) {
      v1::Command& part = *batch.add_parts();
      part.set_path(path);
      part.set_kind(Pick({v1::DELETE_AT, v1::SET_CONTENTS_AT, v1::SET_CONTENTS_AT}));
      if (part.kind() == v1::DELETE_AT) continue;
      part.set_open_flags(v1::OPEN_MAY_CREATE);
      part.set_contents(Contents() + std::string(padding, '.'));
    }
  }

  const v1::Operation& operation_;
  const CallMaterial& material_;
  const std::string top_;
  const int64_t percent_;  // So much of the round has passed.
  uint64_t drawn_;
  int texts_ = 0;
};

}  // namespace

RandomCall DrawCall(const v1::Operation& operation, const CallMaterial& material) {
  return CallDraws(operation, material).Call();
}

}  // namespace bramah::sim
