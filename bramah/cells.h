// Cells: for a program that uses several cells. A list names them, and a path leads to the session of its cell [Chubby §2.3]:
//
//   absl::StatusOr<bramah::Cells> cells = bramah::Cells::Load("/etc/bramah/cells");
//   if (!cells.ok()) return cells.status();
//   absl::StatusOr<std::shared_ptr<bramah::Session>> session = cells->SessionFor("/ls/global/limit");
//   if (!session.ok()) return session.status();
//   absl::StatusOr<bramah::File> limit = (*session)->Read("/ls/global/limit");
//
// The list has one cell on each line; `#` begins a comment. All but the name and one of `endpoints` and `proxies` is optional:
//
//   east    endpoints=a:7000,b:7000,c:7000  proxies=p:7100  tls=certificates/east  id=5c0ffee0ddba11ad  local
//
// Nothing is atomic or ordered across cells. Threads and results are as in bramah/client.h.
#ifndef BRAMAH_BRAMAH_CELLS_H_
#define BRAMAH_BRAMAH_CELLS_H_

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "bramah/client.h"
#include "bramah/session_keeper.h"

namespace bramah {

// Copies share their sessions, which end with the last copy.
class Cells {
 public:
  // `file`: empty: $BRAMAH_CELLS. A relative `tls` in it starts from its directory. kInvalidArgument (`bad_cells`) if it cannot
  // be read, with the line that is wrong.
  //
  // `options` are those of every session; `tls` counts for cells that name none. /ls/local is, in this order: the listed cell
  // that `options.cell` names, the cell at `options.endpoints` or $BRAMAH_ENDPOINTS, or the one that is marked `local`. If such
  // an endpoint is listed, `local` and the name of its cell share one session.
  static absl::StatusOr<Cells> Load(const std::string& file = "", const Options& options = {});
  // The same of a list in memory.
  static absl::StatusOr<Cells> Parse(std::string_view list, const Options& options = {});

  // Of the listed cells, sorted.
  std::vector<std::string> names() const;

  // For Session::Open. A name that is not listed can only be that of an unlisted local cell; without one it is kInvalidArgument
  // (`unknown_cell`).
  absl::StatusOr<Options> OptionsOf(std::string_view cell) const;

  // The session with the cell of `path`. It is opened at first use, and again whenever it has ended.
  absl::StatusOr<std::shared_ptr<Session>> SessionFor(std::string_view path);
  Pending<std::shared_ptr<Session>> SessionForAsync(std::string_view path);
  // What keeps that session; valid for as long as the sessions.
  absl::StatusOr<SessionKeeper*> KeeperFor(std::string_view path);

 private:
  struct State;
  explicit Cells(std::shared_ptr<State> state) : state_(std::move(state)) {}
  static absl::StatusOr<Cells> Parse(std::string_view list, const Options& options, const std::string& file);

  std::shared_ptr<State> state_;  // null: moved away
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_CELLS_H_
