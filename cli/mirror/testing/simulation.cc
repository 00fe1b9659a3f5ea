// `bramah mirror` and bramah::Cells in the simulator, on two cells that each have faults of their own. One process changes a tree
// in `global`, two compete to copy it to `east`, one judges the copy, and one uses both cells by name.
//
//   bazel run //cli/mirror/testing:simulation -- run --seeds 0..1000
//   bazel run //cli/mirror/testing:simulation -- fan-out replay $PWD/cli/mirror/testing/fan_out.plan
#include "bramah/simulation.h"

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/cells.h"
#include "bramah/explanation.h"
#include "bramah/handle.h"
#include "bramah/tree_cache.h"
#include "cli/mirror/testing/fan_out.h"
#include "cli/mirror/testing/mirror_process.h"

namespace bramah::mirror {
namespace {

// "x" is a file at some times and a directory at others.
constexpr std::array kFiles = {"a", "b", "d/a", "d/e/a", "x", "x/a"};
constexpr std::array kDirectories = {"d", "d/e", "x"};
constexpr size_t kDigits = 8;

// Of one run. Each change of the source raises a counter in the same Batch; its *version* is the counter before. A file holds the
// version that wrote it.
struct Truth {
  std::map<std::string, std::multiset<uint64_t>> written;  // by name: versions that did so or may have, as the next
  std::map<std::string, std::multiset<uint64_t>> removed;
  std::map<std::string, uint64_t> copied;  // by name: the latest version that the copy has shown
  std::set<std::string> copy_lacks;        // since then
};
Truth truth;

class Writer : public SimulatedProcess {
 public:
  void Asked(uint64_t what) override {
    if (session_ == nullptr || std::exchange(busy_, true)) return;
    if (counter_.has_value()) return Change(what);
    const OpenOptions create{.create = Create::kIfMissing};
    Handle::OpenAsync(*session_, "/ls/global/counter", create).Then([this](const absl::StatusOr<Handle>& opened) {
      busy_ = false;
      if (opened.ok()) counter_ = *opened;
      if (opened.ok()) version_ = opened->generation();
    });
  }
  std::string Owes() const override { return busy_ ? "a change" : ""; }

 private:
  void Change(uint64_t what) {
    const uint64_t kind = what % 10;
    const bool of_directory = kind >= 7;
    const std::string name =
        of_directory ? kDirectories.at(what / 10 % kDirectories.size()) : kFiles.at(what / 10 % kFiles.size());
    const std::string path = absl::StrCat(kSimulatedTop, "/", name);
    const bool removes = kind == 4 || kind == 5 || kind == 6 || kind == 9;
    Batch batch;
    batch.IfUnchanged(*counter_, version_).Write(*counter_, "");
    if (removes) batch.Remove(path);
    if (!removes)
      of_directory ? batch.CreateDirectory(path) : batch.Write(path, absl::StrCat(absl::Dec(version_, absl::kZeroPad8)));
    std::multiset<uint64_t>& versions = (removes ? truth.removed : truth.written)[name];
    const auto attempt = versions.insert(version_);
    batch.CommitAsync(*session_).Then([this, &versions, attempt](const absl::StatusOr<Batch::Result>& result) {
      busy_ = false;
      if (result.ok()) return void(++version_);
      const std::string word = Explain(result.status()).word;
      const bool refused =
          word == "not_found" || word == "exists" || word == "not_empty" || word == "not_a_directory" || word == "is_a_directory";
      refused ? void(versions.erase(attempt)) : counter_.reset();
    });
  }

  SessionKeeper keeper_ = KeeperIn("global");
  std::shared_ptr<Session> session_;
  std::optional<Handle> counter_;
  uint64_t version_ = 0;
  bool busy_ = false;
  Subscription sessions_ = keeper_.FollowSession([this](const std::shared_ptr<Session>& session) {
    session_ = session;
    Batch().CreateDirectory(kSimulatedTop).CommitAsync(*session);
  });
};

class Judge : public SimulatedProcess {
 public:
  explicit Judge(SimulatedHost& host) : host_(host) {}

  std::string Owes() const override {
    if (!source_.status().ok() || !copy_.status().ok()) return "a look at both trees";
    const std::string source = TextOf(source_);
    const std::string copy = TextOf(copy_);
    return source == copy ? "" : absl::StrCat("mirror.converges: the source has", source, ", and the copy", copy);
  }

 private:
  static std::string TextOf(const TreeCache& tree) {
    std::string text = " [";
    for (const auto& [name, node] : tree.All()) absl::StrAppend(&text, " ", name, node.directory ? "/" : "=", node.contents);
    return text + " ]";
  }

  void OnCopied(const std::string& name, const std::optional<TreeCache::Node>& node) {
    const auto copied = truth.copied.find(name);
    if (!node.has_value() || node->directory) {
      if (copied == truth.copied.end()) return;
      truth.copy_lacks.insert(name);
      if (truth.removed[name].upper_bound(copied->second) != truth.removed[name].end()) return;
      return host_.Broken(
          absl::StrCat("mirror.was_true: the copy has lost ", name, ", which nobody removed after version ", copied->second));
    }
    uint64_t version = 0;
    if (node->contents.size() != kDigits || !absl::SimpleAtoi(node->contents, &version) ||
        !truth.written[name].contains(version)) {
      return host_.Broken(
          absl::StrCat("mirror.was_true: the copy of ", name, " holds '", node->contents, "', which its source never did"));
    }
    const bool lacked = truth.copy_lacks.erase(name) > 0;
    if (copied != truth.copied.end() && version < copied->second + (lacked ? 1 : 0)) {
      return host_.Broken(absl::StrCat("mirror.monotonic: the copy of ", name, " goes back to version ", version, " from ",
                                       lacked ? "its removal after " : "", copied->second));
    }
    truth.copied[name] = version;
  }

  SimulatedHost& host_;
  SessionKeeper global_ = KeeperIn("global");
  SessionKeeper east_ = KeeperIn("east");
  TreeCache source_{global_, kSimulatedTop};
  TreeCache copy_{east_, "/ls/east/copy", [this](const std::string& name, const auto& node) { OnCopied(name, node); }};
};

// Writes the name of each cell into a file there, and reads it back.
class Traveller : public SimulatedProcess {
 public:
  explicit Traveller(SimulatedHost& host) : host_(host) {}

  void Asked(uint64_t what) override {
    constexpr std::array kNames = {"global", "east", "local"};
    const std::string named = kNames.at(what % kNames.size());
    const std::string cell = named == "local" ? "east" : named;
    const std::string path = "/ls/" + named + "/name";
    if (*cells_.KeeperFor(path) != *cells_.KeeperFor("/ls/" + cell))
      host_.Broken("name.right_cell: " + cell + " has two sessions");
    cells_.SessionForAsync(path).Then([this, path, cell, writes = what / 3 % 2 == 0](const auto& session) {
      if (!session.ok()) return;
      if (writes)
        return (*session)->WriteAsync(path, cell).Then([this, path](const auto& written) { Check(path, written.status()); });
      (*session)->ReadAsync(path).Then([this, path, cell](const absl::StatusOr<File>& file) {
        Check(path, file.status());
        if (file.ok() && file->contents != cell)
          host_.Broken(absl::StrCat("name.right_cell: ", path, " is read in ", file->contents));
      });
    });
  }

 private:
  void Check(const std::string& path, const absl::Status& status) {
    if (Explain(status).word == "wrong_cell") host_.Broken(absl::StrCat("name.right_cell: ", path, ": ", status.message()));
  }

  SimulatedHost& host_;
  Cells cells_ = *Cells::Parse("global endpoints=global:1\neast endpoints=east:1", {.cache = true, .cell = "east"});
};

std::unique_ptr<SimulatedProcess> Start(SimulatedHost& host) {
  if (host.number() == 1) return std::make_unique<Writer>();
  if (host.number() == 2) return std::make_unique<Traveller>(host);
  if (host.number() == 3) return std::make_unique<Judge>(host);
  return std::make_unique<MirrorProcess>(host, "east", [&host](const Tally&) { host.Tell("the copy is equal"); });
}

}  // namespace
}  // namespace bramah::mirror

int main(int argc, char** argv) {
  namespace mirror = bramah::mirror;
  if (argc > 1 && std::string(argv[1]) == "fan-out") return bramah::Simulate(argc - 1, argv + 1, mirror::FanOut());
  return bramah::Simulate(argc, argv,
                          {.processes = 5,
                           .start = mirror::Start,
                           .begin = [] { mirror::truth = {}; },
                           .asked = 2,
                           .every = absl::Milliseconds(100),
                           .cells = {"global", "east"}});
}
