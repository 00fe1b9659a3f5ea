// NodeHistory: every state that the nodes of a cell have had, through its restores. Programs are judged against it.
#ifndef BRAMAH_SIM_RUN_NODE_HISTORY_H_
#define BRAMAH_SIM_RUN_NODE_HISTORY_H_

#include <map>
#include <string>
#include <vector>

#include "core/cell/cell.h"
#include "core/client/client.h"

namespace bramah::sim {

struct NodeState {
  uint64_t instance = 0;  // 0: the node does not exist
  bool directory = false;
  bool has_children = false;
  uint64_t generation = 0;
  std::string contents = {};
  std::string read_acl = {};
  std::string author = {};  // the principal whose command led to this state; empty: the cell itself, or a restore
  uint64_t from = 0;        // these two are moments; the state lasts until before `to`
  uint64_t to = UINT64_MAX;
  bool restored = false;  // a restore has led to this state

  bool is_file() const { return instance != 0 && !directory; }
};

class NodeHistory {
 public:
  // Records the present state as the next moment. Returns the paths that have changed.
  std::vector<std::string> Observe(const cell::Cell& cell, const std::string& author);

  uint64_t moment() const { return moment_; }
  uint32_t incarnation() const { return incarnation_; }
  // The states of `path`, oldest first. The first is that it does not exist.
  const std::vector<NodeState>& Of(const std::string& path) const;
  const NodeState& Now(const std::string& path) const { return Of(path).back(); }
  // The paths below `directory` that have ever existed, sorted.
  std::vector<std::string> Below(const std::string& directory) const;
  // The latest moment at which the read ACL of an existing node has changed, in `top`, which is a child of the root.
  uint64_t acl_changed(const std::string& top) const { return acl_changed_.contains(top) ? acl_changed_.at(top) : 0; }

  // The rest describes the present state. A node that does not exist is empty.
  const cell::NodeView& NodeAt(const std::string& path) const;
  const std::vector<cell::SessionView>& sessions() const { return present_.sessions; }
  // Returns the node of a handle; none if the handle is not open.
  Position InstanceOf(SessionId session, HandleId handle) const;
  // Whether the cell owes the client something: a session, an event, or an answer other than the grant of a lock that is taken.
  bool Owes(const client::ClientView& client, size_t unanswered) const;

 private:
  cell::CellView present_;
  cell::NodeView absent_;
  std::map<std::string, uint64_t> acl_changed_;
  std::map<std::string, std::vector<NodeState>> states_;
  std::vector<NodeState> never_ = {NodeState()};
  uint64_t moment_ = 0;
  uint32_t incarnation_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_NODE_HISTORY_H_
