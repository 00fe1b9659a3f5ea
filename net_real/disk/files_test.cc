// The executor of file operations against a real directory.
#include <fcntl.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <sstream>

#include "gtest/gtest.h"
#include "net_real/disk/directory.h"
#include "net_real/disk/file_batch.h"
#include "net_real/disk/lane.h"
#include "net_real/disk/stored_files.h"

namespace bramah::net_real {
namespace {

constexpr FileId kSegment{FileKind::kSegment, 7};
constexpr FileId kSnapshot{FileKind::kSnapshot, 9};
constexpr FileId kSnapshotTmp{FileKind::kSnapshotTmp, 9};

class FilesTest : public testing::Test {
 protected:
  void SetUp() override {
    std::string name = testing::TempDir() + "/files_XXXXXX";
    ASSERT_NE(mkdtemp(name.data()), nullptr);
    path_ = name;
    ASSERT_FALSE(directory_.Open(path_).has_value());
  }
  void TearDown() override { std::filesystem::remove_all(path_); }

  std::string Contents(FileId id) const {
    std::ifstream file(path_ + "/" + FileName(id), std::ios::binary);
    std::ostringstream out;
    out << file.rdbuf();
    return out.str();
  }
  bool Exists(FileId id) const { return std::filesystem::exists(path_ + "/" + FileName(id)); }

  static FileOp Do(FileOp::Kind kind, FileId file, uint64_t offset = 0, uint64_t length = 0, std::string_view bytes = "") {
    FileOp op;
    op.kind = kind;
    op.file = file;
    op.offset = offset;
    op.length = length;
    op.bytes = Blob(bytes);
    return op;
  }

  std::string path_;
  Directory directory_;
};

TEST_F(FilesTest, CarriesOutABatchInOrder) {
  FileRunner runner(directory_.fd());
  FileOp rename = Do(FileOp::kRename, kSnapshotTmp);
  rename.to = kSnapshot;
  const BatchResult result = runner.Run({Lane::kBulk,
                                         3,
                                         {Do(FileOp::kCreate, kSnapshotTmp), Do(FileOp::kZeroFill, kSnapshotTmp, 0, 3 << 20),
                                          Do(FileOp::kWrite, kSnapshotTmp, 2, 0, "hello"), Do(FileOp::kSyncData, kSnapshotTmp),
                                          rename, Do(FileOp::kSyncDir, {}), Do(FileOp::kRead, kSnapshot, 1, 8)}});
  ASSERT_TRUE(result.ok) << result.what;
  EXPECT_EQ(result.ticket, 3u);
  ASSERT_EQ(result.reads.size(), 1u);
  EXPECT_EQ(result.reads[0].view(), std::string("\0hello\0\0", 8));
  EXPECT_EQ(std::filesystem::file_size(path_ + "/" + FileName(kSnapshot)), 3u << 20);
  EXPECT_FALSE(Exists(kSnapshotTmp));
}

TEST_F(FilesTest, UnwrittenZerosTakeTheirSpaceAndReadAsZeros) {
  FileRunner runner(directory_.fd());
  FileOp fill = Do(FileOp::kZeroFill, kSegment, 0, 1 << 20);
  fill.unwritten = true;
  const BatchResult result = runner.Run({Lane::kBulk,
                                         1,
                                         {Do(FileOp::kCreate, kSegment), fill, Do(FileOp::kWrite, kSegment, 0, 0, "abc"),
                                          Do(FileOp::kSyncData, kSegment), Do(FileOp::kRead, kSegment, 0, 2 << 20)}});
  ASSERT_TRUE(result.ok) << result.what;
  EXPECT_TRUE(result.reads[0].view() == "abc" + std::string((1 << 20) - 3, '\0'));
  struct stat info;
  ASSERT_EQ(stat((path_ + "/" + FileName(kSegment)).c_str(), &info), 0);
  EXPECT_GE(info.st_blocks * 512, 1 << 20);
}

TEST_F(FilesTest, ReadsFewerBytesAtTheEnd) {
  FileRunner runner(directory_.fd());
  const BatchResult result = runner.Run({Lane::kLog,
                                         1,
                                         {Do(FileOp::kCreate, kSegment), Do(FileOp::kWrite, kSegment, 0, 0, "abc"),
                                          Do(FileOp::kRead, kSegment, 1, 100), Do(FileOp::kRead, kSegment, 50, 1)}});
  ASSERT_TRUE(result.ok) << result.what;
  ASSERT_EQ(result.reads.size(), 2u);
  EXPECT_EQ(result.reads[0].view(), "bc");
  EXPECT_EQ(result.reads[1].view(), "");
}

TEST_F(FilesTest, CreateEmptiesAnExistingFile) {
  FileRunner runner(directory_.fd());
  ASSERT_TRUE(runner.Run({Lane::kLog, 1, {Do(FileOp::kCreate, kSegment), Do(FileOp::kWrite, kSegment, 0, 0, "old")}}).ok);
  ASSERT_TRUE(runner.Run({Lane::kLog, 2, {Do(FileOp::kCreate, kSegment), Do(FileOp::kWrite, kSegment, 0, 0, "n")}}).ok);
  EXPECT_EQ(Contents(kSegment), "n");
}

TEST_F(FilesTest, CreatedFileHasRoomForWhatItIsLikelyToBecome) {
  FileRunner runner(directory_.fd());
  ASSERT_TRUE(runner.Run({Lane::kBulk, 1, {Do(FileOp::kCreate, kSnapshotTmp, 0, 4 << 20)}}).ok);
  struct stat info;
  ASSERT_EQ(stat((path_ + "/" + FileName(kSnapshotTmp)).c_str(), &info), 0);
  EXPECT_EQ(info.st_size, 0);
  EXPECT_GE(info.st_blocks, (4 << 20) / 512);
}

TEST_F(FilesTest, LargeFileIsRemovedToo) {
  FileRunner runner(directory_.fd());
  ASSERT_TRUE(runner.Run({Lane::kBulk, 1, {Do(FileOp::kCreate, kSnapshot), Do(FileOp::kWrite, kSnapshot, 40 << 20, 0, "end")}}).ok);
  EXPECT_TRUE(runner.Run({Lane::kBulk, 2, {Do(FileOp::kUnlink, kSnapshot)}}).ok);
  EXPECT_FALSE(Exists(kSnapshot));
}

TEST_F(FilesTest, RemovedFileKeepsItsContentsUnderAnotherName) {
  FileRunner runner(directory_.fd());
  ASSERT_TRUE(runner.Run({Lane::kBulk, 1, {Do(FileOp::kCreate, kSnapshot), Do(FileOp::kWrite, kSnapshot, 0, 0, "kept")}}).ok);
  std::filesystem::create_hard_link(path_ + "/" + FileName(kSnapshot), path_ + "/copy");
  ASSERT_TRUE(runner.Run({Lane::kBulk, 2, {Do(FileOp::kUnlink, kSnapshot)}}).ok);
  EXPECT_EQ(std::filesystem::file_size(path_ + "/copy"), 4u);
}

TEST_F(FilesTest, RemovingAMissingFileIsNoError) {
  FileRunner runner(directory_.fd());
  EXPECT_TRUE(runner.Run({Lane::kBulk, 1, {Do(FileOp::kUnlink, kSegment)}}).ok);
}

// Else a full disk stays full: the log's lane, which waits for that space, closes nothing.
TEST_F(FilesTest, RemovedFileGivesItsSpaceBackThoughTheOtherLaneHasItOpen) {
  FileRunner bulk(directory_.fd());
  ASSERT_TRUE(bulk.Run({Lane::kBulk, 1, {Do(FileOp::kCreate, kSegment), Do(FileOp::kZeroFill, kSegment, 0, 1 << 20),
                                         Do(FileOp::kSyncData, kSegment)}}).ok);
  const int other = open((path_ + "/" + FileName(kSegment)).c_str(), O_RDWR | O_CLOEXEC);
  struct stat info;
  ASSERT_EQ(fstat(other, &info), 0);
  ASSERT_GT(info.st_blocks, 0);
  ASSERT_TRUE(bulk.Run({Lane::kBulk, 2, {Do(FileOp::kUnlink, kSegment)}}).ok);
  ASSERT_EQ(fstat(other, &info), 0);
  EXPECT_EQ(info.st_blocks, 0);
  close(other);
}

TEST_F(FilesTest, RemovedFileIsNotWrittenThroughAnOldDescriptor) {
  FileRunner runner(directory_.fd());
  ASSERT_TRUE(runner.Run({Lane::kLog, 1, {Do(FileOp::kCreate, kSegment), Do(FileOp::kUnlink, kSegment)}}).ok);
  const BatchResult result = runner.Run({Lane::kLog, 2, {Do(FileOp::kWrite, kSegment, 0, 0, "x")}});
  EXPECT_FALSE(result.ok);
  EXPECT_EQ(result.error, DiskError::kWriteIo);
}

TEST_F(FilesTest, StopsAtTheFirstFailureAndSaysWhich) {
  FileRunner runner(directory_.fd(), [](const FileOp& task) { return task.kind == FileOp::kSyncData ? EIO : 0; });
  const BatchResult result = runner.Run({Lane::kLog,
                                         5,
                                         {Do(FileOp::kCreate, kSegment), Do(FileOp::kWrite, kSegment, 0, 0, "a"),
                                          Do(FileOp::kSyncData, kSegment), Do(FileOp::kWrite, kSegment, 0, 0, "b")}});
  EXPECT_FALSE(result.ok);
  EXPECT_EQ(result.failed_op, 2);
  EXPECT_EQ(result.error, DiskError::kSyncIo);
  EXPECT_NE(result.what.find("sync wal-"), std::string::npos) << result.what;
  EXPECT_EQ(Contents(kSegment), "a");
}

TEST_F(FilesTest, TellsNoSpaceFromOtherErrors) {
  FileRunner full(directory_.fd(), [](const FileOp& task) { return task.kind == FileOp::kCreate ? 0 : ENOSPC; });
  EXPECT_EQ(full.Run({Lane::kLog, 1, {Do(FileOp::kCreate, kSegment), Do(FileOp::kWrite, kSegment, 0, 0, "a")}}).error,
            DiskError::kNoSpace);
  FileRunner missing(directory_.fd());
  EXPECT_EQ(missing.Run({Lane::kLog, 2, {Do(FileOp::kRead, kSnapshot, 0, 1)}}).error, DiskError::kReadIo);
}

// Each may pass, and then the same operation succeeds: a broken disk it is not.
TEST_F(FilesTest, WhatOthersMayGiveBackIsALackAndNoFailure) {
  for (const int error : {ENOSPC, EDQUOT, EMFILE, ENFILE, ENOMEM, EAGAIN, EINTR}) {
    for (const FileOp::Kind kind : {FileOp::kCreate, FileOp::kWrite, FileOp::kSyncData, FileOp::kRead}) {
      FileRunner runner(directory_.fd(), [=](const FileOp&) { return error; });
      const BatchResult result = runner.Run({Lane::kLog, 1, {Do(kind, kSegment, 0, 1, "a")}});
      EXPECT_FALSE(result.ok);
      EXPECT_EQ(result.error, DiskError::kNoSpace) << result.what;
    }
  }
}

// Clients may have taken every descriptor that this process can have.
TEST_F(FilesTest, OpensFilesThoughTheProcessHasNoDescriptorLeft) {
  FileRunner runner(directory_.fd());
  rlimit before;
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &before), 0);
  const rlimit few{64, before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &few), 0);
  std::vector<int> taken;
  for (int fd = dup(0); fd >= 0; fd = dup(0)) taken.push_back(fd);
  EXPECT_EQ(errno, EMFILE);
  for (uint64_t seq = 1; seq <= 20; ++seq) {
    const FileId id{FileKind::kSegment, seq};
    const BatchResult result = runner.Run({Lane::kLog, seq, {Do(FileOp::kCreate, id), Do(FileOp::kWrite, id, 0, 0, "x")}});
    EXPECT_TRUE(result.ok) << result.what;
    if (seq % 3 == 0) {
      EXPECT_TRUE(runner.Run({Lane::kLog, seq, {Do(FileOp::kUnlink, id)}}).ok);
    }
  }
  for (const int fd : taken) close(fd);
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &before), 0);
}

// A snapshot is compared with what the disk returns; memory would return what was written, whatever became of it.
TEST_F(FilesTest, ReadsWhatTheDiskHoldsIfThatIsAsked) {
  struct statfs system;
  ASSERT_EQ(fstatfs(directory_.fd(), &system), 0);
  if (system.f_type == TMPFS_MAGIC) GTEST_SKIP() << "a file system without a disk";
  FileRunner runner(directory_.fd());
  constexpr uint64_t kBytes = 1 << 20;
  const std::string bytes(kBytes, 'x');
  ASSERT_TRUE(runner.Run({Lane::kBulk, 1, {Do(FileOp::kCreate, kSnapshot), Do(FileOp::kWrite, kSnapshot, 0, 0, bytes),
                                           Do(FileOp::kSyncData, kSnapshot)}}).ok);
  rusage before, after;
  getrusage(RUSAGE_SELF, &before);
  FileOp back = Do(FileOp::kRead, kSnapshot, 0, kBytes);
  back.from_disk = true;
  const BatchResult result = runner.Run({Lane::kBulk, 2, {back}});
  getrusage(RUSAGE_SELF, &after);
  ASSERT_TRUE(result.ok) << result.what;
  EXPECT_EQ(result.reads[0].view(), bytes);
  EXPECT_GE(after.ru_inblock - before.ru_inblock, static_cast<long>(kBytes / 512));
}

TEST_F(FilesTest, WorksOnMoreFilesThanItKeepsOpen) {
  FileRunner runner(directory_.fd());
  for (uint64_t seq = 1; seq <= 20; ++seq) {
    const FileId id{FileKind::kSegment, seq};
    ASSERT_TRUE(runner.Run({Lane::kLog, seq, {Do(FileOp::kCreate, id), Do(FileOp::kWrite, id, 0, 0, std::to_string(seq))}}).ok);
  }
  for (uint64_t seq = 1; seq <= 20; ++seq) {
    const FileId id{FileKind::kSegment, seq};
    const BatchResult result = runner.Run({Lane::kLog, 20 + seq, {Do(FileOp::kSyncData, id), Do(FileOp::kRead, id, 0, 9)}});
    ASSERT_TRUE(result.ok) << result.what;
    EXPECT_EQ(result.reads[0].view(), std::to_string(seq));
  }
}

TEST_F(FilesTest, LaneRunsBatchesInOrderAndLetsTheLastOneEnd) {
  std::mutex mutex;
  std::condition_variable changed;
  std::vector<Ticket> done;
  const std::vector<FileOp> ops = {Do(FileOp::kCreate, kSegment), Do(FileOp::kSyncData, kSegment)};
  {
    LaneThread lane(directory_.fd(), nullptr, [&](BatchResult result) {
      std::lock_guard<std::mutex> lock(mutex);
      done.push_back(result.ticket);
      changed.notify_one();
    });
    for (Ticket ticket = 1; ticket <= 3; ++ticket) lane.Push({Lane::kLog, ticket, ops});
    std::unique_lock<std::mutex> lock(mutex);
    changed.wait(lock, [&] { return done.size() == 3; });
  }
  EXPECT_EQ(done, (std::vector<Ticket>{1, 2, 3}));
}

TEST_F(FilesTest, LaneFinishesTheBatchesThatItGotJustBeforeItsEnd) {
  Ticket last = 0;
  const std::vector<FileOp> ops = {Do(FileOp::kCreate, kSegment), Do(FileOp::kSyncData, kSegment)};
  {
    LaneThread lane(directory_.fd(), nullptr, [&last](const BatchResult& result) { last = result.ticket; });
    for (Ticket ticket = 1; ticket <= 3; ++ticket) lane.Push({Lane::kLog, ticket, ops});
  }
  EXPECT_EQ(last, 3U);
}

TEST_F(FilesTest, DirectoryIsHeldByOneAtATime) {
  Directory second;
  const auto failure = second.Open(path_);
  ASSERT_TRUE(failure.has_value());
  EXPECT_EQ(failure->exit_code, kExitDirectory);
  EXPECT_EQ(failure->code, "directory_in_use");
  directory_ = Directory();
  EXPECT_FALSE(Directory().Open(path_).has_value());
}

TEST_F(FilesTest, DirectoryIsCreatedButNotItsParents) {
  Directory fresh;
  EXPECT_FALSE(fresh.Open(path_ + "/new").has_value());
  EXPECT_TRUE(std::filesystem::is_directory(path_ + "/new"));
  Directory orphan;
  const auto failure = orphan.Open(path_ + "/missing/new");
  ASSERT_TRUE(failure.has_value());
  EXPECT_EQ(failure->code, "bad_directory");
}

TEST_F(FilesTest, ListsOnlyFilesOfAReplicaInOrder) {
  std::ofstream(path_ + "/README") << "an operator's note";
  std::ofstream(path_ + "/" + FileName(kSegment)) << "12345";
  std::ofstream(path_ + "/" + FileName({FileKind::kIdentity, 0})) << "1";
  directory_ = Directory();
  ASSERT_FALSE(directory_.Open(path_).has_value());
  const std::vector<FileInfo>& files = directory_.List();
  ASSERT_EQ(files.size(), 2u);
  EXPECT_EQ(files[0].id.kind, FileKind::kIdentity);
  EXPECT_EQ(files[1].id, kSegment);
  EXPECT_EQ(files[1].size, 5u);
}

// Such as a directory whose files are links to a disk that is not mounted: to begin anew would break every promise.
TEST_F(FilesTest, NameThatLeadsNowhereIsNoAbsence) {
  directory_ = Directory();
  std::filesystem::create_symlink("/nowhere/identity", path_ + "/" + FileName({FileKind::kIdentity, 0}));
  const auto failure = directory_.Open(path_);
  ASSERT_TRUE(failure.has_value());
  EXPECT_EQ(failure->exit_code, kExitDirectory);
  EXPECT_EQ(failure->code, "unreadable_directory");
  EXPECT_NE(failure->cause.find("identity"), std::string::npos) << failure->cause;
  EXPECT_EQ(directory_.fd(), -1);
}

TEST_F(FilesTest, DirectoryThatCannotBeListedForLackOfDescriptorsIsNotEmpty) {
  std::ofstream(path_ + "/" + FileName(kSegment)) << "12345";
  directory_ = Directory();
  rlimit before;
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &before), 0);
  const int next = dup(0);
  ASSERT_GE(next, 0);
  close(next);
  const rlimit one_more{static_cast<rlim_t>(next) + 1, before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &one_more), 0);
  const auto failure = directory_.Open(path_);
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &before), 0);
  ASSERT_TRUE(failure.has_value());
  EXPECT_EQ(failure->code, "unreadable_directory");
  EXPECT_NE(failure->remedy.find("ulimit"), std::string::npos) << failure->remedy;
  EXPECT_FALSE(directory_.Open(path_).has_value());
  EXPECT_EQ(directory_.List().size(), 1u);
}

// Names, sizes and times of change: what somebody who only looks leaves as it was.
std::string TracesIn(const std::string& path) {
  std::vector<std::string> names = {"."};
  for (const auto& entry : std::filesystem::directory_iterator(path)) names.push_back(entry.path().filename());
  std::sort(names.begin(), names.end());
  std::ostringstream traces;
  for (const std::string& name : names) {
    struct stat info;
    EXPECT_EQ(stat((path + "/" + name).c_str(), &info), 0);
    traces << name << " " << info.st_size << " " << info.st_mtim.tv_sec << "." << info.st_mtim.tv_nsec << " "
           << info.st_ctim.tv_sec << "." << info.st_ctim.tv_nsec << "\n";
  }
  return traces.str();
}

TEST_F(FilesTest, StoredFilesAreReadAndLeftAsTheyAre) {
  std::ofstream(path_ + "/" + FileName(kSegment)) << "12345";
  std::ofstream(path_ + "/" + FileName(kSnapshotTmp)) << "unfinished";
  std::ofstream(path_ + "/notes") << "an operator's";
  directory_ = Directory();
  std::filesystem::permissions(path_ + "/" + FileName(kSegment), std::filesystem::perms::owner_read);
  std::filesystem::permissions(path_, std::filesystem::perms::owner_read | std::filesystem::perms::owner_exec);
  const std::string before = TracesIn(path_);
  StoredFiles found;
  const auto failure = ReadStoredFiles(path_, &found);
  EXPECT_EQ(TracesIn(path_), before);
  std::filesystem::permissions(path_, std::filesystem::perms::owner_all);
  ASSERT_FALSE(failure.has_value()) << failure->cause;
  ASSERT_EQ(found.files.size(), 2u);
  EXPECT_EQ(found.files[0].id, kSegment);
  EXPECT_EQ(found.contents[0].view(), "12345");
  EXPECT_EQ(found.files[1].size, 10u);
  EXPECT_EQ(found.contents[1].view(), "");
}

TEST_F(FilesTest, StoredFilesThatAReplicaUsesOrThatAreNoneAreRefused) {
  StoredFiles found;
  EXPECT_EQ(ReadStoredFiles(path_, &found)->code, "directory_in_use");
  directory_ = Directory();
  EXPECT_EQ(ReadStoredFiles(path_, &found)->code, "empty_directory");
  EXPECT_EQ(ReadStoredFiles(path_ + "/missing", &found)->code, "bad_directory");
  EXPECT_FALSE(std::filesystem::exists(path_ + "/missing"));
  std::filesystem::create_directory(path_ + "/" + FileName(kSegment));
  const auto failure = ReadStoredFiles(path_, &found);
  EXPECT_EQ(failure->exit_code, kExitIo);
  EXPECT_NE(failure->cause.find("read wal-0000000000000007: Is a directory"), std::string::npos) << failure->cause;
}

// Nobody is to find a replica down because somebody looked.
TEST_F(FilesTest, WhoLooksKeepsNoReplicaFromStarting) {
  directory_ = Directory();
  Directory looking;
  ASSERT_FALSE(looking.OpenToRead(path_).has_value());
  EXPECT_FALSE(directory_.Open(path_).has_value());
  EXPECT_TRUE(looking.FindUser(path_).has_value());
}

}  // namespace
}  // namespace bramah::net_real
