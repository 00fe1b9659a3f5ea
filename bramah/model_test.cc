// Random sequences of the public calls, with moves, destructions, time-outs, lost sessions and new masters, against what the
// headers promise. The model knows which objects the program has; what the cell should hold follows from that.
//
// The run is always the same. Others, or longer ones:
//   bazel test //bramah:model_test --test_env=RC_PARAMS='seed=7 max_success=5000'
#include <rapidcheck.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "core/base/testing/shrinking.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

#define BRAMAH_MODEL_ACTIONS(X)                                                                                              \
  X(Write)                                                                                                                   \
  X(Add)                                                                                                                     \
  X(Remove)                                                                                                                  \
  X(RemoveIf)                                                                                                                \
  X(RemoveAll) X(MakeDirectory) X(Read) X(OpenHandle) X(OpenBelow) X(JoinGroup) X(DropHandle) X(WriteHandle) X(RemoveHandle) \
      X(BatchHandle) X(BatchPath) X(Acquire) X(AcquireHandle) X(LeadAt) X(CancelWait) X(UseLock) X(Release) X(DropLock)      \
          X(Follow) X(DropSubscription) X(ReplaceSession) X(LoseSession) X(Restart)

#define BRAMAH_MODEL_NAME(name) #name,
constexpr std::array kActionNames = {BRAMAH_MODEL_ACTIONS(BRAMAH_MODEL_NAME)};
constexpr std::array kModelPaths = {"/a", "/b", "/d", "/d/x"};
constexpr std::array kPrincipals = {"ann", "bob"};
constexpr size_t kSlots = 3;

struct Action {
  size_t kind = 0;
  size_t who = 0;
  size_t slot = 0;
  size_t other = 0;  // a second slot
  size_t path = 0;
  size_t variant = 0;
  bool late = false;     // the call times out, and its requests arrive afterwards
  bool foreign = false;  // its path names another cell
};

Action DrawAction(uint64_t draw) {
  const auto take = [&draw](size_t count) { return std::exchange(draw, draw / count) % count; };
  return {take(kActionNames.size()), take(2),  take(kSlots), take(kSlots),
          take(kModelPaths.size()),  take(24), take(6) == 0, take(12) == 0};
}

std::ostream& operator<<(std::ostream& out, const Action& action) {
  return out << kActionNames.at(action.kind) << " by " << kPrincipals.at(action.who) << " " << kModelPaths.at(action.path)
             << " slots " << action.slot << "," << action.other << " variant " << action.variant << (action.late ? " late" : "")
             << (action.foreign ? " foreign" : "");
}

class Program {
 public:
  explicit Program(bool cache) : options_{.timeout = absl::Milliseconds(700), .open_timeout = absl::Seconds(10), .cache = cache} {
    for (const char* principal : kPrincipals) sessions_.push_back(wired_.Open(principal, options_));
  }

  // The first promise that is broken; empty: none.
  std::string Do(const Action& action) {
#define BRAMAH_MODEL_MEMBER(name) &Program::name,
    static constexpr std::array kActions = {BRAMAH_MODEL_ACTIONS(BRAMAH_MODEL_MEMBER)};
    action_ = action;
    before_ = Nodes();
    may_change_.clear();
    const std::vector<Certainty> certain = Certainties();
    (this->*kActions.at(action.kind))();
    wired_.Pass(absl::Seconds(action.late ? 2 : 0.1));
    CheckUnrelatedNodes();
    CheckCertainties(certain);
    CheckLocks();
    CheckHandles();
    CheckSubscriptions();
    return problem_;
  }

 private:
  struct Node {
    uint64_t instance = 0;
    uint64_t generation = 0;
    std::string contents;
    bool directory = false;
    bool ephemeral = false;
    uint32_t permits = 1;
    uint32_t holders = 0;
    uint32_t waiters = 0;
  };
  // A handle in the cell that the program is the reason for.
  struct Opened {
    size_t who = 0;
    std::string session;
    std::string path;
    uint64_t instance = 0;
  };
  struct HandleSlot {
    Handle handle;
    std::shared_ptr<Opened> opened;
    uint32_t permits = 0;  // as asked for
  };
  struct LockSlot {
    absl::StatusOr<Lock> lock;
    std::shared_ptr<Opened> opened;
    bool own_handle = false;
    bool released = false;
  };
  struct Told {
    bool wanted = true;
    std::optional<absl::StatusOr<File>> last;
  };
  struct SubscriptionSlot {
    Subscription subscription;
    Opened opened;
    std::shared_ptr<Told> told;
  };
  struct Certainty {
    Opened opened;
    absl::Duration until;
  };

  // ---- the cell
  std::map<std::string, Node> Nodes() const {
    std::map<std::string, Node> nodes;
    v1::Command read;
    read.set_kind(v1::GET_CONTENTS);
    for (const cell::NodeView& node : wired_.cell().View().nodes) {
      v1::Outcome file;
      wired_.cell().ReadNode(node.instance, read, file);
      nodes[node.path] = {node.instance.value(),
                          node.content_generation,
                          file.contents(),
                          node.directory,
                          node.ephemeral || node.owner,
                          node.lock.permits,
                          static_cast<uint32_t>(node.lock.holders.size()),
                          static_cast<uint32_t>(node.lock.waiters.size())};
    }
    return nodes;
  }
  bool Lives(const Opened& opened) const {
    const Session& session = sessions_[opened.who];
    return session.id() == opened.session && session.state() != SessionState::kEnded;
  }
  static bool Has(const std::map<std::string, Node>& nodes, const Opened& opened) {
    return nodes.contains(opened.path) && nodes.at(opened.path).instance == opened.instance;
  }

  // ---- calls
  void Need(bool holds, const std::string& promise) {
    if (!holds && problem_.empty()) problem_ = promise;
  }
  Session& session() { return sessions_[action_.who]; }
  std::string path() const { return kModelPaths.at(action_.path); }
  std::string name() const {
    return absl::StrCat("/ls/", action_.foreign ? "prod" : action_.variant % 2 == 0 ? "local" : "test", path());
  }
  std::string NextValue() { return std::to_string(++values_); }
  bool Bit(size_t number) const { return (action_.variant >> number & 1) != 0; }

  // `changes`: the nodes that it may change if it is not refused.
  template <class T>
  typename Pending<T>::Result Call(size_t who, const Pending<T>& call, const std::vector<std::string>& changes = {}) {
    wired_.loop().Cut(kPrincipals.at(who), action_.late);
    typename Pending<T>::Result result = wired_.Await(call);
    wired_.loop().Cut(kPrincipals.at(who), false);
    const absl::Status& status = StatusIn(result);
    Need(!absl::IsUnknown(status), "every call ends");
    Need(status.ok() || (!absl::IsInternal(status) && !Explain(status).remedy.empty()), "an error tells cause and remedy");
    if (status.ok() || action_.late) may_change_.insert(changes.begin(), changes.end());
    return result;
  }
  template <class T>
  typename Pending<T>::Result CallByName(const Pending<T>& call, const std::vector<std::string>& changes) {
    typename Pending<T>::Result result = Call(action_.who, call, action_.foreign ? std::vector<std::string>() : changes);
    if (action_.foreign) Need(absl::IsInvalidArgument(StatusIn(result)), "a path of another cell is refused");
    return result;
  }
  void NeedContents(const std::string& path, const std::string& value) {
    Need(Nodes()[path].contents == value, "a write that succeeds is there");
  }
  std::shared_ptr<Opened> NewOpened(size_t who, const std::string& path) const {
    return std::make_shared<Opened>(Opened{who, sessions_[who].id(), path, Nodes()[path].instance});
  }
  void KeepHandle(const absl::StatusOr<Handle>& handle, size_t who, const std::string& path, uint32_t permits = 0) {
    if (handle.ok()) handles_.at(action_.slot) = {*handle, NewOpened(who, path), permits};
  }
  // By assignment, while the source lives on.
  void KeepLock(absl::StatusOr<Lock> lock, const std::shared_ptr<Opened>& opened, bool own_handle, uint32_t permits) {
    if (!lock.ok()) return;
    Need(lock->held() && lock->fence() > 0, "a lock that was acquired is held");
    Need(permits == 0 || Nodes()[opened->path].permits == permits, "a lock has the permits that were asked for");
    std::optional<LockSlot>& slot = locks_.at(action_.slot);
    if (!slot.has_value()) {
      slot = {std::move(lock), opened, own_handle};
      return;
    }
    *slot->lock = *std::move(moved_locks_.emplace_back(std::move(lock)));
    slot->opened = opened;
    slot->own_handle = own_handle;
    slot->released = false;
  }
  void NeedBlame(const absl::Status& status, const std::string& path) {
    const bool others = std::any_of(locks_.begin(), locks_.end(), [&](const auto& slot) {
      return slot.has_value() && slot->lock->held() && slot->opened->path == path && slot->opened->session != blamed_;
    });
    Need(others || Explain(status).cause.find("another session") == std::string::npos, "a conflict blames who holds the lock");
  }
  LockOptions DrawLockOptions() const {
    return {.shared = action_.variant % 5 == 0,
            .permits = static_cast<uint32_t>(action_.variant % 3),
            .timeout = Bit(2) ? std::optional(absl::ZeroDuration()) : std::nullopt};
  }

  // ---- actions
  void Write() {
    const std::string value = NextValue();
    if (CallByName(session().WriteAsync(name(), value, {.parents = Bit(1)}), {path(), "/d"}).ok()) NeedContents(path(), value);
  }
  void Add() {
    const absl::StatusOr<int64_t> sum = CallByName(session().AddAsync(name(), 1), {path()});
    if (sum.ok()) NeedContents(path(), std::to_string(*sum));
  }
  void Remove() {
    const absl::Status status = CallByName(session().RemoveAsync(name(), {.force = Bit(0)}), {path()});
    if (status.ok()) Need(!Nodes().contains(path()), "a removal removes");
  }
  void RemoveIf() {
    const uint64_t generation = 1 + action_.variant % 3;
    const bool matches = before_.contains(path()) && before_[path()].generation == generation;
    const std::vector<std::string> changes(matches ? 1 : 0, path());
    Need(!CallByName(session().RemoveIfAsync(name(), generation), changes).ok() || matches, "RemoveIf compares");
  }
  void RemoveAll() {
    if (CallByName(RemoveTreeAsync(session(), name()), {path(), path() + "/x"}).ok())
      Need(!Nodes().contains(path()), "a tree goes");
  }
  void MakeDirectory() {
    if (CallByName(MakeDirectoriesAsync(session(), name()), {path(), "/d"}).ok()) Need(Nodes()[path()].directory, "it is made");
  }
  void Read() {
    const uint64_t position = wired_.position();
    const ReadOptions options{.stale = Bit(1)};
    const absl::StatusOr<File> file = CallByName(session().ReadAsync(name(), options), {});
    const absl::StatusOr<Stat> stat = CallByName(session().GetStatAsync(name(), options), {});
    const absl::StatusOr<std::vector<Entry>> children = CallByName(session().ListAsync(name(), options), {});
    if (action_.late || action_.foreign) return;
    Need(wired_.position() == position, "a read takes no log entry");
    const bool there = before_.contains(path());
    const Node node = there ? before_[path()] : Node();
    Need(stat.ok() == there && (!there || (stat->instance == node.instance && stat->lock_holders == node.holders)),
         "GetStat is true");
    Need(file.ok() == (there && !node.directory) && (!file.ok() || file->contents == node.contents), "Read is true");
    Need(children.ok() == node.directory && (!children.ok() || children->size() == before_.count(path() + "/x")), "List is true");
  }
  OpenOptions DrawOpenOptions() const {
    static constexpr std::array kLifetimes = {Lifetime::kUntilRemoved, Lifetime::kWhileOpen, Lifetime::kWithSession,
                                              Lifetime::kUntilRemoved};
    return {.create = action_.variant % 7 == 0 ? Create::kNever : Create::kIfMissing,
            .lock_delay = absl::Seconds(action_.variant == 23 ? -1 : 0),
            .directory = path() == "/d",
            .lifetime = kLifetimes.at(action_.variant / 6),
            .contents = action_.variant % 11 == 0 ? "0" : "",
            .permits = static_cast<uint32_t>(action_.variant % 3)};
  }
  void OpenHandle() {
    const OpenOptions options = DrawOpenOptions();
    KeepHandle(CallByName(Handle::OpenAsync(session(), name(), options), {path()}), action_.who, path(), options.permits);
  }
  void OpenBelow() {
    std::optional<HandleSlot> base = handles_.at(action_.other);
    if (!base.has_value() || base->opened->path != "/d") return;
    const size_t who = base->opened->who;
    KeepHandle(Call(who, base->handle.OpenBelowAsync("x", {.create = Create::kIfMissing}), {"/d/x"}), who, "/d/x");
  }
  void JoinGroup() {
    const std::string group = action_.foreign ? "/ls/prod/d" : "/ls/local/d";
    KeepHandle(CallByName(JoinAsync(session(), group, "x", NextValue()), {"/d", "/d/x"}), action_.who, "/d/x");
  }
  void DropHandle() { handles_.at(action_.slot).reset(); }
  // `call` changes the node of a handle, which has to be there and of the session `who`.
  template <class Begin>
  void ChangeThrough(std::optional<size_t> by, const Begin& begin) {
    std::optional<HandleSlot>& slot = handles_.at(action_.slot);
    if (!slot.has_value()) return;
    const Opened& opened = *slot->opened;
    const bool may = Lives(opened) && Has(before_, opened) && by.value_or(opened.who) == opened.who;
    const std::vector<std::string> changes(may ? 1 : 0, opened.path);
    Need(!Call(by.value_or(opened.who), begin(slot->handle), changes).ok() || may,
         "a handle works only in its session, on its node");
  }
  void WriteHandle() {
    ChangeThrough(std::nullopt, [this](Handle& handle) { return handle.WriteAsync(NextValue()); });
  }
  void RemoveHandle() {
    ChangeThrough(std::nullopt, [](Handle& handle) { return handle.RemoveAsync(); });
  }
  void BatchHandle() {
    ChangeThrough(action_.who, [this](Handle& handle) {
      Batch batch;
      if (action_.variant % 3 == 0) return batch.Write(handle, NextValue()).CommitAsync(session());
      return (action_.variant % 3 == 1 ? batch.IfThere(handle) : batch.Remove(handle)).CommitAsync(session());
    });
  }
  void BatchPath() {
    Batch batch;
    action_.variant % 3 == 0   ? batch.IfAbsent(name())
    : action_.variant % 3 == 1 ? batch.Write(name(), NextValue())
                               : batch.Remove(name());
    CallByName(batch.CommitAsync(session()), {path()}).IgnoreError();
  }
  void Acquire() {
    LockOptions options = DrawLockOptions();
    options.ephemeral = Bit(3);
    may_change_.insert(action_.foreign ? "" : path());  // the file is made before the lock is refused
    absl::StatusOr<Lock> lock = CallByName(session().AcquireAsync(name(), options), {});
    blamed_ = session().id();
    NeedBlame(lock.status(), path());
    KeepLock(std::move(lock), NewOpened(action_.who, path()), /*own_handle=*/true, std::max(options.permits, 1U));
  }
  void AcquireHandle() {
    std::optional<HandleSlot>& slot = handles_.at(action_.other);
    if (!slot.has_value()) return;
    LockOptions options = DrawLockOptions();
    if (action_.variant == 13) options.lock_delay = absl::Seconds(1);
    absl::StatusOr<Lock> lock = Call(slot->opened->who, slot->handle.AcquireAsync(options));
    Need(!lock.ok() || options.lock_delay == absl::ZeroDuration(), "a lock-delay is not ignored");
    blamed_ = slot->opened->session;
    NeedBlame(lock.status(), slot->opened->path);
    KeepLock(std::move(lock), slot->opened, /*own_handle=*/false, options.permits != 0 ? options.permits : slot->permits);
  }
  void LeadAt() {
    const std::string value = NextValue();
    may_change_.insert(action_.foreign ? "" : path());
    absl::StatusOr<Lock> lock = CallByName(LeadAsync(session(), name(), value), {});
    if (lock.ok()) NeedContents(path(), value);
    KeepLock(std::move(lock), NewOpened(action_.who, path()), /*own_handle=*/true, 1);
  }
  // At any step of the call; a lock that it gets first is dropped.
  void CancelWait() {
    const LockOptions for_ever{.timeout = absl::InfiniteDuration()};
    may_change_.insert(action_.foreign ? "" : path());
    Pending<Lock> call = Bit(4) ? LeadAsync(session(), name(), NextValue(), for_ever) : session().AcquireAsync(name(), for_ever);
    size_t steps = action_.variant * 3;
    wired_.loop().RunUntil([&steps] { return steps-- == 0; }, kSecond);
    call.Cancel();
    Call(action_.who, call).IgnoreError();
  }
  void UseLock() {
    std::optional<LockSlot>& slot = locks_.at(action_.slot);
    if (!slot.has_value()) return;
    const bool held = slot->lock->held();
    const std::vector<std::string> changes(held ? 1 : 0, slot->opened->path);
    Need(!Call(slot->opened->who, slot->lock->WriteAsync(NextValue()), changes).ok() || held, "a former holder does not write");
    Need(!Call(slot->opened->who, slot->lock->SequencerAsync()).ok() || held, "a former holder gets no sequencer");
  }
  void Release() {
    std::optional<LockSlot>& slot = locks_.at(action_.slot);
    if (!slot.has_value()) return;
    const bool held = slot->lock->held();
    const bool released = Call(slot->opened->who, slot->lock->ReleaseAsync()).ok();
    Need(action_.late || released == held, "Release tells whether the lock was held");
    slot->released = true;
  }
  void DropLock() { locks_.at(action_.slot).reset(); }
  void Follow() {
    const auto told = std::make_shared<Told>();
    Subscription subscription = session().Follow(name(), [this, told](const absl::StatusOr<File>& file) {
      Need(told->wanted, "no callback begins after its subscription has gone");
      told->last = file;
      if (absl::IsFailedPrecondition(file.status()) && action_.variant % 2 == 0) DropAllSubscriptions();
    });
    wired_.Settle();
    if (action_.foreign)
      Need(told->last.has_value() && absl::IsInvalidArgument(told->last->status()), "a path of another cell is refused");
    std::optional<SubscriptionSlot>& slot = subscriptions_.at(action_.slot);
    const Opened opened{action_.who, session().id(), path()};
    if (!slot.has_value()) {
      slot = {std::move(subscription), opened, told};
      return;
    }
    slot->subscription = std::move(moved_subscriptions_.emplace_back(std::move(subscription)));
    std::exchange(slot->told, told)->wanted = false;
    slot->opened = opened;
  }
  void DropSubscription() { Drop(subscriptions_.at(action_.slot)); }
  void DropAllSubscriptions() {
    for (std::optional<SubscriptionSlot>& slot : subscriptions_) Drop(slot);
  }
  static void Drop(std::optional<SubscriptionSlot>& slot) {
    if (slot.has_value()) std::exchange(slot, std::nullopt)->told->wanted = false;
  }
  void ReplaceSession() {
    session() = std::move(moved_sessions_.emplace_back(wired_.Open(kPrincipals.at(action_.who), options_)));
  }
  void LoseSession() {
    wired_.CutFor(kPrincipals.at(action_.who), absl::Seconds(20));
    wired_.Pass(absl::Seconds(3));
    Need(session().state() == SessionState::kEnded, "a session that has expired says so");
    ReplaceSession();
  }
  void Restart() {
    wired_.loop().cell().Restart();
    wired_.Pass(absl::Seconds(3));
  }

  // ---- promises
  void CheckUnrelatedNodes() {
    std::map<std::string, Node> after = Nodes();
    for (const auto& [path, node] : before_) {
      const bool vanished = node.ephemeral && !after.contains(path);
      const bool same =
          after.contains(path) && after[path].instance == node.instance && after[path].generation == node.generation;
      Need(same || vanished || may_change_.contains(path), "a call changes only what it names, and nothing if it is refused");
    }
    for (const auto& [path, node] : after)
      Need(before_.contains(path) || may_change_.contains(path), "a refused call makes nothing");
  }

  std::vector<Certainty> Certainties() const {
    std::vector<Certainty> all;
    for (const std::optional<LockSlot>& slot : locks_) {
      if (slot.has_value() && slot->lock->held()) all.push_back({*slot->opened, wired_.Now() + slot->lock->certain_for()});
    }
    return all;
  }
  // Of locks whose files another session has just removed. Afterwards their delays are over.
  void CheckCertainties(const std::vector<Certainty>& all) {
    const std::string kind = kActionNames.at(action_.kind);
    const std::optional<HandleSlot>& handle = handles_.at(action_.slot);
    const size_t remover = kind == "RemoveHandle" && handle.has_value() ? handle->opened->who : action_.who;
    bool any = false;
    for (const Certainty& certain : all) {
      if (Has(Nodes(), certain.opened) || !Lives(certain.opened)) continue;
      any = true;
      const bool removed = kind.starts_with("Remove") || kind.starts_with("Batch") || kind.ends_with("Session");
      if (!removed || certain.opened.who == remover || certain.until - wired_.Now() < absl::Seconds(1)) continue;
      wired_.Pass(certain.until - wired_.Now() - absl::Milliseconds(500));
      const LockOptions now{.timeout = absl::ZeroDuration(), .ephemeral = true};
      Need(!wired_.Await(sessions_[remover].AcquireAsync("/ls/local" + certain.opened.path, now)).ok(),
           "nobody gets a lock within the time for which it was certain");
    }
    if (any) wired_.Pass(absl::Seconds(15));
  }

  void CheckLocks() {
    const std::map<std::string, Node> nodes = Nodes();
    std::map<std::string, uint32_t> holders;
    for (const std::optional<LockSlot>& slot : locks_) {
      if (!slot.has_value()) continue;
      const bool held = !slot->released && Lives(*slot->opened) && Has(nodes, *slot->opened);
      Need(slot->lock->held() == held, "a lock is held until it is released, its session ends or its file is removed");
      if (held) ++holders[slot->opened->path];
    }
    for (const auto& [path, node] : nodes) {
      Need(node.holders == holders[path], "the cell has the holders that the program has");
      Need(node.waiters == 0, "a wait that has ended leaves the queue");
    }
  }

  void CheckHandles() {
    const std::map<std::string, Node> nodes = Nodes();
    std::set<std::shared_ptr<Opened>> opened;
    for (const std::optional<HandleSlot>& slot : handles_) {
      if (slot.has_value() && Lives(*slot->opened)) opened.insert(slot->opened);
    }
    for (const std::optional<LockSlot>& slot : locks_) {
      const bool closed = slot.has_value() && slot->own_handle && !slot->lock->held();
      if (slot.has_value() && Lives(*slot->opened) && !closed) opened.insert(slot->opened);
    }
    const auto follows = [this](const std::optional<SubscriptionSlot>& slot) { return slot.has_value() && Follows(*slot); };
    const auto wanted = opened.size() + static_cast<size_t>(std::count_if(subscriptions_.begin(), subscriptions_.end(), follows));
    Need(wired_.cell().session_count() == sessions_.size(), "the cell has the sessions that the program has");
    // A session that caches keeps some closed handles, but never of ephemeral nodes.
    Need(options_.cache ? wired_.CountHandles() >= wanted : wired_.CountHandles() == wanted,
         "the cell has the handles that the program has");
    for (const cell::NodeView& node : wired_.cell().View().nodes) {
      const auto keeps = [&node](const std::shared_ptr<Opened>& each) { return each->instance == node.instance.value(); };
      Need(!node.ephemeral || node.children > 0 || std::any_of(opened.begin(), opened.end(), keeps),
           "an ephemeral node goes with the program's last handle");
    }
  }

  bool Follows(const SubscriptionSlot& slot) const {
    const std::optional<absl::StatusOr<File>>& last = slot.told->last;
    return Lives(slot.opened) && last.has_value() && (last->ok() || absl::IsNotFound(last->status()));
  }
  void CheckSubscriptions() {
    std::map<std::string, Node> nodes = Nodes();
    for (const std::optional<SubscriptionSlot>& slot : subscriptions_) {
      if (!slot.has_value()) continue;
      const std::optional<absl::StatusOr<File>>& last = slot->told->last;
      if (!last.has_value()) return Need(false, "a subscription tells at once");
      const bool goes_on = last->ok() || absl::IsNotFound(last->status());
      Need(Lives(slot->opened) || !goes_on, "a subscription tells that its session has ended");
      if (!Follows(*slot)) continue;
      const bool there = nodes.contains(slot->opened.path);
      Need(last->ok() == there && (!there || (*last)->contents == nodes[slot->opened.path].contents),
           "a subscription tells the latest");
    }
  }

  WiredLibrary wired_;
  const Options options_;
  std::string problem_;
  Action action_;
  std::map<std::string, Node> before_;
  std::set<std::string> may_change_;
  std::string blamed_;  // the session whose Acquire was refused
  uint64_t values_ = 0;
  std::vector<Session> sessions_;
  std::array<std::optional<HandleSlot>, kSlots> handles_;
  std::array<std::optional<LockSlot>, kSlots> locks_;
  std::array<std::optional<SubscriptionSlot>, kSlots> subscriptions_;
  // What was moved from must hold nothing.
  std::vector<Session> moved_sessions_;
  std::vector<absl::StatusOr<Lock>> moved_locks_;
  std::vector<Subscription> moved_subscriptions_;
};

TEST(LibraryModel, AnySequenceOfCallsKeepsWhatTheHeadersPromise) {
  const auto shrink = [](const Shrinking<Action>& from) { return rc::makeSeq<WithoutChunk<Action>>(from); };
  const auto property = [&shrink](bool cache) {
    const std::vector<Action> actions = *ShrinkingSteps<Action>(DrawAction, shrink);
    Program program(cache);
    for (const Action& action : actions) {
      const std::string broken = program.Do(action);
      RC_ASSERT(broken == "");
    }
  };
  setenv("RC_PARAMS", "seed=1 max_success=500", /*replace=*/0);
  EXPECT_TRUE(rc::check(property));
}

}  // namespace
}  // namespace bramah
