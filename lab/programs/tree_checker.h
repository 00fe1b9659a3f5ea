// TreeChecker: judges what the TreeCaches of one program show against the history of their cell.
//
// The promise is library.tree: a TreeCache holds only what the cell once held, and goes back only with a restore. The shortest
// run that would break it: a writer writes "1" and then "2" to a file, and the cache shows "2" and then "1". A cache that says
// it is loaded also has to hold each node that has not changed since the load began.
//
// A restore needs no exemption, because the history records the restored state as a later one. CheckChange does not judge
// removals. The program in trees.cc also checks that a cache does not call itself OK in jeopardy.
//
// The same promise covers the listings that FollowDirectory and FollowChanges report.
#ifndef BRAMAH_LAB_PROGRAMS_TREE_CHECKER_H_
#define BRAMAH_LAB_PROGRAMS_TREE_CHECKER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "bramah/tree_cache.h"
#include "sim/run/programs.h"

namespace bramah::programs {

class TreeChecker {
 public:
  // Looks up a name in a cache, as TreeCache::Find does.
  using Find = absl::FunctionRef<std::optional<TreeCache::Node>(const std::string& name)>;

  // `world` and `reader`, which is the program to judge, outlive the checker.
  TreeChecker(const sim::ProgramWorld& world, const v1::Program& reader)
      : world_(world), reader_(reader), history_(world.cells[reader.cell()]) {}

  // Judges a cache's announcement that it now has `node` at `path`, which is a path in the cell.
  void CheckChange(const std::string& path, const TreeCache::Node& node);
  // Judges a cache of the directory `top` that has just finished a load, which began at the moment `began` of the history.
  void CheckLoad(Find find, const std::string& top, uint64_t began) const;
  // Judges a listing of `directory` that a follower has reported: the directory must have had it at some moment.
  void CheckListing(const std::string& directory, const std::vector<Entry>& listing) const;
  // Whether the directory had this listing at that moment. A missing directory has no children.
  bool HadListing(const std::string& directory, const std::vector<Entry>& listing, uint64_t moment) const;

  // Describes the first node in which a cache of `top` differs from what everyone may read in the cell now. Returns "" if there
  // is none. Leaves out the nodes that have changed after the moment `until`.
  std::string FindDifference(Find find, const std::string& top, uint64_t until = UINT64_MAX) const;

 private:
  static bool Matches(const sim::NodeState& state, const TreeCache::Node& node);

  const sim::ProgramWorld& world_;
  const v1::Program& reader_;
  const sim::NodeHistory& history_;        // The history of the reader's cell.
  std::map<std::string, uint64_t> shown_;  // By path: the moment at which the latest state that the cache has shown began.
};

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_TREE_CHECKER_H_
