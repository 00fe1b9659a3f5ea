// What people and programs write in one line: names, sequencers, lists, names of files.
#include <optional>
#include <string>

#include "core/api/files.h"
#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "core/base/check.h"
#include "core/lock/acl.h"
#include "core/wire/utf8.h"
#include "tools/fuzz/input.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

void ReadPath(std::string_view text) {
  if (!IsCellPath(text)) return;
  BRAMAH_CHECK(IsUtf8(text));
  if (text != "/") BRAMAH_CHECK(PathBelow(ParentPath(text), BaseName(text)) == text && IsBelow(text, ParentPath(text)));
}

void ReadGlobalName(std::string_view text) {
  const std::optional<GlobalName> name = ParseGlobalName(text);
  BRAMAH_CHECK(name.has_value() == (FaultOfGlobalName(text) == v1::OK));
  if (!name.has_value()) return;
  const std::optional<GlobalName> again = ParseGlobalName(FormatGlobalName(name->cell, name->path));
  BRAMAH_CHECK(again.has_value() && again->cell == name->cell && again->path == name->path);
}

void ReadSequencer(std::string_view text) {
  const MacKey key{1, 2};
  const std::optional<Sequencer> good = VerifySequencer(text, key);
  if (good.has_value()) BRAMAH_CHECK(FormatSequencer(*good, key) == text);
  // Whatever it says, with the right check at its end.
  const std::optional<Sequencer> said = ParseSequencer(text);
  if (said.has_value()) BRAMAH_CHECK(VerifySequencer(FormatSequencer(*said, key), key).has_value());
}

void ReadFileName(std::string_view text) {
  const std::optional<FileId> file = ParseFileName(text);
  if (file.has_value()) BRAMAH_CHECK(FileName(*file) == text);
}

}  // namespace

void FuzzText(std::string_view bytes) {
  Input in(bytes);
  const std::string principal(in.Bytes());
  const std::string_view text = in.Rest();
  ReadPath(text);
  ReadGlobalName(text);
  ReadSequencer(text);
  ReadFileName(text);
  const bool listed = lock::Lists(text, principal);
  BRAMAH_CHECK(!listed || text.find(principal) != std::string_view::npos);
}

}  // namespace bramah::fuzz
