// The scene MirrorTwice. A mirror copies /s to /t, both below the scene's top. Then a user changes the source, the copy or the
// status file, and the mirror scans again or another mirror starts. The tables below give the result of each case, so the scene
// checks the exact counts and refusals, which the random changes of other programs cannot predict.
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "lab/programs/scene.h"
#include "services/mirror/mirror.h"

namespace bramah::programs {
namespace {

// A change that the user makes before a mirror runs.
struct MirrorUserChange {
  enum Kind : uint8_t {
    kWrite,      // Writes the file, with `path` as its contents, and creates its parents.
    kRemove,     // Removes the node.
    kFill,       // Creates kFillingFiles files in the directory.
    kDenyRead,   // Lets nobody read the node.
    kDenyWrite,  // Lets nobody write the node.
    kRestrict,   // Lets only the programs read the node.
  };

  Kind kind;
  const char* path;  // below the scene's top
};

// More files than one batch can remove.
constexpr int kFillingFiles = 66;

// One run of a mirror and its expected result. Paths are below the scene's top.
struct MirrorCase {
  std::vector<MirrorUserChange> changes = {};
  // The word of the problem that the mirror reports. Null if the copy becomes equal; the mirror then reports `tally`.
  const char* problem = nullptr;
  mirror::Tally tally = {};
  // The nodes below /t afterwards, as MirrorScene::DescribeCopy lists them.
  const char* copy = "/d /d/f=/s/d/f /f=/s/f ";
  const char* source = "/s";
  const char* target = "/t";
  bool adopt = false;
};

// Creates the source, and copies it.
MirrorCase FirstMirrorCase() {
  using enum MirrorUserChange::Kind;
  return {.changes = {{kWrite, "/s/d/f"}, {kWrite, "/s/f"}}, .tally = {.read = 2, .written = 3}};
}

// The cases that may follow the first.
std::vector<MirrorCase> SecondMirrorCases() {
  using enum MirrorUserChange::Kind;
  return {
      // The copy has a changed file, additional nodes, and lacks a file.
      {.changes = {{kWrite, "/t/f"}, {kWrite, "/t/x/y/z"}, {kRemove, "/t/d/f"}},
       .tally = {.read = 2, .written = 2, .removed = 3}},
      // In the copy, the file has become a directory, and the directory a file.
      {.changes = {{kRemove, "/t/f"}, {kWrite, "/t/f/x"}, {kRemove, "/t/d/f"}, {kRemove, "/t/d"}, {kWrite, "/t/d"}},
       .tally = {.read = 2, .written = 3, .removed = 3}},
      {.changes = {{kFill, "/t"}}, .tally = {.removed = kFillingFiles}},
      // Nodes with another read ACL than the source's top are left out.
      {.changes = {{kDenyRead, "/s/f"}, {kDenyRead, "/s/d"}}, .tally = {.removed = 3, .left_out = 2}, .copy = ""},
      // The mirror may not remove two files, and repairs the third all the same.
      {.changes = {{kWrite, "/t/e"}, {kWrite, "/t/f"}, {kDenyWrite, "/t/e"}, {kWrite, "/t/x/y"}, {kDenyWrite, "/t/x/y"}},
       .problem = "permission_denied",
       .copy = "/d /d/f=/s/d/f /e=/t/e /f=/s/f /x /x/y=/t/x/y "},
      // The status file is read-only, missing, or overwritten.
      {.changes = {{kDenyWrite, "/t.mirror"}}, .problem = "permission_denied"},
      {.changes = {{kRemove, "/t.mirror"}}, .problem = "foreign_target"},
      {.changes = {{kWrite, "/t.mirror"}}, .problem = "foreign_target"},
      // The user has replaced the copy by another directory.
      {.changes = {{kRemove, "/t/d/f"}, {kRemove, "/t/d"}, {kRemove, "/t/f"}, {kRemove, "/t"}, {kWrite, "/t/x"}},
       .problem = "foreign_target",
       .copy = "/x=/t/x "},
      // The source is restricted, but the copy is not, or one of its files is not.
      {.changes = {{kRestrict, "/s"}}, .problem = "open_target", .adopt = true},
      {.changes = {{kRestrict, "/s"}, {kRestrict, "/s/f"}, {kRestrict, "/t"}}, .problem = "open_target", .adopt = true},
      // A mirror of another source adopts the copy.
      {.tally = {.read = 1, .written = 1, .removed = 2}, .copy = "/f=/s/d/f ", .source = "/s/d", .adopt = true},
  };
}

// Mirrors that have to refuse their source or target after the first case, without a write.
std::vector<MirrorCase> RefusedMirrorCases() {
  return {
      {.problem = "foreign_target", .source = "/s/d"},
      {.problem = "not_a_directory", .source = "/s/f", .target = "/u"},
      {.problem = "not_a_directory", .source = "/s/d", .target = "/s/f"},
      {.problem = "overlap", .target = "/s/d/u"},
      {.problem = "overlap", .target = "/t/d/u"},
      {.problem = "overlap", .source = "/s/d", .target = "/s"},
      {.problem = "overlap", .source = "/t/d", .target = "/s/d"},
  };
}

// Runs the mirrors of one scene, one after the other.
class MirrorScene {
 public:
  enum class Run : uint8_t {
    kNewMirror,  // A new mirror replaces the running one.
    kDryRun,     // As kNewMirror, but the mirror reads no file and changes nothing. Its result is otherwise the same.
    kRescan,     // The running mirror scans again.
  };

  explicit MirrorScene(Scene& scene) : scene_(scene), top_(scene.TopInCell()) {}

  // Adds a step for each change of `test`, and one that runs a mirror and judges its first report.
  void ThenExpect(const MirrorCase& test, Run run) {
    for (const MirrorUserChange& change : test.changes) {
      scene_.burst.Then([this, change] { MakeChange(change); });
    }
    scene_.burst.Then([this, test, run] { RunAndJudge(test, run); });
  }

 private:
  using Report = absl::StatusOr<mirror::Tally>;

  void MakeChange(const MirrorUserChange& change) {
    const std::string path = scene_.top + change.path;
    switch (change.kind) {
      case MirrorUserChange::kWrite:
        return scene_.burst.Succeeds("Write", scene_.session.WriteAsync(path, change.path, {.parents = true}));
      case MirrorUserChange::kRemove: return scene_.burst.Succeeds("Remove", scene_.session.RemoveAsync(path));
      case MirrorUserChange::kFill: return Fill(path);
      case MirrorUserChange::kDenyRead: return SetAcl(path, {.read = kNobody});
      case MirrorUserChange::kDenyWrite: return SetAcl(path, {.write = kNobody});
      case MirrorUserChange::kRestrict:
        scene_.burst.Succeeds("Write", scene_.session.WriteAsync("/ls/local/acl/programs", scene_.team, {.parents = true}));
        return SetAcl(path, {.read = "programs"});
    }
  }

  void Fill(const std::string& directory) {
    Batch halves[2];
    for (int i = 0; i < kFillingFiles; ++i) halves[i % 2].Create(absl::StrCat(directory, "/", i));
    for (const Batch& half : halves) scene_.burst.Succeeds("a Batch", half.CommitAsync(scene_.session));
  }

  void SetAcl(const std::string& path, const Acl& acl) {
    scene_.burst.Gives("Open", Handle::OpenAsync(scene_.session, path, {.change_acl = true}), [this, acl](Handle& opened) {
      const std::shared_ptr<Handle> node = scene_.burst.Keep(opened);
      scene_.burst.Succeeds("SetAcl", node->SetAclAsync(acl));
      return true;
    });
  }

  // Lists the nodes that the cell now has below /t: "PATH " for a directory, and "PATH=CONTENTS " for a file.
  std::string DescribeCopy() {
    if (!scene_.Node("").instance) return "";
    std::string text;
    const std::string copy = top_ + "/t";
    for (const std::string& path : scene_.history.Below(copy)) {
      const sim::NodeState& now = scene_.history.Now(path);
      if (now.instance != 0) absl::StrAppend(&text, path.substr(copy.size()), now.directory ? "" : "=", now.contents, " ");
    }
    return text;
  }

  void RunAndJudge(const MirrorCase& test, Run run) {
    const bool dry = run == Run::kDryRun;
    const std::string copy_before = DescribeCopy();
    const std::string wanted_copy = dry ? copy_before : test.copy;
    goes_on_ = false;
    report_ = Pending<mirror::Tally>::Promise();
    scene_.burst.Ends("a mirror", Pending<mirror::Tally>(report_), [this, test, dry, wanted_copy](const Report& report) {
      if (!report.ok()) running_ = nullptr;
      if (!dry && !goes_on_) return false;
      return DescribeCopy() == wanted_copy && IsExpected(report, test, dry);
    });
    if (scene_.burst.unknown() || scene_.session.state() == SessionState::kEnded) {
      report_.Set(absl::UnavailableError(""));
    } else if (run == Run::kRescan) {
      rescan_();
    } else {
      running_ = std::make_unique<mirror::Mirror>(scene_.keeper, scene_.keeper, SettingsFor(test, dry));
    }
  }

  static bool IsExpected(const Report& report, const MirrorCase& test, bool dry) {
    if (test.problem != nullptr) return !report.ok() && Explain(report.status()).word == test.problem;
    if (!report.ok()) return false;
    const mirror::Tally& wanted = test.tally;
    return report->read == (dry ? 0 : wanted.read) && report->written == wanted.written && report->removed == wanted.removed &&
           report->left_out == wanted.left_out;
  }

  mirror::Settings SettingsFor(const MirrorCase& test, bool dry) {
    mirror::Settings settings{
        .source = {"local", top_ + test.source},
        .target = {"local", top_ + test.target},
        .adopt = test.adopt,
        .rescan = absl::InfiniteDuration(),
        .after = [this](absl::Duration wait, const std::function<void()>& work) { Schedule(wait, work); },
        .date = absl::UnixEpoch,
        .on_standby = [] {},
        .on_equal = [this](const mirror::Tally& tally) { Deliver(tally); },
        .on_problem = [this](const absl::Status& problem, bool refused) { OnProblem(problem, refused); },
    };
    if (dry) settings.dry_run = [](const char* /*change*/, const std::string& /*path*/) {};
    return settings;
  }

  // The timer of the mirror. Only a rescan has an infinite wait, and the scene decides when that runs.
  void Schedule(absl::Duration wait, const std::function<void()>& work) {
    goes_on_ = true;
    if (wait == absl::InfiniteDuration()) {
      rescan_ = work;
    } else {
      scene_.host.After(wait, work);
    }
  }

  // A failed precondition has to be reported as a refusal. If it is not, the report becomes one that no case expects.
  void OnProblem(const absl::Status& problem, bool refused) {
    const bool should_have_refused = !refused && absl::IsFailedPrecondition(problem);
    Deliver(should_have_refused ? absl::UnknownError("no refusal") : problem);
  }

  // The report is judged from a timer, because the judge may destroy the mirror, which is still in its callback.
  void Deliver(const Report& report) {
    scene_.host.After(absl::ZeroDuration(), [promise = report_, report] { promise.Set(report); });
  }

  Scene& scene_;
  // The scene's top without "/ls/local".
  std::string top_;
  // Gets the first report of the latest run.
  Pending<mirror::Tally>::Promise report_;
  // Starts the next scan of the running mirror.
  std::function<void()> rescan_;
  // Whether the mirror has planned another scan or attempt in the latest run. It has to, whatever its result, unless it is dry.
  bool goes_on_ = false;
  // The latest mirror. Null after it has reported a problem.
  std::unique_ptr<mirror::Mirror> running_;
};

MirrorCase DrawMirrorCase(Scene& scene, const std::vector<MirrorCase>& cases) { return cases[scene.Draw(cases.size())]; }

}  // namespace

void MirrorTwice(Scene& scene) {
  using Run = MirrorScene::Run;
  MirrorScene& mirrors = *scene.burst.Keep(MirrorScene(scene));
  mirrors.ThenExpect(FirstMirrorCase(), Run::kNewMirror);
  MirrorCase second = DrawMirrorCase(scene, SecondMirrorCases());
  // The first mirror cannot adopt another source, so that case always needs a new one.
  if (!second.adopt && scene.OneIn(3)) return mirrors.ThenExpect(second, Run::kRescan);
  mirrors.ThenExpect(DrawMirrorCase(scene, RefusedMirrorCases()), Run::kNewMirror);
  mirrors.ThenExpect(second, Run::kDryRun);
  second.changes.clear();  // The user has made them before the dry run.
  mirrors.ThenExpect(second, Run::kNewMirror);
}

}  // namespace bramah::programs
