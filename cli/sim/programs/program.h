// Program: what the simulated programs have in common.
#ifndef BRAMAH_CLI_SIM_PROGRAMS_PROGRAM_H_
#define BRAMAH_CLI_SIM_PROGRAMS_PROGRAM_H_

#include <functional>
#include <memory>
#include <string>

#include "bramah/session_keeper.h"
#include "bramah/simulation.h"
#include "sim/run/programs.h"

namespace bramah::programs {

inline constexpr char kEveryone[] = "everyone";
inline constexpr char kNobody[] = "nobody";  // an ACL without a file

// All outlive the process.
struct Setting {
  SimulatedHost& host;
  const v1::Program& program;
  const sim::ProgramWorld& world;
};

// The name under which programs know the cell with this number.
std::string CellName(uint32_t cell);
// Its timeout is short, so that calls are given up which may still take effect.
SessionKeeper KeeperIn(uint32_t cell);
// Counts a case of `checker`, and reports `otherwise` unless it `holds`.
void Expect(const sim::ProgramWorld& world, sim::CheckerIndex checker, bool holds, const std::string& otherwise);
// Sets the read ACL of `path`, if it exists.
void SetReadAcl(Session& session, const std::string& path, const std::string& acl);

class Program : public SimulatedProcess {
 public:
  explicit Program(const Setting& setting);

 protected:
  const sim::NodeHistory& history() const { return world_.cells[program_.cell()]; }
  // Calls `work` now, and then periodically.
  void Every(absl::Duration period, const std::function<void()>& work);
  // For Owes: counts a case of `checker`, and returns "" if it is `done`.
  std::string Await(sim::CheckerIndex checker, bool done, const std::string& what) const;

  SimulatedHost& host_;
  const v1::Program& program_;
  const sim::ProgramWorld& world_;
  SessionKeeper keeper_;
  std::shared_ptr<Session> session_;  // the latest; null before the first

 private:
  Subscription sessions_;
};

}  // namespace bramah::programs

#endif  // BRAMAH_CLI_SIM_PROGRAMS_PROGRAM_H_
