#include "cli/data/zookeeper_files.h"

#include <snappy.h>
#include <zlib.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <string_view>
#include <tuple>

#include "bramah/internal/command_line/text.h"
#include "core/zk/jute.h"

namespace bramah::cli {
namespace {

constexpr size_t kDecompressedBytesMax = size_t{16} << 30;

namespace fs = std::filesystem;

fs::path PlaceOfZooKeeperFiles(const std::string& directory) {
  std::error_code error;
  const fs::path versioned = fs::path(directory) / "version-2";
  return fs::is_directory(versioned, error) ? versioned : fs::path(directory);
}

bool Gunzip(const std::string& bytes, std::string& plain) {
  constexpr size_t kStep = 1 << 20;
  z_stream stream = {};
  int result = inflateInit2(&stream, 16 + MAX_WBITS);
  while (result == Z_OK && plain.size() < kDecompressedBytesMax) {
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data())) + stream.total_in;
    stream.avail_in = static_cast<uInt>(std::min(kStep, bytes.size() - stream.total_in));
    plain.resize(stream.total_out + kStep);
    stream.next_out = reinterpret_cast<Bytef*>(plain.data()) + stream.total_out;
    stream.avail_out = kStep;
    result = inflate(&stream, Z_NO_FLUSH);
  }
  plain.resize(stream.total_out);
  inflateEnd(&stream);
  return result == Z_STREAM_END;
}

// The framing of snappy-java: a header of 16 bytes, and blocks that each have a length.
bool Unsnappy(const std::string& bytes, std::string& plain) {
  zk::JuteReader in(bytes);
  if (!in.Raw(16).starts_with("\x82SNAPPY")) return false;
  for (std::string block; !in.rest().empty() && plain.size() < kDecompressedBytesMax; plain += block) {
    const std::string_view packed = in.Text();
    if (!in.ok() || !snappy::IsValidCompressedBuffer(packed.data(), packed.size())) return false;
    snappy::Uncompress(packed.data(), packed.size(), &block);
  }
  return in.rest().empty();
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
    return net_real::Failure{
        net_real::kExitDirectory, "bad_directory", "cannot read " + Escaped(place.string()) + ": " + error.message(),
        std::string("name the ") + (kind == "log" ? "dataLogDir" : "dataDir") + " of a stopped ZooKeeper server"};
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

bool DecompressSnapshot(const std::string& path, std::string& bytes) {
  if (!path.ends_with(".gz") && !path.ends_with(".snappy")) return true;
  std::string plain;
  const bool whole = path.ends_with(".gz") ? Gunzip(bytes, plain) : Unsnappy(bytes, plain);
  bytes = std::move(plain);
  return whole;
}

}  // namespace bramah::cli
