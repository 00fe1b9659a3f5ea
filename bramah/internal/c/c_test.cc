// The C interface on a real cell, with threads. The sanitizers run these tests.
#include "bramah/c.h"

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "bramah/testing/library_cell.h"

namespace bramah {
namespace {

using OwnedCall = std::unique_ptr<bramah_call, decltype([](bramah_call* call) { bramah_call_free(call); })>;

constexpr int64_t kCallPatience = 60'000'000'000;
constexpr char kCLock[] = "/ls/local/lock";
constexpr char kCFile[] = "/ls/local/file";

OwnedCall Awaited(bramah_call* call) {
  bramah_call_wait(call, kCallPatience);
  return OwnedCall(call);
}

// Returns "ok", or the word of the error, which has to have a cause and a remedy.
std::string WordOfCall(bramah_call* started) {
  const OwnedCall call = Awaited(started);
  if (bramah_call_wait(call.get(), 0) == BRAMAH_OK) return "ok";
  EXPECT_STRNE(bramah_call_cause(call.get()), "");
  EXPECT_STRNE(bramah_call_remedy(call.get()), "");
  return bramah_call_word(call.get());
}

std::string TextIn(const OwnedCall& call, int field, size_t row = 0) {
  size_t length = 0;
  const char* const bytes = bramah_call_bytes(call.get(), row, field, &length);
  return {bytes, length};
}

template <class Struct>
Struct Sized() {
  Struct sized{};
  sized.size = sizeof(Struct);
  return sized;
}

class CInterfaceTest : public LibraryCell {
 protected:
  void SetUp() override {
    LibraryCell::SetUp();
    options_.endpoints = endpoints_.at(0).c_str();
    options_.timeout = kCallPatience;
    opened_ = Awaited(bramah_open(&options_));
    session_ = bramah_call_session(opened_.get());
    ASSERT_NE(session_, nullptr) << bramah_call_cause(opened_.get());
  }
  void TearDown() override {
    WordOfCall(bramah_close(session_));
    opened_ = nullptr;
    LibraryCell::TearDown();
  }

  // Returns one call of each operation that needs an object, with these objects and this text.
  static std::vector<bramah_call*> EachOperation(bramah_session* session, bramah_lock* lock, const char* text) {
    auto step = Sized<bramah_step>();
    step.kind = BRAMAH_STEP_REMOVE;
    step.path = text;
    return {bramah_acquire(session, text, nullptr),
            bramah_lead(session, text, text, nullptr),
            bramah_list_locks(session, text),
            bramah_read(session, text, 0),
            bramah_stat(session, text, 0),
            bramah_list(session, text, 0),
            bramah_write(session, text, text, 1, nullptr),
            bramah_add(session, text, 1, 0, 9),
            bramah_remove(session, text),
            bramah_remove_if(session, text, 1),
            bramah_make_directories(session, text),
            bramah_remove_tree(session, text),
            bramah_commit(session, &step, 1),
            bramah_join(session, text, text == nullptr ? text : "name", text, 1),
            bramah_lock_write(lock, text, 1)};
  }

  bramah_options options_ = Sized<bramah_options>();
  OwnedCall opened_;
  bramah_session* session_ = nullptr;
};

TEST_F(CInterfaceTest, ResultsAreReadByRowAndField) {
  ASSERT_EQ(WordOfCall(bramah_write(session_, kCFile, "a\0b", 3, nullptr)), "ok");
  ASSERT_EQ(WordOfCall(bramah_write(session_, "/ls/local/empty", nullptr, 0, nullptr)), "ok");
  const OwnedCall read = Awaited(bramah_read(session_, kCFile, 0));
  EXPECT_EQ(TextIn(read, BRAMAH_FIELD_CONTENTS), std::string("a\0b", 3));
  EXPECT_EQ(bramah_call_number(read.get(), 0, BRAMAH_FIELD_GENERATION), 1U);
  EXPECT_EQ(TextIn(read, BRAMAH_FIELD_CONTENTS, 1) + TextIn(read, BRAMAH_FIELD_NAME) + TextIn(read, -7), "");
  EXPECT_EQ(bramah_call_lock(read.get()), nullptr);
  const OwnedCall list = Awaited(bramah_list(session_, "/ls/local", 0));
  ASSERT_EQ(bramah_call_rows(list.get()), 2U);
  EXPECT_EQ(TextIn(list, BRAMAH_FIELD_NAME, 1), "file");
  EXPECT_EQ(bramah_call_number(list.get(), 1, BRAMAH_FIELD_SIZE), 3U);
  std::vector<uint64_t> sizes(2);
  bramah_call_numbers(list.get(), BRAMAH_FIELD_SIZE, sizes.data());
  EXPECT_EQ(sizes[1], 3U);
  const std::string names = TextIn(list, BRAMAH_FIELD_NAME, 0) + '\0' + "file" + '\0';
  std::string room(names.size(), '?');
  EXPECT_EQ(bramah_call_texts(list.get(), BRAMAH_FIELD_NAME, room.data(), room.size() - 1), names.size());
  EXPECT_EQ(room, std::string(names.size(), '?'));
  EXPECT_EQ(bramah_call_texts(list.get(), BRAMAH_FIELD_NAME, room.data(), room.size()), names.size());
  EXPECT_EQ(room, names);
}

TEST_F(CInterfaceTest, ANullArgumentIsAnError) {
  const OwnedCall held = Awaited(bramah_acquire(session_, kCLock, nullptr));
  for (const auto& calls :
       {EachOperation(nullptr, nullptr, kCFile),
        EachOperation(session_, bramah_call_lock(held.get()), nullptr),
        {bramah_close(nullptr), bramah_abandon(nullptr), bramah_status(nullptr), bramah_check(session_, nullptr),
         bramah_write_if_held(session_, nullptr, kCFile, "", 0, nullptr), bramah_commit(session_, nullptr, 1),
         bramah_follow(session_, BRAMAH_FOLLOW_FILE, nullptr), bramah_follow(nullptr, BRAMAH_FOLLOW_STATE, nullptr),
         bramah_lock_warn_before(nullptr, 0), bramah_lock_sequencer(nullptr), bramah_lock_release(nullptr),
         bramah_lock_abandon(nullptr), bramah_watch_next(nullptr, 0), bramah_member_leave(nullptr),
         bramah_keeper_session(nullptr), bramah_keeper_stop(nullptr), bramah_keeper_follow(nullptr, BRAMAH_FOLLOW_FILE, kCFile),
         bramah_keeper_join(nullptr, kCFile, "a", "", 0), nullptr}}) {
    for (bramah_call* const call : calls) EXPECT_EQ(WordOfCall(call), "null_argument");
  }
  bramah_call_clear(nullptr);
  bramah_watch_stop(nullptr);
  bramah_queue_free(nullptr);
  EXPECT_EQ(bramah_lock_certain_for(nullptr), 0);
  EXPECT_EQ(bramah_queue_next(nullptr), 0U);
  EXPECT_EQ(bramah_call_notify(held.get(), nullptr, 1), BRAMAH_INVALID_ARGUMENT);
  EXPECT_EQ(WordOfCall(bramah_read(session_, kCFile, 0)), "not_found");
}

TEST_F(CInterfaceTest, AClosedSessionRefusesEachOperationWithAKnownOutcome) {
  const OwnedCall held = Awaited(bramah_acquire(session_, kCLock, nullptr));
  ASSERT_EQ(WordOfCall(bramah_close(session_)), "ok");
  for (bramah_call* const started : EachOperation(session_, bramah_call_lock(held.get()), kCFile)) {
    const OwnedCall call = Awaited(started);
    const int code = bramah_call_wait(call.get(), 0);  // A call that has waited for its turn is aborted.
    EXPECT_TRUE(code == BRAMAH_FAILED_PRECONDITION || code == BRAMAH_ABORTED) << bramah_call_cause(call.get());
    EXPECT_EQ(bramah_call_outcome_unknown(call.get()), 0) << bramah_call_cause(call.get());
  }
}

TEST_F(CInterfaceTest, AChildCanUseAndFreeNothingOfItsParent) {
  OwnedCall held = Awaited(bramah_acquire(session_, kCLock, nullptr));
  OwnedCall waiting(bramah_acquire(session_, kCLock, nullptr));
  bramah_lock* const lock = bramah_call_lock(held.get());
  // The sanitizers' allocator does not survive a fork while other threads are busy.
  while (bramah_call_number(Awaited(bramah_stat(session_, kCLock, 0)).get(), 0, BRAMAH_FIELD_WAITER_COUNT) == 0) continue;
  const pid_t child = fork();
  if (child == 0) {
    bool refused = bramah_lock_certain_for(lock) == 0 && WordOfCall(waiting.release()) == "inherited";
    for (bramah_call* const call : EachOperation(session_, lock, kCFile)) refused = WordOfCall(call) == "inherited" && refused;
    held = nullptr;
    opened_ = nullptr;
    _exit(refused ? 0 : 1);
  }
  int status = -1;
  waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
  EXPECT_EQ(WordOfCall(bramah_lock_write(lock, "mine", 4)), "ok");
}

TEST_F(CInterfaceTest, AStructOfALaterReleaseIsAcceptedUnlessItSetsANewField) {
  struct {
    bramah_step known;
    uint64_t later;
  } steps[2] = {};
  for (auto& step : steps) step.known.size = sizeof(step), step.known.kind = BRAMAH_STEP_CREATE;
  steps[0].known.path = kCFile;
  steps[1].known.path = kCLock;
  steps[1].later = 1;
  EXPECT_EQ(WordOfCall(bramah_commit(session_, &steps[0].known, 2)), "unsupported");
  steps[1].later = 0;
  EXPECT_EQ(bramah_call_rows(Awaited(bramah_commit(session_, &steps[0].known, 2)).get()), 2U);
}

TEST_F(CInterfaceTest, AShorterStructHasTheDefaultsOfTheFieldsThatItLacks) {
  const bramah_write_options options = {offsetof(bramah_write_options, generation), BRAMAH_PARENTS, 7};
  EXPECT_EQ(WordOfCall(bramah_write(session_, "/ls/local/parent/file", "", 0, &options)), "ok");
  const struct ShortStep {
    size_t size;
    uint64_t flags;
    uint64_t kind;
    const char* path;
  } steps[] = {{sizeof(ShortStep), 0, BRAMAH_STEP_CREATE, kCFile}, {sizeof(ShortStep), 0, BRAMAH_STEP_CREATE, kCLock}};
  EXPECT_EQ(bramah_call_rows(Awaited(bramah_commit(session_, reinterpret_cast<const bramah_step*>(steps), 2)).get()), 2U);
}

TEST_F(CInterfaceTest, ArgumentsThatCannotBeHonouredAreRefused) {
  for (const bramah_write_options options :
       {bramah_write_options{0, 0, 0}, {sizeof(bramah_write_options), BRAMAH_SHARED, 0}, {sizeof(bramah_write_options), 0, 7}}) {
    EXPECT_EQ(WordOfCall(bramah_write(session_, kCFile, "", 0, &options)), "bad_option");
  }
  auto step = Sized<bramah_step>();
  step.path = kCFile;
  EXPECT_EQ(WordOfCall(bramah_commit(session_, &step, 1)), "bad_option");
  step.kind = BRAMAH_STEP_WRITE;
  step.sequencer = "ignored";
  EXPECT_EQ(WordOfCall(bramah_commit(session_, &step, 1)), "bad_option");
  EXPECT_EQ(WordOfCall(bramah_follow(session_, 0, kCFile)), "bad_option");
  EXPECT_EQ(WordOfCall(bramah_write_if_held(session_, "", kCFile, "", 0, nullptr)), "bad_sequencer");
  EXPECT_EQ(WordOfCall(bramah_remove_tree(session_, "/ls/local")), "root_is_permanent");
  EXPECT_EQ(WordOfCall(bramah_remove_tree_if_held(session_, nullptr, kCFile)), "null_argument");
  EXPECT_EQ(WordOfCall(bramah_write(session_, kCFile, "a", SIZE_MAX, nullptr)), "too_large");
  EXPECT_EQ(WordOfCall(bramah_commit(session_, &step, SIZE_MAX)), "too_many_parts");
  EXPECT_EQ(WordOfCall(bramah_read(session_, kCFile, 0)), "not_found");
}

TEST_F(CInterfaceTest, ThreadsThatFreeTheirCallsAtAnyMomentLeakNoLock) {
  std::atomic<int> holders = 0;
  std::vector<std::thread> threads;
  threads.reserve(4);
  for (int number = 0; number < 4; ++number) {
    threads.emplace_back([&] {
      for (int64_t round = 0; round < 60; ++round) {
        const OwnedCall call(bramah_acquire(session_, kCLock, nullptr));
        if (bramah_call_wait(call.get(), round * round * 2'000) != BRAMAH_OK) continue;
        EXPECT_EQ(++holders, 1);
        const OwnedCall warning(bramah_lock_warn_before(bramah_call_lock(call.get()), 0));
        const OwnedCall write(bramah_lock_write(bramah_call_lock(call.get()), "x", 1));
        --holders;
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(WordOfCall(bramah_acquire(session_, kCLock, nullptr)), "ok");
}

TEST_F(CInterfaceTest, FreeingASessionEndsItThoughItsObjectsRemain) {
  OwnedCall other = Awaited(bramah_open(&options_));
  const OwnedCall held = Awaited(bramah_acquire(bramah_call_session(other.get()), kCLock, nullptr));
  const OwnedCall watch(bramah_follow(bramah_call_session(other.get()), BRAMAH_FOLLOW_STATE, nullptr));
  bramah_call* const warning = bramah_lock_warn_before(bramah_call_lock(held.get()), 0);
  other = nullptr;
  EXPECT_EQ(WordOfCall(warning), "ok");
  EXPECT_EQ(WordOfCall(bramah_acquire(session_, kCLock, nullptr)), "ok");
  const OwnedCall last = Awaited(bramah_watch_next(bramah_call_watch(watch.get()), BRAMAH_LAST));
  EXPECT_EQ(bramah_call_version(last.get()), BRAMAH_LAST);
  EXPECT_EQ(TextIn(last, BRAMAH_FIELD_WHY), "this program closed the session; open another");
}

TEST_F(CInterfaceTest, AWaitNamesItsTimeoutOrTheEndOfItsSession) {
  const OwnedCall held = Awaited(bramah_acquire(session_, kCLock, nullptr));
  const OwnedCall opened = Awaited(bramah_open(&options_));
  bramah_session* const other = bramah_call_session(opened.get());
  auto hasty = Sized<bramah_lock_options>();
  hasty.timeout = 1;
  EXPECT_EQ(WordOfCall(bramah_acquire(other, kCLock, &hasty)), "lock_timeout");
  EXPECT_EQ(WordOfCall(bramah_lead(other, kCLock, "address", &hasty)), "lock_timeout");
  const OwnedCall watch(bramah_follow(other, BRAMAH_FOLLOW_FILE, kCLock));
  const std::vector<bramah_call*> waits = {bramah_acquire(other, kCLock, nullptr), bramah_lead(other, kCLock, "address", nullptr),
                                           bramah_watch_next(bramah_call_watch(watch.get()), BRAMAH_LAST)};
  EXPECT_EQ(WordOfCall(bramah_close(other)), "ok");
  for (bramah_call* const wait : waits) EXPECT_EQ(WordOfCall(wait), "no_session");
}

TEST_F(CInterfaceTest, ASessionHasOnlyOneMemberOfEachName) {
  const auto join = [this] { return bramah_join(session_, "/ls/local/group", "me", nullptr, 0); };
  const OwnedCall first = Awaited(join());
  EXPECT_EQ(WordOfCall(join()), "exists");
  EXPECT_EQ(WordOfCall(bramah_stat(session_, "/ls/local/group/me", 0)), "ok");
  EXPECT_EQ(WordOfCall(bramah_member_leave(bramah_call_member(first.get()))), "ok");
  EXPECT_EQ(WordOfCall(join()), "ok");
}

TEST_F(CInterfaceTest, AnAbandonedLockOutlastsTheEndOfItsSession) {
  OwnedCall other = Awaited(bramah_open(&options_));
  auto options = Sized<bramah_lock_options>();
  options.lock_delay = kCallPatience;
  const OwnedCall held = Awaited(bramah_acquire(bramah_call_session(other.get()), kCLock, &options));
  EXPECT_EQ(WordOfCall(bramah_lock_abandon(bramah_call_lock(held.get()))), "ok");
  EXPECT_EQ(bramah_lock_certain_for(bramah_call_lock(held.get())), 0);
  EXPECT_EQ(WordOfCall(bramah_close(bramah_call_session(other.get()))), "ok");
  options.flags = BRAMAH_TRY;
  EXPECT_TRUE(WordOfCall(bramah_acquire(session_, kCLock, &options)).starts_with("lock_"));
}

TEST_F(CInterfaceTest, ClosingAKeepersSessionLeavesItOpen) {
  const OwnedCall keeper(bramah_keeper_start(&options_));
  const OwnedCall borrowed = Awaited(bramah_keeper_session(bramah_call_keeper(keeper.get())));
  const OwnedCall held = Awaited(bramah_acquire(bramah_call_session(borrowed.get()), kCLock, nullptr));
  EXPECT_EQ(WordOfCall(bramah_close(bramah_call_session(borrowed.get()))), "ok");
  EXPECT_EQ(WordOfCall(bramah_lock_write(bramah_call_lock(held.get()), "mine", 4)), "ok");
}

TEST_F(CInterfaceTest, ReleasingALockCancelsItsWarning) {
  const OwnedCall held = Awaited(bramah_acquire(session_, kCLock, nullptr));
  bramah_call* const warning = bramah_lock_warn_before(bramah_call_lock(held.get()), 0);
  EXPECT_EQ(WordOfCall(bramah_lock_release(bramah_call_lock(held.get()))), "ok");
  EXPECT_EQ(WordOfCall(warning), "cancelled");
}

TEST_F(CInterfaceTest, AQueueIsReadableExactlyWhileItHasATag) {
  bramah_queue* const queue = bramah_queue_new();
  pollfd readable{bramah_queue_fd(queue), POLLIN, 0};
  OwnedCall held = Awaited(bramah_acquire(session_, kCLock, nullptr));
  const OwnedCall waiting(bramah_acquire(session_, kCLock, nullptr));
  ASSERT_EQ(bramah_call_notify(waiting.get(), queue, 2), BRAMAH_OK);
  EXPECT_EQ(poll(&readable, 1, 0), 0);
  ASSERT_EQ(bramah_call_notify(held.get(), queue, 1), BRAMAH_OK);
  held = nullptr;
  for (const uint64_t tag : {1, 2}) {
    EXPECT_EQ(poll(&readable, 1, 60'000), 1);
    EXPECT_EQ(bramah_queue_next(queue), tag);
  }
  EXPECT_EQ(poll(&readable, 1, 0), 0);
  const OwnedCall outlasting(bramah_read(session_, kCLock, 0));
  bramah_call_notify(outlasting.get(), queue, 3);
  bramah_queue_free(queue);
  EXPECT_EQ(bramah_call_wait(outlasting.get(), BRAMAH_FOREVER), BRAMAH_OK);
}

TEST_F(CInterfaceTest, AWatchLosesNoValueToACallThatWasNotRead) {
  const OwnedCall following(bramah_follow(session_, BRAMAH_FOLLOW_FILE, kCFile));
  bramah_watch* const watch = bramah_call_watch(following.get());
  const OwnedCall missing = Awaited(bramah_watch_next(watch, 0));
  ASSERT_EQ(bramah_call_wait(missing.get(), 0), BRAMAH_NOT_FOUND);
  ASSERT_EQ(WordOfCall(bramah_write(session_, kCFile, "new", 3, nullptr)), "ok");
  ASSERT_EQ(WordOfCall(bramah_watch_next(watch, bramah_call_version(missing.get()))), "ok");
  const OwnedCall again = Awaited(bramah_watch_next(watch, bramah_call_version(missing.get())));
  EXPECT_EQ(TextIn(again, BRAMAH_FIELD_CONTENTS), "new");
  bramah_call* const waiting = bramah_watch_next(watch, bramah_call_version(again.get()));
  bramah_watch_stop(watch);
  EXPECT_EQ(WordOfCall(waiting), "cancelled");
}

TEST_F(CInterfaceTest, AMemberLeavesWhenItsCallIsFreedOrItsKeeperEnds) {
  const OwnedCall following(bramah_follow(session_, BRAMAH_FOLLOW_DIRECTORY, "/ls/local/group"));
  uint64_t version = 0;
  const auto reaches = [&](size_t members) {
    for (;;) {
      const OwnedCall group = Awaited(bramah_watch_next(bramah_call_watch(following.get()), version));
      version = bramah_call_version(group.get());
      if (version == BRAMAH_LAST || bramah_call_rows(group.get()) == members) return version != BRAMAH_LAST;
    }
  };
  OwnedCall keeper(bramah_keeper_start(&options_));
  const OwnedCall kept(bramah_keeper_join(bramah_call_keeper(keeper.get()), "/ls/local/group", "kept", nullptr, 0));
  EXPECT_EQ(WordOfCall(bramah_keeper_session(bramah_call_keeper(keeper.get()))), "ok");
  OwnedCall member = Awaited(bramah_join(session_, "/ls/local/group", "plain", nullptr, 0));
  EXPECT_TRUE(reaches(2));
  member = nullptr;
  EXPECT_TRUE(reaches(1));
  keeper = nullptr;
  EXPECT_TRUE(reaches(0));
  EXPECT_EQ(WordOfCall(bramah_watch_next(bramah_call_watch(kept.get()), BRAMAH_LAST)), "cancelled");
}

}  // namespace
}  // namespace bramah
