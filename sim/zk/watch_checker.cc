#include "sim/zk/watch_checker.h"

#include <iterator>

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
  Set(request, error);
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
    watch = once ? watches_.erase(watch) : std::next(watch);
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
    if (!missed.has_value()) watches_[{kind == ZkWatch::kAbsence ? ZkWatch::kData : kind, path}] = true;
    if (auto finding = missed.has_value() ? Expect({*missed, path}, true) : std::nullopt) return finding;
  }
  return std::nullopt;
}

void ZkWatchChecker::Set(const ZkRequest& request, zk::Error error) {
  using zk::OpCode;
  if (request.op == OpCode::kRemoveWatches) {
    std::erase_if(watches_, [&request](const auto& watch) { return watch.first.second == request.path; });
  } else if (request.op == OpCode::kAddWatch) {
    watches_[{request.watch ? ZkWatch::kRecursive : ZkWatch::kPersistent, request.path}] = false;
  } else if (request.watch && (error == zk::Error::kOk || request.op == OpCode::kExists)) {
    watches_[{request.op == OpCode::kGetChildren2 ? ZkWatch::kChildren : ZkWatch::kData, request.path}] = false;
  }
}

}  // namespace bramah::sim
