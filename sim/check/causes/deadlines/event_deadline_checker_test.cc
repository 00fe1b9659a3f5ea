#include "sim/check/causes/deadlines/event_deadline_checker.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "sim/check/causes/testing/scripted_steps.h"

namespace bramah::sim {
namespace {

// The client watches /f, which another session changes at 1 s. An event may take 2.5 s.
class EventDeadlineCheckerTest : public ScriptedSteps {
 protected:
  static constexpr uint32_t kWatched = v1::EVENT_CONTENTS | v1::EVENT_LOCK_ACQUIRED;

  EventDeadlineCheckerTest() {
    cell_.Do(cell::OpenPath(writer_, 1, 1, "/f", cell::kFile));
    cell_.Do(cell::Watching(cell::OpenPath(session_, 1, 1, "/f", 0), kWatched));
    changes_.Follow(cell_.cell().tree());
    client_.watches = &watches_;
    Served(0, /*nonce=*/1);
  }

  void Change(const v1::Command& command, bool raises = true) {
    const cell::Applied& applied = cell_.Apply(command);
    ASSERT_EQ(applied.outcome.code(), v1::OK);
    const std::vector<cell::Notice> notices = raises ? applied.notices : std::vector<cell::Notice>();
    const CoreEvent event;
    for (const NodeChange& change : changes_.Follow(cell_.cell().tree()))
      checker_.AfterEntry({kSecond, ReplicaId(1), command, event, {}, out(), notices}, cell_.cell(), change, SessionId(session_));
  }
  std::string Step(Time at, const Input& input = TimerFired{}) {
    checker_.AfterStep(OfClient(at, input), requests_.Of(1), Epoch());
    return Reported();
  }
  std::string Served(Time at, uint64_t nonce) {
    v1::KeepAliveReply reply;
    reply.set_nonce(nonce);
    return Step(at, Arrival(1, reply));
  }

  const uint64_t writer_ = cell_.Session("writer");
  std::vector<client::Watch> watches_ = {{HandleId(1), kWatched, Position(), 1, Position(), false}};
  NodeChanges changes_;
  EventDeadlineChecker checker_{&settings_, disrupted_};
};

TEST_F(EventDeadlineCheckerTest, AnEventFallsDueAfterAFewRoundTrips) {
  Change(cell::Set(writer_, 2, 1, "a"));
  EXPECT_EQ(Step(3 * kSecond), "");
  EXPECT_EQ(Step(4 * kSecond), "event.delivery");
}

TEST_F(EventDeadlineCheckerTest, OneEventMayTellOfSeveralChanges) {
  Change(cell::Set(writer_, 2, 1, "a"));
  Change(cell::Set(writer_, 3, 1, "b"));
  watches_[0].content_generation = 3;
  EXPECT_EQ(Step(4 * kSecond), "");
}

TEST_F(EventDeadlineCheckerTest, EachChangeRaisesAnEventInTheCell) {
  Change(cell::Set(writer_, 2, 1, "a"), /*raises=*/false);
  Change(cell::Set(writer_, 3, 1, "b"));
  watches_[0].content_generation = 3;
  EXPECT_EQ(Step(kSecond), "event.delivery");
}

TEST_F(EventDeadlineCheckerTest, AfterADisruptionTheTimeBeginsWithTheNextAnswerAndNotWithACopy) {
  Change(cell::Set(writer_, 2, 1, "a"));
  disrupted_at_ = 2 * kSecond;
  EXPECT_EQ(Served(3 * kSecond, /*nonce=*/1), "");
  EXPECT_EQ(Step(8 * kSecond), "");
  EXPECT_EQ(Served(9 * kSecond, /*nonce=*/2), "");
  EXPECT_EQ(Step(12 * kSecond), "event.delivery");
}

TEST_F(EventDeadlineCheckerTest, AnEventOfALockIsOwedToo) {
  Change(cell::AcquireOf(writer_, 2, 1, v1::EXCLUSIVE));
  EXPECT_EQ(Step(4 * kSecond), "event.delivery");
}

TEST_F(EventDeadlineCheckerTest, AnEventOfALockMayBeLostInAFailover) {
  Change(cell::AcquireOf(writer_, 2, 1, v1::EXCLUSIVE));
  out().Event(CoreEvent::kMasterFailedOver);
  EXPECT_EQ(Step(4 * kSecond), "");
}

TEST_F(EventDeadlineCheckerTest, AKeptLockIsGivenBackWhenAnotherHandleWaits) {
  // The cell counts a lock for the handle 2, which the application does not hold.
  Do(cell::OpenPath(session_, 2, 2, "/f", cell::kFile));
  ASSERT_EQ(cell_.Do(cell::AcquireOf(session_, 3, 2, v1::EXCLUSIVE)), v1::OK);
  const auto check_at = [this](Time at) {
    checker_.CheckKeptLocks(OfClient(at), requests_.Of(1), cell_.cell());
    return Reported();
  };
  EXPECT_EQ(check_at(kSecond), "");
  EXPECT_EQ(check_at(5 * kSecond), "");
  ASSERT_EQ(cell_.Do(cell::AcquireOf(writer_, 2, 1, v1::EXCLUSIVE)), v1::QUEUED);
  EXPECT_EQ(check_at(6 * kSecond), "");
  EXPECT_EQ(check_at(8 * kSecond), "");
  EXPECT_EQ(check_at(9 * kSecond), "event.delivery");
}

}  // namespace
}  // namespace bramah::sim
