#include "services/mirror/directory_queue.h"

#include "gtest/gtest.h"

namespace bramah::mirror {
namespace {

// The removal of a tree waits for this, because such a job may be copying a newer state of the source.
TEST(DirectoryQueueTest, ADirectoryIsBusyWhileAJobRunsAtOrBelowIt) {
  DirectoryQueue queue;
  queue.Push({.directory = "a/bc/d", .urgent = true});
  const DirectoryQueue::Job job = queue.Pop().value();
  for (const char* directory : {"a", "a/bc", "a/bc/d"}) EXPECT_TRUE(queue.IsBusyAt(directory)) << directory;
  for (const char* directory : {"a/b", "a/bc/d/e", "b"}) EXPECT_FALSE(queue.IsBusyAt(directory)) << directory;
  queue.Finish(job);
  EXPECT_FALSE(queue.IsBusyAt("a"));
}

}  // namespace
}  // namespace bramah::mirror
