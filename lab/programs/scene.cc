#include "lab/programs/scene.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "bramah/tree_cache.h"
#include "core/base/hash.h"

namespace bramah::programs {
namespace {

// The name of the only node that OpenWithRandomOptions creates below the scene's top.
constexpr char kDrawnNode[] = "/n";
// A path in a cell that the session does not belong to.
constexpr char kPathInOtherCell[] = "/ls/other/f";

// Returns whether each field of `stat` but the checksum agrees with the cell's view of the node.
bool StatDescribes(const Stat& stat, const cell::NodeView& node) {
  const bool same_kind = stat.directory == node.directory && stat.ephemeral == node.ephemeral && stat.both == node.both;
  const bool same_identity = stat.instance == node.instance.value() && stat.owner == node.owner.value();
  const bool same_contents = stat.size == node.content_length && stat.generation == node.content_generation &&
                             stat.written_at == node.content_changed.value() &&
                             absl::ToUnixNanos(stat.changed) == node.changed_at;
  const bool same_children = stat.children == node.children && stat.children_made == node.children_made &&
                             stat.children_changed_at == node.children_changed.value();
  const bool same_acls = stat.acl.read == node.acl_read && stat.acl.write == node.acl_write &&
                         stat.acl.change == node.acl_change && stat.acl_generation == node.acl_generation;
  const bool same_lock = stat.lock_holders == node.lock.holders.size() && stat.lock_waiters == node.lock.waiters.size() &&
                         stat.lock_shared == (node.lock.mode == v1::SHARED) && stat.fence == node.lock.generation.value() &&
                         stat.permits == node.lock.permits;
  return same_kind && same_identity && same_contents && same_children && same_acls && same_lock;
}

bool EntryDescribes(const Entry& entry, const cell::NodeView& node) {
  return entry.directory == node.directory && entry.ephemeral == node.ephemeral && entry.size == node.content_length &&
         entry.generation == node.content_generation && entry.instance == node.instance.value();
}

// The options may contradict each other.
OpenOptions DrawOpenOptions(Scene& scene) {
  constexpr uint64_t kLifetimes = 3;
  OpenOptions open{.change_acl = true, .parents = true};
  open.write = !scene.OneIn(6);
  open.create = scene.OneIn(2) ? Create::kMust : Create::kIfMissing;
  open.lock_delay = absl::Seconds(scene.Draw(4));
  open.directory = scene.OneIn(3);
  open.both = scene.OneIn(3);
  open.lifetime = static_cast<Lifetime>(scene.Draw(kLifetimes));
  open.contents.assign(scene.Draw(3), 'c');
  open.permits = static_cast<uint32_t>(scene.Draw(4));
  return open;
}

bool CreatesDirectory(const OpenOptions& open) { return open.directory || open.both; }

// A session can own only files, and a directory has contents only with `both`.
bool IsContradictory(const OpenOptions& open) {
  if (!CreatesDirectory(open)) return false;
  return open.lifetime == Lifetime::kWithSession || (!open.both && !open.contents.empty());
}

// Returns the number of permits of a node that was created with `open`, in which 0 means 1.
uint32_t PermitsAskedFor(const OpenOptions& open) { return std::max(open.permits, 1U); }

bool WasCreatedWith(const cell::NodeView& node, const OpenOptions& open) {
  const bool same_kind = node.directory == CreatesDirectory(open) && node.both == open.both;
  const bool same_lifetime =
      node.ephemeral == (open.lifetime == Lifetime::kWhileOpen) && bool{node.owner} == (open.lifetime == Lifetime::kWithSession);
  return same_kind && same_lifetime && node.lock.permits == PermitsAskedFor(open);
}

// Expects ListLocks to show one lock, which only the scene's session holds.
void ExpectLockListed(Scene& scene, uint32_t permits, bool shared, uint64_t fence) {
  scene.burst.Gives("ListLocks", scene.session.ListLocksAsync(scene.top), [=, &scene](const std::vector<LockInfo>& locks) {
    if (locks.size() != 1 || locks[0].holders.size() != 1) return false;
    const LockInfo& lock = locks[0];
    const LockParty& holder = lock.holders[0];
    const bool right_lock = lock.path == scene.top + kDrawnNode && lock.permits == permits && lock.waiter_count == 0;
    return right_lock && holder.session == scene.session.id() && holder.shared == shared && holder.fence == fence;
  });
}

// Acquires the lock of `handle`, which was opened with `open`. The drawn options may contradict `open`.
void LockWithRandomOptions(Scene& scene, Handle& handle, const OpenOptions& open) {
  Burst& burst = scene.burst;
  const bool is_semaphore = open.permits > 1;
  const bool wants_shared = scene.OneIn(3);
  LockOptions options{.shared = wants_shared && !is_semaphore};
  options.lock_delay = absl::Seconds(scene.Draw(2));
  options.ephemeral = scene.OneIn(4);
  const bool contradicts = options.lock_delay > open.lock_delay || (options.ephemeral && !scene.Node(kDrawnNode).ephemeral);
  if (is_semaphore) {
    burst.Fails("an Acquire of a semaphore", scene.session.AcquireAsync(scene.top + kDrawnNode), "other_permits");
  }
  if (contradicts) return burst.Fails("Acquire", handle.AcquireAsync(options), "bad_option");
  if (!open.write) return burst.Fails("Acquire", handle.AcquireAsync(options), "not_writable");
  burst.Gives("Acquire", handle.AcquireAsync(options), [&scene, options, open](Lock& granted) {
    const std::shared_ptr<Lock> lock = scene.burst.Keep(std::move(granted));
    ExpectLockListed(scene, PermitsAskedFor(open), options.shared, lock->fence());
    // The lock-delay of the handle counts, even if the Acquire has asked for a shorter one.
    const auto& holders = scene.Node(kDrawnNode).lock.holders;
    return holders.size() == 1 && absl::Nanoseconds(holders[0].lock_delay) == open.lock_delay;
  });
}

// Sets ACLs with a wrong generation, which has to fail, and then with the right one.
void SetAclsByGeneration(Scene& scene, Handle& handle) {
  const uint64_t generation = scene.Node(kDrawnNode).acl_generation;
  const auto new_generation = std::make_shared<uint64_t>();
  scene.burst.Fails("an outdated SetAcl", handle.SetAclAsync({.read = "x"}, {.generation = generation + 2}),
                    "generation_mismatch");
  const auto has_new_acls = [&scene, new_generation](const absl::Status&) {
    const cell::NodeView& node = scene.Node(kDrawnNode);
    return node.acl_read == "r" && node.acl_write == "w" && node.acl_generation == *new_generation;
  };
  scene.burst.Ends("SetAcl", handle.SetAclAsync({.read = "r", .write = "w"}, {.generation = generation}, new_generation.get()),
                   has_new_acls);
}

// Compares reads with the cell's state at the time of their results. That is sound because nothing changes the node meanwhile.
void CompareReadsWithCell(Scene& scene, Handle& handle, const std::string& contents) {
  Burst& burst = scene.burst;
  burst.Gives("Handle::GetStat", handle.GetStatAsync(), [&scene, contents](const Stat& stat) {
    return StatDescribes(stat, scene.Node(kDrawnNode)) && stat.checksum == Hash64(contents);
  });
  burst.Gives("GetStat", scene.session.GetStatAsync(scene.top),
              [&scene](const Stat& stat) { return StatDescribes(stat, scene.Node("")); });
  const auto as_of = std::make_shared<uint64_t>();
  const ReadOptions read{.stale = scene.OneIn(2), .as_of = as_of.get()};
  burst.Gives("List", scene.session.ListAsync(scene.top, read), [&scene, read, as_of](const std::vector<Entry>& entries) {
    const cell::NodeView& node = scene.Node(kDrawnNode);
    const bool has_position = *as_of != 0;
    return entries.size() == 1 && has_position == read.stale && EntryDescribes(entries[0], node);
  });
}

// Returns a callback for a subscription. Under the name `callback`, it hears "ok" or the word of the error.
auto HearStatus(Scene& scene, const char* callback) {
  return [&scene, callback](const auto& told) {
    if (told.ok()) return scene.Hear(callback, "ok");
    if (!absl::IsNotFound(StatusIn(told))) scene.allow_retry();
    scene.Hear(callback, Explain(StatusIn(told)).word);
  };
}

// Expects each kind of call to refuse `path` with the error `word`.
void PassBadPath(Scene& scene, const char* path, const char* word) {
  Burst& burst = scene.burst;
  Session& session = scene.session;
  burst.Fails("Read", ReadAsIfBlocking(session, std::string(path)), word);
  burst.Fails("Write", session.WriteAsync(path, ""), word);
  burst.Fails("Acquire", session.AcquireAsync(path), word);
  burst.Fails("ListLocks", session.ListLocksAsync(path), word);
  burst.Fails("RemoveTree", RemoveTreeAsync(session, path), word);
  burst.Fails("a Batch", Batch().IfAbsent(path).CommitAsync(session), word);
  for (const auto& call : {Handle::OpenAsync(session, path), JoinAsync(session, path, "m")}) {
    burst.Fails("Open", call, word);
  }
  for (const auto& call : {session.RemoveIfAsync(path, 1), MakeDirectoriesAsync(session, path)}) {
    burst.Fails("a change", call, word);
  }
}

// Makes calls that their options or the state of the tree forbid, and then removes the tree.
void MakeImpossibleCalls(Scene& scene, const std::string& file) {
  Burst& burst = scene.burst;
  Session& session = scene.session;
  for (const OpenOptions& bad : {OpenOptions{.lock_delay = -absl::Seconds(1)}, OpenOptions{.observe = true}}) {
    burst.Fails("Open", Handle::OpenAsync(session, file, bad), "bad_option");
  }
  burst.Fails("a Batch with parents", Batch().Write(file, "", {.parents = true}).CommitAsync(session), "bad_option");
  burst.Fails("a Write without parents", session.WriteAsync(scene.top + "/a/b", ""), "not_found");
  burst.Fails("an Acquire without parents", session.AcquireAsync(scene.top + "/a/b"), "not_found");

  burst.Succeeds("Write", session.WriteAsync(file, "text", {.parents = true}));
  burst.Fails("an Add to text", session.AddAsync(file, 1), "not_a_number");
  burst.Fails("a Join with a taken name", JoinAsync(session, scene.top, "f"), "exists");
  burst.Fails("MakeDirectories at a file", MakeDirectoriesAsync(session, file), "not_a_directory");
  burst.Ends("a named part", Batch().Create(file + "2").Create(file).Named("part").CommitAsync(session),
             [](const auto& result) { return Explain(result.status()).cause.starts_with("part "); });

  burst.Succeeds("MakeDirectories", MakeDirectoriesAsync(session, scene.top + "/d/d"));
  constexpr uint64_t kNodes = 4;  // the top, f, d and d/d: no failed call has created anything
  burst.Then([&scene] {
    scene.burst.Gives("SetTreeAcl", SetTreeAclAsync(scene.session, scene.top + "/d", {.change = "nobody"}),
                      [&scene](uint64_t below) { return below == 1 && scene.Node("/d/d").acl_change == "nobody"; });
  });
  burst.Then([&scene] {
    scene.burst.Fails("a denied SetTreeAcl", SetTreeAclAsync(scene.session, scene.top, {.read = "x"}), "denied_below");
  });
  burst.Then([&scene] {
    scene.burst.Gives("RemoveTree", RemoveTreeAsync(scene.session, scene.top), [](uint64_t count) { return count == kNodes; });
  });
}

// A keeper's subscriptions report bad arguments to their callbacks.
void SubscribeWithBadArguments(Scene& scene, const std::string& file) {
  Burst& burst = scene.burst;
  SessionKeeper& keeper = scene.keeper;
  burst.Keep(keeper.Lead(file, "", HearStatus(scene, "shared"), {.shared = true}));
  burst.Keep(keeper.Lead(file, "", HearStatus(scene, "permits"), {.permits = 2}));
  burst.Keep(keeper.Lead(file, "", HearStatus(scene, "timeout"), {.timeout = kCallTimeout}));
  burst.Keep(keeper.Join(scene.top, "a/b", "", HearStatus(scene, "name")));
  burst.Keep(keeper.Follow(kPathInOtherCell, HearStatus(scene, "cell")));
  for (const char* const callback : {"shared", "permits", "timeout", "name"}) {
    scene.ThenHears({{callback, "bad_option"}});
  }
  scene.ThenHears({{"cell", "wrong_cell"}});
}

template <class T>
void CancelInScene(Scene& scene, const Pending<T>& call) {
  scene.burst.Fails("a cancelled call", call, "cancelled");
  call.Cancel();
}

// Starts calls and cancels them. The scene's session holds the lock of `file`, which contains text.
void StartAndCancelCalls(Scene& scene, const std::string& file) {
  Session& session = scene.session;
  // This Acquire is given up by its timeout, after 1 microsecond to 16 ms.
  const absl::Duration timeout = absl::Microseconds(1 << scene.Draw(15));
  session.AcquireAsync(file, {.timeout = timeout});
  // A change that was sent may take effect although it is cancelled. This one cannot, and the others wait behind it unsent.
  CancelInScene(scene, session.RemoveIfAsync(file, 1'000));
  CancelInScene(scene, session.RemoveIfAsync(file, 2));
  CancelInScene(scene, session.WriteAsync(file, "cancelled"));
  CancelInScene(scene, LeadAsync(session, file, "cancelled"));
  CancelInScene(scene, JoinAsync(session, scene.top, "member"));
  CancelInScene(scene, RemoveTreeAsync(session, scene.top));
  // The Add fails, because the file holds no number. Its round trip gives the Lead time to reach the queue of the lock.
  const Pending<Lock> waiting = LeadAsync(session, file, "cancelled", {.timeout = absl::InfiniteDuration()});
  scene.burst.Ends("Add", session.AddAsync(file, 1), [&scene, waiting](const absl::StatusOr<int64_t>& sum) {
    CancelInScene(scene, waiting);
    return !sum.ok();
  });
}

// Returns the text under which FollowChanges hears an event.
std::string HeardEventText(Event event, uint64_t changes) { return absl::StrCat(event, " after ", changes); }

}  // namespace

std::string Scene::TopInCell() const { return top.substr(std::string_view("/ls/local").size()); }

const cell::NodeView& Scene::Node(const std::string& name) {
  if (FindSession(history, session) == nullptr) burst.MarkUnknown();
  return history.NodeAt(TopInCell() + name);
}

void Scene::Hear(const std::string& callback, const std::string& text) {
  heard[callback] = text;
  CheckHeard();
}

void Scene::CheckHeard() {
  if (session.state() == SessionState::kEnded) burst.MarkUnknown();
  if (!burst.unknown() && !std::ranges::includes(heard, awaited)) return;
  // The next step runs from a timer, and so not inside the callback of a subscription.
  host.After(absl::ZeroDuration(), [promise = all_heard] { promise.Set(absl::OkStatus()); });
}

void Scene::ThenHears(const std::map<std::string, std::string>& texts) {
  burst.Then([this, texts] {
    awaited = texts;
    all_heard = Pending<void>::Promise();
    burst.Succeeds("a callback", Pending<void>(all_heard));
    // FollowState begins with the present state, so the step also ends if everything was heard before.
    burst.Keep(session.FollowState([this](const SessionStatus&) { CheckHeard(); }));
  });
}

void OpenWithRandomOptions(Scene& scene) {
  Burst& burst = scene.burst;
  const OpenOptions& open = *burst.Keep(DrawOpenOptions(scene));
  const Pending<Handle> call = Handle::OpenAsync(scene.session, scene.top + kDrawnNode, open);
  if (IsContradictory(open)) return burst.Fails("a contradictory Open", call, "bad_option");
  std::optional<Handle>& handle = *burst.Keep(std::optional<Handle>());
  burst.Gives("Open", call, [&](Handle& opened) {
    const cell::NodeView& node = scene.Node(kDrawnNode);
    handle.emplace(opened);
    return handle->created() && WasCreatedWith(node, open);
  });
  // In some scenes, the later steps use a handle that has not created the node.
  burst.Then([&] {
    if (open.permits != 1) return;
    const OpenOptions again{.write = open.write, .change_acl = true, .lock_delay = open.lock_delay};
    burst.Yields("a second Open", Handle::OpenAsync(scene.session, scene.top + kDrawnNode, again), handle);
  });
  burst.Then([&] { LockWithRandomOptions(scene, *handle, open); });
  burst.Then([&] { SetAclsByGeneration(scene, *handle); });
  burst.Then([&] { burst.Succeeds("SetAcl", handle->SetAclAsync({.read = kEveryone})); });
  burst.Then([&] { CompareReadsWithCell(scene, *handle, open.contents); });
  burst.Then([&] { burst.Succeeds("SetAcl", handle->SetAclAsync({.write = kEveryone, .change = kNobody})); });
  burst.Then([&] { CompareReadsWithCell(scene, *handle, open.contents); });
  burst.Then([&] { burst.Fails("SetAcl", handle->SetAclAsync({.read = "x"}), "permission_denied"); });
}

void PassBadInput(Scene& scene) {
  PassBadPath(scene, kPathInOtherCell, "wrong_cell");
  PassBadPath(scene, "/ls/local/a//b", "bad_path");
  const std::string file = scene.top + "/f";
  MakeImpossibleCalls(scene, file);
  SubscribeWithBadArguments(scene, file);
}

void CancelCalls(Scene& scene) {
  Burst& burst = scene.burst;
  Session& session = scene.session;
  const std::string file = scene.top + "/f";
  std::optional<Lock>& lock = *burst.Keep(std::optional<Lock>());
  burst.Yields("Lead", LeadAsync(session, file, "kept", {.parents = true}), lock);
  burst.Then([&, file] { StartAndCancelCalls(scene, file); });
  // The cancelled Join has left no file.
  burst.Then([&] { burst.Keep(session.Follow(scene.top + "/member", HearStatus(scene, "member"))); });
  scene.ThenHears({{"member", "not_found"}});
  // No cancelled Lead takes the lock when it becomes free.
  burst.Then([&, file] {
    lock.reset();
    burst.Yields("Acquire", session.AcquireAsync(file, {.timeout = absl::InfiniteDuration()}), lock);
  });
  // No cancelled call has written or removed the file.
  burst.Then([&, file] { burst.Gives("Read", session.ReadAsync(file), [](File& read) { return read.contents == "kept"; }); });
}

void FollowChanges(Scene& scene) {
  Burst& burst = scene.burst;
  const std::string file = scene.top + "/d/f";
  const auto hear_file = [&scene](const auto& now) { scene.Hear("file", now.ok() ? now->contents : "gone"); };
  const auto hear_tree = [&scene](const auto& name, const auto& now) { scene.Hear(name, now ? now->contents : "gone"); };
  uint64_t& first_generation = *burst.Keep(uint64_t{0});
  const auto hear_event = [&](const Happening& now) {
    scene.Hear("event", HeardEventText(now.event, now.generation == 0 ? 0 : now.generation - first_generation));
  };
  burst.Keep(scene.session.Follow(file, hear_file));
  burst.Keep(TreeCache(scene.session, scene.top, hear_tree));

  // The node is a file, or a directory with contents.
  const OpenOptions create{
      .create = Create::kMust, .both = scene.OneIn(2), .lifetime = Lifetime::kWhileOpen, .contents = "1", .parents = true};
  std::optional<Handle>& owner = *burst.Keep(std::optional<Handle>());
  burst.Yields("Open", Handle::OpenAsync(scene.session, file, create), owner);
  const OpenOptions observe{.write = false, .events = kContentsChanged | kRemoved, .on_event = hear_event, .observe = true};
  std::optional<Handle>& observer = *burst.Keep(std::optional<Handle>());
  burst.Yields("Open", Handle::OpenAsync(scene.session, file, observe), observer);
  scene.ThenHears({{"file", "1"}, {"d/f", "1"}});

  const std::string contents(scene.Draw(2), '2');  // "" or "2"
  burst.Then([&, contents] {
    first_generation = owner->generation();
    burst.Gives("Write", owner->WriteAsync(contents), [&](uint64_t generation) { return generation == owner->generation() + 1; });
  });
  scene.ThenHears({{"file", contents}, {"d/f", contents}, {"event", HeardEventText(kContentsChanged, /*changes=*/1)}});

  burst.Then([&] { owner.reset(); });
  scene.ThenHears({{"file", "gone"}, {"d/f", "gone"}, {"event", HeardEventText(kRemoved, /*changes=*/0)}});
}

void RetryAfterDenial(Scene& scene) {
  Burst& burst = scene.burst;
  const OpenOptions create{.write = false,
                           .change_acl = true,
                           .create = Create::kMust,
                           .directory = true,
                           .acl = {.read = kNobody, .write = kNobody},
                           .parents = true};
  std::optional<Handle>& top = *burst.Keep(std::optional<Handle>());
  burst.Yields("Open", Handle::OpenAsync(scene.session, scene.top, create), top);
  burst.Then([&] {
    burst.Keep(scene.keeper.Join(scene.top + "/a/b", "m", "me", HearStatus(scene, "Join")));
    burst.Keep(scene.keeper.Lead(scene.top + "/l", "me", HearStatus(scene, "Lead")));
    burst.Keep(scene.keeper.FollowDirectory(scene.top, HearStatus(scene, "Follow")));
    const auto hear_tree = [&scene](const auto& name, const auto& now) { scene.Hear(name, now ? now->contents : ""); };
    const std::shared_ptr<TreeCache> tree = burst.Keep(TreeCache(scene.keeper, scene.top, hear_tree));
    burst.Fails("a TreeCache", tree->AwaitLoadedAsync(), "permission_denied");
  });
  for (const char* const callback : {"Join", "Lead", "Follow"}) {
    scene.ThenHears({{callback, "permission_denied"}});
  }
  burst.Then([&] { burst.Succeeds("SetAcl", top->SetAclAsync({.read = kEveryone, .write = kEveryone})); });
  scene.ThenHears({{"Join", "ok"}, {"Lead", "ok"}, {"Follow", "ok"}, {"a/b/m", "me"}, {"l", "me"}});
}

}  // namespace bramah::programs
