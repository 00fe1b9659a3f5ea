#include "sim/zk/watch_checker.h"

#include <set>

#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

std::string ZkEventText(const ZkEvent& event) {
  static constexpr const char* kNames[] = {"NodeCreated", "NodeDeleted", "NodeDataChanged", "NodeChildrenChanged"};
  return absl::StrCat(kNames[(event.kind - 1) % 4], " ", event.path);
}

bool IsAtOrBelow(const std::string& path, const std::string& top) {
  return top == "/" || path == top || path.starts_with(top + "/");
}

}  // namespace

std::optional<ZkFinding> ZkWatchChecker::Answered(const ZkModel& model, Position zxid, const ZkCaller& caller,
                                                  const ZkRequest& request, zk::Error error) {
  // A session is told nothing of its own end.
  const Position upto = request.op == zk::OpCode::kCloseSession ? zxid.Prev() : zxid;
  for (; next_change_ < model.changes().size() && model.changes()[next_change_].zxid <= upto; ++next_change_) {
    const ZkModel::Change& change = model.changes()[next_change_];
    bool restored = false;
    if (!Fire(change, caller, restored)) continue;
    if (auto finding = Expect(change.event, restored)) return finding;
  }
  if (auto finding = Restore(model, zxid, request)) return finding;
  if (!received_.empty()) {
    return ZkFinding{request.watches.empty() ? "zk.watch_order" : "zk.watch_kept",
                     absl::StrCat("got the event ", ZkEventText(received_.front()), ", which matches none of its watches")};
  }
  if (IsMalformed(request)) return std::nullopt;
  if (request.op == zk::OpCode::kCheckWatches || request.op == zk::OpCode::kRemoveWatches) return Find(request, error);
  Set(request, error);
  for (const ZkRequest& part : request.parts) {
    if (part.watch) Set(part, model.Read(zxid, SessionId(), caller, part)->error);
  }
  return std::nullopt;
}

bool ZkWatchChecker::Fire(const ZkModel::Change& change, const ZkCaller& caller, bool& restored) {
  const bool of_children = change.event.kind == ZkEvent::kChildrenChanged;
  bool fired = false;
  for (auto watch = watches_.begin(); watch != watches_.end();) {
    const auto& [kind, path] = watch->first;
    const bool here = path == change.event.path;
    const bool once = here && ((kind == ZkWatch::kData && !of_children) ||
                               (kind == ZkWatch::kChildren && (of_children || change.event.kind == ZkEvent::kDeleted)));
    const bool lasting = (kind == ZkWatch::kPersistent && here) ||
                         (kind == ZkWatch::kRecursive && !of_children && IsAtOrBelow(change.event.path, path));
    if ((once || lasting) && caller.May(ZkAclEntry::kRead, change.acl)) {
      fired = true;
      restored = restored || watch->second;
    }
    if (once) {
      watch = watches_.erase(watch);
    } else {
      ++watch;
    }
  }
  return fired;
}

std::optional<ZkFinding> ZkWatchChecker::Expect(const ZkEvent& event, bool restored) {
  if (!received_.empty() && received_.front() == event) {
    received_.pop_front();
    return std::nullopt;
  }
  return ZkFinding{
      restored ? "zk.watch_kept" : "zk.watch_order",
      absl::StrCat("got ", received_.empty() ? "a later response" : "the event " + ZkEventText(received_.front()),
                   " without the event ", ZkEventText(event), restored ? ", of a watch from its last connection" : "")};
}

std::optional<ZkFinding> ZkWatchChecker::Restore(const ZkModel& model, Position zxid, const ZkRequest& request) {
  for (const auto& [kind, path] : request.watches) {
    const ZkModel::Node* const node = model.At(zxid, path);
    std::optional<ZkEvent::Kind> missed;
    if (kind == ZkWatch::kAbsence && node != nullptr) missed = ZkEvent::kCreated;
    if ((kind == ZkWatch::kData || kind == ZkWatch::kChildren) && node == nullptr) missed = ZkEvent::kDeleted;
    if (kind == ZkWatch::kData && node != nullptr && node->mzxid > request.seen) missed = ZkEvent::kDataChanged;
    if (kind == ZkWatch::kChildren && node != nullptr && node->pzxid > request.seen) missed = ZkEvent::kChildrenChanged;
    if (!missed.has_value() && IsValidZkPath(path)) watches_[{kind == ZkWatch::kAbsence ? ZkWatch::kData : kind, path}] = true;
    if (!missed.has_value()) continue;
    if (auto finding = Expect({*missed, path}, /*restored=*/true)) return finding;
  }
  return std::nullopt;
}

std::optional<ZkFinding> ZkWatchChecker::Find(const ZkRequest& request, zk::Error error) {
  static constexpr std::pair<int32_t, ZkWatch> kTypes[] = {
      {1, ZkWatch::kChildren}, {2, ZkWatch::kData}, {4, ZkWatch::kPersistent}, {5, ZkWatch::kRecursive}};
  size_t found = 0;
  for (const auto& [type, kind] : kTypes) {
    if (ZkModeOf(request) != 3 && ZkModeOf(request) != type) continue;
    const Key key(kind, request.path);
    found += watches_.count(key);
    if (request.op == zk::OpCode::kRemoveWatches) watches_.erase(key);
  }
  if (error == (found > 0 ? zk::Error::kOk : zk::Error::kNoWatcher)) return std::nullopt;
  return ZkFinding{"zk.watch_order", absl::StrCat("has ", found, " watches for its ", ZkRequestText(request),
                                                  ", but got the code ", static_cast<int>(error))};
}

void ZkWatchChecker::Set(const ZkRequest& request, zk::Error error) {
  using zk::OpCode;
  if (request.op == OpCode::kAddWatch && error == zk::Error::kOk) {
    watches_[{ZkModeOf(request) == 1 ? ZkWatch::kRecursive : ZkWatch::kPersistent, request.path}] = false;
  } else if (request.watch && (error == zk::Error::kOk || (request.op == OpCode::kExists && IsValidZkPath(request.path)))) {
    const bool lists = request.op == OpCode::kGetChildren || request.op == OpCode::kGetChildren2;
    watches_[{lists ? ZkWatch::kChildren : ZkWatch::kData, request.path}] = false;
  }
}

uint64_t ZkWatchChecker::Bytes() const {
  std::set<std::string_view> paths;
  uint64_t bytes = 0;
  for (const auto& [key, restored] : watches_) {
    const std::string& path = key.second;
    const bool is_new_path = paths.insert(path).second;
    if (is_new_path) bytes += 200 + 2 * path.size();
  }
  return bytes;
}

}  // namespace bramah::sim
