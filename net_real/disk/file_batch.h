// Carries out batches of file operations on a real directory. It decides nothing: names, bytes, order and syncs are the core's.
#ifndef BRAMAH_NET_REAL_DISK_FILE_BATCH_H_
#define BRAMAH_NET_REAL_DISK_FILE_BATCH_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/types/span.h"
#include "core/api/files.h"
#include "core/base/time.h"

namespace bramah::net_real {

// The names of files of the kind kNamed.
using FileNames = std::map<FileId, std::string>;

// What a lane carries out, borrowed: whoever asks keeps the operations, untouched, until the result is there. Their bytes are only
// read, for the counts of Blobs belong to the asking thread.
struct Batch {
  Lane lane = Lane::kLog;
  Ticket ticket = 0;
  absl::Span<const FileOp> ops;
  const FileNames* names = nullptr;  // borrowed likewise; has each kNamed file of `ops`
};

struct BatchResult {
  Lane lane = Lane::kLog;
  Ticket ticket = 0;
  bool ok = true;
  uint16_t failed_op = 0;  // if !ok: operations before it are done, it and later ones unknown
  DiskError error = DiskError::kWriteIo;
  std::string what;  // if !ok: operation, file and the system's words
  std::optional<std::string> denied;  // if it failed for lack of permission: the file's name
  Duration syncing = 0;     // what its syncs of contents took
  std::vector<Blob> reads;  // nobody else holds them, so they may go to another thread
};

// Used by one thread at a time.
class FileRunner {
 public:
  // Tests let an operation fail: an errno instead of carrying it out, 0 to go on.
  using Fault = std::function<int(const FileOp&)>;

  enum class Access : uint8_t { kWrite, kRead };

  // `directory` is borrowed. With Access::kRead only a kRead succeeds.
  explicit FileRunner(int directory, Fault fault = nullptr, Access access = Access::kWrite);
  FileRunner(const FileRunner&) = delete;
  ~FileRunner();

  BatchResult Run(const Batch& batch);

 private:
  // Kept open between batches, least recently used first: a failed write-back is reported to descriptors that were open when it
  // happened, so the sync has to go through the one that wrote.
  struct OpenFile {
    FileId id;
    int fd;
  };
  static constexpr size_t kOpenFilesMax = 4;
  static constexpr size_t kReserveMax = kOpenFilesMax + 1;  // one file is opened before another is closed

  std::string NameOf(FileId file) const { return file.kind == FileKind::kNamed ? names_->at(file) : FileName(file); }
  // All return 0 or an errno.
  int Execute(const FileOp& task, BatchResult& result);
  int Remove(FileId file);
  // Gives back the room of a file in small parts.
  static int Shrink(int fd);
  int Sync(FileId file, BatchResult& result);
  int Read(const FileOp& task, BatchResult& result);
  int Write(FileId file, std::string_view bytes, uint64_t offset);
  int ZeroFill(const FileOp& task);
  int Allocate(const FileOp& task);
  int Truncate(FileId file, uint64_t size);
  int Create(FileId file, uint64_t likely_length);
  int Open(FileId file, int flags, int* fd);
  void Close(int fd);
  int Descriptor(FileId file, int* fd);
  void Remember(FileId file, int fd);
  void Forget(FileId file);

  int directory_;
  Fault fault_;
  int access_;  // for open(2)
  const FileNames* names_ = nullptr;  // of the batch that is carried out
  std::vector<OpenFile> open_;
  std::vector<int> reserve_;  // descriptors that are given up when a file needs one and the process has no other left
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_DISK_FILE_BATCH_H_
