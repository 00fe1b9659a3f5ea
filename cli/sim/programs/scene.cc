#include "cli/sim/programs/scene.h"

#include <algorithm>
#include <tuple>

#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "bramah/tree_cache.h"
#include "core/base/hash.h"

namespace bramah::programs {
namespace {

bool Describes(const Stat& stat, const cell::NodeView& node) {
  return std::tuple(stat.directory, stat.ephemeral, stat.both, stat.size, stat.generation, stat.instance, stat.owner,
                    stat.children, stat.children_made, stat.children_changed_at, stat.written_at, absl::ToUnixNanos(stat.changed),
                    stat.acl.read, stat.acl.write, stat.acl.change, stat.acl_generation, stat.lock_holders, stat.lock_waiters,
                    stat.lock_shared, stat.fence, stat.permits) ==
         std::tuple(node.directory, node.ephemeral, node.both, node.content_length, node.content_generation,
                    node.instance.value(), node.owner.value(), node.children, node.children_made, node.children_changed.value(),
                    node.content_changed.value(), node.changed_at, node.acl_read, node.acl_write, node.acl_change,
                    node.acl_generation, node.lock.holders.size(), node.lock.waiters.size(), node.lock.mode == v1::SHARED,
                    node.lock.generation.value(), node.lock.permits);
}

// Nothing changes the only node meanwhile.
void CompareReads(Scene& s, Handle& handle, const std::string& contents) {
  s.burst.Gives("Handle::GetStat", handle.GetStatAsync(),
                [&s, contents](const Stat& stat) { return Describes(stat, s.Node("/n")) && stat.checksum == Hash64(contents); });
  s.burst.Gives("GetStat", s.session.GetStatAsync(s.top), [&s](const Stat& stat) { return Describes(stat, s.Node("")); });
  const auto as_of = std::make_shared<uint64_t>();
  const ReadOptions read{.stale = s.Draw(2) == 0, .as_of = as_of.get()};
  s.burst.Gives("List", s.session.ListAsync(s.top, read), [&s, read, as_of](const std::vector<Entry>& all) {
    const cell::NodeView& node = s.Node("/n");
    return all.size() == 1 && read.stale == (*as_of != 0) &&
           std::tuple(all[0].directory, all[0].ephemeral, all[0].size, all[0].generation, all[0].instance) ==
               std::tuple(node.directory, node.ephemeral, node.content_length, node.content_generation, node.instance.value());
  });
}

void LockAnyhow(Scene& s, Handle& handle, const OpenOptions& open) {
  LockOptions options{.shared = s.Draw(3) == 0 && open.permits < 2};
  options.lock_delay = absl::Seconds(s.Draw(2));
  options.ephemeral = s.Draw(4) == 0;
  const bool bad = options.lock_delay > open.lock_delay || (options.ephemeral && !s.Node("/n").ephemeral);
  if (open.permits > 1) s.burst.Fails("an Acquire of a semaphore", s.session.AcquireAsync(s.top + "/n"), "other_permits");
  if (bad || !open.write) return s.burst.Fails("Acquire", handle.AcquireAsync(options), bad ? "bad_option" : "not_writable");
  s.burst.Gives("Acquire", handle.AcquireAsync(options), [&s, options, open](Lock& lock) {
    const uint64_t fence = s.burst.Keep(std::move(lock))->fence();
    s.burst.Gives("ListLocks", s.session.ListLocksAsync(s.top), [=, &s](const std::vector<LockInfo>& all) {
      if (all.size() != 1 || all[0].holders.size() != 1) return false;
      const LockParty& holder = all[0].holders[0];
      return std::tuple(all[0].path, all[0].permits, all[0].waiter_count, holder.session, holder.shared, holder.fence) ==
             std::tuple(s.top + "/n", std::max(open.permits, 1U), 0U, s.session.id(), options.shared, fence);
    });
    const auto& holders = s.Node("/n").lock.holders;
    return holders.size() == 1 && absl::Nanoseconds(holders[0].lock_delay) == open.lock_delay;
  });
}

// Returns a callback that hears the word of each status.
auto Hearing(Scene& s, const char* callback) {
  return [&s, callback](const auto& told) {
    if (!told.ok() && !absl::IsNotFound(StatusIn(told))) s.allow_retry();
    s.Hear(callback, told.ok() ? "ok" : Explain(StatusIn(told)).word);
  };
}

}  // namespace

const cell::NodeView& Scene::Node(const std::string& name) {
  if (FindSession(history, session) == nullptr) burst.Doubt();
  return history.NodeAt(top.substr(sizeof "/ls/local" - 1) + name);
}

void Scene::Hear(const std::string& callback, const std::string& text) {
  heard[callback] = text;
  if (session.state() == SessionState::kEnded) burst.Doubt();
  if (burst.unknown() || std::ranges::includes(heard, awaited))
    host.After(absl::ZeroDuration(), [promise = all_heard] { promise.Set(absl::OkStatus()); });
}

void Scene::ThenHears(const std::map<std::string, std::string>& texts) {
  burst.Then([this, texts] {
    awaited = texts;
    burst.Succeeds("a callback", Pending<void>(all_heard = {}));
    burst.Keep(session.FollowState([this](const SessionStatus&) { Hear("", ""); }));
  });
}

void OpenAnyhow(Scene& s) {
  OpenOptions& open = *s.burst.Keep(OpenOptions{.change_acl = true, .parents = true});
  open.write = s.Draw(6) != 0;
  open.create = s.Draw(2) == 0 ? Create::kMust : Create::kIfMissing;
  open.lock_delay = absl::Seconds(s.Draw(4));
  for (bool* const flag : {&open.directory, &open.both}) *flag = s.Draw(3) == 0;
  open.lifetime = static_cast<Lifetime>(s.Draw(3));
  open.contents.assign(s.Draw(3), 'c');
  open.permits = static_cast<uint32_t>(s.Draw(4));
  const bool directory = open.directory || open.both;
  const Pending<Handle> call = Handle::OpenAsync(s.session, s.top + "/n", open);
  if (directory && (open.lifetime == Lifetime::kWithSession || (!open.both && !open.contents.empty())))
    return s.burst.Fails("a contradictory Open", call, "bad_option");
  auto& handle = *s.burst.Keep(std::optional<Handle>());
  s.burst.Gives("Open", call, [&, directory](Handle& opened) {
    const cell::NodeView& node = s.Node("/n");
    return handle.emplace(opened).created() && node.directory == directory && node.both == open.both &&
           node.ephemeral == (open.lifetime == Lifetime::kWhileOpen) && node.lock.permits == std::max(open.permits, 1U) &&
           bool{node.owner} == (open.lifetime == Lifetime::kWithSession);
  });
  s.burst.Then([&] {
    const OpenOptions again{.write = open.write, .change_acl = true, .lock_delay = open.lock_delay};
    if (open.permits == 1) s.burst.Yields("a second Open", Handle::OpenAsync(s.session, s.top + "/n", again), handle);
  });
  s.burst.Then([&] { LockAnyhow(s, *handle, open); });
  s.burst.Then([&] {
    const auto after = std::make_shared<uint64_t>();
    const uint64_t before = s.Node("/n").acl_generation;
    s.burst.Fails("an outdated SetAcl", handle->SetAclAsync({"x"}, {.generation = before + 2}), "generation_mismatch");
    s.burst.Ends("SetAcl", handle->SetAclAsync({"r", "w"}, {.generation = before}, after.get()), [&s, after](const auto&) {
      const cell::NodeView& node = s.Node("/n");
      return node.acl_read == "r" && node.acl_write == "w" && node.acl_generation == *after;
    });
  });
  s.burst.Then([&] { CompareReads(s, *handle, open.contents); });
  s.burst.Then([&] { s.burst.Succeeds("SetAcl", handle->SetAclAsync({kEveryone, kEveryone, kNobody})); });
  s.burst.Then([&] { s.burst.Fails("SetAcl", handle->SetAclAsync({"x"}), "permission_denied"); });
}

void PassBadInput(Scene& s) {
  for (const auto& [path, word] : {std::pair("/ls/other/f", "wrong_cell"), {"/ls/local/a//b", "bad_path"}}) {
    s.burst.Fails("Read", ReadAsIfBlocking(s.session, std::string(path)), word);
    s.burst.Fails("Write", s.session.WriteAsync(path, ""), word);
    s.burst.Fails("Acquire", s.session.AcquireAsync(path), word);
    s.burst.Fails("ListLocks", s.session.ListLocksAsync(path), word);
    s.burst.Fails("RemoveTree", RemoveTreeAsync(s.session, path), word);
    s.burst.Fails("a Batch", Batch().IfAbsent(path).CommitAsync(s.session), word);
    for (const auto& call : {Handle::OpenAsync(s.session, path), JoinAsync(s.session, path, "m")})
      s.burst.Fails("Open", call, word);
    for (const auto& call : {s.session.RemoveIfAsync(path, 1), MakeDirectoriesAsync(s.session, path)})
      s.burst.Fails("a change", call, word);
  }
  const std::string file = s.top + "/f";
  for (const OpenOptions& bad : {OpenOptions{.lock_delay = -absl::Seconds(1)}, OpenOptions{.observe = true}})
    s.burst.Fails("Open", Handle::OpenAsync(s.session, file, bad), "bad_option");
  s.burst.Fails("a Batch with parents", Batch().Write(file, "", {.parents = true}).CommitAsync(s.session), "bad_option");
  s.burst.Fails("a Write without parents", s.session.WriteAsync(s.top + "/a/b", ""), "not_found");
  s.burst.Fails("an Acquire without parents", s.session.AcquireAsync(s.top + "/a/b"), "not_found");
  s.burst.Succeeds("Write", s.session.WriteAsync(file, "text", {.parents = true}));
  s.burst.Fails("an Add to text", s.session.AddAsync(file, 1), "not_a_number");
  s.burst.Fails("a Join with a taken name", JoinAsync(s.session, s.top, "f"), "exists");
  s.burst.Fails("MakeDirectories at a file", MakeDirectoriesAsync(s.session, file), "not_a_directory");
  s.burst.Ends("a named part", Batch().Create(file + "2").Create(file).Named("part").CommitAsync(s.session),
               [](const auto& result) { return Explain(result.status()).cause.starts_with("part "); });
  s.burst.Succeeds("MakeDirectories", MakeDirectoriesAsync(s.session, s.top + "/d/d"));
  s.burst.Then(
      [&] { s.burst.Gives("RemoveTree", RemoveTreeAsync(s.session, s.top), [](uint64_t count) { return count == 4; }); });
  s.burst.Keep(s.keeper.Lead(file, "", Hearing(s, "shared"), {.shared = true}));
  s.burst.Keep(s.keeper.Lead(file, "", Hearing(s, "permits"), {.permits = 2}));
  s.burst.Keep(s.keeper.Lead(file, "", Hearing(s, "timeout"), {.timeout = kCallTimeout}));
  s.burst.Keep(s.keeper.Join(s.top, "a/b", "", Hearing(s, "name")));
  s.burst.Keep(s.keeper.Follow("/ls/other/f", Hearing(s, "cell")));
  for (const char* const callback : {"shared", "permits", "timeout", "name"}) s.ThenHears({{callback, "bad_option"}});
  s.ThenHears({{"cell", "wrong_cell"}});
}

// Calls are cancelled before their turn, in their first request, or in the queue of a lock. They leave nothing behind.
void CancelCalls(Scene& s) {
  const std::string file = s.top + "/f";
  const auto cancel = [&s](const auto& call) {
    s.burst.Fails("a cancelled call", call, "cancelled");
    call.Cancel();
  };
  auto& lock = *s.burst.Keep(std::optional<Lock>());
  s.burst.Yields("Lead", LeadAsync(s.session, file, "kept", {.parents = true}), lock);
  s.burst.Then([=, &s] {
    s.session.AcquireAsync(file, {.timeout = absl::Microseconds(1 << s.Draw(15))});
    cancel(s.session.RemoveIfAsync(file, 2));
    cancel(s.session.WriteAsync(file, "cancelled"));
    cancel(LeadAsync(s.session, file, "cancelled"));
    cancel(JoinAsync(s.session, s.top, "member"));
    cancel(RemoveTreeAsync(s.session, s.top));
    const Pending<Lock> waiting = LeadAsync(s.session, file, "cancelled", {.timeout = absl::InfiniteDuration()});
    s.burst.Ends("Add", s.session.AddAsync(file, 1), [=](const auto& sum) { return cancel(waiting), !sum.ok(); });
  });
  s.burst.Then([&s] { s.burst.Keep(s.session.Follow(s.top + "/member", Hearing(s, "member"))); });
  s.ThenHears({{"member", "not_found"}});
  s.burst.Then([&, file] {
    lock.reset();
    s.burst.Yields("Acquire", s.session.AcquireAsync(file, {.timeout = absl::InfiniteDuration()}), lock);
  });
  s.burst.Then(
      [&, file] { s.burst.Gives("Read", s.session.ReadAsync(file), [](File& read) { return read.contents == "kept"; }); });
}

// No kind of watch keeps the ephemeral node, which may be a directory with contents.
void FollowChanges(Scene& s) {
  const std::string file = s.top + "/d/f";
  s.burst.Keep(s.session.Follow(file, [&s](const auto& now) { s.Hear("file", now.ok() ? now->contents : "gone"); }));
  s.burst.Keep(
      TreeCache(s.session, s.top, [&s](const auto& name, const auto& now) { s.Hear(name, now ? now->contents : "gone"); }));
  auto& owner = *s.burst.Keep(std::optional<Handle>());
  const OpenOptions create{
      .create = Create::kMust, .both = s.Draw(2) == 0, .lifetime = Lifetime::kWhileOpen, .contents = "1", .parents = true};
  s.burst.Yields("Open", Handle::OpenAsync(s.session, file, create), owner);
  const auto hear = [&s](const Happening& now) { s.Hear("event", absl::StrCat(now.event, " at ", now.generation)); };
  const OpenOptions observe{.write = false, .events = kContentsChanged | kRemoved, .on_event = hear, .observe = true};
  s.burst.Yields("Open", Handle::OpenAsync(s.session, file, observe), *s.burst.Keep(std::optional<Handle>()));
  s.ThenHears({{"file", "1"}, {"d/f", "1"}});
  const std::string contents(s.Draw(2), '2');
  s.burst.Then(
      [&, contents] { s.burst.Gives("Write", owner->WriteAsync(contents), [](uint64_t number) { return number == 2; }); });
  s.ThenHears({{"file", contents}, {"d/f", contents}, {"event", "1 at 2"}});
  s.burst.Then([&] { owner.reset(); });
  s.ThenHears({{"file", "gone"}, {"d/f", "gone"}, {"event", "4 at 0"}});
}

void RetryAfterDenial(Scene& s) {
  auto& top = *s.burst.Keep(std::optional<Handle>());
  const OpenOptions create{
      .write = false, .change_acl = true, .create = Create::kMust, .directory = true, .acl = {kNobody, kNobody}, .parents = true};
  s.burst.Yields("Open", Handle::OpenAsync(s.session, s.top, create), top);
  s.burst.Then([&] {
    s.burst.Keep(s.keeper.Join(s.top + "/a/b", "m", "me", Hearing(s, "Join")));
    s.burst.Keep(s.keeper.Lead(s.top + "/l", "me", Hearing(s, "Lead")));
    s.burst.Keep(s.keeper.FollowDirectory(s.top, Hearing(s, "Follow")));
    const auto hear = [&s](const auto& name, const auto& now) { s.Hear(name, now ? now->contents : ""); };
    s.burst.Fails("a TreeCache", s.burst.Keep(TreeCache(s.keeper, s.top, hear))->AwaitLoadedAsync(), "permission_denied");
  });
  for (const char* const callback : {"Join", "Lead", "Follow"}) s.ThenHears({{callback, "permission_denied"}});
  s.burst.Then([&] { s.burst.Succeeds("SetAcl", top->SetAclAsync({kEveryone, kEveryone})); });
  s.ThenHears({{"Join", "ok"}, {"Lead", "ok"}, {"Follow", "ok"}, {"a/b/m", "me"}, {"l", "me"}});
}

}  // namespace bramah::programs
