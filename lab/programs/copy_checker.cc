#include "lab/programs/copy_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "lab/programs/trees.h"
#include "services/mirror/status_file.h"

namespace bramah::programs {

void CopyChecker::Started(const v1::Program& mirror) {
  mirrors_[mirror.client()].adopts = mirror.adopt();
  mirrors_[mirror.client()].source_id.clear();
}

void CopyChecker::Bound(const v1::Program& mirror, const std::string& source_id) {
  Process& process = mirrors_[mirror.client()];
  if (!process.source_id.empty()) return;
  process.source_id = source_id;
  process.adoptable.insert(source_id);
  bound_at_ = target_.moment();
}

bool CopyChecker::StartedSince(uint64_t moment) const {
  return bound_at_ >= moment || std::ranges::any_of(mirrors_, [](const auto& each) { return each.second.source_id.empty(); });
}

void CopyChecker::Changed(const std::string& path, const v1::Command& command) {
  if (!path.starts_with(kCopy)) return;
  const std::vector<sim::NodeState>& states = target_.Of(path);
  const sim::NodeState& now = states.back();
  const sim::NodeState& before = states[states.size() - 2];
  const std::string original = kTop + path.substr(sizeof kCopy - 1);
  const auto mirror = mirrors_.find(now.author);
  const bool by_other = mirror == mirrors_.end();
  if (path == kCopy && now.instance != before.instance) replaced_at_ = by_other && !now.author.empty() ? now.from : 0;
  if (by_other) {
    meddled_at_ = now.from;
    copied_.erase(original);
    return;
  }
  const bool is_status = path.ends_with(mirror::kStatusSuffix) && !IsBelow(path, kCopy);
  if (!is_status || (before.is_file() && before.generation != now.generation)) CheckFence(path, command);
  if (is_status) return CheckStatus(mirror->second, before, now);
  Expect(world_, "mirror.claim", StartedSince(replaced_at_),
         now.author + " changes " + path + " in another principal's directory");
  Expect(world_, "mirror.claim", path.find("/back/copy/back") == path.npos, now.author + " copies its own copy to " + path);
  if (now.is_file()) CheckWrite(original, now);
  if (now.instance == 0 && before.is_file()) CheckRemoval(original);
}

// The guards must be there even if the lock has not changed hands, and nobody has replaced the top [L12].
void CopyChecker::CheckFence(const std::string& path, const v1::Command& command) const {
  const SessionId session(command.session());
  bool by_lock = false;
  bool by_top = !IsBelow(path, kCopy) || path == kCopy;
  for (const v1::Command& guard : command.guards()) {
    for (const cell::HolderView& holder : target_.NodeAt(absl::StrCat(kCopy, mirror::kStatusSuffix)).lock.holders)
      by_lock = by_lock || (holder.session == session && holder.handle.value() == guard.handle());
    by_top = by_top || target_.InstanceOf(session, HandleId(guard.handle())) == target_.NodeAt(kCopy).instance;
  }
  Expect(world_, "mirror.claim", by_lock && by_top,
         absl::StrCat(target_.Now(path).author, " changes ", path, " without a guard on ", by_lock ? "the top" : "its lock"));
}

void CopyChecker::CheckStatus(const Process& mirror, const sim::NodeState& before, const sim::NodeState& now) {
  const auto former = mirror::StatusFile::Parse(before.contents);
  const auto present = mirror::StatusFile::Parse(now.contents);
  const bool adopted = mirror.adopts && (mirror.source_id.empty() || mirror.adoptable.contains(present.cell_id));
  Expect(world_, "mirror.claim", former.cell_id.empty() || former.cell_id == present.cell_id || adopted,
         now.author + " adopts a source that it was not started with");
  const sim::NodeState& top = target_.Now(kCopy);
  if (top.from != now.from || former.target_acl.empty() || former.target_acl == kEveryone) return;
  const bool started_without = mirror.adopts && StartedSince(target_.Of(kCopy).rbegin()[1].from);
  Expect(world_, "mirror.claim", top.read_acl != kEveryone || started_without,
         now.author + " lets everyone read a restricted copy");
}

void CopyChecker::CheckWrite(const std::string& original, const sim::NodeState& now) {
  const auto& states = source_.Of(original);
  const auto same = [&now](const auto& state) {
    return state.is_file() && state.read_acl == kEveryone && state.contents == now.contents;
  };
  const std::string what = absl::StrCat("the copy of ", original, " holds '", now.contents.substr(0, 40), "'");
  Expect(world_, "mirror.was_true", std::ranges::any_of(states, same), what + ", which its source never showed");
  uint64_t& copied = copied_[original];
  const auto state = std::ranges::find_if(states, [&](const auto& each) { return same(each) && each.to > copied; });
  Expect(world_, "mirror.monotonic", state != states.end(), what + ", which is an earlier state");
  if (state != states.end()) copied = std::max(copied, state->from);
}

void CopyChecker::CheckRemoval(const std::string& original) {
  uint64_t& copied = copied_[original];
  uint64_t lacked = original.starts_with(kCopyBack) ? copied : UINT64_MAX;
  for (std::string path = original; path != "/"; path = std::string(ParentPath(path))) {
    for (const sim::NodeState& state : source_.Of(path)) {
      const bool hides = state.read_acl != kEveryone || (path == original && state.directory);
      if (hides && state.to > copied) lacked = std::min(lacked, std::max(copied, state.from));
    }
  }
  Expect(world_, "mirror.was_true", lacked != UINT64_MAX,
         "the copy has lost " + original + ", which its source has had ever since");
  if (lacked != UINT64_MAX) copied = lacked;
}

bool CopyChecker::Explains(const std::string& refusal) const {
  if (refusal == "other_source") return source_.incarnation() > 1;
  return meddled_at_ != 0 && (refusal == "foreign_target" || refusal == "other_acl");
}

std::string CopyChecker::FindDifference() const {
  if (source_.Now(kTop).instance == 0) return "";
  std::vector<std::string> originals = source_.Below(kTop);
  for (const std::string& path : target_.Below(kCopy)) originals.push_back(kTop + path.substr(sizeof kCopy - 1));
  for (const std::string& original : originals) {
    const sim::NodeState wanted = IsPublic(source_, original) ? source_.Now(original) : sim::NodeState();
    const sim::NodeState& copy = target_.Now(kCopy + original.substr(sizeof kTop - 1));
    const bool same =
        wanted.is_file() == copy.is_file() && wanted.directory == copy.directory && wanted.contents == copy.contents;
    if (!same && !original.starts_with(kCopyBack)) return original;
  }
  return "";
}

}  // namespace bramah::programs
