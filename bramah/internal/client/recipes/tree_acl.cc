// SetTreeAcl of bramah/recipes.h.
#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/files.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/recipes/recipe_steps.h"
#include "bramah/recipes.h"
#include "core/api/path.h"

namespace bramah {
namespace {

constexpr std::array<std::string Acl::*, 3> kAclRights = {&Acl::read, &Acl::write, &Acl::change};
constexpr char kAclOfEveryone[] = "everyone";
constexpr size_t kAclVisitsMax = 64;  // in flight
constexpr int kAclPassesMax = 16;

// A list that guards itself has not got its name from above.
bool IsListOf(const std::string& name, const std::string& acl) {
  const std::optional<GlobalName> parsed = ParseGlobalName(name);
  return parsed.has_value() && parsed->path == "/acl/" + acl;
}

// The state of a call of SetTreeAcl. The first pass over the tree only looks for reasons to refuse. The others set the names,
// until one finds nothing left: a node that is created meanwhile may have inherited the old ones.
class TreeAclChange : public std::enable_shared_from_this<TreeAclChange> {
 public:
  TreeAclChange(std::shared_ptr<SessionLink> link, std::string_view top, Acl names, const TreeAclOptions& options)
      : link_(std::move(link)), top_(top), names_(std::move(names)), options_(options), promise_(PromiseOf<uint64_t>(link_)) {}

  // Whoever may not read the top can still set its names, and is taken to have set them before.
  Pending<uint64_t> Begin() {
    Continue(link_, StatAt(link_, top_), [self = shared_from_this()](const absl::StatusOr<Stat>& top) {
      if (!top.ok() && !absl::IsPermissionDenied(top.status())) return self->promise_.Set(top.status());
      self->former_ = top.ok() ? top->acl : self->names_;
      self->is_leaf_ = top.ok() && !top->directory;
      self->pass_ = top.ok() && !self->is_leaf_ ? 0 : 1;
      self->BeginPass();
    });
    return Pending<uint64_t>(promise_);
  }

 private:
  using Step = std::function<void(const absl::Status&)>;

  void BeginPass() {
    changed_in_pass_ = false;
    left_.push_back(top_);
    Next();
  }

  void Next() {
    while (!promise_.done() && !left_.empty() && visits_ < kAclVisitsMax) {
      ++visits_;
      const std::string name = std::move(left_.back());
      left_.pop_back();
      Visit(name, [self = shared_from_this(), name](const absl::Status& status) { self->OnVisited(name, status); });
    }
    if (promise_.done() || visits_ > 0) return;
    if (pass_ > 0 && (!changed_in_pass_ || is_leaf_)) return promise_.Set(changed_below_);
    if (++pass_ <= kAclPassesMax) return BeginPass();
    promise_.Set(StatusWith(absl::StatusCode::kAborted, "acl_unsettled", "nodes with the old ACLs keep appearing below " + top_,
                            "stop the program that creates them, and retry"));
  }

  // Others may remove a node meanwhile, or set its names. And the new names may keep the caller from looking again.
  void OnVisited(const std::string& name, const absl::Status& status) {
    --visits_;
    const bool is_top = name == top_ && pass_ <= 1;
    const bool is_denied = absl::IsPermissionDenied(status);
    if (status.ok() || (!is_top && (absl::IsNotFound(status) || (is_denied && (pass_ > 0 || options_.skip_denied)))))
      return Next();
    changed_in_pass_ = true;
    if (!is_top && absl::IsAborted(status)) return Next();
    if (is_top || !is_denied) return promise_.Set(status);
    promise_.Set(StatusWith(absl::StatusCode::kPermissionDenied, "denied_below",
                            name + " may stay open, because you may not read it or change its ACL",
                            "ask its owner, or set `skip_denied`"));
  }

  // A directory is listed before its names are set, which may take the right to that.
  void Visit(const std::string& name, const Step& done) {
    Continue(link_, StatAt(link_, name), [self = shared_from_this(), name, done](const absl::StatusOr<Stat>& node) {
      const bool is_blind = name == self->top_ && self->pass_ == 1 && absl::IsPermissionDenied(node.status());
      if (is_blind) return self->Change(name, Stat(), done);
      if (!node.ok()) return done(node.status());
      if (node->children == 0) return self->Change(name, *node, done);
      Continue(self->link_, ListAt(self->link_, name), [self, name, node = *node, done](const auto& children) {
        if (!children.ok()) return done(children.status());
        for (const Entry& child : *children) self->left_.push_back(MemberName(name, child.name));
        self->Change(name, node, done);
      });
    });
  }

  void Change(const std::string& name, const Stat& node, const Step& done) {
    if (name == top_) return pass_ <= 1 ? Set(name, node, names_, options_.generation, done) : done(absl::OkStatus());
    Acl names;
    for (std::string Acl::*const right : kAclRights) {
      const std::string& wanted = names_.*right;
      const std::string& present = node.acl.*right;
      const bool is_shared = present != kAclOfEveryone && present == former_.*right;
      const bool is_open = present == kAclOfEveryone && (former_.*right == kAclOfEveryone || former_.*right == wanted);
      if (wanted.empty() || wanted == present || !(is_shared || is_open)) continue;
      if (is_shared && !options_.replace_shared) {
        if (IsListOf(name, present)) continue;
        return done(SharedBy(name, present));
      }
      names.*right = wanted;
    }
    const bool is_left = std::ranges::any_of(kAclRights, [&names](auto right) { return !(names.*right).empty(); });
    is_left ? Set(name, node, names, node.acl_generation, done) : done(absl::OkStatus());
  }

  absl::Status SharedBy(const std::string& name, const std::string& acl) const {
    return StatusWith(absl::StatusCode::kFailedPrecondition, "shared_acl",
                      absl::StrCat(name, " also has the ACL '", acl, "', which would be replaced for ", top_),
                      "set `replace_shared` for the whole tree, or use Handle::SetAcl for one node");
  }

  // The first pass only tests the right, once for each ACL that gives it.
  void Set(const std::string& name, const Stat& node, const Acl& names, std::optional<uint64_t> generation, const Step& done) {
    if (pass_ == 0 && (node.acl.change == kAclOfEveryone || !tested_.insert(node.acl.change).second))
      return done(absl::OkStatus());
    const auto self = shared_from_this();
    Continue(link_, OpenAt(link_, name, {.write = false, .change_acl = true}), [=](absl::StatusOr<Handle> opened) {
      if (!opened.ok() || self->pass_ == 0) return done(opened.status());
      const auto handle = std::make_shared<Handle>(*std::move(opened));
      const Pending<void> set = handle->SetAclAsync(names, {.generation = generation}, &self->latest_generation_);
      Continue(self->link_, set, [self, handle, name, done](const absl::Status& status) {
        if (status.ok()) self->OnChanged(name);
        done(status);
      });
    });
  }

  // The top is changed alone, before all other nodes. After a cancellation the caller's memory may be gone.
  void OnChanged(const std::string& name) {
    changed_in_pass_ = true;
    if (name != top_) {
      ++changed_below_;
    } else if (options_.new_generation != nullptr && !promise_.done()) {
      *options_.new_generation = latest_generation_;
    }
  }

  const std::shared_ptr<SessionLink> link_;
  const std::string top_;
  const Acl names_;
  const TreeAclOptions options_;
  const Pending<uint64_t>::Promise promise_;
  Acl former_;  // of the top
  bool is_leaf_ = false;
  int pass_ = 0;
  std::vector<std::string> left_;
  size_t visits_ = 0;
  std::set<std::string> tested_;
  bool changed_in_pass_ = false;
  uint64_t changed_below_ = 0;
  uint64_t latest_generation_ = 0;  // The ACL generation of the node that was changed last.
};

}  // namespace

absl::StatusOr<uint64_t> SetTreeAcl(Session& session, std::string_view path, const Acl& acl, const TreeAclOptions& options) {
  return Wait([&] { return SetTreeAclAsync(session, path, acl, options); });
}

Pending<uint64_t> SetTreeAclAsync(Session& session, std::string_view path, const Acl& acl, const TreeAclOptions& options) {
  return std::make_shared<TreeAclChange>(Internal::LinkOf(session), path, acl, options)->Begin();
}

}  // namespace bramah
