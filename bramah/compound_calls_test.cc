// Calls whose number of requests grows with their input: which thread takes their steps.
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/recipes/tree_listing.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

// A cell with a tree of `size` directories, which have `size` files each.
class CompoundScene {
 public:
  static constexpr char kTop[] = "/ls/local/top";

  explicit CompoundScene(int size) {
    for (int number = 0; number < size * size; ++number) {
      const std::string path = absl::StrCat(kTop, "/d", number / size, "/f", number % size);
      EXPECT_TRUE(wired.Await(session.WriteAsync(path, "", {.parents = true})).ok());
    }
    for (int level = 0; level < size; ++level) missing += "/new";
  }

  template <class T>
  void Start(Pending<T> call) {
    call.Then([this](auto result) {
      status = StatusIn(result);
      kept = std::make_shared<decltype(result)>(std::move(result));
    });
  }

  WiredLibrary wired;
  Session session = wired.Open("ann");
  Lock lock = wired.Await(session.AcquireAsync("/ls/local/lock")).value();
  std::string sequencer = wired.Await(lock.SequencerAsync()).value();
  std::string missing = "/ls/local/new";  // It lacks `size` parents.
  std::optional<absl::Status> status;     // The result of the call.
  std::shared_ptr<void> kept;             // Its value. Dropping a lock would post its release.
};

struct CompoundCall {
  std::string name;
  size_t posts;  // What the caller's thread may post: the first request, and a hand-over for each call that this one consists of.
  std::function<void(CompoundScene&)> start;
};

std::vector<CompoundCall> CompoundCalls() {
  return {
      {"SetTreeAcl", 1, [](CompoundScene& s) { s.Start(SetTreeAclAsync(s.session, s.kTop, {.write = "nobody"})); }},
      {"ListTree", 2, [](CompoundScene& s) { s.Start(ListTree(s.session, s.kTop)); }},
      {"RemoveTree", 4, [](CompoundScene& s) { s.Start(RemoveTreeAsync(s.session, s.kTop)); }},
      {"RemoveTreeIfHeld", 4, [](CompoundScene& s) { s.Start(RemoveTreeIfHeldAsync(s.session, s.kTop, s.sequencer)); }},
      {"MakeDirectories", 1, [](CompoundScene& s) { s.Start(MakeDirectoriesAsync(s.session, s.missing)); }},
      {"Write", 1, [](CompoundScene& s) { s.Start(s.session.WriteAsync(s.missing, "", {.parents = true})); }},
      {"Acquire", 1, [](CompoundScene& s) { s.Start(s.session.AcquireAsync(s.missing, {.parents = true})); }},
  };
}

// The state of such a call has no mutex, so a step on the caller's thread would race with the responses to earlier steps.
TEST(CompoundCallsTest, LeaveTheirStepsToTheLibrarysThreadEvenIfResultsAreReadyAtOnce) {
  for (const CompoundCall& call : CompoundCalls()) {
    SCOPED_TRACE(call.name);
    CompoundScene scene(4);
    EXPECT_EQ(scene.wired.loop().Overtake([&] { call.start(scene); }), call.posts);
    EXPECT_EQ(scene.status, absl::OkStatus());
  }
}

TEST(CompoundCallsTest, FailAtOnceOnASessionThatWasMovedFrom) {
  for (const CompoundCall& call : CompoundCalls()) {
    SCOPED_TRACE(call.name);
    CompoundScene scene(1);
    const Session owner = std::move(scene.session);
    call.start(scene);
    EXPECT_EQ(scene.status.value_or(absl::OkStatus()).code(), absl::StatusCode::kFailedPrecondition);
  }
}

}  // namespace
}  // namespace bramah
