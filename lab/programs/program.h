// Program: what the simulated programs have in common.
#ifndef BRAMAH_LAB_PROGRAMS_PROGRAM_H_
#define BRAMAH_LAB_PROGRAMS_PROGRAM_H_

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "bramah/handle.h"
#include "bramah/session_keeper.h"
#include "bramah/simulation.h"
#include "lab/service/simulated_client.h"
#include "sim/run/programs.h"

namespace bramah::programs {

inline constexpr absl::Duration kCallTimeout = absl::Seconds(2);
inline constexpr char kEveryone[] = "everyone";
inline constexpr char kNobody[] = "nobody";  // an ACL without a file

// What a program is started with. All of it outlives the process.
struct Setting {
  SimulatedHost& host;
  const v1::Program& program;
  const sim::ProgramWorld& world;
  const std::vector<const SimulatedClient*>& clients;  // of the process, by cell
};

// The name under which programs know the cell with this number.
std::string CellName(uint32_t cell);
// Starts a keeper for that cell. Its timeout is short, so that calls are given up which may still take effect.
SessionKeeper KeeperIn(uint32_t cell, Executor executor = nullptr);
// Counts a case of `checker`, and reports `otherwise` unless it `holds`.
void Expect(const sim::ProgramWorld& world, sim::CheckerIndex checker, bool holds, const std::string& otherwise);
// Returns the contents of an ACL file that lists all programs of the plan.
std::string TeamOf(const v1::Plan& plan);
// Returns null unless the cell now has that session.
const cell::SessionView* FindSession(const sim::NodeHistory& history, const Session& session);
// Removes the node at `path` through a handle, which delays no call by path, so that the next entry can create another.
void ReplaceAtOnce(const std::shared_ptr<Session>& session, const std::string& path, const OpenOptions& create);
// Sets the read ACL of `path`, if it exists.
void SetReadAcl(Session& session, const std::string& path, const std::string& acl);

// A program is audited even while faults last. It must have no unfinished work of its own whenever no cell owes it an answer or
// an event, and no wait that the manual names is running. So no other program can hide that it has stopped, and no later fault
// can heal that.
class Program : public SimulatedProcess {
 public:
  // With `may_lag`, half of the processes have an executor, in which each callback waits for up to 40 ms.
  explicit Program(const Setting& setting, bool may_lag = false);

  std::string Owes() const override { return OwnUnfinishedWork(); }

 protected:
  // Describes the unfinished work that depends on no other program, or returns "" if there is none. Owes may report more.
  virtual std::string OwnUnfinishedWork() const { return ""; }
  // Returns how many handles the program may have in its own cell while it has nothing to do.
  virtual size_t HandlesMax() const { return 0; }
  // Returns how many handles a follower of the tree at `top` needs.
  size_t HandlesFor(const std::string& top) const;
  // Runs in each audit before OwnUnfinishedWork, and calls Allow for the waits that have begun.
  virtual void FindWaits() {}
  // Lets the program rest for `wait` before its own work has to be finished.
  void Allow(absl::Duration wait) { allowed_ = std::max(allowed_, wait); }
  // Something has failed. A keeper tries again after 50 ms, doubling to 10 s while the failures follow each other closely.
  void AllowRetry();
  // Sets `awaits_acls_` for `wait` if a read ACL in `top` has changed since the last call, because that raises no event.
  void AllowAfterAclChange(const char* top, absl::Duration wait);
  // Reports `call` if it outlasts its session's timeout.
  template <class T>
  void ExpectTimely(const char* what, const Pending<T>& call) {
    const auto ended = std::make_shared<bool>();
    call.Via(nullptr).Then([ended](const auto&) { *ended = true; });
    const auto judge = [=, this] {
      Expect(world_, "library.order", *ended, program_.client() + "'s " + what + " outlasts its timeout");
    };
    host_.After(kCallTimeout, [this, judge] { host_.After(absl::Milliseconds(10), judge); });
  }
  // Returns the program's present or latest session in that cell.
  SessionId SessionIn(uint32_t cell) const { return clients_[cell]->view()->session; }
  // Whether the program holds the lock of `path` in that cell, and whether it waits for it.
  bool HasLock(uint32_t cell, const std::string& path) const;
  bool AwaitsLock(uint32_t cell, const std::string& path) const;
  const sim::NodeHistory& history() const { return world_.cells[program_.cell()]; }
  const SimulatedClient& core() const { return *clients_[program_.cell()]; }
  // Calls `work` within a few round trips, so that it may meet the reads that an earlier change has caused.
  void Soon(std::function<void()> work);
  // Calls `work` now, and then periodically.
  void Every(absl::Duration period, const std::function<void()>& work);
  // For Owes: counts a case of `checker`, and returns "" if it is `done`.
  std::string Await(sim::CheckerIndex checker, bool done, const std::string& what) const;

  SimulatedHost& host_;
  const v1::Program& program_;
  const sim::ProgramWorld& world_;
  const std::shared_ptr<size_t> lagging_ = std::make_shared<size_t>();  // So many tasks wait in the executor.
  SessionKeeper keeper_;
  std::shared_ptr<Session> session_;  // the latest; null before the first
  bool awaits_acls_ = false;          // OwnUnfinishedWork has to leave out what depends on ACLs.

 private:
  // `suspects`: the previous look has found unfinished work.
  void Audit(bool suspects);
  void OnSession(const std::shared_ptr<Session>& session);
  std::string FindLapse() const;

  const std::vector<const SimulatedClient*>& clients_;
  absl::Duration allowed_;
  absl::Duration allowed_for_acls_;
  absl::Duration retry_pause_;
  absl::Duration failed_at_;
  // What the latest audit saw: the number of sessions ever opened, a hash of the active ones, and the latest change of an ACL.
  uint64_t openings_ = 0;
  uint64_t active_sessions_ = 0;
  uint64_t acl_changed_ = 0;
  Subscription sessions_;
};

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_PROGRAM_H_
