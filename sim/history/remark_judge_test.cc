#include "sim/history/remark_judge.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/keyed.h"
#include "sim/history/linearizability.h"
#include "sim/history/precedence.h"
#include "sim/history/testing/history_text.h"

namespace bramah::sim {
namespace {

// --------------------------------------------------------------------------------------------------------------- precedence

TEST(PrecedenceTest, PlacesEventsWithinTheirBounds) {
  Precedence events;
  const size_t first = events.AddLine(3);
  events.NotBefore(first, 5, 1);
  events.NotAfter(first + 2, 9, 2);
  EXPECT_FALSE(events.Settle().has_value());
  EXPECT_EQ(events.latest(first), 9u);
}

TEST(PrecedenceTest, NamesWhoIsLateAndWhoIsEarly) {
  Precedence events;
  const size_t first = events.AddLine(3);
  events.NotBefore(first, 10, 1);
  events.NotAfter(first + 2, 9, 2);
  const auto conflict = events.Settle();
  ASSERT_TRUE(conflict.has_value());
  EXPECT_EQ(conflict->late, 1u);
  EXPECT_EQ(conflict->early, 2u);
  EXPECT_FALSE(conflict->circle);
}

TEST(PrecedenceTest, FindsACircleAndTwoWhoSayIt) {
  Precedence events;
  const size_t line = events.AddLine(2);
  const size_t one = events.Add();
  const size_t other = events.Add();
  const size_t behind = events.Add();
  events.Before(line, one);
  events.Before(one, other);
  events.Before(other, one);
  events.Before(one, behind);
  events.NotBefore(one, 1, 7);
  events.NotBefore(other, 1, 8);
  events.NotBefore(behind, 1, 9);
  const auto conflict = events.Settle();
  ASSERT_TRUE(conflict.has_value());
  EXPECT_TRUE(conflict->circle);
  EXPECT_EQ(std::minmax(conflict->early, conflict->late), std::minmax(size_t{7}, size_t{8}));
}

// ----------------------------------------------------------------------------------------------- against the definition

constexpr uint64_t kInstance = 5;

// Draws that follow one another.
class RemarkDice {
 public:
  explicit RemarkDice(uint64_t seed) : seed_(seed) {}
  uint64_t Roll(uint64_t sides) {
    const uint64_t draw = Draw(seed_, 3, 4, ++ordinal_);
    return Below(draw, sides);
  }

 private:
  uint64_t seed_;
  uint64_t ordinal_ = 0;
};

// A file with a lock of one permit, as it is at one instant.
struct Node {
  uint64_t contents = 1;
  uint64_t acl = 1;
  uint64_t lock = 0;
  v1::LockMode mode = v1::FREE;
  v1::LockMode last = v1::FREE;  // in which it was held last
  auto Key() const { return std::tuple(contents, acl, lock, mode); }
};

// Operations of which the first are writes.
struct Calls {
  std::vector<Operation> writes;
  std::vector<Remark> remarks;
  size_t size() const { return writes.size() + remarks.size(); }
  uint64_t called(size_t i) const { return i < writes.size() ? writes[i].called : remarks[i - writes.size()].called; }
  uint64_t answered(size_t i) const { return i < writes.size() ? writes[i].answered : remarks[i - writes.size()].answered; }
  bool maybe(size_t i) const { return i >= writes.size() && remarks[i - writes.size()].maybe; }
};

// Tries all orders. A hold may end at any time. That one is over says nothing if nobody was ever told of it.
class Search {
 public:
  explicit Search(const Calls& calls) : calls_(calls) {
    for (const Remark& remark : calls.remarks) {
      if (remark.lock.kind == LockRemark::kOver) continue;
      generations_.insert(remark.lock.generation);
      told_.insert({remark.lock.generation, remark.lock.mode});
    }
  }

  bool From(uint32_t done, const Node& node) {
    if (Complete(done)) return true;
    if (!seen_.insert({done, node.Key()}).second) return false;
    Node free = node;
    free.mode = v1::FREE;
    if (node.mode != v1::FREE && From(done, free)) return true;
    uint64_t first_answer = UINT64_MAX;
    for (size_t i = 0; i < calls_.size(); ++i) {
      if (!(done >> i & 1)) first_answer = std::min(first_answer, calls_.answered(i));
    }
    for (size_t i = 0; i < calls_.size(); ++i) {
      if ((done >> i & 1) || calls_.called(i) > first_answer) continue;
      for (const Node& next : Apply(done, i, node)) {
        if (From(done | 1u << i, next)) return true;
      }
    }
    return false;
  }

 private:
  bool Complete(uint32_t done) const {
    for (size_t i = 0; i < calls_.size(); ++i) {
      if (!(done >> i & 1) && !calls_.maybe(i)) return false;
    }
    return true;
  }

  std::vector<Node> Apply(uint32_t done, size_t i, const Node& node) const {
    Node next = node;
    if (i < calls_.writes.size()) {
      if (calls_.writes[i].generation != ++next.contents) return {};
      return {next};
    }
    const Remark& remark = calls_.remarks[i - calls_.writes.size()];
    if (remark.content_generation != 0 && remark.content_generation != node.contents) return {};
    if (remark.acl.set) ++next.acl;
    if (remark.acl.generation != 0 && remark.acl.generation != next.acl) return {};
    if (remark.lock.kind == LockRemark::kInUse) return InUse(done, i, node) ? std::vector<Node>{next} : std::vector<Node>();
    return ApplyLock(remark.lock, node, next);
  }

  // Whoever has asked and was not granted yet may wait.
  bool InUse(uint32_t done, size_t refused, const Node& node) const {
    if (node.mode != v1::FREE) return true;
    for (size_t i = calls_.writes.size(); i < calls_.size(); ++i) {
      const LockRemark& lock = calls_.remarks[i - calls_.writes.size()].lock;
      const bool asks = lock.kind == LockRemark::kAsked || lock.asked != 0;
      if (asks && !(done >> i & 1) && calls_.called(i) < calls_.answered(refused)) return true;
    }
    return false;
  }

  std::vector<Node> ApplyLock(const LockRemark& lock, const Node& node, Node next) const {
    const bool so = node.lock == lock.generation && node.mode == lock.mode;
    const auto only_if = [&](bool fits) { return fits ? std::vector<Node>{next} : std::vector<Node>(); };
    switch (lock.kind) {
      case LockRemark::kNothing:
      case LockRemark::kInUse:
        return {next};
      case LockRemark::kShown:
        return only_if(so);
      case LockRemark::kOver:
        return only_if(!so && (node.lock >= lock.generation || !told_.contains({lock.generation, lock.mode})));
      case LockRemark::kReleased:
        if (lock.mode == v1::EXCLUSIVE) next.mode = v1::FREE;
        return only_if(so);
      case LockRemark::kAsked:
        return Grants(lock, node, next);
      case LockRemark::kHeld:
        if (so && (lock.asked == 0 || lock.mode == v1::SHARED)) return {next};
        next.lock = lock.generation;
        next.mode = lock.mode;
        return only_if(lock.asked != 0 && node.mode == v1::FREE && lock.generation > node.lock);
    }
    return {};
  }

  // Whatever an Acquire may have come to.
  std::vector<Node> Grants(const LockRemark& lock, const Node& node, Node next) const {
    std::vector<Node> all{next};
    next.mode = lock.mode;
    for (const uint64_t generation : generations_) {
      next.lock = generation;
      if (node.mode == v1::FREE && generation > node.lock) all.push_back(next);
    }
    return all;
  }

  const Calls& calls_;
  std::set<uint64_t> generations_;
  std::set<std::pair<uint64_t, v1::LockMode>> told_;
  std::set<std::pair<uint32_t, std::tuple<uint64_t, uint64_t, uint64_t, v1::LockMode>>> seen_;
};

// What a correct cell does to the lock for a call drawn.
void DrawLockCall(RemarkDice& dice, uint64_t position, Node& node, Remark& remark) {
  LockRemark& lock = remark.lock;
  lock.generation = node.lock;
  lock.mode = node.mode;
  lock.permits = 1;
  if (node.mode == v1::FREE && (node.lock == 0 || dice.Roll(4) > 0)) {
    node.last = node.mode = lock.mode = dice.Roll(3) == 0 ? v1::SHARED : v1::EXCLUSIVE;
    node.lock = lock.generation = position;
    lock.kind = LockRemark::kHeld;
    lock.asked = remark.called;
    lock.handle = HandleId(position);
  } else if (node.mode == v1::FREE) {
    lock.mode = node.last;
    lock.kind = LockRemark::kOver;
  } else if (dice.Roll(4) == 0) {
    lock.kind = LockRemark::kInUse;
    lock.generation = 0;
  } else if (node.mode == v1::SHARED && dice.Roll(2) == 0) {
    lock.kind = LockRemark::kHeld;
    lock.asked = remark.called;
  } else if (dice.Roll(2) == 0) {
    lock.kind = LockRemark::kReleased;
    if (node.mode == v1::EXCLUSIVE) node.mode = v1::FREE;
  } else {
    lock.kind = LockRemark::kHeld;
  }
}

void DrawCall(RemarkDice& dice, uint64_t position, Node& node, Remark& remark) {
  const uint64_t what = dice.Roll(6);
  if (what == 0) {
    remark.acl.set = true;
    remark.acl.generation = ++node.acl;
  } else if (what < 3) {
    remark.content_generation = node.contents;
    remark.acl.generation = node.acl;
    remark.lock = {LockRemark::kShown, node.mode, 0, 1, node.lock, 0, {}};
  } else {
    DrawLockCall(dice, position, node, remark);
  }
}

void Withhold(Remark& remark) {
  remark.maybe = true;
  remark.answered = UINT64_MAX;
  remark.acl.generation = 0;
  if (remark.lock.kind == LockRemark::kHeld) remark.lock = {LockRemark::kAsked, remark.lock.mode, 0, 1, 0, 0, {}};
}

// What a correct cell answers to random calls that overlap; some outcomes are withheld, and some answers are falsified.
Calls MakeCalls(uint64_t seed) {
  RemarkDice dice(seed);
  Calls calls;
  Node node;
  const uint64_t count = 3 + dice.Roll(5);
  const uint64_t stray = 1 + dice.Roll(60);
  const uint64_t withheld = dice.Roll(3);
  for (uint64_t i = 0; i < count; ++i) {
    const uint64_t instant = 200 + 20 * i;
    Remark remark;
    remark.client = static_cast<uint32_t>(i + 1);
    remark.kind = v1::GET_STAT;
    remark.instance = kInstance;
    remark.called = (instant - dice.Roll(stray)) * 64 + i;
    remark.answered = (instant + dice.Roll(stray)) * 64 + 32 + i;
    if (node.mode != v1::FREE && dice.Roll(6) == 0) node.mode = v1::FREE;
    if (dice.Roll(5) == 0) {
      Operation write;
      write.kind = Operation::kWrite;
      write.client = remark.client;
      write.instance = kInstance;
      write.generation = ++node.contents;
      write.called = remark.called;
      write.answered = remark.answered;
      calls.writes.push_back(write);
      continue;
    }
    DrawCall(dice, 10 + i, node, remark);
    const bool grants = remark.lock.kind == LockRemark::kHeld && remark.lock.asked != 0;
    if ((remark.acl.set || grants) && dice.Roll(4) < withheld) Withhold(remark);
    calls.remarks.push_back(remark);
  }
  for (uint64_t lies = calls.remarks.empty() ? 0 : dice.Roll(3); lies > 0; --lies) {
    Remark& victim = calls.remarks[dice.Roll(calls.remarks.size())];
    const uint64_t how = dice.Roll(4);
    if (how == 0 && victim.acl.generation != 0) victim.acl.generation = 1 + dice.Roll(3);
    if (how == 1 && victim.content_generation != 0) victim.content_generation = 1 + dice.Roll(2);
    if (how == 2 && victim.lock.generation != 0) victim.lock.generation = 10 + dice.Roll(count);
    if (how == 3 && !victim.maybe) victim.called = victim.answered - 1;
    if (victim.lock.asked != 0) victim.lock.asked = victim.called;
  }
  return calls;
}

// Generations that writes do not reach are refused elsewhere; here a read of one only must not be.
std::vector<Operation> WithReads(const Calls& calls) {
  Operation create;
  create.kind = Operation::kCreate;
  create.instance = kInstance;
  create.generation = 1;
  create.called = 1;
  create.answered = 2;
  std::vector<Operation> operations{create};
  operations.insert(operations.end(), calls.writes.begin(), calls.writes.end());
  for (const Remark& remark : calls.remarks) {
    if (remark.content_generation == 0) continue;
    Operation read;
    read.kind = Operation::kSee;
    read.instance = kInstance;
    read.generation = remark.content_generation;
    read.called = remark.called;
    read.answered = remark.answered;
    operations.push_back(read);
  }
  return operations;
}

std::string Written(const Calls& calls) {
  std::string text;
  for (const Operation& write : calls.writes) {
    text += Describe(write) + " " + std::to_string(write.called) + " .. " + std::to_string(write.answered) + "\n";
  }
  for (const Remark& remark : calls.remarks) {
    text += Describe(remark) + " " + std::to_string(remark.called) + " .. " + std::to_string(remark.answered) + " contents " +
            std::to_string(remark.content_generation) + " acl " + std::to_string(remark.acl.generation) +
            (remark.acl.set ? " set" : "") + " lock " + std::to_string(remark.lock.kind) + " " +
            v1::LockMode_Name(remark.lock.mode) + " " + std::to_string(remark.lock.generation) + " asked " +
            std::to_string(remark.lock.asked) + "\n";
  }
  return text;
}

// An Acquire of unknown outcome may be taken for a period whose mode nobody tells, and for others; and who was in the way of one
// that was refused is looked for without asking if that fits all the rest.
bool MayBeExcused(const Calls& calls) {
  return std::any_of(calls.remarks.begin(), calls.remarks.end(), [](const Remark& remark) {
    return remark.lock.kind == LockRemark::kAsked || remark.lock.kind == LockRemark::kInUse;
  });
}

TEST(RemarkJudgeTest, AgreesWithTheDefinitionOnSmallHistories) {
  uint64_t good = 0;
  uint64_t bad = 0;
  uint64_t excused = 0;
  for (uint64_t seed = 0; seed < 40'000; ++seed) {
    const Calls calls = MakeCalls(seed);
    const bool expected = Search(calls).From(0, Node());
    const HistoryVerdict verdict = JudgePath("/a", WithReads(calls), {}, kSearchSteps, calls.remarks);
    ++(expected ? good : bad);
    if ((verdict.kind == HistoryVerdict::kOk) == expected) continue;
    if (!expected && MayBeExcused(calls)) {
      ++excused;
      continue;
    }
    FAIL() << "seed " << seed << ": expected " << (expected ? "ok" : "bad") << ", judged " << verdict.message << "\n"
           << Written(calls);
  }
  EXPECT_GT(good, 10'000u);
  EXPECT_GT(bad, 5'000u);
  EXPECT_LT(excused, bad / 100);
}

// ---------------------------------------------------------------------------------------------------------------- limits

// 600 s of 100 clients that stat one file: a quadratic judge would not come back in the time of a quick test.
TEST(RemarkJudgeTest, JudgesLongHistories) {
  std::vector<Remark> remarks;
  uint64_t clock = 10;
  for (uint64_t i = 1; i <= 60'000; ++i) {
    Remark set;
    set.kind = v1::SET_ACL;
    set.instance = kInstance;
    set.called = ++clock;
    set.acl = {i + 1, true, {i, 0, 0}};
    Remark stat = set;
    stat.kind = v1::GET_STAT;
    stat.called = ++clock;
    stat.acl.set = false;
    stat.lock = {LockRemark::kShown, v1::FREE, 0, 1, 0, 0, {}};
    set.answered = ++clock;
    stat.answered = ++clock;
    remarks.push_back(set);
    remarks.push_back(stat);
  }
  const std::vector<Operation> operations = WithReads({});
  EXPECT_EQ(JudgePath("/a", operations, {}, kSearchSteps, remarks).kind, HistoryVerdict::kOk);
  remarks.back().acl.generation = 7;
  EXPECT_EQ(JudgePath("/a", operations, {}, kSearchSteps, remarks).kind, HistoryVerdict::kBad);
}

// ------------------------------------------------------------------------------------------------- what the library does

// Two clients that have opened one lock, and call one after the other.
class LockUsers {
 public:
  explicit LockUsers(bool reads_count) : history_(reads_count) {
    for (const uint32_t client : {1, 2}) {
      v1::Outcome opened = OfTheCell();
      opened.set_content_generation(1);
      opened.set_created(client == 1);
      Call(client, v1::OPEN, opened);
    }
  }

  static v1::Outcome OfTheCell() {
    v1::Outcome outcome;
    outcome.set_instance(kInstance);
    return outcome;
  }

  void Acquire(uint32_t client, uint64_t generation) {
    v1::Outcome granted;
    granted.set_lock_generation(generation);
    granted.set_lock_mode(v1::EXCLUSIVE);
    Call(client, v1::ACQUIRE, granted);
  }

  void Call(uint32_t client, v1::CommandKind kind, v1::Outcome outcome) {
    v1::Command command;
    command.set_kind(kind);
    command.set_open_flags(kind == v1::OPEN ? v1::OPEN_MAY_CREATE : 0);
    if (kind != v1::OPEN) command.set_handle(1);
    if (kind == v1::ACQUIRE) command.set_mode(v1::EXCLUSIVE);
    outcome.set_handle(1);
    outcome.set_seq(++calls_);
    outcome.set_permits(1);
    history_.Called(client, CallId(calls_), command, "/l");
    EXPECT_FALSE(history_.Answered(client, CallId(calls_), outcome).has_value());
  }

  HistoryVerdict::Kind Judge() {
    history_.Close();
    return JudgeHistory(history_).kind;
  }

 private:
  History history_;
  uint64_t calls_ = 0;
};

TEST(LockHistory, ALockMayPassOnBeforeItsReleaseOnlyAfterACancelledAcquireOfItsHandle) {
  for (const bool is_cancelled : {false, true}) {
    LockUsers users(/*reads_count=*/true);
    users.Acquire(1, 9);
    v1::Outcome cancelled;
    cancelled.set_code(v1::CANCELLED);
    if (is_cancelled) users.Call(1, v1::ACQUIRE, cancelled);
    users.Acquire(2, 12);
    users.Call(1, v1::RELEASE, LockUsers::OfTheCell());
    EXPECT_EQ(users.Judge(), is_cancelled ? HistoryVerdict::kOk : HistoryVerdict::kBad);
  }
}

TEST(LockHistory, OnlyAnOpenWithAModeExplainsAHolderThatNobodyWasToldOf) {
  const std::string seen = R"(
call c2 1 open /a create
answer c2 1 ok handle=1 instance=5 generation=1 created
call c2 2 stat /a handle=1
answer c2 2 ok instance=5 generation=1 value= acl=1 lock=9 exclusive holders=1
)";
  EXPECT_EQ(JudgeText("call c1 1 open /a exclusive" + seen).verdict.kind, HistoryVerdict::kOk);
  EXPECT_EQ(JudgeText("call c1 1 open /a" + seen).verdict.kind, HistoryVerdict::kBad);
  EXPECT_EQ(JudgeText(seen + "call c1 1 open /a exclusive").verdict.kind, HistoryVerdict::kBad);
}

// A client that holds a lock, in its belief and by its library, and another one that gets it.
HistoryVerdict::Kind JudgeALockGivenAgain(bool reads_count) {
  LockUsers users(reads_count);
  users.Acquire(1, 9);
  users.Call(1, v1::RELEASE, {});
  users.Acquire(2, 12);
  users.Acquire(1, 9);
  return users.Judge();
}

TEST(LyingHistory, ALockMayBeGivenAgainTooLateOnlyIfReadsDoNotCount) {
  EXPECT_EQ(JudgeALockGivenAgain(true), HistoryVerdict::kBad);
  EXPECT_EQ(JudgeALockGivenAgain(false), HistoryVerdict::kOk);
}

}  // namespace
}  // namespace bramah::sim
