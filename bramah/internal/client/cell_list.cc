#include "bramah/internal/client/cell_list.h"

#include <algorithm>
#include <optional>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/api/path.h"
#include "net_real/base/endpoint.h"

namespace bramah {
namespace {

struct BadLine {
  std::string cause;
  std::string remedy;
};

constexpr char kLineOfCell[] = "write NAME endpoints=HOST:PORT,... [proxies=HOST:PORT,...] [tls=DIR] [id=ID] [local]";

// White space separates words, but not after a comma or around '='. Double quotes keep it, for names of directories.
std::optional<std::vector<std::string>> WordsOfLine(const std::string& line) {
  std::vector<std::string> words;
  bool quoted = false;
  bool apart = true;
  for (const char c : line) {
    if (!quoted && apart && c == '#') break;
    if (!quoted && absl::ascii_isspace(static_cast<unsigned char>(c))) {
      apart = true;
      continue;
    }
    const bool goes_on = words.size() > 1 && (c == '=' || c == ',' || words.back().ends_with('=') || words.back().ends_with(','));
    if (apart && !goes_on) words.emplace_back();
    apart = false;
    if (c == '"') {
      quoted = !quoted;
    } else {
      words.back().push_back(c);
    }
  }
  return quoted ? std::nullopt : std::optional(words);
}

std::optional<BadLine> TakeSetting(const std::string& key, const std::string& value, ListedCell& cell) {
  if (key != "endpoints" && key != "proxies" && key != "tls" && key != "id")
    return BadLine{"'" + key + "' is not a known setting", kLineOfCell};
  if (value.empty()) return BadLine{"'" + key + "' has no value", kLineOfCell};
  if (key == "tls") {
    cell.tls = value;
  } else if (key == "id") {
    cell.id = absl::AsciiStrToLower(value);
    if (cell.id.size() != 16 || !std::all_of(cell.id.begin(), cell.id.end(), absl::ascii_isxdigit)) {
      return BadLine{"'" + value + "' is not a cell id", "copy the 16 hexadecimal digits that 'bramah status' prints"};
    }
  } else {
    const net_real::EndpointList list = net_real::ParseEndpointList(value);
    const auto is_setting = [](const std::string& endpoint) { return endpoint.find_first_of("=/") != std::string::npos; };
    const auto odd = std::find_if(list.endpoints.begin(), list.endpoints.end(), is_setting);
    const std::string& malformed = odd == list.endpoints.end() ? list.malformed : *odd;
    if (!malformed.empty()) return BadLine{"'" + malformed + "' is not an endpoint", "write a comma-separated list of host:port"};
    if (key == "endpoints") {
      cell.endpoints = list.endpoints;
    } else {
      cell.proxies = list.endpoints;
    }
  }
  return std::nullopt;
}

// `owners`: the names of the listed cells, by endpoint.
std::optional<BadLine> TakeCell(const std::vector<std::string>& words, CellList& list,
                                std::map<std::string, std::string>& owners) {
  const std::string& name = words.front();
  if (name == "local")
    return BadLine{"'local' is a reserved name", "write the cell's name, and end its line with the word local"};
  if (!IsCellName(name) || name.find_first_of("=[:") != std::string::npos)
    return BadLine{"'" + name + "' is not a valid cell name", kLineOfCell};
  if (list.cells.contains(name)) return BadLine{"the cell '" + name + "' is listed twice", "put all its endpoints on one line"};
  ListedCell cell;
  std::set<std::string> keys;
  for (auto word = words.begin() + 1; word != words.end(); ++word) {
    const auto [key, value] = std::pair<std::string, std::string>(absl::StrSplit(*word, absl::MaxSplits('=', 1)));
    if (keys.contains(key)) return BadLine{"'" + key + "' is given twice", "keep one"};
    keys.insert(key);
    if (*word != "local") {
      if (std::optional<BadLine> bad = TakeSetting(key, value, cell)) return bad;
    } else {
      const std::string former = std::exchange(list.local, name);
      if (!former.empty()) return BadLine{"'" + former + "' is already marked local", "mark one cell"};
    }
  }
  if (cell.endpoints.empty() && cell.proxies.empty()) return BadLine{"the cell '" + name + "' has no endpoints", kLineOfCell};
  for (const std::vector<std::string>* const listed : {&cell.endpoints, &cell.proxies}) {
    for (const std::string& endpoint : *listed) {
      const std::string& other = owners.emplace(endpoint, name).first->second;
      if (other == name) continue;
      return BadLine{absl::StrCat("'", name, "' has an endpoint of '", other, "'"), "list each cell once, by its own name"};
    }
  }
  list.cells.emplace(name, std::move(cell));
  return std::nullopt;
}

}  // namespace

absl::StatusOr<CellList> ParseCellList(std::string_view text, const std::string& file) {
  CellList list;
  std::map<std::string, std::string> owners;
  int number = 0;
  for (const std::string& line : std::vector<std::string>(absl::StrSplit(std::string(text), '\n'))) {
    ++number;
    const std::optional<std::vector<std::string>> words = WordsOfLine(line);
    if (words.has_value() && words->empty()) continue;
    const std::optional<BadLine> bad =
        words.has_value() ? TakeCell(*words, list, owners) : BadLine{"a quote is not closed", "add \""};
    if (!bad.has_value()) continue;
    constexpr size_t kEndBytes = 150;  // of a cause that quotes a long word
    std::string cause = bad->cause;
    if (cause.size() > 3 * kEndBytes) cause.replace(kEndBytes, cause.size() - 2 * kEndBytes, "...");
    return StatusWith(absl::StatusCode::kInvalidArgument, "bad_cells", absl::StrCat(file, ":", number, ": ", cause), bad->remedy);
  }
  if (list.cells.empty())
    return StatusWith(absl::StatusCode::kInvalidArgument, "bad_cells", file + " lists no cell", kLineOfCell);
  return list;
}

std::string CellAt(const CellList& list, const std::vector<std::string>& endpoints) {
  for (const auto& [name, cell] : list.cells) {
    for (const std::vector<std::string>* const listed : {&cell.endpoints, &cell.proxies}) {
      if (std::find_first_of(listed->begin(), listed->end(), endpoints.begin(), endpoints.end()) != listed->end()) return name;
    }
  }
  return "";
}

}  // namespace bramah
