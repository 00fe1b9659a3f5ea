// Every wait of the library against every obstacle: it tells the cause in time, backs off, and recovers.
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "bramah/session_keeper.h"
#include "bramah/testing/wired_library.h"
#include "bramah/tree_cache.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

constexpr char kAwaited[] = "/ls/local/d";
constexpr char kAwaitedFile[] = "/ls/local/d/f";

// One wait of a program, and what it has been told.
struct Waiter {
  auto Listener() {
    return [this](const auto& result) { told.push_back(StatusIn(result)); };
  }

  std::vector<absl::Status> told;
  std::optional<Subscription> subscription;
  std::optional<TreeCache> tree;
  std::function<void()> ask = [] {};  // if it is told only on request
};

using BeginWait = std::function<void(SessionKeeper&, Waiter&)>;

template <class Call>
BeginWait Calling(Call call) {
  return [call](SessionKeeper& keeper, Waiter& waiter) {
    waiter.ask = [call, &keeper, &waiter] {
      keeper.GetSessionAsync().Then([call, &waiter](const auto& session) {
        session.ok() ? call(**session).Then(waiter.Listener()) : waiter.Listener()(session);
      });
    };
  };
}

// The rows of the table in bramah/waits.md.
const std::map<std::string, BeginWait> kWaits = {
    {"Read", Calling([](Session& session) { return session.ReadAsync(kAwaitedFile); })},
    {"Write", Calling([](Session& session) { return session.WriteAsync(kAwaitedFile, "1"); })},
    {"Open", Calling([](Session& session) { return Handle::OpenAsync(session, kAwaitedFile); })},
    {"Acquire", Calling([](Session& session) { return session.AcquireAsync("/ls/local/d/lock"); })},
    {"Follow", [](auto& keeper, Waiter& w) { w.subscription = keeper.Follow(kAwaitedFile, w.Listener()); }},
    {"FollowDirectory", [](auto& keeper, Waiter& w) { w.subscription = keeper.FollowDirectory(kAwaited, w.Listener()); }},
    {"FollowLeader", [](auto& keeper, Waiter& w) { w.subscription = keeper.FollowLeader(kAwaitedFile, w.Listener()); }},
    {"Lead", [](auto& keeper, Waiter& w) { w.subscription = keeper.Lead("/ls/local/d/primary", "a", w.Listener()); }},
    {"Join", [](auto& keeper, Waiter& w) { w.subscription = keeper.Join(kAwaited, "member", "", w.Listener()); }},
    {"TreeCache",
     [](auto& keeper, Waiter& w) {
       w.tree.emplace(keeper, kAwaited);
       w.ask = [&w] { w.tree->AwaitLoadedAsync().Then(w.Listener()); };
     }},
};

class WaitsTest : public testing::TestWithParam<std::string> {
 protected:
  WaitsTest() { wired_.Settle(); }

  void Begin() { kWaits.at(GetParam())(keeper_, waiter_); }
  // The latest message after asking and waiting; empty for a success.
  std::string ToldWithin(absl::Duration time) {
    waiter_.ask();
    wired_.Pass(time);
    return waiter_.told.empty() ? "nothing" : std::string(waiter_.told.back().message());
  }
  void ExpectCause(const std::string& cause) { EXPECT_THAT(ToldWithin(kTimeout * 1.1), testing::HasSubstr(cause)); }
  void ExpectFewRetries() {
    const uint64_t before = wired_.position();
    wired_.Pass(absl::Minutes(1));
    EXPECT_LE(wired_.position() - before, 60U) << "log entries";
  }
  void ExpectRecovery() {
    wired_.Pass(kLongestPause + kTimeout);
    EXPECT_EQ(ToldWithin(absl::Seconds(1)), "");
  }
  void SetAcls(const std::string& name) {
    for (Handle* const node : {&directory_, &file_})
      ASSERT_TRUE(wired_.Await(node->SetAclAsync({.read = name, .write = name})).ok());
  }

  static constexpr absl::Duration kTimeout = absl::Seconds(3);
  static constexpr absl::Duration kLongestPause = absl::Seconds(10);
  static constexpr absl::Duration kLease = absl::Seconds(4);
  static constexpr absl::Duration kGrace = absl::Seconds(45);

  WiredLibrary wired_;
  Session other_ = wired_.Open("bob");
  Lock leader_ = wired_.Await(LeadAsync(other_, kAwaitedFile, "bob", {.parents = true})).value();
  Handle directory_ = wired_.Await(Handle::OpenAsync(other_, kAwaited, {.change_acl = true})).value();
  Handle file_ = wired_.Await(Handle::OpenAsync(other_, kAwaitedFile, {.change_acl = true})).value();
  SessionKeeper keeper_ = SessionKeeper::Start(WiredLibrary::OptionsOf("ann", {.timeout = kTimeout, .lease = kLease})).value();
  Waiter waiter_;
};

TEST_P(WaitsTest, HearsOfAnOutageThatEndsItsSession) {
  Begin();
  EXPECT_EQ(ToldWithin(absl::Seconds(1)), "");
  wired_.loop().Cut("ann", true);
  wired_.Pass(kLease + kGrace + kTimeout);
  ExpectCause("no master answer");
  wired_.loop().Cut("ann", false);
  ExpectRecovery();
}

TEST_P(WaitsTest, HearsWhyThereIsNoSessionWhenItBegins) {
  wired_.loop().Cut("ann", true);
  wired_.Pass(absl::Minutes(2));
  Begin();
  ExpectCause("no master answer");
  wired_.loop().Cut("ann", false);
  ExpectRecovery();
}

TEST_P(WaitsTest, HearsOfTheJeopardyInWhichItBegins) {
  wired_.loop().Cut("ann", true);
  wired_.Pass(kLease);
  Begin();
  ExpectCause("no master answer");
  wired_.loop().Cut("ann", false);
  ExpectRecovery();
}

TEST_P(WaitsTest, HearsOfADenialAndBacksOff) {
  SetAcls("nobody");
  Begin();
  ExpectCause("ACL");
  ExpectFewRetries();
  ExpectCause("ACL");
  SetAcls("everyone");
  ExpectRecovery();
}

TEST_P(WaitsTest, RetriesSoonInANewSessionAlthoughItBackedOffLongAgo) {
  SetAcls("nobody");
  Begin();
  ExpectCause("ACL");
  wired_.Pass(absl::Minutes(1));
  SetAcls("everyone");
  ExpectRecovery();
  wired_.Pass(absl::Minutes(1));
  SetAcls("nobody");
  keeper_.Renew();
  wired_.Pass(absl::Milliseconds(500));
  SetAcls("everyone");
  wired_.Pass(absl::Seconds(2));
  EXPECT_EQ(ToldWithin(absl::Seconds(1)), "");
}

TEST_P(WaitsTest, HearsOfTheLimitOfHandlesAndBacksOff) {
  std::vector<Handle> handles;
  const auto open = [this] { return wired_.Await(Handle::OpenAsync(*keeper_.GetSession().value(), kAwaitedFile)); };
  for (absl::StatusOr<Handle> handle = open(); handle.ok(); handle = open()) handles.push_back(*handle);
  Begin();
  if (GetParam() != "Read" && GetParam() != "Write") {  // these need no handle
    ExpectCause("handle");
    ExpectFewRetries();
    ExpectCause("handle");
    handles.erase(handles.end() - 10, handles.end());
  }
  ExpectRecovery();
  keeper_.Renew();  // which is faster than closing each
  wired_.Settle();
}

std::vector<std::string> NamesOfWaits() {
  std::vector<std::string> names;
  names.reserve(kWaits.size());
  for (const auto& [name, begin] : kWaits) names.push_back(name);
  return names;
}

INSTANTIATE_TEST_SUITE_P(Each, WaitsTest, testing::ValuesIn(NamesOfWaits()), [](const auto& test) { return test.param; });

}  // namespace
}  // namespace bramah
