#include "cli/dashboard/master_poller.h"

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cli/base/zookeeper_text.h"
#include "core/base/problem.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

using TableRows = std::vector<std::vector<std::string>>;

constexpr Duration kMasterPatience = 2 * kSecond;
// Once the page tells of a failure. A master that does not serve yet keeps a session for each attempt that is given up.
constexpr Duration kOpeningPatience = 120 * kSecond;
constexpr Duration kLocksEvery = kSecond;
constexpr Duration kSessionsEvery = 10 * kSecond;  // the master logs each such request of an operator
constexpr Duration kWatchedFor = 5 * kSecond;
constexpr Duration kPollerNap = 50 * kMillisecond;

std::string ClientText(const std::string& address, uint64_t process_id) {
  return process_id == 0 ? Escaped(address) : absl::StrCat(Escaped(address), ", pid ", process_id);
}

TableRows RowsOfLocks(const v1::Outcome& page) {
  TableRows rows;
  for (const v1::LockStatus& lock : page.locks()) {
    const auto add = [&](const char* state, const auto& parties, uint32_t count) {
      for (const v1::LockParty& party : parties) {
        rows.push_back({Escaped(lock.path()), absl::StrCat(state, party.mode() == v1::SHARED ? ", shared" : ""),
                        party.has_age_ns() ? SecondsText(party.age_ns()) : "?", Escaped(party.principal()),
                        absl::StrCat(absl::Hex(party.session(), absl::kZeroPad16)),
                        ClientText(party.address(), party.process_id())});
      }
      const uint32_t listed = static_cast<uint32_t>(parties.size());
      if (count > listed)
        rows.push_back({Escaped(lock.path()), state, "", absl::StrCat("and ", count - listed, " more"), "", ""});
    };
    add("held", lock.holders(), lock.holder_count());
    if (lock.delay_ns() > 0)
      rows.push_back({Escaped(lock.path()), "lock-delay", SecondsText(lock.delay_ns() + kSecond - 1) + " more", "", "", ""});
    add("waiting", lock.waiters(), lock.waiter_count());
  }
  return rows;
}

TableRows RowsOfSessions(const v1::Outcome& page, SessionId own) {
  TableRows rows;
  for (const v1::SessionState& state : page.sessions()) {
    if (state.session() == own.value()) continue;
    const std::string holds_up = state.holds_up_ns() > 0 ? "delaying a write for " + SecondsText(state.holds_up_ns()) : "";
    const std::string remark = state.ending() ? "ending" : holds_up;
    rows.push_back({absl::StrCat(absl::Hex(state.session(), absl::kZeroPad16)), Escaped(state.principal()),
                    ClientText(state.address(), state.process_id()), SecondsText(state.lease_ns()),
                    std::to_string(state.handles()), std::to_string(state.locks()), std::to_string(state.waits()),
                    state.zookeeper() ? ZooKeeperText(state) : remark});
  }
  return rows;
}

}  // namespace

MasterPoller::MasterPoller(Context context) : context_(std::move(context)), thread_([this] { Run(); }) {}

MasterPoller::~MasterPoller() {
  stopping_ = true;
  thread_.join();
}

void MasterPoller::AddTo(Time now, nlohmann::ordered_json& data) {
  watched_at_ = now;
  const std::lock_guard lock(mutex_);
  data["locks"] = locks_.Json(net_real::Now());
  data["sessions"] = sessions_.Json(net_real::Now());
}

void MasterPoller::Run() {
  context_.timeout = kMasterPatience;
  context_.tls = nullptr;  // it belongs to another thread
  while (!stopping_) {
    const std::optional<Failure> failure = PollOneSession();
    context_.timeout = failure.has_value() ? kOpeningPatience : kMasterPatience;
    if (failure.has_value()) {
      const std::lock_guard lock(mutex_);
      locks_.problem = sessions_.problem = Problem{failure->cause, failure->remedy}.Line();
    }
    if (!stopping_) std::this_thread::sleep_for(std::chrono::nanoseconds(kLocksEvery / 2));
  }
}

std::optional<Failure> MasterPoller::PollOneSession() try {
  if (auto failure = OpenTls(context_)) return failure;
  CellSession session(context_, "local");
  if (auto failure = session.Open([this] { return stopping_.load(); })) return failure;
  Poll(session);
  return std::nullopt;
} catch (const std::system_error& error) {
  return net_real::FailureOfSystem(error);
}

// Until the session has ended, or a request gets no response. A new session finds a master at once, whereas this one may wait
// for its own cell until its grace period ends.
void MasterPoller::Poll(CellSession& session) {
  Time locks_due = 0;
  Time sessions_due = 0;
  while (!stopping_ && session.client().view().state != net_real::SessionState::kExpired) {
    const Time now = net_real::Now();
    const bool is_watched = watched_at_ != 0 && now < watched_at_ + kWatchedFor;
    if (is_watched && now >= locks_due) {
      if (!Read(session, v1::GET_LOCKS, locks_)) return;
      locks_due = net_real::Now() + kLocksEvery;
    } else if (is_watched && now >= sessions_due) {
      if (!Read(session, v1::GET_SESSIONS, sessions_)) return;
      sessions_due = now + kSessionsEvery;
    } else {
      session.client().RunUntil([] { return false; }, now + kPollerNap);
    }
  }
}

bool MasterPoller::Read(CellSession& session, v1::CommandKind kind, LiveTable& table) {
  const bool of_locks = kind == v1::GET_LOCKS;
  v1::Command request;
  request.set_kind(kind);
  if (of_locks) request.set_path("/");
  const v1::Outcome page = session.client().Call(request, kMasterPatience);
  const std::lock_guard lock(mutex_);
  if (page.code() == v1::TIMED_OUT || page.code() == v1::UNAVAILABLE) {
    locks_.problem = sessions_.problem = "No master is responding, so this list is out of date.";
    return false;
  }
  if (page.code() != v1::OK) {
    table.problem = FailureOfOutcome(page, "/ls/local").cause;
    return true;
  }
  table.rows = of_locks ? RowsOfLocks(page) : RowsOfSessions(page, session.client().view().session);
  table.read_at = net_real::Now();
  table.problem = page.own_only() ? "You are not an operator, so only your own sessions are listed." : "";
  if (page.more()) table.problem = absl::StrCat("There are more; see 'bramah ", of_locks ? "locks" : "sessions", " list'.");
  return true;
}

}  // namespace bramah::cli
