// A snapshot and a log of ZooKeeper: they are refused with a reason, or give a store that a replica can load.
#include <optional>

#include "core/base/check.h"
#include "core/zk/import/importer.h"
#include "tools/fuzz/input.h"
#include "tools/fuzz/store_check.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {

void FuzzImport(std::string_view bytes) {
  Input in(bytes);
  const auto zero = [](uint32_t, std::string_view) { return uint32_t{0}; };  // so that a change leaves the checksums right
  const uint8_t zxid = in.Byte();
  zk::Importer importer({.adler32 = zero, .crc32 = zero, .accept_mismatch = zxid % 2 == 1});
  const std::string_view snapshot = in.Bytes();
  if (!snapshot.empty() && importer.ReadSnapshot("snapshot", zxid, zk::SourceOf(snapshot)).has_value()) return;
  importer.ReadLog("log", zk::SourceOf(in.Rest()));
  const std::optional<zk::Imported> imported = importer.Finish({.bytes = 10'000, .children = 5});
  BRAMAH_CHECK(imported.has_value() == importer.problems().empty());
  if (imported.has_value()) CheckThatItLoads(imported->store, imported->zxid);
}

}  // namespace bramah::fuzz
