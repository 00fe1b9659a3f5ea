// A batch as people write it: one guard or change a line [D-61]. Pure.
#ifndef BRAMAH_CLI_FILES_BATCH_SCRIPT_H_
#define BRAMAH_CLI_FILES_BATCH_SCRIPT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/path.h"
#include "core/wire/wire.pb.h"
#include "net_real/base/failure.h"

namespace bramah::cli {

// What `bramah batch --help` says of the lines.
extern const char* const kBatchGrammar;

// One guard or change; its handle is filled in when the node is open.
struct BatchLine {
  uint64_t number = 0;  // from 1
  GlobalName target;
  bool quoted = false;  // so that nobody can have meant a longer name
  v1::Command part;
};

struct BatchScript {
  std::vector<BatchLine> guards, parts, otherwise;
};

// `text` as DecodeText leaves it. Exit 64 for what is no batch, or could be read in two ways; the cause names the line.
std::optional<net_real::Failure> ParseBatch(std::string_view text, BatchScript* script);

// Other paths that the line could mean, which would leave it a value too: "/my file" for `put /ls/demo/my file new`. Only of
// lines that overwrite something.
std::vector<std::string> OtherPaths(const BatchLine& line);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_FILES_BATCH_SCRIPT_H_
