// The text of a configuration file: `key = value`, one a line, as the parser of the command line reads it. Pure.
#ifndef BRAMAH_CLI_DAEMON_CONFIG_TEXT_H_
#define BRAMAH_CLI_DAEMON_CONFIG_TEXT_H_

#include <cstddef>
#include <string>
#include <vector>

namespace bramah::cli {

struct ConfigLine {
  size_t number = 0;  // of the line in the file, from 1
  std::string key;
  std::string value;    // without the quotes round it; of a list, its parts with commas between them
  std::string problem;  // why the line cannot be read; empty: it can
};

// Every line that says something. Lines may end in any way, and a list in [] may go over several.
std::vector<ConfigLine> ParseConfig(const std::string& text);

// `value` as it stands behind `key = `. What has line breaks or quotes of both kinds may not come back as it was.
std::string ConfigValue(const std::string& value);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DAEMON_CONFIG_TEXT_H_
