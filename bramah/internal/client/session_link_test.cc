// Closing a session while calls are in flight, on a loop where the test decides when each response arrives.
#include "bramah/internal/client/session_link.h"

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "bramah/client.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

// Its client grants every request that was made before END_SESSION and, like the real one, rejects the later ones.
class ScriptedLoop : public Loop {
 public:
  void Post(std::function<void()> work) override { work(); }
  Time Now() const override { return 0; }
  void Count(int) override {}
  std::unique_ptr<Alarm> MakeAlarm() override { return std::make_unique<SilentAlarm>(); }
  std::unique_ptr<Client> MakeClient(net_real::ClientOptions) override { return std::make_unique<ScriptedClient>(*this); }

  // Delivers the oldest response; false if there is none.
  bool Respond() {
    if (responses_.empty()) return false;
    const std::function<void()> respond = std::move(responses_.front());
    responses_.pop_front();
    respond();
    return true;
  }

 private:
  struct SilentAlarm : Alarm {
    void Set(Time, std::function<void()>) override {}
    void Cancel() override {}
  };

  class ScriptedClient : public Client {
   public:
    explicit ScriptedClient(ScriptedLoop& loop) : loop_(loop) {}
    void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) override {
      v1::Outcome outcome;
      outcome.set_code(closing_ ? v1::SESSION_CLOSING : v1::OK);
      outcome.set_handle(1);
      outcome.set_permits(1);
      closing_ = closing_ || command.kind() == v1::END_SESSION;
      loop_.responses_.push_back([outcome, answer = std::move(answer)] { answer(outcome); });
    }
    const client::ClientView& view() const override { return view_; }

   private:
    ScriptedLoop& loop_;
    client::ClientView view_;
    bool closing_ = false;
  };

  std::deque<std::function<void()>> responses_;
};

class SessionLinkTest : public testing::Test {
 protected:
  void TearDown() override { CloseSession(); }

  void OpenSession() {
    Session::OpenAsync({.endpoints = {"127.0.0.1:1"}}).Then([this](absl::StatusOr<Session> opened) {
      if (opened.ok()) session_ = *std::move(opened);
    });
    loop_->Respond();
    result_.reset();
  }

  void CloseSession() {
    session_.reset();
    while (loop_->Respond()) continue;
  }

  // Stores the call's status in `result_` when it completes.
  template <class T>
  void Await(Pending<T> call) {
    call.Then([this](const auto& result) { result_ = StatusIn(result); });
  }

  const std::shared_ptr<ScriptedLoop> loop_ = std::make_shared<ScriptedLoop>();
  const Loop::Instead here_{loop_};
  std::optional<Session> session_;
  std::optional<absl::Status> result_;
};

TEST_F(SessionLinkTest, ACallInFlightIsAbortedAtWhicheverRequestTheSessionCloses) {
  const std::string path = "/ls/local/a";
  const std::map<std::string, std::function<void()>> calls = {
      {"Acquire", [&] { Await(session_->AcquireAsync(path)); }},
      {"Read", [&] { Await(session_->ReadAsync(path)); }},
      {"GetStat", [&] { Await(session_->GetStatAsync(path)); }},
      {"List", [&] { Await(session_->ListAsync(path)); }},
      {"Write", [&] { Await(session_->WriteAsync(path, "text")); }},
      {"Remove", [&] { Await(session_->RemoveAsync(path)); }},
      {"Lead", [&] { Await(LeadAsync(*session_, path, "address")); }},
      {"Join", [&] { Await(JoinAsync(*session_, path, "member")); }},
      {"RemoveTree", [&] { Await(RemoveTreeAsync(*session_, path)); }},
  };
  for (const auto& [name, start] : calls) {
    for (int responses = 0;; ++responses) {
      SCOPED_TRACE(name + " after " + std::to_string(responses) + " responses");
      OpenSession();
      ASSERT_TRUE(session_.has_value());
      start();
      for (int i = 0; i < responses; ++i) ASSERT_TRUE(loop_->Respond());
      const bool completed = result_.has_value();
      CloseSession();
      ASSERT_TRUE(result_.has_value());
      EXPECT_EQ(result_->code(), completed ? absl::StatusCode::kOk : absl::StatusCode::kAborted) << *result_;
      if (completed) break;
    }
  }
}

TEST_F(SessionLinkTest, ACallThatStartsAfterTheCloseFailsItsPrecondition) {
  OpenSession();
  ASSERT_TRUE(session_.has_value());
  absl::StatusOr<Handle> handle;
  Handle::OpenAsync(*session_, "/ls/local/a").Then([&handle](absl::StatusOr<Handle> opened) { handle = std::move(opened); });
  loop_->Respond();
  ASSERT_TRUE(handle.ok()) << handle.status();
  session_.reset();
  Await(handle->ReadAsync());
  CloseSession();
  ASSERT_TRUE(result_.has_value());
  EXPECT_TRUE(absl::IsFailedPrecondition(*result_)) << *result_;
}

}  // namespace
}  // namespace bramah
