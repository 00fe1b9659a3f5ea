// Calls whose number of requests grows with their input: which thread takes their steps.
#include <cstddef>
#include <functional>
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
    call.Then([this](const auto& result) { status = StatusIn(result); });
  }

  WiredLibrary wired;
  Session session = wired.Open("ann");
  Lock lock = wired.Await(session.AcquireAsync("/ls/local/lock")).value();
  std::string sequencer = wired.Await(lock.SequencerAsync()).value();
  std::string missing = "/ls/local/new";  // It lacks `size` parents.
  std::optional<absl::Status> status;     // The result of the call.
};

struct CompoundCall {
  std::string name;
  std::function<void(CompoundScene&)> start;
};

std::vector<CompoundCall> CompoundCalls() {
  return {
      {"SetTreeAcl", [](CompoundScene& s) { s.Start(SetTreeAclAsync(s.session, s.kTop, {.write = "nobody"})); }},
      {"ListTree", [](CompoundScene& s) { s.Start(ListTree(s.session, s.kTop)); }},
      {"RemoveTree", [](CompoundScene& s) { s.Start(RemoveTreeAsync(s.session, s.kTop)); }},
      {"RemoveTreeIfHeld", [](CompoundScene& s) { s.Start(RemoveTreeIfHeldAsync(s.session, s.kTop, s.sequencer)); }},
      {"MakeDirectories", [](CompoundScene& s) { s.Start(MakeDirectoriesAsync(s.session, s.missing)); }},
      {"Write", [](CompoundScene& s) { s.Start(s.session.WriteAsync(s.missing, "", {.parents = true})); }},
      {"Acquire", [](CompoundScene& s) { s.Start(s.session.AcquireAsync(s.missing, {.parents = true})); }},
  };
}

// The state of such a call has no mutex, so a step on the caller's thread would race with the responses to earlier steps.
TEST(CompoundCallsTest, LeaveTheirStepsToTheLibrarysThreadEvenIfResultsAreReadyAtOnce) {
  for (const CompoundCall& call : CompoundCalls()) {
    SCOPED_TRACE(call.name);
    const auto posts_of_caller = [&call](int size) {
      CompoundScene scene(size);
      const size_t posts = scene.wired.loop().Overtake([&] { call.start(scene); });
      EXPECT_EQ(scene.status, absl::OkStatus());
      return posts;
    };
    EXPECT_EQ(posts_of_caller(4), posts_of_caller(1));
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
