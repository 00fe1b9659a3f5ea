// Cells: sessions with several cells. A list names the cells, and a path selects the session of its cell [Chubby §2.3]:
//
//   absl::StatusOr<bramah::Cells> cells = bramah::Cells::Load("/etc/bramah/cells");
//   if (!cells.ok()) return cells.status();
//   absl::StatusOr<std::shared_ptr<bramah::Session>> session = cells->SessionFor("/ls/global/limit");
//   if (!session.ok()) return session.status();
//   absl::StatusOr<bramah::File> limit = (*session)->Read("/ls/global/limit");
//
// The list has one cell per line; `#` starts a comment. Only the name and one of `endpoints` and `proxies` are required:
//
//   east    endpoints=a:7000,b:7000,c:7000  proxies=p:7100  tls=certificates/east  id=5c0ffee0ddba11ad  local
//
// Nothing is atomic or ordered across cells. See bramah/client.h for threads and errors.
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
  // Reads the list from `file`, or from $BRAMAH_CELLS if `file` is empty. A relative `tls` path is resolved against the file's
  // directory. Returns kInvalidArgument (`bad_cells`) if the file is unreadable or malformed, and names the faulty line.
  //
  // `options` apply to every session; `options.tls` is the default for cells without their own. /ls/local is the first of: the
  // listed cell named by `options.cell`, the cell at `options.endpoints` or $BRAMAH_ENDPOINTS, and the cell marked `local`. If
  // such an endpoint is listed, `local` and that cell's name share one session.
  static absl::StatusOr<Cells> Load(const std::string& file = "", const Options& options = {});
  // Parses a list held in memory. Options and errors are those of Load.
  static absl::StatusOr<Cells> Parse(std::string_view list, const Options& options = {});

  // Returns the names of the listed cells, sorted.
  std::vector<std::string> names() const;

  // Returns the options with which Session::Open reaches `cell`. An unlisted name is taken to mean the local cell if that is
  // unlisted too; otherwise it fails with kInvalidArgument (`unknown_cell`).
  absl::StatusOr<Options> OptionsOf(std::string_view cell) const;

  // Returns the session with the cell of `path`. The session is opened on first use, and reopened whenever it ends.
  absl::StatusOr<std::shared_ptr<Session>> SessionFor(std::string_view path);
  Pending<std::shared_ptr<Session>> SessionForAsync(std::string_view path);
  // Returns the SessionKeeper for the cell of `path`. The pointer is valid until the last copy of this object is destroyed.
  absl::StatusOr<SessionKeeper*> KeeperFor(std::string_view path);

 private:
  struct State;
  explicit Cells(std::shared_ptr<State> state) : state_(std::move(state)) {}
  static absl::StatusOr<Cells> Parse(std::string_view list, const Options& options, const std::string& file);

  std::shared_ptr<State> state_;  // Null after a move.
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_CELLS_H_
