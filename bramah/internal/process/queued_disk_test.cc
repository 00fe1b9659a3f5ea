#include "bramah/internal/process/queued_disk.h"

#include <functional>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

class QueuedDiskTest : public testing::Test, private QueuedDisk::Host {
 protected:
  // Begins the next batch, and returns the kinds of its operations.
  std::vector<FileOp::Kind> Begin() {
    std::vector<FileOp::Kind> kinds;
    const QueuedDisk::Batch* const batch = disk_.Begin();
    for (const FileOp& op : batch == nullptr ? std::vector<FileOp>() : batch->ops) kinds.push_back(op.kind);
    return kinds;
  }
  void Sync(const std::string& name) {
    disk_.Sync(name, [this](const absl::Status& status) { synced_.push_back(status.code()); });
  }

  QueuedDisk disk_{this, {"a", "b"}};
  std::vector<std::string> misuses_;
  std::vector<absl::StatusCode> synced_;

 private:
  absl::StatusOr<std::string> ReadFile(std::string_view name) override { return "contents of " + std::string(name); }
  void Queued(const FileOp&, std::string_view, std::string_view) override {}
  void Misused(std::string why) override { misuses_.push_back(why); }
};

TEST_F(QueuedDiskTest, SyncsTheDirectoryAtFirstAndAfterEachChangeOfNames) {
  const std::vector<std::function<void()>> changes = {[] {}, [this] { disk_.Create("c"); }, [this] { disk_.Rename("c", "d"); },
                                                      [this] { disk_.Remove("d"); }};
  for (const auto& change : changes) {
    change();
    Sync("a");
    EXPECT_EQ(Begin().back(), FileOp::kSyncDir);
    disk_.End(std::nullopt, "");
    Sync("a");
    EXPECT_THAT(Begin(), testing::ElementsAre(FileOp::kSyncData));
    disk_.End(std::nullopt, "");
  }
  EXPECT_EQ(synced_, std::vector(2 * changes.size(), absl::StatusCode::kOk));
}

TEST_F(QueuedDiskTest, MergesSyncsAcrossWritesOfTheirFileOnly) {
  Sync("a");
  Begin();
  disk_.Write("a", 0, "1");
  Sync("a");
  disk_.Write("a", 1, "2");
  Sync("a");
  disk_.Write("b", 0, "3");
  Sync("a");
  EXPECT_EQ(disk_.Begin(), nullptr) << "a batch is under way";
  disk_.End(std::nullopt, "");
  EXPECT_THAT(Begin(),
              testing::ElementsAre(FileOp::kWrite, FileOp::kWrite, FileOp::kSyncData, FileOp::kWrite, FileOp::kSyncData));
  disk_.End(std::nullopt, "");
  EXPECT_EQ(synced_.size(), 4U);
}

TEST_F(QueuedDiskTest, WritesNothingAfterAFailureAndReportsItToEveryLaterSync) {
  disk_.Write("a", 0, "1");
  Begin();
  disk_.Rename("a", "b");
  disk_.End(DiskError::kNoSpace, "write a");
  for (int i = 0; i < 2; ++i) {
    Sync("b");
    EXPECT_THAT(Begin(), testing::IsEmpty());
    disk_.End(std::nullopt, "");
  }
  EXPECT_EQ(synced_, std::vector(2, absl::StatusCode::kResourceExhausted));
}

TEST_F(QueuedDiskTest, ReadsOnlyFilesWithoutQueuedChanges) {
  disk_.Write("a", 0, "1");
  EXPECT_TRUE(absl::IsFailedPrecondition(disk_.Read("a").status()));
  EXPECT_EQ(disk_.Read("b").value_or(""), "contents of b");
  EXPECT_TRUE(absl::IsNotFound(disk_.Read("c").status()));
  Begin();
  EXPECT_TRUE(absl::IsFailedPrecondition(disk_.Read("a").status()));
  disk_.End(std::nullopt, "");
  EXPECT_TRUE(disk_.Read("a").ok());
}

TEST_F(QueuedDiskTest, EveryCallRefusesEveryBadName) {
  const std::vector<std::function<void(const std::string&)>> calls = {[this](const auto& name) { disk_.Create(name); },
                                                                      [this](const auto& name) { disk_.Write(name, 0, "x"); },
                                                                      [this](const auto& name) { disk_.Truncate(name, 0); },
                                                                      [this](const auto& name) { disk_.Rename(name, "a"); },
                                                                      [this](const auto& name) { disk_.Rename("a", name); },
                                                                      [this](const auto& name) { disk_.Remove(name); },
                                                                      [this](const auto& name) { Sync(name); }};
  const std::vector<std::string> names = {"", ".", "..", "../a", "a/b", std::string("a\0b", 3), std::string(256, 'a')};
  for (const std::string& name : names) {
    for (const auto& call : calls) call(name);
    EXPECT_TRUE(absl::IsInvalidArgument(disk_.Read(name).status()));
  }
  EXPECT_EQ(misuses_.size(), names.size() * calls.size());
  EXPECT_THAT(misuses_, testing::Each(testing::HasSubstr("without a slash")));
  EXPECT_EQ(disk_.Begin(), nullptr);
  for (const std::string& name : {std::string(255, 'a'), std::string("..."), std::string("é x")}) disk_.Create(name);
  EXPECT_EQ(disk_.List().size(), 5U);
}

TEST_F(QueuedDiskTest, RefusesToChangeAFileThatDoesNotExist) {
  disk_.Remove("a");
  disk_.Remove("a");
  disk_.Write("a", 0, "x");
  disk_.Truncate("a", 0);
  disk_.Rename("a", "b");
  Sync("mistyped");
  Sync("a");
  EXPECT_THAT(misuses_, testing::AllOf(testing::SizeIs(4), testing::Each(testing::HasSubstr("call Create first"))));
  EXPECT_THAT(Begin(), testing::ElementsAre(FileOp::kUnlink, FileOp::kSyncDir));
}

TEST_F(QueuedDiskTest, CreatesANewFileInsteadOfEmptyingTheFormerOne) {
  disk_.Create("a");
  EXPECT_THAT(Begin(), testing::ElementsAre(FileOp::kUnlink, FileOp::kCreate));
}

}  // namespace
}  // namespace bramah
