// A mirror copies /s to /t within a scene. Then a user changes something, and a rescan or another mirror has a known result.
#include "absl/strings/str_split.h"
#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "cli/mirror/mirror.h"
#include "cli/sim/programs/scene.h"

namespace bramah::programs {
namespace {

struct MirrorCase {
  // Each word is a sign and a name: + writes, - removes, * adds more files than fit a batch, r and w deny that right to all.
  const char* changes;
  const char* result;  // It is the word of the problem, or the numbers of nodes that are read, written, removed and left out.
  const char* copy = "/d /d/f=/s/d/f /f=/s/f ";
  const char* source = "/s";
  const char* target = "/t";
  bool adopt = false;
};

constexpr MirrorCase kMirrorCases[] = {
    {"+/t/f +/t/x/y/z -/t/d/f", "2 2 3 0"},
    {"-/t/f +/t/f/x -/t/d/f -/t/d +/t/d", "2 3 3 0"},
    {"*/t/", "0 0 66 0"},
    {"r/s/f r/s/d", "0 0 3 2", ""},
    {"+/t/e +/t/f w/t/e +/t/x/y w/t/x/y", "permission_denied", "/d /d/f=/s/d/f /e=/t/e /f=/s/f /x /x/y=/t/x/y "},
    {"w/t.mirror", "permission_denied"},
    {"-/t.mirror", "foreign_target"},
    {"+/t.mirror", "foreign_target"},
    {"-/t/d/f -/t/d -/t/f -/t +/t/x", "foreign_target", "/x=/t/x "},
    {"", "1 1 2 0", "/f=/s/d/f ", "/s/d", "/t", /*adopt=*/true},
};

// These are refused without a write.
constexpr MirrorCase kMirrorRefusals[] = {
    {.changes = "", .result = "foreign_target", .source = "/s/d"},
    {.changes = "", .result = "not_a_directory", .source = "/s/f", .target = "/u"},
    {.changes = "", .result = "not_a_directory", .source = "/s/d", .target = "/s/f"},
    {.changes = "", .result = "overlap", .target = "/s/d/u"},
    {.changes = "", .result = "overlap", .target = "/t/d/u"},
    {.changes = "", .result = "overlap", .source = "/s/d", .target = "/s"},
    {.changes = "", .result = "overlap", .source = "/t/d", .target = "/s/d"},
};

struct MirrorScene {
  void Change(const std::string& word) {
    const std::string path = s.top + word.substr(1);
    if (word[0] == '+') return s.burst.Succeeds("Write", s.session.WriteAsync(path, word.substr(1), {.parents = true}));
    if (word[0] == '-') return s.burst.Succeeds("Remove", s.session.RemoveAsync(path));
    if (word[0] == '*') {
      Batch halves[2];
      for (int i = 0; i < 66; ++i) halves[i % 2].Create(absl::StrCat(path, i));
      for (const Batch& half : halves) s.burst.Succeeds("a Batch", half.CommitAsync(s.session));
      return;
    }
    s.burst.Gives("Open", Handle::OpenAsync(s.session, path, {.change_acl = true}), [this, word](Handle& node) {
      s.burst.Succeeds("SetAcl", s.burst.Keep(node)->SetAclAsync(word[0] == 'r' ? Acl{.read = kNobody} : Acl{.write = kNobody}));
      return true;
    });
  }

  std::string Copy() {
    std::string text;
    const std::string copy = top + "/t";
    for (const std::string& path : s.history.Below(copy)) {
      const sim::NodeState& now = s.history.Now(path);
      if (now.instance != 0) absl::StrAppend(&text, path.substr(copy.size()), now.directory ? "" : "=", now.contents, " ");
    }
    return s.Node("").instance ? text : "";
  }

  void Start(const MirrorCase& test, bool dry) {
    const auto tell = [this](const absl::StatusOr<std::string>& result) {
      s.host.After(absl::ZeroDuration(), [promise = report, result] { promise.Set(result); });
    };
    mirror::Settings settings{
        {"local", top + test.source},
        {"local", top + test.target},
        test.adopt,
        absl::InfiniteDuration(),
        [this](absl::Duration wait, const auto& work) {
          goes_on = true;
          wait == absl::InfiniteDuration() ? void(rescan = work) : s.host.After(wait, work);
        },
        absl::UnixEpoch,
        [] {},
        [tell](const mirror::Tally& all) { tell(absl::StrCat(all.read, " ", all.written, " ", all.removed, " ", all.left_out)); },
        [tell](const absl::Status& why, bool refused) {
          tell(refused || !absl::IsFailedPrecondition(why) ? why : absl::UnknownError("no refusal"));
        }};
    if (dry) settings.dry_run = [](const char*, const std::string&) {};
    running = std::make_unique<mirror::Mirror>(s.keeper, s.keeper, settings);
  }

  // A dry run reads and changes nothing, and has the same result otherwise.
  void ThenExpect(const MirrorCase& test, bool rescans = false, bool dry = false) {
    for (const absl::string_view word : absl::StrSplit(test.changes, ' ', absl::SkipEmpty()))
      s.burst.Then([this, word] { Change(std::string(word)); });
    s.burst.Then([=, this] {
      const auto is_right = [=, this, before = Copy()](const absl::StatusOr<std::string>& result) {
        if (!result.ok()) running = nullptr;
        const std::string wanted = dry && result.ok() ? absl::StrCat("0", test.result + 1) : test.result;
        return (dry || goes_on) && Copy() == (dry ? before : test.copy) &&
               result.value_or(Explain(result.status()).word) == wanted;
      };
      goes_on = false;
      s.burst.Ends("a mirror", Pending<std::string>(report = {}), is_right);
      if (!s.burst.unknown() && s.session.state() != SessionState::kEnded) return rescans ? rescan() : Start(test, dry);
      report.Set(absl::UnavailableError(""));
    });
  }

  Scene& s;
  std::string top = s.top.substr(sizeof "/ls/local" - 1);
  Pending<std::string>::Promise report = {};
  std::function<void()> rescan = nullptr;
  bool goes_on = false;  // Whatever its result, the mirror has planned another scan or attempt.
  std::unique_ptr<mirror::Mirror> running = nullptr;
};

}  // namespace

void MirrorTwice(Scene& scene) {
  MirrorScene& mirrors = *scene.burst.Keep(MirrorScene{scene});
  mirrors.ThenExpect({"+/s/d/f +/s/f", "2 3 0 0"});
  MirrorCase test = kMirrorCases[scene.Draw(std::size(kMirrorCases))];
  if (!test.adopt && scene.Draw(3) == 0) return mirrors.ThenExpect(test, /*rescans=*/true);
  mirrors.ThenExpect(kMirrorRefusals[scene.Draw(std::size(kMirrorRefusals))]);
  mirrors.ThenExpect(test, /*rescans=*/false, /*dry=*/true);
  test.changes = "";
  mirrors.ThenExpect(test);
}

}  // namespace bramah::programs
