// Batch scripts, in any encoding: a rejection has a remedy, accepted paths are valid, and quoting preserves paths and values.
#include <string>

#include "cli/files/batch_script.h"
#include "core/api/path.h"
#include "core/base/check.h"
#include "net_real/base/input.h"
#include "tools/fuzz/targets.h"
#include "ui/terminal/shell_word.h"

namespace bramah::fuzz {
namespace {

std::string AlwaysQuoted(const std::string& text) {
  const std::string word = ui::Quoted(text);
  return ui::BeginsQuoted(word) ? word : "'" + word + "'";
}

void CheckBatchLine(const cli::BatchLine& line) {
  const std::string& path = line.target.path;
  BRAMAH_CHECK(IsCellPath(path));
  for (const std::string& other : cli::OtherPaths(line)) BRAMAH_CHECK(IsCellPath(other) && other.starts_with(path + " "));
  const std::string name = "/ls/" + line.target.cell + (path == "/" ? "" : path);
  cli::BatchScript again;
  BRAMAH_CHECK(!cli::ParseBatch("put " + AlwaysQuoted(name) + " " + AlwaysQuoted(line.part.contents()), &again).has_value());
  BRAMAH_CHECK(again.parts.size() == 1 && again.parts[0].target.path == path);
  BRAMAH_CHECK(again.parts[0].part.contents() == line.part.contents());
}

}  // namespace

void FuzzBatch(std::string_view bytes) {
  std::string text(bytes);
  if (net_real::DecodeText("script", &text).has_value()) return;
  cli::BatchScript script;
  if (const auto failure = cli::ParseBatch(text, &script)) {
    BRAMAH_CHECK(failure->exit_code == net_real::kExitUsage && !failure->cause.empty() && !failure->remedy.empty());
    return;
  }
  BRAMAH_CHECK(!script.guards.empty() || !script.parts.empty());
  for (const auto* const lines : {&script.guards, &script.parts, &script.otherwise}) {
    for (const cli::BatchLine& line : *lines) {
      BRAMAH_CHECK((line.part.kind() == v1::GUARD) == (lines == &script.guards));
      CheckBatchLine(line);
    }
  }
}

}  // namespace bramah::fuzz
