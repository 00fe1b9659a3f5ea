#include "cli/data/zookeeper_files.h"

#include <snappy.h>
#include <zlib.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <memory>
#include <string_view>
#include <tuple>
#include <utility>

#include "absl/strings/numbers.h"
#include "core/zk/jute.h"
#include "net_real/base/input.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr uint64_t kZooKeeperFileBytesMax = uint64_t{16} << 30;
constexpr size_t kFilePieceBytes = 256 << 10;
constexpr size_t kSnappyBlockBytesMax = 16 << 20;  // ZooKeeper writes blocks of 32 KiB

namespace fs = std::filesystem;

fs::path PlaceOfZooKeeperFiles(const std::string& directory) {
  std::error_code error;
  const fs::path versioned = fs::path(directory) / "version-2";
  return fs::is_directory(versioned, error) ? versioned : fs::path(directory);
}

// The framing of snappy-java: a header of 16 bytes, and blocks that each have a length.
class SnappySource {
 public:
  explicit SnappySource(zk::ByteSource packed) : file_(std::move(packed)) {}

  std::string_view operator()() {
    if (file_.offset() == 0) {
      const std::string_view header = file_.Peek(16);
      if (!header.starts_with("\x82SNAPPY")) return {};
      file_.Skip(header.size());
    }
    const auto length = static_cast<uint32_t>(zk::JuteReader(file_.Peek(4)).Int());
    if (length > kSnappyBlockBytesMax) return {};
    zk::JuteReader in(file_.Peek(4 + length));
    const std::string_view packed = in.Text();
    size_t size = 0;
    if (!in.ok() || !snappy::GetUncompressedLength(packed.data(), packed.size(), &size) || size > kSnappyBlockBytesMax ||
        !snappy::Uncompress(packed.data(), packed.size(), &block_)) {
      return {};
    }
    file_.Skip(4 + length);
    return block_;
  }

 private:
  zk::FileReader file_;
  std::string block_;
};

std::optional<uint32_t> ReadEpochFile(const fs::path& path, std::vector<std::string>& unreadable) {
  std::error_code error;
  if (!fs::exists(path, error)) return std::nullopt;
  std::string text;
  uint32_t epoch = 0;
  if (fs::is_regular_file(path, error) && !net_real::ReadInputFile(path.string(), 64, &text).has_value() &&
      absl::SimpleAtoi(text, &epoch)) {
    return epoch;
  }
  unreadable.push_back(path.string());
  return std::nullopt;
}

}  // namespace

std::optional<net_real::Failure> ListZooKeeperFiles(const std::string& directory, const std::string& kind,
                                                    std::vector<ZooKeeperFile>& files) {
  std::error_code error;
  const fs::path place = PlaceOfZooKeeperFiles(directory);
  for (fs::directory_iterator entry(place, error); !error && entry != fs::directory_iterator(); entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    if (!name.starts_with(kind + ".")) continue;
    uint64_t zxid = 0;
    const auto [end, problem] = std::from_chars(name.data() + kind.size() + 1, name.data() + name.size(), zxid, 16);
    const std::string_view suffix(end);
    const bool compressed = kind == "snapshot" && (suffix == ".gz" || suffix == ".snappy");
    if (problem != std::errc()) continue;
    if (suffix.empty() || compressed) files.push_back({entry->path().string(), zxid});
    if (kind == "log" && !suffix.empty() && !fs::exists(place / std::string(name.data(), end), error)) {
      return net_real::Failure{net_real::kExitBadData, "cannot_import",
                               Escaped(entry->path().string()) + " is a log that was compressed or renamed",
                               "restore its original format and name, or move it elsewhere"};
    }
  }
  if (error) {
    return net_real::Failure{net_real::kExitDirectory, "bad_directory",
                             "cannot read " + Escaped(place.string()) + ": " + error.message(),
                             std::string("name the ") + (kind == "log" ? "dataLogDir" : "dataDir") +
                                 " of a stopped ZooKeeper server, as a user who may read it"};
  }
  std::sort(files.begin(), files.end(),
            [](const auto& a, const auto& b) { return std::tie(a.zxid, a.path) < std::tie(b.zxid, b.path); });
  return std::nullopt;
}

bool IsAmongZooKeeperFiles(const std::string& file, const std::string& directory) {
  std::error_code error;
  const fs::path target = fs::weakly_canonical(fs::absolute(file, error), error);
  return file != "-" && !directory.empty() && fs::equivalent(target.parent_path(), PlaceOfZooKeeperFiles(directory), error);
}

// zlib passes on the bytes of a file that is not in gzip's format.
std::optional<net_real::Failure> ReadZooKeeperFile(const std::string& path, const std::function<void(zk::ByteSource)>& parse) {
  std::error_code no_size;
  if (fs::file_size(path, no_size) > kZooKeeperFileBytesMax && !no_size) {
    return net_real::Failure{net_real::kExitBadData, "too_large", Escaped(path) + " has more than 16 GiB",
                             "check that it is the right file"};
  }
  const std::unique_ptr<gzFile_s, decltype(&gzclose)> file(gzopen(path.c_str(), "rbe"), gzclose);
  int error = file == nullptr ? errno : 0;
  std::string piece(kFilePieceBytes, '\0');
  const zk::ByteSource source = [&] {
    const int size = gzread(file.get(), piece.data(), kFilePieceBytes);
    const int cause = errno;
    int state = Z_OK;
    gzerror(file.get(), &state);
    if (state == Z_ERRNO && error == 0) error = cause;
    return std::string_view(piece.data(), static_cast<size_t>(std::max(size, 0)));
  };
  if (file != nullptr) parse(path.ends_with(".snappy") ? zk::ByteSource(SnappySource(source)) : source);
  if (file != nullptr && error == 0) return std::nullopt;
  return net_real::Failure{net_real::kExitIo, "io", "cannot read " + Escaped(path) + ": " + std::strerror(error),
                           "check its type and permissions"};
}

ZooKeeperEpochs ReadZooKeeperEpochs(const std::string& directory) {
  const fs::path place = PlaceOfZooKeeperFiles(directory);
  ZooKeeperEpochs epochs;
  epochs.current = ReadEpochFile(place / "currentEpoch", epochs.unreadable);
  epochs.accepted = ReadEpochFile(place / "acceptedEpoch", epochs.unreadable);
  return epochs;
}

}  // namespace bramah::cli
