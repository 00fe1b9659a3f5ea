#include "home.h"

#include <gtest/gtest.h>

#include "ring.h"

namespace gikv {
namespace {

// Time stands still, and no message arrives.
class SilentHost : public bramah::SimulatedHost {
 public:
  int number() const override { return 1; }
  absl::Duration Now() const override { return absl::ZeroDuration(); }
  uint64_t Random() override { return 0; }
  void After(absl::Duration, std::function<void()>) override {}
  void Send(int, std::string) override {}
  void Tell(std::string) override {}
  void Broken(std::string how) override { ADD_FAILURE() << how; }
};

class IdleProcess : public Process {
 public:
  using Process::Process;

 private:
  void Opened() override {}
  void Asked(const Message&) override {}
};

// Worker 1 is asked for a key while the two others are leaving, and neither answers.
class HomeTest : public testing::Test {
 protected:
  HomeTest() {
    home_.Begin(ring_, [this] { return holds_; });
    Record record;
    record.set_key("k");
    home_.Ask(Message::GET, record, "user", [this](const Record&) { ++answers_; });
  }

  const Ring ring_ = WithWorkers(WithWorkers(Ring(), {1, 2, 3}), {1});
  bool holds_ = true;
  int answers_ = 0;
  SilentHost host_;
  IdleProcess process_{host_};
  CellMap map_{process_};
  Records records_;
  Replicator replicator_{process_, records_};
  Home home_{process_, map_, records_, replicator_, 1};
};

TEST_F(HomeTest, ASearchEndsWhenThoseItWaitsForHaveLeft) {
  home_.Update(ring_);
  EXPECT_EQ(answers_, 0);
  home_.Update(Settled(ring_));
  EXPECT_EQ(answers_, 1);
}

TEST_F(HomeTest, NewsOfAnotherRingEndsNoSearch) {
  home_.Update(Settled(WithWorkers(ring_, {1})));
  EXPECT_EQ(answers_, 0);
}

TEST_F(HomeTest, WhoLostTheLockDuringASearchDoesNotAnswer) {
  holds_ = false;
  home_.Update(Settled(ring_));
  EXPECT_EQ(answers_, 0);
  EXPECT_TRUE(home_.ended());
}

}  // namespace
}  // namespace gikv
