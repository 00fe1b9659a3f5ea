// A cell without replicas and a fixture around it, for tests that give a checker the history of some nodes.
#ifndef BRAMAH_LAB_PROGRAMS_TESTING_BARE_CELL_H_
#define BRAMAH_LAB_PROGRAMS_TESTING_BARE_CELL_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/api/cache.h"
#include "gtest/gtest.h"
#include "sim/run/programs.h"

namespace bramah::programs {

// A cell without replicas, to which a test applies commands.
class BareCell {
 public:
  BareCell() {
    v1::Command allow_paths;
    allow_paths.set_kind(v1::SET_FEATURES);
    allow_paths.set_features(v1::FEATURE_PATHS);
    Apply(allow_paths);
  }

  // Returns a command of the only session of `principal`, which is created if needed.
  v1::Command CommandOf(const std::string& principal, v1::CommandKind kind, const std::string& path = "") {
    if (!sessions_.contains(principal)) {
      v1::Command create;
      create.set_kind(v1::CREATE_SESSION);
      create.set_nonce_low(sessions_.size() + 1);
      create.set_principal(principal);
      sessions_[principal] = Apply(create).session();
    }
    v1::Command command;
    command.set_kind(kind);
    command.set_session(sessions_[principal]);
    command.set_seq(index_ + 1);
    command.set_first_outstanding(1);
    command.set_path(path);
    return command;
  }

  // The command has to succeed.
  v1::Outcome Apply(v1::Command command) {
    Touches touches;
    cell_.TouchedBy(command, /*time=*/0, touches);
    SetCovers(touches, command);
    cell::Applied applied;
    ++index_;
    cell_.Apply(LogIndex(index_), /*time=*/0, command, applied, probes_);
    EXPECT_EQ(applied.outcome.code(), v1::OK) << command.ShortDebugString();
    return applied.outcome;
  }

  const cell::Cell& cell() const { return cell_; }

 private:
  const cell::Limits limits_ = {};
  cell::Cell cell_{&limits_, /*incarnation=*/1};
  Probes probes_;
  uint64_t index_ = 0;
  std::map<std::string, uint64_t> sessions_;
};

// A world with one cell, whose history records each change. The checker under test judges the program c1.
class BareCellTest : public testing::Test {
 protected:
  BareCellTest() { program_.set_client("c1"); }

  void MakeDirectory(const std::string& path) {
    v1::Command open = cell_.CommandOf(kWriter, v1::OPEN, path);
    ++latest_handle_;
    open.set_handle(latest_handle_);
    open.set_open_flags(v1::OPEN_MAY_CREATE | v1::OPEN_DIRECTORY);
    Change(open);
  }

  // Creates the file if it is missing.
  void Write(const std::string& path, const std::string& contents) {
    v1::Command write = cell_.CommandOf(kWriter, v1::SET_CONTENTS_AT, path);
    write.set_contents(contents);
    write.set_open_flags(v1::OPEN_MAY_CREATE);
    Change(write);
  }

  void Remove(const std::string& path) { Change(cell_.CommandOf(kWriter, v1::DELETE_AT, path)); }

  const sim::NodeHistory& history() const { return world_.cells[0]; }
  // Returns the first violation as "id: message", or "".
  std::string Reported() const {
    return reporter_.failed() ? reporter_.first()->checker + ": " + reporter_.first()->message : "";
  }

  const v1::Plan plan_ = {};
  v1::Program program_;
  Time now_ = 0;
  sim::Reporter reporter_;
  sim::ProgramWorld world_{plan_, &reporter_, [this] { return now_; }, std::vector<sim::NodeHistory>(1)};

 private:
  static constexpr char kWriter[] = "c2";

  void Change(const v1::Command& command) {
    cell_.Apply(command);
    world_.cells[0].Observe(cell_.cell(), kWriter);
  }

  BareCell cell_;
  uint64_t latest_handle_ = 0;
};

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_TESTING_BARE_CELL_H_
