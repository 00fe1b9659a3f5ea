#include "lab/programs/mirrors.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/explanation.h"
#include "bramah/recipes.h"
#include "lab/programs/trees.h"
#include "services/mirror/mirror.h"

namespace bramah::programs {
namespace {

class MirrorProgram : public Program {
 public:
  MirrorProgram(const Setting& setting, CopyChecker* checker)
      : Program(setting), checker_(checker), mirror_(keeper_, target_, MakeSettings()) {
    if (checker_ != nullptr) checker_->Started(program_);
  }

  std::string Owes() const override {
    if (!refuses_) return FindDifference();
    world_.reporter->NotJudged("mirror.converges", "the mirror refuses its source or its target");
    return "";
  }

 private:
  static constexpr absl::Duration kFirstRetry = absl::Milliseconds(100);

  std::string FindDifference() const {
    if (checker_ == nullptr) {
      world_.reporter->NotJudged("mirror.converges", "the mirror only provokes a loop");
      return "";
    }
    const std::string path = checker_->FindDifference();
    return Await("mirror.converges", path.empty(), "the copy differs at " + path);
  }

  size_t HandlesMax() const override { return HandlesFor(back_ ? kMirrors : kTop) + 2; }

  // Only a scan finds what others have done to the copy.
  void FindWaits() override {
    AllowAfterAclChange(back_ ? kMirrors : kTop, absl::Nanoseconds(program_.rescan_ns()));
    if (checker_ == nullptr || checker_->meddled_at() == meddled_at_) return;
    meddled_at_ = checker_->meddled_at();
    Allow(absl::Nanoseconds(program_.rescan_ns()));
  }

  // A mirror that fails or refuses owes the next attempt, and one that stands by owes nothing more.
  std::string OwnUnfinishedWork() const override {
    if (awaits_acls_) return "";
    const std::string status = absl::StrCat(back_ ? kCopyBack : kCopy, mirror::kStatusSuffix);
    if (!fails_ && HasLock(program_.target_cell(), status)) {
      const bool is_overdue = program_.rescan_ns() != 0 && host_.Now() > rescans_by_;
      return is_overdue ? Await("mirror.converges", false, "no scan is due") : FindDifference();
    }
    return Await("mirror.converges", AwaitsLock(program_.target_cell(), status),
                 fails_ ? "it has not tried again" : "it neither copies nor stands by");
  }

  mirror::Settings MakeSettings() {
    return {.source = {CellName(program_.cell()), back_ ? kMirrors : kTop},
            .target = {CellName(program_.target_cell()), back_ ? kCopyBack : kCopy},
            .adopt = program_.adopt(),
            .rescan = program_.rescan_ns() == 0 ? absl::Hours(24) : absl::Nanoseconds(program_.rescan_ns()),
            .after =
                [this](absl::Duration wait, std::function<void()> work) {
                  if (wait <= absl::Nanoseconds(program_.rescan_ns())) rescans_by_ = std::max(rescans_by_, host_.Now() + wait);
                  if (wait < kFirstRetry) Allow(wait);  // It waits for one of its own jobs.
                  host_.After(wait, std::move(work));
                },
            .date = [this] { return absl::UnixEpoch() + host_.Now(); },
            .on_standby = [this] { OnAccepted("stands by"); },
            .on_equal =
                [this](const mirror::Tally& tally) {
                  pause_ = absl::ZeroDuration();
                  OnAccepted(absl::StrCat("the copy is equal: ", tally.written, " written"));
                },
            .on_problem = [this](const absl::Status& status, bool refused) { OnProblem(status, refused); }};
  }

  void OnAccepted(const std::string& what) {
    host_.Tell(what);
    fails_ = refuses_ = false;
    if (checker_ != nullptr) checker_->Bound(program_, session_->cell_id());
  }

  void OnProblem(const absl::Status& status, bool refused) {
    const std::string what = absl::StrCat(refused ? "refuses: " : "fails: ", status.message());
    host_.Tell(what);
    fails_ = true;
    refuses_ = refused;
    pause_ = std::clamp(2 * pause_, kFirstRetry, absl::Seconds(5));
    Allow(absl::IsPermissionDenied(status) ? std::max(pause_, absl::Nanoseconds(program_.rescan_ns())) : pause_);
    if (!refused || checker_ == nullptr) return;
    Expect(world_, "mirror.converges", checker_->Explains(Explain(status).word), program_.client() + " " + what);
  }

  CopyChecker* const checker_;
  const bool back_ = program_.kind() == v1::Program::MIRROR_BACK;
  bool fails_ = false;
  bool refuses_ = false;
  absl::Duration pause_;
  absl::Duration rescans_by_ = -absl::InfiniteDuration();
  uint64_t meddled_at_ = 0;
  SessionKeeper target_ = KeeperIn(program_.target_cell());
  mirror::Mirror mirror_;
};

// A user who removes the copy. The user restricts it before, puts a directory of its own there afterwards, or both.
class CopyOwner : public Program {
 public:
  using Program::Program;

  void Asked(uint64_t what) override {
    if (session_ == nullptr) return;
    const std::string copy = absl::StrCat("/ls/local", kCopy);
    if (world_.now() < world_.plan.duration_ns() * 2 / 3) {
      if (what % 4 == 0 && restricts_) Restrict(copy);
      return;
    }
    RemoveTreeAsync(*session_, copy).Then([session = session_, copy, replaces = replaces_](const auto& removed) {
      if (removed.ok() && replaces) session->WriteAsync(copy + "/mine", "precious", {.parents = true});
    });
  }

 private:
  void Restrict(const std::string& copy) {
    const std::string team = TeamOf(world_.plan);
    session_->WriteAsync("/ls/local/acl/team", team, {.parents = true}).Then([session = session_, copy](const auto& written) {
      if (written.ok()) SetReadAcl(*session, copy, "team");
    });
  }

  const bool restricts_ = host_.Random() % 3 != 0;
  const bool replaces_ = !restricts_ || host_.Random() % 3 == 0;
};

}  // namespace

std::unique_ptr<SimulatedProcess> StartMirror(const Setting& setting, CopyChecker* checker) {
  return std::make_unique<MirrorProgram>(setting, checker);
}

std::unique_ptr<SimulatedProcess> StartCopyOwner(const Setting& setting) { return std::make_unique<CopyOwner>(setting); }

}  // namespace bramah::programs
