// CopyChecker: judges each change that mirrors make in one cell, against the history of their source [L12].
#ifndef BRAMAH_LAB_PROGRAMS_COPY_CHECKER_H_
#define BRAMAH_LAB_PROGRAMS_COPY_CHECKER_H_

#include <map>
#include <set>
#include <string>

#include "lab/programs/program.h"

namespace bramah::programs {

inline constexpr char kMirrors[] = "/mirrors";
inline constexpr char kCopy[] = "/mirrors/copy";
inline constexpr char kCopyBack[] = "/top/back";

class CopyChecker {
 public:
  // `world` outlives the checker. `mirror` is one of the programs that write the copy.
  CopyChecker(const sim::ProgramWorld& world, const v1::Program& mirror)
      : world_(world), source_(world.cells[mirror.cell()]), target_(world.cells[mirror.target_cell()]) {}

  // Until it is Bound, a mirror that has started may accept what it finds.
  void Started(const v1::Program& mirror);
  // The mirror has passed its checks against the source with this id.
  void Bound(const v1::Program& mirror, const std::string& source_id);
  void Changed(const std::string& path, const v1::Command& command);
  // The latest moment of the target at which another principal has changed the copy; 0: none has.
  uint64_t meddled_at() const { return meddled_at_; }

  // Whether a restore or another principal explains a refusal with this code.
  bool Explains(const std::string& refusal) const;
  // A path at which the copy differs from its source; empty if there is none.
  std::string FindDifference() const;

 private:
  struct Process {
    bool adopts = false;
    std::string source_id = {};            // empty: it is not bound yet
    std::set<std::string> adoptable = {};  // sources that it or an earlier process there was started with
  };

  void CheckFence(const std::string& path, const v1::Command& command) const;
  void CheckStatus(const Process& mirror, const sim::NodeState& before, const sim::NodeState& now);
  void CheckWrite(const std::string& original, const sim::NodeState& now);
  void CheckRemoval(const std::string& original);
  // Whether a mirror has been starting at or after this moment of the target.
  bool StartedSince(uint64_t moment) const;

  const sim::ProgramWorld& world_;
  const sim::NodeHistory& source_;
  const sim::NodeHistory& target_;
  std::map<std::string, Process> mirrors_;  // by client
  std::map<std::string, uint64_t> copied_;  // by path in the source: the earliest moment that the copy may stand for
  uint64_t bound_at_ = 0;                   // the latest moment of the target at which a mirror became bound
  uint64_t replaced_at_ = 0;                // the moment at which another principal created the present top; 0: none did
  uint64_t meddled_at_ = 0;
};

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_COPY_CHECKER_H_
