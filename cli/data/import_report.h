// What `snapshot import` tells the operator: what was verified and by what, what was left out, and which options the cell needs.
#ifndef BRAMAH_CLI_DATA_IMPORT_REPORT_H_
#define BRAMAH_CLI_DATA_IMPORT_REPORT_H_

#include <string>
#include <vector>

#include "cli/data/zookeeper_files.h"
#include "core/base/problem.h"
#include "core/zk/import/importer.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {

struct ImportReport {
  // Those of the importer, and those about the epochs. Their causes are not escaped.
  std::vector<Problem> Warnings() const;
  // Whole lines, escaped.
  std::string Text() const;
  nlohmann::ordered_json Json() const;

  std::string file;      // the backup
  std::string cell;      // its name
  std::string snapshot;  // the path of the one that was used; empty: none
  ZooKeeperEpochs epochs;
  const zk::Imported& imported;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DATA_IMPORT_REPORT_H_
