// CellMap: what the cell says of the store, followed by every process: the ring, and who serves each worker.
#ifndef GIKV_CELL_MAP_H_
#define GIKV_CELL_MAP_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bramah/tree_cache.h"
#include "placement.h"
#include "process.h"

namespace gikv {

// "/ls/local/GIKV/Worker/7"
std::string DirectoryOf(int worker);
// As JSON, so that `bramah cat` shows it to people. An empty or strange file is as good as none.
template <class What>
std::string ToFile(const What& what);
template <class What>
What FromFile(const std::string& contents);

class CellMap {
 public:
  explicit CellMap(Process& process) : process_(process) {}
  // From now on, through all sessions of the process.
  void Follow();

  const Ring& ring() const { return ring_; }
  uint64_t ring_generation() const { return ring_generation_; }  // of its file; 0: there is none
  const Placement& placement() const { return placement_; }
  // Those that have a directory.
  std::vector<int> workers() const;
  bool HasViewServer(int worker) const;
  // What its members agreed on last; empty: nothing yet.
  const View& ViewOf(int worker) const;
  // The name of the process, or nothing.
  std::string PrimaryOf(int worker) const;

 private:
  struct Worker {
    View view;
    bool view_server = false;
  };

  Process& process_;
  Ring ring_;
  uint64_t ring_generation_ = 0;
  Placement placement_;
  std::map<int, Worker> workers_;
  std::optional<bramah::Subscription> ring_file_;
  std::optional<bramah::TreeCache> tree_;
};

}  // namespace gikv

#endif  // GIKV_CELL_MAP_H_
