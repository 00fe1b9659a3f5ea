#include "bramah/internal/client/recipes/tree_follower.h"

#include <algorithm>

#include "bramah/explanation.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/files.h"
#include "bramah/internal/client/recipes/recipe_steps.h"

namespace bramah {
namespace {

constexpr size_t kRechecksInFlight = 8;   // so that changes need not queue behind them
constexpr size_t kRelistingsMax = 64;     // so that a load ends even if files are replaced faster than they are read
constexpr size_t kListingsBehindMax = 8;  // so that such a directory does not make the tree fall behind without end
constexpr Duration kHandleRetry = 2 * kSecond;

// The node has gone or become another one, which the next listing tells; or it may not be read.
bool LeavesOut(const absl::Status& status) {
  const std::string word = Explain(status).word;
  return word == "not_found" || word == "removed" || word == "not_a_directory" || word == "is_a_directory" ||
         word == "permission_denied";
}

std::string ParentInTree(const std::string& name) {
  const size_t slash = name.rfind('/');
  return slash == std::string::npos ? "" : name.substr(0, slash);
}

// Erases `name` and what is below it from a map or a set, after `visit` has seen each.
template <class Names, class Visit>
void EraseTree(Names& names, const std::string& name, const Visit& visit) {
  if (const auto at = names.find(name); at != names.end()) {
    visit(*at);
    names.erase(at);
  }
  const auto end = names.lower_bound(name + static_cast<char>('/' + 1));
  for (auto at = names.lower_bound(name + "/"); at != end; at = names.erase(at)) visit(*at);
}

}  // namespace

std::string TreeFollower::NameOf(const std::string& relative) const {
  return relative.empty() ? name_ : MemberName(name_, relative);
}

void TreeFollower::Begin() {
  copy_->Loading(link_);
  copy_->follower() = weak_from_this();
  inherits_ = !copy_->ChildrenOf("").empty();
  // Versions of two histories cannot be compared.
  if (copy_->IsOfOtherCell(link_->cell_id())) {
    for (const auto& [name, node] : copy_->All()) doubted_.insert(name);
  }
  Follow("");
}

void TreeFollower::End() {
  failed_ = nullptr;
  for (const auto& [name, follower] : std::exchange(directories_, {})) follower->End();
  wanted_.clear();
}

void TreeFollower::Fail(const absl::Status& status) {
  const Failed failed = failed_;
  End();
  if (failed != nullptr) failed(status);
}

void TreeFollower::Follow(const std::string& directory) {
  const auto parent = behind_.find(ParentInTree(directory));
  behind_.emplace(directory, Lag{parent == behind_.end() ? link_->loop()->Now() : parent->second.since});
  unlisted_.insert(directory);
  const auto listed = [self = shared_from_this(), directory](const auto& listing) { self->OnListed(directory, listing); };
  directories_[directory] = NodeFollower::Begin(link_, NodeFollower::Subject::kDirectory, NameOf(directory), listed);
  directories_[directory]->OnLag([self = shared_from_this(), directory](Time since) { self->OnLag(directory, since); });
}

void TreeFollower::OnLag(const std::string& directory, Time since) {
  if (since == kNever) {
    changed_.erase(directory);
  } else {
    changed_[directory] = since;
  }
  if (!loaded_) return;
  if (since < copy_->behind_since()) copy_->behind_since() = since;
  PublishLag();
}

void TreeFollower::RecheckAcls() {
  if (failed_ == nullptr || rechecking_ > 0) return;
  to_recheck_ = {""};
  RecheckNext();
}

// By path, because a handle keeps the rights with which it was opened.
void TreeFollower::RecheckNext() {
  while (failed_ != nullptr && rechecking_ < kRechecksInFlight && !to_recheck_.empty()) {
    const std::string directory = std::move(to_recheck_.back());
    to_recheck_.pop_back();
    v1::Command list = CommandOf(v1::READ_DIR_AT);
    list.set_with_stat(true);
    if (!Prepare(link_, NameOf(directory), &list).ok()) continue;
    ++rechecking_;
    link_->Ask(list, NameOf(directory), kInBackground, [self = shared_from_this(), directory](const auto& heard) {
      --self->rechecking_;
      self->OnRechecked(directory, heard);
      self->RecheckNext();
    });
  }
}

// This listing may be older than the follower's latest, so it only decides what to look at again.
void TreeFollower::OnRechecked(const std::string& directory, const OutcomeView& listing) {
  const auto followed = directories_.find(directory);
  if (followed == directories_.end()) return;
  if (absl::IsPermissionDenied(listing.status())) {
    followed->second->End();
    return Follow(directory);
  }
  if (!listing.ok()) return;
  bool differs = false;
  for (const v1::ChildStat& child : listing->children()) {
    const std::string name = directory.empty() ? child.name() : directory + "/" + child.name();
    const bool has_own_acl = child.checksum() == 0 && child.content_length() > 0;
    if (child.directory()) to_recheck_.push_back(name);
    if (has_own_acl) doubted_.insert(name);
    differs = differs || has_own_acl || (child.directory() ? !directories_.contains(name) : copy_->Peek(name) == nullptr);
  }
  if (differs) followed->second->Refresh();
}

void TreeFollower::OnOutOfHandles(const std::string& directory, const absl::Status& status) {
  unopened_.insert(directory);
  unlisted_.insert(directory);
  loaded_ = false;
  copy_->Fail(StatusWith(status.code(), "too_many_handles", name_ + " has more directories than the session has handles left",
                         "use fewer directories, or close other handles"));
  if (retries_) return;
  retries_ = true;
  link_->After(kHandleRetry, [self = shared_from_this()] {
    self->retries_ = false;
    self->RetryUnopened();
  });
}

void TreeFollower::RetryUnopened() {
  if (failed_ != nullptr && !retries_ && !unopened_.empty()) Follow(unopened_.extract(unopened_.begin()).value());
}

void TreeFollower::OnListed(const std::string& directory, const OutcomeView& listing) {
  if (!listing.ok() && Explain(listing.status()).word == "too_many_handles") return OnOutOfHandles(directory, listing.status());
  RetryUnopened();
  const bool empty = directory.empty() ? absl::IsNotFound(listing.status()) : LeavesOut(listing.status());
  if (!listing.ok() && !empty) return Fail(listing.status());
  if (!listing.ok() && !absl::IsNotFound(listing.status())) directories_.erase(directory);  // its follower has ended
  const std::string prefix = directory.empty() ? "" : directory + "/";
  Lag& lag = behind_.try_emplace(directory, Lag{link_->loop()->Now()}).first->second;
  if (const auto changed = changed_.extract(directory)) lag.since = std::min(lag.since, changed.mapped());
  ++lag.listings;
  if (lag.listings > kListingsBehindMax || !listing.ok()) behind_.erase(directory);
  std::set<std::string> there;
  if (listing.ok()) {
    for (const v1::ChildStat& child : listing->children()) {
      const std::string& name = *there.insert(prefix + child.name()).first;
      child.instance() == 0 ? Forget(name) : OnChild(name, child);
    }
  }
  copy_->SetUnreadable(directory, absl::IsPermissionDenied(listing.status()));
  if (absl::IsPermissionDenied(listing.status())) RetryAtNextListing(directory);
  if (!listing.ok() || !listing->only_changes()) ForgetAllBut(directory, there);
  if (listing.ok() && listing->only_changes() && AwaitsRemoval(directory, there)) return NoteProgress(directory);
  unlisted_.erase(directory);
  outdated_.erase(directory);
  if (absl::IsNotFound(listing.status())) outdated_.try_emplace(directory);
  NoteProgress(directory);
}

// A list of changes may be older than the read that found a child gone. It then says nothing of that child or its replacement.
bool TreeFollower::AwaitsRemoval(const std::string& directory, const std::set<std::string>& listed) {
  const auto gone = outdated_.find(directory);
  if (gone == outdated_.end()) return false;
  for (const std::string& name : listed) gone->second.erase(name);
  return !gone->second.empty();
}

void TreeFollower::ForgetAllBut(const std::string& directory, const std::set<std::string>& there) {
  const std::string prefix = directory.empty() ? "" : directory + "/";
  std::vector<std::string> known = copy_->ChildrenOf(directory);
  for (auto at = wanted_.lower_bound(prefix); at != wanted_.end() && at->first.starts_with(prefix); ++at) {
    if (at->first.find('/', prefix.size()) == std::string::npos) known.push_back(at->first);
  }
  const std::set<std::string>& unreadable = copy_->unreadable();
  for (auto at = unreadable.upper_bound(prefix); at != unreadable.end() && at->starts_with(prefix); ++at) {
    if (at->find('/', prefix.size()) == std::string::npos) known.push_back(*at);
  }
  for (const std::string& name : known) {
    if (!there.contains(name)) Forget(name);
  }
}

// A read may have been ahead of this listing.
void TreeFollower::OnChild(const std::string& name, const v1::ChildStat& child) {
  const Version listed(child.instance(), child.content_generation());
  const TreeCopy::Node* known = copy_->Peek(name);
  // An older version than in the former session: the replicas were rolled back.
  const bool went_back =
      !loaded_ && known != nullptr && !known->directory && listed < Version(known->instance, known->generation);
  const bool was_doubted = doubted_.erase(name) > 0;
  const bool doubted = was_doubted || went_back;
  // Within one history, only a read gets ahead of a listing, and it never brings another instance.
  if (known != nullptr && known->instance != child.instance() && (known->directory || child.directory())) {
    Forget(name);
    known = nullptr;
  }
  if (known == nullptr || doubted || Version(known->instance, known->generation) < listed) {
    // A directory is in the copy before its children, with contents of its own as soon as they are read.
    const bool unread = child.content_length() > 0 || (doubted && known != nullptr && !child.directory());
    if (!unread || (child.directory() && known == nullptr)) {
      copy_->Put(name, {child.directory(), "", unread ? 0 : child.content_generation(), child.instance()});
    }
    if (!unread && !child.directory()) copy_->SetUnreadable(name, false);
    if (unread) {
      wanted_[name] = listed;
      Read(name);
    } else {
      wanted_.erase(name);
    }
  }
  if (child.directory() && !directories_.contains(name)) Follow(name);
}

void TreeFollower::Read(const std::string& name) {
  const bool is_new = reading_.insert(name).second;
  if (!is_new) return;
  v1::Command read = CommandOf(v1::GET_CONTENTS_AT);
  const absl::Status named = Prepare(link_, NameOf(name), &read);
  const auto done = [self = shared_from_this(), name, version = wanted_.at(name)](const OutcomeView& outcome) {
    const auto kept = outcome.ok() ? absl::StatusOr<v1::Outcome>(*outcome) : outcome.status();
    self->link_->Run([self, name, version, kept] { self->OnRead(name, version, kept); });
  };
  if (!named.ok()) return done(named);
  link_->Ask(read, NameOf(name), kInBackground, done);
}

// Another instance than the listed one waits for its own listing.
void TreeFollower::OnRead(const std::string& name, Version asked_for, const absl::StatusOr<v1::Outcome>& read) {
  reading_.erase(name);
  const std::string directory = ParentInTree(name);
  const auto wanted = wanted_.find(name);
  if (wanted == wanted_.end()) return NoteProgress(directory);
  if (!read.ok() && !LeavesOut(read.status())) return Fail(read.status());
  if (absl::IsPermissionDenied(read.status())) RetryAtNextListing(name);
  const Version listed = wanted->second;
  const bool same = read.ok() && read->instance() == listed.first;
  if (same && read->content_generation() >= listed.second) {
    wanted_.erase(wanted);
    if (!read->directory()) copy_->SetUnreadable(name, false);
    copy_->Put(name, {read->directory(), read->contents(), read->content_generation(), read->instance()});
  } else if (listed != asked_for) {
    Read(name);
  } else if (absl::IsPermissionDenied(read.status()) && !directories_.contains(name)) {
    Forget(name);
    copy_->SetUnreadable(name, true);
  } else {
    wanted_.erase(wanted);
    doubted_.insert(name);
    if (!absl::IsPermissionDenied(read.status())) outdated_[directory].insert(name);
    // The file has gone. A load must not end with what the former session knew of it, which may be of any age.
    if (!loaded_ && !same && !directories_.contains(name)) copy_->Remove(name);
    // The directory's only child may have been replaced, so the load waits for the next listing.
    const bool seems_empty = !loaded_ && outdated_.contains(directory) && copy_->ChildrenOf(directory).empty();
    if (seems_empty && directories_.contains(directory)) {
      ++relistings_;
      if (relistings_ <= kRelistingsMax) unlisted_.insert(directory);
    }
  }
  NoteProgress(directory);
}

void TreeFollower::RetryAtNextListing(const std::string& name) {
  if (const auto parent = directories_.find(ParentInTree(name)); parent != directories_.end()) parent->second->ListAllNext();
}

void TreeFollower::Forget(const std::string& name) {
  const auto nothing = [](const auto&) {};
  EraseTree(directories_, name, [](const auto& entry) { entry.second->End(); });
  EraseTree(unlisted_, name, nothing);
  EraseTree(behind_, name, nothing);
  EraseTree(changed_, name, nothing);
  EraseTree(outdated_, name, nothing);
  EraseTree(unopened_, name, nothing);
  EraseTree(wanted_, name, nothing);
  EraseTree(doubted_, name, nothing);
  copy_->Remove(name);
}

bool TreeFollower::IsCaughtUp(const std::string& directory) const {
  const std::string prefix = directory.empty() ? "" : directory + "/";
  for (auto at = wanted_.lower_bound(prefix); at != wanted_.end() && at->first.starts_with(prefix); ++at) {
    if (at->first.find('/', prefix.size()) == std::string::npos) return false;
  }
  return !unlisted_.contains(directory) && !outdated_.contains(directory);
}

// No time is earlier than the published one, so the search can stop there.
void TreeFollower::PublishLag() {
  const Time published = copy_->behind_since();
  Time since = kNever;
  const auto is_published = [&](Time each) { return (since = std::min(since, each)) == published; };
  if (std::any_of(changed_.begin(), changed_.end(), [&](const auto& entry) { return is_published(entry.second); })) return;
  if (std::any_of(behind_.begin(), behind_.end(), [&](const auto& entry) { return is_published(entry.second.since); })) return;
  copy_->behind_since() = since;
}

void TreeFollower::NoteProgress(const std::string& directory) {
  if (failed_ == nullptr || (!loaded_ && (!unlisted_.empty() || !wanted_.empty()))) return;
  std::vector<std::string> candidates = {directory};
  if (!loaded_) {
    loaded_ = true;
    behind_.clear();
    candidates.clear();
    for (const auto& [name, follower] : directories_) candidates.push_back(name);
    copy_->Loaded(link_);
    if (inherits_) RecheckAcls();  // A check may have ended with the former session.
  }
  if (IsCaughtUp(directory)) behind_.erase(directory);
  PublishLag();
  for (const std::string& name : candidates) {
    if (failed_ != nullptr && IsCaughtUp(name)) copy_->CaughtUp(name);
  }
}

}  // namespace bramah
