// NaiveModel: the same commands as Cell, written to be obviously right instead of fast or elegant. It keeps flat lists, looks
// through all of them for every question, and after each command repeats "grant what can be granted" and "remove what nothing
// keeps" until nothing changes. The state machine test and the simulator run both.
#ifndef BRAMAH_CORE_CELL_MODEL_NAIVE_MODEL_H_
#define BRAMAH_CORE_CELL_MODEL_NAIVE_MODEL_H_

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/cell/cell.h"

namespace bramah::cell {

// The kind, the session, the handle and the generation of some events.
using Told = std::multiset<std::tuple<v1::EventKind, uint64_t, uint64_t, uint64_t>>;
// Who was told what by `command`. The order does not matter, and only a change of children counts as often as it was told. An
// Acquire first grants what only waited for a delay that has passed. Whether its own handle is told of that, if it gets the lock
// as well, is left open.
Told ToldBy(const v1::Command& command, const Applied& applied);
// Returns the decisions as a text.
std::string DecidedBy(const Applied& applied);

class NaiveModel {
 public:
  // What bears on an entry and is not modelled.
  struct Circumstances {
    bool uncovered;  // The master has not invalidated all that the entry would change, so it is not executed.
    size_t zookeeper_sessions;
    uint64_t zookeeper_bytes;
    bool checks_covers;  // EXPIRE_LOCK_DELAYS and SET_TREE_ACL change only the nodes that their `covers` name.
  };

  explicit NaiveModel(const Limits& limits) : limits_(limits) {
    Node& root = nodes_["/"];
    root.instance = position_;
    root.directory = true;
  }

  // Begins with the nodes and the lock-delays of a cell that has no session. The model has no secret yet.
  NaiveModel(const Limits& limits, const Cell& cell);

  // `position` and `time` are those of the entry.
  Applied Apply(uint64_t position, Time time, const v1::Command& command, const Circumstances& circumstances = {});
  v1::Outcome Read(const v1::Command& command) const;
  // Locks that are held, in path order.
  std::vector<LockView> HeldLocks() const;
  std::vector<std::string> Paths() const;
  // Lock-delays that are pending, in path order.
  std::vector<DelayView> Delays() const;
  Duration lease_max() const { return lease_max_; }

 private:
  struct Hold {
    uint64_t session, handle, seq;
    uint32_t permit;
    uint64_t generation;
    Time granted_at;
  };
  struct Wait {
    uint64_t since, session, handle, seq;
    v1::LockMode mode;
    Time asked_at = 0;
  };
  struct Node {
    uint64_t instance = 0;
    bool directory = false;
    bool ephemeral = false;
    bool both = false;
    uint64_t owner = 0;
    std::string contents;
    uint64_t content_generation = 1;
    uint64_t content_changed = static_cast<uint64_t>(3) << 48;
    Time changed_at = 0;
    uint64_t lock_generation = 0;
    uint64_t children_changed = 0;
    uint64_t children_made = 0;
    std::string acl_read = "everyone";
    std::string acl_write = "everyone";
    std::string acl_change = "everyone";
    uint64_t acl_generation = 1;
    uint32_t permits = 1;
    v1::LockMode mode = v1::FREE;
    std::vector<Hold> holds;  // by session, handle
    std::vector<Wait> waits;  // in order
  };
  struct Handle {
    uint64_t instance = 0;
    bool readable = false;
    bool writable = false;
    bool changes_acl = false;
    bool open = true;  // A closed one is kept until its entry has been applied.
    Duration lock_delay = 0;
    uint32_t events = 0;
    uint64_t check_digits = 0;
    bool observes = false;
  };

  Applied Change(uint64_t position, Time time, const v1::Command& command);
  // What happened to nodes since `before`, and who asked to be told of it.
  void Compare(const std::map<std::string, Node>& before, const v1::Command& command);
  v1::Outcome Execute(const v1::Command& command);
  void Open(const v1::Command& command, v1::Outcome& outcome);
  // Why the node of an OPEN or CREATE cannot be made.
  bool LeadsThrough(std::string path, uint64_t instance) const;
  v1::Code WhyNotMake(const v1::Command& command) const;
  Node Made(const v1::Command& command) const;  // without an instance
  Node& Make(const v1::Command& command, uint64_t instance);
  void Batch(const v1::Command& command, v1::Outcome& outcome);
  // Whether the handle is that of the command that was applied, or of one of the parts that it has made.
  bool ActedThrough(const v1::Command& command, uint64_t handle) const;
  // Whether what the guard says is so; `refusal`: why that must not be asked.
  bool IsTrue(const v1::Command& guard, v1::Code& refusal) const;
  // What the part of a Batch would answer if it were alone, and by how much it would let names and contents grow.
  std::pair<v1::Outcome, size_t> Try(const v1::Command& part) const;
  static bool Removes(const v1::Command& command);
  // Whether the node's lock has a holder that is neither the session nor named by a sequencer of the present entry.
  bool IsHeldByOthers(const Node& node, uint64_t session) const;
  void SetTreeAcl(const v1::Command& command, v1::Outcome& outcome);
  // The paths at and below `top`, in the order of a walk.
  std::vector<std::string> PathsOfTree(const std::string& top) const;
  // Gives the node at `path` the names of a SET_TREE_ACL. Returns whether that has replaced a restriction below the top.
  bool GiveNames(const v1::Command& command, const std::string& path, Node& node) const;
  bool CoversNames(const v1::Command& command, const Node& node) const;
  // SET_CONTENTS_AT, ADD_AT, DELETE_AT, DELETE_FREE_AT.
  void AtPath(const v1::Command& command, v1::Outcome& outcome);
  // Whether the command may need a position for what it makes.
  static bool MayMake(const v1::Command& command);
  // Of names and contents.
  size_t Bytes() const;
  void Acquire(const v1::Command& command, Node& node, v1::Outcome& outcome);
  void Release(const v1::Command& command, Node& node, v1::Outcome& outcome);
  void Delete(const v1::Command& command, const std::string& path, v1::Outcome& outcome);
  // The node goes, whoever uses it, but for one holder who is not said to have lost anything.
  void Take(const std::string& path, std::pair<uint64_t, uint64_t> by);
  void TakeOwned(uint64_t session);
  void Set(const v1::Command& command, Node& node, v1::Outcome& outcome);
  void SetAcl(const v1::Command& command, Node& node, v1::Outcome& outcome);
  void Add(const v1::Command& command, Node& node, v1::Outcome& outcome);
  void Write(Node& node, const std::string& contents, v1::Outcome& outcome);
  bool May(uint64_t session, const std::string& acl) const;
  bool ChecksRights() const { return (features_ & v1::FEATURE_RIGHTS) != 0; }
  // The same, of an open handle.
  bool MayStill(uint64_t session, const std::string& acl) const { return !ChecksRights() || May(session, acl); }
  bool IsBadList(const std::string& path, const std::string& contents) const;
  // Ends every wait that lacks its right.
  void DenyWaits();
  // Drops the notices that lack their right, and tells the subscribers whom the entry may have cost it.
  void DenyEvents(const std::map<std::string, Node>& before, bool checked_before);
  void Forget(uint64_t session, uint64_t handle, bool whole_session);
  // The handle, or the whole session, goes without having let go of its locks.
  void Lose(uint64_t session, uint64_t handle, bool whole_session);
  std::optional<Sequencer> Verify(const std::string& text) const;
  v1::Code Judge(const std::string& sequencer) const;
  // Of a node that the asker may read.
  void Answer(const v1::Command& command, const std::string& path, v1::Outcome& outcome) const;
  void ListLocks(const v1::Command& command, v1::Outcome& outcome) const;
  void DescribeLock(const std::string& path, v1::LockStatus& status) const;
  Time LockTime() const { return (features_ & v1::FEATURE_LOCKS) != 0 ? time_ : 0; }
  bool MayEndDelays(const v1::Command& command, const std::string& path) const;
  // Of holders and delays alone; who waits is not looked at.
  bool Free(const std::string& path, v1::LockMode mode) const;
  // The same if no delay were pending.
  static bool FreeOfHolders(const Node& node, v1::LockMode mode);
  // The new holder; `wanted.since` does not matter.
  const Hold& Give(const std::string& path, const Wait& wanted);
  void StartDelay(const std::string& path, uint32_t permits, v1::LockMode mode, const Hold& hold, Duration delay);
  void EndDelays(const std::string& path);
  void Settle();
  bool RemoveOneAbandoned();
  void GiveUp(uint64_t session, uint64_t seq, uint64_t handle);
  // The fate of a waiter overwrites its QUEUED, if that is still kept.
  void Tell(const Wait& wait, const v1::Outcome& fate);
  static std::string ParentOf(const std::string& path);
  static bool IsChild(const std::string& path, const std::string& parent);
  const std::string* PathOf(uint64_t instance) const;
  const Handle* FindOpen(uint64_t session, uint64_t handle) const;
  // The same, if the command knows the check digits.
  const Handle* FindNamed(const v1::Command& command) const;
  size_t ChildCount(const std::string& path) const;
  // Closed ids are remembered as runs without a gap, and there is a quota for these as for open ones.
  size_t ClosedRuns(uint64_t session) const;

  Limits limits_;
  Circumstances circumstances_{};  // These are of the present entry.
  std::set<uint64_t> superusers_;
  Time time_ = 0;
  Duration lease_max_ = 0;
  std::map<std::string, std::map<uint32_t, LostPermitView>> closed_;  // by path: nobody gets the permit before, or shares
  std::map<std::string, Time> no_writers_;                  // by path: nobody gets it exclusively before
  std::vector<std::pair<uint64_t, MacKey>> secrets_;  // from which position on
  MacKey SecretAt(uint64_t position) const;
  std::string name_;
  uint64_t position_ = static_cast<uint64_t>(3) << 48;
  Applied applied_;
  bool judged_ = false;  // parts of a Batch are being done, and may be
  uint64_t reserved_ = 0;  // instance of what the present part makes; 0: as of the entry
  uint64_t features_ = 0;
  uint64_t generation_floor_ = 0;
  Duration trusted_ = 0;            // of the present entry
  std::vector<uint64_t> released_;  // instances whose locks lost a holder in it
  std::vector<std::string> fences_;  // the sequencers of its guards
  std::map<std::string, Node> nodes_;
  std::map<uint64_t, std::pair<uint64_t, uint64_t>> sessions_;  // id -> nonce
  std::map<uint64_t, std::string> principals_;                   // by session
  std::map<uint64_t, uint64_t> first_;                          // session -> first outstanding
  std::map<std::pair<uint64_t, uint64_t>, Handle> handles_;
  std::vector<std::pair<uint64_t, uint64_t>> spent_;              // These handles were closed. The list is sorted.
  std::map<std::pair<uint64_t, uint64_t>, v1::Outcome> answers_;  // (session, seq)
};

}  // namespace bramah::cell

#endif  // BRAMAH_CORE_CELL_MODEL_NAIVE_MODEL_H_
