#include "bramah/cells.h"

#include <cstdlib>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/cell_list.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/api/path.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/input.h"

namespace bramah {
namespace {

constexpr size_t kCellListBytesMax = 1 << 20;

std::vector<std::string> EndpointsInVariable(const char* name) {
  const char* const value = std::getenv(name);
  const net_real::EndpointList list = net_real::ParseEndpointList(value == nullptr ? "" : value);
  return list.malformed.empty() ? list.endpoints : std::vector{list.malformed};  // opening the session reports it
}

Options WithCell(Options options, const std::string& name, const ListedCell& cell) {
  options.cell = name;
  options.endpoints = cell.endpoints;
  options.proxies = cell.proxies;
  options.cell_id = cell.id;
  if (!cell.tls.empty()) options.tls = cell.tls;
  return options;
}

}  // namespace

struct Cells::State {
  // The name under which the options and the session of that cell are kept.
  absl::StatusOr<std::string> Resolve(std::string_view cell) const {
    if (cell != "local" && options.contains(cell)) return std::string(cell);
    if (local == "local" || (cell == "local" && !local.empty())) return local;
    const std::string known = absl::StrJoin(names, ", ");
    if (cell == "local") {
      return StatusWith(absl::StatusCode::kInvalidArgument, "unknown_cell", "no cell in " + file + " is local",
                        "name one of " + known + ", or end its line with the word local");
    }
    return StatusWith(absl::StatusCode::kInvalidArgument, "unknown_cell",
                      absl::StrCat("the cell '", std::string(cell), "' is not in ", file),
                      "add it there, or name one of " + known);
  }

  std::string file;
  std::vector<std::string> names;
  std::map<std::string, Options, std::less<>> options;
  std::string local;  // a key of `options`: "local" if that cell is not listed. Empty: there is none

  std::mutex mutex;
  std::map<std::string, SessionKeeper> keepers;
};

absl::StatusOr<Cells> Cells::Load(const std::string& file, const Options& options) {
  const char* const variable = std::getenv("BRAMAH_CELLS");
  const std::string path = !file.empty() || variable == nullptr ? file : variable;
  if (path.empty()) {
    return StatusWith(absl::StatusCode::kInvalidArgument, "bad_cells", "no cell list was given",
                      "pass a file, or set BRAMAH_CELLS");
  }
  std::string text;
  if (const std::optional<net_real::Failure> failure = net_real::ReadTextFile(path, kCellListBytesMax, &text)) {
    return StatusWith(absl::StatusCode::kInvalidArgument, "bad_cells", failure->cause, failure->remedy);
  }
  return Parse(text, options, path);
}

absl::StatusOr<Cells> Cells::Parse(std::string_view list, const Options& options) { return Parse(list, options, "the list"); }

absl::StatusOr<Cells> Cells::Parse(std::string_view list, const Options& options, const std::string& file) {
  absl::StatusOr<CellList> listed = ParseCellList(list, file);
  if (!listed.ok()) return listed.status();
  const auto state = std::make_shared<State>();
  state->file = file;
  std::error_code ignored;
  for (auto& [name, cell] : listed->cells) {
    if (!cell.tls.empty()) cell.tls = (std::filesystem::absolute(file, ignored).parent_path() / cell.tls).string();
    state->names.push_back(name);
    state->options[name] = WithCell(options, name, cell);
  }
  if (!options.cell.empty() && options.cell != "local") {
    const absl::StatusOr<std::string> chosen = state->Resolve(options.cell);
    if (!chosen.ok()) return chosen.status();
    state->local = *chosen;
    return Cells(state);
  }
  Options given = options;
  if (given.endpoints.empty() && given.proxies.empty()) {
    given.endpoints = EndpointsInVariable("BRAMAH_ENDPOINTS");
    given.proxies = EndpointsInVariable("BRAMAH_PROXIES");
  }
  const std::vector<std::string>& endpoints = given.endpoints.empty() ? given.proxies : given.endpoints;
  state->local = endpoints.empty() ? listed->local : CellAt(*listed, endpoints);
  if (endpoints.empty()) return Cells(state);
  if (state->local.empty()) state->local = "local";
  Options& local = state->options.try_emplace(state->local, given).first->second;
  if (!given.proxies.empty() || local.endpoints != given.endpoints) local.proxies = given.proxies;
  local.endpoints = given.endpoints;
  return Cells(state);
}

std::vector<std::string> Cells::names() const { return state_ == nullptr ? std::vector<std::string>() : state_->names; }

absl::StatusOr<Options> Cells::OptionsOf(std::string_view cell) const {
  const absl::StatusOr<std::string> name = state_ == nullptr ? NothingLeft() : state_->Resolve(cell);
  if (!name.ok()) return name.status();
  Options options = state_->options.at(*name);
  if (*name == "local") options.cell = cell;
  return options;
}

// The session of an unlisted local cell learns its name from the cell, and refuses the paths of others.
absl::StatusOr<SessionKeeper*> Cells::KeeperFor(std::string_view path) {
  if (state_ == nullptr) return NothingLeft();
  const std::optional<GlobalName> target = ParseGlobalName(path);
  if (!target.has_value()) return StatusOf(FaultOfGlobalName(path), absl::StrCat("'", std::string(path), "'"));
  const absl::StatusOr<std::string> name = state_->Resolve(target->cell);
  if (!name.ok()) return name.status();
  const std::lock_guard lock(state_->mutex);
  if (const auto kept = state_->keepers.find(*name); kept != state_->keepers.end()) return &kept->second;
  absl::StatusOr<SessionKeeper> keeper = SessionKeeper::Start(state_->options.at(*name));
  if (!keeper.ok()) return keeper.status();
  return &state_->keepers.emplace(*name, *std::move(keeper)).first->second;
}

absl::StatusOr<std::shared_ptr<Session>> Cells::SessionFor(std::string_view path) {
  return Wait([&] { return SessionForAsync(path); });
}

Pending<std::shared_ptr<Session>> Cells::SessionForAsync(std::string_view path) {
  const absl::StatusOr<SessionKeeper*> keeper = KeeperFor(path);
  return keeper.ok() ? (*keeper)->GetSessionAsync() : Failed<std::shared_ptr<Session>>(nullptr, keeper.status());
}

}  // namespace bramah
