#include "lab/programs/program.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "sim/plan/regions.h"

namespace bramah::programs {
namespace {

// The period of audits. It falls between the programs' own periods.
constexpr absl::Duration kAuditEvery = absl::Milliseconds(230);
// The wait before a second audit confirms unfinished work. It outlasts the short polls of the library and the daemons.
constexpr absl::Duration kAuditAgain = absl::Milliseconds(60);

Executor LaggingExecutor(SimulatedHost& host, const std::shared_ptr<size_t>& lagging) {
  return [&host, lagging](std::function<void()> work) {
    ++*lagging;
    host.After(absl::Microseconds(host.Random() % 40'000), [lagging, work = std::move(work)] {
      --*lagging;
      work();
    });
  };
}

}  // namespace

std::string CellName(uint32_t cell) { return absl::StrCat("cell", cell + 1); }

SessionKeeper KeeperIn(uint32_t cell, Executor executor) {
  Options options{.endpoints = {CellName(cell) + ":1"}, .timeout = kCallTimeout};
  options.executor = std::move(executor);
  return *SessionKeeper::Start(options);
}

void Expect(const sim::ProgramWorld& world, sim::CheckerIndex checker, bool holds, const std::string& otherwise) {
  world.reporter->Judged(checker);
  if (!holds) world.reporter->Report(sim::kCheckers[checker.value].id, world.now(), otherwise);
}

std::string TeamOf(const v1::Plan& plan) {
  std::string team;
  for (const v1::Program& program : plan.program()) absl::StrAppend(&team, program.client(), "\n");
  return team;
}

const cell::SessionView* FindSession(const sim::NodeHistory& history, const Session& session) {
  const auto found =
      std::ranges::find(history.sessions(), SessionId(std::stoull(session.id(), nullptr, 16)), &cell::SessionView::session);
  return found == history.sessions().end() ? nullptr : &*found;
}

void ReplaceAtOnce(const std::shared_ptr<Session>& session, const std::string& path, const OpenOptions& create) {
  Handle::OpenAsync(*session, path).Then([=](absl::StatusOr<Handle> node) {
    if (node.ok()) node->RemoveAsync().Then([node](const absl::Status&) {});
    Handle::OpenAsync(*session, path, create);
  });
}

void SetReadAcl(Session& session, const std::string& path, const std::string& acl) {
  Handle::OpenAsync(session, path, {.change_acl = true}).Then([acl](absl::StatusOr<Handle> node) {
    if (node.ok()) node->SetAclAsync({.read = acl}).Then([node](const absl::Status&) {});
  });
}

Program::Program(const Setting& setting, bool may_lag)
    : host_(setting.host),
      program_(setting.program),
      world_(setting.world),
      keeper_(KeeperIn(program_.cell(), may_lag && host_.Random() % 2 == 0 ? LaggingExecutor(host_, lagging_) : nullptr)),
      clients_(setting.clients),
      sessions_(keeper_.FollowSession([this](const std::shared_ptr<Session>& session) { OnSession(session); })) {
  for (const SimulatedClient* const client : clients_) openings_ += client->sessions();
  host_.After(kAuditEvery, [this] { Audit(/*suspects=*/false); });
}

void Program::OnSession(const std::shared_ptr<Session>& session) {
  const std::shared_ptr<Session> former = std::exchange(session_, session);
  if (former == nullptr) return;
  Expect(world_, "library.converges", FindSession(history(), *former) == nullptr || FindSession(history(), *session) == nullptr,
         program_.client() + "'s keeper has two sessions");
}

size_t Program::HandlesFor(const std::string& top) const {
  return 1 + static_cast<size_t>(
                 std::ranges::count_if(history().Below(top), [this](auto& path) { return history().Now(path).directory; }));
}

// Besides doing its own work, every program shows the state of its session, and closes the handles that it no longer needs.
std::string Program::FindLapse() const {
  const client::ClientView& view = *core().view();
  const SessionStatus shown = keeper_.status();
  std::string unfinished = OwnUnfinishedWork();
  if (!unfinished.empty() || shown.state != SessionState::kActive || awaits_acls_) return unfinished;
  if (core().open_handles() > HandlesMax()) return Await("library.converges", false, "it has left a handle open");
  const bool right = host_.Now() + shown.left == absl::Nanoseconds(view.lease_end) && shown.late == view.keepalive_overdue &&
                     shown.lease == absl::Nanoseconds(view.lease_length);
  return Await("library.converges", right, "its status differs from its session's");
}

void Program::AllowRetry() {
  const bool closely = host_.Now() - failed_at_ <= 3 * std::max(retry_pause_, absl::Seconds(1));
  failed_at_ = host_.Now();
  retry_pause_ = std::clamp(closely ? 2 * retry_pause_ : absl::ZeroDuration(), absl::Milliseconds(50), absl::Seconds(10));
  Allow(retry_pause_);
}

void Program::AllowAfterAclChange(const char* top, absl::Duration wait) {
  const uint64_t changed = history().acl_changed(top);
  if (changed != acl_changed_) allowed_for_acls_ = wait;
  acl_changed_ = changed;
}

void Program::Audit(bool suspects) {
  uint64_t openings = 0;
  uint64_t active = 0;
  bool waits = *lagging_ > 0;
  for (size_t cell = 0; cell < clients_.size(); ++cell) {
    const client::ClientView& view = *clients_[cell]->view();
    openings += clients_[cell]->sessions();
    active = FoldHash(active, view.state == client::SessionState::kActive ? view.session.value() : 0);
    waits = waits || world_.cells[cell].Owes(view, clients_[cell]->unanswered());
  }
  for (; openings_ < openings; ++openings_) AllowRetry();
  if (active != active_sessions_) AllowRetry();
  active_sessions_ = active;
  FindWaits();
  awaits_acls_ = allowed_for_acls_ > absl::ZeroDuration();
  const bool rests = waits || allowed_ > absl::ZeroDuration();
  if (rests) world_.reporter->NotJudged("library.converges", "the program waits for the cell, or for its next attempt");
  if (!rests && awaits_acls_) world_.reporter->NotJudged("library.converges", "a changed ACL need not show yet");
  std::string undone = rests ? "" : FindLapse();
  if (awaits_acls_ && !waits) allowed_for_acls_ -= kAuditEvery;
  awaits_acls_ = false;
  if (!waits) allowed_ -= kAuditEvery;
  if (suspects && !undone.empty()) {
    const std::string_view checker = sim::TakeChecker(undone, "library.converges");
    const auto number = static_cast<uint32_t>(std::stoul(program_.client().substr(1)));
    world_.reporter->Report(checker, world_.now(), absl::StrCat(program_.client(), " awaits nothing, but ", undone),
                            {sim::Subject::ForkedSession(number)});
  }
  suspects = !suspects && !undone.empty();
  host_.After(suspects ? kAuditAgain : kAuditEvery, [this, suspects] { Audit(suspects); });
}

bool Program::HasLock(uint32_t cell, const std::string& path) const {
  return std::ranges::count(world_.cells[cell].NodeAt(path).lock.holders, SessionIn(cell), &cell::HolderView::session) > 0;
}

bool Program::AwaitsLock(uint32_t cell, const std::string& path) const {
  return std::ranges::count(world_.cells[cell].NodeAt(path).lock.waiters, SessionIn(cell), &cell::WaiterView::session) > 0;
}

void Program::Soon(std::function<void()> work) {
  const uint64_t draw = host_.Random();
  const Duration delay = world_.plan.network().delay_max_ns() + sim::LongestLinkDelay(world_.plan);
  const auto longest = static_cast<uint64_t>(6 * delay + world_.plan.disk().sync_max_ns());
  host_.After(absl::Nanoseconds(draw / 4 % (1 + (longest >> draw % 4))), std::move(work));
}

void Program::Every(absl::Duration period, const std::function<void()>& work) {
  work();
  host_.After(period, [this, period, work] { Every(period, work); });
}

std::string Program::Await(sim::CheckerIndex checker, bool done, const std::string& what) const {
  world_.reporter->Judged(checker);
  return done ? "" : absl::StrCat(std::string(sim::kCheckers[checker.value].id), ": ", what);
}

}  // namespace bramah::programs
