#include "sim/trace/subjects.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::sim {
namespace {

using testing::ElementsAre;
using testing::Pair;

TEST(SubjectsTest, FindsProcessesPathsCallsAndSessionsBesidePunctuation) {
  const Subjects subjects = SubjectsOf("/a/b: c3 call 7 (write) was answered before r2's session 12, and (c10 call 8).");
  EXPECT_THAT(subjects.processes, ElementsAre("c3", "r2", "c10"));
  EXPECT_THAT(subjects.paths, ElementsAre("/a/b"));
  EXPECT_THAT(subjects.calls, ElementsAre(Pair("c3", 7), Pair("c10", 8)));
  EXPECT_THAT(subjects.sessions, ElementsAre(12));
}

TEST(SubjectsTest, AGroupStandsForItsMembers) {
  const Subjects subjects = SubjectsOf("fault: CUT from c1 to r*");
  EXPECT_TRUE(subjects.HasProcess("r3"));
  EXPECT_FALSE(subjects.HasProcess("c10"));
}

TEST(SubjectsTest, APathStandsForWhatIsBelowIt) {
  const Subjects subjects = SubjectsOf("the cell grants /ab/c to c1");
  for (const char* path : {"/", "/ab", "/ab/c"}) EXPECT_TRUE(subjects.HasPath(path)) << path;
  for (const char* path : {"/a", "/ab/c/d"}) EXPECT_FALSE(subjects.HasPath(path)) << path;
}

TEST(SubjectsTest, TakesAnyText) {
  for (const char* text : {"", " ", "(", "::", "call 1", "r", "'s"}) EXPECT_TRUE(SubjectsOf(text).processes.empty()) << text;
}

}  // namespace
}  // namespace bramah::sim
